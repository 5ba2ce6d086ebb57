#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The simulator's part of make check; last line as in the other stages.
# tests/run_sim.sh seeds N     N schedules before one disk, every safety rule on
#                  cluster N   N schedules of whole clusters, every safety rule on
#                  share N     the same, with the witness on a share wherever there is one
#                  groups N    the same, with groups that depend on each other
#                  orders N    the same, and operators restart resources in place
#                  farm N      the same, with a farm beside other groups
#                  after-farm N  the same, and they run after it
#                  death N     N calm clusters with groups, in which one node dies
#                  shutdown N  the same in every model, and it is shut down in order
#                  restart N   the same, and only its quorumd is restarted
#                  sick N      the same, and its system disk fails or hangs
#                  permits N   N schedules of two voters and a tiebreaker, with faults in bursts
#                  odd N       N schedules before a disk that does not count key changes, or keeps the reservation under
#                              its first key
#                  odd-permits N  the same target, with two voters and faults in bursts
#                  excuses N   N schedules with every option of groups: each excuse names a row of the manual, and
#                              fewer than a tenth of all stops need one
#                  digest N    N schedules before one disk, and a tenth of N of whole clusters, end in the same digests
#                              built by gcc, by clang and with rules that can be switched off, and when run again; the
#                              clusters also with --every-step
#                  mutants     every rule switched off in turn is found out: by its seed in
#                              tests/data/mutants.tsv, which passes with the rule on, or by the
#                              command that stands there instead, which passes without QD_MUTANT=NAME, or
#                              --mutant NAME; a rule without a row by one of the first HUNT (5000) seeds; and a seed
#                              is shrunk
#                  shrink      that alone
set -u
mode=$1
count=${2-}
table=tests/data/mutants.tsv
passed=0 failed=0 skipped=0

digest()
{
  local run sim
  for run in plain-1 plain-2 clang-1 mutants-1; do
    sim=build/"${run%-*}"/sim
    $sim --seeds 1.."$count" --digest >"$out/$run" 2>&1 || fail "$run: $(tail -n 2 "$out/$run")"
    $sim --mode cluster --seeds 1..$(((count + 9) / 10)) --digest >>"$out/$run" 2>&1 ||
      fail "$run, cluster: $(tail -n 2 "$out/$run")"
  done
  build/plain/sim --mode cluster --seeds 1..$(((count + 9) / 10)) --digest --every-step >"$out/every" 2>&1 ||
    fail "every step, cluster: $(tail -n 2 "$out/every")"
  if cmp -s <(tail -n "$(wc -l <"$out/every")" "$out/plain-1") "$out/every"; then passed=$((passed + 1)); else
    fail "a step that was left out would have done something: $(diff "$out/plain-1" "$out/every" | tail -n 6)"; fi
  for run in '' --every-step; do
    build/plain/sim --mode cluster --groups --relations --seeds 1..$(((count + 9) / 10)) --digest $run >"$out/groups$run" 2>&1 ||
      fail "groups $run: $(tail -n 2 "$out/groups$run")"
  done
  if cmp -s "$out/groups" "$out/groups--every-step"; then passed=$((passed + 1)); else
    fail "a tick of the groups that was left out would have done something: $(diff "$out"/groups* | head -n 6)"; fi
  for run in plain-2 clang-1 mutants-1; do
    if cmp -s "$out/plain-1" "$out/$run"; then passed=$((passed + 1)); else
      fail "plain-1 and $run differ: $(diff "$out/plain-1" "$out/$run" | head -n 6)"; fi
  done
}

# passes COMMAND: many rules are found out by one command, which is run only once with all rules on
declare -A status_of=()
passes()
{
  if [ -z "${status_of[$1]-}" ]; then
    eval "$1" >"$out/without" 2>&1
    status_of[$1]=$?
  fi
  [ "${status_of[$1]}" = 0 ]
}

excuses()
{
  local row share page=docs/explanation/failure-modes.md
  build/mutants/sim --mode cluster --groups --relations --farm --restart-orders --nodes 3 --seeds 1.."$count" >"$out/run" ||
    fail "$(cat "$out/run")"
  while read -r row; do
    if grep -qF "| $row" $page; then passed=$((passed + 1)); else fail "$page has no row \"$row\""; fi
  done < <(sed -nE 's/^excused +[0-9]+  [a-z]+: //p' "$out/run")
  share=$(sed -nE 's/.* stops are excused: ([0-9]+)\..*/\1/p' "$out/run")
  if [ "${share:-100}" -lt 10 ]; then passed=$((passed + 1)); else fail "too many stops are excused: $(cat "$out/run")"; fi
}

# by_command NAME COMMAND: another program than the simulator finds it out
by_command()
{
  local name=$1 with=$2 without rc
  without=${with/QD_MUTANT=$name /}
  without=${without/ --mutant $name/}
  UNIT_FAIL_FAST=1 eval "$with" >"$out/with" 2>&1
  rc=$?
  # 2: there is no such rule; 126 and 127: no such program
  if [ $rc != 1 ] && [ $rc -lt 128 ]; then
    fail "$name is not found out by: $with (status $rc: $(tail -n 1 "$out/with"))"
  elif [ "$with" = "$without" ] || ! passes "$without"; then
    fail "$name: with the rule on this fails, too: $without"
  else
    echo "ok $name: $with"
    passed=$((passed + 1))
  fi
}

