#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Orders as routes of the API, on two nodes: the text stays as it was typed, refusals have their reason, and config apply says
# what it will do.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  # shellcheck disable=SC2016 # the agent's variables
  sed -i '/^case/i [ "$1" = monitor ] || echo "$QUORUMD_GROUP/$QUORUMD_RESOURCE $1 $QUORUMD_NODE" >>"$d/calls"' "$T/agent"
  views_conf node_majority alpha beta
  cat >"$T/groups" <<YAML
groups:   # as typed
  web:
    preferred_owners: alpha
    apart: db
    resources:
      disk: &plain {script: $T/agent}
      files: {script: $T/agent, needs: disk, parameters: {a: 1, b: 2}}
      server: {script: $T/agent, needs: files}
      address: {script: $T/agent}
      extra: {script: $T/agent}
  db: &db
    preferred_owners: beta   # it has the memory
    script: $T/agent
  mail: *db
YAML
  groups_start 1 2
  for n in 1 2; do
    tgt_wait 30 is $n web 'online on alpha'
    for group in db mail; do tgt_wait 30 is $n $group 'online on beta'; done
  done
}

teardown() {
  [ -z "${OLDER:-}" ] || kill -TERM "$OLDER"
  cluster_stop
}

# order NODE PATH [BODY]: prints the status and the reply; the answer is left in the file `answer`
order() {
  local answer=${ANSWER:-$T/answer}
  curl -s --max-time 60 -o "$answer" -w '%{http_code} ' --unix-socket "$T/n$1/run/api.sock" "http://localhost/v1/$2" -d "${3:-}"
  gojq -r '.reply // .error.code' "$answer"
}

is_as_typed() {
  ctl 1 config show | cmp - "$T/body"
}

@test "a key that a route does not know, or a query, is refused and has no effect" {
  before=$(ctl 1 group list --json | gojq -c '[.. | .token? // empty]')
  [ "$before" != '[]' ]
  while read -r route body; do
    [ "$route $(order 1 "$route" "$body")" = "$route 400 invalid" ]
  done <<'END'
groups/web/move {"dry_run": true}
groups/web/move {"too": "alpha"}
groups/web/fail {"resource": "server", "dry_run": true}
groups/web/reset {"resorce": "server"}
groups/web/restart {"resorce": "server"}
nodes/beta/stop {"dry_run": true}
handover {"node": "alpha"}
quorum/force {"confirm": "the others are off", "dry_run": true}
config {"from": {"epoch": 0, "version": 0}, "text": "cluster: demo", "dry_run": true}
groups/web/move?to=beta {}
groups/web/stop?dry_run=true {}
END
  is_as_typed
  [ "$(ctl 1 group list --json | gojq -c '[.. | .token? // empty]')" = "$before" ]
}

