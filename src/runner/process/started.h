/* SPDX-License-Identifier: Apache-2.0 */
/* Which groups this node has ever started: an empty file for each in state_dir. A node that is no owner any more has to prove that
 * these have stopped, also after a restart; about all others it is not asked. */
#ifndef QD_RUNNER_PROCESS_STARTED_H
#define QD_RUNNER_PROCESS_STARTED_H

#include <stdbool.h>

struct qd_started {
	const char *state_dir; /* "": there is none */
	const char *group;
};

/* By the process that becomes its start, where a disk that hangs holds up nobody else. False: errno. */
bool qd_started_note(const struct qd_started *s);
/* True, too, when that cannot be told. */
bool qd_started_is_noted(const struct qd_started *s);
void qd_started_forget(const struct qd_started *s);

#endif
