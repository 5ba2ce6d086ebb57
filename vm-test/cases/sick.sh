# shellcheck shell=bash
# the owner cannot start a process, runs out of memory, or its system disk hangs or fails; then all nodes at once
# SPDX-License-Identifier: Apache-2.0
# node1 has a watchdog and node2 has none; node3 is the third vote. MISHAPS="forks hang" and VICTIMS="node1 all" choose some.
# `memory` is a leak that the OOM killer ends again and again. `thrash` fills a tmpfs, so no kill helps and all programs stall.
# shellcheck source=vm-test/server.sh
. "$VM_HERE/server.sh"
# shellcheck source=vm-test/beats.sh
. "$VM_HERE/beats.sh"
# shellcheck disable=SC2034  # for guest_exec
GUEST_EXEC_SECONDS=60
IMAGE_PACKAGES+=$IMAGE_SERVICES
root=$VM_RUN/overlay/install
SERVICES=(command unit script)
NODES=(node1 node2 node3)
# How long each lasts: until the checks have run out, with all repetitions. All times are the defaults.
declare -A LASTS_S=([forks]=70 [memory]=60 [thrash]=60 [hang]=195 [failure]=80)
SILENT_MAX_S=30

need() {
  local failed=$VM_FAILED
  check "$@"
  [ "$VM_FAILED" = "$failed" ] && return
  guest_exec node3 "quorumctl status; tail -n 30 /run/quorumd.log" | sed "s/^/# /"
  die "$1"
}

write_services() {
  install -D -t "$root/usr/local/bin" "$VM_HERE/beat"
  printf '%s\n' '[Service]' 'ExecStart=/usr/local/bin/beat unit' >"$root/etc/systemd/system/beat.service"
  install /dev/stdin "$root/usr/local/bin/script" <<'END'
#!/bin/sh
case $1 in
  start) setsid /usr/local/bin/beat script </dev/null >/dev/null 2>&1 & ;;
  stop) pkill -KILL -f 'bin/beat script$'; exit 0 ;;
  monitor) pgrep -f 'bin/beat script$' >/dev/null || exit 7 ;;
esac
END
  # It is forked before the harm, and ends that without a program.
  install /dev/stdin "$root/usr/local/bin/harm" <<'END'
#!/bin/bash
exec 3<> <(:)
echo -1000 >/proc/self/oom_score_adj
echo $$ >/sys/fs/cgroup/cgroup.procs # systemd would end it with the shell
if [ "$1" = memory ]; then
  while ((SECONDS < $2)); do
    (echo 0 >/proc/self/oom_score_adj && exec tail /dev/zero)
    read -rt 10 -u 3
  done
elif [ "$1" = forks ]; then
  read -r most </proc/sys/kernel/threads-max
  echo 20 >/proc/sys/kernel/threads-max
  read -rt "$2" -u 3
  echo "$most" >/proc/sys/kernel/threads-max
else
  mount -o remount,size=2G /dev/shm
  (echo 0 >/proc/self/oom_score_adj && exec cat /dev/zero >/dev/shm/all) &
  read -rt "$2" -u 3
  kill -KILL $!
  : >/dev/shm/all
fi
END
}

write_configuration() {
  mkdir -p "$root/etc/quorumd"
  "$VM_TREE/build/quorumctl" keygen "$root/etc/quorumd/sick.key" >/dev/null
  cat >"$root/etc/quorumd/quorumd.yaml" <<END
cluster: sick
node: NODE
key_file: /etc/quorumd/sick.key
nodes:
$(for n in 1 2 3; do echo "  node$n: {id: $n, addresses: [10.77.1.$n]}"; done)
groups:
  command: {owners: [node1, node2], command: [/usr/local/bin/beat, command]}
  unit: {owners: [node1, node2], type: "systemd:beat.service"}
  script: {owners: [node1, node2], script: /usr/local/bin/script}
END
}

boot() {
  local name more=()
  for name; do
    [ "$name" != node1 ] || more=(watchdog=softdog)
    [ "$name" = node3 ] || more+=(systemd=yes net.ifnames=0 systemd.unit=basic.target systemd.wants=vm-shell.service)
    server_start "$name" "${more[@]}"
    more=()
  done
  for name; do guest_ready "$name" 400; done
}

