# shellcheck shell=bash
# three nodes with a watchdog hear each other no more for AWAY ("8") seconds; then the owner is cut off, ROUNDS times (1)
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/series.sh
. "$VM_HERE/series.sh"
pg_model=node_majority pg_nodes+=(node3) pg_boot=(watchdog=softdog)

# ms_between NODE FIRST SECOND: from the last line of its console with one text to the last one with the other
ms_between() {
  local text times=()
  for text in "$2" "$3"; do
    times+=("$(grep -a -- "$text" "$VM_RUN/$1.log" | tail -n 1 | grep -aoE '[0-9]{10}\.[0-9]{3}' | head -n 1 | tr -d .)")
  done
  echo $((times[1] - times[0]))
}
nobody_is_reset() { pg_is_up node1 && pg_is_up node2 && pg_is_up node3; }
is_suspended() { guest_exec "$1" "quorumctl group list | cat" | grep -q '^payroll  *suspended'; }
runs_elsewhere() { pg_find_owner "$1" && [ "$pg_owner" != "$1" ]; }
# Four guests share this machine's processors, and the others are busiest just when the lease ends. A node has one of its own.
set_nice() { ps -L -o tid= -p "${guest_pid[$1]}" | xargs renice --priority "$2" -p >/dev/null; }

pg_begin "watchdog: required"
for seconds in ${AWAY:-8}; do
  pg_all_are_back
  pg_shell_in "$pg_owner" /srv/payroll
  server=$(pg_server "$pg_owner") begun=$(now_ms)
  links_apart on "${pg_nodes[@]}"
  VM_PAUSE=0.1 wait_until $((seconds + 1)) pg_is_over $((begun + 1000 * seconds))
  links_apart off "${pg_nodes[@]}"
  mended=$EPOCHREALTIME
  need "$seconds s without networks: the client goes on" 60 pg_rows_since "$mended"
  check "it is the same PostgreSQL" test "$(pg_server "$pg_owner")" = "$server"
  check "no node is reset" nobody_is_reset
  ms=$(ms_between "$pg_owner" '\(leads\|member of\) epoch' 'payroll is resumed')
  check "it serves $ms ms after the new view" test "$ms" -ge 0 -a "$ms" -le 2000
  note "the next row came $(pg_gap_since "$mended") s after the networks"
done

series_begin suspend cut-off harmless-ms to client
for round in $series; do
  series_has_time || break
  pg_all_are_back
  victim=$pg_owner
  pg_shell_in "$victim" /srv/payroll
  need "its emulator will keep its code until the lease ends" 120 guest_has_code_room "$victim" 100
  cut=$EPOCHREALTIME
  set_nice "$victim" -20
  link_cut "$victim" 0 && link_cut "$victim" 1
  need "$victim is cut off: another node takes over" 120 runs_elsewhere "$victim"
  need "the client goes on" 90 pg_rows_since "$cut"
  set_nice "$victim" 0
  check "$victim says that the group is suspended" is_suspended "$victim"
  ms=$(grep -aoP 'payroll is suspended, \K[0-9]+' "$VM_RUN/$victim.log" | tail -n 1)
  check "it was harmless $ms ms after the end of its lease" test "$ms" -le 100
  link_join "$victim" 0 && link_join "$victim" 1
  need "it comes back and cleans up" 120 pg_is_gone_from "$victim"
  check "no node is reset" nobody_is_reset
  series_row "$round" "$victim" "$ms" "$pg_owner" "$(pg_gap_since "$cut")"
  pg_quorumd_again "$victim" # from its fourth fall on it would stay out, for up to 10 minutes
done
pg_all_are_back
pg_end
series_end
