/* SPDX-License-Identifier: Apache-2.0 */
#include "api/http/request.h"

#include "api/http/connection.h"
#include "base/assert.h"
#include "control/order_text.h"
#include "control/peer.h"
#include "control/text.h"
#include "os/line_level.h"
#include "os/loop.h"

#include <jansson.h>
#include <sodium.h>

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	KEYS_MAX = 3, /* of a body: those of /v1/config */
	WAIT_MAX_S = 20,
	US_A_SECOND = 1000000,
};

static const char CONFIRMATION[] = "the others are off";

static bool problem_is(struct qd_request_problem *p, unsigned int status, const char *code, const char *text)
{
	*p = (struct qd_request_problem){.status = status, .code = code, .text = text};
	return false;
}

/* A whole number without a sign. */
static bool read_number(const char *text, uint64_t *out)
{
	char *end = NULL;
	errno = 0;
	*out = strtoull(text, &end, 10);
	return errno == 0 && *text >= '0' && *text <= '9' && *end == '\0';
}

static const char *argument(const struct qd_exchange *x, const char *name)
{
	return x->connection != NULL ? MHD_lookup_connection_value(x->connection, MHD_GET_ARGUMENT_KIND, name)
				     : NULL;
}

/* ------------------------------------------------ arguments */

static enum MHD_Result note_name(void *found, enum MHD_ValueKind kind, const char *key, const char *value)
{
	(void)kind;
	(void)value;
	*(bool *)found = isalpha((unsigned char)key[0]) != 0;
	return *(bool *)found ? MHD_NO : MHD_YES;
}

bool qd_request_has_query(const struct qd_exchange *x)
{
	bool found = false;
	(void)MHD_get_connection_values(x->connection, MHD_GET_ARGUMENT_KIND, note_name,
					&found); /* their count */
	return found;
}

static bool read_least(const char *text, enum qd_trace_level *out)
{
	*out = QD_LEVEL_DEBUG;
	while (*out < QD_LEVEL_COUNT && strcmp(qd_level_name(*out), text) != 0)
		++*out;
	return *out < QD_LEVEL_COUNT;
}

static bool read_log(const struct qd_exchange *x, struct qd_request *out, struct qd_request_problem *problem)
{
	const char *since = argument(x, "since");
	const char *least = argument(x, "least");
	const char *wait = argument(x, "wait");
	uint64_t wait_s = 0;
	if (since != NULL && !read_number(since, &out->control.since))
		return problem_is(problem, MHD_HTTP_BAD_REQUEST, "invalid",
				  "since: expected the number of a line");
	if (least != NULL && !read_least(least, &out->control.least))
		return problem_is(problem, MHD_HTTP_BAD_REQUEST, "invalid",
				  "least: expected debug, notice, warning or error");
	if (wait != NULL && (!read_number(wait, &wait_s) || wait_s > WAIT_MAX_S))
		return problem_is(problem, MHD_HTTP_BAD_REQUEST, "invalid",
				  "wait: expected seconds from 0 to 20");
	out->wait_us = wait_s * US_A_SECOND;
	return true;
}

static bool read_digest(const struct qd_exchange *x, struct qd_request *out,
			struct qd_request_problem *problem)
{
	const char *text = argument(x, "digest");
	if (text == NULL)
		return true;
	const size_t len = 2 * (size_t)QD_DIGEST_BYTES;
	if (strlen(text) != len || strspn(text, "0123456789abcdef") != len ||
	    sodium_hex2bin(out->control.digest, QD_DIGEST_BYTES, text, len, NULL, NULL, NULL) != 0)
		return problem_is(problem, MHD_HTTP_BAD_REQUEST, "invalid",
				  "digest: expected 64 hexadecimal digits, as the history has them");
	return true;
}

/* ------------------------------------------------ bodies */

static uint32_t node_of(const struct qd_control_snapshot *s, const char *name)
{
	for (uint32_t id = QD_NODE_ID_MIN; id <= QD_NODE_ID_MAX; id++) {
		if (s->node_names[id][0] != '\0' && strcmp(s->node_names[id], name) == 0)
			return id;
	}
	return 0;
}

