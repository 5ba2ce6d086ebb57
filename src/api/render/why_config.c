/* SPDX-License-Identifier: Apache-2.0 */
/* Who has not got the newest configuration, and why. */
#include "api/render/why_state.h"

#include <inttypes.h>
#include <stdio.h>

enum { ON_ITS_WAY_MS = 2000 }; /* for so long there is nothing to say about it */

enum lack {
	LACK_NONE = 0,
	LACK_PORT,  /* its text is not asked for */
	LACK_TEXT,  /* it is, and nothing comes of that */
	LACK_STORE, /* it needs no text */
	LACK_COUNT,
};

static enum lack lack_of(const struct qd_control_snapshot *s, uint32_t id)
{
	const struct qd_cluster_status *v = &s->views;
	const bool stuck = (v->news_flags[id - 1] & QD_NEWS_STUCK) != 0;
	const bool waited_for = (qd_set_has(v->members, id) || stuck) && qd_set_has(v->hears, id);
	if (id == s->node_id || !waited_for || qd_tag_compare(v->tags[id - 1], v->header.tag) >= 0)
		return LACK_NONE;
	if (qd_mono_before(s->now, qd_mono_add(s->spread.since, qd_span_ms(ON_ITS_WAY_MS))))
		return LACK_NONE;
	if (qd_tag_compare(v->tags[id - 1], s->spread.text_tag) >= 0)
		return stuck ? LACK_STORE : LACK_NONE;
	return qd_set_has(s->spread.asked, id) ? LACK_TEXT : LACK_PORT;
}

static void write_reason(const struct qd_control_snapshot *s, enum lack lack, char *to, size_t cap_bytes)
{
	switch (lack) {
	case LACK_PORT:
		(void)snprintf(to, cap_bytes,
			       "its text is not being fetched from this node. Is TCP port %" PRIu32
			       " of this node open to them?",
			       s->spread.port);
		return;
	case LACK_TEXT:
		(void)snprintf(to, cap_bytes,
			       "its text was fetched, but is not stored. \"quorumctl why\" there says more.");
		return;
	case LACK_STORE:
		(void)snprintf(to, cap_bytes, "the state store there takes no write.");
		return;
	case LACK_NONE:
	case LACK_COUNT:
		break;
	}
	QD_UNREACHABLE("a reason for a configuration that has arrived");
}

bool qd_why_config(const struct qd_control_snapshot *s, char *to, size_t cap_bytes)
{
	const struct qd_tag *tag = &s->views.header.tag;
	char reason[QD_WHY_TEXT_MAX / 4];
	if (s->spread.why[0] != '\0') {
		(void)snprintf(to, cap_bytes, "This node does not get the newest configuration: %s",
			       s->spread.why);
		return true;
	}
	if (s->views.leader != s->node_id)
		return false;
	/* The gravest reason, and those whom it holds up: the next one is said when that is fixed. */
	for (uint32_t lack = LACK_COUNT - 1; lack > LACK_NONE; lack--) {
		uint64_t set = 0;
		for (uint32_t id = qd_set_next(s->members, 0); id != 0; id = qd_set_next(s->members, id))
			set |= lack_of(s, id) == (enum lack)lack ? qd_set_of(id) : 0;
		if (set == 0)
			continue;
		write_reason(s, (enum lack)lack, reason, sizeof(reason));
		(void)snprintf(to, cap_bytes,
			       "A change waits: configuration %" PRIu64 ".%" PRIu64 " has not reached %s: %s",
			       tag->epoch, tag->version, qd_why_names(s, set).text, reason);
		return true;
	}
	if (s->spread.unasked[0] == '\0')
		return false;
	(void)snprintf(to, cap_bytes,
		       "The last change of the configuration was refused: %s. Is TCP port %" PRIu32
		       " open between the nodes? Then try it again.",
		       s->spread.unasked, s->spread.port);
	return true;
}
