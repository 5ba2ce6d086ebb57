/* SPDX-License-Identifier: Apache-2.0 */
/* The four questions that are asked of the services themselves (docs/internals/testing.md): once (once.c), served
 * (constraints.c, one_death.c), spared (spared.c) and true (status.c). */
#ifndef QD_SIM_JUDGE_H
#define QD_SIM_JUDGE_H

#include <stdbool.h>
#include <stdint.h>

/* Why a copy that was online may be ended. None of these is an excuse: each answers "spared" with no. */
#define SIM_STOP_REASONS(X)                                                                                  \
	X(UNHEALTHY,                                                                                         \
	  "it has crashed, its checks hang or are missing, or its node has lost its disks, link or memory")  \
	X(ORDERED, "an operator has moved, stopped, restarted, changed or removed it")                       \
	X(NODE_LEAVES, "its node is drained, shut down or removed")                                          \
	X(FAILBACK, "it fails back")                                                                         \
	X(RELATED, "a group that it depends on, or yields to, stops or starts")                              \
	X(OUTSIDE, "its node was outside of a view, which could start it")                                   \
	X(NO_LEASE, "its lease has ended, and it cannot be suspended")

/* What the manual lists as not survived: the question, and how its row of docs/explanation/failure-modes.md begins. */
#define SIM_EXCUSES(X)                                                                                       \
	X(CLOCK_STOOD, "once", "A hypervisor freezes the guest's clocks")                                    \
	X(TIMES_SHORTENED, "once", "`times` are made shorter, and a node restarts at once")                  \
	X(LATE_STOP, "once", "With `watchdog: none`, a group that cannot be suspended stops late")           \
	X(AT_CHALLENGE, "once", "With `start_at: challenge`, a node hangs")                                  \
	X(RUNNER_GONE, "once", "quorumd, runner, spare and `quorum-hold` are killed together")               \
	X(STUCK, "served", "A resource cannot be stopped, and is not harmless")                              \
	X(BANNED, "served", "A group has failed on its owners")                                              \
	X(LATE, "served", "A stop is slow, or a lossy node stays out")                                       \
	X(NOT_RESUMED, "spared", "A node loses its lease, and is back in another view")                      \
	X(NOT_ADOPTED, "spared", "quorumd is killed")                                                        \
	X(INTERRUPTED, "spared", "The runner is replaced while it changes, suspends or resumes a group")     \
	X(STALL_ALONE, "spared", "A node stalls, and has no other check to compare")                         \
	X(STORE_HANGS, "true", "A node is lost while the `state_dir` of another one takes no write")         \
	X(LEADER_LEAVES, "true", "All nodes shut down, and the leader waits for a slow stop")                \
	X(HANGS_UNSEEN, "true", "A command or unit hangs, and has no check")                                 \
	X(UNSUPERVISED, "true", "The runner is killed or hangs")                                             \
	X(UNCHECKED, "true", "A node stalls for up to four times `check_timeout`, or cannot fork")

#define SIM_STOP_ENUM(name, text) SIM_STOP_##name,
enum sim_stop_reason { SIM_STOP_REASONS(SIM_STOP_ENUM) SIM_STOP_COUNT };
#undef SIM_STOP_ENUM

#define SIM_EXCUSE_ENUM(name, question, row) SIM_EXCUSE_##name,
enum sim_excuse { SIM_EXCUSES(SIM_EXCUSE_ENUM) SIM_EXCUSE_COUNT };
#undef SIM_EXCUSE_ENUM

struct sim;
struct sim_machine;
struct qd_group_order;
struct qd_instance;

/* --- once.c */
bool once_acts(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part);
/* Some of it acts there, without an excuse. */
bool supervisor_run(const struct sim *s, const struct sim_machine *m, uint32_t group);
/* Its lease is over, and nothing resets its machine. */
bool once_is_late(const struct sim *s, const struct sim_machine *m, uint32_t group);
void once_check_order(struct sim *s, struct sim_machine *m, uint32_t group,
		      const struct qd_group_order *start);
void once_note_resumption(struct sim *s, struct sim_machine *m, uint32_t group, uint64_t token);
/* Another machine has started that resource since this one did. */
bool once_is_superseded(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part);
void once_check_start(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part,
		      uint64_t token);
void once_check_manual_start(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part);
void once_check_report(struct sim *s, const struct sim_machine *m, const struct qd_instance *instance);
void once_check_armed(struct sim *s, const struct sim_machine *m, uint32_t group,
		      uint32_t part); /* a start is forked */
void once_check_wakes(struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part);

/* --- spared.c */
/* A runner ends some of it. */
void spared_check(struct sim *s, struct sim_machine *m, uint32_t group);
void spared_note_online(struct sim *s, struct sim_machine *m, const struct qd_instance *instance);
void spared_note_crash(struct sim *s, struct sim_machine *m, uint32_t group);
void spared_note_loss(struct sim *s, struct sim_machine *m, uint32_t group); /* with its machine */
void spared_note_order(struct sim *s, uint32_t group);
void spared_note_step(struct sim *s, struct sim_machine *m); /* of its quorumd */
void spared_note_view(struct sim *s, uint64_t members);

/* --- unfit.c */
void unfit_check_reset(struct sim *s, struct sim_machine *m);

/* --- status.c */
/* All of it works there. */
bool status_serves(const struct sim *s, const struct sim_machine *m, uint32_t group);
void status_check(struct sim *s); /* SIM_LOOK_STATUS */

#endif
