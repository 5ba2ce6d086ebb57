# shellcheck shell=bash
# under systemd, with a watchdog: quorumd and its runner are killed, ROUNDS times (1) each; a unit is suspended, resumed and killed
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/series.sh
. "$VM_HERE/series.sh"
# shellcheck disable=SC2034  # for guest_exec
GUEST_EXEC_SECONDS=120
pg_boot=(watchdog=softdog systemd=yes net.ifnames=0 systemd.unit=basic.target systemd.wants=vm-shell.service)
# An emulated processor needs 5 s to start quorumd again. At the default times the others have gone on by then.
RENEW=6s heartbeat='heartbeat: {same_subnet_delay: 2s, same_subnet_threshold: 5}'
units=$VM_RUN/overlay/install/etc/systemd/system

pg_quorumd() { guest_exec "$1" 'systemctl start dbus quorumd' >/dev/null; }
unit_has() { [ "$(guest_exec "$1" "systemctl show --value -p $2 clock")" = "$3" ]; }
has_returned() { guest_exec "$1" "pgrep -x $2 | grep -vx $3" >/dev/null && pg_is_healthy "$1" && pg_runs_on "$1"; }

image_prepare
servers_with_systemd
mkdir -p "$units/quorumd.service.d"
sed 's|@SBINDIR@|/usr/local/sbin|' "$VM_TREE/tools/dist/quorumd.service.in" >"$units/quorumd.service"
printf '%s\n' '[Service]' StandardError=append:/tmp/quorumd.log >"$units/quorumd.service.d/log.conf"
printf '%s\n' '[Service]' "ExecStart=/bin/sh -c 'trap \"touch /run/signalled; exit\" TERM; sleep infinity & wait'" >"$units/clock.service"
pg_begin "      clock: {type: 'systemd:clock', needs: address}
watchdog: required
$heartbeat"
server=$(pg_server node1) clock=$(guest_exec node1 "systemctl show --value -p MainPID clock")

series_begin systemd killed gap
for round in $series; do
  series_has_time || break
  for program in quorumd quorum-runner; do
    pg_all_are_back
    cut=$EPOCHREALTIME begun=$(now_ms)
    pid=$(guest_exec node1 "pgrep -nx $program")
    guest_exec node1 "kill -KILL $pid"
    need "$program is killed, and comes back" 60 has_returned node1 $program "$pid"
    wait_until 25 pg_is_over $((begun + 20000)) # the lease that it had
    gap=$(pg_longest_gap "$VM_RUN/rows" "$cut")
    check "it is the same PostgreSQL" test "$(pg_server node1)" = "$server"
    check "and the same process of the unit" unit_has node1 MainPID "$clock"
    check "the client has waited for $gap s at most" pg_at_most "$gap" 2
    series_row "$round" $program "$gap"
  done
done

guest_pause target
links_apart on "${pg_nodes[@]}"
need "no quorum: the unit is frozen" 30 unit_has node1 FreezerState frozen
links_apart off "${pg_nodes[@]}"
guest_resume target
need "quorum again: it is thawed" 60 unit_has node1 FreezerState running
check "it is the same process" unit_has node1 MainPID "$clock"
pg_all_are_back

link_cut node1 0 && link_cut node1 1
need "node1 is cut off: node2 takes over" 120 pg_runs_on node2
check "the unit is frozen on node1" unit_has node1 FreezerState frozen
link_join node1 0 && link_join node1 1
need "node1 comes back and cleans up" 120 pg_is_gone_from node1
need "the unit has ended" 30 unit_has node1 MainPID 0
check "without having run again" guest_exec node1 "test ! -e /run/signalled"
pg_all_are_back
check "and it can be started there again" guest_exec node1 "quorumctl group move payroll node1"
pg_end
series_end
