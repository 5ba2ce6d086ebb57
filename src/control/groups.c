/* SPDX-License-Identifier: Apache-2.0 */
#include "control/groups.h"

#include "base/assert.h"

#include <string.h>

/* The longest table, with all that is said of it. */
_Static_assert(sizeof(struct qd_control_groups) +
			       QD_GROUPS_MAX * (sizeof(struct qd_control_group) +
						sizeof(struct qd_control_group_codes)) +
			       sizeof(struct qd_control_codes) + sizeof(struct qd_table) +
			       QD_GROUPS_MAX * sizeof(struct qd_table_group) +
			       QD_TABLE_RESOURCES_MAX * sizeof(struct qd_table_resource) + QD_TABLE_TEXT_MAX +
			       QD_FAILURES_MAX * sizeof(struct qd_failure) +
			       QD_START_RECORDS_MAX * sizeof(struct qd_start_record) +
			       QD_NODES_MAX * sizeof(struct qd_standbys) +
			       QD_TABLE_RESOURCES_MAX * sizeof(struct qd_check_times) + 24 <=
		       QD_CONTROL_GROUPS_BYTES,
	       "QD_CONTROL_GROUPS_BYTES is too small");

static bool group_is_good(const struct qd_control_group *g, const struct qd_table_group *of)
{
	if (g->id != of->id || g->node > QD_NODE_ID_MAX || (uint32_t)g->is >= QD_GROUP_IS_COUNT ||
	    (uint32_t)g->why >= QD_WHY_COUNT || (uint32_t)g->here >= QD_GROUP_IS_COUNT ||
	    (g->culprit != UINT32_MAX && g->culprit >= of->count) || g->held_for.ns < 0 ||
	    g->told_by > QD_NODE_ID_MAX || memchr(g->reason, 0, sizeof(g->reason)) == NULL)
		return false;
	for (uint32_t i = 0; i < QD_RESOURCES_MAX; i++)
		if (g->resources[i] >= QD_RESOURCE_STATE_COUNT)
			return false;
	return true;
}

static bool standbys_are_good(const struct qd_control_groups *g, size_t after, size_t len_bytes)
{
	if (g->standby_count > QD_NODES_MAX || g->standbys_at != (after + 7) / 8 * 8 ||
	    len_bytes != g->standbys_at + g->standby_count * sizeof(struct qd_standbys))
		return false;
	for (uint32_t i = 0; i < g->standby_count; i++)
		if (!qd_standbys_check(&qd_control_groups_standbys(g)[i]))
			return false;
	return true;
}

/* Behind the table, whose length its own check wants. */
static bool history_is_good(const struct qd_control_groups *g, size_t len_bytes)
{
	if (g->failure_count > QD_FAILURES_MAX || g->failures_at % 8 != 0 || g->failures_at < g->table_at ||
	    g->failures_at > len_bytes || g->start_record_count > QD_START_RECORDS_MAX ||
	    g->check_count > QD_TABLE_RESOURCES_MAX)
		return false;
	const size_t end = g->failures_at + g->failure_count * sizeof(struct qd_failure) +
			   g->start_record_count * sizeof(struct qd_start_record) +
			   g->check_count * sizeof(struct qd_check_times);
	if (g->standby_count == 0 ? len_bytes != end : !standbys_are_good(g, end, len_bytes))
		return false;
	for (uint32_t i = 0; i < g->start_record_count; i++) {
		const struct qd_start_record *a = &qd_control_groups_start_records(g)[i];
		if (a->node > QD_NODE_ID_MAX || a->from > QD_NODE_ID_MAX || a->count > QD_RESOURCES_MAX ||
		    (uint32_t)a->cause >= QD_START_CAUSE_COUNT ||
		    (uint32_t)a->reason.move_reason.kind >= QD_MOVE_REASON_COUNT ||
		    memchr(a->reason.text, 0, sizeof(a->reason.text)) == NULL)
			return false;
	}
	for (uint32_t i = 0; i < g->failure_count; i++) {
		const struct qd_failure *f = &qd_control_groups_failures(g)[i];
		if (f->node > QD_NODE_ID_MAX || memchr(f->text, 0, sizeof(f->text)) == NULL)
			return false;
	}
	return true;
}

static size_t table_bytes(const struct qd_control_groups *g)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const size_t room = g->failures_at - g->table_at;
	return room >= sizeof(*t) && t->bytes <= room && room - t->bytes < 8 ? t->bytes : 0;
}

const struct qd_control_groups *qd_control_groups_check(const void *bytes, size_t len_bytes)
{
	const struct qd_control_groups *g = bytes;
	if (len_bytes < sizeof(*g) || g->count > QD_GROUPS_MAX || g->node_id > QD_NODE_ID_MAX ||
	    g->leader > QD_NODE_ID_MAX || g->table_at % 8 != 0 || g->table_at > len_bytes ||
	    g->table_at < sizeof(*g) + g->count * sizeof(g->list[0]))
		return NULL;
	if (!history_is_good(g, len_bytes) || memchr(g->trouble, 0, sizeof(g->trouble)) == NULL)
		return NULL;
	const struct qd_table *table = qd_control_groups_table(g);
	if (!qd_table_check(table, table_bytes(g)) || table->group_count != g->count)
		return NULL;
	for (uint32_t i = 0; i < g->count; i++)
		if (!group_is_good(&g->list[i], &qd_table_groups(table)[i]))
			return NULL;
	return g;
}

