#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# console.port: who gets what there. The page itself is tested in tests/console.
bats_require_minimum_version 1.5.0

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load tgt
  load cluster
  load views
  load groups
  load console
  T=$BATS_TEST_TMPDIR
  views_conf node_majority alpha
  console_conf 1
  RIGHT=$(gojq -nc --arg p "$PASSWORD" '{password: $p}')
}

teardown() {
  console_stop
}

sign_in() {
  node_start 1
  console_sign_in
}

@test "console: the page for anybody, the API in a session, and nothing for another site" {
  sign_in
  [ "$(gojq -r .cluster "$T/answer")" = demo ]
  grep -qi '^cache-control: no-store' "$T/headers"
  for file in src/api/console/web/*; do
    name=${file##*/}
    answers "/${name#index.html}" 200
    cmp "$file" "$T/answer"
  done
  grep -i "^content-security-policy: default-src 'none'; script-src 'self';.*frame-ancestors 'none'" "$T/headers"
  for path in /v1/status /v1/log /v1/config /metrics /session /../conf.yaml; do answers $path 401; done
  for path in /v1/handover /commands/group-stop; do answers $path 401 -X POST; done
  answers /v1/status 401 -H "Authorization: Bearer $PASSWORD"
  answers /v1/status 401 -H 'Authorization: Bearer '
  answers /v1/status 401 -H "${AS[1]}0"
  answers /v1/why 200 "${AS[@]}" -H "Origin: $CONSOLE" -H 'Sec-Fetch-Site: same-origin'
  for header in 'Origin: https://other.example' 'Origin: null' "Origin: ${CONSOLE/https/http}" 'Sec-Fetch-Site: same-site'; do
    answers /v1/status 403 "${AS[@]}" -H "$header"
    answers /session 403 -d "$RIGHT" -H "$header"
  done
  run -1 grep -i '^access-control\|^set-cookie' "$T/headers"
  answers /v1/handover 403 "${AS[@]}" -X POST
  grep 'set console.actions to on' "$T/answer"
  commands group-stop 403 '{name: "web"}'
  commands config-show 403 '{password: "any"}'
  CONSOLE=${CONSOLE/https/http} answers / 000
  run ! openssl s_client -connect "${CONSOLE#https://}" -tls1_1 -cipher DEFAULT@SECLEVEL=0 </dev/null
  answers /session 200 "${AS[@]}" -X DELETE
  answers /v1/status 401 "${AS[@]}"
}

@test "console: with actions a hand-over gets through, and none of root's paths" {
  echo '  actions: on' >>"$T/n1/conf.yaml"
  sign_in
  answers /v1/handover 404 "${AS[@]}" -d '{"to": "nobody"}'
  grep no-such-node "$T/answer"
  grep 'console: 127.* asks for a hand-over' "$T/n1/log"
  answers /v1/handover 405 "${AS[@]}"
  for path in config quorum/force groups/web/{move,reset,fail}; do
    answers "/v1/$path" 404 "${AS[@]}" -d '{"confirm": "the others are off"}'
    grep not-found "$T/answer"
  done
  for path in config config/history events groups/web/output; do answers "/v1/$path" 404 "${AS[@]}"; done
  [ "$(id -u)" -ne 0 ] || [ "$(ps -o user= -p "$(ss -tlpH src "${CONSOLE#https://}" | sed 's/.*pid=\([0-9]*\).*/\1/')")" = nobody ]
}

