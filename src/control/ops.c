/* SPDX-License-Identifier: Apache-2.0 */
/* What operators ask for over the control socket: queued, handed to the shell in turn, and answered to who asked. */
#include "conf/cluster_conf.h"
#include "control/order_text.h"
#include "control/peer.h"
#include "control/state.h"
#include "os/loop.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static const char NO_CLUSTER[] = "this node has no cluster: its nodes have no addresses, so there is no "
				 "configuration to share and no quorum to force; give `nodes` addresses";

static const char ONLY_ROOT[] = "only root may change the configuration, control groups or force the quorum";

static void send_reply(struct qd_control_server *s, struct qd_control_client *c, uint64_t id,
		       const struct qd_control_reply *reply)
{
	s->answer.kind = QD_ANSWER_REPLY;
	s->answer.id = id;
	s->answer.u.reply = *reply;
	qd_control_send(s, c, -1);
}

/* Only root's word is taken for it that root has ordered. False: it is no order, or nobody records it. */
static bool make_entry(const struct qd_control_server *s, const struct qd_control_client *c,
		       const struct qd_control_request *r, struct qd_audit_entry *e)
{
	*e = (struct qd_audit_entry){.author = r->author};
	if (s->calls.record == NULL || !qd_order_text(r, &s->snapshot, e->order))
		return false;
	e->unix_ms = qd_clock_unix_ms();
	const bool names_root = r->author.via == QD_AUTHOR_SOCKET && r->author.user.uid == 0;
	if (r->author.via == QD_AUTHOR_UNKNOWN || (names_root && !c->is_root))
		qd_peer_uid(c->fd, &e->author);
	return true;
}

static void record_outcome(const struct qd_control_server *s, struct qd_audit_entry *e,
			   const struct qd_control_reply *r)
{
	const bool done = r->reply == QD_REPLY_DONE;
	qd_audit_end(e, done, done || r->why[0] != '\0' ? r->why : qd_reply_name(r->reply));
	s->calls.record(s->calls.context, e);
}

static enum qd_control_queue queue_of(enum qd_control_ask ask)
{
	return ask == QD_ASK_CONFIG			     ? QD_QUEUE_CONFIG
	       : ask == QD_ASK_HISTORY			     ? QD_QUEUE_HISTORY
	       : ask == QD_ASK_OUTPUT || ask == QD_ASK_DISKS ? QD_QUEUE_COLLECT
							     : QD_QUEUE_ORDERS;
}

static bool is_waiting(const struct qd_control_operation *o)
{
	return o->request.ask != QD_ASK_NONE && !qd_mono_is_never(o->until);
}

/* The place of the oldest one in that queue, which is the one under way if any is; QD_CONTROL_OPERATIONS_MAX: it is empty. */
static size_t head_of(const struct qd_control_server *s, enum qd_control_queue queue)
{
	size_t head = QD_CONTROL_OPERATIONS_MAX;
	for (size_t i = 0; i < QD_CONTROL_OPERATIONS_MAX; i++) {
		const struct qd_control_operation *o = &s->operations[i];
		if (o->request.ask != QD_ASK_NONE && queue_of(o->request.ask) == queue &&
		    (head == QD_CONTROL_OPERATIONS_MAX || o->arrival < s->operations[head].arrival))
			head = i;
	}
	return head;
}

/* NULL: nothing is under way in the queue of such requests. */
static struct qd_control_operation *under_way(struct qd_control_server *s, enum qd_control_ask ask)
{
	const size_t head = head_of(s, queue_of(ask));
	return head < QD_CONTROL_OPERATIONS_MAX && !is_waiting(&s->operations[head]) ? &s->operations[head]
										     : NULL;
}

static void release(struct qd_control_operation *o)
{
	qd_control_text_unmap(&o->text);
	o->request.ask = QD_ASK_NONE;
	o->client = NULL;
}

static void send_answer(struct qd_control_server *s, struct qd_control_operation *o,
			const struct qd_control_reply *reply)
{
	struct qd_control_client *c = o->client;
	release(o);
	if (o->remote.reply != NULL)
		o->remote.reply(o->remote.context, reply);
	else if (c != NULL)
		send_reply(s, c, o->request.id, reply);
}

static void answer(struct qd_control_server *s, struct qd_control_operation *o,
		   const struct qd_control_reply *reply)
{
	if (o->is_order)
		record_outcome(s, &o->entry, reply);
	send_answer(s, o, reply);
}

