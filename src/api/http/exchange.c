/* SPDX-License-Identifier: Apache-2.0 */
#include "api/http/exchange.h"

#include "api/render/json.h"
#include "api/render/metrics.h"
#include "api/render/why.h"
#include "base/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { STREAM_BLOCK_BYTES = 16384 };

/* A star stands for a name. */
static bool is_path(const char *url, const char *pattern, char name[QD_CONF_NAME_MAX])
{
	const size_t before = strcspn(pattern, "*");
	if (pattern[before] == '\0' || strncmp(url, pattern, before) != 0)
		return strcmp(url, pattern) == 0;
	const size_t len = strcspn(url + before, "/");
	if (len == 0 || len >= QD_CONF_NAME_MAX || strcmp(url + before + len, pattern + before + 1) != 0)
		return false;
	memcpy(name, url + before, len);
	name[len] = '\0';
	return true;
}

static void find_kind(struct qd_exchange *x, const char *url, const char *method)
{
	static const struct {
		const char *url;
		const char *method;
		enum qd_exchange_kind kind;
	} table[] = {
		{"/v1/status", "GET", QD_EXCHANGE_STATUS},
		{"/v1/why", "GET", QD_EXCHANGE_WHY},
		{"/v1/events", "GET", QD_EXCHANGE_EVENTS},
		{"/v1/log", "GET", QD_EXCHANGE_LOG},
		{"/v1/handover", "POST", QD_EXCHANGE_HANDOVER},
		{"/v1/config", "GET", QD_EXCHANGE_CONFIG},
		{"/v1/config", "POST", QD_EXCHANGE_CHANGE},
		{"/v1/config/history", "GET", QD_EXCHANGE_HISTORY},
		{"/v1/group", "GET", QD_EXCHANGE_GROUP},
		{"/v1/groups", "GET", QD_EXCHANGE_GROUPS},
		{"/v1/groups/*", "GET", QD_EXCHANGE_GROUPS_ONE},
		{"/v1/groups/*/move", "POST", QD_EXCHANGE_GROUPS_MOVE},
		{"/v1/groups/*/reset", "POST", QD_EXCHANGE_GROUPS_RESET},
		{"/v1/groups/*/fail", "POST", QD_EXCHANGE_GROUPS_FAIL},
		{"/v1/groups/*/restart", "POST", QD_EXCHANGE_GROUPS_RESTART},
		{"/v1/groups/*/output", "GET", QD_EXCHANGE_GROUPS_OUTPUT},
		{"/v1/nodes/*/restart", "POST", QD_EXCHANGE_NODE_RESTART},
		{"/v1/nodes/*/stop", "POST", QD_EXCHANGE_NODE_STOP},
		{"/v1/disks", "GET", QD_EXCHANGE_DISKS},
		{"/v1/history", "GET", QD_EXCHANGE_START_RECORDS},
		{"/v1/quorum/force", "POST", QD_EXCHANGE_FORCE},
		{"/health", "GET", QD_EXCHANGE_HEALTH},
		{"/ready/*", "GET", QD_EXCHANGE_READY},
		{"/var/modules/*/ready.txt", "GET", QD_EXCHANGE_READY},
		{"/metrics", "GET", QD_EXCHANGE_METRICS},
	};
	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		if (!is_path(url, table[i].url, x->group))
			continue;
		x->kind = table[i].kind;
		x->expects = table[i].method;
		if (strcmp(method, table[i].method) == 0 ||
		    (qd_exchange_is_probe(x->kind) && strcmp(method, "HEAD") == 0)) {
			x->expects = NULL;
			return;
		}
	}
	for (uint32_t i = 0; i < QD_VERB_COUNT; i++) {
		const char *route = qd_verb_route((enum qd_verb)i);
		if (route == NULL || !is_path(url, route, x->group))
			continue;
		x->kind = QD_EXCHANGE_ORDER;
		x->verb = (enum qd_verb)i;
		x->expects = strcmp(method, "POST") != 0 ? "POST" : NULL;
	}
}

json_t *qd_exchange_arguments(const struct qd_exchange *x)
{
	return x->upload_len > 0 ? json_loadb(x->upload, x->upload_len, JSON_REJECT_DUPLICATES, NULL)
				 : json_object();
}

struct qd_exchange *qd_exchange_new(struct MHD_Connection *connection, const char *url, const char *method)
{
	struct qd_exchange *x = calloc(1, sizeof(*x));
	if (x == NULL)
		return NULL;
	x->connection = connection;
	find_kind(x, url, method);
	return x;
}

void qd_exchange_free(struct qd_exchange *x)
{
	free(x->body);
	free(x->line);
	if (x->upload != NULL)
		explicit_bzero(x->upload, x->upload_len); /* it may hold a password */
	free(x->upload);
	free(x);
}

