# SPDX-License-Identifier: Apache-2.0
# Alerting rules for Prometheus, whose job for the nodes' api.port is called quorumd. See how-to/monitoring.md.
groups:
  - name: quorumd
    rules:
      - alert: QuorumdDown
        expr: up{job="quorumd"} == 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "quorumd on {{ $labels.instance }} does not answer"}
      - alert: QuorumdNoQuorum
        expr: quorumd_quorate == 0
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has no quorum: quorumctl why"}
      - alert: QuorumdGroupDown
        expr: max by (cluster, group) (quorumd_group_as_wanted * on (job, instance) group_left (cluster) quorumd_info) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "group {{ $labels.group }} of {{ $labels.cluster }} is online nowhere: quorumctl why"}
      - alert: QuorumdDegraded
        expr: quorumd_healthy == 0 and quorumd_quorate == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "the cluster of {{ $labels.instance }} is degraded: quorumctl status"}
      - alert: QuorumdSlowRounds
        expr: max_over_time(quorumd_round_duration_seconds[5m]) > quorumd_renew_interval_seconds / 3
        labels: {severity: warning}
        annotations: {summary: "rounds of {{ $labels.instance }} use up a third of their time"}
      - alert: QuorumdResourceFails
        expr: increase(quorumd_resource_failures_total[15m]) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.group }}/{{ $labels.resource }} has failed on {{ $labels.instance }}"}
      - alert: QuorumdCannotTakeOver
        expr: max by (cluster, peer) (quorumd_standby_groups{answer="no"} * on (job, instance) group_left (cluster) quorumd_info) > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.peer }} of {{ $labels.cluster }} could not take a group over: quorumctl why"}
      - alert: QuorumdNoFailover
        expr: min by (cluster, group) (quorumd_group_can_fail_over * on (job, instance) group_left (cluster) quorumd_info) == 0
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "group {{ $labels.group }} of {{ $labels.cluster }} has no node to go to: quorumctl why"}
