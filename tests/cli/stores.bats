#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# State folders on file systems of their own, which turn read-only, fill up or hang while the cluster runs.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  [ "$(id -u)" -eq 0 ] || skip "needs root"
  groups_agent
  MOUNTS=()
  cat >"$T/groups" <<YAML
groups:
  a: {preferred_owners: alpha, script: $T/agent}
  b: {preferred_owners: beta, script: $T/agent}
  c: {preferred_owners: gamma, script: $T/agent}
  spare: {script: $T/agent}
YAML
}

teardown() {
  local at
  for at in "${MOUNTS[@]}"; do fsfreeze -u "$at" 2>/dev/null || true; done
  cluster_stop
  [ -z "${WITNESS:-}" ] || { kill "$WITNESS" && wait "$WITNESS"; } || true
  for at in "${MOUNTS[@]}"; do umount -l "$at"; done
}

NAMES=('' alpha beta gamma)

# L leads, M and N follow.
three() {
  for n in 1 2 3; do own_disk "$T/n$n/state"; done
  views_conf node_majority alpha beta gamma
  groups_start 1 2 3
  for n in 1 2 3; do tgt_wait 30 ctl $n status; done
  L=$(leader 1)
  M=$((L % 3 + 1))
  N=$((M % 3 + 1))
}

read_only() { chattr "$1" "$T/n$2/state"/kept.[01] "$T/n$2/state" "$T/n$2/state/config"; }
fill() { for size in 64k 1k; do dd if=/dev/zero of="$T/n$1/state/filler$size" bs=$size conv=fsync 2>/dev/null || true; done; }
store_is() { field_is "$1" ".nodes[] | select(.id == $2) | .store" "$3"; }
all_see() { for n in 1 2 3; do tgt_wait 30 store_is $n "$1" "$2"; done; }
survives() { ctl "$1" why | grep -F 'survives the failure of any one node'; }
running() { find "$T" -maxdepth 1 -name 'runs.[abc].*' -printf '%f %i %T@\n' | sort; }
all_run() { [ "$(ctl "$1" group list --json | gojq '[.[] | select(.state == "online")] | length')" = 4 ]; }

@test "a read-only store: every node says so and promises less, nothing stops, and it clears by itself" {
  three
  before=$(running)
  survives "$L"
  read_only +i "$M"
  all_see "$M" unwritable
  for n in 1 2 3; do
    run -1 ctl $n status
    run ! survives $n
    run ! ctl $n validate cluster --config "$T/n$n/conf.yaml"
    [[ $output == *store*'cannot be written'* ]]
  done
  ctl "$M" why | grep -F 'Operation not permitted'
  ctl "$N" why | grep -F "The state store of node ${NAMES[M]} cannot be written"
  run -2 ctl "$N" plan --node-dies "${NAMES[L]}"
  [[ $output == *'The quorum is lost'*"The state store of ${NAMES[M]} cannot be written"* ]]
  run -0 ctl "$N" plan --node-dies "${NAMES[M]}"
  run ! ctl "$N" group stop spare
  [[ $output == *"node ${NAMES[M]} cannot use it: its state store cannot be written"* ]]

  read_only +i "$L"
  read_only +i "$N"
  all_see "$L" unwritable
  all_see "$N" unwritable
  run ! ctl "$L" group stop spare
  [[ $output == *"node ${NAMES[L]} cannot store it"* ]]
  run ! ctl "$L" handover

  for n in 1 2 3; do read_only -i $n; done
  for n in 1 2 3; do tgt_wait 30 ctl $n status; done
  survives "$L"
  [ "$(running)" = "$before" ]
  ctl "$N" group stop spare
}

@test "a node with a read-only store is promised no group, and cannot refuse its drain" {
  three
  read_only +i "$M"
  all_see "$M" unwritable
  refuses() { ctl "$N" why | grep -E "Node ${NAMES[M]} could not take over .*: its state store cannot be written"; }
  tgt_wait 30 refuses
  ctl "$N" node pause "${NAMES[M]}" --drain
  tgt_wait 30 all_run "$N"
  [ "$(ctl "$N" group list --json | gojq --arg node "${NAMES[M]}" '[.[] | select(.node == $node)] | length')" = 0 ]
}

