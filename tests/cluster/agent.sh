#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# A resource for tests: a process that says every 20 ms that it lives. LOG: a file of all machines; PIDS: a folder of this
# one. FAILS: starts fail while this file is there.
name="$QUORUMD_GROUP.$QUORUMD_RESOURCE"
say() { echo "${EPOCHREALTIME/./} $QUORUMD_NODE $name $1 $QUORUMD_EPOCH" >>"$LOG"; }
pid=$(cat "$PIDS/$QUORUMD_NODE.$name" 2>/dev/null)
case $1 in
start)
  say start
  if [ -e "$FAILS.$name.$QUORUMD_NODE" ]; then exit 1; fi
  (
    exec 3<> <(:)
    while :; do say lives; read -rt 0.02 -u 3; done
  ) </dev/null >/dev/null 2>&1 &
  echo $! >"$PIDS/$QUORUMD_NODE.$name"
  ;;
stop)
  say stop
  [ -z "$pid" ] || kill "$pid" 2>/dev/null
  rm -f "$PIDS/$QUORUMD_NODE.$name"
  ;;
monitor) [ -n "$pid" ] && kill -0 "$pid" 2>/dev/null || exit 7 ;;
*) exit 3 ;;
esac
