/* SPDX-License-Identifier: Apache-2.0 */
/* What the nodes that a plan sends groups to have said themselves: whether they could start them. */
#include "control/standby.h"
#include "tools/quorumctl/document.h"
#include "tools/quorumctl/plan/plan.h"
#include "tools/quorumctl/status.h"
#include "tools/quorumctl/property.h"

#include <inttypes.h>

/* What it says of that node, with `answer`; NULL: something else, or it is about other resources than the new ones. */
static const json_t *probe_result(const struct qd_case *c, uint32_t i, const char *answer, uint32_t node)
{
	const struct qd_facts *f = c->facts;
	if (i >= f->config.groups->group_count || c->groups[i].changed)
		return NULL;
	return qd_status_standby(f->groups[i].shown, answer, f->config.conf.nodes[node].name);
}

bool qd_case_is_doubted(const struct qd_case *c, uint32_t group, uint32_t node)
{
	return !c->facts->offline && probe_result(c, group, "no", node) != NULL;
}

static bool is_banned(const struct qd_case *c, uint32_t i, uint32_t node)
{
	const json_t *perhaps = probe_result(c, i, "perhaps", node);
	return perhaps != NULL && qd_prop_is(perhaps, "reason", QD_STANDBY_BANNED);
}

/* After a failed start it goes on to another owner. */
static bool has_other_owner(const struct qd_case *c, uint32_t i)
{
	const struct qd_table_group *g = qd_table_find(c->table, c->groups[i].id);
	const uint32_t gives_up = c->kind == QD_CASE_GROUP_FAILS && i == c->group ? c->groups[i].from : 0;
	const uint64_t owners = g != NULL ? qd_table_owners(g) & c->members & ~c->votes.paused : 0;
	for (uint32_t id = qd_set_next(owners, 0); id != 0; id = qd_set_next(owners, id))
		if (id != gives_up && probe_result(c, i, "no", id) == NULL)
			return true;
	return false;
}

/* The nodes where it would be started. */
static uint64_t new_nodes(const struct qd_case_group *g)
{
	return g->nodes & ~(g->from != 0 ? qd_set_of(g->from) : 0);
}

static void note_unknown(const struct qd_case *c, uint32_t node, json_t *notes)
{
	const char *first = NULL;
	uint32_t count = 0;
	for (uint32_t i = 0; i < c->count; i++)
		if (qd_set_has(new_nodes(&c->groups[i]), node) && probe_result(c, i, "yes", node) == NULL &&
		    probe_result(c, i, "no", node) == NULL && !is_banned(c, i, node) && count++ == 0)
			first = c->groups[i].name;
	if (count > 1)
		qd_document_append(notes,
				   "%s has not confirmed that it could start %s, and %" PRIu32 " more.",
				   c->conf->nodes[node].name, first, count - 1);
	else if (count == 1)
		qd_document_append(notes, "%s has not confirmed that it could start %s.",
				   c->conf->nodes[node].name, first);
}

/* A node that is cut off looks dead to the others. */
static void note_slow_stop(const struct qd_facts *f, json_t *notes)
{
	for (uint32_t i = 0; i < f->config.groups->group_count; i++) {
		const char *text = json_string_value(json_object_get(f->groups[i].shown, "could_run_twice"));
		if (text != NULL) {
			(void)json_array_append_new(notes, qd_document_text(text));
			return;
		}
	}
}

enum qd_case_answer qd_case_standby(const struct qd_case *c, json_t *notes)
{
	enum qd_case_answer fits = QD_CASE_YES;
	if (c->facts->offline)
		return fits;
	for (uint32_t i = 0; i < c->count; i++) {
		const uint64_t nodes = new_nodes(&c->groups[i]);
		for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id)) {
			const json_t *no = probe_result(c, i, "no", id);
			if (is_banned(c, i, id)) {
				qd_document_append(
					notes,
					"But %s is banned for %s: the group is tried there once, because no "
					"other node is available.",
					c->conf->nodes[id].name, c->groups[i].name);
				fits = fits == QD_CASE_NO ? QD_CASE_NO : QD_CASE_UNKNOWN;
			}
			if (no == NULL)
				continue;
			const bool goes_on = has_other_owner(c, i);
			const char *resource = json_string_value(json_object_get(no, "resource"));
			qd_document_append(notes, "But %s could not start %s: %s%s%s. %s",
					   c->conf->nodes[id].name, c->groups[i].name,
					   resource != NULL ? resource : "", resource != NULL ? ": " : "",
					   qd_prop_text(no, "reason"),
					   goes_on ? "It would fail there before another node may get it."
						   : "No other node could either.");
			fits = !goes_on || fits == QD_CASE_NO ? QD_CASE_NO : QD_CASE_UNKNOWN;
		}
	}
	for (uint32_t id = qd_set_next(c->members, 0); id != 0; id = qd_set_next(c->members, id))
		note_unknown(c, id, notes);
	note_slow_stop(c->facts, notes);
	return fits;
}
