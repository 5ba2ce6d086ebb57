#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# alerts.script: what it is told, and that it holds up nothing.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  # While the folder `gate` is there, it waits.
  cat >"$T/alert" <<'SH'
#!/bin/sh
d=$(dirname "$0")
echo "$QUORUMD_NODE $QUORUMD_ALERT" $QUORUMD_WARNING $QUORUMD_ABOUT $QUORUMD_GROUP $QUORUMD_RESOURCE $QUORUMD_FROM >>"$d/told"
printf '%s\n' "$QUORUMD_CLUSTER $QUORUMD_DROPPED $QUORUMD_TEXT" >>"$d/texts"
while [ -e "$d/gate" ]; do sleep 0.1; done
SH
  chmod 755 "$T/alert"
}

teardown() {
  kill -CONT "${NODE_PID_1-}" "${NODE_PID_2-}" 2>/dev/null || true
  cluster_stop
}

# alerts KEYS NODE...
alerts() {
  local n
  for n in "${@:2}"; do echo "alerts: {script: $T/alert, $1}" >>"$T/n$n/conf.yaml"; done
}

told() {
  tgt_wait 30 grep -x "$1" "$T/told"
}

# last PATTERN WORD: the last such alert has that word
last() {
  grep "$1" "$T/told" | tail -n 1 | grep "$2"
}

@test "failures, moves, warnings and quorum are told, by the node where they happen" {
  views_conf node_majority alpha beta gamma
  alerts 'delay: 1h' 1
  alerts 'delay: 0s' 2 3
  cat >"$T/groups" <<YAML
groups:
  web:
    preferred_owners: [alpha, beta]
    resources:
      server: {script: $T/agent, restart_threshold: 0, looks_alive_interval: 100ms}
YAML
  sed -i "s/echo 'no space left'/cat \"\$d\/words\"/" "$T/agent"
  printf '$(touch %s/run) \033[2J\n' "$T" >"$T/words"
  groups_start 1 2 3
  tgt_wait 30 is 1 web 'online on alpha'
  run -1 grep -F alerts <(ctl 1 config show)
  touch "$T/says.web.server.alpha"
  told 'alpha resource-failed web server'
  told 'alpha group-failed web'
  told 'beta group-moved web alpha'
  tgt_wait 30 grep -F "demo 0 Resource web/server has failed on alpha: monitor: exit status 2: \$(touch $T/run) " "$T/texts"
  tgt_wait 30 grep -F 'Group web has moved from alpha to beta: ' "$T/texts"
  run -1 grep $'\033' "$T/texts"
  [ ! -e "$T/run" ]
  run -1 grep -E '^(beta|gamma) .*-failed' "$T/told"

  # shellcheck disable=SC2153  # node_start sets it
  kill -STOP "$NODE_PID_1" "$NODE_PID_2" # together: one after the other, the votes would follow
  tgt_wait 30 last 'gamma quorum' lost
  for n in alpha beta; do tgt_wait 30 last "gamma .* node $n" begins; done
  kill -CONT "$NODE_PID_1" "$NODE_PID_2"
  tgt_wait 30 last 'gamma quorum' regained
  for n in alpha beta; do tgt_wait 30 last "gamma .* node $n" ends; done
  run -1 grep 'alpha warning' "$T/told"
}

@test "a script that hangs holds up nothing, and few alerts wait for it" {
  views_conf node_majority alpha
  alerts 'delay: 1h, timeout: 1h' 1
  mkdir "$T/gate"
  {
    echo groups:
    # again and again: what has failed before the first look of quorum-api is no news
    for n in $(seq 34); do echo "  g$n: {command: /bin/false, restart_threshold: 0, retry_period: 2s}"; done
  } >"$T/groups"
  groups_start 1
  tgt_wait 60 grep '64 alerts are queued' "$T/n1/log"
  told 'alpha .*'
  tgt_wait 30 sees 1 1
  [ "$(wc -l <"$T/told")" = 1 ]
  rmdir "$T/gate"
  tgt_wait 30 grep '^demo [1-9]' "$T/texts"
}

@test "a script is killed in time with all that it started, and none is run that others could change" {
  views_conf node_majority alpha beta
  alerts 'delay: 0s, timeout: 200ms' 1
  cp -p "$T/alert" "$T/tells"
  # shellcheck disable=SC2016 # for the script
  printf '#!/bin/sh\nexec 9>%s/lock\nflock 9\nsetsid sleep 1000 &\n' "$T" >"$T/alert"
  chmod o+w "$T/alert"
  run -78 build/quorumd --config "$T/n1/conf.yaml"
  [[ $output == *"alerts.script: $T/alert has mode 0757"* ]]
  chmod o-w "$T/alert"
  node_start 1
  tgt_wait 30 grep 'alerts.script: warning-begins: killed after alerts.timeout' "$T/n1/log"
  flock --wait 30 "$T/lock" true

  # With time enough to look at the file.
  node_stop 1
  mv "$T/tells" "$T/alert"
  sed -i 's/timeout: 200ms}/timeout: 1m}/' "$T/n1/conf.yaml"
  node_start 1
  told 'alpha warning-begins .*'
  chmod o+w "$T/alert"
  node_start 2
  tgt_wait 30 grep "alerts.script: warning-ends: .*not executed: $T/alert has mode 0757" "$T/n1/log" ||
    { tail -n 40 "$T"/n?/log "$T/told"; false; }
  run -1 grep warning-ends "$T/told"
}
