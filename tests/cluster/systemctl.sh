#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# systemctl on a machine of reader.py: it knows the units quorumd, quorum-witnessd and nginx, and refuses whatever else it is asked.
shopt -s nullglob

# With the command line of a drop-in if there is one.
supervise() {
  local line
  line=$(sed -n 's/^ExecStart=\(.\)/\1/p' /dev/null /run/systemd/system/quorumd.service.d/*.conf)
  cd / || exit
  (
    # shellcheck disable=SC2086 # a command line
    READY_FILE=/run/quorumd.ready python3 -IS "${0%/*}/supervise.py" ${line:-quorumd}
    rm /run/quorumd.active
  ) </dev/null >>/var/lib/journal 2>&1 &
}

signal() { pkill "-$1" --oldest --exact quorumd; }
is_active() { [ -e /run/quorumd.active ]; }
failures() { grep -c '^supervise.py: the main process has failed' /var/lib/journal; }

start() {
  local before
  is_active && return
  : >>/var/lib/journal
  before=$(failures)
  : >/run/quorumd.active
  rm -f /run/quorumd.ready
  supervise
  until [ -e /run/quorumd.ready ]; do
    if ! is_active || [ "$(failures)" != "$before" ]; then echo "systemctl: quorumd has failed" >&2 && exit 1; fi
    sleep 0.05
  done
}

stop() {
  ! is_active || signal TERM
  while is_active; do sleep 0.05; done
}

case $* in
'is-enabled quorumd') [ -e /etc/quorumd.enabled ] ;;
'enable --now quorumd') : >/etc/quorumd.enabled && start ;;
'disable --now quorumd') rm /etc/quorumd.enabled && stop ;;
'enable --now quorum-witnessd')
  mkdir -m 700 /var/lib/quorum-witnessd /run/quorum-witnessd
  quorum-witnessd </dev/null >>/var/lib/journal 2>&1 &
  ;;
'start quorumd') start ;;
'stop quorumd') stop ;;
'restart quorumd') stop && start ;;
'reload quorumd') signal HUP ;;
'restart nginx') nginx -s stop && while pgrep --exact nginx >/dev/null; do sleep 0.05; done && /usr/sbin/nginx 2>/dev/null ;;
'disable --now nginx' | daemon-reload) ;;
*) echo "systemctl $*: not in this stand-in" >&2 && exit 1 ;;
esac
