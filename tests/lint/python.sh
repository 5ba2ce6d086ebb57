#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Python that came after the first release is clean for flake8; outside of tests it has types, which mypy checks.
. "$(dirname "$0")/lib.sh"
if ! released=$(git ls-tree -r --name-only bd73b1a); then
  fail python "the history is missing: git fetch --unshallow"
  exit 1
fi
mapfile -t sources < <({ files '*.py'; git grep --untracked -l '^#!.*python3$' -- '*/run'; } | grep -vxF "$released")
mapfile -t typed < <(printf '%s\n' "${sources[@]}" | grep -vE '^(tests|vm-test)/')
verdict flake8 "$(flake8 --max-line-length 160 --extend-ignore E128,E741 "${sources[@]}" 2>&1)"
verdict mypy "$(MYPYPATH=tests/cluster mypy --cache-dir build/mypy --disallow-untyped-defs --follow-imports silent \
  --no-error-summary "${typed[@]}" 2>&1)"
exit "$lint_failed"
