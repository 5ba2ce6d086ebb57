/* SPDX-License-Identifier: Apache-2.0 */
/* The reports of other nodes on their groups. Only the node where a group failed knows why, so the others are asked for
 * news whenever a client reads the groups. A node of an earlier release does not know the request, and its details are
 * missing. A report also has the results of the standby probe, which metrics and alerts need without asking: so the
 * nodes are also polled in the background, one after the other. */
#include "base/assert.h"
#include "daemon/shell_state.h"

#include <stdlib.h>
#include <string.h>

enum {
	LIMIT_MS = 500,	   /* a client waits for it */
	FRESH_MS = 100,	   /* a client that asks again so soon gets the same */
	SILENT_MS = 10000, /* for so long, no client waits for a node that did not answer */
	POLL_MS = 2000,	   /* between two polls in the background */
	MISSES_MAX = 3,	   /* unanswered requests in a row that invalidate a node's standby results */
	/* parts of the report; releases that do not know one neither ask for it nor send it */
	WITH_STANDBY = 1,
	WITH_TAIL = 2,
};

struct qd_shell_reports {
	struct qd_rpc_call call;
	bool background; /* no client waits for this call */
	bool wanted;	 /* a client waits for the next one */
	uint32_t polled; /* the node that was polled last */
	struct qd_mono poll_at;
	struct qd_mono fresh_until;
	uint64_t silent; /* nodes that did not answer, or do not know the request */
	struct qd_mono silent_until;
	uint64_t sessions[QD_NODES_MAX];		    /* [id - 1], at the last request of a client */
	uint64_t heard;					    /* at the last tick */
	uint8_t misses[QD_NODES_MAX + 1];		    /* by id */
	uint8_t digests[QD_NODES_MAX + 1][QD_DIGEST_BYTES]; /* of each node's last report; zeros: fetch it */
	uint8_t own[QD_STANDBYS_BYTES_MAX + QD_REPORT_BYTES_MAX];
};

static void forget_standby(const struct qd_shell *s, uint32_t id)
{
	qd_shell_standby_forget(s, id);
	qd_shell_groups_history(s->groups)->lacks_tiebreaker[id] = false;
	memset(s->reports->digests[id], 0, QD_DIGEST_BYTES);
}

static void count_miss(const struct qd_shell *s, uint32_t id)
{
	struct qd_shell_reports *r = s->reports;
	if (r->misses[id] < MISSES_MAX)
		r->misses[id]++;
	if (r->misses[id] == MISSES_MAX)
		forget_standby(s, id);
}

/* A standby that probes a group reports it, too, and its next report may take that back. Nobody is asked at
 * once: three nodes that report one group would displace each other without a pause. */
static void refetch_displaced(const struct qd_shell *s, uint32_t from)
{
	struct qd_history *h = qd_shell_groups_history(s->groups);
	const uint64_t nodes = h->displaced & ~qd_set_of(from);
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id))
		memset(s->reports->digests[id], 0, QD_DIGEST_BYTES);
	h->displaced = 0;
}

static bool read_report(const struct qd_shell *s, const struct qd_rpc_answer *a)
{
	struct qd_shell_reports *r = s->reports;
	if (a->data == NULL) {
		count_miss(s, a->from);
		return false;
	}
	r->misses[a->from] = 0;
	refetch_displaced(s, a->from);
	const size_t at = qd_shell_standby_read(s, a->from, a->data, a->len_bytes);
	return qd_report_read(qd_shell_groups_history(s->groups), a->from, a->data + at, a->len_bytes - at);
}

static void on_answer(void *context, const struct qd_rpc_answer *a)
{
	const struct qd_shell *s = context;
	struct qd_shell_reports *r = s->reports;
	uint8_t digest[QD_DIGEST_BYTES];
	if (a->is_payload) {
		if (!read_report(s, a)) /* it may have been replaced meanwhile */
			memset(r->digests[a->from], 0, QD_DIGEST_BYTES);
	} else if (a->data == NULL || !qd_rpc_digest_decode(a->data, a->len_bytes, digest)) {
		count_miss(s, a->from);
		if (r->background)
			return;
		r->silent |= qd_set_of(a->from);
		r->silent_until = qd_mono_add(qd_clock_now(), qd_span_ms(SILENT_MS));
	} else if (memcmp(digest, r->digests[a->from], QD_DIGEST_BYTES) == 0) {
		r->misses[a->from] = 0;
	} else {
		memcpy(r->digests[a->from], digest, QD_DIGEST_BYTES);
		qd_rpc_follow(&r->call, a->from, digest);
	}
}

static void ask(const struct qd_shell *s, uint64_t nodes, bool background)
{
	const struct qd_rpc_request request = {.kind = QD_RPC_REPORT, .to = WITH_STANDBY | WITH_TAIL};
	s->reports->background = background;
	s->reports->wanted = false;
	qd_rpc_ask(&s->reports->call, nodes & qd_rpc_heard(s->rpc), request, NULL);
}