/* NULL: the block is of a quorumd of 0.3.0. */
static const struct qd_control_codes *codes_of(const struct qd_control_groups *g)
{
	const void *codes = (const char *)g + qd_control_codes_at(g->count);
	return g->table_at >= qd_control_codes_end(g->count) ? codes : NULL;
}

/* Here and below: the code may be one of a later release. */
enum qd_trouble_code qd_control_groups_trouble(const struct qd_control_groups *g)
{
	const struct qd_control_codes *codes = codes_of(g);
	if (codes == NULL)
		return qd_codes_older_trouble(g->trouble);
	return codes->trouble < QD_TROUBLE_COUNT ? (enum qd_trouble_code)codes->trouble
						 : QD_TROUBLE_NEEDS_PERSON;
}

struct qd_control_group_codes qd_control_group_codes(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_control_codes *codes = codes_of(g);
	qd_assert(i < g->count);
	if (codes == NULL)
		return (struct qd_control_group_codes){
			.reason = (uint8_t)qd_codes_older_reason(g->list[i].reason)};
	const struct qd_control_group_codes *one = &codes->list[i];
	return (struct qd_control_group_codes){
		.reason = one->reason < QD_REASON_COUNT ? one->reason : QD_REASON_NONE,
		.next = one->next <= QD_NODE_ID_MAX ? one->next : 0,
		.why_none = one->why_none < QD_WHY_COUNT ? one->why_none : QD_WHY_NONE,
		.hang_guard = one->hang_guard < QD_HANG_GUARD_COUNT ? one->hang_guard : QD_HANG_GUARD_UNKNOWN,
		.is_unheard = one->is_unheard,
	};
}

enum qd_reason_code qd_control_group_reason(const struct qd_control_groups *g, uint32_t i)
{
	return (enum qd_reason_code)qd_control_group_codes(g, i).reason;
}

bool qd_control_groups_differ(const struct qd_control_groups *a, const struct qd_control_groups *b)
{
	if (a == NULL || b == NULL)
		return a != b;
	const struct qd_table *x = qd_control_groups_table(a);
	const struct qd_table *y = qd_control_groups_table(b);
	if (a->leader != b->leader || strcmp(a->trouble, b->trouble) != 0 || a->count != b->count ||
	    x->bytes != y->bytes || memcmp(x, y, x->bytes) != 0 || a->failure_count != b->failure_count ||
	    memcmp(qd_control_groups_failures(a), qd_control_groups_failures(b),
		   a->failure_count * sizeof(struct qd_failure)) != 0)
		return true;
	if (a->standby_count != b->standby_count ||
	    memcmp(qd_control_groups_standbys(a), qd_control_groups_standbys(b),
		   a->standby_count * sizeof(struct qd_standbys)) != 0)
		return true;
	for (uint32_t i = 0; i < a->count; i++) {
		struct qd_control_group one = a->list[i];
		const struct qd_control_group_codes of_a = qd_control_group_codes(a, i),
						    of_b = qd_control_group_codes(b, i);
		one.held_for = b->list[i].held_for;
		if (memcmp(&one, &b->list[i], sizeof(one)) != 0 || memcmp(&of_a, &of_b, sizeof(of_a)) != 0)
			return true;
	}
	return false;
}

/* While nobody leads, or the leader has not heard everybody yet, it goes on where it runs. */
static bool runs_here(const struct qd_control_group *g)
{
	return g->node == 0 && (g->here == QD_GROUP_IS_STARTING || g->here == QD_GROUP_IS_ONLINE ||
				g->here == QD_GROUP_IS_PARTIAL || qd_group_awaits_order(g->here));
}

uint32_t qd_control_group_node(const struct qd_control_groups *g, uint32_t i)
{
	qd_assert(i < g->count);
	return runs_here(&g->list[i]) ? g->node_id : g->list[i].node;
}

enum qd_group_is qd_control_group_state(const struct qd_control_groups *g, uint32_t i)
{
	qd_assert(i < g->count);
	const struct qd_control_group *one = &g->list[i];
	if (one->node != 0 && one->is == QD_GROUP_IS_ONLINE && one->told_by == one->node &&
	    qd_control_group_reason(g, i) == QD_REASON_AILING)
		return QD_GROUP_IS_PARTIAL;
	if (one->node != 0 || one->is == QD_GROUP_IS_STUCK)
		return one->is;
	if (runs_here(one) || one->here == QD_GROUP_IS_STUCK)
		return one->here;
	if (qd_group_is_given_up(one->why))
		return QD_GROUP_IS_FAILED;
	/* Somebody still has to say that it has stopped. */
	return one->why == QD_WHY_MOVES || one->here == QD_GROUP_IS_STOPPING ? QD_GROUP_IS_STOPPING
									     : QD_GROUP_IS_OFFLINE;
}

enum qd_group_is qd_control_group_shown(const struct qd_control_groups *g, uint32_t i)
{
	const enum qd_group_is is = qd_control_group_state(g, i);
	const struct qd_table *t = qd_control_groups_table(g);
	const struct qd_table_group *group = &qd_table_groups(t)[i];
	for (uint32_t k = 0; k < group->count && is == QD_GROUP_IS_ONLINE; k++)
		if (qd_table_resources(t)[group->first + k].rule.off != 0)
			return QD_GROUP_IS_PARTIAL;
	return is;
}
