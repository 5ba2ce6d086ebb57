# shellcheck shell=bash
# two nodes, a disk, a watchdog, a PostgreSQL on each: one loses power, ROUNDS times (1), and the other one misses nothing. SEED (1)
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/series.sh
. "$VM_HERE/series.sh"
pg_boot=(watchdog=softdog)
second=${SERVER_DISK/f722/f723}
declare -A group=([node1]=payroll [node2]=orders) rows=([node1]=$VM_RUN/rows [node2]=$VM_RUN/orders)

runs_on() { guest_exec "$2" "quorumctl group list | cat" | grep -q "^$1  *online  *$2"; }
is_home() { runs_on "${group[$1]}" "$1" || { guest_exec "$1" "quorumctl group move ${group[$1]} $1" >/dev/null; false; }; }
writes_since() { awk -v since="$2" '$1 > since + 1 { n++ } END { exit n < 10 }' "$1"; }
leader() { guest_exec node1 "quorumctl owner | cat" | grep -o 'node[12]' | head -n 1; }
all_are_well() { pg_is_healthy node1 && pg_is_healthy node2; }

# Each node runs its own group, and the holder of the disk has it.
all_are_home() {
  local name
  for name in "${pg_nodes[@]}"; do
    pg_is_up "$name" && continue
    server_start "$name" "${pg_boot[@]}"
    guest_ready "$name" 90
    pg_join "$name"
  done
  need "both nodes say that all is well" 120 all_are_well
  for name in "${pg_nodes[@]}"; do
    need "${group[$name]} runs on $name" 120 is_home "$name"
    need "its client writes" 60 writes_since "${rows[$name]}" "$EPOCHREALTIME"
    pg_shell_in "$name" "/srv/${group[$name]}"
  done
}

# As another user: PostgreSQL takes any process of its own user for the one that an old postmaster.pid names.
install -D /dev/stdin "$VM_RUN/overlay/install/usr/local/bin/orders" <<'END'
#!/bin/sh
[ "$(stat -c %U /srv/orders/pg)" = nobody ] || chown -R nobody /srv/orders/pg
exec setpriv --reuid=nobody --regid=nogroup --clear-groups /usr/lib/postgresql/*/bin/postgres -D /srv/orders/pg -p 5433 -k /tmp
END
image_prepare
mkdir "$VM_RUN/store"
cp --sparse=always "$IMAGE_DATA" "$VM_RUN/store/lun3"
pg_begin "  orders:
    preferred_owners: [node2, node1]
    resources:
      disk: {type: 'ocf:quorumd:disk', parameters: {device: $second}}
      files: {type: 'ocf:quorumd:filesystem', needs: disk, parameters: {device: $second, directory: /srv/orders, make_directory: 'true'}}
      address: {type: 'ocf:quorumd:address', parameters: {ip: 10.77.0.101}}
      database:
        command: /usr/local/bin/orders
        stop_signal: INT
        check_tcp: 127.0.0.1:5433
        needs: files
watchdog: required"
pg_write_rows 10.77.0.101 "${rows[node2]}" 5433
orders_client=$!

series_begin survivor dies role own-gap takeover
for round in $series; do
  series_has_time || break
  all_are_home
  lot=0x$(echo "${SEED:-1} $round" | sha256sum | cut -c1-8)
  holder=$(leader) role=holder
  victim=$holder
  if [ "$round" != 1 ] && ((lot % 3 == 0)); then victim=node$((3 - ${holder#node})) role=member; fi
  survivor=node$((3 - ${victim#node}))
  VM_PAUSE=0.01 wait_until 10 pg_is_over $(($(now_ms) + lot / 3 % 3000)) # anywhere between two renewals
  cut=$EPOCHREALTIME
  guest_power_cut "$victim"
  need "$victim has lost power: its client goes on" 90 writes_since "${rows[$victim]}" "$cut"
  gap=$(pg_longest_gap "${rows[$survivor]}" "$cut")
  check "$survivor is not reset" pg_is_up "$survivor"
  check "its client has kept its connection" pg_one_connection "${rows[$survivor]}" "$cut"
  check "and has waited for $gap s at most" at_most "$gap" 2
  check "its lease has never ended" guest_lacks "$survivor" 'lease is over' /tmp/quorumd.log
  series_row "$round" "$victim" $role "$gap" "$(pg_longest_gap "${rows[$victim]}" "$cut")"
done
pg_end
kill -TERM $orders_client
wait $orders_client
check "nor is one of the second database" grep ' 0 of them missing' "${rows[node2]}.out"
series_end