/* Room for so many bytes. False: there is none, or it may not be so much. */
static bool grow_upload(struct qd_exchange *x, size_t wanted)
{
	const size_t most = x->takes_text ? QD_EXCHANGE_TEXT_MAX : QD_EXCHANGE_UPLOAD_MAX;
	if (wanted > most)
		return false;
	if (wanted <= x->upload_cap)
		return true;
	const size_t cap = 2 * wanted < most ? 2 * wanted : most;
	char *more = realloc(x->upload, cap);
	if (more == NULL)
		return false;
	x->upload = more;
	x->upload_cap = cap;
	return true;
}

void qd_exchange_upload(struct qd_exchange *x, const char *data, size_t len)
{
	if (x->upload_over || !grow_upload(x, x->upload_len + len)) {
		x->upload_over = true;
		return;
	}
	memcpy(x->upload + x->upload_len, data, len);
	x->upload_len += len;
}

static void suspend(struct qd_exchange *x)
{
	if (x->suspended || x->connection == NULL)
		return;
	x->suspended = true;
	MHD_suspend_connection(x->connection);
}

static void resume(struct qd_exchange *x)
{
	if (!x->suspended)
		return;
	x->suspended = false;
	MHD_resume_connection(x->connection);
}

void qd_exchange_wait(struct qd_exchange *x)
{
	x->waits = true;
	suspend(x);
}

void qd_exchange_finish(struct qd_exchange *x, unsigned int status, char *body)
{
	free(x->body);
	x->body = body;
	x->status = body != NULL ? status : MHD_HTTP_INTERNAL_SERVER_ERROR;
	x->waits = false;
	x->asks_again = false;
	x->done = true;
	resume(x);
}

static unsigned int status_of_reply(enum qd_exchange_kind kind, enum qd_reply reply)
{
	switch (reply) {
	case QD_REPLY_DONE:
		return MHD_HTTP_OK;
	case QD_REPLY_NO_SUCH_NODE:
		return MHD_HTTP_NOT_FOUND;
	case QD_REPLY_NOT_OWNER:
	case QD_REPLY_SUCCESSOR_SILENT:
	case QD_REPLY_BUSY:
	case QD_REPLY_FAILED:
	case QD_REPLY_NO_VIEW:
	case QD_REPLY_WOULD_LOSE:
	case QD_REPLY_STALE:
	case QD_REPLY_ALIVE:
	case QD_REPLY_NOWHERE:
		return MHD_HTTP_CONFLICT;
	case QD_REPLY_INVALID:
		/* There is no group, or no resource, of that name. */
		if (kind == QD_EXCHANGE_GROUPS_MOVE || kind == QD_EXCHANGE_GROUPS_RESET ||
		    kind == QD_EXCHANGE_GROUPS_FAIL || kind == QD_EXCHANGE_GROUPS_RESTART ||
		    kind == QD_EXCHANGE_GROUPS_OUTPUT)
			return MHD_HTTP_NOT_FOUND;
		return MHD_HTTP_UNPROCESSABLE_CONTENT;
	case QD_REPLY_COUNT:
		break;
	}
	QD_UNREACHABLE("reply to an operator");
}

static void answer_group(struct qd_exchange *x, const struct qd_control_snapshot *s,
			 const struct qd_control_groups *g)
{
	char text[QD_CONF_NAME_MAX + 64];
	char *body = qd_json_group(s, g, x->group);
	if (body != NULL) {
		qd_exchange_finish(x, MHD_HTTP_OK, body);
		return;
	}
	(void)snprintf(text, sizeof(text), "the configuration has no group \"%s\"", x->group);
	qd_exchange_fail(x, MHD_HTTP_NOT_FOUND, "no-such-group", text);
}

/* The node has lost neither its lease nor a voter, and installs a new view: the usual end of a join or a change. */
static bool is_between_views(const struct qd_control_snapshot *s)
{
	const struct qd_cluster_status *v = &s->views;
	return s->has_cluster && v->members == 0 && v->state != QD_CLUSTER_JOINING &&
	       v->state != QD_CLUSTER_LEFT && !qd_mono_is_never(v->begin_stop) &&
	       qd_votes_sum(&v->header.votes, s->members & ~v->hears & ~qd_set_of(s->node_id), 0) == 0;
}

static void postpone(struct qd_exchange *x)
{
	x->waits = false;
	x->asks_again = true;
}

