<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Apache on LVM: two groups, ordered and colocated -->
<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config/>
<nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>
<resources>
  <primitive id="fence" class="stonith" type="fence_ipmilan"/>
  <group id="storage">
    <primitive id="volumes" class="ocf" provider="heartbeat" type="LVM-activate">
      <instance_attributes id="volumes-i"><nvpair id="volumes-vgname" name="vgname" value="web"/><nvpair id="volumes-vg_access_mode" name="vg_access_mode" value="system_id"/></instance_attributes>
      <operations><op id="volumes-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="files" class="ocf" provider="heartbeat" type="Filesystem">
      <instance_attributes id="files-i"><nvpair id="files-device" name="device" value="/dev/web/www"/><nvpair id="files-directory" name="directory" value="/var/www"/><nvpair id="files-fstype" name="fstype" value="xfs"/></instance_attributes>
      <operations><op id="files-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
  </group>
  <group id="site">
    <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="address-i"><nvpair id="address-ip" name="ip" value="192.0.2.10"/><nvpair id="address-cidr_netmask" name="cidr_netmask" value="24"/></instance_attributes>
      <operations><op id="address-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="server" class="ocf" provider="heartbeat" type="apache">
      <instance_attributes id="server-i"><nvpair id="server-configfile" name="configfile" value="/etc/apache2/apache2.conf"/></instance_attributes>
      <operations><op id="server-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
  </group>
</resources>
<constraints>
  <rsc_order id="storage-then-site" first="storage" then="site" kind="Mandatory"/>
  <rsc_colocation id="site-with-storage" rsc="site" with-rsc="storage" score="INFINITY"/>
  <rsc_location id="storage-on-beta" rsc="storage" node="beta" score="50"/>
</constraints>
<rsc_defaults><meta_attributes id="defaults-m"><nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/><nvpair id="defaults-migration-threshold" name="migration-threshold" value="2"/><nvpair id="defaults-failure-timeout" name="failure-timeout" value="15s"/></meta_attributes></rsc_defaults>
</configuration><status/></cib>
