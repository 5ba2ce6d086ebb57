#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Every file says its licence in its first lines. Not: prose, and data that has no comments.
. "$(dirname "$0")/lib.sh"
findings=$(files ':!LICENSE' ':!NOTICE' ':!*.md' ':!*.json' ':!tests/fuzz/corpus' ':!debian/changelog' ':!debian/control' ':!debian/copyright' ':!debian/source' ':!debian/*.install' ':!*.bin' ':!*.png' ':!*.svg' | while read -r f; do
  mapfile -n 5 first <"$f"
  [[ ${first[*]} == *'SPDX-License-Identifier: Apache-2.0'* ]] || echo "$f"
done)
verdict spdx "$findings"
exit "$lint_failed"
