/* SPDX-License-Identifier: Apache-2.0 */
/* One run of alerts.script, supervised by a separate process, so that neither the script nor its file system can delay
 * anything else. */
#ifndef QD_API_ALERTS_RUN_H
#define QD_API_ALERTS_RUN_H

#include "conf/conf.h"

#include <jansson.h>
#include <sys/types.h>

/* `alert`: texts by the names of their variables, without QUORUMD_. The id of a child that ends when nothing of the script is
 * left, and has logged what went wrong; or -1 (errno). It takes the script with it when the caller ends. SIGCHLD and SIGTERM
 * must be blocked. */
pid_t qd_alert_run(const struct qd_conf_alerts *conf, const json_t *alert);

#endif
