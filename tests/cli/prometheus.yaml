# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`: all is well for two minutes, then it is not. Without exp_alerts, none may fire.
rule_files: [../../docs/examples/alerts.yaml]
evaluation_interval: 30s
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="quorumd",instance="a"}', values: 1 1 0x9}
      - {series: 'up{job="other",instance="b"}', values: 0x11}
    alert_rule_test:
      - {eval_time: 2m30s, alertname: QuorumdDown}
      - eval_time: 3m
        alertname: QuorumdDown
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumd, instance: a}
            exp_annotations: {summary: quorumd on a does not answer}

  # a has no quorum, b is only degraded
  - interval: 1m
    input_series:
      - {series: 'quorumd_quorate{job="quorumd",instance="a"}', values: 1 1 0x9}
      - {series: 'quorumd_healthy{job="quorumd",instance="a"}', values: 1 1 0x9}
      - {series: 'quorumd_quorate{job="quorumd",instance="b"}', values: 1x11}
      - {series: 'quorumd_healthy{job="quorumd",instance="b"}', values: 1 1 0x9}
    alert_rule_test:
      - {eval_time: 2m, alertname: QuorumdNoQuorum}
      - eval_time: 2m30s
        alertname: QuorumdNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumd, instance: a}
            exp_annotations: {summary: "a has no quorum: quorumctl why"}
      - {eval_time: 6m30s, alertname: QuorumdDegraded}
      - eval_time: 7m
        alertname: QuorumdDegraded
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumd, instance: b}
            exp_annotations: {summary: "the cluster of b is degraded: quorumctl status"}

  # web of shop is online nowhere; db is, as one node says, and so is web of another cluster
  - interval: 1m
    input_series:
      - {series: 'quorumd_info{job="quorumd",instance="a",cluster="shop",node="alpha",version="1"}', values: 1x11}
      - {series: 'quorumd_info{job="quorumd",instance="b",cluster="shop",node="beta",version="1"}', values: 1x11}
      - {series: 'quorumd_info{job="quorumd",instance="c",cluster="mail",node="alpha",version="1"}', values: 1x11}
      - {series: 'quorumd_group_as_wanted{job="quorumd",instance="a",group="web"}', values: 1 1 0x9}
      - {series: 'quorumd_group_as_wanted{job="quorumd",instance="b",group="web"}', values: 1 1 0x9}
      - {series: 'quorumd_group_as_wanted{job="quorumd",instance="c",group="web"}', values: 1x11}
      - {series: 'quorumd_group_as_wanted{job="quorumd",instance="a",group="db"}', values: 1 1 0x9}
      - {series: 'quorumd_group_as_wanted{job="quorumd",instance="b",group="db"}', values: 1x11}
    alert_rule_test:
      - {eval_time: 2m30s, alertname: QuorumdGroupDown}
      - eval_time: 3m
        alertname: QuorumdGroupDown
        exp_alerts:
          - exp_labels: {severity: critical, cluster: shop, group: web}
            exp_annotations: {summary: "group web of shop is online nowhere: quorumctl why"}

  - interval: 1m
    input_series:
      - {series: 'quorumd_round_duration_seconds{job="quorumd",instance="a"}', values: 0.9 0.9 1.1 0.1x9}
      - {series: 'quorumd_renew_interval_seconds{job="quorumd",instance="a"}', values: 3x12}
    alert_rule_test:
      - {eval_time: 1m, alertname: QuorumdSlowRounds}
      - eval_time: 4m
        alertname: QuorumdSlowRounds
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumd, instance: a}
            exp_annotations: {summary: rounds of a use up a third of their time}
      - {eval_time: 8m, alertname: QuorumdSlowRounds}

  # the failures of db are reset, which is no failure
  - interval: 1m
    input_series:
      - {series: 'quorumd_resource_failures_total{job="quorumd",instance="a",group="web",resource="server"}', values: 0 0 1x20}
      - {series: 'quorumd_resource_failures_total{job="quorumd",instance="a",group="db",resource="server"}', values: 3 3 0x20}
    alert_rule_test:
      - {eval_time: 1m, alertname: QuorumdResourceFails}
      - eval_time: 2m
        alertname: QuorumdResourceFails
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumd, instance: a, group: web, resource: server}
            exp_annotations: {summary: web/server has failed on a}
      - {eval_time: 18m, alertname: QuorumdResourceFails}

  # both nodes say it of beta: one alert
  - interval: 1m
    input_series:
      - {series: 'quorumd_info{job="quorumd",instance="a",cluster="shop",node="alpha",version="1"}', values: 1x11}
      - {series: 'quorumd_info{job="quorumd",instance="b",cluster="shop",node="beta",version="1"}', values: 1x11}
      - {series: 'quorumd_standby_groups{job="quorumd",instance="a",peer="alpha",answer="yes"}', values: 1x11}
      - {series: 'quorumd_standby_groups{job="quorumd",instance="a",peer="beta",answer="no"}', values: 0 0 1x4 0x4}
      - {series: 'quorumd_standby_groups{job="quorumd",instance="b",peer="beta",answer="no"}', values: 0 0 1x4 0x4}
    alert_rule_test:
      - {eval_time: 3m30s, alertname: QuorumdCannotTakeOver}
      - eval_time: 4m
        alertname: QuorumdCannotTakeOver
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, peer: beta}
            exp_annotations: {summary: "beta of shop could not take a group over: quorumctl why"}
      - {eval_time: 8m, alertname: QuorumdCannotTakeOver}

  # the standby is paused for 40 minutes
  - interval: 1m
    input_series:
      - {series: 'quorumd_info{job="quorumd",instance="a",cluster="shop",node="alpha",version="1"}', values: 1x50}
      - {series: 'quorumd_group_can_fail_over{job="quorumd",instance="a",group="web"}', values: 1 0x39 1x9}
    alert_rule_test:
      - {eval_time: 30m, alertname: QuorumdNoFailover}
      - eval_time: 32m
        alertname: QuorumdNoFailover
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, group: web}
            exp_annotations: {summary: "group web of shop has no node to go to: quorumctl why"}
      - {eval_time: 42m, alertname: QuorumdNoFailover}
