#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# A node's own files, written as cat and cp do it, are on the disk when the power fails soon after a start or a reload.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  [ "$(id -u)" -eq 0 ] || skip "needs root"
  T=$BATS_TEST_TMPDIR MOUNTS=()
  ETC=$T/etc
  own_disk "$ETC"
  views_conf node_majority alpha
  cp -p "$T/key" "$ETC/key"
  sed "s|^key_file: .*|key_file: $ETC/key|" "$T/n1/conf.yaml" >"$ETC/conf.yaml"
  node_start 1 --config "$ETC/conf.yaml"
  tgt_wait 30 sees 1 1
}

teardown() {
  local at
  cluster_stop
  for at in "${MOUNTS[@]}"; do umount -l "$at"; done
}

# survives FILE: a copy of the disk has it, once its journal is replayed. The kernel by itself writes a file after 30 s.
survives() {
  cp "$T/disk0" "$T/after"
  e2fsck -y -E journal_only "$T/after" >/dev/null 2>&1
  debugfs -R "cat /$1" "$T/after" 2>/dev/null | cmp - "$ETC/$1"
}

@test "a start writes the configuration and the key to the disk" {
  tgt_wait 10 survives conf.yaml
  tgt_wait 10 survives key
}

@test "a reload writes the changed configuration and a file that it names" {
  tgt_wait 10 survives key
  printf '#!/bin/sh\n' >"$ETC/alert"
  chmod 755 "$ETC/alert"
  echo "alerts: {script: $ETC/alert}" >>"$ETC/conf.yaml"
  kill -HUP "$NODE_PID_1"
  tgt_wait 10 survives conf.yaml
  tgt_wait 10 survives alert
  run -1 grep -F 'nothing is changed' "$T/n1/log"
}
