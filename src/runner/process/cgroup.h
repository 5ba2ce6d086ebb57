/* SPDX-License-Identifier: Apache-2.0 */
/* One cgroup (v2) for the processes of each resource, below this process's own cgroup. A process and all that it starts
 * stay in their cgroup whatever happens to their parents, unless root moves them. The runner can therefore identify
 * them, kill them together, and prove that they have ended. No controller is used. */
#ifndef QD_RUNNER_PROCESS_CGROUP_H
#define QD_RUNNER_PROCESS_CGROUP_H

#include "runner/process/process.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum {
	QD_CGROUP_NAME_MAX = 160, /* a group's name, a resource's name, and what is between them */
	QD_CGROUP_FOLDER_MAX = 512,
	QD_CGROUP_PATH_MAX = QD_CGROUP_FOLDER_MAX + QD_CGROUP_NAME_MAX + 32,
};

struct qd_cgroups {
	char folder[QD_CGROUP_FOLDER_MAX]; /* of all of them; "": there are none */
	size_t mount_bytes;		   /* of `folder`: /proc/N/cgroup has the rest */
	bool has_kill;			   /* cgroup.kill, Linux 5.14 */
};

/* The folder `name` below this process's own cgroup; or below another one, where an earlier process has left
 * processes in it. False, and a
 * sentence in why[why_cap]: this machine has no cgroup v2 that can be used. */
bool qd_cgroups_open(struct qd_cgroups *c, const char *name, char *why, size_t why_cap);
/* Those that are there, of whatever time; `fn` may remove it. */
typedef void qd_cgroup_fn(void *context, const char *name);
void qd_cgroups_list(const struct qd_cgroups *c, qd_cgroup_fn *fn, void *context);
/* Remove those that are empty, and the folder with the last of them. */
void qd_cgroups_close(struct qd_cgroups *c);

/* Of any of them. Never where there are none. */
bool qd_cgroups_have(const struct qd_cgroups *c, pid_t pid);

/* Make it, if it is not there yet. Its folder, opened, to be closed by the caller; -1 (errno). */
int qd_cgroup_make(const struct qd_cgroups *c, const char *name);
/* Nobody lives in it, or there is none. False when that cannot be told. */
bool qd_cgroup_is_empty(const struct qd_cgroups *c, const char *name);
/* The file that tells so, and changes with it. */
void qd_cgroup_events(const struct qd_cgroups *c, const char *name, char path[QD_CGROUP_PATH_MAX]);
/* It lives in it, or in one below it; "": in any of them. */
bool qd_cgroup_has(const struct qd_cgroups *c, const char *cgroup, pid_t pid);
/* Move it there. */
void qd_cgroup_take(const struct qd_cgroups *c, const char *name, pid_t pid);
/* `fn` for each that lives in it. */
void qd_cgroup_each(const struct qd_cgroups *c, const char *name, qd_process_fn *fn, void *context);
/* None of them runs code of its own until it is thawed; or that thaw. False: the kernel has refused it. */
bool qd_cgroup_freeze(const struct qd_cgroups *c, const char *name, bool frozen);
/* That was asked for. */
bool qd_cgroup_is_freezing(const struct qd_cgroups *c, const char *name);
/* All have come to rest. One that sleeps in the kernel does when it wakes. */
bool qd_cgroup_is_frozen(const struct qd_cgroups *c, const char *name);
/* SIGKILL to all that are in it, at once. Without `has_kill` it does nothing. */
void qd_cgroup_kill(const struct qd_cgroups *c, const char *name);
/* Fails while somebody lives in it. */
void qd_cgroup_remove(const struct qd_cgroups *c, const char *name);

#endif
