/* SPDX-License-Identifier: Apache-2.0 */
/* The main loop of a guard (runner/process/guard.h) after it has started its child: wait for the child,
 * report how it ended, then wait for all orphans. Standard input is the pipe for the report, and all signals
 * are blocked. */
#ifndef QD_OS_GUARD_WATCH_H
#define QD_OS_GUARD_WATCH_H

#include <stdbool.h>
#include <sys/types.h>

/* The name of one that lives in a cgroup; after its process has failed, with "-SIGNAL", or with "+STATUS" in
 * hexadecimal. */
#define QD_GUARD_PROGRAM "quorum-guard"

enum {
	QD_GUARD_NAME_BYTES = 16, /* as much as the kernel keeps of a process's name */
	QD_GUARD_GOES = 77,	  /* the exit status of one that is in no cgroup */
	QD_GUARD_NOT_STARTED = 126,
};

/* A later runner may read it: it never changes. */
struct qd_guard_report {
	pid_t guard;
	int status; /* of its process, as waitpid() has it */
};

/* `in_cgroup`: it reports only when others outlive its process, once more if the daemon that it has left fails, and ends
 * as the last report says. `leaves_nothing`: the process's group is killed when it ends. */
_Noreturn void qd_guard_watch(pid_t child, bool in_cgroup, bool leaves_nothing);

#endif
