/* SPDX-License-Identifier: Apache-2.0 */
#include "api/console/privcmd_order.h"

#include "base/assert.h"
#include "control/text.h"
#include "os/print.h"
#include "order/apply.h"

#include <stdio.h>
#include <stdlib.h>

enum qd_verb qd_privcmd_order_verb(const struct qd_privcmd *c)
{
	static const enum qd_verb verbs[QD_PRIVCMD_COUNT] = {
		[QD_PRIVCMD_GROUP_START] = QD_VERB_GROUP_START,
		[QD_PRIVCMD_GROUP_STOP] = QD_VERB_GROUP_STOP,
		[QD_PRIVCMD_GROUP_MOVE] = QD_VERB_GROUP_MOVE,
		[QD_PRIVCMD_GROUP_RESET] = QD_VERB_GROUP_RESET,
		[QD_PRIVCMD_NODE_PAUSE] = QD_VERB_NODE_PAUSE,
		[QD_PRIVCMD_NODE_DRAIN] = QD_VERB_NODE_PAUSE,
		[QD_PRIVCMD_NODE_RESUME] = QD_VERB_NODE_RESUME,
		[QD_PRIVCMD_CONFIG_DIFF] = QD_VERB_CONFIG_APPLY,
		[QD_PRIVCMD_CONFIG_APPLY] = QD_VERB_CONFIG_APPLY,
	};
	qd_assert((unsigned int)c->verb < QD_PRIVCMD_COUNT);
	return verbs[c->verb];
}

json_t *qd_privcmd_order_body(const struct qd_privcmd *c, int text)
{
	if (qd_privcmd_has_text(c->verb)) {
		struct qd_control_text t = {0};
		json_t *body = qd_control_text_map(text, QD_CLUSTER_CONF_BYTES_MAX, &t)
				       ? json_pack("{s:s%,s:s,s:b}", "text", t.text, t.len_bytes, "from",
						   c->from, "dry_run", c->verb == QD_PRIVCMD_CONFIG_DIFF)
				       : NULL;
		qd_control_text_unmap(&t);
		return body;
	}
	return json_pack("{s:o*,s:o*,s:s*}", "wait", c->verb != QD_PRIVCMD_NODE_RESUME ? json_true() : NULL,
			 "drain", c->verb == QD_PRIVCMD_NODE_DRAIN ? json_true() : NULL, "to",
			 c->to[0] != '\0' ? c->to : NULL);
}

static bool is_dry(const struct qd_job *job)
{
	return json_is_true(json_object_get(job->body, "dry_run"));
}

uint32_t qd_privcmd_order_status(const struct qd_job *job)
{
	if (job->result == QD_RESULT_DONE && is_dry(job))
		return json_array_size(job->draft->differences) > 0 ? 1 : 0;
	return (uint32_t)qd_result_codes(job->result)->exit_status;
}

static const char *or_none(const json_t *difference, const char *key)
{
	return qd_text_at(difference, key)[0] != '\0' ? qd_text_at(difference, key) : "none";
}

/* Of a whole text that was compared or applied. */
static void print_differences(FILE *to, const struct qd_job *job)
{
	const struct qd_draft *d = job->draft;
	for (size_t i = 0; i < json_array_size(d->differences); i++) {
		const json_t *one = json_array_get(d->differences, i);
		qd_print(to, "  %s: %s -> %s", qd_text_at(one, "key"), or_none(one, "old"),
			 or_none(one, "new"));
	}
	if (d->changed)
		qd_apply_print_restarts(to, d->groups, d->fresh_groups);
	else if (!is_dry(job))
		(void)fprintf(to, "%s\n", QD_APPLY_SAME);
}

/* fclose() tells whether all was written. */
static void print(FILE *to, const struct qd_job *job)
{
	const json_t *lines = json_object_get(job->answer, "lines");
	const json_t *reasons = json_object_get(job->answer, "reasons");
	const bool whole = job->verb == QD_VERB_CONFIG_APPLY && job->result == QD_RESULT_DONE;
	if (whole)
		print_differences(to, job);
	if (job->changed)
		(void)fprintf(to, "%s\n", QD_CHANGE_DONE);
	if (whole && job->changed)
		qd_apply_print_later(to, &job->draft->conf, &job->draft->fresh);
	for (size_t i = 0; i < json_array_size(lines); i++)
		(void)fprintf(to, "%s\n", json_string_value(json_array_get(lines, i)));
	for (size_t i = 0; i < json_array_size(reasons); i++)
		(void)fprintf(to, "%s: %s\n", qd_verb_name(job->verb),
			      json_string_value(json_array_get(reasons, i)));
}

int qd_privcmd_order_lines(const struct qd_job *job)
{
	char *text = NULL;
	size_t len = 0;
	FILE *to = open_memstream(&text, &len);
	if (to == NULL)
		return -1;
	print(to, job);
	const int fd = fclose(to) == 0 && len > 0 ? qd_control_text_make(text, len) : -1;
	free(text);
	return fd;
}
