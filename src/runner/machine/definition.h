/* SPDX-License-Identifier: Apache-2.0 */
/* Definitions in sealed memory, as they come from quorumd or from a file. */
#ifndef QD_RUNNER_MACHINE_DEFINITION_H
#define QD_RUNNER_MACHINE_DEFINITION_H

#include "supervisor/definition.h"

/* Of a sealed memfd, which the caller closes; with one user. NULL: it is none (why). */
struct qd_definition *qd_definition_take(int fd, char *why, size_t why_cap);
/* To a new file; false: errno. */
bool qd_definition_write(const struct qd_definition *d, const char *file);
/* As qd_definition_take(), of such a file. */
struct qd_definition *qd_definition_read(const char *file, char *why, size_t why_cap);

#endif
