# SPDX-License-Identifier: Apache-2.0
# Plans against what really happens, on clusters of views.bash and groups.bash.

# plan_agent: $T/agent also notes each start in $T/starts, and fails on a node with a file broken.GROUP.NODE
plan_agent() {
  groups_agent
  # shellcheck disable=SC2016 # the agent's own variables
  sed -i -e '/^start)/a\  echo "$QUORUMD_GROUP" >>"$d/starts"' \
    -e '/^monitor)/a\  [ ! -e "$d/broken.$QUORUMD_GROUP.$QUORUMD_NODE" ] || exit 1' "$T/agent"
}

# plan_groups: lines "NAME KEY: VALUE, ..." from standard input become $T/groups
plan_groups() {
  local name keys
  echo groups: >"$T/groups"
  while read -r name keys; do
    echo "  $name: {script: $T/agent, parameters: {of: $name}, restart_threshold: 0${keys:+, $keys}}"
  done >>"$T/groups"
}

# at_rest NODE: nothing is under way as that node sees it
at_rest() {
  ctl "$1" plan --json --node-dies "$1" | gojq -e '.plans[0].doubts | all(startswith("Without the quorum"))'
}

# plan NODE OPTION...: of a cluster at rest. As text in $PLAN, as JSON in $T/plan; its exit status in $PLANNED.
plan() {
  local n=$1
  shift
  tgt_wait 30 at_rest "$n"
  PLANNED=0
  PLAN=$(ctl "$n" plan "$@") || PLANNED=$?
  ctl "$n" plan "$@" --json >"$T/plan" || true
  echo "$PLAN, exit status $PLANNED"
  : >"$T/starts"
}

# planned JQ-EXPRESSION: of the first plan
planned() {
  gojq -r ".plans[0] | $1" "$T/plan" | xargs
}

# Each group is on one of the nodes that the plan names, by the agent's files, and was started anew or not as the plan says.
is_as_planned() {
  local runs=("$T"/runs.*)
  gojq -e --rawfile starts "$T/starts" --arg runs "${runs[*]##*/}" '
    ($runs | split(" ") | map(split("."))) as $runs | ($starts | split("\n")) as $starts
    | .plans[0].groups | all(.name as $name
      | ($runs | map(select(.[1] == $name) | .[3]) | unique) as $nodes
      | ($nodes | length) <= 1 and (.possible | any(. == $nodes[0]))
        and (.change == "unknown" or (.change | IN("stays", "offline", "stops")) != ($starts | any(. == $name))))' "$T/plan"
}

# kept NODE: the plan has come true, and the cluster rests there
kept() {
  tgt_wait 30 is_as_planned || { ls "$T"; cat "$T/starts"; false; }
  if [ "$(planned .quorum.holds)" = false ]; then
    tgt_wait 30 field_is "$1" .quorum.quorate false
  else
    tgt_wait 30 at_rest "$1"
  fi
  is_as_planned >/dev/null
}

# plan_conf SED-SCRIPT: after views_conf, another configuration for all its nodes
plan_conf() {
  local dir
  for dir in "$T"/n?; do
    sed -i "$1" "$dir/conf.yaml"
    rm -r "$dir"/state/*
    "$CTL" cluster create "$dir/conf.yaml" >"$dir/created"
  done
}
