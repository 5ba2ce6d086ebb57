#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Members look at a configuration with their own eyes before it is changed, and start again with whatever came of it.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  T=$BATS_TEST_TMPDIR
  views_conf node_majority alpha beta gamma
  # by name, as people write it
  for n in 1 2 3; do sed -i "s/^node: .*/node: $(sed "${n}q;d" <<<$'alpha\nbeta\ngamma')/" "$T/n$n/conf.yaml"; done
  views_start 1 2 3
  for n in 1 2 3; do tgt_wait 30 sees $n 3; done
  ctl 1 config show >"$T/shown"
}

teardown() {
  cluster_stop
}

# the configuration in force, by its digest
in_force() {
  ctl "$1" config show --json | gojq -r .digest
}

@test "a change that one member could not start with is refused, names it, and changes nothing" {
  before=$(in_force 1)
  # by the names in their own files beta would be gamma, and gamma beta
  sed 's/^  beta:/  x:/; s/^  gamma:/  beta:/; s/^  x:/  gamma:/' "$T/shown" >"$T/swapped"
  run ctl 1 config apply "$T/swapped" --yes
  echo "$output"
  [ "$status" -ne 0 ]
  [[ $output == *"cannot use it: "*"node: this machine is node "* ]]
  for n in 1 2 3; do [ "$(in_force $n)" = "$before" ]; done
}

@test "a node that was renamed starts again with the old name in its own file, and is told" {
  sed 's/^  gamma:/  carol:/' "$T/shown" >"$T/renamed"
  ctl 1 config apply "$T/renamed" --yes
  renamed() { [ "$(field "$1" '.nodes[2].name')" = carol ]; }
  for n in 1 2 3; do tgt_wait 10 renamed $n; done
  node_stop 3
  node_start 3
  tgt_wait 30 sees 3 3
  grep -q 'node: this machine is node 3, which is called carol now: change gamma to that' "$T/n3/log"
}

@test "what a node cannot use that was away when it was changed: it starts, takes part, and says so" {
  node_stop 3
  tgt_wait 30 sees 1 2
  sed 's/^  beta:/  x:/; s/^  gamma:/  beta2:/; s/^  x:/  gamma:/' "$T/shown" >"$T/moved"
  sed -i 's/^node: .*/node: gamma/' "$T/n2/conf.yaml"
  run ctl 1 config apply "$T/moved" --yes
  echo "$output"
  [ "$status" -eq 0 ]
  node_start 3
  unapplied() { field 3 '.warnings[] | select(.code == "not-applied") | .text' | grep -q 'not applied on this node'; }
  tgt_wait 30 unapplied
  tgt_wait 30 sees 3 3
  node_stop 3
  node_start 3
  tgt_wait 30 sees 3 3
  tgt_wait 30 unapplied
}
