/* SPDX-License-Identifier: Apache-2.0 */
/* When a node may reset its machine for a stop that is stuck. G31 of docs/internals/testing.md. */
#include "sim/sim.h"

#include <inttypes.h>

static bool is_stuck(const struct sim_machine *m)
{
	for (uint32_t i = 0; i < m->groups.count; i++)
		if (m->groups.slots[i].is == QD_GROUP_IS_STUCK)
			return true;
	return false;
}

static void check_drained(struct sim *s, struct sim_machine *m)
{
	for (uint32_t group = 0; group < s->c.groups.count; group++) {
		const struct qd_group_slot *slot = qd_groups_find(&m->groups, s->c.groups.ids[group]);
		if (slot != NULL && slot->is != QD_GROUP_IS_STUCK && slot->shown.why != QD_WHY_USED &&
		    m->supervisor.list[group].is_whole && status_serves(s, m, group))
			sim_fail(s, "G31: node %u resets its machine, on which group %" PRIu32 " serves",
				 m->node_id, group);
	}
}

void unfit_check_reset(struct sim *s, struct sim_machine *m)
{
	struct sim_groups *c = &s->c.groups;
	if (!is_stuck(m) || !suspension_has_watchdog(s, m))
		sim_fail(s, "G31: node %u resets its machine without a stuck stop, or without a watchdog",
			 m->node_id);
	if (c->reset_t != 0 && s->t - c->reset_t < (uint64_t)s->o.times.renew.ns)
		sim_fail(s, "G31: node %u resets its machine together with another one", m->node_id);
	if (m->node.cluster.condition.store != QD_STORE_UNWRITABLE)
		check_drained(s, m);
	c->reset_t = s->t;
}