# shellcheck disable=SC2016 # jq's variables
@test "console: with actions root steers groups and nodes, and does not configure" {
  echo '  actions: on' >>"$T/n1/conf.yaml"
  groups_agent
  echo "groups: {web: {script: $T/agent}}" >"$T/groups"
  groups_start 1
  console_sign_in
  ends group-stop 0 '{name: "web"}'
  [ "$(runs web)" = '' ]
  ends group-start 0 '{name: "web"}'
  [ "$(runs web)" = web.alpha ]
  ends group-reset 0 '{name: "web"}'
  ends group-move 1 '{name: "web", to: null}'
  grep 'there is no other node' "$T/answer"
  ends node-resume 66 '{name: "nobody"}'
  grep 'console: 127.* asks for group-stop web' "$T/n1/log"
  grep 'console: root runs group-stop web' "$T/n1/log"
  for body in '{name: "--help"}' '{name: "web --json"}' '{name: "web", to: "alpha"}' '{name: "web", text: "a"}' '{name: 1}' '[]'; do
    commands group-stop 400 "$body"
  done
  commands quorum-force 404 '{}'
  answers /commands/group-stop 405 "${AS[@]}"
  ctl 1 config show >"$T/text"
  commands config-show 403 '{password: "any"}'
  grep 'set console.configure_password_file' "$T/answer"
  commands group-output 403 '{password: "any", name: "web"}'
  commands resource-show 403 '{password: "any", name: "web", resource: "web"}'
  commands config-check 413 '{password: "any", text: ($text * 10)}'
  grep 'console: root refuses config-show' "$T/n1/log"
}

# shellcheck disable=SC2016 # jq's variables
@test "console: with the second password root shows, checks and applies the configuration, and does not steer" {
  console_configures 1
  groups_agent
  sign_in
  tgt_wait 30 sees 1 1
  commands group-stop 403 '{name: "web"}'
  grep 'root refuses group-stop: this console does not accept commands' "$T/n1/log"
  commands group-output 400 '{name: "web"}'
  commands group-output 400 '{password: $second, name: "web@a/b"}'
  commands resource-show 400 '{password: $second, name: "web"}'
  ends config-show 0 '{password: $second}'
  export FROM
  FROM=$(gojq -r .document.digest "$T/answer")
  gojq -j .document.text "$T/answer" >"$T/text"
  ctl 1 config show | cmp - "$T/text"
  ends config-check 78 '{password: $second, text: ($text + "\"<b>\\e[2J\\x9b\\nfaked\": {}\n")}'
  grep '/dev/stdin:[0-9].*<b>' "$T/answer"
  cp "$T/answer" "$T/answer.json"
  python3 tests/cli/is_text.py "$T/answer.json"
  echo "groups: {web: {script: $T/agent}} # $(printf %0600d 0)" >>"$T/text"
  ends config-check 0 '{password: $second, $text}'
  ends config-diff 1 '{password: $second, $text, $from}'
  run -1 ctl 1 config diff "$T/text"
  [ "$(gojq -r '.lines[]' "$T/answer")" = "$output" ]
  ends config-plan 0 '{password: $second, $text}'
  answers /commands/config-apply 401 --data-binary "@$T/request"
  commands config-apply 400 '{password: $second, $text}'
  SECOND=$PASSWORD commands config-apply 403 '{password: $second, $text, $from}'
  run -1 grep -w web <(ctl 1 config show)
  ends config-apply 78 '{password: $second, text: ($text + "scripts: 1\n"), $from}'
  grep '/dev/stdin:[0-9]' "$T/answer"
  ends config-apply 1 '{password: $second, text: ($text | sub("{script"; "{maintenance: alpha, script")), $from}'
  grep 'groups.web.maintenance: remove this setting' "$T/answer"
  ends config-apply 0 '{password: $second, text: ("\ufeff" + $text), $from}'
  ctl 1 config show | cmp - "$T/text"
  # The change is the console's own, not that of a quorumctl of root.
  ctl 1 config history | grep 'digest .*console.* on alpha: config apply$'
  tgt_wait 30 is 1 web 'online on alpha'
  # The same copy would undo the stop.
  ctl 1 group stop web
  ends config-apply 75 '{password: $second, $text, $from}'
  is 1 web offline

  # The file is judged at each command.
  chmod 640 "$T/second"
  commands config-show 403 '{password: $second}'
  grep "chmod 0600 $T/second" "$T/answer"
  cp -p "$T/password" "$T/second"
  SECOND=$PASSWORD commands config-show 403 '{password: $second}'
  grep 'expected another password' "$T/answer"
  build/quorumd --check "$T/n1/conf.yaml" 2>&1 | grep 'the console cannot change the configuration: .*expected another password'
  echo "$SECOND" >"$T/second"
  for _ in 1 2 3 4 5; do commands config-show 403 '{password: "a guess"}' || grep guesses "$T/answer"; done
  commands config-show 429 '{password: $second}'
  run -1 grep 'a guess\|<one>' "$T/n1/log"
}

