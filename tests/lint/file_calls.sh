#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The two loops that keep a lease wait for no file. Each call that reaches one is listed, with its reason.
. "$(dirname "$0")/lib.sh"
if ! built=$(make -s programs 2>&1); then fail file-calls "$built"; exit 1; fi
mapfile -t sources < <(files 'src/*.c' | while read -r source; do [ ! -f "build/gcc/${source%.c}.o" ] || echo "$source"; done)
verdict file-calls "$(python3 -B tests/lint/file_calls.py build/gcc tests/data/file-calls.tsv "${sources[@]}" 2>&1)"
exit "$lint_failed"
