#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The stages of the tests, one line each, the sum last.
# usage: tests/run_all.sh PART... | STAGE...     whole parts, or the stages named
#        tests/run_all.sh -l [PART]              their names
# The parts: `check` tests every behaviour once. `rest` is the mutants, the explorer, the slow linters, the packages, the upgrade
# from earlier releases and the console. `soak` is other compilers, sanitizers, long searches and guests: see tests/soak.sh.
# Outputs are build/check/STAGE.log. Builds come first. Then what mostly waits for real daemons runs two at a time, and after
# it what measures time, one at a time; what is independent of time (the pool) gets the processors that they leave.
set -u
cd "$(dirname "$0")/.." || exit 1
# Stages start makes of their own; they shall not ask this one's caller for job slots.
unset MAKEFLAGS MFLAGS MAKELEVEL GNUMAKEFLAGS
# The compiler that the caller's make uses. The other tools are those of packages.txt, not a version manager's wrappers, which take
# ten times as long to start.
CC=${CC:-$(command -v gcc || echo gcc)}
export CC CI=1 PATH=/usr/sbin:/usr/bin:$PATH
dir=build/check
limit=${STAGE_LIMIT:-1500}
seeds=${SEEDS:-5000}
names=() parts=() kinds=() commands=()

# stage NAME build|pool|waits|alone COMMAND, of the part that $part says
stage()
{
  names+=("$1") parts+=("$part") kinds+=("$2") commands+=("$3")
}

valgrind='valgrind -q --error-exitcode=99 --leak-check=full --errors-for-leak-kinds=definite,indirect'
valgrind+=' --show-leak-kinds=definite,indirect --track-fds=no --child-silent-after-fork=yes'

part=check
stage build-gcc build 'make -k programs tests-gcc'
# One simulator, of the build that can switch rules off; sim-digest proves that the others do the same.
stage build-sim build 'make -k build/sim-mutants'
stage lint pool 'JOBS=1 tests/lint/run.sh layers file_calls format man tidy size spdx paths docs openapi'
stage sim pool "tests/run_sim.sh seeds $seeds"
stage sim-cluster pool "tests/run_sim.sh cluster $((seeds / 33))"
stage sim-kernel pool "tests/run_sim.sh kernel $((seeds / 2))"
stage sim-kernel-net pool "tests/run_sim.sh kernel-cluster $((seeds / 100))"
stage sim-share pool "tests/run_sim.sh share $((seeds / 100))"
stage sim-after-farm pool "tests/run_sim.sh after-farm $(((seeds + 999) / 1000))"
stage sim-farm pool "tests/run_sim.sh farm $(((seeds + 999) / 1000))"
stage sim-excuses pool "tests/run_sim.sh excuses $((seeds / 250))"
stage sim-orders pool "tests/run_sim.sh orders $((seeds / 250))"
stage sim-death pool "tests/run_sim.sh death $((seeds / 10))"
stage sim-shutdown pool "tests/run_sim.sh shutdown $((seeds / 20))"
stage sim-restart pool "tests/run_sim.sh restart $((seeds / 10))"
stage sim-lost-disks pool "tests/run_sim.sh lost $((seeds / 20))"
stage sim-sick-disk pool "tests/run_sim.sh sick $((seeds / 20))"
stage sim-bad-cable pool "tests/run_sim.sh cable $((seeds / 100))"
stage sim-permits pool "tests/run_sim.sh permits $((seeds / 50))"
stage sim-odd pool "tests/run_sim.sh odd $((seeds / 5))"
stage sim-odd-permits pool "tests/run_sim.sh odd-permits $((seeds / 20))"
stage sim-groups pool "tests/run_sim.sh groups $((seeds / 100))"
stage conform-model pool 'CONFORM=build/gcc/conform tests/conform/run model'
stage cluster waits 'make -s cluster'
stage cli waits 'JOBS=4 make -s cli'
stage drv waits 'JOBS=4 make -s drv-gcc'
stage unit waits 'JOBS=2 make -s unit-gcc'
stage matrix waits 'make -s matrix'
stage conform-tgt waits 'CONFORM=build/gcc/conform tests/conform/run tgt'

part=rest
# shellcheck disable=SC2016 # the stage's own shell expands it
stage build-mutants build 'make -k build/sim-mutants build/explore/explore $(grep -oE "build/mutants/tests/unit/[a-z_]+" tests/data/mutants.tsv | sort -u)'
stage packages build 'make -s deb && tests/packages.sh'
stage sim-mutants pool 'tests/run_sim.sh mutants'
stage explore pool 'MOST=250000 make -s explore'
stage clang-tidy pool "JOBS=${TIDY_JOBS:-1} tests/lint/run.sh clang_tidy"
stage lint-slow pool 'JOBS=1 tests/lint/run.sh cppcheck shell python web install headers pure'
stage upgrade waits 'make -s upgrade'
stage console alone 'make -s console'

