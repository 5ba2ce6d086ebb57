/* SPDX-License-Identifier: Apache-2.0 */
/* Orders about groups and resources, from clients and from other nodes. */
#include "daemon/orders/move_refusal.h"
#include "daemon/shell_state.h"

#include <stdlib.h>
#include <string.h>

enum { LIMIT_MS = 5000 };

/* An order about a resource, on its way to the nodes that have the resource. */
struct qd_shell_orders {
	struct qd_rpc_call call;
	struct qd_rpc_request order;
	struct qd_control_reply reply;
	bool is_unanswered; /* the order may have reached `replier` */
	uint32_t replier;
};

void qd_shell_ask_group(void *context)
{
	struct qd_shell *s = context;
	const enum qd_group_state state = s->node.group.state;
	if (qd_forward_order(s->forward, (struct qd_rpc_request){.kind = QD_RPC_GROUP}, NULL))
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

/* Passes an order to the leader's core. */
static void submit(struct qd_shell *s, struct qd_rpc_request order, const struct qd_event *ev)
{
	if (s->queue_count > QD_SHELL_QUEUE / 2) /* clients that come and go must not fill it */
		qd_control_server_reply(s->control, QD_REPLY_BUSY);
	else if (!qd_forward_order(s->forward, order, NULL))
		qd_shell_post(s, ev);
}

void qd_shell_handover(void *context, uint32_t to)
{
	const struct qd_event ev = {.kind = QD_EVENT_HANDOVER, .u.handover.to = to};
	submit(context, (struct qd_rpc_request){.kind = QD_RPC_HANDOVER, .to = to}, &ev);
}

static void order_group(struct qd_shell *s, uint32_t group, bool reset, uint32_t to)
{
	const struct qd_rpc_request order = {
		.kind = QD_RPC_GROUP_ORDER, .group = group, .reset = reset, .to = to};
	const struct qd_event ev = {.kind = QD_EVENT_GROUP_ORDER,
				    .u.group_order = {.group = group, .reset = reset, .to = to}};
	submit(s, order, &ev);
}

void qd_shell_execute_forwarded(void *context, const struct qd_rpc_request *order, const char *text,
				size_t len_bytes)
{
	struct qd_shell *s = context;
	if (order->kind == QD_RPC_CHANGE)
		qd_operator_change(s->operator, order->from, order->to, text, len_bytes);
	else if (order->kind == QD_RPC_HANDOVER)
		qd_shell_handover(s, order->to);
	else if (order->kind == QD_RPC_GROUP)
		qd_shell_ask_group(s);
	else
		order_group(s, order->group, order->reset, order->to);
}

void qd_shell_explain_order(struct qd_shell *s, const struct qd_event *ev, const struct qd_actions *out)
{
	char why[QD_CONTROL_WHY_MAX];
	for (uint32_t i = 0; s->groups != NULL && i < out->count; i++) {
		const struct qd_action *a = &out->list[i];
		if (a->kind != QD_ACTION_REPLY ||
		    (a->u.reply != QD_REPLY_NOWHERE && a->u.reply != QD_REPLY_NO_SUCH_NODE &&
		     a->u.reply != QD_REPLY_BUSY))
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

/* ------------------------------------------------ about single resources and nodes */

static struct qd_control_reply execute(struct qd_shell *s, const struct qd_rpc_request *order)
{
	struct qd_control_reply r = {.reply = QD_REPLY_FAILED};
	if (order->kind == QD_RPC_NODE_STOP)
		return qd_shell_stop_by_order(s);
	const struct qd_order o = {.kind = order->kind == QD_RPC_RESTART ? QD_ORDER_RESOURCE_RESTART
					   : order->reset		 ? QD_ORDER_RESOURCE_RESET
									 : QD_ORDER_RESOURCE_FAIL,
				   .group = order->group,
				   .resource = order->to};
	if (qd_shell_groups_resource(s->groups, &o, r.why, sizeof r.why))
		r.reply = QD_REPLY_DONE;
	return r;
}

static void on_request(void *context, const struct qd_rpc_incoming *in)
{
	struct qd_shell *s = context;
	const struct qd_control_reply r = execute(s, &in->request);
	qd_rpc_reply(s->rpc, in->id, r.reply, r.why);
}

static void on_node_restart(void *context, const struct qd_rpc_incoming *in)
{
	qd_shell_restart_by_order(context, in->id);
}

/* Another node's reply to a reset does not matter: it has nothing to clear, or it is asked again. */
static void on_answer(void *context, const struct qd_rpc_answer *a)
{
	const struct qd_shell *s = context;
	struct qd_shell_orders *o = s->orders;
	if (o->order.reset)
		return;
	if (!a->was_sent)
		(void)snprintf(o->reply.why, sizeof o->reply.why, "it cannot be asked: %s", a->why);
	else
		o->is_unanswered = a->data == NULL || !qd_rpc_reply_decode(a->data, a->len_bytes, &o->reply);
}

static void on_ended(void *context, struct qd_mono now)
{
	struct qd_shell *s = context;
	const struct qd_shell_orders *o = s->orders;
	(void)now;
	if (o->order.reset && o->order.to == 0) /* the leader has counted the group's failures, too */
		order_group(s, o->order.group, true, 0);
	else if (o->is_unanswered)
		qd_control_server_leave_open(
			s->control, "node %s: it has not answered: check before you repeat the order",
			s->conf.nodes[o->replier].name);
	else if (o->reply.reply == QD_REPLY_DONE)
		qd_control_server_reply(s->control, QD_REPLY_DONE);
	else
		qd_control_server_refuse(s->control, o->reply.reply, "node %s: %s",
					 s->conf.nodes[o->replier].name, o->reply.why);
}

/* A reset goes to all nodes, and this node replies. Any other order goes only to `replier`. */
static void order_resource(struct qd_shell *s, uint32_t replier, struct qd_rpc_request order)
{
	struct qd_shell_orders *o = s->orders;
	const bool reset = order.reset;
	o->order = order;
	o->replier = replier;
	o->is_unanswered = false;
	o->call.limit = qd_span_ms(LIMIT_MS + (order.kind == QD_RPC_NODE_RESTART ? QD_VALIDATOR_MS : 0));
	o->reply = (struct qd_control_reply){.reply = QD_REPLY_FAILED, .why = "it is not heard"};
	if (reset) /* a node that is not reached keeps its failures */
		qd_shell_refetch_reports(s);
	if (replier == s->conf.node_id)
		o->reply = execute(s, &o->order);
	qd_rpc_ask(&o->call, qd_rpc_heard(s->rpc) & (reset ? qd_set_all() : qd_set_of(replier)), o->order,
		   NULL);
}

bool qd_shell_open_orders(struct qd_shell *s)
{
	s->orders = calloc(1, sizeof *s->orders);
	if (s->orders == NULL)
		return false;
	s->orders->call = (struct qd_rpc_call){.answered = on_answer, .ended = on_ended, .context = s};
	qd_rpc_add(s->rpc, &s->orders->call);
	qd_rpc_serve(s->rpc, QD_RPC_RESOURCE, on_request, s);
	qd_rpc_serve(s->rpc, QD_RPC_RESTART, on_request, s);
	qd_rpc_serve(s->rpc, QD_RPC_NODE_RESTART, on_node_restart, s);
	qd_rpc_serve(s->rpc, QD_RPC_NODE_STOP, on_request, s);
	return true;
}

/* ------------------------------------------------ by name */

uint32_t qd_shell_find_group(struct qd_shell *s, enum qd_control_ask ask, const char *group,
			     const char *resource)
{
	const struct qd_table *t = qd_shell_groups_table(s->groups);
	const uint32_t id = qd_group_id(group);
	struct qd_control_reply r = {.reply = QD_REPLY_INVALID};
	const char *instance = NULL;
	uint32_t at = 0;
	for (uint32_t i = 0; t != NULL && i < t->group_count && instance == NULL; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		if (g->farm != 0 && strcmp(qd_table_key(t, g), group) == 0)
			instance = qd_table_text(t, g->name);
	}
	if (instance != NULL)
		(void)snprintf(r.why, sizeof r.why, "%s is a farm: name one of its instances, such as %s",
			       group, instance);
	else if (resource != NULL &&
		 (t == NULL || !qd_shell_groups_has(s->groups, id, qd_group_id(resource), &at)))
		(void)snprintf(r.why, sizeof r.why, "the configuration has no resource \"%s/%s\"", group,
			       resource);
	else if (t == NULL || qd_table_find(t, id) == NULL)
		(void)snprintf(r.why, sizeof r.why, "the configuration has no group \"%s\"", group);
	else
		return id;
	qd_control_server_answer(s->control, ask, &r);
	return 0;
}

void qd_shell_order_group(void *context, const char *group, bool reset, uint32_t to)
{
	struct qd_shell *s = context;
	const uint32_t id = qd_shell_find_group(s, QD_ASK_GROUP_ORDER, group, NULL);
	if (id != 0 && reset)
		order_resource(s, s->conf.node_id,
			       (struct qd_rpc_request){.kind = QD_RPC_RESOURCE, .group = id, .reset = true});
	else if (id != 0)
		order_group(s, id, false, to);
}

/* For a group without a node. In a new view that may only be unknown, and the client repeats its order. */
static void refuse_nodeless(struct qd_shell *s, uint32_t id, const char *group, const char *advice)
{
	const struct qd_groups *g = qd_shell_groups_core(s->groups);
	const uint32_t at = qd_groups_index(g, id);
	if (g->lease.leader == 0)
		qd_control_server_reply(s->control, QD_REPLY_NO_VIEW);
	else if (at < g->count && qd_groups_shown_why(g, &g->slots[at]) == QD_WHY_UNREPORTED)
		qd_control_server_refuse(s->control, QD_REPLY_BUSY,
					 "it is not known yet where group %s runs: ask again", group);
	else
		qd_control_server_refuse(s->control, QD_REPLY_FAILED, "group %s runs nowhere%s", group,
					 advice);
}

void qd_shell_order_resource(void *context, const char *group, const char *resource, bool reset)
{
	struct qd_shell *s = context;
	const uint32_t id = qd_shell_find_group(s, QD_ASK_RESOURCE_ORDER, group, resource);
	if (id == 0)
		return;
	const uint32_t node = reset ? s->conf.node_id : qd_shell_groups_node(s->groups, id);
	if (node != 0)
		order_resource(s, node,
			       (struct qd_rpc_request){.kind = QD_RPC_RESOURCE,
						       .group = id,
						       .to = qd_group_id(resource),
						       .reset = reset});
	else
		refuse_nodeless(s, id, group, ", and only what is online can fail");
}

void qd_shell_order_restart(void *context, const char *group, const char *resource)
{
	struct qd_shell *s = context;
	const bool whole = resource[0] == '\0';
	const struct qd_rpc_request order = {
		.kind = QD_RPC_RESTART,
		.group = qd_shell_find_group(s, QD_ASK_RESTART, group, whole ? NULL : resource),
		.to = whole ? 0 : qd_group_id(resource)};
	if (order.group == 0)
		return;
	const uint32_t node = qd_shell_groups_node(s->groups, order.group);
	if (node != 0)
		order_resource(s, node, order);
	else
		refuse_nodeless(s, order.group, group,
				": \"quorumctl group show\" says why, and \"group start\" starts it");
}

static void order_node(struct qd_shell *s, uint32_t node, enum qd_rpc_kind kind)
{
	if (node >= QD_NODE_ID_MIN && node <= QD_NODE_ID_MAX && qd_set_has(s->conf.members, node))
		order_resource(s, node, (struct qd_rpc_request){.kind = kind});
	else
		qd_control_server_reply(s->control, QD_REPLY_NO_SUCH_NODE);
}

void qd_shell_order_node_restart(void *context, uint32_t node)
{
	struct qd_shell *s = context;
	if (node == s->conf.node_id)
		qd_shell_restart_by_order(s, 0);
	else
		order_node(s, node, QD_RPC_NODE_RESTART);
}

void qd_shell_order_node_stop(void *context, uint32_t node)
{
	order_node(context, node, QD_RPC_NODE_STOP);
}
