/* SPDX-License-Identifier: Apache-2.0 */
#include "api/render/why_standby.h"

#include "api/render/why_state.h"
#include "api/render/why_store.h"

#include <stdio.h>

/* NULL: it has said nothing. */
static const struct qd_standbys *reported_by(const struct qd_control_groups *g, uint32_t node)
{
	for (uint32_t i = 0; i < g->standby_count; i++)
		if (qd_control_groups_standbys(g)[i].node == node)
			return &qd_control_groups_standbys(g)[i];
	return NULL;
}

uint64_t qd_why_standby_nodes(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			      uint32_t i)
{
	const struct qd_table_group *group = qd_control_group_definition(g, i);
	const uint32_t has = qd_control_group_node(g, i);
	const uint64_t paused = s->views.header.votes.paused;
	const uint64_t staying = s->members & ~qd_why_flagged(s, s->members, QD_NEWS_LEAVING);
	uint64_t nodes = qd_table_owners(group) & staying & ~(has != 0 ? qd_set_of(has) : 0);
	for (uint32_t id = qd_set_next(paused, 0); id != 0; id = qd_set_next(paused, id)) {
		const struct qd_standbys *all = reported_by(g, id);
		const struct qd_standby_entry *e = all != NULL ? qd_standbys_find(all, group->id) : NULL;
		if (e == NULL || e->is.could != QD_READINESS_NO)
			nodes &= ~qd_set_of(id);
	}
	return nodes;
}

/* What keeps a node from taking over from `owner`, whatever its probe has found; NULL: nothing. */
static const char *obstacle_of(const struct qd_control_snapshot *s, uint32_t node, uint32_t owner)
{
	if (qd_why_store_health(s, node) == QD_STORE_UNWRITABLE)
		return "its state store cannot be written";
	if (qd_why_flagged(s, qd_set_of(node), QD_CONTROL_NO_TIEBREAKER) == 0 ||
	    !qd_set_has(qd_why_needed_nodes(s), owner))
		return NULL;
	return qd_votes_tiebreaker(&s->views.header.votes) == QD_TIEBREAKER_DISK
		       ? "the quorum disk does not answer it"
		       : "the witness does not answer it";
}

struct qd_why_standby qd_why_standby(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
				     uint32_t i, uint32_t node)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const struct qd_table_group *group = &qd_table_groups(t)[i];
	const struct qd_standbys *all = reported_by(g, node);
	const struct qd_standby_entry *e = all != NULL ? qd_standbys_find(all, group->id) : NULL;
	struct qd_why_standby is = {.resource = "", .reason = "", .boots = ""};
	if (e == NULL)
		return is;
	const struct qd_table_resource *unit = qd_standbys_resource(t, group, e->is.boots);
	const struct qd_table_resource *culprit = qd_standbys_resource(t, group, e->is.resource);
	is.boots = unit != NULL ? qd_table_text(t, unit->agent) : "";
	/* With another configuration its yes may be about other resources. Its no stands until it has probed again. */
	if (!qd_set_has(qd_why_standby_nodes(s, g, i), node) ||
	    (all->config != t->config && e->is.could != QD_READINESS_NO))
		return is;
	const char *obstacle = obstacle_of(s, node, qd_control_group_node(g, i));
	if (obstacle != NULL && e->is.could != QD_READINESS_NO) {
		is.could = QD_READINESS_NO;
		is.reason = obstacle;
		return is;
	}
	is.could = e->is.could;
	is.resource = culprit != NULL ? qd_table_text(t, culprit->name) : "";
	if (is.could >= QD_READINESS_PERHAPS)
		is.reason = e->text != 0 ? all->texts[e->text - 1] : "\"quorumctl log\" there says why";
	return is;
}

const char *qd_why_readiness_name(enum qd_readiness could)
{
	static const char *const names[QD_READINESS_COUNT] = {"unknown", "yes", "perhaps", "no"};
	qd_assert((uint32_t)could < QD_READINESS_COUNT);
	return names[could];
}

bool qd_why_standby_matters(const struct qd_control_groups *g, uint32_t i)
{
	return qd_control_group_definition(g, i)->wanted != 0;
}

void qd_why_standby_text(const char *node, const char *group, const struct qd_why_standby *is, char *to,
			 size_t cap_bytes)
{
	const bool could_not = is->could == QD_READINESS_NO;
	(void)snprintf(to, cap_bytes, "%s %s %s take over %s%s: %s%s%s.", could_not ? "Node" : "Whether node",
		       node, could_not ? "could not" : "could", group,
		       could_not ? "" : " only a start would show", is->resource,
		       is->resource[0] != '\0' ? ": " : "", is->reason);
}

void qd_why_boots_text(const char *node, const char *group, const struct qd_why_standby *is, char *to,
		       size_t cap_bytes)
{
	(void)snprintf(
		to, cap_bytes,
		"On node %s systemd starts %s at boot, also while group %s runs elsewhere: \"systemctl "
		"disable %s\" there.",
		node, is->boots, group, is->boots);
}
