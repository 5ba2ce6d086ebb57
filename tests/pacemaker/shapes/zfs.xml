<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- ZFS with two pools, one for each node; the second one goes back to its node -->
<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config/>
<nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>
<resources>
  <primitive id="fence" class="stonith" type="fence_ipmilan"/>
  <group id="tank">
    <primitive id="server" class="ocf" provider="heartbeat" type="ZFS">
      <instance_attributes id="server-i"><nvpair id="server-pool" name="pool" value="tank"/></instance_attributes>
      <operations><op id="server-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="tank-address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="tank-address-i"><nvpair id="tank-address-ip" name="ip" value="192.0.2.12"/><nvpair id="tank-address-cidr_netmask" name="cidr_netmask" value="24"/></instance_attributes>
      <operations><op id="tank-address-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
  </group>
  <group id="vault">
    <primitive id="vault-pool" class="ocf" provider="heartbeat" type="ZFS">
      <instance_attributes id="vault-pool-i"><nvpair id="vault-pool-pool" name="pool" value="vault"/></instance_attributes>
      <operations><op id="vault-pool-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
    <primitive id="vault-address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="vault-address-i"><nvpair id="vault-address-ip" name="ip" value="192.0.2.13"/><nvpair id="vault-address-cidr_netmask" name="cidr_netmask" value="24"/></instance_attributes>
      <operations><op id="vault-address-monitor" name="monitor" interval="1s"/></operations>
    </primitive>
  </group>
</resources>
<constraints>
  <rsc_location id="tank-on-beta" rsc="tank" node="beta" score="100"/>
  <rsc_location id="vault-on-alpha" rsc="vault" node="alpha" score="INFINITY"/>
</constraints>
<rsc_defaults><meta_attributes id="defaults-m"><nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="200"/><nvpair id="defaults-migration-threshold" name="migration-threshold" value="2"/><nvpair id="defaults-failure-timeout" name="failure-timeout" value="15s"/></meta_attributes></rsc_defaults>
</configuration><status/></cib>
