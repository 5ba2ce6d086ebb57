# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The independent checker of writes (stamp, stamps.py) for the chain of postgres.sh. Sourced by cases, after that.
#
#   checker_resource              its line of the configuration, for pg_begin
#   checker_begin                 after pg_begin
#   checker_sees NODE             that node's writes and words are the latest
#   checker_excuses NODE          its clock has gone on without it, or stood still: it runs for a moment before it knows
#   checker_is_content            no write of an earlier owner, and no group on two nodes
#   checker_fenced_since TIME     seconds from then until the disk had its present holder
#   checker_end                   also shows that it can fail
pg_at_boot+='(/usr/local/bin/stamp --writers </dev/null >/run/stamp.log 2>&1 &);'
install -D -t "$VM_RUN/overlay/install/usr/local/bin" "$VM_HERE/stamp"
checker_portal=10.77.0.10

checker_resource() { echo "      stamp: {command: /usr/local/bin/stamp $SERVER_DISK, needs: [disk, address]}"; }

checker_begin() {
  nsenter --net="/proc/$VM_HOLDER/ns/net" setpriv --pdeathsig TERM \
    /usr/bin/python3 "$VM_HERE/stamps.py" $checker_portal "$TARGET_IQN" "$SERVER_LUN" "$VM_RUN" >"$VM_RUN/stamps" 2>&1 &
  checker_pid=$!
}

checker_sees() { awk -v n="${1#node}" '{ last[$1] = $2 } END { exit last["node"] != n || last["heard"] != n }' "$VM_RUN/stamps"; }
checker_fenced_since() { awk -v since="$1" '$1 == "reserved" { at = $3 } END { print at - since }' "$VM_RUN/stamps" | round_up; }
checker_excuses() { touch "$VM_RUN/asleep.${1#node}"; }
checker_is_content() { lacks WRONG "$VM_RUN/stamps"; }

# shellcheck disable=SC2154  # of postgres.sh
checker_end() {
  check "no write of an earlier owner to the end" checker_is_content
  # What fencing is there to prevent.
  guest_exec "$pg_owner" "pkill -x writer; printf '%-512s' '1 0' |
    dd of=$SERVER_DISK bs=512 seek=$((512 * 2048 + ${pg_owner#node})) oflag=direct conv=notrunc" >/dev/null
  check "a write under an old token that is let in: the checker says so" wait_until 30 grep WRONG "$VM_RUN/stamps"
  kill -TERM "$checker_pid"
  check "it has looked all the time" wait "$checker_pid"
  note "$(tail -n 1 "$VM_RUN/stamps")"
}