void qd_control_forget(struct qd_control_server *s, const struct qd_control_client *c)
{
	for (struct qd_control_operation *o = s->operations; o < s->operations + QD_CONTROL_OPERATIONS_MAX;
	     o++) {
		if (o->client != c)
			continue;
		o->client = NULL;
		if (is_waiting(o))
			answer(s, o,
			       &(struct qd_control_reply){QD_REPLY_FAILED,
							  "its client went away before its turn"});
	}
}

static void begin_change(struct qd_control_server *s, const struct qd_control_operation *o)
{
	if (o->text.text != NULL)
		s->calls.change(s->calls.context, o->request.from, o->request.to, o->text.text,
				o->text.len_bytes);
	else
		qd_control_server_refuse(s, QD_REPLY_INVALID,
					 "the new configuration is empty, or longer than %d bytes",
					 QD_CLUSTER_CONF_BYTES_MAX);
}

static bool can_do(const struct qd_control_calls *c, enum qd_control_ask ask)
{
	const bool can[QD_ASK_COUNT] = {
		[QD_ASK_HANDOVER] = c->handover != NULL,
		[QD_ASK_CHANGE] = c->change != NULL,
		[QD_ASK_FORCE] = c->force != NULL,
		[QD_ASK_CONFIG] = c->get_config != NULL,
		[QD_ASK_HISTORY] = c->history != NULL,
		[QD_ASK_GROUP] = c->group != NULL,
		[QD_ASK_GROUP_ORDER] = c->group_order != NULL,
		[QD_ASK_RESOURCE_ORDER] = c->resource_order != NULL,
		[QD_ASK_RESTART] = c->restart != NULL,
		[QD_ASK_NODE_STOP] = c->stop_node != NULL,
		[QD_ASK_OUTPUT] = c->output != NULL,
		[QD_ASK_DISKS] = c->disks != NULL,
	};
	return can[ask];
}

static void dispatch(struct qd_control_server *s, const struct qd_control_operation *o)
{
	const struct qd_control_request *r = &o->request;
	const struct qd_control_calls *c = &s->calls;
	switch (r->ask) {
	case QD_ASK_HANDOVER:
		c->handover(c->context, r->to);
		return;
	case QD_ASK_CHANGE:
		begin_change(s, o);
		return;
	case QD_ASK_FORCE:
		c->force(c->context, r->since);
		return;
	case QD_ASK_CONFIG:
		c->get_config(c->context, r->digest);
		return;
	case QD_ASK_HISTORY:
		c->history(c->context);
		return;
	case QD_ASK_GROUP:
		c->group(c->context);
		return;
	case QD_ASK_GROUP_ORDER:
		c->group_order(c->context, r->group, r->reset, r->to);
		return;
	case QD_ASK_RESOURCE_ORDER:
		c->resource_order(c->context, r->group, r->resource, r->reset);
		return;
	case QD_ASK_RESTART:
		if (r->group[0] != '\0')
			c->restart(c->context, r->group, r->resource);
		else
			c->restart_node(c->context, r->to);
		return;
	case QD_ASK_NODE_STOP:
		c->stop_node(c->context, r->to);
		return;
	case QD_ASK_DISKS:
		c->disks(c->context);
		return;
	case QD_ASK_OUTPUT:
		c->output(c->context, r->group, r->resource);
		return;
	case QD_ASK_NONE:
	case QD_ASK_STATUS:
	case QD_ASK_SUBSCRIBE:
	case QD_ASK_LOG:
	case QD_ASK_GROUPS:
	case QD_ASK_GROUPS_HERE:
	case QD_ASK_RECORD:
	case QD_ASK_COUNT:
		break;
	}
	QD_UNREACHABLE("not an operator's request");
}

static bool is_roots(enum qd_control_ask ask)
{
	return ask == QD_ASK_CHANGE || ask == QD_ASK_FORCE || ask == QD_ASK_GROUP_ORDER ||
	       ask == QD_ASK_RESOURCE_ORDER || ask == QD_ASK_RESTART || ask == QD_ASK_OUTPUT ||
	       ask == QD_ASK_DISKS || ask == QD_ASK_NODE_STOP;
}

/* False: *reply says why not. */
static bool may_begin(const struct qd_control_server *s, const struct qd_control_client *c,
		      enum qd_control_ask ask, struct qd_control_reply *reply)
{
	*reply = (struct qd_control_reply){.reply = QD_REPLY_BUSY};
	if (is_roots(ask) && !c->is_root) {
		reply->reply = QD_REPLY_FAILED;
		(void)snprintf(reply->why, sizeof(reply->why), "%s", ONLY_ROOT);
	} else if (s->snapshot.awaits[0] != '\0') {
		(void)snprintf(reply->why, sizeof(reply->why), "this node has not started yet: %.*s",
			       (int)sizeof(reply->why) / 2, s->snapshot.awaits);
	} else if (!can_do(&s->calls, ask)) {
		reply->reply = QD_REPLY_FAILED;
		(void)snprintf(reply->why, sizeof(reply->why), "%s", NO_CLUSTER);
	}
	return reply->why[0] == '\0';
}

