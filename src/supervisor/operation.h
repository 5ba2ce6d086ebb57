/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the operations of one resource, one at a time, and tracks the processes that they leave behind. It knows nothing
 * of orders, leases or time limits: the caller says what to run, and when its time is over. Pure. */
#ifndef QD_SUPERVISOR_OPERATION_H
#define QD_SUPERVISOR_OPERATION_H

#include "supervisor/machine.h"

/* operation.c has the table of transitions.
 *
 *   IDLE --ask--> ASKED --step--> RUNNING --exited--> LEAVING --> DONE --take--> IDLE
 *                   |                 |  (a start, a check that says "runs")   ^
 *                   +-----------------+----------------------------------------+
 */
enum qd_operation_phase {
	QD_OPERATION_IDLE = 0,
	QD_OPERATION_ASKED,
	QD_OPERATION_QUEUED, /* a check, behind the straggler of an earlier one */
	QD_OPERATION_RUNNING,
	QD_OPERATION_LEAVING,  /* the call has ended, and what it left behind is waited for */
	QD_OPERATION_FREEZING, /* the resource's processes come to rest */
	QD_OPERATION_DONE,
	QD_OPERATION_PHASE_COUNT,
};

/* Why the last operation went as it did. A later outcome replaces an earlier one, except QD_OPERATION_KILLED. */
enum qd_operation_outcome {
	QD_OPERATION_ANSWERED = 0,   /* by `exit`, or by a look at the processes */
	QD_OPERATION_NOT_BEGUN,	     /* `problem` says why */
	QD_OPERATION_NOT_EXECUTED,   /* QD_EXEC_FAILED or QD_EXEC_UNREADABLE */
	QD_OPERATION_REFUSED,	     /* qd_agent_refuses() */
	QD_OPERATION_NOT_FROZEN,     /* the kernel has refused it */
	QD_OPERATION_EXPOSED,	     /* so it was thawed again */
	QD_OPERATION_COMMAND_ENDED,  /* it has crashed, or no process of it is left */
	QD_OPERATION_FEW_PROCESSES,  /* `found` of at_least */
	QD_OPERATION_MANY_TASKS,     /* `found` of max_tasks */
	QD_OPERATION_MUCH_MEMORY,    /* `found` of max_memory_mib */
	QD_OPERATION_PROCESSES_LEFT, /* although the agent says that nothing runs */
	QD_OPERATION_KILLED,	     /* its time was over, or it was not wanted any more */
	QD_OPERATION_OUTCOME_COUNT,
};

/* What the next step kills. */
enum qd_operation_kill {
	QD_KILL_NOTHING = 0,
	QD_KILL_OLD_TESTS, /* the start goes on with the resource's present ones */
	QD_KILL_CALL,
	QD_KILL_CALL_UNAWAITED, /* the answer does not wait for its end: it may sleep on a disk */
	QD_KILL_SCOPE,
};

/* Whether the resource may run. If so, a check that cannot be carried out proves no stop. */
enum qd_presence {
	QD_PRESENCE_NONE = 0,
	QD_PRESENCE_NOTED,     /* by an earlier runner */
	QD_PRESENCE_SEEN,      /* started, or seen running, since its last proved stop */
	QD_PRESENCE_UNSTARTED, /* proved to be stopped without its agent, which has done nothing since */
};

/* Whether freezing its processes makes the resource harmless: qd_machine_is_exposed(). */
enum qd_exposure_seen {
	QD_EXPOSURE_UNSEEN = 0, /* since its start */
	QD_EXPOSURE_NONE,
	QD_EXPOSURE_FOUND,
};

/* The process that a command became. */
enum qd_main_process {
	QD_MAIN_UNKNOWN = 0, /* there is none, or this runner is not told of its end */
	QD_MAIN_RUNS,
	QD_MAIN_ENDED,
	QD_MAIN_GONE, /* of an agent: so are all processes that its start had left */
};

/* The durations of a resource's checks while it is online. */
struct qd_check_durations {
	uint32_t count;
	uint32_t last_us;
	uint32_t longest_us;
	uint64_t sum_us;
};

