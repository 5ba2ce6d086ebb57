#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Units that belong together, under a real systemd: a user's manager, with namespaces and a cgroup of its own.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  [ -x /lib/systemd/systemd ] || skip "the package systemd is not installed"
  T=$BATS_TEST_TMPDIR UNITS=$BATS_TEST_TMPDIR/systemd/user
  CGROUP=$(findmnt -nft cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/units-$BASHPID
  mkdir "$CGROUP" || skip "no cgroup can be made here"
  mkdir -p "$UNITS"
  unit dbus.socket '[Socket]' 'ListenStream=%t/bus'
  unit dbus.service 'Requires=dbus.socket' '[Service]' 'ExecStart=dbus-daemon --session --address=systemd: --nofork --nopidfile'
  unit db.service 'Wants=db@main.service' '[Service]' Type=oneshot ExecStart=/bin/true RemainAfterExit=on
  unit db@.service 'PartOf=db.service' '[Service]' 'ExecStart=/bin/sleep 1000' 'ExecStop=/bin/sleep 0.5'
  unit idle.service '[Service]' Type=oneshot ExecStart=/bin/true RemainAfterExit=on
  unit web.socket '[Socket]' 'ListenStream=%t/web' '[Install]' WantedBy=sockets.target
  unit web.service '[Service]' 'ExecStart=/bin/sleep 1000'
  unit loose.target 'Wants=web.service'
  unit whole.target 'Wants=bound.service never.service'
  unit bound.service 'BindsTo=whole.target' '[Service]' 'ExecStart=/bin/sleep 1000'
  unit never.service 'PartOf=whole.target' 'ConditionPathExists=/none' '[Service]' 'ExecStart=/bin/sleep 1000'
  unit compose.service '[Service]' Type=oneshot ExecStart=/bin/echo RemainAfterExit=on
  unit mixed.target 'Wants=compose.service'
  unit empty.target 'Wants=kept-out.service'
  unit kept-out.service 'PartOf=empty.target' 'ConditionPathExists=/none' '[Service]' 'ExecStart=/bin/sleep 1000'
  unit jobs.service 'Wants=jobs-run.timer' '[Service]' 'ExecStart=/bin/sleep 1000'
  unit jobs-run.timer 'PartOf=jobs.service' 'RefuseManualStop=yes' '[Timer]' OnActiveSec=1h
  unit jobs-run.service '[Service]' Type=oneshot ExecStart=/bin/echo
  export XDG_RUNTIME_DIR=$T XDG_CONFIG_HOME=$T DBUS_SYSTEM_BUS_ADDRESS=unix:path=$T/bus
  (echo $BASHPID >"$CGROUP/cgroup.procs" && HOME=$T exec unshare --mount --cgroup sh -ec '
    mount -t cgroup2 none /sys/fs/cgroup; mount -t tmpfs none /run; mkdir -p /run/systemd/system
    exec /lib/systemd/systemd --user') >"$T/log" 2>&1 3>&- &
  disown
  tgt_wait 20 systemctl --user start dbus.service
  tgt_wait 20 says 7 monitor db.service
}

teardown() {
  [ -d "${CGROUP:-}" ] || return 0
  echo 1 >"$CGROUP/cgroup.kill"
  tgt_wait 10 grep -q 'populated 0' "$CGROUP/cgroup.events"
  find "$CGROUP" -depth -type d -exec rmdir {} +
}

unit() { printf '%s\n' '[Unit]' "${@:2}" >"$UNITS/$1"; }
agent() { build/quorum-agent systemd "$1" "$2" "${3:-0}" 3>&-; }
property() { systemctl --user show --value -p "$2" "$1"; }

# says STATUS ACTION UNIT
says() {
  local status=0
  agent "${@:2}" || status=$?
  [ $status = "$1" ]
}

@test "a wrapper runs while its server does, and has stopped when that has" {
  agent start db.service
  agent monitor db.service 1
  server=$(property db@main.service MainPID)
  agent stop db.service
  [ ! -e "/proc/$server/exe" ] # systemd collects it after it has told
  run -7 agent monitor db.service

  agent start db.service
  systemctl --user kill --signal=KILL db@main.service
  tgt_wait 10 says 1 monitor db.service
  agent stop db.service
  systemctl --user start db@other.service
  run -1 agent monitor db.service
  [ "$output" = 'db.service: db@other.service, a part of it, is active' ]
  agent stop db.service
  run -7 agent monitor db.service
}

@test "a wrapper is suspended by freezing its server" {
  agent start db.service
  agent suspend db.service
  [ "$(property db@main.service FreezerState)" != running ]
  agent resume db.service
  [ "$(property db@main.service FreezerState)" = running ]
  agent suspend db.service
  agent stop db.service
  run -7 agent monitor db.service
}

@test "a unit that was killed while it was frozen gets its stop the next time" {
  agent start web.service
  agent suspend web.service
  systemctl --user kill --signal=KILL web.service
  tgt_wait 10 says 7 monitor web.service
  agent start web.service
  [ "$(property web.service FreezerState)" = running ]
  agent stop web.service
  [ "$(property web.service Result)" = success ]
}

@test "nothing is frozen while a timer could start more" {
  agent start jobs.service
  run -1 agent suspend jobs.service
  [ "$(property jobs.service FreezerState)" = running ]
  agent stop jobs.service
  tgt_wait 10 says 7 monitor jobs.service
}

@test "a wrapper that starts nothing, or would not stop it, is refused" {
  run -1 agent start idle.service
  [[ $output == "idle.service: it runs nothing, "*"name the server's own unit"* ]]
  run -1 agent start loose.target
  [[ $output == *'it starts web.service, and would not stop it: name that unit, or give it PartOf=loose.target' ]]
  [ "$(property web.service ActiveState)" = inactive ]
  run -1 agent start mixed.target
  [[ $output == *'it starts compose.service, and would not stop it'* ]]
  run -1 agent start empty.target
  [ "$output" = 'empty.target: it is active, and none of its parts is' ]
  run -1 agent start misspelt.service
  [[ $output == *'not found'* ]]
  agent start whole.target
  agent monitor whole.target
  agent stop whole.target
  [ "$(property bound.service ActiveState)" = inactive ]
}

@test "a service is not stopped while its socket would start it, nor a socket while its service runs" {
  systemctl --user start web.socket
  run -1 agent monitor web.service
  [ "$output" = 'web.service: web.socket, which starts it, is active' ]
  agent stop web.service
  run -7 agent monitor web.service

  agent start web.socket
  systemctl --user start web.service
  agent stop web.socket
  [ "$(property web.service ActiveState)" = inactive ]

  systemctl --user enable web.socket
  systemctl --user daemon-reload
  agent start web.service
  [ "$(property web.socket ActiveState)" = active ]
  agent suspend web.service
  agent stop web.service
}
