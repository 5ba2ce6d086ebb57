/* SPDX-License-Identifier: Apache-2.0 */
/* A group's `start_at`, and what `challenge` asks of the group. */
#include "conf/groups/read.h"

#include <strings.h>

void qd_start_at_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g)
{
	const yaml_node_t *node = m->values[QD_KEY_START_AT];
	const char *text = node != NULL ? qd_conf_tree_scalar(node) : "wait";
	g->at_challenge = text != NULL && strcasecmp(text, "challenge") == 0;
	if (g->at_challenge == 0 && (text == NULL || strcasecmp(text, "wait") != 0))
		qd_group_refuse_value(r, m, QD_KEY_START_AT, node);
	r->farms[g - r->groups].start_at = node;
}

/* Of a group that is related to another one: the first such constraint, whichever of the two has it. */
static void refuse_related(struct qd_group_read *r, const struct qd_table *t, const struct qd_table_group *g,
			   struct qd_conf_mark mark)
{
	const struct qd_table_group *other = qd_table_related(t, g);
	qd_assert(other != NULL);
	const bool is_own = qd_table_constraint(t, g, other) != NULL;
	const struct qd_table_group *from = is_own ? g : other, *to = is_own ? other : g;
	qd_conf_tree_message(
		r->tree, mark,
		"groups.%s.start_at: expected wait, because groups.%s.%s names %s; remove this key, "
		"or that constraint",
		qd_table_text(t, g->name), qd_table_key(t, from), qd_table_constraint(t, from, to),
		qd_table_key(t, to));
}

static void refuse(struct qd_group_read *r, const struct qd_table *t, const struct qd_table_group *g,
		   const yaml_node_t *at)
{
	const struct qd_table_resource *stopped = qd_table_unsuspendable(t, g);
	const struct qd_table_resource *unkeyed = qd_table_unkeyed(t, g);
	const char *name = qd_table_text(t, g->name);
	const struct qd_conf_mark mark = qd_conf_tree_mark(r->tree, at);
	if (stopped != NULL)
		qd_conf_tree_message(
			r->tree, mark,
			"groups.%s.start_at: expected wait, because %s cannot be suspended; remove "
			"this key, or set `on_quorum_loss: suspend` if that is nothing but its processes",
			name, qd_table_text(t, stopped->name));
	else if (qd_table_ties(t, g).disks == 0)
		qd_conf_tree_message(
			r->tree, mark,
			"groups.%s.start_at: expected wait, because the group has no ocf:quorumd:disk; "
			"remove this key, or add a disk that each resource other than an address needs",
			name);
	else if (unkeyed != NULL)
		qd_conf_tree_message(
			r->tree, mark,
			"groups.%s.start_at: expected wait, because %s does not need an ocf:quorumd:disk; "
			"remove this key, or name a disk in its `needs`",
			name, qd_table_text(t, unkeyed->name));
	else
		refuse_related(r, t, g, mark);
}

bool qd_start_at_check(struct qd_group_read *r, const struct qd_table *t)
{
	const uint32_t before = r->tree->messages->count;
	uint32_t written = 0; /* the instances of a farm are one group there */
	for (uint32_t i = 0; i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		written += i > 0 && (g->farm == 0 || g->farm != g[-1].farm) ? 1 : 0;
		if (g->at_challenge != 0 && !qd_table_starts_at_challenge(t, g))
			refuse(r, t, g, r->farms[written].start_at);
	}
	return r->tree->messages->count == before;
}
