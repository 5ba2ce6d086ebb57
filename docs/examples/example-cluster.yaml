# SPDX-License-Identifier: Apache-2.0
# Three nodes on two networks, with a quorum disk and a witness to change to. The same file on every node but for `node`,
# and whatever else is of one machine (key_file, state_dir, log, ...). All keys: quorumd.yaml(5).
cluster: demo
node: alpha
key_file: /etc/quorumd/cluster.key
nodes:
  # the first address on the first network, the second on the second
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
  # id: what `quorumctl disk format` printed; then no other disk is taken for this one
  paths:
    - iscsi://[fd00:1::1]:3260/iqn.2003-01.org.example:disk/0
    - iscsi://[fd00:2::1]:3260/iqn.2003-01.org.example:disk/0
witness:
  addresses: ["[fd00:3::1]:3343"]
times:
  renew: 3s
group:
  name: web
  script: /etc/quorumd/web
  stop_timeout: 30s
