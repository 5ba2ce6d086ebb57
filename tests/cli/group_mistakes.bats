#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Ordinary mistakes with groups: none runs a service twice, or leaves an outage that correcting it does not end.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  export OCF_ROOT=$PWD/build/ocf
  groups_agent
  views_conf node_majority alpha beta
  cat >"$T/groups" <<YAML
groups:
  web: {script: $T/agent, preferred_owners: beta, restart_threshold: 0, stop_timeout: 1s}
  db: {script: $T/agent, wanted: offline}
YAML
  groups_start 1 2
  tgt_wait 30 is 1 web 'online on beta'
}

teardown() {
  rm -f "$T"/runs.*
  cluster_stop
}

# apply SED-SCRIPT: the first configuration, changed
apply() {
  sed "$1" "$T/body" >"$T/other"
  ctl 1 config apply "$T/other" --yes
}

says() {
  ctl "$1" why | grep -q -- "$2"
}

@test "a file from before the maintenance does not end it; a start by hand goes to the preferred owner" {
  ctl 1 maintenance on beta
  ctl 1 config show >"$T/during"
  for change in '' '/^  web/d'; do
    run -1 apply "$change"
    [[ $output == *'web is in maintenance on beta: "quorumctl maintenance off beta --group web" first'* ]]
  done
  { sed '/^  web:/s/script: [^,]*/script: other/' "$T/during"; printf '%s\n' 'scripts: {other: "#!/bin/sh\n"}'; } >"$T/other"
  run -0 posted 2 "$T/other"
  [[ $output == *'web is in maintenance on beta'*' 409' ]]
  run -0 posted 1 "$T/body"
  [[ $output == *'web is in maintenance on beta'*' 409' ]]
  run -1 apply 's/stop_timeout: 1s/&, maintenance: beta, parameters: {version: 2}/'
  run -1 ctl 1 group stop web
  ctl 1 group start db
  ctl 1 maintenance off beta
  run -1 ctl 1 config apply "$T/during" --yes
  [[ $output == *'groups.web.maintenance: remove this setting'* ]]
  ctl 1 group stop web
  run -0 ctl 1 group start web
  [[ $output == *'web: online on beta' ]]
  run -0 ctl 1 group move web alpha
  [[ $output == *'web: online on alpha' ]]
}

# fails_with WHAT-RUNS-IT REASON
fails_with() {
  apply "/^  web/s|script: [^,]*|$1|"
  tgt_wait 30 is 1 web failed
  ctl 1 group show web | grep -- "$2"
  apply ''
  ctl 1 group reset web
}

@test "what cannot be executed, or refuses its parameters, fails and is not stuck" {
  sed 's/$/\r/' "$T/agent" >"$T/crlf"
  chmod 755 "$T/crlf"
  install -m 644 "$T/agent" "$T/plain"
  fails_with "script: $T/agnet" 'No such file'
  fails_with "script: $T/plain" 'Permission denied'
  fails_with "type: hooks, script: $T/crlf" 'CR LF'
  fails_with "command: $T/nothing" 'No such file'
  fails_with "type: 'ocf:quorumd:filesystem', parameters: {device: $T/none, directory: banana}" 'found "banana"'
  run -78 apply '/^  web/s|script: [^,]*|type: "ocf:heartbeat:Dumy"|'
  [[ $output == *'groups.web.type: there is no agent ocf:heartbeat:Dumy'* ]]
}

@test "a script that others may write is refused, and starts nothing" {
  chmod 777 "$T/agent"
  run -78 apply 's/, wanted: offline//'
  [[ $output == *"chmod go-w $T/agent"* ]]
  run -1 ctl 1 group start db
  ctl 1 group show db | grep 'has mode 0777'
  [ -z "$(runs db)" ]
  ctl 1 group stop web
  [ -z "$(runs web)" ]
}

@test "a group that was removed and does not stop: every node says so" {
  sed -i 's/^stop) .*/stop) exit 1 ;;/' "$T/agent"
  apply '/^  web/d'
  for n in 1 2; do
    tgt_wait 30 says $n 'On beta group web, which was removed, cannot be stopped'
    run -1 ctl $n status
  done
  rm "$T"/runs.*
  tgt_wait 30 ctl 1 status
}

