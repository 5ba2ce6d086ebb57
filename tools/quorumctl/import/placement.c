/* SPDX-License-Identifier: Apache-2.0 */
/* Turns scores and directed colocations into owners, preferred owners, failback, priorities and pings. */
#include "group/groups_internal.h"
#include "tools/quorumctl/import/cib.h"

#include <string.h>

enum { PRIORITY_MAX = 9999 - QD_GROUPS_MAX }; /* leaves room for a chain of `apart` */

static void set_owners(struct qd_cib *c, struct qd_cib_group *g, bool symmetric)
{
	for (uint32_t id = 1; id <= c->node_count; id++) {
		struct qd_xml *node = c->nodes[id].xml;
		const int32_t score = qd_cib_score_add(g->scores[id],
						       qd_cib_score(c, node, qd_xml_get(node, "score", "0")));
		g->scores[id] = score;
		if (score >= 0 && (symmetric || qd_set_has(g->located, id)))
			g->owners |= qd_set_of(id);
		else if (score < 0 && score > -QD_CIB_INFINITY)
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
				      "a finite negative score excludes %s, whatever other scores would add",
				      c->nodes[id].name);
	}
	const int32_t priority = g->priority + QD_PRIORITY_MEDIUM;
	g->priority = priority < 1 ? 1 : priority > PRIORITY_MAX ? PRIORITY_MAX : priority;
	if (g->priority != priority)
		qd_cib_report(c, QD_CIB_DIFFERS, g->xml, "its priority is limited to %d", g->priority);
}

/* One step along each relation of group `i`. `units`: by group, the lowest one that it is together with. */
static void propagate(struct qd_cib *c, uint32_t i, uint32_t *units)
{
	struct qd_cib_group *g = &c->groups[i];
	for (uint32_t k = 0; k < c->group_count; k++) {
		struct qd_cib_group *primary = &c->groups[k];
		if (!qd_groups_set_has(&g->with, k))
			continue;
		g->owners &= primary->owners;
		if (primary->stopped && !g->stopped) {
			g->stopped = true;
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml, "it is written as stopped, because %s is",
				      primary->name);
		}
		if (!primary->farm)
			units[i] = units[k] = units[i] < units[k] ? units[i] : units[k];
	}
}

/* Of two groups that are kept apart, the one that the constraint depends on gets the last node. */
static void raise_primaries(struct qd_cib *c, uint32_t i)
{
	const struct qd_groups_set *apart = &c->groups[i].apart;
	const struct qd_cib_group *home = &c->groups[c->groups[i].home];
	for (uint32_t k = qd_groups_set_next(apart, 0); k < QD_GROUPS_MAX;
	     k = qd_groups_set_next(apart, k + 1)) {
		struct qd_cib_group *primary = &c->groups[c->groups[k].home];
		if (!qd_groups_set_has(&c->groups[k].apart, i) && primary->priority <= home->priority)
			primary->priority = home->priority + 1;
	}
}

/* Of the group as it is written, with those that have joined it. */
static bool is_partly_stopped(const struct qd_cib *c, uint32_t home)
{
	bool stops = false, runs = false;
	for (const struct qd_cib_resource *r = c->resources; r < c->resources + c->resource_count; r++) {
		const struct qd_cib_group *part = &c->groups[r->group];
		stops = stops || (part->home == home && (part->stopped || r->stopped));
		runs = runs || (part->home == home && !part->stopped);
	}
	return stops && runs;
}

/* `g` starts after `other`, over any number of groups. */
static bool is_ordered(const struct qd_cib *c, const struct qd_cib_group *g, const struct qd_cib_group *other)
{
	struct qd_groups_set before = g->after;
	for (bool grew = true; grew;) {
		const struct qd_groups_set known = before;
		for (uint32_t i = qd_groups_set_next(&known, 0); i < QD_GROUPS_MAX;
		     i = qd_groups_set_next(&known, i + 1))
			for (uint32_t k = qd_groups_set_next(&c->groups[i].after, 0); k < QD_GROUPS_MAX;
			     k = qd_groups_set_next(&c->groups[i].after, k + 1))
				qd_groups_set_add(&before, k);
		grew = memcmp(&before, &known, sizeof(before)) != 0;
	}
	return qd_groups_set_has(&before, (uint32_t)(other - c->groups));
}

static void settle_relations(struct qd_cib *c, struct qd_cib_group *g)
{
	struct qd_groups_set together = {{0}};
	const bool interleaved =
		g->farm && qd_cib_boolean(c, g->xml, qd_cib_meta(c, g->xml, "interleave", ""));
	for (uint32_t k = 0; k < c->group_count; k++) {
		const struct qd_cib_group *other = &c->groups[k];
		const bool with = qd_groups_set_has(&g->with, k), after = qd_groups_set_has(&g->after, k);
		if (other->home == g->home && !with)
			continue;
		if (with && !after && !(other->home == g->home && is_ordered(c, g, other)))
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
				      other->farm ? "its colocation with %s also orders it after that farm"
						  : "it is colocated with %s, but not ordered after it, and "
						    "so also runs without it",
				      other->name);
		if (after && other->farm && !with && !interleaved)
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
				      "its order after %s needs the instance on its own node", other->name);
		if (after && with && !other->farm && other->home != g->home)
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
				      "it cannot become part of %s, and keeps running if only a resource of "
				      "that is stopped",
				      other->name);
		if (after && other->home != g->home && is_partly_stopped(c, other->home))
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml, "it runs although %s is partly stopped",
				      c->groups[other->home].name);
		if (with)
			qd_groups_set_add(other->farm ? &g->after : &together, k);
	}
	g->with = together;
}

