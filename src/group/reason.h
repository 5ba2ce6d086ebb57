/* SPDX-License-Identifier: Apache-2.0 */
/* Why a group is as it is on a node. Programs go by the code; the sentence that travels with it is for people. Pure. */
#ifndef QD_GROUP_REASON_H
#define QD_GROUP_REASON_H

/* The numbers are in reports between nodes. Each code but NONE and NOT_CONFIGURED is about one resource. */
enum qd_reason_code {
	QD_REASON_NONE = 0,
	QD_REASON_FAILED,	   /* its start, check or resume */
	QD_REASON_FAILED_BY_ORDER, /* "quorumctl resource fail" */
	QD_REASON_WAITS,	   /* its start is repeated without a failure */
	QD_REASON_DEGRADED,	   /* it runs, and its agent says that it needs attention */
	QD_REASON_SLOW_CHECK,	   /* within slow_checks */
	QD_REASON_CHECK_REPEATED,  /* the node, or its disks, did not complete the check */
	QD_REASON_NOT_SUSPENDED,   /* so the group is stopped */
	QD_REASON_NOT_STOPPED,	   /* stuck: no check proves its stop */
	QD_REASON_UNKILLABLE,	   /* stuck: its processes survive SIGKILL */
	QD_REASON_DISKS_LOST,
	QD_REASON_EVICTED,
	QD_REASON_NOT_CONFIGURED, /* a start was ordered for a group that the runner does not have */
	QD_REASON_PENDING,	  /* its start or stop is taking its time */
	QD_REASON_AILING,	  /* its check fails in maintenance */
	QD_REASON_NO_MEMORY,	  /* on its node */
	QD_REASON_COUNT,
};

#endif
