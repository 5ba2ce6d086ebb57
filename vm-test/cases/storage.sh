# shellcheck shell=bash
# a group on two data disks, with a watchdog: its node loses both paths, and the other one takes both disks
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
second=${SERVER_DISK/f722/f723}
# shellcheck disable=SC2034  # for pg_begin
SERVER_PATHS=2 pg_model=disk_only pg_quorum_disk="device: ${SERVER_DISK/f722/f720}" pg_disks=$SERVER_DISK,$second
pg_boot=(watchdog=softdog)

has_paths() { server_has_paths "$1" 2 && server_has_paths "$1" 2 "$second"; }
keys() { guest_exec "$1" "sg_turs $2; sg_persist --in --read-keys $2" | grep -o '^ *0x[0-9a-f]*' | sort -u | xargs; }
has_one_key() { [[ $(keys "$1" "$SERVER_DISK") =~ ^0x[0-9a-f]+$ ]] && [ "$(keys "$1" "$second")" = "${BASH_REMATCH[0]}" ]; }
# Beside the file systems.
is_fenced() {
  local disk
  for disk in "$SERVER_DISK" "$second"; do
    guest_exec "$1" "dd if=/dev/zero of=$disk bs=1M seek=512 count=1 oflag=direct conv=nocreat 2>&1 | grep 'Invalid exchange'" || return
  done
}

mkdir "$VM_RUN/store"
truncate -s 513M "$VM_RUN/store/lun3"
mke2fs -q -t ext4 "$VM_RUN/store/lun3" 16M
pg_begin "      letters:
        type: ocf:quorumd:filesystem
        parameters: {device: $second, directory: /srv/letters, make_directory: \"true\"}
        needs: disk
        recover: behind_disk
watchdog: required"
for name in node1 node2; do need "$name has two paths to both data disks" 60 has_paths $name; done
pg_give_quorum_disk node1
check "both have one key" has_one_key node1
check "node2 can write to neither" is_fenced node2
check "node1 writes to the second one" guest_exec node1 "echo first >/srv/letters/one && sync /srv/letters/one /srv/letters"
before=$(keys node1 "$second")

note "node1 loses both paths"
guest_exec target "ip route add blackhole 10.77.0.1/32; ip route add blackhole 10.77.1.1/32"
cut=$EPOCHREALTIME
need "node2 takes over, and the client goes on" 120 pg_rows_since "$cut"
need "the group is online" 60 pg_runs_on node2
need "node1 has cleaned up" 90 pg_is_gone_from node1
check "it was not reset" pg_is_up node1
pg_phases node2 "$cut"
mapfile -t times < <(pg_phase_times node2 "$cut" | xargs -n 1)
note "${PG_PHASES[*]}: ${times[*]}"
# The only vote is lost, too, so a new membership comes first.
check "it begins after ${times[4]} s, at most 20" awk -v s="${times[4]}" 'BEGIN { exit !(s + 0 > 0 && s <= 20) }'
check "both data disks have one key" has_one_key node2
check "it is another one" [ "$(keys node2 "$second")" != "$before" ]
check "what was written to the second one is there" guest_exec node2 "grep first /srv/letters/one"
pg_end

note "all or none"
scratch=${SERVER_DISK/f722/f721}
check "the group is stopped" guest_exec node2 "quorumctl group stop payroll"
before=$(keys node2 "$SERVER_DISK")
guest_exec node2 "sg_turs $scratch; sg_persist --out --register-ignore --param-sark=0x1 $scratch" >/dev/null
check "a foreign key on the last disk of a list: a start is refused" guest_exec node2 \
  "! OCF_RESKEY_device=$SERVER_DISK,$scratch QUORUMD_CLUSTER=payroll QUORUMD_EPOCH=$((1 << 40)) \
    /usr/lib/ocf/resource.d/quorumd/disk start 2>/tmp/said && grep $scratch /tmp/said"
check "and the first disk is not touched" [ "$(keys node2 "$SERVER_DISK")" = "${before:-none}" ]
