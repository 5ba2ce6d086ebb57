#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Roles, metrics, proposals and firewall rules, between two bare machines with three networks: e0 has the default gateway.
# The kernel's files about iSCSI sessions, disks and IPVS are stand-ins.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load spaces
  load machines
  T=$BATS_TEST_TMPDIR
  unshare --net --mount true 2>/dev/null || skip "no namespaces can be made here"
  machines_open 1 2
  printf "link add name e%d type veth peer name e%d netns ${SPACES[2]}\n" 1 1 2 2 | on 1 ip -batch -
  local n
  for n in 1 2; do
    on "$n" ip -batch - <<IP
link set e1 up
link set e2 up
addr add 10.2.0.$n/24 dev e1
addr add 10.3.0.$n/24 dev e2
route add default via 10.1.0.254
IP
  done
  for n in 1 2; do tgt_wait 10 all_up "$n"; done
}

teardown() {
  if [ -z "${BATS_TEST_COMPLETED:-}" ]; then tail -n 20 "$T"/m*/log || true; fi
  machines_close
}

all_up() {
  [ "$(on "$1" ip -o link | grep -c 'state UP')" = 3 ]
}

NODES='nodes:
  alpha: {id: 1, addresses: [10.1.0.1, 10.2.0.1]}
  beta: {id: 2, addresses: [10.1.0.2, 10.2.0.2]}'

# Both machines get what is on standard input, and a key.
configure() {
  local rest n
  rest=$(cat)
  mkdir -p "$T"/m{1,2}/etc/quorumd
  [ -e "$T/key" ] || build/quorumctl keygen "$T/key" >/dev/null
  for n in 1 2; do
    cp -p "$T/key" "$T/m$n/etc/quorumd/key"
    printf 'cluster: demo\nnode: %d\nkey_file: /etc/quorumd/key\n%s\n' "$n" "$rest" >"$T/m$n/etc/quorumd/quorumd.yaml"
  done
}

# session N PORTAL: the kernel of machine N seems to be logged in there
session() {
  on "$1" sh -ec "mount -n -t tmpfs none /sys/class; mkdir -p /sys/class/iscsi_connection/connection1:0
    echo $2 >/sys/class/iscsi_connection/connection1:0/persistent_address"
}

# picks ADDRESS ARGUMENT...
picks() {
  [ "$(on 1 quorumctl network pick "${@:2}")" = "$1" ]
}

voters() {
  [ "$(on "$1" quorumctl node list | grep -c ' up ')" = 2 ] && on "$1" quorumctl why >/dev/null
}

# TCP connections between the nodes on that interface of alpha
connections() {
  on 1 nft -j list counter inet count "$1" | gojq '.nftables[1].counter.packets'
}

@test "behind its printed rules a cluster runs, and its transfers and picks follow the metrics" {
  configure <<YAML
$NODES
heartbeat: {same_subnet_delay: 100ms}
times: {renew: 500ms}
api: {user: nobody, port: 9010}
YAML
  for n in 1 2; do
    on "$n" quorumctl firewall print >"$T/rules"
    on "$n" nft -c -f - <"$T/rules"
    on "$n" nft -f - <<<'table inet filter { chain input { type filter hook input priority 0; policy drop; ct state established accept; }; }'
    on "$n" nft -f - <"$T/rules"
    on "$n" quorumctl cluster create /etc/quorumd/quorumd.yaml
    become "$n" quorumd >>"$T/m$n/log" 2>&1 3>&- &
  done
  for n in 1 2; do tgt_wait 30 voters "$n"; done
  tgt_wait 30 on 2 curl -sf --noproxy '*' -m 5 -o /dev/null http://10.3.0.1:9010/metrics
  on 2 ip addr add 10.1.0.66/24 dev e0 # no node's
  run -28 on 2 curl -s --noproxy '*' --connect-timeout 0.3 --interface 10.1.0.66 http://10.1.0.1:3343/

  tgt_wait 10 picks 10.2.0.2 bulk beta
  tgt_wait 10 picks 10.1.0.1 secondary
  on 1 nft -f - <<'NFT'
table inet count {
  counter e0 {}
  counter e1 {}
  chain in { type filter hook input priority -1; tcp flags & syn == syn counter name iifname map { "e0": "e0", "e1": "e1" }; }
}
NFT
  run -0 on 1 quorumctl network set e0 metric=800 --yes
  [[ $output == *'networks.e0: none -> {subnet: "10.1.0.0/24", metric: 800}'* ]]
  [ "$(connections e0)" = 0 ]
  [ "$(connections e1)" -gt 0 ]
  for n in 1 2; do tgt_wait 10 on "$n" sh -c 'quorumctl network pick bulk | grep -q ^10.1.0'; done
  on 1 nft reset counters >/dev/null
  on 2 quorumctl network set san subnet=10.3.0.0/24 role=storage --yes
  [ "$(connections e0)" -gt 0 ]
  [ "$(connections e1)" = 0 ]
  run -0 on 2 quorumctl network list
  [[ $output == *"0   e0 "*" both     metric 800 "*"-   san "*" storage "*"10.3.0.2/24 on e2"* ]]

  run -78 on 1 quorumctl network set e1 role=none --yes
  [[ $output == *"node alpha has 10.2.0.1 there"* ]]
  run -66 on 1 quorumctl network set e9 metric=1 --yes
  run -64 on 1 quorumctl network set e1 metric=low --yes
  run -66 on 1 quorumctl network pick bulk gamma

  on 2 ip link set e0 down
  tgt_wait 10 picks 10.2.0.2 bulk beta
  picks 10.2.0.2 secondary beta
  on 1 quorumctl network forget e0 --yes
  on 1 quorumctl network forget san --yes
  run -0 on 1 quorumctl config show
  [[ $output != *networks* ]]
  on 2 ip link set e1 down
  tgt_wait 10 on 1 sh -c 'quorumctl network pick bulk beta; [ $? = 1 ]'
}

