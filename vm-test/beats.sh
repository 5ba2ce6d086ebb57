# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# What beats.py has heard of a service since an $EPOCHREALTIME. Sourced by cases.

# beats_record [NODE=ADDRESS...]
# shellcheck disable=SC2120 # they are optional
beats_record() {
  nsenter --net="/proc/$VM_HOLDER/ns/net" setpriv --pdeathsig KILL /usr/bin/python3 -B "$VM_HERE/beats.py" record "$VM_RUN/beats" "$@" &
}

# beats_count SERVICE SINCE
beats_count() { awk -v name="$1" -v since="$2" '$2 == name && $1 > since { n++ } END { print n + 0 }' "$VM_RUN/beats"; }
# More than can have been under way then.
beats_since() { [ "$(beats_count "$@")" -ge 10 ]; }

# beats_gap SERVICE SINCE: the longest silence until now, in seconds, rounded up
beats_gap() {
  awk -v name="$1" -v last="$2" -v now="$EPOCHREALTIME" '$2 == name && $1 > last { if ($1 - last > most) most = $1 - last; last = $1 }
    END { print (now - last > most ? now - last : most) }' "$VM_RUN/beats" | round_up
}