static void answer_snapshot(struct qd_exchange *x, const struct qd_control_snapshot *s,
			    const struct qd_control_groups *g)
{
	x->type = qd_exchange_is_probe(x->kind) ? "text/plain; version=0.0.4; charset=utf-8" : NULL;
	if (x->wait_us != 0 && is_between_views(s)) {
		postpone(x);
	} else if (x->kind == QD_EXCHANGE_METRICS) {
		qd_exchange_finish(x, MHD_HTTP_OK, qd_metrics(s, g));
	} else if (x->kind == QD_EXCHANGE_READY) {
		const bool ready = qd_why_is_ready(s, g, x->group);
		qd_exchange_finish(x, ready ? MHD_HTTP_OK : MHD_HTTP_NOT_FOUND,
				   strdup(ready ? "OK\n" : "not online here\n"));
	} else if (x->kind == QD_EXCHANGE_GROUPS) {
		qd_exchange_finish(x, MHD_HTTP_OK, qd_json_groups(s, g));
	} else if (x->kind == QD_EXCHANGE_GROUPS_ONE) {
		answer_group(x, s, g);
	} else if (x->kind == QD_EXCHANGE_START_RECORDS) {
		qd_exchange_finish(x, MHD_HTTP_OK, qd_json_start_records(s, g));
	} else if (x->kind == QD_EXCHANGE_WHY) {
		qd_exchange_finish(x, MHD_HTTP_OK, qd_json_why(s, g));
	} else {
		const bool good = x->kind != QD_EXCHANGE_HEALTH || qd_why_is_online(s);
		qd_exchange_finish(x, good ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE,
				   qd_json_status(s, g));
	}
}

static void answer_lines(struct qd_exchange *x, const struct qd_control_lines *lines)
{
	if (lines->count > 0 || x->wait_us == 0) {
		qd_exchange_finish(x, MHD_HTTP_OK, qd_json_lines(lines));
		return;
	}
	postpone(x);
	x->again.since = lines->next;
}

static void answer_config(struct qd_exchange *x, const struct qd_control_config *config,
			  const struct qd_control_text *text)
{
	if (text == NULL)
		qd_exchange_fail(x, MHD_HTTP_INTERNAL_SERVER_ERROR, "protocol",
				 "quorumd did not send the text of the configuration");
	else
		qd_exchange_finish(x, MHD_HTTP_OK, qd_json_config(config, text->text, text->len_bytes));
}

void qd_exchange_answer(struct qd_exchange *x, const struct qd_control_answer *answer,
			const struct qd_control_text *text, const struct qd_seen *seen)
{
	switch (answer->kind) {
	case QD_ANSWER_SNAPSHOT:
		answer_snapshot(x, &answer->u.snapshot, seen->groups);
		return;
	case QD_ANSWER_LINES:
		answer_lines(x, &answer->u.lines);
		return;
	case QD_ANSWER_REPLY:
		qd_exchange_finish(x, status_of_reply(x->kind, answer->u.reply.reply),
				   qd_json_reply(&answer->u.reply));
		return;
	case QD_ANSWER_CONFIG:
		answer_config(x, &answer->u.config, text);
		return;
	case QD_ANSWER_HISTORY:
		qd_exchange_finish(x, MHD_HTTP_OK,
				   qd_json_history(&answer->u.history, text != NULL ? text->text : NULL,
						   text != NULL ? text->len_bytes : 0));
		return;
	case QD_ANSWER_OUTPUT:
		qd_exchange_finish(x, MHD_HTTP_OK,
				   (x->kind == QD_EXCHANGE_DISKS ? qd_json_disks : qd_json_output)(
					   &seen->snapshot, text != NULL ? text->text : "",
					   text != NULL ? text->len_bytes : 0));
		return;
	case QD_ANSWER_NONE:
	case QD_ANSWER_GROUPS: /* they are in `seen` when the snapshot comes */
	case QD_ANSWER_REFUSED:
	case QD_ANSWER_COUNT:
		break;
	}
	qd_exchange_fail(x, MHD_HTTP_INTERNAL_SERVER_ERROR, "protocol",
			 "quorumd did not understand the request");
}

void qd_exchange_fail(struct qd_exchange *x, unsigned int status, const char *code, const char *text)
{
	qd_exchange_finish(x, status, qd_json_error(code, text));
}

enum MHD_Result qd_exchange_respond(struct qd_exchange *x)
{
	static char none[] = "";
	qd_assert(x->done);
	const char *body = x->body != NULL ? x->body : none;
	struct MHD_Response *response = MHD_create_response_from_buffer_with_free_callback(
		strlen(body), x->body != NULL ? x->body : none, x->body != NULL ? &free : NULL);
	if (response == NULL)
		return MHD_NO;
	x->body = NULL; /* the response's now */
	enum MHD_Result result = MHD_add_response_header(response, "Content-Type",
							 x->type != NULL ? x->type : "application/json");
	for (const char *const *h = x->headers; h != NULL && h[0] != NULL && result == MHD_YES; h += 2)
		result = MHD_add_response_header(response, h[0], h[1]);
	if (result == MHD_YES)
		result = MHD_queue_response(x->connection, x->status, response);
	MHD_destroy_response(response);
	return result;
}

