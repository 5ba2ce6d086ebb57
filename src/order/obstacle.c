/* SPDX-License-Identifier: Apache-2.0 */
#include "order/obstacle.h"

#include <stdio.h>
#include <string.h>

/* `about` NULL: about anything. NULL: there is none. */
static const json_t *find_warning(const json_t *status, const char *code, const char *about)
{
	const json_t *warnings = json_object_get(status, "warnings");
	for (size_t i = 0; i < json_array_size(warnings); i++) {
		const json_t *w = json_array_get(warnings, i);
		if (strcmp(qd_text_at(w, "code"), code) == 0 &&
		    (about == NULL || strcmp(qd_text_at(w, "about"), about) == 0))
			return w;
	}
	return NULL;
}

/* A path has the node's name or its id. */
static bool ends_maintenance_of(const char *path, const json_t *node)
{
	char id[QD_CONF_NAME_MAX], by_id[QD_VERB_PATH_MAX], by_name[QD_VERB_PATH_MAX];
	(void)snprintf(id, sizeof(id), "%" JSON_INTEGER_FORMAT,
		       json_integer_value(json_object_get(node, "id")));
	qd_verb_path(QD_VERB_MAINTENANCE_OFF, id, by_id);
	qd_verb_path(QD_VERB_MAINTENANCE_OFF, qd_text_at(node, "name"), by_name);
	return strcmp(path, by_id) == 0 || strcmp(path, by_name) == 0;
}

bool qd_obstacle_find(const json_t *status, const char *path, char why[QD_VERB_WHY_MAX])
{
	const json_t *nodes = json_object_get(status, "nodes");
	const json_t *unspread = find_warning(status, "configuration", NULL);
	if (unspread != NULL) {
		(void)snprintf(why, QD_VERB_WHY_MAX, "%s", qd_text_at(unspread, "text"));
		return true;
	}
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const json_t *node = json_array_get(nodes, i);
		const char *name = qd_text_at(node, "name");
		if (!ends_maintenance_of(path, node) || find_warning(status, "maintenance", name) == NULL)
			continue;
		(void)snprintf(why, QD_VERB_WHY_MAX,
			       "%s %shas not confirmed that it supervises its groups again", name,
			       strcmp(qd_text_at(node, "state"), "down") == 0 ? "is down, and " : "");
		return true;
	}
	return false;
}
