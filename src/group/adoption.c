/* SPDX-License-Identifier: Apache-2.0 */
/* What an earlier quorumd has started here, and its runner has handed on, goes on under its token if no other node can have
 * been given it since (docs/GROUPS.md, "Adoption"). Until then it has the old lease and no other. */
#include "group/groups_internal.h"

void qd_adoption_offered(struct qd_groups *g, struct qd_group_slot *s, const struct qd_event *ev)
{
	const uint64_t token = ev->u.group_is.token;
	if (ev->u.group_is.epoch == 0 || s->turn != 0 || s->ordered || !qd_group_is_active(s->is))
		return;
	/* Breaks are counted from the view that this start began with. The earlier one may have seen one before that. */
	const bool continues = ev->u.group_is.epoch == g->first_epoch || !QD_RULE(ADOPT_EPOCH);
	s->ordered = s->offered = true;
	s->mine = continues && token >= s->token;
	s->told = false;
	if (!s->mine)
		return;
	s->breaks = 0;
	s->early = s->is == QD_GROUP_IS_RECOVERING;
	s->token = token;
	g->newest = token > g->newest ? token : g->newest;
}

bool qd_adoption_is_pending(const struct qd_groups *g, const struct qd_group_slot *s)
{
	return g->right.adopting && s->mine && s->turn == 0;
}

bool qd_adoption_is_due(const struct qd_groups *g)
{
	bool any = false;
	if (!g->right.adopting || !g->right.leased)
		return false;
	/* After a late stop the node is of use again before all that was left has ended: what it starts needs its leases. */
	for (uint32_t i = 0; i < g->count && g->right.held; i++)
		if (g->slots[i].mine && g->slots[i].turn != 0)
			return true;
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_group_slot *s = &g->slots[i];
		const bool goes_on = qd_adoption_is_pending(g, s) && s->breaks == g->right.breaks;
		if (!goes_on && qd_here_is_running(g, s) && QD_RULE(ADOPT_LAST))
			return false;
		any = any || goes_on;
	}
	return any;
}
