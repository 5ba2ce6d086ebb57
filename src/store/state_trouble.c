/* SPDX-License-Identifier: Apache-2.0 */
#include "store/state_trouble.h"

#include <string.h>

enum qd_state_change qd_state_trouble_note(struct qd_state_trouble *t, bool ok,
					   const char why[QD_CONFIGS_WHY_MAX])
{
	const bool failed = t->failing;
	const bool same = strncmp(t->why, why, sizeof t->why) == 0;
	t->failing = !ok;
	memcpy(t->why, why, sizeof t->why);
	if (ok && failed)
		return QD_STATE_CHANGE_WELL;
	return same && t->failing == failed ? QD_STATE_CHANGE_NONE
	       : why[0] != '\0'		    ? QD_STATE_CHANGE_TROUBLE
					    : QD_STATE_CHANGE_NONE;
}
