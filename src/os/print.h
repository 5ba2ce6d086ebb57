/* SPDX-License-Identifier: Apache-2.0 */
/* Prints lines for a person at a terminal. Control characters in names, paths and foreign messages are
 * escaped (base/text.h). A write error is not returned: the caller checks the stream. Daemons log with
 * os/logger.h. */
#ifndef QD_OS_PRINT_H
#define QD_OS_PRINT_H

#include <stdarg.h>
#include <stdio.h>

/* One line: the formatted text and a line break. */
__attribute__((format(printf, 2, 3))) void qd_print(FILE *to, const char *format, ...);
__attribute__((format(printf, 2, 0))) void qd_print_args(FILE *to, const char *format, va_list args);

/* A part of a line. */
void qd_print_text(FILE *to, const char *text, size_t len_bytes);

#endif
