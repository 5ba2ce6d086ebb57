/* SPDX-License-Identifier: Apache-2.0 */
/* Groups and their resources in the documents. */
#include "api/render/json.h"
#include "api/render/json_parts.h"
#include "api/render/why_failover.h"
#include "api/render/why_suspension.h"
#include "conf/service_address.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char *text_of(const struct qd_control_groups *g, uint32_t offset)
{
	return qd_table_text(qd_control_groups_table(g), offset);
}

static json_t *name_or_null(const struct qd_control_snapshot *s, uint32_t id)
{
	return id != 0 ? json_string(qd_why_name(s, id)) : json_null();
}

/* ------------------------------------------------ one group */

static json_t *owners_of(const struct qd_control_snapshot *s, const struct qd_table_group *t)
{
	const uint64_t owners = t->owners & s->members;
	json_t *list = json_array();
	for (uint32_t id = qd_set_next(owners, 0); id != 0; id = qd_set_next(owners, id))
		qd_json_append(list, name_or_null(s, id));
	return list;
}

static json_t *preferred_of(const struct qd_control_snapshot *s, const struct qd_table_group *t)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < QD_OWNERS_MAX && t->preferred[i] != 0; i++)
		qd_json_append(list, name_or_null(s, t->preferred[i]));
	return list;
}

static json_t *classes_of(const struct qd_control_groups *g, const struct qd_table_group *t)
{
	json_t *list = json_array();
	for (const char *name = text_of(g, t->classes); *name != '\0'; name += strlen(name) + 1)
		qd_json_append(list, qd_json_text(name));
	return list;
}

static json_t *related_of(const struct qd_control_groups *g, uint32_t i,
			  bool (*is)(const struct qd_table *, uint32_t, uint32_t))
{
	json_t *list = json_array();
	for (uint32_t k = 0; k < g->count; k++)
		if (is(qd_control_groups_table(g), i, k))
			qd_json_append(list, json_string(qd_control_group_name(g, k)));
	return list;
}

static json_t *together_of(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_groups_set all = qd_why_together_with(qd_control_groups_table(g), i);
	json_t *list = json_array();
	for (uint32_t k = 0; k < g->count; k++)
		if (qd_groups_set_has(&all, k))
			qd_json_append(list, json_string(qd_control_group_name(g, k)));
	return list;
}

static json_t *needs_of(const struct qd_control_groups *g, const struct qd_table_group *t, uint32_t k)
{
	const struct qd_table_resource *all = &qd_table_resources(qd_control_groups_table(g))[t->first];
	json_t *list = json_array();
	for (uint32_t i = 0; i < t->count; i++)
		if ((all[k].rule.needs >> i & 1) != 0)
			qd_json_append(list, json_string(text_of(g, all[i].name)));
	return list;
}

/* Its name in the group; NULL: it is no resource of that, or not the one with index `only`. */
static const char *resource_name(const struct qd_control_groups *g, uint32_t i, uint32_t only, uint32_t id)
{
	const struct qd_table_group *t = qd_control_group_definition(g, i);
	const struct qd_table_resource *all = &qd_table_resources(qd_control_groups_table(g))[t->first];
	for (uint32_t k = 0; k < t->count; k++)
		if ((only == UINT32_MAX || only == k) && qd_group_id(text_of(g, all[k].name)) == id)
			return text_of(g, all[k].name);
	return NULL;
}

