#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# quorumctl import pacemaker. No daemon runs.
bats_require_minimum_version 1.5.0

setup() {
  ROOT=$BATS_TEST_DIRNAME/../..
  cd "$ROOT" || return
  PATH=$(realpath "${QD_BUILD:-build}"):$PATH
  cd "$BATS_TEST_TMPDIR" || return
  cp "$ROOT/tests/pacemaker/shop.xml" original.xml
  printf 'nodelist {\n%s\n}\n' "$(printf 'node {\nnodeid: %s\nring0_addr: 10.0.0.%s\n}\n' 1 1 2 2 3 3)" >corosync.conf
}

# import STATUS [SED_SCRIPT [FINDING]]
import() {
  local code=0
  sed "${2-}" original.xml >cib.xml
  quorumctl import pacemaker cib.xml --corosync corosync.conf >out.yaml 2>findings || code=$?
  cat findings
  [ "$code" = "$1" ]
  [ "$code" != 78 ] || [ ! -s out.yaml ]
  [ -z "${3-}" ] || grep -F -- "$3" findings
}

has() { tr -s ' \n' ' ' <out.yaml | grep -F -- "$1"; }

# shellcheck disable=SC2034,SC1091  # read by pacemaker.sh
payroll() {
  . "$ROOT/vm-test/pacemaker.sh"
  SERVER_DISK=/dev/disk/by-id/wwn-0x600140500000f722 pg_address=10.77.0.100 pcmk_fence=$1
  pcmk_configuration >original.xml
  pcmk_corosync >corosync.conf
}

@test "groups, clones, templates and constraints are imported" {
  import 1 '' 'web: it cannot become part of db' # which would then wait for the cache
  [ "$(wc -l <findings)" = 1 ]
  diff <(sed 1d "$ROOT/tests/pacemaker/shop.yaml") out.yaml
  run -0 quorumctl plan --offline out.yaml
  [[ $output == *"db starts on b"*"web starts on b"*"backup does not start"* ]]
  import 1 's|<tags>|<rsc_defaults><meta_attributes><nvpair name="resource-stickiness" value="17"/></meta_attributes></rsc_defaults>&|'
  run -1 has failback
}

@test "groups that are ordered and colocated become one, without a finding" {
  import 0 '/"c2"/d; s|<resource_ref id="cache"/>||'
  has 'web: type: "ocf:heartbeat:Dummy" ocf_instance: web needs: server'
  run -0 quorumctl plan --offline out.yaml
  [[ $output == *"db starts on b"* && $output != *"web starts"* ]]
}

@test "a failed start moves, and failures are remembered as long as in Pacemaker" {
  import 1 's|<nvpair name="migration-threshold" value="2"/>|&<nvpair name="failure-timeout" value="90"/>|'
  has 'restart_threshold: 1 restart_period: 90s on_failure: {start: move}'
  has 'failover_threshold: 1000 retry_period: 90s resources: files:'
  import 1 's|<nvpair name="cluster-name"|<nvpair name="start-failure-is-fatal" value="false"/>&|'
  run -1 has 'start: move'
}

# with_ping HOSTS LEAST: a script of sed
with_ping() {
  local ping='<clone id="pings"><primitive id="ping" class="ocf" provider="pacemaker" type="ping"><instance_attributes>'
  ping+="<nvpair name=\"host_list\" value=\"$1\"/></instance_attributes></primitive></clone>"
  local rule='<rsc_location id="up" rsc="db"><rule score="-INFINITY" boolean-op="or"><expression attribute="pingd" operation="not_defined"/>'
  rule+="<expression attribute=\"pingd\" operation=\"lt\" value=\"$2\"/></rule></rsc_location>"
  echo "s|<resources>|&$ping|; s|<constraints>|&$rule|"
}

# pairs SET NAME=VALUE...
pairs() {
  local pair
  printf '<%s_attributes>' "$1"
  for pair in "${@:2}"; do printf '<nvpair name="%s" value="%s"/>' "${pair%%=*}" "${pair#*=}"; done
  printf '</%s_attributes>' "$1"
}

