/* SPDX-License-Identifier: Apache-2.0 */
/* What a node without quorum logs of its proposals. */
#include "unit.h"

#include "core/cluster.h"
#include "daemon/proposal_log.h"

static struct qd_proposal_log proposals;
static struct qd_mono now;

static uint32_t lines_of(enum qd_trace_code code, uint64_t b)
{
	return qd_proposal_log_repeats(&proposals, &(struct qd_trace){.code = code, .b = b}, now) ? 0 : 1;
}

/* One that takes a second, and fails. */
static uint32_t propose(uint64_t nodes, enum qd_cluster_wait reason)
{
	uint32_t lines = lines_of(QD_TRACE_PREPARE, nodes);
	lines += lines_of(QD_TRACE_CLUSTER, QD_CLUSTER_PREPARING);
	now = qd_mono_add(now, qd_span_ms(1000));
	lines += lines_of(QD_TRACE_ABANDON, reason);
	return lines + lines_of(QD_TRACE_CLUSTER, QD_CLUSTER_JOINING);
}

static void once_a_minute(void)
{
	uint32_t lines = 0;
	UNIT_EQUAL(propose(2, QD_WAIT_WITNESS), 4);
	UNIT_EQUAL(propose(2, QD_WAIT_WITNESS), 3);
	for (uint32_t i = 0; i < 600; i++)
		lines += propose(2, QD_WAIT_WITNESS);
	UNIT_EQUAL(lines, 10);
	UNIT_EQUAL(lines_of(QD_TRACE_HELD, 0), 1);
	unit_case("another reason");
	UNIT_EQUAL(propose(2, QD_WAIT_NEWER), 2);
	UNIT_EQUAL(propose(2, QD_WAIT_NEWER), 3);
	unit_case("other nodes");
	UNIT_EQUAL(propose(3, QD_WAIT_NEWER), 4);
	UNIT_EQUAL(propose(3, QD_WAIT_NEWER), 3);
	unit_case("a view forms");
	UNIT_EQUAL(lines_of(QD_TRACE_CLUSTER, QD_CLUSTER_INSTALLING), 1);
	UNIT_EQUAL(propose(3, QD_WAIT_NEWER), 4);
}

static const struct unit_test TESTS[] = {
	{"a proposal that keeps failing is logged once a minute, and anything new at once", once_a_minute},
};

int main(void)
{
	return unit_run("t_proposal_log", TESTS, UNIT_COUNT(TESTS));
}
