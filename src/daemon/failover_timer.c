/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/failover_timer.h"

#include <string.h>

/* ------------------------------------------------ nodes */

static struct qd_mono heard_last(const struct qd_peer *peer)
{
	struct qd_mono at = QD_MONO_ZERO;
	for (uint32_t i = 0; i < QD_LINKS_MAX; i++)
		at = qd_mono_max(at, peer->links[i].heard_at);
	return at;
}

void qd_failover_timer_leaving(struct qd_failover_timer *timer, const struct qd_cluster *c)
{
	timer->leaving = 0;
	for (uint32_t id = qd_set_next(timer->members, 0); id != 0; id = qd_set_next(timer->members, id))
		if ((c->members[id - 1].news.flags & QD_NEWS_LEAVING) != 0)
			timer->leaving |= qd_set_of(id);
}

void qd_failover_timer_nodes(struct qd_failover_timer *timer, const struct qd_links *links,
			     const struct qd_node_lease *lease, struct qd_mono now)
{
	if (lease->epoch != 0 && lease->epoch != timer->epoch) {
		timer->epoch = lease->epoch;
		timer->entered_at = now;
	}
	timer->members = lease->epoch != 0 ? lease->members : timer->members;
	/* Another node may miss it first: then it leaves the view while it still counts as heard here. */
	const uint64_t present = timer->members & links->heard;
	for (uint32_t id = qd_set_next(lease->nodes, 0); id != 0; id = qd_set_next(lease->nodes, id)) {
		struct qd_absence *a = &timer->absences[id];
		if (qd_set_has(present, id))
			*a = (struct qd_absence){0};
		else if (qd_set_has(timer->present, id))
			*a = (struct qd_absence){.heard_at = heard_last(&links->peers[id - 1]),
						 .missed_at = now};
		if (lease->epoch != 0 && lease->held && !qd_set_has(timer->members, id) &&
		    a->quorum_at.ns == 0)
			a->quorum_at = now;
	}
	timer->present = present;
}

/* ------------------------------------------------ groups */

static uint32_t since(const struct qd_timed_start *start, struct qd_mono at)
{
	const int64_t ms =
		qd_mono_before(at, start->begin) ? 0 : qd_span_to_ms(qd_mono_sub(at, start->begin));
	return ms < QD_START_NOT_REACHED ? (uint32_t)ms : QD_START_NOT_REACHED - 1;
}

/* True: for the first time. */
static bool reach(struct qd_timed_start *start, enum qd_start_phase phase, struct qd_mono at)
{
	if (at.ns == 0 || start->start_record.phases_ms[phase] != QD_START_NOT_REACHED)
		return false;
	start->start_record.phases_ms[phase] = since(start, at);
	return true;
}

static void follow(const struct qd_failover_timer *timer, struct qd_timed_start *start,
		   const struct qd_group_msg *shown, struct qd_mono now)
{
	/* Before the first decision of a view the leader only knows whose node is gone. */
	if (shown->token == 0 && shown->why != QD_WHY_OUTSIDE)
		return;
	if (start->node != 0 && start->node != shown->node) {
		start->from = start->node;
		start->lost = !qd_set_has(timer->members, start->node);
		start->shut_down = qd_set_has(timer->leaving, start->node);
		start->from_token = start->token;
		start->left_at = now;
	}
	start->node = shown->node;
	start->token = shown->token;
	const bool rests = shown->why == QD_WHY_NOT_WANTED || shown->why == QD_WHY_NOBODY ||
			   qd_group_is_given_up((enum qd_group_why)shown->why);
	if (shown->node == 0 && rests)
		start->from = 0;
}

/* This node leads, and has just decided that it stops. */
static void note_decision(struct qd_failover_timer *timer, const struct qd_timed_start *start,
			  const struct qd_group_slot *slot)
{
	const struct qd_group_plan *l = &slot->plan;
	if (start->node == 0 || slot->shown.node != 0 || l->move_reason.kind == QD_MOVE_REASON_UNKNOWN)
		return;
	const struct qd_departure d = {slot->id, l->named_node, l->named, {.move_reason = l->move_reason}};
	qd_history_departed(timer->history, &d);
}

/* The leader knows why it has decided so, the node before why it has given up. One that shuts down may have been both, and be
 * gone by now. */
static void seek_reason(struct qd_failover_timer *timer, struct qd_timed_start *start,
			const struct qd_groups *groups)
{
	const uint32_t leader = groups->lease.leader;
	const uint64_t others = (qd_set_of(start->from) | (leader != 0 ? qd_set_of(leader) : 0)) &
				~qd_set_of(groups->node_id);
	start->start_record.from_token = start->from_token;
	start->start_record.reason.move_reason.kind =
		start->shut_down ? QD_MOVE_REASON_SHUTDOWN : QD_MOVE_REASON_UNKNOWN;
	start->start_record.asks = others != 0;
	timer->history->to_ask |= others;
}

