/* SPDX-License-Identifier: Apache-2.0 */
#include "api/errand_order.h"

#include "base/assert.h"
#include "control/text.h"

#include <stdio.h>
#include <stdlib.h>

enum qd_verb qd_errand_order_verb(const struct qd_errand *c)
{
	static const enum qd_verb verbs[QD_ERRAND_COUNT] = {
		[QD_ERRAND_GROUP_START] = QD_VERB_GROUP_START, [QD_ERRAND_GROUP_STOP] = QD_VERB_GROUP_STOP,
		[QD_ERRAND_GROUP_MOVE] = QD_VERB_GROUP_MOVE,   [QD_ERRAND_GROUP_RESET] = QD_VERB_GROUP_RESET,
		[QD_ERRAND_NODE_PAUSE] = QD_VERB_NODE_PAUSE,   [QD_ERRAND_NODE_DRAIN] = QD_VERB_NODE_PAUSE,
		[QD_ERRAND_NODE_RESUME] = QD_VERB_NODE_RESUME,
	};
	qd_assert((unsigned int)c->verb < QD_ERRAND_COUNT && verbs[c->verb] != QD_VERB_NONE);
	return verbs[c->verb];
}

json_t *qd_errand_order_body(const struct qd_errand *c)
{
	return json_pack("{s:o*,s:o*,s:s*}", "wait", c->verb != QD_ERRAND_NODE_RESUME ? json_true() : NULL,
			 "drain", c->verb == QD_ERRAND_NODE_DRAIN ? json_true() : NULL, "to",
			 c->to[0] != '\0' ? c->to : NULL);
}

/* fclose() tells whether all was written. */
static void print(FILE *to, const struct qd_job *job)
{
	const json_t *lines = json_object_get(job->answer, "lines");
	const json_t *reasons = json_object_get(job->answer, "reasons");
	if (job->changed)
		(void)fprintf(to, "%s\n", QD_CHANGE_DONE);
	for (size_t i = 0; i < json_array_size(lines); i++)
		(void)fprintf(to, "%s\n", json_string_value(json_array_get(lines, i)));
	for (size_t i = 0; i < json_array_size(reasons); i++)
		(void)fprintf(to, "%s: %s\n", qd_verb_words(job->verb),
			      json_string_value(json_array_get(reasons, i)));
}

int qd_errand_order_lines(const struct qd_job *job)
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
