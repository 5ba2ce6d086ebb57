/* SPDX-License-Identifier: Apache-2.0 */
/* One line of the status: which nodes could take over. */
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/status.h"
#include "tools/quorumctl/property.h"

#include <stdio.h>
#include <string.h>

/* The worst first. */
static const struct {
	const char *key;
	const char *words;
	enum qd_ctl_colour colour;
} answers[] = {
	{"no", "could not take over", QD_CTL_RED},
	{"paused", "paused", QD_CTL_YELLOW}, /* no answer of a group: see worst_of() */
	{"barred", "ready, but would not take over", QD_CTL_YELLOW}, /* as above */
	{"unknown", "not known", QD_CTL_YELLOW},
	{"perhaps", "could, as far as can be told", QD_CTL_PLAIN},
	{"yes", "could take over", QD_CTL_GREEN},
};

enum { PAUSED = 1, BARRED, UNKNOWN, ANSWER_COUNT = QD_COUNT(answers) };

const json_t *qd_status_standby(const json_t *group, const char *answer, const char *node)
{
	const json_t *list = json_object_get(json_object_get(group, "standby"), answer);
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *one = json_array_get(list, i);
		if (strcmp(json_is_string(one) ? json_string_value(one) : qd_prop_text(one, "node"), node) ==
		    0)
			return one;
	}
	return NULL;
}

/* Of all groups that are wanted; ANSWER_COUNT: it stands by for none. */
static size_t worst_of(const json_t *s, const char *node, bool paused)
{
	const json_t *groups = json_object_get(s, "groups");
	const bool is_quorate = qd_prop_true(json_object_get(s, "quorum"), "quorate");
	size_t worst = paused && json_array_size(groups) > 0 ? PAUSED : ANSWER_COUNT;
	for (size_t i = 0; i < json_array_size(groups); i++) {
		const json_t *g = json_array_get(groups, i);
		const bool has_no_node =
			!is_quorate ||
			json_is_string(json_object_get(json_object_get(g, "failover"), "none_because"));
		for (size_t k = 0; k < ANSWER_COUNT && qd_prop_is(g, "wanted", "online"); k++) {
			const size_t rank = has_no_node && k > UNKNOWN ? BARRED : k;
			if (rank < worst && qd_status_standby(g, answers[k].key, node) != NULL)
				worst = rank;
		}
	}
	return worst;
}

void qd_status_print_standby(const json_t *s)
{
	const json_t *nodes = json_object_get(s, "nodes");
	json_t *lists[ANSWER_COUNT + 1];
	bool any = false;
	for (size_t k = 0; k <= ANSWER_COUNT; k++)
		lists[k] = json_array();
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		json_t *node = json_array_get(nodes, i);
		const size_t worst = worst_of(s, qd_prop_text(node, "name"), qd_prop_true(node, "paused"));
		(void)json_array_append(lists[worst], node); /* without memory it is missing */
	}
	for (size_t k = 0; k < ANSWER_COUNT; k++) {
		for (size_t i = 0; i < json_array_size(lists[k]); i++) {
			if (i == 0)
				(void)printf("%s%s%s%s:", any ? "; " : "  standby  ",
					     qd_ctl_colour(answers[k].colour), answers[k].words,
					     qd_ctl_colour(QD_CTL_PLAIN));
			(void)printf("%s %s", i > 0 ? "," : "",
				     qd_prop_text(json_array_get(lists[k], i), "name"));
			any = true;
		}
	}
	if (any)
		(void)printf("\n");
	for (size_t k = 0; k <= ANSWER_COUNT; k++)
		json_decref(lists[k]);
}
