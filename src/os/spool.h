/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the latest output lines of many sources in one directory, in separate files that outlive the writing
 * process. It works only on a memory file system, because the writer has deadlines and a disk can block. */
#ifndef QD_OS_SPOOL_H
#define QD_OS_SPOOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	QD_SPOOL_BYTES = 32768, /* of one source: from half of it on the older half goes */
	QD_SPOOL_NAME_MAX = 160,
};

/* Make the folder, for this user alone. False (errno): there is none; ENOTSUP: it is on no memory file system. */
bool qd_spool_make(const char *folder);

/* Whether qd_spool_make() has succeeded with it. */
bool qd_spool_is_there(const char *folder);

/* Whole lines, each with its newline; all get this instant. `name` is that of a file. What cannot be written is lost. */
void qd_spool_put(const char *folder, const char *name, int64_t unix_ms, const char *lines, size_t len_bytes);

/* What there is, oldest first, one line after the other. */
typedef void qd_spool_line_fn(void *context, int64_t unix_ms, const char *line, size_t len_bytes);
void qd_spool_read(const char *folder, const char *name, qd_spool_line_fn *fn, void *context);

#endif
