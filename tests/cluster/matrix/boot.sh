#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The first process of a machine of the matrix, in namespaces of its own. The machine ends with its standard input.
# usage: boot.sh FOLDER NODE
set -e
umount -n -l /sys/fs/cgroup
mount -n -t cgroup2 none /sys/fs/cgroup
mount -n --bind "$1/$2/boot" /run
mount -n --bind "$1/$2/local" "$1/local"
echo $$ >/sys/fs/cgroup/init.scope/cgroup.procs
echo up
exec env --ignore-signal=CHLD cat >/dev/null # so that the kernel collects the orphans
