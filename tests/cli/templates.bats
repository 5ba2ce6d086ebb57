#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# tools/templates are configurations that can be used. tests/templates runs them.
bats_require_minimum_version 1.5.0

@test "the templates pass config check, all in one cluster" {
  cd "$BATS_TEST_DIRNAME/../.."
  local file=$BATS_TEST_TMPDIR/quorumd.yaml
  build/quorumctl keygen "$BATS_TEST_TMPDIR/key"
  {
    printf 'cluster: demo\nnode: alpha\nkey_file: %s/key\nnodes:\n' "$BATS_TEST_TMPDIR"
    printf '  alpha: {id: 1, addresses: [127.0.0.1]}\n  beta: {id: 2, addresses: [127.0.0.2]}\ngroups:\n'
    grep -hv '^groups:$' tools/templates/*.yaml
    sed -n 's/^#   \(  .*\)/\1/p' tools/templates/thin-script
  } >"$file"
  grep -x '  shop:' "$file"
  OCF_ROOT=$PWD/build/ocf build/quorumctl config check "$file"
  for template in tools/templates/*; do grep -F "| \`${template##*/}\` |" docs/how-to/add-a-service.md; done
}
