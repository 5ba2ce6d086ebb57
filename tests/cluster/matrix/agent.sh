#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# A start script for service.sh. Parameters: WORDS for the service; LOGIN, a user as whom `su -` starts it.
here=${0%/*} own=/run/app/$QUORUMD_GROUP
exec 4<>/run/app/silence

runs() { read -r pid <"$own.pid" && [ -e "/proc/$pid" ]; }

case $1 in
start)
  ! runs || exit 0
  line="$here/service $QUORUMD_GROUP token=${QUORUMD_EPOCH:-0} fork=yes ${WORDS-} >/dev/null 2>&1"
  if [ -n "${LOGIN-}" ]; then su - "$LOGIN" -s /bin/sh -c "$line" 2>/dev/null; else sh -c "$line"; fi
  until runs; do read -rt 0.05 -u 4; done
  ;;
stop)
  ! runs || kill "$pid"
  while runs; do read -rt 0.05 -u 4; done
  : >"$own.pid"
  ;;
monitor)
  runs || exit 7
  echo >"$here/pulse" || exit 2
  if [ -s "$own.broken" ]; then cat "$own.broken" && exit 2; fi
  ;;
esac
exit 0
