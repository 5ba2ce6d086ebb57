#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# The console where the quorum disk alone decides.
load visit

@test "console: nodes without addresses, and no actions" {
  tgt_start
  RENEW=1500ms SCRIPT=$T/agent node_conf 1 alpha beta
  "$CTL" disk format --config "$T/n1/conf.yaml"
  console_conf 1
  node_start 1
  tgt_wait 30 answers / 200
  visit disk
}
