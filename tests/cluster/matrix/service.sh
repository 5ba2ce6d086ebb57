#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The service of the matrix: ten times a second it writes the time, its group, node, process and token.
# usage: service GROUP [start=SECONDS] [stop=SECONDS] [token=N] [data=FOLDER] [fork=yes]
# /run/app is the machine's own. There, GROUP.phase says how far it is; GROUP.slow-start and GROUP.slow-stop lengthen that step
# once; while GROUP.broken exists it does no work.
group=$1 start=0 stop=0 token=${QUORUMD_EPOCH:-0} data='' fork=''
for setting in "${@:2}"; do declare "$setting"; done
if [ -n "$fork" ]; then
  setsid "$0" "$@" fork= &
  exit 0
fi
here=${0%/*} own=/run/app/$group
read -r node </run/app/node
exec 3>>"$here/../records" 4<>/run/app/silence

# Sets `now`, in hundredths of a second since the host's boot.
clock() { read -r now _ </proc/uptime && now=${now/./}; }

# enter PHASE SECONDS: sets `due`
enter() {
  clock
  due=$((now + 100 * $2))
  if [ -s "$own.slow-$1" ]; then due=$((due + 100)) && : >"$own.slow-$1"; fi
  echo "$1" >"$own.phase"
}

asked='' ends=''
trap 'asked=yes' TERM
: >"$own.broken"
echo $$ >"$own.pid"
enter start "$start"
process=$$.$now begins=$due
# What it writes below an empty mount point serves nobody.
if [ -n "$data" ]; then
  exec 5>>"$data/rows"
  [ -e "$data/shared" ] || exec 3>/dev/null
fi
while [ -z "$ends" ] || ((now < ends)); do
  if [ -n "$asked" ] && [ -z "$ends" ]; then enter stop "$stop" && ends=$due; fi
  [ "$group" != app ] || echo >"$here/pulse" || exit 1 # it needs the local disk
  clock
  if ((now >= begins)) && [ ! -s "$own.broken" ]; then echo "${now}0 $group $node $process $token" >&3; fi
  read -rt 0.1 -u 4
done
exit 0