@test "firewall rules in the words of each, for either family and node" {
  configure <<'YAML'
nodes: {a: {id: 1, addresses: ["fe80::1%e0"]}, b: {id: 2, addresses: ["fe80::2%x"]}, c: {id: 3, addresses: ["fe80::3%x"]}}
heartbeat: {port: 4000}
api: {port: 9010, address: 10.1.0.1}
YAML
  run -0 on 1 quorumctl firewall print --chain 'inet own in'
  on 1 nft -c -f - <<<"$output"
  [[ $output == *"inet own quorumd ip6 saddr { fe80::2, fe80::3 } ip6 daddr fe80::1 udp dport 4000 accept"* ]]
  [[ $output == *"quorumd ip daddr 10.1.0.1 tcp dport 9010 accept"*"insert rule inet own in jump quorumd" ]]
  run -0 on 1 quorumctl firewall print firewalld
  [ "$(xmllint --xpath 'count(/policy/rule[@family="ipv6"][source/@address="fe80::3"]/accept)' - <<<"$output")" = 3 ]
  run -0 on 1 quorumctl firewall print ufw --for b
  [[ $output == *"ufw allow proto tcp from fe80::1 to fe80::2 port 4001 "* && $output != *9010* ]]
  on 1 quorumctl firewall print --json | gojq -e 'map(.port) == [4000, 4000, 4001, 9010] and .[3].from == null'
  run -64 on 1 quorumctl firewall print pf
  run -64 on 1 quorumctl firewall print --chain 'inet filter input; flush ruleset'
  run -66 on 1 quorumctl firewall print --for d
}

propose() {
  local n
  for n in 1 2; do on "$n" quorumctl network list --json >"$T/list$n"; done
  run "$@" build/quorumctl network propose "alpha=$T/list1" "beta=$T/list2"
}

@test "addresses are proposed: of the subnets that all share, IPv6 unless that costs the second network" {
  session 2 10.3.0.9
  for n in 1 2; do on "$n" ip -batch - <<<"addr add fd00:1::$n/64 dev e0 nodad"$'\n'"addr add 172.17.0.1/16 dev e2"; done
  on 1 ip addr add fd00:2::1/64 dev e1 nodad
  propose -0
  [[ $output == *"Without fd00:2::/64: beta is not in it"*"# IPv4: IPv6 would give only one network"* ]]
  [[ $output == *'beta: {id: 2, addresses: ["10.1.0.2", "10.2.0.2"]}'* ]]
  on 2 ip addr add fd00:2::2/64 dev e1 nodad
  propose -0
  [ "$output" = "$(sed -n '/^# Without 172/,/^  e2:/p' docs/how-to/networks.md)" ]
  configure <<<"$output"
  on 2 quorumd --check
  echo '[{"address": "10.1.0.2", "prefix_bits": 99}]' >"$T/list2"
  run -78 build/quorumctl network propose "alpha=$T/list1" "beta=$T/list2"
  gojq -n '[24, 16 | {address: "10.1.0.2", prefix_bits: ., interface: "e\(.)", role: "cluster", up: true}]' >"$T/list2"
  run -78 build/quorumctl network propose "beta=$T/list2"
  [[ $output == *"10.1.0.2 is that of beta"*"the proposal is not valid"* ]]
  run -1 build/quorumctl network propose "alpha=$T/list1" "beta=$T/list1"
  run -64 build/quorumctl network propose "$T/list1"
}

