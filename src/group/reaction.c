/* SPDX-License-Identifier: Apache-2.0 */
#include "group/reaction.h"

#include "base/assert.h"

enum qd_reaction qd_reaction_to(const struct qd_reactions *rules, struct qd_fault fault)
{
	qd_assert((unsigned)fault.cause < QD_CAUSE_COUNT);
	for (uint32_t i = 0; i < QD_STATUS_RULES_MAX && rules->statuses[i] != 0; i++)
		if (rules->statuses[i] == fault.status)
			return (enum qd_reaction)rules->by_status[i];
	return (enum qd_reaction)rules->by_cause[fault.cause];
}

bool qd_reactions_are_good(const struct qd_reactions *rules)
{
	bool good = true;
	for (uint32_t i = 0; i < QD_CAUSE_COUNT; i++)
		good = good && rules->by_cause[i] < QD_REACT_COUNT;
	for (uint32_t i = 0; i < QD_STATUS_RULES_MAX; i++)
		good = good && rules->by_status[i] < QD_REACT_COUNT;
	return good;
}

const char *qd_cause_name(enum qd_cause cause)
{
	static const char *const names[QD_CAUSE_COUNT] = {"monitor",	"start",      "check_tcp",
							  "check_http", "check_file", "check_ping"};
	qd_assert((unsigned)cause < QD_CAUSE_COUNT);
	return names[cause];
}

const char *qd_reaction_name(enum qd_reaction reaction)
{
	static const char *const names[QD_REACT_COUNT] = {"", "restart", "move", "wait", "stop"};
	qd_assert((unsigned)reaction < QD_REACT_COUNT);
	return names[reaction];
}