@test "console: guesses and connections of one address are limited, and keep nobody else out" {
  sign_in
  for body in '' '{"password": 1}' "$(printf '{"password": "%0600d"}' 0)"; do answers /session 400 -d "$body"; done
  for _ in 1 2 3 4 5; do answers /session 401 -d '{"password": "a guess"}' --interface 127.0.3.1; done
  answers /session 429 -d "$RIGHT" --interface 127.0.3.1
  answers /v1/status 200 "${AS[@]}" --interface 127.0.3.1
  answers /session 200 -d "$RIGHT" --interface 127.0.3.2
  grep 'console: 127.0.3.1 has sent too many wrong passwords' "$T/n1/log"
  run -1 grep 'a guess\|very' "$T/n1/log"
  python3 - "$PORT" "$T/console.crt" <<'END'
import socket, ssl, sys
def call(source):
    return socket.create_connection(('127.0.2.11', int(sys.argv[1])), 20, ('127.0.4.%d' % source, 0))
crowd = [call(1) for _ in range(17)]
assert crowd[16].recv(1) == b'', 'the 17th of one address is closed'
crowd += [call(2 + n // 10) for n in range(140)]
s = ssl.create_default_context(cafile=sys.argv[2]).wrap_socket(call(99), server_hostname='127.0.2.11')
s.sendall(b'GET / HTTP/1.0\r\n\r\n')
assert s.recv(12) == b'HTTP/1.1 200'
END
}

# stays_closed WORDS: the log says so, and the socket is served
stays_closed() {
  node_start 1
  tgt_wait 30 grep "console.port stays closed.*$1" "$T/n1/log"
  tgt_wait 30 sees 1 1
  answers / 000
}

@test "console: a key that others may read keeps the port closed" {
  chmod 644 "$T/console.key"
  stays_closed "chmod 0600 $T/console.key"
}

@test "console: so does the key of another certificate" {
  openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:P-256 >"$T/console.key"
  stays_closed 'a certificate and its own key'
}

@test "console: root does not serve it" {
  [ "$(id -u)" -eq 0 ] || skip "needs root"
  sed -i 's/user: nobody/&-of-this-name/' "$T/n1/conf.yaml"
  stays_closed 'root would serve it'
}

@test "console: quorumd --check names what is wrong" {
  conf=$T/n1/conf.yaml
  run -0 build/quorumd --check "$conf"
  [[ $output != *console.* ]]
  echo short >"$T/password"
  run -0 build/quorumd --check "$conf"
  [[ $output == *"console.password_file: $T/password: expected one line of 16 to 128 bytes"* ]]
  echo junk >"$T/console.crt"
  run -0 build/quorumd --check "$conf"
  [[ $output == *"console.certificate_file: $T/console.crt: expected PEM"* ]]
  sed -i "/password_file/d; s/  address: .*/  address: web.example/; s/^api:/&\n  port: $PORT/" "$conf"
  run -78 build/quorumd --check "$conf"
  [[ $output == *'console.port: needs console.password_file'* && $output == *'console.port: that is api.port already'* ]]
  [[ $output == *'console.address: expected an IPv4 or IPv6 address, found "web.example"'* ]]
}