# kill_runner_and_spare QUORUMD [PID...]: so that nobody takes its place. The PIDs are stopped at the same moment.
kill_runner_and_spare() {
  local runner spare
  runner=$(pgrep -P "$1" -x quorum-runner)
  spare=$(pgrep -P "$runner" -x quorum-spare) || true
  kill -STOP "${@:2}" ${spare:+"$spare"} "$runner" # a spare that runs replaces a stopped runner within 0.5 s
  spare=$(pgrep -P "$runner" -x quorum-spare) || true
  kill -KILL ${spare:+"$spare"} "$runner"
}

@test "quorum-runner is killed with its spare: every node names the mend, and it works" {
  kill_runner_and_spare "$NODE_PID_2"
  for n in 1 2; do tgt_wait 30 says $n 'On beta nobody knows what still runs.*restart quorumd there'; done
  node_stop 2
  node_start 2
  tgt_wait 30 ctl 1 status
  [[ $(runs web) =~ ^web\.(alpha|beta)$ ]]
}

@test "a group is renamed, or gives a resource away, only when that is stopped" {
  run -1 apply 's/^  web:/  shop:/'
  [[ $output == *'web/web goes to group shop'*'"quorumctl group stop web" first' ]]
  ctl 1 group stop web
  both="s|^  web:.*|  shop: {preferred_owners: beta, resources: {a: {script: $T/agent}, b: {script: $T/agent}}}|"
  apply "$both"
  tgt_wait 30 is 1 shop 'online on beta'
  apart="$both; s|, b: \({[^}]*}\)}}|}}\n  b: \1|"
  run -1 apply "$apart"
  [[ $output == *'"quorumctl resource stop shop/b" first' ]]
  ctl 2 resource stop shop/b
  tgt_wait 30 apply "$apart"
  tgt_wait 30 is 1 b 'online on alpha'
}

@test "a group that was removed and does not stop gets no successor, and its node stays" {
  sed -i 's/^stop) .*/stop) exit 1 ;;/' "$T/agent"
  apply '/^  web/d'
  tgt_wait 30 says 1 'which was removed, cannot be stopped'
  sed 's/^  web:/  shop:/' "$T/body" >"$T/renamed"
  run -0 posted 1 "$T/renamed"
  [[ $output == *'web/web goes to group shop, and has not stopped yet on beta'* ]]
  run ! ctl 1 node remove beta --yes
  [[ $output == *'web cannot be stopped on beta'* ]]
  rm "$T"/runs.*
  tgt_wait 30 ctl 1 config apply "$T/renamed" --yes
  tgt_wait 30 is 1 shop 'online on beta'
}

@test "an address, a unit or a mount point in two groups is refused, however it is written" {
  twice() { apply "s|^  db:.*|  db: {wanted: offline, $1}\n  copy: {wanted: offline, $2}|"; }
  address="type: 'ocf:quorumd:address', parameters" files="type: 'ocf:quorumd:filesystem', parameters"
  run -1 twice "$address: {ip: 'fd00::7'}, owners: alpha" "$address: {ip: 'fd00:0::0007/64'}, owners: beta"
  [[ $output == *'group copy: resource copy has the address, unit, mount point or device of group db'* ]]
  run -1 twice "$files: {device: LABEL=a, directory: /srv/a}" "$files: {device: LABEL=b, directory: /srv//a/}"
  run -1 twice "$files: {device: LABEL=a, directory: /srv/a}" "$files: {device: LABEL=a, directory: /srv/b}"
  run -1 twice "$files: {device: UUID=1, directory: /srv/a}, owners: alpha" "$files: {device: UUID=1, directory: /srv/b}, owners: beta"
  run -1 twice "type: 'systemd:cron'" "type: 'systemd:cron.service'"
  [[ $output == *'of group db'* ]]
  run -0 twice "$files: {device: LABEL=a, directory: /srv/a}, owners: alpha" "$files: {device: LABEL=b, directory: /srv/a}, owners: beta"
}

@test "an order is carried out that comes between reloads" {
  for verb in stop start stop start; do
    while kill -HUP "$NODE_PID_2"; do read -rt 0.004 <> <(:) || true; done 3>&- &
    run ctl 1 group $verb web
    kill $!
    [ "$status" = 0 ]
  done
  [ "$(runs web)" = web.beta ]
  is 1 web 'online on beta'
  tgt_wait 30 is 2 web 'online on beta'
}

