# shellcheck shell=bash
# a PostgreSQL on a shared disk moves when its machine stands still, which can write nothing more, and comes back clean
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"

# The old owner's own writes beside the file system, one after the other: how many have reached the disk
pg_writes_beside() {
  guest_exec node1 "for i in \$(seq 2000); do printf 'old %-507d\n' \$i; sleep 0.05; done |
    dd of=$SERVER_DISK bs=512 seek=$((512 * 2048)) iflag=fullblock oflag=direct conv=notrunc 2>/tmp/beside &" >/dev/null
}
pg_blocks_beside() {
  guest_exec node2 "dd if=$SERVER_DISK bs=1M skip=512 iflag=direct status=none | grep -ac ^old"
}
pg_has_quorumd() { guest_exec node1 "pgrep -x quorumd" >/dev/null; }
pg_has_none() { ! pg_has_quorumd; }
pg_comes_back() {
  pg_runs_on node1 && return
  guest_exec node1 "quorumctl group move payroll --to node1 --no-wait" >"$VM_RUN/move" 2>&1
  false
}

pg_begin ""
pg_all_are_back # for T after node2 has joined, node1 may have the only vote
pg_writes_beside
need "it writes to the disk, too" 30 eval '[ "$(pg_blocks_beside)" -gt 10 ]'
cut=$EPOCHREALTIME
guest_freeze node1
need "node1 stands still, and node2 takes the disk" 60 pg_said node2 "is ours"
before=$(pg_blocks_beside)
wait_until 20 eval '[ ${EPOCHREALTIME%.*} -gt $((${cut%.*} + 20)) ]'
guest_thaw node1
note "node1 goes on after $((${EPOCHREALTIME%.*} - ${cut%.*})) s"
need "node2 takes over, and the client goes on" 120 pg_rows_since "$cut"
pg_phases node2 "$cut"
need "node1 has stopped everything" 60 pg_is_gone_from node1
check "its writes were refused" guest_exec node1 "cat /tmp/beside; dmesg | grep -c 'reservation conflict'"
check "none of them has reached the disk" [ "$(pg_blocks_beside)" = "$before" ]

# It was too slow to stop in time, as everything is here. A real machine would be reset now; this one has no watchdog, and
# stays out of service until a person starts quorumd again.
guest_exec node1 "pkill -x quorumd"
need "quorumd ends on node1" 60 pg_has_none
pg_quorumd node1
need "node1 gets the database again" 150 pg_comes_back
check "after the disk's device was removed and found again" pg_said node1 "removed and found again"
need "the client goes on" 60 pg_rows_since "$EPOCHREALTIME"
pg_end
