#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# quorumd --check: every mistake has its file, line, column, key, what was expected and what was found.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  FILE=$BATS_TEST_TMPDIR/quorumd.yaml
  cat >"$FILE" <<'YAML'
cluster: demo
node: alpha
nodes:
  alpha: 1
  beta: 2
quorum_disk:
  paths:
    - iscsi://10.0.0.1:3260/iqn.2003-01.org.example:disk/0
times:
  renew: 3s
YAML
}

teardown() {
  if declare -F tgt_stop >/dev/null; then tgt_stop; fi
}

# refused TEXT: --check ends with 78 and says this, on standard error
refused() {
  run --separate-stderr build/quorumd --check "$FILE"
  # shellcheck disable=SC2154  # run sets it
  echo "$stderr"
  [ "$status" -eq 78 ]
  [ -z "$output" ]
  [[ $stderr == *"$1"* ]]
}

@test "a good configuration passes" {
  run build/quorumd --check "$FILE"
  echo "$output"
  [ "$status" -eq 0 ]
}

@test "the examples pass, and nothing in them needs a warning" {
  export OCF_ROOT=$PWD/build/ocf
  for example in docs/examples/example*.yaml; do
    run build/quorumd --check "$example"
    echo "$output"
    [ "$status" -eq 0 ]
    # what stands on a line of the file; the other warnings are of this machine
    [[ $output != *"warning: $example:"[0-9]* ]]
  done
}

# of_cluster ADDRESS OF ALPHA, OF BETA: the file gets addresses, and a key
of_cluster() {
  sed -i "s|alpha: 1|alpha: {id: 1, addresses: [$1, 10.98.1.1]}|; s|beta: 2|beta: {id: 2, addresses: [$2, 10.98.1.2]}|" "$FILE"
  printf 'key_file: %s/key\n' "$BATS_TEST_TMPDIR" >>"$FILE"
  build/quorumctl keygen "$BATS_TEST_TMPDIR/key" >/dev/null
}

# on ADDRESS COMMAND...: in a network namespace with that address
on() {
  # shellcheck disable=SC2016  # the inner shell's
  run --separate-stderr unshare -n sh -c 'ip link set lo up && ip addr add "$0/24" dev lo && "$@"' "$@"
  echo "$stderr"
}

@test "a file that was copied from another node: refused, by --check and at the start" {
  of_cluster 10.98.0.1 10.98.0.2
  on 10.98.0.2 build/quorumd --check "$FILE"
  [ "$status" -eq 78 ]
  wrong="$FILE: node: it says alpha, none of whose addresses is on this machine; 10.98.0.2 is, that of beta: the file was copied from another node; set node: beta"
  [ "$stderr" = "$wrong" ]
  printf 'watchdog: none\nstate_dir: %s/state\nrun_dir: %s/run\n' "$BATS_TEST_TMPDIR" "$BATS_TEST_TMPDIR" >>"$FILE"
  on 10.98.0.2 build/quorumd --config "$FILE"
  [ "$status" -eq 78 ]
  [[ $stderr == *"$wrong"* ]]
  [ ! -e "$BATS_TEST_TMPDIR/state" ]
}

@test "an address that may still come: a warning, once" {
  of_cluster 10.98.0.1 10.98.0.2
  on 10.98.0.1 build/quorumd --check "$FILE"
  [ "$status" -eq 0 ]
  [ "$stderr" = "warning: $FILE: nodes.alpha.addresses: 10.98.1.1 is on no interface of this machine now; until it is, alpha is not heard on network 1" ]
}

@test "the key file: missing is a warning, wrong an error" {
  of_cluster 127.0.0.1 127.0.0.2
  rm "$BATS_TEST_TMPDIR/key"
  run --separate-stderr build/quorumd --check "$FILE"
  [ "$status" -eq 0 ]
  [[ $stderr == *"warning: $FILE: key_file: $BATS_TEST_TMPDIR/key: No such file or directory; quorumd waits for it"*"quorumctl cluster invite"* ]]
  [[ $stderr != *keygen* ]]
  build/quorumctl keygen "$BATS_TEST_TMPDIR/key" >/dev/null
  chmod 0644 "$BATS_TEST_TMPDIR/key"
  refused "$FILE: key_file: $BATS_TEST_TMPDIR/key has mode 0644"
  install -m 0600 /dev/null "$BATS_TEST_TMPDIR/key"
  refused "$FILE: key_file: $BATS_TEST_TMPDIR/key:"
}

