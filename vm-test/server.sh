# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Machines that share a disk with a database: a target, and nodes with the installed product. Sourced by cases.
#
#   servers_prepare               images, programs, the target's disks
#   server_start NAME             boot; each time from the same image: what it has written is gone
#   server_disks NAME             log the kernel in to the target; /dev/disk/by-id/wwn-... is there afterwards
#   SERVER_DISK                   the shared disk's name there
#   SERVER_PATHS                  a case that sets it to 2 gets both portals, and dm-multipath
#   SERVER_VOLUME=yes             the file system has 128 MiB and begins at 1 MiB, which leaves room for LVM or md
#   SERVER_COPY=LUN               that one begins as a copy of the shared disk
#   SERVER_PROCESSORS             of each node; 1
#   SERVER_NVME=yes               the nodes reach the LUNs by NVMe/TCP
# shellcheck source=vm-test/image.sh
. "$VM_HERE/image.sh"

# shellcheck disable=SC2034  # for wait_until: a question costs such a guest a good part of a second
VM_PAUSE=1
SERVER_PATHS=1
SERVER_REPLACEMENT_S=10 # the kernel gives a silent path up
SERVER_LUN=2
SERVER_MULTIPATH=multipath.conf
SERVER_COPY=
# shellcheck disable=SC2034  # for cases
SERVER_AGENT=/usr/lib/ocf/resource.d/quorumd/disk
SERVER_VOLUME=no
SERVER_PROCESSORS=1
SERVER_NVME=${SERVER_NVME:-no}

# server_disk LUN: its name on the nodes
server_disk() {
  local serial=71756f72${1}0000000000000000
  [ "$1" -lt 10 ] || serial=71756f73${1}f0000000000000000
  if [ "$SERVER_NVME" = yes ]; then
    printf '/dev/disk/by-id/nvme-uuid.71756f72-0000-4000-8000-%012d\n' "$1"
  else
    echo "/dev/disk/by-id/wwn-0x6001405${serial:0:25}"
  fi
}
SERVER_DISK=$(server_disk $SERVER_LUN)

# The product as `make install` puts it, without what is for developers and readers.
servers_install() {
  local to=$VM_RUN/overlay/install
  make -s -C "$VM_TREE" install DESTDIR="$to" >"$VM_RUN/build.log" 2>&1 ||
    die "cannot install: $(tail -n 5 "$VM_RUN/build.log")"
  rm -rf "$to"/usr/local/{share,include,lib}
  find "$to" -type f -executable -size +100k -exec strip {} +
  install -D "$VM_HERE/$SERVER_MULTIPATH" "$to/etc/multipath.conf"
  cp "$VM_HERE/vm-init" "$VM_RUN/overlay/"
}

# servers_packages COMMIT: those of that release in /root/old, and those of `make deb` in /root/new
servers_packages() {
  local old home=$VM_RUN/overlay/install/root
  old=$("$VM_TREE/tests/upgrade/released_deb.sh" "$1") || die "no packages of $1"
  install -D -t "$home/old" "$old"/{quorumd,libquorumd0}_*.deb
  install -D -t "$home/new" "$VM_TREE"/build/deb/{quorumd,libquorumd0}_*.deb || die "run make deb first"
}

# The target's store, with the database on LUN 2, and what the case has put into $VM_RUN/store.
servers_store() {
  local lun=$VM_RUN/store/lun$SERVER_LUN
  mkdir -p "$VM_RUN/store"
  cp --sparse=always "$IMAGE_DATA" "$lun"
  if [ $SERVER_VOLUME = yes ]; then
    mv "$lun" "$VM_RUN/volume"
    resize2fs -f "$VM_RUN/volume" 128M >/dev/null 2>&1 || die "the file system cannot be shrunk"
    dd if="$VM_RUN/volume" of="$lun" bs=4k seek=256 count=32k conv=sparse status=none
  fi
  truncate -s 513M "$lun" # the last one is beside the file system
  [ -z "$SERVER_COPY" ] || cp --sparse=always "$lun" "$VM_RUN/store/lun$SERVER_COPY"
  truncate -s 1G "$VM_RUN/target.a.store.disk"
  mke2fs -q -t ext4 -d "$VM_RUN/store" "$VM_RUN/target.a.store.disk"
  rm -r "$VM_RUN/store"
  truncate -s 16M "$VM_RUN/target.b.state.disk"
  mke2fs -q -t ext4 "$VM_RUN/target.b.state.disk"
}

