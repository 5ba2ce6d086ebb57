/* SPDX-License-Identifier: Apache-2.0 */
#include "group/table.h"

#include "base/crc32c.h"
#include "core/rules.h"

uint32_t qd_group_id(const char *name)
{
	uint32_t id = 0;
	for (const char *c = name; *c != '\0'; c++)
		id = qd_crc32c(id, c, 1);
	return id != 0 ? id : 1;
}

const struct qd_table_group *qd_table_find(const struct qd_table *t, uint32_t id)
{
	const struct qd_table_group *groups = qd_table_groups(t);
	for (uint32_t i = 0; i < t->group_count; i++)
		if (groups[i].id == id)
			return &groups[i];
	return NULL;
}

bool qd_table_asks(const struct qd_table_group *g, uint32_t node, bool has_started)
{
	if (qd_table_is_foreign(g, node))
		return false;
	return qd_set_has(qd_table_owners(g), node) || (has_started && QD_RULE(GROUP_FORMER_OWNER)) ||
	       !QD_RULE(GROUP_NO_OWNER);
}

bool qd_table_is_used(const struct qd_table *t, const struct qd_table_group *g)
{
	const struct qd_table_group *groups = qd_table_groups(t);
	for (uint32_t i = 0; i < t->group_count; i++)
		if (qd_groups_set_has(&groups[i].after, (uint32_t)(g - groups)))
			return true;
	return false;
}

static uint64_t disks_of(const struct qd_table *t, const struct qd_table_group *g)
{
	uint64_t disks = 0;
	for (uint32_t i = 0; i < g->count; i++)
		disks |= (uint64_t)(qd_table_disks(t, &qd_table_resources(t)[g->first + i]) != NULL) << i;
	return disks;
}

struct qd_ties qd_table_ties(const struct qd_table *t, const struct qd_table_group *g)
{
	struct qd_ties ties = {.disks = disks_of(t, g),
			       .used = qd_table_is_used(t, g),
			       .moves = qd_set_count(qd_table_owners(g)) > 1 && g->failover_threshold != 0};
	for (uint32_t i = 0; i < t->group_count; i++)
		ties.after = ties.after || qd_groups_set_has(&g->after, i);
	return ties;
}

uint64_t qd_table_needs(const struct qd_table *t, const struct qd_table_group *g, uint32_t i)
{
	const struct qd_table_resource *all = &qd_table_resources(t)[g->first];
	uint64_t needs = all[i].rule.needs;
	for (uint64_t before = 0; needs != before;) {
		before = needs;
		for (uint32_t k = 0; k < g->count; k++)
			needs |= (before >> k & 1) != 0 ? all[k].rule.needs : 0;
	}
	return needs;
}

const struct qd_table_resource *qd_table_unkeyed(const struct qd_table *t, const struct qd_table_group *g)
{
	const struct qd_table_resource *all = &qd_table_resources(t)[g->first];
	const uint64_t disks = disks_of(t, g);
	for (uint32_t i = 0; i < g->count && QD_RULE(RESUME_KEYED_ALL); i++) {
		const bool is_address =
			all[i].kind == QD_AGENT_OCF && all[i].rule.suspend_by == QD_SUSPEND_AGENT;
		if (((qd_table_needs(t, g, i) | UINT64_C(1) << i) & disks) == 0 && !is_address &&
		    all[i].rule.off == 0)
			return &all[i];
	}
	return NULL;
}

bool qd_table_is_keyed(const struct qd_table *t, const struct qd_table_group *g)
{
	return disks_of(t, g) != 0 && qd_table_unkeyed(t, g) == NULL;
}

const char *qd_table_constraint(const struct qd_table *t, const struct qd_table_group *from,
				const struct qd_table_group *to)
{
	const uint32_t index = (uint32_t)(to - qd_table_groups(t));
	if (qd_groups_set_has(&from->after, index))
		return "after";
	if (qd_groups_set_has(&from->apart, index))
		return "apart";
	return qd_groups_set_has(&from->together, index) ? "together" : NULL;
}

