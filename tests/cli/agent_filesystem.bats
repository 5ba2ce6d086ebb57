#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# ocf:quorumd:filesystem, on a file as disk. What is mounted here is seen nowhere else: mount namespaces that other tests
# make meanwhile would keep it.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  AGENT=$PWD/build/ocf/resource.d/quorumd/filesystem
  T=$BATS_TEST_TMPDIR
  AT=$T/data
  mkdir "$AT"
  truncate -s 400M "$T/file"
  DISK=$(losetup --find --show "$T/file" 2>/dev/null) || skip "no loop device can be made here"
  mkfs.ext4 -q "$DISK"
  USERS=()
  unshare --mount sleep infinity 3>&- &
  SPACE=$!
  tgt_wait 5 is_apart
}

is_apart() {
  [ "$(readlink "/proc/$SPACE/ns/mnt")" != "$(readlink /proc/self/ns/mnt)" ]
}

inside() {
  nsenter --mount="/proc/$SPACE/ns/mnt" "$@"
}

teardown() {
  [ -n "${DISK:-}" ] || return 0
  kill -KILL "${USERS[@]}" "$SPACE" 2>/dev/null || true # and with them go their mounts
  losetup -d ${OTHER:+"$OTHER"} "$DISK"
}

# agent ACTION NAME=VALUE...: a later one counts
agent() {
  local action=$1
  shift
  inside env OCF_RESKEY_device="$DISK" OCF_RESKEY_directory="$AT" "${@/#/OCF_RESKEY_}" "$AGENT" "$action" 3>&-
}

# user FOLDER COMMAND...: a process that stands there
user() {
  nsenter --mount="/proc/$SPACE/ns/mnt" sh -c 'cd "$1" && shift && exec "$@"' sh "$@" 3>&- >/dev/null 2>&1 &
  USERS+=($!)
  tgt_wait 5 stands_in $! "$1"
}

stands_in() {
  [ "$(readlink "/proc/$1/cwd")" = "$2" ]
}

# It is no zombie either.
lives() {
  readlink "/proc/$1/exe"
}

refused() {
  run agent start "${@:2}"
  [ "$status" != 0 ]
  [[ $output == *"ocf-exit-reason:"*"$1"* ]] || { echo "found: $output"; false; }
}

@test "it is mounted by its path, its label and its UUID, and unmounted" {
  e2label "$DISK" payroll
  udevadm settle 2>/dev/null || true
  for device in "$DISK" LABEL=payroll "UUID=$(blkid -p -o value -s UUID "$DISK")"; do
    run agent monitor "device=$device"
    [ "$status" = 7 ]
    agent start "device=$device" options=noatime
    inside findmnt -n -o OPTIONS -M "$AT" | grep -w noatime
    agent monitor "device=$device"
    agent start "device=$device"
    agent stop "device=$device"
    run -32 inside mountpoint -q "$AT"
    agent stop "device=$device"
  done
}

@test "a stop ends who uses it, and nobody else" {
  agent start
  user "$AT" sh -c 'trap "" TERM; while :; do sleep 1; done'
  user "$T" sh -c "exec sleep 1000 3>$AT/open"
  user "$T" sleep 1000
  agent stop
  run -32 inside mountpoint -q "$AT"
  run ! lives "${USERS[0]}"
  run ! lives "${USERS[1]}"
  lives "${USERS[2]}"
}

@test "who has left it when it was asked to is not killed" {
  agent start
  user "$AT" bash -c 'trap "cd /" TERM; : >asked; while :; do read -rt 0.05 <> <(:); done'
  user "$AT" sh -c 'trap "" TERM; : >deaf; exec sleep 1000'
  tgt_wait 5 inside test -e "$AT/asked" -a -e "$AT/deaf"
  agent stop CRM_meta_timeout=2000
  lives "${USERS[0]}"
  run ! lives "${USERS[1]}"
}

@test "a stop that is held up still gives SIGKILL its time" {
  agent start
  user "$AT" bash -c 'trap ": >$0/asked" TERM; : >ready; while :; do read -rt 0.05 <> <(:); done' "$T"
  tgt_wait 5 inside test -e "$AT/ready"
  nsenter --mount="/proc/$SPACE/ns/mnt" env OCF_RESKEY_device="$DISK" OCF_RESKEY_directory="$AT" \
    OCF_RESKEY_CRM_meta_timeout=8000 "$AGENT" stop 3>&- &
  stop=$!
  tgt_wait 5 test -e "$T/asked"
  kill -STOP $stop
  sleep 6.1 # the fault: longer than the stop's 6 s
  kill -CONT $stop
  wait $stop
  run ! lives "${USERS[0]}"
}

