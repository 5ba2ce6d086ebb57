#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# The scripts that run tests: a test that crashed, is missing or did not run is no pass.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  T=$BATS_TEST_TMPDIR
}

program() {
  printf '#!/bin/sh\n%s\n' "$1" >"$T/program"
  chmod +x "$T/program"
}

@test "a test program passes only with a test, a sum and the exit status 0" {
  program 'echo 2 passed, 0 failed, 0 skipped'
  run -0 tests/run_programs.sh unit "$T/program"
  for text in : 'echo 0 passed, 0 failed, 0 skipped' 'echo 2 passed, 0 failed, 0 skipped; kill -KILL $$'; do
    program "$text"
    run -1 tests/run_programs.sh unit "$T/program"
  done
  run -1 tests/run_programs.sh unit
}

@test "a file of bats that is empty or missing is a failure" {
  bats_of() { env -i PATH="${PATH#"$BATS_LIBEXEC:"}" tests/run_bats.sh "$@"; }
  printf '%s "holds" {\n  true\n}\n' @test >"$T/good.bats"
  : >"$T/empty.bats"
  run -0 bats_of "$T/good.bats"
  run -1 bats_of "$T/good.bats" "$T/empty.bats"
  run -1 bats_of "$T/good.bats" "$T/missing.bats"
}

@test "each of the fuzzers that run side by side is counted" {
  JOBS=2 run -1 env -C "$T" "$PWD/tests/run_fuzz.sh" 1 true false true false true
  [ "${lines[-1]}" = 'fuzz: 3 passed, 2 failed, 0 skipped' ]
}

@test "a run of the model that ends without its sum is a failure" {
  program '[ "$1" = --table ] || exit 1; cat tests/data/conformance.md'
  CONFORM=$T/program run -1 tests/conform/run model
  [ "${lines[-1]}" = '1 passed, 4 failed, 0 skipped' ]
}

@test "words that choose no case of the clusters are a failure" {
  run -1 tests/cluster/run 'no case has these words'
  [ "$output" = 'cluster: 0 passed, 0 failed, 0 skipped' ]
}

@test "every target that installs packages has its rule" {
  mapfile -t targets < <(grep -oE '\bdeps-[a-z0-9]+' Makefile | sort -u)
  [ "${#targets[@]}" -gt 10 ]
  run -0 env -u MAKEFLAGS -u MAKELEVEL make -n "${targets[@]}"
  [ "$output" = "$(printf 'tools/deps.sh %s\n' "${targets[@]#deps-}")" ]
}
