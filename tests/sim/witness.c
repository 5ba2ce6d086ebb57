/* SPDX-License-Identifier: Apache-2.0 */
/* The witness on a third host: the real core of quorum-witnessd (witness/core.c) behind a network and before a disk of
 * its own. That a request of another session is refused, and none is taken twice, is the daemon's part, and done here. */
#include "sim/sim.h"

#include <string.h>

static uint64_t local(const struct sim *s, const struct sim_witness *w)
{
	const int64_t dt = (int64_t)(s->t - w->clock_t);
	return w->clock_base + (uint64_t)(dt + dt * w->ppm / 1000000);
}

static uint64_t way_ns(struct sim *s)
{
	const uint64_t mean = s->o.c.latency_ns[0];
	return mean / 2 + sim_below(s, mean + 1);
}

/* When it comes; SIM_NEVER: it does not. */
static uint64_t fate(struct sim *s, uint64_t cut_until, uint32_t machine)
{
	uint64_t at = s->t + way_ns(s);
	if (cut_until > at)
		return SIM_NEVER;
	if (s->healed || sim_below(s, 65536) >= s->o.c.packet_rate * 2u)
		return at;
	if (sim_chance(s, 128) && fault_on(s, SIM_FAULT_WITNESS_LOSS)) {
		fault_count(s, SIM_FAULT_WITNESS_LOSS, machine, 0);
		return SIM_NEVER;
	}
	if (fault_on(s, SIM_FAULT_WITNESS_LATE)) {
		fault_count(s, SIM_FAULT_WITNESS_LATE, machine, 0);
		at += sim_between(s, 100, 15000) * SIM_MS;
	}
	return at;
}

static struct sim_ask *take(struct sim *s)
{
	for (uint32_t i = 0; i < SIM_ASKS_MAX; i++)
		if (!s->c.ways.asks[i].used)
			return &s->c.ways.asks[i];
	return NULL; /* lost */
}

static uint32_t index_of(const struct sim *s, const struct sim_ask *a)
{
	return (uint32_t)(a - s->c.ways.asks);
}

static struct sim_witness *witness_of(struct sim *s, const struct sim_ask *a)
{
	return a->elsewhere ? &s->c.other_witness : &s->c.witness;
}

/* ---- requests ---- */

/* A process begins as what its store says. */
static struct qd_witness_caller *caller_of(struct sim *s, const struct sim_machine *m)
{
	struct sim_witness_ways *ways = &s->c.ways;
	if (ways->caller_life[m->index] != m->life)
		qd_witness_caller_init(&ways->callers[m->index], m->config.incarnation);
	ways->caller_life[m->index] = m->life;
	return &ways->callers[m->index];
}

void witness_ask(struct sim *s, struct sim_machine *m, const struct qd_witness_request *request)
{
	const struct sim_witness_ways *ways = &s->c.ways;
	struct sim_ask *a = take(s);
	if (request->node != m->node_id || request->incarnation != m->config.incarnation ||
	    request->ask >= QD_WITNESS_ASK_COUNT)
		sim_fail(s, "contract: node %u asks the witness as node %u", m->node_id, request->node);
	if (s->o.c.share) {
		share_ask(s, m, request);
		return;
	}
	if (a == NULL || !s->o.c.has_witness)
		return;
	struct qd_witness_request asked = *request;
	qd_witness_caller_ask(caller_of(s, m), &asked);
	const uint64_t at = fate(s, ways->request_cut_until[m->index], m->index);
	if (at == SIM_NEVER)
		return;
	a->used = true;
	a->elsewhere = ways->astray == m->index && ways->astray_until > s->t;
	a->life = m->life;
	a->request = asked;
	sim_push(s, at, SIM_EV_ASK, m->index, index_of(s, a), 0);
}

/* The answer leaves; `a` carries it. */
static void send(struct sim *s, struct sim_ask *a)
{
	struct sim_witness *w = witness_of(s, a);
	const uint32_t machine = a->request.node - 1;
	const uint64_t at = fate(s, s->c.ways.answer_cut_until[machine], machine);
	a->answer.session = w->session;
	s->cover->verdicts[a->answer.verdict]++;
	sim_log_add(s, SIM_LOG_WITNESS, machine, (uint32_t)a->request.ask + (a->elsewhere ? 50 : 0),
		    (uint64_t)a->answer.verdict, a->answer.epoch, a->answer.tag.version);
	if (a->answer.verdict == QD_WITNESS_OK)
		check_cluster_granted(s, w, &a->request, &a->answer);
	if (at == SIM_NEVER)
		a->used = false;
	else
		sim_push(s, at, SIM_EV_ANSWER_ASK, machine, index_of(s, a), 0);
}

