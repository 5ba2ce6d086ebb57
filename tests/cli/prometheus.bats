#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# /metrics and docs/examples/alerts.yaml, as Prometheus' own promtool judges them. No Prometheus runs.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
}

teardown() {
  cluster_stop
}

@test "promtool: the rules are valid, and each alert fires when it should, and not before" {
  promtool check rules --lint-fatal docs/examples/alerts.yaml
  promtool test rules tests/cli/prometheus.yaml
  names=$(grep -oP -e '- alert: \K.*' docs/examples/alerts.yaml)
  for name in $names; do
    grep -A 1 "alertname: $name$" tests/cli/prometheus.yaml | grep exp_alerts:$
  done
}

@test "promtool: the metrics of a node follow the conventions" {
  groups_agent
  views_conf node_majority alpha beta
  echo "groups: {web: {script: $T/agent, preferred_owners: alpha}}" >"$T/groups"
  groups_start 1 2
  scrape() { curl -sf --unix-socket "$T/n1/run/api.sock" -o "$T/metrics" http://localhost/metrics && grep "$1" "$T/metrics"; }
  tgt_wait 30 scrape '^quorumd_group_start_duration_seconds{'
  tgt_wait 30 scrape '^quorumd_group_can_fail_over{'
  promtool check metrics <"$T/metrics"
  # The series that the rules are tried with are those that a node has.
  names=$(grep -o 'quorumd_[a-z_]*' tests/cli/prometheus.yaml | sort -u | grep .)
  for name in $names; do grep "^${name}[ {]" "$T/metrics"; done
  # The dashboard's queries find something in them, on the node that leads.
  sed 's/^quorumd_leader .*/quorumd_leader 1/' "$T/metrics" >"$T/leads"
  python3 tests/cli/grafana.py docs/examples/grafana.json "$T/leads" >"$T/dashboard.yaml"
  promtool test rules "$T/dashboard.yaml"
}
