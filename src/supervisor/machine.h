/* SPDX-License-Identifier: Apache-2.0 */
/* All that the supervisor sees of its machine, and all that it can do to it. quorum-runner implements these functions
 * with processes and cgroups (src/runner/machine), the simulator with a model of them. None of them decides anything,
 * waits for a process, or calls the supervisor. */
#ifndef QD_SUPERVISOR_MACHINE_H
#define QD_SUPERVISOR_MACHINE_H

#include "group/table.h"

struct qd_machine;
struct qd_instance;
struct qd_definition;

/* ------------------------------------------------ processes */

/* The processes of one resource, with all that they start. It is identified by the names of group and resource. */
struct qd_scope {
	struct qd_machine *machine;
	const struct qd_table *table;
	const struct qd_table_group *group;
	const struct qd_table_resource *resource;
};

/* An operation may take several programs, one after the other. */
enum qd_agent_step {
	QD_CALL_MAIN = 0,
	QD_CALL_OPEN,	 /* before a start */
	QD_CALL_CLOSE,	 /* after the proof that it has stopped */
	QD_CALL_TESTS,	 /* after what says that it runs: the checks that the configuration adds */
	QD_CALL_AWAITED, /* before a start and its open: those of them that `on_failure` waits for */
	QD_CALL_COUNT,
};

/* One program to execute for a resource. */
struct qd_call {
	enum qd_resource_do what;
	enum qd_agent_step step;
	uint64_t token; /* of the resource's start; 0: unknown */
	bool forced;	/* QD_DO_STOP: asking politely was not enough */
	bool inspects;	/* a unit's check also answers qd_machine_is_exposed(), with QD_OCF_EXPOSED */
	bool withdraws; /* an address is removed, for which no program is executed */
	bool online;	/* the resource is said to run; else a check is a probe */
	bool has_run; /* it was started or seen running, so its file is executed whatever has become of its mode */
};

/* quorum-check is executed for it. */
static inline bool qd_step_is_test(enum qd_agent_step step)
{
	return step == QD_CALL_TESTS || step == QD_CALL_AWAITED;
}

/* The process of a call. */
struct qd_child {
	int32_t pid;		    /* 0: none */
	struct qd_child_link *link; /* the machine's, until qd_machine_release() */
};

/* How a process has ended. */
struct qd_exit {
	uint8_t status;
	uint8_t signal; /* 0: it has exited, with `status` */
};

static inline bool qd_exit_is_good(struct qd_exit end)
{
	return end.status == 0 && end.signal == 0;
}

enum qd_exec {
	QD_EXEC_PENDING = 0, /* the process has not reached its program yet */
	QD_EXEC_DONE,	     /* it has, or it has ended otherwise */
	QD_EXEC_FAILED,	     /* the program is missing or unsafe, or so is a secret */
	QD_EXEC_UNREADABLE,  /* its disk has given an error */
};

enum { QD_LINE_MAX = 200 };

/* What a process has printed last. */
struct qd_last_line {
	enum qd_cause test; /* the added check that it is about; QD_CAUSE_COUNT: none */
	char text[QD_LINE_MAX];
};

/* 0, or an errno. The end of the process is passed to qd_supervisor_exited(). */
int qd_machine_spawn(const struct qd_scope *scope, const struct qd_call *call, struct qd_child *child);
enum qd_exec qd_machine_exec_state(const struct qd_child *child);
/* Once for each process that was spawned, whether it has ended or not. */
void qd_machine_release(struct qd_machine *machine, struct qd_child *child, struct qd_last_line *line);

/* To each process of the scope, once; 0: SIGTERM. */
void qd_machine_signal(const struct qd_scope *scope, uint32_t signal);
/* SIGKILL to the scope, and to `pid`, which may still be on its way in; 0: none. The scope is thawed afterwards. */
void qd_machine_kill(const struct qd_scope *scope, int32_t pid);
/* Until qd_machine_kill(), no call in the scope runs a program that it has not reached. False: that cannot be done. */
bool qd_machine_halt(const struct qd_scope *scope);
/* SIGKILL to the process of one call, and to its process group. */
void qd_machine_kill_call(const struct qd_scope *scope, int32_t pid);
/* The same for what a call that has ended has left in its process group. */
void qd_machine_kill_rest(const struct qd_scope *scope, int32_t pid);
/* SIGKILL to every scope that belongs to no instance. */
void qd_machine_kill_strays(struct qd_machine *machine);

/* False: the kernel has refused it, or a process is outside. */
bool qd_machine_freeze(const struct qd_scope *scope, bool frozen);
/* Brings back the processes that have left the scope's cgroup, so that a freeze takes no time. */
void qd_machine_gather(const struct qd_scope *scope);
/* Takes in a copy of the command that an operator has started. Its pid; 0: there is none. */
int32_t qd_machine_take_manual_start(const struct qd_scope *scope);
/* There is such a copy. It is left where it is. */
bool qd_machine_has_manual_start(const struct qd_scope *scope);
/* From now on qd_supervisor_changed() is called with this number when the scope becomes empty; -1: it is not. */
int32_t qd_machine_watch(const struct qd_scope *scope);
void qd_machine_remove(const struct qd_scope *scope);

