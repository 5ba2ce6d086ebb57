/* SPDX-License-Identifier: Apache-2.0 */
/* A scope: contains the processes of one resource, whatever they start and however they detach from their parents. They
 * can be identified, proved to have ended, and killed together without affecting another scope. A scope is a cgroup
 * plus all descendants of its members; a guard process retains the descendants of a command. Without cgroup v2, each
 * process started in a scope gets a guard, and the scope is everything below those guards. */
#ifndef QD_RUNNER_PROCESS_ROOM_H
#define QD_RUNNER_PROCESS_ROOM_H

#include "runner/process/cgroup.h"
#include "runner/process/process.h"

#include <stdbool.h>
#include <sys/types.h>

enum {
	QD_ROOM_NAME_MAX = QD_CGROUP_NAME_MAX,
};

#define QD_ROOMS_PREFIX "quorumd-" /* of the name of a runner's rooms */

struct qd_rooms {
	struct qd_cgroups cgroups;
	int reports[2]; /* a pipe from the guards; -1: nothing is open */
	int changes_fd; /* readable: qd_rooms_changed() has something to tell; -1: it never has */
};

void qd_rooms_init(struct qd_rooms *r);
/* `name` tells this node's rooms from those of others on the machine. In cgroups, what an earlier process left is found
 * again. True with a sentence in why[why_cap]: there are no cgroups, and why. False: nothing can be started. */
bool qd_rooms_open(struct qd_rooms *r, const char *name, char *why, size_t why_cap);
void qd_rooms_close(struct qd_rooms *r);

/* This child lives in a room, or keeps one. */
bool qd_rooms_have(const struct qd_rooms *r, pid_t child, const char *process_name);

/* As qd_process_spawn(). The end of the id that it returns is told by waitpid(), but with guards by
 * qd_rooms_collect(): there waitpid() tells of the guard, which goes when the room is empty. */
pid_t qd_room_spawn(const struct qd_rooms *r, const char *room, const struct qd_process_start *start);

/* The next process of qd_room_spawn() that has ended, by its guard's word; 0: none. The guard has sent SIGCHLD. */
pid_t qd_rooms_collect(const struct qd_rooms *r, int *status);
/* What waitpid() said of `pid` is not about the process that was started, which goes on or has been told of. */
bool qd_rooms_overrule(const struct qd_rooms *r, int status);

/* From now on tell when it becomes empty, or is entered. Its number; -1: nobody will tell. */
int qd_room_watch(const struct qd_rooms *r, const char *room);
/* Of the next one that has changed; -1: no more. */
int qd_rooms_changed(const struct qd_rooms *r);

/* Nobody lives in it. False when that cannot be told. */
bool qd_room_is_empty(const struct qd_rooms *r, const char *room);
/* How many do. */
uint32_t qd_room_count(const struct qd_rooms *r, const char *room);
/* The signal that has ended the process that a guard in its cgroup has started; 0: none. */
int qd_room_crash(const struct qd_rooms *r, const char *room);
/* `fn` for each of them. */
void qd_room_each(const struct qd_rooms *r, const char *room, qd_process_fn *fn, void *context);
/* A signal to each of them, once. */
void qd_room_signal(const struct qd_rooms *r, const char *room, int signal);
/* A process from outside is moved into it, with its descendants. False: it is not; without cgroups none is. */
bool qd_room_take(const struct qd_rooms *r, const char *room, pid_t pid);
/* Descendants that have left its cgroup are moved back, as far as that can be done. */
void qd_room_gather(const struct qd_rooms *r, const char *room);
/* As qd_cgroup_freeze() and its two questions. Without cgroups nothing is ever frozen. */
bool qd_room_freeze(const struct qd_rooms *r, const char *room, bool frozen);
bool qd_room_is_freezing(const struct qd_rooms *r, const char *room);
bool qd_room_is_frozen(const struct qd_rooms *r, const char *room);
/* SIGKILL to all that live in it, and to `pid`, which may still be on its way in; 0: nobody. To be said again until the
 * room is empty. One that was frozen can be used again. */
void qd_room_kill(const struct qd_rooms *r, const char *room, pid_t pid);
/* SIGKILL to one that qd_room_spawn() started, not `guarded`, and that has not ended, and to its process group. */
void qd_room_kill_one(const struct qd_rooms *r, pid_t pid);
/* One that `leaves_nothing` has ended. */
void qd_room_tidy(const struct qd_rooms *r, pid_t pid);
/* It is not needed any more. */
void qd_room_remove(const struct qd_rooms *r, const char *room);

#endif