# dummy ID [CONTENT]
dummy() {
  printf '<primitive id="%s" class="ocf" provider="heartbeat" type="Dummy">%s' "$1" "${2-}"
  printf '<operations><op name="monitor" interval="10s"/></operations></primitive>'
}

# cib RESOURCES [CONSTRAINTS [DEFAULTS]]: of three nodes
cib() {
  printf '<cib><configuration><crm_config><cluster_property_set><nvpair name="cluster-name" value="c"/></cluster_property_set></crm_config>
    <nodes>%s</nodes><resources>%s</resources><constraints>%s</constraints>%s</configuration></cib>' \
    "$(printf '<node id="%s" uname="%s"/>' 1 a 2 b 3 c)" "$1" "${2-}" "${3-}" >original.xml
}

@test "a ping needs as many hosts as its rule, and what else steers it is named" {
  import 1 "$(with_ping '10.0.0.7 10.0.0.8 10.0.0.9' 2)" 'db gets only the first 2 of host_list'
  has 'check_ping: ["10.0.0.7", "10.0.0.8"]'
  import 1 "$(with_ping '10.0.0.7 10.0.0.8' 2)"
  [ "$(grep -vc 'forbids no start' findings)" = 1 ]
  import 1 "$(with_ping '10.0.0.7 10.0.0.8 10.0.0.9' 2 | sed 's/-INFINITY" boolean-op="or/100/; s/not_defined/defined/; s/"lt"/"gte"/')"
  has 'check_ping: ["10.0.0.7", "10.0.0.8"]'
  ping=$(with_ping 10.0.0.7 1)
  import 1 "$ping; s|<clone id=\"pings\">|&$(pairs meta target-role=Stopped)|" 'primitive ping: it is stopped, but'
  import 1 "$ping; s|type=\"ping\">|&$(pairs instance dampen=60s)|" 'primitive ping: dampen is not imported'
  import 1 "$ping; s|<constraints>|&<rsc_location rsc='pings' node='a' score='-INFINITY'/>|" 'pings becomes a check on every node'
  import 1 "$ping; s|<resource_ref id=\"cache\"/>|<resource_ref id='pings'/>|" 'pings becomes a check on every node'
}

# rule SCORE OPERATION VALUE [NODE]: a location of db that tests pingd
rule() {
  printf '<rsc_location rsc="db"><rule score="%s">' "$1"
  [ -z "${4-}" ] || printf '<expression attribute="#uname" operation="eq" value="%s"/>' "$4"
  printf '<expression attribute="pingd" operation="%s" value="%s"/></rule></rsc_location>' "$2" "$3"
}

# pinged HOSTS CONSTRAINTS [RESOURCES]
pinged() {
  cib "<clone id='pings'><primitive id='ping' class='ocf' provider='pacemaker' type='ping'>$(pairs instance "host_list=$1")
    </primitive></clone>$(dummy db)${3-}" "$2"
}

@test "a preference for more answers adds no host to the check" {
  for rules in "$(rule -INFINITY lt 1)$(rule 10 gte 2)" "$(rule 10 gte 2)$(rule -INFINITY lt 1)"; do
    pinged '10.0.0.7 10.0.0.8' "$rules"
    import 1
    has 'check_ping: ["10.0.0.7"]'
    grep 'primitive db: its preference for nodes with more pings answered is left out' findings
    run -1 grep 'preference becomes a check' findings
  done
  pinged '10.0.0.7 10.0.0.8' "$(rule 10 gte 1)$(rule -INFINITY lt 2)$(rule -INFINITY lt 1)"
  import 1
  has 'check_ping: ["10.0.0.7", "10.0.0.8"]'
  pinged '10.0.0.7 10.0.0.8' "$(rule 10 gte 2)$(rule 10 gte 1)"
  import 1 '' 'primitive db: its preference becomes a check'
  has 'check_ping: ["10.0.0.7"]'
  pinged '10.0.0.7 10.0.0.8' "$(rule 10 gte 2)"
  import 1 '' 'the group stops while no node is answered by 2 of the hosts'
}