static void set_failback(struct qd_cib *c, struct qd_cib_group *g, const int32_t *scores, int32_t stickiness)
{
	bool stays = false;
	for (const uint8_t *to = g->preferred; *to != 0; to++) {
		for (uint32_t from = qd_set_next(g->owners, 0); from != 0;
		     from = qd_set_next(g->owners, from)) {
			const bool moves = scores[*to] > qd_cib_score_add(scores[from], stickiness);
			g->failback = g->failback || moves;
			stays = stays || (!moves && from != *to && scores[*to] >= scores[from]);
		}
	}
	if (g->failback && stays)
		qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
			      "it fails back to every earlier preferred owner, also where its scores would "
			      "keep it in place");
}

/* Groups that are together share their scores and their stickiness. */
static void set_preferred(struct qd_cib *c, uint32_t i, const uint32_t *units)
{
	struct qd_cib_group *g = &c->groups[i];
	int32_t scores[QD_NODES_MAX + 1] = {0}, stickiness = 0;
	for (uint32_t k = 0; k < c->group_count; k++) {
		const struct qd_cib_group *mate = &c->groups[k];
		if (units[k] != units[i] || (mate->stopped && k != i))
			continue;
		stickiness = qd_cib_score_add(stickiness, mate->stickiness);
		for (uint32_t id = qd_set_next(mate->owners, 0); id != 0; id = qd_set_next(mate->owners, id))
			scores[id] = qd_cib_score_add(scores[id], mate->scores[id]);
	}
	uint64_t left = g->owners;
	for (uint32_t n = 0; n < QD_OWNERS_MAX; n++) {
		uint32_t best = qd_set_first(left), worst = best;
		for (uint32_t id = best; id != 0; id = qd_set_next(left, id)) {
			best = scores[id] > scores[best] ? id : best;
			worst = scores[id] < scores[worst] ? id : worst;
		}
		if (best == worst)
			break;
		g->preferred[n] = (uint8_t)best;
		left &= ~qd_set_of(best);
	}
	set_failback(c, g, scores, stickiness);
}

static uint32_t most_of(const struct qd_cib *c, const uint8_t *by_node)
{
	uint32_t most = 0;
	for (uint32_t id = 1; id <= c->node_count; id++)
		most = by_node[id] > most ? by_node[id] : most;
	return most;
}

/* One silent host of check_ping fails the group on every node, so a preference adds none to those of a ban. */
static void set_pings(struct qd_cib *c, struct qd_cib_group *g)
{
	const bool bans = most_of(c, g->pings_required) > 0;
	const uint8_t *needs = bans ? g->pings_required : g->pings_preferred;
	const uint64_t owners = c->groups[g->home].owners;
	g->pings = most_of(c, needs);
	if (!bans)
		qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
			      "its preference becomes a check: the group stops while no node is answered by "
			      "%u of the "
			      "hosts, and prefers no node for further answers",
			      g->pings);
	else if (most_of(c, g->pings_preferred) > 0)
		qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
			      "its preference for nodes with more pings answered is left out: check_ping has "
			      "only the hosts that its ban needs");
	for (uint32_t id = qd_set_next(owners, 0); id != 0; id = qd_set_next(owners, id))
		if (needs[id] < g->pings)
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
				      "check_ping is the same on every node: on %s it needs %u of the hosts, "
				      "where the rules need %d",
				      c->nodes[id].name, g->pings, needs[id]);
}

void qd_cib_place(struct qd_cib *c)
{
	uint32_t units[QD_GROUPS_MAX] = {0};
	const bool symmetric =
		qd_cib_boolean(c, c->properties, qd_cib_property(c, "symmetric-cluster", "true"));
	const bool all_stopped =
		qd_cib_boolean(c, c->properties, qd_cib_property(c, "stop-all-resources", ""));
	for (uint32_t i = 0; i < c->group_count; i++) {
		units[i] = i;
		c->groups[i].stopped = c->groups[i].stopped || all_stopped;
		set_owners(c, &c->groups[i], symmetric);
	}
	for (uint32_t step = 0; step < c->group_count; step++)
		for (uint32_t i = 0; i < c->group_count; i++)
			propagate(c, i, units);
	qd_cib_join(c, units);
	for (uint32_t step = 0; step < c->group_count; step++)
		for (uint32_t i = 0; i < c->group_count; i++)
			raise_primaries(c, i);
	for (uint32_t i = 0; i < c->group_count; i++) {
		struct qd_cib_group *g = &c->groups[i];
		settle_relations(c, g);
		if (g->ping != NULL)
			set_pings(c, g);
		else if (g->tests_ping)
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
				      "it gets no check_ping: its rules test a ping, but give the same score "
				      "however many hosts answer");
		if (g->owners == 0) {
			g->stopped = true;
			qd_cib_report(
				c, QD_CIB_DIFFERS, g->xml,
				"no node may run it: it is written as stopped, with all nodes as owners");
		}
		if (!g->farm)
			set_preferred(c, i, units);
		else if (qd_cib_score(c, g->xml, qd_cib_meta(c, g->xml, "clone-max", "INFINITY")) <
			 (int32_t)qd_set_count(g->owners))
			qd_cib_report(
				c, QD_CIB_REFUSED, g->xml,
				"clone-max: a farm runs on all its owners; ban it from the other nodes");
	}
}
