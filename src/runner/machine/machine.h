/* SPDX-License-Identifier: Apache-2.0 */
/* The real machine below the supervisor (supervisor/machine.h): processes in scopes, their output, notes in run_dir,
 * and what people and quorumd are told. */
#ifndef QD_RUNNER_MACHINE_MACHINE_H
#define QD_RUNNER_MACHINE_MACHINE_H

#include "control/runner_proto.h"
#include "os/exposure/exposure.h"
#include "runner/machine/agent.h"
#include "runner/machine/failures.h"
#include "runner/process/output.h"
#include "runner/process/scope.h"
#include "supervisor/supervisor.h"

#include <time.h>

enum { QD_MACHINE_TURN_MS = 20 }; /* qd_machine_work() begins nothing after so long */

/* Whether a group could start here: standby.c's. Zeros at first. */
struct qd_instance_standby {
	bool current;	/* `at` goes by the newest table */
	bool same;	/* no table has changed its resources since `found` */
	bool stands_by; /* this node may run it, and does not */
	bool told;
	bool expects_start; /* a takeover waits for its lease: the next result spares the start its recheck */
	struct qd_mono since; /* it stands by */
	struct qd_mono at;    /* the next probe is due */
	struct qd_standby_report found;
};

/* An instance, with what is kept of it for people. */
struct qd_shown_instance {
	struct qd_instance instance;
	char reason[QD_RUNNER_TEXT_MAX];
	time_t unknown_since; /* the first of the checks that its reason says are repeated began then */
	struct qd_failures failures;
	struct qd_instance_standby standby;
};

struct qd_machine {
	struct qd_supervisor supervisor;
	struct qd_scopes scopes;
	struct qd_outputs outputs;
	struct qd_exposure exposure;
	char cluster[QD_RUNNER_NAME_MAX];
	char node[QD_RUNNER_NAME_MAX];
	char peers[QD_RUNNER_PEERS_MAX];
	char helper[512];		  /* the program quorum-agent */
	char running[QD_RUNNER_FILE_MAX]; /* the folder of notes.c; "": there is none */
	uint64_t written_serial;	  /* of the definition that was written there last */

	/* Called before anything is done for a resource; NULL: nobody keeps a record. */
	void (*save)(void *context, struct qd_mono now);
	void *save_context;

	char overdue[QD_RUNNER_TEXT_MAX]; /* what was not harmless in time */
	bool reset_is_due;		  /* for that; the runner clears it */
	bool overdue_is_due;		  /* to be sent */
	struct qd_runner_message message; /* of qd_machine_next_message() */
	struct qd_instance *sender;	  /* that it is about */
};

/* `machine` must not move afterwards. */
void qd_machine_init(struct qd_machine *machine);
/* Before qd_supervisor_begin(). `name` tells this node's processes from those of others on the machine. */
void qd_machine_open(struct qd_machine *machine, const char *name);
void qd_machine_close(struct qd_machine *machine);

/* QD_ORDER_TABLE: the sealed memory, which the caller closes. False: it is none, and nothing has changed (why). */
bool qd_machine_table(struct qd_machine *machine, int fd, struct qd_mono now, char *why, size_t why_cap);
/* QD_ORDER_GROUP_* and QD_ORDER_RESOURCE_* */
void qd_machine_order(struct qd_machine *machine, const struct qd_order *order, struct qd_mono now);

/* Starts and kills processes, a few at a time. */
void qd_machine_work(struct qd_machine *machine, struct qd_mono now);
/* This child is a process of a group, or keeps some. */
bool qd_machine_has(const struct qd_machine *machine, pid_t child, const char *process_name);
/* A child has ended; false: it was none of those. */
bool qd_machine_exited(struct qd_machine *machine, pid_t pid, int status, struct qd_mono now);
/* After SIGCHLD, and when the scopes' changes_fd is readable: ends that waitpid() does not tell of. */
void qd_machine_collect(struct qd_machine *machine, struct qd_mono now);

/* What quorumd has to be told next; NULL: nothing. It stays due until qd_machine_sent(). */
const struct qd_runner_message *qd_machine_next_message(struct qd_machine *machine);
void qd_machine_sent(struct qd_machine *machine, struct qd_mono now);

/* The parts of a call that are the same for all resources of the table's group. */
struct qd_agent_call qd_machine_call(const struct qd_machine *machine, const struct qd_table *table,
				     const struct qd_table_group *group);
/* "GROUP:RESOURCE"; returns `name`. */
const char *qd_scope_name(const struct qd_scope *scope, char name[QD_SCOPE_NAME_MAX]);

static inline struct qd_shown_instance *qd_shown(struct qd_instance *instance)
{
	return (struct qd_shown_instance *)instance;
}

static inline const char *qd_instance_name(const struct qd_instance *instance)
{
	return instance->group == NULL ? "an unknown group"
				       : qd_table_text(instance->definition->table, instance->group->name);
}

/* The last line that a running child has printed so far. */
void qd_child_line(const struct qd_machine *machine, const struct qd_child *child, char line[QD_LINE_MAX]);

/* Of a status from waitpid(). */
struct qd_exit qd_exit_of(int status);

#endif