/* ------------------------------------------------ what a scope holds */

/* False when that cannot be told. */
bool qd_machine_is_empty(const struct qd_scope *scope);
uint32_t qd_machine_count(const struct qd_scope *scope);
/* How a command's main process has ended, if others outlive it; else a good exit. */
struct qd_exit qd_machine_main_exit(const struct qd_scope *scope);
bool qd_machine_is_freezing(const struct qd_scope *scope); /* a freeze was asked for */
bool qd_machine_is_frozen(const struct qd_scope *scope);   /* and all have come to rest */
/* Freezing its processes does not make it harmless, and `why` says so to people. */
bool qd_machine_is_exposed(const struct qd_scope *scope, char why[QD_LINE_MAX]);

struct qd_usage {
	uint64_t tasks;
	uint64_t memory_mib;
};
struct qd_usage qd_machine_usage(const struct qd_scope *scope);

/* The resource's script is an OCF agent, or calls one. */
bool qd_machine_script_is_ocf(const struct qd_scope *scope);
/* It has room for the few processes that a check needs. */
bool qd_machine_can_fork(struct qd_machine *machine);

/* How long some process has waited for memory since the boot; 0: the kernel does not tell. */
struct qd_span qd_machine_memory_stall(struct qd_machine *machine);
struct qd_memory {
	uint64_t total_kib;
	uint64_t available_kib; /* with free swap space */
};
struct qd_memory qd_machine_memory(struct qd_machine *machine);

/* ------------------------------------------------ notes for a later runner */

/* That the group was ever started here. It outlasts a boot, and the process of a start writes it. */
bool qd_machine_was_started(struct qd_machine *machine, const struct qd_table *table,
			    const struct qd_table_group *group);
void qd_machine_forget_started(struct qd_machine *machine, const struct qd_table *table,
			       const struct qd_table_group *group);
/* That a resource may run. It ends with the boot. */
bool qd_machine_is_noted(const struct qd_scope *scope);
void qd_machine_note(const struct qd_scope *scope, bool may_run);
/* The definition that the instance's group must be stopped with; NULL: nothing of it runs. */
void qd_machine_note_definition(const struct qd_instance *instance, const struct qd_definition *definition);
/* The ids of the groups that have one. Returns how many. */
uint32_t qd_machine_noted_groups(struct qd_machine *machine, uint32_t *ids, uint32_t cap);
/* With one user; NULL: it cannot be read. */
struct qd_definition *qd_machine_noted_definition(struct qd_machine *machine, uint32_t id);

/* ------------------------------------------------ memory, and people */

/* Uninitialized; NULL: there is no memory. */
struct qd_instance *qd_machine_new_instance(struct qd_machine *machine);
void qd_machine_free_instance(struct qd_machine *machine, struct qd_instance *instance);
void qd_machine_free_definition(struct qd_definition *definition);

/* What has happened, for the log and for counts that decide nothing. */
enum qd_tell {
	/* of a resource */
	QD_TELL_REASON = 0, /* the report has a new reason, or the same one again; QD_RESOURCE_ANY: of none */
	QD_TELL_FOUND_RUNNING,
	QD_TELL_STOP_FORCED,
	QD_TELL_STOPPED,
	QD_TELL_SLOW_CHECKS,	  /* their number has changed */
	QD_TELL_FAILURES_CLEARED, /* QD_RESOURCE_ANY: of all that it has or had */
	QD_TELL_MANUAL_START,	  /* its operation has `found` the pid */
	QD_TELL_EXPOSED,	  /* the last line of its operation says why */
	QD_TELL_THAWED,		  /* by somebody else */
	QD_TELL_DISKS_TAKEN,	  /* by another node, while it is suspended */
	QD_TELL_DISKS_NOT_HELD,	  /* when it is to resume */
	QD_TELL_INHERITED,	  /* an earlier runner may have left processes of it */
	/* of a group */
	QD_TELL_STATE,
	QD_TELL_SUSPENDED,
	QD_TELL_PAUSE_ENDS,
	QD_TELL_ABANDONED,
	QD_TELL_MAINTENANCE_BEGINS,
	QD_TELL_MAINTENANCE_ENDS,
	QD_TELL_MAINTENANCE_UNATTENDED,
	QD_TELL_MAINTENANCE_EXPIRED,
	QD_TELL_MAINTENANCE_UNTRACEABLE,
	QD_TELL_BAN_LIFTED,
	QD_TELL_DISKS_LOST,
	QD_TELL_DISKS_BACK, /* or unknown */
	QD_TELL_TABLE,	    /* a new one has come */
	QD_TELL_ADOPTED,
	QD_TELL_EARLIER_DEFINITION,
	QD_TELL_NOT_TAKEN, /* by the next runner */
	QD_TELL_COUNT,
};
void qd_machine_tell(struct qd_instance *instance, enum qd_tell notice, uint32_t resource,
		     struct qd_mono now);

/* The lease has ended while something depended on it. */
void qd_machine_lease_ended(struct qd_machine *machine, struct qd_mono now);
/* And that is still not harmless: the machine is to be reset, where it may be. */
void qd_machine_lease_overdue(struct qd_machine *machine);

#endif
