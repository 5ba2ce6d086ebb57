# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Completion for bash. It asks quorumctl --help, and so knows every command of the quorumctl that is installed.

_quorumctl_nodes() {
  "$1" node list 2>/dev/null | awk '{ print $2 }'
}

_quorumctl_groups() {
  "$1" group list 2>/dev/null | awk '{ print $1 } sub(/@.*/, "") && !seen[$1]++'
}

_quorumctl_resources() {
  "$1" resource list 2>/dev/null | awk '$1 ~ "/" { print $1; if (sub(/@[^\/]*/, "") && !seen[$1]++) print $1 }'
}

_quorumctl() {
  local ctl=$1 word=$2 before=$3 help commands choice i
  local -a at=()
  COMPREPLY=()
  for ((i = 1; ; i++)); do
    help=$("$ctl" "${at[@]}" --help 2>/dev/null)
    # only the help of a table has lines that begin with a command
    commands=$(sed -n 's/^  \([a-z][a-z-]*\)  *[A-Z].*/\1/p' <<<"$help")
    if [ -z "$commands" ] || [ "$i" -ge "$COMP_CWORD" ]; then break; fi
    grep -qxF -e "${COMP_WORDS[i]}" <<<"$commands" || return
    at+=("${COMP_WORDS[i]}")
  done
  if [ -n "$commands" ]; then
    choice=$commands
  elif [[ $before == --* && $help == *"$before NODE"* ]]; then
    choice=$(_quorumctl_nodes "$ctl")
  elif [[ $before == --* && $help == *"$before GROUP"* ]]; then
    choice=$(_quorumctl_groups "$ctl")
  elif [[ $before == --* && $help == *"$before RESOURCE"* ]]; then
    choice=$(_quorumctl_resources "$ctl")
  elif [[ $before == --* && $help == *"$before "[A-Z]* ]]; then
    return
  elif [[ $word == -* ]]; then
    choice=$(grep -oE -e '--[a-z][a-z-]+' <<<"$help" | sort -u)
  elif [[ ${help%%$'\n'*} == *" $before GROUP"* ]]; then
    choice=$(_quorumctl_groups "$ctl")
  elif head -n 1 <<<"$help" | sed 's/--[a-z-]* NODE//g' | grep -qw NODE; then
    choice=$(_quorumctl_nodes "$ctl")
  elif head -n 1 <<<"$help" | grep -qw TYPE; then
    choice=$("$ctl" type list 2>/dev/null | awk '{ print $1 }')
  elif head -n 1 <<<"$help" | sed 's/--[a-z-]* RESOURCE//g' | grep -qw RESOURCE; then
    choice=$(_quorumctl_resources "$ctl")
  elif head -n 1 <<<"$help" | sed 's/--[a-z-]* GROUP//g' | grep -qw GROUP; then
    choice=$(_quorumctl_groups "$ctl")
  fi
  mapfile -t COMPREPLY < <(compgen -W "$choice" -- "$word")
}

# nothing found: files
complete -o default -F _quorumctl quorumctl
