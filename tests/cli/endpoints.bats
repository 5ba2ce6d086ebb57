#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# A change of the nodes' addresses or their port, on one network: each node has a network namespace of its own.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  load spaces
  unshare -n true 2>/dev/null || skip "no network namespace can be made here"
  T=$BATS_TEST_TMPDIR
  views_conf node_majority alpha beta
  space_open 1 2
  on 1 ip link add e0 type veth peer name e0 netns "${SPACES[2]}"
  for n in 1 2; do
    on $n sh -ec "ip link set lo up; ip addr add 10.1.0.$n/24 dev e0; ip link set e0 up"
    sed -i -E 's/\[127\.0\.0\.1([12]), [0-9.]*\]/[10.1.0.\1]/' "$T/n$n/conf.yaml"
    rm -rf "$T/n$n/state"/*
    "$CTL" cluster create "$T/n$n/conf.yaml"
    nsenter --net="$(space $n)" build/quorumd --config "$T/n$n/conf.yaml" >"$T/n$n/log" 2>&1 3>&- &
    eval "NODE_PID_$n=$!"
  done
  for n in 1 2; do tgt_wait 30 sees $n 2; done
  ctl 1 config show >"$T/body"
}

teardown() {
  [ -z "${HOLDER:-}" ] || kill "$HOLDER"
  cluster_stop
  space_close
}

on() {
  nsenter --net="$(space "$1")" "${@:2}"
}

# apply NODE SED-SCRIPT: the configuration in force, changed
apply() {
  ctl "$1" config show | sed "$2" >"$T/other"
  ctl "$1" config apply "$T/other" --yes
}

is_unchanged() {
  for n in 1 2; do ctl $n config show | cmp - "$T/body" || return; done
}

# hold NODE SOCK_DGRAM|SOCK_STREAM PORT: another program has that port
hold() {
  [ -z "${HOLDER:-}" ] || kill "$HOLDER"
  nsenter --net="$(space "$1")" python3 -c "
import signal, socket
s = socket.socket(type=socket.$2)
s.bind(('', $3))
s.type == socket.SOCK_DGRAM or s.listen()
open('$T/held.$2.$3', 'w')
signal.pause()" 3>&- &
  HOLDER=$!
  tgt_wait 10 test -e "$T/held.$2.$3"
}

@test "an address that its node does not have is refused, whoever leads and whoever is asked" {
  names=('' alpha beta)
  for asked in 1 2; do
    for n in 1 2; do
      run -1 apply $asked "s/10.1.0.$n]/10.1.0.$n$n]/"
      [[ $output == *"nodes.${names[n]}.addresses: 10.1.0.$n$n is on no interface of ${names[n]}"*"correct it, or"* ]]
    done
  done
  sed 's/10.1.0.2]/10.1.0.22]/' "$T/body" >"$T/other"
  run -0 posted 1 "$T/other"
  [[ $output == *'10.1.0.22 is on no interface of beta'* ]]
  run -1 apply 1 's/10.1.0.\([12]\)]/10.1.0.\1, 10.2.0.\1]/'
  on 2 sh -ec 'ip link add e1 type veth peer name e2; ip addr add 10.1.0.22/32 dev e1; ip link set e1 up'
  run -1 apply 1 's/10.1.0.2]/10.1.0.22]/'
  [[ $output == *'10.1.0.22 is on an interface of beta that is down'* ]]
  is_unchanged
}

@test "each node goes to an address that it has, and the cluster stays whole" {
  for n in 1 2; do
    on $n ip addr add 10.1.0.$n$n/24 dev e0
    run -0 apply 1 "s/10.1.0.$n]/10.1.0.$n$n]/"
    listens() { on "$n" ss -lunH | grep -q "10.1.0.$n$n:"; }
    tgt_wait 10 listens
    tgt_wait 10 apply 2 "1i# $n has moved" # it takes both votes
  done
  ctl 2 config rollback 1 --yes
  tgt_wait 10 apply 1 '1i# both are back'
}

@test "the leader moves to another address before its member could fetch the change from the old one" {
  on 1 ip addr add 10.1.0.11/24 dev e0
  ctl 1 quorum set --dynamic off --yes # a change of the votes would not pass the filter either
  tgt_wait 30 field_is 1 '.quorum | .votes_total == 2 and (.changing | not)' true
  # Small packets pass, so the nodes hear each other. The change is larger, and arrives only from the new address.
  on 2 nft 'add table ip f; add chain ip f i { type filter hook input priority 0; }
    add rule ip f i ip saddr 10.1.0.1 udp length > 210 counter drop'
  run -0 apply 1 's/10.1.0.1]/10.1.0.11]/'
  [[ $(on 2 nft list chain ip f i) =~ packets\ [1-9] ]]
  tgt_wait 10 apply 2 '1i# alpha has moved' # it takes both votes
}

@test "nodes that have gone back to their former addresses take the rollback, and the history names the change's author" {
  leads=$(leader 1)
  asked=$((3 - leads))
  on "$leads" ip addr add "10.7.0.$leads/24" dev e0 # the other node has no route there
  run apply $asked "s/10.1.0.$leads]/10.7.0.$leads]/"
  [[ $status = 0 || $output == *'it may have executed the order'* || $output == *'whether the change is in force'* ]]
  is_back() { [[ $(ctl "$leads" status) == *'the former ones are in use'* ]] && sees 1 2 && sees 2 2; }
  tgt_wait 60 is_back
  run -0 ctl $asked config history
  [[ $output == *'digest '*': config apply'* && $output != *'config apply: refused: '* ]]
  ctl "$leads" config rollback 1 --yes
  tgt_wait 10 is_unchanged
  tgt_wait 10 apply $asked '1i# both are back'
}

@test "a port that is taken on one node is refused; what is agreed already holds up no other change" {
  hold 2 SOCK_DGRAM 3400
  run -1 apply 1 's/port: .*/port: 3400/'
  [[ $output == *'heartbeat.port: beta cannot bind UDP port 3400 at 10.1.0.2: Address already in use'* ]]
  hold 1 SOCK_STREAM 3401
  run -1 apply 2 's/port: .*/port: 3401/'
  [[ $output == *'heartbeat.port: alpha cannot bind TCP port 3401 at 10.1.0.1'* ]]
  is_unchanged
  run -0 apply 1 's/port: .*/port: 3402/'
  [[ $output == *'nodes with different ports cannot communicate'* ]]
  for n in 1 2; do tgt_wait 10 grep -q 'heartbeat.port: changes at the next restart' "$T/n$n/log"; done
  hold 2 SOCK_DGRAM 3402
  ctl 1 node pause beta
  ctl 1 config rollback 1 --yes # to the port that they have bound themselves
}

@test "a node that is cut off names the address that it does not have" {
  for n in 1 2; do on $n ip addr del 10.1.0.$n/24 dev e0; done
  named() { { ctl 1 why; ctl 2 why; } | grep "This node's address 10.1.0.[12] is on no interface here"; }
  tgt_wait 30 named
}