/* {"to": name or id}; absent or null: 0, any. */
static bool read_node(const struct qd_exchange *x, const struct qd_control_snapshot *snapshot,
		      struct qd_request *out, struct qd_request_problem *problem)
{
	json_t *body = qd_exchange_arguments(x);
	const json_t *v = json_object_get(body, "to");
	bool good = json_is_object(body);
	if (json_is_integer(v)) {
		json_int_t id = json_integer_value(v);
		good = id >= QD_NODE_ID_MIN && id <= QD_NODE_ID_MAX;
		out->control.to = good ? (uint32_t)id : 0;
	} else if (json_is_string(v)) {
		out->control.to = node_of(snapshot, json_string_value(v));
		good = out->control.to != 0;
	} else if (v != NULL && !json_is_null(v)) {
		good = false;
	}
	json_decref(body);
	if (good)
		return true;
	return problem_is(problem, MHD_HTTP_NOT_FOUND, "no-such-node",
			  "expected {\"to\": NODE} with a name or an id of the configuration");
}

/* Its path names a node in place of a group. */
static bool read_node_order(const struct qd_exchange *x, const struct qd_control_snapshot *snapshot,
			    struct qd_request *out, struct qd_request_problem *problem)
{
	json_t *body = qd_exchange_arguments(x);
	const bool is_object = json_is_object(body);
	json_decref(body);
	memset(out->control.group, 0, sizeof(out->control.group));
	out->control.to = node_of(snapshot, x->group);
	if (!is_object)
		return problem_is(problem, MHD_HTTP_BAD_REQUEST, "invalid", "expected no arguments");
	return out->control.to != 0 || problem_is(problem, MHD_HTTP_NOT_FOUND, "no-such-node",
						  "the configuration has no node of that name");
}

/* {"resource": name}; without one a reset is about the whole group. */
static bool read_resource(const struct qd_exchange *x, struct qd_request *out,
			  struct qd_request_problem *problem)
{
	json_t *body = qd_exchange_arguments(x);
	const json_t *v = json_object_get(body, "resource");
	const char *name = json_string_value(v);
	const bool restarts = x->kind == QD_EXCHANGE_GROUPS_RESTART;
	const bool one = name != NULL && name[0] != '\0' && strlen(name) < sizeof(out->control.resource);
	const bool none = v == NULL && json_is_object(body) && x->kind != QD_EXCHANGE_GROUPS_FAIL;
	if (one) {
		out->control.ask = restarts ? QD_ASK_RESTART : QD_ASK_RESOURCE_ORDER;
		memcpy(out->control.resource, name, strlen(name));
	}
	json_decref(body);
	if (one || none)
		return true;
	return problem_is(problem, MHD_HTTP_BAD_REQUEST, "invalid",
			  "expected {\"resource\": NAME} with a resource of the group");
}

/* {"from": {"epoch": E, "version": V}, "text": YAML}, and "is_off": ID where a person says that of a node in maintenance */
static bool read_change(const struct qd_exchange *x, struct qd_request *out,
			struct qd_request_problem *problem)
{
	json_t *body = qd_exchange_arguments(x);
	const json_t *from = json_object_get(body, "from");
	const json_t *epoch = json_object_get(from, "epoch");
	const json_t *version = json_object_get(from, "version");
	const json_t *text = json_object_get(body, "text");
	const json_t *off = json_object_get(body, "is_off");
	const json_int_t off_id = json_integer_value(off);
	const bool good = (off == NULL || (off_id >= QD_NODE_ID_MIN && off_id <= QD_NODE_ID_MAX)) &&
			  json_is_integer(epoch) && json_is_integer(version) &&
			  json_integer_value(epoch) >= 0 && json_integer_value(version) >= 0 &&
			  json_string_length(text) > 0;
	if (good) {
		out->control.from = (struct qd_tag){.epoch = (uint64_t)json_integer_value(epoch),
						    .version = (uint64_t)json_integer_value(version)};
		out->control.to = (uint32_t)off_id;
		out->fd = qd_control_text_make(json_string_value(text), json_string_length(text));
	}
	json_decref(body);
	if (!good)
		return problem_is(problem, MHD_HTTP_BAD_REQUEST, "invalid",
				  "expected {\"from\": {\"epoch\": E, \"version\": V}, \"text\": YAML}");
	if (out->fd < 0)
		return problem_is(problem, MHD_HTTP_INTERNAL_SERVER_ERROR, "memory",
				  "no memory for the configuration's text");
	return true;
}

