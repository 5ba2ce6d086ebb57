/* SPDX-License-Identifier: Apache-2.0 */
/* What runs on a simulated machine for its groups, whichever runner has started it. Part of sim/sim.h. */
#ifndef QD_SIM_PROCESSES_H
#define QD_SIM_PROCESSES_H

#include "supervisor/machine.h"

enum sim_service_state {
	SIM_SERVICE_NONE = 0,
	SIM_SERVICE_WORKS,
	SIM_SERVICE_WITHDRAWN, /* its agent has suspended it */
	SIM_SERVICE_ORPHANED,  /* its main process has ended, and a child lives */
	SIM_SERVICE_DYING,     /* it has had SIGKILL, and sleeps in the kernel */
};

/* What a start has left behind: processes, or something without any, such as an address or a mount. */
struct sim_service {
	enum sim_service_state state;
	int32_t pid;	 /* of the start, which is the guard of a command */
	uint32_t parent; /* the runner that has forked that */
	uint64_t token;
	struct qd_exit main_exit; /* SIM_SERVICE_ORPHANED */
	bool is_exposed;	  /* it acts also while it is frozen */
	uint32_t shown_to;	  /* the runner that has seen that last */
	bool is_by_hand;	  /* an operator has started it in maintenance */
	bool is_outside;	  /* and it is a command that no runner has taken into its scope */
};

/* strays.c */
struct sim_stray {
	uint64_t since_t; /* 0: there is none */
	uint32_t probes;  /* that have seen it since its last check */
	uint32_t owed_by; /* the runner that has had an order to start its group, and has not checked it */
};

/* One resource on one machine. */
struct sim_scope {
	struct sim_service services[2]; /* its own; the one that goes from group to group (definitions.c) */
	struct sim_stray stray;
	uint32_t call_count;
	uint32_t start_count; /* those of them that are starts, and have reached their program */
	bool is_frozen;
	uint64_t thawed_t; /* by somebody else; 0: it was not */
	bool has_left;	   /* one of its processes is outside of its cgroup */
	bool is_stuck;	   /* it sleeps in the kernel, or its stops do, until the machine goes down */
	bool is_noted;	   /* qd_machine_note() */
	uint64_t untrue_t; /* since then a maintenance shows it as online, and it has ended; 0: no */
	bool checks_hang;
	bool was_stalled;	 /* the machine, when its last check began */
	bool is_innocent;	 /* and others could show that */
	uint32_t changes;	 /* of struct sim_blame then */
	uint32_t waits_in;	 /* the runner in which its last start has waited; 0: none */
	uint64_t start_again_at; /* local; then */
	uint32_t
		unexecuted_in; /* the runner that has killed its last call, a start, before the exec; 0: none */

	enum qd_resource_state state; /* as the runner with the lock had it last, */
	enum qd_resource_do busy;
	bool was_started; /* a start of it has ended since the boot, or it was online */
	bool was_armed;	  /* and its group when that operation was asked for */
};

enum sim_task_state {
	SIM_TASK_BEFORE_EXEC = 0,
	SIM_TASK_RUNS,
	SIM_TASK_KILLED,
	SIM_TASK_ENDS_SERVICE, /* no call: the service with this pid ends at `at` */
	SIM_TASK_ENDED,	       /* its parent has not heard of that; pid 0: the scope has changed */
	SIM_TASK_GONE,
};

/* The process of a call, or something that is still to happen to a service. */
struct sim_task {
	enum sim_task_state state;
	int32_t pid;
	uint32_t parent;
	uint32_t group, part;
	bool shared; /* which of the scope's services it is about */
	bool has_effect;
	enum qd_exec exec;
	struct qd_call call;
	uint64_t at;	       /* local; of its next step. SIM_NEVER: it hangs */
	uint64_t sleeps_until; /* local; SIGKILL does not end it before */
	struct qd_exit exit;
	enum qd_cause failed_test; /* QD_CAUSE_COUNT: none */
};

struct sim;
struct sim_machine;

/* --- processes.c */
void processes_advance(struct sim *s, struct sim_machine *m);
uint64_t processes_deadline(const struct sim_machine *m); /* local */
/* Tells the runner of all that has ended. False: nothing has. */
bool processes_reap(struct qd_machine *runner, struct qd_mono now);
bool processes_have_ended(const struct qd_machine *runner);
/* The start reaches its program. */
void processes_begin_service(struct sim *s, struct sim_machine *m, const struct sim_task *start);
void processes_end_service(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part, bool shared,
			   struct qd_exit exit);
/* The service of that start ends by itself at `at`. */
void processes_end_later(struct sim_machine *m, const struct sim_task *start, uint64_t at);
/* Its runner hears that the scope's cgroup has changed. */
void processes_note_change(struct sim_machine *m, uint32_t group, uint32_t part);
/* False: there is nothing that could. */
bool processes_crash(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part);
void processes_start_by_hand(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part,
			     bool shared);
bool processes_exist(const struct sim_service *service);

/* --- agents.c */
enum qd_agent agents_kind(const struct sim *s, uint32_t group, uint32_t part);
bool agents_has_tests(const struct sim *s, uint32_t group, uint32_t part);
bool agents_leave_processes(const struct sim *s, uint32_t group, uint32_t part);
void agents_forked(struct sim *s, struct sim_machine *m, struct sim_task *task);
/* Decides how long the call takes, and how it ends. */
void agents_execute(struct sim *s, struct sim_machine *m, struct sim_task *task);
void agents_finish(struct sim *s, struct sim_machine *m, struct sim_task *task);
/* When a command ends that gets its stop signal now; SIM_NEVER: it ignores that. */
uint64_t agents_stops_at(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part);

#endif
