<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Oracle with its listener, and reports that run after it on the other node -->
<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config/>
<nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>
<resources>
  <primitive id="fence" class="stonith" type="fence_ipmilan"/>
  <group id="database">
    <primitive id="volumes" class="ocf" provider="heartbeat" type="LVM-activate">
      <instance_attributes id="volumes-i"><nvpair id="volumes-vgname" name="vgname" value="oracle"/><nvpair id="volumes-vg_access_mode" name="vg_access_mode" value="system_id"/></instance_attributes>
      <operations><op id="volumes-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="files" class="ocf" provider="heartbeat" type="Filesystem">
      <instance_attributes id="files-i"><nvpair id="files-device" name="device" value="/dev/oracle/data"/><nvpair id="files-directory" name="directory" value="/u01"/><nvpair id="files-fstype" name="fstype" value="xfs"/></instance_attributes>
      <operations><op id="files-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="address-i"><nvpair id="address-ip" name="ip" value="192.0.2.15"/><nvpair id="address-cidr_netmask" name="cidr_netmask" value="24"/></instance_attributes>
      <operations><op id="address-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="server" class="ocf" provider="heartbeat" type="oracle">
      <instance_attributes id="server-i"><nvpair id="server-sid" name="sid" value="ORCL"/></instance_attributes>
      <operations><op id="server-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="listener" class="ocf" provider="heartbeat" type="oralsnr">
      <instance_attributes id="listener-i"><nvpair id="listener-sid" name="sid" value="ORCL"/></instance_attributes>
      <operations><op id="listener-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
  </group>
  <primitive id="reports" class="ocf" provider="heartbeat" type="anything">
    <instance_attributes id="reports-i"><nvpair id="reports-binfile" name="binfile" value="/usr/bin/true"/></instance_attributes>
    <operations><op id="reports-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
</resources>
<constraints>
  <rsc_location id="database-on-beta" rsc="database" node="beta" score="50"/>
  <rsc_order id="database-then-reports" first="database" then="reports" kind="Mandatory"/>
  <rsc_colocation id="reports-with-database" rsc="reports" with-rsc="database" score="-INFINITY"/>
</constraints>
<rsc_defaults><meta_attributes id="defaults-m"><nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/><nvpair id="defaults-migration-threshold" name="migration-threshold" value="2"/><nvpair id="defaults-failure-timeout" name="failure-timeout" value="15s"/></meta_attributes></rsc_defaults>
</configuration><status/></cib>
