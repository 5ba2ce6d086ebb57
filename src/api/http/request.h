/* SPDX-License-Identifier: Apache-2.0 */
/* Translates the arguments and body of an HTTP request into a control request for quorumd. It does not send that
 * request. */
#ifndef QD_API_HTTP_REQUEST_H
#define QD_API_HTTP_REQUEST_H

#include "api/http/exchange.h"

struct qd_request {
	struct qd_control_request control;
	int fd;		  /* a text beside it, the caller closes it; -1: none */
	uint64_t wait_us; /* an empty log, or a status between two views, is asked for again for so long */
};

/* Why it cannot be asked: an HTTP status, a code for programs, a text for people. All static. */
struct qd_request_problem {
	unsigned int status;
	const char *code;
	const char *text;
};

/* False: *problem says why. `snapshot` is the newest, NULL: quorumd is away. */
bool qd_request_read(const struct qd_exchange *x, const struct qd_control_snapshot *snapshot,
		     struct qd_request *out, struct qd_request_problem *problem);

/* Its URL has a named argument. What only makes a URL unique, as "?17" or "?_=17", is none. */
bool qd_request_has_query(const struct qd_exchange *x);

/* Who is at the other end of its connection. */
void qd_request_author(const struct qd_exchange *x, struct qd_author *out);

/* Its words for the audit log, also where it cannot be read whole. False: it is no order. */
bool qd_request_describe(const struct qd_exchange *x, const struct qd_control_snapshot *snapshot,
			 char to[QD_AUDIT_ORDER_MAX]);

#endif