@test "--check --online: the portals, by exit status, too" {
  load tgt
  tgt_start
  sed -i "s|iscsi://.*|${TGT_URL}|" "$FILE"
  run --separate-stderr build/quorumd --check --online "$FILE"
  echo "$output$stderr"
  [ "$status" -eq 0 ]
  [[ $output == "quorum_disk.paths: "*" answers"* ]]
  tgt_stop
  run --separate-stderr build/quorumd --check "$FILE" --online
  [ "$status" -eq 3 ]
  [[ $stderr == *"cannot be reached from here: Connection refused"* ]]
  run build/quorumd --online --config "$FILE"
  [ "$status" -eq 64 ]
}

# No watchdog is ever opened by this, and the names are of none.
@test "--check --online: what resets the machine" {
  sed -i 's|iscsi://.*|iscsi://127.0.0.1:1/iqn.2026-11.test:none/1|' "$FILE" # nobody answers there
  run --separate-stderr build/quorumd --check --online "$FILE"
  echo "$output$stderr"
  [[ $output == *"watchdog: none: this machine is never reset"* ]]
  printf 'watchdog: required\nwatchdog_device: %s/none\n' "$BATS_TEST_TMPDIR" >>"$FILE"
  run --separate-stderr build/quorumd --check --online "$FILE"
  [[ $stderr == *"watchdog: there is no $BATS_TEST_TMPDIR/none: load the driver of this machine's watchdog, or softdog; until then quorumd waits, and starts nothing"* ]]
  touch "$BATS_TEST_TMPDIR/none"
  sed -i 's/required/optional/' "$FILE"
  run --separate-stderr build/quorumd --check --online "$FILE"
  [[ $stderr == *"watchdog: $BATS_TEST_TMPDIR/none is no watchdog: name one in watchdog_device; until then "*" resets this machine, "* ]]
}

@test "a group's script that cannot be run here: told, and the file is valid" {
  script=$BATS_TEST_TMPDIR/service
  printf 'group:\n  name: db\n  script: %s\n' "$script" >>"$FILE"
  run --separate-stderr build/quorumd --check "$FILE"
  [ "$status" -eq 0 ]
  [ "$stderr" = "warning: group.script: $script cannot be run here: No such file or directory" ]
  touch "$script"
  run --separate-stderr build/quorumd --check "$FILE"
  [ "$status" -eq 0 ]
  [ "$stderr" = "warning: group.script: $script cannot be run here: Permission denied" ]
  chmod +x "$script"
  run --separate-stderr build/quorumd --check "$FILE"
  [ "$status" -eq 0 ]
  [ -z "$stderr" ]
}

@test "two nodes with one address" {
  sed -i "s|alpha: 1|alpha: {id: 1, addresses: [10.0.0.1]}|; s|beta: 2|beta: {id: 2, addresses: [10.0.0.1]}|" "$FILE"
  refused "$FILE:5:29: nodes.beta.addresses: 10.0.0.1 is that of alpha on line 4 already; every node and network needs its own"
}

@test "addresses of two families, and of two lengths" {
  sed -i "s|alpha: 1|alpha: {id: 1, addresses: [10.0.0.1]}|; s|beta: 2|beta: {id: 2, addresses: [fd00::2]}|" "$FILE"
  refused "fd00::2 is IPv6, and others are IPv4"
  sed -i "s|\[fd00::2\]|[10.0.0.2, 10.0.1.2]|" "$FILE"
  refused "$FILE:4:3: nodes.alpha: expected 2 addresses, one on every network as beta on line 5 has, found 1"
}

@test "a model that counts what is not there" {
  sed -i "s|alpha: 1|alpha: {id: 1, addresses: [10.0.0.1]}|; s|beta: 2|beta: {id: 2, addresses: [10.0.0.2]}|" "$FILE"
  refused "$FILE: key_file: expected an absolute path, found nothing"
  printf 'key_file: /k\nquorum: {model: node_and_witness}\n' >>"$FILE"
  refused "$FILE:12:17: quorum.model: node_and_witness counts a witness, and there is none; give witness.addresses or witness.share"
}

