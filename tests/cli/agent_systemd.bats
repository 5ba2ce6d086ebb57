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
  # shellcheck disable=SC2016 # of the script
  printf '%s\n' 'trap "echo term >>$1" TERM' 'while :; do echo tick >>"$1"; done' >"$T/ticker"
  unit ticker.service '[Service]' "ExecStart=/bin/sh $T/ticker $T/ticks" ExecReload=/bin/true ExecStopPost=/bin/true Nice=19
  unit holder.service 'After=ticker.service web.service' '[Service]' 'ExecStart=/bin/sleep 1000' # keeps them loaded
  export XDG_RUNTIME_DIR=$T XDG_CONFIG_HOME=$T DBUS_SYSTEM_BUS_ADDRESS=unix:path=$T/bus
  (echo $BASHPID >"$CGROUP/cgroup.procs" && HOME=$T SYSTEMD_UNIT_PATH=/run/systemd/system: exec unshare --mount --cgroup sh -ec '
    mount -t cgroup2 none /sys/fs/cgroup; mount -t tmpfs none /run; mkdir -p /run/systemd/system
    exec /lib/systemd/systemd --user') >"$T/log" 2>&1 3>&- &
  MANAGER=$!
  disown
  tgt_wait 20 systemctl --user start dbus.service
  tgt_wait 20 says 7 monitor db.service
}

teardown() {
  [ -d "${CGROUP:-}" ] || return 0
  if [ -n "${PAUSED:-}" ]; then
    inside fsfreeze --unfreeze "$T/store" || true
    losetup --detach "$PAUSED"
  fi
  echo 1 >"$CGROUP/cgroup.kill"
  tgt_wait 10 grep -q 'populated 0' "$CGROUP/cgroup.events"
  find "$CGROUP" -depth -type d -exec rmdir {} +
}

unit() { printf '%s\n' '[Unit]' "${@:2}" >"$UNITS/$1"; }
inside() { nsenter --target "$MANAGER" --mount --cgroup "--wd=$PWD" "$@" 3>&-; }
agent() { inside timeout 60 build/quorum-agent systemd "$1" "$2" "${3:-0}"; }
property() { systemctl --user show --value -p "$2" "$1"; }
is_frozen() { grep -qx 'frozen 1' "$CGROUP$(sed -n 's/^0:://p' <(inside cat "/proc/$(property "$1" MainPID)/cgroup"))/cgroup.events"; }
ticks() { stat -c %s "$T/ticks"; }
has_ticked_since() { (($(ticks) > $1)); }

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
  tgt_wait 10 is_frozen db@main.service
  agent resume db.service
  run -1 is_frozen db@main.service
  agent suspend db.service
  agent stop db.service
  run -7 agent monitor db.service
}

@test "a unit that was killed while it was frozen gets its stop the next time" {
  systemctl --user start holder.service
  agent start web.service
  agent suspend web.service
  systemctl --user kill --signal=KILL web.service
  tgt_wait 10 says 7 monitor web.service
  agent start web.service
  run -1 is_frozen web.service
  agent stop web.service
  [ "$(property web.service Result)" = success ]
}

# is_discarded: the frozen ticker is stopped without having run, and starts again.
is_discarded() {
  tgt_wait 10 is_frozen ticker.service
  before=$(ticks)
  agent stop ticker.service
  run -7 agent monitor ticker.service
  [ "$(ticks)" = "$before" ]
  agent start ticker.service
  tgt_wait 20 has_ticked_since "$before"
}

@test "a suspended unit never runs again when it is stopped, and can be started" {
  systemctl --user start holder.service
  agent start ticker.service
  tgt_wait 20 test -s "$T/ticks"
  agent suspend ticker.service
  is_discarded
}

# hangs_in_exit FILE: the process named there sleeps in the kernel, and has given up its memory.
hangs_in_exit() { [ -s "$1" ] && grep -q '^State:.D' "/proc/$(<"$1")/status" && [ ! -e "/proc/$(<"$1")/exe" ]; }

@test "a worker that hangs in its exit, as on a paused disk, keeps no unit from being suspended and resumed" {
  mkdir "$T/store"
  truncate -s 16M "$T/store.img"
  mkfs.ext4 -q "$T/store.img"
  inside mount -o loop "$T/store.img" "$T/store" || skip "no loop device can be made here"
  inside truncate -s 1M "$T/store/disk"
  PAUSED=$(inside losetup --find --show "$T/store/disk")
  inside fsfreeze --freeze "$T/store"
  # The last close of a disk waits for what was written to it.
  printf '%s\n' "(echo data; : >$T/written; exec sleep 1000) >$PAUSED &" "echo \$! >$T/worker" "exec /bin/sh $T/ticker $T/ticks" >"$T/server"
  unit busy.service '[Service]' "ExecStart=/bin/sh $T/server" Nice=19
  agent start busy.service
  tgt_wait 20 test -s "$T/ticks"
  tgt_wait 20 test -e "$T/written"
  kill -KILL "$(<"$T/worker")"
  tgt_wait 10 hangs_in_exit "$T/worker"

  agent suspend busy.service
  tgt_wait 10 is_frozen busy.service
  before=$(ticks)
  agent resume busy.service
  tgt_wait 20 has_ticked_since "$before"
}

@test "a reload does not thaw a suspended unit" {
  agent start ticker.service
  tgt_wait 20 test -s "$T/ticks"
  agent suspend ticker.service
  tgt_wait 10 is_frozen ticker.service
  before=$(ticks)
  timeout 20 systemctl --user reload ticker.service
  systemctl --user daemon-reload
  is_frozen ticker.service
  [ "$(ticks)" = "$before" ]
  agent resume ticker.service
  tgt_wait 20 has_ticked_since "$before"
}

