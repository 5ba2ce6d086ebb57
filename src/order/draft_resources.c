/* SPDX-License-Identifier: Apache-2.0 */
/* Orders that add, change or remove one resource of a group. */
#include "conf/group_keys.h"
#include "conf/value.h"
#include "order/draft.h"

#include <string.h>

enum {
	SETTINGS_MAX = 128, /* of one order: each is a pass over the text */
	KEY_BYTES = 2 * QD_CONF_NAME_MAX,
};

/* Of a resource in the text, with room for the keys below it. */
struct path {
	const char *keys[QD_SPLICE_PATH_MAX + 1];
	size_t count;
};

static bool is_short(const struct qd_draft *d, const char *group)
{
	return !json_is_object(qd_splice_get(&d->splice, QD_PATH("groups", group, "resources")));
}

static struct path path_of(const struct qd_draft *d, const char *resource)
{
	return is_short(d, d->name) ? (struct path){{"groups", d->name}, 2}
				    : (struct path){{"groups", d->name, "resources", resource}, 4};
}

static const struct qd_table_resource *resource_at(const struct qd_draft *d, uint32_t i)
{
	return &qd_table_resources(d->groups)[d->group->first + i];
}

/* QD_KEY_COUNT: it is no setting of a resource. */
static enum qd_group_key find_setting(const char *key)
{
	enum qd_group_key k = QD_KEY_TYPE;
	while (k < QD_KEY_COUNT && strcmp(qd_group_key(k)->key, key) != 0)
		k++;
	return k;
}

bool qd_draft_expand_group(struct qd_draft *d, const char *group)
{
	if (!is_short(d, group))
		return true;
	json_t *old = json_deep_copy(qd_splice_get(&d->splice, QD_PATH("groups", group)));
	bool good = old != NULL || qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	for (void *i = json_object_iter(old); good && i != NULL; i = json_object_iter_next(old, i)) {
		const char *key = json_object_iter_key(i);
		if (find_setting(key) != QD_KEY_COUNT && find_setting(key) != QD_KEY_RESOURCE_WANTED)
			good = qd_draft_set(d, QD_PATH("groups", group, "resources", group, key),
					    json_object_iter_value(i)) &&
			       qd_draft_set(d, QD_PATH("groups", group, key), NULL);
	}
	json_decref(old);
	return good;
}

/* ------------------------------------------------ settings */

/* `key` is SETTING or SETTING.NAME. Of an OCF agent, a word that is none of its settings is a parameter. */
static bool put_setting(struct qd_draft *d, struct path p, bool is_ocf, const char *key, json_t *value)
{
	char first[KEY_BYTES];
	const char *dot = strchr(key, '.');
	(void)snprintf(first, sizeof(first), "%.*s", (int)strcspn(key, "."), key);
	const enum qd_group_key k = find_setting(first);
	const bool is_parameter = is_ocf && dot == NULL &&
				  (k == QD_KEY_COUNT || (k >= QD_KEY_SCRIPT && k <= QD_KEY_STOP_SIGNAL));
	if (k == QD_KEY_COUNT && !is_parameter)
		return qd_draft_refuse(
			d, QD_RESULT_USAGE,
			"%s: expected a resource's setting of quorumd.yaml(5), environment.NAME or "
			"parameters.NAME; quorumctl config edit changes a group's settings",
			first);
	const bool is_map = k == QD_KEY_PARAMETERS || k == QD_KEY_ENVIRONMENT || k == QD_KEY_LIMITS ||
			    k == QD_KEY_ON_FAILURE;
	if (dot != NULL && !is_map)
		return qd_draft_refuse(d, QD_RESULT_USAGE, "%.128s: %s has no settings below it", key, first);
	p.keys[p.count++] = is_parameter ? "parameters" : first;
	p.keys[p.count] = is_parameter ? key : dot != NULL ? dot + 1 : NULL;
	return qd_draft_set(d, p.keys, value);
}

/* Removals come last, and must leave something: a map goes with its last key. */
static bool put_settings(struct qd_draft *d, const char *resource, bool was_ocf)
{
	json_t *settings = json_object_get(d->body, "settings");
	const struct path p = path_of(d, resource);
	const bool is_ocf = json_object_get(settings, "type") != NULL
				    ? strncmp(qd_text_at(settings, "type"), "ocf:", 4) == 0
				    : was_ocf;
	if (json_object_size(settings) == 0 || json_object_size(settings) > SETTINGS_MAX)
		return qd_draft_refuse(d, QD_RESULT_USAGE, "expected 1 to %d settings, found %zu",
				       SETTINGS_MAX, json_object_size(settings));
	for (int pass = 0; pass < 2; pass++) {
		for (void *i = json_object_iter(settings); i != NULL;
		     i = json_object_iter_next(settings, i)) {
			json_t *value = json_object_iter_value(i);
			const bool removes = json_is_null(value);
			if (removes == (pass == 1) &&
			    !put_setting(d, p, removes ? was_ocf : is_ocf, json_object_iter_key(i), value))
				return false;
		}
	}
	return json_is_object(qd_splice_get(&d->splice, p.keys)) ||
	       qd_draft_refuse(d, QD_RESULT_INVALID,
			       "%s/%s: expected a type, a command or a script, found none", d->name,
			       resource);
}

