/* SPDX-License-Identifier: Apache-2.0 */
/* What clients ask about groups. */
#include "conf/objection.h"
#include "daemon/orders/move_refusal.h"
#include "daemon/shell_state.h"

#include <string.h>

void qd_shell_ask_group(void *context)
{
	struct qd_shell *s = context;
	const enum qd_group_state state = s->node.group.state;
	if (s->forward != NULL && qd_forward_group(s->forward))
		return;
	if (!s->mine)
		qd_control_server_reply(s->control, QD_REPLY_NOT_OWNER);
	else if (!s->conf.has_group || s->node.cluster.config.has_groups || state == QD_GROUP_ONLINE)
		qd_control_server_reply(s->control, QD_REPLY_DONE);
	else
		qd_control_server_refuse(s->control,
					 state == QD_GROUP_FAILED || state == QD_GROUP_UNKNOWN
						 ? QD_REPLY_SUCCESSOR_SILENT
						 : QD_REPLY_BUSY,
					 "group %s: %s", s->conf.group_name, qd_group_state_name(state));
}

void qd_shell_order_group(void *context, uint32_t group, bool reset, uint32_t to)
{
	struct qd_shell *s = context;
	struct qd_event ev = {.kind = QD_EVENT_GROUP_ORDER};
	if (s->queue_count > QD_SHELL_QUEUE / 2) { /* clients that come and go must not fill it */
		qd_control_server_reply(s->control, QD_REPLY_BUSY);
		return;
	}
	if (qd_forward_group_order(s->forward, group, reset, to))
		return;
	ev.u.group_order.group = group;
	ev.u.group_order.reset = reset;
	ev.u.group_order.to = to;
	qd_shell_post(s, &ev);
}

void qd_shell_explain_order(struct qd_shell *s, const struct qd_event *ev)
{
	char why[QD_CONTROL_WHY_MAX];
	for (uint32_t i = 0; s->groups != NULL && i < s->out.count; i++) {
		const struct qd_action *a = &s->out.list[i];
		if (a->kind != QD_ACTION_REPLY ||
		    (a->u.reply != QD_REPLY_NOWHERE && a->u.reply != QD_REPLY_NO_SUCH_NODE))
			continue;
		const struct qd_move_refusal refusal = {.groups = qd_shell_groups_core(s->groups),
							.table = qd_shell_groups_table(s->groups),
							.conf = &s->conf,
							.group = ev->u.group_order.group,
							.to = ev->u.group_order.to};
		qd_move_refusal_text(&refusal, why, sizeof(why));
		qd_control_server_refuse(s->control, a->u.reply, "%s", why);
	}
}

void qd_shell_validate_change(void *context, const struct qd_proposal *p, bool leads,
			      struct qd_control_reply *reply)
{
	const struct qd_shell *s = context;
	char text[QD_OBJECTION_TEXT_MAX];
	struct qd_proposal proposal = *p;
	/* Not for one that this node cannot use: the next one is its mend. */
	proposal.behind =
		qd_shell_config_is_new(s->config) || !qd_validator_is_free(s->validator, QD_VALIDATOR_STORED);
	const struct qd_objection o = qd_shell_groups_validate(s->groups, proposal, leads, s->now);
	*reply = (struct qd_control_reply){0};
	qd_objection_text(&o, &s->conf, text);
	(void)snprintf(reply->why, sizeof reply->why, "%s", text);
	reply->reply = o.kind == QD_OBJECTION_NONE     ? QD_REPLY_DONE
		       : o.transient		       ? QD_REPLY_BUSY
		       : o.kind == QD_OBJECTION_SHARED ? QD_REPLY_INVALID
						       : QD_REPLY_FAILED;
}

/* ------------------------------------------------ about single resources */

enum { ROUND_MS = 5000 };

/* Here, for a person who may sit at another node. */
void qd_shell_order_resource(void *context, uint32_t group, uint32_t resource, bool reset,
			     struct qd_control_reply *reply)
{
	const struct qd_shell *s = context;
	const bool good = s->groups != NULL && qd_shell_groups_resource(s->groups, group, resource, reset,
									reply->why, sizeof reply->why);
	reply->reply = good ? QD_REPLY_DONE : QD_REPLY_FAILED;
}

/* What another node says of a reset is of no importance: it has nothing to forget, or is asked again. */
static bool on_answered(void *context, uint32_t from, const uint8_t *body, size_t len_bytes,
			struct qd_transfer_question *next)
{
	struct qd_shell *s = context;
	struct qd_control_reply *r = &s->order_reply;
	(void)next;
	if (s->order_resets)
		return false;
	if (body == NULL || !qd_forward_reply_decode(body, len_bytes, r)) {
		*r = (struct qd_control_reply){.reply = QD_REPLY_FAILED};
		(void)snprintf(r->why, sizeof r->why, "it has not answered: look before you ask again");
	}
	s->order_from = from;
	return false;
}

