# shellcheck shell=bash
# under systemd, with a watchdog: quorumd and its runner are killed, ROUNDS times (1) each; an upgrade; a unit is suspended, resumed and killed
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/series.sh
. "$VM_HERE/series.sh"
units=$VM_RUN/overlay/install/etc/systemd/system

unit_has() { [ "$(guest_exec "$1" "systemctl show --value -p $2 clock")" = "$3" ]; }
frozen=/sys/fs/cgroup/system.slice/clock.service/quorumd-frozen
is_frozen() { guest_exec "$1" "grep -q 'frozen 1' $frozen/cgroup.events && grep -q . $frozen/cgroup.procs"; }
is_thawed() { unit_has "$1" ActiveState active && guest_exec "$1" "test ! -e $frozen"; }
leads() { guest_exec node1 "quorumctl owner | cat" | grep -qw "$1"; }
adoptions() { grep -ac 'payroll is adopted' "$VM_RUN/node1.log"; }
is_adopted() { [ "$(adoptions)" -gt "$1" ]; }

# survive TEXT COMMAND: on node1, where it ends quorumd or its runner. Sets $gap.
survive() {
  local before begun cut=$EPOCHREALTIME
  before=$(adoptions)
  need "$1" 0 guest_exec node1 "$2"
  begun=$(now_ms)
  VM_PAUSE=0.1 need "the next runner has the group" 30 is_adopted "$before"
  VM_PAUSE=0.1 wait_until 15 pg_is_over $((begun + 9000)) # the lease that it had, and the watchdog's time
  pg_all_are_back
  gap=$(pg_longest_gap "$VM_RUN/rows" "$cut")
  check "the group is on node1" test "$pg_owner" = node1
  check "it is the same PostgreSQL" test "$(pg_server node1)" = "$server"
  check "and the same process of the unit" unit_has node1 MainPID "$clock"
  check "the client has waited for $gap s at most" at_most "$gap" 2
}

# As dpkg does it: new files are renamed over those in use, between the package's scripts.
# shellcheck disable=SC2016  # the guest's shell expands it
upgrade='sh /root/quorumd.prerm upgrade &&
  (for f in /usr/local/sbin/quorumd /usr/local/libexec/quorumd/* /usr/lib/ocf/resource.d/quorumd/* /etc/systemd/system/quorumd.service; do
    cp -p $f $f.dpkg-new && mv $f.dpkg-new $f || exit; done) && sh /root/quorumd.postinst configure'
# A quorum-guard is the parent of a service, and ends only with it.
runs_old_programs() { guest_exec node1 "ls -l /proc/[0-9]*/exe 2>/dev/null | grep 'quorumd.*(deleted)' | grep -v /quorum-guard"; }
runs_new_programs() { pg_is_up node1 && ! runs_old_programs; }

pg_under_systemd
printf '%s\n' '[Service]' "ExecStart=/bin/sh -c 'trap \"touch /run/signalled; exit\" TERM; sleep infinity & wait'" >"$units/clock.service"
install -D -t "$VM_RUN/overlay/install/root" "$VM_TREE"/debian/quorumd.{prerm,postinst}
pg_begin "      clock: {type: 'systemd:clock', needs: address}
watchdog: required"
server=$(pg_server node1) clock=$(guest_exec node1 "systemctl show --value -p MainPID clock")

check "the service has not inherited quorumd's priority" guest_exec node1 "ps -o cls=,ni= -p $server | grep -x ' *TS  *0'"
series_begin systemd killed leader gap
for round in $series; do
  series_has_time || break
  leader=node$((2 - round % 2))
  leads $leader || need "the lead is handed over" 0 guest_exec node1 "quorumctl handover $leader"
  need "$leader leads" 30 leads $leader
  pg_all_are_back
  for program in quorumd quorum-runner; do
    survive "$program is killed" "kill -KILL \$(pgrep -ox $program)"
    series_row "$round" $program $leader "$gap"
  done
done

installed=$EPOCHREALTIME
need "the package's files are replaced" 0 guest_exec node1 "${upgrade//$'\n'/}"
check "the old programs run on" runs_old_programs
survive "quorumd is told to make way for the new one" "systemctl kill --kill-who=main --signal=USR2 quorumd"
check "no old program runs any more" runs_new_programs
gap=$(pg_longest_gap "$VM_RUN/rows" "$installed")
check "in the whole upgrade the client has waited for $gap s at most" at_most "$gap" 2

guest_pause target
links_apart on "${pg_nodes[@]}"
need "no quorum: the unit is frozen" 30 is_frozen node1
links_apart off "${pg_nodes[@]}"
guest_resume target
need "quorum again: it is thawed" 60 is_thawed node1
check "it is the same process" unit_has node1 MainPID "$clock"
pg_all_are_back

link_cut node1 0 && link_cut node1 1
need "node1 is cut off: node2 takes over" 120 pg_runs_on node2
check "the unit is frozen on node1" is_frozen node1
link_join node1 0 && link_join node1 1
need "node1 comes back and cleans up" 120 pg_is_gone_from node1
need "the unit has ended" 30 unit_has node1 MainPID 0
check "without having run again" guest_exec node1 "test ! -e /run/signalled"
pg_all_are_back
check "and it can be started there again" guest_exec node1 "quorumctl group move payroll node1"
pg_end
series_end
