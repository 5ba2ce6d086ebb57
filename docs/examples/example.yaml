# SPDX-License-Identifier: Apache-2.0
# Two nodes on two networks, with a quorum disk as the tiebreaker. Only `node` differs between the nodes' files.
# All settings: quorumd.yaml(5).
cluster: demo
node: alpha
key_file: /etc/quorumd/cluster.key
nodes:
  # One address for each network, in the same order on every node.
  alpha: {id: 1, addresses: [10.1.0.1, 10.2.0.1]}
  beta: {id: 2, addresses: [10.1.0.2, 10.2.0.2]}
quorum_disk:
  # Add `id`, as printed by `quorumctl disk format`, to refuse any other disk.
  paths:
    - iscsi://10.3.0.1:3260/iqn.2003-01.org.example:disk/0
    - iscsi://10.4.0.1:3260/iqn.2003-01.org.example:disk/0
groups:
  web:
    preferred_owners: alpha
    resources:
      address: {type: "ocf:quorumd:address", parameters: {ip: 10.1.0.100}}
      # Only the cluster may start the unit: run `systemctl disable nginx` on every node.
      server: {type: "systemd:nginx.service", needs: address}
