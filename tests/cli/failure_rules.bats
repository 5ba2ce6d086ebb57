#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# on_failure, terminate_timeout, output and the times of checks, with two nodes that run groups.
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
  views_conf node_majority alpha beta
  for n in 1 2; do
    mv "$T/n$n/run" "$RUN_DIRS/$n"
    sed -i "s|^run_dir: .*|run_dir: $RUN_DIRS/$n|" "$T/n$n/conf.yaml"
    ln -s "$RUN_DIRS/$n" "$T/n$n/run"
  done
}

teardown() {
  cluster_stop
  rm -r "$RUN_DIRS"
}

# script NAME, from standard input
script() {
  { echo '#!/bin/sh'; echo "cd $T"; cat; } >"$T/$1"
  chmod 755 "$T/$1"
}

# shows RESOURCE JQ-CONDITION, on beta
shows() {
  ctl 2 resource show "$1" --json | gojq -e "$2" >/dev/null
}

@test "what follows a failure is what its rule says, and a forced stop has its own time" {
  script ends <<'END'
until [ -e end ]; do sleep 0.05; done
exit 78
END
  script sleeps <<<'exec sleep 1000'
  script hooks <<'END'
case $1 in
online) : >"up.$QUORUMD_NODE" ;;
offline) sleep 1000 ;;
terminate) sleep 1.3 && rm "up.$QUORUMD_NODE" ;;
is-alive) [ -e "up.$QUORUMD_NODE" ] ;;
*) exit 3 ;;
esac
END
  cat >"$T/groups" <<YAML
groups:
  moves: {script: $T/agent, preferred_owners: alpha, is_alive_interval: 100ms, on_failure: {2: move}}
  stops: {owners: alpha, resources: {ends: {command: $T/ends, on_failure: {78: stop}}, rest: {script: $T/agent}}}
  waits: {script: $T/agent, owners: alpha, is_alive_interval: 100ms, check_file: $T/beat, on_failure: {check_file: wait}}
  slow: {type: hooks, script: $T/hooks, owners: alpha, stop_timeout: 200ms, terminate_timeout: 1m}
  thin: {script: $PWD/tools/templates/thin-script, owners: alpha, parameters: {PROGRAM: $T/sleeps, PID_FILE: $T/pid, RUN_AS: $(id -un)}}
  lacks: {script: $PWD/tools/templates/thin-script, parameters: {PROGRAM: $T/none, PID_FILE: $T/none.pid}, on_failure: {78: move}}
YAML
  groups_start 1 2
  for group in moves stops slow thin; do tgt_wait 30 is 2 $group 'online on alpha'; done

  tgt_wait 10 shows waits/waits '.reason | test("^waits: waits: check_file=.*: No such file")'
  run -1 grep 'it is waits that starts' "$T/n1/log"
  touch "$T/beat" "$T/end" "$T/says.moves.moves.alpha"
  ctl 1 resource reset waits/waits # which ends the pause
  tgt_wait 10 is 2 waits 'online on alpha'
  rm "$T/beat"
  tgt_wait 10 shows waits/waits '.state == "offline" and .failures == []'

  tgt_wait 10 is 2 moves 'online on beta'
  shows moves/moves '[.failures[].count] == [1]'
  tgt_wait 10 is 2 stops 'partial online on alpha'
  shows stops/ends '.state == "failed" and .failures[0].count == 1 and (.reason | test("exit status 78"))'
  tgt_wait 10 is 2 lacks failed
  shows lacks/lacks '[.failures[] | .count, .text] == ([1, "start: exit status 78: '"$T"'/none is not installed here"] | . + .)'

  pid=$(<"$T/pid")
  ctl 1 group stop thin
  run ! kill -0 "$pid"
  ctl 1 group stop slow
  grep 'slow: stop took longer than 0.2 s: SIGKILL' "$T/n1/log"
  # and so it has at a shutdown
  ctl 1 group start slow
  kill -TERM "$NODE_PID_1"
  wait "$NODE_PID_1"
  NODE_PID_1=
  [ ! -e "$T/up.alpha" ]
  run -1 grep 'slow is stuck' "$T/n1/log"
}

@test "lines have levels and can be left out, and checks are timed" {
  script talks <<'END'
up=up.$QUORUMD_RESOURCE.$QUORUMD_NODE
case $1 in
start) printf '%s\n' plain '<3>bad' '<7>small' 'Dec 26 06:15:41 WARNING: odd' && : >"$up" ;;
stop) rm -f "$up" ;;
monitor) [ -e "$up" ] && sleep 0.05 ;;
esac
END
  cat >"$T/groups" <<YAML
groups:
  g:
    preferred_owners: alpha
    resources:
      all: {script: $T/talks, is_alive_interval: 100ms}
      some: {script: $T/talks, output: warnings}
      none: {script: $T/talks, output: none}
  f: {mode: farm, script: $T/talks, is_alive_interval: 100ms}
