/* SPDX-License-Identifier: Apache-2.0 */
/* Starts a program with chosen descriptors, and reports at once if it cannot be executed. The caller waits until it is
 * loaded. For a child that must enter a cgroup, change its user or read files first, see os/process.h. */
#ifndef QD_OS_POSIX_SPAWN_H
#define QD_OS_POSIX_SPAWN_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

enum {
	QD_SPAWN_FDS_MAX = 8, /* more than any caller needs */
	/* In place of a descriptor. Neither is a negative errno, which stays an error. */
	QD_SPAWN_KEEP = INT_MIN, /* ours of that number */
	QD_SPAWN_NULL,		 /* /dev/null */
};

enum qd_spawn_group { QD_SPAWN_OUR_GROUP = 0, QD_SPAWN_OWN_GROUP };

struct qd_spawn {
	const char *file;	      /* NULL: argv[0]. A name without a slash is searched for in PATH. */
	const char *const *argv;      /* ends with NULL, as does `variables` */
	const char *const *variables; /* NULL: our environment */
	int fds[QD_SPAWN_FDS_MAX];    /* fds[i] becomes its descriptor i */
	int fds_count;
	bool closes_others; /* even those without FD_CLOEXEC; 0, 1 and 2 stay */
	bool unblocks_signals;
	enum qd_spawn_group group;
};

/* 0 and *pid, or an errno. */
int qd_spawn(const struct qd_spawn *s, pid_t *pid);

/* Runs a program to its end. `to` gets the beginning of its standard output, without the blanks at the end; its other output is
 * dropped. Its exit status; -1: it was not started, or was killed. */
int qd_spawn_output(const char *const *argv, char *to, size_t cap_bytes);

#endif
