/* SPDX-License-Identifier: Apache-2.0 */
/* Makes tables of groups for tests: group_table_add() for each group, with its resources one after the other. */
#ifndef QD_TESTS_GROUP_TABLE_H
#define QD_TESTS_GROUP_TABLE_H

#include "group/table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { GROUP_TABLE_GROUPS = 8, GROUP_TABLE_RESOURCES = 32, GROUP_TABLE_TEXT = 8192 };
enum { GROUP_TABLE_TIMEOUT_MS = 20000 }; /* of a start, a stop and a check */

struct group_table {
	uint32_t group_count, resource_count, text_bytes;
	uint16_t node, maintenance_min;
	struct qd_table_group groups[GROUP_TABLE_GROUPS];
	struct qd_table_resource resources[GROUP_TABLE_RESOURCES];
	char text[GROUP_TABLE_TEXT];
};

static inline void group_table_begin(struct group_table *t)
{
	memset(t, 0, sizeof(*t));
	t->text_bytes = 1;
	t->node = 1;
}

static inline uint32_t group_table_text(struct group_table *t, const char *text)
{
	const uint32_t at = t->text_bytes;
	const size_t len = strlen(text) + 1;
	qd_assert(at + len <= GROUP_TABLE_TEXT);
	memcpy(t->text + at, text, len);
	t->text_bytes += (uint32_t)len;
	return at;
}

static inline struct qd_table_group *group_table_group(struct group_table *t, const char *name)
{
	qd_assert(t->group_count < GROUP_TABLE_GROUPS);
	struct qd_table_group *g = &t->groups[t->group_count++];
	g->name = group_table_text(t, name);
	g->id = qd_group_id(name);
	g->first = t->resource_count;
	g->owners = qd_set_all();
	return g;
}

/* Of the newest group. A script; each needs the one before it. Parameters: "a=b", or "" for none. */
static inline struct qd_table_resource *group_table_script(struct group_table *t, const char *name,
							   const char *file, const char *parameter)
{
	qd_assert(t->resource_count < GROUP_TABLE_RESOURCES);
	struct qd_table_group *g = &t->groups[t->group_count - 1];
	struct qd_table_resource *r = &t->resources[t->resource_count++];
	r->name = group_table_text(t, name);
	r->agent = group_table_text(t, file);
	r->kind = QD_AGENT_SCRIPT;
	if (parameter[0] != '\0') {
		r->parameters = group_table_text(t, parameter);
		(void)group_table_text(t, "");
	}
	r->rule = (struct qd_resource_rule){
		.needs = g->count > 0 ? UINT64_C(1) << (g->count - 1) : 0,
		.start_timeout = qd_span_ms(GROUP_TABLE_TIMEOUT_MS),
		.stop_timeout = qd_span_ms(GROUP_TABLE_TIMEOUT_MS),
		.check_timeout = qd_span_ms(GROUP_TABLE_TIMEOUT_MS),
		.restart_delay = qd_span_ms(1),
		.restart_period = qd_span_ms(900000),
		.restart_threshold = 1,
		.restart_action = QD_RESTART_AND_MOVE,
	};
	g->count++;
	return r;
}

/* The same of a command: its words, with NULL at the end. */
static inline struct qd_table_resource *group_table_command(struct group_table *t, const char *name,
							    const char *const *words)
{
	struct qd_table_resource *r = group_table_script(t, name, words[0], "");
	r->kind = QD_AGENT_PROCESS;
	for (uint32_t i = 1; words[i] != NULL; i++) {
		char word[256];
		(void)snprintf(word, sizeof(word), "=%s", words[i]);
		const uint32_t at = group_table_text(t, word);
		r->words = i == 1 ? at : r->words;
	}
	if (words[1] != NULL)
		(void)group_table_text(t, "");
	return r;
}

/* And of another kind. */
static inline struct qd_table_resource *group_table_agent(struct group_table *t, const char *name,
							  enum qd_agent kind, const char *agent,
							  const char *parameter)
{
	struct qd_table_resource *r = group_table_script(t, name, agent, parameter);
	r->kind = kind;
	return r;
}

/* To be freed by the caller. */
static inline struct qd_table *group_table_make(const struct group_table *t)
{
	const size_t bytes = qd_table_bytes(t->group_count, t->resource_count, t->text_bytes);
	struct qd_table *to = calloc(1, bytes);
	qd_assert(to != NULL);
	*to = (struct qd_table){.version = QD_TABLE_VERSION,
				.bytes = (uint32_t)bytes,
				.group_count = t->group_count,
				.resource_count = t->resource_count,
				.text_bytes = t->text_bytes,
				.node = t->node,
				.maintenance_min = t->maintenance_min};
	uint8_t *at = (uint8_t *)(to + 1);
	memcpy(at, t->groups, t->group_count * sizeof(t->groups[0]));
	at += t->group_count * sizeof(t->groups[0]);
	memcpy(at, t->resources, t->resource_count * sizeof(t->resources[0]));
	at += t->resource_count * sizeof(t->resources[0]);
	memcpy(at, t->text, t->text_bytes);
	qd_assert(qd_table_check(to, bytes));
	return to;
}

#endif
