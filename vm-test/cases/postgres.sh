# shellcheck shell=bash
# a PostgreSQL on a shared disk moves when its machine loses power, CUTS times (1); no row is lost
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"

pg_begin ""
for ((round = 1; round <= ${CUTS:-1}; round++)); do
  owner=node$((2 - round % 2)) other=node$((1 + round % 2))
  if [ "$round" -gt 1 ]; then
    server_start "$other"
    guest_ready "$other" 90
    pg_join "$other"
    need "$other is back" 90 guest_exec "$other" "quorumctl status >/dev/null"
  fi
  cut=$EPOCHREALTIME
  guest_power_cut "$owner"
  need "$owner has lost power: $other takes over, and the client goes on" 90 pg_rows_since "$cut"
  pg_phases "$other" "$cut"
done
pg_end