/* Of one resource, or UINT32_MAX: of the whole group; the newest first. Checks are slow where it runs, if anywhere. */
static json_t *failures_of(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			   uint32_t only)
{
	json_t *list = json_array();
	for (uint32_t at = 0; at < g->failure_count; at++) {
		const struct qd_failure *f = &qd_control_groups_failures(g)[at];
		const char *name = f->group == g->list[i].id ? resource_name(g, i, only, f->resource) : NULL;
		const uint32_t slow = f->node == g->list[i].told_by ? f->slow : 0;
		size_t place = 0;
		if (name == NULL || (f->count == 0 && slow == 0))
			continue;
		while (place < json_array_size(list) &&
		       json_integer_value(json_object_get(json_array_get(list, place), "unix_ms")) >
			       f->unix_ms)
			place++;
		(void)json_array_insert_new(list, place,
					    json_pack("{s:s,s:o,s:I,s:I,s:I,s:o}", "resource", name, "node",
						      name_or_null(s, f->node), "count", (json_int_t)f->count,
						      "slow_checks", (json_int_t)slow, "unix_ms",
						      (json_int_t)f->unix_ms, "text",
						      qd_json_text(f->text))); /* as above */
	}
	return list;
}

static json_t *reason_of(const struct qd_control_group *state, const struct qd_table_resource *r, uint32_t k)
{
	if (r->rule.off != 0)
		return json_string("stopped by hand");
	return state->culprit == k ? qd_json_text_or_null(state->reason) : json_null();
}

/* Those at this place, of the node that tells of its group. */
static json_t *checks_of(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t at,
			 uint32_t node)
{
	const struct qd_check_times *c = at < g->check_count ? &qd_control_groups_checks(g)[at] : NULL;
	if (c == NULL || c->count == 0 || c->node != node)
		return json_null();
	return json_pack("{s:o,s:I,s:I,s:I,s:I}", "node", name_or_null(s, node), "count",
			 (json_int_t)c->count, "last_us", (json_int_t)c->last_us, "mean_us",
			 (json_int_t)c->mean_us, "longest_us", (json_int_t)c->longest_us);
}

static json_t *address_of(const struct qd_control_groups *g, uint32_t resource)
{
	struct qd_address address;
	char text[QD_ADDRESS_TEXT_MAX] = "";
	if (qd_conf_service_address(qd_control_groups_table(g), resource, &address))
		qd_address_format(&address, text, sizeof(text));
	return qd_json_text_or_null(text);
}

static json_t *resources_of(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			    uint32_t i)
{
	static const char *const types[QD_AGENT_COUNT] = {"script", "ocf", "systemd", "process", "hooks"};
	const struct qd_table_group *t = qd_control_group_definition(g, i);
	const struct qd_control_group *state = &g->list[i];
	const uint32_t first_check = qd_checks_first(qd_control_groups_table(g), i);
	json_t *list = json_array();
	for (uint32_t k = 0; k < t->count; k++) {
		const struct qd_table_resource *r =
			&qd_table_resources(qd_control_groups_table(g))[t->first + k];
		qd_json_append(
			list,
			json_pack(
				"{s:s,s:s,s:o,s:o,s:s,s:s,s:o,s:o,s:o,s:o}", "name", text_of(g, r->name),
				"type", types[r->kind], "agent", qd_json_text(text_of(g, r->agent)), "needs",
				needs_of(g, t, k), "wanted", r->rule.off != 0 ? "offline" : "online", "state",
				state->suspended != 0 && state->resources[k] == QD_RESOURCE_STOPPING
					? "suspended"
					: qd_resource_state_name((enum qd_resource_state)state->resources[k]),
				"reason", reason_of(state, r, k), "failures", failures_of(s, g, i, k),
				"checks", checks_of(s, g, first_check + k, state->told_by), "address",
				address_of(g, t->first + k)));
	}
	return list;
}

static void short_reason(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			 char *to, size_t cap_bytes)
{
	const struct qd_control_group *state = &g->list[i];
	const enum qd_reason_code reason = qd_control_group_reason(g, i);
	const bool by_hand = qd_control_group_shown(g, i) != qd_control_group_state(g, i);
	if (state->node == 0 || state->why == QD_WHY_MAINTENANCE || state->why == QD_WHY_ROOM ||
	    state->why == QD_WHY_USED || state->why == QD_WHY_TOGETHER)
		qd_why_group_short(s, g, i, to, cap_bytes);
	else if (state->told_by == state->node && !qd_why_group_is_good(g, i) &&
		 (reason == QD_REASON_WAITS || reason == QD_REASON_PENDING))
		(void)snprintf(to, cap_bytes, "%s", state->reason);
	else
		(void)snprintf(to, cap_bytes, "%s", by_hand ? "stopped by hand" : "");
}

