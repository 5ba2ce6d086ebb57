#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# `make install` into an empty folder: what it puts where, that a program builds against it through pkg-config and
# runs, that the unit and the man pages are well-formed.
. "$(dirname "$0")/lib.sh"
dest=$(mktemp -d)
trap 'rm -rf "$dest"' EXIT
# The prefix is the built one: another would compile again, beside tests that run at the same time.
if ! out=$(make -s install DESTDIR="$dest" 2>&1); then fail install "$out"; exit 1; fi

p=usr/local
want=("$p/share/doc/quorumd/LICENSE" "$p"/sbin/{quorumd,quorum-witnessd,fence_quorumd} "$p/bin/quorumctl"
  "$p"/lib/systemd/system/{quorumd,quorum-witnessd}.service "$p"/lib/sysusers.d/{quorumd,quorum-witnessd}.conf
  "$p"/libexec/quorumd/quorum-{runner,api,agent,check,guard,hold,path,reexec,spare}
  usr/lib/ocf/resource.d/quorumd/{address,disk,dns,filesystem}
  "$p/share/bash-completion/completions/quorumctl" "$p/share/zsh/site-functions/_quorumctl"
  "$p"/lib/libquorumd.{so.0,so,a} "$p/lib/pkgconfig/quorumd.pc" "$p/share/quorumd/quorumd.schema.json")
for file in $(files 'include/quorumd/*.h'); do want+=("$p/$file"); done
for page in $(files 'docs/man/*.[13578]'); do want+=("$p/share/man/man${page##*.}/${page##*/}"); done
for file in $(files 'tools/templates/*'); do want+=("$p/share/quorumd/templates/${file##*/}"); done
doc=$p/share/doc/quorumd
want+=("$doc"/{README,CHANGELOG,docs/README}.md "$doc"/docs/tutorials/{first-cluster,postgresql,two-nodes-and-a-witness}.md
  "$doc"/docs/how-to/{choose-a-quorum,witness,shared-disks,watchdog,networks,add-a-service,placement,nodes}.md
  "$doc"/docs/how-to/{change-the-configuration,maintenance-and-upgrade,recover-without-quorum}.md
  "$doc"/docs/how-to/{monitoring,console,troubleshooting}.md
  "$doc"/docs/reference/{http-api,agents,metrics,limits,glossary,other-clusters}.md "$doc/docs/reference/openapi.yaml"
  "$doc"/docs/explanation/{failover,quorum,groups,fencing-and-timing,failure-modes,security,performance}.md)
for file in $(files docs/{tutorials,how-to,reference,explanation,images,examples}); do want+=("$doc/$file"); done
for file in $(files docs/examples); do want+=("$doc/examples/${file##*/}"); done
findings=
for file in "${want[@]}"; do [ -e "$dest/$file" ] || findings+="$file is missing"$'\n'; done
[ ! -e "$dest/$doc/docs/internals" ] || findings+="$doc/docs/internals is installed"$'\n'
findings+=$(find "$dest" -type f -perm /022 -printf '%P can be written by others\n')
findings+=$(grep -rlF "$PWD" "$dest/$p/lib/pkgconfig" "$dest/$p/lib/systemd" 2>/dev/null)
verdict install-files "${findings%$'\n'}"

for name in quorumd quorum-witnessd; do
  unit=$dest/$p/lib/systemd/system/$name.service
  if [ -e "$unit" ] && command -v systemd-analyze >/dev/null; then
    verdict "install-unit-$name" "$(systemd-analyze verify "$unit" 2>&1 | grep -E "$name.service:[0-9]+:|Unknown|Failed to parse")"
  fi
done

# What a script mounts must be seen outside, a resource may need any right, and quorum-runner outlives a killed quorumd.
unit=$dest/$p/lib/systemd/system/quorumd.service
if [ -e "$unit" ]; then
  findings=$(grep -nE '^(Protect|Private|Restrict|Root|Mount|Bind|Temporary|(Read|NoExec|Exec|Inaccessible).*Paths|Dynamic|LoadCred|SetCred|LogName|SystemCall|Lock|Memory|NoNew|Capability|ProcSubset)' "$unit")
  for line in KillMode=process StartLimitIntervalSec=0 Delegate=yes; do
    grep -qx "$line" "$unit" || findings+=$'\n'"expected $line"
  done
  verdict install-unit-frees-the-resource "$findings"
fi

if [ -e "$dest/$p/lib/pkgconfig/quorumd.pc" ]; then
  cat >"$dest/try.c" <<'C'
#include <quorumd/errors.h>
#include <quorumd/quorumd.h>
int main(void)
{
	return QD_OK;
}
C
  export PKG_CONFIG_PATH=$dest/$p/lib/pkgconfig PKG_CONFIG_SYSROOT_DIR=$dest
  findings=
  # shellcheck disable=SC2046 # the flags are several words
  gcc -std=c11 -Wall -Wextra -Wpedantic -Werror $(pkg-config --cflags quorumd) -o "$dest/try" "$dest/try.c" \
    -Wl,--no-as-needed $(pkg-config --libs quorumd) 2>"$dest/log" || findings=$(cat "$dest/log")
  [ -n "$findings" ] || LD_LIBRARY_PATH=$dest/$p/lib "$dest/try" || findings="the program did not run"
  verdict install-pkg-config "$findings"
  if command -v g++ >/dev/null; then
    # shellcheck disable=SC2046
    verdict install-c++ "$(g++ -fsyntax-only -x c++ "$dest/try.c" $(pkg-config --cflags quorumd) 2>&1)"
  fi
  # What the library shows is its interface and nothing of the inside.
  verdict install-symbols "$(nm -D --defined-only "$dest/$p/lib/libquorumd.so.0" | awk '$2 != "A" && $3 !~ /^qd_client_|^quorumd_|^qd_/ { print $3 }')"
fi
exit "$lint_failed"
