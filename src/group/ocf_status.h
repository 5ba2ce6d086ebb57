/* SPDX-License-Identifier: Apache-2.0 */
/* The exit statuses of the OCF resource agent API 1.1. Pure. */
#ifndef QD_GROUP_OCF_STATUS_H
#define QD_GROUP_OCF_STATUS_H

enum qd_ocf_status {
	QD_OCF_SUCCESS = 0,
	QD_OCF_GENERIC = 1,
	QD_OCF_ARGS = 2,
	QD_OCF_UNIMPLEMENTED = 3,
	QD_OCF_INSTALLED = 5,
	QD_OCF_CONFIGURED = 6,
	QD_OCF_NOT_RUNNING = 7,
	QD_OCF_RUNNING_PROMOTED = 8,
	QD_OCF_NOT_NOW = 160,  /* quorumd's own: no other node could start it either */
	QD_OCF_LACKS = 161,    /* of quorumd's agents: the node lacks a carrier or the bus */
	QD_OCF_EXPOSED = 162,  /* quorum-agent's own: it runs, and freezing it is not enough */
	QD_OCF_DEGRADED = 190, /* of monitor: it runs, and needs attention */
};

#endif
