/* SPDX-License-Identifier: Apache-2.0 */
#include "order/verbs.h"

#include "base/assert.h"
#include "base/text.h"
#include "conf/value.h"

#include <string.h>

enum { ARGUMENTS_MAX = 4 };

/* What an argument may be, and whether it must be there. */
enum { TEXT = 1, NUMBER = 2, SWITCH = 4, LIST = 8, MAP = 16, NONE = 32, REQUIRED = 64 };

struct argument {
	const char *key;
	unsigned int kinds;
};

static const struct argument COMMON[] = {{"dry_run", SWITCH}, {"from", TEXT}, {NULL, 0}};

static const struct {
	const char *words;
	const char *route;
	struct argument arguments[ARGUMENTS_MAX + 1];
} VERBS[QD_VERB_COUNT] = {
	[QD_VERB_NONE] = {"", NULL, {{NULL, 0}}},
	[QD_VERB_GROUP_START] = {"group start", "/v1/groups/*/start", {{"resource", TEXT}, {"wait", SWITCH}}},
	[QD_VERB_GROUP_STOP] = {"group stop", "/v1/groups/*/stop", {{"resource", TEXT}, {"wait", SWITCH}}},
	[QD_VERB_GROUP_MOVE] = {"group move", NULL, {{"to", TEXT | NONE}, {"wait", SWITCH}}},
	[QD_VERB_GROUP_RESET] = {"group reset", NULL, {{"resource", TEXT}, {"wait", SWITCH}}},
	[QD_VERB_GROUP_RESTART] = {"group restart", NULL, {{"resource", TEXT}, {"wait", SWITCH}}},
	[QD_VERB_RESOURCE_FAIL] = {"resource fail", NULL, {{"resource", TEXT | REQUIRED}}},
	[QD_VERB_GROUP_OWNERS] = {"group owners",
				  "/v1/groups/*/owners",
				  {{"owners", LIST | NONE}, {"preferred_owners", LIST | NONE}}},
	[QD_VERB_GROUP_ADD] = {"group add",
			       "/v1/groups/*/add",
			       {{"group", MAP | REQUIRED}, {"scripts", MAP}}},
	[QD_VERB_NODE_PAUSE] = {"node pause", "/v1/nodes/*/pause", {{"drain", SWITCH}, {"wait", SWITCH}}},
	[QD_VERB_NODE_RESUME] = {"node resume", "/v1/nodes/*/resume", {{NULL, 0}}},
	[QD_VERB_NODE_ADD] = {"node add",
			      "/v1/nodes/*/add",
			      {{"id", NUMBER | REQUIRED},
			       {"addresses", LIST | REQUIRED},
			       {"weight", NUMBER}}},
	[QD_VERB_NODE_REMOVE] = {"node remove", "/v1/nodes/*/remove", {{NULL, 0}}},
	[QD_VERB_MAINTENANCE_ON] = {"maintenance on", "/v1/nodes/*/maintenance/on", {{"group", TEXT}}},
	[QD_VERB_MAINTENANCE_OFF] = {"maintenance off",
				     "/v1/nodes/*/maintenance/off",
				     {{"is_off", SWITCH}, {"group", TEXT}}},
	[QD_VERB_QUORUM_SET] = {"quorum set",
				"/v1/quorum/set",
				{{"model", TEXT},
				 {"dynamic", SWITCH},
				 {"lower_priority_node", TEXT | NONE},
				 {"weights", MAP}}},
	[QD_VERB_NETWORK_SET] = {"network set",
				 "/v1/networks/*/set",
				 {{"subnet", TEXT | LIST},
				  {"role", TEXT | NONE},
				  {"metric", TEXT | NUMBER | NONE},
				  {"carries", TEXT | LIST | NONE}}},
	[QD_VERB_NETWORK_FORGET] = {"network forget", "/v1/networks/*/forget", {{NULL, 0}}},
	[QD_VERB_SCRIPT_PUSH] = {"script push", "/v1/scripts/push", {{"scripts", MAP | REQUIRED}}},
	[QD_VERB_SCRIPT_REMOVE] = {"script remove", "/v1/scripts/remove", {{"names", LIST | REQUIRED}}},
	[QD_VERB_CONFIG_APPLY] = {"config apply",
				  "/v1/config/apply",
				  {{"text", TEXT | REQUIRED}, {"keep_state", SWITCH}}},
	[QD_VERB_GROUP_REMOVE] = {"group remove", "/v1/groups/*/remove", {{NULL, 0}}},
	[QD_VERB_RESOURCE_ADD] = {"resource add",
				  "/v1/groups/*/resources/add",
				  {{"resource", TEXT | REQUIRED}, {"settings", MAP | REQUIRED}}},
	[QD_VERB_RESOURCE_SET] = {"resource set",
				  "/v1/groups/*/resources/set",
				  {{"resource", TEXT | REQUIRED}, {"settings", MAP | REQUIRED}}},
	[QD_VERB_RESOURCE_REMOVE] = {"resource remove",
				     "/v1/groups/*/resources/remove",
				     {{"resource", TEXT | REQUIRED}}},
	[QD_VERB_CLUSTER_STOP] = {"cluster stop", "/v1/cluster/stop", {{NULL, 0}}},
	[QD_VERB_CLUSTER_START] = {"cluster start", "/v1/cluster/start", {{NULL, 0}}},
};

