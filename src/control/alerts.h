/* SPDX-License-Identifier: Apache-2.0 */
/* The keys below `alerts`, on their way from quorumd to quorum-api, which reads no configuration: a file beside the control
 * socket that quorumd writes before quorum-api is started. It runs nothing. */
#ifndef QD_CONTROL_ALERTS_H
#define QD_CONTROL_ALERTS_H

#include "conf/conf.h"

/* The file is there afterwards only if conf has a script. False: errno. */
bool qd_control_alerts_write(const struct qd_conf *conf);

/* Without the file, out->script is "". False: why; also of a file that anybody but root could have written. */
bool qd_control_alerts_read(const char *control_socket, struct qd_conf_alerts *out, char *why,
			    size_t why_bytes);

#endif
