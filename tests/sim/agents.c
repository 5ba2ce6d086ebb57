/* SPDX-License-Identifier: Apache-2.0 */
/* The agents of the simulated resources: they take their time, fail, hang, and leave things running. */
#include "sim/sim.h"

#include <inttypes.h>

void agents_set_runs(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part, bool now_runs)
{
	struct sim_part *p = &m->supervisor.list[group].parts[part];
	if (p->runs == now_runs)
		return;
	p->runs = now_runs;
	p->suspended = p->remnant = false;
	if (now_runs) {
		if (part == 0)
			m->supervisor.list[group].fence = m->supervisor.list[group].token;
		supervisor_check_one(s, m, group);
		constraints_check(s, m, group);
	}
}

/* It acts again. */
static void wake(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	struct sim_part *p = &m->supervisor.list[group].parts[part];
	if (!p->suspended || p->stuck)
		return;
	p->suspended = false;
	suspension_check_wakes(s, m, group);
	supervisor_check_one(s, m, group);
}

/* SIGKILL ends processes, not what an agent has set up without any. */
static void kill_part(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	struct sim_part *p = &m->supervisor.list[group].parts[part];
	const enum qd_suspend_by by = s->room.rules[group][part].suspend_by;
	if (!p->stuck && p->runs && fault_on(s, SIM_FAULT_STOP_HANGS) && sim_chance(s, 16)) {
		fault_count(s, SIM_FAULT_STOP_HANGS, m->index, group);
		p->stuck = true;
	}
	if (p->stuck)
		p->suspended = p->suspended || by == QD_SUSPEND_FREEZE;
	else if (by != QD_SUSPEND_FENCE)
		agents_set_runs(s, m, group, part, false);
}

static uint64_t time_of(struct sim *s, enum qd_resource_do what)
{
	if (what == QD_DO_START)
		return sim_between(s, 20, 600) * SIM_MS;
	return what == QD_DO_STOP ? sim_between(s, 10, 300) * SIM_MS : sim_between(s, 1, 30) * SIM_MS;
}

void agents_ask(struct sim *s, struct sim_machine *m, uint32_t group, const struct qd_resource_ask *ask)
{
	struct sim_part *p = &m->supervisor.list[group].parts[ask->resource];
	const uint64_t now = host_local(s, m);
	if (ask->what == QD_DO_CANCEL) {
		p->done_at = now + sim_between(s, 1, 20) * SIM_MS;
		return;
	}
	if (ask->what == QD_DO_END) {
		kill_part(s, m, group, ask->resource);
		if (p->busy != QD_DO_NONE) /* a stop is over when no process is left */
			p->done_at = p->stuck && p->busy == QD_DO_STOP ? SIM_NEVER
								       : now + sim_between(s, 1, 20) * SIM_MS;
		p->fails = true;
		return;
	}
	p->busy = ask->what;
	p->fails = p->waits = p->lies = false;
	p->done_at = now + time_of(s, ask->what);
	if (ask->what == QD_DO_STOP && p->runs)
		p->done_at =
			now + suspension_stop_time(s, &s->room.rules[group][ask->resource], p->done_at - now);
	if (ask->what == QD_DO_STOP && p->stuck)
		p->done_at = SIM_NEVER;
	/* The runner of a later quorumd gives it its whole time again. */
	const uint64_t late_t = s->t + (uint64_t)s->room.rules[group][ask->resource].stop_timeout.ns;
	if (ask->what == QD_DO_STOP && p->stuck &&
	    m->supervisor.list[group].lifecycle.resources[ask->resource].stop_phase <= QD_STOP_POLITE &&
	    late_t > s->c.groups.slow_t)
		s->c.groups.slow_t = late_t;
	if (ask->what == QD_DO_STOP || ask->what == QD_DO_RESUME) /* what is frozen cannot stop in order */
		wake(s, m, group, ask->resource);
	if (ask->what == QD_DO_SUSPEND) {
		const bool able = s->room.rules[group][ask->resource].suspend_by != QD_SUSPEND_NEVER;
		p->fails = !p->runs || (fault_on(s, SIM_FAULT_STOP_FAILS) && sim_chance(s, 8));
		p->lies = !able; /* freezing has no effect on it */
		if (p->fails)
			m->supervisor.list[group].harmless_by = 0;
	} else if (ask->what == QD_DO_RESUME) {
		p->fails = !p->runs;
	} else if (ask->what == QD_DO_START) {
		if (now < p->again_at)
			sim_fail(s, "G11: machine %u starts group %" PRIu32 " again too soon", m->index,
				 group);
		p->fails = ask->resource == 0 && !definitions_take_disk(s, m, group);
		if (!p->fails)
			agents_set_runs(s, m, group, ask->resource,
					true); /* some of it, from its first moment on */
		if (!p->fails && fault_on(s, SIM_FAULT_START_WAITS) && sim_chance(s, 64)) {
			fault_count(s, SIM_FAULT_START_WAITS, m->index, group);
			p->waits = true;
		} else if (fault_on(s, SIM_FAULT_START_FAILS) && sim_chance(s, 24)) {
			fault_count(s, SIM_FAULT_START_FAILS, m->index, group);
			p->fails = true;
			p->done_at = sim_chance(s, 64) ? SIM_NEVER : p->done_at;
		}
	} else if (ask->what == QD_DO_STOP && fault_on(s, SIM_FAULT_STOP_FAILS) && sim_chance(s, 24)) {
		fault_count(s, SIM_FAULT_STOP_FAILS, m->index, group);
		p->lies = sim_chance(s, 128);
		p->fails = true;
		p->done_at = sim_chance(s, 64) ? SIM_NEVER : p->done_at;
	}
	blame_ask(s, m, group, ask->resource);
}

