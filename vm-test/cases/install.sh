# shellcheck shell=bash
# docs/INSTALL.md on four machines with systemd; then an upgrade, a shutdown, a power cut and a purge. Needs `make deb`
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/server.sh
. "$VM_HERE/server.sh"
# shellcheck disable=SC2034  # for guest_exec
GUEST_EXEC_SECONDS=400
nodes=(node1 node2 node3)

run_block() { guest_exec "$1" "cd /root && DEBIAN_FRONTEND=noninteractive bash -e /root/block.$2 </dev/null"; }
copy_key() { guest_exec "$1" "echo $(guest_exec node1 'base64 -w0 /etc/quorumd/payroll.key') | base64 -d | install -m 600 /proc/self/fd/0 /etc/quorumd/payroll.key"; }
owner_by() { guest_exec "$1" "quorumctl group list | cat" | awk '$2 == "online" && $3 ~ /^node/ { print $3 }'; }
runs_on() { [ "$(owner_by "$1")" = "$1" ]; }
is_healthy() { guest_exec "$1" "quorumctl status >/dev/null"; }
sql() { guest_exec "$1" "cd /; runuser -u postgres -- /usr/lib/postgresql/15/bin/psql -Atqc '$2' | cat"; }
main_pid() { guest_exec "$1" "systemctl show -P MainPID payroll | cat"; }
has_row() { [ "$(sql "$1" "select max(n) from beat")" = "$2" ]; }
is_off() { ! guest_alive "$1"; }
# need TEXT COMMAND...: without it the rest has no meaning
need() {
  check "$@"
  [ "$VM_FAILED" = 0 ] && return
  for name in "${nodes[@]}"; do guest_exec "$name" "journalctl -u quorumd -n 30 -o cat | cat" | sed "s/^/# $name: /"; done
  die "$1"
}

image_prepare
servers_with_systemd
install -D -t "$VM_RUN/overlay/install/root" "$VM_TREE"/build/deb/quorumd_*.deb || die "run make deb first"
blocks=$(awk -v to="$VM_RUN/overlay/install/root/block." '/^```/ { on = $0 == "```sh"; n += on; next }
  on { print >(to n) } END { print n }' "$VM_TREE/docs/INSTALL.md")
for name in target "${nodes[@]}"; do server_start "$name" systemd=yes net.ifnames=0; done
for name in target "${nodes[@]}"; do guest_ready "$name" 400; done

begin=$(now_ms)
for block in $(seq "$blocks"); do
  where=$(sed -n "1s/^# on //p" "$VM_RUN/overlay/install/root/block.$block")
  for name in ${where/every node/${nodes[*]}}; do need "step $block on $name" run_block "$name" "$block"; done
  [ "$where" != node1 ] || for name in node2 node3; do need "the key goes to $name" copy_key "$name"; done
done
need "the cluster is healthy" wait_until 200 is_healthy node1
note "the page took $(seconds_since "$begin") s"
need "the database goes to node1" guest_exec node1 "quorumctl group move payroll node1"
need "it takes a row" sql node1 "create table beat as select 1 as n"
# shellcheck disable=SC2016  # the guest's shell expands it
need "systemd hears that the loop turns" guest_exec node1 \
  '[ "$(systemctl show -P WatchdogTimestampMonotonic quorumd)" -gt "$(systemctl show -P ActiveEnterTimestampMonotonic quorumd)" ]'

before=$(main_pid node1)
need "the package is installed again, and quorumd restarted, in maintenance" guest_exec node1 \
  "quorumctl maintenance on && dpkg -i /root/quorumd_*.deb && systemctl restart quorumd"
need "maintenance ends" wait_until 100 guest_exec node1 "quorumctl maintenance off"
need "the cluster is healthy" wait_until 100 is_healthy node1
need "the database has run on" [ "$(main_pid node1)" = "$before" ]

guest_power_cut node1
nodes=(node2 node3)
need "node1 has lost power: node2 takes over" wait_until 120 runs_on node2
need "the row is there" has_row node2 1

guest_exec node2 "systemctl --no-block poweroff" >/dev/null 2>&1
need "node2 shuts down" wait_until 100 is_off node2
nodes=(node3)
need "in order, not by its watchdog" guest_log_has node2 "reboot: Power down"
need "node3 takes over" wait_until 120 runs_on node3
need "the database was stopped in order" guest_exec node3 "journalctl -u payroll | grep 'database system was shut down'"

need "the package is purged" guest_exec node3 "dpkg --purge quorumd"
need "nothing is left running" guest_exec node3 "! pgrep -l 'quorum|postgres' && ! grep payroll /proc/mounts"
