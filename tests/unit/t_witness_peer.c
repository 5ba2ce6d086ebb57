/* SPDX-License-Identifier: Apache-2.0 */
/* A node that says a lower incarnation than it once had, and the witness that knows the higher one: who is taken back, who is
 * another machine with the same id, and what is a packet of the past. */
#include "unit.h"

#include "core/witness_caller.h"
#include "witness/peer.h"

enum {
	NODE = 2,
	HERE = 77, /* addresses, as numbers */
	ELSEWHERE = 78,
	SESSION = 5,
};

/* The witness's part for one node, and its clock. */
struct bench {
	struct qd_witness_peer peer;
	struct qd_witness_record record;
	struct qd_mono started;
	struct qd_mono now;
};

static struct bench bench_of(void)
{
	const struct qd_mono now = {UINT64_C(1000000000000)};
	return (struct bench){.started = now, .now = now};
}

static void wait_s(struct bench *b, int64_t seconds)
{
	b->now = qd_mono_add(b->now, qd_span_ms(1000 * seconds));
}

static enum qd_witness_peer_verdict judge(struct bench *b, uint64_t incarnation, uint64_t id, uint64_t source)
{
	const struct qd_witness_request q = {
		.session = SESSION, .id = id, .node = NODE, .incarnation = incarnation};
	return qd_witness_peer_classify(&b->peer, &q, source, b->now);
}

static uint64_t latest(const struct bench *b)
{
	return qd_witness_peer_latest(&b->peer, &b->record, NODE, b->started, b->now);
}

/* One question of `c` at the witness, as its server does it. True: it was answered as a question of the latest start. */
static bool talk(struct bench *b, struct qd_witness_caller *c, uint64_t session, uint64_t id, bool *raised)
{
	struct qd_witness_request q = {.session = session, .id = id, .node = NODE, .incarnation = c->own};
	*raised = false;
	qd_witness_caller_ask(c, &q);
	struct qd_witness_answer a = {
		.session = SESSION, .id = q.id, .incarnation = q.incarnation, .verdict = QD_WITNESS_SESSION};
	if (q.session != SESSION)
		a.age_ns = latest(b);
	else if (qd_witness_peer_classify(&b->peer, &q, HERE, b->now) != QD_WITNESS_PEER_FRESH)
		return false;
	else
		a.verdict = QD_WITNESS_OK;
	UNIT_OK(qd_witness_caller_answered(c, &a, raised));
	UNIT_EQUAL(a.incarnation, c->own); /* what the node calls itself */
	return a.verdict == QD_WITNESS_OK;
}

static void nothing_twice(void)
{
	struct bench b = bench_of();
	UNIT_EQUAL(judge(&b, 10, 3, HERE), QD_WITNESS_PEER_FRESH);
	UNIT_EQUAL(judge(&b, 10, 3, HERE), QD_WITNESS_PEER_STALE);
	UNIT_EQUAL(judge(&b, 10, 2, HERE), QD_WITNESS_PEER_STALE);
	UNIT_EQUAL(judge(&b, 11, 1, HERE), QD_WITNESS_PEER_FRESH);
	UNIT_EQUAL(judge(&b, 10, 4, HERE), QD_WITNESS_PEER_STALE);
	wait_s(&b, 3600);
	UNIT_EQUAL(judge(&b, 10, 5, HERE), QD_WITNESS_PEER_STALE); /* however late it comes */
}

static void two_machines(void)
{
	struct bench b = bench_of();
	UNIT_EQUAL(judge(&b, 10, 1, HERE), QD_WITNESS_PEER_FRESH);
	UNIT_EQUAL(judge(&b, 11, 1, ELSEWHERE), QD_WITNESS_PEER_TWIN);
	UNIT_EQUAL(judge(&b, 9, 1, ELSEWHERE), QD_WITNESS_PEER_TWIN);
	wait_s(&b, QD_WITNESS_PEER_ALIVE_S);
	UNIT_EQUAL(judge(&b, 11, 1, ELSEWHERE), QD_WITNESS_PEER_FRESH);
}

