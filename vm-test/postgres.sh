# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The whole chain: a PostgreSQL on a shared disk, on one of two nodes, and a client on this machine that writes rows.
# Sourced by cases.
#
#   pg_begin MORE                 boot everything, with more in the configuration; it runs on node1, and the client writes
#   pg_phases NODE SINCE          print what happened there when
#   pg_end                        end the client; no row that was acknowledged may be missing
# shellcheck source=vm-test/server.sh
. "$VM_HERE/server.sh"
# shellcheck disable=SC2034  # for guest_exec
GUEST_EXEC_SECONDS=60
pg_address=10.77.0.100
pg_model=node_and_disk
pg_quorum_disk="paths: ['iscsi://10.77.0.10/$TARGET_IQN/0'], initiator: 'iqn.2026-01.test:quorumd'"

pg_configuration() { # MORE
  cat <<END
cluster: payroll
node: NODE
key_file: /etc/quorumd/payroll.key
nodes:
  node1: {id: 1, addresses: [10.77.0.1, 10.77.1.1]}
  node2: {id: 2, addresses: [10.77.0.2, 10.77.1.2]}
quorum: {model: $pg_model}
quorum_disk: {$pg_quorum_disk}
groups:
  payroll:
    preferred_owners: [node1, node2]
    resources:
      disk: {type: "ocf:quorumd:disk", recover: behind_disk, parameters: {device: $SERVER_DISK}}
      files:
        type: ocf:quorumd:filesystem
        parameters: {device: $SERVER_DISK, directory: /srv/payroll, make_directory: "true"}
        needs: disk
        recover: behind_disk
      address: {type: "ocf:quorumd:address", parameters: {ip: $pg_address}}
      database:
        command: /usr/bin/setpriv --reuid=postgres --regid=postgres --init-groups
          /usr/lib/postgresql/15/bin/postgres -D /srv/payroll/pg
        stop_signal: INT
        check_tcp: $pg_address:5432
        needs: [files, address]
$1
END
}

# pg_begin MORE: the whole chain, with more in the configuration; it runs on node1, and a client writes
pg_begin() {
  local name
  servers_prepare
  mkdir -p "$VM_RUN/overlay/install/etc/quorumd"
  "$VM_TREE/build/quorumctl" keygen "$VM_RUN/overlay/install/etc/quorumd/payroll.key" >/dev/null
  pg_configuration "$1" >"$VM_RUN/overlay/install/etc/quorumd/quorumd.yaml"
  guest_start target target state=sync portals="$SERVER_PATHS"
  for name in node1 node2; do server_start "$name"; done
  target_ready 90 >/dev/null
  for name in node1 node2; do
    guest_ready "$name" 90
    pg_join "$name"
  done
  need "the database runs on node1" 120 pg_runs_on node1
  nsenter --net="/proc/$VM_HOLDER/ns/net" setpriv --pdeathsig TERM \
    /usr/bin/python3 "$VM_HERE/rows.py" $pg_address "$VM_RUN/rows" >"$VM_RUN/rows.out" 2>&1 &
  pg_client=$!
  need "a client writes" 30 pg_rows_since 0
}

# The client's own sum
pg_end() {
  kill -TERM "$pg_client"
  wait "$pg_client"
  check "no row that was acknowledged is lost" grep ' 0 of them missing' "$VM_RUN/rows.out"
  note "$(cat "$VM_RUN/rows.out")"
}

# A machine becomes a node. Its clock is set by this one: the RTC has whole seconds.
pg_join() {
  server_disks "$1" >/dev/null || die "$1 has no disk"
  guest_exec "$1" "date -s @$EPOCHREALTIME; sed -i s/NODE/$1/ /etc/quorumd/quorumd.yaml" >/dev/null
  [ "$1" != node1 ] || [ -e "$VM_RUN/rows" ] || guest_exec node1 "quorumctl disk format --config /etc/quorumd/quorumd.yaml" >/dev/null ||
    die "no quorum disk"
  guest_exec "$1" "quorumctl cluster create /etc/quorumd/quorumd.yaml" >/dev/null || die "no store on $1"
  pg_quorumd "$1"
}

# Start quorumd; each line of its log gets the time.
# shellcheck disable=SC2016  # variables of the guest's shell
pg_quorumd() {
  guest_exec "$1" 'quorumd 2>&1 | while IFS= read -r line; do echo "$EPOCHREALTIME $line"; done >>/tmp/quorumd.log &' \
    >/dev/null
}

pg_said() { guest_exec "$1" "grep -F -- '$2' /tmp/quorumd.log" >/dev/null; }
pg_runs_on() { guest_exec "$1" "quorumctl group list | cat" | grep -q "^payroll  *online  *$1"; }
pg_is_gone_from() { guest_exec "$1" "! pgrep -x postgres && ! grep /srv/payroll /proc/mounts" >/dev/null; }
# Some that were begun after a cut
pg_rows_since() { [ -e "$VM_RUN/rows" ] && awk -v since="$1" '$1 > since + 1 { n++ } END { exit n < 10 }' "$VM_RUN/rows"; }

# need TEXT SECONDS COMMAND...: without it the rest has no meaning
need() {
  local text=$1 name
  wait_until "$2" "${@:3}" && pass "$text" && return
  # shellcheck disable=SC2154  # lib.sh sets it
  for name in "${!guest_pid[@]}"; do
    [ "$name" = target ] || guest_exec "$name" "tail -n 40 /tmp/quorumd.log" | sed "s/^/# $name: /"
  done
  die "not in $2 s: $text"
}

# pg_phases NODE SINCE: what happened there when, in seconds since then, by this machine's clock
pg_phases() {
  local text pattern late
  # shellcheck disable=SC2016  # variables of the guest's shell
  guest_exec "$1" 'cat /tmp/quorumd.log; dmesg --time-format iso | grep EXT4-fs | while read -r at line; do
    echo "$(date -d "$at" +%s.%N) $line"; done; echo "$EPOCHREALTIME now"' >"$VM_RUN/phases"
  late=$(awk -v now="$EPOCHREALTIME" 'END { printf "%.3f", now - $1 }' "$VM_RUN/phases")
  while IFS=: read -r text pattern; do
    awk -v since="$2" -v late="$late" -v text="$text" -v pattern="$pattern" '$1 + late > since && $0 ~ pattern {
      printf "# %6.1f s  %s\n", $1 + late - since, text; exit }' "$VM_RUN/phases"
  done <<'END'
detected:is not heard any more
decided:group payroll: (started|its disks are recovered) here
the disk is taken:payroll/disk: .* is ours
it is mounted:mounted filesystem
the wait is over:group payroll: started here
the database starts:starting PostgreSQL
the database is up:ready to accept connections
END
  awk -v since="$2" '$1 > since + 1 { printf "# %6.1f s  the client has written a row\n", $1 - since; exit }' "$VM_RUN/rows"
}
