/* SPDX-License-Identifier: Apache-2.0 */
/* Which node could start which group: this node's runner says it of this one, and the others say it before their reports. */
#include "daemon/shell_state.h"

#include <string.h>

enum {
	MISSES_MAX = 3
}; /* questions in a row without an answer: what that node said before is not believed */

static const char *name_of(const struct qd_table *t, const struct qd_table_group *g, uint32_t resource)
{
	const struct qd_table_resource *r = qd_standbys_resource(t, g, resource);
	return r != NULL ? qd_table_text(t, r->name) : "all of it";
}

static void log_line(struct qd_shell *s, const struct qd_table *t, const struct qd_standby_report *now,
		     const struct qd_standby_report *before)
{
	const struct qd_table_group *g = qd_table_find(t, now->is.group);
	if (g == NULL)
		return;
	const char *group = qd_table_text(t, g->name);
	/* Words may differ each time, by a date in them. */
	const bool news = now->is.could != before->is.could || now->is.resource != before->is.resource;
	if (news && now->is.could >= QD_READINESS_PERHAPS)
		qd_shell_log_format(s, now->is.could == QD_READINESS_NO ? QD_LEVEL_WARNING : QD_LEVEL_NOTICE,
				    "group %s: %s start here: %s: %s", group,
				    now->is.could == QD_READINESS_NO ? "could not" : "could perhaps",
				    name_of(t, g, now->is.resource), now->text);
	else if (now->is.could == QD_READINESS_YES && before->is.could == QD_READINESS_NO)
		qd_shell_log_format(s, QD_LEVEL_NOTICE, "group %s: could start here again", group);
	if (now->is.boots != 0 && now->is.boots != before->is.boots)
		qd_shell_log_format(s, QD_LEVEL_WARNING,
				    "group %s: systemd starts the unit of %s at boot: disable it", group,
				    name_of(t, g, now->is.boots));
}

static const struct qd_table *table_of(const struct qd_shell *s)
{
	return s->groups != NULL ? qd_shell_groups_table(s->groups) : NULL;
}

void qd_shell_standby_reported(struct qd_shell *s, const struct qd_standby_report *told)
{
	struct qd_standby_report before;
	const struct qd_table *t = table_of(s);
	if (t == NULL)
		return;
	qd_standbys_note(&s->standby.own, t, told, &before);
	qd_standbys_gather(&s->standby.own, &s->standby.nodes[s->conf.node_id - 1]);
	log_line(s, t, told, &before);
}

/* This node gave the group up, and its retry_period is not over. */
static bool is_banned(const struct qd_groups *g, uint32_t id)
{
	const uint32_t at = qd_groups_index(g, id);
	return at < g->count && g->slots[at].banned_until.ns != 0;
}

/* Without its runner nobody looks. */
static void own_now(const struct qd_shell *s, struct qd_standbys *to)
{
	const struct qd_table *t = table_of(s);
	*to = s->standby.nodes[s->conf.node_id - 1];
	to->node = s->conf.node_id;
	to->config = t != NULL ? t->config : 0;
	to->count = s->runner_lost ? 0 : to->count;
	for (uint32_t i = 0; t != NULL && i < to->count; i++)
		if (is_banned(qd_shell_groups_core(s->groups), to->list[i].is.group))
			qd_standbys_ban(to, i);
}

size_t qd_shell_standby_write(const struct qd_shell *s, uint8_t to[QD_STANDBYS_BYTES_MAX])
{
	struct qd_standbys own;
	own_now(s, &own);
	return qd_standbys_write(&own, to);
}

size_t qd_shell_standby_read(struct qd_shell *s, uint32_t from, const uint8_t *data, size_t len_bytes)
{
	return qd_standbys_read(&s->standby.nodes[from - 1], from, data, len_bytes);
}

static void forget(struct qd_shell *s, uint32_t id)
{
	s->standby.nodes[id - 1].node = 0;
	memset(s->reports.digests[id], 0, QD_DIGEST_BYTES); /* so that it is fetched again */
}

void qd_shell_standby_asked(struct qd_shell *s, uint32_t id, bool answered)
{
	uint8_t *misses = &s->standby.misses[id - 1];
	*misses = answered ? 0 : *misses < MISSES_MAX ? (uint8_t)(*misses + 1) : *misses;
	if (*misses == MISSES_MAX)
		forget(s, id);
}

void qd_shell_standby_tick(struct qd_shell *s)
{
	const uint64_t gone = s->standby.heard & ~s->node.cluster.hears & ~qd_set_of(s->conf.node_id);
	for (uint32_t id = qd_set_next(gone, 0); id != 0; id = qd_set_next(gone, id))
		forget(s, id);
	s->standby.heard = s->node.cluster.hears;
}

size_t qd_shell_standby_show(const struct qd_shell *s, void *to, size_t len_bytes, size_t cap_bytes)
{
	struct qd_control_groups *shown = to;
	uint64_t others = s->conf.members & ~qd_set_of(s->conf.node_id);
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id))
		others &= s->standby.nodes[id - 1].node != 0 ? qd_set_all() : ~qd_set_of(id);
	const uint32_t count = 1 + qd_set_count(others);
	const size_t at = (len_bytes + 7) / 8 * 8;
	const size_t all_bytes = at + count * sizeof(struct qd_standbys);
	if (cap_bytes < all_bytes)
		return all_bytes;
	struct qd_standbys *next = (struct qd_standbys *)(void *)((char *)to + at);
	shown->standbys_at = (uint32_t)at;
	shown->standby_count = count;
	own_now(s, next++);
	for (uint32_t id = qd_set_next(others, 0); id != 0; id = qd_set_next(others, id))
		*next++ = s->standby.nodes[id - 1];
	return all_bytes;
}
