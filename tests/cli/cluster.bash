# SPDX-License-Identifier: Apache-2.0
# Nodes on this machine, for tests of the commands that ask a running quorumd. After tgt_start and a format:
# node_conf N NAME... writes the configuration of node N of the named ones, node_start N starts it, ended by its process
# id in cluster_stop. ctl N ... is quorumctl against node N.

CTL=build/quorumctl

node_conf() {
  local n=$1 dir=$BATS_TEST_TMPDIR/n$1 i=0
  shift
  mkdir -p "$dir/state" "$dir/run"
  # a directory of a root-only test folder is no place for quorum-api's own user
  {
    printf 'cluster: demo\nnode: %s\nnodes:\n' "$n"
    for name in "$@"; do printf '  %s: %d\n' "$name" $((++i)); done
    cat <<YAML
quorum_disk:
  paths:
    - $TGT_URL
times:
  renew: ${RENEW:-300ms}
state_dir: $dir/state
run_dir: $dir/run
api:
  user: nobody-of-this-name
log:
  level: debug
test:
  machine_id: $(printf %030d%02d $$ "$n")
  boot_id: 0000000000000000000000000000000$n
YAML
    if [ -n "${SCRIPT:-}" ]; then
      printf 'group:\n  name: web\n  script: %s\n  monitor_interval: 100ms\n  stop_timeout: 5s\n' "$SCRIPT"
    fi
  } >"$dir/conf.yaml"
}

# node_start N [OPTION...]
node_start() {
  local n=$1 dir=$BATS_TEST_TMPDIR/n$1
  shift
  : >>"$dir/log" # the caller may look before the child has opened it
  build/quorumd --config "$dir/conf.yaml" "$@" >>"$dir/log" 2>&1 3>&- &
  eval "NODE_PID_$n=$!"
}

ctl() {
  local n=$1
  shift
  QUORUMD_SOCKET=$BATS_TEST_TMPDIR/n$n/run/api.sock "$CTL" "$@"
}

# stopped by the signal $2 (TERM), awaited
node_stop() {
  local v=NODE_PID_$1
  if [ -n "${!v:-}" ]; then
    [ "${2:-}" != KILL ] || pgrep -P "${!v}" -x quorum-runner >>"$BATS_TEST_TMPDIR/orphans" || true
    kill "-${2:-TERM}" "${!v}" 2>/dev/null || true
    wait "${!v}" 2>/dev/null || true
    eval "$v="
  fi
}

# That process and all below it; it is stopped first, so that it starts nothing in their place.
end_tree() {
  local child
  kill -STOP "$1" 2>/dev/null || return 0
  for child in $(pgrep -P "$1"); do end_tree "$child"; done
  kill -KILL "$1" 2>/dev/null || true
}

# The runner of a killed quorumd keeps its groups for the next one. It has a spare for as long as it does.
end_orphans() {
  local pid
  [ -e "$BATS_TEST_TMPDIR/orphans" ] || return 0
  while read -r pid; do
    if pgrep -P "$pid" -x quorum-spare >/dev/null; then end_tree "$pid"; fi
  done <"$BATS_TEST_TMPDIR/orphans"
}

# quorum-api outlives quorumd; its own socket names it
cluster_stop() {
  local n pid
  for n in 1 2 3; do node_stop "$n"; done
  end_orphans
  for n in 1 2 3; do
    pid=$(ss -xlpH src "$BATS_TEST_TMPDIR/n$n/run/api.sock*" 2>/dev/null | sed -n 's/.*pid=\([0-9]*\).*/\1/p' | head -1)
    if [ -n "$pid" ]; then kill -TERM "$pid" 2>/dev/null || true; fi
  done
}

owner_is() {
  [ "$(ctl "$1" owner 2>/dev/null)" = "$2" ]
}
