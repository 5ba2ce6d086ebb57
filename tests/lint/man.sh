#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Every man page is clean mdoc, and every program has one.
. "$(dirname "$0")/lib.sh"
mapfile -t pages < <(files 'docs/man/*.[13578]')
for page in "${pages[@]}"; do
  verdict "man-$(basename "$page")" "$(mandoc -T lint -W warning "$page" 2>&1)"
done
for program in src/daemon:quorumd.8 tools/quorumctl:quorumctl.8 witness:quorum-witnessd.8 src/agents/disk:quorum-disk.8 src/daemon:quorumd.yaml.5; do
  folder=${program%:*} page=${program#*:}
  if [ ! -f "$folder/main.c" ]; then continue; fi
  if [ -f "docs/man/$page" ] || [ -f "docs/man/${page%.*}.1" ]; then ok "man-page-of-$folder"; else
    fail "man-page-of-$folder" "docs/man/$page is missing"; fi
done
exit "$lint_failed"
