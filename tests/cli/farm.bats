#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# A farm beside an ordinary group, on three nodes.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  # shellcheck disable=SC2016 # the agent's own variables
  sed -i '/^stop)/s/rm -f/echo "$QUORUMD_GROUP $QUORUMD_NODE" >>"$d\/stops"; &/' "$T/agent"
  views_conf node_majority alpha beta gamma
  cat >"$T/groups" <<YAML
groups:
  web:
    mode: farm
    resources:
      cache: {script: $T/agent, restart_threshold: 0}
      server: {script: $T/agent, restart_threshold: 0, needs: cache}
  db: {script: $T/agent, preferred_owners: [gamma, beta]}
YAML
  groups_start 1 2 3
  for n in 1 2 3; do tgt_wait 30 all_online $n; done
}

teardown() {
  [ -z "${SILENT_PID-}" ] || kill "$SILENT_PID"
  cluster_stop
}

all_online() {
  [ "$(ctl "$1" group list --json | gojq 'length == 4 and all(.state == "online")')" = true ]
}

# serves NODE...: there, and nowhere else, its server really runs
serves() {
  [ "$(runs web.server)" = "$*" ]
}

# ready NODE STATUS
ready() {
  [ "$(curl -s -o /dev/null -w '%{http_code}' --unix-socket "$T/n$1/run/api.sock" http://localhost/ready/web)" = "$2" ]
}

# edited SED-SCRIPT: the configuration in force, changed, is applied
edited() {
  ctl 1 config show | sed "$1" >"$T/edited"
  ctl 1 config apply "$T/edited" --yes
}

