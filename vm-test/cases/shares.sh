# shellcheck shell=bash
# the templates for NFS and Samba serve a client through a move and a power cut; the nodes' only network is a bond that loses a port
# SPDX-License-Identifier: Apache-2.0
# The client is also the name server.
# shellcheck source=vm-test/filer.sh
. "$VM_HERE/filer.sh"

write_name_server() {
  local secret
  secret=$(head -c 32 /dev/urandom | base64)
  (umask 077 && echo "key \"files\" { algorithm hmac-sha256; secret \"$secret\"; };" >"$root/etc/quorumd/dns.key")
  printf '%s\n' '@ 60 SOA ns root 1 60 60 60 5' '@ 60 NS ns' 'ns 60 A 10.77.0.53' >"$root/root/example.com.zone"
  printf '%s\n' server: '  rundir: /root' '  listen: 10.77.0.53@53' database: '  storage: /root' \
    key: '  - id: files' '    algorithm: hmac-sha256' "    secret: $secret" \
    acl: '  - id: writes' '    key: files' '    action: update' \
    zone: '  - domain: example.com' '    storage: /root' '    acl: writes' >"$root/root/knot.conf"
}

# Both adapters are on one switch.
bond() {
  in_ns ip link set "$1-1" master br0
  guest_exec "$1" "modprobe bonding max_bonds=0 && printf '%s\n' 'link add bond0 type bond mode active-backup miimon 100' \
    'address flush eth'{0,1} 'link set eth'{0,1}' '{down,'master bond0'} 'address add 10.77.0.${1#node}/24 dev bond0' \
    'link set bond0 up' | ip -batch -"
}

# are_online ASKED OWNER
are_online() { [ "$(guest_exec "$1" "quorumctl group list | cat" | grep -cE "^(nfs|files) +online +$2")" = 2 ]; }
both_go_to() { guest_exec "$1" "quorumctl group move nfs $1 && quorumctl group move files $1" && are_online "$1" "$1"; }
has_nothing_left() { guest_exec "$1" "! grep -e /srv/ -e ' /var/lib/nfs ' /proc/mounts && ! pgrep -l 'smbd|^nfsd$'"; }

smb() { guest_exec node3 "cd /root && smbclient //files.example.com/data -U root%secret -c '$1' </dev/null"; }
# client_writes NAME OWNER: smbclient asks for no flush, so the owner makes that file durable; by NFS the client does it.
client_writes() {
  guest_exec node3 "head -c 256K /dev/urandom >/root/$1" && smb "put $1" && guest_exec "$2" "sync -f /srv/files" &&
    guest_exec node3 "dd if=/root/$1 of=/mnt/$1 conv=fsync"
}
# Past the client's cache, by the mount that it has had all the time.
nfs_has() { guest_exec node3 "dd if=/mnt/$1 iflag=direct bs=1M | cmp - /root/$1"; }
smb_has() { smb "get $1 $1.got" && guest_exec node3 "cmp /root/$1 /root/$1.got && rm /root/$1.got"; }

views() {
  local name
  for name in "${nodes[@]}"; do
    guest_exec "$name" "quorumctl status --json | cat" | gojq -ce '.view | [.epoch, .members, .views, .falls]' || return
  done
}
views_are_not() { [ "$(views)" != "$1" ]; }
views_stay() { ! wait_until "$1" views_are_not "$2"; }
port_is() { guest_exec "$1" "grep -x $2 /sys/class/net/bond0/bonding/active_slave"; }
validate_sees_bond() {
  guest_exec node1 "quorumctl validate | cat" | tee "$VM_RUN/validate"
  grep -q 'on bond0, .*redundant' "$VM_RUN/validate" && ! grep -E 'one network|the only one' "$VM_RUN/validate"
}

begin() {
  local name
  need "the nodes have a bond" on_both bond
  need "they have the disks, and what the templates ask for" on_both set_up_node
  need "the client serves names" guest_exec node3 "ip address add 10.77.0.53/24 dev eth0 && knotd -d -c /root/knot.conf &&
    rm -f /etc/resolv.conf && echo nameserver 10.77.0.53 >/etc/resolv.conf"
  need "the disks are prepared as the templates say" guest_exec node1 \
    "bash -e /root/once && quorumctl disk format --config /etc/quorumd/quorumd.yaml"
  for name in "${nodes[@]}"; do need "quorumd starts on $name" start_node "$name"; done
  need "both groups are online" wait_until 200 are_online node1 node1
}

serve() {
  need "Samba gets a user" guest_exec node1 "printf 'secret\nsecret\n' | smbpasswd -s -c /srv/files/samba/smb.conf -a root"
  need "the client mounts the export" mount_export node1
  need "it writes by NFS and by SMB" client_writes first node1
}

lose_a_port() {
  local before
  need "node2 says that all is well" wait_until 100 guest_exec node2 "quorumctl status"
  check "validate sees the bond, and does not warn of a single network" validate_sees_bond
  note "$(grep 'on bond0, .*redundant' "$VM_RUN/validate")"
  before=$(views) || die "no views"
  need "node1 sends by eth0" port_is node1 eth0
  guest_qmp node1 set_link '{"name": "n0", "up": false}' >/dev/null
  need "its cable is pulled: it sends by eth1" wait_until 20 port_is node1 eth1
  check "no view changes in 20 s" views_stay 20 "$before"
  check "both groups have stayed" are_online node2 node1
}

move() {
  need "both move to node2" both_go_to node2
  check "nothing of them is left on node1" has_nothing_left node1
  check "the client reads its file by NFS" nfs_has first
  check "and by SMB" smb_has first
  need "it writes another" client_writes second node2
}

cut_power() {
  guest_power_cut node2
  nodes=(node1)
  need "node2 has lost power: node1 takes both" wait_until 200 are_online node1 node1
  check "the client reads from node1 by NFS what node2 had acknowledged" nfs_has second
  check "and by SMB" smb_has second
  check "it writes again" client_writes third node1
}

prepare nfs share
write_name_server
boot
begin
serve
lose_a_port
move
cut_power
