/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/forward.h"

#include "conf/cluster_conf.h"

#include <stdlib.h>
#include <string.h>

/* Another node's order, on the leader. */
struct incoming {
	struct qd_forward *forward;
	uint64_t id; /* 0: none */
	uint32_t from;
	struct qd_rpc_request order;
	uint8_t digest[QD_DIGEST_BYTES];
};

struct qd_forward {
	struct qd_forward_config config;
	struct qd_rpc_call to_leader;
	uint8_t change[QD_DIGEST_BYTES];	/* of the text that it asks for; zeros: no change */
	struct incoming incoming[QD_NODES_MAX]; /* [id - 1]: each node sends one at a time */
	const struct incoming *under_way;	/* NULL: none */
	struct qd_rpc_call fetch;		/* of the new configuration */
};

/* ------------------------------------------------ the member's end */

/* Then the leader has not refused it, but failed while it was spreading it. */
static bool has_stored_change(const struct qd_forward *f)
{
	return memcmp(f->config.node->cluster.stored.header.digest, f->change, sizeof f->change) == 0;
}

static void on_answer(void *context, const struct qd_rpc_answer *a)
{
	const struct qd_forward *f = context;
	struct qd_control_server *control = f->config.control;
	const char *leader = f->config.conf->nodes[a->from].name;
	struct qd_control_reply r;
	if (!a->was_sent)
		qd_control_server_refuse(control, QD_REPLY_FAILED,
					 "node %s, which leads, cannot be asked: %s", leader, a->why);
	else if (a->data == NULL || !qd_rpc_reply_decode(a->data, a->len_bytes, &r))
		qd_control_server_leave_open(
			control,
			"node %s, which led, was asked and has not answered: %s; it may have "
			"executed the order: check before you repeat it",
			leader, a->data == NULL ? a->why : "it speaks another version of quorumd");
	else if (r.why[0] == '\0')
		qd_control_server_reply(control, r.reply);
	else if (r.reply == QD_REPLY_NOWHERE || r.reply == QD_REPLY_NO_SUCH_NODE) /* about other nodes */
		qd_control_server_refuse(control, r.reply, "%s", r.why);
	else if (r.reply == QD_REPLY_FAILED && has_stored_change(f))
		qd_control_server_leave_open(control, "node %s, which leads: %s", leader, r.why);
	else
		qd_control_server_refuse(control, r.reply, "node %s, which leads: %s", leader, r.why);
}

bool qd_forward_order(struct qd_forward *f, struct qd_rpc_request order, const uint8_t *digest)
{
	/* Another node's order is answered here, even if this node no longer leads. */
	if (f == NULL || f->under_way != NULL)
		return false;
	const struct qd_cluster *c = &f->config.node->cluster;
	const uint64_t epoch = c->stored.installed.epoch;
	if (c->state != QD_CLUSTER_MEMBER || epoch == 0)
		return false;
	memset(f->change, 0, sizeof f->change);
	if (digest != NULL)
		memcpy(f->change, digest, sizeof f->change);
	qd_rpc_ask(&f->to_leader, qd_set_of(qd_epoch_node(epoch)), order, digest);
	return true;
}

/* ------------------------------------------------ the leader's end */

static void on_reply(void *context, const struct qd_control_reply *reply)
{
	struct incoming *in = context;
	struct qd_forward *f = in->forward;
	qd_rpc_reply(f->config.rpc, in->id, reply->reply, reply->why);
	in->id = 0;
	if (f->under_way == in)
		f->under_way = NULL;
}

static void on_text(void *context, const struct qd_rpc_answer *a)
{
	const struct qd_forward *f = context;
	if (f->under_way == NULL)
		return;
	if (a->len_bytes > 0 && a->len_bytes <= QD_CLUSTER_CONF_BYTES_MAX)
		f->config.execute(f->config.context, &f->under_way->order, (const char *)a->data,
				  a->len_bytes);
	else
		qd_control_server_refuse(f->config.control, QD_REPLY_FAILED,
					 "the new configuration cannot be fetched from node %s: %s",
					 f->config.conf->nodes[a->from].name,
					 a->data == NULL ? a->why : "it is empty or too large");
}

static enum qd_control_ask control_ask_of(uint32_t kind)
{
	return kind == QD_RPC_HANDOVER ? QD_ASK_HANDOVER
	       : kind == QD_RPC_CHANGE ? QD_ASK_CHANGE
	       : kind == QD_RPC_GROUP  ? QD_ASK_GROUP
				       : QD_ASK_GROUP_ORDER;
}

static void on_turn(void *context)
{
	const struct incoming *in = context;
	struct qd_forward *f = in->forward;
	f->under_way = in;
	if (in->order.kind == QD_RPC_CHANGE)
		qd_rpc_fetch(&f->fetch, qd_set_of(in->from), in->digest);
	else
		f->config.execute(f->config.context, &in->order, NULL, 0);
}

static void on_order(void *context, const struct qd_rpc_incoming *request)
{
	struct qd_forward *f = context;
	struct incoming *in = &f->incoming[request->from - 1];
	if (f->config.node->cluster.state != QD_CLUSTER_LEADING) {
		qd_rpc_reply(f->config.rpc, request->id, QD_REPLY_NO_VIEW, "");
		return;
	}
	if (in->id != 0) {
		qd_rpc_reply(f->config.rpc, request->id, QD_REPLY_BUSY,
			     "an earlier order of this node is not done yet: ask again");
		return;
	}
	*in = (struct incoming){
		.forward = f, .id = request->id, .from = request->from, .order = request->request};
	memcpy(in->digest, request->digest, sizeof in->digest);
	qd_control_server_enqueue(
		f->config.control, control_ask_of(in->order.kind),
		&(struct qd_control_remote){.begin = on_turn, .reply = on_reply, .context = in});
}

/* The next leader may be one of those that wait here, and this node's own order would wait there. */
void qd_forward_tick(const struct qd_forward *f)
{
	if (f->config.node->cluster.state != QD_CLUSTER_LEADING)
		qd_control_server_return(f->config.control, QD_REPLY_NO_VIEW);
}

struct qd_forward *qd_forward_open(const struct qd_forward_config *config)
{
	struct qd_forward *f = malloc(sizeof *f);
	if (f == NULL)
		return NULL;
	*f = (struct qd_forward){.config = *config,
				 .to_leader = {.answered = on_answer, .context = f},
				 .fetch = {.answered = on_text, .context = f}};
	qd_rpc_add(config->rpc, &f->to_leader);
	qd_rpc_add(config->rpc, &f->fetch);
	qd_rpc_serve(config->rpc, QD_RPC_HANDOVER, on_order, f);
	qd_rpc_serve(config->rpc, QD_RPC_CHANGE, on_order, f);
	qd_rpc_serve(config->rpc, QD_RPC_GROUP, on_order, f);
	qd_rpc_serve(config->rpc, QD_RPC_GROUP_ORDER, on_order, f);
	return f;
}