@test "what systemd has frozen, as for an earlier release, is resumed or discarded too" {
  systemctl --user start holder.service
  agent start ticker.service
  tgt_wait 20 test -s "$T/ticks"
  systemctl --user freeze ticker.service
  agent resume ticker.service
  run -1 is_frozen ticker.service
  systemctl --user freeze ticker.service
  is_discarded

  agent start db@one.service
  systemctl --user freeze db@one.service
  systemctl --user kill --signal=KILL db@one.service
  tgt_wait 10 says 7 monitor db@one.service
  agent start db@one.service
  [ "$(property db@one.service FreezerState)" = running ]
}

@test "a service's own cgroups are frozen, and it finds its processes there again" {
  # shellcheck disable=SC2016 # of the script
  echo 'own=/sys/fs/cgroup$(sed -n "s/^0:://p" /proc/self/cgroup)/own; mkdir "$own"; echo $$ >"$own/cgroup.procs"; exec sleep 1000' >"$T/nest"
  unit nest.service '[Service]' "ExecStart=/bin/sh $T/nest" Delegate=yes
  systemctl --user daemon-reload
  agent start nest.service
  place=/proc/$(property nest.service MainPID)/cgroup
  tgt_wait 10 grep -q '/nest.service/own$' "$place"
  agent suspend nest.service
  tgt_wait 10 is_frozen nest.service
  agent resume nest.service
  run -1 is_frozen nest.service
  grep -q '/nest.service/own$' "$place"
}

@test "a process that is entering the service's cgroup, as systemd's executor does, is frozen all the same" {
  # shellcheck disable=SC2016 # of the script
  printf '%s\n' 'own=/sys/fs/cgroup$(sed -n "s/^0:://p" /proc/self/cgroup)/cgroup.procs' \
    'while :; do echo $$ >"$own"; echo tick >>"$1"; done' >"$T/enter"
  unit enter.service '[Service]' "ExecStart=/bin/sh $T/enter $T/ticks" Nice=19
  systemctl --user daemon-reload
  agent start enter.service
  tgt_wait 20 test -s "$T/ticks"
  for _ in {1..20}; do
    run agent suspend enter.service
    if [[ $output != *'Device or resource busy' ]]; then # it got away in every pass
      [ "$status" = 0 ]
      tgt_wait 10 is_frozen enter.service
    fi
    before=$(ticks)
    agent resume enter.service
    tgt_wait 20 has_ticked_since "$before"
  done
}

@test "nothing is frozen while a timer could start more" {
  agent start jobs.service
  run -1 agent suspend jobs.service
  run -1 is_frozen jobs.service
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

# as_init AFTER: the agent takes the manager for the machine's. quorumd.service has its real [Unit] section around a stand-in,
# which stops app.service as quorumd would. app.service has that After=.
as_init() {
  sed '/^\[Service\]/q' tools/dist/quorumd.service.in >"$UNITS/quorumd.service"
  printf '%s\n' 'ExecStart=/bin/sleep 1000' UnsetEnvironment=DBUS_SYSTEM_BUS_ADDRESS \
    "ExecStop=/bin/sh -c 'echo begin >>$T/stops; $PWD/build/quorum-agent systemd stop app.service 0; echo end \$\$? >>$T/stops'" \
    >>"$UNITS/quorumd.service"
  unit multi-user.target Wants=quorumd.service
  unit graphical.target Requires=multi-user.target After=multi-user.target Wants=late.service Wants=follower.service
  unit late.service After=multi-user.target '[Service]' 'ExecStart=/bin/sleep 1000'
  unit follower.service After=quorumd.service DefaultDependencies=no Conflicts=shutdown.target '[Service]' 'ExecStart=/bin/sleep 1000'
  unit app.service "After=$1" '[Service]' Slice=app-one.slice 'ExecStart=/bin/sleep 1000' "ExecStop=/bin/sh -c 'echo app >>$T/stops'"
  inside sh -ec "mkdir -p /run/dbus /run/systemd/system/app.service.d; ln -s $T/bus /run/dbus/system_bus_socket"
  unset DBUS_SYSTEM_BUS_ADDRESS
  systemctl --user daemon-reload
  systemctl --user start graphical.target
  tgt_wait 20 systemctl --user is-active quorumd.service
}

is_stopped_by_quorumd() {
  agent start app.service
  systemctl --user exit
  tgt_wait 30 test ! -e "/proc/$MANAGER/exe"
  diff <(printf '%s\n' begin app 'end 0') "$T/stops"
}

@test "a shutdown leaves a unit to quorumd that is after multi-user.target, directly or not" {
  as_init 'multi-user.target graphical.target late.service'
  run -7 agent monitor app.service
  inside grep -x Before=quorumd.service /run/systemd/system/app.service.d/50-quorumd.conf
  is_stopped_by_quorumd
}

@test "a shutdown leaves a unit to quorumd that is after quorumd itself" {
  as_init quorumd.service
  is_stopped_by_quorumd
}

@test "the drop-in of an earlier release is replaced where it makes a cycle" {
  as_init follower.service
  printf '%s\n' '[Unit]' Before=quorumd.service '[Service]' Restart=no | inside tee /run/systemd/system/app.service.d/50-quorumd.conf
  systemctl --user daemon-reload
  run -7 agent monitor app.service
  [[ $(property app.service Before) != *quorumd.service* ]]
  is_stopped_by_quorumd
}
