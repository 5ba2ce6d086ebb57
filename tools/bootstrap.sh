#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Make a minimal Debian, from the mirror that this machine uses.
# usage: tools/bootstrap.sh [-s SUITE] FOLDER|FILE.tar [OPTION of mmdebstrap]...     without -s: this machine's release
set -eu
own=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
suite=$own
if [ "${1-}" = -s ]; then suite=$2; shift 2; fi
[ $# -gt 0 ] || { sed -n 's/^# usage/usage/p' "$0" >&2; exit 64; }

mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $own" 'Component: main' | head -n 1)
[ -n "$mirror" ] || { echo "bootstrap: apt has no source of Debian $own here, whose mirror could be used" >&2; exit 1; }
# How apt reaches that mirror: a proxy, and what it checks.
mapfile -t access < <(apt-config dump | sed -nE 's/^Acquire::(https?::|Check-).*[^"]";$/--aptopt=&/p')
# Debian 13's mmdebstrap passes a descriptor to dash, which knows none above 9. Those of make and flock would push it there.
exec 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
exec mmdebstrap --mode=root --variant=minbase --dpkgopt=force-unsafe-io "${access[@]}" "${@:2}" "$suite" "$1" "$mirror"
