#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# The outputs in docs/how-to/read-the-status.md are what a cluster prints.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  groups_agent
  views_conf node_majority alpha beta gamma
  cat >"$T/groups" <<YAML
groups:
  web: {script: $T/agent, owners: [alpha, beta], preferred_owners: beta, restart_threshold: 0, looks_alive_interval: 500ms}
YAML
}

teardown() {
  cluster_stop
}

# Without what differs from run to run: times, their bars, and who leads.
constant() {
  sed -E 's/[0-9-]{10} [0-9:]{8}/TIME/; s/ +[0-9]+\.[0-9]+ s/ SPAN/g; s/[.|=]{30}/BAR/; s/^(  leader) .*/\1/'
}

# prints HEADING: the commands of that section print their blocks. A line "..." stands for the rest.
prints() {
  local block words
  rm -f "$T"/block.*
  awk -v heading="## $1" -v to="$T/block." '
    /^## / { inside = $0 == heading }
    /^```/ { file = inside && $0 == "```console" ? to (++count) : ""; next }
    file != "" { print >file }' docs/how-to/read-the-status.md
  for block in "$T"/block.*; do
    read -ra words <"$block" || return 1
    ctl 3 "${words[@]:2}" >"$T/printed"
    if [ "$(tail -n 1 "$block")" = ... ]; then sed -i "$(($(wc -l <"$block") - 1)),\$c..." "$T/printed"; fi
    diff <(tail -n +2 "$block" | constant) <(constant <"$T/printed") || return 1
  done
}

@test "status, why, plan and history print what the manual shows" {
  groups_start 1 2 3
  tgt_wait 30 prints 'All is well'
  tgt_wait 30 ctl 1 node pause alpha
  tgt_wait 30 prints 'The standby is paused'
  field_is 3 '.groups[0].failover | [.to, .none_because, .kept_out_by] | @csv' ',"no-owner","nothing"'
  tgt_wait 30 ctl 1 node resume alpha
  touch "$T"/says.web.web.{alpha,beta}
  tgt_wait 30 prints 'The service has failed everywhere'
  run -66 ctl 3 why wed
}
