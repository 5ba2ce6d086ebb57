#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Stands in for a container engine, and for its client: the service is a child of the engine, and the client only passes
# SIGTERM on. usage: container engine | container run GROUP
here=${0%/*}
exec 4<>/run/app/silence 5<>/run/app/engine

runs() { read -r pid <"/run/app/$group.pid" && [ -e "/proc/$pid" ]; }

if [ "$1" = engine ]; then
  while read -r group token <&5; do "$here/service" "$group" "token=$token" & done
fi
group=$2
if runs; then kill -KILL "$pid"; fi # as with --replace
: >"/run/app/$group.pid"
echo "$group $QUORUMD_EPOCH" >&5
until runs; do read -rt 0.05 -u 4; done
trap 'kill "$pid"' TERM
while runs; do read -rt 0.1 -u 4; done
exit 0
