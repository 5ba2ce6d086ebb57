/* SPDX-License-Identifier: Apache-2.0 */
/* Machines as they are installed, and what the end of a lease does to their groups: which machine has a watchdog, which service
 * is slow to stop, and G14, G16, G17, G28 and G29 of docs/internals/testing.md. */
#include "sim/sim.h"

#include <inttypes.h>
#include <string.h>

enum {
	SLOW_STOP_MAX_S = 60,
	SUSPENDS_MS = 20, /* an agent may need that long */
	THAW_MAX_MS = 5000,
	HARMLESS_MS = 100, /* from the end of the lease */
	TAKEN_S = 20,	   /* a suspended disk is asked every 5 s */
};

/* ------------------------------------------------ what a seed draws */

bool suspension_has_watchdog(const struct sim *s, const struct sim_machine *m)
{
	return s->o.seed % 4 == 0 || (s->o.seed % 4 == 1 && m->index % 2 == 0);
}

void suspension_draw(struct sim *s, uint32_t group)
{
	struct sim_groups *c = &s->c.groups;
	struct qd_resource_rule *rules = s->room.rules[group];
	const uint32_t last = c->parts[group] - 1;
	const bool has_disk = last > 0 && group >= c->instances && sim_chance(s, 128);
	c->suspends[group] = true;
	for (uint32_t i = 0; i <= last; i++) {
		if (rules[i].behind != 0 || (i == 0 && has_disk))
			rules[i].suspend_by = QD_SUSPEND_FENCE;
		else if (!sim_chance(s, 64))
			rules[i].suspend_by = sim_chance(s, 64) ? QD_SUSPEND_AGENT : QD_SUSPEND_FREEZE;
		rules[i].stops_last = rules[i].suspend_by == QD_SUSPEND_AGENT && rules[i].needs == 0;
		c->suspends[group] = c->suspends[group] && rules[i].suspend_by != QD_SUSPEND_NEVER;
	}
	if (sim_chance(s, 64))
		rules[sim_below(s, last + 1)].stop_timeout =
			qd_span_ms((SLOW_STOP_MAX_S + 1) * INT64_C(1000));
}

uint64_t suspension_stop_time(struct sim *s, const struct qd_resource_rule *rule, uint64_t usual_ns)
{
	if (qd_span_to_ms(rule->stop_timeout) < SLOW_STOP_MAX_S * 1000 || (s->healed && !s->o.c.one_restart))
		return usual_ns;
	s->c.groups.slow_t = s->t + (uint64_t)rule->stop_timeout.ns; /* it may hang */
	return sim_between(s, 1, sim_chance(s, 192) ? 8 : SLOW_STOP_MAX_S) * SIM_S;
}

void suspension_draw_exposure(struct sim *s, struct sim_machine *m, uint32_t group, uint32_t part)
{
	struct sim_copy *copy = &m->supervisor.list[group];
	struct sim_service *service = &copy->scopes[part].services[0];
	if (s->room.rules[group][part].suspend_by != QD_SUSPEND_FREEZE ||
	    service->state != SIM_SERVICE_WORKS || copy->scopes[part].is_frozen ||
	    copy->scopes[part].thawed_t != 0 || !fault_on(s, SIM_FAULT_EXPOSED) || !sim_chance(s, 32))
		return;
	fault_count(s, SIM_FAULT_EXPOSED, m->index, group);
	service->is_exposed = true;
}

static bool is_exposed(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	for (uint32_t k = 0; k < s->c.groups.parts[group]; k++)
		if (m->supervisor.list[group].scopes[k].services[0].is_exposed)
			return true;
	return false;
}

/* A service has ended, and its checks stall before they can show that. Freezing its empty scope proves nothing. */
static bool has_ended_unseen(const struct sim *s, const struct sim_copy *copy, uint32_t group)
{
	for (uint32_t k = 0; k < s->c.groups.parts[group]; k++) {
		const struct sim_scope *scope = &copy->scopes[k];
		if (s->room.rules[group][k].suspend_by == QD_SUSPEND_FREEZE &&
		    scope->state == QD_RESOURCE_ONLINE && scope->was_stalled &&
		    !processes_exist(&scope->services[0]) && !processes_exist(&scope->services[1]))
			return true;
	}
	return false;
}