static void begin(struct qd_control_server *s, struct qd_control_operation *o)
{
	o->until = QD_NEVER;
	if (o->is_order)
		s->calls.record(s->calls.context, &o->entry);
	if (o->remote.begin != NULL)
		o->remote.begin(o->remote.context);
	else
		dispatch(s, o);
}

/* It begins at once if its queue is empty. `fresh` is taken over. */
static void enqueue(struct qd_control_server *s, struct qd_control_operation *fresh)
{
	struct qd_control_operation *vacant = NULL;
	uint32_t others = 0;
	for (struct qd_control_operation *o = s->operations; o < s->operations + QD_CONTROL_OPERATIONS_MAX;
	     o++) {
		vacant = vacant == NULL && o->request.ask == QD_ASK_NONE ? o : vacant;
		others += o->request.ask != QD_ASK_NONE && !o->is_roots;
	}
	if (vacant == NULL || (!fresh->is_roots && others >= QD_CONTROL_OPERATIONS_MAX / 3)) {
		answer(s, fresh,
		       &(struct qd_control_reply){QD_REPLY_BUSY, "too many requests are waiting: ask again"});
		return;
	}
	*vacant = *fresh;
	vacant->arrival = ++s->arrivals;
	vacant->until = qd_mono_add(qd_clock_now(), qd_span_ms(QD_CONTROL_WAIT_MS));
	if (&s->operations[head_of(s, queue_of(vacant->request.ask))] == vacant)
		begin(s, vacant);
}

void qd_control_operation(struct qd_control_server *s, struct qd_control_client *c,
			  const struct qd_control_request *r, int fd)
{
	struct qd_control_operation o = {
		.request = *r, .client = r->ask != QD_ASK_RECORD ? c : NULL, .is_roots = c->is_root};
	struct qd_control_reply reply = r->outcome;
	o.is_order = make_entry(s, c, r, &o.entry);
	if (r->ask == QD_ASK_RECORD || !may_begin(s, c, r->ask, &reply)) {
		answer(s, &o, &reply);
		return;
	}
	if (r->ask == QD_ASK_CHANGE && fd >= 0 &&
	    qd_control_text_map(fd, QD_CLUSTER_CONF_BYTES_MAX, &o.text)) {
		o.entry.is_change = true;
		o.entry.from = r->from;
		qd_config_digest(o.text.text, o.text.len_bytes, o.entry.digest);
	}
	enqueue(s, &o);
}

void qd_control_server_enqueue(struct qd_control_server *s, enum qd_control_ask ask,
			       const struct qd_control_remote *remote)
{
	qd_assert(ask != QD_ASK_NONE && queue_of(ask) == QD_QUEUE_ORDERS);
	enqueue(s, &(struct qd_control_operation){.request.ask = ask, .is_roots = true, .remote = *remote});
}

void qd_control_server_return(struct qd_control_server *s, enum qd_reply reply)
{
	for (struct qd_control_operation *o = s->operations; o < s->operations + QD_CONTROL_OPERATIONS_MAX;
	     o++)
		if (is_waiting(o) && o->remote.reply != NULL)
			answer(s, o, &(struct qd_control_reply){.reply = reply});
}

static void give_up(struct qd_control_server *s, struct qd_control_operation *o)
{
	const struct qd_control_operation *head = &s->operations[head_of(s, queue_of(o->request.ask))];
	struct qd_control_reply r = {.reply = QD_REPLY_BUSY};
	(void)snprintf(r.why, sizeof(r.why), "it has waited %d s for %s%.160s%s: ask again when that is done",
		       QD_CONTROL_WAIT_MS / 1000, head->is_order ? "\"" : "",
		       head->is_order		    ? head->entry.order
		       : head->remote.reply != NULL ? "an order of another node"
						    : "an earlier request",
		       head->is_order ? "\"" : "");
	answer(s, o, &r);
}