@test "a stop frees it from mounts on its folders, and leaves what they show alone" {
  mkdir "$T/shared"
  inside sh -ec 'mount -t tmpfs none "$1"; mount --make-shared "$1"; mkdir "$1/in"; mount -t tmpfs none "$1/in"' sh "$T/shared"
  agent start
  inside sh -ec 'mkdir "$1/a" "$1/b"; mount -t tmpfs none "$1/a"; mount --rbind "$2" "$1/b"; mount -t tmpfs none "$1"' sh "$AT" "$T/shared"
  user "$T/shared/in" sleep 1000
  run -1 agent monitor
  agent stop
  run -7 agent monitor
  run -32 inside mountpoint -q "$AT"
  inside mountpoint -q "$T/shared/in"
  lives "${USERS[0]}"
}

@test "a stop frees it from copies in other namespaces, and from bound sockets" {
  agent start
  user "$T" unshare --mount sh -c ': >idle; exec sleep 1000'
  user "$T" unshare --mount sh -c "exec sleep 1000 4>$AT/open 5>busy"
  user "$T" unshare --net python3 -c 'import socket, sys, time
s = socket.socket(socket.AF_UNIX)
s.bind(sys.argv[1])
open("bound", "w")
time.sleep(1000)' "$AT/socket"
  tgt_wait 10 test -e "$T/idle" -a -e "$T/busy" -a -e "$T/bound"
  agent stop
  run -7 agent monitor
  lives "${USERS[0]}"
  run ! lives "${USERS[1]}"
  run ! lives "${USERS[2]}"
}

@test "the users of one that was shut down are found" {
  mkfs.xfs -q -f "$DISK"
  agent start
  user "$AT" sleep 1000
  inside xfs_io -x -c shutdown "$AT"
  run -1 agent monitor
  agent stop
  run ! lives "${USERS[0]}"
}

@test "what a stop cannot end is named" {
  agent start
  inside truncate -s 1M "$AT/image"
  OTHER=$(inside losetup --find --show "$AT/image")
  run -1 agent stop CRM_meta_timeout=400
  [[ $output == *"ocf-exit-reason:$DISK is still in use: a file on it is $OTHER: see losetup" ]]
}

@test "what is mounted is known without its name" {
  for lazily in false true; do
    ln -s "$DISK" "$T/name"
    agent start "device=$T/name"
    rm "$T/name"
    agent monitor "device=$T/name"
    user "$AT" sleep 1000
    if $lazily; then
      inside umount --lazy "$AT"
      run -1 agent monitor "device=$T/name"
    fi
    agent stop "device=$T/name"
    run ! lives "${USERS[-1]}"
    run -7 agent monitor
  done
  inside mount "$DISK" "$AT"
  run -1 agent monitor "device=$T/name"
  [[ $output == *"$T/name is not here, and may be $DISK, which is mounted: umount $AT" ]]
}

@test "a snapshot that takes its name is neither mounted nor unmounted" {
  e2label "$DISK" "of-${DISK##*/}"
  cp --sparse=always "$T/file" "$T/copy"
  OTHER=$(losetup --find --show "$T/copy")
  mkdir "$T/backup"
  ln -s "$OTHER" "$T/name"
  refused "LABEL=of-${DISK##*/} is on /dev/loop" "device=LABEL=of-${DISK##*/}"
  inside mount "$OTHER" "$T/backup"
  for device in "LABEL=of-${DISK##*/}" "$T/name"; do
    inside mount "$DISK" "$AT"
    agent monitor "device=$device"
    agent stop "device=$device"
    run -32 inside mountpoint -q "$AT"
    inside mountpoint -q "$T/backup"
  done
}

@test "one that refuses writes has failed, and is degraded until it is repaired" {
  agent start options=errors=remount-ro
  QUORUMD_THOROUGH=1 agent monitor
  [ "$(inside ls -A "$AT")" = lost+found ]
  echo drill >"/sys/fs/ext4/${DISK##*/}/trigger_fs_error"
  QUORUMD_THOROUGH=1 run -1 agent monitor
  agent stop
  agent start
  ln -s "$DISK" "$T/volume"
  QUORUMD_GROUP=payroll QUORUMD_RESOURCE=files run -190 agent monitor "device=$T/volume"
  [[ $output == *"$DISK is marked with errors; to repair it: quorumctl resource stop payroll/files && e2fsck -f $T/volume" ]]
  agent stop
  e2fsck -fy "$DISK" || [ $? = 1 ]
  agent start
  agent monitor
}

@test "one that is full, or frozen for a snapshot, has not failed" {
  agent start
  run ! inside fallocate -l 1G "$AT/all"
  QUORUMD_THOROUGH=1 agent monitor
  inside fsfreeze --freeze "$AT"
  QUORUMD_THOROUGH=1 run agent monitor
  inside fsfreeze --unfreeze "$AT"
  [ "$status" = 0 ]
}