@test "what is valid but hardly meant is told" {
  sed -i "s|alpha: 1|alpha: {id: 1, addresses: [10.0.0.1]}|; s|beta: 2|beta: {id: 2, addresses: [10.0.0.2]}|" "$FILE"
  printf 'key_file: /k\nquorum: {model: node_majority}\n' >>"$FILE"
  run --separate-stderr build/quorumctl times "$FILE"
  echo "$stderr"
  [ "$status" -eq 0 ]
  [[ $stderr == *"warning: $FILE:12:17: quorum.model: with two nodes and no quorum disk or witness"* ]]
  [[ $stderr == *"warning: $FILE:4:3: nodes: there is one network only: when it fails, no node hears another; "* ]]
  sed -i 's|\[10.0.0.1\]|[10.0.0.1, 10.0.1.1]|; s|\[10.0.0.2\]|[10.0.0.2, 10.0.1.2]|' "$FILE"
  run --separate-stderr build/quorumd --check "$FILE"
  echo "$stderr"
  [ "$status" -eq 0 ]
  [[ $stderr != *"one network only"* ]]
  run -0 --separate-stderr build/quorumctl config check "$FILE"
  [[ $output$stderr != *"one network only"* ]]
  sed -i 's|, 10.0.1.[12]\]|]|' "$FILE"
  run --separate-stderr build/quorumctl config check "$FILE"
  echo "$output$stderr"
  [[ $output$stderr == *"warning: $FILE:4:3: nodes: there is one network only"* ]]
}

@test "a file that is not there" {
  run build/quorumd --check "$BATS_TEST_TMPDIR/none"
  [ "$status" -ne 0 ]
  [[ $output == *"$BATS_TEST_TMPDIR/none: the configuration cannot be read: No such file or directory"* ]]
}

@test "malformed YAML: the line, and what to do" {
  printf 'bad: [1\n' >>"$FILE"
  refused "$FILE:11:6: the [ that is opened here is not closed, or a comma is missing behind an entry"
}

@test "UTF-16 and byte-order marks are read, another code page has its line" {
  for encoding in UTF-16 UTF-16LE UTF-16BE; do
    iconv -f UTF-8 -t "$encoding" "$FILE" >"$BATS_TEST_TMPDIR/other.yaml"
    run build/quorumd --check "$BATS_TEST_TMPDIR/other.yaml"
    [ "$status" -eq 0 ]
  done
  { printf '\xef\xbb\xbf'; sed 's/$/\r/' "$FILE"; } >"$BATS_TEST_TMPDIR/other.yaml"
  run build/quorumd --check "$BATS_TEST_TMPDIR/other.yaml"
  [ "$status" -eq 0 ]
  printf '# f\xfcr\n' >>"$FILE"
  refused "$FILE:11:4: expected UTF-8, found the byte 0xfc"
}

@test "more than a configuration needs is refused before it costs anything" {
  printf 'more: %s\n' "$(head -c 900000 /dev/zero | tr '\0' '[')" >>"$FILE"
  refused "$FILE:11:22: more: expected at most 16 levels of maps and lists in each other, found more"
}

@test "an unknown key suggests the nearest" {
  sed -i 's/renew/renwe/' "$FILE"
  refused "$FILE:10:3: times.renwe: unknown key; did you mean \"renew\"?"
}

@test "a key that stands twice" {
  printf 'node: beta\n' >>"$FILE"
  refused "$FILE:11:1: node: this key is on line 2 already; remove one"
}

@test "a duplicate node id, with both lines" {
  sed -i 's/beta: 2/beta: 1/' "$FILE"
  refused "$FILE:5:9: nodes.beta: id 1 is that of alpha on line 4 already"
}

@test "a node id out of range, and a node that is not there" {
  sed -i 's/beta: 2/beta: 65/' "$FILE"
  refused "$FILE:5:9: nodes.beta: expected an id from 1 to 64, found \"65\""
  sed -i 's/beta: 65/beta: 2/; s/node: alpha/node: gamma/' "$FILE"
  refused "$FILE:2:7: node: expected a name or an id of nodes, found \"gamma\"; there is alpha (1) beta (2)"
}

@test "durations without a unit, with a wrong one, and out of range" {
  for value in 3x 3 "3 s" -3s 3sm 1.5s 99ms 61s 99999999999999999999s; do
    sed -i "s/renew: .*/renew: $value/" "$FILE"
    refused "$FILE:10:10: times.renew: expected a duration from 100ms to 1m, a whole number with ms, s, m or h, found \"$value\""
  done
}

@test "times of a file that cannot be read: said, and no times are made up" {
  run build/quorumctl times "$BATS_TEST_TMPDIR/none"
  [ "$status" -eq 74 ]
  [ "$output" = "$BATS_TEST_TMPDIR/none: the configuration cannot be read: No such file or directory" ]
}

@test "unsafe times name the inequality and the numbers" {
  printf '  challenge: 6s\n' >>"$FILE"
  refused "$FILE:11:14: times: expected challenge >= 2*renew + slack, found 6000 ms >= 7000 ms"
  run build/quorumctl times "$FILE"
  [ "$status" -eq 78 ]
  [[ $output == *"challenge >= 2*renew + slack"* ]]
}

@test "a password in a URL is refused and not shown" {
  sed -i 's|iscsi://10|iscsi://ed:hidden@10|' "$FILE"
  refused "quorum_disk.chap.user and secret_file"
  [[ $stderr != *hidden* ]]
}

