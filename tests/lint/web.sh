#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# JavaScript is clean for eslint, HTML for tidy, and CSS by the grammars of css-tree.
. "$(dirname "$0")/lib.sh"
export NODE_PATH=/usr/share/nodejs:/usr/lib/nodejs # Debian's modules, also for a node that is not Debian's
mapfile -t scripts < <(files '*.js')
mapfile -t pages < <(files '*.html')
mapfile -t styles < <(files '*.css')
verdict eslint "$(eslint --no-eslintrc -c tests/lint/eslint.yaml -f unix "${scripts[@]}" 2>&1)"
verdict html "$(tidy -q -e --drop-empty-elements no "${pages[@]}" 2>&1)"
verdict css "$(node tests/lint/css.js "${styles[@]}" 2>&1)"
exit "$lint_failed"
