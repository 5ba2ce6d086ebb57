/* SPDX-License-Identifier: Apache-2.0 */
/* The supervisor's processes and scopes, on Linux. */
#include "runner/machine/machine.h"

#include "agents/address/remove.h"
#include "os/exposure/client_program.h"
#include "os/datagram.h"
#include "os/line_level.h"
#include "os/posix/read_file.h"
#include "runner/process/log.h"
#include "runner/process/manual_start.h"
#include "runner/process/usage.h"
#include "supervisor/agent.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct qd_child_link {
	struct qd_output *output;
	int exec_fd; /* see qd_process_start.exec_fd; -1: `exec` is final */
	enum qd_exec exec;
};

const char *qd_scope_name(const struct qd_scope *scope, char name[QD_SCOPE_NAME_MAX])
{
	(void)snprintf(name, QD_SCOPE_NAME_MAX, "%.70s:%.70s",
		       qd_table_text(scope->table, scope->group->name),
		       qd_table_text(scope->table, scope->resource->name));
	return name;
}

#define NAME_OF(scope) qd_scope_name(scope, (char[QD_SCOPE_NAME_MAX]){0})

/* ------------------------------------------------ calls */

struct qd_agent_call qd_machine_call(const struct qd_machine *machine, const struct qd_table *table,
				     const struct qd_table_group *group)
{
	return (struct qd_agent_call){.what = QD_DO_CHECK,
				      .helper = machine->helper,
				      .cluster = machine->cluster,
				      .node = machine->node,
				      .peers = machine->peers,
				      .group = qd_table_text(table, group->name),
				      .table = table};
}

/* The pid, or -1 (errno). */
static pid_t start_process(const struct qd_scope *scope, const struct qd_call *call,
			   struct qd_command *command, int exec_fd, struct qd_output **output)
{
	static char path[QD_SCRIPT_COPY_PATH_MAX]; /* as long as the command */
	const struct qd_table *table = scope->table;
	const struct qd_table_resource *resource = scope->resource;
	const bool checks = qd_resource_do_is_check(call->what) || qd_step_is_test(call->step);
	const bool is_command = qd_agent_is_command(resource) && !checks;
	/* By the configuration. What runs is checked and stopped, whatever has become of its file's mode. */
	const bool is_named = !qd_step_is_test(call->step) && !qd_agent_is_unit(resource);
	const bool carried = is_named && resource->script != 0;
	const char *id = qd_table_text(table, resource->script);
	const struct qd_script_copy copy = {table->state_dir, id, carried ? qd_script_text(id) : ""};
	if (carried) {
		qd_script_copy_path(&copy, path);
		command->arguments[0] = path;
	}
	const struct qd_output_source source = {.group = qd_table_text(table, scope->group->name),
						.resource = qd_table_text(table, resource->name),
						.brief = checks,
						.is_command = is_command,
						.filter = resource->rule.output};
	const struct qd_started started = {table->state_dir, source.group};
	/* The group is not harmless before that. */
	const bool urgent = call->what == QD_DO_SUSPEND && resource->rule.suspend_by == QD_SUSPEND_AGENT;
	const bool starts = call->what == QD_DO_START && !checks;
	struct qd_process_start how = {.prepare = qd_process_prepare_agent,
				       .context = starts ? &started : NULL,
				       .copy = carried ? &copy : NULL,
				       .argv = command->arguments,
				       .variables = command->variables,
				       .output_fd = qd_output_make(&scope->machine->outputs, &source, output),
				       .exec_fd = exec_fd,
				       .owned = is_named && (call->what == QD_DO_START || !call->has_run),
				       .leaves_nothing = checks,
				       .launch = is_command ? qd_table_text(table, resource->launch) : NULL,
				       .guarded = starts && !qd_agent_is_own(scope),
				       .urgent = urgent,
				       .instead = call->withdraws ? qd_ip_suspend : NULL};
	const pid_t pid = qd_scope_spawn(&scope->machine->scopes, NAME_OF(scope), &how);
	const int problem = errno;
	qd_close(&how.output_fd); /* the process has it */
	errno = problem;
	return pid;
}

/* The runner forks faster than its children, which have no real-time priority, reach their exec. Hundreds of starved
 * copies would hold the kernel's locks for which it waits, and its spare would take it for hung. */
