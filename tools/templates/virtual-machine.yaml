# SPDX-License-Identifier: Apache-2.0
# A virtual machine of KVM, on a shared disk of its own. A move shuts it down and boots it: there is no live migration.
# Every node: apt install libvirt-daemon-system resource-agents; the same /etc/quorumd/vm1.xml, whose disk is the device below;
# the machine is not defined in libvirt, nor started by it. So that a node that shuts down still has libvirt to stop it with:
#   mkdir -p /etc/systemd/system/quorumd.service.d
#   printf '%s\n' '[Unit]' 'After=libvirtd.service libvirt-guests.service' >/etc/systemd/system/quorumd.service.d/libvirt.conf
#   systemctl daemon-reload
# The guest must obey its power button, or a move takes stop_timeout and ends by cutting its power. Set `watchdog: required`:
# the guest is libvirt's process, which quorumd cannot kill, and a node that loses quorum has seconds to end it.
groups:
  vm1:
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d17}}
      machine:
        type: ocf:heartbeat:VirtualDomain
        needs: disk
        parameters:
          config: /etc/quorumd/vm1.xml
          hypervisor: "qemu:///system"
          autoset_utilization_cpu: false  # these three call Pacemaker at each check
          autoset_utilization_host_memory: false
          autoset_utilization_hv_memory: false
        start_timeout: 2m
        stop_timeout: 5m
