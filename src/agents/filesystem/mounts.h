/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and changes mounts with libmount: those in this process's mount namespace, and their copies in all other
 * namespaces. */
#ifndef QD_AGENTS_FILESYSTEM_MOUNTS_H
#define QD_AGENTS_FILESYSTEM_MOUNTS_H

#include <stdbool.h>
#include <sys/types.h>

enum { QD_MOUNTS_WHY_MAX = 200 }; /* as much as the cluster shows */

/* What a directory shows. */
struct qd_mount {
	dev_t device; /* 0: nothing is mounted on it. Its major number is 0 where it is on no block device. */
	bool read_only;
	bool shut_down;
};

/* False: the kernel's table cannot be read. */
bool qd_mounts_at(const char *directory, struct qd_mount *mount);
/* /etc/fstab mounts something there when the machine starts. */
bool qd_mounts_at_boot(const char *directory);
/* The device is mounted whole on another directory than this one, and /etc/fstab says so: it is the machine's own. */
bool qd_mounts_is_machines(dev_t device, const char *directory);
/* The device of an open file, by the table of process `pid`; 0: that has not its mount. A file system that was shut down answers
 * no stat(). */
dev_t qd_mounts_device_of(int fd, pid_t pid);

struct qd_mount_order {
	const char *source;
	const char *directory;
	const char *type; /* "": libmount finds out */
	const char *options;
};

bool qd_mounts_ask_read_only(const char *options);
/* 0; else the errno of mount(2), or -1, and libmount's words. */
int qd_mounts_add(const struct qd_mount_order *order, char why[QD_MOUNTS_WHY_MAX]);

/* Unmount it everywhere in this namespace. Other file systems that are mounted on its folders are detached, and their users are
 * left alone. False: a mount is left. */
bool qd_mounts_remove(dev_t device, char why[QD_MOUNTS_WHY_MAX]);
/* Detach its copies in all other namespaces. False: one is left. */
bool qd_mounts_remove_copies(dev_t device, char why[QD_MOUNTS_WHY_MAX]);

#endif