/* {"confirm": "the others are off"} */
static bool read_force(const struct qd_exchange *x, struct qd_request *out,
		       struct qd_request_problem *problem)
{
	json_t *body = qd_exchange_arguments(x);
	const char *text = json_string_value(json_object_get(body, "confirm"));
	const bool good = text != NULL && strcmp(text, CONFIRMATION) == 0;
	json_decref(body);
	if (!good)
		return problem_is(problem, MHD_HTTP_BAD_REQUEST, "unconfirmed",
				  "expected {\"confirm\": \"the others are off\"}: quorumd cannot verify "
				  "that they are");
	out->control.since = qd_clock_unix_ms() / 1000;
	return true;
}

/* With a key such as dry_run, or a mistyped one, the sender expects another effect. */
static bool has_only_known_keys(const struct qd_exchange *x, struct qd_request_problem *problem)
{
	static const struct {
		const char *keys[KEYS_MAX], *text;
	} bodies[QD_EXCHANGE_COUNT] = {
		[QD_EXCHANGE_HANDOVER] = {{"to"}, "expected no other key than \"to\""},
		[QD_EXCHANGE_GROUPS_MOVE] = {{"to"}, "expected no other key than \"to\""},
		[QD_EXCHANGE_GROUPS_RESET] = {{"resource"}, "expected no other key than \"resource\""},
		[QD_EXCHANGE_GROUPS_FAIL] = {{"resource"}, "expected no other key than \"resource\""},
		[QD_EXCHANGE_GROUPS_RESTART] = {{"resource"}, "expected no other key than \"resource\""},
		[QD_EXCHANGE_NODE_RESTART] = {{NULL}, "expected no arguments"},
		[QD_EXCHANGE_NODE_STOP] = {{NULL}, "expected no arguments"},
		[QD_EXCHANGE_CHANGE] = {{"from", "text", "is_off"},
					"expected no other keys than \"from\", \"text\" and \"is_off\""},
		[QD_EXCHANGE_FORCE] = {{"confirm"}, "expected no other key than \"confirm\""},
	};
	if (bodies[x->kind].text == NULL)
		return true;
	json_t *body = qd_exchange_arguments(x);
	size_t known = 0;
	for (size_t i = 0; i < KEYS_MAX && bodies[x->kind].keys[i] != NULL; i++)
		known += json_object_get(body, bodies[x->kind].keys[i]) != NULL ? 1 : 0;
	const bool good = known == json_object_size(body);
	json_decref(body);
	return good || problem_is(problem, MHD_HTTP_BAD_REQUEST, "invalid", bodies[x->kind].text);
}

static const enum qd_control_ask ASKS[QD_EXCHANGE_COUNT] = {
	[QD_EXCHANGE_LOG] = QD_ASK_LOG,
	[QD_EXCHANGE_HANDOVER] = QD_ASK_HANDOVER,
	[QD_EXCHANGE_CONFIG] = QD_ASK_CONFIG,
	[QD_EXCHANGE_HISTORY] = QD_ASK_HISTORY,
	[QD_EXCHANGE_CHANGE] = QD_ASK_CHANGE,
	[QD_EXCHANGE_FORCE] = QD_ASK_FORCE,
	[QD_EXCHANGE_GROUP] = QD_ASK_GROUP,
	[QD_EXCHANGE_GROUPS_MOVE] = QD_ASK_GROUP_ORDER,
	[QD_EXCHANGE_GROUPS_RESET] = QD_ASK_GROUP_ORDER,
	[QD_EXCHANGE_GROUPS_FAIL] = QD_ASK_RESOURCE_ORDER,
	[QD_EXCHANGE_GROUPS_RESTART] = QD_ASK_RESTART,
	[QD_EXCHANGE_GROUPS_OUTPUT] = QD_ASK_OUTPUT,
	[QD_EXCHANGE_NODE_RESTART] = QD_ASK_RESTART,
	[QD_EXCHANGE_NODE_STOP] = QD_ASK_NODE_STOP,
	[QD_EXCHANGE_DISKS] = QD_ASK_DISKS,
};