@test "farm: orders are about all instances, and changes of nodes about one" {
  serves alpha beta gamma
  for n in 1 2 3; do ready $n 200; done
  run -0 ctl 2 group list web
  [[ ${#lines[@]} = 3 && ${lines[2]} =~ ^'web@gamma  '.*' online  '.*' gamma' ]]
  run -0 ctl 2 group show web
  [[ $output == *"farm     web: 3 of 3 online"*"instance web@beta: online"*"resource server"* ]]
  run -1 ctl 2 group move web --to alpha
  [[ $output == *"web is a farm"*"cannot be moved"* ]]
  run -1 ctl 2 group stop web@beta
  [[ $output == *"applies to a whole farm"*"node pause beta --drain"* ]]
  run -1 edited '/mode: farm/d'
  [[ $output == *'"quorumctl group stop web" first' ]]
  for n in 1 2; do # one of them does not lead
    run -0 posted $n "$T/edited"
    [[ $output == *'groups.web.mode changes'*' 409' ]]
  done

  # An instance that is new finds, on the other nodes, a service that is not its own.
  ctl 1 group owners web --possible alpha,beta --yes
  tgt_wait 30 serves alpha beta
  ready 3 404
  ctl 1 group owners web --possible all --yes
  tgt_wait 30 all_online 1
  serves alpha beta gamma
  [ "$(sort -u "$T/stops")" = "web gamma" ]

  touch "$T/fails.web.beta"
  run -0 ctl 3 group stop web
  serves
  ready 1 404
  run -1 ctl 3 group start web
  [[ $output == *"web@alpha: online on alpha"* && $output == *"Group web@beta failed on its node"* ]]
  serves alpha gamma
  rm "$T/fails.web.beta"
  run -0 ctl 3 group reset web
  serves alpha beta gamma

  run -0 ctl 3 resource stop web/server
  [ "$(runs web)" = "cache.alpha cache.beta cache.gamma" ]
  ready 2 404
  [ "$(runs db)" = db.gamma ]

  ctl 3 group stop db
  run -0 edited '/^  db:/s/preferred_owners: [^]]*]/mode: farm/'
  run -0 ctl 3 group start db
  [ "$(runs db)" = "db.alpha db.beta db.gamma" ]
}

@test "farm: a drain, a shutdown and a loss of quorum stop one instance each" {
  ctl 1 quorum set --dynamic off --yes
  run -0 ctl 1 plan --node-dies gamma
  [[ $output == *"no problem is expected"*"web@gamma is lost with gamma and runs nowhere: its farm runs on alpha and beta."* ]]
  run -0 ctl 1 node pause gamma --drain
  serves alpha beta
  ready 3 404
  run -0 ctl 1 group list web@gamma --json
  [ "$(gojq -c '.[0] | [.farm, .state, .why, .good]' <<<"$output")" = '["web","offline","gamma is paused",true]' ]
  ctl 1 node resume gamma
  tgt_wait 30 ready 3 200

  node_stop 3
  serves alpha beta
  tgt_wait 30 sees 1 2
  ready 1 200
  ready 2 200
  [ "$(grep ^web "$T/stops" | sort -u)" = "web gamma" ]
  [ "$(runs db)" = db.beta ]

  node_stop 2 KILL
  tgt_wait 30 serves
  ready 1 404
}

@test "farm: a change goes from instance to instance, and stops at the first that fails" {
  sed 's/^start)/start) exit 1/' "$T/agent" | install /dev/stdin "$T/broken"
  install "$T/agent" "$T/other"
  ctl 1 config show >"$T/before"
  run -1 ctl 2 resource set web/server "script=$T/broken" --yes
  [[ $output == *'the change stops at web@alpha'* ]]
  serves beta gamma
  [ "$(sort -u "$T/stops" | grep -c '^web [bg]')" = 0 ]
  ctl 3 config show | grep 'previous_on: \[beta, gamma\]'
  ctl 3 group stop db
  serves beta gamma
  ctl 3 status --json | gojq -e '[.warnings[] | select(.code == "farm-half-changed")] | length == 2'

  : >"$T/stops"
  ctl 2 resource set web/server "script=$T/other" --yes
  serves alpha beta gamma
  [ "$(grep '^web [bg]' "$T/stops" | uniq | xargs)" = 'web beta web gamma' ]
  run -1 grep previous <(ctl 3 config show)

  : >"$T/stops"
  ctl 1 config apply "$T/before" --yes
  [ "$(grep '^web' "$T/stops" | uniq | xargs)" = 'web alpha web beta web gamma' ]
  ctl 3 config show | diff - "$T/before"

  edited "/server:/s|/agent|/other|"
  ctl 1 config rollback --yes
  ctl 3 config show | diff - "$T/before"

  sed '/server:/s|/agent|/broken|' "$T/before" >"$T/bad"
  for _ in first repeated; do
    run -1 ctl 1 config apply "$T/bad" --yes
    [[ $output == *'the change stops at web@alpha'* ]]
    serves beta gamma
  done
  ctl 1 config apply "$T/before" --yes
  tgt_wait 30 serves alpha beta gamma

  run -1 edited "/server:/s|/agent|/broken|"
  ctl 1 config rollback --yes
  tgt_wait 30 serves alpha beta gamma
  ctl 3 config show | diff - "$T/before"
}

@test "farm: a change stops when an instance fails that it has already passed" {
  install /dev/stdin "$T/late" <<SH
#!/bin/sh
if [ "\$1 \$QUORUMD_NODE" = 'start beta' ]; then
  : >"$T/stops"
  rm "$T/runs.web.server.alpha"
  until grep -q alpha "$T/stops"; do sleep 0.1; done
fi
exec "$T/agent" "\$@"
SH
  run -1 ctl 2 resource set web/server "script=$T/late" is_alive_interval=500ms --yes
  [[ $output == *'web@alpha/server has failed'*'the change stops at web@beta'* ]]
  ctl 3 config show | grep 'previous_on: \[gamma\]'
}

# version NAME [NODE]: another agent, whose start fails on that node, or on '*'
version() {
  install /dev/stdin "$T/$1" <<SH
#!/bin/sh
case "\$1 \$QUORUMD_NODE" in 'start '${2:-none}) exit 1 ;; esac
exec "$T/agent" "\$@"
SH
}

# The nodes that have stopped something of the farm since the last call, in that order.
stopped() {
  sed -n 's/^web //p' "$T/stops" | uniq | xargs
  : >"$T/stops"
}

@test "farm: no instance restarts for a correction or a rollback before the failed one is back" {
  version picky beta
  version broken '*'
  ctl 1 config show >"$T/before"
  run -1 ctl 1 resource set web/server "script=$T/picky" --yes
  tgt_wait 30 is 1 web@beta failed
  [ "$(stopped)" = 'alpha beta' ]
  for _ in first repeated; do
    run -1 ctl 1 resource set web/server "script=$T/broken" --yes
    [[ $output == *'web@gamma/server restarts'*'the change stops at web@beta'* ]]
    tgt_wait 30 is 1 web@beta failed
  done
  [ "$(stopped)" = beta ]
  serves alpha gamma
  ctl 1 config show | grep 'previous_on: \[alpha, gamma\]'
  run -1 edited '/previous_resources:/s|/agent|/broken|g'
  [[ $output == *'2 instances would restart together'* ]]
  run -0 ctl 1 config rollback --yes
  [[ $output == *'web@beta: online on beta'*'web@alpha: online on alpha'* ]]
  serves alpha beta gamma
  [[ $(stopped) != *gamma* ]]
  ctl 1 config show | diff - "$T/before"
}

@test "farm: a change that has stopped keeps an absent node out, and goes on when it is repeated" {
  version other
  touch "$T/fails.web.alpha"
  node_stop 3
  tgt_wait 30 eval 'ctl 1 group list web | grep "gamma is not a member"'
  run -1 ctl 1 resource set web/server "script=$T/other" --yes
  tgt_wait 30 is 1 web@alpha failed
  ctl 1 config show | grep 'previous_on: \[beta, gamma\]'
  for order in 'resource start web/server' 'group owners web --possible beta,gamma' 'node remove gamma --yes'; do
    read -ra words <<<"$order"
    run -1 ctl 1 "${words[@]}"
    [[ $output == *'web is half changed'* ]]
  done
  rm "$T/fails.web.alpha"
  ctl 1 group reset web@alpha
  tgt_wait 30 is 1 web@alpha 'online on alpha'
  : >"$T/stops"
  ctl 1 resource set web/server "script=$T/other" --yes
  [ "$(stopped)" = beta ]
  serves alpha beta
  run -1 grep previous <(ctl 1 config show)
}

@test "farm: a change and a restart wait for the farm that runs after an instance" {
  version other
  install /dev/stdin "$T/slow" <<SH
#!/bin/sh
[ "\$1 \$QUORUMD_NODE" != 'start alpha' ] || { sleep 4 && echo 'web front' >>"$T/stops"; }
exec "$T/agent" "\$@"
SH
  edited "\$a\\  front: {mode: farm, after: web, script: $T/slow}"
  ctl 1 group start front
  for order in "resource set web/server script=$T/other --yes" 'group restart web'; do
    read -ra words <<<"$order"
    : >"$T/stops"
    ctl 1 "${words[@]}"
    [ "$(stopped)" = 'alpha front beta gamma' ]
  done
}

@test "farm: a change that breaks a dependent stops, also when it is repeated, and other farms do not stop it" {
  install /dev/stdin "$T/hostile" <<SH
#!/bin/sh
[ "\$1" != start ] || touch "$T/fails.front.\$QUORUMD_NODE"
exec "$T/agent" "\$@"
SH
  install /dev/stdin "$T/noisy" <<SH
#!/bin/sh
[ "\$1" != start ] || rm -f "$T/runs.side.side.\$QUORUMD_NODE"
exec "$T/agent" "\$@"
SH
  edited "\$a\\  front: {mode: farm, after: web, script: $T/agent, restart_threshold: 0}\\
  side: {mode: farm, after: db, script: $T/agent, is_alive_interval: 500ms}"
  ctl 1 group start front
  ctl 1 group start side
  for _ in first repeated; do
    run -1 ctl 1 resource set web/server "script=$T/hostile" --yes
    [[ $output == *'front@alpha'*'failed'*'the change stops at web@alpha'* ]]
    tgt_wait 30 is 1 front@alpha failed
  done
  [ "$(runs front.front)" = 'beta gamma' ]

  rm "$T"/fails.*
  ctl 1 group reset front
  ctl 1 resource set web/server "script=$T/noisy" --yes
  [ "$(runs front.front)" = 'alpha beta gamma' ]
  ctl 1 group list side@alpha --json | gojq -e '.[0].failures != []'
}

@test "farm: a change stops when it breaks a group that runs after the farm" {
  version other
  edited '/^  db:/s/}/, after: web, restart_threshold: 0}/'
  ctl 1 group move db --to alpha
  touch "$T/fails.db.alpha"
  run -1 ctl 1 resource set web/server "script=$T/other" --yes
  [[ $output == *'db/db has failed'*'the change stops at web@alpha'* ]]
  [ "$(stopped)" = alpha ]
}

@test "farm: a resource that was stopped by hand starts on one instance after the other" {
  version broken '*'
  ctl 1 resource stop web/server
  ctl 1 resource set web/server "script=$T/broken" --yes
  ctl 1 config show >"$T/before"
  for _ in first repeated; do
    run -1 ctl 1 resource start web/server
    [[ $output == *'the change stops at web@alpha'* ]]
    tgt_wait 30 is 1 web@alpha failed
  done
  [ "$(runs web.cache)" = 'beta gamma' ]
  ctl 1 resource stop web/server
  ctl 1 config show | diff - "$T/before"
  version broken
  ctl 1 group reset web
  ctl 1 resource start web/server
  serves alpha beta gamma
}

@test "farm: a resource stops everywhere in a half changed farm, and a rollback undoes a change with its corrections" {
  version broken '*'
  ctl 1 config show >"$T/before"
  for script in missing broken; do run -1 ctl 1 resource set web/server "script=$T/$script" --yes; done
  ctl 1 config rollback --yes
  ctl 1 config show | diff - "$T/before"
  run -1 ctl 1 resource set web/server "script=$T/broken" --yes
  ctl 1 resource stop web/server
  tgt_wait 30 serves
  ctl 1 config show | grep 'previous_on: \[beta, gamma\]'
}

@test "farm: a second rollback after a failed change undoes no earlier one" {
  version broken '*'
  ctl 1 group stop db
  ctl 1 group start db
  ctl 1 config show >"$T/before"
  run -1 ctl 1 resource set web/server "script=$T/broken" --yes
  for _ in first second; do
    ctl 1 config rollback --yes
    ctl 1 config show | diff - "$T/before"
  done
}

@test "farm: a change that a maintenance forbids does not begin, and a restart spares the last instance" {
  version other
  ctl 1 maintenance on gamma --group web
  run -1 ctl 1 resource set web/server "script=$T/other" --yes
  [[ $output == *'web@gamma is in maintenance on gamma'* ]]
  run -1 grep "$T/other" <(ctl 1 config show)
  ctl 1 maintenance off gamma

  touch "$T"/fails.web.{alpha,beta,gamma}
  for node in alpha beta; do
    run -1 ctl 1 group restart web
    tgt_wait 30 is 1 web@$node failed
  done
  run -1 ctl 1 group restart web
  [[ $output == *'only web@gamma runs, and web@alpha has failed'* ]]
  serves gamma
}

@test "farm: a new check is tried on one instance, and a wrong one goes no further" {
  ctl 1 config show >"$T/before"
  run -1 ctl 2 resource set web/server "check_file=$T/absent" --yes
  [[ $output == *'web@alpha/server has failed'*'the change stops at web@alpha'* ]]
  ctl 3 config show | grep 'previous_on: \[beta, gamma\]'
  [ "$(grep -c '^web [bg]' "$T/stops")" = 0 ]
  ctl 1 config rollback --yes
  tgt_wait 30 all_online 1
  ctl 3 config show | diff - "$T/before"

  : >"$T/stops"
  touch "$T/written"
  run -0 ctl 2 resource set web/server "check_file=$T/written" check_file_age=1h check_timeout=2s --yes
  [[ $output == *'web@alpha: online'*'web@beta: online'*'web@gamma: online'* ]]
  ctl 3 config show >"$T/after"
  grep -F "$T/written" "$T/after"
  run -1 grep previous "$T/after"
  [ ! -s "$T/stops" ]
}

@test "farm: a service that does not last until its first check goes no further" {
  # shellcheck disable=SC2016 # the agent's own variables
  sed -i '/^monitor)/a [ -z "$BRIEF" ] || [ -n "$(find "$runs" -newermt "3 seconds ago")" ] || exit 7' "$T/agent"
  run -1 ctl 2 resource set web/server parameters.BRIEF=1 --yes
  [[ $output == *'web@alpha/server has failed'*'the change stops at web@alpha'* ]]
  [ "$(grep -c '^web [bg]' "$T/stops")" = 0 ]
}

@test "farm: a new check is tried at once, also beside a restart" {
  run -1 edited "s|cache: {|&check_file: $T/absent, |; s|server: {|&parameters: {A: b}, |"
  [[ $output == *'web@alpha/cache has failed'*'the change stops at web@alpha'* ]]
  [ "$(grep -c '^web [bg]' "$T/stops")" = 0 ]
}

@test "farm: a check that never answers goes no further, also when the change is repeated" {
  python3 -c 'import signal, socket
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
signal.pause()' >"$T/port" 3>&- &
  SILENT_PID=$!
  tgt_wait 30 test -s "$T/port"
  for _ in first repeat; do
    run -1 ctl 2 resource set web/server "check_http=http://127.0.0.1:$(cat "$T/port")/" slow_checks=2 check_timeout=1s --yes
    [[ $output == *'web@alpha/server has failed: a check took longer'*'the change stops at web@alpha'* ]]
    ctl 3 config show | grep 'previous_on: \[beta, gamma\]'
  done
}