static void await_exec(const struct qd_child *child)
{
	struct pollfd exec = {.fd = child->link->exec_fd, .events = POLLIN};
	(void)poll(&exec, 1, QD_MACHINE_TURN_MS / 2); /* qd_machine_exec_state() tells */
}

static int start_child(const struct qd_scope *scope, const struct qd_call *call, struct qd_command *command,
		       struct qd_child *child)
{
	int fds[2];
	child->link = calloc(1, sizeof *child->link);
	if (child->link == NULL)
		return ENOMEM;
	if (pipe2(fds, O_CLOEXEC | O_NONBLOCK) != 0)
		fds[0] = fds[1] = -1;
	child->link->exec_fd = fds[0];
	const pid_t pid =
		fds[0] >= 0 ? start_process(scope, call, command, fds[1], &child->link->output) : -1;
	const int problem = pid < 0 ? errno : 0;
	qd_close(&fds[1]);
	if (pid < 0) {
		qd_machine_release(scope->machine, child, &(struct qd_last_line){0});
		return problem;
	}
	child->pid = pid;
	if (call->what == QD_DO_START)
		await_exec(child);
	return 0;
}

int qd_machine_spawn(const struct qd_scope *scope, const struct qd_call *call, struct qd_child *child)
{
	static struct qd_command command; /* one at a time; too large for the stack of a locked process */
	struct qd_agent_call of_agent = qd_machine_call(scope->machine, scope->table, scope->group);
	of_agent.what = call->what;
	of_agent.step = call->step;
	of_agent.token = call->token;
	of_agent.forced = call->forced;
	of_agent.inspects = call->inspects;
	of_agent.online = call->online;
	of_agent.resource = scope->resource;
	const int problem = !qd_command_begin(&command, &of_agent) ? ENOMEM
			    : !qd_agent_prepare(&of_agent, &command)
				    ? E2BIG
				    : start_child(scope, call, &command, child);
	qd_command_end(&command);
	return problem;
}

enum qd_exec qd_machine_exec_state(const struct qd_child *child)
{
	struct qd_child_link *link = child->link;
	char byte = 0;
	const ssize_t len = link->exec_fd >= 0 ? read(link->exec_fd, &byte, 1) : -1;
	if (len >= 0) {
		link->exec = len == 0 ? QD_EXEC_DONE : byte == EIO ? QD_EXEC_UNREADABLE : QD_EXEC_FAILED;
		qd_close(&link->exec_fd);
	}
	return link->exec;
}

/* Agents end with the reason of a failure. */
void qd_machine_release(struct qd_machine *machine, struct qd_child *child, struct qd_last_line *line)
{
	const size_t len = strlen(QD_OCF_REASON);
	qd_output_last_line(&machine->outputs, child->link->output, line->text, sizeof line->text);
	if (strncmp(line->text, QD_OCF_REASON, len) == 0)
		memmove(line->text, line->text + len, strlen(line->text + len) + 1);
	line->test = qd_tests_cause(line->text, QD_CAUSE_COUNT);
	qd_close(&child->link->exec_fd);
	free(child->link);
	child->link = NULL;
}

void qd_child_line(const struct qd_machine *machine, const struct qd_child *child, char line[QD_LINE_MAX])
{
	qd_output_peek(&machine->outputs, child->link != NULL ? child->link->output : NULL, line,
		       QD_LINE_MAX);
}

bool qd_machine_script_is_ocf(const struct qd_scope *scope)
{
	if (scope->resource->script == 0)
		return qd_script_is_ocf(qd_table_text(scope->table, scope->resource->agent));
	return strstr(qd_script_text(qd_table_text(scope->table, scope->resource->script)), "OCF_") != NULL;
}

/* They count against every limit until the runner reaps them, as it does any child. */
bool qd_machine_can_fork(struct qd_machine *machine)
{
	enum { CHILDREN = 4 }; /* a shell and its pipeline */
	(void)machine;
	for (int i = 0; i < CHILDREN; i++) {
		const pid_t pid = fork();
		if (pid == 0)
			_exit(0);
		if (pid < 0)
			return false;
	}
	return true;
}

/* ------------------------------------------------ what is done to a scope */

void qd_machine_signal(const struct qd_scope *scope, uint32_t signal)
{
	qd_scope_signal(&scope->machine->scopes, NAME_OF(scope), signal != 0 ? (int)signal : SIGTERM);
}

void qd_machine_kill(const struct qd_scope *scope, int32_t pid)
{
	qd_scope_kill(&scope->machine->scopes, NAME_OF(scope), pid);
}

