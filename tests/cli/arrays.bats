#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# ocf:quorumd:disk on a model of an array: controllers that go, sets of disks, and targets that lack something. The cases
# controllers, mirror, shelf and nvme of vm-test have real ones.
# shellcheck disable=SC2030,SC2031,SC2034 # each test has its own DISKS and REQUIRED, for array.bash
bats_require_minimum_version 1.5.0

setup_file() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load array
  array_build
}

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load array
  array_begin
  DISKS=1
}

has_met() { [ "$(wc -l <"$T/block/$1/met")" -ge "$2" ]; }

@test "arrays: a start while a controller is away fences on both, and uses that path only once it has the key" {
  mapped_lun 1
  agent 1 64 start
  fault unavailable sdb1
  agent 1 64 monitor
  agent 2 65 start
  [ "$(cat "$T/run2/orders")" = 'fail path sdb1' ]
  fault none sdb1
  [ "$(writable 1)/$(writable 2)" = /sda1 ]
  fault unavailable sda1
  run -0 agent 2 65 monitor
  [ "$output" = 'naa.1: the path /dev/sdb1 has been given the key' ]
  [ "$(tail -n 1 "$T/run2/orders")" = 'reinstate path sdb1' ]
  run -1 agent 1 64 monitor
  fault none sda1
  [ "$(writable 1)/$(writable 2)" = '/sda1 sdb1' ]
  [ ! -e "$T/run1/orders" ]
}

@test "arrays: a suspension changes nothing, and tells only of a later start" {
  mapped_lun 1
  agent 1 64 start
  cp "$T/lun1" "$T/before"
  agent 1 64 suspend
  cmp "$T/lun1" "$T/before"
  fault unavailable sda1 sdb1
  agent 1 64 suspend CRM_meta_timeout=1000
  fault none sda1 sdb1
  agent 1 64 resume
  agent 2 65 start
  run -7 agent 1 64 suspend
  agent 2 65 stop
  run -7 agent 1 64 suspend
  run -1 agent 1 64 resume
  [ "$(writable 1)" = '' ]
}

