/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/peers/round.h"

#include "base/assert.h"

enum { AGAIN_MS = 20 };

static void answered(struct qd_round *r, const struct qd_transfer_done *done)
{
	const bool good = done->result == QD_TRANSFER_OK;
	struct qd_transfer_question next = {0};
	const uint32_t peer = r->way.peer;
	const bool more = r->config.answered(r->config.context, peer, good ? done->body : NULL,
					     good ? done->len_bytes : 0, &next);
	r->way = (struct qd_peer_request){.peer = more ? peer : 0, .question = next};
}

static void on_done(void *context, const struct qd_transfer_done *done)
{
	struct qd_round *r = context;
	if (!r->open || done->id != r->way.fetch)
		return;
	r->way.fetch = 0;
	if (done->result == QD_TRANSFER_OK || done->asked || ++r->way.link >= r->config.conf->network_count)
		answered(r, done);
	r->again = QD_MONO_ZERO; /* the next turn: this connection is not free yet */
}

/* Until somebody is being asked, or all were. */
static void go_on(struct qd_round *r, struct qd_mono now)
{
	const uint64_t heard = r->config.node->cluster.hears & r->config.conf->members;
	if (r->way.peer == 0) {
		r->left &= heard;
		r->way = (struct qd_peer_request){.peer = qd_set_first(r->left), .question = r->question};
		r->left &= ~(r->way.peer != 0 ? qd_set_of(r->way.peer) : 0);
	}
	r->again = QD_NEVER;
	if (r->way.peer == 0) {
		r->open = false;
		r->config.ended(r->config.context);
	} else if (!qd_peer_request_send(&r->way, r->config.conf, r->config.transfer, on_done, r)) {
		r->again = qd_mono_add(now, qd_span_ms(AGAIN_MS));
	}
}

void qd_round_begin(struct qd_round *r, uint64_t nodes, const struct qd_transfer_question *question,
		    struct qd_mono now)
{
	qd_assert(!r->open);
	r->open = true;
	r->left = nodes & ~qd_set_of(r->config.node->cluster.config.node_id);
	r->question = *question;
	r->ends = qd_mono_add(now, r->config.limit);
	r->way = (struct qd_peer_request){0};
	go_on(r, now);
}

void qd_round_tick(struct qd_round *r, struct qd_mono now)
{
	if (!r->open)
		return;
	const bool over = qd_mono_reached(now, r->ends);
	const bool gone = r->way.peer != 0 && !qd_set_has(r->config.node->cluster.hears, r->way.peer);
	if (over || gone) {
		const struct qd_transfer_done none = {.result = QD_TRANSFER_TIMEOUT};
		/* Else the last one has answered, and the next one was not asked yet. */
		if (r->way.peer != 0) {
			qd_transfer_cancel(r->config.transfer, r->way.fetch);
			answered(r, &none);
		}
		r->way.peer = 0;
		r->left = over ? 0 : r->left;
		go_on(r, now);
	} else if (r->way.fetch == 0 && qd_mono_reached(now, r->again)) {
		go_on(r, now);
	}
}

struct qd_mono qd_round_deadline(const struct qd_round *r)
{
	return r->open ? qd_mono_min(r->ends, r->way.fetch == 0 ? r->again : QD_NEVER) : QD_NEVER;
}