const struct qd_table_group *qd_table_related(const struct qd_table *t, const struct qd_table_group *g)
{
	for (uint32_t i = 0; i < t->group_count; i++) {
		const struct qd_table_group *other = &qd_table_groups(t)[i];
		if (qd_table_constraint(t, g, other) != NULL || qd_table_constraint(t, other, g) != NULL)
			return other;
	}
	return NULL;
}

bool qd_table_starts_at_challenge(const struct qd_table *t, const struct qd_table_group *g)
{
	return g->at_challenge != 0 && (qd_table_is_keyed(t, g) || !QD_RULE(CHALLENGE_KEYED)) &&
	       qd_table_unsuspendable(t, g) == NULL && qd_table_related(t, g) == NULL;
}

const struct qd_table_resource *qd_table_unsuspendable(const struct qd_table *t,
						       const struct qd_table_group *g)
{
	const struct qd_table_resource *all = &qd_table_resources(t)[g->first];
	for (uint32_t i = 0; i < g->count; i++)
		if (all[i].rule.suspend_by == QD_SUSPEND_NEVER && all[i].rule.off == 0)
			return &all[i];
	return NULL;
}

static bool rule_is_good(const struct qd_resource_rule *r, uint32_t count)
{
	const uint64_t others = count >= 64 ? UINT64_MAX : (UINT64_C(1) << count) - 1;
	return (r->needs & ~others) == 0 && r->start_timeout.ns > 0 && r->stop_timeout.ns > 0 &&
	       r->check_timeout.ns > 0 && r->looks_alive_interval.ns >= 0 && r->is_alive_interval.ns >= 0 &&
	       r->standby_interval.ns >= 0 && r->restart_delay.ns >= 0 && r->restart_period.ns >= 0 &&
	       r->restart_threshold <= QD_RESTARTS_MAX && r->off <= 1 && r->behind <= 1 &&
	       (uint32_t)r->restart_action < QD_RESTART_ACTION_COUNT && r->terminate_timeout.ns >= 0 &&
	       qd_reactions_are_good(&r->on_failure) && (uint32_t)r->output < QD_OUTPUT_COUNT &&
	       (uint32_t)r->on_quorum_loss < QD_ON_LOSS_COUNT && (uint32_t)r->suspend_by < QD_SUSPEND_COUNT &&
	       (r->stops_last == 0 || r->needs == 0);
}

/* "a=b", NUL, "c=d", NUL, NUL: its end is inside the text. */
static bool parameters_end(const char *text, uint32_t from, uint32_t text_bytes)
{
	bool ended = true; /* the one before */
	for (uint32_t at = from; at < text_bytes; at++) {
		if (text[at] == '\0' && ended)
			return true;
		ended = text[at] == '\0';
	}
	return false;
}

static const char *behind(const char *text)
{
	while (*text != '\0')
		text++;
	return text + 1;
}

const char *qd_script_text(const char *id)
{
	return behind(id);
}

const char *qd_script_next(const char *id)
{
	return behind(behind(id));
}

/* An id that leads nowhere but to a file in a folder of its own, and a text behind it. The table's text ends with a NUL. */
static bool is_script(const char *text, uint32_t at, uint32_t text_bytes)
{
	if (at >= text_bytes)
		return false;
	const char *c = text + at;
	for (uint32_t i = 0; i < QD_SCRIPT_SUM_DIGITS; i++, c++)
		if ((*c < '0' || *c > '9') && (*c < 'a' || *c > 'f'))
			return false;
	if (*c++ != '/' || *c == '.' || *c == '\0')
		return false;
	while (*c != '\0' && *c != '/')
		c++;
	return *c == '\0' && c + 1 < text + text_bytes && behind(c + 1) < text + text_bytes;
}

static bool scripts_are_good(const struct qd_table *t)
{
	const char *text = qd_table_text(t, 0);
	if (t->scripts >= t->text_bytes || t->state_dir[sizeof(t->state_dir) - 1] != '\0')
		return false;
	for (const char *id = text + t->scripts; *id != '\0'; id = qd_script_next(id))
		if (!is_script(text, (uint32_t)(id - text), t->text_bytes))
			return false;
	for (uint32_t i = 0; i < t->resource_count; i++) {
		const uint32_t at = qd_table_resources(t)[i].script;
		if (at != 0 && !is_script(text, at, t->text_bytes))
			return false;
	}
	return true;
}

