/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/descendants.h"

#include "runner/process/guard.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { ROUNDS_MAX = 8 }; /* of gathering: who is outside may fork meanwhile */

struct relative {
	pid_t pid;
	pid_t parent; /* 0: the cgroup lists it */
};

struct family {
	struct relative *list;
	size_t count;
	size_t cap;
	size_t members; /* these come first, by id */
	bool partial;	/* some may be missing */
};

static int by_id(const void *a, const void *b)
{
	const struct relative *x = a, *y = b;
	return (x->pid > y->pid) - (x->pid < y->pid);
}

static void add(struct family *f, struct relative r)
{
	if (f->count == f->cap) {
		struct relative *more = reallocarray(f->list, 2 * f->cap + 64, sizeof *more);
		f->partial = f->partial || more == NULL;
		if (more == NULL)
			return;
		f->list = more;
		f->cap = 2 * f->cap + 64;
	}
	f->list[f->count++] = r;
}

static void add_member(void *context, pid_t pid)
{
	add(context, (struct relative){.pid = pid});
}

/* That is why a file of a process could not be opened. */
static bool has_ended(void)
{
	return errno == ENOENT || errno == ESRCH;
}

/* The kernel lists them by the thread that has started them (proc(5)). */
static bool each_child_of_thread(pid_t pid, const char *thread, qd_process_fn *fn, void *context)
{
	char path[64];
	char *word = NULL;
	size_t cap = 0;
	(void)snprintf(path, sizeof path, "/proc/%d/task/%.16s/children", (int)pid, thread);
	FILE *children = fopen(path, "re");
	if (children == NULL)
		return has_ended();
	while (getdelim(&word, &cap, ' ', children) > 0)
		fn(context, (pid_t)strtol(word, NULL, 10));
	free(word);
	(void)fclose(children); /* read-only: nothing can be lost */
	return true;
}

bool qd_children_each(pid_t pid, qd_process_fn *fn, void *context)
{
	char path[32];
	(void)snprintf(path, sizeof path, "/proc/%d/task", (int)pid);
	DIR *threads = opendir(path);
	bool all = true;
	if (threads == NULL)
		return has_ended();
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and this stream is nobody else's */
	for (const struct dirent *d = readdir(threads); d != NULL; d = readdir(threads))
		all = (d->d_name[0] == '.' || each_child_of_thread(pid, d->d_name, fn, context)) && all;
	(void)closedir(threads); /* read-only: nothing can be lost */
	return all;
}

struct step {
	struct family *family;
	pid_t parent;
};

static void add_child(void *context, pid_t pid)
{
	const struct step *s = context;
	const struct relative child = {.pid = pid, .parent = s->parent};
	if (pid > 0 && bsearch(&child, s->family->list, s->family->members, sizeof child, by_id) == NULL &&
	    qd_process_is_child(pid, s->parent))
		add(s->family, child);
}

/* Its list is to be freed. */
static struct family find(const struct qd_cgroups *c, const char *cgroup)
{
	struct family f = {0};
	qd_cgroup_each(c, cgroup, add_member, &f);
	f.members = f.count;
	if (f.count > 0)
		qsort(f.list, f.count, sizeof *f.list, by_id);
	for (size_t i = 0; i < f.count; i++)
		if (!qd_children_each(f.list[i].pid, add_child,
				      &(struct step){.family = &f, .parent = f.list[i].pid}))
			f.partial = true;
	return f;
}

void qd_descendants_each(const struct qd_cgroups *c, const char *cgroup, qd_process_fn *fn, void *context)
{
	const struct family f = find(c, cgroup);
	int status = 0;
	for (size_t i = 0; i < f.count; i++)
		if (!qd_guard_is(f.list[i].pid, &status))
			fn(context, f.list[i].pid);
	free(f.list);
}

struct suspect {
	const struct qd_cgroups *cgroups;
	const char *cgroup;
	pid_t parent;
};

static bool is_relative(const void *context, pid_t pid)
{
	const struct suspect *s = context;
	return s->parent != 0 ? qd_process_is_child(pid, s->parent)
			      : qd_cgroup_has(s->cgroups, s->cgroup, pid);
}

/* Those outside first, and of them children first: each is known by its parent, as long as that lives. */
void qd_descendants_signal(const struct qd_cgroups *c, const char *cgroup, int signal)
{
	const struct family f = find(c, cgroup);
	int crash = 0;
	for (size_t n = 0; n < f.count; n++) {
		const size_t outside = f.count - f.members;
		const struct relative *r = &f.list[n < outside ? f.count - 1 - n : n - outside];
		if (!qd_guard_is(r->pid, &crash))
			qd_process_signal(r->pid, signal, is_relative,
					  &(struct suspect){c, cgroup, r->parent});
	}
	free(f.list);
}

bool qd_descendants_gather(const struct qd_cgroups *c, const char *cgroup)
{
	bool outside = true, partial = false;
	for (int round = 0; round < ROUNDS_MAX && outside; round++) {
		const struct family f = find(c, cgroup);
		outside = false;
		partial = f.partial;
		for (size_t i = f.members; i < f.count; i++) {
			if (qd_cgroup_has(c, cgroup, f.list[i].pid))
				continue;
			outside = true;
			qd_cgroup_take(c, cgroup, f.list[i].pid);
		}
		free(f.list);
	}
	return !outside && !partial &&
	       access("/proc/thread-self/children", R_OK) == 0; /* CONFIG_PROC_CHILDREN */
}
