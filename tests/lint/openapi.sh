#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The OpenAPI file has the routes that the source has, and no others.
. "$(dirname "$0")/lib.sh"
verdict openapi "$(python3 tests/lint/openapi.py 2>&1)"
exit "$lint_failed"
