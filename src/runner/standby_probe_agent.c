/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/standby_probe_agent.h"

#include "os/line_level.h"
#include "os/loop.h"
#include "runner/process/process.h"
#include "runner/process/secrets.h"
#include "supervisor/agent.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	ERR_UNIMPLEMENTED = 3, /* validate-all is optional */
	FLOOD_BYTES = 1 << 20,
	MESSAGE_BYTES = 180, /* with what is said before them they fit a reason */
	KILL_PAUSE_MS = 50,
};

struct run {
	pid_t pid;
	int out;
	int signals;
	bool ended;
	int status;
	size_t byte_count;
	size_t line_len;
	char line[sizeof(QD_OCF_REASON) + MESSAGE_BYTES];
	bool has_reason;
	char message[MESSAGE_BYTES]; /* the last reason that it gave; without one, its last line */
};

static void end_line(struct run *r)
{
	r->line[r->line_len] = '\0';
	qd_secrets_mask(r->line, r->line_len == sizeof(r->line) - 1);
	const bool is_reason = strncmp(r->line, QD_OCF_REASON, strlen(QD_OCF_REASON)) == 0;
	if (r->line_len > 0 && (is_reason || !r->has_reason))
		(void)snprintf(r->message, sizeof(r->message), "%.*s", MESSAGE_BYTES - 1,
			       r->line + (is_reason ? strlen(QD_OCF_REASON) : 0));
	r->has_reason = r->has_reason || is_reason;
	r->line_len = 0;
}

/* All that is there now. False: nothing more can come. */
static bool read_output(struct run *r)
{
	char text[4096];
	ssize_t n = 0;
	while (r->byte_count <= FLOOD_BYTES && (n = read(r->out, text, sizeof(text))) > 0) {
		r->byte_count += (size_t)n;
		for (ssize_t i = 0; i < n; i++)
			if (text[i] == '\n')
				end_line(r);
			else if (r->line_len < sizeof(r->line) - 1)
				r->line[r->line_len++] = text[i] != '\0' ? text[i] : ' ';
	}
	return n != 0;
}

/* True: SIGTERM has come. */
static bool await_end(struct run *r, struct qd_mono by)
{
	struct pollfd fds[] = {{.fd = r->signals, .events = POLLIN}, {.fd = r->out, .events = POLLIN}};
	struct signalfd_siginfo info;
	for (struct qd_mono now = qd_clock_now();
	     !r->ended && r->byte_count <= FLOOD_BYTES && qd_mono_before(now, by); now = qd_clock_now()) {
		(void)poll(fds, 2,
			   (int)qd_span_to_ms(qd_mono_sub(by, now)) + 1); /* all is looked at anyway */
		while (read(r->signals, &info, sizeof(info)) == (ssize_t)sizeof(info))
			if (info.ssi_signo == SIGTERM)
				return true;
		r->ended = waitpid(r->pid, &r->status, WNOHANG) == r->pid;
		if (!read_output(r))
			fds[1].fd = -1;
	}
	end_line(r);
	return false;
}

static enum qd_process_chosen everybody(const void *context, pid_t child, const char *name)
{
	(void)context;
	(void)child;
	(void)name;
	return QD_PROCESS_MEANT;
}

/* However long it takes: what cannot be killed is not started a second time. */
static void leave_nothing(void)
{
	for (pid_t pid = waitpid(-1, NULL, WNOHANG); pid >= 0; pid = waitpid(-1, NULL, WNOHANG))
		if (pid == 0 &&
		    qd_process_kill_all(&(struct qd_process_choice){.choose = everybody}, QD_MONO_ZERO) != 0)
			(void)poll(NULL, 0, KILL_PAUSE_MS); /* a pause */
}

static bool classify(const struct run *r, struct qd_span limit, char why[QD_STANDBY_TEXT_MAX])
{
	if (r->byte_count > FLOOD_BYTES)
		(void)snprintf(why, QD_STANDBY_TEXT_MAX, "validate-all prints more than %d KiB",
			       FLOOD_BYTES >> 10);
	else if (!r->ended)
		(void)snprintf(why, QD_STANDBY_TEXT_MAX, "validate-all does not end within %" PRId64 " ms",
			       qd_span_to_ms(limit));
	else if (!WIFEXITED(r->status))
		(void)snprintf(why, QD_STANDBY_TEXT_MAX, "validate-all: ended by signal %d",
			       WTERMSIG(r->status));
	else if (WEXITSTATUS(r->status) != 0 && WEXITSTATUS(r->status) != ERR_UNIMPLEMENTED)
		(void)snprintf(why, QD_STANDBY_TEXT_MAX, "validate-all: exit status %d%s%s",
			       WEXITSTATUS(r->status), r->message[0] != '\0' ? ": " : "", r->message);
	else
		return true;
	return false;
}