@test "a secret file that others can read" {
  install -m 0640 /dev/null "$BATS_TEST_TMPDIR/secret"
  echo some-secret >"$BATS_TEST_TMPDIR/secret"
  sed -i "s|^times:|  chap:\n    user: ed\n    secret_file: $BATS_TEST_TMPDIR/secret\ntimes:|" "$FILE"
  refused "$FILE:11:18: quorum_disk.chap.secret_file: $BATS_TEST_TMPDIR/secret has mode 0640, so others may read the secret"
  [[ $stderr != *some-secret* ]]
  chmod 0600 "$BATS_TEST_TMPDIR/secret"
  run build/quorumd --check "$FILE"
  [ "$status" -eq 0 ]
  # as Windows ends lines: 255 bytes are the longest secret
  printf '\xef\xbb\xbf%0255d\r\n' 7 >"$BATS_TEST_TMPDIR/secret"
  run build/quorumd --check "$FILE"
  [ "$status" -eq 0 ]
  printf '%0256d\r\n' 7 >"$BATS_TEST_TMPDIR/secret"
  refused "does not hold a secret: expected one line of 1 to 255 bytes"
}

@test "all mistakes are told at once" {
  sed -i 's/cluster: demo/cluster: de mo/; s/beta: 2/beta: x/; s/renew: 3s/renew: 3x/' "$FILE"
  refused "$FILE:1:10: cluster:"
  [[ $stderr == *"$FILE:5:9: nodes.beta:"* ]]
  [[ $stderr == *"$FILE:10:10: times.renew:"* ]]
}

@test "the manual's list of keys is the schema" {
  diff <(sed -n '/^\.\\" schema begin/,/^\.\\" schema end/p' docs/man/quorumd.yaml.5 | sed '1d;$d') <(build/quorumd --schema)
}

@test "quorumctl times prints the whole time line" {
  run build/quorumctl times "$FILE"
  echo "$output"
  [ "$status" -eq 0 ]
  [[ $output == *"renew 3.000 s, challenge 7.000 s, takeover 10.000 s"* ]]
  [[ $output == *"6.000 s"*"begins to stop"* ]]
  [[ $output == *"8.982 s"*"everything has stopped"* ]]
  [[ $output == *"watchdog timeout, if there is one      5.000 s"* ]]
  run build/quorumctl times --renew 300ms
  [ "$status" -eq 0 ]
  [[ $output == *"too short for a watchdog, which counts whole seconds"* ]]
  run build/quorumctl times --renew 3s --takeover 9s
  [ "$status" -eq 78 ]
  [[ $output == *"takeover >= challenge + renew does not hold: 9.000 s >= 10.000 s"* ]]
}

@test "a configuration comes from - or a pipe, also one that is empty at first" {
  run -0 build/quorumctl config check - <"$FILE"
  run -0 build/quorumd --check <(cat "$FILE")
  [[ $output != *"does not start"* ]]
  run -0 build/quorumd --check - <"$FILE"
  [[ $output != *"does not start"* ]]
  # more than a pipe holds
  run -0 build/quorumctl config check /dev/stdin < <(seq -f '# %g' 90000; cat "$FILE")
  run -78 build/quorumctl config check - <<<'clustr: x'
  [[ $output == "-:1:1: clustr: unknown key"* ]]
}

@test "a socket's mode that was written in decimal is refused" {
  for mode in $((0600)) $((0640)) $((0660)) $((0666)) $((0770)) $((0777)) 606; do
    run -78 build/quorumd --check <(cat "$FILE" - <<<"api: {mode: $mode}")
    [[ $output == *":11:13: api.mode: expected "* ]]
  done
  for mode in 660 0660 "'0666'" 0o600 null; do
    run -0 build/quorumd --check <(cat "$FILE" - <<<"api: {mode: $mode}")
  done
}

@test "config check and --check give the same first error" {
  for change in 's/^times/tims/' 's/renew: 3s/renew: 3/' '1i log: {level: loud}' '1i api: {mode: 432}' 's/^node:.*/run_dir: x/'; do
    sed "$change" "$FILE" >"$FILE.bad"
    run -78 build/quorumd --check "$FILE.bad"
    first=${lines[0]}
    run -78 build/quorumctl config check "$FILE.bad"
    [ "${lines[0]}" = "$first" ]
  done
}

@test "examples and templates fit the JSON Schema, and stay valid when PyYAML writes them" {
  OCF_ROOT=$BATS_TEST_TMPDIR /usr/bin/python3 tests/cli/round_trip.py build/quorumctl
}