@test "a ping rule that no answer changes is named" {
  unanswered='<rsc_location rsc="db"><rule score="-INFINITY"><expression attribute="pingd" operation="not_defined"/></rule></rsc_location>'
  pinged 10.0.0.7 "$unanswered"
  import 1 '' 'primitive db: it gets no check_ping'
  run -1 has check_ping
  pinged 10.0.0.7 "$unanswered$(rule -INFINITY lt 1)"
  import 1
  has 'check_ping: ["10.0.0.7"]'
  run -1 grep 'no check_ping' findings
}

@test "an owner that a ping rule spares is named" {
  pinged 10.0.0.7 "$(rule -INFINITY lt 1 a)"
  import 1 '' 'primitive db: check_ping is the same on every node: on b it needs 1 of the hosts, where the rules need 0'
  [ "$(grep -c 'on every node' findings)" = 2 ]
  pinged '10.0.0.7 10.0.0.8' "$(rule -INFINITY lt 1)$(rule -INFINITY lt 2 a)"
  import 1 '' 'on c it needs 2 of the hosts, where the rules need 1'
  pinged 10.0.0.7 "$(rule 10 gte 1 a)"
  import 1 '' 'on b it needs 1 of the hosts, where the rules need 0'
  pinged 10.0.0.7 "$(rule -INFINITY lt 1 a)$(rule -INFINITY lt 1 b)<rsc_location rsc='db' node='c' score='-INFINITY'/>"
  import 1
  run -1 grep 'on every node' findings
}

@test "a ping rule that no check can stand for is refused" {
  for rules in "$(rule -INFINITY eq 1)" "$(rule 10 eq 9)" "$(rule -INFINITY ne 2)" "$(rule 10 lt 1)"; do
    pinged "$(echo 10.0.0.{1..10})" "$rules"
    import 78 '' 'refused: rule: it prefers a node with fewer pings answered'
  done
  pinged "$(echo 10.0.0.{1..64})" "$(rule -INFINITY lt 1)"
  import 1
  import 78 's/10.0.0.64/& 10.0.0.65/' 'primitive ping: host_list: expected at most 64 hosts, found more'
  pinged 10.0.0.7 "$(rule -INFINITY lt 1)" \
    "<primitive id='san' class='ocf' provider='pacemaker' type='ping'>$(pairs instance name=san host_list=10.0.1.7)</primitive>"
  import 78 's|"-INFINITY">|"-INFINITY" boolean-op="or"><expression attribute="san" operation="lt" value="1"/>|' \
    'its rule tests two ping resources'
}

@test "nothing starts that Pacemaker keeps stopped, and a doubt about that is named" {
  stopped=$(pairs meta target-role=Stopped)
  cib "<group id='g'>$(pairs meta ordered=false)$(dummy one)$(dummy files "$stopped")$(dummy db)</group>"
  import 1 '' 'group g: it is not ordered'
  has 'ocf_instance: one start_timeout'
  has 'ocf_instance: db wanted: offline'
  import 78 s/false/ture/ 'group g: expected true or false, found "ture"'
  cib "$(dummy db "$(pairs meta target-role=Started)$stopped")"
  import 1 '' 'target-role is also in an earlier set'
  import 0 s/Stopped/Started/
  cib "<group id='g'>$stopped$(dummy db "$(pairs meta target-role=Started)")</group>"
  import 1 '' 'group g: it is written as stopped'
  import 0 s/Started/Stopped/
  cib "$(dummy files)$(dummy db "$stopped")$(dummy web)" "<rsc_order first='files' then='db'/><rsc_order first='db' then='web'/>
    <rsc_colocation rsc='db' with-rsc='files' score='INFINITY'/>"
  import 1 '' 'web: it runs although files is partly stopped'
  cib "<group id='g'><primitive id='fence' class='stonith' type='fence_xvm'>$stopped</primitive>$(dummy db)</group>"
  import 1 '' 'primitive fence: it is stopped, but'
  cib "$(dummy db)" '' "<op_defaults>$(pairs meta on-fail=stop)</op_defaults>"
  import 1 '' 'op_defaults: on-fail=stop is not imported for a start'
}