static const struct qd_result_codes RESULTS[QD_RESULT_COUNT] = {
	[QD_RESULT_FAILED] = {"failed", 409, 1},	[QD_RESULT_DONE] = {"done", 200, 0},
	[QD_RESULT_USAGE] = {"usage", 400, 64},		[QD_RESULT_NOT_FOUND] = {"not-found", 404, 66},
	[QD_RESULT_REFUSED] = {"refused", 409, 77},	[QD_RESULT_INVALID] = {"invalid", 422, 78},
	[QD_RESULT_STALE] = {"stale", 409, 75},		[QD_RESULT_BUSY] = {"busy", 409, 1},
	[QD_RESULT_NO_VIEW] = {"no-view", 409, 2},	[QD_RESULT_WOULD_LOSE] = {"would-lose", 409, 77},
	[QD_RESULT_FORBIDDEN] = {"forbidden", 403, 77}, [QD_RESULT_UNREACHABLE] = {"unreachable", 503, 3},
	[QD_RESULT_TIMEOUT] = {"timeout", 504, 75},
};

const char *qd_text_at(const json_t *map, const char *key)
{
	const char *text = json_string_value(json_object_get(map, key));
	return text != NULL ? text : "";
}

const char *qd_verb_name(enum qd_verb verb)
{
	qd_assert((unsigned int)verb < QD_VERB_COUNT);
	return VERBS[verb].words;
}

const char *qd_verb_route(enum qd_verb verb)
{
	qd_assert((unsigned int)verb < QD_VERB_COUNT);
	return VERBS[verb].route;
}

void qd_verb_path(enum qd_verb verb, const char *name, char to[QD_VERB_PATH_MAX])
{
	const char *route = qd_verb_route(verb);
	const size_t star = strcspn(route, "*");
	(void)snprintf(to, QD_VERB_PATH_MAX, "%.*s%s%s", (int)star, route, route[star] != '\0' ? name : "",
		       route[star] != '\0' ? route + star + 1 : "");
}

/* ------------------------------------------------ arguments */

static unsigned int kind_of(const json_t *v)
{
	for (size_t i = 0; i < json_array_size(v); i++)
		if (!json_is_string(json_array_get(v, i)))
			return 0;
	return json_is_string(v)    ? TEXT
	       : json_is_integer(v) ? NUMBER
	       : json_is_boolean(v) ? SWITCH
	       : json_is_array(v)   ? LIST
	       : json_is_object(v)  ? MAP
	       : json_is_null(v)    ? NONE
				    : 0;
}

static const struct argument *find_argument(const struct argument *a, const char *key)
{
	while (a->key != NULL && strcmp(a->key, key) != 0)
		a++;
	return a->key != NULL ? a : NULL;
}

static void append(char why[QD_VERB_WHY_MAX], const char *before, const char *word)
{
	const size_t at = strlen(why);
	(void)snprintf(why + at, QD_VERB_WHY_MAX - at, "%s%s", before, word);
}

static void refuse_value(const struct argument *a, const json_t *v, char why[QD_VERB_WHY_MAX])
{
	static const char *const kinds[] = {"a string",		 "a whole number", "true or false",
					    "a list of strings", "a map",	   "null"};
	const char *before = " ";
	const char *found = v != NULL ? "something else" : "nothing";
	(void)snprintf(why, QD_VERB_WHY_MAX, "%s: expected", a->key);
	for (unsigned int i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		found = kind_of(v) == 1U << i ? kinds[i] : found;
		if ((a->kinds >> i & 1) == 0)
			continue;
		append(why, before, kinds[i]);
		before = " or ";
	}
	append(why, ", found ", found);
}