/* Whoever reads "offline" may start it by hand. */
static const char *state_of(const struct qd_control_groups *g, uint32_t i)
{
	const enum qd_group_is is = qd_control_group_shown(g, i);
	const enum qd_group_why why = g->list[i].why;
	const bool may_run = why == QD_WHY_MAINTENANCE || why == QD_WHY_UNREPORTED || why == QD_WHY_OUTSIDE ||
			     g->leader == 0;
	if (g->list[i].suspended != 0 && qd_control_group_node(g, i) == g->node_id)
		return "suspended";
	return (is == QD_GROUP_IS_OFFLINE && may_run) || qd_control_group_is_unheard(g, i)
		       ? "unknown"
		       : qd_group_is_name(is);
}

static json_t *failover_of(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_failover f = qd_why_failover(s, g, i);
	char text[QD_WHY_TEXT_MAX];
	if (!qd_why_failover_text(s, g, i, text, sizeof(text)))
		return json_null();
	return json_pack("{s:o,s:s?,s:s?,s:o}", "to",
			 name_or_null(s, f.answer == QD_FAILOVER_POSSIBLE ? f.to : 0), "none_because",
			 qd_failover_code(f.answer), "kept_out_by", f.kept_out_by, "text",
			 qd_json_text(text));
}

/* What every list of groups shows. */
static json_t *short_of(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_table_group *t = qd_control_group_definition(g, i);
	const int64_t since = g->list[i].since_unix_ms;
	char why[QD_WHY_TEXT_MAX];
	char twice[QD_WHY_TEXT_MAX] = "";
	short_reason(s, g, i, why, sizeof(why));
	(void)qd_why_could_run_twice(s, g, i, twice, sizeof(twice)); /* "": it could not */
	return json_pack(
		"{s:s,s:s,s:o,s:s,s:s,s:b,s:o,s:o,s:o,s:o,s:s,s:o,s:o}", "name", text_of(g, t->name), "state",
		state_of(g, i), "node", name_or_null(s, qd_control_group_node(g, i)), "why", why, "wanted",
		t->wanted != 0 ? "online" : "offline", "good", qd_why_group_is_good(g, i), "since_unix_ms",
		since > 0 ? json_integer(since) : json_null(), "failures", failures_of(s, g, i, UINT32_MAX),
		"farm", qd_json_text_or_null(text_of(g, t->farm)), "standby", qd_json_standby(s, g, i),
		"on_quorum_loss", qd_why_stopped_for(g, i) != NULL ? "stop" : "suspend", "could_run_twice",
		qd_json_text_or_null(twice), "failover", failover_of(s, g, i));
}

/* It belongs to no node, and has not ended on this one; 0: on none that has said so. */
static uint32_t stops_on(const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_control_group *state = &g->list[i];
	const bool is_here = state->here != QD_GROUP_IS_OFFLINE && state->here != QD_GROUP_IS_FAILED;
	const enum qd_group_is is = qd_control_group_state(g, i);
	const bool ends = is == QD_GROUP_IS_STOPPING || is == QD_GROUP_IS_STUCK;
	return qd_control_group_node(g, i) == 0 && ends && (is_here || state->told_by != g->node_id)
		       ? state->told_by
		       : 0;
}

static const char *given_up_of(const struct qd_control_group *state)
{
	if (state->node != 0 || !qd_group_is_given_up(state->why))
		return NULL;
	return state->why == QD_WHY_HELD ? "too-often" : "everywhere";
}

