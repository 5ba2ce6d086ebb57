/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/machine/failures.h"

#include "os/loop.h"

#include <stdio.h>
#include <stdlib.h>

struct qd_failure_entry {
	struct qd_failure_entry *next;
	bool due;
	struct qd_failure failure;
};

static struct qd_failure_entry *find(struct qd_failures *l, uint32_t resource)
{
	struct qd_failure_entry *e = l->first;
	while (e != NULL && e->failure.resource != resource)
		e = e->next;
	return e;
}

static struct qd_failure_entry *find_or_add(struct qd_failures *l, uint32_t resource)
{
	struct qd_failure_entry *e = find(l, resource);
	if (e != NULL)
		return e;
	e = calloc(1, sizeof *e);
	if (e == NULL)
		return NULL;
	e->failure = (struct qd_failure){.resource = resource};
	e->next = l->first;
	l->first = e;
	return e;
}

void qd_failures_add(struct qd_failures *l, uint32_t resource, const char *text)
{
	struct qd_failure_entry *e = find_or_add(l, resource);
	if (e == NULL)
		return;
	e->failure.count++;
	e->failure.unix_ms = (int64_t)qd_clock_unix_ms();
	(void)snprintf(e->failure.text, sizeof e->failure.text, "%s", text);
	e->due = true;
}

void qd_failures_found_running(struct qd_failures *l)
{
	struct qd_failure_entry *e = find_or_add(l, 0);
	if (e == NULL)
		return;
	e->failure.unix_ms = (int64_t)qd_clock_unix_ms();
	e->due = true;
}

void qd_failures_slow(struct qd_failures *l, uint32_t resource, uint32_t slow)
{
	struct qd_failure_entry *e = slow > 0 ? find_or_add(l, resource) : find(l, resource);
	if (e == NULL || e->failure.slow == slow)
		return;
	e->failure.slow = slow;
	e->due = true;
}

void qd_failures_forget(struct qd_failures *l, uint32_t resource)
{
	for (struct qd_failure_entry *e = l->first; e != NULL; e = e->next) {
		if (resource != 0 && e->failure.resource != resource)
			continue;
		e->failure.count = 0;
		e->failure.unix_ms = 0;
		e->failure.text[0] = '\0';
		e->due = true;
	}
}

const struct qd_failure *qd_failures_next(const struct qd_failures *l)
{
	const struct qd_failure_entry *e = l->first;
	while (e != NULL && !e->due)
		e = e->next;
	return e != NULL ? &e->failure : NULL;
}

void qd_failures_reported(struct qd_failures *l)
{
	struct qd_failure_entry **at = &l->first;
	while (*at != NULL && !(*at)->due)
		at = &(*at)->next;
	struct qd_failure_entry *e = *at;
	if (e == NULL)
		return;
	e->due = false;
	if (!qd_failure_is_empty(&e->failure))
		return;
	*at = e->next;
	free(e);
}

void qd_failures_free(struct qd_failures *l)
{
	while (l->first != NULL) {
		struct qd_failure_entry *e = l->first;
		l->first = e->next;
		free(e);
	}
}
