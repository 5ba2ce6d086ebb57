/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/prober.h"

#include "group/disk_set.h"
#include "ocf/meta.h"
#include "runner/process/log.h"
#include "runner/process/process.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	FIRST_COLUMN = 3, /* of its arguments */
	ARGUMENTS_MAX = 2 * QD_TABLE_RESOURCES_MAX,
	PAUSE_FIRST_MS = 1000,
	PAUSE_LAST_MS = 300000,
};

void qd_prober_init(struct qd_prober *p)
{
	*p = (struct qd_prober){.fd = -1, .ready_fd = -1, .next = QD_NEVER};
}

/* It may sleep in the kernel for minutes yet, and is not waited for. */
static void stop_prober(struct qd_prober *p)
{
	if (p->pid > 0)
		(void)kill(p->pid, SIGKILL); /* it is our child and not collected: it exists */
	if (p->fd >= 0) {
		(void)epoll_ctl(p->ready_fd, EPOLL_CTL_DEL, p->fd, NULL); /* a fork may still have it */
		(void)close(p->fd);
	}
	p->pid = 0;
	p->fd = -1;
}

void qd_prober_close(struct qd_prober *p)
{
	stop_prober(p);
	if (p->ready_fd >= 0)
		(void)close(p->ready_fd);
	qd_definition_drop(p->definition);
	qd_prober_init(p);
}

/* ------------------------------------------------ its columns */

static const char *disks_of(const struct qd_table *t, const struct qd_table_group *g, uint32_t i)
{
	return qd_set_has(qd_table_owners(g), t->node)
		       ? qd_probed_disks(t, &qd_table_resources(t)[g->first + i])
		       : NULL;
}

static uint32_t count_columns(const struct qd_table *t, const struct qd_table_group *g)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < g->count; i++)
		count += disks_of(t, g, i) != NULL ? 1 : 0;
	return count;
}

/* The arguments for all columns. How many. */
static uint32_t list_all(const struct qd_table *t, const char *to[ARGUMENTS_MAX])
{
	const char *name = qd_disk_parameter_name(QD_DISK_REQUIRED);
	uint32_t count = 0;
	for (const struct qd_table_group *g = qd_table_groups(t); g < qd_table_groups(t) + t->group_count;
	     g++)
		for (uint32_t i = 0; i < g->count && count + 2 <= ARGUMENTS_MAX; i++) {
			if (disks_of(t, g, i) == NULL)
				continue;
			const char *required =
				qd_table_parameter(t, &qd_table_resources(t)[g->first + i], name);
			if (required != NULL)
				to[count++] = required - strlen(name) - 1; /* the whole setting */
			to[count++] = disks_of(t, g, i);
		}
	return count;
}

static bool has_same_disks(const struct qd_table *a, const struct qd_table *b)
{
	static const char *of_a[ARGUMENTS_MAX], *of_b[ARGUMENTS_MAX]; /* too large for the stack */
	const uint32_t count = list_all(a, of_a);
	bool same = count == list_all(b, of_b);
	for (uint32_t i = 0; i < count && same; i++)
		same = strcmp(of_a[i], of_b[i]) == 0;
	return same;
}

/* ------------------------------------------------ the process */

static void start_later(struct qd_prober *p, const char *why, struct qd_mono now)
{
	stop_prober(p);
	qd_log_line(QD_LEVEL_WARNING, "data disks are not probed for %lld s: quorum-disk probe: %s",
		    (long long)qd_span_to_ms(p->pause) / 1000, why);
	p->next = qd_mono_add(now, p->pause);
	if (qd_span_to_ms(p->pause) < PAUSE_LAST_MS)
		p->pause = qd_span_mul(p->pause, 2);
}

/* False: errno. */
static bool spawn(struct qd_prober *p, const char *const *argv)
{
	static const char *const variables[] = {"LANG=C", NULL};
	struct epoll_event readable = {.events = EPOLLIN};
	int fds[2];
	if (p->ready_fd < 0)
		p->ready_fd = epoll_create1(EPOLL_CLOEXEC);
	if (p->ready_fd < 0 || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds) != 0)
		return false;
	const struct qd_process_start how = {
		.argv = argv, .variables = variables, .output_fd = fds[1], .owned = true};
	const pid_t pid =
		epoll_ctl(p->ready_fd, EPOLL_CTL_ADD, fds[0], &readable) == 0 ? qd_process_spawn(&how) : -1;
	const int problem = errno;
	(void)close(fds[1]); /* the process has it */
	p->fd = fds[0];
	p->pid = pid > 0 ? pid : 0;
	errno = problem;
	return pid > 0;
}

