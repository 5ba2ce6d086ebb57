#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Maintenance for one group, and for all.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  views_conf node_majority alpha beta gamma
  cat >"$T/groups" <<END
groups:
  web: {script: $T/agent, preferred_owners: beta}
  mail: {script: $T/agent, preferred_owners: beta}
  db: {script: $T/agent, preferred_owners: alpha}
  farm: {script: $T/agent, mode: farm, owners: [alpha, beta]}
  idle: {script: $T/agent, wanted: offline}
END
  groups_start 1 2 3
  for group in web:beta mail:beta db:alpha farm@alpha:alpha farm@beta:beta; do
    tgt_wait 30 is 3 "${group%:*}" "online on ${group#*:}"
  done
}

teardown() {
  [ -z "${PROXY_PID-}" ] || kill "$PROXY_PID"
  rm -f "$T/busy" # a node does not end while a stop fails
  cluster_stop
}

maintained() {
  ctl 1 group list --json | gojq -r '[.[] | select(.maintenance) | .name] | sort | join(" ")'
}

@test "the command that a refusal names ends the maintenance of that group alone" {
  for refused in 'web:group move web' 'web:group stop web' 'mail:resource restart mail/mail' 'farm@beta:resource fail farm@beta/farm'; do
    ctl 3 maintenance on beta
    read -ra words <<<"${refused#*:}"
    run -1 ctl 3 "${words[@]}"
    [[ $output =~ \"quorumctl\ (maintenance\ off[^\"]*)\" ]]
    read -ra words <<<"${BASH_REMATCH[1]}"
    ctl 3 "${words[@]}"
    [ "$(maintained)" = "$(printf '%s\n' farm@beta mail web | grep -vx "${refused%%:*}" | xargs)" ]
  done
  ctl 3 maintenance off beta # else its runner outlives the test
}

@test "a change that a maintenance has overtaken is stale, so its order is redone" {
  ctl 3 config show --json | gojq -c '{from: .configuration, text: (.text + "# more\n")}' >"$T/change"
  ctl 3 maintenance on --group web
  run -0 curl -s --unix-socket "$T/n3/run/api.sock" http://x/v1/config -d "@$T/change"
  ctl 3 maintenance off --all
  [ "$(gojq -r .reply <<<"$output")" = stale ]
}

@test "a rollback neither ends nor begins a maintenance" {
  ctl 3 group stop db
  ctl 3 maintenance on --group web
  ctl 3 config rollback --yes
  tgt_wait 30 is 3 db 'online on alpha'
  [ "$(maintained)" = web ]
  ctl 3 group stop db
  ctl 3 maintenance off --all
  ctl 3 config rollback --yes
  tgt_wait 30 is 3 db 'online on alpha'
  [ "$(maintained)" = '' ]
}

@test "maintenance --group leaves the node's other groups supervised, and --all means every node" {
  run -0 ctl 3 maintenance on --group web
  [[ $output == *'maintenance off --group web'* ]]
  [ "$(maintained)" = web ]
  run -0 ctl 3 maintenance on --group web
  [[ $output == *'web is in maintenance on beta already'* ]]
  run -1 ctl 3 maintenance on alpha --group mail
  [[ $output == *'mail does not run on alpha'* ]]
  rm "$T/runs.web.web.beta" "$T/runs.mail.mail.beta"
  tgt_wait 30 test -e "$T/runs.mail.mail.beta"
  [ ! -e "$T/runs.web.web.beta" ]
  ctl 3 maintenance on --group farm
  [ "$(maintained)" = 'farm@alpha farm@beta web' ]
  ctl 3 maintenance off --group web
  [ "$(maintained)" = 'farm@alpha farm@beta' ]
  tgt_wait 30 is 3 web 'online on beta'
  ctl 3 maintenance on --all
  [ "$(maintained)" = 'db farm@alpha farm@beta mail web' ]
  run ctl 3 cluster stop --yes
  [[ $status != 0 && $output == *maintenance* ]]
  ctl 3 maintenance off --all
  [ "$(maintained)" = '' ]

  run -1 ctl 3 maintenance on --group idle
  [[ $output == *'idle runs nowhere'* ]]
  run -66 ctl 3 maintenance on --group wbe
  run -66 ctl 3 maintenance on beta --group wbe
  run -64 ctl 3 maintenance on beta --all
  run -64 ctl 3 maintenance off --all --is-off
}

# Stops fail, and are repeated, until $T/busy is removed.
hold_stops() {
  # shellcheck disable=SC2016 # the agent's own variables
  sed -i 's|^stop)|& [ ! -e "$d/busy" ] \|\| exit 1;|' "$T/agent"
  touch "$T/busy"
}

@test "a cluster stop that a start overtakes says so of every group" {
  hold_stops
  ctl 3 cluster stop --yes >"$T/stop" 2>&1 3>&- &
  stop=$!
  tgt_wait 30 grep -q 'web: offline pending' "$T/stop"
  ctl 1 cluster start 3>&- &
  start=$!
  wait "$stop" || ended=$?
  rm "$T/busy"
  wait "$start"
  [ "$ended" = 1 ]
  [ "$(grep -c 'cluster stop: another order came in between' "$T/stop")" = 5 ]
}

@test "a stop that a maintenance overtakes fails, and no quorumd stops" {
  ctl 3 config show | sed '/^  mail:/s/}/, after: db}/' | ctl 3 config apply - --yes
  hold_stops
  ctl 3 group stop db >"$T/stop" 2>&1 3>&- &
  stop=$!
  tgt_wait 30 eval 'ctl 3 group list mail | grep "offline pending"'
  ctl 1 maintenance on --group db
  rm "$T/busy"
  ended=0
  wait "$stop" || ended=$?
  [ "$ended" = 1 ]
  grep 'db is in maintenance on alpha, and does not stop until' "$T/stop"
  run -1 ctl 3 cluster stop --yes
  [[ $output == *'db is in maintenance on alpha'* && $output != *'quorumd stops'* ]]
  [ "$(runs db)" = db.alpha ]
  ctl 1 maintenance off --group db
  ctl 3 group stop db
  [ "$(runs db)" = '' ]
}

@test "maintenance on --all or --group changes nothing while a group stops, also on a node that runs no other" {
  ctl 3 group move mail --to gamma
  hold_stops
  ctl 3 group move mail --to alpha --no-wait
  tgt_wait 30 is 3 mail 'offline pending'
  run -1 ctl 3 maintenance on --all
  [[ $output == *'mail is still stopping on gamma'* ]]
  run -1 ctl 3 maintenance on --group mail
  [[ $output == *'mail is still stopping on gamma'* ]]
  [ "$(maintained)" = '' ]
  rm "$T/busy"
}

# beta_reports_after COUNT: $T/proxy is gamma's API, but so many lists lack what beta runs
beta_reports_after() {
  python3 tests/cli/new_leader.py "$T/proxy" "$T/n3/run/api.sock" alpha "$1" >"$T/proxy.log" 3>&- &
  PROXY_PID=$!
  tgt_wait 30 test -s "$T/proxy.log"
}

@test "maintenance on --all leaves out no node that has yet to report to a new leader" {
  beta_reports_after 3
  ctl 3 maintenance on --all --socket "$T/proxy"
  found=$(maintained)
  ctl 3 maintenance off --all
  [ "$found" = 'db farm@alpha farm@beta mail web' ]
}

@test "maintenance on --all fails if a node never reports, or none leads" {
  beta_reports_after 1000
  run -1 ctl 3 maintenance on --all --socket "$T/proxy"
  [[ $output == *'not every node has reported its groups yet'* ]]
  [ "$(maintained)" = '' ]

  node_stop 1 KILL
  node_stop 2 KILL
  tgt_wait 30 is 3 web unknown
  run -2 ctl 3 maintenance on --all
  [[ $output == *'no node leads, so nothing can be changed'* ]]
}

has_status_line() {
  { ctl "$1" status || true; } | grep -E "$2"
}

@test "a standby is not said to take over a group that has no node to go to" {
  tgt_wait 30 has_status_line 3 '^  standby  could'
  ctl 3 maintenance on --all
  tgt_wait 30 has_status_line 3 '^  standby  ready, but would not take over: alpha, beta, gamma$'
  ctl 3 maintenance off --all
  tgt_wait 30 has_status_line 3 '^  standby  could'
}

@test "cluster stop asks even if no group runs, and neither it nor cluster start acts without a quorum" {
  run -0 ctl 3 cluster start
  [[ $output == *'none is started'* ]]
  for group in web mail db farm; do ctl 3 group stop $group; done
  run -64 ctl 3 cluster stop </dev/null
  [[ $output == *'This stops quorumd on all nodes'* ]]
  run -64 ctl 3 cluster stop --json </dev/null
  for n in 1 2 3; do ctl $n group list; done
  node_stop 1 KILL
  node_stop 2 KILL
  tgt_wait 30 field_is 3 .quorum.quorate false
  run -2 ctl 3 cluster stop --yes
  run -2 ctl 3 cluster start
  [[ $output == *'there is no quorum'* ]]
}

@test "with the node of a maintenance down, no advice is a command that must fail" {
  ctl 3 maintenance on --group web
  ctl 3 config show | sed 's/maintenance: beta/maintenance: ending beta/' >"$T/ending"
  node_stop 2 KILL
  tgt_wait 30 eval "ctl 3 why | grep 'which is not a member'"
  run -1 ctl 3 maintenance on --group web
  [[ $output == *'in maintenance on beta, which is not a member: it may run there'* ]]
  ctl 3 config apply "$T/ending" --yes
  tgt_wait 30 has_status_line 3 'Start quorumd there, and run'
  ctl 3 maintenance on --group db
  run -1 ctl 3 maintenance off --all
  [[ $output == *'run "quorumctl maintenance off beta --is-off"'*'1 group is supervised again on alpha'* ]]
  run -0 ctl 3 maintenance off beta --is-off
  [ "$output" = '1 group is no longer in maintenance on beta' ]
}

@test "cluster stop --json warns of a node without a vote, and names those that have one" {
  node_stop 3
  tgt_wait 60 field_is 1 '[.nodes[].vote, .nodes[2].state, .quorum.changing] | @csv' '1,0,0,"down",false'
  run -0 --separate-stderr ctl 1 cluster stop --yes --json
  gojq -e 'type == "array"' <<<"$output"
  # shellcheck disable=SC2154 # run sets it
  [ "$(grep warning <<<"$stderr")" = 'warning: beta has no vote now, so the next start needs the nodes that have one: alpha' ]
}

@test "cluster restart says what it waits for, and fails soon when its own quorumd has ended" {
  tgt_wait 30 field_is 3 '[.nodes[].version | strings] | length' 3
  hold_stops
  ctl 3 group stop web --no-wait
  tgt_wait 30 eval 'ctl 3 group list web | grep "offline pending"'
  { ctl 3 cluster restart || echo "status $?"; } >"$T/said" 2>&1 3>&- &
  tgt_wait 20 grep -x 'quorumctl: still waiting: group web is offline pending' "$T/said"
  node_stop 3
  tgt_wait 20 grep -x 'status 1' "$T/said"
  grep -E '^quorumctl: cluster restart: [a-z]+ is not restarted: .*cannot be reached.*\?$' "$T/said"
}

@test "maintenance off says that it waits for a node that is down" {
  ctl 3 maintenance on --group web
  node_stop 2 KILL
  tgt_wait 30 sees 3 2
  ctl 3 maintenance off beta >"$T/said" 2>&1 3>&- &
  order=$!
  tgt_wait 20 grep -x 'quorumctl: still waiting: beta is down, and has not confirmed that it supervises its groups again' "$T/said"
  views_start 2
  wait "$order"
  [ "$(maintained)" = '' ]
}

@test "cluster stop goes on past a node that has just shut down" {
  node_stop 3
  tgt_wait 30 sees 1 2
  run -0 ctl 1 cluster stop --yes
  [[ $output == *'alpha: quorumd stops'* && $output == *'beta: quorumd stops'* ]]
}
