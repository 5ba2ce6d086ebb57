/* SPDX-License-Identifier: Apache-2.0 */
/* Implements alerts.script in the root process of quorum-api: queries quorumd like any client, and runs the script for
 * each new alert, one at a time. Never blocks. */
#ifndef QD_API_ALERTS_ALERTS_H
#define QD_API_ALERTS_ALERTS_H

#include "conf/conf.h"

#include <systemd/sd-event.h>

struct qd_alerts; /* opaque */

/* NULL: no script is configured, or the log says why none is run. SIGCHLD and SIGTERM must be blocked. */
struct qd_alerts *qd_alerts_open(sd_event *event, const char *control_socket,
				 const struct qd_conf_alerts *conf);
void qd_alerts_close(struct qd_alerts *a);

#endif
