/* SPDX-License-Identifier: Apache-2.0 */
/* The way to the data disks, and the prober on it: one machine loses all paths, the array pauses for all, a prober stands
 * still. Whatever needs a silent disk hangs until that answers, and SIGKILL does not end the wait. */
#include "sim/sim.h"

enum {
	SILENCE_MAX_S = 30,
	FLAP_MAX_S = 4,
	STUTTER_MAX_MS = 2500,
	LOGIN_MAX_MS = 5000, /* after a pause, each machine in its own time */
	HEARSAY_S = 30,	     /* so long a leader may go by what a node has said of its disks */
};

bool data_paths_has_disk(const struct sim *s, uint32_t group)
{
	return s->room.rules[group][0].suspend_by == QD_SUSPEND_FENCE;
}

/* Other seeds are spared its rounds. */
static bool is_probed(const struct sim *s)
{
	return s->o.c.lost_disks || s->o.c.sick_disk ||
	       sim_faults_has(&s->o.faults, SIM_FAULT_DATA_PATHS_CUT) ||
	       sim_faults_has(&s->o.faults, SIM_FAULT_ARRAY_PAUSE);
}

void data_paths_cut(struct sim *s, struct sim_machine *m, uint64_t span_ns)
{
	struct sim_data_paths *d = &m->supervisor.paths;
	d->silent_until_t = s->t + span_ns > d->silent_until_t ? s->t + span_ns : d->silent_until_t;
	s->c.groups.slow_t = d->silent_until_t > s->c.groups.slow_t ? d->silent_until_t : s->c.groups.slow_t;
}

void data_paths_pause(struct sim *s, uint64_t span_ns)
{
	for (uint32_t i = 0; i < s->o.machines; i++)
		data_paths_cut(s, &s->machines[i], span_ns + sim_below(s, LOGIN_MAX_MS) * SIM_MS);
}

void data_paths_stall_prober(struct sim *s, struct sim_machine *m, uint64_t span_ns)
{
	struct sim_data_paths *d = &m->supervisor.paths;
	d->report_at += span_ns;
	d->stalled_until_t = host_global(s, m, d->report_at + (uint64_t)m->node.config.times.begin_stop.ns);
}

static bool preempts(struct sim *s, const struct sim_machine *m, enum sim_fault f)
{
	if (!fault_on(s, f) || !sim_chance(s, 1))
		return false;
	fault_count(s, f, m->index, 0);
	return true;
}

void data_paths_tick(struct sim *s, struct sim_machine *m)
{
	struct sim_data_paths *d = &m->supervisor.paths;
	const struct qd_probe_times times = {m->node.config.times.poll, m->node.config.times.begin_stop};
	const struct qd_mono now = {host_local(s, m)};
	struct qd_machine *runner = supervisor_awake_holder(m);
	if (!is_probed(s) || runner == NULL || now.ns < d->report_at)
		return;
	d->report_at = now.ns + (uint64_t)times.interval.ns;
	for (uint32_t i = 0; i < runner->supervisor.count; i++) {
		struct qd_instance *instance = runner->supervisor.list[i];
		if (!qd_instance_has_begun(instance) || !data_paths_has_disk(s, instance->group->line))
			continue;
		qd_instance_disks_report(instance, &times, d->answers, now);
		runner->turn_t = instance->report_is_due ? s->t : runner->turn_t;
	}
	const bool returns = !d->answers && s->t >= d->silent_until_t;
	d->answers = s->t >= d->silent_until_t; /* the read that it sends now */
	if (returns && fault_on(s, SIM_FAULT_DATA_PATHS_CUT) && sim_chance(s, 64)) /* a path flaps */
		data_paths_cut(s, m, sim_between(s, 1, FLAP_MAX_S) * SIM_S);
	if (d->answers && s->t < d->stutters_until_t)
		data_paths_cut(s, m, sim_between(s, 1000, STUTTER_MAX_MS) * SIM_MS);
	m->supervisor.blame.changes +=
		d->answers ? 0 : 1; /* what hangs on a disk tells nothing of its machine */
	if (preempts(s, m, SIM_FAULT_DATA_PATHS_CUT))
		data_paths_cut(s, m, sim_between(s, 1, SILENCE_MAX_S) * SIM_S);
	if (m->index == 0 && preempts(s, m, SIM_FAULT_ARRAY_PAUSE))
		data_paths_pause(s, sim_between(s, 1, SILENCE_MAX_S) * SIM_S);
	if (preempts(s, m, SIM_FAULT_PROBER_STALLS))
		data_paths_stall_prober(s, m, sim_between(s, 1, SILENCE_MAX_S) * SIM_S);
}

uint64_t data_paths_deadline(const struct sim *s, const struct sim_machine *m)
{
	return is_probed(s) && supervisor_awake_holder(m) != NULL ? m->supervisor.paths.report_at : SIM_NEVER;
}

bool data_paths_are_silent(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	return data_paths_has_disk(s, group) && s->t < m->supervisor.paths.silent_until_t;
}

uint64_t data_paths_wakes_at(const struct sim *s, const struct sim_machine *m, uint32_t group, uint32_t part)
{
	if (!data_paths_are_silent(s, m, group) || s->room.rules[group][part].suspend_by == QD_SUSPEND_AGENT)
		return 0;
	return host_local(s, m) + (m->supervisor.paths.silent_until_t - s->t);
}

/* By its runner's word, and they really were; or they are silent, and no prober tells. */
bool data_paths_were_lost(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_data_paths *d = &m->supervisor.paths;
	if (data_paths_has_disk(s, group) && s->t < d->stalled_until_t && s->t < d->silent_until_t + SIM_S)
		return true;
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	if (instance != NULL && instance->report.access == QD_ACCESS_LOST &&
	    s->t < m->halted_until + HEARSAY_S * SIM_S)
		return true; /* it has stood still since */
	const uint64_t lost_t = m->supervisor.list[group].disks_lost_t;
	return lost_t != 0 && lost_t < m->supervisor.paths.silent_until_t + HEARSAY_S * SIM_S &&
	       s->t < m->supervisor.paths.silent_until_t + HEARSAY_S * SIM_S;
}
