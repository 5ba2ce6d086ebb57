#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# What quorumctl shows of the past after quorumd was restarted under running groups.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  supervisors=() MOUNTS=()
  # Half the default times: the next quorumd must be back before the others form a view without it.
  VIEWS_RENEW=1500ms VIEWS_DELAY=325ms views_conf node_majority alpha beta gamma
  echo "groups: {web: {script: $T/agent, preferred_owners: beta}, db: {script: $T/agent, owners: alpha}}" >"$T/groups"
}

teardown() {
  local pid
  [ ${#MOUNTS[@]} = 0 ] || umount -l "${MOUNTS[@]}"
  [ ${#supervisors[@]} = 0 ] || kill "${supervisors[@]}" || true # else it has ended
  for pid in $(reexec_of '[123]'); do kill -CONT "$pid" || true; done # else it has ended
  for pid in $(daemon_of '[123]'); do kill "$pid"; done
  cluster_stop
  tgt_wait 30 has_ended
}

# past NODE: the history, and since when each group is online, as that node shows them
past() {
  ctl "$1" history --json
  ctl "$1" group list --json | gojq -c '[.[] | [.name, .state, .node, .since_unix_ms]]'
}

past_is_kept() {
  past "$1" | diff "$T/past" -
}

both_are_recorded() {
  [ "$(ctl 1 history --json | gojq -c '[.[].phases[-1].name]')" = '["online","online"]' ]
}

adopted() {
  [ "$(grep -c 'adopted here' "$T/n$1/log")" = 1 ] && sees "$1" 3
}

# refused PATTERN: whichever node is asked to restart beta
refused() {
  local n first
  first=$(daemon_of 2)
  for n in 1 2; do
    run -1 ctl $n node restart beta
    grep "node beta: .*$1" <<<"$output"
  done
  grep "the restart is called off: .*$1" "$T/n2/log"
  [ "$(daemon_of 2)" = "$first" ]
}

@test "restarts in place change neither the history nor since when a group is online" {
  groups_start 1 2 3
  for group in web:beta db:alpha; do tgt_wait 30 is 1 "${group%:*}" "online on ${group#*:}"; done
  tgt_wait 30 both_are_recorded
  past 1 >"$T/past"
  # A crash may lose the starts of its last second, so beta first saves its own at an orderly end.
  for step in 2:USR2 1:USR2 3:KILL 2:KILL; do
    n=${step%:*}
    pid=NODE_PID_$n
    pgrep -P "${!pid}" -x quorum-runner >>"$T/orphans"
    node_stop "$n" "${step#*:}"
    : >"$T/n$n/log"
    views_start "$n"
    if [ "$n" = 3 ]; then tgt_wait 30 sees 3 3; else tgt_wait 30 adopted "$n"; fi
  done
  for n in 1 2 3; do tgt_wait 10 past_is_kept $n; done
}

# supervise NODE [OPTION]: as systemd would
supervise() {
  python3 -IS tests/cluster/supervise.py build/quorumd --config "$T/n$1/conf.yaml" "${@:2}" >>"$T/n$1/log" 2>&1 3>&- &
  supervisors+=($!)
}

daemon_of() {
  pgrep -f "^build/quorumd --config $T/n$1/conf.yaml"
}

reexec_of() {
  pgrep -f "quorum-reexec build/quorumd --config $T/n$1/conf.yaml"
}

# The different ones so far. Those of every start are about this machine.
warnings() {
  grep -hoE 'quorumd (error|warning).*|^<[0-4]>.*' "$T"/n?/log | sort -u
}

has_ended() {
  ! daemon_of '[123]' && ! reexec_of '[123]'
}

is_gone() {
  [[ $(ps -o state= -p "$1") != [RSD] ]]
}

@test "cluster restart goes from node to node, disturbs no group, and stops at a node that nothing would start again" {
  supervise 2
  supervise 3
  views_start 1
  tgt_wait 30 sees 1 3
  { ctl 1 config show && cat "$T/groups"; } | ctl 1 config apply - --yes
  for group in web:beta db:alpha; do tgt_wait 30 is 1 "${group%:*}" "online on ${group#*:}"; done
  next=$(reexec_of 2)
  inode=$(stat -c %i.%Z "$T/runs.web.web.beta")
  warnings >"$T/warnings"
  run -0 ctl 2 node restart --json
  [[ $output == *'"name": "beta"'* ]]
  [ "$(daemon_of 2)" = "$next" ]
  [ "$(leader 1)" = 1 ] || ctl 2 handover alpha
  run -1 ctl 3 cluster restart
  [[ $output == *'beta: restarted'*'gamma: restarted'*'node alpha: quorumd does not run under systemd there'* ]]
  [ "$(stat -c %i.%Z "$T/runs.web.web.beta")" = "$inode" ]
  warnings | diff "$T/warnings" -
  ctl 1 config history | grep 'node restart beta'
  run -66 ctl 1 node restart delta
}

@test "node restart in maintenance reports no outage, and does not wait for a service that has ended" {
  supervise 2
  supervise 3
  views_start 1
  tgt_wait 30 sees 1 3
  { ctl 1 config show && cat "$T/groups"; } | ctl 1 config apply - --yes
  tgt_wait 30 is 1 web "online on beta"
  ctl 1 maintenance on beta
  ctl 1 node restart beta
  rm "$T/runs.web.web.beta"
  explains() { ctl 1 why web | tr -s ' \n' ' ' | grep 'in maintenance on beta.*maintenance off beta'; }
  tgt_wait 30 explains
  ctl 1 node restart beta
  tgt_wait 10 explains
  ctl 1 maintenance off beta
  tgt_wait 30 is 1 web "online on beta"
}

@test "cluster restart in maintenance waits until each node has joined, and its old runners end with their services" {
  for n in 1 2 3; do supervise $n; done
  tgt_wait 30 sees 1 3
  { ctl 1 config show && echo 'groups: {web: {mode: farm, command: [/bin/sleep, "7654"]}}'; } | ctl 1 config apply - --yes
  tgt_wait 30 is 1 web@beta "online on beta"
  runner=$(pgrep -P "$(daemon_of 2)" -x quorum-runner)
  ctl 1 maintenance on --all
  ctl 2 cluster restart
  ctl 2 cluster restart
  # Between the end of a quorumd and the next node's, the new one has become a member.
  steps=$(for n in 1 2 3; do
    awk -v n=$n '/quorumd ends/ { print $1, "ends", n; away = 1 } away && /member of epoch|node leads epoch/ { print $1, "back", n; away = 0 }' "$T/n$n/log"
  done | sort -s -k1,1 | cut -d' ' -f2 | xargs)
  [ "$steps" = "$(printf 'ends back\n%.0s' {1..6} | xargs)" ]
  ctl 1 maintenance off --all
  ctl 1 group stop web
  tgt_wait 10 is_gone "$runner"
}

# rights PID
rights() {
  grep -E '^(CapEff|NoNewPrivs|SigIgn)' "/proc/$1/status"
}

@test "the next quorumd survives reloads, and has the rights of a first start but no --prevent-quorum; without quorum-reexec the order is refused" {
  supervise 2 --prevent-quorum
  supervise 3
  views_start 1
  tgt_wait 30 sees 1 3
  { ctl 1 config show && cat "$T/groups"; } | ctl 1 config apply - --yes
  tgt_wait 30 is 1 web "online on beta"
  first=$(daemon_of 2)
  before=$(rights "$first" && rights "$(pgrep -P "$first" -x quorum-runner)")
  next=$(reexec_of 2)
  while kill -HUP "$next" && [ ! -e "$T/restarted" ]; do sleep 0.002; done 3>&- &
  ctl 1 node restart beta
  : >"$T/restarted"
  wait $!
  [ "$(daemon_of 2)" = "$next" ]
  [ "$(rights "$next" && rights "$(pgrep -P "$next" -x quorum-runner)")" = "$before" ]
  run -1 grep -a prevent-quorum "/proc/$next/cmdline"
  kill -KILL "$(reexec_of 2)"
  has_no_reexec() { ! reexec_of 2; }
  tgt_wait 10 has_no_reexec
  run -1 ctl 1 node restart beta
  [[ $output == *'quorum-reexec has ended there: use systemctl kill'* ]]
  [ "$(daemon_of 2)" = "$next" ]
}

@test "a restart is refused, with the reason, if the next start could not use the node's file, key, watchdog or store" {
  state=$T/n2/state
  own_disk "$state"
  build/quorumctl cluster create "$T/n2/conf.yaml"
  cp "$T/key" "$T/outdated"
  for step in add use retire; do build/quorumctl keygen --$step "$T/key"; done
  build/quorumctl keygen "$T/other"
  supervise 2
  views_start 1 3
  tgt_wait 30 sees 1 3
  { ctl 1 config show && cat "$T/groups"; } | ctl 1 config apply - --yes
  tgt_wait 30 is 1 web "online on beta"
  cp "$T/n2/conf.yaml" "$T/good"
  for typo in 's/^log:/lgo:/@conf.yaml:.*lgo' 's/key$/kye/@key_file: .*kye' 's/key$/other/@another cluster than that of the key file' \
    's/key$/outdated/@outdated. does not match the keys' 's/state$/stat/@state_dir: expected .*state, found .*stat:' \
    's/run$/rum/@run_dir: expected .*run, found .*rum:' 's/^node: 2/node: 3/@this machine is node 2' \
    's/machine_id: 0/machine_id: 1/@belong to another machine' "s|^api:|&\n  socket: $T/sock|@api.socket: expected" \
    "s|^log:|watchdog: required\nwatchdog_device: $T/dog\n&|@watchdog: .*/dog"; do
    sed "${typo%@*}" "$T/good" >"$T/n2/conf.yaml"
    refused "${typo#*@}"
  done
  cp "$T/good" "$T/n2/conf.yaml"
  chattr +i "$state"/kept.[01]
  tgt_wait 30 field_is 2 '.nodes[1].store' unwritable
  refused 'would wait for the state store: .*not permitted'
  chattr -i "$state"/kept.[01]
  tgt_wait 30 field_is 2 '.nodes[1].store' ok
  mkdir "$state/aside"
  mv "$state"/kept.[01] "$state/aside"
  refused 'was removed or replaced'
  cp -a "$state"/aside/* "$state"
  refused 'was removed or replaced'
  mv "$state"/aside/* "$state"
  ctl 1 node restart beta
}

@test "an order finds a node by its new name" {
  groups_start 1 2 3
  for step in gamma/g1 g1/g2 g2/g3; do
    ctl 1 config show | sed "s/^  ${step%/*}:/  ${step#*/}:/" | ctl 1 config apply - --yes
    for n in 1 2 3; do
      tgt_wait 10 field_is $n '.nodes[2] | [.name, .version != null] | join(" ")' "${step#*/} true"
      run -1 ctl $n node restart "${step#*/}"
      [[ $output == *"node ${step#*/}: quorumd does not run under systemd"* ]]
    done
  done
}

@test "cluster restart stops when another node leaves meanwhile" {
  supervise 1
  supervise 2
  views_start 3
  tgt_wait 30 sees 1 3
  { ctl 1 config show && echo "groups: {db: {script: $T/agent, wanted: offline}}"; } | ctl 1 config apply - --yes
  [ "$(leader 1)" = 1 ] || ctl 1 handover alpha
  next=$(reexec_of 2)
  kill -STOP "$next"
  ctl 1 cluster restart >"$T/said" 2>&1 3>&- &
  order=$!
  tgt_wait 30 grep 'beta: quorumd restarts' "$T/said"
  node_stop 3 KILL
  kill -CONT "$next"
  wait $order || echo "status $?" >>"$T/said"
  run cat "$T/said"
  [[ $output == *'beta has restarted, with trouble: gamma is no longer a member'*'status 1' ]]
}

@test "node restart reports a service that fails meanwhile, also if it is back and its group is partly stopped" {
  supervise 2
  views_start 1 3
  tgt_wait 30 sees 1 3
  { ctl 1 config show && cat; } <<YAML | ctl 1 config apply - --yes
groups:
  db:
    owners: alpha
    resources:
      main: {script: $T/agent, is_alive_interval: 500ms}
      spare: {script: $T/agent, wanted: offline}
YAML
  tgt_wait 30 is 1 db 'partial online on alpha'
  [ "$(leader 1)" = 1 ] || ctl 1 handover alpha
  next=$(reexec_of 2)
  kill -STOP "$next"
  ctl 1 node restart beta >"$T/said" 2>&1 3>&- &
  order=$!
  tgt_wait 30 grep 'beta: quorumd restarts' "$T/said"
  rm "$T/runs.db.main.alpha"
  tgt_wait 30 test -e "$T/runs.db.main.alpha"
  kill -CONT "$next"
  wait $order || echo "status $?" >>"$T/said"
  run cat "$T/said"
  [[ $output == *'with trouble: group db did not keep running on alpha'*'status 1' ]]
}

@test "a node that did not answer during its restart is asked for its report as soon as it is back" {
  supervise 2
  views_start 1 3
  tgt_wait 30 sees 1 3
  { ctl 1 config show && cat "$T/groups"; } | ctl 1 config apply - --yes
  tgt_wait 30 is 1 web 'online on beta'
  next=$(reexec_of 2) old=$(daemon_of 2)
  kill -STOP "$next"
  kill -USR2 "$old"
  tgt_wait 30 is_gone "$old"
  ctl 3 group list || true # whatever its health
  kill -CONT "$next"
  tgt_wait 30 adopted 2
  tgt_wait 30 is 2 web 'online on beta'
  has_failed() { ctl "$1" group list web --json | gojq -e ".[0] | .failures[0].count == $2 and .resources[0].state == \"online\""; }
  for count in 1 2; do # one may be fetched in the background
    ctl 2 resource fail web/web
    tgt_wait 30 has_failed 2 $count
    has_failed 3 $count
  done
}

@test "a node that may only join refuses a restart, which would let it form a cluster" {
  cat "$T/groups" >>"$T/n2/conf.yaml"
  supervise 2 --prevent-quorum
  api=(curl -sS --unix-socket "$T/n2/run/api.sock")
  tgt_wait 30 "${api[@]}" --fail http://localhost/v1/status
  first=$(daemon_of 2)
  run -0 "${api[@]}" -d '{}' http://localhost/v1/nodes/beta/restart
  [[ $output == *'started with --prevent-quorum there, and has not joined yet'* ]]
  [ "$(daemon_of 2)" = "$first" ]
}

@test "a runner without its quorumd does not take the socket back from the next quorum-api" {
  groups_start 1 2 3
  tgt_wait 30 is 1 web "online on beta"
  runner=$(pgrep -P "$NODE_PID_2" -x quorum-runner)
  echo "$runner" >>"$T/orphans"
  node_stop 2 USR2
  : >"$T/n2/run/next"
  mv "$T/n2/run/next" "$T/n2/run/api.sock"
  tgt_wait 10 grep 'another one has taken the socket' "$T/n2/log"
  tgt_wait 30 is_gone "$runner"
  [ -f "$T/n2/run/api.sock" ]
}
