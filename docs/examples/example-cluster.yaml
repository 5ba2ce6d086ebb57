# SPDX-License-Identifier: Apache-2.0
# Three nodes on two networks. The quorum disk is the tiebreaker; the witness is ready to replace it.
# Only the node settings (node, key_file, state_dir, log, ...) may differ between the nodes' files.
# All settings: quorumd.yaml(5).
cluster: demo
node: alpha
key_file: /etc/quorumd/cluster.key
nodes:
  # One address for each network, in the same order on every node.
  alpha:
    id: 1
    addresses: [fd00:1::11, fd00:2::11]
  beta:
    id: 2
    addresses: [fd00:1::12, fd00:2::12]
  gamma:
    id: 3
    addresses: [fd00:1::13, fd00:2::13]
quorum:
  model: node_and_disk
heartbeat:
  same_subnet_delay: 500ms
quorum_disk:
  # Add `id`, as printed by `quorumctl disk format`, to refuse any other disk.
  paths:
    - iscsi://[fd00:1::1]:3260/iqn.2003-01.org.example:disk/0
    - iscsi://[fd00:2::1]:3260/iqn.2003-01.org.example:disk/0
witness:
  addresses: ["[fd00:3::1]:3343"]
times:
  renew: 3s
groups:
  web:
    preferred_owners: [alpha, beta]
    failback: 22-6
    resources:
      address: {type: "ocf:quorumd:address", parameters: {ip: "fd00:1::100"}}
      # Only the cluster may start the unit: run `systemctl disable nginx` on every node.
      server: {type: "systemd:nginx.service", needs: address}
  reports:
    type: systemd:reports.service
    apart: web
    priority: low
