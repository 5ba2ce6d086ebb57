#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# The start of quorumd where it cannot go as always: it runs already, or something is missing for a moment.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  views_conf node_majority alpha
  conf=$BATS_TEST_TMPDIR/n1/conf.yaml
}

teardown() {
  cluster_stop
  if [ -n "${MOUNTED:-}" ]; then umount "$MOUNTED"; fi
  tgt_stop
  if [ -n "${WITNESS_PID:-}" ]; then kill -TERM "$WITNESS_PID"; fi
}

# quorumd of node 1 with a file of hosts of its own, $1, and no name server
start_with_hosts() {
  printf 'nameserver 127.0.0.1\noptions timeout:1 attempts:1\n' >"$BATS_TEST_TMPDIR/resolv"
  unshare --mount bash -c 'mount --bind "$1" /etc/hosts && mount --bind "$2" /etc/resolv.conf && exec build/quorumd --config "$3"' \
    _ "$1" "$BATS_TEST_TMPDIR/resolv" "$conf" >>"$BATS_TEST_TMPDIR/n1/log" 2>&1 3>&- &
  NODE_PID_1=$!
}

said() {
  grep -q -- "$1" "$BATS_TEST_TMPDIR/n1/log"
}

# a service that notes what is done to it
group() {
  local script=$BATS_TEST_TMPDIR/web
  cat >"$script" <<'END'
#!/bin/sh
D=${0%/*}
case $1 in
start) echo start >>"$D/calls"; touch "$D/runs" ;;
stop) echo stop >>"$D/calls"; rm -f "$D/runs" ;;
monitor) [ -e "$D/runs" ] ;;
esac
END
  chmod +x "$script"
  printf 'group:\n  name: web\n  script: %s\n  monitor_interval: 100ms\n  stop_timeout: 5s\n' "$script" >>"$conf"
}

@test "under systemd a quorumd that keeps failing starts once a second" {
  echo 'no: configuration' >"$conf"
  local begun=${EPOCHREALTIME/./}
  for _ in 1 2 3; do
    RUNTIME_DIRECTORY=$BATS_TEST_TMPDIR run -78 build/quorumd --config "$conf"
  done
  ((${EPOCHREALTIME/./} - begun >= 2000000))
}

@test "a second quorumd of a node that runs says so and touches nothing" {
  group
  views_start 1
  tgt_wait 30 field_is 1 .group.state online
  cp "$BATS_TEST_TMPDIR/calls" "$BATS_TEST_TMPDIR/before"
  run ! build/quorumd --config "$conf"
  [[ $output == *"quorumd runs here already, process $NODE_PID_1, as node alpha of demo"* ]]
  # a copy of the configuration with folders of its own
  mkdir "$BATS_TEST_TMPDIR/copy"
  sed "s|/n1/|/copy/|" "$conf" >"$BATS_TEST_TMPDIR/copy/conf.yaml"
  run ! build/quorumd --config "$BATS_TEST_TMPDIR/copy/conf.yaml"
  [[ $output == *"quorumd runs here already"* ]]
  [ ! -e "$BATS_TEST_TMPDIR/copy/run" ]
  # the same folders under another name
  sed "s|^cluster: demo|cluster: other|" "$conf" >"$BATS_TEST_TMPDIR/other.yaml"
  run ! build/quorumd --config "$BATS_TEST_TMPDIR/other.yaml"
  [[ $output == *"quorumd runs here already"* ]]
  field_is 1 .group.state online
  cmp "$BATS_TEST_TMPDIR/calls" "$BATS_TEST_TMPDIR/before"
}

@test "the service manager is told how long a planned stop may take" {
  group
  sed -i 's/stop_timeout: 5s/stop_timeout: 10m/' "$conf"
  python3 - "$conf" <<'PY'
import os, socket, subprocess, sys
at = os.environ['BATS_TEST_TMPDIR'] + '/notify'
manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
manager.bind(at)
manager.settimeout(60)
daemon = subprocess.Popen(['build/quorumd', '--config', sys.argv[1]], env={**os.environ, 'NOTIFY_SOCKET': at})
said = ''
while 'READY=1' not in said:
    said = manager.recv(4096).decode()
daemon.terminate()
while 'STOPPING=1' not in said:
    said = manager.recv(4096).decode()
assert 'EXTEND_TIMEOUT_USEC=%d\n' % (660 * 10**6) in said, said
assert daemon.wait(60) == 0
PY
}

# when_ready PROGRAM COMMAND...: runs the command at the moment when `systemctl start` would return
when_ready() {
  python3 - "$conf" "$@" <<'PY'
import os, socket, subprocess, sys
manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
manager.bind('')
manager.settimeout(60)
with open(os.path.dirname(sys.argv[1]) + '/log', 'ab') as log:
    daemon = subprocess.Popen([sys.argv[2], '--config', sys.argv[1]], stdout=log, stderr=log,
                              env={**os.environ, 'NOTIFY_SOCKET': '@' + manager.getsockname()[1:].decode()})
try:
    while b'READY=1' not in manager.recv(4096):
        pass
    sys.exit(subprocess.call(sys.argv[3:]))
finally:
    daemon.terminate()
    daemon.wait(60)
PY
}

# A copy of the programs in $BATS_TEST_TMPDIR/bin, whose quorum-api first runs the shell command $1.
with_api() {
  mkdir "$BATS_TEST_TMPDIR/bin"
  cp build/quorumd build/quorum-{runner,spare,reexec,hold} "$BATS_TEST_TMPDIR/bin/"
  printf '#!/bin/sh\n%s\nexec "%s/build/quorum-api" "$@"\n' "$1" "$PWD" >"$BATS_TEST_TMPDIR/bin/quorum-api"
  chmod 755 "$BATS_TEST_TMPDIR/bin/quorum-api"
}

@test "a command is answered as soon as the start has returned, also while the start waits" {
  local ask=(build/quorumctl status --json --socket "$BATS_TEST_TMPDIR/n1/run/api.sock")
  with_api 'sleep 0.5' # as on a busy machine
  run when_ready "$BATS_TEST_TMPDIR/bin/quorumd" "${ask[@]}"
  [ "$(gojq -r .cluster <<<"$output")" = demo ]
  rm "$BATS_TEST_TMPDIR/key"
  run when_ready "$BATS_TEST_TMPDIR/bin/quorumd" "${ask[@]}"
  [[ $output == *"$BATS_TEST_TMPDIR/key"* ]]
}

@test "a quorum-api that never answers does not fail the start" {
  with_api 'exit 1'
  when_ready "$BATS_TEST_TMPDIR/bin/quorumd" true
  said 'quorum-api has not connected within 10 s'
}

@test "a quorumd that is ended before quorum-api answers has not failed to start" {
  with_api 'exit 1'
  python3 - "$conf" "$BATS_TEST_TMPDIR/bin/quorumd" <<'PY'
import os, socket, subprocess, sys
manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
manager.bind('')
manager.settimeout(60)
daemon = subprocess.Popen([sys.argv[2], '--config', sys.argv[1]],
                          env={**os.environ, 'NOTIFY_SOCKET': '@' + manager.getsockname()[1:].decode()})
said = manager.recv(4096)
daemon.terminate()
while b'STOPPING=1' not in said:
    said += manager.recv(4096)
assert b'READY=1' in said, said
assert daemon.wait(60) == 0
PY
}

@test "a path whose name is not known yet is asked for again, and all its addresses are tried" {
  tgt_start
  build/quorumctl disk format "$TGT_URL" --cluster demo
  node_conf 1 alpha
  sed -i "s|- iscsi://127.0.0.1|- iscsi://san.example|" "$conf"
  printf '127.0.0.1 localhost\n' >"$BATS_TEST_TMPDIR/hosts"
  start_with_hosts "$BATS_TEST_TMPDIR/hosts"
  tgt_wait 30 said 'path 0: san.example: .*it is asked for again'
  tgt_wait 30 field_is 1 .state standby
  printf '127.0.0.2 san.example\n127.0.0.1 san.example\n' >>"$BATS_TEST_TMPDIR/hosts"
  tgt_wait 30 owner_is 1 alpha
}

@test "a witness whose name is not known yet is asked for again, and all its addresses are tried" {
  local dir=$BATS_TEST_TMPDIR/w
  rm -r "$BATS_TEST_TMPDIR/key" "$BATS_TEST_TMPDIR/n1"
  views_conf node_majority alpha beta
  sed -i 's/model: node_majority/model: node_and_witness/' "$conf"
  printf 'witness: {addresses: ["w.example:%s"]}\n' "$VIEWS_PORT" >>"$conf"
  mkdir "$dir" "$dir/keys"
  cp "$BATS_TEST_TMPDIR/key" "$dir/keys/demo.key"
  build/quorum-witnessd --keys "$dir/keys" --store "$dir/store" --socket "$dir/status" \
    --listen "127.0.0.93:$VIEWS_PORT" >"$dir/log" 2>&1 3>&- &
  WITNESS_PID=$!
  printf '127.0.0.1 localhost\n' >"$BATS_TEST_TMPDIR/hosts"
  start_with_hosts "$BATS_TEST_TMPDIR/hosts"
  tgt_wait 30 said 'witness.addresses: w.example: .*it is asked for again'
  tgt_wait 30 field_is 1 '.witness.ways[0].answered' 0
  printf '127.0.0.92 w.example\n127.0.0.93 w.example\n' >>"$BATS_TEST_TMPDIR/hosts"
  tgt_wait 60 field_is 1 '.witness.ways[0].answered > 0' true
}

@test "a key file that is not there yet is waited for, and what an earlier start left running is stopped" {
  group
  touch "$BATS_TEST_TMPDIR/runs"
  mv "$BATS_TEST_TMPDIR/key" "$BATS_TEST_TMPDIR/later"
  views_start 1
  tgt_wait 30 field_is 1 '.warnings | map(.code) | index("start") != null' true
  ctl 1 why | grep -q "This node has not started yet and tries again every second: $BATS_TEST_TMPDIR/key: No such file"
  run ! ctl 1 config show
  [[ $output == *"this node has not started yet"* ]]
  tgt_wait 30 test ! -e "$BATS_TEST_TMPDIR/runs"
  mv "$BATS_TEST_TMPDIR/later" "$BATS_TEST_TMPDIR/key"
  tgt_wait 30 field_is 1 .group.state online
  [ "$(grep -c 'key: No such file' "$BATS_TEST_TMPDIR/n1/log")" = 1 ]
}

@test "a CHAP secret that is not there yet is waited for" {
  tgt_start
  build/quorumctl disk format "$TGT_URL" --cluster demo
  tgt_admin --lld iscsi --op new --mode account --user ed --password right-secret-1
  tgt_admin --lld iscsi --op bind --mode account --tid 1 --user ed
  node_conf 1 alpha
  sed -i "s|^times:|  chap: {user: ed, secret_file: $BATS_TEST_TMPDIR/secret}\ntimes:|" "$conf"
  node_start 1
  tgt_wait 30 field_is 1 '.warnings | map(.code) | index("start") != null' true
  ctl 1 why | grep -q "tries again every second: $BATS_TEST_TMPDIR/secret: No such file"
  (umask 077 && echo right-secret-1 >"$BATS_TEST_TMPDIR/later")
  mv "$BATS_TEST_TMPDIR/later" "$BATS_TEST_TMPDIR/secret"
  tgt_wait 30 owner_is 1 alpha
}

@test "a full state folder is waited for, and nothing is promised before; SIGTERM ends the waiting" {
  MOUNTED=$BATS_TEST_TMPDIR/n1/state
  mount -t tmpfs -o size=256k none "$MOUNTED"
  dd if=/dev/zero of="$MOUNTED/full" bs=4k 2>/dev/null || true
  views_start 1
  tgt_wait 30 said 'No space left on device'
  tgt_wait 30 field_is 1 '.warnings | map(.code) | index("start") != null' true
  kill -TERM "$NODE_PID_1"
  wait "$NODE_PID_1"
  views_start 1
  tgt_wait 30 field_is 1 '.warnings | map(.code) | index("start") != null' true
  rm "$MOUNTED/full"
  tgt_wait 30 said 'the start continues: what it waited for is available'
  tgt_wait 30 field_is 1 '.warnings | map(.code) | index("start") == null' true
}

@test "an own address that comes later is used from then on" {
  sed -i 's/^  alpha: .*/  alpha: {id: 1, addresses: ["fd00:98::1"]}\n  beta: {id: 2, addresses: ["fd00:98::2"]}/' "$conf"
  unshare --net build/quorumd --config "$conf" >>"$BATS_TEST_TMPDIR/n1/log" 2>&1 3>&- &
  NODE_PID_1=$!
  tgt_wait 30 field_is 1 '.networks[0] | .sent == 0 and .not_sent > 0' true
  nsenter -t "$NODE_PID_1" -n sh -c 'ip link add wire type veth peer name other && ip link set other up && ip link set wire up && ip addr add fd00:98::1/64 dev wire'
  tgt_wait 30 field_is 1 '.networks[0].sent > 0' true
  nsenter -t "$NODE_PID_1" -n ss -Hltn | grep -qF "[fd00:98::1]:$VIEWS_PORT"
}
