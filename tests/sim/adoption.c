/* SPDX-License-Identifier: Apache-2.0 */
/* Groups that outlive their quorum-runner or their quorumd, as src/runner/adoption.h has it. */
#include "sim/sim.h"

#include "group/lifecycle_state.h"
#include "group/liveness.h"

#include <inttypes.h>

/* Another process goes on with it. Nobody learns how the agents end that were at work. */
static void restore(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_instance *work = &m->supervisor.list[group];
	struct qd_lifecycle_state state;
	qd_lifecycle_save(&work->lifecycle, &state);
	for (uint32_t k = 0; k < s->c.groups.parts[group]; k++)
		work->parts[k] = (struct sim_part){.runs = work->parts[k].runs,
						   .suspended = work->parts[k].suspended,
						   .stuck = work->parts[k].stuck};
	m->supervisor.blame.stall = (struct qd_stall){0};
	m->supervisor.blame.changes++;
	work->told = QD_GROUP_IS_COUNT;
	work->harmless_by = 0;
	if (work->token_is_old)
		definitions_excuse(s, group, work->token);
	work->token_is_old = false;
	qd_lifecycle_restore(&work->lifecycle, s->room.rules[group], s->c.groups.parts[group], &state,
			     constraints_ties(s, group), (struct qd_mono){host_local(s, m)});
	supervisor_settle(s, m, group);
}

/* ------------------------------------------------ the runner dies or hangs */

/* What it has started runs on until the machine is reset: by quorumd or the watchdog, else by a person. */
static void lose_spare_too(struct sim *s, struct sim_machine *m)
{
	const bool resets = suspension_has_watchdog(s, m);
	m->supervisor.gone = true;
	m->supervisor.replaced_t =
		resets ? s->t + sim_between(s, 1, 6000) * SIM_MS : fault_end(s, fault_duration(s));
	supervisor_replan(s, m);
	runner_report(s, m, QD_REPORT_RUNNER_LOST, 0);
}

void adoption_runner_lost(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *w = &m->supervisor;
	if (!m->powered || !w->on || w->replaced_t != 0)
		return;
	if (m->process && sim_chance(s, 32)) {
		lose_spare_too(s, m);
		return;
	}
	const struct qd_span limit = qd_liveness_limit(m->config.times.renew);
	struct qd_liveness liveness = {0};
	w->replaced_t = s->t + sim_between(s, 2, 40) * SIM_MS;
	for (bool hangs = sim_chance(s, 128); hangs; hangs = !qd_liveness_waited(&liveness, false))
		w->replaced_t += (uint64_t)limit.ns / QD_LIVENESS_WAITS;
	supervisor_replan(s, m);
}

void adoption_queue(struct sim *s, struct sim_machine *m, const struct qd_action *a)
{
	if (a->kind == QD_ACTION_LEASE) {
		m->supervisor.queued_lease = *a;
		return;
	}
	const uint32_t group = supervisor_group_of(s, a->u.run.group);
	m->supervisor.list[group].queued = *a;
	moves_note_queued(s, m, group, a);
}

void adoption_deliver(struct sim *s, struct sim_machine *m, struct qd_action *queued)
{
	const struct qd_action a = *queued;
	queued->kind = QD_ACTION_NONE;
	if (a.kind != QD_ACTION_NONE)
		supervisor_order(s, m, &a);
}

void adoption_replace(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *w = &m->supervisor;
	w->replaced_t = 0;
	w->over = w->hurried = false;
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (!qd_lifecycle_in_maintenance(&w->list[i].lifecycle) &&
		    !qd_lifecycle_is_probing(&w->list[i].lifecycle))
			restore(s, m, i);
	adoption_deliver(s, m, &w->queued_lease);
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		adoption_deliver(s, m, &w->list[i].queued);
}

/* ------------------------------------------------ quorumd is gone */

void adoption_note_epoch(struct sim_supervisor *w, struct sim_instance *work)
{
	if (!work->lifecycle.suspended)
		work->epoch = w->epoch;
}

/* Not what has just come out of maintenance, and has no token yet. */
static bool has_token(const struct sim_instance *work)
{
	return work->lifecycle.wanted && !work->lifecycle.given_up &&
	       !qd_lifecycle_in_maintenance(&work->lifecycle) && (work->armed || work->lifecycle.suspended);
}