static enum qd_resource_did answer_of(struct sim_part *p)
{
	if (p->unforked)
		return QD_DID_BAD;
	if (p->busy == QD_DO_CHECK)
		return p->runs ? QD_DID_GOOD : QD_DID_STOPPED;
	if (p->busy == QD_DO_LOOKS_ALIVE)
		return p->runs ? QD_DID_GOOD : QD_DID_BAD;
	return p->fails && !p->lies ? QD_DID_BAD : p->waits ? QD_DID_WAITS : QD_DID_GOOD;
}

void agents_finish(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	struct sim_instance *w = &m->supervisor.list[group];
	struct sim_part *p = &w->parts[part];
	if (p->busy == QD_DO_STOP && !p->fails && !p->stuck)
		agents_set_runs(s, m, group, part, false);
	if (p->busy == QD_DO_SUSPEND && !p->fails && !p->lies)
		p->suspended = p->runs && s->room.rules[group][part].suspend_by != QD_SUSPEND_FENCE;
	const enum qd_resource_did did = answer_of(p);
	const struct qd_resource *r = &w->lifecycle.resources[part];
	const bool starts = r->state == QD_RESOURCE_STARTING;
	const bool up = starts || r->state == QD_RESOURCE_ONLINE;
	const bool fatal = starts && did == QD_DID_BAD && s->t / SIM_MS % 2 == 0;
	struct qd_fault fault = {.cause = starts ? QD_CAUSE_START : QD_CAUSE_MONITOR,
				 .status = fatal ? SIM_FATAL_STATUS : 0};
	blame_answer(s, m, group, part, &fault);
	fault.starved = qd_disk_access_is_troubled(data_paths_access(s, m, group));
	p->busy = QD_DO_NONE;
	p->done_at = SIM_NEVER;
	qd_lifecycle_done(&w->lifecycle, part, did, fault, (struct qd_mono){host_local(s, m)});
	if (up && r->waits)
		p->again_at = host_local(s, m) + QD_WAIT_MS * SIM_MS;
	if (fatal && s->room.rules[group][part].on_failure.statuses[0] != 0 && !w->lifecycle.given_up)
		sim_fail(s, "G7: machine %u keeps group %" PRIu32 " after a status whose rule is move",
			 m->index, group);
}

bool agents_crash(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	agents_set_runs(s, m, group, part, false);
	if (!sim_chance(s, 128))
		return false;
	qd_lifecycle_ended(&m->supervisor.list[group].lifecycle, part, (struct qd_mono){host_local(s, m)});
	return true;
}
