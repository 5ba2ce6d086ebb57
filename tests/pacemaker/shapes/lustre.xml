<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Lustre: a management, a metadata and two object targets, each with a first and a second node -->
<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config/>
<nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>
<resources>
  <primitive id="fence" class="stonith" type="fence_ipmilan"/>
  <primitive id="mgt" class="ocf" provider="heartbeat" type="Filesystem">
    <instance_attributes id="mgt-i"><nvpair id="mgt-device" name="device" value="/dev/mapper/mgt"/><nvpair id="mgt-directory" name="directory" value="/lustre/mgt"/><nvpair id="mgt-fstype" name="fstype" value="lustre"/></instance_attributes>
    <operations><op id="mgt-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
  <primitive id="server" class="ocf" provider="heartbeat" type="Filesystem">
    <instance_attributes id="server-i"><nvpair id="server-device" name="device" value="/dev/mapper/mdt0"/><nvpair id="server-directory" name="directory" value="/lustre/mdt0"/><nvpair id="server-fstype" name="fstype" value="lustre"/></instance_attributes>
    <operations><op id="server-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
  <primitive id="ost0" class="ocf" provider="heartbeat" type="Filesystem">
    <instance_attributes id="ost0-i"><nvpair id="ost0-device" name="device" value="/dev/mapper/ost0"/><nvpair id="ost0-directory" name="directory" value="/lustre/ost0"/><nvpair id="ost0-fstype" name="fstype" value="lustre"/></instance_attributes>
    <operations><op id="ost0-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
  <primitive id="ost1" class="ocf" provider="heartbeat" type="Filesystem">
    <instance_attributes id="ost1-i"><nvpair id="ost1-device" name="device" value="/dev/mapper/ost1"/><nvpair id="ost1-directory" name="directory" value="/lustre/ost1"/><nvpair id="ost1-fstype" name="fstype" value="lustre"/></instance_attributes>
    <operations><op id="ost1-monitor" name="monitor" interval="1s"/></operations>
  </primitive>
</resources>
<constraints>
  <rsc_location id="mgt-on-beta" rsc="mgt" node="beta" score="100"/>
  <rsc_location id="mgt-on-alpha" rsc="mgt" node="alpha" score="50"/>
  <rsc_location id="server-on-alpha" rsc="server" node="alpha" score="100"/>
  <rsc_location id="server-on-beta" rsc="server" node="beta" score="50"/>
  <rsc_location id="ost0-on-beta" rsc="ost0" node="beta" score="100"/>
  <rsc_location id="ost0-on-alpha" rsc="ost0" node="alpha" score="50"/>
  <rsc_location id="ost1-on-alpha" rsc="ost1" node="alpha" score="100"/>
  <rsc_location id="ost1-on-beta" rsc="ost1" node="beta" score="50"/>
  <rsc_order id="mgt-then-server" first="mgt" then="server" kind="Optional"/>
</constraints>
<rsc_defaults><meta_attributes id="defaults-m"><nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="1000"/><nvpair id="defaults-migration-threshold" name="migration-threshold" value="2"/><nvpair id="defaults-failure-timeout" name="failure-timeout" value="15s"/></meta_attributes></rsc_defaults>
</configuration><status/></cib>