bool suspension_is_stuck(const struct sim *s, const struct sim_machine *m, uint32_t group, bool for_all)
{
	for (uint32_t k = 0; m->powered && k < s->c.groups.parts[group]; k++)
		if (m->supervisor.list[group].scopes[k].is_stuck &&
		    (!for_all || !s->c.groups.suspends[group] || is_exposed(s, m, group) ||
		     s->room.rules[group][k].suspend_by == QD_SUSPEND_AGENT))
			return true;
	return false;
}

/* In the first third of the time to stop, a group that runs after it is not harmless yet on that machine. */
static bool has_user(const struct sim *s, const struct sim_machine *m, uint32_t group, uint64_t more_ns)
{
	const struct qd_instance *base = supervisor_instance(s, m, group);
	const uint64_t now = host_local(s, m), from = m->supervisor.begin_stop, to = m->supervisor.overdue_at;
	if (base == NULL || !base->lifecycle.ties.used || now < from || to == SIM_NEVER || to < from ||
	    now >= from + (to - from) / 3 + more_ns)
		return false;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const struct qd_instance *user = supervisor_instance(s, m, i);
		if (user != NULL && user->armed && user->definition == base->definition &&
		    qd_groups_set_has(&qd_table_groups(supervisor_all_groups(s))[i].after, group))
			return true;
	}
	return false;
}

/* ------------------------------------------------ faults at chosen moments */

/* An operator shuts the node down while its groups are being suspended; mostly if a check has to be called off for that. */
static void trap_lapse(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	bool is_checked = false;
	for (uint32_t i = 0; i < s->c.groups.parts[group]; i++)
		is_checked = is_checked || m->supervisor.list[group].scopes[i].call_count > 0;
	if (!fault_on(s, SIM_FAULT_SHUTDOWN) || !sim_chance(s, is_checked ? 224 : 24))
		return;
	fault_count(s, SIM_FAULT_SHUTDOWN, m->index, 0);
	sim_push(s, s->t + sim_between(s, 1, SUSPENDS_MS) * SIM_MS, SIM_EV_SHUT_DOWN, m->index, 0, 0);
}

/* A frozen service has not lived to be resumed: the kernel has needed its memory. */
static void trap_resumption(struct sim *s, struct sim_machine *m, uint32_t group)
{
	if (!fault_on(s, SIM_FAULT_MONITOR_FAILS) || !sim_chance(s, 96))
		return;
	const uint32_t part = (uint32_t)sim_below(s, s->c.groups.parts[group]);
	if (!m->supervisor.list[group].scopes[part].is_frozen || !processes_crash(s, m, group, part))
		return;
	fault_count(s, SIM_FAULT_MONITOR_FAILS, m->index, group);
	spared_note_crash(s, m, group);
}

void suspension_note_freeze(const struct qd_machine *runner, uint32_t group, uint32_t part)
{
	struct sim *s = runner->sim;
	struct sim_machine *m = runner->host;
	struct sim_copy *copy = &m->supervisor.list[group];
	const struct sim_service *service = &copy->scopes[part].services[0];
	if (service->is_exposed && service->shown_to == runner->number)
		sim_fail(s, "G16: machine %u freezes group %" PRIu32 ", which it has seen to need a stop",
			 m->index, group);
	if (service->is_exposed)
		suspension_has_failed(m, group);
	if (copy->harmless_by != 0 && has_user(s, m, group, 0) && m->halted_until < copy->sound_t)
		sim_fail(s, "G12: machine %u freezes group %" PRIu32 " under one that runs after it",
			 m->index, group);
	if (copy->thaw_at != 0 || !fault_on(s, SIM_FAULT_THAWED) || !sim_chance(s, 64))
		return;
	copy->thaw_at = host_local(s, m) + sim_between(s, HARMLESS_MS, THAW_MAX_MS) * SIM_MS;
	copy->thawed_part = part;
}

