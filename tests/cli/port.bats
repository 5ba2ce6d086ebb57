#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# api.port: what load balancers and Prometheus get from three nodes that run groups.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  views_conf node_majority alpha beta gamma
  PORT=$(tgt_free_port)
  for n in 1 2 3; do sed -i "s/^api:/api:\n  port: $PORT\n  address: 127.0.2.1$n/" "$T/n$n/conf.yaml"; done
  cat >"$T/groups" <<YAML
groups:
  web:
    preferred_owners: beta
    resources:
      address: {script: $T/agent}
      server: {script: $T/agent, needs: address}
YAML
}

teardown() {
  cluster_stop
}

# answers NODE PATH STATUS [OPTION...]
answers() {
  [ "$(curl -s --noproxy '*' -o "$T/answer" -w '%{http_code}' "${@:4}" "http://127.0.2.1$1:$PORT$2")" = "$3" ]
}

# measures NODE LINE
measures() {
  answers "$1" /metrics 200 && grep -qxF "quorumd_$2" "$T/answer"
}

@test "api.port: ready only where the group is online, metrics, and nothing else" {
  groups_start 1 2 3
  tgt_wait 30 answers 2 /ready/web 200
  answers 2 /var/modules/web/ready.txt 200
  answers 2 /ready/web 200 --head
  answers 1 /ready/web 404
  answers 2 /ready/other 404
  ctl 1 group move web gamma
  answers 2 /ready/web 404
  answers 3 /ready/web 200
  for path in /v1/status /v1/config /v1/log /v1/events /health; do answers 1 $path 404; done
  answers 1 /v1/handover 404 -X POST
  answers 1 /metrics 405 -X POST

  ctl 1 resource fail web/server
  tgt_wait 30 measures 3 'resource_failures_total{group="web",resource="server"} 1'
  tgt_wait 30 measures 3 'group_ready{group="web"} 1'
  grep '^quorumd_group_start_duration_seconds{group="web"} [0-9]' "$T/answer"
  measures 1 'resource_failures_total{group="web",resource="server"} 0'
  tgt_wait 30 measures 1 'healthy 1'
  # The manual and the rules know the same metrics.
  while read -r name; do grep -F "\`$name\`" docs/MONITORING.md; done < <(sed -n 's/^# TYPE quorumd_\([a-z_]*\).*/\1/p' "$T/answer")
  while read -r name; do grep "^# TYPE $name " "$T/answer"; done < <(grep -o 'quorumd_[a-z_]*' docs/alerts.yaml)

  ctl 1 resource stop web/server
  tgt_wait 30 answers 3 /ready/web 404
  node_stop 2
  node_stop 3 KILL
  tgt_wait 30 measures 1 'quorate 0'
  measures 1 'link_up{peer="beta",network="0"} 0'
}

@test "api.address: what is none is named" {
  sed -i 's/address: 127.0.2.11/address: lb.example/' "$T/n1/conf.yaml"
  run -78 build/quorumd --check "$T/n1/conf.yaml"
  [[ $output == *'api.address: expected an IPv4 or IPv6 address, found "lb.example"'* ]]
  sed -i '/^  port: '"$PORT"'$/d' "$T/n2/conf.yaml"
  run -78 build/quorumd --check "$T/n2/conf.yaml"
  [[ $output == *'api.address: needs api.port'* ]]
}
