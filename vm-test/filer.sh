# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# A file server from the templates. node1 and node2 have systemd and the product's unit; node3 is no node, but the client.
# Of the templates, the disks' names and the subnet are changed, and node1 is preferred. Sourced by cases, which share an image.
# shellcheck source=vm-test/server.sh
. "$VM_HERE/server.sh"
# shellcheck source=vm-test/pacemaker.sh
. "$VM_HERE/pacemaker.sh"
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

# write_configuration TEMPLATE...
write_configuration() {
  local name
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
$(for name; do template "$name"; done | sed '/^groups:$/d; s/^  [a-z]*:$/&\n    preferred_owners: node1/')
END
  { preparation nfs nfs && preparation share files; } >"$root/root/once"
  template nfs | sed -n '/^# Once/q; s/^#   //p' >"$root/root/every"
}

# prepare TEMPLATE...
prepare() {
  image_prepare
  servers_install
  servers_with_systemd
  sed 's|@SBINDIR@|/usr/local/sbin|' "$VM_TREE/tools/dist/quorumd.service.in" >"$root/etc/systemd/system/quorumd.service"
  write_configuration "$@"
  mkdir -p "$VM_RUN/store"
  truncate -s 100M "$VM_RUN"/store/lun{2,3}
  image_file "$VM_RUN/store" 512 "$VM_RUN/target.a.store.disk"
}

# Without the services that the packages have enabled.
boot_node() { server_start "$1" systemd=yes net.ifnames=0 systemd.unit=basic.target systemd.wants=vm-shell.service; }

boot() {
  local name
  target_start state=sync
  for name in "${nodes[@]}"; do boot_node "$name"; done
  server_start node3
  target_ready 200 >/dev/null
  for name in "${nodes[@]}" node3; do guest_ready "$name" 400; done
}

# The bus first, as at a whole boot: it drops a systemd that is too busy to finish its login.
set_up_node() {
  guest_exec "$1" "systemctl start dbus" && server_disks "$1" && wait_until 60 guest_exec "$1" "test -e ${disk[share]}" &&
    guest_exec "$1" "date -s @$EPOCHREALTIME && sed -i s/NODE/$1/ /etc/quorumd/quorumd.yaml && mkdir /srv/files && bash -e /root/every"
}

# on_both FUNCTION: side by side
on_both() {
  local first
  "$1" node1 &
  first=$!
  "$1" node2 && wait $first
}

start_node() { guest_exec "$1" "quorumctl cluster create /etc/quorumd/quorumd.yaml && systemctl start quorumd"; }

# mount_export OWNER: with the template's command
mount_export() {
  guest_exec "$1" "chown nobody /srv/nfs/data" && guest_exec node3 "$(template nfs | sed -n 's/^# A client: //p')"
}
