/* SPDX-License-Identifier: Apache-2.0 */
/* Detects a node outside this cluster that holds or requests the witness or the quorum disk with this cluster's key.
 * quorumd logs it, and quorum-api reports it to clients. */
#ifndef QD_CONTROL_STRANGER_H
#define QD_CONTROL_STRANGER_H

#include "control/control.h"

#include <inttypes.h>
#include <stdio.h>

/* A node that was just removed is still heard, or a member, until it has handed over. */
static inline bool qd_control_is_stranger(const struct qd_control_snapshot *s, uint32_t id)
{
	const uint64_t known = s->members | s->views.members | s->views.hears;
	return id >= QD_NODE_ID_MIN && id <= QD_NODES_MAX && id != s->node_id && !qd_set_has(known, id);
}

/* A sentence about it; false: there is none. */
static inline bool qd_control_stranger(const struct qd_control_snapshot *s, char *text, size_t cap_bytes)
{
	const struct qd_arbiter_status *a = &s->arbiter;
	const bool known = s->has_witness && s->witness.known;
	const bool wanted = known && qd_control_is_stranger(s, s->witness.rival);
	const uint32_t locker = wanted ? s->witness.rival : s->witness.holder;
	const bool witness = known && qd_control_is_stranger(s, locker);
	const bool disk = a->hold != QD_HOLD_FOREIGN && qd_control_is_stranger(s, a->owner_node);
	if (!witness && !disk)
		return false;
	(void)snprintf(text, cap_bytes,
		       "The %s is %s by node %" PRIu32
		       ", which this cluster does not have: another cluster uses "
		       "the same %s (give each its own%s), or a node that was removed still runs (stop it).",
		       witness ? "witness's lock" : "quorum disk", wanted ? "asked for" : "held",
		       witness ? locker : a->owner_node, witness ? "key file" : "disk",
		       witness ? ", by quorumctl keygen" : "");
	return true;
}

#endif
