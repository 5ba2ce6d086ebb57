#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# Each template is prepared by the lines at its top, started, used by a client, moved, and used again. Both nodes are on one
# kernel, and a loop device stands for the shared disk: the resource `disk` is left out.
bats_require_minimum_version 1.5.0

setup_file() {
  [ -n "${QD_TEMPLATES_APART-}" ] || { echo 'it mounts over /etc and /run: use tests/templates/run'; return 1; }
  local dir
  for dir in /srv /run /var/log; do mount -t tmpfs -o mode=755 none $dir; done
  mkdir /var/log/{nginx,samba,cups} /run/postgresql
  chown postgres /run/postgresql
  for dir in /etc/postfix /etc/dovecot /var/lib/postfix /var/lib/dovecot /var/cache/samba; do
    mkdir -p "/run/copies$dir"
    cp -aT $dir "/run/copies$dir"
    mount --bind "/run/copies$dir" $dir
  done
  ip -batch - <<'END'
link set lo up
link add near type veth peer name far
address add 10.0.0.1/24 dev near
address add 10.0.0.53/32 dev lo
link set near up
link set far up
END
}

setup() {
  cd "$BATS_TEST_DIRNAME/../.." || return 1
  load ../cli/tgt
  load ../cli/cluster
  load ../cli/views
  load ../cli/groups
  T=$BATS_TEST_TMPDIR
  export OCF_ROOT=$PWD/build/ocf
}

teardown() {
  ctl 1 status || true
  grep -h quorum-runner "$T"/n?/log | tail -n 40
  cluster_stop
  [ -z "${SERVER-}" ] || kill "$SERVER"
  [ -z "${LIBVIRT-}" ] || kill "${LIBVIRT[@]}"
  [ -z "${LOOP-}" ] || losetup --detach "$LOOP"
}

