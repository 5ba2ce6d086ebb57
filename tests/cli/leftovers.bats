#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# What an earlier quorumd has left on one of three nodes, and nobody can stop.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  sed -i 's/^stop) rm/stop) [ -e "$d\/sticks.$QUORUMD_NODE" ] || rm/' "$T/agent"
  views_conf node_majority alpha beta gamma
  cat >"$T/groups" <<YAML
groups:
  web: {script: $T/agent, wanted: offline, stop_timeout: 500ms}
  db: {script: $T/agent, owners: gamma}
YAML
}

teardown() {
  rm -f "$T"/sticks.{alpha,gamma}
  cluster_stop
}

leads_with_quorum() {
  field_is 3 '[.view.leader.id, .quorum.quorate] | @csv' 1,true
}

@test "a node with a leftover that is stuck still proves quorum for the others when it leads" {
  groups_start 1 2 3
  tgt_wait 30 is 3 db 'online on gamma'
  node_stop 1
  tgt_wait 30 sees 3 2
  # shellcheck disable=SC2016 # the agent's own variables
  sed -i 's/^stop)/& [ ! -e "$d\/sticks.$QUORUMD_NODE" ] || sleep 100;/' "$T/agent"
  touch "$T/sticks.alpha" "$T/runs.web.web.alpha"
  node_start 1
  tgt_wait 30 grep 'web is stuck' "$T/n1/log"
  tgt_wait 10 grep 'web: was stopped, and monitor says that it runs' "$T/n1/log" # though a stop was under way just then
  tgt_wait 30 field_is 3 '[.nodes[].vote] | add' 3
  tgt_wait 30 field_is 3 '.nodes[0].unfit' stop-stuck
  # An unfit node leads only if no other one is fit.
  node_stop 3
  touch "$T/sticks.gamma" "$T/runs.web.web.gamma"
  node_start 3
  tgt_wait 30 field_is 2 '[.nodes[].unfit, .view.leader.id] | @csv' '"stop-stuck",,"stop-stuck",2'
  tgt_wait 30 field_is 3 '[.nodes[].vote] | add' 3
  node_stop 2
  tgt_wait 30 leads_with_quorum
  tgt_wait 30 is 3 db 'online on gamma'
}

found_on() {
  ctl 3 status | grep "Group web was found running on $1 without an order"
}

@test "a service that is found on two nodes is told by a third until a reset, and is no failure" {
  touch "$T"/runs.web.web.{alpha,beta}
  groups_start 1 2 3
  tgt_wait 30 found_on 'nodes alpha and beta'
  ctl 3 why | grep 'may have run on two nodes'
  ctl 3 group show web | grep 'may have run on two nodes'
  field_is 3 '[.groups[].failures[]] | length' 0
  tgt_wait 30 ctl 3 group reset web
  for n in 1 3; do tgt_wait 30 field_is $n 'any(.warnings[]; .code == "found-running")' false; done
}

@test "a shutdown waits for a stop that fails, names the group when its times are over, and hands nothing over" {
  sed -i 's/wanted: offline,/preferred_owners: alpha, terminate_timeout: 2s,/' "$T/groups"
  groups_start 1 2 3
  tgt_wait 30 is 3 web 'online on alpha'
  touch "$T/sticks.alpha"
  local began=${EPOCHREALTIME/./}
  kill -TERM "$NODE_PID_1"
  tgt_wait 30 grep 'the shutdown waits for group web, which cannot be stopped' "$T/n1/log"
  ((${EPOCHREALTIME/./} - began >= 2500000))
  [ "$(runs web)" = web.alpha ]
  run -1 grep "left the membership" "$T/n1/log"
  rm "$T/sticks.alpha"
  wait "$NODE_PID_1"
  NODE_PID_1=
}