static void told_when_quiet(void)
{
	struct bench b = bench_of();
	b.record = (struct qd_witness_record){.holder = NODE, .incarnation = 500};
	UNIT_EQUAL(latest(&b), 0); /* its latest start may not have asked yet */
	wait_s(&b, QD_WITNESS_PEER_QUIET_S);
	UNIT_EQUAL(latest(&b), 500);
	UNIT_EQUAL(judge(&b, 501, 1, HERE), QD_WITNESS_PEER_FRESH);
	wait_s(&b, QD_WITNESS_PEER_QUIET_S - 1);
	UNIT_EQUAL(latest(&b), 0);
	wait_s(&b, 1);
	UNIT_EQUAL(latest(&b), 501);
	b.record.holder = NODE + 1; /* that one's number */
	b.record.incarnation = 900;
	UNIT_EQUAL(latest(&b), 501);
}

static void restored(void)
{
	struct bench b = bench_of();
	struct qd_witness_caller c;
	bool raised;
	UNIT_EQUAL(judge(&b, 500, 1, HERE), QD_WITNESS_PEER_FRESH);
	wait_s(&b, 1);
	qd_witness_caller_init(&c, 400);
	uint64_t id = 0;
	bool answered = false;
	for (int s = 0; s < 2 * QD_WITNESS_PEER_QUIET_S && !answered; s++) {
		answered = talk(&b, &c, id == 0 ? 0 : SESSION, id + 1, &raised);
		id++;
		wait_s(&b, 1);
	}
	UNIT_OK(answered);
	UNIT_EQUAL(c.own, 400);
	UNIT_EQUAL(c.incarnation, 501);
	UNIT_EQUAL(judge(&b, 500, 1000, HERE),
		   QD_WITNESS_PEER_STALE); /* a late packet of before does nothing */
	UNIT_OK(talk(&b, &c, SESSION, id + 1, &raised));
	UNIT_OK(!raised);
}

/* Two that live would displace each other for ever. */
static void displaced_stays(void)
{
	struct bench b = bench_of();
	struct qd_witness_caller c;
	bool raised;
	qd_witness_caller_init(&c, 400);
	UNIT_OK(talk(&b, &c, SESSION, 1, &raised));
	UNIT_EQUAL(judge(&b, 500, 1, HERE), QD_WITNESS_PEER_FRESH);
	wait_s(&b, 3600);
	for (uint64_t id = 2; id < 6; id++)
		UNIT_OK(!talk(&b, &c, id == 3 ? 0 : SESSION, id, &raised) && !raised);
	UNIT_EQUAL(c.incarnation, 400);
}

/* A released witness tells 0 there; and a number that cannot be exceeded is no reason to begin at 0 again. */
static void says_nothing_of_use(void)
{
	static const uint64_t LATEST[] = {0, 399, UINT64_MAX};
	struct qd_witness_caller c;
	bool raised;
	qd_witness_caller_init(&c, 400);
	for (size_t i = 0; i < UNIT_COUNT(LATEST); i++) {
		unit_case("latest %" PRIu64, LATEST[i]);
		struct qd_witness_answer a = {
			.incarnation = 400, .verdict = QD_WITNESS_SESSION, .age_ns = LATEST[i]};
		UNIT_OK(qd_witness_caller_answered(&c, &a, &raised) && !raised);
		UNIT_EQUAL(c.incarnation, 400);
	}
	struct qd_witness_answer earlier = {.incarnation = 399, .verdict = QD_WITNESS_SESSION, .age_ns = 700};
	UNIT_OK(!qd_witness_caller_answered(&c, &earlier, &raised) && !raised);
}

static const struct unit_test TESTS[] = {
	{"a request that was taken, or is of an earlier start, is not taken again", nothing_twice},
	{"another start from elsewhere, while the first one lives, is another machine", two_machines},
	{"the latest start is told when it has been quiet", told_when_quiet},
	{"a node that was restored raises its number, and is answered", restored},
	{"who was displaced by another machine does not displace it", displaced_stays},
	{"an answer that helps nobody raises nothing", says_nothing_of_use},
};

int main(void)
{
	return unit_run("t_witness_peer", TESTS, UNIT_COUNT(TESTS));
}
