# SPDX-License-Identifier: Apache-2.0
# PostgreSQL on a shared disk, with its OCF agent. tests/cluster/agent_cases.py runs it.
groups:
  payroll:
    preferred_owners: [alpha, beta]
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d4e}}
      files: {type: "ocf:quorumd:filesystem", needs: disk, parameters: {device: LABEL=payroll, directory: /srv/payroll}}
      address: {type: "ocf:quorumd:address", parameters: {ip: 10.0.0.7}}
      database:
        type: ocf:heartbeat:pgsql
        needs: [files, address]
        on_quorum_loss: suspend         # its processes are all there is to it
        start_timeout: 15m              # after a crash it replays its log first
        parameters:
          pgctl: /usr/lib/postgresql/15/bin/pg_ctl
          psql: /usr/lib/postgresql/15/bin/psql
          pgdata: /srv/payroll/main
          start_opt: -c listen_addresses=*
          logfile: /srv/payroll/main/log
