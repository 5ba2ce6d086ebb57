# shellcheck shell=bash
# the templates for NFS and Samba serve a client through a move and a power cut; the nodes' only network is a bond that loses a port
# SPDX-License-Identifier: Apache-2.0
# node1 and node2 have systemd and the product's unit. node3 is no node: it is the client, and the name server.
# Of the templates, the disks' names and the subnet are changed, and node1 is preferred. The case has an image of its own.
# shellcheck source=vm-test/server.sh
. "$VM_HERE/server.sh"
# shellcheck disable=SC2034  # for guest_exec
GUEST_EXEC_SECONDS=240
IMAGE_PACKAGES+=,nfs-kernel-server,samba,smbclient,bind9-dnsutils,knot
VM_MODS_node+=" bonding nfsd nfsv4"
# shellcheck disable=SC2034  # for wait_until
VM_PAUSE=3
nodes=(node1 node2)
root=$VM_RUN/overlay/install
declare -A disk=([nfs]=$SERVER_DISK [share]=${SERVER_DISK/6f72$SERVER_LUN/6f723})

# need TEXT COMMAND...: without it the rest has no meaning
need() {
  local name
  check "$@"
  [ "$VM_FAILED" = 0 ] && return
  for name in "${nodes[@]}"; do guest_exec "$name" "journalctl -n 50 -o cat | cat" | sed "s/^/# $name: /"; done
  die "$1"
}

template() { sed "s|/dev/disk/by-id/wwn-0x[0-9a-f]*|${disk[$1]}|; s/10\.0\.0\./10.77.0./g" "$VM_TREE/tools/templates/$1.yaml"; }

# preparation TEMPLATE LABEL: what it says to do once
preparation() {
  echo "mkfs.ext4 -q -L $2 ${disk[$1]}; mount ${disk[$1]} /srv/$2"
  template "$1" | sed -n '/^# Once/,$s/^#   //p'
  echo "umount /srv/$2"
}

write_configuration() {
  mkdir -p "$root"/{etc/quorumd,root}
  "$VM_TREE/build/quorumctl" keygen "$root/etc/quorumd/filer.key" >/dev/null
  cat >"$root/etc/quorumd/quorumd.yaml" <<END
cluster: filer
node: NODE
key_file: /etc/quorumd/filer.key
nodes:
  node1: {id: 1, addresses: [10.77.0.1]}
  node2: {id: 2, addresses: [10.77.0.2]}
quorum_disk: {paths: ['iscsi://10.77.0.10/$TARGET_IQN/0'], initiator: 'iqn.2026-01.test:quorumd'}
groups:
$({ template nfs && template share; } | sed '/^groups:$/d; s/^  [a-z]*:$/&\n    preferred_owners: node1/')
END
  { preparation nfs nfs && preparation share files; } >"$root/root/once"
  template nfs | sed -n '/^# Once/q; s/^#   //p' >"$root/root/every"
}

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

prepare() {
  image_prepare
  servers_install
  servers_with_systemd
  sed 's|@SBINDIR@|/usr/local/sbin|' "$VM_TREE/tools/dist/quorumd.service.in" >"$root/etc/systemd/system/quorumd.service"
  write_configuration
  write_name_server
  mkdir "$VM_RUN/store"
  truncate -s 100M "$VM_RUN"/store/lun{2,3}
  image_file "$VM_RUN/store" 512 "$VM_RUN/target.a.store.disk"
}

# Without the services that the packages have enabled.
boot() {
  local name
  target_start state=sync
  for name in "${nodes[@]}"; do
    server_start "$name" systemd=yes net.ifnames=0 systemd.unit=basic.target systemd.wants=vm-shell.service
    in_ns ip link set "$name-1" master br0
  done
  server_start node3
  target_ready 200 >/dev/null
  for name in "${nodes[@]}" node3; do guest_ready "$name" 400; done
}

# Both adapters are on one switch.
bond() {
  guest_exec "$1" "modprobe bonding max_bonds=0 && printf '%s\n' 'link add bond0 type bond mode active-backup miimon 100' \
    'address flush eth'{0,1} 'link set eth'{0,1}' '{down,'master bond0'} 'address add 10.77.0.${1#node}/24 dev bond0' \
    'link set bond0 up' | ip -batch -"
}

set_up_node() {
  bond "$1" && server_disks "$1" && wait_until 60 guest_exec "$1" "test -e ${disk[share]}" &&
    guest_exec "$1" "date -s @$EPOCHREALTIME && sed -i s/NODE/$1/ /etc/quorumd/quorumd.yaml && mkdir /srv/files && bash -e /root/every"
}

set_up_nodes() {
  local first
  set_up_node node1 &
  first=$!
  set_up_node node2 && wait $first
}

start_node() { guest_exec "$1" "quorumctl cluster create /etc/quorumd/quorumd.yaml && systemctl start quorumd"; }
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
  need "the nodes have a bond, the disks, and what the templates ask for" set_up_nodes
  need "the client serves names" guest_exec node3 "ip address add 10.77.0.53/24 dev eth0 && knotd -d -c /root/knot.conf &&
    rm -f /etc/resolv.conf && echo nameserver 10.77.0.53 >/etc/resolv.conf"
  need "the disks are prepared as the templates say" guest_exec node1 \
    "bash -e /root/once && quorumctl disk format --config /etc/quorumd/quorumd.yaml"
  for name in "${nodes[@]}"; do need "quorumd starts on $name" start_node "$name"; done
  need "both groups are online" wait_until 200 are_online node1 node1
}

serve() {
  need "Samba gets a user" guest_exec node1 "printf 'secret\nsecret\n' | smbpasswd -s -c /srv/files/samba/smb.conf -a root"
  need "the client may write" guest_exec node1 "chown nobody /srv/nfs/data"
  need "the client mounts the export" guest_exec node3 "mount -t nfs4 10.77.0.12:/srv/nfs/data /mnt"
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
  local cut
  cut=$(now_ms)
  guest_power_cut node2
  nodes=(node1)
  need "node2 has lost power: node1 takes both" wait_until 200 are_online node1 node1
  check "the client reads from node1 by NFS what node2 had acknowledged" nfs_has second
  note "$(seconds_since "$cut") s after the cut"
  check "and by SMB" smb_has second
  check "it writes again" client_writes third node1
}

prepare
boot
begin
serve
lose_a_port
move
cut_power
