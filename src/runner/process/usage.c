/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/usage.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LINE_BYTES = 128 }; /* of those in /proc/N/status that count */

struct usage {
	uint64_t tasks;
	uint64_t memory_kib;
};

static uint64_t value_of(const char *line, const char *name)
{
	return strncmp(line, name, strlen(name)) == 0 ? strtoull(line + strlen(name), NULL, 10) : 0;
}

/* Files and shared memory are left out: each process of a database would count them again. */
static void add(void *context, pid_t pid)
{
	struct usage *u = context;
	char line[LINE_BYTES];
	(void)snprintf(line, sizeof line, "/proc/%d/status", (int)pid);
	FILE *status = fopen(line, "re");
	if (status == NULL)
		return; /* it has ended */
	while (fgets(line, sizeof line, status) != NULL) {
		u->tasks += value_of(line, "Threads:");
		u->memory_kib += value_of(line, "RssAnon:") + value_of(line, "VmSwap:");
	}
	(void)fclose(status); /* read-only: nothing can be lost */
}

struct qd_usage qd_usage_of(const struct qd_scopes *scopes, const char *scope)
{
	struct usage u = {0};
	qd_scope_each(scopes, scope, add, &u);
	return (struct qd_usage){.tasks = u.tasks, .memory_mib = u.memory_kib >> 10};
}
