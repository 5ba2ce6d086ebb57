/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/api_supervisor.h"

#include "runner/process/log.h"
#include "runner/process/process.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

enum {
	PAUSE_FIRST_MS = 100,
	PAUSE_LAST_MS = 5000,
	STABLE_MS = 10000, /* it ran this long: the next pause is the first one again */
	END_MS = 1000,
};

static void start(struct qd_api_supervisor *k, struct qd_mono now)
{
	const struct qd_runner_config *c = &k->config;
	char mode[16], port[16], console_port[16], timeout[24], delay[24];
	(void)snprintf(timeout, sizeof(timeout), "%lld", (long long)qd_span_to_ms(c->alerts_timeout));
	(void)snprintf(delay, sizeof(delay), "%lld", (long long)qd_span_to_ms(c->alerts_delay));
	(void)snprintf(port, sizeof(port), "%u", (unsigned int)c->api_port);
	(void)snprintf(console_port, sizeof(console_port), "%u", (unsigned int)c->console.port);
	(void)snprintf(mode, sizeof(mode), "%04o", (unsigned int)c->api_mode);
	const bool console = c->console.port != 0;
	const bool alerts = c->alerts_script[0] != '\0';
	const struct {
		bool given;
		const char *name;
		const char *value; /* NULL: it takes none */
	} options[] = {
		{true, "--control", c->control_socket},
		{true, "--socket", c->api_socket},
		{true, "--mode", mode},
		{true, "--user", c->api_user},
		{c->api_port != 0, "--port", port},
		{c->api_port != 0, "--address", c->api_address},
		{console, "--console-port", console_port},
		{console, "--console-address", c->console.address},
		{console, "--console-certificate-file", c->console.certificate_file},
		{console, "--console-key-file", c->console.key_file},
		{console, "--console-password-file", c->console.password_file},
		{console && c->console.actions != 0, "--console-actions", NULL},
		{console && c->console.configure_password_file[0] != '\0',
		 "--console-configure-password-file", c->console.configure_password_file},
		{alerts, "--alerts-script", c->alerts_script},
		{alerts, "--alerts-timeout-ms", timeout},
		{alerts, "--alerts-delay-ms", delay},
	};
	const char *argv[2 * (sizeof(options) / sizeof(options[0])) + 2] = {c->api_program};
	for (size_t i = 0, at = 1; i < sizeof(options) / sizeof(options[0]); i++) {
		if (options[i].given)
			argv[at++] = options[i].name;
		if (options[i].given && options[i].value != NULL)
			argv[at++] = options[i].value;
	}
	static const char *const variables[] = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C", NULL};
	const struct qd_process_start how = {.argv = argv, .variables = variables, .output_fd = -1};
	pid_t pid = qd_process_spawn(&how);
	k->started_at = now;
	k->next = QD_NEVER;
	k->pid = pid > 0 ? pid : 0;
	if (pid < 0) {
		qd_log_line(QD_LEVEL_ERROR, "quorum-api cannot be started: %s", strerrordesc_np(errno));
		k->next = qd_mono_add(now, qd_span_ms(PAUSE_LAST_MS));
	}
}

static bool same(const struct qd_runner_config *a, const struct qd_runner_config *b)
{
	return strcmp(a->api_program, b->api_program) == 0 && strcmp(a->api_socket, b->api_socket) == 0 &&
	       strcmp(a->api_user, b->api_user) == 0 && a->api_mode == b->api_mode &&
	       a->api_port == b->api_port && strcmp(a->api_address, b->api_address) == 0 &&
	       memcmp(&a->console, &b->console, sizeof(a->console)) == 0 && /* decoded texts end in zeros */
	       strcmp(a->control_socket, b->control_socket) == 0;
}

void qd_api_supervisor_configure(struct qd_api_supervisor *k, const struct qd_runner_config *config,
				 struct qd_mono now)
{
	bool changed = !same(&k->config, config);
	k->config = *config;
	k->wanted = config->api_program[0] != '\0';
	k->pause = qd_span_ms(PAUSE_FIRST_MS);
	if (k->pid == 0)
		k->next = k->wanted ? now : QD_NEVER;
	else if (changed)
		(void)kill(k->pid, SIGTERM); /* it is our child and not collected: it exists */
}

void qd_api_supervisor_poll(struct qd_api_supervisor *k, struct qd_mono now)
{
	if (!qd_mono_reached(now, k->next))
		return;
	k->next = QD_NEVER;
	if (k->ending && k->pid > 0)
		(void)kill(k->pid, SIGKILL); /* it is our child and not collected: it exists */
	else if (k->wanted && !k->ending && k->pid == 0)
		start(k, now);
}

bool qd_api_supervisor_exited(struct qd_api_supervisor *k, pid_t pid, int status, bool is_orphan,
			      struct qd_mono now)
{
	if (k->pid == 0 || pid != k->pid)
		return false;
	k->pid = 0;
	k->next = QD_NEVER;
	/* It exits with 0 when the next runner's quorum-api has taken its socket. A new one would take that back. */
	if (k->ending || !k->wanted || (is_orphan && status == 0))
		return true;
	if (qd_mono_sub(now, k->started_at).ns > qd_span_ms(STABLE_MS).ns)
		k->pause = qd_span_ms(PAUSE_FIRST_MS);
	qd_log_line(status == 0 ? QD_LEVEL_NOTICE : QD_LEVEL_WARNING,
		    "quorum-api ended (%s %d), again in %lld ms",
		    WIFSIGNALED(status) ? "signal" : "exit status",
		    WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status),
		    (long long)qd_span_to_ms(k->pause));
	k->next = qd_mono_add(now, k->pause);
	k->pause = qd_span_mul(k->pause, 2);
	if (qd_span_to_ms(k->pause) > PAUSE_LAST_MS)
		k->pause = qd_span_ms(PAUSE_LAST_MS);
	return true;
}

void qd_api_supervisor_end(struct qd_api_supervisor *k, struct qd_mono now)
{
	k->ending = true;
	k->next = QD_NEVER;
	if (k->pid == 0)
		return;
	(void)kill(k->pid, SIGTERM); /* it is our child and not collected: it exists */
	k->next = qd_mono_add(now, qd_span_ms(END_MS));
}
