# shellcheck shell=bash
# a command that locks and writes a file on NFS, and a podman container behind a shell: their node loses only the cluster's network
# SPDX-License-Identifier: Apache-2.0
# node1 and node2 have systemd and the product's unit, and no watchdog. node3 is the third vote, and serves NFS on the other network.
# shellcheck source=vm-test/server.sh
. "$VM_HERE/server.sh"
# shellcheck source=vm-test/beats.sh
. "$VM_HERE/beats.sh"
# shellcheck disable=SC2034  # for guest_exec
GUEST_EXEC_SECONDS=120
IMAGE_PACKAGES+=$IMAGE_SERVICES
VM_MODS_node+=" nfsd nfsv4 overlay"
root=$VM_RUN/overlay/install
TAKEOVER_S=10

# need TEXT COMMAND...: without it the rest has no meaning
need() {
  local name
  check "$@"
  [ "$VM_FAILED" = 0 ] && return
  for name in node1 node2; do guest_exec "$name" "journalctl -n 40 -o cat | cat" | sed "s/^/# $name: /"; done
  die "$1"
}

write_services() {
  install -D -t "$root/usr/local/bin" "$VM_HERE/beat"
  install /dev/stdin "$root/usr/local/bin/writer" <<'END'
#!/bin/bash
exec 9>>/mnt/lock
flock 9
exec 3<> <(:)
# NFS writes a file out whenever a descriptor of it is closed: the loop has no redirection inside, and starts no process.
while :; do echo "$HOSTNAME"; read -rt 0.2 -u 3; done >/mnt/data &
exec /usr/local/bin/beat writer
END
  mkdir -p "$root/srv/container/usr"
  ln -s -t "$root/srv/container" usr/{bin,lib,lib64}
}

write_configuration() {
  mkdir -p "$root/etc/quorumd"
  "$VM_TREE/build/quorumctl" keygen "$root/etc/quorumd/exposed.key" >/dev/null
  cat >"$root/etc/quorumd/quorumd.yaml" <<END
cluster: exposed
node: NODE
key_file: /etc/quorumd/exposed.key
nodes:
$(for n in 1 2 3; do echo "  node$n: {id: $n, addresses: [10.77.1.$n]}"; done)
groups:
  writer: {owners: [node1, node2], preferred_owners: node1, command: /usr/local/bin/writer}
  container:
    owners: [node1, node2]
    preferred_owners: node1
    command: [/bin/sh, -c, 'podman run --rm --network=host --uts=host -v /usr:/usr:ro --rootfs /srv/container /usr/local/bin/beat container; exit']
END
}

boot() {
  local name
  image_prepare
  servers_install
  servers_with_systemd
  sed 's|@SBINDIR@|/usr/local/sbin|' "$VM_TREE/tools/dist/quorumd.service.in" >"$root/etc/systemd/system/quorumd.service"
  write_services
  write_configuration
  for name in node1 node2; do server_start "$name" systemd=yes net.ifnames=0 systemd.unit=basic.target systemd.wants=vm-shell.service; done
  server_start node3
  for name in node1 node2 node3; do guest_ready "$name" 400; done
}

create() { guest_exec "$1" "date -s @$EPOCHREALTIME && sed -i s/NODE/$1/ /etc/quorumd/quorumd.yaml && quorumctl cluster create"; }
serve_nfs() {
  guest_exec node3 "mkdir /srv/share && mount -t nfsd nfsd /proc/fs/nfsd && exportfs -o rw,no_root_squash,no_subtree_check,fsid=0 \
    10.77.0.0/24:/srv/share && rpc.mountd -N 3 && rpc.nfsd -N 3 --grace-time 10"
}
# first_beat SERVICE NODE: its time
first_beat() { awk -v name="$1" -v node="$2" '$2 == name && $3 == node { print $1; found = 1; exit } END { exit !found }' "$VM_RUN/beats"; }
both_beat_on() { first_beat writer "$1" && first_beat container "$1"; }
has_said() { guest_exec "$1" "journalctl -o cat -u quorumd | grep -E -- '$2'"; }
# started_at SERVICE NODE: by the guest's clock, which is this machine's
started_at() { guest_exec "$2" "journalctl -o short-unix -u quorumd | grep -m 1 'group $1: started here'" | cut -d' ' -f1; }
seconds_between() { awk -v from="$1" -v to="$2" 'BEGIN { print to - from }' | round_up; }
is_in_time() { awk -v s="$1" -v most=$TAKEOVER_S 'BEGIN { exit !(s > 0 && s <= most) }'; }
# The server is asked last: a line that is written between the two questions must not count.
has_unwritten_data() {
  local written
  written=$(guest_exec node1 "awk '/^pos:/ { print \$2 }' /proc/\$(pgrep -ox writer)/fdinfo/1") &&
    [ "$(guest_exec node3 "stat -c %s /srv/share/data")" -lt "$written" ]
}

boot
beats_record
need "node3 serves NFS" serve_nfs
for name in node1 node2; do
  need "$name mounts it" guest_exec $name "mount -t nfs4 10.77.0.3:/ /mnt"
  # Dirty pages stay in memory as long as this case takes.
  need "$name is set up" guest_exec $name "sysctl -w vm.dirty_writeback_centisecs=0 && systemctl start dbus"
done
for name in node1 node2 node3; do need "$name has its store" create $name; done
for name in node1 node2; do need "quorumd starts on $name" guest_exec $name "systemctl start quorumd"; done
guest_exec node3 "quorumd >/tmp/quorumd.log 2>&1 &" >/dev/null
need "both run on node1" wait_until 200 both_beat_on node1
need "node2 says that all is well" wait_until 100 guest_exec node2 "quorumctl status"
check "the container is outside of quorumd's cgroups" guest_exec node1 "grep libpod /proc/\$(pgrep -n -f '^/bin/bash .*beat container')/cgroup"
check "the writer has its lock" says 1 "" guest_exec node2 "flock -n /mnt/lock true"
check "and data that the server has not" wait_until 10 has_unwritten_data

cut=$EPOCHREALTIME
link_cut node1 1
need "node1 loses the cluster's network: both run on node2" wait_until 120 both_beat_on node2
for name in writer container; do
  took=$(seconds_between "$cut" "$(started_at $name node2)")
  check "$name is started after $took s, and runs after $(seconds_between "$cut" "$(first_beat $name node2)") s" is_in_time "$took"
done
check "no process of them is left on node1" says 1 "" guest_exec node1 "pgrep -l 'beat|writer|conmon'"
check "no stop was late" says 1 "" has_said node1 'NOT RESET'
need "both write all that they have" eval 'guest_exec node2 "sync" && guest_exec node1 "sync"'
check "the file has node2's lines, and none of node1" test "$(guest_exec node3 "sort -u /srv/share/data")" = node2
link_join node1 1
need "node1 comes back" wait_until 100 guest_exec node1 "quorumctl status"
check "never on two nodes" /usr/bin/python3 "$VM_HERE/beats.py" judge "$VM_RUN/beats"
note "the copies: $(cat "$VM_RUN/check.out")"
