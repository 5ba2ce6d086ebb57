#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# What quorumctl says about data disks: disk list, disk release, validate and config check, on the disks of array.bash.
# shellcheck disable=SC2034 # for array.bash
bats_require_minimum_version 1.5.0

setup_file() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load array
  array_build
}

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  load array
  array_begin
  export OCF_ROOT=$PWD/build/ocf
  views_conf node_majority alpha beta gamma
}

teardown() {
  cluster_stop
}

disk() { on 1 QUORUMD_SOCKET="$T/n1/run/api.sock" "$CTL" disk "$@"; }

# with_resources TEXT: $T/draft.yaml, of a node without a state store
with_resources() {
  { sed "s|^state_dir:.*|state_dir: $T/none|" "$T/n1/conf.yaml" && echo "groups: {db: {resources: {$1}}}"; } >"$T/draft.yaml"
}

@test "disk list: without a cluster, with disks that are silent, foreign or not shared" {
  luns 2 3 4
  mapped_lun 1
  DISKS=1 agent 2 64 start
  fault unavailable sda1
  fault silent sda3
  fault plain sda4
  run -0 --separate-stderr disk list --json
  # shellcheck disable=SC2154 # run sets it
  [[ $stderr == *'groups and other nodes are not known'* ]]
  [ "$(gojq -r '.[] | [.wwid, .state, .paths, .reservation.key[-2:], .seen_by] | join(",")' <<<"$output" | xargs -d '\n')" = \
    'naa.1,ready,2,40, naa.2,ready,1,, naa.3,no answer,1,,' ]
  fault none sda3
  disk list --all | grep -E '^naa.4 +/dev/sda4 +1/1 +1M +no reservations +- +- +-$'
  run -3 disk release naa.1
}

@test "disk release: only of this cluster, only what no group names, and not beside a node that may only be cut off" {
  luns 1 2 3
  DISKS='1 2' agent 2 64 start
  DISKS=3 CLUSTER=bakery agent 2 64 start
  echo 'groups: {db: {wanted: offline, type: "ocf:quorumd:disk", parameters: {wwid: "naa.1, naa.9"}}}' >"$T/groups"
  groups_start 1 2
  run -0 disk list
  [[ $output == *'gamma has not said which disks it sees'* && $output != *'beta has not'* ]]
  grep -E '^naa.1 .* persistent +this cluster +db ' <<<"$output"
  grep -E '^naa.9 .* not here +- +db ' <<<"$output"
  run -77 disk release /dev/sda1 --is-off
  [[ $output == *'belongs to db/db'* ]]
  run -77 disk release naa.3 --is-off
  [[ $output == *'of another cluster'* ]]
  run -77 disk release naa.2
  [[ $output == *'gamma is no member'* ]]
  [ "$(writable 1)" = '' ]
  disk release naa.2 --is-off
  [ "$(writable 1)" = sda2 ]
}

@test "disk release, disk list: neither trusts the list of a degraded group" {
  luns 1 2
  DISKS='1 2' agent 2 64 start
  export OCF_ROOT=$T/ocf
  install -D /dev/stdin "$OCF_ROOT/resource.d/quorumd/disk" <<SH
#!/bin/sh
case \$1 in
  meta-data | probe) exec $PWD/build/quorum-disk "\$@" ;;
  start) touch $T/started ;;
  stop) rm -f $T/started ;;
  monitor) [ -e $T/started ] || exit 7; echo 'no longer listed' >&2; exit 190 ;;
esac
SH
  echo 'groups: {db: {owners: beta, type: "ocf:quorumd:disk", parameters: {wwid: naa.1}}}' >"$T/groups"
  groups_start 1 2
  tgt_wait 30 eval 'ctl 1 status --json | grep -q resource-degraded'
  disk list | grep -E '^naa.1 .* this cluster +db '
  run -77 disk release naa.2 --is-off
  [[ $output == *'group db is degraded'* ]]
}

