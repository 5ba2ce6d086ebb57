/* SPDX-License-Identifier: Apache-2.0 */
/* A node's state store: one record, replaced as a whole, and the texts of configurations. A crash while it is being
 * written leaves the old or the new one. */
#include "sim/sim.h"

#include <string.h>

/* ---- the texts of configurations, by number ---- */

void store_digest_of(uint32_t number, uint8_t body[QD_DIGEST_BYTES])
{
	memset(body, 0, QD_DIGEST_BYTES);
	body[0] = (uint8_t)(number + 1);
	body[1] = 0xb0;
}

uint32_t store_text_number(const uint8_t body[QD_DIGEST_BYTES])
{
	return body[0] - 1u;
}

static bool store_has_text(const struct sim *s, const struct sim_machine *m,
			   const uint8_t body[QD_DIGEST_BYTES])
{
	const uint32_t n = store_text_number(body);
	return n < SIM_BODIES_MAX && (s->c.stores[m->index].bodies[n / 64] >> n % 64 & 1) != 0;
}

void store_add_text(struct sim *s, const struct sim_machine *m, const uint8_t body[QD_DIGEST_BYTES])
{
	const uint32_t n = store_text_number(body);
	qd_assert(n < SIM_BODIES_MAX);
	s->c.stores[m->index].bodies[n / 64] |= 1ull << n % 64;
}

void store_drop_text(struct sim *s, const struct sim_machine *m, uint32_t number)
{
	s->c.stores[m->index].bodies[number / 64] &= ~(1ull << number % 64);
}

/* ---- probes ---- */

enum {
	PROBE = 100, /* index of SIM_EV_KEPT, beside the results: a second has passed; `gen` counts them */
	PROBE_S = 5, /* as src/store/monitor.h */
	HANGS_S = 3,
};

/* Every other time that a store takes no write, it refuses at once instead of hanging. */
static bool is_read_only(const struct sim *s, const struct sim_store *st)
{
	return st->stuck_until > s->t && st->stuck_until / SIM_MS % 2 != 0;
}

bool store_hangs(const struct sim *s, const struct sim_machine *m)
{
	const struct sim_store *st = &s->c.stores[m->index];
	return st->stuck_until > s->t && !is_read_only(s, st);
}

void store_fail(struct sim *s, const struct sim_machine *m, uint64_t until_t, bool hangs)
{
	struct sim_store *st = &s->c.stores[m->index];
	st->stuck_until = until_t > st->stuck_until ? until_t : st->stuck_until;
	st->stuck_until -= is_read_only(s, st) == hangs ? SIM_MS : 0;
}

static void probe(struct sim *s, struct sim_machine *m, uint32_t count)
{
	const struct sim_store *st = &s->c.stores[m->index];
	uint64_t until;
	sim_push(s, s->t + SIM_S, SIM_EV_PERSISTED, m->index, PROBE, count + 1);
	if (!m->process || !host_runs(s, m, &until))
		return;
	struct qd_event ev = {.kind = QD_EVENT_CONDITION, .u.condition = m->node.cluster.condition};
	const bool fails = st->stuck_until > s->t;
	const bool due = count % (is_read_only(s, st) ? PROBE_S : PROBE_S + HANGS_S) == 0;
	if (fails == (ev.u.condition.store == QD_STORE_UNWRITABLE) || (fails && !due))
		return;
	ev.u.condition.store = fails ? QD_STORE_UNWRITABLE : QD_STORE_OK;
	host_step(s, m, &ev);
}

/* ---- life ---- */

void store_init(struct sim *s)
{
	memset(s->c.stores, 0, sizeof(s->c.stores));
	for (uint32_t i = 0; i < s->o.machines; i++) {
		struct sim_store *st = &s->c.stores[i];
		st->durable.header = s->c.first;
		st->durable.has_vote = true;
		st->own = true;
		store_add_text(s, &s->machines[i], s->c.first.digest);
		sim_push(s, s->t + SIM_S, SIM_EV_PERSISTED, i, PROBE, i);
	}
}

bool store_reaches(const struct sim *s, const struct sim_machine *m, uint32_t node)
{
	uint64_t until;
	if (node == 0 || node > s->o.nodes || node == m->node_id)
		return false;
	const struct sim_machine *o = &s->machines[node - 1];
	if (!o->powered || !o->process || !host_runs(s, o, &until))
		return false;
	for (uint32_t i = 0; i < s->o.c.nets; i++)
		if (s->c.net.cut_until[m->index][o->index][i] <= s->t &&
		    s->c.net.cut_until[o->index][m->index][i] <= s->t)
			return true;
	return false;
}

/* Another node's copy of the text is read over the network. */
static bool can_fetch(const struct sim *s, const struct sim_machine *m, uint32_t from,
		      const uint8_t body[QD_DIGEST_BYTES])
{
	return store_reaches(s, m, from) && store_has_text(s, &s->machines[from - 1], body);
}

static void land(struct sim *s, struct sim_machine *m)
{
	struct sim_store *st = &s->c.stores[m->index];
	st->durable = st->next;
	st->own = st->own || st->next.has_vote;
	check_cluster_stored(s, m);
}

