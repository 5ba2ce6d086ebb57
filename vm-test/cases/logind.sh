# shellcheck shell=bash
# with systemd and logind: a command with `user`, two with su, and Debian's unit postgresql are moved, crashed and cut off
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/beats.sh
. "$VM_HERE/beats.sh"
install=$VM_RUN/overlay/install
services=(payroll plain su wrapped)

# copy_of SERVICE: node and copy of its newest beat, if that is less than 2 s old
copy_of() { awk -v name="$1" -v now="$EPOCHREALTIME" '$2 == name && $1 > now - 2 { is = $3 " " $4 } END { printf "%s", is; exit is == "" }' "$VM_RUN/beats"; }
all_run_on() {
  local name
  for name in "${services[@]}"; do [[ $(copy_of "$name") = "$1 "* ]] || return; done
  [ "$(guest_exec "$1" "quorumctl group list | cat" | grep -c "^[a-z]*  *online  *$1")" = ${#services[@]} ]
}
is_replaced() { local now; now=$(copy_of "$1") && [ "$now" != "$2" ]; }
nothing_runs_on() { guest_exec "$1" "! pgrep -x beat" >/dev/null && pg_is_gone_from "$1"; }
pid_of() { copy_of "$1" | sed 's/.* //; s/\..*//'; }
is_in_session() { guest_exec "$1" "grep 'user.slice/.*/session-.*scope' /proc/$(pid_of "$2")/cgroup"; }
one_copy() { check "one copy of each so far" /usr/bin/python3 "$VM_HERE/beats.py" judge "$VM_RUN/beats"; }

# crash SERVICE TEXT PID: on node2
crash() {
  local before
  before=$(copy_of "$1")
  need "$1: $2 is killed" 0 guest_exec node2 "kill -KILL $3"
  need "$1: another copy runs" 120 is_replaced "$1" "$before"
  need "all run on node2" 120 all_run_on node2
}

# cut_off NODE add|del: from the other node and from the target. This machine hears its services as before.
cut_off() {
  links_apart "$([ "$2" = add ] && echo on || echo off)" "${pg_nodes[@]}"
  portal 0 "$1" "$2"
}

pg_under_systemd
pg_start_quorumd='systemctl start dbus systemd-logind quorumd'
pg_database='type: systemd:postgresql'
pg_at_boot='systemctl disable postgresql; useradd -m app; useradd -m other'
install -D -t "$install/usr/local/bin" "$VM_HERE/beat"
printf '%s\n' '#!/bin/sh' "exec su - other -c 'exec /usr/local/bin/beat wrapped'" | install /dev/stdin "$install/usr/local/bin/wrapper"
mkdir -p "$install/etc/postgresql/$IMAGE_POSTGRES/main"
echo auto >"$install/etc/postgresql/$IMAGE_POSTGRES/main/start.conf"
printf "%s = '%s'\n" data_directory /srv/payroll/pg hba_file /srv/payroll/pg/pg_hba.conf ident_file /srv/payroll/pg/pg_ident.conf \
  external_pid_file "/run/postgresql/$IMAGE_POSTGRES-main.pid" listen_addresses '*' port 5432 jit off >"$install/etc/postgresql/$IMAGE_POSTGRES/main/postgresql.conf"

beats_record node1=10.77.0.1 node2=10.77.0.2
pg_begin "  plain: {preferred_owners: node1, resources: {it: {command: /usr/local/bin/beat plain, user: nobody}}}
  su: {preferred_owners: node1, resources: {it: {command: [/usr/bin/su, '-', app, -c, exec /usr/local/bin/beat su]}}}
  wrapped: {preferred_owners: node1, resources: {it: {command: /usr/local/bin/wrapper}}}
watchdog: required"
need "all run on node1" 120 all_run_on node1
check "plain runs as nobody" guest_exec node1 "ps -o user= -p $(pid_of plain) | grep -x nobody"
for name in su wrapped; do check "logind has moved $name into a session" is_in_session node1 "$name"; done
check "the server is Debian's postgresql@$IMAGE_POSTGRES-main" guest_exec node1 "grep postgresql@$IMAGE_POSTGRES-main /proc/$(pg_server node1)/cgroup"

for name in "${services[@]}"; do check "$name is moved" guest_exec node1 "quorumctl group move $name node2"; done
need "all run on node2" 120 all_run_on node2
check "no process is left on node1" nothing_runs_on node1
one_copy

crash payroll "the server" "$(pg_server node2)"
for name in plain su wrapped; do crash "$name" "the service" "$(pid_of "$name")"; done
for name in su wrapped; do crash "$name" "su alone" "\$(ps -o ppid= -p $(pid_of "$name"))"; done
one_copy

for name in su wrapped; do check "logind has moved $name into a session" is_in_session node2 "$name"; done
cut_off node2 add
need "node2 is cut off: all run on node1" 180 all_run_on node1
check "node2 is not reset" pg_is_up node2
cut_off node2 del
need "node2 comes back, and no process is left there" 180 nothing_runs_on node2
pg_all_are_back
check "all still run on node1" all_run_on node1
one_copy
note "the copies: $(cat "$VM_RUN/check.out")"
pg_end
