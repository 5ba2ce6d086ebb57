#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# quorumctl itself: what it says about its commands, the word that was meant, completion, the file for a new node.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  PATH=$PWD/build:$PATH
}

teardown() {
  cluster_stop
}

# the commands of a table: of quorumctl, or of quorumctl $1
commands() {
  quorumctl "$@" --help | sed -n 's/^  \([a-z][a-z-]*\)  *[A-Z].*/\1/p'
}

# every command, as it is typed
all_commands() {
  local top below
  for top in $(commands); do
    below=$(commands "$top")
    if [ -z "$below" ]; then echo "$top"; fi
    for word in $below; do echo "$top $word"; done
  done
}

# what bash offers after the words; the last one is being typed
bash_offers() {
  bash -c '
    . tools/dist/quorumctl.bash
    COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
    _quorumctl "$1" "${@: -1}" "${@: -2:1}"
    printf "%s\n" "${COMPREPLY[@]}"' bash "$@"
}

zsh_offers() {
  zsh -fc '
    _describe() { print -l -- "${(@)${(@P)2}%%:*}" }
    compadd() { shift; print -l -- "$@" }
    _files() { print files }
    complete_it() { local -a words=("$@"); local CURRENT=$#; . tools/dist/_quorumctl }
    complete_it "$@"' zsh "$@"
}

@test "--help says in half a line what each command does, and every one explains itself" {
  run -0 quorumctl --help
  run -1 grep -E '^  [a-z-]+ *$' <<<"$output"
  [ "$(all_commands | wc -l)" -ge 25 ]
  while read -r line; do
    # shellcheck disable=SC2086 # one or two words
    run -0 quorumctl $line --help
    [[ $output == "usage: quorumctl $line"* ]]
  done < <(all_commands)
}

@test "a word that is no command: the one that was meant, also below another" {
  run -64 quorumctl stauts
  [ "$output" = 'quorumctl: unknown command "stauts"; did you mean "quorumctl status"?' ]
  run -64 quorumctl config aply
  [ "$output" = 'quorumctl: unknown command "aply"; did you mean "quorumctl config apply"?' ]
  run -64 quorumctl frobnicate
  [[ $output == *'unknown command "frobnicate"'*"usage: quorumctl COMMAND"* ]]
  # the words of every table are known at the top
  while read -r top word; do
    run -64 quorumctl "${word}x"
    echo "$output"
    case $word in
    stop | move | restart | remove | fail | pause | force | test | format | clear | release | rollback)
      [[ $output != *'did you mean'* ]] ;;
    *) [[ $output == *'did you mean "quorumctl '*"$word\"?" ]] ;;
    esac
  done < <(all_commands | grep ' ')
}

@test "a word of pcs or crm leads to the help of the nearest command" {
  while IFS=: read -r typed meant; do
    read -ra words <<<"$typed"
    run -64 quorumctl "${words[@]}" web
    [[ $output == *"see \"quorumctl $meant --help\"" ]]
  done <<'END'
node standby:node pause
node unstandby:node resume
resource cleanup:resource reset
resource ban:group owners
group unmove:group owners
group delete:group remove
END
}

@test "an option takes its value after a space or after =, before or after plain arguments" {
  run -0 quorumctl times --renew 2s
  expected=$output
  run -0 quorumctl times --renew=2s
  [ "$output" = "$expected" ]
  run -0 --separate-stderr quorumctl times --renew=1s --renew 2s
  [ "$output" = "$expected" ]
  socket=$BATS_TEST_TMPDIR/a=b
  for words in "--socket=$socket web" "web --socket=$socket" "web --json --socket $socket"; do
    # shellcheck disable=SC2086 # several words
    POSIXLY_CORRECT=1 run -3 quorumctl group show $words
    [[ $output == *"$socket"* ]]
  done
  run -78 quorumctl times --renew=2s --challenge=1s
  run -64 quorumctl times --renew --challenge
  [[ $output == *'--renew'*'"--challenge"'* ]]
}

@test "an option that is abbreviated, unknown or incomplete is refused by name" {
  for word in --js --sock --sock=x --jsonx --=x -j -json - -- plain; do
    run -64 ctl 1 status "$word"
    [ "$output" = "quorumctl: status: unexpected argument \"$word\"; see --help" ]
  done
  run -64 ctl 1 status --json --socket
  [ "$output" = 'quorumctl: status: --socket needs a value; see --help' ]
  run -64 ctl 1 node remove beta --yes=no
  [ "$output" = 'quorumctl: remove: --yes takes no value; see --help' ]
  for words in '--node-dies=a --node-dies=b' '--node-dies=a --group-fails=b' '--config a --config b'; do
    # shellcheck disable=SC2086 # several words
    run -64 ctl 1 plan $words
    [[ $output == *'one thing at a time'* ]]
  done
  run -3 quorumctl plan --node-dies=a --json --socket="$BATS_TEST_TMPDIR/none"
}