void store_persist(struct sim *s, struct sim_machine *m, const struct qd_action *a,
		   const struct qd_state *kept)
{
	struct sim_store *st = &s->c.stores[m->index];
	if (st->writing) {
		sim_fail(s, "contract: node %u keeps something while it keeps something", m->node_id);
		return;
	}
	uint64_t in_ns = sim_between(s, 200, 6000) * 1000;
	enum qd_persist_result result = QD_PERSIST_DURABLE;
	if (!store_has_text(s, m, kept->header.digest)) {
		if (a->u.persist.from == 0) {
			sim_fail(s, "contract: node %u keeps a configuration whose text is not here",
				 m->node_id);
			return;
		}
		const bool here = can_fetch(s, m, a->u.persist.from, kept->header.digest);
		result = here ? QD_PERSIST_DURABLE : QD_PERSIST_NO_TEXT;
		in_ns += here ? 4 * s->o.c.latency_ns[0] : SIM_S;
		if (here)
			store_add_text(s, m, kept->header.digest);
	}
	if (st->slow_until > s->t)
		in_ns += sim_between(s, 100, 6000) * SIM_MS;
	uint64_t at = s->t + in_ns;
	if (is_read_only(s, st))
		result = QD_PERSIST_FAILED;
	else if (st->stuck_until > s->t)
		at = st->stuck_until + in_ns;
	if (result == QD_PERSIST_DURABLE && fault_on(s, SIM_FAULT_PERSIST_FAILS) && sim_chance(s, 8)) {
		fault_count(s, SIM_FAULT_PERSIST_FAILS, m->index, kept->promised);
		result = QD_PERSIST_FAILED;
		if (sim_chance(s, 128)) {
			st->next = *kept;
			land(s, m);
		}
	}
	st->writing = true;
	st->turn = a->u.persist.turn;
	st->life = m->life;
	st->next = *kept;
	sim_log_add(s, SIM_LOG_STORE, m->index, 0, kept->promised, kept->installed.epoch,
		    kept->header.tag.version);
	sim_push(s, at, SIM_EV_PERSISTED, m->index, (uint32_t)result, (uint32_t)a->u.persist.turn);
}

void store_over(struct sim *s, struct sim_machine *m, const struct sim_event *e)
{
	struct sim_store *st = &s->c.stores[m->index];
	uint64_t until;
	if (e->index == PROBE) {
		probe(s, m, e->gen);
		return;
	}
	if (!m->process || st->life != m->life || (uint32_t)st->turn != e->gen)
		return;
	/* The end of an earlier start's write, under the same number, brings no text. */
	if (st->writing && e->index == QD_PERSIST_DURABLE && !store_has_text(s, m, st->next.header.digest))
		return;
	if (st->writing) {
		st->writing = false;
		const bool installs = st->next.installed.epoch != st->durable.installed.epoch;
		if (e->index == QD_PERSIST_DURABLE)
			land(s, m);
		if (e->index == QD_PERSIST_DURABLE && installs && s->o.c.groups)
			adoption_trap(s, m);
		if (!m->process)
			return;
	}
	if (!host_runs(s, m, &until)) {
		sim_push(s, until, SIM_EV_PERSISTED, e->machine, e->index, e->gen);
		return;
	}
	sim_log_add(s, SIM_LOG_STORE, m->index, 1, e->index, st->turn, 0);
	if (s->o.c.groups && e->index == QD_PERSIST_DURABLE)
		texts_durable(s, m, store_text_number(st->durable.header.digest));
	struct qd_event ev = {.kind = QD_EVENT_PERSISTED,
			      .u.persisted = {.turn = st->turn, .result = (enum qd_persist_result)e->index}};
	host_step(s, m, &ev);
}

void store_process_ended(struct sim *s, struct sim_machine *m)
{
	struct sim_store *st = &s->c.stores[m->index];
	if (!st->writing)
		return;
	st->writing = false;
	if (store_has_text(s, m, st->next.header.digest) && sim_chance(s, 128))
		land(s, m);
}

/* Both are noticed: the store is not provably its own (membership.md section 1). */
void store_lose(struct sim *s, struct sim_machine *m, bool wiped)
{
	struct sim_store *st = &s->c.stores[m->index];
	qd_assert(!m->process);
	if (wiped || !st->has_old) {
		memset(st->bodies, 0, sizeof(st->bodies));
		st->durable = (struct qd_state){.promised = 0};
		st->durable.header = s->c.first;
		st->durable.header.tag.epoch = 0;
		store_add_text(s, m, s->c.first.digest);
	} else {
		st->durable = st->old;
		store_add_text(s, m, st->old.header.digest); /* copied with it */
	}
	st->durable.has_vote = false;
	st->own = false;
	st->generation++;
	check_cluster_lost(s, m);
	/* Its next incarnation comes from a clock. One that is wrong now, or was before, does not bring it above what it was. */
	if (fault_on(s, SIM_FAULT_STORE_BELOW) && sim_chance(s, 128)) {
		fault_count(s, SIM_FAULT_STORE_BELOW, m->index, m->stored_incarnation);
		m->stored_incarnation = sim_below(s, m->stored_incarnation + 1);
	} else {
		m->stored_incarnation += 100;
	}
	sim_log_add(s, SIM_LOG_STORE, m->index, wiped ? 2 : 3, 0, 0, 0);
}

void store_backup(struct sim *s)
{
	for (uint32_t i = 0; i < s->o.machines && !s->c.facts.restored; i++) {
		struct sim_store *st = &s->c.stores[i];
		if (!sim_chance(s, 32))
			continue;
		st->old = st->durable;
		st->has_old = true;
	}
}
