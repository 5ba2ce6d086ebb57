# SPDX-License-Identifier: Apache-2.0
# Clusters with networks on loopback, for tests of the commands that ask and change them: node N has the addresses
# 127.0.0.1N and 127.0.1.1N. views_conf MODEL NAME... writes key and configurations, views_start N... starts nodes.
# node_stop, ctl and cluster_stop are those of cluster.bash.

views_conf() {
  local model=$1 n=0 i=0
  shift
  # one port for all; each node has addresses of its own
  VIEWS_PORT=$((10000 + $$ % 22000)) # no other test that runs has it, nor does the kernel give it away
  "$CTL" keygen "$BATS_TEST_TMPDIR/key" >"$BATS_TEST_TMPDIR/keygen"
  for _ in "$@"; do
    n=$((n + 1))
    mkdir -p "$BATS_TEST_TMPDIR/n$n/state" "$BATS_TEST_TMPDIR/n$n/run"
    {
      printf '# what is said here stays\ncluster: demo\nnode: %s\nkey_file: %s/key\nnodes:\n' "$n" "$BATS_TEST_TMPDIR"
      i=0
      for name in "$@"; do
        i=$((i + 1))
        printf '  %s: {id: %d, addresses: [127.0.0.1%d, 127.0.1.1%d]}\n' "$name" $i $i $i
      done
      cat <<YAML
heartbeat:
  port: $VIEWS_PORT
  same_subnet_delay: ${VIEWS_DELAY:-100ms}
quorum:
  model: $model
times:
  renew: ${VIEWS_RENEW:-500ms}
state_dir: $BATS_TEST_TMPDIR/n$n/state
run_dir: $BATS_TEST_TMPDIR/n$n/run
api:
  user: nobody-of-this-name
log:
  level: debug
test:
  machine_id: $(printf %030d%02d $$ "$n")
  boot_id: 0000000000000000000000000000000$n
YAML
    } >"$BATS_TEST_TMPDIR/n$n/conf.yaml"
    "$CTL" cluster create "$BATS_TEST_TMPDIR/n$n/conf.yaml" >"$BATS_TEST_TMPDIR/n$n/created"
  done
}

# own_disk FOLDER: on a small ext4, where chattr +i also fails the writes to an open file. The teardown unmounts MOUNTS.
own_disk() {
  local image=$BATS_TEST_TMPDIR/disk${#MOUNTS[@]}
  mkdir -p "$1"
  mkfs.ext4 -q -m 0 -N 64 -I 256 "$image" 8m >/dev/null
  mount -o loop "$image" "$1"
  MOUNTS+=("$1")
}

views_start() {
  local n
  for n in "$@"; do node_start "$n"; done
}

# field N JQ-EXPRESSION: of the status that node N gives
field() {
  local status
  status=$(ctl "$1" status --json 2>/dev/null) || true
  [ -z "$status" ] || gojq -r "$2" <<<"$status"
}

field_is() {
  [ "$(field "$1" "$2")" = "$3" ]
}

# node $1 sees a quorum and $2 members
sees() {
  field_is "$1" '[.quorum.quorate, (.view.members | length)] | @csv' "true,$2"
}

# votes_are N PRESENT,TOTAL: and no change of them is under way, which would make a posted configuration stale
votes_are() {
  field_is "$1" '[.quorum.votes_present, .quorum.votes_total, .quorum.changing] | @csv' "$2,false"
}

# the number of the node that leads, as node $1 sees it. While a view is being replaced nobody does, and a second one often
# follows the first.
leader() {
  local id
  has_leader() { id=$(field "$1" '.view.leader.id // empty') && [ -n "$id" ]; }
  tgt_wait 30 has_leader "$1"
  echo "$id"
}
