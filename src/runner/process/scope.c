/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/scope.h"

#include "runner/process/descendants.h"
#include "runner/process/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/wait.h>
#include <unistd.h>

#define GUARD_NAME "qd" /* and a number that tells scopes apart */

void qd_scopes_init(struct qd_scopes *r)
{
	*r = (struct qd_scopes){.reports = {-1, -1}, .changes_fd = -1};
}

bool qd_scopes_open(struct qd_scopes *r, const char *name, char *why, size_t why_cap)
{
	qd_scopes_init(r);
	if (pipe2(r->reports, O_CLOEXEC | O_NONBLOCK) != 0) {
		(void)snprintf(why, why_cap, "pipe: %s", strerrordesc_np(errno));
		return false;
	}
	if (qd_cgroups_open(&r->cgroups, name, why, why_cap))
		r->changes_fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC); /* without it checks find out */
	return true;
}

void qd_scopes_close(struct qd_scopes *r)
{
	qd_cgroups_close(&r->cgroups);
	for (int i = 0; i < 2; i++)
		if (r->reports[i] >= 0)
			(void)close(r->reports[i]); /* nobody waits for what is in it */
	if (r->changes_fd >= 0)
		(void)close(r->changes_fd); /* nothing is written to it */
	qd_scopes_init(r);
}

static bool has_cgroups(const struct qd_scopes *r)
{
	return r->cgroups.folder[0] != '\0';
}

/* And nothing else. */
static bool has_guards(const struct qd_scopes *r)
{
	return r->reports[0] >= 0 && !has_cgroups(r);
}

static bool is_open(const struct qd_scopes *r)
{
	return r->reports[0] >= 0;
}

/* FNV-1a: 52 bits are enough for thousands of names, and fit. */
static void guard_name(const char *scope, char name[QD_GUARD_NAME_BYTES])
{
	uint64_t sum = UINT64_C(0xcbf29ce484222325);
	for (const char *c = scope; *c != '\0'; c++)
		sum = (sum ^ (uint8_t)*c) * UINT64_C(0x100000001b3);
	(void)snprintf(name, QD_GUARD_NAME_BYTES, GUARD_NAME "%013" PRIx64, sum >> 12);
}

bool qd_scopes_have(const struct qd_scopes *r, pid_t child, const char *process_name)
{
	return has_guards(r) ? strncmp(process_name, GUARD_NAME, strlen(GUARD_NAME)) == 0 &&
				       strlen(process_name) == QD_GUARD_NAME_BYTES - 1
			     : qd_cgroups_have(&r->cgroups, child);
}

/* ------------------------------------------------ guards */

pid_t qd_scopes_collect(const struct qd_scopes *r, int *status)
{
	struct qd_guard_report report;
	if (!is_open(r) || read(r->reports[0], &report, sizeof report) != (ssize_t)sizeof report)
		return 0;
	*status = report.status;
	return report.guard;
}

bool qd_scopes_overrule(const struct qd_scopes *r, int status)
{
	return has_guards(r) && WIFEXITED(status) && WEXITSTATUS(status) == QD_GUARD_GOES;
}

static enum qd_process_chosen choose(const void *context, pid_t child, const char *name)
{
	(void)child;
	return strcmp(name, context) == 0 ? QD_PROCESS_BELOW_IT : QD_PROCESS_SPARED;
}

/* ------------------------------------------------ one scope */

pid_t qd_scope_spawn(const struct qd_scopes *r, const char *scope, const struct qd_process_start *start)
{
	char name[QD_GUARD_NAME_BYTES];
	struct qd_process_start here = *start;
	if (!is_open(r)) {
		errno = ENOTSUP;
		return -1;
	}
	guard_name(scope, name);
	if (has_guards(r))
		return qd_guard_spawn(name, r->reports[1], start);
	here.cgroup_fd = qd_cgroup_make(&r->cgroups, scope);
	if (here.cgroup_fd < 0)
		return -1;
	const pid_t pid = here.guarded ? qd_guard_spawn(NULL, r->reports[1], &here) : qd_process_spawn(&here);
	const int problem = errno;
	(void)close(here.cgroup_fd); /* nothing is written to it */
	errno = problem;
	return pid;
}

int qd_scope_watch(const struct qd_scopes *r, const char *scope)
{
	char path[QD_CGROUP_PATH_MAX];
	if (r->changes_fd < 0)
		return -1;
	qd_cgroup_events(&r->cgroups, scope, path);
	return inotify_add_watch(r->changes_fd, path, IN_MODIFY);
}

int qd_scopes_changed(const struct qd_scopes *r)
{
	struct inotify_event event; /* of a file, and so without a name behind it */
	if (r->changes_fd < 0 || read(r->changes_fd, &event, sizeof event) != (ssize_t)sizeof event)
		return -1;
	return event.wd;
}

bool qd_scope_is_empty(const struct qd_scopes *r, const char *scope)
{
	char name[QD_GUARD_NAME_BYTES];
	if (!has_guards(r))
		return !is_open(r) || qd_cgroup_is_empty(&r->cgroups, scope);
	guard_name(scope, name);
	return qd_process_count(&(struct qd_process_choice){.choose = choose, .context = name}) == 0;
}

static void count_one(void *context, pid_t pid)
{
	(void)pid;
	++*(uint32_t *)context;
}

