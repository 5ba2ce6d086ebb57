#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The tree keeps its shape (docs/internals/architecture.md): a module includes only what the Makefile's table allows, no
# folder includes one that includes it, no folder of sources has more than 40 files, and the top level has no new
# folders.
. "$(dirname "$0")/lib.sh"
mapfile -t sources < <(files 'src/*.[ch]' 'tools/quorumctl/*.[ch]' 'witness/*.[ch]')

# "FILE HEADER" for each include of the project's own but the public ones, both as paths from the top
includes=$(grep -oHE '^#include "[^"]+' "${sources[@]}" | sed 's/:#include "/ /' | while read -r file name; do
  for header in "${file%/*}/$name" "src/$name" "$name" "tests/$name"; do
    if [ -f "$header" ]; then echo "$file $header"; break; fi
  done
done)

verdict layers-modules "$(awk '
  function module(path,   name) {
    sub(/^(src|tests)\//, "", path)
    for (name in known) if (index(path, name "/") == 1) return name
  }
  NR == FNR { known[$1]; for (i = 1; i <= NF; i++) allowed[$1, $i]; next }
  module($1) == "" { print $1 ": no module of the Makefile has this file"; next }
  !((module($1), module($2)) in allowed) { print $1 " includes " $2 ": in the Makefile " module($1) " does not use " module($2) }
  ' <(make -s modules) - <<<"$includes" | uniq)"
verdict layers-circles "$(sed -E 's|/[^/ ]+( \|$)|\1|g' <<<"$includes" | sort -u | tsort 2>&1 >/dev/null)"
verdict layers-size "$(dirname "${sources[@]}" | sort | uniq -c | awk '$1 > 40 { print $2 ": " $1 " files, at most 40" }')"
verdict layers-top "$(files '*/*' | cut -d/ -f1 | sort -u | grep -vxE '\.ci|debian|docs|include|src|tests|tools|vm-test|witness')"
exit "$lint_failed"