@test "one that is frozen is thawed before it is unmounted" {
  agent start
  inside fsfreeze --freeze "$AT"
  run -0 agent stop
  [[ $output == *"was frozen, and is thawed"* ]]
  run -7 agent monitor
  agent start
  inside timeout 10 touch "$AT/file"
}

@test "after a crash the journal is replayed, by the mount alone" {
  for type in ext4 xfs; do
    [ $type = ext4 ] || mkfs.xfs -q -f "$DISK"
    agent start "type=$type"
    inside sh -c 'echo confirmed >"$1" && sync "$1"' sh "$AT/file"
    inside xfs_io -x -c 'shutdown -f' "$AT" # the log is written, and nothing more
    agent stop
    [ $type = xfs ] || dumpe2fs -h "$DISK" 2>/dev/null | grep -w needs_recovery
    agent start "type=$type"
    [ "$(inside cat "$AT/file")" = confirmed ]
    agent stop
  done
}

# The kernel notes in the superblock, block 0 of ext4, that it met an error.
damage() {
  dd if="$DISK" bs=4096 skip=1 count=20 status=none | md5sum
}

@test "a damaged one is left as it is, and the reason has the line to type" {
  dd if=/dev/urandom of="$DISK" bs=4096 seek=1 count=20 conv=notrunc status=none
  sum=$(damage)
  QUORUMD_GROUP=payroll QUORUMD_RESOURCE=files refused "to repair it: quorumctl resource stop payroll/files && e2fsck -f $DISK"
  [ "$(damage)" = "$sum" ]
  mkfs.xfs -q -f "$DISK"
  dd if=/dev/urandom of="$DISK" bs=4096 seek=1 count=20 conv=notrunc status=none
  sum=$(damage)
  refused "to repair it: xfs_repair $DISK"
  [ "$(damage)" = "$sum" ]
}

@test "a disk that this machine uses in another place is refused, and not said to be stopped" {
  mkdir "$T/other"
  inside mount "$DISK" "$T/other"
  refused "$DISK is in use, and not mounted on $AT"
  run agent monitor
  [ "$status" = 1 ]
  agent stop
  run -32 inside mountpoint -q "$T/other"
  run agent monitor
  [ "$status" = 7 ]
}

@test "one that /etc/fstab mounts elsewhere is left alone" {
  mkdir "$T/var"
  echo "$DISK $T/var ext4 defaults" >"$T/fstab"
  inside mount "$DISK" "$T/var"
  for action in monitor stop; do
    LIBMOUNT_FSTAB=$T/fstab run -1 agent $action
    [[ $output == *"$DISK is mounted by /etc/fstab, and is left alone"* ]]
  done
  inside mountpoint -q "$T/var"
}

@test "a directory whose name the kernel escapes; read-only there is a failure" {
  local odd=$T/$'a b\tc\\040'
  agent start "directory=$odd" make_directory=true
  agent monitor "directory=$odd"
  inside mount -o remount,ro "$odd"
  run -1 agent monitor "directory=$odd"
  [[ $output == *"is read-only"* ]]
  agent stop "directory=$odd"
  run -7 agent monitor "directory=$odd"
}

@test "directories: one that is missing, is taken, or is to be made" {
  refused "$T/none is not here; on each node: mkdir -p $T/none, or make_directory: true" "directory=$T/none"
  agent start "directory=$T/none" make_directory=true
  agent stop "directory=$T/none"
  inside mount -t tmpfs none "$AT"
  refused "something else is mounted on $AT"
  agent stop
  inside mountpoint -q "$AT"
}

@test "what makes no sense is refused" {
  refused 'device: expected /dev/..., UUID=... or LABEL=..., found "sda"' device=sda
  refused "/dev/none is not here" device=/dev/none
  refused 'directory: expected the path of one, found "data"' directory=data
  refused 'directory: / is in use' directory=/
  refused "$DISK cannot be mounted: unknown filesystem type 'ext9'" type=ext9
}

@test "it passes the tester of Debian's resource-agents" {
  command -v ocf-tester >/dev/null || skip "the package resource-agents is not installed"
  inside ocf-tester -n files -o "device=$DISK" -o "directory=$AT" "$AGENT" 3>&-
}

@test "filesystem: one that was grown on another node is not called damaged" {
  for make in 'mkfs.ext4 -qF' 'mkfs.xfs -qf'; do
    truncate -s 400M "$T/file"
    losetup -c "$DISK"
    $make "$DISK"
    truncate -s 350M "$T/file"
    losetup -c "$DISK"
    run -1 agent start
    [[ $output == *'has 350 MiB here, and its '*' 400 MiB. Do not repair it: rescan'* ]]
  done
}
