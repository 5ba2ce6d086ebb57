/* SPDX-License-Identifier: Apache-2.0 */
/* The daemon's log: writes lines to standard error, with the level in journald's format if journald is the reader. It
 * never blocks, because a renewal cannot wait for a log: a line that cannot be written at once is dropped and counted.
 *
 * Levels: error, someone must act; warning, a protection is missing or exhausted; notice, a state change; debug, only
 * for the flight recorder unless requested. */
#ifndef QD_DAEMON_SHELL_LOG_H
#define QD_DAEMON_SHELL_LOG_H

#include "core/trace.h"

#include <stdint.h>

void qd_shell_log_level(enum qd_trace_level level); /* lines below are not written; default NOTICE */
void qd_shell_log(enum qd_trace_level level, const char *text);
uint64_t qd_shell_log_dropped(void);

#endif
