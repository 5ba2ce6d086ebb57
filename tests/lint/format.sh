#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Every C file is as clang-format leaves it; `make format` does it. Versions differ in what they make, so it is one that
# Debian 12 and 13 both have.
. "$(dirname "$0")/lib.sh"
mapfile -t sources < <(files '*.c' '*.h')
if [ ${#sources[@]} = 0 ]; then exit 0; fi
if ! command -v clang-format-19 >/dev/null; then fail format "clang-format-19 is not installed: make deps-test"; exit 1; fi
findings=$(clang-format-19 --dry-run -Werror "${sources[@]}" 2>&1 | sed -n 's/^\([^ ]*:[0-9]*\):[0-9]*: error: code should be clang-formatted.*/\1/p')
verdict format "${findings:+$(echo "$findings" | cut -d: -f1 | uniq -c | sed 's/$/ (places; make format)/')}"
exit "$lint_failed"
