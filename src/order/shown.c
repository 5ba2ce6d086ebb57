/* SPDX-License-Identifier: Apache-2.0 */
#include "order/shown.h"

#include "conf/groups.h"
#include "conf/value.h"

#include <string.h>

const json_t *qd_shown_find(const json_t *list, const char *name)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (strcmp(qd_text_at(json_array_get(list, i), "name"), name) == 0)
			return json_array_get(list, i);
	return NULL;
}

json_t *qd_shown_named(const json_t *list, const char *name)
{
	json_t *found = json_array();
	for (size_t i = 0; i < json_array_size(list); i++) {
		json_t *g = json_array_get(list, i);
		const char *farm = qd_shown_farm(g);
		if (strcmp(qd_text_at(g, "name"), name) == 0 || (farm != NULL && strcmp(farm, name) == 0))
			(void)json_array_append(found, g); /* a missing one is seen */
	}
	return found;
}

const char *qd_shown_farm(const json_t *group)
{
	return json_string_value(json_object_get(group, "farm"));
}

const char *qd_shown_key(const json_t *group)
{
	const char *farm = qd_shown_farm(group);
	return farm != NULL ? farm : qd_text_at(group, "name");
}

/* An instance has its node even while it does not run. */
static const char *place_of(const json_t *group)
{
	const char *at = strchr(qd_text_at(group, "name"), '@');
	return at != NULL ? at + 1 : qd_text_at(group, "node");
}

static bool stops_with(const json_t *group, const json_t *base)
{
	const json_t *after = json_object_get(group, "after");
	if (json_array_size(after) == 0 || json_is_true(json_object_get(group, "left_alone")) ||
	    (qd_shown_farm(base) != NULL && strcmp(place_of(group), place_of(base)) != 0))
		return false;
	for (size_t i = 0; i < json_array_size(after); i++)
		if (json_equal(json_array_get(after, i), json_object_get(base, "name")) != 0)
			return true;
	return false;
}

json_t *qd_shown_dependents(const json_t *list, const json_t *base)
{
	json_t *found = json_array();
	for (size_t next = 0; base != NULL; base = json_array_get(found, next++))
		for (size_t i = 0; i < json_array_size(list); i++) {
			json_t *g = json_array_get(list, i);
			if (stops_with(g, base) && qd_shown_find(found, qd_text_at(g, "name")) == NULL)
				(void)json_array_append(found, g); /* fails only for want of memory */
		}
	return found;
}

static void refuse_instance(const char *instance, char why[QD_VERB_WHY_MAX])
{
	const int len = (int)strcspn(instance, "@");
	(void)snprintf(why, QD_VERB_WHY_MAX,
		       "%s is an instance, but this command applies to a whole farm: name %.*s. To take one "
		       "node out: \"quorumctl node pause %s --drain\", or \"quorumctl group owners %.*s "
		       "--possible NODE,...\"",
		       instance, len, instance, instance + len + 1, len, instance);
}

enum qd_result qd_shown_entry(const struct qd_conf *conf, const struct qd_table *t, const char *name,
			      const struct qd_table_group **out, char why[QD_VERB_WHY_MAX])
{
	struct qd_guess guess = {.given = name};
	for (uint32_t i = 0; i < t->group_count; i++) {
		*out = &qd_table_groups(t)[i];
		if (strcmp(qd_table_key(t, *out), name) == 0) {
			*out = qd_conf_groups_current(t, *out);
			return QD_RESULT_DONE;
		}
		if (strcmp(qd_table_text(t, (*out)->name), name) == 0) {
			refuse_instance(name, why);
			return QD_RESULT_FAILED;
		}
		qd_guess_try(&guess, qd_table_key(t, *out));
	}
	if (conf->has_group && !conf->has_groups)
		(void)snprintf(why, QD_VERB_WHY_MAX, QD_ONE_GROUP_FORMAT, conf->group_name);
	else
		qd_guess_refuse(&guess, "group", why);
	return QD_RESULT_NOT_FOUND;
}

void qd_guess_try(struct qd_guess *g, const char *name)
{
	const size_t edits = qd_value_distance(g->given, name);
	g->tried++;
	if (2 * edits <= strlen(name) && (g->meant == NULL || edits < g->edits)) {
		g->meant = name;
		g->edits = edits;
	}
}

void qd_guess_refuse(const struct qd_guess *g, const char *what, char why[QD_VERB_WHY_MAX])
{
	if (g->meant != NULL)
		(void)snprintf(why, QD_VERB_WHY_MAX, "there is no %s \"%.200s\"; did you mean \"%s\"?", what,
			       g->given, g->meant);
	else
		(void)snprintf(why, QD_VERB_WHY_MAX, "there is no %s \"%.200s\": quorumctl %s list shows %s",
			       what, g->given, what, g->tried > 0 ? "them" : "that there is none");
}

bool qd_shown_differs(const json_t *a, const json_t *b, const char *key)
{
	return json_equal(json_object_get(a, key), json_object_get(b, key)) == 0;
}

bool qd_shown_is_online(const json_t *group)
{
	const char *state = qd_text_at(group, "state");
	return strcmp(state, "online") == 0 || strcmp(state, "partial online") == 0;
}

bool qd_shown_is_changing(const json_t *shown)
{
	const char *state = qd_text_at(shown, "state");
	return strcmp(state, "online pending") == 0 || strcmp(state, "offline pending") == 0;
}

bool qd_shown_has_failed(const json_t *group)
{
	const char *state = qd_text_at(group, "state");
	return strcmp(state, "failed") == 0 || strcmp(state, "stuck") == 0;
}

int64_t qd_shown_failed_unix_ms(const json_t *group)
{
	const json_t *failures = json_object_get(group, "failures");
	int64_t newest = 0;
	for (size_t i = 0; i < json_array_size(failures); i++) {
		const json_t *failure = json_array_get(failures, i);
		const int64_t unix_ms = json_integer_value(json_object_get(failure, "unix_ms"));
		if (json_integer_value(json_object_get(failure, "count")) > 0 && unix_ms > newest)
			newest = unix_ms;
	}
	return newest;
}

bool qd_shown_is_unreported(const json_t *group)
{
	return json_is_null(json_object_get(group, "left_alone"));
}