@test "every order and its reverse, by the bare API, and by quorumctl before an older one" {
  [ "$(order 2 groups/mail/stop '{"dry_run": true}')" = '200 done' ]
  [ "$(gojq -c '[.changed, .differences]' "$T/answer")" = '[false,[{"key":"groups.mail.wanted","new":"offline","old":"online"}]]' ]
  is_as_typed
  [ "$(order 2 groups/db/stop '{"wait": true}')" = '200 done' ]
  [ "$(gojq -c .lines "$T/answer") $(runs db)/$(runs mail)" = '["db: offline"] /mail.beta' ]
  ctl 1 config show | grep -F '# it has the memory'
  [ "$(order 1 groups/db/start '{"wait": true}')" = '200 done' ]
  is_as_typed
  [ "$(order 1 groups/db/stop '{"from": "another"}')" = '409 stale' ]
  [ "$(order 1 config/apply '{"text": "cluster: [", "dry_run": true}')" = '422 invalid' ]
  [ "$(order 1 config/apply "$(gojq -Rsc '{text: ., from: "another"}' "$T/body")")" = '409 stale' ]
  [ "$(order 1 config/apply "$(gojq -Rsc '{text: .}' "$T/body")") $(gojq .changed "$T/answer")" = '200 done false' ]
  [ "$(order 1 groups/bd/stop)" = '404 not-found' ]
  [ "$(order 1 groups/db/stop '{')" = '400 usage' ]
  [ "$(order 1 quorum/set '{"weights": {"alpha": 16}}')" = '422 invalid' ]
  [ "$(order 1 nodes/beta/maintenance/on)" = '200 done' ]
  [ "$(ctl 1 group show mail --json | gojq .left_alone)" = true ]
  [ "$(order 1 groups/db/move)" = '409 nowhere' ]
  grep -F 'db is in maintenance on beta' "$T/answer"
  [ "$(order 1 nodes/beta/maintenance/off)" = '200 done' ]
  is_as_typed
  for n in 1 2; do
    [ "$(order $n groups/web/move '{"to": "beta"}')" = '409 nowhere' ]
    [ "$(gojq -r .text "$T/answer")" = 'web stays on alpha: beta has db, which must not run beside it' ]
  done

  # Of those that come at once none is lost.
  pids=()
  for path in 1:groups/web/stop 2:groups/mail/stop 1:nodes/alpha/pause 2:nodes/beta/pause; do
    ANSWER=$T/answer${#pids[@]} order "${path%:*}" "${path#*:}" >>"$T/replies" &
    pids+=($!)
  done
  wait "${pids[@]}"
  [ "$(ctl 1 config show | grep -c 'wanted: offline\|paused: on')" = 4 ]

  python3 tests/cli/older_api.py "$T/older.sock" "$T/n1/run/api.sock" 3>&- &
  OLDER=$!
  tgt_wait 10 test -S "$T/older.sock"
  printf '#!/bin/sh\n# %0600d\n' 0 >"$T/long"
  ctl 1 config show | tee "$T/now" | cat - "$T/long" >"$T/longer"
  for words in "config apply $T/longer --yes" "config apply $T/now --yes" \
    "script push $T/long --yes" 'script remove long --yes' 'node resume beta' 'node resume alpha' \
    'group start web' 'group start mail' 'maintenance on' 'maintenance off'; do
    # shellcheck disable=SC2086 # words
    "$CTL" $words --socket "$T/older.sock"
  done
  is_as_typed
  ctl 1 log | grep 'group stop db'
}

@test "config apply says what stops, starts, restarts, moves and is deleted, and just that happens" {
  # applies SED-SCRIPT CALLS WORDS...
  applies() {
    sed -i "$1" "$T/body"
    : >"$T/calls"
    run -64 --separate-stderr ctl 1 config apply "$T/body" </dev/null
    diff <(sed '1,/^Effects:$/d' <<<"$output") <(printf '  %s\n' "${@:3}")
    ctl 1 config apply "$T/body" --yes
    tgt_wait 30 has_called "$2"
    tgt_wait 30 is_at_rest
    has_called "$2"
  }
  has_called() {
    [ "$(sort "$T/calls" | paste -sd,)" = "$1" ]
  }
  is_at_rest() {
    ctl 1 plan --config "$T/body" --json | gojq -e '.plans[0].doubts == []'
  }
  applies 's/{a: 1, b: 2}/{b: 2, c: "", a: 1}, stop_timeout: 9s/' '' 'Nothing stops, starts or moves.'
  applies 's/a: 1}/a: 3}/; s/^      extra:/      other:/' \
    'web/extra stop alpha,web/files start alpha,web/files stop alpha,web/other start alpha,web/server start alpha,web/server stop alpha' \
    'web/files restarts on alpha: it is changed.' 'web/server restarts on alpha: a resource that it needs stops or starts.' \
    'web/other starts on alpha.' 'web/extra stops on alpha, and is deleted.'
  applies "s|^      address: {|      link: *plain\n&needs: link, |; s/needs: files/&, wanted: offline/" \
    'web/address start alpha,web/address stop alpha,web/link start alpha,web/server stop alpha' \
    'web/server stops on alpha.' 'web/link starts on alpha.' 'web/address restarts on alpha: a resource that it needs stops or starts.'
  applies "s|^  mail: .*|  mail: {script: $T/agent, owners: alpha}|" 'mail/mail start alpha,mail/mail stop beta' \
    'mail moves from beta to alpha: beta is not one of its possible owners, and no other node can run it.'
  applies '/^  mail:/d' 'mail/mail stop alpha' 'mail stops on alpha and runs nowhere: it is removed.' 'mail is deleted.'
}
