/* SPDX-License-Identifier: Apache-2.0 */
/* Records which groups this node has ever started, as one empty file each in state_dir. A node that is no longer a
 * possible owner must prove that these groups have stopped, even after a restart; no proof is needed for other
 * groups. */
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
