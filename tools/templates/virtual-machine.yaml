# SPDX-License-Identifier: Apache-2.0
# A virtual machine of KVM, on a shared disk of its own. A move shuts it down and boots it: there is no live migration.
# Every node: apt install libvirt-daemon-system resource-agents; the same /etc/quorumd/vm1.xml, whose disk is the device below;
# the machine is not defined in libvirt, nor started by it.
groups:
  vm1:
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d17}}
      machine:
        type: ocf:heartbeat:VirtualDomain
        needs: disk
        parameters: {config: /etc/quorumd/vm1.xml, hypervisor: "qemu:///system"}
        start_timeout: 2m
        stop_timeout: 5m