# found_by NAME: its seed or command; nothing if it has no row
found_by()
{
  awk -F '\t' -v name="$1" '$1 == name { print $3 }' $table
}

# Before one disk and in a cluster: the command that is printed fails by the same invariant with less in it, and passes
# with the rule on.
shrink()
{
  local sim=build/mutants/sim name seed command rule
  for name in PREEMPT_AGE WAIT_FOR_DEAD; do
    seed=$(found_by $name)
    $sim --mutant $name --seed "$seed" --shrink >"$out/shrink" 2>&1
    rule=$(sed -nE "1s/^seed $seed: ([^:]*):.*/\1/p" "$out/shrink")
    command=$(sed -n 's/^shrunk: //p' "$out/shrink")
    $command >"$out/with" 2>&1
    if ! grep -q "^seed $seed: ${rule:-none}:" "$out/with"; then
      fail "$name: its seed $seed shrinks to what does not fail by $rule: $command"
    elif [[ $command != "build/sim-mutants --mutant $name --seed $seed "*" --no-fault "* ]]; then
      fail "$name: nothing is left out of its seed $seed: $command"
    elif ! ${command/--mutant $name /} >"$out/without" 2>&1; then
      fail "$name: its seed $seed, shrunk, fails with the rule on, too: $command"
    else
      echo "ok shrink: $command"
      passed=$((passed + 1))
    fi
  done
}

mutants()
{
  local sim=build/mutants/sim name seed
  if [ ! -x $sim ]; then fail "$sim is not built"; return; fi
  while read -r name _; do
    seed=$(found_by "$name")
    if [[ $seed == *build/* ]]; then
      by_command "$name" "$seed"
    elif [ -z "$seed" ]; then
      if $sim --hunt --mutant "$name" --limit "${HUNT:-5000}" >"$out/hunt"; then
        echo "ok $name: $(cut -f3 "$out/hunt")"
        passed=$((passed + 1))
      else
        fail "$name is not found out by ${HUNT:-5000} seeds and $table names none"
      fi
    elif $sim --seed "$seed" --mutant "$name" >"$out/with" 2>&1; then
      fail "$name is not found out by its seed $seed"
    elif ! passes "$sim --seed $seed"; then
      fail "$name: its seed $seed fails with the rule on too"
    else
      echo "ok $name: $seed"
      passed=$((passed + 1))
    fi
  done < <($sim --list-mutants)
  shrink
}

fail()
{
  echo "FAIL $1"
  failed=$((failed + 1))
}

case $mode in
seeds) exec build/mutants/sim --seeds 1.."$count" --keep-going --coverage ;;
cluster) exec build/mutants/sim --mode cluster --seeds 1.."$count" --keep-going --coverage ;;
share) exec build/mutants/sim --mode cluster --share --seeds 1.."$count" --keep-going --coverage ;;
after-farm) exec build/mutants/sim --mode cluster --groups --after-farm --seeds 1.."$count" --keep-going ;;
farm) exec build/mutants/sim --mode cluster --groups --farm --seeds 1.."$count" --keep-going ;;
groups) exec build/mutants/sim --mode cluster --groups --relations --seeds 1.."$count" --keep-going --coverage ;;
orders) exec build/mutants/sim --mode cluster --groups --relations --restart-orders --nodes 2 --seeds 1.."$count" --keep-going ;;
death) exec build/mutants/sim --one-death --seeds 1.."$count" --keep-going ;;
shutdown) exec build/mutants/sim --one-shutdown --seeds 1.."$count" --keep-going ;;
restart) exec build/mutants/sim --one-restart --seeds 1.."$count" --keep-going ;;
lost) exec build/mutants/sim --lost-disks --seeds 1.."$count" --keep-going ;;
cable) exec build/mutants/sim --bad-cable --seeds 1.."$count" --keep-going ;;
sick) exec build/mutants/sim --sick-disk --seeds 1.."$count" --keep-going ;;
kernel) exec build/mutants/sim --kernel-paths --seeds 1.."$count" --keep-going ;;
kernel-cluster) exec build/mutants/sim --mode cluster --kernel-paths --seeds 1.."$count" --keep-going ;;
permits) exec build/mutants/sim --permits --seeds 1.."$count" --keep-going ;;
odd) exec build/mutants/sim --odd-target --seeds 1.."$count" --keep-going ;;
odd-permits) exec build/mutants/sim --odd-target --permits --seeds 1.."$count" --keep-going ;;
mutants | shrink | digest | excuses) ;;
*) echo "usage: tests/run_sim.sh seeds|cluster|share|groups|orders|farm|after-farm|death|shutdown|restart|lost|sick|cable|permits|kernel|kernel-cluster|odd|odd-permits|excuses|digest|mutants|shrink [N]" >&2; exit 64 ;;
esac
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
$mode
echo "sim-$mode: $passed passed, $failed failed, $skipped skipped"
[ $failed = 0 ]
