/* SPDX-License-Identifier: Apache-2.0 */
/* Valid configurations that would run a service twice, because of what runs now. */
#include "conf/groups.h"
#include "ctl.h"
#include "edit.h"
#include "groups.h"
#include "status.h"

#include <stdlib.h>
#include <string.h>

/* The first group in maintenance by `a` of which `b` says something else. */
static const struct qd_table_group *other_maintenance(const struct qd_table *a, const struct qd_table *b)
{
	for (uint32_t i = 0; i < a->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(a)[i];
		const struct qd_table_group *same = qd_table_find(b, g->id);
		if (g->kept != 0 && (same == NULL || same->kept != g->kept ||
				     same->kept_ends != g->kept_ends || same->wanted != g->wanted))
			return g;
	}
	return NULL;
}

/* That key is all that keeps others from starting what runs on without quorumd; a file from before does not have it. */
static bool keeps_maintenance(const struct qd_edit *e, const struct qd_table *groups)
{
	const struct qd_table_group *is = other_maintenance(e->groups, groups);
	const struct qd_table_group *would = other_maintenance(groups, e->groups);
	const bool same = is == NULL && would == NULL;
	if (is != NULL)
		qd_ctl_complain("%s: %s is in maintenance on %s: \"quorumctl maintenance off %s\" first",
				e->command, qd_table_text(e->groups, is->name), e->conf.nodes[is->kept].name,
				e->conf.nodes[is->kept].name);
	else if (would != NULL)
		qd_ctl_complain(
			"%s: groups.%s.maintenance: remove this key; \"quorumctl maintenance on\" sets it",
			e->command, qd_table_key(groups, would));
	return same;
}

/* ------------------------------------------------ a resource that goes to another group */

static bool has_name(const struct qd_table *t, const struct qd_table_group *group, const struct qd_table *of,
		     const struct qd_table_resource *r)
{
	for (uint32_t i = 0; group != NULL && i < group->count; i++)
		if (qd_table_same_text(t, qd_table_resources(t)[group->first + i].name, of, r->name))
			return true;
	return false;
}

/* Whether `group` of `t`, which may be NULL, has `r` of another table, under its name and called in the same way. */
static bool has(const struct qd_table *t, const struct qd_table_group *group, const struct qd_table *of,
		const struct qd_table_resource *r)
{
	for (uint32_t i = 0; group != NULL && i < group->count; i++) {
		const struct qd_table_resource *x = &qd_table_resources(t)[group->first + i];
		if (qd_table_same_text(t, x->name, of, r->name) &&
		    qd_table_same_text(t, x->agent, of, r->agent) && qd_table_same_call(t, x, of, r))
			return true;
	}
	return false;
}

/* Another group in which its agent is new with its parameters, or with its name or as a command where `from` loses that; NULL: none. */
static const char *heir_of(const struct qd_table *old, const struct qd_table_group *from,
			   const struct qd_table_resource *r, const struct qd_table *fresh)
{
	const bool goes = !has_name(fresh, qd_table_find(fresh, from->id), old, r);
	for (uint32_t i = 0; i < fresh->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(fresh)[i];
		/* On each node a farm has resources of its own. */
		const bool beside = from->farm != 0 && qd_table_is_foreign(g, from->instance);
		for (uint32_t k = 0; g->id != from->id && !beside && k < g->count; k++) {
			const struct qd_table_resource *x = &qd_table_resources(fresh)[g->first + k];
			const bool like = qd_table_same_text(fresh, x->agent, old, r->agent) &&
					  (qd_table_same_call(fresh, x, old, r) ||
					   (goes && (r->kind == QD_AGENT_PROCESS ||
						     qd_table_same_text(fresh, x->name, old, r->name))));
			if (like && !has(old, qd_table_find(old, g->id), fresh, x))
				return qd_table_text(fresh, g->name);
		}
	}
	return NULL;
}

static bool is_off(const json_t *one)
{
	return strcmp(qd_status_text(one, "wanted"), "offline") == 0 &&
	       strcmp(qd_status_text(one, "state"), "offline") == 0;
}

static bool is_stopped(const struct qd_edit *e, const char *group, const char *resource)
{
	const struct qd_groups_ask ask = {.command = e->command, .socket = e->socket};
	json_t *all = NULL;
	if (qd_groups_get(&ask, &all) != 0)
		return false;
	const json_t *g = qd_shown_find(json_object_get(all, "groups"), group);
	const bool told = strcmp(qd_status_text(g, "told_by"), qd_status_text(g, "node")) == 0;
	const bool stopped =
		!json_is_true(json_object_get(g, "pending")) &&
		(is_off(g) || (told && is_off(qd_shown_find(json_object_get(g, "resources"), resource))));
	json_decref(all);
	return stopped;
}

/* No group waits for the resources of another one. */
static bool gives_nothing_away(const struct qd_edit *e, const struct qd_table_group *g,
			       const struct qd_table *fresh)
{
	const struct qd_table_group *stays = qd_table_find(fresh, g->id);
	const char *group = qd_table_text(e->groups, g->name);
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_table_resource *r = &qd_table_resources(e->groups)[g->first + i];
		const char *name = qd_table_text(e->groups, r->name);
		const char *heir = has(fresh, stays, e->groups, r) ? NULL : heir_of(e->groups, g, r, fresh);
		if (heir == NULL || is_stopped(e, group, name))
			continue;
		qd_ctl_complain("%s: %s/%s goes to group %s, and could start there before it has stopped: "
				"\"quorumctl %s stop %s%s%s\" first",
				e->command, group, name, heir, stays != NULL ? "resource" : "group",
				qd_table_key(e->groups, g), stays != NULL ? "/" : "",
				stays != NULL ? name : "");
		return false;
	}
	return true;
}

/* ------------------------------------------------ a node that goes */

/* It would lose its right at once, and have no more time to stop than one that is cut off. */
static bool drops_no_owner(const struct qd_edit *e)
{
	const struct qd_groups_ask ask = {.command = e->command, .socket = e->socket};
	const uint64_t dropped = e->conf.members & ~e->fresh.members;
	json_t *all = NULL;
	if (dropped == 0 || e->groups->group_count == 0)
		return true;
	bool safe = qd_groups_get(&ask, &all) == 0;
	const json_t *list = json_object_get(all, "groups");
	for (size_t i = 0; safe && i < json_array_size(list); i++) {
		const json_t *g = json_array_get(list, i);
		const char *node = qd_status_text(g, "node");
		safe = !qd_set_has(dropped, qd_conf_node_find(&e->conf, node));
		if (!safe)
			qd_ctl_complain("%s: %s runs %s: \"quorumctl node pause %s --drain\" first",
					e->command, node, qd_status_text(g, "name"), node);
	}
	json_decref(all);
	return safe;
}

bool qd_edit_is_safe(struct qd_edit *e, const char *text, size_t len_bytes)
{
	const struct qd_conf_text body = {
		.name = "the new configuration", .text = text, .len_bytes = len_bytes};
	struct qd_table *fresh = NULL;
	if (qd_conf_groups(&body, &e->fresh, &fresh, &e->messages) != 0) {
		qd_conf_messages_print(&e->messages, stderr);
		return false;
	}
	bool safe = keeps_maintenance(e, fresh) && drops_no_owner(e);
	for (uint32_t i = 0; safe && i < e->groups->group_count; i++)
		safe = gives_nothing_away(e, &qd_table_groups(e->groups)[i], fresh);
	free(fresh);
	return safe;
}
