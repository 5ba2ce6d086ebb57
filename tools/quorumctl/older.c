/* SPDX-License-Identifier: Apache-2.0 */
#include "older.h"

#include "api.h"
#include "conf/objection.h"
#include "control/codes.h"
#include "ctl.h"
#include "group/groups_internal.h"
#include "order/shown.h"
#include "property.h"

static uint32_t node_at(const struct qd_draft *d, const json_t *shown, const char *key)
{
	const char *name = json_string_value(json_object_get(shown, key));
	return name != NULL ? qd_conf_node_find(&d->conf, name) : 0;
}

/* The reasons are sentences, which releases word differently; the other keys tell those that matter here. */
static enum qd_group_why why_of(const struct qd_table_group *group, const json_t *shown, uint32_t node)
{
	const json_t *alone = json_object_get(shown, "left_alone");
	const bool is_current =
		json_is_string(json_object_get(shown, "maintenance")) == (group->maintenance != 0) &&
		qd_prop_is(shown, "wanted", "online") == (group->wanted != 0);
	if (!json_is_boolean(alone) || !is_current)
		return QD_WHY_UNREPORTED;
	if (json_is_true(alone))
		return QD_WHY_MAINTENANCE;
	if (node == 0 && qd_prop_is(shown, "state", "unknown"))
		return QD_WHY_OUTSIDE;
	const bool stops = qd_prop_true(shown, "pending") || qd_prop_is(shown, "state", "stuck");
	return node == 0 && stops ? QD_WHY_MOVES : QD_WHY_NONE;
}

/* The resources that the group's own node has reported as down. */
static uint64_t down_of(const struct qd_draft *d, const struct qd_table_group *group, const json_t *shown)
{
	uint64_t down = 0;
	if (qd_prop_true(shown, "pending") || node_at(d, shown, "told_by") != node_at(d, shown, "node"))
		return 0;
	for (uint32_t i = 0; i < group->count; i++) {
		const uint32_t name = qd_table_resources(d->groups)[group->first + i].name;
		const json_t *r =
			qd_shown_find(json_object_get(shown, "resources"), qd_table_text(d->groups, name));
		down |= qd_prop_is(r, "state", "offline") ? UINT64_C(1) << i : 0;
	}
	return down;
}

static void take_groups(struct qd_groups *g, const struct qd_draft *d, const json_t *list)
{
	for (uint32_t i = 0; i < d->groups->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(d->groups)[i];
		const json_t *shown = qd_shown_find(list, qd_table_text(d->groups, group->name));
		struct qd_group_slot *s = qd_groups_find(g, group->id);
		const uint32_t node = node_at(d, shown, "node");
		qd_assert(s != NULL);
		s->shown.group = group->id;
		s->shown.node = (uint8_t)node;
		s->shown.why = (uint8_t)why_of(group, shown, node);
		s->current = true;
		s->down = down_of(d, group, shown);
	}
}

/* The leader's verdict, and then that of each member on what it runs. */
static struct qd_objection validate(struct qd_groups *g, const struct qd_proposal *p)
{
	struct qd_objection o = qd_change_validate(g, p, QD_MONO_ZERO);
	for (uint32_t id = qd_set_first(g->lease.members); id != 0 && o.kind == QD_OBJECTION_NONE;
	     id = qd_set_next(g->lease.members, id)) {
		g->node_id = id;
		for (uint32_t i = 0; i < g->count; i++)
			g->slots[i].is =
				g->slots[i].shown.node == id ? QD_GROUP_IS_ONLINE : QD_GROUP_IS_OFFLINE;
		o = qd_change_validate_local(g, p, p->old);
	}
	return o;
}

static struct qd_objection object(const struct qd_draft *d, uint32_t off, const json_t *status,
				  const json_t *groups)
{
	static struct qd_groups g; /* too large for the stack */
	const json_t *nodes = json_object_get(status, "nodes");
	qd_groups_init(&g, qd_set_first(d->conf.members));
	(void)qd_groups_configure(&g, d->groups); /* one table always has room */
	g.config = d->groups->config;
	g.stale = false;
	g.probed = true;
	g.lease.nodes = d->conf.members;
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const uint32_t id = node_at(d, json_array_get(nodes, i), "name");
		if (id != 0 && qd_prop_true(json_array_get(nodes, i), "member"))
			g.lease.members |= qd_set_of(id);
	}
	take_groups(&g, d, json_object_get(groups, "groups"));
	return validate(&g, &(struct qd_proposal){.old = d->groups,
						  .fresh = d->fresh_groups,
						  .nodes = d->fresh.members,
						  .off = off});
}

int qd_older_validate(const char *socket, const struct qd_draft *d, uint32_t off, json_t **refusal)
{
	json_t *status = NULL, *groups = NULL;
	*refusal = NULL;
	int rc = qd_api_get(socket, "/v1/status", &status);
	if (rc == 0 && d->groups->group_count > 0) /* 0.1.0 has neither groups nor their route */
		rc = qd_api_get(socket, "/v1/groups", &groups);
	const struct qd_objection o = rc == 0 ? object(d, off, status, groups) : (struct qd_objection){0};
	if (o.kind != QD_OBJECTION_NONE) {
		char text[QD_OBJECTION_TEXT_MAX];
		qd_objection_text(&o, &d->conf, text);
		*refusal = json_pack("{s:s,s:s}", "reply",
				     qd_result_codes(o.transient ? QD_RESULT_BUSY : QD_RESULT_FAILED)->name,
				     "text", text);
		rc = *refusal != NULL ? 0 : qd_ctl_exit_status(QD_ERR_NOMEM);
	}
	json_decref(status);
	json_decref(groups);
	return rc;
}

/* The words are those of the earlier releases, whatever this one says. */
static const char *given_up_of(const json_t *group)
{
	if (qd_prop_is(group, "why", "it failed on every node that may run it"))
		return "everywhere";
	return qd_prop_is(group, "why", "it failed more often than failover_threshold allows") ? "too-often"
											       : NULL;
}

void qd_older_add_codes(json_t *groups)
{
	for (size_t i = 0; i < json_array_size(groups); i++) {
		json_t *group = json_array_get(groups, i);
		const char *reason = json_string_value(json_object_get(group, "reason"));
		if (json_object_get(group, "reason_code") != NULL)
			continue;
		const enum qd_reason_code code = qd_codes_older_reason(reason != NULL ? reason : "");
		json_t *codes = json_pack("{s:s?,s:s?}", "reason_code", qd_codes_reason_name(code),
					  "given_up", given_up_of(group));
		(void)json_object_update_new(group, codes); /* without memory they stay unknown */
	}
}
