/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-api's log, on standard error. Never blocks: a line that cannot be written at once is dropped and counted. */
#ifndef QD_API_HTTP_LOG_H
#define QD_API_HTTP_LOG_H

#include <syslog.h>

/* `priority` is syslog's: LOG_ERR, LOG_WARNING or LOG_NOTICE. Texts of others stay text (base/text.h). */
__attribute__((format(printf, 2, 3))) void qd_api_log(int priority, const char *format, ...);

#endif
