#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Failures that are not the service's own on its node, with three nodes that run groups.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  # Each call is written down. No call gets anywhere while there is stall.NODE; none works with lacks.NODE.
  # shellcheck disable=SC2016 # the agent's own variables
  sed -i '/^case/i\echo "$QUORUMD_NODE $QUORUMD_GROUP $1" >>"$d/calls"\
while [ -e "$d/stall.$QUORUMD_NODE" ]; do sleep 0.05; done\
[ ! -e "$d/lacks.$QUORUMD_NODE" ] || exit 127\
[ "$1" != stop ] || [ ! -e "$d/sticks" ] || exit 1' "$T/agent"
  views_conf node_majority alpha beta gamma
}

teardown() {
  rm -f "$T"/stall.* "$T/sticks"
  cluster_stop
  [ -z "${PIDS-}" ] || tgt_wait 10 rmdir "$PIDS"
}

# shows GROUP JQ-CONDITION, on gamma
shows() {
  ctl 3 group show "$1" --json | gojq -e "$2" >/dev/null
}

# change SED-SCRIPT: of the configuration
change() {
  ctl 1 config show | sed "$1" >"$T/body"
  ctl 1 config apply "$T/body" --yes
}

@test "the last node gave the group up earlier, and one that is no owner is never asked" {
  echo "groups: {web: {script: $T/agent, owners: [alpha, beta], preferred_owners: alpha, restart_threshold: 0}}" >"$T/groups"
  touch "$T/fails.web.alpha" "$T/lacks.gamma"
  groups_start 1 2 3
  tgt_wait 30 is 3 web 'online on beta'
  rm "$T/fails.web.alpha"
  tgt_wait 30 shows web '.standby.perhaps[0] | .node == "alpha" and (.reason | test("is banned for the group"))'
  ctl 3 why | grep 'Whether node alpha could take over web only a start would show: it is banned for the group'
  run -1 ctl 3 plan --node-dies beta
  [[ $output == *'web moves from beta to alpha'*'But alpha is banned for web'* ]]
  node_stop 2
  tgt_wait 30 is 3 web 'online on alpha'
  run -1 grep '^gamma' "$T/calls"

  # As an owner it is; and a check that never could work does not outlast that.
  change 's/owners: \[alpha, beta\]/owners: [alpha, gamma]/'
  tgt_wait 30 grep -q '^gamma web monitor' "$T/calls"
  change 's/owners: \[alpha, gamma\]/owners: [alpha]/'
  tgt_wait 30 shows web '.here == "offline"'
}

@test "a former owner stops what it has started, also after a restart" {
  echo "groups: {web: {script: $T/agent, owners: beta, stop_timeout: 100ms}}" >"$T/groups"
  groups_start 1 2 3
  tgt_wait 30 is 3 web 'online on beta'
  touch "$T/sticks"
  change 's/owners: beta/owners: alpha/'
  tgt_wait 30 is 3 web stuck
  node_stop 3
  kill -KILL "$NODE_PID_2"
  wait "$NODE_PID_2" || true
  views_start 2
  tgt_wait 30 sees 1 2
  tgt_wait 30 is 1 web stuck
  [ "$(runs web)" = web.beta ]
  rm "$T/sticks"
  tgt_wait 30 is 1 web 'online on alpha'
  [ "$(runs web)" = web.alpha ]
  tgt_wait 10 test ! -e "$T/n2/state/started/web"
}

@test "what failed on all nodes for a cause outside, or was not installed, goes on by itself" {
  cat >"$T/groups" <<YAML
groups:
  web: {script: $T/agent, owners: [alpha, beta], is_alive_interval: 100ms, standby_interval: 200ms, start_timeout: 1s,
        check_file: $T/router, check_file_age: 1h, on_failure: {check_file: move}}
  new: {command: $T/server 1000, owners: [alpha, beta], standby_interval: 200ms}
  bad: {script: $T/agent, owners: [alpha, beta], standby_interval: 200ms, restart_threshold: 0}
YAML
  touch "$T/router" "$T"/fails.bad.{alpha,beta}
  groups_start 1 2 3
  tgt_wait 30 shows web '.state == "online"'
  rm "$T/router"
  for group in web new bad; do tgt_wait 30 is 3 $group failed; done
  tgt_wait 30 shows new '[.failures[].count] == [1, 1]'
  tgt_wait 30 shows new '.standby.no | length == 2'
  rm "$T"/fails.*
  touch "$T/router"
  cp /bin/sleep "$T/server.new"
  mv "$T/server.new" "$T/server"
  for group in web new; do
    tgt_wait 30 shows $group '.state == "online" and (.standby.yes | length == 1)'
  done
  # No probe has seen why this one failed.
  is 3 bad failed
  [ "$(grep -c 'bad start' "$T/calls")" = 2 ]
}