static void begin(struct qd_failover_timer *timer, struct qd_timed_start *start,
		  const struct qd_groups *groups, const struct qd_group_slot *slot,
		  struct qd_failover_timer_now now)
{
	const struct qd_absence *a = &timer->absences[start->from];
	const bool lost = start->from != 0 && start->lost;
	const struct qd_mono before[] = {
		[QD_START_HEARD] = lost ? a->heard_at : QD_MONO_ZERO,
		[QD_START_MISSED] = lost ? a->missed_at : QD_MONO_ZERO,
		[QD_START_QUORUM] = lost ? a->quorum_at : QD_MONO_ZERO,
		[QD_START_LEAVES] = start->from != 0 && !lost ? start->left_at : QD_MONO_ZERO,
	};
	start->begin = now.mono;
	for (uint32_t i = 0; i <= QD_START_LEAVES; i++)
		start->begin = before[i].ns != 0 ? qd_mono_min(start->begin, before[i]) : start->begin;
	start->start_record = (struct qd_start_record){
		.group = slot->id,
		.node = groups->node_id,
		.token = slot->token,
		.sequence = {slot->token, (uint64_t)qd_span_to_ms(qd_mono_sub(now.mono, timer->entered_at))},
		.from = start->from,
		.cause = lost		    ? QD_START_LOST
			 : start->from != 0 ? QD_START_STOPPED
					    : QD_START_FIRST,
		.unix_ms = now.unix_ms - since(start, now.mono),
	};
	for (uint32_t i = 0; i < QD_START_PHASE_COUNT; i++)
		start->start_record.phases_ms[i] = QD_START_NOT_REACHED;
	for (uint32_t i = 0; i <= QD_START_LEAVES; i++)
		(void)reach(start, (enum qd_start_phase)i, before[i]); /* each for the first time */
	if (start->start_record.cause == QD_START_STOPPED)
		seek_reason(timer, start, groups);
	start->from = 0;
	start->open = true;
}

static bool is_unfinished(const struct qd_start_record *record)
{
	return record->phases_ms[QD_START_ONLINE] == QD_START_NOT_REACHED &&
	       record->phases_ms[QD_START_ENDS] == QD_START_NOT_REACHED;
}

/* An adoption is no start. If the earlier quorumd was still timing that one, its record is continued; the wall clock is
 * all that the two have in common. */
static void adopt(const struct qd_history *history, struct qd_timed_start *start,
		  const struct qd_groups *groups, const struct qd_group_slot *slot,
		  struct qd_failover_timer_now now)
{
	start->start_record = (struct qd_start_record){.group = slot->id, .node = groups->node_id};
	start->from = 0;
	for (uint32_t i = 0; i < history->start_record_count && slot->token != 0; i++) {
		const struct qd_start_record *record = &history->start_records[i];
		if (record->group != slot->id || record->node != groups->node_id ||
		    record->sequence.token != slot->token || !is_unfinished(record))
			continue;
		const int64_t uptime_ms = qd_span_to_ms(qd_mono_sub(now.mono, QD_MONO_ZERO));
		if (record->unix_ms > now.unix_ms || record->unix_ms < now.unix_ms - uptime_ms)
			return; /* the clock was set */
		start->start_record = *record;
		start->start_record.token = start->start_record.from_token = slot->token;
		start->begin =
			qd_mono_add(QD_MONO_ZERO, qd_span_ms(uptime_ms - (now.unix_ms - record->unix_ms)));
		start->open = true;
	}
}

void qd_failover_timer_group(struct qd_failover_timer *timer, struct qd_timed_start *start,
			     const struct qd_groups *groups, const struct qd_group_slot *slot,
			     struct qd_failover_timer_now now)
{
	if (groups->lease.leads)
		note_decision(timer, start, slot);
	follow(timer, start, &slot->shown, now.mono);
	if (start->node == groups->node_id && start->token > start->run_token)
		start->run_token = start->token;
	if (slot->ordered && !start->ordered && slot->run_turn == 0)
		adopt(timer->history, start, groups, slot, now);
	else if (slot->ordered && !start->ordered)
		begin(timer, start, groups, slot, now);
	start->ordered = slot->ordered;
	if (!start->open)
		return;
	const bool online = slot->is == QD_GROUP_IS_ONLINE || slot->is == QD_GROUP_IS_PARTIAL;
	const enum qd_start_phase phase = !slot->ordered ? QD_START_ENDS
					  : slot->early	 ? QD_START_RECOVERS
					  : online	 ? QD_START_ONLINE
							 : QD_START_STARTS;
	start->open = phase < QD_START_ONLINE;
	if (reach(start, phase, now.mono))
		qd_history_arrived(timer->history, &start->start_record);
}

void qd_failover_timer_resource(struct qd_failover_timer *timer, struct qd_timed_start *start,
				uint32_t resource, enum qd_resource_state state, struct qd_mono now)
{
	struct qd_start_record *a = &start->start_record;
	uint32_t i = 0;
	if (!start->open || (state != QD_RESOURCE_STARTING && state != QD_RESOURCE_ONLINE))
		return;
	while (i < a->count && a->resources[i].id != resource)
		i++;
	if (i == QD_RESOURCES_MAX) /* the configuration has changed meanwhile */
		return;
	const bool begins = i == a->count;
	if (begins)
		a->resources[a->count++] =
			(struct qd_start_resource){resource, since(start, now), QD_START_NOT_REACHED};
	const bool arrives = state == QD_RESOURCE_ONLINE && a->resources[i].online_ms == QD_START_NOT_REACHED;
	if (arrives)
		a->resources[i].online_ms = since(start, now);
	if (begins || arrives)
		qd_history_arrived(timer->history, a);
}

void qd_failover_timer_failed(struct qd_failover_timer *timer, const struct qd_timed_start *start,
			      uint32_t resource, const char *message)
{
	struct qd_departure d = {.group = start->start_record.group,
				 .node = start->start_record.node,
				 .token = start->run_token,
				 .reason.move_reason = {QD_MOVE_REASON_FAILED, resource}};
	memcpy(d.reason.text, message, strnlen(message, sizeof d.reason.text - 1));
	qd_history_departed(timer->history, &d);
}