@test "groups are kept apart as in Pacemaker, or the difference is named" {
  sets=$(printf '<resource_set><resource_ref id="%s"/><resource_ref id="%s"/></resource_set>' p q r s)
  cib "$(dummy p)$(dummy q)$(dummy r)$(dummy s)" "<rsc_colocation score='-INFINITY'>$sets</rsc_colocation>"
  import 0
  [ "$(sed -n 's/ *apart: //p' out.yaml | xargs)" = '[s] [p] [r]' ]
  cib "$(dummy prod)$(dummy files "$(pairs meta priority=10)")$(dummy test)" "<rsc_order first='files' then='test'/>
    <rsc_colocation rsc='test' with-rsc='files' score='INFINITY'/><rsc_colocation rsc='test' with-rsc='prod' score='-INFINITY'/>"
  import 1 '' 'it becomes part of files, which is then kept apart from prod, too'
  has 'prod: priority: 2011'
  has 'files: priority: 2010'
}

@test "of several monitors the most frequent one is kept, with its own depth and reaction" {
  cib "$(dummy db)"
  deep="<op name='monitor' interval='10min' on-fail='stop'>$(pairs instance OCF_CHECK_LEVEL=20)</op>"
  for edit in "s|<operations>|&$deep|" "s|</operations>|$deep&|"; do
    import 1 "$edit" 'primitive db: only its most frequent monitor is imported'
    has 'looks_alive_interval: 0s is_alive_interval: 10s restart_threshold'
    has 'on_failure: {start: move}'
    import 1 "$edit; s/10min/5s/"
    has 'is_alive_interval: 5s check_depth: 20'
    has 'on_failure: {start: move, monitor: stop}'
  done
}

@test "a ban that another member's failure-timeout shortens is named" {
  timeout=$(pairs meta failure-timeout=60)
  cib "<group id='g'>$(dummy files)$(dummy db "$timeout")</group>"
  import 1 '' 'group g: a ban ends with the shortest failure-timeout of its resources'
  cib "<group id='g'>$timeout$(dummy files)$(dummy db)</group>"
  import 0
}

@test "a ping with its rule becomes a check" {
  import 1 "$(with_ping 10.0.0.254 1)" 'it becomes check_ping, which forbids no start'
  [ "$(wc -l <findings)" = 2 ]
  has 'check_ping'
  has '10.0.0.254'
  run -1 has 'pings:'
  quorumctl config check out.yaml
}

# device NAME[:MAPPER_UUID] 'PARENT...' [UDEV_PROPERTY...]: in the sysfs that lsblk is given
device() {
  local name=${1%%:*} number=8:$((16 * ++DEVICES)) parent
  local folder=root/sys/devices/block/$name
  mkdir -p "$folder"/{holders,slaves} root/sys/block root/sys/dev/block root/dev/mapper
  echo "$number" >"$folder/dev"
  echo 2048 >"$folder/size"
  ln -s "../devices/block/$name" root/sys/block
  ln -s "../../devices/block/$name" "root/sys/dev/block/$number"
  printf '%s\n' "${@:3}" >"root/dev/$name"
  for parent in $2; do
    ln -s "../../$parent" "$folder/slaves"
    ln -s "../../$name" "$folder/../$parent/holders"
  done
  [[ $1 == *:* ]] || return 0
  mkdir "$folder/dm"
  echo "${1#*:}" >"$folder/dm/uuid"
  echo "${1##*-}" >"$folder/dm/name"
  cp "root/dev/$name" "root/dev/mapper/${1##*-}"
}

