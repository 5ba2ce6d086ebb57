/* SPDX-License-Identifier: Apache-2.0 */
/* The words for yes and no, wherever a person or a program writes one: in settings, and in the parameters of agents. */
#ifndef QD_BASE_SWITCH_H
#define QD_BASE_SWITCH_H

#include <stdbool.h>

#define QD_SWITCH_EXPECTED "true or false"

/* on, yes, true and 1, or off, no, false and 0, in any letter case. False: it is none of them, and *out is unchanged. */
bool qd_switch_read(const char *text, bool *out);

#endif