/* G28: what somebody else has thawed is ended, if a runner is there to see it. */
static void thaw(struct sim *s, struct sim_machine *m, uint32_t group)
{
	struct sim_copy *copy = &m->supervisor.list[group];
	struct sim_scope *scope = &copy->scopes[copy->thawed_part];
	const struct qd_machine *runner = supervisor_awake_holder(m);
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	const bool is_watched = runner != NULL && m->halted_until + SIM_S <= s->t && instance != NULL &&
				instance->lifecycle.suspended;
	copy->thaw_at = 0;
	if (scope->thawed_t != 0 && scope->services[0].state == SIM_SERVICE_WORKS && is_watched &&
	    runner->number == copy->thawed_under)
		sim_fail(s, "G28: group %" PRIu32 " runs on machine %u, where somebody has thawed it", group,
			 m->index);
	if (!scope->is_frozen || !is_watched)
		return;
	fault_count(s, SIM_FAULT_THAWED, m->index, group);
	scope->is_frozen = false;
	scope->thawed_t = s->t;
	copy->thawed_under = runner->number;
	copy->thaw_at = host_local(s, m) + HARMLESS_MS * SIM_MS;
	spared_note_crash(s, m, group);
	processes_note_change(m, group, copy->thawed_part);
}

void suspension_note_order(struct sim *s, struct sim_machine *m, uint32_t group,
			   enum qd_group_order_kind kind)
{
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	if (kind == QD_GROUP_ORDER_STOP || kind == QD_GROUP_ORDER_SUSPEND)
		return;
	suspension_excuse_delay(m, group);
	m->supervisor.list[group].is_suspended = false;
	if (kind == QD_GROUP_ORDER_START || kind == QD_GROUP_ORDER_RECOVER) {
		m->supervisor.list[group].resumed_t = 0;
	} else if (kind == QD_GROUP_ORDER_RESUME && instance != NULL && instance->lifecycle.suspended) {
		m->supervisor.list[group].resumed_t = s->t;
		trap_resumption(s, m, group);
	}
}

/* ------------------------------------------------ invariants */

/* G14: no forced stop keeps its own time beyond the lease's. */
void suspension_check_hurry(struct sim *s, const struct qd_instance *instance)
{
	const struct qd_lifecycle *l = &instance->lifecycle;
	for (uint32_t i = 0; l->hurried && !qd_lifecycle_in_maintenance(l) && i < l->count; i++)
		if (l->resources[i].state == QD_RESOURCE_STOPPING &&
		    l->rules[i].suspend_by != QD_SUSPEND_FENCE &&
		    host_local(s, instance->env->machine->host) + QD_KILLING_MS * SIM_MS <
			    l->resources[i].stop_by.ns)
			sim_fail(s, "G14: resource %" PRIu32 " takes its time to stop when there is none", i);
}

/* G16: an online group that can be suspended is, at the end of its lease, unless an agent has failed at that. */
void suspension_note_lapse(const struct qd_instance *instance, struct qd_mono now)
{
	struct sim *s = instance->env->machine->sim;
	if (!qd_instance_has_begun(instance))
		return;
	struct sim_copy *copy = &instance->env->machine->host->supervisor.list[instance->group->line];
	const bool rests = instance->lifecycle.wanted && instance->lifecycle.held == 0 &&
			   qd_instance_state(instance) == QD_GROUP_IS_ONLINE &&
			   !has_ended_unseen(s, copy, instance->group->line) &&
			   !is_exposed(s, instance->env->machine->host, instance->group->line);
	copy->lapsed_t = copy->lapsed_t != 0 ? copy->lapsed_t : s->t;
	copy->is_unsuspended = copy->is_unsuspended || !rests;
	if (copy->harmless_by == 0 && rests && s->c.groups.suspends[instance->group->line]) {
		copy->harmless_by = now.ns + HARMLESS_MS * SIM_MS;
		trap_lapse(s, instance->env->machine->host, instance->group->line);
	}
}

void suspension_excuse_delay(struct sim_machine *m, uint32_t group)
{
	m->supervisor.list[group].harmless_by = 0;
}

void suspension_has_failed(struct sim_machine *m, uint32_t group)
{
	suspension_excuse_delay(m, group);
	m->supervisor.list[group].is_unsuspended = true;
}

/* While it waits for those that run after it, it is still supervised. What is being restarted cannot be suspended. */
void suspension_note_crash(const struct sim *s, struct sim_machine *m, uint32_t group)
{
	if (m->supervisor.list[group].harmless_by != 0 && has_user(s, m, group, 0))
		suspension_has_failed(m, group);
}

