#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# quorumctl history with three nodes that run groups.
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
    preferred_owners: [beta, gamma, alpha]
    resources:
      address: {script: $T/agent}
      server: {script: $T/agent, needs: address}
  db: {script: $T/agent, owners: alpha}
YAML
}

teardown() {
  cluster_stop
}

# start_on NAME NODE EXPRESSION TEXT: of the start of web there, as that node shows it
start_on() {
  [ "$(ctl "$2" history --group web --json | gojq -r ".[] | select(.node == \"$1\") | $3")" = "$4" ]
}

@test "history: a start, a move and a failover, each with its phases in order, on any node" {
  steps='[.from // "-", .cause, .phases[].name, .resources[].name] | join(" ")'
  groups_start 1 2 3
  tgt_wait 30 start_on beta 1 "$steps" '- first starts online address server'
  ctl 1 group move web gamma
  tgt_wait 30 start_on gamma 2 "$steps" 'beta stopped leaves starts online address server'
  node_stop 3 KILL
  tgt_wait 30 start_on alpha 2 "$steps" 'gamma lost heard missed quorum starts online address server'
  start_on alpha 1 '[.phases[:-1][].ms, (.resources[] | .begun_ms, .online_ms), .phases[-1].ms] | . == sort and first == 0' true
  run -0 ctl 2 history
  echo "$output"
  [[ $output == *'web to gamma: beta has stopped it'* && $output == *'web to alpha: gamma was lost'* ]]
  [[ $output == *'0.00 s  |....'*'gamma is heard for the last time'*'quorum without gamma'*'  server: '*' online'* ]]
  [[ $output == *'db to alpha: it ran nowhere'* ]]
  run -66 ctl 1 history --group wbe
  [[ $output == *wbe* ]]
}