@test "arrays: a controller may go at any moment of a start" {
  mapped_lun 1
  agent 1 64 start
  cp "$T/lun1" "$T/before"
  for name in sda1 sdb1; do
    for commands in {0..19}; do
      cp "$T/before" "$T/lun1"
      rm -rf "${T:?}"/run2/*
      fault_after "$commands" unavailable $name
      agent 2 65 start
      fault none $name
      [ "$(writable 1)" = '' ]
    done
  done
}

@test "arrays: a path that leads to other reservations is not used, and the monitor warns of it" {
  mapped_lun 1
  agent 1 64 start
  rm "$T/block/sdb1/state"
  touch "$T/block/sdb1/state"
  run -190 agent 1 64 monitor
  [ "$output" = 'naa.1: the path /dev/sdb1 cannot be given the key, and is not used' ]
  agent 1 64 stop
  [ "$(xargs <"$T/run1/orders")" = 'fail path sdb1 reinstate path sdb1' ]
}

@test "arrays: a start outlasts a transition of all paths, and a monitor any outage, within the action's own time" {
  mapped_lun 1
  fault transition sda1 sdb1
  agent 1 64 start CRM_meta_timeout=90000 &
  action=$!
  tgt_wait 60 has_met sdb1 40
  fault none sda1 sdb1
  wait "$action"
  [ "$(sort -u "$T/block/sdb1/met")" = 90000 ]
  fault unavailable sda1 sdb1
  run -1 agent 2 65 start
  run -1 agent 1 64 monitor CRM_meta_timeout=500
  [[ $output == *'through /dev/sd'?'1: not-ready' ]]
  : >"$T/block/sdb1/met"
  agent 1 64 monitor &
  action=$!
  tgt_wait 30 has_met sdb1 3
  fault none sdb1
  wait "$action"
}

@test "arrays: multipath's settings count for each map, and only endless queueing is refused" {
  mapped_lun 1
  echo on >"$T/queueing"
  run -1 agent 1 64 start
  [[ $output == 'add "no_path_retry 12" to multipaths { multipath { wwid 31 } }'* ]]
  echo '12 chk' >"$T/queueing"
  printf 'multipaths {\n\tmultipath {\n\t\twwid "%s"\n\t\treservation_key file\n\t}\n}\n' 32 >"$T/multipath.conf"
  run -1 agent 1 64 start
  [[ $output == 'add "reservation_key file" to multipaths { multipath { wwid 31 } }'* ]]
  sed -i s/32/31/ "$T/multipath.conf"
  agent 1 64 start
}

@test "arrays: multipathd is told to use APTPL only where the start has" {
  waivers=(unfenced_after_power_loss=true wait_instead_of_abort=1s)
  mapped_lun 1
  mapped_lun 2
  agent 1 64 start
  [[ $(<"$T/run1/key") == 0x*40:aptpl ]]
  agent 2 65 start "${waivers[0]}"
  [[ $(<"$T/run2/key") == 0x*41:aptpl ]]
  TARGET=tgt DISKS=2 agent 1 66 start "${waivers[@]}"
  [[ $(<"$T/run1/key") == 0x*42 ]]
}

@test "arrays: a start waits for the map of a disk that has just come, but not for ever" {
  mapped_lun 1
  rm "$T"/block/sd?1/holders/dm-1
  mv "$T/block/sdb1" "$T/second"
  echo 8:0 >"$T/block/sda1/dev"
  mkdir -p "$T"/run{1,2}/udev/data
  touch "$T"/run{1,2}/udev/control
  run -0 agent 1 64 start CRM_meta_timeout=1000
  [[ ${lines[1]} == 'naa.1 has got no multipath map'* ]]
  echo E:DM_MULTIPATH_DEVICE_PATH=0 >"$T/run1/udev/data/b8:0"
  run -0 agent 1 65 start
  [[ $output != *multipath* ]]

  echo E:DM_MULTIPATH_DEVICE_PATH=1 >"$T/run2/udev/data/b8:0"
  agent 2 66 start CRM_meta_timeout=60000 2>"$T/said" &
  action=$!
  tgt_wait 10 grep -q 'waiting for udev and multipathd' "$T/said"
  mv "$T/second" "$T/block/sdb1"
  touch "$T"/block/sd{b,a}1/holders/dm-1
  wait "$action"
  [[ $(<"$T/run2/key") == 0x*42:aptpl ]]
  [ "$(writable 2)" = 'sda1 sdb1' ]
}

@test "sets: enough of the disks is enough, and one that returns is taken from the old owner" {
  DISKS='1 2 3' REQUIRED=2
  luns 1 2 3
  agent 1 64 start
  fault dead sda1
  run -190 agent 1 64 monitor
  [[ ${lines[-1]} == naa.1:* ]]
  REQUIRED='' run -1 agent 2 65 start
  fault dead sda2
  run -5 agent 2 65 validate-all
  run -1 agent 2 65 start
  [ "$(writable 1)" = sda3 ]
  fault none sda2
  agent 2 65 start
  fault none sda1
  run -1 agent 1 64 monitor
  run -0 agent 2 65 monitor
  [ "$(writable 1)/$(writable 2)" = '/sda1 sda2 sda3' ]
}

@test "sets: no action waits for a silent drive" {
  DISKS='1 2 3' REQUIRED=2
  luns 1 2 3
  agent 1 64 start
  fault silent sda2
  run -190 agent 1 64 monitor CRM_meta_timeout=600000
  [ "$output" = 'naa.2: no answer' ]
  agent 1 64 resume CRM_meta_timeout=600000
  agent 1 64 stop CRM_meta_timeout=600000
  run -7 agent 1 64 monitor
  run -0 agent 2 65 start CRM_meta_timeout=600000
  [ "${lines[0]}" = 'naa.2: no answer' ]
}

@test "sets: a drive that hangs while it is taken is given up" {
  DISKS='1 2 3' REQUIRED=2
  luns 1 2 3
  agent 1 64 start
  fault_after 6 silent sda3
  run -0 agent 2 65 start CRM_meta_timeout=4000
  [[ $output == *'naa.3: no answer'* ]]
  fault_after 6 silent sda3
  run -190 agent 2 65 monitor CRM_meta_timeout=4000
  [ "$output" = 'naa.3: no answer' ]
}

@test "sets: a fenced owner does not wait for a dead drive, and its stop has time for a silent one" {
  DISKS='1 2 3' REQUIRED=2
  luns 1 2 3
  agent 1 64 start
  fault dead sda3
  agent 2 65 start
  run -1 agent 1 64 monitor
  [ "${lines[0]}" = 'naa.3: no answer' ]
  agent 1 64 stop CRM_meta_timeout=180000
  [ "$(tail -n 1 "$T/block/sda3/met")" = 45000 ]
}

@test "sets: a disk that was added while multipathd was down gets its key later" {
  mapped_lun 1
  luns 2
  DISKS=2 agent 1 64 start
  # shellcheck disable=SC2016 # of that script
  sed -i '2i case $1 in -kset*) exit 1 ;; esac' "$T/bin/multipathd"
  DISKS='1 2' run -190 agent 1 64 monitor
  sed -i 2d "$T/bin/multipathd"
  DISKS='1 2' agent 1 64 monitor
  [ -s "$T/run1/key" ]
}

@test "sets: disks with a stale key make no majority, also if the others go during the start" {
  DISKS='1 2 3 4 5' REQUIRED=3
  luns {1..5}
  agent 2 63 start
  rm -r "${T:?}"/run2/*
  DISKS='1 2 3' REQUIRED=2 agent 1 64 start
  fault dead sda1 sda2
  run -1 agent 2 65 start
  [[ ${lines[-1]} == 'too few of the disks that answer were held before'* ]]
  fault_after 6 dead sda1
  fault_after 6 dead sda2
  run -1 agent 2 65 start
  [[ $output == *'naa.5 is ours'* ]]
}

@test "sets: a disk of another cluster stops the start, although the others would be enough" {
  luns 1 2 3
  CLUSTER=bakery agent 2 64 start
  DISKS='1 2 3' REQUIRED=2 run -1 agent 1 64 start
  [[ ${lines[-1]} == 'naa.1 has the key '*' of another cluster'* ]]
  [ "$(writable 2)" = 'sda1 sda2 sda3' ]
}

@test "sets: disks are added and removed while it runs, and a wrong name is only a warning" {
  luns 1 2
  agent 1 64 start
  DISKS='1 9' run -190 agent 1 64 monitor
  [[ $output == 'naa.9 is not here'* ]]
  DISKS='1 2' agent 1 64 monitor
  [ "$(writable 2)" = '' ]
  fault dead sda2
  DISKS='1 2' run -1 agent 1 64 monitor CRM_meta_timeout=300
  fault none sda2
  touch "$T/block/sda1/holders/md40"
  DISKS=2 run -190 agent 1 64 monitor
  [[ $output == 'no longer listed'*'md40 is built on it' ]]
  rm "$T/block/sda1/holders/md40"
  DISKS=2 agent 1 64 monitor
  DISKS=2 agent 1 64 stop
  DISKS='1 2' run -7 agent 1 64 monitor
}

@test "sets: a disk that is listed again is not shared with a group of the same token that had it meanwhile" {
  luns 1 2
  DISKS='1 2' agent 1 64 start
  agent 1 64 monitor
  DISKS='1 2' agent 1 64 monitor
  agent 1 64 monitor
  : >"$T/lun2" # released
  DISKS=2 agent 2 64 start
  sed -i s/left/clean/ "$T/run1/quorum-disk/naa.2" # this model cannot remove a device
  DISKS='1 2' run -190 agent 1 64 monitor
  [[ $output == *'another initiator has registered'* ]]
  DISKS='1 2' agent 1 64 stop
  DISKS='1 2' run -1 agent 1 64 start
  [ "$(writable 1)/$(writable 2)" = sda1/sda2 ]
}

@test "sets: neither a new disk nor a second name makes a majority" {
  REQUIRED=2
  luns 1 2 3 4
  DISKS='1 2 3' agent 1 64 start
  fault dead sda2
  DISKS='2 3 4' run -1 agent 2 65 start
  [[ ${lines[-1]} == 'too few of the disks that answer were held before'* ]]
  run -1 agent 2 65 start wwid=naa.1,naa.2,0x1
  [ "${lines[-1]}" = '0x1 is the same disk as naa.1: list it once' ]
  run -190 agent 1 64 monitor wwid=naa.1,naa.3,0x1
  DISKS='1 3 4' agent 2 65 start
}

@test "sets: it runs on with a higher number, and with a disk that is absent or still another resource's" {
  DISKS='1 2 3' REQUIRED=2
  luns 1 2 3 4
  agent 1 64 start
  fault dead sda3
  run -190 agent 1 64 monitor
  mv "$T/block/sda3" "$T/gone"
  REQUIRED=3 run -190 agent 1 64 monitor
  on 1 QUORUMD_CLUSTER=demo QUORUMD_EPOCH=70 OCF_RESKEY_wwid=naa.4 build/quorum-disk start
  DISKS='1 2 4' run -190 agent 1 64 monitor
  [[ $output == 'naa.4 has a later key'* ]]
  dd if=/dev/zero of="$T/dev/sda1" bs=64k count=1 conv=fsync
  on 1 timeout 30 build/quorum-disk probe 50 naa.1 naa.1,naa.9 naa.1,naa.2 | grep -qx ++-
  on 2 timeout 30 build/quorum-disk probe 50 naa.1 naa.1,naa.9 | grep -qx +-
}

@test "sets: 128 disks are taken over, and 129 are refused" {
  DISKS=$(seq -s ' ' 128)
  luns {1..128}
  agent 1 64 start
  run -0 agent 2 65 start
  [ "$(grep -c 'earlier keys removed: 1' <<<"$output")" = 128 ]
  DISKS+=' 129'
  run -6 agent 2 66 start
}

@test "targets: one without abort or persistence needs its parameters, and the start waits after it has fenced" {
  export TARGET=tgt
  waivers=(unfenced_after_power_loss=true wait_instead_of_abort=1s)
  luns 1
  run -1 agent 1 64 start
  [[ $output == *'(APTPL): to use it anyway'*unfenced_after_power_loss ]]
  run -1 agent 1 64 start "${waivers[0]}"
  [[ $output == *'PREEMPT AND ABORT: to use it anyway'*wait_instead_of_abort ]]
  agent 1 64 start "${waivers[@]}"
  begun=${EPOCHREALTIME/./}
  run -0 agent 2 65 start "${waivers[@]}"
  ((${EPOCHREALTIME/./} - begun >= 1000000))
  [ "${lines[0]}" = 'naa.1: waiting 1 s for writes that the target cannot abort' ]
  [ "$(writable 1)" = '' ]
  agent 2 65 stop "${waivers[@]}"
  run -0 agent 2 66 start "${waivers[@]}"
  [[ $output != *waiting* ]]
}
