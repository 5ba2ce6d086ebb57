/* SPDX-License-Identifier: Apache-2.0 */
/* The root process's side of the console's privileged commands. It does not trust the unprivileged process: the
 * console's switches and the second password are checked here, and that process never reads the file of that password.
 * A command that controls the cluster or applies a configuration is executed like the order of an API route. A child
 * first checks a configuration text, because the check runs agents. No HTTP or JSON from the unprivileged process is
 * parsed here. */
#ifndef QD_API_PRIVCMD_GATE_H
#define QD_API_PRIVCMD_GATE_H

#include "api/server.h"
#include "conf/check/console_files.h"

#include <systemd/sd-event.h>

/* The texts are borrowed while the gate is open. */
struct qd_privcmd_gate_config {
	const char *socket;   /* quorum-api's, for the plan */
	struct qd_http *http; /* root's; it is closed after the gate */
	bool actions;
	struct qd_console_names names; /* without `configure_password` nothing is configured */
};

struct qd_privcmd_gate; /* opaque */

/* SIGCHLD and SIGTERM are blocked. NULL: errno. */
struct qd_privcmd_gate *qd_privcmd_gate_open(sd_event *event, const struct qd_privcmd_gate_config *config);
void qd_privcmd_gate_close(struct qd_privcmd_gate *g); /* takes NULL; what runs is ended */

/* The other end, for the process without rights; it stays the gate's. */
int qd_privcmd_gate_fd(const struct qd_privcmd_gate *g);

#endif
