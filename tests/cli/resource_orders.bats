#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# quorumctl resource stop, start with three nodes that run groups.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  # what resources print is kept on a memory file system alone
  RUN_DIRS=$(mktemp -d /dev/shm/quorumd-test.XXXXXX)
  views_conf node_majority alpha beta gamma
  for n in 1 2 3; do
    mv "$T/n$n/run" "$RUN_DIRS/$n"
    sed -i "s|^run_dir: .*|run_dir: $RUN_DIRS/$n|" "$T/n$n/conf.yaml"
    ln -s "$RUN_DIRS/$n" "$T/n$n/run"
  done
  cat >"$T/groups" <<YAML
groups:
  web:
    owners: [alpha, beta]
    preferred_owners: beta
    resources:
      address: {script: $T/agent, restart_threshold: 0}
      files: {script: $T/agent, restart_threshold: 0}
      server: {script: $T/agent, restart_threshold: 0, needs: [address, files]}
  mail: {resources: {address: {script: $T/agent}, box: {script: $T/agent, check_timeout: 500ms, is_alive_interval: 500ms, slow_checks: 50}}}
  db: {script: $T/agent}
YAML
  groups_start 1 2 3
  for n in 1 2 3; do
    tgt_wait 30 is $n web 'online on beta'
    tgt_wait 30 field_is $n .health healthy
  done
}

teardown() {
  cluster_stop
  rm -r "$RUN_DIRS"
}

@test "a resource that is stopped by hand stays down over moves and restarts, until it is started" {
  # on a node where it does not run
  run -0 --separate-stderr ctl 3 resource stop files
  # shellcheck disable=SC2154 # run sets it
  echo "$output" "$stderr"
  [ "${lines[-1]}" = "web/files: offline, by hand" ]
  [ "$(runs web)" = "address.beta" ]
  for n in 1 2 3; do
    tgt_wait 10 is $n web 'partial online on beta'
    run -0 ctl $n group list
    [[ $output =~ 'web  '.*' partial online '.*' beta '.*'stopped by hand' ]]
    run -0 ctl $n why
    [[ $output == *'files is stopped by hand: "quorumctl resource start web/files" starts it.'* ]]
    tgt_wait 10 field_is $n .health healthy
  done
  ctl 1 group move web
  [ "$(runs web)" = "address.alpha" ]
  for n in 1 2 3; do node_stop $n; done
  views_start 1 2 3
  tgt_wait 30 is 1 web 'partial online on beta'
  [ "$(runs web)" = "address.beta" ]
  # what needs it cannot run without it
  run -1 ctl 1 resource start web/server
  [ "$output" = 'quorumctl: resource start: server needs files, which is stopped by hand: run "quorumctl resource start web/files" first' ]
  run -0 --separate-stderr ctl 2 resource start web/files --json
  [ "$(gojq -c '[.name, .state, .wanted]' <<<"$output")" = '["files","online","online"]' ]
  for n in 1 2 3; do tgt_wait 10 is $n web 'online on beta'; done
  [ "$(runs web)" = "address.beta files.beta server.beta" ]
}

