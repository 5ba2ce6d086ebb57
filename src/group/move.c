/* SPDX-License-Identifier: Apache-2.0 */
/* While a manually moved group has no owner, its plan entry names the target, so that a later leader knows it. */
#include "group/groups_internal.h"

_Static_assert(QD_GROUP_IS_OFFLINE == 0 && QD_GROUP_IS_COUNT + QD_MOVE_TARGETS_MAX <= QD_GROUP_MSG_VALUES,
	       "the codec has room for the targets beside the states");

void qd_move_announce(const struct qd_groups *g, const struct qd_group_slot *s, struct qd_group_msg *entry)
{
	if (entry->node != 0 || entry->is != QD_GROUP_IS_OFFLINE || s->move_to == 0 ||
	    !qd_set_has(g->lease.members, s->move_to))
		return;
	const uint32_t position = 1 + qd_set_count(g->lease.members & (qd_set_of(s->move_to) - 1));
	if (position <= QD_MOVE_TARGETS_MAX)
		entry->target = (uint8_t)position;
}

/* 0: there is no member at that position. */
static uint32_t member_at(const struct qd_groups *g, uint32_t position)
{
	uint32_t id = qd_set_first(g->lease.members);
	for (uint32_t i = 1; i < position && id != 0; i++)
		id = qd_set_next(g->lease.members, id);
	return id;
}

void qd_move_remember(const struct qd_groups *g, struct qd_group_slot *s, const struct qd_group_msg *entry)
{
	const bool of_this_view = s->move_token > qd_epoch_counter(g->lease.epoch) << 6;
	if ((entry->token >= s->move_token || !of_this_view) && entry->is != QD_GROUP_IS_STUCK) {
		s->move_to = entry->target != 0 ? member_at(g, entry->target) : 0;
		s->move_token = entry->token;
	}
}