@test "validate: names the volume group, the array and the line of fstab that the machine would activate by itself" {
  mapped_lun 1
  with_resources "disk: {type: 'ocf:quorumd:disk', parameters: {wwid: naa.1}},
    md: {type: 'ocf:heartbeat:mdraid', needs: disk, parameters: {md_dev: /dev/md40, mdadm_conf: $T/md.conf}},
    vg: {type: 'ocf:heartbeat:LVM-activate', needs: md, parameters: {vgname: my-db, vg_access_mode: system_id}}"
  echo 'ARRAY /dev/md40 UUID=1:2:3:4' >"$T/md.conf"
  printf '%s\n' '/dev/mapper/my--db-data /srv/a ext4 defaults' '/dev/my-db/log /srv/b ext4 noauto' '/dev/my/db /srv/c ext4 rw' >"$T/fstab"
  cat >"$T/bin/pvs" <<'SH'
#!/bin/sh
echo '{"report": [{"pv": [{"pv_name": "/dev/sdz", "vg_name": "my-db", "vg_autoactivation": "1"},
  {"pv_name": "/dev/sdy", "vg_name": "system", "vg_autoactivation": "1"}]}]}'
SH
  chmod 755 "$T/bin/pvs"
  run ! on 1 "$CTL" validate --config "$T/draft.yaml" --json
  for text in 'vgchange --setautoactivation n my-db' '/dev/sdz, which nothing fences' 'ARRAY <ignore> UUID=1:2:3:4' \
    'mounts /dev/mapper/my--db-data on /srv/a' 'also when the array only pauses' 'multipathd before 0.13'; do
    grep -F -- "$text" <<<"$output"
  done
  run -1 grep -E '/srv/[bc]|/dev/sdy|group system' <<<"$output"
}

# session NUMBER PATH ADDRESS: as the kernel shows a disk of open-iscsi
session() {
  local at=$T/host2/session$1
  local connection=$at/connection$1:0/iscsi_connection/connection$1:0
  mkdir -p "$at/target2:0:0" "$at/iscsi_session/session$1" "$connection"
  mv "$T/block/$2/device" "$at/target2:0:0/2:0:0:1"
  ln -s "$at/target2:0:0/2:0:0:1" "$T/block/$2/device"
  echo iqn.2026-12.com.example:target >"$at/iscsi_session/session$1/targetname"
  echo default >"$at/iscsi_session/session$1/ifacename"
  echo "$3" >"$connection/persistent_address"
  echo 3260 >"$connection/persistent_port"
}

# record PORTAL STARTUP RETRIES [LEADING]: what iscsiadm prints of it
record() {
  printf '%s\n' '# BEGIN RECORD 2.1.8' "node.startup = $2" "node.leading_login = ${4:-No}" \
    "node.session.initial_login_retry_max = $3" 'node.conn[0].startup = manual' 'node.conn[0].timeo.login_timeout = 15' >"$T/record.$1"
  install /dev/stdin "$T/bin/iscsiadm" <<<$'#!/bin/sh\n'"cat \"$T/record.\$6\" || exit 21"
}

# unit STATE [OPTION]: what systemctl shows of any unit
unit() {
  printf '%s\n' "ExecStart={ path=/sbin/iscsiadm ; argv[]=/sbin/iscsiadm -m node --loginall=automatic${2:+ $2} ; ignore_errors=no }" \
    LoadState=loaded "UnitFileState=$1" >"$T/unit"
  install /dev/stdin "$T/bin/systemctl" <<<$'#!/bin/sh\n'"cat $T/unit"
}

# The findings about logins that are no pass, each with its fix.
logins() {
  on 1 "$CTL" validate storage --config "$T/draft.yaml" --json >"$T/report" || true
  gojq -r '.categories[].findings[] | select(.mend and (.thing | test("^iqn|service$"))) | "\(.text) => \(.mend)"' "$T/report"
}

