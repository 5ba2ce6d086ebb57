# shellcheck shell=bash
# PostgreSQL on LVM on an array with two controllers: each goes and comes, ROUNDS times in all (2); a pause of PAUSE seconds (25); growth; a power cut
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/postgres.sh
. "$VM_HERE/postgres.sh"
# shellcheck source=vm-test/checker.sh
. "$VM_HERE/checker.sh"
# shellcheck disable=SC2034  # for pg_begin
SERVER_PATHS=2 SERVER_VOLUME=yes TARGET_OPTIONS=(alua=yes) pg_quorum_disk="device: $(server_disk 0)" pg_device=/dev/records/data
# shellcheck disable=SC2034
pg_volumes=$(pg_template lvm volumes) checker_portal=10.77.0.11 SERVER_MULTIPATH=multipath-queue.conf
# shellcheck disable=SC2034  # the file system is where the first extent begins
pg_at_first="vgcreate -q -Zn --dataalignment 1m records $SERVER_DISK && lvcreate -q -an -Zn -Wn -n data -L 128M records &&
  { quorumctl validate storage --json >/tmp/validated; vgchange -q -an records; vgchange -q --setautoactivation n records; }"
install -D -m 644 <(echo 'global { system_id_source = "uname" }') "$VM_RUN/overlay/install/etc/lvm/lvmlocal.conf"

OPTIMIZED=0 NON_OPTIMIZED=1 UNAVAILABLE=3 TRANSITION=15
# controllers STATE STATE
controllers() { guest_exec target "controllers $1 $2"; }
# only NUMBER STATE: the other one serves
only() { if [ "$1" = 1 ]; then controllers "$2" $OPTIMIZED; else controllers $OPTIMIZED "$2"; fi; }
goes_on() { need "$1: the client goes on" 90 pg_rows_since "$EPOCHREALTIME"; }
monitor() { guest_exec "$1" "OCF_RESKEY_device=$SERVER_DISK QUORUMD_CLUSTER=payroll $SERVER_AGENT monitor"; }
has_new_paths() {
  guest_exec "$1" "quorumctl status --json | cat" | gojq -e '.paths | map(.state == "ready" and .logins > 1) == [true, true]' >/dev/null
}
has_size() { [ "$(guest_exec "$1" "blockdev --getsize64 $SERVER_DISK")" = $(($2 << 20)) ]; }

pg_begin "$(checker_resource)"
checker_begin
check "validate has named the volume group while it would activate itself" guest_exec node1 \
  "grep -o 'vgchange --setautoactivation n records' /tmp/validated"
pg_all_are_back
server=$(pg_server node1) since=$EPOCHREALTIME
guest_exec node1 "pkill -KILL -x quorum-path"
need "every quorum-path is killed, and replaced" 60 has_new_paths node1

for ((round = 0; round < ${ROUNDS:-2}; round++)); do
  away=$((round % 2 + 1))
  only $away $UNAVAILABLE
  need "controller $away is unavailable" 60 server_has_paths node1 1
  check "the disk is still the owner's" monitor node1
  goes_on "without it"
  controllers $TRANSITION $TRANSITION
  pg_for_seconds 2
  only $away $NON_OPTIMIZED
  need "both were in transition, and it is back" 60 server_has_paths node1 2
  goes_on "with it"
done
check "no restart, no failed write" pg_is_undisturbed node1 "$server" "$since"

if [ "${PAUSE:-25}" != 0 ]; then
  guest_freeze target
  pg_for_seconds "${PAUSE:-25}"
  guest_thaw target
  goes_on "the array has paused"
  for name in node1 node2; do need "$name has both paths again" 90 server_has_paths $name 2; done
  check "no restart, no failed write" pg_is_undisturbed node1 "$server" "$since"
fi

guest_exec target "grow_lun $SERVER_LUN 640"
need "the LUN has grown, and the owner sees it" 60 has_size node1 640
check "the file system grows into the new part" guest_exec node1 \
  "pvresize $SERVER_DISK && lvextend -l +8 records/data $SERVER_DISK:150-157 && resize2fs $pg_device"
check "no restart, no failed write" pg_is_undisturbed node1 "$server" "$since"

pg_all_are_back
only 1 $UNAVAILABLE
for name in node1 node2; do need "controller 1 is unavailable to $name" 60 server_has_paths $name 1; done
goes_on "without it"
pg_take_over guest_power_cut node1
need "the checker sees node2" 60 checker_sees node2
fenced=$(checker_fenced_since "$pg_cut")
note "the array shows node2's reservation after $fenced s"
# The agent's speed is judged only in a series, which has the host for itself.
[ "${ROUNDS:-2}" = 0 ] || check "that is at most 10" pg_is_in_time "$fenced"

note "the controller on which node2 has never had a key becomes its only one"
server=$(pg_server node2) since=$EPOCHREALTIME
only 2 $UNAVAILABLE
goes_on "on that one"
check "no restart, no failed write" pg_is_undisturbed node2 "$server" "$since"
pg_end
checker_end
