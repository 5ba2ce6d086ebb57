/* SPDX-License-Identifier: Apache-2.0 */
/* An address and a data disk that go from group to group, as the runner follows that; and G20 to G22 of
 * docs/internals/testing.md. Each is the first resource of the group that has it. A group that gains one starts it in
 * place; one that loses it is stopped, by the definition that it was started with. */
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

bool definitions_differ(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return m->supervisor.list[group].shared && !definitions_has(s, texts_applied(s, m), group);
}

/* ------------------------------------------------ the runner */

/* As qd_instance_stop_changed() and qd_instance_renew(): its own disk is stopped for that one. False: not yet. */
static bool exchange_disk(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_instance *w = &m->supervisor.list[group];
	struct qd_lifecycle *l = &w->lifecycle;
	const struct qd_mono now = {host_local(s, m)};
	if (!l->wanted || l->given_up || qd_lifecycle_in_maintenance(l) || qd_lifecycle_is_probing(l))
		return false;
	if (l->held == 0) {
		qd_lifecycle_hold(l, 1, now);
		supervisor_take_asks(s, m, group);
	}
	if (l->suspended || !qd_lifecycle_has_room(l) || w->parts[0].busy != QD_DO_NONE)
		return false;
	const struct qd_lifecycle old = *l;
	uint32_t from[SIM_PARTS_MAX] = {QD_RESOURCES_MAX};
	for (uint32_t i = 1; i < old.count; i++)
		from[i] = i;
	w->parts[0].again_at = 0;
	w->token_is_old = true;
	qd_lifecycle_renew(l, &old, s->room.rules[group], from, old.count, now);
	qd_lifecycle_gain_disk(l);
	return true;
}

void definitions_follow(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_instance *w = &m->supervisor.list[group];
	const struct sim_text *text = texts_applied(s, m);
	const bool has = definitions_has(s, text, group);
	if (m->supervisor.alone || m->supervisor.replaced_t != 0)
		return;
	if (w->lifecycle.held != 0 && (!has || !w->lifecycle.wanted || w->lifecycle.given_up)) {
		qd_lifecycle_hold(&w->lifecycle, 0, (struct qd_mono){host_local(s, m)});
		supervisor_take_asks(s, m, group);
	}
	if (has == w->shared && w->definition == texts_applied_digest(m))
		return;
	const enum qd_group_is is = qd_lifecycle_group_state(&w->lifecycle);
	const bool down = is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED;
	const bool gains = has && !w->shared;
	if (!down && ((w->shared && !has) || !texts_has_group(s, text, group)))
		return;
	if (!down && gains && definitions_thing(s, group) == SIM_THING_DISK && !exchange_disk(s, m, group))
		return;
	w->definition = texts_applied_digest(m);
	/* Only what is to run starts it. */
	const bool starts = w->lifecycle.wanted && !qd_lifecycle_in_maintenance(&w->lifecycle) &&
			    !w->lifecycle.suspended && !w->lifecycle.given_up;
	w->shared = has && (w->shared || starts || down);
	supervisor_take_asks(s, m, group);
	if (gains)
		definitions_check(s, m, group);
}

/* As obey() of src/runner/groups/instance.c: a start waits for the newest definition. */
void definitions_resume_starts(struct sim *s, struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count && m->supervisor.replaced_t == 0; i++)
		if (m->supervisor.list[i].waiting.kind != QD_ACTION_NONE && !definitions_differ(s, m, i))
			adoption_deliver(s, m, &m->supervisor.list[i].waiting);
}

/* G22: a runner that finds a group in maintenance has only the newest definition. */
void definitions_begin(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_instance *w = &m->supervisor.list[group];
	const bool kept = supervisor_in_maintenance(s, m, group);
	if (kept && definitions_differ(s, m, group) && suspension_acts(s, m, group, 0) && !w->parts[0].stuck)
		sim_fail(s, "G22: machine %u forgets a resource that group %" PRIu32 " runs in maintenance",
			 m->index, group);
	w->definition = texts_applied_digest(m);
	w->token_is_old = false;
}

/* ------------------------------------------------ G20 */

static bool runs(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return m->supervisor.list[group].shared && m->powered && suspension_acts(s, m, group, 0) &&
	       !suspension_excuses(s, m, group) && !check_clock_lied(s, m);
}

/* It recovers the disk, which it has taken from a node outside. */
static bool has_fenced(const struct sim_instance *w, const struct sim_instance *old)
{
	return w->lifecycle.early && w->fence > old->fence;
}

void definitions_check(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	if (!runs(s, m, group))
		return;
	const enum sim_thing thing = definitions_thing(s, group);
	const struct sim_instance *w = &m->supervisor.list[group];
	for (uint32_t i = 0; i < s->o.machines; i++)
		for (uint32_t k = 0; k < s->c.groups.count && !s->failed; k++) {
			const struct sim_instance *other = &s->machines[i].supervisor.list[k];
			if (k == group || definitions_thing(s, k) != thing || !runs(s, &s->machines[i], k))
				continue;
			if (thing == SIM_THING_DISK && i != m->index &&
			    (has_fenced(w, other) || has_fenced(other, w)))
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

bool definitions_take_disk(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	struct sim_shared_disk *d = &s->c.groups.disk;
	const struct sim_instance *w = &m->supervisor.list[group];
	if (!w->shared || definitions_thing(s, group) != SIM_THING_DISK)
		return true;
	if (w->token > d->token) {
		s->cover->disks_handed_on += d->token != 0 && d->group != group;
		d->token = w->token;
		d->group = group;
		d->epoch = m->node.cluster.lease_epoch;
	}
	if (d->group == group)
		return true;
	const bool fenced = m->node.cluster.lease_epoch < d->epoch || !m->process || m->supervisor.alone;
	const bool overtaken = !w->token_is_old && w->token <= d->decided_before[group];
	if (!fenced && !overtaken && !s->c.groups.clock_stood)
		sim_fail(s,
			 "G21: group %" PRIu32 " comes with token %" PRIu64 " to a disk that has %" PRIu64
			 " of group %" PRIu32,
			 group, w->token, d->token, d->group);
	return false;
}
