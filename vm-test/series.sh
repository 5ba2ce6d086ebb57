# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Long runs that go in parts. Sourced by cases.
#
#   FROM=N ROUNDS=M               this part has the rounds N (1) to M (N)
#   KEEP_IN=FILE                  each finished round is added to it, below a line with the revision; without FROM the part
#                                 goes on after the last round there
#   MINUTES=N                     no round begins later than so long (20) after the first one of this part
#
#   series_begin NAME COLUMN...   sets $series, the rounds of this part
#   series_has_time               for one more
#   series_row ROUND VALUE...     one is finished; after a check that failed it ends the run instead
#   series_end                    all checks of the part have passed; a part without this line has not

series_line() {
  printf '%s\n' "$1"
  [ -z "${KEEP_IN:-}" ] || printf '%s\n' "$1" >>"$KEEP_IN"
}

series_begin() {
  local from=${FROM:-}
  [ -n "$from" ] || [ ! -e "${KEEP_IN:-}" ] ||
    from=$(awk -v name="$1" '/^# /{ on = $2 == name":" } on && $1 ~ /^[0-9]+$/ { n = $1 } END { print n + 1 }' "$KEEP_IN")
  from=${from:-1} series_until=$((SECONDS + 60 * ${MINUTES:-20}))
  series=$(seq "$from" "${ROUNDS:-$from}")
  [ -n "$series" ] || die "$1: the next round is $from, and ROUNDS is $ROUNDS"
  series_line "# $1: revision $(git -C "$VM_TREE" describe --always --dirty), $(date +%F), $(nproc) cores, load $(cut -d' ' -f1 /proc/loadavg)"
  series_line "$(printf '%9s ' round "${@:2}")"
}

series_has_time() { [ $SECONDS -lt "$series_until" ]; }

series_row() {
  [ "$VM_FAILED" = 0 ] || die "round $1 has failed"
  series_line "$(printf '%9s ' "$@")"
}

series_end() { [ "$VM_FAILED" != 0 ] || series_line "# all checks of this part have passed"; }