/* A quorumd that has restarted does not inherit the silence of the one before. */
static void ask_for_client(const struct qd_shell *s, struct qd_mono now)
{
	struct qd_shell_reports *r = s->reports;
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++) {
		const uint64_t session = s->node.links.peers[id - 1].session;
		if (session != r->sessions[id - 1] || qd_mono_reached(now, r->silent_until))
			r->silent &= ~qd_set_of(id);
		r->sessions[id - 1] = session;
	}
	ask(s, ~r->silent, false);
}

static void on_ended(void *context, struct qd_mono now)
{
	const struct qd_shell *s = context;
	struct qd_shell_reports *r = s->reports;
	qd_history_asked(qd_shell_groups_history(s->groups));
	if (!r->background) {
		r->fresh_until = qd_mono_add(now, qd_span_ms(FRESH_MS));
		qd_control_server_groups(s->control);
	} else if (r->wanted) {
		ask_for_client(s, now);
	}
}

/* Or had: the last group that was removed may still be stopping somewhere. */
static bool has_groups(const struct qd_shell *s)
{
	return s->groups != NULL && (s->conf.has_groups || qd_shell_groups_table(s->groups) != NULL);
}

static void forecast(const struct qd_shell *s)
{
	if (has_groups(s))
		qd_shell_groups_forecast(s->groups, qd_clock_now(),
					 qd_shell_watchdog_by(s) == QD_RESET_BY_WATCHDOG
						 ? QD_HANG_GUARD_WATCHDOG
						 : QD_HANG_GUARD_NOTHING);
}

bool qd_shell_refresh_groups(void *context)
{
	const struct qd_shell *s = context;
	const struct qd_mono now = qd_clock_now();
	if (!has_groups(s) || !qd_mono_reached(now, s->reports->fresh_until))
		return false;
	forecast(s);
	if (s->reports->call.open)
		s->reports->wanted = true;
	else
		ask_for_client(s, now);
	return true;
}

void qd_shell_refetch_reports(struct qd_shell *s)
{
	memset(s->reports->digests, 0, sizeof s->reports->digests);
}

static void poll_next(const struct qd_shell *s)
{
	struct qd_shell_reports *r = s->reports;
	const uint64_t others = qd_rpc_heard(s->rpc);
	const uint32_t next = qd_set_next(others, r->polled);
	r->polled = next != 0 ? next : qd_set_first(others);
	r->poll_at = qd_mono_add(s->now, qd_span_ms(POLL_MS));
	forecast(s);
	if (r->polled != 0)
		ask(s, qd_set_of(r->polled), true);
}

void qd_shell_reports_tick(struct qd_shell *s)
{
	struct qd_shell_reports *r = s->reports;
	struct qd_history *h = qd_shell_groups_history(s->groups);
	const uint64_t gone = r->heard & ~s->node.cluster.hears & ~qd_set_of(s->conf.node_id);
	for (uint32_t id = qd_set_next(gone, 0); id != 0; id = qd_set_next(gone, id))
		forget_standby(s, id);
	r->heard = s->node.cluster.hears;
	if (!qd_mono_reached(s->now, qd_shell_reports_deadline(s)))
		return;
	if (h->to_ask != 0) /* a group has moved here, and its alert waits for the reason */
		ask(s, h->to_ask, true);
	else
		poll_next(s);
	h->to_ask = 0;
}

struct qd_mono qd_shell_reports_deadline(const struct qd_shell *s)
{
	if (s->reports->call.open)
		return QD_NEVER;
	if (qd_shell_groups_history(s->groups)->to_ask != 0)
		return QD_MONO_ZERO;
	return has_groups(s) ? s->reports->poll_at : QD_NEVER;
}

static void on_request(void *context, const struct qd_rpc_incoming *in)
{
	const struct qd_shell *s = context;
	struct qd_shell_reports *r = s->reports;
	uint8_t digest[QD_DIGEST_BYTES];
	forecast(s);
	const size_t at = (in->request.to & WITH_STANDBY) != 0 ? qd_shell_standby_write(s, r->own) : 0;
	const size_t len = qd_shell_groups_report(s->groups, (in->request.to & WITH_TAIL) != 0, r->own + at,
						  QD_REPORT_BYTES_MAX);
	qd_assert(len > 0);
	qd_transfer_put(qd_rpc_transfer(s->rpc), QD_TRANSFER_REPORT, r->own, at + len, digest);
	qd_rpc_reply_digest(s->rpc, in->id, digest);
}

size_t qd_shell_write_groups(void *context, void *to, size_t cap_bytes)
{
	const struct qd_shell *s = context;
	const size_t len =
		s->groups != NULL ? qd_shell_groups_show(s->groups, qd_clock_now(), to, cap_bytes) : 0;
	return len > 0 ? qd_shell_standby_show(s, to, len, cap_bytes) : 0;
}

bool qd_shell_open_reports(struct qd_shell *s)
{
	struct qd_shell_reports *r = calloc(1, sizeof *r);
	s->reports = r;
	if (r == NULL)
		return false;
	r->call = (struct qd_rpc_call){
		.limit = qd_span_ms(LIMIT_MS), .answered = on_answer, .ended = on_ended, .context = s};
	qd_rpc_add(s->rpc, &r->call);
	qd_rpc_serve(s->rpc, QD_RPC_REPORT, on_request, s);
	return true;
}