@test "a node that stalls is named and no service is stopped; one that hangs is found" {
  echo groups: >"$T/groups"
  for group in a b; do
    echo "  $group: {script: $T/agent, owners: alpha, check_timeout: 2s, looks_alive_interval: 0s, is_alive_interval: 100ms}"
  done | sed '2s/100ms/1h/' >>"$T/groups"
  groups_start 1 2 3
  for group in a b; do tgt_wait 30 is 3 $group 'online on alpha'; done
  touch "$T/stall.alpha"
  tgt_wait 30 shows a '.reason | test("node alpha stalls")'
  field_is 3 '[.health, (.warnings[] | select(.code == "unchecked") | .about)] | @csv' '"degraded","a"'
  rm "$T/stall.alpha"
  tgt_wait 30 shows a '.failures == [] and (.reason // "") == ""'
  run -1 grep stop "$T/calls"
  touch "$T/hangs.a.a"
  tgt_wait 30 grep -q 'alpha a stop' "$T/calls"
  run -1 grep 'b stop' "$T/calls"
}

@test "a resource that passes its limits has failed, and its neighbour has not" {
  cat >"$T/leak" <<'END'
#!/bin/sh
until [ -e "${0%/*}/go" ]; do sleep 0.05; done
[ "$1" = tasks ] || exec python3 -c 'import time; x = b"x" * (80 << 20); time.sleep(1000)'
for _ in 1 2 3 4 5 6 7 8; do sleep 1000 & done
wait
END
  chmod 755 "$T/leak"
  cat >"$T/groups" <<YAML
groups:
  tasks: {command: $T/leak tasks, owners: alpha, max_tasks: 5, looks_alive_interval: 100ms, restart_action: none}
  memory: {command: $T/leak memory, owners: alpha, max_memory_mib: 50, looks_alive_interval: 100ms, restart_action: none}
  web: {command: /bin/sleep 1000, owners: alpha, max_tasks: 1, max_memory_mib: 50, looks_alive_interval: 100ms}
YAML
  groups_start 1 2 3
  for group in tasks memory web; do tgt_wait 30 is 3 $group 'online on alpha'; done
  touch "$T/go"
  tgt_wait 30 shows tasks '.failures[0].text | test("^monitor: it uses [6-9], more than max_tasks$")'
  tgt_wait 30 shows memory '.failures[0].text | test("more than max_memory_mib")'
  shows web '.state == "online" and .failures == []'
}

@test "a check that cannot be forked is not the service's failure" {
  local mount
  mount=$(findmnt -nft cgroup -O pids -o TARGET) || skip 'no hierarchy of cgroups has the pids controller to itself'
  echo "groups: {web: {script: $T/agent, owners: alpha, is_alive_interval: 100ms}}" >"$T/groups"
  groups_start 1 2 3
  tgt_wait 30 is 3 web 'online on alpha'
  PIDS=$mount/quorumd-test.$$
  mkdir "$PIDS"
  pgrep -P "$NODE_PID_1" -x quorum-runner >"$PIDS/cgroup.procs"
  # 1: the runner cannot fork; 2: the script cannot
  for limit in 1 2; do
    echo $limit >"$PIDS/pids.max"
    tgt_wait 30 shows web '.reason | test("unknown since [0-9:]{8} UTC, .*node alpha can start no process")'
    tgt_wait 30 field_is 3 '[.health, .nodes[0].unfit] | @csv' '"degraded","no-exec"'
    echo max >"$PIDS/pids.max"
    tgt_wait 30 field_is 3 '.nodes[0].unfit' null
    tgt_wait 30 shows web '.failures == [] and (.reason // "") == ""'
  done
  run -1 grep stop "$T/calls"
}
