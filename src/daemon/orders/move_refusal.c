/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/orders/move_refusal.h"

#include "group/groups_internal.h"

#include <stdarg.h>
#include <stdio.h>

struct writer {
	const struct qd_move_refusal *r;
	char *text;
	size_t cap_bytes;
};

__attribute__((format(printf, 2, 3))) static void explain(struct writer *w, const char *format, ...)
{
	const size_t at = strlen(w->text);
	va_list args;
	va_start(args, format);
	(void)vsnprintf(w->text + at, w->cap_bytes - at, format, args); /* cut with very many nodes */
	va_end(args);
}

static const char *name_of(const struct writer *w, uint32_t id)
{
	const struct qd_table_group *g = w->r->table != NULL ? qd_table_find(w->r->table, id) : NULL;
	return g != NULL ? qd_table_text(w->r->table, g->name) : "a group that was removed";
}

/* One that it must not run beside, and that keeps it from that node; 0: none does. */
static uint32_t rival_on(const struct qd_groups *g, const struct qd_group_slot *s, uint32_t node)
{
	for (uint32_t i = 0; qd_set_has(qd_constraint_taken(g, s), node) && i < g->count; i++) {
		const struct qd_group_slot *other = &g->slots[i];
		if (other->known && qd_groups_set_has(&s->apart, other->number) &&
		    (other->plan.node == node || qd_set_has(other->plan.stuck, node)))
			return other->id;
	}
	return qd_constraint_rival(g, s, node);
}

/* Why qd_place_alone() excludes the node; the text follows the node's name. `whose` names the group; NULL: "it". */
static void explain_alone(struct writer *w, const struct qd_group_slot *s, uint32_t node, const char *whose)
{
	const struct qd_groups *g = w->r->groups;
	const uint32_t rival = rival_on(g, s, node);
	if (!qd_set_has(s->owners, node) && whose != NULL)
		explain(w, "is no owner of %s", whose);
	else if (!qd_set_has(s->owners, node))
		explain(w, "is not a possible owner");
	else if (!qd_set_has(g->lease.members, node))
		explain(w, "is not up");
	else if (qd_set_has(g->lease.paused, node))
		explain(w, "is paused");
	else if (s->failovers.held)
		explain(w,
			"may not have %s beyond failover_threshold (\"quorumctl group reset %s\" "
			"clears the count)",
			whose != NULL ? whose : "it", name_of(w, s->id));
	else if (qd_set_has(s->plan.gave_up, node))
		explain(w, "gave %s up and is banned (\"quorumctl group reset %s\" ends the ban)",
			whose != NULL ? whose : "it", name_of(w, s->id));
	else if (qd_set_has(s->plan.shuts_down, node))
		explain(w, "is shutting down");
	else if (qd_set_has(s->plan.other, node))
		explain(w, "does not have the newest configuration");
	else if (qd_set_has(s->plan.maintained, node))
		explain(w, "has %s in maintenance", whose != NULL ? whose : "it");
	else if (qd_set_has(s->plan.banned, node))
		explain(w, "has no lease for it yet");
	else if (rival != 0)
		explain(w, "has %s, which must not run beside %s", name_of(w, rival),
			whose != NULL ? whose : "it");
	else
		explain(w, "lacks the disks, the link or the bus for %s", whose != NULL ? whose : "it");
}

static void explain_node(struct writer *w, const struct qd_group_slot *s, uint32_t node)
{
	const struct qd_groups *g = w->r->groups;
	explain(w, "%s ", w->r->conf->nodes[node].name);
	if (!qd_set_has(qd_place_alone(g, s), node)) {
		explain_alone(w, s, node, NULL);
		return;
	}
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *mate = &g->slots[i];
		if (mate == s || !qd_colocation_has(s, mate) || !mate->wanted ||
		    qd_set_has(qd_place_alone(g, mate), node))
			continue;
		explain_alone(w, mate, node, name_of(w, mate->id));
		explain(w, ", and that one is together with it");
		return;
	}
	explain(w, "would part it from the groups that it is together with");
}

void qd_move_refusal_text(const struct qd_move_refusal *r, char *to, size_t cap_bytes)
{
	struct writer w = {r, to, cap_bytes};
	const struct qd_groups *g = r->groups;
	const uint32_t at = qd_groups_index(g, r->group);
	to[0] = '\0';
	if (at >= g->count) {
		explain(&w, "the leader has another configuration just now: ask again");
		return;
	}
	const struct qd_group_slot *s = &g->slots[at];
	const char *name = name_of(&w, s->id);
	const uint64_t others = r->conf->members & ~(s->plan.node != 0 ? qd_set_of(s->plan.node) : 0);
	const uint64_t nodes = r->to != 0 ? qd_set_of(r->to) & others : others;
	if (!qd_set_contains(s->plan.reported, g->lease.members)) {
		explain(&w, "%s has not reported %s yet: try again",
			r->conf->nodes[qd_set_first(g->lease.members & ~s->plan.reported)].name, name);
	} else if (qd_constraint_is_left_alone(g, s)) {
		explain(&w, "%s is in maintenance on %s: \"quorumctl maintenance off %s --group %s\" first",
			name, r->conf->nodes[s->maintenance].name, r->conf->nodes[s->maintenance].name, name);
	} else if (s->plan.node == 0 && s->shown.why == QD_WHY_MOVES) {
		explain(&w, "%s is moving already, or a node is probing it: try again when it is online",
			name);
	} else if (s->plan.node == 0) {
		explain(&w, "%s runs nowhere: %s", name, qd_group_why_text((enum qd_group_why)s->shown.why));
	} else if ((s->plan.stuck & ~qd_set_of(s->plan.node)) != 0) {
		explain(&w,
			"%s stays on %s: it could start nowhere while an earlier copy cannot be stopped on "
			"%s",
			name, r->conf->nodes[s->plan.node].name,
			r->conf->nodes[qd_set_first(s->plan.stuck & ~qd_set_of(s->plan.node))].name);
	} else {
		explain(&w, "%s stays on %s: %s", name, r->conf->nodes[s->plan.node].name,
			nodes != 0			      ? ""
			: r->to != 0 && r->to != s->plan.node ? "there is no such node"
							      : "there is no other node");
		for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id)) {
			explain(&w, "%s", id != qd_set_first(nodes) ? "; " : "");
			explain_node(&w, s, id);
		}
	}
}