part=soak
stage unit-asan alone 'UNIT_QUICK=1 RANDOM_RUNS=100 make -s unit-asan'
stage drv-asan alone 'JOBS=3 make -s drv-asan'
stage sim-digest alone "make -s deps-rest && make -s programs-clang build/plain/sim build/sim-mutants && tests/run_sim.sh digest $((seeds / 10))"
stage arm64 alone 'make -k arm64'
stage unit-valgrind alone "UNIT_QUICK=1 RANDOM_RUNS=20 JOBS=2 WRAP='$valgrind' make -s deps-test deps-rest unit-plain"
# Under valgrind an owner can't keep its short times: t_pair and t_quorumd are left to the other two variants. Valgrind
# would not see the daemons that the latter starts.
stage drv-valgrind alone "WITHOUT='t_pair t_quorumd' WRAP='$valgrind' make -s deps-rest drv-plain"
stage fuzz alone 'JOBS=2 make -s fuzz'
stage explore-deep alone 'make -s explore'
stage model alone 'make -s model'
stage matrix-pairs alone 'make -s matrix CELLS=pairs'
stage sim-large alone 'make -s build/sim && build/sim --mode cluster --nodes 8 --group-count 200 --seeds 1..2'
for kind in disk cluster groups; do stage sim-kept-$kind alone "tests/sim/kept.sh $kind"; done
for file in vm-test/cases/*.sh; do
  name=$(basename "$file" .sh)
  [ "$name" = life ] || stage "guests-$name" alone "$(grep -qF 'Needs `make deb`' "$file" && echo 'make -s deb && ')make -s vm-test CASE=$name"
done
# Guests have the Debian of the machine that runs them.
for suite in bookworm trixie; do
  for layout in plain multipath; do
    stage guests-life-$suite-$layout alone \
      "BARE_KEEP=build/vm tools/bare.sh $suite 'make -s deb && LAYOUT=$layout make -s vm-test CASE=life'"
  done
done

if [ "${1-}" = -l ]; then
  if [[ " ${parts[*]} " != *" ${2-check} "* ]]; then
    echo "tests/run_all.sh: no part $2; the parts are check, rest and soak" >&2
    exit 64
  fi
  for index in "${!names[@]}"; do
    if [ "${2-${parts[$index]}}" = "${parts[$index]}" ]; then echo "${names[$index]}"; fi
  done
  exit 0
fi
if [ $# = 0 ]; then set -- check; fi
for name; do
  if [[ " ${parts[*]} ${names[*]} " != *" $name "* ]]; then
    echo "tests/run_all.sh: no stage $name; tests/run_all.sh -l lists them" >&2
    exit 64
  fi
done

# Whether stage INDEX is one of the names, or of a part among them.
wanted()
{
  local name index=$1
  for name in "${@:2}"; do
    if [ "$name" = "${names[$index]}" ] || [ "$name" = "${parts[$index]}" ]; then return 0; fi
  done
  return 1
}

passed=0 failed=0 skipped=0 failures=()

# The pool gets next to nothing for as long as the others use all processors that are free.
limit_of() { if [ "${kinds[$1]}" = pool ]; then echo $((2 * limit)); else echo "$limit"; fi; }

# Run stage INDEX; the report is made by `reap`, in the parent.
run()
{
  local name=${names[$1]} TIMEFORMAT='%R %U %S' rc nice=0
  [ "${kinds[$1]}" != pool ] || nice=10
  export TGT_IPC_SOCKET=$sockets/$name # each stage numbers its targets for itself
  { time nice -n $nice setpriv --pdeathsig TERM timeout -k 10 "$(limit_of "$1")" bash -c "${commands[$1]}" \
    >"$dir/$name.log" 2>&1 </dev/null; } 2>"$dir/$name.time"
  rc=$?
  echo "$rc $(tail -n 1 "$dir/$name.time")" >"$dir/$name.new"
  mv "$dir/$name.new" "$dir/$name.rc"
}

# failures_in STAGE LINES: each with so many lines after it. bats prints a test's whole output: its last lines are added.
failures_in()
{
  awk -v most="$2" '
    function flush(  i) { for (i = (n > most ? n - most : 0); i < n; i++) print rest[i]; n = bats = 0 }
    !/^#/ || /^# [^ ]*\.bats$/ { flush() }
    /^ *(FAIL|not ok|tests\/[a-z_\/]+\.c:[0-9]+: )|[0-9]: error:|undefined reference/ { left = most + 1; bats = /^not ok/ }
    left > 0 { print; left--; next }
    bats { rest[n++] = $0 }
    END { flush() }' "$dir/$1.log"
}

# reap INDEX: one line for a stage that ended, and the sums
reap()
{
  local name=${names[$1]} rc real user sys sum p=0 f=0 s=0 word=ok
  read -r rc real user sys <"$dir/$name.rc"
  sum=$(grep -aE '[0-9]+ passed, [0-9]+ failed, [0-9]+ skipped' "$dir/$name.log" | tail -n 1)
  if [[ $sum =~ ([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped ]]; then
    p=${BASH_REMATCH[1]} f=${BASH_REMATCH[2]} s=${BASH_REMATCH[3]}
  elif [ "$rc" = 0 ]; then
    p=1
  fi
  if [ "$f" = 0 ] && { [ "$rc" != 0 ] || [ "$p" = 0 ]; }; then f=1; fi
  if [ "$f" != 0 ]; then word=FAIL; fi
  passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
  printf '%-4s %-15s %6.1f s (%3.0f s of processors)  %d passed, %d failed, %d skipped\n' $word "$name" "$real" \
    "$(awk -v u="$user" -v s="$sys" 'BEGIN { print u + s }')" "$p" "$f" "$s"
  if [ "$rc" = 124 ]; then echo "     longer than $(limit_of "$1") s, ended"; fi
  if [ "$s" != 0 ]; then
    grep -aiE '^ *skip|# skip|left out:' "$dir/$name.log" | sed -E 's/^ *(skip:? *)?/     skip: /' | head -n 5 | grep . ||
      echo "     skip: no reason given, which is a mistake of this stage"
    [ "$s" -le 5 ] || echo "     all of them: $dir/$name.log"
  fi
  if [ "$f" != 0 ]; then
    failures+=("$name")
    { failures_in "$name" 12 | head -n 40
      echo '...'
      tail -n 12 "$dir/$name.log"; } | cut -c1-200 | sed 's/^/     /'
    echo "     all of it: $dir/$name.log"
  fi
}

declare -A running=() # index: process
reap_finished()
{
  local index
  for index in "${!running[@]}"; do
    if [ -e "$dir/${names[$index]}.rc" ]; then
      wait "${running[$index]}"
      unset "running[$index]"
      reap "$index"
    elif ! kill -0 "${running[$index]}" 2>/dev/null && [ ! -e "$dir/${names[$index]}.rc" ]; then
      echo "137 0 0 0" >"$dir/${names[$index]}.rc"
    fi
  done
}

# Whether a stage of this KIND may begin beside those that run.
has_room()
{
  local index build=0 pool=0 waits=0 alone=0
  for index in "${!running[@]}"; do ((++${kinds[$index]})); done
  case $1 in
  build) ((build == 0)) ;;
  pool) ((build == 0 && pool < 2)) ;;
  waits) ((build + alone == 0 && waits < 2)) ;;
  alone) ((build + alone + waits == 0)) ;;
  esac
}

# run_stages NAME...: in the order in which they stand above, each as soon as there is room
run_stages()
{
  local index left=()
  for index in "${!names[@]}"; do
    if wanted "$index" "$@"; then left[index]=1; fi
  done
  while ((${#left[@]} + ${#running[@]} > 0)); do
    for index in "${!left[@]}"; do
      has_room "${kinds[$index]}" || continue
      rm -f "$dir/${names[$index]}.rc"
      run "$index" &
      running[$index]=$!
      unset "left[index]"
    done
    wait -n
    reap_finished
  done
}

mkdir -p $dir
sockets=$(mktemp -d)
# What runs on is ended with this script: below each stage's process is its `timeout`, which learns of that end and passes it on.
trap 'kill "${running[@]}" 2>/dev/null; rm -rf "$sockets"' EXIT
# A part is done before the next one begins: who waits for `check` need not wait for the rest.
for part in check rest soak; do
  if [[ " $* " != *" $part "* ]]; then continue; fi
  begin=$SECONDS
  run_stages $part
  echo "$part took $((SECONDS - begin)) s"
done
if [[ " ${parts[*]} " != *" $1 "* ]]; then run_stages "$@"; fi
for name in "${failures[@]}"; do
  echo "failed: $name"
  failures_in "$name" 2 | head -n 15 | cut -c1-200 | sed 's/^/     /'
done
echo "$passed passed, $failed failed, $skipped skipped"
[ $failed = 0 ]
