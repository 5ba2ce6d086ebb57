#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# quorumctl group and resource with three nodes that run groups: what they show, and every order.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  views_conf node_majority alpha beta gamma
  cat >"$T/groups" <<YAML
groups:
  web:
    owners: [alpha, beta]
    preferred_owners: beta
    resources:
      address: {script: $T/agent, restart_threshold: 0}
      server: {script: $T/agent, restart_threshold: 0, needs: address}
  db: {script: $T/agent, restart_threshold: 0, wanted: offline}
YAML
  groups_start 1 2 3
  for n in 1 2 3; do tgt_wait 30 is $n web 'online on beta'; done
}

teardown() {
  cluster_stop
}

health_is() {
  field_is "$1" .health "$2"
}

@test "groups and resources are shown on every node, and a name that is none is not taken" {
  [ "$(runs web)" = "address.beta server.beta" ]
  for n in 1 2 3; do
    run -0 ctl $n group list
    echo "$output"
    [[ ${lines[0]} =~ ^'web  '.*' online  '.*' beta' ]]
    [[ ${lines[1]} =~ ^'db  '.*' offline  '.*' -  '.*'its wanted state is offline' ]]
    run -0 ctl $n status
    [[ $output == *"group    web: online on beta"* ]]
  done
  run -0 ctl 2 group show web
  echo "$output"
  [[ $output == *"group    web: online on beta, token "*"owners   alpha, beta; preferred beta"*"here     online on beta"* ]]
  [[ $output =~ 'resource server  '.*' online  '.*' script, needs address' ]]
  run -0 ctl 2 resource list web
  [[ ${lines[1]} =~ ^'web/server  '.*' online  '.*", needs address" ]]
  [ "$(ctl 2 resource show web/server --json | gojq -c '[.group, .needs, .state]')" = '["web",["address"],"online"]' ]
  run -0 ctl 2 resource show db
  run -66 ctl 3 group show wep
  [ "$output" = 'quorumctl: group show: there is no group "wep"; did you mean "web"?' ]
  run -66 ctl 3 group stop wep
  [ "$output" = 'quorumctl: group stop: there is no group "wep"; did you mean "web"?' ]
  run -66 ctl 3 resource show web/adress
  [[ $output == *'there is no resource "adress"; did you mean "address"?' ]]
  run -66 ctl 3 group move web --to betta
  [[ $output == *'there is no node "betta"; did you mean "beta"?' ]]
  run -64 ctl 3 group show
}

@test "a stop outlives a restart of all nodes, and so does a start" {
  run -0 --separate-stderr ctl 3 group stop web
  echo "$output"
  [ "${lines[-1]}" = "web: offline" ]
  [ -z "$(runs web)" ]
  ctl 1 config show | grep -q 'wanted: offline'
  run -0 ctl 1 group stop web
  [ "$output" = "web: offline" ]
  for n in 1 2 3; do node_stop $n; done
  views_start 1 2 3
  for n in 1 2 3; do tgt_wait 30 sees $n 3; done
  tgt_wait 30 health_is 1 healthy
  tgt_wait 30 is 1 web offline
  [ -z "$(runs web)" ]
  run -0 --separate-stderr ctl 1 group start web --json
  # shellcheck disable=SC2154 # run sets it
  echo "$output" "$stderr"
  [ "$(gojq -r .node <<<"$output")" = beta ]
  [ "$(runs web)" = "address.beta server.beta" ]
  run -0 ctl 2 group start db
  echo "$output"
  [[ $output =~ 'db: online on '(alpha|beta|gamma)$ ]]
}

