#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# ocf:quorumd:dns against Knot, in a network namespace that has nothing but its loopback. Machines 1 and 2 are an address and a
# state_dir each.
bats_require_minimum_version 1.5.0

key() {
  (umask 077 && echo "key \"$1\" { algorithm hmac-sha256; secret \"$2\"; };" >"$T/$3")
}

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load spaces
  T=$BATS_TEST_TMPDIR
  unshare -n true 2>/dev/null || skip "no network namespace can be made here"
  space_open 1
  inside ip -batch - <<'END'
link set lo up
address add 10.9.1.5/32 dev lo
address add 10.9.2.5/32 dev lo
address add fd09:1::5/128 dev lo nodad
END
  local secret
  secret=$(head -c 32 /dev/urandom | base64)
  key writer "$secret" key
  key reader "$secret" reader
  key writer AAAAAAAAAAAAAAAAAAAAAA== wrong
  printf '%s\n' '@ 60 SOA ns root 1 60 60 60 5' '@ 60 NS ns' 'ns 60 A 127.0.0.1' 'web 60 TXT stays' >"$T/cluster.test.zone"
  cat >"$T/knot.conf" <<END
server:
  rundir: $T
  listen: 127.0.0.1@5300
  udp-workers: 1
  tcp-workers: 1
  background-workers: 1
database:
  storage: $T
key:
  - id: writer
    algorithm: hmac-sha256
    secret: $secret
  - id: reader
    algorithm: hmac-sha256
    secret: $secret
acl:
  - id: writes
    key: writer
    action: update
  - id: reads
    key: reader
    action: transfer
zone:
  - domain: cluster.test
    storage: $T
    acl: [writes, reads]
END
  server_start
}

teardown() {
  server_stop
  space_close
}

inside() {
  nsenter --net="$(space 1)" "$@"
}

server_start() {
  nsenter --net="$(space 1)" knotd -c "$T/knot.conf" >>"$T/log" 2>&1 3>&- &
  SERVER=$!
  tgt_wait 30 has TXT '"stays"'
}

server_stop() {
  [ -n "${SERVER-}" ] || return 0
  kill -KILL "$SERVER"
  wait "$SERVER" 2>/dev/null || true
  SERVER=
}

# has TYPE DATA
has() {
  [ "$(inside dig -r +tcp +short -p 5300 @127.0.0.1 web.cluster.test "$1")" = "$2" ]
}

# agent MACHINE ACTION NAME=VALUE...
agent() {
  local given=(name=web.cluster.test "ip=10.9.0.5 10.9.$1.0/24" server=127.0.0.1 port=5300 "key_file=$T/key" "state_dir=$T/$1" "${@:3}")
  inside env "${given[@]/#/OCF_RESKEY_}" build/ocf/resource.d/quorumd/dns "$2"
}

@test "the name leads to the machine that started last, and a stop removes no other address" {
  run -7 agent 1 monitor
  agent 1 start
  agent 1 monitor
  agent 1 start ip=fd09:1::/64
  agent 2 start
  run -1 agent 1 monitor
  [[ $output == *'127.0.0.1 has 10.9.2.5 for web.cluster.test, not 10.9.1.5' ]]
  agent 1 stop
  run -7 agent 1 monitor
  has A 10.9.2.5
  inside ip address delete 10.9.2.5/32 dev lo
  run -1 agent 2 monitor
  agent 2 stop
  agent 2 stop
  has A ''
  has AAAA fd09:1::5
  has TXT '"stays"'
}

@test "a stop that the server does not prove has failed" {
  agent 1 start
  run -1 agent 1 stop "key_file=$T/reader"
  [[ $output == *'still has 10.9.1.5 for web.cluster.test: update failed'* ]]
  run -1 agent 1 stop "key_file=$T/wrong"
  [[ $output == *'does not know the key'* ]]
  server_stop
  run -1 agent 1 stop
  run -1 agent 1 monitor
  # Who has entered nothing has nothing to prove, nor has who is told to leave the record.
  run -1 agent 2 start
  run -7 agent 2 monitor
  agent 1 stop keep=true
  run -7 agent 1 monitor
}

@test "a server that is not required only gets a warning, and the name at a later check" {
  local both=(required=false 'server=127.0.0.2 127.0.0.1')
  run -0 agent 1 start "${both[@]}"
  [[ $output == *'WARNING: 127.0.0.2 cannot be asked for web.cluster.test'* ]]
  [[ $output == *'127.0.0.1 has 10.9.1.5 for web.cluster.test'* ]]
  server_stop
  agent 2 start "${both[@]}"
  agent 2 monitor "${both[@]}" CRM_meta_interval=5000
  server_start
  agent 2 monitor "${both[@]}" CRM_meta_interval=5000
  has A 10.9.2.5
  # a probe finds what was left, and changes nothing
  agent 1 monitor "${both[@]}"
  agent 1 stop "${both[@]}"
  has A 10.9.2.5
  server_stop
  agent 2 stop "${both[@]}"
  run -7 agent 2 monitor "${both[@]}"
}

@test "of several servers that are required each has to answer" {
  run -1 agent 1 start 'server=127.0.0.1 127.0.0.2'
  has A 10.9.1.5
  agent 1 stop 'server=127.0.0.1 127.0.0.2'
  has A ''
  run -7 agent 1 monitor 'server=127.0.0.1 127.0.0.2'
}

@test "what is wrong is named, and nothing is entered" {
  agent 1 meta-data | xmllint --noout --nonet --dtdvalid /usr/share/resource-agents/ra-api-1.dtd -
  agent 1 validate-all
  for wrong in $'name=web.cluster.test\nsend' server= ttl=1m 'ip=10.9.1.5 fd09:1::5' keep=perhaps required=some "server=a -b"; do
    run -6 agent 1 start "$wrong"
    [[ $output == "ocf-exit-reason:${wrong%%=*}: "* ]]
  done
  run -5 agent 3 start
  run -1 agent 1 start name=web.other.test
  run -1 agent 1 start "key_file=$T/reader"
  [[ $output == *'has no address for web.cluster.test, not 10.9.1.5: update failed'* ]]
  agent 1 stop "key_file=$T/reader"
  chmod 640 "$T/key"
  run -5 agent 1 start
  has A ''
}

@test "a standby asks the servers that are required" {
  QUORUMD_STANDBY=1 agent 1 validate-all
  has A ''
  server_stop
  agent 1 validate-all
  QUORUMD_STANDBY=1 agent 1 validate-all required=false
  QUORUMD_STANDBY=1 run -1 agent 1 validate-all
  [[ $output == 'ocf-exit-reason:127.0.0.1 cannot be asked for web.cluster.test'* ]]
}