void qd_control_server_tick(struct qd_control_server *s, struct qd_mono now)
{
	if (qd_mono_is_never(qd_control_server_deadline(s)))
		return;
	for (enum qd_control_queue queue = 0; queue < QD_QUEUE_COUNT; queue++) {
		const size_t head = head_of(s, queue);
		if (head < QD_CONTROL_OPERATIONS_MAX && is_waiting(&s->operations[head]))
			begin(s, &s->operations[head]);
	}
	for (struct qd_control_operation *o = s->operations; o < s->operations + QD_CONTROL_OPERATIONS_MAX;
	     o++)
		if (is_waiting(o) && qd_mono_reached(now, o->until))
			give_up(s, o);
}

struct qd_mono qd_control_server_deadline(const struct qd_control_server *s)
{
	struct qd_mono at = QD_NEVER;
	for (size_t i = 0; i < QD_CONTROL_OPERATIONS_MAX; i++) {
		const struct qd_control_operation *o = &s->operations[i];
		if (is_waiting(o))
			at = qd_mono_min(at,
					 head_of(s, queue_of(o->request.ask)) == i ? QD_MONO_ZERO : o->until);
	}
	return at;
}

void qd_control_server_answer(struct qd_control_server *s, enum qd_control_ask ask,
			      const struct qd_control_reply *r)
{
	struct qd_control_operation *o = under_way(s, ask);
	if (o != NULL)
		answer(s, o, r);
}

void qd_control_server_reply(struct qd_control_server *s, enum qd_reply reply)
{
	qd_control_server_answer(s, QD_ASK_CHANGE, &(struct qd_control_reply){.reply = reply});
}

void qd_control_server_refuse(struct qd_control_server *s, enum qd_reply reply, const char *format, ...)
{
	struct qd_control_reply r = {.reply = reply};
	va_list args;
	va_start(args, format);
	(void)vsnprintf(r.why, sizeof(r.why), format, args); /* what is cut off is the end of the fix */
	va_end(args);
	qd_control_server_answer(s, QD_ASK_CHANGE, &r);
}

void qd_control_server_leave_open(struct qd_control_server *s, const char *format, ...)
{
	struct qd_control_reply r = {.reply = QD_REPLY_FAILED};
	struct qd_control_operation *o = under_way(s, QD_ASK_CHANGE);
	va_list args;
	va_start(args, format);
	(void)vsnprintf(r.why, sizeof(r.why), format, args); /* likewise */
	va_end(args);
	if (o != NULL)
		send_answer(s, o, &r);
}

/* Ends a read with s->answer. `fd` goes beside it, and is closed; -1: none. */
static void answer_with(struct qd_control_server *s, struct qd_control_operation *o,
			enum qd_control_answer_kind kind, int fd)
{
	struct qd_control_client *c = o->client;
	s->answer.id = o->request.id;
	s->answer.kind = kind;
	release(o);
	if (c != NULL)
		qd_control_send(s, c, fd);
	if (fd >= 0)
		(void)close(fd); /* the client has its own */
}

void qd_control_server_config(struct qd_control_server *s, const struct qd_control_config *config,
			      const char *text, size_t len_bytes)
{
	struct qd_control_operation *o = under_way(s, QD_ASK_CONFIG);
	if (o == NULL)
		return;
	const int fd = qd_control_text_make(text, len_bytes);
	if (fd < 0) {
		answer(s, o,
		       &(struct qd_control_reply){QD_REPLY_FAILED,
						  "no memory for the text of the configuration"});
		return;
	}
	s->answer.u.config = *config;
	answer_with(s, o, QD_ANSWER_CONFIG, fd);
}

void qd_control_server_output(struct qd_control_server *s, const char *text, size_t len_bytes)
{
	struct qd_control_operation *o = under_way(s, QD_ASK_OUTPUT);
	if (o == NULL)
		return;
	const int fd = len_bytes > 0 ? qd_control_text_make(text, len_bytes) : -1;
	if (fd < 0 && len_bytes > 0)
		answer(s, o, &(struct qd_control_reply){QD_REPLY_FAILED, "no memory for the output"});
	else
		answer_with(s, o, QD_ANSWER_OUTPUT, fd);
}

void qd_control_server_history(struct qd_control_server *s, const struct qd_config_entry *list,
			       uint32_t count)
{
	qd_assert(count <= QD_CONFIGS_HISTORY);
	struct qd_control_operation *o = under_way(s, QD_ASK_HISTORY);
	if (o == NULL)
		return;
	size_t len = 0;
	const bool with_audit = o->client != NULL && s->calls.audit != NULL;
	s->answer.u.history.count = count;
	memcpy(s->answer.u.history.list, list, count * sizeof(*list));
	answer_with(s, o, QD_ANSWER_HISTORY,
		    with_audit ? qd_control_text_write(s->calls.audit, s->calls.context, &len) : -1);
}