static bool check_body(const struct argument *own, json_t *body, char why[QD_VERB_WHY_MAX])
{
	for (void *i = json_object_iter(body); i != NULL; i = json_object_iter_next(body, i)) {
		const char *key = json_object_iter_key(i);
		const struct argument *a = find_argument(own, key) != NULL ? find_argument(own, key)
									   : find_argument(COMMON, key);
		if (a == NULL) {
			(void)snprintf(why, QD_VERB_WHY_MAX,
				       "%.64s: unknown key; expected one of dry_run, from", key);
			for (a = own; a->key != NULL; a++)
				append(why, ", ", a->key);
			return false;
		}
		if ((kind_of(json_object_iter_value(i)) & a->kinds) == 0) {
			refuse_value(a, json_object_iter_value(i), why);
			return false;
		}
	}
	for (const struct argument *a = own; a->key != NULL; a++) {
		if ((a->kinds & REQUIRED) != 0 && json_object_get(body, a->key) == NULL) {
			refuse_value(a, NULL, why);
			return false;
		}
	}
	return true;
}

/* Or that of an instance, FARM@NODE. */
static bool is_name(const char *name)
{
	char plain[QD_CONF_NAME_MAX];
	if ((size_t)snprintf(plain, sizeof(plain), "%s", name) >= sizeof(plain))
		return false;
	char *at = strchr(plain, '@');
	if (at != NULL && at != plain)
		*at = '_';
	return qd_value_is_name(plain, sizeof(plain) - 1) && !qd_value_is_dot_segment(plain);
}

enum qd_result qd_verb_check(enum qd_verb verb, const char *name, json_t *body, char why[QD_VERB_WHY_MAX])
{
	const char *route = qd_verb_route(verb);
	if ((route == NULL || strchr(route, '*') != NULL) && !is_name(name)) {
		(void)snprintf(why, QD_VERB_WHY_MAX,
			       qd_value_is_dot_segment(name)
				       ? "expected a name that can be part of a URL, found \"%.2s\""
				       : "expected a name of 1 to 63 letters, digits, '.', '_' or '-', found "
					 "\"%.200s\"",
			       name);
		return QD_RESULT_NOT_FOUND;
	}
	if (json_is_object(body))
		return check_body(VERBS[verb].arguments, body, why) ? QD_RESULT_DONE : QD_RESULT_USAGE;
	(void)snprintf(why, QD_VERB_WHY_MAX, "expected a JSON map of arguments, or no body");
	return QD_RESULT_USAGE;
}

void qd_verb_text(enum qd_verb verb, const char *name, json_t *body, char *to, size_t cap_bytes)
{
	char text[QD_VERB_WHY_MAX];
	const char *resource = qd_text_at(body, "resource");
	const json_t *names = json_object_get(body, "names");
	json_t *scripts = verb == QD_VERB_SCRIPT_PUSH ? json_object_get(body, "scripts") : NULL;
	if (resource[0] != '\0' && find_argument(VERBS[verb].arguments, "resource") != NULL)
		(void)snprintf(text, sizeof(text), "resource%s %s/%.63s", strchr(qd_verb_name(verb), ' '),
			       name, resource);
	else
		(void)snprintf(text, sizeof(text), "%s%s%s", qd_verb_name(verb), name[0] != '\0' ? " " : "",
			       name);
	if (json_is_true(json_object_get(body, "drain")))
		append(text, " ", "--drain");
	if (json_is_true(json_object_get(body, "is_off")))
		append(text, " ", "--is-off");
	if (qd_text_at(body, "group")[0] != '\0')
		append(text, " --group ", qd_text_at(body, "group"));
	if (qd_text_at(body, "to")[0] != '\0')
		append(text, " --to ", qd_text_at(body, "to"));
	for (void *i = json_object_iter(scripts); i != NULL; i = json_object_iter_next(scripts, i))
		append(text, " ", json_object_iter_key(i));
	for (size_t i = 0; json_is_string(json_array_get(names, i)); i++)
		append(text, " ", json_string_value(json_array_get(names, i)));
	(void)qd_text_copy(text, strlen(text), to, cap_bytes);
}

/* ------------------------------------------------ results */

const struct qd_result_codes *qd_result_codes(enum qd_result result)
{
	qd_assert((unsigned int)result < QD_RESULT_COUNT);
	return &RESULTS[result];
}

enum qd_result qd_result_find(const char *name)
{
	for (uint32_t i = 0; name != NULL && i < QD_RESULT_COUNT; i++)
		if (strcmp(RESULTS[i].name, name) == 0)
			return (enum qd_result)i;
	return QD_RESULT_FAILED;
}
