#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The explorer's part of make check-all; last line as in the other stages.
#   tests/run_explore.sh          short searches with every rule on, and the rules whose loss is found at once
#   MOST=n tests/run_explore.sh   without the searches of more states than that
#   FULL=1 tests/run_explore.sh   every search and every mutant (an hour, 6 GB)
# Both are read from tests/data; rows of the set `full` run with FULL=1 only.
set -u
explore=${EXPLORE:-build/explore/explore}
searches=tests/data/explore-searches.tsv mutants=tests/data/explore-mutants.tsv
passed=0 failed=0

fail()
{
  printf 'FAIL %s\n' "$1"
  failed=$((failed + 1))
}

# search OPTIONS...: no violation, and the number of states that the table has
search()
{
  local said=$1 found
  shift
  [ "$said" -le "${MOST-$said}" ] || return 0
  found=$($explore --quiet "$@" 2>&1)
  if [[ $found != *': no violation, '* ]]; then
    fail "$* $found"
    return
  fi
  printf 'ok %s\n' "$found"
  passed=$((passed + 1))
  found=${found#*: no violation, }
  if [ "${found%% *}" != "$said" ]; then
    printf '   %s says %s states: write down the new number\n' "$searches" "$said"
  fi
}

# mutant RULE STEPS OPTIONS...: without the rule there is a violation, after so many steps
mutant()
{
  local rule=$1 steps=$2 found
  shift 2
  found=$($explore --quiet --mutant "$rule" "$@" 2>&1)
  if [[ $found =~ VIOLATION\ after\ ([0-9]+)\ steps:\ ([^$'\n']*) ]]; then
    printf 'ok without %s, %s steps: %s\n' "$rule" "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
    passed=$((passed + 1))
    if [ "${BASH_REMATCH[1]}" != "$steps" ]; then
      printf '   %s says %s steps: write down the new number\n' "$mutants" "$steps"
    fi
  else
    fail "without $rule nothing is found: $found"
  fi
}

if [ ! -x "$explore" ]; then
  echo "tests/run_explore.sh: $explore is not built: make $explore" >&2
  exit 1
fi

# rows FILE: those that this run takes, without their first column
rows()
{
  awk -F '\t' -v full="${FULL-}" '$1 == "short" || ($1 == "full" && full != "")' "$1" | cut -f 2-
}

while IFS=$'\t' read -r options states _; do
  read -ra words <<<"$options"
  search "$states" "${words[@]}"
done < <(rows $searches)

while IFS=$'\t' read -r rule options steps _; do
  read -ra words <<<"$options"
  mutant "$rule" "$steps" "${words[@]}"
done < <(rows $mutants)

[ $((passed + failed)) -gt 0 ] || fail "$searches and $mutants name no search"
echo "explore: $passed passed, $failed failed, 0 skipped"
[ $failed = 0 ]
