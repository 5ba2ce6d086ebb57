# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Machines with a whole Debian in them, and a database on a disk that they share. Sourced by the cases that need one.
#
#   image_prepare                 $IMAGE_ROOT: root file system of a node; $IMAGE_DATA: ext4 with a PostgreSQL cluster
#
# Both are made once, of the packages of this machine's Debian release, and kept in $VM_CACHE. initdb runs here, at this
# machine's speed, with the guests' own programs.

IMAGE_POSTGRES=$(apt-cache depends postgresql | sed -n 's/^ *Depends: postgresql-\([0-9]*\)$/\1/p') # its major version
IMAGE_PG_BIN=/usr/lib/postgresql/$IMAGE_POSTGRES/bin
IMAGE_PACKAGES=udev,kmod,iproute2,iputils-arping,procps,psmisc,open-iscsi,sg3-utils,e2fsprogs,postgresql,resource-agents,libxml2-utils
IMAGE_PACKAGES+=,libiscsi7,libsodium23,libyaml-0-2,libjansson4,libmicrohttpd12,libcurl4,libexpat1,libsystemd0,libmnl0
IMAGE_PACKAGES+=,multipath-tools,systemd,systemd-sysv,libpam-systemd,dbus,targetcli-fb,lvm2,mdadm,nvme-cli
# shellcheck disable=SC2034  # for the cases that share a second image
IMAGE_SERVICES=,mariadb-server,nfs-kernel-server,podman,crun

# image_key TEXT...: changes with them
image_key() { printf '%s\n' "$@" | sha256sum | cut -c1-12; }

# What no guest reads: pages, translations, and PostgreSQL's compiler. By dpkg's own file, since mmdebstrap's option for it
# is slow. The packages' own database would cost a minute at each installation.
image_settings() {
  mkdir -p "$1/etc/dpkg/dpkg.cfg.d" "$1/etc/postgresql-common"
  printf 'path-exclude=%s\n' '/usr/share/man/*' '/usr/share/doc/*' '/usr/share/locale/*' '/usr/lib/*/libLLVM*' \
    '/usr/lib/postgresql/*/lib/bitcode/*' '/usr/lib/postgresql/*/lib/llvmjit*' >"$1/etc/dpkg/dpkg.cfg.d/vm-test"
  echo "create_main_cluster = false" >"$1/etc/postgresql-common/createcluster.conf"
}

image_packages() {
  IMAGE_TAR=$VM_CACHE/debian-$(image_key "$IMAGE_PACKAGES" "$IMAGE_POSTGRES" "$(declare -f image_settings)").tar
  [ -e "$IMAGE_TAR" ] && return
  note "fetching the packages of the nodes (once, some minutes)"
  image_settings "$1/settings"
  # The guests reach no mirror: what a page takes from Debian is in the image.
  "$VM_TREE/tools/bootstrap.sh" "$IMAGE_TAR.new" --format=tar --include="$IMAGE_PACKAGES" \
    --essential-hook="copy-in $1/settings/etc /" --customize-hook=': >"$1/etc/apt/sources.list"' >"$1/log" 2>&1 ||
    die "mmdebstrap: $(tail -n 5 "$1/log")"
  mv "$IMAGE_TAR.new" "$IMAGE_TAR"
}

# image_database ROOT FOLDER: a PostgreSQL cluster in FOLDER/pg, made by the programs below ROOT
image_database() {
  local owner
  owner=$(awk -F: '$1 == "postgres" { print $3 ":" $4 }' "$1/etc/passwd")
  mkdir -p "$2"
  install -d -m 700 -o "${owner%:*}" -g "${owner#*:}" "$2/pg"
  # shellcheck disable=SC2016  # variables of the inner shell
  unshare --mount --net --pid --fork --kill-child bash -euc '
    mount -t proc proc "$1/proc"
    mount --rbind /dev "$1/dev"
    mount -t tmpfs run "$1/run"
    mount --bind "$2" "$1/mnt"
    install -d -o "${3%:*}" -g "${3#*:}" "$1/run/postgresql"
    ip link set lo up
    as() { chroot --userspec="$3" "$1" env LC_ALL=C.UTF-8 HOME=/tmp "${@:4}"; }
    in=$4
    set -- "${@:1:3}"
    as "$@" $in/initdb -D /mnt/pg -A trust --no-sync -E UTF8
    cat >>"$2/pg/postgresql.conf" <<END
listen_addresses = '\''*'\''
unix_socket_directories = '\''/run/postgresql'\''
jit = off
END
    echo "host all all 10.77.0.0/16 trust" >>"$2/pg/pg_hba.conf"
    as "$@" $in/pg_ctl -D /mnt/pg -w -s -l /mnt/pg/first.log start
    as "$@" $in/psql -q postgres -c "create table beat (n bigint primary key, said text)"
    as "$@" $in/pg_ctl -D /mnt/pg -w -s stop
  ' - "$1" "$2" "$owner" "$IMAGE_PG_BIN" >"$2.log" 2>&1 || die "the database cannot be made: $(tail -n 5 "$2.log")"
}

# image_file FOLDER MIB FILE: an ext4 of what is in FOLDER
image_file() {
  truncate -s "$2M" "$3.new"
  mke2fs -q -t ext4 -E lazy_itable_init=0,root_owner=0:0 -d "$1" "$3.new" || die "no file system of $1"
  mv "$3.new" "$3"
}

image_prepare() {
  local work key
  work=$(mktemp -d "$VM_CACHE/image.XXXXXX")
  chmod 755 "$work"
  image_packages "$work"
  key=$(image_key "$IMAGE_TAR" "$(declare -f image_prepare image_database image_file)")
  IMAGE_ROOT=$VM_CACHE/root-$key.ext4
  IMAGE_DATA=$VM_CACHE/data-$key.ext4
  if [ ! -e "$IMAGE_DATA" ]; then
    note "making the disks of the nodes (once)"
    mkdir "$work/root"
    tar -xf "$IMAGE_TAR" -C "$work/root" --numeric-owner --exclude='./dev/*'
    echo "/dev/vda / ext4 defaults 0 0" >"$work/root/etc/fstab"
    image_file "$work/root" 2048 "$IMAGE_ROOT"
    image_database "$work/root" "$work/data"
    image_file "$work/data" 512 "$IMAGE_DATA"
  fi
  rm -rf "$work"
}
