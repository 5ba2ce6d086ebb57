/* SPDX-License-Identifier: Apache-2.0 */
/* An address and a data disk that go from group to group; and G20 to G22 of docs/internals/testing.md. Each takes the
 * place of the first resource of the group that has it. */
#include "sim/sim.h"

#include <inttypes.h>

enum sim_thing definitions_thing(const struct sim *s, uint32_t group)
{
	return data_paths_has_disk(s, group) ? SIM_THING_DISK : SIM_THING_ADDRESS;
}

bool definitions_has(const struct sim *s, const struct sim_text *text, uint32_t group)
{
	const uint8_t *holders = text->holders[definitions_thing(s, group)];
	return (holders[0] == group + 1 || holders[1] == group + 1) && texts_has_group(s, text, group);
}

static bool has_shared(const struct sim_machine *m, uint32_t group)
{
	return processes_exist(&m->supervisor.list[group].scopes[0].services[1]);
}

bool definitions_differ(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return has_shared(m, group) && !definitions_has(s, texts_applied(s, m), group);
}

void definitions_observe(struct sim_machine *m, const struct qd_instance *instance)
{
	struct sim_copy *copy = &m->supervisor.list[instance->group->line];
	const bool has = qd_instance_resource(instance, 0)->claims[0] != 0;
	const bool gains = has && !copy->has_shared;
	if (has != copy->has_shared) /* it is another resource */
		copy->scopes[0].waits_in = 0;
	copy->has_shared = has;
	if (gains)
		copy->gained_with = instance->lifecycle.wanted ? instance->token : 0;
}

/* A record does not say that its token is older than its disk. */
void definitions_note_adopted(struct sim *s, struct sim_machine *m, uint32_t group)
{
	definitions_excuse(s, group, m->supervisor.list[group].gained_with);
	m->supervisor.list[group].gained_with = 0;
}

static bool shared_acts(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return m->powered && has_shared(m, group) && once_acts(s, m, group, 0);
}

/* G22: a runner that finds a group in maintenance has only the newest definition. */
void definitions_check_maintenance(const struct qd_machine *runner)
{
	const struct qd_table *table = runner->supervisor.newest->table;
	for (uint32_t i = 0; i < table->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(table)[i];
		if (qd_table_in_maintenance(table, group) &&
		    qd_table_resources(table)[group->first].claims[0] == 0 &&
		    shared_acts(runner->sim, runner->host, group->line) &&
		    !runner->host->supervisor.list[group->line].scopes[0].is_stuck)
			sim_fail(runner->sim,
				 "G22: machine %u forgets a resource that group %" PRIu32
				 " runs in maintenance",
				 runner->host->index, group->line);
	}
}

/* ------------------------------------------------ G20 */

static bool runs(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return shared_acts(s, m, group) && !once_is_late(s, m, group) && !check_clock_lied(s, m);
}

/* It recovers the disk, which it has taken from a node outside. */
static bool has_fenced(const struct sim *s, const struct sim_machine *m, uint32_t group,
		       const struct sim_copy *old)
{
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	return instance != NULL && instance->lifecycle.early && m->supervisor.list[group].fence > old->fence;
}

void definitions_check(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	if (!runs(s, m, group))
		return;
	const enum sim_thing thing = definitions_thing(s, group);
	for (uint32_t i = 0; i < s->o.machines; i++)
		for (uint32_t k = 0; k < s->c.groups.count && !s->failed; k++) {
			const struct sim_copy *other = &s->machines[i].supervisor.list[k];
			if (k == group || definitions_thing(s, k) != thing || !runs(s, &s->machines[i], k))
				continue;
			if (thing == SIM_THING_DISK && i != m->index &&
			    (has_fenced(s, m, group, other) ||
			     has_fenced(s, &s->machines[i], k, &m->supervisor.list[group])))
				continue;
			sim_fail(s,
				 "G20: one %s is in use by group %" PRIu32 " on machine %" PRIu32
				 " and by group %" PRIu32 " on machine %u",
				 thing == SIM_THING_DISK ? "disk" : "address", k, i, group, m->index);
		}
}

/* ------------------------------------------------ G21 */

void definitions_excuse(struct sim *s, uint32_t group, uint64_t token)
{
	uint64_t *before = &s->c.groups.disk.decided_before[group];
	*before = token > *before ? token : *before;
}

bool definitions_take_disk(struct sim *s, const struct sim_machine *m, uint32_t group, uint64_t token)
{
	struct sim_shared_disk *d = &s->c.groups.disk;
	if (definitions_thing(s, group) != SIM_THING_DISK)
		return true;
	if (token > d->token) {
		s->cover->disks_handed_on += d->token != 0 && d->group != group;
		d->token = token;
		d->group = group;
		d->epoch = m->node.cluster.lease_epoch;
	}
	if (d->group == group)
		return true;
	const bool fenced =
		m->node.cluster.lease_epoch < d->epoch || m->supervisor.holder != m->supervisor.own;
	const bool overtaken =
		token != m->supervisor.list[group].gained_with && token <= d->decided_before[group];
	if (!fenced && !overtaken && !s->c.groups.clock_stood)
		sim_fail(s,
			 "G21: group %" PRIu32 " comes with token %" PRIu64 " to a disk that has %" PRIu64
			 " of group %" PRIu32,
			 group, token, d->token, d->group);
	return false;
}