/* The first report takes a round, and a start may fail before it. */
static void begin_watches(const struct qd_prober *p, const struct qd_supervisor *w, struct qd_mono now)
{
	const struct qd_table *t = p->definition->table;
	for (uint32_t i = 0; i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		struct qd_instance *k = count_columns(t, g) > 0 ? qd_supervisor_find(w, g->id) : NULL;
		if (k != NULL && qd_mono_is_never(qd_disk_watch_deadline(&k->disks)))
			qd_instance_disks_report(k, &p->times, false, now);
	}
}

static void start(struct qd_prober *p, const struct qd_supervisor *w, struct qd_mono now)
{
	static const char *argv[FIRST_COLUMN + ARGUMENTS_MAX + 1]; /* too large for the stack */
	static char program[QD_OCF_FILE_MAX], interval[24];
	const uint32_t count = list_all(p->definition->table, argv + FIRST_COLUMN);
	stop_prober(p);
	p->next = QD_NEVER;
	if (count == 0)
		return;
	qd_ocf_file(QD_DISK_AGENT, program);
	(void)snprintf(interval, sizeof interval, "%lld", (long long)qd_span_to_ms(p->times.interval));
	argv[0] = program;
	argv[1] = "probe";
	argv[2] = interval;
	argv[FIRST_COLUMN + count] = NULL;
	if (spawn(p, argv))
		begin_watches(p, w, now);
	else
		start_later(p, strerrordesc_np(errno), now);
}

static void start_anew(struct qd_prober *p, struct qd_mono now)
{
	stop_prober(p);
	p->next = p->definition != NULL ? now : QD_NEVER;
	p->pause = qd_span_ms(PAUSE_FIRST_MS);
}

void qd_prober_configure(struct qd_prober *p, const struct qd_probe_times *times, struct qd_mono now)
{
	if (times->interval.ns != p->times.interval.ns)
		start_anew(p, now);
	p->times = *times;
}

void qd_prober_step(struct qd_prober *p, const struct qd_supervisor *w, struct qd_mono now)
{
	if (w->newest != p->definition) {
		const bool same =
			p->definition != NULL && has_same_disks(p->definition->table, w->newest->table);
		qd_definition_hold(w->newest);
		qd_definition_drop(p->definition);
		p->definition = w->newest;
		if (!same)
			start_anew(p, now);
	}
	if (qd_mono_reached(now, p->next))
		start(p, w, now);
}

bool qd_prober_exited(struct qd_prober *p, pid_t pid, int status, struct qd_mono now)
{
	char how[32];
	if (p->pid == 0 || pid != p->pid)
		return false;
	p->pid = 0;
	(void)snprintf(how, sizeof how, WIFSIGNALED(status) ? "signal %d" : "exit status %d",
		       WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
	start_later(p, how, now);
	return true;
}

/* ------------------------------------------------ its reports */

static void hand_out(const struct qd_prober *p, const struct qd_supervisor *w, const char *line,
		     struct qd_mono now)
{
	const struct qd_table *t = p->definition->table;
	for (uint32_t i = 0; i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		const uint32_t count = count_columns(t, g);
		if (count == 0 || strnlen(line, count) < count)
			continue;
		struct qd_instance *k = qd_supervisor_find(w, g->id);
		if (k != NULL)
			qd_instance_disks_report(k, &p->times, strspn(line, "+") >= count, now);
		line += count;
	}
}

void qd_prober_read(struct qd_prober *p, const struct qd_supervisor *w, struct qd_mono now)
{
	static char line[QD_TABLE_RESOURCES_MAX + 2];
	const ssize_t len = p->fd >= 0 ? recv(p->fd, line, sizeof line - 1, MSG_DONTWAIT) : -1;
	if (len == 0) /* its exit status comes */
		(void)epoll_ctl(p->ready_fd, EPOLL_CTL_DEL, p->fd, NULL);
	if (len <= 0)
		return;
	line[len] = '\0';
	line[strcspn(line, "\n")] = '\0';
	if (line[strspn(line, "+-")] != '\0') {
		qd_log_line(QD_LEVEL_WARNING, "quorum-disk: %.200s", line);
		return;
	}
	p->pause = qd_span_ms(PAUSE_FIRST_MS);
	hand_out(p, w, line, now);
}