bool adoption_is_awaited(const struct sim *s, const struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (has_token(&m->supervisor.list[i]) ||
		    qd_lifecycle_group_state(&m->supervisor.list[i].lifecycle) == QD_GROUP_IS_STOPPING)
			return true;
	return false;
}

static bool is_down(const struct sim_instance *work)
{
	const enum qd_group_is is = qd_lifecycle_group_state(&work->lifecycle);
	return is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED;
}

static bool is_requested(const struct sim *s, struct sim_machine *m, uint32_t group)
{
	const struct sim_instance *work = &m->supervisor.list[group];
	const struct qd_group_slot *slot = qd_groups_find(&m->groups, s->c.groups.ids[group]);
	return slot != NULL && slot->known && !supervisor_in_maintenance(s, m, group) &&
	       !qd_lifecycle_in_maintenance(&work->lifecycle) && (has_token(work) || !work->lifecycle.wanted);
}

bool adoption_is_blocked(const struct sim *s, struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count && m->process; i++) {
		const struct qd_lifecycle *l = &m->supervisor.list[i].lifecycle;
		if (qd_lifecycle_group_state(l) == QD_GROUP_IS_STUCK && !qd_lifecycle_in_maintenance(l) &&
		    !is_requested(s, m, i))
			return true;
		if (definitions_differ(s, m, i) && !qd_lifecycle_in_maintenance(l) &&
		    qd_lifecycle_group_state(l) != QD_GROUP_IS_OFFLINE &&
		    qd_lifecycle_group_state(l) != QD_GROUP_IS_FAILED)
			return true;
	}
	return false;
}

/* What the next runner does not take is stopped first. */
static bool is_ready(struct sim *s, struct sim_machine *m)
{
	bool ready = true;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct sim_instance *work = &m->supervisor.list[i];
		const bool stays = qd_lifecycle_in_maintenance(&work->lifecycle) || is_down(work) ||
				   is_requested(s, m, i);
		if (!stays) {
			qd_lifecycle_stop(&work->lifecycle, (struct qd_mono){host_local(s, m)});
			supervisor_settle(s, m, i);
		}
		ready = ready && (stays || is_down(work)) && qd_lifecycle_is_settled(&work->lifecycle);
	}
	return ready;
}

void adoption_hand_over(struct sim *s, struct sim_machine *m)
{
	struct sim_supervisor *w = &m->supervisor;
	if (!is_ready(s, m))
		return;
	w->alone = w->awaits = w->over = w->hurried = false;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct sim_instance *work = &w->list[i];
		if (!is_requested(s, m, i)) {
			supervisor_begin_group(s, m, i);
			continue;
		}
		struct sim_start *start = &s->c.groups.start[i];
		if (work->lifecycle.wanted && start->machine == m->index) { /* it is this quorumd's now */
			start->incarnation = m->config.incarnation;
			start->life = m->life;
		}
		work->turn = 0;
		work->inherited = true;
		const bool stops = qd_lifecycle_group_state(&work->lifecycle) == QD_GROUP_IS_STOPPING &&
				   (work->armed || qd_lifecycle_is_harmless(&work->lifecycle));
		work->offered = work->lifecycle.wanted || stops ? work->epoch : 0;
		/* Its lease was not of the last view: it cannot go on. */
		const struct qd_state *stored = &m->config.cluster.stored;
		const bool lasts =
			work->offered >= stored->installed.epoch && work->offered <= stored->promised;
		work->breaks = lasts && work->offered != 0 ? 0 : UINT64_MAX;
		restore(s, m, i);
	}
}

/* G19: what was handed on and cannot go on ends by the lease that it had. Others count on that one alone. */
void adoption_check_lease(struct sim *s, struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct sim_instance *work = &m->supervisor.list[i];
		if (work->inherited && work->armed && work->breaks != m->groups.lease.breaks &&
		    qd_lifecycle_group_state(&work->lifecycle) != QD_GROUP_IS_STUCK)
			sim_fail(s,
				 "G19: node %u gives a new lease to group %" PRIu32
				 ", which it has not adopted",
				 m->node_id, i);
		work->inherited = false;
	}
}

/* The next quorumd cannot know whether that view was a break. */
void adoption_trap(struct sim *s, struct sim_machine *m)
{
	if (adoption_is_awaited(s, m) && sim_chance(s, 16))
		cluster_trap_restart(s, m);
}
