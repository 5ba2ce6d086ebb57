# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# The chain of postgres.sh under corosync and Pacemaker, with Debian's agents, tuned for a quick takeover: a token of 1 s, and a
# fence device that is kept away from the group. Sourced by cases, after postgres.sh; the verbs are those of pg_*.
#
#   pcmk_fence=fence_scsi|fence_quorumd     with the second the group also has ocf:quorumd:disk, for another LUN
IMAGE_PACKAGES+=,corosync,pacemaker,pacemaker-cli-utils,fence-agents
pcmk_fence=fence_scsi

# pcmk_resource NAME CLASS:PROVIDER:TYPE NAME=VALUE...
pcmk_resource() {
  local class provider type pair
  IFS=: read -r class provider type <<<"$2"
  echo "<primitive id='$1' class='$class' ${provider:+provider=\"$provider\"} type='$type'><instance_attributes id='$1-is'>"
  for pair in "${@:3}"; do echo "<nvpair id='$1-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
  echo "</instance_attributes>"
  [ "$class" != stonith ] ||
    echo "<meta_attributes id='$1-meta'><nvpair id='$1-provides' name='provides' value='unfencing'/></meta_attributes>"
  echo "<operations><op id='$1-start' name='start' interval='0' timeout='120s'/>"
  echo "<op id='$1-probe' name='monitor' interval='0' timeout='120s'/></operations></primitive>"
}

# A case may define another.
# shellcheck disable=SC2154  # of postgres.sh
pcmk_group() {
  [ $pcmk_fence = fence_scsi ] || pcmk_resource disk ocf:quorumd:disk "device=${SERVER_DISK/f722/f720}" cluster=payroll
  pcmk_resource files ocf:heartbeat:Filesystem "device=$SERVER_DISK" directory=/srv/payroll fstype=ext4
  pcmk_resource database ocf:heartbeat:pgsql pgctl="$IMAGE_PG_BIN/pg_ctl" psql="$IMAGE_PG_BIN/psql" \
    pgdata=/srv/payroll/pg socketdir=/run/postgresql logfile=/tmp/postgres.log
  pcmk_resource address ocf:heartbeat:IPaddr2 "ip=$pg_address" cidr_netmask=24
}

pcmk_configuration() {
  local own=(pcmk_monitor_action=metadata)
  [ $pcmk_fence = fence_scsi ] || own=(cluster=payroll)
  echo "<configuration><crm_config/><nodes/><resources>"
  pcmk_resource fence "stonith::$pcmk_fence" "devices=$SERVER_DISK" "pcmk_host_list=node1 node2" pcmk_reboot_action=off "${own[@]}"
  echo "<group id='payroll'>"
  pcmk_group
  cat <<END
</group></resources>
<constraints><rsc_colocation id='apart' rsc='fence' with-rsc='payroll' score='-2000'/></constraints>
<rsc_defaults><meta_attributes id='all'><nvpair id='stays' name='resource-stickiness' value='1000'/></meta_attributes></rsc_defaults>
</configuration>
END
}

pcmk_corosync() {
  printf '%s {\n%s\n}\n' totem $'version: 2\ncluster_name: payroll\ntoken: 1000\ncrypto_cipher: none\ncrypto_hash: none' \
    quorum $'provider: corosync_votequorum\ntwo_node: 1' logging 'to_syslog: no' \
    nodelist "$(printf 'node {\nname: node%s\nnodeid: %s\nring0_addr: 10.77.0.%s\n}\n' 1 1 1 2 2 2)"
}

# Pacemaker gives an agent a few seconds for its metadata, and without it unfences no node. An emulated guest needs most of that
# time for the first run of a Python program.
pcmk_warm_up() { guest_exec "$1" "fence_scsi -o metadata >/dev/null"; }

pcmk_join() {
  server_disks "$1" >/dev/null || die "$1 has no disk"
  pcmk_warm_up "$1" || die "fence_scsi does not run on $1"
  guest_exec "$1" "date -s @$EPOCHREALTIME; mkdir -p /srv/payroll /run/resource-agents; ulimit -l unlimited
    ln -s /usr/local/sbin/fence_quorumd /usr/sbin/; ln -s /var/log/pacemaker/pacemaker.log /tmp/quorumd.log
    corosync && { setsid pacemakerd >/dev/null 2>&1 </dev/null & }" >/dev/null || die "no corosync on $1"
}

pcmk_find_owner() {
  local name
  for name in node1 node2; do
    [ -n "${guest_pid[$name]:-}" ] || continue
    pg_owner=$(guest_exec "$name" "crm_resource -QW -r address 2>/dev/null | cat")
    [[ $pg_owner == node? ]]
    return
  done
}

pcmk_is_quiet() {
  [ "$(guest_exec node1 "crm_mon -1 --output-as=xml | grep -c 'online=.true'")" = 2 ] &&
    guest_exec node1 "crm_resource --wait --timeout=30s" >/dev/null
}

pcmk_install() {
  pcmk_corosync | install -D -m 644 /dev/stdin "$VM_RUN/overlay/install/etc/corosync/corosync.conf"
  pcmk_configuration >"$VM_RUN/overlay/install/etc/payroll.xml"
}

pcmk_has_both() { guest_exec node1 "crm_mon -1 | grep -F 'Online: [ node1 node2 ]'" >/dev/null; }

pcmk_begin() {
  local name
  servers_prepare
  pcmk_install
  guest_start target target state=sync
  for name in node1 node2; do server_start "$name"; done
  target_ready 90 >/dev/null
  for name in node1 node2; do guest_ready "$name" 90 && pcmk_join "$name"; done
  need "Pacemaker has both nodes" 240 pcmk_has_both
  check "it takes the configuration" guest_exec node1 "cibadmin --replace -o configuration -x /etc/payroll.xml"
  need "the database runs" 300 pcmk_find_owner
  pg_client_begin
}

pcmk_all_are_back() {
  local name
  for name in node1 node2; do
    [ -z "${guest_pid[$name]:-}" ] || continue
    server_start "$name"
    guest_ready "$name" 90 && pcmk_join "$name"
  done
  need "Pacemaker has both nodes, and nothing to do" 300 pcmk_is_quiet
  need "the client writes" 60 pg_rows_since "$EPOCHREALTIME"
}