# start NAME [COMMAND]: a machine that has booted has no store, and joins
start() {
  guest_exec "$1" "date -s @$EPOCHREALTIME && sed -i s/NODE/$1/ /etc/quorumd/quorumd.yaml && ${2:-true}" || return
  case $1 in
    node1) guest_exec node1 "echo 'watchdog: required' >>/etc/quorumd/quorumd.yaml && systemctl start dbus quorumd" ;;
    node2) guest_exec node2 "systemctl start dbus quorumd" ;;
    node3) guest_exec node3 "quorumd >/run/quorumd.log 2>&1 &" ;;
  esac
}

reboot() {
  local name
  for name; do guest_power_cut "$name"; done
  boot "$@"
  for name; do need "$name boots again" start "$name"; done
}

# ------------------------------------------------ what the services and the status say

# beats_on SERVICE: the node that it was heard from in the last two seconds
beats_on() { tail -n 200 "$VM_RUN/beats" | awk -v name="$1" -v now="$EPOCHREALTIME" '$2 == name && $1 > now - 2 { node = $3 } END { print node }'; }
# copies SERVICE SINCE; nodes_of SERVICE SINCE; silence SERVICE SINCE: the longest, in seconds
copies() { awk -v name="$1" -v since="$2" '$2 == name && $1 > since && !seen[$3 $4]++ { n++ } END { print n + 0 }' "$VM_RUN/beats"; }
nodes_of() { awk -v name="$1" -v since="$2" '$2 == name && $1 > since { print $3 }' "$VM_RUN/beats" | sort -u | xargs; }
oom_kills() { grep -ac 'Killed process.*(beat)' "$VM_RUN/node1.log" || true; }
silence() {
  awk -v name="$1" -v last="$2" -v now="$EPOCHREALTIME" '$2 == name && $1 > last { if ($1 - last > most) most = $1 - last; last = $1 }
    END { printf "%d", (now - last > most ? now - last : most) + 0.5 }' "$VM_RUN/beats"
}
beats() { [ -n "$(beats_on "$1")" ]; }
all_beat_on() {
  local service
  for service in "${SERVICES[@]}"; do [ "$(beats_on "$service")" = "$1" ] || return; done
}
is_well() { guest_exec node3 "quorumctl status >/run/status && ! grep -e unfit -e 'no node to go' /run/status"; }

gather_on() {
  guest_exec node3 "(for group in ${SERVICES[*]}; do quorumctl group reset \$group && quorumctl group move \$group $1 & done; wait)" >/dev/null
  all_beat_on "$1" && is_well
}

# ------------------------------------------------ mishaps

throttle() {
  guest_qmp "$1" block_set_io_throttle '{"device": "virtio0", "bps": '"$2"', "bps_rd": 0, "bps_wr": 0, "iops": 0, "iops_rd": 0, "iops_wr": 0}'
}

# strike MISHAP NAME [SECONDS]: a disk is sick for all that is not in memory, so the caches are dropped
strike() {
  case $1 in
    forks | memory | thrash) guest_exec "$2" "setsid harm $1 ${3:-$((SICK_S + 10))} </dev/null >/dev/null 2>&1 &" ;;
    hang) guest_exec "$2" sync && throttle "$2" 1 && guest_exec "$2" "echo 3 >/proc/sys/vm/drop_caches" ;;
    failure) guest_exec "$2" sync && guest_lose_disk "$2" && guest_exec "$2" "echo 3 >/proc/sys/vm/drop_caches" ;;
  esac
}

has_passed() { awk -v at="$1" -v now="$EPOCHREALTIME" -v s="$2" 'BEGIN { exit !(now >= at + s) }'; }