void witness_take(struct sim *s, const struct sim_event *e)
{
	struct sim_ask *a = &s->c.ways.asks[e->index];
	struct sim_witness *w = witness_of(s, a);
	qd_assert(a->used);
	if (w->up && w->halted_until > s->t) {
		sim_push(s, w->halted_until, SIM_EV_ASK, e->machine, e->index, 0);
		return;
	}
	if (!w->up) {
		a->used = false;
		return;
	}
	struct qd_witness_peer *peer = &w->peers[a->request.node - 1];
	const struct qd_mono now = {local(s, w)};
	if (a->request.session != w->session) {
		a->answer = (struct qd_witness_answer){
			.id = a->request.id,
			.incarnation = a->request.incarnation,
			.verdict = QD_WITNESS_SESSION,
			.age_ns = qd_witness_peer_latest(peer, &w->tenant.record, a->request.node,
							 w->tenant.started, now)};
		send(s, a);
		return;
	}
	if (qd_witness_peer_classify(peer, &a->request, a->request.node, now) != QD_WITNESS_PEER_FRESH) {
		a->used = false;
		return;
	}
	const uint32_t what = qd_tenant_step(&w->tenant, &a->request, now, &a->answer);
	if ((what & QD_TENANT_WRITE) != 0) {
		w->asked = a->request;
		w->writing = w->tenant.next;
		w->write_open = true;
		const uint64_t in_ns = sim_between(s, 300, 8000) * 1000;
		sim_push(s, s->t + in_ns, SIM_EV_WITNESS_WRITTEN, 0, a->elsewhere, w->life);
	}
	if ((what & QD_TENANT_ANSWER) != 0)
		send(s, a);
	else
		a->used = false;
}

void witness_written(struct sim *s, const struct sim_event *e)
{
	const bool elsewhere = e->index != 0;
	struct sim_witness *w = elsewhere ? &s->c.other_witness : &s->c.witness;
	if (!w->up || w->life != e->gen)
		return;
	if (w->write_open)
		w->durable = w->writing;
	w->write_open = false;
	if (w->halted_until > s->t) {
		sim_push(s, w->halted_until, SIM_EV_WITNESS_WRITTEN, 0, e->index, w->life);
		return;
	}
	struct sim_ask *a = take(s);
	struct qd_witness_answer answer;
	const struct qd_mono now = {local(s, w)};
	if (!qd_tenant_written(&w->tenant, true, now, &answer) || a == NULL)
		return;
	a->used = true;
	a->elsewhere = elsewhere;
	a->life = s->machines[w->asked.node - 1].life;
	a->request = w->asked;
	a->answer = answer;
	send(s, a);
}

void witness_answer(struct sim *s, struct sim_machine *m, const struct sim_event *e)
{
	struct sim_ask *a = &s->c.ways.asks[e->index];
	uint64_t until;
	qd_assert(a->used);
	if (!m->process || a->life != m->life) {
		a->used = false;
		return;
	}
	if (!host_runs(s, m, &until)) {
		sim_push(s, until, SIM_EV_ANSWER_ASK, e->machine, e->index, 0);
		return;
	}
	a->used = false;
	struct qd_event ev = {.kind = QD_EVENT_WITNESS, .u.witness = a->answer};
	struct qd_witness_caller *caller = caller_of(s, m);
	bool raised;
	if (!qd_witness_caller_answered(caller, &ev.u.witness, &raised))
		return;
	if (raised && caller->incarnation > m->stored_incarnation)
		m->stored_incarnation = caller->incarnation;
	host_step(s, m, &ev);
}

/* ---- life ---- */

