/* SPDX-License-Identifier: Apache-2.0 */
/* What resources printed, of all nodes: each has it in its run_dir, where quorum-runner puts it. */
#include "daemon/shell_state.h"
#include "os/spool.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	NODE_BYTES = 1 << 18, /* of one node; of a group with many resources the first ones have it */
	ALL_BYTES = 1 << 20,
	ROUND_MS = 5000,
};

/* Lines on their way into a buffer. */
struct writer {
	char *to;
	size_t cap;
	size_t len;
	const char *resource;
};

static void add_line(void *context, int64_t unix_ms, const char *line, size_t len_bytes)
{
	struct writer *w = context;
	const int len = snprintf(w->to + w->len, w->cap - w->len, "%" PRId64 " %s %.*s\n", unix_ms,
				 w->resource, (int)len_bytes, line);
	if (len > 0 && (size_t)len < w->cap - w->len)
		w->len += (size_t)len; /* else it is cut off before this line */
}

/* "UNIX-MS RESOURCE TEXT" a line; or the one line "-": nothing is kept here. */
static void write_own(const struct qd_shell *s, uint32_t group, uint32_t resource, struct writer *w)
{
	char folder[QD_RUNNER_FILE_MAX];
	const struct qd_table *t = qd_shell_groups_table(s->groups);
	const struct qd_table_group *g = t != NULL ? qd_table_find(t, group) : NULL;
	qd_runner_output(&s->conf, folder);
	if (!qd_spool_is_there(folder)) {
		w->len = (size_t)snprintf(w->to, w->cap, "-\n");
		return;
	}
	for (uint32_t i = 0; g != NULL && i < g->count; i++) {
		char name[QD_SPOOL_NAME_MAX];
		w->resource = qd_table_text(t, qd_table_resources(t)[g->first + i].name);
		(void)snprintf(name, sizeof name, "%s:%s", qd_table_text(t, g->name), w->resource);
		if (resource == 0 || qd_group_id(w->resource) == resource)
			qd_spool_read(folder, name, add_line, w);
	}
}

/* Another node asks. */
void qd_shell_output(void *context, uint32_t group, uint32_t resource, uint8_t digest[QD_DIGEST_BYTES])
{
	struct qd_shell *s = context;
	struct writer w = {.to = malloc(NODE_BYTES), .cap = NODE_BYTES};
	if (w.to != NULL)
		write_own(s, group, resource, &w);
	qd_transfer_put(qd_shell_config_transfer(s->config), QD_TRANSFER_OUTPUT, w.to != NULL ? w.to : "",
			w.len, digest);
	free(w.to);
}

/* ------------------------------------------------ for a person here */

/* Each line with its node's id before it. */
static void add_node(struct qd_shell_output *o, uint32_t node, const char *text, size_t len_bytes)
{
	size_t at = 0;
	while (at < len_bytes) {
		const char *end = memchr(text + at, '\n', len_bytes - at);
		const size_t len = end != NULL ? (size_t)(end - text) - at : len_bytes - at;
		const int written = snprintf(o->text + o->len, ALL_BYTES - o->len, "%" PRIu32 " %.*s\n", node,
					     (int)len, text + at);
		if (written < 0 || (size_t)written >= ALL_BYTES - o->len)
			return;
		o->len += (size_t)written;
		at += len + 1;
	}
}

static bool on_answered(void *context, uint32_t from, const uint8_t *body, size_t len_bytes,
			struct qd_transfer_question *next)
{
	struct qd_shell *s = context;
	struct qd_shell_output *o = &s->output;
	if (o->fetching) {
		o->fetching = false;
		if (body != NULL)
			add_node(o, from, (const char *)body, len_bytes);
		return false;
	}
	o->fetching = body != NULL && qd_forward_report_decode(body, len_bytes, next->digest);
	return o->fetching;
}

static void on_ended(void *context)
{
	struct qd_shell *s = context;
	qd_control_server_output(s->control, s->output.text, s->output.len);
	free(s->output.text);
	s->output.text = NULL;
}

void qd_shell_open_output(struct qd_shell *s)
{
	s->output.round.config = (struct qd_round_config){
		.conf = &s->conf,
		.node = &s->node,
		.transfer = qd_shell_config_transfer(s->config),
		.limit = qd_span_ms(ROUND_MS),
		.answered = on_answered,
		.ended = on_ended,
		.context = s,
	};
}

void qd_shell_ask_output(void *context, const char *group, const char *resource)
{
	struct qd_shell *s = context;
	struct qd_shell_output *o = &s->output;
	struct qd_transfer_question question = {0};
	const uint32_t id = s->groups != NULL ? qd_shell_groups_id(s->groups, group) : 0;
	const uint32_t of = resource[0] != '\0' ? qd_group_id(resource) : 0;
	uint32_t at = 0;
	if (qd_shell_refuse_farm(s, group))
		return;
	if (id == 0 || (of != 0 && !qd_shell_groups_has(s->groups, id, of, &at))) {
		qd_control_server_refuse(s->control, QD_REPLY_INVALID, "the configuration has no \"%s%s%s\"",
					 group, of != 0 ? "/" : "", resource);
		return;
	}
	struct writer own = {.to = malloc(NODE_BYTES), .cap = NODE_BYTES};
	o->text = malloc(ALL_BYTES);
	if (own.to == NULL || o->text == NULL) {
		free(own.to);
		free(o->text);
		o->text = NULL;
		qd_control_server_refuse(s->control, QD_REPLY_FAILED, "no memory for what was printed");
		return;
	}
	o->len = 0;
	o->fetching = false;
	write_own(s, id, of, &own);
	add_node(o, s->conf.node_id, own.to, own.len);
	free(own.to);
	qd_forward_resource(QD_OUTPUT_REQUEST, id, of, false, &question);
	qd_round_begin(&o->round, qd_set_all(), &question, s->now);
}