struct qd_operation {
	/* the operation in progress, or the last one */
	enum qd_operation_phase phase;
	enum qd_resource_do what;
	enum qd_agent_step step;
	enum qd_operation_kill kill;
	enum qd_operation_outcome outcome;
	enum qd_resource_did did;
	struct qd_child child;
	enum qd_exec exec; /* of its last call, when that ended or was killed */
	struct qd_exit exit;
	int problem; /* an errno */
	uint64_t found;
	bool has_spawned;
	struct qd_mono begun_at;
	struct qd_mono poll_at; /* QD_NEVER: not by the clock */
	struct qd_mono leave_by;
	struct qd_span pause; /* between two polls */
	struct qd_last_line line;
	struct qd_fault fault; /* as the lifecycle was told */

	/* the resource */
	uint64_t token; /* of its last start */
	enum qd_presence presence;
	enum qd_exposure_seen exposure;
	bool is_noted;	       /* qd_machine_note() has said that it may run */
	bool agent_is_missing; /* at its last call */
	bool cannot_execute;   /* its last call has found no process, or no program for what may run */
	bool was_left_alone;   /* in maintenance, since a command's last check or an agent's last start */
	bool has_processes;    /* as last seen while nothing was done for it */
	int32_t watch;	       /* of its scope; -1: none */
	int32_t straggler_pid; /* of a call that was killed, and still sleeps in the kernel; 0: none */
	enum qd_resource_do straggler_does;
	struct qd_mono hangs_since; /* every check since then has timed out; QD_NEVER: the last one has not */
	struct qd_mono
		unreadable_at; /* its agent cannot be read, which counts from then on; QD_NEVER: it can */
	int32_t starter_pid;   /* of its last start, which may be the guard of what that left behind */
	enum qd_main_process main_process;
	struct qd_exit main_exit; /* QD_MAIN_ENDED */
	uint32_t stop_count;	  /* since it was last started or stopped; every second stop is forced */
	struct qd_exit stop_exit; /* of the last stop, unless that would erase the reason of an earlier one */
	char stop_line[QD_LINE_MAX];
	struct qd_check_durations checks;
};

/* The resource that an operation is for. */
struct qd_subject {
	struct qd_scope scope;
	struct qd_instance *instance; /* for notices */
	uint32_t index;
	bool online;
	bool suspended; /* QD_DO_SUSPEND asks whether it still is */
	bool observed;	/* it is online in maintenance: a check must change nothing */
};

/* `is_noted`: by an earlier runner. */
void qd_operation_init(struct qd_operation *op, bool is_noted);
bool qd_operation_may_run(const struct qd_operation *op);

/* Only while it is IDLE. */
void qd_operation_ask(struct qd_operation *op, enum qd_resource_do what);
/* What is in progress fails. */
void qd_operation_kill(struct qd_operation *op, enum qd_operation_kill what);

/* The resource has other tests now. A start that waits for the old ones waits for these instead. */
void qd_operation_change_tests(struct qd_operation *op);

/* Whether qd_operation_step() has something to do. */
bool qd_operation_is_due(const struct qd_operation *op);
/* Kills, or begins. True: a process was started. */
bool qd_operation_step(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now);
/* To be called at poll_at. */
void qd_operation_poll(struct qd_operation *op, const struct qd_subject *subject, struct qd_mono now);

/* The process of its call has ended. */
void qd_operation_exited(struct qd_operation *op, const struct qd_subject *subject, struct qd_exit exit,
			 struct qd_mono now);
/* The process of its last start has ended. */
void qd_operation_starter_exited(struct qd_operation *op, struct qd_exit exit);
/* Its straggler has ended. */
void qd_operation_straggler_exited(struct qd_operation *op);
/* The resource had processes, and they are gone, or the main one has crashed. True once. */
bool qd_operation_has_died(struct qd_operation *op, const struct qd_subject *subject);

/* DONE, of a resource that is online: `checks` counts it. False: it was a quick check that executed nothing. */
bool qd_operation_time(struct qd_operation *op, struct qd_mono now);
/* DONE: the answer, and IDLE again. */
enum qd_resource_did qd_operation_take(struct qd_operation *op);
/* How it has failed, for the rules of `on_failure`. */
struct qd_fault qd_operation_fault(const struct qd_operation *op);
/* It has failed because the machine could start no process. */
bool qd_operation_lacks_processes(const struct qd_operation *op, struct qd_machine *machine);

#endif