@test "the last group is removed, and another one comes" {
  apply '/^groups/,$d'
  tgt_wait 30 test ! -e "$T/runs.web.web.beta"
  ctl 1 node pause alpha
  apply ''
  tgt_wait 30 is 1 web 'online on beta'
}

@test "a script was moved while it ran: its new name in the configuration ends the trouble" {
  mv "$T/agent" "$T/moved"
  run -1 ctl 1 group stop web
  apply 's|/agent|/moved|'
  tgt_wait 30 ctl 1 status
  tgt_wait 30 field_is 1 '.groups[0].state' online
}

@test "a check that is never passed is named" {
  fails_with "script: $T/agent, parameters: {again: yes}, check_file: $T/beat, start_timeout: 2s" "took longer than 2 s: check_file=$T/beat"
}

@test "a resource that a wrong check keeps down starts when that is corrected" {
  local keys='parameters: {again: yes}, restart_action: none, start_timeout: 1s'
  touch "$T/beat"
  apply "/^  web/s|script: |$keys, check_file: $T/mistyped, &|"
  tgt_wait 30 says 1 'stays on beta, and does not run'
  apply "/^  web/s|script: |$keys, check_file: $T/beat, &|"
  tgt_wait 30 is 1 web 'online on beta'
}

@test "only a disk, and what needs nothing else, recovers during the wait" {
  run -78 apply 's/stop_timeout: 1s/recover: behind_disk/'
  [[ $output == *'groups.web.recover: expected a resource that needs an ocf:quorumd:disk'* ]]
  run -78 apply "s|^  db:.*|  db: {resources: {a: {script: $T/agent}, b: {script: $T/agent, needs: a, recover: behind_disk}}}|"
  [[ $output == *'b.recover: expected that all it needs is behind_disk, found a'* ]]
}

@test "only a suspendable group behind a disk, without constraints, starts at the challenge" {
  disk="disk: {type: 'ocf:quorumd:disk', parameters: {wwid: naa.1}}"
  while IFS='|' read -r keys resource text; do
    run -78 apply "s|^  db:.*|  db: {wanted: offline, $keys, resources: {$disk, it: {$resource}}}|"
    grep -E "[0-9]:[0-9]+: groups.db.start_at: .*$text" <<<"$output"
  done <<END
start_at: soon|command: /bin/true, needs: disk|expected wait or challenge
start_at: challenge|script: $T/agent, needs: disk|it cannot be suspended
start_at: challenge|command: /bin/true|it does not need an ocf:quorumd:disk
start_at: challenge, after: web|command: /bin/true, needs: disk|groups.db.after names web
END
}

@test "a node that runs a group is not removed" {
  run -1 ctl 1 node remove beta --yes
  [[ $output == *'beta runs web: "quorumctl node pause beta --drain" first' ]]
}

@test "a disk in two groups is refused, however it is written" {
  disks() { apply "s|^  db:.*|  db: {type: 'ocf:quorumd:disk', wanted: offline, parameters: {$1}}\n  copy: {type: 'ocf:quorumd:disk', wanted: offline, parameters: {$2}}|"; }
  wwn=6001405a1b2c3d4e
  for again in "device: /dev/disk/by-id/wwn-0x$wwn" "device: /dev/mapper/3$wwn" "wwid: 'naa.5000000000000001, naa.${wwn^^}'"; do
    run -78 disks "device: /dev/disk/by-id/wwn-0x$wwn" "$again"
    [[ $output == *'resource copy: expected a disk of its own, found that of db on line '* ]]
  done
  run -78 disks "wwid: naa.$wwn" 'device: /dev/sdb'
  [[ $output == *'resource copy: expected a name in /dev/disk/by-id'* ]]
  run -0 disks "wwid: 't10.ACME  DISK  0001'" "wwid: 't10.ACME  DISK  0002'"
}

@test "quorum-runner and its spare are killed where nothing runs: quorumd ends with a failure, for its service manager" {
  kill_runner_and_spare "$NODE_PID_1"
  tgt_wait 30 grep -q 'quorumd ends, to be started again' "$T/n1/log"
  ended=0
  wait "$NODE_PID_1" || ended=$?
  [ $ended = 74 ]
  node_start 1
  tgt_wait 30 ctl 1 group move web alpha
}

