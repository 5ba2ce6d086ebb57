#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# A shutdown of quorumd stops a group only after the groups that run after it, wherever those run.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  # The stop of front waits at the gate. Each stop of a running group adds a line to $T/stopped.
  # shellcheck disable=SC2016 # the agent's own variables
  sed -i 's|^stop) .*|stop) [ -e "$runs" ] \|\| exit 0\
  [ "$QUORUMD_GROUP" != front ] \|\| { touch "$d/stops"; flock "$d/gate" true; }\
  echo "$QUORUMD_GROUP" >>"$d/stopped"; rm "$runs" ;;|' "$T/agent"
  exec {GATE}>"$T/gate"
}

teardown() {
  flock -u "$GATE"
  cluster_stop
}

# chain NODE NODE NODE: front runs after app, and app after db; these are the nodes of db, app and front
chain() {
  BASE=$1
  views_conf node_majority alpha beta gamma
  cat >"$T/groups" <<END
groups:
  db: {script: $T/agent, preferred_owners: $1}
  app: {script: $T/agent, preferred_owners: $2, after: db}
  front: {script: $T/agent, preferred_owners: $3, after: app}
END
  groups_start 1 2 3
  for n in 1 2 3; do tgt_wait 30 is "$n" front "online on $3"; done
  flock "$GATE"
}

# stop_in_order N...: these nodes shut down at once
stop_in_order() {
  local n pid pids=()
  for n; do
    pid=NODE_PID_$n
    pids+=("${!pid}")
  done
  kill -TERM "${pids[@]}"
  tgt_wait 30 test -e "$T/stops"
  tgt_wait 30 field_is "$1" '.nodes[] | select(.self) | .state' leaving
  tgt_wait 30 is "$1" db "online on $BASE"
  # shellcheck disable=SC2016 # a variable of jq
  field_is "$1" '(.nodes[] | select(.self).name) as $me | [.groups[].standby | .. | select(. == $me)] | length' 0
  [ ! -e "$T/stopped" ]
  flock -u "$GATE"
  for n; do node_stop "$n"; done
  [ "$(head -3 "$T/stopped" | xargs)" = 'front app db' ]
}

@test "on one node" {
  chain beta beta beta
  stop_in_order 2
  tgt_wait 30 eval 'runs front | grep -Ex "front.(alpha|gamma)"'
}

@test "on other nodes, and they start again" {
  chain beta gamma alpha
  stop_in_order 2
  tgt_wait 30 is 1 front 'online on alpha'
}

@test "when all nodes shut down at once" {
  chain gamma alpha beta
  stop_in_order 1 2 3
}
