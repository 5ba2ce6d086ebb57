# shellcheck shell=bash
# three machines under load go from the package of 5ee3d4fb to this one by the manual, and then get `cluster restart`. Needs `make deb`
# SPDX-License-Identifier: Apache-2.0
# Each has systemd, a watchdog and a service: PostgreSQL on a shared disk with a client that writes, a command, or a unit.
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/beats.sh
. "$VM_HERE/beats.sh"
# shellcheck disable=SC2034  # for postgres.sh
pg_model=node_majority pg_nodes=(node1 node2 node3) pg_recover=''
root=$VM_RUN/overlay/install
gap_s=2
# quorumd starts at real-time priority. Emulated, that takes seconds, in which a service on the same processor hardly runs.
# shellcheck disable=SC2034  # for server_start
SERVER_PROCESSORS=2
slow=/etc/systemd/system/quorumd.service.d/slow.conf

# manual TITLE: the first commands of that section
manual() {
  awk -v title="$1" '$0 ~ "^#+ " title { on = 1 } on && /^```/ { if (inside) exit; inside = 1; next } inside && !/^#/' \
    "$VM_TREE/docs/how-to/maintenance-and-upgrade.md" | sed 's/ *#.*//; s/^apt install/& -y/'
}

prepare() {
  pg_under_systemd
  rm "$root/etc/systemd/system/quorumd.service"
  servers_store
  servers_packages 5ee3d4fb
  install -D "$VM_HERE/beat" "$root/usr/local/bin/beat"
  printf '%s\n' '[Service]' 'ExecStart=/usr/local/bin/beat unit' >"$root/etc/systemd/system/beat.service"
  manual 'From a release before 0.4.0' >"$root/root/upgrade"
  mkdir -p "$root/etc/quorumd"
  "$VM_TREE/build/quorumctl" keygen "$root/etc/quorumd/payroll.key" >/dev/null
  pg_configuration "  command: {command: /usr/local/bin/beat command, preferred_owners: [node2], failback: immediately}
  unit: {type: 'systemd:beat.service', preferred_owners: [node3], failback: immediately}
watchdog: required" >"$root/etc/quorumd/quorumd.yaml"
}

boot() {
  local name
  servers_target_start
  for name in "${pg_nodes[@]}"; do server_start "$name" "${pg_boot[@]}"; done
  for name in target "${pg_nodes[@]}"; do guest_ready "$name" 400; done
  servers_disks "${pg_nodes[@]}" >/dev/null || die "a node has no disk"
  for name in "${pg_nodes[@]}"; do check "$name has the release" guest_exec "$name" "dpkg -i /root/old/*.deb"; done
  for name in "${pg_nodes[@]}"; do pg_become_node "$name"; done
}

each_has_its_own() { [ "$(guest_exec node1 "quorumctl group list | cat" | awk '$2 == "online" { print $3 }' | sort | xargs)" = "${pg_nodes[*]}" ]; }
copies() { tail -n 30 "$VM_RUN/beats" | cut -d ' ' -f 2- | sort -u; }
shows_new_version() { guest_exec "$1" "quorumctl node list | cat" | grep -E " $1 +up " | grep -qF "$version"; }

# upgrade NODE: the new quorumd starts later than a takeover would, as on a machine that is short of processor time.
# Beside the database, apt alone needs 80 s and more of an emulated processor.
upgrade() {
  guest_exec "$1" "printf '%s\n' '[Service]' 'ExecStartPre=/bin/sleep 12' >$slow && sed -i s/beta/$1/ /root/upgrade" &&
    GUEST_EXEC_SECONDS=400 guest_exec "$1" "cd /root/new && bash -e ../upgrade </dev/null >../said" &&
    guest_exec "$1" "rm $slow && systemctl daemon-reload"
}

# It is the main process, and has fed WatchdogSec since it started.
# shellcheck disable=SC2016 # the guest's shell expands it
is_watched() {
  guest_exec "$1" 'eval "$(systemctl show -p MainPID,ExecMainStartTimestampMonotonic,WatchdogTimestampMonotonic quorumd)"
    [ $MainPID = $(pidof quorumd) ] && [ $WatchdogTimestampMonotonic -gt $ExecMainStartTimestampMonotonic ]'
}

# judge WHAT SINCE
judge() {
  local service gap
  pg_all_are_back
  pg_for_seconds 10 # a takeover would have come by then
  for service in database command unit; do
    if [ $service = database ]; then gap=$(pg_longest_gap "$VM_RUN/rows" "$2"); else gap=$(beats_gap $service "$2"); fi
    check "$1: the longest gap of the $service is $gap s, at most $gap_s" at_most "$gap" $gap_s
  done
  check "the client has kept its connection" pg_one_connection "$VM_RUN/rows" "$2"
  check "the other services are the same processes" test "$(copies)" = "$before"
}

prepare
version=$(dpkg-deb --field "$root"/root/new/quorumd_*.deb Version)
beats_record
boot
need "each node runs a service" 300 each_has_its_own
pg_all_are_back
pg_client_begin
need "the unit is heard" 30 beats_since unit "$EPOCHREALTIME"
before=$(copies) since=$EPOCHREALTIME

for name in "${pg_nodes[@]}"; do
  check "$name is upgraded" upgrade "$name"
  need "it is up, with $version" 120 shows_new_version "$name"
  need "the cluster is healthy" 120 pg_is_healthy "$name"
done
judge "the upgrade" "$since"

for name in "${pg_nodes[@]}"; do guest_exec "$name" "journalctl -n 1 --cursor-file /run/seen | cat; : >/tmp/quorumd.log" >/dev/null; done
since=$EPOCHREALTIME
check "one command restarts them all" guest_exec node2 "$(manual 'Upgrade quorumd' | tail -n 1)"
sed 's/^/#   /' "$VM_RUN/check.out"
judge "cluster restart" "$since"
for name in "${pg_nodes[@]}"; do
  guest_exec "$name" "journalctl -u quorumd -q -o cat --cursor-file /run/seen | sed 's/^/systemd: /' | cat - /tmp/quorumd.log" >"$VM_RUN/journal"
  check "$name: quorumd has started again" grep -F "quorumd $version:" "$VM_RUN/journal"
  check "and the journal has no warning, and no word of systemd" lacks '^systemd: |quorumd (error|warning)|^<[0-4]>' "$VM_RUN/journal"
  check "systemd watches the new process" is_watched "$name"
done
since=$EPOCHREALTIME
check "quorumd is killed on node3, and systemd starts the next" guest_exec node3 "pkill -KILL -x quorumd"
need "it is up" 120 shows_new_version node3
judge "a crash" "$since"
check "the database still moves" guest_exec node3 "quorumctl group move payroll node2"
need "and the client goes on" 60 pg_rows_since "$EPOCHREALTIME"
pg_end
