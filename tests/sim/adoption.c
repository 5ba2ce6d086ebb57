/* SPDX-License-Identifier: Apache-2.0 */
/* How one quorum-runner follows another, as src/runner/adoption.c carries it out: the instance lock, the spare, and the
 * request and answer between the runners of two quorumds. Every record goes through its codec. */
#include "sim/sim.h"

#include "group/liveness.h"

#include <inttypes.h>

enum { POLL_MS = 20, ANSWER_MAX_MS = 30 };

static void pass_record(struct qd_record *from, struct qd_record *to)
{
	static uint8_t bytes[QD_RECORD_BYTES_MAX];
	const size_t len = qd_record_encode(from, bytes, sizeof bytes);
	qd_assert(len > 0 && qd_record_decode_packet(bytes, len, to));
}

static void begin(struct qd_machine *runner, struct qd_mono now)
{
	runner->host->supervisor.holder = runner;
	runner->supervisor.succession = QD_SUCCESSION_BY_RECORD;
	definitions_check_maintenance(runner);
	qd_supervisor_begin(&runner->supervisor, runner->has_answer ? &runner->other : NULL, now);
	runner->has_answer = false;
}

void adoption_poll(struct qd_machine *runner, struct qd_mono now)
{
	const struct qd_machine *holder = runner->host->supervisor.holder;
	if (!qd_supervisor_wants_lock(&runner->supervisor, now))
		return;
	if (holder == NULL || holder == runner) {
		begin(runner, now);
	} else if (!runner->has_asked && holder->supervisor.phase == QD_SUPERVISOR_ORPHANED) {
		runner->has_asked = true;
		qd_supervisor_request(&runner->supervisor, &runner->other);
		pass_record(&runner->other, &runner->other);
	}
}

/* ------------------------------------------------ quorumd is gone */

/* The runner that waits for the lock of this one; NULL: none. */
static struct qd_machine *next_of(const struct qd_machine *runner)
{
	struct qd_machine *next = runner->host->supervisor.own;
	return runner->supervisor.has_lock && next != NULL && next != runner && next->supervisor.count > 0
		       ? next
		       : NULL;
}

static bool is_asked(const struct qd_machine *runner)
{
	return runner->supervisor.phase == QD_SUPERVISOR_ORPHANED && next_of(runner) != NULL &&
	       next_of(runner)->has_asked;
}

uint64_t adoption_deadline(const struct qd_machine *runner)
{
	if (runner->has_answer)
		return runner->supervisor.lock_at.ns;
	return is_asked(runner) ? runner->answer_at : SIM_NEVER;
}

bool adoption_hands_over(struct qd_machine *runner, struct qd_mono now)
{
	struct sim *s = runner->sim;
	struct qd_machine *next = next_of(runner);
	if (qd_supervisor_may_pass_lock(&runner->supervisor, now) && next != NULL) {
		runners_end(runner);
		return true;
	}
	if (!is_asked(runner) || now.ns < runner->answer_at)
		return false;
	runner->answer_at = now.ns + POLL_MS * SIM_MS;
	if (!qd_supervisor_answer(&runner->supervisor, &next->other, &runner->record, now))
		return false;
	pass_record(&runner->record, &next->other);
	next->has_answer = true;
	next->supervisor.lock_at = (struct qd_mono){now.ns + sim_between(s, 1, ANSWER_MAX_MS) * SIM_MS};
	runners_end(runner);
	next->host->supervisor.holder = next;
	s->cover->handed_over++;
	return true;
}

/* ------------------------------------------------ the runner dies or hangs */

/* What it has started runs on until the machine is reset: by quorumd or the watchdog, else by a person. */
static void lose_spare_too(struct sim *s, struct sim_machine *m)
{
	const bool resets = suspension_has_watchdog(s, m);
	m->supervisor.reset_t =
		resets ? s->t + sim_between(s, 1, 6000) * SIM_MS : fault_end(s, fault_duration(s));
	runners_end(m->supervisor.holder);
	supervisor_replan(s, m);
	runner_report(s, m, QD_REPORT_RUNNER_LOST, 0);
}

void adoption_runner_lost(struct sim *s, struct sim_machine *m)
{
	struct qd_machine *runner = m->supervisor.holder;
	if (!m->powered || runner == NULL || !runner->supervisor.has_lock || runner->is_replaced)
		return;
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		suspension_excuse_delay(m, i);
	if (runner == m->supervisor.own && sim_chance(s, 32)) {
		lose_spare_too(s, m);
		return;
	}
	const struct qd_span limit = qd_liveness_limit(m->config.times.renew);
	struct qd_liveness liveness = {0};
	runner->is_replaced = true;
	runner->wakes_t = s->t + sim_between(s, 2, 40) * SIM_MS;
	for (bool hangs = sim_chance(s, 128); hangs; hangs = !qd_liveness_waited(&liveness, false))
		runner->wakes_t += (uint64_t)limit.ns / QD_LIVENESS_WAITS;
	supervisor_replan(s, m);
}

