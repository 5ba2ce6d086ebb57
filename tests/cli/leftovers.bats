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
  rm -f "$T/sticks.alpha"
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
  leads_with_quorum || tgt_wait 30 ctl 3 handover alpha
  tgt_wait 30 leads_with_quorum
  tgt_wait 30 is 3 db 'online on gamma'
}

has_ended() {
  ! kill -0 "$1" 2>/dev/null
}

@test "without a reset a shutdown waits for a stop that fails, and the group starts nowhere else" {
  sed -i 's/wanted: offline,/preferred_owners: alpha,/' "$T/groups"
  groups_start 1 2 3
  tgt_wait 30 is 3 web 'online on alpha'
  touch "$T/sticks.alpha"
  kill -TERM "$NODE_PID_1"
  tgt_wait 30 grep 'group web cannot be stopped, and nothing resets this machine' "$T/n1/log"
  [ "$(runs web)" = web.alpha ]
  rm "$T/sticks.alpha"
  wait "$NODE_PID_1"
  NODE_PID_1=
}

@test "with a reset it waits as long as the times say, and ends without calling the group stopped" {
  sed -i 's/wanted: offline,/owners: alpha, terminate_timeout: 2s,/' "$T/groups"
  touch "$T/reset"
  printf 'watchdog: optional\nwatchdog_device: %s/reset\n' "$T" >>"$T/n1/conf.yaml"
  groups_start 1 2 3
  tgt_wait 30 is 3 web 'online on alpha'
  touch "$T/sticks.alpha"
  local began=${EPOCHREALTIME/./} status=0
  kill -TERM "$NODE_PID_1"
  tgt_wait 30 has_ended "$NODE_PID_1"
  ((${EPOCHREALTIME/./} - began >= 2500000))
  wait "$NODE_PID_1" || status=$?
  NODE_PID_1=
  [ $status = 77 ]
  grep 'ended without proof that group web is stopped' "$T/n1/log"
  [ "$(runs web)" = web.alpha ]
  run -1 grep 'web is offline$' <(sed '1,/web is online/d' "$T/n1/log")
  run -1 grep -e "left the view" -e "hand over to" <(sed "1,/shutting down/d" "$T/n1/log")
}
