#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# A service that says every 20 ms that it lives, in the format of agent.sh, and needs STOP_S seconds to stop.
say() { echo "${EPOCHREALTIME/./} $QUORUMD_NODE $QUORUMD_GROUP.$QUORUMD_RESOURCE $1 $QUORUMD_EPOCH" >>"$LOG"; }
trap 'say stop; ends=$((SECONDS + STOP_S))' TERM
exec 3<> <(:)
ends=
say start
while [ -z "$ends" ] || ((SECONDS < ends)); do
  say lives
  read -rt 0.02 -u 3
done