@test "completion in bash and zsh offers every command, and every option of each" {
  for shell in bash zsh; do
    [ "$(${shell}_offers quorumctl '')" = "$(commands)" ]
    while read -r line; do
      read -ra words <<<"$line"
      ${shell}_offers quorumctl "${words[@]:0:${#words[@]}-1}" "${words[-1]}" | grep -qx "${words[-1]}"
      options=$(quorumctl "${words[@]}" --help | head -n 1 | grep -oE -e '--[a-z-]+' | sort -u)
      offered=$(${shell}_offers quorumctl "${words[@]}" --)
      [ -z "$(comm -23 <(echo "$options") <(echo "$offered"))" ]
    done < <(all_commands)
  done
  [ "$(bash_offers quorumctl sta)" = status ]
  [ "$(zsh_offers quorumctl config apply '')" = files ]
}

@test "the documents name no command and no option that quorumctl does not have" {
  local -A tops=() helps=()
  grep -ohE 'quorumctl [a-z][^`;|)"#]*' README.md docs/README.md docs/*/*.md | sort -u >"$BATS_TEST_TMPDIR/named"
  [ "$(wc -l <"$BATS_TEST_TMPDIR/named")" -ge 30 ]
  while read -ra words; do
    tops[${words[0]}]=1 helps[${words[*]}]=$(quorumctl "${words[@]}" --help)
  done < <(all_commands)
  [ ${#helps[@]} -ge 25 ]
  while read -r _ top word rest; do
    [ -n "${tops[$top]-}" ] || continue # prose
    if [ -n "${helps[$top]-}" ]; then
      help=${helps[$top]} rest="$word $rest"
    elif [ -n "${helps["$top $word"]-}" ]; then
      help=${helps["$top $word"]}
    else
      echo "quorumctl $top $word: no such command"
      [[ $word != [a-z]* ]]
      continue
    fi
    while read -r option; do
      echo "quorumctl $top $word: $option"
      grep -qF -e "$option" <<<"$help"
    done < <(grep -oE -e '--[a-z-]+' <<<"$rest")
  done <"$BATS_TEST_TMPDIR/named"
}

@test "config show --for NODE is the whole file for a new node, its own keys included; nodes are completed" {
  views_conf node_majority alpha beta
  for n in 1 2; do
    printf 'log:\n  level: debug\napi:\n  user: nobody-of-this-name\n  mode: 0600\n' >"$BATS_TEST_TMPDIR/own"
    sed -i '/^api:/,/^  level:/d' "$BATS_TEST_TMPDIR/n$n/conf.yaml"
    cat "$BATS_TEST_TMPDIR/own" >>"$BATS_TEST_TMPDIR/n$n/conf.yaml"
  done
  views_start 1 2
  tgt_wait 30 sees 1 2
  run -66 ctl 1 config show --for gamma --config "$BATS_TEST_TMPDIR/n1/conf.yaml"
  run -0 ctl 1 node add gamma 3 127.0.0.13 127.0.1.13 --yes
  ctl 1 config show --for gamma --config "$BATS_TEST_TMPDIR/n1/conf.yaml" >"$BATS_TEST_TMPDIR/gamma.yaml"
  cat "$BATS_TEST_TMPDIR/gamma.yaml"
  build/quorumd --check "$BATS_TEST_TMPDIR/gamma.yaml"
  ctl 1 config diff "$BATS_TEST_TMPDIR/gamma.yaml"
  grep -qx 'node: gamma' "$BATS_TEST_TMPDIR/gamma.yaml"
  grep -qx "key_file: \"$BATS_TEST_TMPDIR/key\"" "$BATS_TEST_TMPDIR/gamma.yaml"
  grep -qx '  mode: 0600' "$BATS_TEST_TMPDIR/gamma.yaml"
  grep -qx '  level: debug' "$BATS_TEST_TMPDIR/gamma.yaml"
  run -1 grep -q ^test: "$BATS_TEST_TMPDIR/gamma.yaml"
  sed 's/^api:/&\n  port: 9010\n  address: 127.0.1.11/' "$BATS_TEST_TMPDIR/n1/conf.yaml" >"$BATS_TEST_TMPDIR/like.yaml"
  ctl 1 config show --for gamma --config "$BATS_TEST_TMPDIR/like.yaml" | grep -x '  address: "127.0.1.13"'
  export QUORUMD_SOCKET=$BATS_TEST_TMPDIR/n1/run/api.sock
  [ "$(bash_offers quorumctl handover g)" = gamma ]
  [ "$(zsh_offers quorumctl config show --for '' | xargs)" = "alpha beta gamma" ]
}

@test "an option whose earlier value is dropped gets a warning" {
  add=(quorumctl group add web --socket "$BATS_TEST_TMPDIR/none" --yes --address 10.0.0.7)
  run -3 "${add[@]}" --address=10.0.0.8
  [ "${lines[0]}" = 'warning: --address is given again; this value replaces the one before' ]
  run -3 "${add[@]}" --address 10.0.0.7
  [[ $output != *warning* ]]
}