void suspension_tick(struct sim *s, struct sim_machine *m)
{
	const uint64_t now = host_local(s, m);
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		struct sim_copy *copy = &m->supervisor.list[i];
		copy->is_overdue = copy->is_overdue || (copy->is_armed && now >= m->supervisor.overdue_at);
		copy->is_challenged = challenge_is_past(s, m, i);
		if (copy->thaw_at != 0 && now >= copy->thaw_at)
			thaw(s, m, i);
		if (copy->harmless_by != 0 &&
		    has_user(s, m, i, SIM_MS)) /* also in the turn that ends the wait */
			copy->harmless_by = now + HARMLESS_MS * SIM_MS;
		if (copy->harmless_by != 0 && has_user(s, m, i, 0) &&
		    m->supervisor.holder->supervisor.phase == QD_SUPERVISOR_ENDING)
			copy->harmless_by =
				0; /* its runner has lost quorumd for good, and stops everything */
		if (copy->harmless_by != 0 && now < m->supervisor.begin_stop && constraints_ties(s, i).used)
			copy->harmless_by = 0; /* a new lease has come while it waited */
		if (copy->harmless_by == 0 || now < copy->harmless_by)
			continue;
		copy->harmless_by = 0;
		const struct qd_instance *instance = supervisor_instance(s, m, i);
		if (instance != NULL && qd_instance_in_maintenance(instance))
			continue; /* that has begun while it waited, and needs no lease */
		if (m->halted_until + SIM_S <= s->t && supervisor_run(s, m, i))
			sim_fail(s,
				 "G16: group %" PRIu32 " acts on machine %u %d ms after the end of its lease",
				 i, m->index, HARMLESS_MS);
	}
}

uint64_t suspension_deadline(const struct sim *s, const struct sim_machine *m)
{
	uint64_t at = SIM_NEVER;
	for (uint32_t i = 0; i < s->c.groups.count; i++) {
		const struct sim_copy *copy = &m->supervisor.list[i];
		at = copy->harmless_by != 0 && copy->harmless_by < at ? copy->harmless_by : at;
		at = copy->thaw_at != 0 && copy->thaw_at < at ? copy->thaw_at : at;
	}
	return at;
}

/* It has a disk, and only addresses run without that. */
bool suspension_is_keyed(const struct sim *s, uint32_t group)
{
	uint64_t behind = 1;
	for (uint32_t i = 1; i < s->c.groups.parts[group]; i++) {
		const struct qd_resource_rule *rule = &s->room.rules[group][i];
		if ((rule->needs & behind) != 0)
			behind |= UINT64_C(1) << i;
		else if (rule->suspend_by != QD_SUSPEND_AGENT)
			return false;
	}
	return data_paths_has_disk(s, group);
}

/* No other node may run it, or its disk would show that; and the configuration has had no change since the end of its
 * lease. */
static bool outlasts_break(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_copy *copy = &m->supervisor.list[group];
	const struct qd_conf_header *header = &m->node.cluster.want.header;
	const bool by_keys =
		suspension_is_keyed(s, group) && m->groups.lease.leader == 0; /* else by a decision */
	return (s->c.groups.owners[group] == qd_set_of(m->node_id) || by_keys) && !s->c.groups.relations.on &&
	       !s->o.c.after_farm && copy->is_suspended && header->tag.version == copy->lapsed_version &&
	       header->forced_unix_s == 0 && !texts_are_stale(m) && texts_applied(s, m)->kept[group] == 0 &&
	       memcmp(header->digest, copy->lapsed_digest, QD_DIGEST_BYTES) == 0;
}

/* G17: the end of a lease alone stops no group that can be suspended; nor does a view that cannot have started it. */
void suspension_check_halt(struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct qd_node_lease *right = &m->groups.lease;
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	const bool is_unbroken = right->breaks == m->supervisor.list[group].breaks &&
				 (right->superseded_at.ns == 0 || host_local(s, m) < right->superseded_at.ns);
	const bool alone =
		!right->held && !right->leaves && !right->out &&
		(is_unbroken ? m->node.cluster.state == QD_CLUSTER_JOINING : outlasts_break(s, m, group));
	if (alone && s->c.groups.suspends[group] && texts_has_group(s, texts_applied(s, m), group) &&
	    instance != NULL && qd_instance_state(instance) == QD_GROUP_IS_ONLINE &&
	    m->supervisor.list[group].life == m->life)
		sim_fail(s, "G17: node %u stops group %" PRIu32 ", which it could suspend", m->node_id,
			 group);
}

