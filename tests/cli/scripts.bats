#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# The scripts that the configuration carries, on three nodes: who runs which text, and when.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  T=$BATS_TEST_TMPDIR
}

teardown() {
  rm -f "$T"/runs.* # or what cannot be stopped is waited for
  cluster_stop
}

# Version $1 of a script, which notes its starts and stops in $T/calls.GROUP.
version() {
  cat <<SH
#!/bin/sh
password=c4nary-of-$1
runs=$T/runs.\$QUORUMD_GROUP.\$QUORUMD_NODE
case \$1 in start | stop) echo "\$1 $1 \$QUORUMD_NODE" >>$T/calls.\$QUORUMD_GROUP ;; esac
case \$1 in
start) touch \$runs ;;
stop) [ $1 = broken ] || rm -f \$runs ;;
monitor) [ -e \$runs ] || exit 7 ;;
esac
SH
}

# called GROUP CALL...: these were the last ones
called() {
  local group=$1
  shift
  [ "$(tail -n $# "$T/calls.$group" 2>/dev/null)" = "$(printf '%s\n' "$@")" ]
}

@test "a changed script reaches every node, also one that was down, and a copy that is changed by hand is not run" {
  views_conf node_majority alpha beta gamma
  {
    cat <<YAML
groups:
  web: {script: web.sh, preferred_owners: alpha, stop_timeout: 1s}
  twin: {script: web.sh, owners: beta, stop_timeout: 1s}
  agent: {type: "ocf:scripts:other", owners: alpha}
  daemon: {command: idle $T/idle, owners: alpha}
scripts:
  idle: "#!/bin/sh\necho \$0 >\$1\nexec sleep 600\n"
YAML
    for name in web.sh other; do echo "  $name: |"; version one | sed 's/^/    /'; done
  } >"$T/groups"
  groups_start 1 2 3
  for group in web agent daemon; do tgt_wait 30 is 1 $group 'online on alpha'; done
  tgt_wait 30 is 1 twin 'online on beta'
  [[ $(<"$T/idle") == "$T"/n1/state/scripts/*/idle ]]

  # with one node away; what does not use it runs on
  node_stop 3
  tgt_wait 30 sees 1 2
  sed -i '/web.sh: |/,/^  other:/s/ one / two /' "$T/body"
  run -1 ctl 2 config diff "$T/body"
  [[ $output == "  scripts.web.sh: sha256 "*" -> sha256 "*"these resources restart, with those that need them: web/web, twin/twin" ]]
  run -0 ctl 2 config apply "$T/body" --yes
  tgt_wait 30 called web 'start one alpha' 'stop one alpha' 'start two alpha'
  tgt_wait 30 called twin 'stop one beta' 'start two beta'
  node_start 3
  tgt_wait 30 sees 3 3
  tgt_wait 30 is 3 web 'online on alpha'
  run -0 ctl 1 group move web gamma
  called web 'stop two alpha' 'start two gamma'

  # by hand
  sum=$(ctl 3 script show web.sh | sha256sum | cut -d' ' -f1)
  [ "$(ctl 3 script list --json | gojq -c '.[1] | [.name, .sha256, .used_by]')" = "[\"web.sh\",\"$sum\",[\"web/web\",\"twin/twin\"]]" ]
  copy=$T/n1/state/scripts/$sum/web.sh
  sed -i 's/ two / hand /' "$copy"
  run ctl 1 validate config --config "$T/n1/conf.yaml"
  [[ $output == *"$copy was changed on this node"* ]]
  run -0 ctl 1 group move web alpha
  called web 'stop two gamma' 'start two alpha'
  grep -q "web/web: script web.sh was changed on this node.*$copy.changed~" "$T/n1/log"
  run ctl 1 validate config --config "$T/n1/conf.yaml"
  [[ $output == *"put aside as $copy.changed~"* ]]

  # all or nothing
  version broken >"$T/web.sh"
  echo true >"$T/other"
  run -78 ctl 3 script push "$T/web.sh" "$T/other" --yes
  [[ $output == *"$T/other: expected a first line like #!/bin/sh"* ]]
  run -77 ctl 3 script remove other --yes
  run -66 ctl 3 script show none
  [ "$(ctl 1 script show web.sh | sha256sum)" = "$sum  -" ]

  # one that cannot stop is mended by the next, which a rollback brings, when a person says so
  good=$(ctl 1 config history --json | gojq '.[-1].configuration.version')
  run -0 ctl 3 script push "$T/web.sh" --yes
  ctl 2 script show web.sh | cmp - "$T/web.sh"
  tgt_wait 30 called web 'start broken alpha'
  tgt_wait 30 is 1 web 'online on alpha'
  run -0 ctl 1 maintenance on alpha
  version three >"$T/web.sh"
  run ! ctl 1 script push "$T/web.sh" --yes
  [[ $output == *"web is in maintenance on alpha"* ]]
  run -0 ctl 1 maintenance off alpha
  # A leader whose stop is stuck hands over, and the next one names no node for that group.
  field_is 1 .view.leader.id 3 || tgt_wait 30 ctl 1 handover gamma
  for n in 1 2 3; do tgt_wait 30 is $n web 'online on alpha'; done
  run -0 ctl 1 config rollback "$good" --yes
  tgt_wait 30 is 1 web 'stuck on alpha'
  run ! called web 'stop two alpha' 'start two alpha'
  for group in web twin; do ctl 1 resource reset $group/$group; done
  tgt_wait 30 called web 'stop two alpha' 'start two alpha'
  [ "$(<"$T/calls.agent")" = 'start one alpha' ]

  run -0 ctl 1 snapshot "$T/snapshot" --config "$T/n1/conf.yaml"
  grep -q '"scripts.web.sh: (hidden)"' "$T/snapshot"
  run -1 grep c4nary "$T/snapshot"
}

@test "a copy that cannot be written says why, proves no stop, and is made as soon as it can be" {
  views_conf node_majority alpha
  { printf 'groups:\n  web: {script: web.sh, stop_timeout: 200ms}\nscripts:\n  web.sh: |\n'; version one | sed 's/^/    /'; } >"$T/groups"
  groups_start 1
  tgt_wait 30 is 1 web 'online on alpha'
  mkdir "$T/n1/state/scripts/new~" # in the way of root, too
  rm "$T"/n1/state/scripts/*/web.sh
  run ! ctl 1 group stop web
  says_why() { [[ $(ctl 1 group show web) == *stuck*"script web.sh cannot be written to "* ]]; }
  tgt_wait 30 says_why
  [ "$(runs web)" = alpha ]
  rmdir "$T/n1/state/scripts/new~"
  tgt_wait 30 is 1 web offline
  # A stuck stop begins anew after each stop_timeout, also one that was about to succeed.
  [[ $(xargs <"$T/calls.web") =~ ^'start one alpha'(' stop one alpha')+$ ]]
}
