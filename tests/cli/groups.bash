# SPDX-License-Identifier: Apache-2.0
# Groups on clusters of views.bash, for tests of the orders about them.

# $T/agent, which runs in files. fails.GROUP.NODE: it does not start there; says.GROUP.RESOURCE.NODE: its checks fail, and
# say why; hangs.GROUP.RESOURCE: they take ten seconds
groups_agent() {
  T=$BATS_TEST_TMPDIR
  cat >"$T/agent" <<'SH'
#!/bin/sh
d=$(dirname "$0")
runs=$d/runs.$QUORUMD_GROUP.$QUORUMD_RESOURCE.$QUORUMD_NODE
case $1 in
start)
  echo "it is $QUORUMD_RESOURCE that starts"
  [ ! -e "$d/fails.$QUORUMD_GROUP.$QUORUMD_NODE" ] && touch "$runs"
  ;;
stop) rm -f "$runs" ;;
monitor)
  [ -e "$runs" ] || exit 7
  [ ! -e "$d/hangs.$QUORUMD_GROUP.$QUORUMD_RESOURCE" ] || sleep 10
  [ ! -e "$d/says.$QUORUMD_GROUP.$QUORUMD_RESOURCE.$QUORUMD_NODE" ] || { echo 'no space left' && exit 2; }
  ;;
esac
SH
  chmod 755 "$T/agent"
}

# Start these nodes, and give them the groups of $T/groups.
groups_start() {
  local n
  views_start "$@"
  for n in "$@"; do tgt_wait 30 sees "$n" $#; done
  ctl 1 config show >"$T/body"
  cat "$T/groups" >>"$T/body"
  ctl 1 config apply "$T/body" --yes
}

# is NODE GROUP STATE: as that node shows it. After an order, only the node that was asked is sure to show the result at once.
is() {
  local found
  found=$(ctl "$1" group list --json | gojq -r --arg g "$2" \
    '.[] | select(.name == $g) | .state + if .node then " on " + .node else "" end')
  [ "$found" = "$3" ] || { echo "node $1 shows $2 as \"$found\"" >&2 && false; }
}

# where it really runs
runs() {
  # shellcheck disable=SC2012 # names of our own
  ls "$T" | sed -n "s/^runs\.$1\.//p" | xargs
}

# posted NODE FILE: that text goes to the API as the next configuration, without quorumctl. Prints the answer, then the status.
# A change of the votes may come between the reading and the posting, so a stale change is made again.
posted() {
  local api=(curl -s --unix-socket "$T/n$1/run/api.sock" http://localhost/v1/config) answer
  post_once() {
    # shellcheck disable=SC2016 # gojq's own variable
    answer=$("${api[@]}" | gojq --rawfile text "$1" '{from: .configuration, text: $text}' | "${api[@]}" -d @- -w ' %{http_code}') &&
      [[ $answer != *'"reply":"stale"'* ]]
  }
  tgt_wait 30 post_once "$2" && echo "$answer"
}