@test "a group moves where it is told to; where it cannot, it stays, and why is said" {
  run -0 --separate-stderr ctl 3 group move web --to alpha
  echo "$output" "$stderr"
  [ "$output" = "web: online on alpha" ]
  [ "$(runs web)" = "address.alpha server.alpha" ]
  for n in 1 2; do tgt_wait 30 is $n web 'online on alpha'; done
  ctl 2 group start db
  ctl 2 group stop db
  run -0 ctl 2 events
  [[ $output == *'membership:'* && $output == *'group db'* ]]
  run -0 ctl 2 events --group web
  echo "$output"
  [[ $output == *'group web: belongs to beta'*'group web: belongs to alpha'* ]]
  [[ $output != *'membership:'* && $output != *'group db'* ]]
  [ "$(ctl 2 log --group web --json | gojq -s 'length')" -ge 3 ]
  run -66 ctl 2 log --group wep
  [ "$output" = 'quorumctl: log: there is no group "wep"; did you mean "web"?' ]
  run -0 ctl 1 group move web --to 1
  [ "$output" = "web: on alpha already" ]
  run -1 ctl 2 group move web --to gamma
  [ "$output" = "quorumctl: group move: web stays on alpha: gamma is not a possible owner" ]
  run -0 --separate-stderr ctl 1 group move web
  [ "$output" = "web: online on beta" ]
  ctl 1 node pause alpha
  run -1 ctl 3 group move web
  echo "$output"
  [ "$output" = "quorumctl: group move: web stays on beta: alpha is paused; gamma is not a possible owner" ]
  run -1 ctl 3 group move db
  [[ $output == "quorumctl: group move: db runs nowhere"* ]]
  [ "$(runs web)" = "address.beta server.beta" ]
  ctl 1 node resume alpha
  run -0 ctl 2 group move web --no-wait
  [[ $output == *"quorumctl group show web"* ]]
  tgt_wait 30 is 3 web 'online on alpha'
}

@test "a group that fails everywhere: the health, why with the mend, and a reset" {
  touch "$T/fails.web.alpha" "$T/fails.web.beta"
  run -1 --separate-stderr ctl 1 group move web
  echo "$stderr"
  [[ $stderr == *"Group web failed on every node that may run it"*'"quorumctl group reset web"'* ]]
  for n in 1 2 3; do
    tgt_wait 30 is $n web failed
    run -1 ctl $n status
    [[ $output == *"health   degraded"*"group    web: failed"*"1 of 2 groups is not as wanted: web."* ]]
    run -0 ctl $n why
    [[ $output == *"Group web failed on every node that may run it"* ]]
  done
  run -1 ctl 1 group reset web
  rm "$T/fails.web.alpha"
  run -0 --separate-stderr ctl 3 group reset web
  echo "$output" "$stderr"
  [ "$output" = "web: online on alpha" ]
  tgt_wait 30 health_is 2 healthy
  touch "$T/fails.web.alpha"
  run -1 ctl 3 group move web
  rm "$T"/fails.*
  # a start is one, too
  run -0 --separate-stderr ctl 2 group start web
  [[ $output =~ ^'web: online on '(alpha|beta)$ ]]
}

@test "beyond failover_threshold a group stays failed: until a reset, or retry_period is over" {
  ctl 1 config show | sed 's/^  web:$/&\n    failover_threshold: 0/' >"$T/body"
  run -0 ctl 1 config apply "$T/body" --yes
  [[ $output == *'groups.web.failover_threshold: nodes - 1 -> 0'* ]]
  ctl 2 resource fail web/server || true
  tgt_wait 30 is 3 web failed
  run -0 ctl 3 why
  [[ $output == *'Group web failed more often than failover_threshold allows'*'"quorumctl group reset web"'* ]]
  [ -z "$(runs web)" ]
  run -0 ctl 3 group reset web
  ctl 1 config show | sed 's/^  web:$/&\n    retry_period: 3s/' >"$T/body"
  ctl 1 config apply "$T/body" --yes
  ctl 2 resource fail web/server || true
  tgt_wait 30 is 3 web failed
  tgt_wait 30 health_is 3 healthy
}

@test "a change that waits for its yes outlasts another view, and not another change" {
  # ask SED-SCRIPT: until the question stands there; descriptor 7 answers it
  ask() {
    ctl 1 config show | sed "$1" >"$T/asked"
    : >"$T/said"
    exec 7> >(script -qefc "$CTL config apply $T/asked --socket $T/n1/run/api.sock" /dev/null >"$T/said" 3>&-)
    tgt_wait 30 grep -q 'Apply?' "$T/said"
  }
  ask 's/^  web:$/&\n    retry_period: 7m/'
  node_stop 3
  tgt_wait 30 sees 1 2
  echo y >&7
  tgt_wait 30 grep -q 'done: every member has stored' "$T/said"
  ask 's/retry_period: 7m/retry_period: 8m/'
  ctl 1 group start db
  echo y >&7
  tgt_wait 30 grep -q 'was changed meanwhile' "$T/said"
  exec 7>&-
}
