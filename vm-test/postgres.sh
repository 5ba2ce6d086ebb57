# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The whole chain: a PostgreSQL on a shared disk, on one of the nodes, and a client on this machine that writes rows.
# Sourced by cases.
#
#   pg_begin MORE                 boot everything, with more in the configuration; it runs on node1, and the client writes
#   pg_under_systemd              before that: the nodes have systemd and a watchdog, and quorumd is a unit
#   pg_give_quorum_disk NODE      with disk_only, either node may have it at first: each waits a random time to reserve it
#   pg_find_owner [NODE]          $pg_owner is where the group is online, as another node than that one says
#   pg_all_are_back               boot those that are off, and wait until the cluster is healthy
#   pg_phases NODE SINCE          print what happened there when; pg_phase_times: the same as the numbers of PG_PHASES
#   pg_take_over FAULT NODE       of two nodes: the other one takes over within T; $pg_cut, $pg_began, $pg_taken, $pg_served
#   pg_end                        end the client; no row that was acknowledged may be missing
#   RENEW=6s                      longer times than the default, for a machine that is too busy for that
# shellcheck source=vm-test/server.sh
. "$VM_HERE/server.sh"
# shellcheck disable=SC2034  # for guest_exec
GUEST_EXEC_SECONDS=60
pg_address=10.77.0.100
pg_model=node_and_disk
pg_nodes=(node1 node2)
pg_boot=() # options of the guests
pg_at_boot= # a command for each node, before its quorumd starts
pg_at_first= # a command for node1, before that, once
pg_start_quorumd='quorumd >>/tmp/quorumd.log 2>&1 &'
pg_owner=node1
pg_disks=$SERVER_DISK # of the resource "disk"
pg_disk_parameters= # more of them, after a comma
pg_volumes= # a resource "volumes" between disk and file system
pg_device=$SERVER_DISK # of the file system
pg_recover='recover: behind_disk'
pg_quorum_disk="paths: ['iscsi://10.77.0.10/$TARGET_IQN/0'], initiator: 'iqn.2026-01.test:quorumd'"
pg_database="command: /usr/bin/setpriv --reuid=postgres --regid=postgres --init-groups
          $IMAGE_PG_BIN/postgres -D /srv/payroll/pg
        stop_signal: INT"

pg_configuration() { # MORE
  cat <<END
cluster: payroll
node: NODE
key_file: /etc/quorumd/payroll.key
nodes:
$(for n in "${pg_nodes[@]#node}"; do echo "  node$n: {id: $n, addresses: [10.77.0.$n, 10.77.1.$n]}"; done)
quorum: {model: $pg_model}
${RENEW:+times: {renew: $RENEW\}}
$([ $pg_model = node_majority ] || echo "quorum_disk: {$pg_quorum_disk}")
groups:
  payroll:
    preferred_owners: [node1, node2]
    resources:
      disk:
        type: ocf:quorumd:disk
        parameters: {device: "$pg_disks"$pg_disk_parameters}
        $pg_recover
$pg_volumes
      files:
        type: ocf:quorumd:filesystem
        parameters: {device: $pg_device, directory: /srv/payroll, make_directory: "true"}
        needs: [disk${pg_volumes:+, volumes}]
        $([ -n "$pg_volumes" ] || echo "$pg_recover")
      address: {type: "ocf:quorumd:address", parameters: {ip: $pg_address}}
      database:
        $pg_database
        check_tcp: 127.0.0.1:5432
        needs: files # it listens on all addresses, and recovers while this one is set
$1
END
}

# pg_template FILE RESOURCE: as it is shipped
pg_template() { awk -v name="$2:" '/^      [a-z]/ { on = $1 == name } on' "$VM_TREE/tools/templates/$1.yaml"; }

# pg_begin MORE: the whole chain, with more in the configuration; it runs on node1, and a client writes
pg_begin() {
  local name
  servers_prepare
  mkdir -p "$VM_RUN/overlay/install/etc/quorumd"
  "$VM_TREE/build/quorumctl" keygen "$VM_RUN/overlay/install/etc/quorumd/payroll.key" >/dev/null
  pg_configuration "$1" >"$VM_RUN/overlay/install/etc/quorumd/quorumd.yaml"
  servers_target_start
  for name in "${pg_nodes[@]}"; do server_start "$name" "${pg_boot[@]}"; done
  guest_ready target 90
  for name in "${pg_nodes[@]}"; do guest_ready "$name" 90; done
  servers_disks "${pg_nodes[@]}" >/dev/null || die "a node has no disk"
  for name in "${pg_nodes[@]}"; do pg_become_node "$name"; done
  need "the database runs on node1" 120 pg_runs_on node1
  pg_client_begin
}