YAML
  groups_start 1 2
  tgt_wait 30 is 2 g 'online on alpha'
  run -0 ctl 2 log --resource g/all
  [[ $output == *'all on alpha: plain'*'all on alpha (error): bad'*'(debug): small'*'(warning): Dec 26 06:15:41 WARNING: odd' ]]
  [ "$(ctl 2 log --resource g/some --json | gojq -r .level | xargs)" = 'error warning' ]
  run -0 ctl 2 log --resource g/none --json
  [ -z "$output" ]
  grep -x '<3>quorum-runner: g/some: bad' "$T/n1/log"
  run -1 grep -e 'g/none: ' -e 'g/some: plain' "$T/n1/log"

  tgt_wait 10 shows g/all '.checks | .node == "alpha" and .count >= 3 and .last_us >= 50000 and .mean_us >= 50000 and .longest_us >= .mean_us'
  run -0 ctl 2 resource show g/all
  [[ ${lines[1]} =~ ^'  checks on alpha: '[0-9]+', last '[0-9.]+' ms, mean '[0-9.]+' ms, longest '[0-9.]+' ms'$ ]]
  for node in alpha beta; do tgt_wait 10 shows "f@$node/f" ".checks.node == \"$node\""; done
  ctl 1 group move g
  tgt_wait 10 shows g/all '.checks.node == "beta"'
}

@test "a host answers a ping, or does not" {
  unshare -n true 2>/dev/null || skip "no network namespace can be made here"
  # With either kind of socket.
  run -1 unshare -n sh -ec "ip link set lo up
    build/quorum-check now 0 ping=127.0.0.1 ping=::1
    echo 0 0 >/proc/sys/net/ipv4/ping_group_range
    build/quorum-check now 0 ping=127.0.0.1 ping=::1
    build/quorum-check now 0 ping=10.9.0.2"
  [ "$output" = 'check_ping=10.9.0.2: Network is unreachable' ]
}

@test "status names a resource that is degraded, and what keeps a stop from being done" {
  cat >"$T/groups" <<YAML
scripts:
  files: |
    #!/bin/sh
    cd $T
    case \$1 in
    start) : >"up.\$QUORUMD_NODE" ;;
    stop) [ ! -e busy ] || { echo 'ocf-exit-reason:process 7 uses it' && exit 1; }; rm -f "up.\$QUORUMD_NODE" ;;
    monitor) [ -e "up.\$QUORUMD_NODE" ] || exit 7
      [ ! -e errors ] || [ -z "\$QUORUMD_THOROUGH" ] || { echo 'ocf-exit-reason:it has errors' && exit 190; } ;;
    esac
groups:
  data: {type: "ocf:scripts:files", owners: alpha, looks_alive_interval: 0s, is_alive_interval: 100ms, stop_timeout: 500ms}
YAML
  tells() { ctl "$1" "$2" | tr -s ' \n' ' ' | grep -F -- "$3"; }
  is_well() { ctl 1 status >"$T/status" && ! grep degraded "$T/status"; }
  groups_start 1 2
  tgt_wait 30 is 2 data 'online on alpha'
  touch "$T/errors"
  tgt_wait 10 tells 2 status 'Group data runs, but data is degraded: it has errors.'
  [ "$(grep -c 'is degraded' "$T/n1/log")" = 1 ]
  shows data/data '.failures == []'
  rm "$T/errors"
  tgt_wait 10 is_well
  touch "$T/busy"
  run ! ctl 1 group stop data
  tgt_wait 10 tells 2 why 'data: not proved to be stopped, stop: process 7 uses it'
  rm "$T/busy"
  tgt_wait 10 is 1 data offline
}

@test "a command has its user, directory, environment and limits" {
  [ "$(id -u)" = 0 ] || skip "only root can change its user"
  cat >"$T/groups" <<YAML
scripts:
  tell: |
    #!/bin/sh
    echo "it is \$(id -un):\$(id -gn) \$USER in \$PWD with \$(ulimit -n) \$PATH \$HOME" >/dev/stdout
    exec sleep 1000
groups:
  web: {command: tell, owners: alpha, user: nobody, group: daemon, directory: /usr, limits: {nofile: 77},
        environment: {PATH: "/usr/bin:/bin", HOME: /srv}}
  none: {command: /bin/sleep 1000, user: no-such-user, wanted: offline}
YAML
  groups_start 1 2
  tgt_wait 30 grep -F 'it is nobody:daemon nobody in /usr with 77 /usr/bin:/bin /srv' "$T/n1/log"
  run ! ctl 1 group start none
  [[ $output == *'this node has no user no-such-user'* ]]
}

@test "a start that waits for a check goes on when that check is corrected or removed" {
  touch "$T/beat"
  cat >"$T/groups" <<END
groups:
  corrected: {script: $T/agent, owners: alpha, check_file: $T/baet}
  removed: {script: $T/agent, owners: alpha, check_tcp: 127.0.0.1:9}
  extended:
    owners: alpha
    resources:
      one: {script: $T/agent, check_file: $T/baet}
END
  groups_start 1 2
  awaits() { ctl 1 group show "$1" | grep "waits for a check"; }
  for group in corrected removed extended; do tgt_wait 30 awaits $group; done
  files=$(stat -c %i.%z "$T"/runs.*)
  ctl 1 config show | sed 's/baet/beat/; s/, check_tcp: [^}]*//' >"$T/body"
  echo "      two: {script: $T/agent}" >>"$T/body"
  ctl 1 config apply "$T/body" --yes
  for group in corrected removed extended; do tgt_wait 30 is 1 $group 'online on alpha'; done
  [ "$(stat -c %i.%z "$T"/runs.{corrected,extended.one,removed}.*)" = "$files" ]
}