@test "validate: names the node that would not log in to a late target, or whose boot would wait for it" {
  mapped_lun 1
  session 1 sda1 10.3.0.1
  session 2 sdb1 fd03::1
  with_resources "disk: {type: 'ocf:quorumd:disk', parameters: {wwid: naa.1}}"
  first='iscsiadm -m node -T iqn.2026-12.com.example:target -p 10.3.0.1:3260 -I default'
  record 10.3.0.1:3260 manual 8
  unit disabled
  run -0 logins
  [ ${#lines[@]} = 5 ]
  [[ ${lines[0]} == *'after a boot alpha has no iSCSI disks => systemctl enable open-iscsi.service' ]]
  [[ ${lines[1]} == *'holds up the boot of alpha'*'--no_wait'*'systemctl daemon-reload' ]]
  [ "${lines[2]}" = "alpha does not log in to it at boot => $first -o update -n node.startup -v automatic" ]
  [[ ${lines[3]} == 'alpha gives up its first login after 120 s'*"$first -o update -n node.session.initial_login_retry_max -v 1000000" ]]
  [[ ${lines[4]} == 'alpha has no node record'*' -p [fd03::1]:3260 -I default -o new '* ]]

  unit enabled --no_wait
  record 10.3.0.1:3260 automatic 1000000 Yes
  record '[fd03::1]:3260' automatic 2000000000 # times 15 is no int
  run -0 logins
  [[ ${lines[0]} == *'node.leading_login -v No' && ${lines[1]} == *'after 0 s'* ]]
  for portal in 10.3.0.1:3260 '[fd03::1]:3260'; do record "$portal" automatic 1000000; done
  [ "$(logins)" = '' ]
  [ "$(grep -o 'retried for 4166 hours' "$T/report" | wc -l)" = 2 ]
}

@test "validate: NVMe over TCP needs a unit that connects again; a disk on a cable needs nothing" {
  luns 1
  with_resources "disk: {type: 'ocf:quorumd:disk', parameters: {wwid: 'naa.1, uuid.2'}}"
  unit disabled
  mkdir -p "$T"/block/nvme0n1/device/nvme0
  echo uuid.2 >"$T/block/nvme0n1/wwid"
  echo pcie >"$T/block/nvme0n1/device/nvme0/transport"
  [ "$(logins)" = '' ]
  echo tcp >"$T/block/nvme0n1/device/nvme0/transport"
  [[ $(logins) == *'NVMe disks of alpha stay away'*'systemctl enable --now nvme-reconnect.service' ]]
  unit enabled
  [ "$(logins)" = '' ]
}

# Nodes 1 and 2 with the group db. The name of its disk leads nowhere on a node until `named NODE`.
boot_without_disk() {
  local n
  # The prober has R for its first report, and the five mounts of `on` can take half a second.
  rm -r "$T"/n[123] "$T/key"
  VIEWS_RENEW=2s views_conf node_majority alpha beta gamma
  luns 1
  truncate -s 1M "$T/dev/sda1"
  mkdir -p "$T/dev/disk/by-id"
  ln -s /run/named "$T/dev/disk/by-id/wwn-0x1"
  for n in 1 2; do
    install -D /dev/stdin "$T/ocf$n/resource.d/quorumd/disk" <<SH
#!/bin/bash
T=$T BATS_FILE_TMPDIR=$BATS_FILE_TMPDIR
$(declare -f on)
unshare() { exec env unshare "\$@"; }
on $n $PWD/build/quorum-disk "\$@"
SH
    OCF_ROOT=$T/ocf$n node_start $n
  done
  for n in 1 2; do tgt_wait 30 sees $n 2; done
  ctl 1 config show >"$T/body"
  echo 'groups: {db: {owners: [alpha, beta], preferred_owners: [alpha], resources: {disk: {type: "ocf:quorumd:disk",
    parameters: {device: /dev/disk/by-id/wwn-0x1}}}}}' >>"$T/body"
  ctl 1 config apply "$T/body" --yes
}