static void start(struct sim *s, struct sim_witness *w)
{
	w->up = true;
	w->life++;
	w->halted_until = 0;
	w->session = qd_rand_u64(&s->rand) | 1;
	w->clock_base = SIM_S + sim_below(s, 1000000 * SIM_S);
	w->clock_t = s->t;
	w->write_open = false;
	memset(w->peers, 0, sizeof(w->peers));
	qd_tenant_init(&w->tenant, &w->durable, (struct qd_mono){local(s, w)});
	sim_log_add(s, SIM_LOG_WITNESS, 0xff, w == &s->c.witness ? 100 : 104, w->durable.epoch,
		    w->durable.confirmed, 0);
}

void witness_start(struct sim *s)
{
	if (!s->c.witness.up)
		start(s, &s->c.witness);
}

void witness_init(struct sim *s)
{
	memset(&s->c.witness, 0, sizeof(s->c.witness));
	memset(&s->c.other_witness, 0, sizeof(s->c.other_witness));
	memset(&s->c.ways, 0, sizeof(s->c.ways));
	struct sim_witness *w = &s->c.witness;
	w->ppm = sim_faults_has(&s->o.faults, SIM_FAULT_DRIFT) ? (int32_t)sim_below(s, 1999) - 999 : 0;
	w->durable.confirmed = true;
	if (s->o.c.has_witness)
		witness_start(s);
	if (s->o.c.share)
		share_init(s);
}

void witness_crash(struct sim *s, uint64_t back_in_ns)
{
	struct sim_witness *w = &s->c.witness;
	if (!w->up)
		return;
	if (w->write_open && sim_chance(s, 128)) {
		w->durable = w->writing;
		if (w->durable.holder == 0)
			w->granted_node = 0; /* it was given up, and nobody is told */
	}
	w->write_open = false;
	w->up = false;
	w->life++;
	sim_log_add(s, SIM_LOG_WITNESS, 0xff, 101, 0, 0, 0);
	sim_push(s, s->t + back_in_ns, SIM_EV_WITNESS_UP, 0, 0, w->life);
}

/* Both are noticed (membership.md section 6). */
void witness_lose(struct sim *s, bool wiped)
{
	struct sim_witness *w = &s->c.witness;
	qd_assert(!w->up);
	w->durable = wiped ? (struct qd_witness_record){.confirmed = false} : w->old;
	w->durable.confirmed = false;
	if (s->o.c.share)
		share_lose(s, wiped);
	sim_log_add(s, SIM_LOG_WITNESS, 0xff, wiped ? 102 : 103, 0, 0, 0);
}

/* A new one that nobody has confirmed, or one that granted earlier views of this cluster. */
static void make_other(struct sim *s)
{
	struct sim_witness *w = &s->c.other_witness;
	const uint32_t life = w->life;
	*w = (struct sim_witness){.life = life};
	if (sim_chance(s, 128))
		w->durable = s->c.witness.old;
	start(s, w);
}

/* Two witnesses in one list of addresses: for a while this machine reaches the other one. As with disks, only one that does
 * not have the newest view of which the node knows that the right one has it. */
void witness_mislead(struct sim *s, const struct sim_machine *m)
{
	struct sim_witness *w = &s->c.other_witness;
	if (s->c.ways.astray_until > s->t)
		return;			  /* one mistake after the other */
	if (!w->up || sim_chance(s, 128)) /* else with what was left there last time */
		make_other(s);
	if (s->c.stores[m->index].durable.voter_epoch <= w->durable.tag.epoch)
		return;
	fault_count(s, SIM_FAULT_WITNESS_OTHER, m->index, w->durable.tag.epoch);
	s->c.ways.astray = m->index;
	s->c.ways.astray_until = fault_end(s, fault_duration(s));
}

void witness_heal(struct sim *s)
{
	struct sim_witness *w = &s->c.witness;
	struct sim_witness_ways *ways = &s->c.ways;
	memset(ways->request_cut_until, 0, sizeof(ways->request_cut_until));
	memset(ways->answer_cut_until, 0, sizeof(ways->answer_cut_until));
	ways->astray_until = 0;
	if (w->halted_until > s->t)
		w->halted_until = s->t;
	share_heal(s);
	if (!w->up && s->o.c.has_witness)
		sim_push(s, s->t + sim_below(s, SIM_S), SIM_EV_WITNESS_UP, 0, 0, w->life);
}