static json_t *whole_of(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_table_group *t = qd_control_group_definition(g, i);
	const struct qd_control_group *state = &g->list[i];
	char text[QD_WHY_GROUP_MAX];
	(void)qd_why_group(s, g, i, text, sizeof(text)); /* "": there is nothing to say */
	json_t *group = short_of(s, g, i);
	json_t *rest = json_pack(
		"{s:s,s:b,s:b,s:b,s:o,s:o,s:o,s:o,s:o,s:o,s:i,s:o,s:o,s:o,s:o,s:o,s:s,s:o,s:o,s:o,s:o,s:o,s:"
		"o}",
		"start_at", t->at_challenge != 0 ? "challenge" : "wait", "stopped_with_cluster",
		t->with_cluster != 0, "ready", qd_why_is_ready(s, g, text_of(g, t->name)), "pending",
		qd_why_group_is_pending(g, i), "maintenance", name_or_null(s, t->maintenance), "left_alone",
		state->why == QD_WHY_UNREPORTED ? json_null()
						: json_boolean(state->why == QD_WHY_MAINTENANCE),
		"text", qd_json_text(text), "owners", owners_of(s, t), "preferred_owners", preferred_of(s, t),
		"random_seed", t->random_seed != 0 ? json_integer(t->random_seed) : json_null(), "priority",
		t->priority, "anti_affinity_class_names", classes_of(g, t), "apart",
		related_of(g, i, qd_why_is_apart), "after", related_of(g, i, qd_why_is_after), "together",
		together_of(g, i), "token", qd_json_integer(state->token), "here",
		state->suspended != 0 ? "suspended" : qd_group_is_name(state->here), "held_ms",
		json_integer(qd_span_to_ms(state->held_for)), "culprit",
		qd_json_text_or_null(qd_why_group_culprit(g, i)), "reason",
		qd_json_text_or_null(state->reason), "told_by", name_or_null(s, state->told_by), "stops_on",
		name_or_null(s, stops_on(g, i)), "resources", resources_of(s, g, i));
	json_t *codes =
		json_pack("{s:s?,s:s?}", "reason_code", qd_codes_reason_name(qd_control_group_reason(g, i)),
			  "given_up", given_up_of(state));
	return qd_json_merge(qd_json_merge(group, rest), codes);
}

/* ------------------------------------------------ documents */

static uint32_t count_of(const struct qd_control_groups *g)
{
	return g != NULL ? g->count : 0;
}

char *qd_json_groups(const struct qd_control_snapshot *s, const struct qd_control_groups *g)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < count_of(g); i++)
		qd_json_append(list, whole_of(s, g, i));
	return qd_json_dump(json_pack("{s:s,s:o,s:o}", "answers", qd_why_name(s, s->node_id), "leader",
				      name_or_null(s, g != NULL ? g->leader : 0), "groups", list));
}

/* A group, or a farm with its instances. NULL: there is none. */
static json_t *named_of(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			const char *name)
{
	json_t *instances = NULL;
	for (uint32_t i = 0; i < count_of(g); i++) {
		const struct qd_table_group *t = qd_control_group_definition(g, i);
		if (strcmp(text_of(g, t->name), name) == 0)
			return whole_of(s, g, i); /* no farm has that name then */
		if (t->farm == 0 || strcmp(text_of(g, t->farm), name) != 0)
			continue;
		instances = instances != NULL ? instances : json_array();
		qd_json_append(instances, whole_of(s, g, i));
	}
	return instances != NULL ? json_pack("{s:s,s:o}", "name", name, "instances", instances) : NULL;
}

char *qd_json_group(const struct qd_control_snapshot *s, const struct qd_control_groups *g, const char *name)
{
	json_t *group = named_of(s, g, name);
	if (group == NULL)
		return NULL;
	return qd_json_dump(qd_json_merge(group, json_pack("{s:s,s:o}", "answers", qd_why_name(s, s->node_id),
							   "leader", name_or_null(s, g->leader))));
}

json_t *qd_json_groups_short(const struct qd_control_snapshot *s, const struct qd_control_groups *g)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < count_of(g); i++)
		qd_json_append(list, short_of(s, g, i));
	return list;
}