enum MHD_Result qd_exchange_refuse(struct qd_exchange *x, unsigned int status, const char *code,
				   const char *text)
{
	qd_exchange_fail(x, status, code, text);
	return qd_exchange_respond(x);
}

/* The next line of a stream into x->line. False: there is none yet. */
static bool load_line(struct qd_exchange *x)
{
	if (x->line != NULL)
		return true;
	x->line_at = 0;
	if (x->stream_sent != x->stream->version) {
		x->stream_sent = x->stream->version;
		x->stream_ping = false;
		x->line = strdup(x->stream->line != NULL ? x->stream->line : "\n");
	} else if (x->stream_ping) {
		x->stream_ping = false;
		x->line = strdup("\n");
	}
	return x->line != NULL;
}

static ssize_t read_stream(void *context, uint64_t position, char *to, size_t cap)
{
	struct qd_exchange *x = context;
	(void)position;
	if (!load_line(x)) {
		suspend(x);
		return 0;
	}
	size_t left = strlen(x->line + x->line_at);
	size_t n = left < cap ? left : cap;
	memcpy(to, x->line + x->line_at, n);
	x->line_at += n;
	if (x->line[x->line_at] == '\0') {
		free(x->line);
		x->line = NULL;
	}
	return (ssize_t)n;
}

enum MHD_Result qd_exchange_stream(struct qd_exchange *x, struct qd_stream *stream)
{
	x->stream = stream;
	struct MHD_Response *response =
		MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, STREAM_BLOCK_BYTES, read_stream, x, NULL);
	if (response == NULL)
		return MHD_NO;
	enum MHD_Result result = MHD_add_response_header(response, "Content-Type", "application/x-ndjson");
	if (result == MHD_YES)
		result = MHD_queue_response(x->connection, MHD_HTTP_OK, response);
	MHD_destroy_response(response);
	return result;
}

void qd_stream_publish(struct qd_stream *s, struct qd_exchange *first, char *line)
{
	if (line != NULL) {
		free(s->line);
		s->line = line;
		s->version++;
	}
	for (struct qd_exchange *x = first; x != NULL; x = x->next) {
		if (x->stream == NULL)
			continue;
		x->stream_ping = x->stream_ping || line == NULL;
		resume(x);
	}
}

void qd_exchange_abandon(struct qd_exchange *x)
{
	resume(x);
}

bool qd_exchange_is_roots(enum qd_exchange_kind kind)
{
	return kind == QD_EXCHANGE_CHANGE || kind == QD_EXCHANGE_FORCE || kind == QD_EXCHANGE_GROUPS_MOVE ||
	       kind == QD_EXCHANGE_GROUPS_RESET || kind == QD_EXCHANGE_GROUPS_FAIL ||
	       kind == QD_EXCHANGE_GROUPS_RESTART || kind == QD_EXCHANGE_GROUPS_OUTPUT ||
	       kind == QD_EXCHANGE_DISKS || kind == QD_EXCHANGE_NODE_RESTART ||
	       kind == QD_EXCHANGE_NODE_STOP || kind == QD_EXCHANGE_ORDER;
}

/* What an operator has asked for goes on in quorumd: only the answer was not waited for. */
void qd_exchange_give_up(struct qd_exchange *x, bool was_asked)
{
	if (was_asked && (x->kind == QD_EXCHANGE_HANDOVER || x->kind == QD_EXCHANGE_PRIVCMD ||
			  qd_exchange_is_roots(x->kind)))
		qd_exchange_fail(x, MHD_HTTP_GATEWAY_TIMEOUT, "timeout",
				 "not done in time, but still in progress: quorumctl status shows the "
				 "result, and quorumctl why what it waits for");
	else
		qd_exchange_fail(x, MHD_HTTP_SERVICE_UNAVAILABLE, "timeout",
				 "quorumd does not answer in time");
}

uint64_t qd_exchange_limit_us(enum qd_exchange_kind kind)
{
	if (kind == QD_EXCHANGE_HANDOVER || kind == QD_EXCHANGE_ORDER || kind == QD_EXCHANGE_PRIVCMD)
		return QD_EXCHANGE_HANDOVER_US;
	/* The node's disk may be slow. */
	const bool reads_disk = kind == QD_EXCHANGE_CONFIG || kind == QD_EXCHANGE_HISTORY;
	if (reads_disk || kind == QD_EXCHANGE_GROUP || qd_exchange_is_roots(kind))
		return QD_EXCHANGE_CHANGE_US;
	return QD_EXCHANGE_ASK_US;
}