# pg_write_rows ADDRESS FILE [PORT [PAUSE]]: in the background, $! is the client
pg_write_rows() {
  nsenter --net="/proc/$VM_HOLDER/ns/net" setpriv --pdeathsig KILL /usr/bin/python3 "$VM_HERE/rows.py" "$@" >"$2.out" 2>&1 &
}

pg_client_begin() {
  pg_write_rows $pg_address "$VM_RUN/rows"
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

pg_join() {
  server_disks "$1" >/dev/null || die "$1 has no disk"
  pg_become_node "$1"
}

# Its clock is set by this machine's: the RTC has whole seconds.
pg_become_node() {
  guest_exec "$1" "date -s @$EPOCHREALTIME; sed -i s/NODE/$1/ /etc/quorumd/quorumd.yaml" >/dev/null
  [ "$1" != node1 ] || [ -e "$VM_RUN/rows" ] || [ $pg_model = node_majority ] ||
    guest_exec node1 "quorumctl disk format --config /etc/quorumd/quorumd.yaml" >/dev/null || die "no quorum disk"
  guest_exec "$1" "quorumctl cluster create /etc/quorumd/quorumd.yaml" >/dev/null || die "no store on $1"
  [ -z "$pg_at_first" ] || guest_exec "$1" "$pg_at_first" >"$VM_RUN/first" || die "$1: $(cat "$VM_RUN/first")"
  pg_at_first=
  [ ${#pg_boot[@]} = 0 ] || pg_log_outside "$1"
  [ -z "$pg_at_boot" ] || guest_exec "$1" "$pg_at_boot" >/dev/null
  pg_quorumd "$1"
}

# A reset takes the log with it, so the console gets a copy, with the time.
# shellcheck disable=SC2016  # the guest's shell expands it
pg_log_outside() {
  guest_exec "$1" 'touch /tmp/quorumd.log
    (tail -f /tmp/quorumd.log | while read -r line; do echo "${EPOCHREALTIME%???} $line"; done >/dev/console &)' >/dev/null
}

pg_under_systemd() {
  local units=$VM_RUN/overlay/install/etc/systemd/system
  pg_boot=(watchdog=softdog systemd=yes net.ifnames=0 systemd.unit=basic.target systemd.wants=vm-shell.service)
  pg_start_quorumd='systemctl start dbus quorumd'
  # shellcheck disable=SC2034  # for guest_exec
  GUEST_EXEC_SECONDS=120
  image_prepare
  servers_with_systemd
  mkdir -p "$units/quorumd.service.d"
  sed 's|@SBINDIR@|/usr/local/sbin|' "$VM_TREE/tools/dist/quorumd.service.in" >"$units/quorumd.service"
  printf '%s\n' '[Service]' StandardError=append:/tmp/quorumd.log >"$units/quorumd.service.d/log.conf"
}

pg_quorumd() { guest_exec "$1" "$pg_start_quorumd" >/dev/null; }
pg_quorumd_again() { guest_exec "$1" "pkill -x quorumd; pidwait -x quorumd" >/dev/null; pg_quorumd "$1"; }

pg_is_up() { [ -n "${guest_pid[$1]:-}" ] && guest_alive "$1"; }
pg_is_healthy() { guest_exec "$1" "quorumctl status" >/dev/null; }

pg_holds() { guest_exec "$1" "quorumctl status --json | cat" | gojq -e '.state == "owner"' >/dev/null; }
pg_give_quorum_disk() {
  local said
  pg_holds "$1" || said=$(guest_exec "$1" "quorumctl handover $1") || die "no hand-over: $said"
  need "$1 holds the quorum disk" 30 pg_holds "$1"
}

pg_find_owner() {
  local name
  for name in "${pg_nodes[@]}"; do
    if [ "$name" = "${1:-}" ] || ! pg_is_up "$name"; then continue; fi
    pg_owner=$(guest_exec "$name" "quorumctl group list | cat" | awk '$2 == "online" && $3 ~ /^node/ { print $3 }')
    [ -n "$pg_owner" ]
    return
  done
}

pg_all_are_back() {
  local name
  for name in "${pg_nodes[@]}"; do
    if ! pg_is_up "$name"; then
      [ -z "${guest_pid[$name]:-}" ] || guest_forget "$name"
      server_start "$name" "${pg_boot[@]}"
      guest_ready "$name" 90
      pg_join "$name"
    fi
  done
  for name in "${pg_nodes[@]}"; do need "$name says that all is well" 120 pg_is_healthy "$name"; done
  need "the group is online" 60 pg_find_owner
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
    if [ "$name" = target ] || guest_is_frozen "$name"; then continue; fi
    guest_exec "$name" "tail -n 40 /tmp/quorumd.log; date -u +'its clock: %T'; quorumctl why | cat" | sed "s/^/# $name: /"
  done
  die "not in $2 s, by $(date -u +%T): $text"
}

# The longest time without a row since then: a stop in order lets the client write on at first.
pg_gap_since() {
  awk -v since="$1" 'BEGIN { last = since } $1 > since { if ($1 - last > most) { most = $1 - last; end = $1 }; last = $1 }
    END { print end - since }' "$VM_RUN/rows" | round_up
}

# pg_longest_gap FILE SINCE: the longest time without a row, until now, rounded up
pg_longest_gap() {
  awk -v last="$2" -v now="$EPOCHREALTIME" '$1 > last { if ($1 - last > most) most = $1 - last; last = $1 }
    END { print (now - last > most ? now - last : most) }' "$1" | round_up
}
# pg_one_connection FILE SINCE
pg_one_connection() { awk -v since="$2" '$1 > since - 1 && !($3 in seen) { seen[$3]; n++ } END { exit n != 1 }' "$1"; }
# It ignores SIGTERM, so an unmount has to wait for it.
pg_shell_in() { guest_exec "$1" "(cd $2 && trap '' TERM && exec sleep 9999) >/dev/null 2>&1 &" >/dev/null; }
pg_is_over() { [ "$(now_ms)" -gt "$1" ]; }
# For the length of a fault
pg_for_seconds() { VM_PAUSE=0.1 wait_until 600 pg_is_over $(($(now_ms) + $1 * 1000)); }
pg_server() { guest_exec "$1" "head -n 1 /srv/payroll/pg/postmaster.pid"; }

# shellcheck disable=SC2034  # for cases
PG_PHASES=(missed quorum taken mounted wait-over address database client)

# pg_phase_times NODE SINCE: seconds since then, by this machine's clock
pg_phase_times() {
  local late
  guest_exec "$1" "quorumctl history --json | cat" >"$VM_RUN/history"
  # shellcheck disable=SC2016  # the guest's shell expands it
  late=$(guest_exec "$1" 'echo $EPOCHREALTIME' | awk '{ "date +%s.%N" | getline now; printf "%.3f", now - $1; exit }')
  # shellcheck disable=SC2016  # variables of gojq
  gojq -r --arg node "$1" --argjson late "$late" --argjson since "$2" '
    map(select(.node == $node)) | last | (.unix_ms / 1000 + $late - $since) as $zero |
    ([(.phases[] | {(.name): .ms}), (.resources[] | {(.name): .online_ms})] | add) as $at |
    [$at["missed", "quorum", "disk", "files", "starts", "address", "database"] |
      if . then ($zero + . / 1000) * 10 | ceil / 10 | tostring else "-" end] | join(" ")' "$VM_RUN/history"
  pg_gap_since "$2"
}

pg_recovered_early() {
  guest_exec "$1" "quorumctl history --json | cat" |
    gojq -e 'last | [.cause, (.phases[].name | select(. != "heard" and . != "missed"))] == ["lost", "quorum", "recovers", "starts", "online"]'
}

pg_phases() {
  guest_exec "$1" "quorumctl history | cat" | awk -v RS= '{ last = $0 } END { print last }' | sed 's/^/# /'
  note "the client has written again $(pg_gap_since "$2") s after the fault"
}

# pg_is_undisturbed NODE SERVER SINCE: the same PostgreSQL and the same connection. The checker's writer ends at its first error.
pg_is_undisturbed() {
  [ "$(pg_server "$1")" = "$2" ] && pg_one_connection "$VM_RUN/rows" "$3" &&
    guest_exec "$1" "pgrep -x writer && ! quorumctl group show payroll | grep failed" && return
  guest_exec "$1" "tail -n 40 /tmp/quorumd.log /run/stamp.log; dmesg | tail -n 20"
  false
}

pg_is_in_time() { awk -v s="$1" 'BEGIN { exit !(s + 0 > 0 && s <= 10) }'; }

pg_take_over() {
  local cut times
  pg_owner=node$((3 - ${2#node}))
  "$@"
  cut=$EPOCHREALTIME
  need "$1 $2: $pg_owner takes over, and the client goes on" 120 pg_rows_since "$cut"
  need "the group is online" 60 pg_runs_on "$pg_owner"
  mapfile -t times < <(pg_phase_times "$pg_owner" "$cut" | xargs -n 1)
  # shellcheck disable=SC2034  # for cases
  pg_cut=$cut pg_began=${times[4]} pg_taken=${times[2]} pg_served=${times[7]}
  check "it begins after $pg_began s, at most 10; disks after $pg_taken s, client after $pg_served s" pg_is_in_time "$pg_began"
}