@test "a leader with a read-only store says how it is drained" {
  three
  read_only +i "$L"
  all_see "$L" unwritable
  run ! ctl "$M" node pause "${NAMES[L]}" --drain
  [[ $output == *'stop quorumd there, then ask on another one'* ]]
  node_stop "$L"
  has_left() { all_run "$M" && [ "$(ctl "$M" group list --json | gojq --arg node "${NAMES[L]}" 'any(.node == $node)')" = false ]; }
  tgt_wait 30 has_left
  ctl "$M" node pause "${NAMES[L]}" --drain
}

@test "full disks refuse a change by name, and a failover needs no room" {
  three
  before=$(running)
  fill "$M"
  for i in $(seq 64); do touch "$T/n$N/state/inode$i" 2>/dev/null || break; done
  run ! ctl "$L" group stop spare
  [[ $output == *"cannot use it: its state store cannot be written"*'No space left on device'* ]]
  all_see "$M" full
  all_see "$N" full
  run -1 ctl "$L" status
  survives "$L"
  ctl "$L" config show | sed 's/^  spare: {/&wanted: offline, /' >"$T/next"
  run -1 ctl "$L" plan --config "$T/next"
  [[ $output == *'refuses it: node '*' cannot store it'* ]]
  [ "$(running)" = "$before" ]

  node_stop "$L" KILL
  tgt_wait 30 sees "$M" 2
  tgt_wait 30 all_run "$M"
}

@test "a node with a full disk starts, and takes the configuration that it has missed from its reserve" {
  three
  node_stop "$M"
  tgt_wait 30 sees "$L" 2
  ctl "$L" group stop spare
  fill "$M"
  node_start "$M"
  tgt_wait 30 sees "$M" 3
  ctl "$M" config show | grep -F offline
  all_see "$M" full
  rm "$T/n$M/state"/filler*
  all_see "$M" ok
  [ -s "$T/n$M/state/reserve" ]
}

@test "a store that hangs, and a full run_dir, stop nothing" {
  for n in 1 2 3; do
    mkdir -p "$T/n$n/run"
    mount -t tmpfs -o size=256k none "$T/n$n/run"
    MOUNTS+=("$T/n$n/run")
  done
  three
  before=$(running)
  for n in 1 2 3; do dd if=/dev/zero of="$T/n$n/run/filler" bs=4k 2>/dev/null || true; done
  fsfreeze -f "$T/n$L/state"
  fsfreeze -f "$T/n$M/state"
  all_see "$L" unwritable
  all_see "$M" unwritable
  ctl "$L" why | grep -F 'a write has not ended within 3000 ms'
  run ! ctl "$L" group stop spare
  [[ $output == *"node ${NAMES[L]} cannot store it"* ]]
  fsfreeze -u "$T/n$L/state"
  all_see "$L" ok
  run ! ctl "$L" group stop spare
  [[ $output == *"node ${NAMES[M]} cannot use it"*'a write has not ended'* ]]
  fsfreeze -u "$T/n$M/state"
  for n in 1 2 3; do tgt_wait 30 ctl $n status; done
  [ "$(running)" = "$before" ]
  ctl "$L" group stop spare
  ctl "$L" group start spare
}

@test "a witness that cannot write its store is named on both nodes, before its vote is needed" {
  own_disk "$T/witness"
  mkdir -m 700 "$T/keys"
  views_conf node_majority alpha beta
  install -m 600 "$T/key" "$T/keys/demo.key"
  port=$(tgt_free_port)
  for n in 1 2; do
    printf 'witness:\n  addresses: ["127.0.0.1:%s"]\n' "$port" >>"$T/n$n/conf.yaml"
    sed -i 's/model: node_majority/model: node_and_witness/' "$T/n$n/conf.yaml"
    rm -rf "$T/n$n/state"/*
    "$CTL" cluster create "$T/n$n/conf.yaml" >"$T/n$n/created"
  done
  build/quorum-witnessd --keys "$T/keys" --store "$T/witness/store" --socket "$T/status" --listen "127.0.0.1:$port" 2>"$T/log" 3>&- &
  WITNESS=$!
  views_start 1 2
  for n in 1 2; do tgt_wait 60 ctl $n status; done
  for n in 1 2; do tgt_wait 60 survives $n; done
  chattr +i "$T/witness/store/grants" "$T/witness/store"
  for n in 1 2; do
    tgt_wait 40 field_is $n '.warnings | map(.code) | index("witness-store") != null' true
    run ! survives $n
    run -2 ctl $n plan --node-dies alpha
  done
  grep -F 'the store fails its probe: Operation not permitted' "$T/log"
  chattr -i "$T/witness/store/grants" "$T/witness/store"
  for n in 1 2; do tgt_wait 40 ctl $n status; done
  survives 1
}