/* `command`: NULL when it could not be made. `status`: its exit status; -1: it has none. */
static bool execute(const struct qd_command *command, bool owned, struct qd_span limit,
		    char why[QD_STANDBY_TEXT_MAX], int *status)
{
	int fds[2] = {-1, -1};
	sigset_t mask;
	(void)sigemptyset(&mask);
	(void)sigaddset(&mask, SIGCHLD);
	(void)sigaddset(&mask, SIGTERM);
	(void)sigprocmask(SIG_BLOCK, &mask, NULL); /* cannot fail with these arguments */
	struct run r = {.pid = -1, .signals = signalfd(-1, &mask, SFD_NONBLOCK | SFD_CLOEXEC)};
	if (command == NULL)
		errno = E2BIG;
	else if (r.signals >= 0 && pipe2(fds, O_CLOEXEC) == 0 && fcntl(fds[0], F_SETFL, O_NONBLOCK) == 0)
		r.pid = qd_process_spawn(&(struct qd_process_start){.argv = command->arguments,
								    .variables = command->variables,
								    .prepare = qd_process_prepare_agent,
								    .output_fd = fds[1],
								    .owned = owned});
	(void)snprintf(why, QD_STANDBY_TEXT_MAX, "validate-all cannot begin: %s", strerrordesc_np(errno));
	(void)close(fds[1]); /* here and below: nothing was written, and -1 does no harm */
	r.out = fds[0];
	const bool called_back = r.pid > 0 && await_end(&r, qd_mono_add(qd_clock_now(), limit));
	if (r.pid > 0 && !r.ended)
		qd_process_kill_group(r.pid); /* at once; the rest has to be searched for */
	leave_nothing();
	if (called_back)
		_exit(0);
	(void)close(r.out);
	(void)close(r.signals);
	(void)sigprocmask(SIG_UNBLOCK, &mask, NULL); /* as above */
	*status = r.ended && WIFEXITED(r.status) ? WEXITSTATUS(r.status) : -1;
	return r.pid > 0 && classify(&r, limit, why);
}

/* Level 10 is about this machine, and not only about the parameters (OCF resource agent API 1.1). */
bool qd_standby_probe_validate(const struct qd_agent_call *call, const char *file, struct qd_span limit,
			       char why[QD_STANDBY_TEXT_MAX])
{
	static struct qd_command command; /* too large for the stack */
	const bool made = qd_command_begin(&command, call) && qd_agent_prepare(call, &command) &&
			  qd_command_set(&command, "OCF_RESKEY_CRM_meta_name=validate-all") &&
			  qd_command_set(&command, "OCF_CHECK_LEVEL=10") &&
			  qd_command_set(&command, "QUORUMD_STANDBY=1");
	command.arguments[0] = file;
	command.arguments[1] = "validate-all";
	const bool good = execute(made ? &command : NULL, true, limit, why, &(int){0});
	qd_command_end(&command);
	return good;
}

bool qd_standby_probe_runs(const struct qd_agent_call *call, struct qd_span limit)
{
	static struct qd_command command; /* too large for the stack */
	const struct qd_scope scope = {.table = call->table, .resource = call->resource};
	const char *id = qd_table_text(call->table, call->resource->script);
	char why[QD_STANDBY_TEXT_MAX], copy[QD_SCRIPT_COPY_PATH_MAX];
	int status = -1;
	const bool made = qd_command_begin(&command, call) && qd_agent_prepare(call, &command);
	if (call->resource->script != 0) { /* the first probe has made that */
		qd_script_copy_path(&(struct qd_script_copy){call->table->state_dir, id, qd_script_text(id)},
				    copy);
		command.arguments[0] = copy;
	}
	(void)execute(made ? &command : NULL, !qd_agent_is_unit(call->resource), limit, why,
		      &status); /* only a yes counts */
	qd_command_end(&command);
	return status >= 0 && qd_agent_result(&scope, QD_DO_CHECK, (uint8_t)status) == QD_DID_GOOD;
}

bool qd_standby_probe_check(const struct qd_agent_call *call, enum qd_cause sort, struct qd_span limit)
{
	static struct qd_command command; /* too large for the stack */
	char why[QD_STANDBY_TEXT_MAX];
	const bool made = qd_command_begin(&command, call) && qd_tests_prepare_sort(call, sort, &command);
	const bool good = execute(made ? &command : NULL, false, limit, why, &(int){0});
	qd_command_end(&command);
	return good;
}