# Two paths lead to the LUN below the volume group "data"; the pool "tank" has another LUN. lsblk is the real one.
storage_of_a_node() {
  DEVICES=0 HERE="s|uname=\"c\"|uname=\"${HOSTNAME%%.*}\"|"
  mkdir bin
  printf '#!/bin/sh\nexec %s --sysroot "%s/root" "$@"\n' "$(command -v lsblk)" "$PWD" >bin/lsblk
  printf '#!/bin/sh\ncat "%s/pvs.json"\n' "$PWD" >bin/pvs
  chmod +x bin/*
  echo '{"report": [{"pv": [{"pv_name": "/dev/mapper/mpatha", "vg_name": "data"}]}]}' >pvs.json
  device sdx '' ID_WWN=0x61
  device sdy '' ID_WWN=0x61
  device dm-90:mpath-mpatha 'sdx sdy'
  device sdz '' ID_WWN=0x62 ID_FS_TYPE=zfs_member ID_FS_LABEL_ENC=tank ID_FS_UUID_ENC=u1 ID_PART_ENTRY_UUID=p1 ID_PART_ENTRY_NAME=first
  PATH=$PWD/bin:$PATH
}

# storage AGENT NAME=VALUE...
storage() { cib "$(dummy files "$(pairs instance "${@:2}")" | sed "s/Dummy/$1/")"; }

has_disks() { [ "$(grep -o 'wwn-0x[0-9]*' out.yaml | cut -dx -f2 | sort | xargs)" = "$1" ]; }

@test "on a node, every LUN of an array, a volume or a btrfs is found, or the gap is named" {
  storage_of_a_node
  for n in 1 2 3 4; do device "sd$n" '' "ID_WWN=0x7$n"; done
  for n in 5 6; do device "sd$n" '' "ID_WWN=0x7$n" ID_FS_TYPE=btrfs ID_FS_UUID_ENC=b1; done
  device md90 'sd1 sd2'
  device dm-91:LVM-volume 'md90 sd3'
  while read -r agent parameter luns; do
    storage "$agent" "$parameter"
    import 0 "$HERE"
    has_disks "$luns"
  done <<'END'
Raid1 raiddev=/dev/md90 71 72
Filesystem device=/dev/mapper/volume 71 72 73
Filesystem device=/dev/sd5 75 76
nvmet-namespace backing_path=/dev/sd4 74
Lustre target=tank/ost0 62
iSCSILogicalUnit path=/dev/zvol/tank/guest 62
END
  storage Filesystem device=/dev/sd4 options=noatime,logdev=/dev/sd3
  import 1 "$HERE" 'less fenced: primitive files: options names a device'
  storage novelty raw=/dev/sd4 log=/dev/null
  import 1 "$HERE" 'less fenced: primitive files: raw names a device'
  [ "$(wc -l <findings)" = 1 ]
  device dm-92:part1-mpatha1 dm-90
  storage Filesystem device=/dev/mapper/mpatha1
  import 1 "$HERE" 'the multipath map of /dev/disk/by-id/wwn-0x61 has partitions'
  device dm-93:LVM-system sd4
  mkdir -p root/proc/self
  echo "1 1 8:$((16 * DEVICES)) / / rw - ext4 /dev/mapper/system rw" >root/proc/self/mountinfo
  storage Filesystem device=/dev/sd4
  import 1 "$HERE" 'its disks are not known'
}

@test "on a node, the LUNs below a volume group and a pool become disks" {
  storage_of_a_node
  local agent='class="ocf" provider="heartbeat" type="%s"><instance_attributes><nvpair name="%s" value="%s"/></instance_attributes></primitive>'
  # shellcheck disable=SC2059  # it is a format
  printf -v agent "<primitive id=\"%s\" $agent" volumes LVM-activate vgname data pool ZFS pool tank
  import 1 "s|<resources>|&$agent|" 'volumes: its disks are not known: replace /dev/disk/by-id/DISKS-OF-volumes'
  import 1 "s|<resources>|&$agent|; $HERE; /\"ban\"/d"
  run -1 grep 'less fenced' findings
  has 'disk: type: "ocf:quorumd:disk" parameters: device: "/dev/disk/by-id/wwn-0x61" volumes:'
  has 'disk: type: "ocf:quorumd:disk" parameters: device: "/dev/disk/by-id/wwn-0x62" pool:'
}

@test "a file system has disks by whatever name mount takes, and a fence agent without devices is not dropped in silence" {
  storage_of_a_node
  for device in UUID=u1 -Uu1 '--uuid u1' --label=tank '-L tank' PARTUUID=p1 PARTLABEL=first; do
    cib "$(dummy files "$(pairs instance "device=$device")" | sed s/Dummy/Filesystem/)<primitive id='scsi' class='stonith' type='fence_scsi'/>"
    import 1 '' 'files: its disks are not known'
    import 0 "$HERE"
    has 'device: "/dev/disk/by-id/wwn-0x62" files:'
  done
  import 1 "$HERE; s|<resources>|&$(dummy guest)|" 'less fenced: primitive scsi: it lists no devices'
}

@test "storage that no parameter names as a device is found or named" {
  storage_of_a_node
  storage oraasm diskgroup=DATA
  import 1 "$HERE" 'files: its disks are not known'
  storage Filesystem device=tank/data fstype=zfs
  import 1 '' 'files: its disks are not known'
  import 0 "$HERE"
  has_disks 62
  storage iscsi portal=10.0.0.9:3260 target=iqn.2003-01.org.example:d
  import 1 '' 'less fenced: primitive files: it attaches or mounts storage'
  cib "$(dummy files)"
  import 1 's/class="ocf" provider="heartbeat" type="Dummy"/class="systemd" type="srv.mount"/' 'files: it attaches or mounts storage'
}

@test "a ping inherits the parameters of its group and its clone" {
  cib "<clone id='pings'>$(pairs instance host_list=10.0.0.9 multiplier=1000 name=net)<group id='g'>
    <primitive id='ping' class='ocf' provider='pacemaker' type='ping'/></group></clone>$(dummy db)" \
    "<rsc_location rsc='db'><rule score='-INFINITY'><expression attribute='net' operation='lt' value='1000'/></rule></rsc_location>"
  import 1
  has 'check_ping: ["10.0.0.9"]'
  run -1 has 'wanted: offline'
  import 1 "s|<group id='g'>|&$(pairs instance host_list=10.0.0.8 dampen=60s)|" 'primitive ping: dampen is not imported'
  has 'check_ping: ["10.0.0.8"]'
  import 1 "s|type='ping'/>|type='ping'>$(pairs instance host_list=10.0.0.7)</primitive>|"
  has 'check_ping: ["10.0.0.7"]'
}

@test "storage and fence agents inherit the parameters of their groups and clones" {
  storage_of_a_node
  files=$(dummy files | sed s/Dummy/Filesystem/)
  cib "<group id='g'>$(pairs instance device=UUID=u1)$files</group>"
  import 1 '' 'less fenced: primitive files: its disks are not known'
  import 0 "$HERE"
  has_disks 62
  cib "<clone id='all'>$(pairs instance fstype=gfs2)<group id='g'>$files</group></clone>"
  import 78 '' 'quorumd supports no cluster file systems'
  cib "<clone id='all'>$(pairs instance raw=/dev/sdz)<group id='g'>$(pairs instance log=/dev/sdy)$(dummy db)</group></clone>"
  import 1 '' 'less fenced: primitive db: raw names a device'
  grep 'less fenced: primitive db: log names a device' findings
  cib "<group id='g'>$(pairs instance log=/dev/sdy)$(dummy db "$(pairs instance log=/var/log/db)")</group>"
  import 0
  cib "<clone id='all'>$(pairs instance devices=/dev/disk/by-id/wwn-0x63)<primitive id='scsi' class='stonith' type='fence_scsi'/></clone>
    $(dummy files "$(pairs instance device=/dev/disk/by-id/wwn-0x63)" | sed s/Dummy/Filesystem/)"
  import 0
  has 'device: "/dev/disk/by-id/wwn-0x63" files:'
}

@test "a fence device by a name that can change at a boot is refused" {
  for device in sdb vdb xvdb nvme0n1 dm-3; do
    cib "<primitive id='scsi' class='stonith' type='fence_scsi'>$(pairs instance devices=/dev/$device)</primitive>"
    import 78 '' "expected a name in /dev/disk/by-id, found \"/dev/$device\""
  done
}

@test "the device of fence_scsi becomes the disk of the group in vm-test" {
  payroll fence_scsi
  import 1
  run -1 grep 'less fenced' findings
  has 'cluster: payroll nodes: node1: {id: 1, addresses: ["10.77.0.1"]}'
  has 'type: "ocf:heartbeat:pgsql" on_quorum_loss: suspend'
  has "disk: type: \"ocf:quorumd:disk\" parameters: device: \"$SERVER_DISK\" files:"
  [ "$(sed -n 's/.*needs: //p' out.yaml | xargs)" = "disk files database" ]
  OCF_ROOT=$ROOT/build/ocf quorumctl config check out.yaml
  import 1 s/fence_scsi/fence_mpath/
  has 'needs: disk'
}

@test "a disk resource of the original stays, without the parameter that quorumd refuses" {
  payroll fence_quorumd
  import 1
  has 'f720" needs: disk2'
}

@test "every loss of fencing is named, also in the file" {
  payroll fence_scsi
  import 1 s/fence_scsi/fence_ipmilan/ 'less fenced: primitive fence: quorumd does not call fence_ipmilan'
  has 'less fenced: primitive files: its disks are not known'
  import 1 /fence-devices/d 'less fenced: primitive fence: it lists no devices'
  import 1 '/files-device/s|/dev/disk/by-id|/dev/vg|' 'it is reserved for payroll'
  import 1 '/files-device/d' 'so nothing reserves it'
  import 1 "/files-start/s|timeout|on-fail='fence' &|" 'less fenced: op files-start: on-fail=fence'
  import 1 's|<crm_config/>|<crm_config><cluster_property_set><nvpair name="have-watchdog" value="true"/></cluster_property_set></crm_config>|' "less fenced: crm_config: sbd's"
  import 78 "/<group/d; s|</group>||; s|name='ip' value='[^']*|name='device' value='$SERVER_DISK-part2|" 'files and address both use'
}

@test "what is left out or differs is named" {
  import 1 's/migration-threshold/novelty/' 'cib.xml:16: differs: nvpair: novelty is not imported'
  import 1 's/id="c1"/& influence="false"/' 'rsc_colocation c1: influence is not imported'
  import 1 's|<tags>|<alerts><alert id="x"/></alerts>&|' 'alerts: it is not imported'
  import 1 '/"c3"/s/INFINITY/5/' 'c3: a colocation with a finite score'
  import 1 's/"migration-threshold" value="2"/"target-role" value="Stopped"/' 'web: it runs although db is partly stopped'
  import 1 '/"c3"/s/"db"/"server"/' 'the whole group of server'
  import 1 's|<constraints>|&<rsc_order first="backup" first-action="stop" then="cache" then-action="stop"/>|' 'backup also does not start without cache'
  import 1 's|<constraints>|&<rsc_location rsc="memcached" node="a" score="1"/>|' 'it applies to the clone of memcached'
  run -1 quorumctl import pacemaker original.xml --json
  [[ $output == *'"kind": "differs"'*"replace the placeholder"* ]]
}

@test "what cannot be expressed is refused by name" {
  import 78 's/clone/master/g' 'cib.xml:13: refused: master cache: quorumd has no promotable clones'
  import 78 's/clone/bundle/g' 'refused: bundle cache'
  import 78 's/uname="c"/& type="remote"/' 'no remote nodes'
  import 78 's/attribute="cores"/attribute="pingd"/' 'expected a permanent attribute of a node, found "pingd"'
  import 78 's/2min/soon/' 'expected a duration such as 20s, found "soon"'
  import 78 's|<constraints>|&<rsc_order first="web" then="db"/>|' 'found a cycle'
  import 78 's|<constraints>|&<rsc_order first="server" then="files"/>|' 'another order or placement within db'
}

@test "bad files and files beyond the limits are refused" {
  run -74 quorumctl import pacemaker absent.xml
  import 78 's|</nodes>||' 'mismatched tag'
  import 78 '1s/.*/<!DOCTYPE cib>/' DOCTYPE
  import 78 '1s/.*/Cluster Name: shop/' 'cib.xml:1: refused: expected the XML that "cibadmin --query" prints'
  import 78 "s|<status>|&$(printf '<a>%.0s' {1..31})|" '32 levels'
  echo 'totem {' >corosync.conf
  import 78 '' 'corosync.conf:2: refused: expected "}"'
  { echo '<cib>'; seq 50000 | sed 's|.*|<a/>|'; } >original.xml
  import 78 '' '50000 elements'
  truncate -s 17M original.xml
  import 78 '' '16 MiB'
}