# Lines "VERDICT|THING|TEXT" of these categories on machine 1, in $FOUND.
findings() {
  FOUND=$(on 1 quorumctl validate --json "$@" | gojq -r '.categories[].findings[] | [.verdict, .thing, .text] | join("|")')
  echo "$FOUND"
}

found() {
  grep -q "^$1" <<<"$FOUND"
}

@test "validate names what shares a network with iSCSI, with heavy traffic, or an address with a balancer" {
  configure <<YAML
$NODES
networks: {backup: {subnet: 10.3.0.0/24, carries: backup}}
groups:
  web: {type: "ocf:quorumd:address", parameters: {ip: 10.1.0.7}}
  mail: {type: "ocf:quorumd:address", parameters: {ip: "fd00:1::7"}}
  inner: {type: "ocf:quorumd:address", parameters: {ip: 10.2.0.7}}
YAML
  findings networks addresses
  [ "$(grep '^warning' <<<"$FOUND")" = "warning|groups.inner|its address is in e1, which has no default gateway and so the role cluster" ]
  session 1 10.3.0.9
  findings networks
  found 'note|backup|10.3.0.1/24, role storage, metric 1100, iSCSI'
  found 'warning|e2|heavy uses share it: iSCSI, backup'
  session 1 10.2.0.9
  findings networks
  found 'warning|network 1|iSCSI to 10.2.0.9 goes over e1, too'
  found 'warning|e1|heavy uses share it: network pick bulk, iSCSI'

  mkdir -p "$T/m1/etc/keepalived/more"
  printf 'include more/*.conf\nvirtual_server 10.1.0.80 80 {\n real_server 10.1.0.7 80 {}\n}\n# virtual_server 10.1.0.7 80\n' \
    >"$T/m1/etc/keepalived/keepalived.conf"
  findings addresses
  found "passed|keepalived|none of its addresses (1) is the cluster's"
  printf 'vrrp_instance a {\n unicast_peer { 10.1.0.2 }\n virtual_ipaddress {\n  10.1.0.7/24 dev e0\n  10.2.0.2\n }\n}\ninclude /etc/keepalived/keepalived.conf\n' \
    >"$T/m1/etc/keepalived/more/a.conf"
  printf 'TCP  0A020007:0050 rr\n  -> 0A010007:0050 Route 1 0 0\nTCP  [fd00:0001:0000:0000:0000:0000:0000:0007]:0019 rr\n' >"$T/ip_vs"
  on 1 sh -ec "mount -n -t tmpfs none /proc; mkdir /proc/net; cp $T/ip_vs /proc/net"
  findings addresses
  found 'warning|groups.web|keepalived moves 10.1.0.7, too (/etc/keepalived/more/a.conf:4)'
  found 'warning|beta|keepalived moves its address 10.2.0.2'
  found 'warning|groups.inner|IPVS balances 10.2.0.7'
  found 'warning|groups.mail|IPVS balances fd00:1::7'
  [ "$(grep -c '^warning' <<<"$FOUND")" = 4 ]
}

# portals HOST...: nobody listens there
portals() {
  configure <<<"$NODES"$'\n'"quorum_disk: {paths: [$(printf 'iscsi://%s/iqn.2003-01.org.example:d/0, ' "$@")]}"
  findings storage
}

@test "validate counts the paths to each disk, and says which fail together" {
  portals 10.3.0.2
  found 'warning|quorum disk|1 path, to 10.3.0.2 only'
  found 'note|RAID|'
  on 2 ip addr add 10.3.0.3/24 dev e2
  portals 10.3.0.2 10.3.0.3
  found 'warning|quorum disk|2 paths, all over e2'
  portals 10.3.0.2 10.2.0.2
  found 'passed|quorum disk|2 paths, to several portals over several adapters'

  configure <<<"$NODES"$'\ngroups: {db: {type: "ocf:quorumd:disk", parameters: {wwid: "naa.61, naa.62 ,naa.63,naa.64, naa.65"}}}'
  on 1 sh -e <<'SH'
mount -n -t tmpfs none /sys/block
cd /sys/block
for path in a1 b2 c2 d3 e3 f4 g4; do
  mkdir -p "sd${path%?}/device"
  echo "naa.6${path#?}" >"sd${path%?}/device/wwid"
  echo running >"sd${path%?}/device/state"
done
echo transport-offline >sdg/device/state
mkdir -p sdd/holders/dm-0 dm-0/dm
echo mpath-3 >dm-0/dm/uuid
SH
  findings storage
  found 'warning|groups.db|naa.61: 1 path, 1 running'
  found 'warning|groups.db|naa.62: 2 paths, 2 running, no multipath'
  found 'passed|groups.db|naa.63: 2 paths, 2 running, multipath dm-0'
  found 'warning|groups.db|naa.64: 2 paths, 1 running'
  found 'not looked at|groups.db|its paths: naa.65 is not here'
}
