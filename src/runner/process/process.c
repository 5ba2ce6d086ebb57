/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/process/process.h"

#include "runner/process/secrets.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

_Static_assert((int)QD_SECRETS_WHY_MAX <= (int)QD_SCRIPT_COPY_WHY_MAX, "room for its reason");

const char *const *qd_process_prepare_agent(const struct qd_process_start *start,
					    char why[QD_SCRIPT_COPY_WHY_MAX])
{
	const struct qd_started *started = start->context;
	/* A full disk keeps no service down. */
	if (started != NULL && !qd_started_note(started))
		(void)dprintf(STDERR_FILENO, "<4>the start cannot be noted in %s: %s\n", started->state_dir,
			      strerrordesc_np(errno));
	return qd_secrets_resolve(start->variables, started != NULL, why);
}