@test "a start that waits for its key stops what an earlier one has left" {
  key=$(sed -n 's/^key_file: //p' "$T/n2/conf.yaml")
  kill_runner_and_spare "$NODE_PID_2" "$NODE_PID_2" # a runner that outlasts quorumd by 1 s stops the group
  node_stop 2 KILL
  [ -e "$T/runs.web.web.beta" ]
  mv "$key" "$key.away"
  node_start 2
  tgt_wait 30 test ! -e "$T/runs.web.web.beta"
  kill_runner_and_spare "$NODE_PID_2" # it would join, and never say what runs there
  tgt_wait 30 grep -q 'quorumd ends, to be started again' "$T/n2/log"
  node_stop 2
  node_start 2
  mv "$key.away" "$key"
  tgt_wait 30 ctl 2 group move web beta
}

@test "a node that loses its right while it still looks for leftovers is not out for good" {
  node_stop 2
  touch "$T/slow"
  # shellcheck disable=SC2016 # the agent expands it
  sed -i 's|^case |while [ "$QUORUMD_NODE$QUORUMD_GROUP" = betadb ] \&\& [ -e "$d/slow" ]; do sleep 0.1; done\n&|' "$T/agent"
  node_start 2
  tgt_wait 30 sees 2 2
  tgt_wait 30 field_is 2 .quorum.quorate true
  kill -STOP "$NODE_PID_1"
  tgt_wait 30 grep -q 'the lease is over' "$T/n2/log"
  kill -CONT "$NODE_PID_1"
  rm "$T/slow"
  tgt_wait 30 ctl 1 group move web beta
  tgt_wait 30 is 1 web 'online on beta'
}

@test "warnings of what a service lacks come before the question, also of a rollback" {
  sed "/^  db/s|script: [^,]*|command: [$T/none], user: nobody-at-all, environment: {KEY: {file: $T/key.none}}|" "$T/body" >"$T/typos"
  warned() {
    [[ $output == *"$T/none cannot be run here"*'has no user nobody-at-all'*"$T/key.none"*'Effects:'*'without --yes'* ]]
  }
  run -64 ctl 1 config apply "$T/typos" </dev/null
  warned
  ctl 1 config apply "$T/typos" --yes
  version=$(ctl 1 config show --json | gojq .configuration.version)
  apply ''
  run -64 ctl 1 config rollback "$version" </dev/null
  warned
}

@test "a change shows only the warnings that it adds; config check shows all" {
  run -0 apply "/^  db/s|script: [^,]*|command: [$T/none]|"
  [[ $output == *"$T/none cannot be run here"* && $output != *'only one of them may fail'* ]]
  # the lines move, too
  { echo '# a comment'; ctl 1 config show | sed 's/stop_timeout: 1s/stop_timeout: 900ms/'; } >"$T/next"
  run -0 ctl 1 config apply "$T/next" --yes
  [[ $output == *stop_timeout* && $output != *warning:* ]]
  run -64 ctl 1 group add mail --command "$T/neither" </dev/null
  [ "$(grep -c '^warning:' <<<"$output")" = 1 ]
  [[ $output == *"$T/neither cannot be run here"* ]]
  run -0 ctl 1 config check "$T/next"
  [[ $output == *'only one of them may fail'*"$T/none cannot be run here"* ]]
}

@test "lists stay aligned and whole with a long name, however narrow the terminal" {
  long=$(printf 'n%.0s' {1..60})
  apply "s/^  db:/  $long:/"
  tgt_wait 30 is 1 "$long" offline
  for what in group resource; do
    COLUMNS=20 run -0 ctl 1 "$what" list
    [[ $output == *"$long"* && $output != *$'\033'* ]]
    first=${lines[0]%% o[nf]*} second=${lines[1]%% o[nf]*}
    [[ ${#lines[@]} = 2 && ${#first} = "${#second}" ]]
  done
}

@test "a service address that is none is refused; in a node's own file it keeps no member from starting" {
  typo="/^  db/s|script: [^,]*|type: 'ocf:quorumd:address', parameters: {ip: 10.1.0.300}|"
  run -78 apply "$typo"
  [[ $output == *'groups.db.parameters.ip: expected an IP address'*'found "10.1.0.300"'* ]]
  run -0 posted 1 "$T/other"
  [[ $output == *'found \"10.1.0.300\"'* ]]
  node_stop 1
  sed "$typo" "$T/groups" >>"$T/n1/conf.yaml"
  node_start 1
  tgt_wait 30 sees 1 2
}
