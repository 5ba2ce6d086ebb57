<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- An NFS server: one long group, which stays where it is -->
<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config/>
<nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>
<resources>
  <primitive id="fence" class="stonith" type="fence_ipmilan"/>
  <group id="nfs">
    <primitive id="volumes" class="ocf" provider="heartbeat" type="LVM-activate">
      <instance_attributes id="volumes-i"><nvpair id="volumes-vgname" name="vgname" value="nfs"/><nvpair id="volumes-vg_access_mode" name="vg_access_mode" value="system_id"/></instance_attributes>
      <operations><op id="volumes-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="files" class="ocf" provider="heartbeat" type="Filesystem">
      <instance_attributes id="files-i"><nvpair id="files-device" name="device" value="/dev/nfs/share"/><nvpair id="files-directory" name="directory" value="/srv/nfs"/><nvpair id="files-fstype" name="fstype" value="xfs"/></instance_attributes>
      <operations><op id="files-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="daemon" class="ocf" provider="heartbeat" type="nfsserver">
      <instance_attributes id="daemon-i"><nvpair id="daemon-nfs_shared_infodir" name="nfs_shared_infodir" value="/srv/nfs/info"/></instance_attributes>
      <operations><op id="daemon-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="server" class="ocf" provider="heartbeat" type="exportfs">
      <instance_attributes id="server-i"><nvpair id="server-clientspec" name="clientspec" value="192.0.2.0/24"/><nvpair id="server-directory" name="directory" value="/srv/nfs/exports"/><nvpair id="server-fsid" name="fsid" value="0"/></instance_attributes>
      <operations><op id="server-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="address-i"><nvpair id="address-ip" name="ip" value="192.0.2.11"/><nvpair id="address-cidr_netmask" name="cidr_netmask" value="24"/></instance_attributes>
      <operations><op id="address-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="notify" class="ocf" provider="heartbeat" type="nfsnotify">
      <instance_attributes id="notify-i"><nvpair id="notify-source_host" name="source_host" value="192.0.2.11"/></instance_attributes>
      <operations><op id="notify-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
  </group>
</resources>
<constraints>
  <rsc_location id="nfs-on-beta" rsc="nfs" node="beta" score="100"/>
</constraints>
<rsc_defaults><meta_attributes id="defaults-m"><nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="200"/><nvpair id="defaults-migration-threshold" name="migration-threshold" value="2"/><nvpair id="defaults-failure-timeout" name="failure-timeout" value="15s"/></meta_attributes></rsc_defaults>
</configuration><status/></cib>