bool qd_machine_halt(const struct qd_scope *scope)
{
	return qd_scope_halt(&scope->machine->scopes, NAME_OF(scope));
}

void qd_machine_kill_call(const struct qd_scope *scope, int32_t pid)
{
	qd_scope_kill_one(&scope->machine->scopes, pid);
}

void qd_machine_kill_rest(const struct qd_scope *scope, int32_t pid)
{
	qd_scope_tidy(&scope->machine->scopes, pid);
}

static void kill_if_stray(void *context, const char *name)
{
	const struct qd_machine *machine = context;
	for (uint32_t i = 0; i < machine->supervisor.count; i++) {
		const struct qd_instance *instance = machine->supervisor.list[i];
		for (uint32_t r = 0; instance->group != NULL && r < instance->group->count; r++) {
			const struct qd_scope scope = qd_instance_scope(instance, r);
			if (strcmp(NAME_OF(&scope), name) == 0)
				return;
		}
	}
	if (!qd_scope_is_empty(&machine->scopes, name))
		qd_log_line(
			QD_LEVEL_WARNING,
			"%s was started by an earlier quorum-runner and is not in the configuration: SIGKILL",
			name);
	qd_scope_kill(&machine->scopes, name, 0);
	qd_scope_remove(&machine->scopes, name);
}

void qd_machine_kill_strays(struct qd_machine *machine)
{
	qd_cgroups_list(&machine->scopes.cgroups, kill_if_stray, machine);
}

bool qd_machine_freeze(const struct qd_scope *scope, bool frozen)
{
	return qd_scope_freeze(&scope->machine->scopes, NAME_OF(scope), frozen);
}

void qd_machine_gather(const struct qd_scope *scope)
{
	qd_scope_gather(&scope->machine->scopes, NAME_OF(scope));
}

int32_t qd_machine_take_manual_start(const struct qd_scope *scope)
{
	return qd_manual_start_adopt(&scope->machine->scopes, NAME_OF(scope), scope->table, scope->resource);
}

bool qd_machine_has_manual_start(const struct qd_scope *scope)
{
	return qd_manual_start_exists(scope->table, scope->resource);
}

int32_t qd_machine_watch(const struct qd_scope *scope)
{
	return qd_scope_watch(&scope->machine->scopes, NAME_OF(scope));
}

void qd_machine_remove(const struct qd_scope *scope)
{
	qd_scope_remove(&scope->machine->scopes, NAME_OF(scope));
}

/* ------------------------------------------------ what a scope holds */

bool qd_machine_is_empty(const struct qd_scope *scope)
{
	return qd_scope_is_empty(&scope->machine->scopes, NAME_OF(scope));
}

uint32_t qd_machine_count(const struct qd_scope *scope)
{
	return qd_scope_count(&scope->machine->scopes, NAME_OF(scope));
}

struct qd_exit qd_machine_main_exit(const struct qd_scope *scope)
{
	return qd_exit_of(qd_scope_crash(&scope->machine->scopes, NAME_OF(scope)));
}

bool qd_machine_is_freezing(const struct qd_scope *scope)
{
	return qd_scope_is_freezing(&scope->machine->scopes, NAME_OF(scope));
}

bool qd_machine_is_frozen(const struct qd_scope *scope)
{
	return qd_scope_is_frozen(&scope->machine->scopes, NAME_OF(scope));
}

static void look_at(void *context, pid_t pid)
{
	char path[32], name[32] = "";
	(void)snprintf(path, sizeof path, "/proc/%d/comm", (int)pid);
	if (qd_file_read_line(path, name, sizeof name)) /* a guard keeps those that go to a session */
		qd_exposure_look(context, pid, qd_program_opens_session(name) ? "" : name);
}

bool qd_machine_is_exposed(const struct qd_scope *scope, char why[QD_LINE_MAX])
{
	struct qd_exposure *exposure = &scope->machine->exposure;
	qd_exposure_reset(exposure);
	qd_scope_each(&scope->machine->scopes, NAME_OF(scope), look_at, exposure);
	(void)snprintf(why, QD_LINE_MAX, "%s", exposure->why);
	return why[0] != '\0';
}

struct qd_usage qd_machine_usage(const struct qd_scope *scope)
{
	return qd_usage_of(&scope->machine->scopes, NAME_OF(scope));
}
