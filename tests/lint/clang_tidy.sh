#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# clang-tidy over the programs and the tests that came after 5ee3d4fb, or over the files that are named.
# A file is looked at again when it, a header that it includes or the settings changed.
# The analyzer follows 30000 states a function, a fifth of the time of its own 225000,
# which TIDY_NODES=225000 asks for.
# usage: tests/lint/clang_tidy.sh [FILE]...
. "$(dirname "$0")/lib.sh"
cache=build/lint/clang-tidy
mkdir -p $cache
nodes=${TIDY_NODES:-30000}
analyzer="-Xclang -analyzer-config -Xclang max-nodes=$nodes"
common=$({ cat .clang-tidy tests/.clang-tidy; echo "$nodes"; } | sha256sum)
sources=("$@")
if [ $# = 0 ]; then
  if ! released=$(git ls-tree -r --name-only 5ee3d4fb tests); then
    fail clang-tidy "the history is missing: git fetch --unshallow"
    exit 1
  fi
  mapfile -t sources < <(changed_files 'src/*.c' 'tools/*.c' 'witness/*.c' 'tests/*.c' | grep -vxF "$released")
fi
if [ ${#sources[@]} = 0 ]; then exit 0; fi

check()
{
  local source=$1 key out
  local defs=(-D_GNU_SOURCE= '-DQD_VERSION="0"' '-DQD_SYSCONFDIR="/etc"' '-DQD_RUNDIR="/run"' '-DQD_LIBEXECDIR="/usr"' '-DQD_BINDIR="/usr"')
  # In the build with mutants a rule is a value and not the constant 1, which every test of it would trip over.
  case $source in src/base/*|src/codec/*|src/core/*|src/group/*|src/supervisor/*) defs=(-DQD_MUTANTS) ;; esac
  key=$cache/$({ echo "$2 $1"; gcc -MM "$source" -std=c2x -Iinclude -Isrc -I. -Itests "${defs[@]}" | sed 's/^.*: //; s/\\$//' |
    xargs cat; } | sha256sum | cut -c1-40)
  if [ -e "$key" ]; then return; fi
  # shellcheck disable=SC2086 # one word each
  if out=$(clang-tidy --quiet "$source" -- $analyzer -std=c2x -Iinclude -Isrc -I. -Itests "${defs[@]}" 2>&1); then
    : >"$key"
  else
    echo "$out" | grep -E 'error:|warning:|note:' | sed "s|$PWD/||"
  fi
}
export -f check
export cache analyzer
verdict clang-tidy "$(printf '%s\n' "${sources[@]}" | xargs -P "${JOBS:-2}" -I{} bash -c 'check "$1" "$2"' _ {} "$common")"
exit "$lint_failed"
