#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# A data disk that goes to another group, with an agent that refuses a token below its key, as quorum-disk does.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  export OCF_ROOT=$T/ocf
  mkdir -p "$OCF_ROOT/resource.d/quorumd"
  cat >"$OCF_ROOT/resource.d/quorumd/disk" <<SH
#!/bin/sh
case \$1 in
start)
  [ "\$QUORUMD_EPOCH" -gt "\$(cat $T/key.disk)" ] || { touch $T/refused; exit 1; }
  echo "\$QUORUMD_EPOCH" >$T/key.disk && touch $T/has.\$QUORUMD_GROUP ;;
stop) rm -f $T/has.\$QUORUMD_GROUP ;;
monitor) [ -e $T/has.\$QUORUMD_GROUP ] || exit 7 ;;
*) exit 3 ;;
esac
SH
  chmod 755 "$OCF_ROOT/resource.d/quorumd/disk"
  echo 0 >"$T/key.disk"
}

teardown() {
  cluster_stop
}

@test "a group that runs gets the disk of another one under a higher token, and runs on" {
  disk='disk: {type: "ocf:quorumd:disk", standby_interval: 0s, parameters: {wwid: naa.6001405a1b2c3d4e}}'
  cat >"$T/groups" <<YAML
groups:
  old: {resources: {$disk}}
  new: {resources: {server: {script: $T/agent}}}
YAML
  views_conf node_majority alpha
  groups_start 1
  for group in old new; do tgt_wait 20 is 1 $group 'online on alpha'; done
  for order in stop start stop start stop; do ctl 1 group $order old; done
  before=$(stat -c %y "$T/runs.new.server.alpha")
  ctl 1 config show | sed '/^groups:/,$d' >"$T/body"
  echo "groups: {new: {resources: {server: {script: $T/agent}, $disk}}}" >>"$T/body"
  ctl 1 config apply "$T/body" --yes
  tgt_wait 20 test -e "$T/has.new"
  tgt_wait 20 is 1 new 'online on alpha'
  [ ! -e "$T/refused" ]
  [ "$(stat -c %y "$T/runs.new.server.alpha")" = "$before" ]
}
