# SPDX-License-Identifier: Apache-2.0
cluster: shop
nodes:
  a: {id: 1, addresses: ["10.0.0.1"]}
  b: {id: 2, addresses: ["10.0.0.2"]}
  c: {id: 3, addresses: ["10.0.0.3"]}
groups:
  cache:
    mode: farm
    retry_period: 720h
    resources:
      memcached:
        type: "systemd:memcached"
        start_timeout: 120s
        stop_timeout: 45s
        check_timeout: 45s
        looks_alive_interval: 0s
        is_alive_interval: 10s
        restart_threshold: 15
        restart_period: 1s
        on_failure: {start: move}
  db:
    owners: [a, b]
    preferred_owners: [b]
    failback: immediately
    priority: 2001
    failover_threshold: 1000
    retry_period: 720h
    resources:
      files:
        type: "ocf:heartbeat:Dummy"
        ocf_instance: files
        parameters:
          fake: "null"
        start_timeout: 120s
        stop_timeout: 45s
        check_timeout: 45s
        looks_alive_interval: 0s
        is_alive_interval: 10s
        restart_threshold: 15
        restart_period: 1s
        on_failure: {start: move}
      server:
        type: "ocf:heartbeat:Dummy"
        ocf_instance: server
        needs: files
        start_timeout: 120s
        stop_timeout: 45s
        check_timeout: 45s
        looks_alive_interval: 0s
        is_alive_interval: 10s
        restart_threshold: 1
        restart_period: 720h
        on_failure: {start: move}
  web:
    owners: [a, b]
    preferred_owners: [b]
    failback: immediately
    together: [db]
    after: [cache, db]
    failover_threshold: 1000
    retry_period: 720h
    resources:
      web:
        type: "ocf:heartbeat:Dummy"
        ocf_instance: web
        start_timeout: 120s
        stop_timeout: 45s
        check_timeout: 45s
        looks_alive_interval: 0s
        is_alive_interval: 10s
        restart_threshold: 15
        restart_period: 1s
        on_failure: {start: move}
  backup:
    wanted: offline
    apart: [db]
    failover_threshold: 1000
    retry_period: 720h
    resources:
      backup:
        type: "ocf:heartbeat:Dummy"
        ocf_instance: backup
        start_timeout: 120s
        stop_timeout: 45s
        check_timeout: 45s
        looks_alive_interval: 0s
        is_alive_interval: 10s
        restart_threshold: 15
        restart_period: 1s
        on_failure: {start: move}
