/* SPDX-License-Identifier: Apache-2.0 */
/* The witness's log, on stderr, with a level prefix if systemd is the reader. Levels: error, someone must act; warning,
 * someone should know; notice, a state change. */
#ifndef QD_WITNESS_LOG_H
#define QD_WITNESS_LOG_H

enum qd_log_level {
	QD_LOG_ERROR = 3,
	QD_LOG_WARNING = 4,
	QD_LOG_NOTICE = 5,
};

__attribute__((format(printf, 2, 3))) void qd_log(enum qd_log_level level, const char *format, ...);

#endif
