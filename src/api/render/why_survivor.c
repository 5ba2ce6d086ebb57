/* SPDX-License-Identifier: Apache-2.0 */
/* What the leader's death would do to the others' groups, where they need the tiebreaker that it holds. */
#include "api/render/why_state.h"

void qd_why_survivor(const struct qd_control_snapshot *s, struct qd_why *w)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t tiebreaker = qd_conf_header_tiebreakers(&v->head);
	if (!s->has_groups || v->leader == 0 || v->tiebreaker_holder != v->leader)
		return;
	const uint64_t left = v->members & ~qd_set_of(v->leader);
	if (left == 0 || qd_conf_header_quorate(&v->head, left, 0) ||
	    !qd_conf_header_quorate(&v->head, left, tiebreaker))
		return;
	const char *name = (tiebreaker & QD_TIEBREAKER_DISK) != 0 ? "quorum disk" : "witness";
	if (v->survivor != 0)
		qd_why_add(w, "If %s dies, %s keeps its lease until it has the %s: its groups run on.",
			   qd_why_name(s, v->leader), qd_why_name(s, v->survivor), name);
	else
		qd_why_add(
			w,
			"If %s dies, the other groups are suspended or stopped until its %s is taken over.",
			qd_why_name(s, v->leader), name);
}
