/* SPDX-License-Identifier: Apache-2.0 */
#include "order/stop_check.h"

#include <stdio.h>
#include <string.h>

static json_int_t number(const json_t *node, const char *key)
{
	return json_integer_value(json_object_get(node, key));
}

bool qd_stop_needs_order(const json_t *node)
{
	const char *state = qd_text_at(node, "state");
	return strcmp(state, "down") != 0 && strcmp(state, "leaving") != 0;
}

bool qd_stop_warns(const json_t *nodes, const json_t *node, char text[QD_VERB_WHY_MAX])
{
	if (number(node, "vote") >= number(node, "weight") || strcmp(qd_text_at(node, "state"), "down") == 0)
		return false;
	(void)snprintf(text, QD_VERB_WHY_MAX,
		       "has no vote now, so the next start needs the nodes that have one");
	const char *separator = ": ";
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const json_t *other = json_array_get(nodes, i);
		const size_t at = strlen(text);
		if (number(other, "vote") == 0)
			continue;
		(void)snprintf(text + at, QD_VERB_WHY_MAX - at, "%s%s", separator,
			       qd_text_at(other, "name")); /* cut with very many */
		separator = ", ";
	}
	return true;
}
