# SPDX-License-Identifier: Apache-2.0
# Two nodes and one quorum disk; the same file on both but for `node`. All keys: quorumd.yaml(5).
cluster: demo
node: alpha
nodes:
  alpha: 1
  beta: 2
quorum_disk:
  # id: what `quorumctl disk format` printed; then no other disk is taken for this one
  paths:
    - iscsi://10.0.0.1:3260/iqn.2003-01.org.example:disk/0
    - iscsi://10.0.1.1:3260/iqn.2003-01.org.example:disk/0
times:
  renew: 3s
group:
  name: web
  script: /etc/quorumd/web
  stop_timeout: 30s
