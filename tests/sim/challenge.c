/* SPDX-License-Identifier: Apache-2.0 */
/* Groups that start at the challenge. G35 of docs/internals/testing.md, and what G1 and G15 allow for them. */
#include "sim/sim.h"

#include <inttypes.h>

/* In two seeds of five all groups ask for it, also those that may not have it. */
bool challenge_is_asked(const struct sim *s)
{
	return s->o.seed % 5 >= 3;
}

static bool applies(const struct sim *s, uint32_t group)
{
	return challenge_is_asked(s) && s->c.groups.suspends[group] && suspension_is_keyed(s, group);
}

bool challenge_is_past(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const uint64_t from = m->supervisor.begin_stop, to = m->supervisor.overdue_at;
	/* The slack is a third of the shortest time to stop, less the drift of the clocks. */
	return copy->is_challenged ||
	       (challenge_is_asked(s) && copy->is_armed && to != SIM_NEVER &&
		host_local(s, m) >= from + (to - from) / 100 * 32 && applies(s, group));
}

static bool suspends_something(const struct qd_lifecycle *l)
{
	for (uint32_t i = 0; i < l->count; i++)
		if (l->resources[i].busy == QD_DO_SUSPEND)
			return true;
	return l->suspended;
}

/* G35 */
void challenge_check_turn(struct sim *s, const struct qd_machine *runner)
{
	const struct qd_supervisor *supervisor = &runner->supervisor;
	if (!challenge_is_asked(s) || host_local(s, runner->host) < supervisor->lease.begin_stop.ns)
		return;
	for (uint32_t i = 0; i < supervisor->count; i++) {
		const struct qd_instance *instance = supervisor->list[i];
		if (!instance->armed || !qd_instance_has_begun(instance) ||
		    qd_instance_in_maintenance(instance) || suspends_something(&instance->lifecycle) ||
		    s->c.groups.relations.on || s->o.c.farm || !applies(s, instance->group->line))
			continue;
		for (uint32_t k = 0; k < instance->lifecycle.count; k++) {
			const struct qd_resource *r = &instance->lifecycle.resources[k];
			if (instance->lifecycle.rules[k].suspend_by != QD_SUSPEND_FENCE &&
			    r->state == QD_RESOURCE_STOPPING && r->stop_phase == QD_STOP_POLITE)
				sim_fail(s,
					 "G35: machine %u stops group %" PRIu32 " politely after its lease",
					 runner->host->index, instance->group->line);
		}
	}
}
