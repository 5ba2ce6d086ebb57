# shellcheck shell=bash
# a PostgreSQL on a shared disk moves when its machine loses power, ROUNDS times (1); no row is lost. MODEL=node_majority: three nodes
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/series.sh
. "$VM_HERE/series.sh"
pg_model=${MODEL:-node_and_disk}
[ "$pg_model" != node_majority ] || pg_nodes+=(node3)

pg_begin ""
series_begin "$pg_model" "${PG_PHASES[@]}"
for round in $series; do
  series_has_time || break
  pg_all_are_back
  cut=$EPOCHREALTIME
  guest_power_cut "$pg_owner"
  need "$pg_owner has lost power: another node takes over, and the client goes on" 90 pg_rows_since "$cut"
  need "the group is online" 60 pg_find_owner
  # shellcheck disable=SC2046  # a word a phase
  series_row "$round" $(pg_phase_times "$pg_owner" "$cut")
done
pg_phases "$pg_owner" "$cut"
check "history has the recovery before the end of the wait" pg_recovered_early "$pg_owner"
pg_end
series_end