static bool read_request(const struct qd_exchange *x, const struct qd_control_snapshot *snapshot,
			 struct qd_request *out, struct qd_request_problem *problem)
{
	*out = (struct qd_request){.control = {.ask = ASKS[x->kind]}, .fd = -1};
	memcpy(out->control.group, x->group, sizeof(x->group));
	out->control.reset = x->kind == QD_EXCHANGE_GROUPS_RESET;
	if (snapshot == NULL)
		return problem_is(problem, MHD_HTTP_SERVICE_UNAVAILABLE, "unreachable",
				  "quorumd cannot be reached: is it running?");
	switch (x->kind) {
	case QD_EXCHANGE_STATUS:
	case QD_EXCHANGE_WHY:
		out->wait_us = US_A_SECOND;
		return true;
	case QD_EXCHANGE_HEALTH:
	case QD_EXCHANGE_HISTORY:
	case QD_EXCHANGE_GROUP:
	case QD_EXCHANGE_GROUPS:
	case QD_EXCHANGE_GROUPS_ONE:
	case QD_EXCHANGE_START_RECORDS:
	case QD_EXCHANGE_READY:
	case QD_EXCHANGE_METRICS:
	case QD_EXCHANGE_DISKS:
		return true;
	case QD_EXCHANGE_GROUPS_RESET:
	case QD_EXCHANGE_GROUPS_FAIL:
	case QD_EXCHANGE_GROUPS_RESTART:
		return read_resource(x, out, problem);
	case QD_EXCHANGE_GROUPS_OUTPUT:
		(void)snprintf(out->control.resource, sizeof(out->control.resource), "%s",
			       argument(x, "resource") != NULL ? argument(x, "resource") : "");
		return true;
	case QD_EXCHANGE_NODE_RESTART:
	case QD_EXCHANGE_NODE_STOP:
		return read_node_order(x, snapshot, out, problem);
	case QD_EXCHANGE_LOG:
		return read_log(x, out, problem);
	case QD_EXCHANGE_HANDOVER:
	case QD_EXCHANGE_GROUPS_MOVE:
		return read_node(x, snapshot, out, problem);
	case QD_EXCHANGE_CONFIG:
		return read_digest(x, out, problem);
	case QD_EXCHANGE_CHANGE:
		return read_change(x, out, problem);
	case QD_EXCHANGE_FORCE:
		return read_force(x, out, problem);
	case QD_EXCHANGE_NONE:
	case QD_EXCHANGE_EVENTS:
	case QD_EXCHANGE_ORDER:
	case QD_EXCHANGE_PRIVCMD:
	case QD_EXCHANGE_COUNT:
		break;
	}
	QD_UNREACHABLE("an exchange that asks nothing");
}

void qd_request_author(const struct qd_exchange *x, struct qd_author *out)
{
	const struct sockaddr *from = qd_connection_peer(x->connection);
	if (from->sa_family == AF_UNIX)
		qd_peer_author(qd_connection_fd(x->connection), out);
	else
		qd_peer_console(from, out);
}

bool qd_request_read(const struct qd_exchange *x, const struct qd_control_snapshot *snapshot,
		     struct qd_request *out, struct qd_request_problem *problem)
{
	char order[QD_AUDIT_ORDER_MAX];
	if (!has_only_known_keys(x, problem) || !read_request(x, snapshot, out, problem))
		return false;
	if (!qd_order_text(&out->control, snapshot, order))
		return true;
	if (x->connection != NULL) {
		qd_request_author(x, &out->control.author);
	} else {
		out->control.author = *x->inner.author;
		(void)snprintf(out->control.order, sizeof(out->control.order), "%s", x->inner.words);
	}
	return true;
}

bool qd_request_describe(const struct qd_exchange *x, const struct qd_control_snapshot *snapshot,
			 char to[QD_AUDIT_ORDER_MAX])
{
	struct qd_request asked;
	struct qd_request_problem problem;
	if (snapshot == NULL)
		return false;
	if (x->kind == QD_EXCHANGE_ORDER) {
		json_t *body = qd_exchange_arguments(x);
		qd_verb_text(x->verb, x->group, body, to, QD_AUDIT_ORDER_MAX);
		json_decref(body);
		return true;
	}
	(void)read_request(x, snapshot, &asked, &problem); /* as far as it can be read */
	if (asked.fd >= 0)
		(void)close(asked.fd); /* nobody wants it */
	return qd_order_text(&asked.control, snapshot, to);
}