@test "one name in two groups, the only one of a group, and what is not there" {
  run -66 ctl 1 resource stop address
  [ "$output" = 'quorumctl: resource stop: several groups have a resource "address": name one of them: web/address, mail/address' ]
  run -66 ctl 1 resource stop web/serfer
  [ "$output" = 'quorumctl: resource stop: there is no resource "serfer"; did you mean "server"?' ]
  run -66 ctl 1 resource stop serfer
  [[ $output == *'did you mean "server"?' ]]
  run -64 ctl 1 resource stop
  [[ $output == *'expected GROUP/RESOURCE'* ]]
  offered=$(QUORUMD_SOCKET=$T/n1/run/api.sock bash -c '. tools/dist/quorumctl.bash
    COMP_WORDS=("$@") COMP_CWORD=3
    _quorumctl "$1" "$4" "$3"
    echo "${COMPREPLY[*]}"' bash "$CTL" resource stop web/s)
  [ "$offered" = web/server ]
  # it is its group
  run -0 --separate-stderr ctl 1 resource stop db
  [ "${lines[-1]}" = "db: offline" ]
  [ -z "$(runs db)" ]
  run -0 --separate-stderr ctl 2 resource start db/db
  [[ ${lines[-1]} == "db: online on "* ]]
}

@test "a resource fails by hand: in place, then its group moves; a reset forgets it" {
  # mail has three starts in place, web none
  mail=$(ctl 1 group show mail --json | gojq -r .node)
  was=$(stat -c %y.%i "$T/runs.mail.box.$mail")
  run -0 --separate-stderr ctl 3 resource fail box
  echo "$output" "$stderr"
  [ "$output" = "mail: online on $mail" ]
  [ "$(stat -c %y.%i "$T/runs.mail.box.$mail")" != "$was" ]
  run -0 --separate-stderr ctl 3 resource fail web/server
  echo "$output" "$stderr"
  [ "$output" = "web: online on alpha" ]
  [ "$(runs web)" = "address.alpha files.alpha server.alpha" ]
  failures() { ctl "$1" group show web --json | gojq -c '[.failures[] | .resource, .node, .count, .text]'; }
  [ "$(failures 3)" = '["server","beta",1,"failed by hand"]' ]
  run -0 ctl 1 resource reset web/server
  [ "$output" = "web/server: its failures are cleared" ]
  for n in 1 2 3; do [ "$(failures $n)" = '[]' ]; done
  ctl 1 group stop db
  run -1 ctl 2 resource fail db
  [ "$output" = "quorumctl: resource fail: group db runs nowhere, and only what is online can fail" ]
  ctl 1 resource stop web/files
  run -1 ctl 2 resource fail web/files
  [ "$output" = "quorumctl: resource fail: node alpha: it is offline there, and only what is online can fail" ]
}

@test "after a bad night every node knows what failed where, how often, when last, and with which words" {
  touch "$T/says.web.server.beta"
  for n in 1 2 3; do
    tgt_wait 60 is $n web 'online on alpha'
    run -0 ctl $n group show web
    echo "$output"
    [[ $output =~ 'group    web: online on alpha, token '[0-9]+' since 20'[0-9-]+' '[0-9:]+ ]]
    [[ $output =~ 'failure  server failed once on beta, last 20'[0-9-]+' '[0-9:]+': monitor: exit status 2: no space left' ]]
    [[ $output =~ 'resource server  '.*' online ' ]]
    run -0 ctl $n status
    [[ $output =~ 'web: online on alpha since 20'[0-9-]+' '[0-9:]+$'\n''           server failed once on beta, last 20' ]]
    run -0 ctl $n resource show web/server
    [[ $output == *'web/server '*' online '*'  server failed once on beta, last 20'* ]]
    [ "$(ctl $n group show web --json | gojq -c '[.told_by, (.failures[] | .node, .count, .text)]')" = \
      '["alpha","beta",1,"monitor: exit status 2: no space left"]' ]
    [ "$(ctl $n group show web --json | gojq '(now * 1000 - .since_unix_ms) < 600000')" = true ]
  done
  # nowhere: the last words of each node
  touch "$T/fails.web.alpha" "$T/fails.web.beta"
  run -1 ctl 3 resource fail web/address
  for n in 1 2 3; do
    tgt_wait 30 is $n web failed
    run -0 ctl $n why
    echo "$output"
    [[ $output == *'failed on every node that may run it; on alpha '*'; on beta '*'Fix the cause'* ]]
  done
  rm "$T"/fails.*
  run -0 ctl 3 group reset web
  for n in 1 2 3; do [ "$(ctl $n group show web --json | gojq -c .failures)" = '[]' ]; done
}

@test "a check that only is slow is in the status of every node while it is, and moves nothing" {
  mail=$(ctl 1 group show mail --json | gojq -r .node)
  touch "$T/hangs.mail.box"
  for n in 1 2 3; do
    says() { ctl "$1" status | grep -Eq "^ +box: check slow on $mail, [0-9]+ in a row without a result$"; }
    tgt_wait 30 says $n
    is $n mail "online on $mail"
  done
  rm "$T/hangs.mail.box"
  well() { [ "$(ctl 3 group show mail --json | gojq -c .failures)" = '[]' ]; }
  tgt_wait 30 well
}

@test "what resources print is kept: on every node, over a restart of quorumd" {
  run -0 ctl 3 log --resource web/server
  echo "$output"
  [[ $output =~ ^20.*' printed server on beta: it is server that starts'$ ]]
  ctl 3 group move web
  node_stop 1
  views_start 1
  tgt_wait 30 sees 1 3
  run -0 ctl 3 log --resource web/server
  [[ ${lines[0]} == *' printed server on beta: it is server that starts' ]]
  [[ ${lines[1]} == *' printed server on alpha: it is server that starts' ]]
  run -0 ctl 2 log --group web
  echo "$output"
  [[ $output == *'group web: belongs to beta'*'printed address on alpha: it is address that starts'* ]]
  [[ $output != *'box'* ]]
  run -66 ctl 2 log --resource web/serwer
  run -64 ctl 2 log --resource web/server --follow
  ls -l "$RUN_DIRS"/*/output
  [ "$(ctl 2 log --resource box --json | gojq -r .resource | sort -u)" = box ]
}

@test "a node that cannot know where a group runs does not say that it runs nowhere" {
  for n in 3 2 1; do node_stop $n; done
  node_start 3
  tgt_wait 30 ctl 3 group list
  run -2 ctl 3 group restart web
  [[ $output == *'there is no quorum'* ]]
  run -2 ctl 3 resource fail web/server
  [[ $output == *'there is no quorum'* ]]
}