/* The first one says it for all: the fix is mostly the same. */
void qd_json_warn_slow_stop(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			    json_t *warnings)
{
	char text[QD_WHY_TEXT_MAX];
	for (uint32_t i = 0; i < count_of(g); i++) {
		if (qd_why_could_run_twice(s, g, i, text, sizeof(text))) {
			qd_json_warn(warnings, "slow-stop", NULL, "%s", text);
			return;
		}
	}
}

/* A group with one owner is meant to be so, and a standby's "no" has its own warning. */
static bool lacks_failover(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i)
{
	const enum qd_failover_answer answer = qd_why_failover(s, g, i).answer;
	return qd_failover_is_none(answer) && answer != QD_FAILOVER_ONLY_OWNER &&
	       answer != QD_FAILOVER_STANDBY_UNABLE;
}

bool qd_json_no_failover(const struct qd_control_snapshot *s, const struct qd_control_groups *g, char *to,
			 size_t cap_bytes)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < count_of(g); i++)
		if (lacks_failover(s, g, i) && count++ == 0)
			(void)qd_why_failover_text(s, g, i, to, cap_bytes); /* it is known */
	if (count > 1)
		(void)snprintf(to + strlen(to), cap_bytes - strlen(to),
			       " %" PRIu32 " more group%s none: \"quorumctl why GROUP\".", count - 1,
			       count == 2 ? " has" : "s have");
	return count > 0;
}

bool qd_json_warn_maintenance(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			      json_t *warnings)
{
	uint64_t nodes = 0;
	for (uint32_t i = 0; i < count_of(g); i++)
		nodes |= qd_control_group_definition(g, i)->maintenance_ends != 0
				 ? qd_set_of(qd_control_group_definition(g, i)->maintenance)
				 : 0;
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id)) {
		const char *name = qd_why_name(s, id);
		const bool is_member = qd_set_has(s->views.members, id);
		qd_json_warn(warnings, "maintenance", json_string(name),
			     "The maintenance on %s has not ended: while that node is away, no other one "
			     "starts its groups. %s \"quorumctl maintenance off %s\" again%s.",
			     name, is_member ? "Run" : "Start quorumd there, and run", name,
			     is_member ? "" : "; if that machine is powered off, add --is-off");
	}
	return nodes != 0;
}

/* Of the first group only; `why` has the others. It is past, so the health stays as it is. */
static void warn_found_running(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			       json_t *warnings)
{
	char text[QD_WHY_TEXT_MAX] = "";
	for (uint32_t i = 0; i < count_of(g) && text[0] == '\0'; i++)
		if (qd_why_found_running(s, g, i, text, sizeof(text)))
			qd_json_warn(warnings, "found-running", NULL, "%s", text);
}

bool qd_json_warn_groups(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			 json_t *warnings)
{
	enum { NAMED = 5 };
	char names[NAMED * (QD_CONF_NAME_MAX + 2)] = "";
	uint32_t bad = 0;
	for (uint32_t i = 0; i < count_of(g); i++) {
		const size_t at = strlen(names);
		if (qd_why_group_is_good(g, i))
			continue;
		if (bad++ < NAMED)
			(void)snprintf(names + at, sizeof(names) - at, "%s%s", at > 0 ? ", " : "",
				       qd_control_group_name(g, i));
	}
	const enum qd_trouble_code trouble = g != NULL ? qd_control_groups_trouble(g) : QD_TROUBLE_NONE;
	if (trouble != QD_TROUBLE_NONE)
		qd_json_warn(warnings, trouble == QD_TROUBLE_STILL_STOPS ? "removed" : "stuck", NULL, "%s",
			     g->trouble);
	warn_found_running(s, g, warnings);
	if (bad == 0)
		return trouble == QD_TROUBLE_NEEDS_PERSON;
	return qd_json_warn(warnings, "groups", NULL,
			    "%" PRIu32 " of %" PRIu32
			    " group%s %s not as wanted: %s%s. \"quorumctl why\" says why.",
			    bad, g->count, g->count == 1 ? "" : "s", bad == 1 ? "is" : "are", names,
			    bad > NAMED ? ", ..." : "");
}
