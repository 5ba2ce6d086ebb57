# shellcheck shell=bash
# Pacemaker's textbook group, with PostgreSQL and with MariaDB: cuts of all networks, and ROUNDS (1) cuts of a busy owner
# SPDX-License-Identifier: Apache-2.0
# Each group is a disk, Filesystem, IPaddr2 and Debian's agent of the server, with what the import of Pacemaker sets.
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/beats.sh
. "$VM_HERE/beats.sh"
# shellcheck source=vm-test/series.sh
. "$VM_HERE/series.sh"
IMAGE_PACKAGES+=$IMAGE_SERVICES
SERVER_REPLACEMENT_S=120 # as installed
BUSY_S=14                # from before a cut until its time to stop is over
shop_disk=$(server_disk 3)

# textbook_group NAME DISK ADDRESS AGENT PARAMETERS
textbook_group() {
  cat <<END
  $1:
    preferred_owners: [node1, node2]
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: $2}}
      files: {type: "ocf:heartbeat:Filesystem", needs: disk, parameters: {device: $2, directory: /srv/$1, fstype: ext4}}
      address: {type: "ocf:heartbeat:IPaddr2", needs: files, parameters: {ip: $3, cidr_netmask: 24}}
      database: {type: "ocf:heartbeat:$4", needs: address, on_quorum_loss: suspend, start_timeout: 5m, parameters: {$5}}
END
}

pg_configuration() {
  cat <<END
cluster: payroll
node: NODE
key_file: /etc/quorumd/payroll.key
nodes:
  node1: {id: 1, addresses: [10.77.0.1, 10.77.1.1]}
  node2: {id: 2, addresses: [10.77.0.2, 10.77.1.2]}
quorum_disk: {$pg_quorum_disk}
watchdog: required
groups:
END
  textbook_group payroll "$SERVER_DISK" $pg_address pgsql \
    "pgctl: $IMAGE_PG_BIN/pg_ctl, psql: $IMAGE_PG_BIN/psql, pgdata: /srv/payroll/pg, socketdir: /run/postgresql"
  textbook_group shop "$shop_disk" 10.77.0.101 mysql "datadir: /srv/shop/mysql, pid: /run/mysqld/mysqld.pid,
        additional_parameters: --bind-address=0.0.0.0 --skip-name-resolve --innodb-log-file-size=8M"
}

# With the database that the package has made.
make_shop_disk() {
  mkdir -p "$VM_RUN/store" "$VM_RUN/shop"
  tar -xf "$IMAGE_TAR" -C "$VM_RUN/shop" --numeric-owner --strip-components=3 ./var/lib/mysql
  image_file "$VM_RUN/shop" 256 "$VM_RUN/store/lun3"
}

answers_on() { awk -v name="$1" -v node="$2" -v now="$EPOCHREALTIME" '$2 == name && $3 == node && $1 > now - 2 { n++ } END { exit !n }' "$VM_RUN/beats"; }
both_run_on() {
  answers_on payroll "$1" && answers_on shop "$1" &&
    [ "$(guest_exec "$1" "quorumctl group list | cat" | grep -c "^[a-z]*  *online  *$1")" = 2 ]
}
servers_of() { guest_exec "$1" "head -qn 1 /srv/payroll/pg/postmaster.pid /run/mysqld/mysqld.pid" | xargs; }
nothing_is_on() { guest_exec "$1" "! pgrep -x 'postgres|mariadbd' && ! grep -q /srv/ /proc/mounts" >/dev/null; }
nobody_is_reset() { pg_is_up node1 && pg_is_up node2; }
one_copy() { check "never on two nodes" /usr/bin/python3 "$VM_HERE/beats.py" judge "$VM_RUN/beats"; }
has_logged() { [ "$(grep -ac -- "$2" "$VM_RUN/$1.log")" -gt "$3" ]; }
# The later one of both groups.
harmless_ms() { grep -aoP '(payroll|shop) is suspended, \K[0-9]+' "$VM_RUN/$1.log" | tail -n 2 | sort -n | tail -n 1; }

# cut_off add|del NODE...: from each other and from the target. This machine hears their servers as before.
cut_off() {
  local name
  links_apart "$([ "$1" = add ] && echo on || echo off)" "${pg_nodes[@]}"
  for name in "${@:2}"; do portal 0 "$name" "$1"; done
}

# In that guest, and on this machine.
eat_processors() {
  guest_exec "$1" "(timeout $BUSY_S sh -c 'while :; do :; done' &)" >/dev/null
  timeout $BUSY_S sh -c 'while :; do :; done' &
}

# resumes TEXT SECONDS NODE...: node1 has the groups, and these are cut off for so long
resumes() {
  local servers suspensions
  servers=$(servers_of node1) suspensions=$(grep -ac 'shop is suspended' "$VM_RUN/node1.log")
  eat_processors node1
  cut_off add "${@:3}"
  pg_for_seconds "$2"
  cut_off del "${@:3}"
  check "$1: the groups were suspended" has_logged node1 'quorum-runner: shop is suspended' "$suspensions"
  need "$1: both serve on node1 again" 120 both_run_on node1
  check "they are the same servers, $servers" test "$(servers_of node1)" = "$servers"
  check "no node is reset" nobody_is_reset
}

pg_under_systemd
pg_start_quorumd='systemctl start dbus systemd-logind quorumd'
pg_at_boot="mkdir -p /srv/payroll /srv/shop; install -d -o mysql /var/log/mysql; udevadm wait $shop_disk"
for unit in mariadb.{service,socket} mariadb-extra.socket; do ln -s /dev/null "$VM_RUN/overlay/install/etc/systemd/system/$unit"; done
make_shop_disk
beats_record node{1=10.77.0.1,2=10.77.0.2}{,:3306}
pg_begin ""
need "both run on node1" 240 both_run_on node1
# shellcheck disable=SC2016  # the guest's shell expands it
check "logind has moved MariaDB into a session" guest_exec node1 'grep session-.*scope /proc/$(cat /run/mysqld/mysqld.pid)/cgroup'

pg_all_are_back
resumes "all networks are cut" 15 node1 node2
pg_all_are_back
need "node2 is paused" 0 guest_exec node1 "quorumctl node pause node2 >/dev/null"
views=$(grep -ac 'leads epoch [0-9]*, nodes {node2}' "$VM_RUN/node2.log")
resumes "node1 is cut off" 20 node1
check "node2 has led a view without it" has_logged node2 'leads epoch [0-9]*, nodes {node2}' "$views"
need "node2 is resumed" 30 guest_exec node1 "quorumctl node resume node2 >/dev/null"
one_copy

series_begin textbook cut-off harmless-ms client
for round in $series; do
  series_has_time || break
  pg_all_are_back
  victim=${pg_owner:0:5} # a line for each group
  other=node$((3 - ${victim#node}))
  eat_processors "$victim"
  cut=$EPOCHREALTIME
  cut_off add "$victim"
  need "$victim is cut off: both run on $other" 240 both_run_on "$other"
  need "the client goes on" 60 pg_rows_since "$cut"
  cut_off del "$victim"
  need "it comes back, and nothing is left there" 180 nothing_is_on "$victim"
  check "no node is reset" nobody_is_reset
  one_copy
  series_row "$round" "$victim" "$(harmless_ms "$victim")" "$(pg_gap_since "$cut")"
  guest_exec "$victim" "systemctl restart quorumd" >/dev/null # from its fourth fall on it would stay out, for up to 10 minutes
done
note "the copies: $(cat "$VM_RUN/check.out")"
pg_end
series_end