uint32_t qd_scope_count(const struct qd_scopes *r, const char *scope)
{
	uint32_t count = 0;
	qd_scope_each(r, scope, count_one, &count);
	return count;
}

static void ask_guard(void *context, pid_t pid)
{
	int *status = context;
	if (*status < 0 && !qd_guard_is(pid, status))
		*status = -1;
}

int qd_scope_crash(const struct qd_scopes *r, const char *scope)
{
	int status = -1;
	if (has_cgroups(r))
		qd_cgroup_each(&r->cgroups, scope, ask_guard, &status);
	return status > 0 ? status : 0;
}

void qd_scope_each(const struct qd_scopes *r, const char *scope, qd_process_fn *fn, void *context)
{
	char name[QD_GUARD_NAME_BYTES];
	guard_name(scope, name);
	if (has_guards(r))
		qd_process_each(&(struct qd_process_choice){.choose = choose, .context = name}, fn, context);
	else if (is_open(r))
		qd_descendants_each(&r->cgroups, scope, fn, context);
}

void qd_scope_signal(const struct qd_scopes *r, const char *scope, int signal)
{
	char name[QD_GUARD_NAME_BYTES];
	guard_name(scope, name);
	if (has_guards(r))
		qd_process_signal_all(&(struct qd_process_choice){.choose = choose, .context = name}, signal);
	else if (is_open(r))
		qd_descendants_signal(&r->cgroups, scope, signal);
}

bool qd_scope_take(const struct qd_scopes *r, const char *scope, pid_t pid)
{
	const int fd = has_cgroups(r) ? qd_cgroup_make(&r->cgroups, scope) : -1;
	if (fd < 0)
		return false;
	(void)close(fd); /* nothing is written to it */
	qd_cgroup_take(&r->cgroups, scope, pid);
	qd_scope_gather(r, scope);
	return qd_cgroup_has(&r->cgroups, scope, pid);
}

void qd_scope_gather(const struct qd_scopes *r, const char *scope)
{
	if (has_cgroups(r))
		(void)qd_descendants_gather(&r->cgroups, scope); /* whoever relies on it gathers again */
}

bool qd_scope_freeze(const struct qd_scopes *r, const char *scope, bool frozen)
{
	return has_cgroups(r) && qd_cgroup_freeze(&r->cgroups, scope, frozen) &&
	       (!frozen || qd_descendants_gather(&r->cgroups, scope));
}

bool qd_scope_is_freezing(const struct qd_scopes *r, const char *scope)
{
	return has_cgroups(r) && qd_cgroup_is_freezing(&r->cgroups, scope);
}

bool qd_scope_is_frozen(const struct qd_scopes *r, const char *scope)
{
	return has_cgroups(r) && qd_cgroup_is_frozen(&r->cgroups, scope);
}

void qd_scope_kill(const struct qd_scopes *r, const char *scope, pid_t pid)
{
	char name[QD_GUARD_NAME_BYTES];
	if (has_guards(r)) { /* who kills a guard sets free what is below it */
		guard_name(scope, name);
		(void)qd_process_kill_all(&(struct qd_process_choice){.choose = choose, .context = name},
					  QD_MONO_ZERO);
		return;
	}
	/* A guard goes with the cgroup, which then has to keep all until they have ended. */
	const bool gathered = !has_cgroups(r) || qd_descendants_gather(&r->cgroups, scope);
	qd_scope_signal(r, scope, SIGKILL);
	if (pid > 0 && gathered)
		(void)kill(pid, SIGKILL); /* it is our child and not collected: it exists */
	if (has_cgroups(r) && gathered)
		qd_cgroup_kill(&r->cgroups, scope);
	(void)qd_scope_freeze(r, scope, false); /* with SIGKILL pending nobody runs code of its own again */
}

static enum qd_process_chosen choose_one(const void *context, pid_t child, const char *name)
{
	(void)name;
	return child == *(const pid_t *)context ? QD_PROCESS_BELOW_IT : QD_PROCESS_SPARED;
}

bool qd_scope_halt(const struct qd_scopes *r, const char *scope)
{
	return has_cgroups(r) && qd_cgroup_freeze(&r->cgroups, scope, true);
}

static void kill_call(void *context, pid_t pid)
{
	(void)context;
	(void)kill(pid, SIGKILL); /* it may not have made its group yet */
	qd_process_kill_group(pid);
}

void qd_scope_kill_one(const struct qd_scopes *r, pid_t pid)
{
	const struct qd_process_choice of_guard = {.choose = choose_one, .context = &pid};
	if (has_guards(r)) {
		(void)qd_process_kill_all(&of_guard, QD_MONO_ZERO);
		return;
	}
	int status = 0;
	(void)kill(pid, SIGSTOP); /* a guard forks no more, and collects no child whose id is used below */
	if (qd_guard_is(pid, &status))
		(void)qd_children_each(pid, kill_call, NULL); /* the rest goes with the scope */
	kill_call(NULL, pid);
}

void qd_scope_tidy(const struct qd_scopes *r, pid_t pid)
{
	if (!has_guards(r)) /* a guard does it by itself, and is what has this id */
		qd_process_kill_group(pid);
}

void qd_scope_remove(const struct qd_scopes *r, const char *scope)
{
	if (!has_guards(r) && is_open(r))
		qd_cgroup_remove(&r->cgroups, scope);
}
