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

# came NAME REASON [GROUP]: the newest start of web
came() {
  tgt_wait 30 newest_is "${3:-web}" "$1 online: $2"
}

newest_is() {
  local newest
  newest=$(ctl 1 history --group "$1" --json | gojq -r 'last | "\(.node) \(.phases[-1].name): \(.reason)"')
  echo "$newest"
  [ "$newest" = "$2" ]
}

shows() {
  ctl "$1" history | grep -F "$2"
}

# change SED-SCRIPT: of the configuration
change() {
  ctl 1 config show | sed "$1" >"$T/body"
  ctl 1 config apply "$T/body" --yes
}

@test "history: a start, a move and a failover, each with its phases in order, on any node and after a restart of all" {
  steps='[.from // "-", .cause, .phases[].name, .resources[].name] | join(" ")'
  groups_start 1 2 3
  tgt_wait 30 start_on beta 1 "$steps" '- first starts online address server'
  ctl 1 group move web gamma
  came gamma 'moved by hand'
  tgt_wait 30 start_on gamma 2 "$steps" 'beta stopped leaves starts online address server'
  node_stop 3 KILL
  tgt_wait 30 start_on alpha 2 "$steps" 'gamma lost heard missed quorum starts online address server'
  start_on alpha 1 '[.phases[:-1][].ms, (.resources[] | .begun_ms, .online_ms), .phases[-1].ms] | . == sort and first == 0' true
  run -0 ctl 2 history
  echo "$output"
  [[ $output == *'web to gamma: moved by hand'* && $output == *'web to alpha: gamma was lost'* ]]
  [[ $output == *'0.00 s  |....'*'gamma is heard for the last time'*'quorum without gamma'*'  server: '*' online'* ]]
  [[ $output == *'db to alpha: it ran nowhere'* ]]
  run -66 ctl 1 history --group wbe
  [[ $output == *wbe* ]]

  # All end, one of them without a chance to write; what gamma has kept is damaged.
  tgt_wait 30 test -s "$T/n2/state/starts"
  node_stop 2 KILL
  node_stop 1
  echo damaged >"$T/n3/state/starts"
  views_start 1 2 3
  tgt_wait 30 shows 3 'web to alpha: gamma was lost'
  tgt_wait 30 shows 3 'web to beta: it ran nowhere'
  run -1 shows 3 'moved by hand'
  [ "$(grep -c 'starts is ignored' "$T/n3/log")" = 1 ]
}

@test "history: the reason tells apart what makes a node stop a group" {
  cat >"$T/groups" <<YAML
groups:
  web:
    preferred_owners: [beta, gamma, alpha]
    failback: immediately
    owners: [alpha, beta, gamma]
    resources:
      server: {script: $T/agent, restart_threshold: 0, looks_alive_interval: 100ms}
  db: {script: $T/agent, owners: alpha, priority: high}
YAML
  # Who opens this to write hangs, as in a dead disk: that holds up no move and no end.
  mkdir -p "$T/n3/state"
  mkfifo "$T/n3/state/starts.new"
  groups_start 1 2 3
  came beta 'it ran nowhere'
  ctl 1 node pause beta --drain
  came gamma 'beta was drained'
  ctl 1 node resume beta
  came beta 'went back to its preferred owner'

  touch "$T/says.web.server.beta"
  came gamma 'server failed on beta: monitor: exit status 2: no space left'
  rm "$T/says.web.server.beta"
  ctl 1 group reset web
  touch "$T/fails.web.alpha"
  run -1 ctl 1 group move web alpha
  echo "$output"
  [[ $output == *'it did not start on alpha, and runs on beta: server failed on alpha: start: exit status 1'* ]]
  rm "$T/fails.web.alpha"
  ctl 1 group reset web

  change 's/ owners: .alpha, beta, gamma./ owners: [alpha, gamma]/; s/.beta, gamma, alpha./[alpha, gamma]/'
  came alpha 'the configuration took beta from its owners'
  change 's/priority: high/&, apart: web/'
  came gamma 'made room for db'
  change 's/, apart: web//'
  node_stop 3
  came alpha 'gamma shut down'
}

@test "log and events show a crash and its restart, and the journal has each once" {
  echo "groups: {web: {owners: alpha, command: [/bin/sh, -c, 'echo \$\$ >$T/pid; exec sleep 600']}, db: {script: $T/agent, owners: alpha}}" >"$T/groups"
  groups_start 1 2 3
  tgt_wait 30 is 1 web 'online on alpha'
  tgt_wait 30 test -s "$T/pid"
  kill -SEGV "$(cat "$T/pid")"
  restarted() { [ "$(ctl 1 events --group web | grep -c 'group web is online$')" = 2 ]; }
  tgt_wait 30 restarted
  for words in events 'log --group web'; do
    # shellcheck disable=SC2086 # several words
    run -0 ctl 1 $words
    echo "$output"
    [[ $output == *'group web is online'*'warning group web: web: '*'signal 11'*'group web is online'* ]]
  done
  [[ $output != *'group db'* ]]
  [ "$(grep -c 'signal 11' "$T/n1/log")" = 1 ]
  [ "$(grep -c 'web is online$' "$T/n1/log")" = 2 ]
}
