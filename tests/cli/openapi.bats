#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# A running node does what docs/reference/openapi.yaml says. tests/lint/openapi.py compares that file with the source.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  load console
  T=$BATS_TEST_TMPDIR
}

teardown() {
  console_stop
}

has_failed() {
  answers /v1/groups/web 200 "${AS[@]}" && gojq -e '.ready and .failures != []' "$T/answer"
}

@test "openapi.yaml: each listener serves what it says, to whom it says, with these answers" {
  [ "$(id -u)" -eq 0 ] || skip "needs root"
  groups_agent
  views_conf node_majority alpha
  console_conf 1
  until API_PORT=$(tgt_free_port) && [ "$API_PORT" != "$PORT" ]; do :; done
  sed -i "s|^  user: .*|&\n  port: $API_PORT\n  address: 127.0.2.11|" "$T/n1/conf.yaml"
  echo "groups: {web: {script: $T/agent}}" >"$T/groups"
  groups_start 1
  console_sign_in
  tgt_wait 30 ctl 1 resource fail web/web
  tgt_wait 30 has_failed
  python3 tests/cli/openapi.py socket "$RUN/api.sock" nobody
  python3 tests/cli/openapi.py port "127.0.2.11:$API_PORT"
  python3 tests/cli/openapi.py console "${CONSOLE#https://}" "$T/console.crt" "${AS[1]##* }"
}
