# SPDX-License-Identifier: Apache-2.0
# PostgreSQL on a shared disk.
# Every node: apt install postgresql resource-agents; systemctl disable --now postgresql; mkdir /srv/payroll; the same number for
# the user postgres. A second PostgreSQL that may come to run beside this one needs a user of its own.
# The 15 in the paths is the version of Debian 12; Debian 13 has 17.
# Once, on one node: mkfs.ext4 -L payroll on the disk, and while it is mounted on /srv/payroll:
#   install -d -o postgres -g postgres /srv/payroll/main
#   cd / && runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb -D /srv/payroll/main
groups:
  payroll:
    start_at: challenge  # 2 s sooner; a hung node may answer a read meanwhile. Remove it if you relate this group to another.
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d15}}
      files: {type: "ocf:quorumd:filesystem", needs: disk, parameters: {device: LABEL=payroll, directory: /srv/payroll}}
      address: {type: "ocf:quorumd:address", parameters: {ip: 10.0.0.15}}
      database:
        type: ocf:heartbeat:pgsql
        needs: [files, address]
        on_quorum_loss: suspend  # its processes are all there is to it
        start_timeout: 15m  # after a crash it replays its log first
        parameters:
          pgctl: /usr/lib/postgresql/15/bin/pg_ctl
          psql: /usr/lib/postgresql/15/bin/psql
          pgdata: /srv/payroll/main
          start_opt: -c listen_addresses=*
          logfile: /srv/payroll/main/log