named() { ln -s /dev/sda1 "$T/run$1/named"; }
waits() { ctl "$1" why | grep -E 'db starts on (alpha|beta); disk: waits: /dev/disk/by-id/wwn-0x1: No such file'; }

# The number of the node where db waits: beta, if the probe of alpha has said no before that of beta.
waiting_node() { if [[ $(waits 1) == *'db starts on alpha'* ]]; then echo 1; else echo 2; fi; }
has_no_failure() { [ "$(ctl "$1" group show db --json | gojq '[.failures[].count] | add // 0')" = 0 ]; }

@test "a group waits for a disk that no node has yet, and starts without a failure when it comes" {
  boot_without_disk
  for n in 1 2; do tgt_wait 30 grep -q 'the disks do not answer on this node' "$T/n$n/log"; done
  for n in 1 2; do tgt_wait 30 waits $n; done
  run -1 ctl 2 status
  [[ $output == *'disk: waits: /dev/disk/by-id/wwn-0x1'* ]]
  ctl 2 history | grep -F 'unfinished: it is still starting or waiting'
  local names=('' alpha beta) first
  first=$(waiting_node)
  named "$first"
  tgt_wait 30 is 2 db "online on ${names[first]}"
  has_no_failure 1
  run -1 grep 'db is failed' "$T"/n?/log
}

@test "a group that waits for its disk goes to the owner that gets it without a failure, and may come back at once" {
  boot_without_disk
  tgt_wait 30 waits 1
  local names=('' alpha beta) first
  first=$(waiting_node)
  named $((3 - first))
  tgt_wait 30 is 1 db "online on ${names[3 - first]}"
  has_no_failure 1
  named "$first"
  tgt_wait 30 grep -q 'the disks answer again' "$T/n$first/log"
  ctl 1 group move db "${names[first]}"
}

@test "config check: warns of a disk that is named by the kernel's number" {
  with_resources "r: {type: 'ocf:quorumd:disk', parameters: {device: /dev/dm-3}}"
  run -0 "$CTL" config check "$T/draft.yaml"
  [[ $output == *warning*/dev/disk/by-id*/dev/dm-3* ]]
}

@test "config check: knows the limits of a set of disks, and that a container needs a name" {
  while IFS='|' read -r keys text; do
    with_resources "r: {$keys}"
    run -78 "$CTL" config check "$T/draft.yaml"
    grep -F -- "$text" <<<"$output" | grep 'draft.yaml:[0-9]'
  done <<END
type: ocf:quorumd:disk, parameters: {wwid: "$(seq -s, 101 229)"}|parameters.wwid: expected 1 to 128 disks, either in device or in wwid, found 129
type: ocf:quorumd:disk, parameters: {device: /dev/nvme0n1}|found "/dev/nvme0n1"
type: ocf:quorumd:disk, parameters: {device: /dev/mapper/a /dev/mapper/b}|with commas between them
type: ocf:quorumd:disk, parameters: {wwid: naa.1 naa.2}|with commas between them
type: ocf:quorumd:disk, parameters: {wwid: "a,b,a"}|found a twice
type: ocf:quorumd:disk, parameters: {wwid: "a,b", required: 1}|required: expected 2, or a third disk
type: ocf:quorumd:disk, parameters: {wwid: a, wait_instead_of_abort: 9s}, recover: behind_disk|found one with wait_instead_of_abort
type: ocf:quorumd:disk, parameters: {wwid: a, unfenced_after_power_loss: true}, recover: behind_disk|found one with unfenced_after
type: ocf:quorumd:disk, parameters: {wwid: a, wait_instead_of_abort: 500s}|start_timeout: expected at least 510s
type: ocf:heartbeat:podman, parameters: {image: a}|parameters.name: expected the container's name
END
  with_resources "r: {type: 'ocf:quorumd:disk', parameters: {required: 65,
    device: '$(printf '/dev/disk/by-id/wwn-0x6%031d, ' {1..128})'}}"
  "$CTL" config check "$T/draft.yaml"
}
