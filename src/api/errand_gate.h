/* SPDX-License-Identifier: Apache-2.0 */
/* Root's end of the console's commands. It takes the process without rights for a stranger: the switches and the second
 * password are judged here, and that process never reads the password's file. What steers or applies is carried out as
 * the order of a route is; a text is first checked by a child, for that runs agents. It reads no HTTP and no JSON from there. */
#ifndef QD_API_ERRAND_GATE_H
#define QD_API_ERRAND_GATE_H

#include "api/server.h"
#include "conf/check/console_files.h"

#include <systemd/sd-event.h>

/* The texts are borrowed while the gate is open. */
struct qd_errand_gate_config {
	const char *socket;   /* quorum-api's, for the plan */
	struct qd_http *http; /* root's; it is closed after the gate */
	bool actions;
	struct qd_console_names names; /* without `configure_password` nothing is configured */
};

struct qd_errand_gate; /* opaque */

/* SIGCHLD and SIGTERM are blocked. NULL: errno. */
struct qd_errand_gate *qd_errand_gate_open(sd_event *event, const struct qd_errand_gate_config *config);
void qd_errand_gate_close(struct qd_errand_gate *g); /* takes NULL; what runs is ended */

/* The other end, for the process without rights; it stays the gate's. */
int qd_errand_gate_fd(const struct qd_errand_gate *g);

#endif
