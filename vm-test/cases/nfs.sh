# shellcheck shell=bash
# an NFS client with a lock writes through ROUNDS power cuts (1) of the template's server, under quorumd and under Pacemaker; MANAGERS= one
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/filer.sh
. "$VM_HERE/filer.sh"
# shellcheck source=vm-test/beats.sh
. "$VM_HERE/beats.sh"
bound_s=20

quorumd_join() { start_node "$1"; }
quorumd_begin() { :; }
quorumd_is_calm() { guest_exec node1 "quorumctl status" && guest_exec node2 "quorumctl status"; }
quorumd_steps() { guest_exec "$1" "quorumctl history | cat" | awk -v RS= '{ last = $0 } END { print last }'; }

# Pacemaker 2.1.5 cannot start the unit here: it takes a job that waits for other units for a failure.
pcmk_group() {
  pcmk_resource files ocf:heartbeat:Filesystem "device=${disk[nfs]}" directory=/srv/nfs fstype=ext4
  pcmk_resource server ocf:heartbeat:nfsserver nfsv4_only=true
  pcmk_resource export ocf:heartbeat:exportfs directory=/srv/nfs/data clientspec=10.77.0.0/24 options=rw,sync fsid=12
  pcmk_resource address ocf:heartbeat:IPaddr2 ip=10.77.0.12 cidr_netmask=24
}

pacemaker_join() { pcmk_warm_up "$1" && guest_exec "$1" "systemctl start corosync pacemaker"; }
pacemaker_begin() { wait_until 240 pcmk_has_both && guest_exec node1 "cibadmin --replace -o configuration -x /etc/payroll.xml"; }
pacemaker_is_calm() { pcmk_is_quiet; }
pacemaker_steps() { guest_exec "$1" "grep -hE 'is now lost|Result of start' /var/log/pacemaker/pacemaker.log | tail -n 6" | sed 's/ node. .*notice://; s/ |.*//'; }

find_owner() {
  for owner in "${nodes[@]}"; do ! guest_exec "$owner" "ip address | grep -F 10.77.0.12/" || return 0; done
  false
}

# shellcheck disable=SC2016 # the guest's shell expands it
has_lock() { guest_exec "$1" 'grep "POSIX.*WRITE.*:$(stat -c %i /srv/nfs/data/lines) " /proc/locks'; }
has_all_lines() { guest_exec "$1" "awk '\$1 != NR { exit 1 } END { if (NR < $2) exit 1 }' /srv/nfs/data/lines"; }

begin() {
  boot
  need "the nodes have the disk, and what the template asks for" on_both set_up_node
  need "the disk is prepared" guest_exec node1 "bash -e /root/once && quorumctl disk format --config /etc/quorumd/quorumd.yaml"
  need "$manager starts" on_both "${manager}_join"
  need "it has the configuration" "${manager}_begin"
  need "the server runs" wait_until 300 find_owner
  need "the client mounts the export" mount_export "$owner"
  began=$EPOCHREALTIME
  guest_exec node3 "(/root/locked-writer /mnt/lines >/dev/console 2>&1 &)"
  need "it has a lock, and writes" wait_until 120 beats_since writer "$began"
}

mend() {
  boot_node "$dead"
  guest_ready "$dead" 400
  need "$dead is back" set_up_node "$dead"
  need "it joins" "${manager}_join" "$dead"
}

cut_power() {
  local cut took
  need "$manager has both nodes, and nothing to do" wait_until 300 "${manager}_is_calm"
  need "one of them serves" find_owner
  dead=$owner owner=node$((3 - ${owner#node})) cut=$EPOCHREALTIME
  guest_power_cut "$dead"
  need "$dead has lost power, and the client goes on" wait_until 240 beats_since writer "$cut"
  took=$(beats_gap writer "$cut")
  "${manager}_steps" "$owner" | sed 's/^/#   /'
  note "$manager: the next write after $took s"
  [ "$manager" != quorumd ] || times+=("$took")
  check "the grace period has ended" guest_exec "$owner" "grep Y /proc/fs/nfsd/v4_end_grace"
  check "$owner has its lock" has_lock "$owner"
  check "and every line that was acknowledged" has_all_lines "$owner" "$(beats_count writer "$began")"
}

prepare nfs
pcmk_install
install "$VM_HERE/locked-writer" "$root/root/"
cp --sparse=always "$VM_RUN"/{target.a.store.disk,blank}
beats_record
times=()
for manager in ${MANAGERS:-quorumd pacemaker}; do
  begin
  for ((round = 0; round < ${ROUNDS:-1}; round++)); do
    [ $round = 0 ] || mend
    cut_power
  done
  for name in "${!guest_pid[@]}"; do guest_power_cut "$name"; done
  rm "$VM_RUN"/target.*.disk
  cp --sparse=always "$VM_RUN"/{blank,target.a.store.disk}
done
for took in "${times[@]}"; do check "with quorumd the client has waited $took s, at most $bound_s" at_most "$took" $bound_s; done