# template NAME: with the version of PostgreSQL that is installed
template() {
  local versions=(/usr/lib/postgresql/*/bin/initdb)
  sed "s|/usr/lib/postgresql/15/bin|${versions[-1]%/*}|" "tools/templates/$1.yaml"
}

# prepare TEMPLATE LABEL
prepare() {
  truncate -s 200M "$T/disk"
  mkfs.ext4 -q -L "$2" "$T/disk"
  LOOP=$(losetup --find --show "$T/disk")
  mkdir "/srv/$2"
  mount "$LOOP" "/srv/$2"
  template "$1" | sed -n 's/^#   //p' | sh -e
  if [ "$1" = share ]; then printf 'secret\nsecret\n' | smbpasswd -s -c /srv/files/samba/smb.conf -a root; fi
  umount "/srv/$2"
}

# start TEMPLATE GROUP
start() {
  template "$1" |
    sed "/^      disk:/d; /^    start_at:/d; /^        needs: disk$/d; s/ needs: disk,//; s|/etc/quorumd/|$T/|; s/^  $2:/&\n    preferred_owners: alpha/" >"$T/groups"
  views_conf node_majority alpha beta
  sed -i 's/renew: 500ms/renew: 3s/; s/same_subnet_delay: 100ms/same_subnet_delay: 500ms/' "$T"/n?/conf.yaml
  groups_start 1 2
  tgt_wait 90 is 1 "$2" 'online on alpha'
}

move() {
  ctl 1 group move "$1"
  is 1 "$1" 'online on beta'
}

name_server() {
  local secret
  secret=$(head -c 32 /dev/urandom | base64)
  (umask 077 && echo "key \"files\" { algorithm hmac-sha256; secret \"$secret\"; };" >"$T/dns.key")
  printf '%s\n' '@ 60 SOA ns root 1 60 60 60 5' '@ 60 NS ns' 'ns 60 A 10.0.0.53' >"$T/example.com.zone"
  printf '%s\n' server: "  rundir: $T" '  listen: 10.0.0.53@53' database: "  storage: $T" \
    key: '  - id: files' '    algorithm: hmac-sha256' "    secret: $secret" \
    acl: '  - id: writes' '    key: files' '    action: update' \
    zone: '  - domain: example.com' "    storage: $T" '    acl: writes' >"$T/knot.conf"
  knotd -c "$T/knot.conf" >"$T/knot.log" 2>&1 3>&- &
  SERVER=$!
}

smb() {
  smbclient //files.example.com/data -I "$(dig -r +short @10.0.0.53 files.example.com)" -U root%secret -c "$1"
}

@test "share: a file that was put there by its name is there after a move" {
  name_server
  prepare share files
  start share files
  smb 'put LICENSE'
  move files
  smb "get LICENSE $T/got"
  cmp LICENSE "$T/got"
}

has_mail() {
  [ "$(doveadm search -u backup subject moved | wc -l)" = 1 ]
}

@test "mail: what was accepted is in its box after a move" {
  prepare mail mail
  postconf -e myhostname=mail.example.com mydestination=example.com alias_maps=
  echo 'first_valid_uid = 1' >>/etc/dovecot/local.conf # an account that every Debian has
  echo 'ssl = no' >/etc/dovecot/conf.d/10-ssl.conf     # not every one has a certificate
  start mail mail
  printf 'Subject: moved\r\n\r\nhello\r\n' |
    curl --silent --show-error --noproxy '*' smtp://10.0.0.13/client.example.com --mail-from a@example.com --mail-rcpt backup@example.com -T -
  move mail
  tgt_wait 60 has_mail
}

@test "print: a printer and its waiting job are there after a move" {
  prepare print print
  start print print
  lpadmin -p office -E -v ipp://10.0.0.1/ipp/print
  cupsdisable office
  lp -h 10.0.0.14 -d office LICENSE
  move print
  lpstat -h 10.0.0.14 -o | grep '^office-1 '
}

sql() {
  (cd / && runuser -u postgres -- psql -Atc "$1")
}

@test "postgresql: a row is there after a move" {
  prepare postgresql payroll
  start postgresql payroll
  sql 'create table t as select 42'
  move payroll
  pg_isready -h 10.0.0.15
  [ "$(sql 'select * from t')" = 42 ]
}

@test "web: it answers after a move, and is given up where the router does not" {
  start web web
  move web
  curl --silent --fail --noproxy '*' -o /dev/null http://10.0.0.16/
  ctl 1 group stop web
  echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all
  run -1 ctl 1 group start web
  tgt_wait 60 is 1 web failed
  ctl 1 group show web | grep 'address failed once on .*check_ping=10.0.0.1: Connection timed out'
}

# guest_has BOOTS SHUTDOWNS: by its own count
guest_has() {
  [ "$(od -An -tu1 -j508 -N2 "$LOOP" | xargs)" = "$1 $2" ]
}

@test "virtual-machine: it is shut down in order for a move, and boots again when it is killed" {
  load libvirt
  as -o "$T/guest.o" tests/templates/guest.s
  objcopy -O binary -j .text "$T/guest.o" "$T/disk"
  truncate -s 1M "$T/disk"
  LOOP=$(losetup --find --show "$T/disk")
  cat >"$T/vm1.xml" <<END
<domain type="qemu">
  <name>vm1</name>
  <memory unit="MiB">16</memory>
  <os><type arch="x86_64" machine="pc">hvm</type></os>
  <features><acpi/></features>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <disk type="block"><driver type="raw"/><source dev="$LOOP"/><target dev="vda" bus="virtio"/></disk>
    <controller type="usb" model="none"/>
    <memballoon model="none"/>
  </devices>
</domain>
END
  libvirt_start 1 2
  start virtual-machine vm1
  tgt_wait 60 guest_has 1 0
  move vm1
  tgt_wait 60 guest_has 2 1
  [ -z "$(virsh_on 1 list --all --name)" ]
  kill -KILL "$(cat /run/libvirt.2/qemu/vm1.pid)"
  tgt_wait 90 guest_has 3 1
  tgt_wait 60 is 1 vm1 'online on beta'
  ctl 1 group stop vm1
  guest_has 3 2
  run -1 grep WARNING "$T"/n?/log
}
