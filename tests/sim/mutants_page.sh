#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Bring the table of docs/MUTANTS.md up to date: a change of the core changes what a seed means. A seed that still finds its
# rule out stays, for the others and for new rules the lowest one is hunted. Rows that name another program or a range stay as they are.
# usage: tests/sim/mutants_page.sh [LIMIT]   seeds tried per rule (100000), build/sim-mutants must be built
set -eu
limit=${1-100000} page=docs/MUTANTS.md sim=build/sim-mutants missed=0
out=$(mktemp)
trap 'rm -f "$out"' EXIT

sed '/^|---/q' $page >"$out"
while read -r name _; do
  row=$(grep -F "| $name |" $page || true)
  how=$(cut -d'|' -f4 <<<"$row" | tr -d '`' | xargs)
  case $how in
  *--seeds*) printf '%s\n' "$row" && continue ;;
  "$sim "*) command=${how% --seed *} seed=${how##* } ;;
  *build/*) printf '%s\n' "$row" && continue ;;
  *) command="$sim --mutant $name" seed=${how:-1} ;;
  esac
  found=$($command --hunt --seeds "$seed..$seed" --limit "$seed") || found=
  [[ $found != *$'\t'I6* || $row == *'| I6'* ]] || found= # it broke safety, and now is only late
  if [ -z "$found" ] && ! found=$($command --hunt --limit "$limit"); then
    echo "$name is not found out by $limit seeds" >&2
    missed=1
    printf '%s\n' "$row"
    continue
  fi
  IFS=$'\t' read -r _ clause seed text failure <<<"$found"
  [ "$command" = "$sim --mutant $name" ] || seed="\`$command --seed $seed\`"
  failure=${failure//qd_mutant_off != (uint32_t)QD_RULE_/rule }
  echo "| $name | $clause | $seed | $text | ${failure//|/\\|} |"
done < <($sim --list-mutants) >>"$out"
cat "$out" >$page
exit $missed
