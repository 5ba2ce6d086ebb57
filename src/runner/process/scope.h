/* SPDX-License-Identifier: Apache-2.0 */
/* A scope: contains the processes of one resource, whatever they start and however they detach from their parents. They
 * can be identified, proved to have ended, and killed together without affecting another scope. A scope is a cgroup
 * plus all descendants of its members; a guard process retains the descendants of a start. Without cgroup v2, each
 * process started in a scope gets a guard, and the scope is everything below those guards. */
#ifndef QD_RUNNER_PROCESS_SCOPE_H
#define QD_RUNNER_PROCESS_SCOPE_H

#include "runner/process/cgroup.h"
#include "runner/process/process.h"

#include <stdbool.h>
#include <sys/types.h>

enum {
	QD_SCOPE_NAME_MAX = QD_CGROUP_NAME_MAX,
};

#define QD_SCOPES_PREFIX "quorumd-" /* of the name of a runner's scopes */

struct qd_scopes {
	struct qd_cgroups cgroups;
	int reports[2]; /* a pipe from the guards; -1: nothing is open */
	int changes_fd; /* readable: qd_scopes_changed() has something to tell; -1: it never has */
};

void qd_scopes_init(struct qd_scopes *r);
/* `name` tells this node's scopes from those of others on the machine. In cgroups, what an earlier process left is found
 * again. True with a sentence in why[why_cap]: there are no cgroups, and why. False: nothing can be started. */
bool qd_scopes_open(struct qd_scopes *r, const char *name, char *why, size_t why_cap);
void qd_scopes_close(struct qd_scopes *r);

/* This child lives in a scope, or keeps one. */
bool qd_scopes_have(const struct qd_scopes *r, pid_t child, const char *process_name);

/* As qd_process_spawn(). The end of the id that it returns is told by waitpid(), but with guards by
 * qd_scopes_collect(): there waitpid() tells of the guard, which goes when the scope is empty. */
pid_t qd_scope_spawn(const struct qd_scopes *r, const char *scope, const struct qd_process_start *start);

/* The next process of qd_scope_spawn() that has ended, by its guard's word; 0: none. The guard has sent SIGCHLD. */
pid_t qd_scopes_collect(const struct qd_scopes *r, int *status);
/* What waitpid() said of `pid` is not about the process that was started, which goes on or has been told of. */
bool qd_scopes_overrule(const struct qd_scopes *r, int status);

/* From now on tell when it becomes empty, or is entered. Its number; -1: nobody will tell. */
int qd_scope_watch(const struct qd_scopes *r, const char *scope);
/* Of the next one that has changed; -1: no more. */
int qd_scopes_changed(const struct qd_scopes *r);

/* Nobody lives in it. False when that cannot be told. */
bool qd_scope_is_empty(const struct qd_scopes *r, const char *scope);
/* How many do. */
uint32_t qd_scope_count(const struct qd_scopes *r, const char *scope);
/* How the process that a guard in its cgroup has started has failed, as waitpid() has it; 0: it has not. */
int qd_scope_crash(const struct qd_scopes *r, const char *scope);
/* `fn` for each of them. */
void qd_scope_each(const struct qd_scopes *r, const char *scope, qd_process_fn *fn, void *context);
/* A signal to each of them, once. */
void qd_scope_signal(const struct qd_scopes *r, const char *scope, int signal);
/* A process from outside is moved into it, with its descendants. False: it is not; without cgroups none is. */
bool qd_scope_take(const struct qd_scopes *r, const char *scope, pid_t pid);
/* Descendants that have left its cgroup are moved back, as far as that can be done. */
void qd_scope_gather(const struct qd_scopes *r, const char *scope);
/* As qd_cgroup_freeze() and its two questions. Without cgroups nothing is ever frozen. */
bool qd_scope_freeze(const struct qd_scopes *r, const char *scope, bool frozen);
bool qd_scope_is_freezing(const struct qd_scopes *r, const char *scope);
bool qd_scope_is_frozen(const struct qd_scopes *r, const char *scope);
/* SIGKILL to all that live in it, and to `pid`, which may still be on its way in; 0: nobody. To be said again until the
 * scope is empty. One that was frozen can be used again. */
void qd_scope_kill(const struct qd_scopes *r, const char *scope, pid_t pid);
/* SIGKILL to one that qd_scope_spawn() started and that has not ended, and to its process group. */
void qd_scope_kill_one(const struct qd_scopes *r, pid_t pid);
/* Freezes what is in its cgroup, or enters it, until qd_scope_kill(). False without cgroups. */
bool qd_scope_halt(const struct qd_scopes *r, const char *scope);
/* One that `leaves_nothing` has ended. */
void qd_scope_tidy(const struct qd_scopes *r, pid_t pid);
/* It is not needed any more. */
void qd_scope_remove(const struct qd_scopes *r, const char *scope);

#endif
