#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# "Could this node take over?": a node that could not is seen from the others.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  export OCF_ROOT=$PWD/build/ocf
}

teardown() {
  cluster_stop
}

# Each node has a $T/bin of its own.
start_apart() {
  mkdir -p "$T/bin" "$T/bin$1"
  cp /bin/sleep "$T/bin$1/server"
  # shellcheck disable=SC2016 # that shell's own arguments
  unshare --mount sh -c 'mount --bind "$0/bin$1" "$0/bin" && exec build/quorumd --config "$0/n$1/conf.yaml"' \
    "$T" "$1" >>"$T/n$1/log" 2>&1 3>&- &
  eval "NODE_PID_$1=$!"
}

metric() {
  curl -sf --unix-socket "$T/n$1/run/api.sock" http://localhost/metrics | grep -Fx "$2"
}

@test "a program is removed on a standby: degraded on another node, until it is back" {
  unshare --mount true || skip 'no mount namespaces here'
  views_conf node_majority alpha beta gamma
  # shellcheck disable=SC2016 # the script's own variables
  printf '#!/bin/sh\necho "$QUORUMD_ALERT $QUORUMD_WARNING $QUORUMD_ABOUT $QUORUMD_TEXT" >>%s/told\n' "$T" >"$T/alert"
  chmod 755 "$T/alert"
  echo "alerts: {script: $T/alert, delay: 0s}" >>"$T/n1/conf.yaml"
  for n in 1 2 3; do start_apart $n; done
  for n in 1 2 3; do tgt_wait 30 sees $n 3; done
  ctl 1 config show >"$T/body"
  cat >>"$T/body" <<YAML
groups:
  web:
    preferred_owners: [alpha, gamma, beta]
    resources: {server: {command: $T/bin/server 1000, standby_interval: 200ms}}
  data:
    wanted: offline
    resources: {disk: {type: "ocf:quorumd:disk", parameters: {wwid: naa.6001405000000000000000000000dead}}}
YAML
  ctl 1 config apply "$T/body" --yes
  tgt_wait 30 field_is 1 '[.health, .groups[0].standby.yes[], .groups[1].standby.no[].node] | join(" ")' \
    'healthy beta gamma alpha beta gamma'
  field 1 '.groups[1].standby.no[2].reason' | grep 'dead is not here: no disk of this machine has that name'
  ctl 2 status | grep -x '  standby  could take over: beta, gamma'

  rm "$T/bin3/server"
  reason="server: $T/bin/server cannot be run: No such file or directory."
  # Nobody has asked on alpha.
  tgt_wait 30 grep -Fx "warning-begins standby gamma Node gamma could not take over web: $reason" "$T/told"
  metric 1 'quorumd_standby_unable{peer="gamma",group="web",resource="server"} 1'
  metric 1 'quorumd_healthy 0'
  run -1 ctl 2 status
  [[ $output == *'health   degraded'*'standby  could not take over: gamma; could take over: beta'* ]]
  [[ $output == *"warning  Node gamma could not take over web: $reason"* ]]
  { ctl 2 why || true; } | grep -Fx "Node gamma could not take over web: $reason"
  run -0 ctl 2 plan --node-dies alpha
  [[ $output == *'web moves from alpha to beta'* ]]
  # If no node is better off, the group goes there all the same.
  rm "$T/bin2/server"
  tgt_wait 30 field_is 2 '.groups[0].standby.no | length' 2
  run -1 ctl 2 plan --node-dies alpha
  [[ $output == *'problems are expected'*'web moves from alpha to gamma'*"But gamma could not start web: $reason"* ]]
  cp /bin/sleep "$T/bin2/server"
  is 2 web 'online on alpha'

  cp /bin/sleep "$T/bin3/server"
  tgt_wait 30 field_is 1 .health healthy
  tgt_wait 30 grep '^warning-ends standby gamma' "$T/told"
  ctl 3 log | grep 'group web: could start here again'

  # What a node said goes with it.
  node_stop 3
  tgt_wait 30 field_is 1 '.groups[0].standby | [.yes, .unknown] | tojson' '[["beta"],["gamma"]]'
}

@test "a paused node is not said to take over" {
  views_conf node_majority alpha beta gamma
  echo "groups: {web: {script: $T/agent, preferred_owners: alpha}}" >"$T/groups"
  groups_start 1 2 3
  tgt_wait 30 field_is 1 '.groups[0].standby.yes | join(" ")' 'beta gamma'
  ctl 1 node pause beta
  tgt_wait 10 field_is 1 '[.health, .groups[0].standby[][]] | join(" ")' 'healthy gamma'
  ctl 1 status | grep -x '  standby  paused: beta; could take over: gamma'
  metric 1 'quorumd_standby_groups{peer="beta",answer="yes"} 0'
  ctl 1 node resume beta
  tgt_wait 10 field_is 1 '.groups[0].standby.yes | join(" ")' 'beta gamma'
}

@test "a takeover does not ask a slow monitor again because validate-all is slow, too" {
  export OCF_ROOT=$T/ocf
  install -D /dev/stdin "$OCF_ROOT/resource.d/test/slow" <<SH
#!/bin/sh
[ "\$QUORUMD_NODE" != beta ] || echo "\$1" >>$T/calls
case \$1 in
meta-data) echo '<resource-agent name="slow"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
validate-all) [ ! -e $T/slow ] || sleep 50 ;;
start) touch "$T/runs.\$QUORUMD_NODE" ;;
stop) rm -f "$T/runs.\$QUORUMD_NODE" ;;
monitor) sleep 0.3; [ -e "$T/runs.\$QUORUMD_NODE" ] || exit 7 ;;
esac
SH
  # The probe gives way to all other work, and has from the missed heartbeats until W.
  VIEWS_RENEW=3s VIEWS_DELAY=200ms views_conf node_majority alpha beta gamma
  echo 'groups: {web: {type: "ocf:test:slow", owners: [alpha, beta], preferred_owners: alpha, check_timeout: 1m}}' >"$T/groups"
  groups_start 1 2 3
  tgt_wait 30 is 3 web "online on alpha"
  tgt_wait 30 field_is 3 '.groups[0].standby.yes[0]' beta
  : >"$T/slow"
  : >"$T/calls"
  node_stop 1 KILL
  tgt_wait 30 grep -x start "$T/calls"
  [ "$(sed '/^start$/q' "$T/calls" | xargs)" = 'monitor validate-all start' ]
}
