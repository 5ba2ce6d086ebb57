# SPDX-License-Identifier: Apache-2.0
# Bare machines: machine N has a network namespace (spaces.bash) with the address 10.1.0.N, and its own /etc, /var/lib and
# /run, which are the folders of those names in $T/mN. So programs use their usual paths, and none is this machine's.
# `on N COMMAND...` runs there; its systemctl is $T/bin/systemctl, which notes its words in /run/systemctl.

# shellcheck disable=SC2016 # of the inner shell: ROOT N SWITCH
MACHINE='
mkdir -p "$0/etc" "$0/var/lib" "$0/run"
cp /etc/passwd /etc/group /etc/ld.so.cache "$0/etc"
printf "%030d%02d\n" $$ "$1" >"$0/etc/machine-id"
printf "%s\n" "link set lo up" "link add name e0 up type veth peer name p$1 netns $2" "addr add 10.1.0.$1/24 dev e0" | ip -batch -
for folder in /var/lib /run /etc; do mount -n --bind "$0$folder" $folder; done
: >"$0.up"
exec sleep infinity'

machines_open() {
  local n ports='link add name lan up type bridge'
  mkdir "$T/bin"
  printf '#!/bin/sh\necho "$*" >>/run/systemctl\n[ ! -e /run/broken ]\n' >"$T/bin/systemctl"
  chmod 755 "$T/bin/systemctl"
  space_open 0
  for n; do
    unshare --net --mount setpriv --pdeathsig KILL sh -ec "$MACHINE" "$T/m$n" "$n" "${SPACES[0]}" >/dev/null 3>&- &
    SPACES[n]=$!
    ports+=$'\n'"link set p$n master lan up"
  done
  for n; do tgt_wait 30 test -e "$T/m$n.up"; done
  nsenter "--net=$(space 0)" ip -batch - <<<"$ports"
}

# In place of this shell: for the background, where $! is the command's then.
become() {
  local ns=/proc/${SPACES[$1]}/ns
  [ -e "$T/m$1.up" ] || exit 1
  PATH=$T/bin:$PWD/build:$PATH exec nsenter "--net=$ns/net" "--mount=$ns/mnt" "${@:2}"
}

on() {
  (become "$@")
}

# none_left TEST...: kills what these tests of find select, and succeeds if that was nothing. The holders of the namespaces
# stay, so that the numbers of these are not given to another test.
none_left() {
  local left
  left=$(find /proc/[0-9]*/ns/net "$@" | cut -d/ -f3 | grep -vxF -f <(printf '%s\n' "${SPACES[@]}")) || return 0
  xargs kill -KILL <<<"$left"
  return 1
}

# Whatever is in one of their network namespaces was started there by the test. quorum-api outlives quorumd, and a killed
# runner may be replaced before its spare is killed.
machines_close() {
  local n inside=(-false)
  for n in "${!SPACES[@]}"; do
    if [ -e "$T/m$n.up" ]; then inside+=(-o -lname "net:?$(stat -Lc %i "$(space "$n")")?"); fi
  done
  tgt_wait 30 none_left "${inside[@]}"
  space_close 2>/dev/null || true
}