/* ------------------------------------------------ checks follow an address */

/* The host of "HOST", "HOST:PORT" or a URL, with or without brackets. `old` and `fresh` may end with a prefix length. */
static bool replace_host(json_t *check, const char *old, const char *fresh)
{
	const char *text = json_string_value(check);
	if (text == NULL)
		return true;
	const char *host = strstr(text, "://") != NULL ? strstr(text, "://") + 3 : text;
	const char *user_end = memrchr(host, '@', strcspn(host, "/?#"));
	host = user_end != NULL ? user_end + 1 : host;
	const size_t len = strcspn(old, "/"), brackets = *host == '[' ? 1 : 0;
	if (strncmp(host + brackets, old, len) != 0 ||
	    strchr(brackets != 0 ? "]" : ":/?#", host[brackets + len]) == NULL)
		return true;
	const bool ipv6 = strchr(fresh, ':') != NULL;
	json_t *changed = json_sprintf("%.*s%s%.*s%s%s", (int)(host - text), text, ipv6 ? "[" : "",
				       (int)strcspn(fresh, "/"), fresh, ipv6 ? "]" : "",
				       host + brackets + len + strspn(host + brackets + len, "]"));
	const bool good = json_string_set(check, json_string_value(changed)) == 0;
	json_decref(changed);
	return good;
}

static bool follow_in(struct qd_draft *d, const char *const *path, const char *old, const char *fresh)
{
	if (qd_splice_get(&d->splice, path) == NULL)
		return true;
	json_t *checks = json_deep_copy(qd_splice_get(&d->splice, path));
	bool good = checks != NULL && replace_host(checks, old, fresh);
	for (size_t i = 0; good && i < json_array_size(checks); i++)
		good = replace_host(json_array_get(checks, i), old, fresh);
	good = good ? qd_draft_set(d, path, checks) : qd_draft_refuse(d, QD_RESULT_FAILED, "out of memory");
	json_decref(checks);
	return good;
}

/* A check of the old address would fail the group on every node. */
static bool follow_address(struct qd_draft *d, const struct qd_table_resource *r)
{
	const json_t *settings = json_object_get(d->body, "settings");
	const char *old = qd_table_parameter(d->groups, r, "ip");
	const char *fresh =
		qd_text_at(settings, json_object_get(settings, "ip") != NULL ? "ip" : "parameters.ip");
	for (uint32_t i = 0;
	     r->kind == QD_AGENT_OCF && old != NULL && fresh[0] != '\0' && i < d->group->count; i++) {
		struct path p = path_of(d, qd_table_text(d->groups, resource_at(d, i)->name));
		for (enum qd_group_key k = QD_KEY_CHECK_TCP; k <= QD_KEY_CHECK_HTTP; k++) {
			p.keys[p.count] = qd_group_key(k)->key;
			if (!follow_in(d, p.keys, old, fresh))
				return false;
		}
	}
	return true;
}

/* ------------------------------------------------ the orders */

bool qd_draft_resource_add(struct qd_draft *d)
{
	const char *name = qd_text_at(d->body, "resource");
	uint32_t i = 0;
	if (!qd_draft_find_group(d))
		return false;
	if (!qd_value_is_name(name, QD_CONF_NAME_MAX - 1))
		return qd_draft_refuse(
			d, QD_RESULT_USAGE,
			"expected a name of 1 to 63 letters, digits, '.', '_' or '-', found \"%.200s\"",
			name);
	if (qd_draft_find_resource(d, name, &i))
		return qd_draft_refuse(d, QD_RESULT_REFUSED,
				       "there is a resource %s/%s already: quorumctl resource set changes it",
				       d->name, name);
	return qd_draft_expand_group(d, d->name) && put_settings(d, name, false) &&
	       qd_draft_resume_rollout(d);
}

bool qd_draft_resource_set(struct qd_draft *d)
{
	const char *name = qd_text_at(d->body, "resource");
	uint32_t i = 0;
	return qd_draft_find_group(d) && qd_draft_find_resource(d, name, &i) &&
	       follow_address(d, resource_at(d, i)) &&
	       put_settings(d, name, resource_at(d, i)->kind == QD_AGENT_OCF) && qd_draft_resume_rollout(d);
}

bool qd_draft_resource_remove(struct qd_draft *d)
{
	const char *name = qd_text_at(d->body, "resource");
	uint32_t i = 0;
	if (!qd_draft_find_group(d) || !qd_draft_find_resource(d, name, &i))
		return false;
	if (d->group->count == 1)
		return qd_draft_refuse(
			d, QD_RESULT_REFUSED,
			"%s is the only resource of its group: see quorumctl group remove --help", name);
	for (uint32_t k = 0; k < d->group->count; k++) {
		const char *user = qd_table_text(d->groups, resource_at(d, k)->name);
		if ((resource_at(d, k)->rule.needs >> i & 1) != 0)
			return qd_draft_refuse(d, QD_RESULT_REFUSED,
					       "%s needs %s: first change that with \"quorumctl resource set "
					       "%s/%s needs=...\"",
					       user, name, d->name, user);
	}
	return qd_draft_set(d, QD_PATH("groups", d->name, "resources", name), NULL) &&
	       qd_draft_resume_rollout(d);
}