bool qd_table_check(const struct qd_table *t, size_t len_bytes)
{
	if (len_bytes < sizeof(*t) || t->version != QD_TABLE_VERSION || t->bytes != len_bytes ||
	    t->group_count > QD_GROUPS_MAX || t->resource_count > QD_TABLE_RESOURCES_MAX ||
	    t->text_bytes == 0 || t->text_bytes > QD_TABLE_TEXT_MAX ||
	    qd_table_bytes(t->group_count, t->resource_count, t->text_bytes) != len_bytes)
		return false;
	const char *text = qd_table_text(t, 0);
	if (text[0] != '\0' || text[t->text_bytes - 1] != '\0' || !scripts_are_good(t))
		return false;
	for (uint32_t i = 0; i < t->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(t)[i];
		if (g->name >= t->text_bytes || g->id == 0 || g->count == 0 || g->count > QD_RESOURCES_MAX ||
		    g->first > t->resource_count || g->count > t->resource_count - g->first ||
		    !parameters_end(text, g->classes, t->text_bytes) || g->farm >= t->text_bytes ||
		    (g->farm == 0) != (g->instance == 0) || g->instance > QD_NODES_MAX)
			return false;
		for (uint32_t k = 0; k < g->count; k++) {
			const struct qd_table_resource *r = &qd_table_resources(t)[g->first + k];
			if (r->name >= t->text_bytes || r->agent >= t->text_bytes ||
			    r->kind >= QD_AGENT_COUNT ||
			    !parameters_end(text, r->parameters, t->text_bytes) ||
			    !parameters_end(text, r->words, t->text_bytes) ||
			    !parameters_end(text, r->launch, t->text_bytes) ||
			    !parameters_end(text, r->tests, t->text_bytes) ||
			    !rule_is_good(&r->rule, g->count))
				return false;
		}
	}
	return true;
}

bool qd_table_recovers(const struct qd_table *t, const struct qd_table_group *g)
{
	for (uint32_t i = 0; i < g->count; i++)
		if (qd_table_resources(t)[g->first + i].rule.behind != 0)
			return true;
	return false;
}

static int64_t own_stop_ns(const struct qd_table *t, const struct qd_table_group *g)
{
	int64_t sum = 0;
	for (uint32_t i = 0; i < g->count; i++) {
		const struct qd_resource_rule *rule = &qd_table_resources(t)[g->first + i].rule;
		sum += rule->stop_timeout.ns + rule->terminate_timeout.ns;
	}
	return sum;
}

void qd_table_users_spans(const struct qd_table *t, struct qd_span spans[QD_GROUPS_MAX])
{
	const struct qd_table_group *groups = qd_table_groups(t);
	bool grew = true;
	for (uint32_t i = 0; i < t->group_count; i++)
		spans[i] = QD_SPAN_ZERO;
	for (uint32_t round = 0; grew && round < t->group_count; round++) {
		grew = false;
		for (uint32_t user = 0; user < t->group_count; user++) {
			const int64_t done_ns = spans[user].ns + own_stop_ns(t, &groups[user]);
			for (uint32_t base = 0; base < t->group_count; base++) {
				if (!qd_groups_set_has(&groups[user].after, base) ||
				    spans[base].ns >= done_ns)
					continue;
				spans[base].ns = done_ns;
				grew = true;
			}
		}
	}
}

struct qd_span qd_table_stop_span(const struct qd_table *t, const struct qd_groups_set *which)
{
	const struct qd_table_group *groups = qd_table_groups(t);
	struct qd_span users[QD_GROUPS_MAX];
	struct qd_span longest = QD_SPAN_ZERO;
	qd_table_users_spans(t, users);
	for (uint32_t i = 0; i < t->group_count; i++) {
		const int64_t done_ns = users[i].ns + own_stop_ns(t, &groups[i]);
		if ((which == NULL || qd_groups_set_has(which, i)) && done_ns > longest.ns)
			longest.ns = done_ns;
	}
	return longest;
}
