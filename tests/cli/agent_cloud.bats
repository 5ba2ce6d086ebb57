#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# The sample docs/examples/cloud-address, against cloud.py on loopback.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  T=$BATS_TEST_TMPDIR
  (umask 077 && echo "token-$SRANDOM$SRANDOM" >"$T/token")
  : >"$T/mood"
  python3 tests/cli/cloud.py "$T" >"$T/log" 2>&1 3>&- &
  CLOUD=$!
  tgt_wait 30 test -s "$T/port"
}

teardown() {
  kill "$CLOUD" 2>/dev/null || true
  wait "$CLOUD" || true
}

# agent NODE ACTION NAME=VALUE...
agent() {
  local given=("endpoint=http://127.0.0.1:$(<"$T/port")/v1" address=192.0.2.7 "token_file=$T/token" 'instances=alpha=i-a beta=i-b' "${@:3}")
  env "QUORUMD_NODE=$1" "${given[@]/#/OCF_RESKEY_}" docs/examples/cloud-address "$2"
}

@test "it is attached, taken by another node, and detached only by the one that has it" {
  run -7 agent alpha monitor
  echo busy >"$T/mood"
  agent alpha start
  agent alpha monitor
  agent alpha start
  run -7 agent beta monitor
  agent beta stop
  echo race >"$T/mood"
  agent alpha stop
  : >"$T/mood"
  agent beta monitor
  agent beta stop
  run -7 agent beta monitor
  [ "$(xargs <"$T/posts")" = 'attach i-a attach i-a detach a-1 detach a-2' ]
  [ ! -e "$T/leak" ]
}

@test "with keep a stop leaves it attached, asks nobody, and is a stop all the same" {
  local keep=(keep=true "state_dir=$T/alpha")
  agent alpha start "${keep[@]}"
  agent alpha monitor "${keep[@]}"
  echo 404 >"$T/mood"
  agent alpha stop "${keep[@]}"
  run -7 agent alpha monitor "${keep[@]}"
  : >"$T/mood"
  agent alpha monitor
  agent beta start keep=true "state_dir=$T/beta"
  [ "$(xargs <"$T/posts")" = 'attach i-a attach i-b' ]
  run -6 agent alpha start keep=perhaps
}

@test "what is not proved has failed, a stop too" {
  echo slow >"$T/mood"
  run -1 agent alpha start patience=0
  run -1 agent alpha monitor
  run -1 agent alpha stop patience=0
  [[ $output == *'192.0.2.7 is not proved to be detached from i-a'* ]]
  for mood in 404 '200 <html>' '200 {}' '200 {"state": "attached"}'; do
    echo "$mood" >"$T/mood"
    run -1 agent alpha stop patience=0
  done
  run -1 agent alpha monitor
  [[ $output == *'its answer is not understood' ]]
  echo wrong >"$T/wrong"
  run -1 agent alpha stop patience=0 "token_file=$T/wrong"
  [[ $output == *401* ]]
}

@test "there is no endpoint unless one is given, and no secret in it or in an open file" {
  agent alpha meta-data | xmllint --noout --nonet --dtdvalid /usr/share/resource-agents/ra-api-1.dtd -
  agent alpha validate-all
  run -6 env -i "PATH=$PATH" docs/examples/cloud-address validate-all
  [[ $output == *'parameter "endpoint" is missing'* ]]
  run -6 agent alpha validate-all "endpoint=http://me:secret@127.0.0.1:$(<"$T/port")"
  [[ $output != *me:secret* ]]
  run -6 agent alpha validate-all "endpoint=http://localhost:$(<"$T/port")"
  run -6 agent gamma start
  chmod 644 "$T/token"
  run -5 agent alpha start
  [ ! -e "$T/posts" ]
}