static void on_ended(void *context)
{
	struct qd_shell *s = context;
	const struct qd_control_reply *r = &s->order_reply;
	const uint32_t group = s->order_then;
	s->order_then = 0;
	if (group != 0) {
		qd_shell_order_group(s, group, true, 0);
		return;
	}
	if (r->reply == QD_REPLY_DONE)
		qd_control_server_reply(s->control, QD_REPLY_DONE);
	else
		qd_control_server_refuse(s->control, r->reply, "node %s: %s",
					 s->conf.nodes[s->order_from].name, r->why);
}

void qd_shell_open_orders(struct qd_shell *s)
{
	s->orders.config = (struct qd_round_config){
		.conf = &s->conf,
		.node = &s->node,
		.transfer = qd_shell_config_transfer(s->config),
		.limit = qd_span_ms(ROUND_MS),
		.answered = on_answered,
		.ended = on_ended,
		.context = s,
	};
}

/* Whoever had a failure forgets it; `resource` 0: those of the whole group, of which the leader is told `then`. */
static void forget(struct qd_shell *s, uint32_t group, uint32_t resource, uint32_t then)
{
	struct qd_transfer_question question = {0};
	s->order_resets = true;
	s->order_from = s->conf.node_id;
	s->order_then = then;
	memset(s->reports.digests, 0, sizeof s->reports.digests); /* who is not reached has not forgotten */
	qd_shell_order_resource(s, group, resource, true, &s->order_reply);
	qd_forward_resource(QD_RESOURCE_REQUEST, group, resource, true, &question);
	qd_round_begin(&s->orders, qd_set_all(), &question, s->now);
}

bool qd_shell_refuse_farm(struct qd_shell *s, const char *name)
{
	const struct qd_table *t = s->groups != NULL ? qd_shell_groups_table(s->groups) : NULL;
	for (uint32_t i = 0; t != NULL && i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		if (g->farm == 0 || strcmp(qd_table_key(t, g), name) != 0)
			continue;
		qd_control_server_refuse(s->control, QD_REPLY_INVALID,
					 "%s is a farm: name one of its instances, such as %s", name,
					 qd_table_text(t, g->name));
		return true;
	}
	return false;
}

void qd_shell_order_named(void *context, const char *group, bool reset, uint32_t to)
{
	struct qd_shell *s = context;
	const uint32_t id = s->groups != NULL ? qd_shell_groups_id(s->groups, group) : 0;
	if (qd_shell_refuse_farm(s, group))
		return;
	if (id == 0)
		qd_control_server_refuse(s->control, QD_REPLY_INVALID,
					 "the configuration has no group \"%s\"", group);
	else if (reset)
		forget(s, id, 0, id);
	else
		qd_shell_order_group(s, id, false, to);
}

/* A failure is one where the group runs. */
void qd_shell_order_resource_named(void *context, const char *group, const char *resource, bool reset)
{
	struct qd_shell *s = context;
	struct qd_transfer_question question = {0};
	const uint32_t id = s->groups != NULL ? qd_shell_groups_id(s->groups, group) : 0;
	const uint32_t node = id != 0 ? qd_shell_groups_node(s->groups, id) : 0;
	uint32_t at = 0;
	if (qd_shell_refuse_farm(s, group))
		return;
	if (id == 0 || !qd_shell_groups_has(s->groups, id, qd_group_id(resource), &at)) {
		qd_control_server_refuse(s->control, QD_REPLY_INVALID,
					 "the configuration has no resource \"%s/%s\"", group, resource);
		return;
	}
	if (node == 0 && !reset) {
		qd_control_server_refuse(s->control, QD_REPLY_FAILED,
					 "group %s runs nowhere, and only what is online can fail", group);
		return;
	}
	if (reset) {
		forget(s, id, qd_group_id(resource), 0);
		return;
	}
	s->order_reply = (struct qd_control_reply){.reply = QD_REPLY_FAILED};
	(void)snprintf(s->order_reply.why, sizeof s->order_reply.why, "it is not heard");
	s->order_resets = false;
	s->order_from = node;
	if (node == s->conf.node_id)
		qd_shell_order_resource(s, id, qd_group_id(resource), false, &s->order_reply);
	qd_forward_resource(QD_RESOURCE_REQUEST, id, qd_group_id(resource), false, &question);
	qd_round_begin(&s->orders, qd_set_of(node), &question, s->now);
}

size_t qd_shell_write_groups(void *context, void *to, size_t cap_bytes)
{
	const struct qd_shell *s = context;
	const size_t len =
		s->groups != NULL ? qd_shell_groups_show(s->groups, qd_clock_now(), to, cap_bytes) : 0;
	return len > 0 ? qd_shell_standby_show(s, to, len, cap_bytes) : 0;
}
