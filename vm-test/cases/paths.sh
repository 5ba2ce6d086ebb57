# shellcheck shell=bash
# two of the kernel's paths to the quorum disk and, with dm-multipath, to a database: one is lost, then the other, then both
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck disable=SC2034  # for pg_begin
SERVER_PATHS=2 pg_model=disk_only pg_quorum_disk="device: ${SERVER_DISK/f722/f720}"

status() { guest_exec "$1" "quorumctl status --json | cat" | gojq -r "$2" 2>/dev/null; }
quorum_paths() { [ "$(status "$1" '[.paths[] | select(.state == "ready")] | length')" = "$2" ]; }
starts() { guest_exec "$1" "grep -c 'starting PostgreSQL' /tmp/quorumd.log"; }
never_lost() { guest_lacks "$1" 'lease over|ownership lost' /tmp/quorumd.log && [ "$(starts "$1")" = 1 ]; }
has_paths() { server_has_paths "$@" && quorum_paths "$@"; }
# A unit attention delays the key of the spare path by one round.
has_spare_path() { has_paths "$1" 2 && [ "$(status "$1" '[.paths[].key | strings] | length')" = 2 ]; }
moves_to() { guest_exec "$1" "quorumctl group reset payroll; quorumctl group move payroll $1" >/dev/null; pg_runs_on "$1"; }

pg_begin ""
need "node1 has two paths to both disks" 60 has_paths node1 2
pg_give_quorum_disk node1
need "with a key on both paths" 30 has_spare_path node1
bad_before=$(status node1 .stats.rounds_bad)
for number in 0 1; do
  portal $number node1 add
  need "path $number is lost" 90 server_has_paths node1 1
  need "the client goes on" 60 pg_rows_since "$EPOCHREALTIME"
  portal $number node1 del
  need "it is back" 120 has_spare_path node1
done
note "$(status node1 '.stats | tojson')"
check "the path that beat was cut" pg_said node1 "is ours on another nexus"
check "no round was missed" [ "$(status node1 .stats.rounds_bad)" -eq "$bad_before" ]
check "no lease has ended, and no write has failed" never_lost node1

note "node2 takes over with one path; its other one was never registered"
portal 1 node2 add
need "node2 has one path" 90 server_has_paths node2 1
cut=$EPOCHREALTIME
portal 0 node1 add
portal 1 node1 add
need "node1 has none: node2 takes over" 120 pg_runs_on node2
need "the client goes on" 60 pg_rows_since "$EPOCHREALTIME"
pg_phases node2 "$cut"
portal 1 node2 del
need "the other path of node2 is back" 120 has_paths node2 2
portal 0 node2 add
need "and is its only one" 90 server_has_paths node2 1
need "the client goes on" 60 pg_rows_since "$EPOCHREALTIME"
check "no write has failed" never_lost node2

note "the fenced node comes back"
portal 0 node1 del
portal 1 node1 del
need "node1 has its paths" 120 server_has_paths node1 2
need "it has stopped everything" 60 pg_is_gone_from node1
check "it cannot write" guest_exec node1 "! dd if=/dev/zero of=$SERVER_DISK bs=1M seek=512 count=1 oflag=direct"
wait_until 15 pg_said node1 "is not the one"
check "it takes the quorum disk for no other one" [ $? != 0 ]
need "it gets the database again" 180 moves_to node1
check "with a new map" pg_said node1 "removed and found again"
need "the client goes on" 60 pg_rows_since "$EPOCHREALTIME"

note "a path to the quorum disk that comes after the start"
second="iscsiadm -m node -T $TARGET_IQN -p $TARGET_PORTAL_2"
portal 0 node2 del
need "node2 has its paths" 120 server_has_paths node2 2
pg_end
check "the database is stopped" guest_exec node1 "quorumctl group stop payroll"
guest_exec node2 "$second --logout" >/dev/null
pg_quorumd_again node2
need "quorumd has started with one" 60 quorum_paths node2 1
guest_exec node2 "$second --login" >/dev/null
need "the other one comes" 120 server_has_paths node2 2
need "and quorumd uses both" 60 quorum_paths node2 2
portal 0 node2 add
need "the first one goes, and the other one stays" 60 quorum_paths node2 1
