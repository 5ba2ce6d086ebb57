# shellcheck shell=bash
# the target of a PostgreSQL loses power, and comes back with its reservations, then without: the database goes on by itself
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
pg_boot=(watchdog=softdog)

other_node() { if [ "$pg_owner" = node1 ]; then echo node2; else echo node1; fi; }
# The first command after a restart meets a unit attention.
is_fenced() {
  pg_find_owner "" && guest_exec "$(other_node)" "sg_turs $SERVER_DISK; dd if=/dev/zero of=$SERVER_DISK bs=1M seek=512 count=1 oflag=direct 2>&1 |
    grep 'Invalid exchange'" >/dev/null
}

# ctl_disk VERB OPTION...: of a LUN that the cluster does not use
ctl_disk() { in_ns "$VM_TREE/build/quorumctl" disk "$1" "iscsi://$TARGET_PORTAL/$TARGET_IQN/1" "${@:2}"; }
verdict_is() { [[ $(ctl_disk check --after-power-cut | tee /dev/stderr) == *"$1"* ]]; }
has_no_keys() { ctl_disk show | tee /dev/stderr | grep -x 'keys none'; }
declare -A verdict=([yes]="kept the last reservation" [no]="forgot every reservation")

pg_begin "watchdog: required"
ctl_disk format --cluster trial >/dev/null
for aptpl in yes no; do
  pg_all_are_back
  check "disk check --before-power-cut" ctl_disk check --before-power-cut
  cut=$EPOCHREALTIME
  guest_power_cut target
  guest_start target target state=sync aptpl=$aptpl
  note "the target is back after $(target_ready 90) s; reservations kept: $aptpl"
  check "disk check --after-power-cut: it ${verdict[$aptpl]}" verdict_is "${verdict[$aptpl]}"
  check "and leaves no key" has_no_keys
  need "the client goes on" 180 pg_rows_since "$EPOCHREALTIME"
  need "the other node is fenced" 120 is_fenced
  need "the client goes on" 180 pg_rows_since "$EPOCHREALTIME"
  note "it had no row for $(pg_gap_since "$cut") s; the database is on $pg_owner"
done
pg_all_are_back
pg_end
check "the file system is clean" guest_exec "$pg_owner" "quorumctl group stop payroll && e2fsck -fn $SERVER_DISK"
