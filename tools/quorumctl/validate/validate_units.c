/* SPDX-License-Identifier: Apache-2.0 */
/* The units of systemd that groups name: they are there, and nobody but the cluster starts them. */
#include "tools/quorumctl/validate/validate.h"

#include "conf/groups.h"
#include "os/systemd/unit.h"

enum { LIMIT_MS = 10000 };

/* False: systemd does not answer, and is not asked again. */
static bool check_unit(struct qd_validate *v, const struct qd_table_group *g, uint32_t i)
{
	struct qd_findings *f = &v->findings;
	const char *unit = qd_table_text(v->groups, qd_table_resources(v->groups)[i].agent);
	char thing[QD_GROUP_PATH_MAX];
	struct qd_unit_seen seen;
	qd_conf_groups_path(v->groups, i, thing);
	qd_unit_query(unit, qd_span_ms(LIMIT_MS), &seen);
	if (!seen.answered) {
		qd_findings_add(f, QD_FINDING_UNSEEN, thing, "%s", seen.why);
		qd_findings_fix(f, "run it again where systemd and its system bus run");
	} else if (seen.boots) {
		qd_findings_add(
			f, QD_FINDING_WARNING, thing,
			"%s is enabled: systemd starts it at boot, also while the group runs elsewhere",
			unit);
		qd_findings_fix(f, "systemctl disable %s", unit);
	} else if (seen.loaded) {
		qd_findings_add(f, QD_FINDING_PASSED, thing, "%s is there, and not enabled", unit);
	} else if (qd_set_has(qd_table_owners(g), v->conf.node_id)) {
		qd_findings_add(f, QD_FINDING_WARNING, thing, "%s", seen.why);
		qd_findings_fix(f, "fix that, or remove this node from the group's owners");
	}
	return seen.answered;
}

void qd_validate_units(struct qd_validate *v)
{
	for (uint32_t at = 0; v->groups != NULL && at < v->groups->group_count; at++) {
		const struct qd_table_group *g = &qd_table_groups(v->groups)[at];
		if (qd_table_is_foreign(g, v->conf.node_id))
			continue;
		for (uint32_t i = g->first; i < g->first + g->count; i++)
			if (qd_table_resources(v->groups)[i].kind == QD_AGENT_SYSTEMD && !check_unit(v, g, i))
				return;
	}
}
