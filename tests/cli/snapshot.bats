#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# quorumctl snapshot: what is in the file, and that no secret is. Every secret that is planted has "s3cr" in it.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  T=$BATS_TEST_TMPDIR
}

teardown() {
  if [ -n "${NODE_PID_1:-}" ]; then cluster_stop; fi
}

# of the snapshot $1
has() {
  gojq -e "$2" "$1" >/dev/null
}

is_clean() {
  ! grep -i -e s3cr -e "$(awk '$1 == "key" { print substr($NF, 1, 16) }' "$T/key")" "$1"
}

has_told() {
  ctl 1 group list --json | grep -q 'it failed with s3cr-old'
}

@test "secrets stay out, also where a service prints them and after they were changed" {
  views_conf node_majority alpha
  conf=$T/n1/conf.yaml
  (umask 077 && echo 'chap s3cr-in' >"$T/in" && echo s3cr-out >"$T/out")
  cat >"$T/agent" <<SH
#!/bin/sh
[ "\$1" != stop ] || exit 0
[ "\$1" = start ] || exit 7
echo "it failed with \$db_password \$(cat $T/in $T/out | xargs) s3cr-url s3cr-arg s3cr-line2 \$(tail -n 1 $T/key | cut -d' ' -f4) token=s3cr-new s3cr-oracle s3cr-bare \$go"
exit 1
SH
  chmod 755 "$T/agent"
  cat >>"$conf" <<YAML
quorum_disk:
  paths: ["iscsi://127.0.0.1:$(tgt_free_port)/$TGT_IQN/1"]
  chap: {user: ed, secret_file: $T/in, mutual_user: san, mutual_secret_file: $T/out}
groups:
  keycloak: # the password was s3cr-comment
    script: $T/agent
    restart_action: none
    parameters:
      db_password: &p s3cr-old
      copy: *p
      PGPASSWORD: "s3cr\t\"odd\" é"
      AWS_SECRET_ACCESS_KEY: s3cr-aws
      private_key: "s3cr-line1\ns3cr-line2"
      source: iscsi://ed%s3cr-url@san/iqn.2026-11.org.example:d/1
      target: iscsi://san/iqn.2026-11.org.example:d/1?target_password=s3cr-query
      database: postgres://ed:s3cr/u@rl@db/payroll
      dsn: host=db password='s3cr two s3cr'
      options: --verbose -x s3cr-option
      header: "Authorization: Bearer s3cr-bearer"
      login: scott/s3cr-oracle@orcl
      go: ed:s3cr@tcp(db:3306)/payroll
      hook: https://chat.example:8443/s3cr?sig=s3cr
      word: s3cr
      random: /S3cr/x
      program: /bin/x s3cr
      type: ed:s3cr
      port: 5432
      ip: 10.0.0.7/24
      fstype: ext4
      device: /dev/disk/by-id/wwn-0x6001
      key_file: /etc/payroll.key
  worker:
    wanted: offline
    type: process
    command: [/bin/true, -p, s3cr-arg, s3cr-bare]
    check_http: http://127.0.0.1/s3cr?sig=s3cr-http
    environment: {SENTRY: s3cr-innocent, DSN: "user=s3cr", HOME: /var/lib/worker}
  other: {wanted: offline, type: process, command: /bin/true s3cr-word}
YAML
  rm -r "$T/n1/state"/*
  "$CTL" cluster create "$conf"
  views_start 1
  tgt_wait 30 has_told
  sed -i 's/s3cr-old/s3cr-next/' "$conf"
  ctl 1 config show | sed 's/s3cr-old/s3cr-next/' >"$T/body"
  ctl 1 config apply "$T/body" --yes
  (umask 0 && MY_PASSWORD=s3cr-environment "$CTL" snapshot "$T/all" --config "$conf")
  [ "$(stat -c %a "$T/all")" = 600 ]
  is_clean "$T/all"
  has "$T/all" '.missing == {} and .versions.quorumd == .versions.quorumctl and .machine.processors > 0
    and .status.cluster == "demo" and (.why.sentences | length > 0) and (.history.history | type == "array")
    and .file_times.renew_ms == 500 and (.log | length > 5) and .validation.running
    and (.groups | tostring | contains("it failed with (hidden)"))
    and ([.file, .configuration.text] | all(contains(["keycloak.parameters.port: 5432", "key_file: /etc/payroll.key",
      "ip: 10.0.0.7/24", "fstype: ext4", "device: /dev/disk/by-id/wwn-0x6001", "hook: https://chat.example:8443/(hidden)",
      "source: iscsi://(hidden)", "db_password: (hidden)", "worker.command: /bin/true",
      "environment.HOME: /var/lib/worker"])))'

  node_stop 1
  run -1 "$CTL" snapshot "$T/stopped" --config "$conf"
  [[ $output == *"without status: "* ]]
  is_clean "$T/stopped"
  has "$T/stopped" '.status == null and (.stored_configuration | contains(["cluster: demo"]))'
}

@test "of a file with mistakes nothing is quoted" {
  "$CTL" keygen "$T/key"
  n=0
  for mistake in 'password: "s3cr' 'quorum_disk: {chap: {s3cr}}' 'times: {renew: s3cr}' \
    'quorum_disk: {paths: ["iscsi://ed%s3cr@san/iqn.2026-11.org.example:d/1"]}'; do
    printf 'cluster: demo\nnode: a\nnodes: {a: 1}\nrun_dir: %s\n%s\n' "$T" "$mistake" >"$T/conf"
    run -1 "$CTL" snapshot "$T/$((++n))" --config "$T/conf" --socket "$T/none"
    is_clean "$T/$n"
    has "$T/$n" '.file == null and .validation.verdict == "failed"'
  done
}

@test "nothing is overwritten, and no link is followed" {
  echo mine >"$T/there"
  ln -s "$T/elsewhere" "$T/link"
  for name in there link no/folder; do
    run -74 "$CTL" snapshot "$T/$name" --config "$T/none" --socket "$T/none"
  done
  [ "$(cat "$T/there")" = mine ]
  [ ! -e "$T/elsewhere" ]
  run -1 env -C "$T" "$PWD/$CTL" snapshot --config "$T/none" --socket "$T/none"
  [ -s "$T/${output%%:*}" ]
}
