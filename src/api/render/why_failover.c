/* SPDX-License-Identifier: Apache-2.0 */
#include "api/render/why_failover.h"

#include "api/render/why_standby.h"
#include "api/render/why_state.h"
#include "api/render/why_store.h"

#include <stdio.h>

static enum qd_failover_answer answer_for(enum qd_group_why why)
{
	if (why == QD_WHY_NONE)
		return QD_FAILOVER_UNKNOWN;
	if (why == QD_WHY_MAINTENANCE)
		return QD_FAILOVER_MAINTENANCE;
	if (why == QD_WHY_NOBODY)
		return QD_FAILOVER_NO_OWNER;
	/* QD_WHY_MOVES: a copy cannot be stopped. */
	return qd_group_is_given_up(why) || why == QD_WHY_MOVES ? QD_FAILOVER_FAILED : QD_FAILOVER_RELATIONS;
}

static const char *kept_out_by(const struct qd_control_groups *g, uint32_t i)
{
	static const char *const names[QD_HANG_GUARD_COUNT] = {NULL, "nothing", "watchdog"};
	return qd_table_is_keyed(qd_control_groups_table(g), qd_control_group_definition(g, i))
		       ? "reservations"
		       : names[qd_control_group_codes(g, i).hang_guard];
}

struct qd_failover qd_why_failover(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
				   uint32_t i)
{
	const struct qd_table_group *group = qd_control_group_definition(g, i);
	const struct qd_control_group_codes codes = qd_control_group_codes(g, i);
	struct qd_failover f = {.from = g->list[i].node};
	if (f.from == 0 || group->farm != 0 || group->wanted == 0 || !s->views.quorate ||
	    qd_control_group_is_unheard(g, i))
		return (struct qd_failover){0};
	f.kept_out_by = kept_out_by(g, i);
	if ((qd_table_owners(group) & s->members & ~qd_set_of(f.from)) == 0) {
		f.answer = QD_FAILOVER_ONLY_OWNER;
	} else if (codes.next == 0 && codes.why_none != QD_WHY_NONE) {
		f.answer = answer_for((enum qd_group_why)codes.why_none);
	} else if (qd_set_has(qd_why_needed_nodes(s), f.from)) {
		f.answer = QD_FAILOVER_NO_QUORUM;
	} else if (codes.next != 0) {
		f.to = codes.next;
		f.answer = qd_why_standby(s, g, i, f.to).could == QD_READINESS_NO ? QD_FAILOVER_STANDBY_UNABLE
										  : QD_FAILOVER_POSSIBLE;
	}
	return f;
}

static const struct {
	const char *code;
	const char *cause;
} REASONS[QD_FAILOVER_ANSWER_COUNT] = {
	[QD_FAILOVER_NO_QUORUM] = {"quorum", NULL},
	[QD_FAILOVER_MAINTENANCE] = {"maintenance", "it is in maintenance"},
	[QD_FAILOVER_ONLY_OWNER] = {"only-owner", "it has no other owner"},
	[QD_FAILOVER_NO_OWNER] = {"no-owner", "no other owner takes groups"},
	[QD_FAILOVER_FAILED] = {"failed", "it has failed on the other nodes"},
	[QD_FAILOVER_RELATIONS] = {"relations", "its relations to other groups leave it no node"},
	[QD_FAILOVER_STANDBY_UNABLE] = {"standby", "the next node could not start it"},
};

const char *qd_failover_code(enum qd_failover_answer answer)
{
	qd_assert((unsigned)answer < QD_FAILOVER_ANSWER_COUNT);
	return REASONS[answer].code;
}

static void describe_cause(const struct qd_control_snapshot *s, const struct qd_table_group *group,
			   const struct qd_failover *f, char *to, size_t cap_bytes)
{
	const uint64_t others = qd_table_owners(group) & s->members & ~qd_set_of(f->from);
	const uint64_t away = others & ~s->views.members,
		       paused = others & ~away & s->views.header.votes.paused;
	const uint64_t named = paused != 0 ? paused : away;
	const uint64_t stores = others & qd_why_stores(s, QD_STORE_UNWRITABLE);
	if (f->answer == QD_FAILOVER_NO_QUORUM)
		qd_why_needed_cause(s, f->from, to, cap_bytes);
	else if (f->answer == QD_FAILOVER_NO_OWNER && stores != 0)
		(void)snprintf(to, cap_bytes, "the state store of %s cannot be written",
			       qd_why_names(s, stores).text);
	else if (f->answer == QD_FAILOVER_NO_OWNER && named != 0)
		(void)snprintf(to, cap_bytes, "%s %s %s", qd_why_names(s, named).text,
			       qd_set_count(named) == 1 ? "is" : "are", paused != 0 ? "paused" : "not up");
	else if (f->answer == QD_FAILOVER_STANDBY_UNABLE)
		(void)snprintf(to, cap_bytes, "node %s could not start it", qd_why_name(s, f->to));
	else
		(void)snprintf(to, cap_bytes, "%s", REASONS[f->answer].cause);
}

bool qd_why_failover_text(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			  char *to, size_t cap_bytes)
{
	const struct qd_failover f = qd_why_failover(s, g, i);
	const char *name = qd_control_group_name(g, i);
	char cause[QD_WHY_TEXT_MAX * 2 / 3];
	to[0] = '\0';
	if (f.answer == QD_FAILOVER_POSSIBLE) {
		(void)snprintf(to, cap_bytes, "If %s fails, group %s goes to %s.", qd_why_name(s, f.from),
			       name, qd_why_name(s, f.to));
	} else if (qd_failover_is_none(f.answer)) {
		describe_cause(s, qd_control_group_definition(g, i), &f, cause, sizeof(cause));
		(void)snprintf(to, cap_bytes, "If %s fails, group %s has no node to go to: %s.",
			       qd_why_name(s, f.from), name, cause);
	}
	return to[0] != '\0';
}
