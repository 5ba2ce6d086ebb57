# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# Machines that share a disk with a database: a target, and nodes with the installed product. Sourced by cases.
#
#   servers_prepare               images, programs, the target's disks
#   server_start NAME             boot; each time from the same image: what it has written is gone
#   server_disks NAME             log the kernel in to the target; /dev/disk/by-id/wwn-... is there afterwards
#   SERVER_DISK                   the shared disk's name there
#   SERVER_PATHS                  a case that sets it to 2 gets both portals, and dm-multipath
# shellcheck source=vm-test/image.sh
. "$VM_HERE/image.sh"

# shellcheck disable=SC2034  # for wait_until: a question costs such a guest a good part of a second
VM_PAUSE=1
SERVER_PATHS=1
SERVER_REPLACEMENT_S=10 # the kernel gives a silent path up
SERVER_LUN=2
SERVER_DISK=/dev/disk/by-id/wwn-0x600140571756f72${SERVER_LUN}0000000000000000

# The product as `make install` puts it, without what is for developers and readers.
servers_install() {
  local to=$VM_RUN/overlay/install
  make -s -C "$VM_TREE" install DESTDIR="$to" >"$VM_RUN/build.log" 2>&1 ||
    die "cannot install: $(tail -n 5 "$VM_RUN/build.log")"
  rm -rf "$to"/usr/local/{share,include,lib}
  find "$to" -type f -executable -size +100k -exec strip {} +
  install -D "$VM_HERE/multipath.conf" "$to/etc/multipath.conf"
  cp "$VM_HERE/vm-init" "$VM_RUN/overlay/"
}

# The target's store, with the database on LUN 2, and what the case has put into $VM_RUN/store.
servers_store() {
  mkdir -p "$VM_RUN/store"
  cp --sparse=always "$IMAGE_DATA" "$VM_RUN/store/lun$SERVER_LUN"
  truncate -s +1M "$VM_RUN/store/lun$SERVER_LUN" # beside the file system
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
    install -D -m 644 "$file" "$to/usr${file#"$VM_MODULES"}"
  done
}

servers_prepare() {
  image_prepare
  servers_install
  servers_store
}

server_start() {
  GUEST_QEMU=(-m 768 -drive "file=$IMAGE_ROOT,format=raw,if=virtio,snapshot=on")
  guest_start "$1" server "${@:2}"
  # shellcheck disable=SC2034  # for guest_start
  GUEST_QEMU=()
}

# udev needs some seconds here for the names of a new disk.
server_has_disk() { guest_exec "$1" "test -e $SERVER_DISK"; }
server_disks() {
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