/* It has the socket, the lock, the table and the record of the one before, and none of its children. */
void adoption_replace(struct qd_machine *runner, struct qd_mono now)
{
	struct sim_machine *m = runner->host;
	struct qd_definition *table = runner->supervisor.newest;
	qd_definition_hold(table);
	qd_supervisor_close(&runner->supervisor);
	pass_record(&runner->record, &runner->other);
	for (uint32_t i = 0; i < runner->record.count; i++) {
		const struct qd_record_group *saved = &runner->record.groups[i];
		if (saved->digest != 0 || saved->lifecycle.held != saved->lifecycle.proved)
			m->supervisor.list[supervisor_group_of(runner->sim, saved->id)].was_interrupted =
				true;
	}
	runner->record.count = 0;
	runner->number = (uint32_t)++m->supervisor.last_pid;
	runner->is_replaced = false;
	runner->has_answer = true;
	runner->sim->cover->runners_replaced++;
	qd_supervisor_table(&runner->supervisor, table, now);
	begin(runner, now);
	if (runner->is_lost)
		runners_send(runner, &(struct sim_order){.kind = SIM_ORDER_END});
}

/* ------------------------------------------------ G26 */

void adoption_check_lapse(const struct qd_machine *runner)
{
	const struct qd_supervisor *supervisor = &runner->supervisor;
	if (!is_asked(runner) || runner->answer_at == 0 ||
	    runner->host->halted_until + SIM_S > runner->sim->t || runner->wakes_t + SIM_S > runner->sim->t)
		return;
	for (uint32_t i = 0; i < supervisor->count; i++) {
		const struct qd_instance *instance = supervisor->list[i];
		if (instance->armed && !instance->lifecycle.hurried && !instance->lifecycle.wanted &&
		    qd_instance_is_outdated(instance) && qd_supervisor_armed_count(supervisor) > 1)
			sim_fail(runner->sim,
				 "G26: the groups of machine %u lose their lease for the stop of group "
				 "%" PRIu32,
				 runner->host->index, instance->group->line);
	}
}

/* Its table has changed a group that runs. */
void adoption_trap_change(struct sim *s, struct sim_machine *m)
{
	if (!m->process)
		return;
	if (sim_chance(s, 128)) {
		cluster_trap_restart(s, m);
	} else if (fault_on(s, SIM_FAULT_RUNNER_LOST)) {
		fault_count(s, SIM_FAULT_RUNNER_LOST, m->index, 0);
		adoption_runner_lost(s, m);
	}
}

/* ------------------------------------------------ G19 */

void adoption_note_adopted(const struct qd_instance *instance)
{
	struct sim *s = instance->env->machine->sim;
	struct sim_machine *m = instance->env->machine->host;
	const uint32_t group = instance->group->line;
	struct sim_copy *copy = &m->supervisor.list[group];
	struct sim_start *start = &s->c.groups.start[group];
	m->supervisor.blame.changes++;
	definitions_note_adopted(s, m, group);
	if (copy->life == m->life || instance->env->machine != m->supervisor.own)
		return;
	copy->life = m->life;
	if (instance->lifecycle.wanted && start->machine == m->index) { /* it is this quorumd's now */
		start->incarnation = m->config.incarnation;
		start->life = m->life;
	}
	/* Its lease was not of the last view: it cannot go on. */
	const struct qd_state *stored = &m->config.cluster.stored;
	const uint64_t epoch = instance->report.epoch;
	copy->breaks =
		epoch != 0 && epoch >= stored->installed.epoch && epoch <= stored->promised ? 0 : UINT64_MAX;
	copy->is_inherited =
		qd_instance_state(instance) != QD_GROUP_IS_STUCK; /* that may end at any moment */
}

/* What was handed on and cannot go on ends by the lease that it had. Others count on that one alone. */
void adoption_check_lease(struct sim *s, struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct sim_copy *copy = &m->supervisor.list[i];
		const struct qd_instance *instance = copy->is_inherited ? supervisor_instance(s, m, i) : NULL;
		const bool is_left_out =
			m->supervisor.holder != m->supervisor.own &&
			!texts_has_group(s, texts_applied(s, m), i); /* its runner gets no lease */
		if (instance != NULL && instance->armed && !is_left_out &&
		    texts_applied(s, m)->kept[i] != m->node_id && copy->breaks != m->groups.lease.breaks &&
		    qd_instance_state(instance) != QD_GROUP_IS_STUCK)
			sim_fail(s,
				 "G19: node %u gives a new lease to group %" PRIu32
				 ", which it has not adopted",
				 m->node_id, i);
		copy->is_inherited = false;
	}
}

/* The next quorumd cannot know whether that view was a break. */
void adoption_trap(struct sim *s, struct sim_machine *m)
{
	bool runs = false;
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		runs = runs || m->supervisor.list[i].is_meant || m->supervisor.list[i].is_armed ||
		       m->supervisor.list[i].is_whole;
	if (runs && sim_chance(s, 16))
		cluster_trap_restart(s, m);
}
