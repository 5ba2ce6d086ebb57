/* SPDX-License-Identifier: Apache-2.0 */
/* An instance lock: a name that only one process on this machine can hold at a time. The lock ends with its
 * process, however that ends. It leaves nothing on disk, and programs that the holder starts do not inherit
 * it. */
#ifndef QD_OS_PROCESS_LOCK_H
#define QD_OS_PROCESS_LOCK_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum {
	QD_PROCESS_LOCK_NAME_MAX = 100, /* of a socket's name: 108, with a NUL at either end */
};

/* "<role> of node 1 of payroll, machine 0123456789abcdef", cut at the cluster's name: as much of it as fits tells apart. */
void qd_process_lock_name(const char *role, const uint8_t machine_id[16], uint32_t node_id,
			  const char *cluster, char to[QD_PROCESS_LOCK_NAME_MAX]);

/* The descriptor to keep open, or a negative errno: -EADDRINUSE, another process has it (*holder: its id; 0: not known). A
 * name that somebody without root's rights sits on is nobody's: -EPERM, and *holder. */
int qd_process_lock_take(const char *name, pid_t *holder);

/* Somebody else has claimed it since it was asked last. `fd`: qd_process_lock_take()'s. */
bool qd_process_lock_is_wanted(int fd);

#endif
