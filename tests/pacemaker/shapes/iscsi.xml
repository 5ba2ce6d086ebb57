<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- An iSCSI gateway: single resources in a chain of orders and colocations -->
<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config/>
<nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>
<resources>
  <primitive id="fence" class="stonith" type="fence_ipmilan"/>
  <primitive id="volumes" class="ocf" provider="heartbeat" type="LVM-activate">
    <instance_attributes id="volumes-i"><nvpair id="volumes-vgname" name="vgname" value="luns"/><nvpair id="volumes-vg_access_mode" name="vg_access_mode" value="system_id"/></instance_attributes>
    <operations><op id="volumes-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
  <primitive id="target" class="ocf" provider="heartbeat" type="iSCSITarget">
    <instance_attributes id="target-i"><nvpair id="target-iqn" name="iqn" value="iqn.2026-01.com.example:gateway"/></instance_attributes>
    <operations><op id="target-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
  <primitive id="server" class="ocf" provider="heartbeat" type="iSCSILogicalUnit">
    <instance_attributes id="server-i"><nvpair id="server-target_iqn" name="target_iqn" value="iqn.2026-01.com.example:gateway"/><nvpair id="server-lun" name="lun" value="1"/><nvpair id="server-path" name="path" value="/dev/luns/one"/></instance_attributes>
    <operations><op id="server-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
  <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
    <instance_attributes id="address-i"><nvpair id="address-ip" name="ip" value="192.0.2.14"/><nvpair id="address-cidr_netmask" name="cidr_netmask" value="24"/></instance_attributes>
    <operations><op id="address-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
</resources>
<constraints>
  <rsc_order id="volumes-then-target" first="volumes" then="target" kind="Mandatory"/>
  <rsc_colocation id="target-with-volumes" rsc="target" with-rsc="volumes" score="INFINITY"/>
  <rsc_order id="target-then-server" first="target" then="server" kind="Mandatory"/>
  <rsc_colocation id="server-with-target" rsc="server" with-rsc="target" score="INFINITY"/>
  <rsc_order id="server-then-address" first="server" then="address" kind="Mandatory"/>
  <rsc_colocation id="address-with-server" rsc="address" with-rsc="server" score="INFINITY"/>
  <rsc_location id="volumes-on-beta" rsc="volumes" node="beta" score="50"/>
</constraints>
<rsc_defaults><meta_attributes id="defaults-m"><nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/><nvpair id="defaults-migration-threshold" name="migration-threshold" value="2"/><nvpair id="defaults-failure-timeout" name="failure-timeout" value="15s"/></meta_attributes></rsc_defaults>
</configuration><status/></cib>