mend() {
  local name gone=()
  for name in "${@:2}"; do
    if ! guest_alive "$name" || [ "$1" = failure ] || [ "$1" = thrash ]; then gone+=("$name"); elif [ "$1" = hang ]; then throttle "$name" 0 >/dev/null; fi
  done
  [ ${#gone[@]} = 0 ] || reboot "${gone[@]}"
}

# judge MISHAP VICTIM SERVICE SINCE
judge() {
  local node gap how
  # The kernel holds all programs up before each OOM kill. A pause that is under way counts with its whole length.
  grep -q "$3: stuck" "$VM_RUN/status" || wait_until $SILENT_MAX_S beats "$3"
  node=$(beats_on "$3") gap=$(silence "$3" "$4")
  how="is undisturbed, and its longest pause was $gap s"
  [ "$(copies "$3" "$4")" = 1 ] || how="runs on $node after $gap s"
  # Its service has stalled with all programs. Without a watchdog nothing frees a group whose stop needs one.
  if [ "$1 $2" = "thrash node2" ] && [ "$3" != command ] && grep -q "$3: stuck" "$VM_RUN/status"; then
    check "$2, $1: $3 stays, and runs on ${node:-no node}; the status names the power switch" grep "power switch" "$VM_RUN/status"
    check "no other node runs it" test "${node:-node2}" = node2 -a "$(copies "$3" "$4")" -le 1
    return
  fi
  check "$2, $1: $3 $how" test -n "$node" -a "$gap" -le $SILENT_MAX_S
  check "the status has it on ${node:-no node}" grep -E "$3: online on ${node:-no node}" "$VM_RUN/status"
}

one_is_sick() {
  local since service
  need "all run on $2" wait_until 200 gather_on "$2"
  since=$EPOCHREALTIME
  need "$2: $1" strike "$1" "$2"
  wait_until $((SICK_S + 10)) has_passed "$since" "$SICK_S"
  guest_exec node3 "NO_COLOR=1 quorumctl status" >"$VM_RUN/status"
  for service in "${SERVICES[@]}"; do judge "$1" "$2" "$service" "$since"; done
  if [ "$1" = forks ]; then check "the status calls $2 unfit" grep "$2 is unfit" "$VM_RUN/status"; fi
  if [ "$1" = memory ]; then check "the OOM killer has struck" grep -a 'Killed process.*tail' "$VM_RUN/$2.log"; fi
  guest_alive "$2" || note "$2 was reset"
  grep -E "group|warning|action|problem" "$VM_RUN/status" | sed 's/^/# /'
  mend "$1" "$2"
}

is_unfit() { guest_exec node3 "NO_COLOR=1 quorumctl status | grep '$1 is unfit'"; }

# Guests do not fill their memory in step, and a group rightly moves to an owner that still has some, or has some again.
# So the other owner runs out first, and recovers last.
all_are_sick() {
  local since name service killed restarts=0 victims=("${NODES[@]}")
  need "all run on node1" wait_until 200 gather_on node1
  if [ "$1" = thrash ]; then
    need "node2: $1" strike "$1" node2 $((2 * SICK_S + 20))
    need "node2 has run out of memory" wait_until "$SICK_S" is_unfit node2
    victims=(node1 node3)
  fi
  since=$EPOCHREALTIME killed=$(oom_kills)
  for name in "${victims[@]}"; do need "$name: $1" strike "$1" "$name"; done
  wait_until $((SICK_S + 10)) has_passed "$since" "$SICK_S"
  # A machine that thrashes holds its services up by itself.
  [ "$1" != thrash ] || wait_until 150 is_well
  for name in "${NODES[@]}"; do check "all, $1: $name is not reset" guest_alive "$name"; done
  for service in "${SERVICES[@]}"; do
    wait_until $SILENT_MAX_S beats "$service"
    check "all, $1: $service stays on node1" test "$(beats_on "$service") $(nodes_of "$service" "$since")" = "node1 node1"
    restarts=$((restarts + $(copies "$service" "$since") - 1))
  done
  killed=$(($(oom_kills) - killed))
  check "all, $1: $restarts restarts, and the kernel has killed $killed services" test "$restarts" -le "$killed"
  [ "$1" != hang ] || mend "$1" "${NODES[@]}"
}

image_prepare
servers_install
servers_with_systemd
sed 's|@SBINDIR@|/usr/local/sbin|' "$VM_TREE/tools/dist/quorumd.service.in" >"$root/etc/systemd/system/quorumd.service"
write_services
write_configuration
boot "${NODES[@]}"
beats_record
for name in "${NODES[@]}"; do need "$name starts" start "$name" "quorumctl cluster create"; done
for mishap in ${MISHAPS:-forks memory thrash hang failure}; do
  SICK_S=${LASTS_S[$mishap]}
  for victim in ${VICTIMS:-node1 node2 all}; do
    if [ "$victim" != all ]; then
      one_is_sick "$mishap" "$victim"
    elif [ "$mishap" != memory ]; then # each OOM kill relieves a node, so a leak cannot keep all short at once
      all_are_sick "$mishap"
    fi
  done
done
check "never on two nodes" /usr/bin/python3 "$VM_HERE/beats.py" judge "$VM_RUN/beats"
