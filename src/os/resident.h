/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a program that holds a lease independent of the system disk, which may hang. */
#ifndef QD_OS_RESIDENT_H
#define QD_OS_RESIDENT_H

#include <stdbool.h>

/* Reads what would be read at its first use: all pages of the program and its libraries, and the time zone. Those pages
 * are locked now, and other memory when it is touched. False: memory is not locked (errno). */
bool qd_resident_load(void);

#endif
