/* SPDX-License-Identifier: Apache-2.0 */
/* Code shared by the OCF agents that are written in C: exit statuses, parameters, and reporting the reason for a
 * failure. */
#ifndef QD_OCF_ACTION_H
#define QD_OCF_ACTION_H

/* OCF resource agent API 1.1. */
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
	QD_OCF_DEGRADED = 190, /* of monitor: it runs, and needs attention */
};

/* Of the environment; "" where it is not set. */
const char *qd_ocf_variable(const char *name);

/* Prints the reason, which the cluster shows, and returns `status`. */
enum qd_ocf_status qd_ocf_fail(enum qd_ocf_status status, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

#endif
