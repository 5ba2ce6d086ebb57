#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Who ordered what, what a refused change leaves behind, and a state_dir that others may write.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  [ "$(id -u)" -eq 0 ] || skip "needs root"
  load tgt
  load cluster
  load views
  T=$BATS_TEST_TMPDIR
  # bats keeps its folders for root; alpha's sockets are everybody's
  RUN=$(mktemp -d)
  chmod 0755 "$RUN"
  views_conf node_majority alpha beta gamma
  rmdir "$T/n1/run"
  ln -s "$RUN" "$T/n1/run"
  sed -i "s|^run_dir: .*|run_dir: $RUN|; s|  user: nobody-of-this-name|  user: nobody\n  mode: '0666'|" "$T/n1/conf.yaml"
}

teardown() {
  cluster_stop
  [ -z "${RUN:-}" ] || rm -rf "$RUN"
}

# post UID PATH BODY, on alpha
post() {
  setpriv --reuid "$1" --regid "$1" --clear-groups \
    curl -s --max-time 20 -o /dev/null -w '%{http_code}' --unix-socket "$RUN/api.sock" "http://x$2" -d "$3"
}

orders() {
  ctl "$1" config history --json | gojq -r '.[] | (.order // empty), .orders[] | [.user.uid, .node, .order, .outcome] | join(" ")'
}

orders_are() { [ "$(orders "$1")" = "$2" ]; }
is_gone() { ! grep -rq "$1" "$T"/n?/state; }
warning_is() { [[ $(field 1 '.warnings[] | select(.code == "state-dir") | .text') == *"$1"* ]]; }
has_no_warning() { field_is 1 '[.warnings[] | select(.code == "state-dir")] | length' 0; }

@test "orders and refusals name user and node on every node, also on one that was off, and after a restart" {
  views_start 1 2
  tgt_wait 30 sees 1 2
  tgt_wait 30 sees 2 2
  nobody=$(id -u nobody)
  [ "$(post "$nobody" /v1/groups/a%1b%0ab/reset '{"user": {"uid": 0}, "by": "root"}')" = 403 ]
  tgt_wait 10 grep -qF "order of nobody (uid $nobody" "$T/n2/log"
  tgt_wait 30 votes_are 2 1,1
  ctl 2 config show --json | gojq -c '{from: .configuration, text: (.text + "# more\n")}' >"$T/change"
  curl -sf --unix-socket "$T/n2/run/api.sock" http://x/v1/config -d "@$T/change"
  [ "$(post 54321 /v1/handover '{}')" = 200 ]
  expected="$nobody alpha group reset a\\x1b\\nb refused
0 beta config apply done
54321 alpha handover done"
  views_start 3
  for n in 1 2 3; do tgt_wait 20 orders_are $n "$expected"; done
  grep -E 'order of uid 54321.* on alpha: handover: done' "$T/n1/log"
  run -1 grep -c $'\x1b' "$T/n1/log"
  has_the_change() { [ "$(ctl 3 config history --json | gojq length)" = 2 ]; } # it may come after the audit log
  tgt_wait 20 has_the_change
  run -0 ctl 3 config history
  [[ ${lines[0]} == *'uid 54321'*' on alpha: handover: done' ]]
  [[ ${lines[1]} == *'digest '*'root (uid 0'*') on beta: config apply' ]]
  [[ ${lines[2]} == *': refused: only root may'* ]]
  for n in 1 2 3; do node_stop $n; done
  views_start 3
  tgt_wait 20 orders_are 3 "$expected"
}

@test "a refused text stays in no store and no log" {
  views_start 1 2 3
  for n in 1 2 3; do tgt_wait 30 sees $n 3; done
  member=$(($(leader 1) % 3 + 1))
  tgt_wait 30 votes_are $member 3,3
  refuse() {
    ctl $member config show --json | gojq -c "$1" >"$T/change"
    curl -s --unix-socket "$T/n$member/run/api.sock" http://x/v1/config -d "@$T/change" | gojq -r .reply
  }
  # This one every node has stored before the leader finds that it was made from an old configuration.
  [ "$(refuse '{from: {epoch: 0, version: 0}, text: (.text + "# hunter2\n")}')" = stale ]
  [ "$(refuse '{from: .configuration, text: (.text | sub("renew: 500ms"; "renew: hunter2"))}')" = invalid ]
  for n in 1 2 3; do tgt_wait 10 grep -q 'config apply: refused: .*configuration:[0-9]' "$T/n$n/log"; done
  tgt_wait 10 is_gone hunter2
  run -1 grep hunter2 "$T"/n?/log
  for n in 1 2 3; do [ "$(ctl $n config show)" = "$(cat "$T/n$n"/state/config/*.yaml)" ]; done
}

@test "a state_dir that others may write is named, and quorumd starts" {
  state=$T/n1/state
  check() { build/quorumd --check "$T/n1/conf.yaml" 2>&1 | grep -F "state_dir ($state): $1"; }
  run ! check ''
  chmod 1777 "$state"
  check "$state has mode 1777"
  chmod 0700 "$state"
  chown 54321 "$T/n1"
  check "$T/n1 belongs to user 54321"
  chown 0 "$T/n1"
  chmod 0666 "$state/kept.0"
  check "$state/kept.0 has mode 0666"
  run ctl 1 validate config --config "$T/n1/conf.yaml"
  [[ $output == *"chmod go-w $state/kept.0"* ]]
  views_start 1 2
  tgt_wait 30 sees 1 2
  warning_is "$state/kept.0 has mode 0666"
  grep -F "warning: state_dir: $state/kept.0" "$T/n1/log"
  chmod 0600 "$state/kept.0"
  tgt_wait 20 has_no_warning
}

@test "a refusal that was asked again at once is marked, and the reset of a start names that start" {
  load groups
  groups_agent
  echo "groups: {web: {script: $T/agent, wanted: offline}}" >"$T/groups"
  groups_start 1 2 3
  tgt_wait 30 votes_are 1 3,3
  ctl 1 config show --json | gojq -c '{from: .configuration, text: (.text + "# more\n")}' >"$T/change"
  gojq -c '.from.version -= 1' "$T/change" >"$T/stale"
  url=(--unix-socket "$RUN/api.sock" http://x/v1/config)
  curl -s -d "@$T/stale" "${url[@]}" --next -s -d "@$T/change" "${url[@]}" --next -s -d "@$T/stale" "${url[@]}"
  ctl 1 group start web
  run -0 ctl 1 config history
  [[ $output == *'on alpha: group start web (its reset): done'* ]]
  [[ $output == *'config apply: refused: the change is based on an outdated'*'config apply: refused, and asked again: the change is based on an outdated'* ]]
}
