#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# A function has at most 70 lines, from brace to brace.
. "$(dirname "$0")/lib.sh"
export PYTHONDONTWRITEBYTECODE=1
mapfile -t c < <(files '*.c' '*.h')
verdict function-size "$(python3 - "${c[@]}" 2>&1 <<'PY'
import sys
sys.path.insert(0, 'tests/lint')
import c_source
for path in sys.argv[1:]:
    code, _ = c_source.split(open(path, encoding='utf-8').read())
    for name, first, last, _ in c_source.functions(code):
        if last - first - 1 > 70:
            print('%s:%d: %s() has %d lines, at most 70' % (path, first, name, last - first - 1))
PY
)"
exit "$lint_failed"
