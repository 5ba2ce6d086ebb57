/* SPDX-License-Identifier: Apache-2.0 */
/* Why a node is unfit, by its news (docs/internals/membership.md section 8). */
#include "api/render/why_state.h"

#include <inttypes.h>
#include <stdio.h>

/* The gravest first. A store and a configuration have sentences of their own. */
static const struct cause {
	uint32_t flags;
	const char *code;
	const char *text;
} CAUSES[] = {
	{QD_NEWS_STOP_STUCK | QD_NEWS_JOIN_ONLY, "reset",
	 "a stop is stuck there. Its other groups leave, and then the machine is reset"},
	{QD_NEWS_STOP_STUCK, "stop-stuck", "a stop is stuck there"},
	{QD_NEWS_NO_EXEC, "no-exec",
	 "it cannot execute programs. Check its system disk, memory and process limits"},
	{QD_NEWS_LOSSY, "lossy", "all its links lose packets. Check its cables and switch ports"},
	{QD_NEWS_FLAPS, "flaps",
	 "it has dropped out of the membership too often. Check its networks and its load"},
	{QD_NEWS_UNWRITABLE, "store", NULL},
	{QD_NEWS_BAD_CONFIG, "configuration", NULL},
};

static const struct cause *cause_of(const struct qd_control_snapshot *s, uint32_t id)
{
	const bool is_heard = id == s->node_id || qd_set_has(s->views.hears, id);
	/* It only suspects its cable: the others may be dead. */
	const bool is_alone = id == s->node_id && (s->views.hears & ~qd_set_of(id)) == 0;
	const uint64_t flags = s->views.news_flags[id - 1] & ~(uint64_t)(is_alone ? QD_NEWS_LOSSY : 0);
	for (size_t i = 0; is_heard && i < sizeof(CAUSES) / sizeof(CAUSES[0]); i++)
		if ((flags & CAUSES[i].flags) == CAUSES[i].flags)
			return &CAUSES[i];
	return NULL;
}

const char *qd_why_unfit_code(const struct qd_control_snapshot *s, uint32_t id)
{
	const struct cause *cause = cause_of(s, id);
	return cause != NULL ? cause->code : NULL;
}

/* Of the links between this node and that one; of all if it is this one. NULL: none has lost anything. */
static const struct qd_control_link *worst_link(const struct qd_control_snapshot *s, uint32_t id)
{
	const struct qd_control_link *worst = NULL;
	for (const struct qd_control_link *l = s->links; l < s->links + s->link_count; l++)
		if ((id == s->node_id || l->node == id) && l->lost > (worst != NULL ? worst->lost : 0))
			worst = l;
	return worst;
}

static void describe_extent(const struct qd_control_snapshot *s, uint32_t id, uint32_t flags, char *to,
			    size_t cap_bytes)
{
	const struct qd_control_link *link = flags == QD_NEWS_LOSSY ? worst_link(s, id) : NULL;
	if (link != NULL)
		(void)snprintf(to, cap_bytes,
			       " The link between %s and %s on network %" PRIu32 " has lost %" PRIu64
			       " of %" PRIu64 " heartbeats.",
			       qd_why_name(s, s->node_id), qd_why_name(s, link->node), link->network,
			       link->lost, link->lost + link->exchanges);
	else if (flags == QD_NEWS_FLAPS && id == s->node_id && s->views.flaps_s != 0)
		(void)snprintf(to, cap_bytes,
			       " This ends in %" PRIu32 " s, or by \"quorumctl node resume %s\".",
			       s->views.flaps_s, qd_why_name(s, id));
	else if (flags == QD_NEWS_FLAPS)
		(void)snprintf(to, cap_bytes, " \"quorumctl status\" there says when this ends.");
}

bool qd_why_unfit(const struct qd_control_snapshot *s, uint32_t id, char *to, size_t cap_bytes)
{
	const struct cause *cause = cause_of(s, id);
	char extent[QD_WHY_TEXT_MAX / 2] = "";
	if (cause == NULL || cause->text == NULL)
		return false;
	describe_extent(s, id, cause->flags, extent, sizeof(extent));
	(void)snprintf(to, cap_bytes, "Node %s is unfit, and is chosen last for groups: %s.%s",
		       qd_why_name(s, id), cause->text, extent);
	return true;
}

bool qd_why_lossy_link(const struct qd_control_snapshot *s, uint32_t id, char *to, size_t cap_bytes)
{
	char extent[QD_WHY_TEXT_MAX / 2] = "";
	if (qd_why_flagged(s, qd_set_of(id), QD_CONTROL_LOSSY_LINKS) == 0 ||
	    qd_why_flagged(s, qd_set_of(id) | qd_set_of(s->node_id), QD_NEWS_LOSSY) != 0)
		return false;
	describe_extent(s, id, QD_NEWS_LOSSY, extent, sizeof(extent));
	(void)snprintf(to, cap_bytes,
		       "Packets to node %s are lost. Check the cables and switch ports at both ends.%s",
		       qd_why_name(s, id), extent);
	return true;
}
