# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# What happens to the machines of the case "life". Each mishap begins in a healthy cluster, in which $owner runs the database
# and $other does not. It returns when nothing keeps the database from running any longer; machines may still be off.
# shellcheck disable=SC2154  # the case sets $owner, $other and $nodes

# NAME WHO [marks]: in the order in which they happen. WHO may be reset: nobody, the owner, or both.
# "clean" is nobody, and no resource may fail either. "marks": the kernel may fail the owner's writes to a disk that is still
# its own, so that ext4 is marked with errors.
MISHAP_LIST='
owner_loses_power           nobody
group_moves                 clean
both_reboot                 clean
blackout_target_very_late   clean
owner_reboots               clean
other_reboots               clean
unit_is_after_multi_user    clean
owner_panics                owner
both_lose_power             clean
blackout_target_first       clean
blackout_target_late        clean
blackout_owner_stays_off    clean
target_reboots              owner marks
target_away_three_minutes   owner marks
owner_stalls_4_s            owner
owner_stalls_12_s           owner
both_stall_12_s             both
owner_unplugged             owner
switch_reboots              owner
owner_root_freezes          owner
owner_root_dies             owner
owner_out_of_memory         owner
daemons_restart             nobody
sessions_logged_out         owner'
[ "$layout" != multipath ] || MISHAP_LIST+='
one_path_fails              clean
blackout_one_portal_late    clean'

blackout() { local name; for name in "${nodes[@]}" target; do guest_power_cut "$name"; done; }
unplug() { local name; for name; do link_cut "$name" 0; link_cut "$name" 1; done; }
plug() { local name; for name; do link_join "$name" 0; link_join "$name" 1; done; }
# stall SECONDS NAME...: their clocks go on, as when a hypervisor takes a snapshot
stall() {
  local name
  for name in "${@:2}"; do guest_freeze "$name"; done
  pg_for_seconds "$1"
  for name in "${@:2}"; do guest_thaw "$name"; done
}
# fatal SECONDS COMMAND: on the owner, whose shell may not answer afterwards
fatal() { GUEST_EXEC_SECONDS=$1 guest_exec "$owner" "$2" >/dev/null 2>&1; }

owner_loses_power() { guest_power_cut "$owner"; }
group_moves() { must "$owner" "quorumctl group move payroll $other"; }
owner_reboots() { reboot_in_order "$owner"; }
other_reboots() { reboot_in_order "$other"; }
both_reboot() { reboot_in_order "${nodes[@]}"; are_ready "${nodes[@]}"; }
owner_panics() { fatal 2 "echo c >/proc/sysrq-trigger"; }
both_lose_power() { guest_power_cut node1; guest_power_cut node2; switch_on "${nodes[@]}"; are_ready "${nodes[@]}"; }

# The file stays for all that follows.
unit_is_after_multi_user() {
  local name
  for name in "${nodes[@]}"; do
    must "$name" "printf '[Unit]\nAfter=multi-user.target\n' >>/etc/systemd/system/payroll.service; systemctl daemon-reload; sync"
  done
  must "$owner" "quorumctl group move payroll $other"
  reboot_in_order "$other"
  are_ready "$other"
  must "$other" "journalctl -b -1 | grep 'Stopped quorumd' && ! journalctl -b -1 | grep 'ordering cycle'"
}

blackout_target_first() { blackout; switch_on target; are_ready target; switch_on "${nodes[@]}"; are_ready "${nodes[@]}"; }
blackout_owner_stays_off() { blackout; switch_on target; are_ready target; switch_on "$other"; are_ready "$other"; }
target_comes_after() { switch_on "${nodes[@]}"; pg_for_seconds "$1"; switch_on target; are_ready target; }
blackout_target_late() { blackout; target_comes_after 60; }
blackout_target_very_late() { blackout; target_comes_after 240; }
target_reboots() { reboot_in_order target; are_ready target; }
target_away_three_minutes() { guest_power_cut target; target_comes_after 180; }

owner_stalls_4_s() { stall 4 "$owner"; }
owner_stalls_12_s() { stall 12 "$owner"; }
both_stall_12_s() { stall 12 "${nodes[@]}"; }
owner_unplugged() { unplug "$owner"; pg_for_seconds 40; plug "$owner"; }
switch_reboots() { unplug target "${nodes[@]}"; pg_for_seconds 45; plug target "${nodes[@]}"; }

owner_root_freezes() { fatal 3 "(fsfreeze -f /; sleep 40; fsfreeze -u /) >/dev/null 2>&1 &"; pg_for_seconds 42; }
# Somebody switches it off after a minute, and repairs it.
owner_root_dies() {
  guest_lose_disk "$owner"
  fatal 5 "echo 3 >/proc/sys/vm/drop_caches"
  pg_for_seconds 60
  guest_log_has "$owner" 'I/O error, dev vda' || problems+="; its disk has not failed"
  guest_power_cut "$owner"
}
owner_out_of_memory() { fatal 90 "tail /dev/zero"; }
daemons_restart() {
  must "$owner" "systemctl restart iscsid && systemctl daemon-reexec && systemctl restart dbus systemd-journald systemd-udevd"
  pg_for_seconds 15
}
sessions_logged_out() { fatal 90 "iscsiadm -m node -u; sleep 2; iscsiadm -m node -l"; pg_for_seconds 15; }

one_path_fails() { link_cut target 1; pg_for_seconds 30; link_join target 1; }
blackout_one_portal_late() {
  link_cut target 1
  blackout_target_first
  wait_until "$patience" pg_rows_since "$EPOCHREALTIME" || problems+="; not served over one path"
  link_join target 1
}
