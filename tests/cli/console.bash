# SPDX-License-Identifier: Apache-2.0
# The console on clusters of views.bash. console_conf N gives node N one, at $CONSOLE with $PASSWORD; console_stop ends all.

console_conf() {
  local n=$1 dir=$BATS_TEST_TMPDIR
  PORT=$(tgt_free_port)
  CONSOLE=https://127.0.2.1$n:$PORT
  PASSWORD='not "very" secret\ä'
  (
    umask 077
    echo "$PASSWORD" >"$dir/password"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=console \
      -addext "subjectAltName=IP:127.0.2.1$n" -keyout "$dir/console.key" -out "$dir/console.crt" 2>"$dir/openssl"
  )
  # bats keeps its folders for root; the sockets' is everybody's to search, as /run/quorumd is
  RUN=$(mktemp -d)
  chmod 0755 "$RUN"
  rmdir "$dir/n$n/run"
  ln -s "$RUN" "$dir/n$n/run"
  sed -i "s|^run_dir: .*|run_dir: $RUN|; s|^  user: .*|  user: nobody|" "$dir/n$n/conf.yaml"
  cat >>"$dir/n$n/conf.yaml" <<YAML
console:
  port: $PORT
  address: 127.0.2.1$n
  certificate_file: $dir/console.crt
  key_file: $dir/console.key
  password_file: $dir/password
YAML
}

# answers PATH STATUS [OPTION...]: the body is left in the file `answer`, the headers in `headers`
answers() {
  local dir=$BATS_TEST_TMPDIR code
  code=$(curl -s --noproxy '*' --max-time 20 --path-as-is --cacert "$dir/console.crt" -o "$dir/answer" -D "$dir/headers" \
    -w '%{http_code}' "${@:3}" "$CONSOLE$1") || true
  [ "$code" = "$2" ] || { echo "$1: expected $2, found $code" && return 1; }
}

# the process of quorum-api that has the socket
api_pid() {
  ss -xlpH src "$RUN/api.sock*" | sed -n 's/.*pid=\([0-9]*\).*/\1/p' | head -1
}

console_stop() {
  local pid
  cluster_stop
  [ -n "${RUN:-}" ] || return 0
  pid=$(api_pid)
  [ -z "$pid" ] || kill -TERM "$pid" || true
  rm -rf "$RUN"
}
