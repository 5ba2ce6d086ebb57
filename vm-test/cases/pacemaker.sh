# shellcheck shell=bash
# the same power cuts, ROUNDS each (1), under quorumd and under Pacemaker with fence_scsi and with our agents; MANAGERS= some of them
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/series.sh
. "$VM_HERE/series.sh"
# shellcheck source=vm-test/pacemaker.sh
. "$VM_HERE/pacemaker.sh"
declare -A best=()

# cuts NAME PREFIX: the functions PREFIX_begin, _all_are_back and _find_owner are the manager's
cuts() {
  local name gap
  "$2_begin" ""
  series_begin "$1" client
  for round in $series; do
    series_has_time || break
    "$2_all_are_back"
    cut=$EPOCHREALTIME
    guest_power_cut "$pg_owner"
    need "$1: another node takes over, and the client goes on" 240 pg_rows_since "$cut"
    need "it has all resources" 120 "$2_find_owner"
    gap=$(pg_gap_since "$cut")
    best[$1]=$(printf '%s\n' "$gap" "${best[$1]:-$gap}" | sort -n | head -n 1)
    series_row "$round" "$gap"
  done
  pg_end
  [ "$1" != fence_quorumd ] || check "ocf:quorumd:disk has its disk" guest_exec "$pg_owner" "cat /run/quorum-disk/* | grep -c taken | grep 2"
  series_end
  for name in "${!guest_pid[@]}"; do guest_power_cut "$name"; done
  rm "$VM_RUN"/{rows,target.*.disk}
}

for manager in ${MANAGERS:-quorumd fence_scsi fence_quorumd}; do
  pcmk_fence=$manager
  if [ "$manager" = quorumd ]; then cuts quorumd pg; else cuts "$manager" pcmk; fi
done
[ -z "${best[quorumd]:-}" ] || [ -z "${best[fence_scsi]:-}" ] ||
  series_line "$(awk -v a="${best[quorumd]}" -v b="${best[fence_scsi]}" \
    'BEGIN { printf "# in this part the best of quorumd is %.2f of the best of Pacemaker with fence_scsi", a / b }')"
