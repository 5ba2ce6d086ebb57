/* SPDX-License-Identifier: Apache-2.0 */
/* What is executed for each type of resource: the program, its arguments and its variables. This layer is stateless
 * and starts no process itself. */
#ifndef QD_RUNNER_MACHINE_AGENT_H
#define QD_RUNNER_MACHINE_AGENT_H

#include "supervisor/machine.h"

#include <stdbool.h>
#include <stdint.h>

#define QD_AGENT_PATH "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* One thing to do for one resource. */
struct qd_agent_call {
	enum qd_resource_do what; /* QD_DO_START, QD_DO_STOP, QD_DO_LOOKS_ALIVE, QD_DO_CHECK */
	enum qd_agent_step step;
	uint64_t token; /* of its start; 0: this process has not started it */
	bool forced;	/* QD_DO_STOP: asking politely was not enough */
	bool inspects;
	bool online;	    /* it is said to run: else a check is a probe */
	const char *helper; /* the program quorum-agent */
	const char *cluster;
	const char *node;
	const char *peers;
	const char *group;
	const struct qd_table *table;
	const struct qd_table_resource *resource;
};

enum {
	QD_COMMAND_ARGUMENTS_MAX = 64,
	QD_COMMAND_VARIABLES_MAX = 1024, /* more are no environment of a program any more */
	QD_COMMAND_TEXT_BYTES = 8192,	 /* besides the parameters that are written anew */
};

/* What is executed. Texts that are not in the table live in `text`. */
struct qd_command {
	const char *arguments[QD_COMMAND_ARGUMENTS_MAX + 1];
	const char *variables[QD_COMMAND_VARIABLES_MAX + 1]; /* "NAME=value" */
	uint32_t variable_count;
	uint32_t text_bytes;
	uint32_t text_cap;
	char *text;
};

/* An empty one, with room for texts about this resource. False: there is no memory. */
bool qd_command_begin(struct qd_command *c, const struct qd_agent_call *call);
void qd_command_end(struct qd_command *c);

/* False: it cannot be done, and not because of the resource. */
bool qd_agent_prepare(const struct qd_agent_call *call, struct qd_command *to);
/* The command of quorum-check for the checks of one sort; QD_CAUSE_COUNT: of all. */
bool qd_tests_prepare_sort(const struct qd_agent_call *call, enum qd_cause sort, struct qd_command *to);
/* The one that quorum-check's last line is about; `otherwise`: none. */
enum qd_cause qd_tests_cause(const char *message, enum qd_cause otherwise);

/* Set NAME=value, instead of an earlier one of this name. The text is borrowed. False: there are too many. */
bool qd_command_set(struct qd_command *c, const char *variable);
/* The same with a text that is made here. */
bool qd_command_format(struct qd_command *c, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* A text that lives as long as the command. NULL: there is no room. */
const char *qd_command_text(struct qd_command *c, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* start, stop or monitor: most agents have one action for the quick and the thorough check. */
const char *qd_agent_action(enum qd_resource_do what);

/* The file is an OCF resource agent, or calls one: those need OCF_ROOT, which a script does not get. */
bool qd_script_is_ocf(const char *file);

#endif