/* The witness has told it of a view that a node leads which it does not hear. */
static bool knows_of_takeover(const struct sim *s, const struct sim_machine *m)
{
	const struct qd_cluster *c = &m->node.cluster;
	const uint64_t epoch = c->witness.installed;
	return c->state == QD_CLUSTER_GETTING_TIEBREAKER && epoch > c->stored.installed.epoch &&
	       c->hears == qd_set_of(m->node_id) && c->witness.holder == qd_epoch_node(epoch) &&
	       c->witness.holder != m->node_id && !c->lease.held && c->lease.start.ns != 0 &&
	       host_local(s, m) >= c->lease.stopped_by.ns;
}

static bool could_see_taken_disk(const struct sim *s, const struct sim_machine *m, uint32_t group)
{
	const struct sim_blame *blame = &m->supervisor.blame;
	const uint64_t now = host_local(s, m);
	if (!data_paths_has_disk(s, group) || !once_is_superseded(s, m, group, 0) ||
	    m->supervisor.list[group].scopes[0].state != QD_RESOURCE_ONLINE)
		return false;
	const struct qd_instance *instance = supervisor_instance(s, m, group);
	return instance != NULL && instance->lifecycle.suspended && supervisor_awake_holder(m) != NULL &&
	       m->halted_until + SIM_S <= s->t && !data_paths_are_silent(s, m, group) &&
	       !blame_has_outage(s, m, group) && !system_disk_is_sick(s, m) && now >= blame->stalled_until &&
	       now >= blame->no_forks_until;
}

static void check_taken_disk(struct sim *s, struct sim_machine *m, uint32_t group)
{
	uint64_t *taken_t = &m->supervisor.list[group].taken_t;
	*taken_t = !could_see_taken_disk(s, m, group) ? 0 : *taken_t != 0 ? *taken_t : s->t;
	if (*taken_t != 0 && s->t > *taken_t + TAKEN_S * SIM_S)
		sim_fail(s, "G29: node %u keeps group %" PRIu32 " frozen, whose disk is taken", m->node_id,
			 group);
}

/* G29: a frozen copy does not outlive its node's knowledge that another one has taken over. */
void suspension_note_step(struct sim *s, struct sim_machine *m)
{
	for (uint32_t i = 0; i < s->c.groups.count; i++)
		if (!m->node.cluster.lease.held || m->supervisor.list[i].taken_t != 0)
			check_taken_disk(s, m, i);
	if (m->node.cluster.lease.held)
		return;
	const bool is_superseded = knows_of_takeover(s, m);
	for (uint32_t i = 0; i < m->groups.count; i++) {
		const struct qd_group_slot *slot = &m->groups.slots[i];
		const uint32_t group = supervisor_group_of(s, slot->id);
		struct sim_copy *copy = &m->supervisor.list[group];
		const bool is_frozen = slot->mine && slot->pause == QD_PAUSE_SUSPENDED && slot->harmless;
		if (is_frozen && !copy->is_suspended) {
			copy->lapsed_version = m->node.cluster.stored.header.tag.version;
			memcpy(copy->lapsed_digest, m->node.cluster.stored.header.digest, QD_DIGEST_BYTES);
		}
		/* Until the next order to run. Rule 18 covers what an earlier quorumd has started. */
		copy->is_suspended = (copy->is_suspended || is_frozen) && slot->turn != 0;
		const bool may_be_elsewhere =
			slot->owners != qd_set_of(m->node_id) && slot->maintenance != m->node_id;
		if (is_superseded && is_frozen && may_be_elsewhere && !suspension_is_keyed(s, group))
			sim_fail(s, "G29: node %u keeps group %" PRIu32 " frozen, which it cannot resume",
				 m->node_id, group);
	}
}
