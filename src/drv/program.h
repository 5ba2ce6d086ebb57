/* SPDX-License-Identifier: Apache-2.0 */
/* What our programs do at their start. */
#ifndef QD_DRV_PROGRAM_H
#define QD_DRV_PROGRAM_H

#include <stdbool.h>
#include <stdint.h>

enum { QD_PROGRAM_BYTES = 512 };

/* A program beside our own binary (a build tree), else the installed one. */
void qd_program_find(const char *name, char to[QD_PROGRAM_BYTES]);

/* This thread gives up all capabilities but these, a bit each. False: errno. */
bool qd_program_keep_rights(uint32_t keep);

#endif