# In place of servers_prepare: machines without the product, to be started with systemd=yes, that load modules by themselves.
servers_with_systemd() {
  local to=$VM_RUN/overlay/install unit file
  install -D -m 644 -t "$to/etc/systemd/system" "$VM_HERE/vm-shell.service"
  mkdir -p "$to/etc/systemd/system/graphical.target.wants"
  ln -s ../vm-shell.service "$to/etc/systemd/system/graphical.target.wants/"
  # What only costs time here.
  for unit in multipathd.{service,socket} {getty@tty1,serial-getty@ttyS0,ldconfig,e2scrub_reap}.service timers.target; do
    ln -s /dev/null "$to/etc/systemd/system/$unit"
  done
  # shellcheck disable=SC2086,SC2154  # lists of names, of kernel.sh
  for file in $(kernel_module_files $VM_MODS_target $VM_MODS_node) "$VM_MODULES/lib/modules/$VM_VERSION"/modules.*; do
    install -D -m 644 "$file" "$to/usr/lib/modules/${file##*/lib/modules/}"
  done
}

servers_prepare() {
  image_prepare
  servers_install
  servers_store
}

servers_target_start() {
  local kernel=()
  [ "$SERVER_NVME" = no ] || kernel=(with_newer_kernel)
  "${kernel[@]}" guest_start target target state=sync portals="$SERVER_PATHS" nvme="$SERVER_NVME" "${TARGET_OPTIONS[@]}"
}

server_start() {
  # In several threads, QEMU 7.2 can hang a guest whose kernel patches its own code, as for a static key.
  # shellcheck disable=SC2034  # for guest_start
  [ "$SERVER_PROCESSORS" = 1 ] || local GUEST_THREAD=single
  GUEST_QEMU=(-m 768 -smp "$SERVER_PROCESSORS" -drive "file=$IMAGE_ROOT,format=raw,if=virtio,snapshot=on")
  guest_start "$1" server "${@:2}" volumes=$SERVER_VOLUME nvme="$SERVER_NVME"
  # shellcheck disable=SC2034  # for guest_start
  GUEST_QEMU=()
}

# udev needs some seconds here for the names of a new disk.
server_has_disk() { guest_exec "$1" "test -e $SERVER_DISK"; }
server_disks() {
  if [ "$SERVER_NVME" = yes ]; then server_connect "$1"; else server_log_in "$1"; fi
}

# servers_disks NAME...: side by side
servers_disks() {
  local name pid pids=() status=0
  for name; do
    server_disks "$name" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || status=1; done
  return $status
}

server_connect() {
  local number
  for ((number = 0; number < SERVER_PATHS; number++)); do
    guest_exec "$1" "nvme connect -t tcp -a 10.77.$number.10 -s 4420 -n nqn.2026-01.test:target" || return
  done
  wait_until 90 server_has_disk "$1"
}

server_log_in() {
  local node portal
  [ "$SERVER_PATHS" = 1 ] || guest_exec "$1" multipathd
  for portal in $TARGET_PORTAL $TARGET_PORTAL_2; do
    node="iscsiadm -m node -T $TARGET_IQN -p $portal"
    guest_exec "$1" "$node -o new && $node -o update -n node.session.timeo.replacement_timeout -v $SERVER_REPLACEMENT_S && $node --login" || return
    [ "$SERVER_PATHS" != 1 ] || break
  done
  wait_until 90 server_has_disk "$1" && { [ "$SERVER_PATHS" = 1 ] || wait_until 90 server_has_paths "$1" 2; }
}

# server_has_paths NAME COUNT [DISK]: that dm-multipath uses
server_has_paths() {
  local disk=${3:-$SERVER_DISK}
  [ "$(guest_exec "$1" "udevadm settle; multipathd show map 3${disk##*0x} raw format %N" | xargs)" = "$2" ]
}

# portal NUMBER NODE add|del: add makes it silent towards that node
portal() { guest_exec target "ip route $3 blackhole 10.77.$1.${2#node}/32"; }
