/* SPDX-License-Identifier: Apache-2.0 */
#include "group/forecast.h"

#include "group/groups_internal.h"

#include <stddef.h>

enum { ROUNDS_MAX = 16 }; /* a chain of `after` stops one group in a round */

/* What the leader of the next view is told by those who are left. */
static struct qd_group_plan plan_without(const struct qd_group_plan *plan, uint64_t left)
{
	const uint32_t node = qd_set_has(left, plan->node) ? plan->node : 0;
	return (struct qd_group_plan){
		.reported = left,
		.may_run = plan->may_run & left,
		.stuck = plan->stuck & left,
		.banned = plan->banned & left,
		.gave_up = plan->gave_up & left,
		.maintained = plan->maintained & left,
		.reads = plan->reads & left,
		.lost = plan->lost & left,
		.doubted = plan->doubted & left,
		.node = node,
		.named_node = node,
		.decided = node != 0 ? plan->decided : 0,
		.from = node == 0 ? plan->node : 0,
	};
}

/* What has been decided is done. A stuck copy stays, and so does one in maintenance. */
static void complete(struct qd_group_slot *slot)
{
	struct qd_group_plan *plan = &slot->plan;
	plan->online = plan->whole = plan->node != 0 ? qd_set_of(plan->node) : 0;
	plan->may_run = plan->online | plan->stuck | (plan->may_run & plan->maintained);
	slot->shown.is = plan->node != 0 ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_OFFLINE;
}

static void copy_without(const struct qd_groups *g, uint32_t dead, struct qd_groups *to)
{
	memcpy(to, g, offsetof(struct qd_groups, slots) + g->count * sizeof(g->slots[0]));
	to->lease.members &= ~qd_set_of(dead) & ~g->lease.unwritable;
	to->lease.free_at = to->lease.expires_at = QD_MONO_ZERO;
	to->lease.awaits = false;
	for (uint32_t i = 0; i < to->count; i++) {
		to->slots[i].plan = plan_without(&g->slots[i].plan, to->lease.members);
		complete(&to->slots[i]);
	}
	qd_scheduler_survey(to);
}

/* False: something has changed. */
static bool play_round(struct qd_groups_context *context)
{
	struct qd_groups *g = context->g;
	bool rests = true;
	for (uint32_t i = 0; i < g->count; i++)
		g->slots[i].plan.leaves = false;
	for (uint32_t i = 0; i < g->count; i++) {
		struct qd_group_slot *slot = &g->slots[g->order[i]];
		const uint32_t decisions = slot->plan.count, target = slot->plan.target;
		const enum qd_group_why why = qd_scheduler_decide(context, slot);
		rests = rests && slot->plan.count == decisions && slot->plan.target == target &&
			slot->shown.why == why;
		slot->shown.why = (uint8_t)why;
		complete(slot);
	}
	return rests;
}

static bool is_known_well(const struct qd_groups *g)
{
	return qd_scheduler_is_current(g) && qd_groups_set_next(&g->unreported, 0) == QD_GROUPS_MAX;
}

uint32_t qd_forecast_all(const struct qd_groups *g, struct qd_mono now, struct qd_groups *scratch,
			 struct qd_forecast out[QD_GROUPS_MAX])
{
	struct qd_groups_context context = {.g = scratch, .now = now};
	uint64_t owners = 0;
	uint32_t count = 0;
	for (uint32_t i = 0; i < g->count && is_known_well(g); i++)
		owners |= g->slots[i].plan.node != 0 && g->slots[i].farm == 0
				  ? qd_set_of(g->slots[i].plan.node)
				  : 0;
	for (uint32_t dead = qd_set_next(owners, 0); dead != 0; dead = qd_set_next(owners, dead)) {
		bool rests = false;
		copy_without(g, dead, scratch);
		for (uint32_t round = 0; round < ROUNDS_MAX && !rests; round++)
			rests = play_round(&context);
		for (uint32_t i = 0; i < g->count; i++) {
			const struct qd_group_slot *slot = &scratch->slots[i];
			if (g->slots[i].plan.node != dead || !slot->known || !slot->wanted || slot->farm != 0)
				continue;
			out[count++] = (struct qd_forecast){
				.group = slot->id,
				.from = (uint8_t)dead,
				.to = rests ? (uint8_t)slot->plan.node : 0,
				.why = rests && slot->plan.node == 0 ? slot->shown.why : (uint8_t)QD_WHY_NONE,
			};
		}
	}
	return count;
}
