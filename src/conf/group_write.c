/* SPDX-License-Identifier: Apache-2.0 */
/* Groups as text: written anew, and compared key by key. */
#include "conf/group_write.h"

#include "base/assert.h"
#include "conf/group_keys.h"
#include "conf/schema.h"

#include <inttypes.h>
#include <string.h>

enum {
	VALUE_MAX = QD_GROUPS_MAX * (QD_CONF_NAME_MAX + 2), /* all groups by name */
	KEY_MAX = 4 * QD_CONF_NAME_MAX,			    /* groups.NAME.resources.NAME.parameters.NAME */
};

/* One resource, or one group, of one configuration. `group` NULL: it is not there. */
struct place {
	const struct qd_conf *conf;
	const struct qd_table *table;
	const struct qd_table_group *group;
	const struct qd_table_resource *resource; /* NULL: the group itself, or it is not there */
};

static const char *text_at(const struct place *p, uint32_t offset)
{
	return qd_table_text(p->table, offset);
}

static const struct qd_table_resource *resource_at(const struct place *p, uint32_t i)
{
	return &qd_table_resources(p->table)[p->group->first + i];
}

/* Of a farm the first instance stands for all. */
static bool is_written(const struct qd_table *t, uint32_t i)
{
	const struct qd_table_group *groups = qd_table_groups(t);
	return i == 0 || groups[i].farm == 0 || groups[i].farm != groups[i - 1].farm;
}

/* Its keys stand in the group, where `wanted` is the group's. */
static bool is_single(const struct place *p)
{
	return p->group->count == 1 && resource_at(p, 0)->rule.off == 0 &&
	       strcmp(qd_table_key(p->table, p->group), text_at(p, resource_at(p, 0)->name)) == 0;
}

/* ------------------------------------------------ values */

static void add_nodes(struct qd_yaml *y, const struct place *p, enum qd_group_key key)
{
	const struct qd_table_group *g = p->group;
	uint32_t count = 0;
	uint32_t id = key == QD_KEY_PREFERRED ? g->preferred[0] : qd_set_next(g->owners, 0);
	if (key == QD_KEY_OWNERS && g->owners == qd_set_all()) {
		qd_yaml_add(y, "all");
		return;
	}
	while (id != 0) {
		qd_yaml_add(y, "%s%s", count++ == 0 ? "[" : ", ", p->conf->nodes[id].name);
		id = key == QD_KEY_OWNERS     ? qd_set_next(g->owners, id)
		     : count == QD_OWNERS_MAX ? 0
					      : g->preferred[count];
	}
	if (count > 0)
		qd_yaml_add(y, "]");
}

/* True: there are none. */
static bool add_needs(struct qd_yaml *y, const struct place *p)
{
	const uint64_t needs = p->resource->rule.needs;
	uint32_t count = 0;
	for (uint32_t i = 0; i < p->group->count; i++)
		if ((needs >> i & 1) != 0)
			qd_yaml_add(y, "%s%s", count++ == 0 ? "[" : ", ",
				    text_at(p, resource_at(p, i)->name));
	if (count > 0)
		qd_yaml_add(y, "]");
	return count == 0;
}

static void add_command(struct qd_yaml *y, const struct place *p)
{
	qd_yaml_add(y, "[");
	qd_yaml_quoted(y, text_at(p, p->resource->agent));
	for (const char *w = text_at(p, p->resource->words); *w != '\0'; w += strlen(w) + 1) {
		qd_yaml_add(y, ", ");
		qd_yaml_quoted(y, w + 1);
	}
	qd_yaml_add(y, "]");
}

/* True: there are none. */
static bool add_hours(struct qd_yaml *y, uint32_t hours)
{
	uint32_t from = 0, to = 0;
	if (hours == 0 || hours == QD_ALL_HOURS) {
		qd_yaml_add(y, hours == 0 ? "never" : "immediately");
		return hours == 0;
	}
	while ((hours >> from & 1) == 0 || (hours >> (from + 23) % 24 & 1) != 0)
		from++;
	for (to = from; (hours >> to & 1) != 0; to = (to + 1) % 24)
		;
	qd_yaml_add(y, "%" PRIu32 "-%" PRIu32, from, to);
	return false;
}

/* True: it is what the key is when absent. */
static bool add_priority(struct qd_yaml *y, uint32_t priority)
{
	const char *word = NULL;
	for (enum qd_group_level l = 0; l < QD_GROUP_LEVEL_COUNT; l++)
		word = qd_group_levels[l].priority == priority ? qd_group_levels[l].word : word;
	if (word != NULL)
		qd_yaml_add(y, "%s", word);
	else
		qd_yaml_add(y, "%" PRIu32, priority);
	return priority == QD_PRIORITY_MEDIUM;
}

static void add_groups(struct qd_yaml *y, const struct place *p, const struct qd_groups_set *set)
{
	uint32_t count = 0;
	for (uint32_t i = 0; i < p->table->group_count; i++)
		if (qd_groups_set_has(set, i))
			qd_yaml_add(y, "%s%s", count++ == 0 ? "[" : ", ",
				    text_at(p, qd_table_groups(p->table)[i].name));
	if (count > 0)
		qd_yaml_add(y, "]");
}

static void add_classes(struct qd_yaml *y, const struct place *p)
{
	uint32_t count = 0;
	for (const char *t = text_at(p, p->group->classes); *t != '\0'; t += strlen(t) + 1) {
		qd_yaml_add(y, count++ == 0 ? "[" : ", ");
		qd_yaml_quoted(y, t);
	}
	if (count > 0)
		qd_yaml_add(y, "]");
}

/* Those of one sort. True: there are none. */
static bool add_tests(struct qd_yaml *y, const struct place *p, const char *sort)
{
	const size_t len = strlen(sort);
	uint32_t count = 0;
	for (const char *t = text_at(p, p->resource->tests); *t != '\0'; t += strlen(t) + 1) {
		if (strncmp(t, sort, len) != 0 || t[len] != '=')
			continue;
		qd_yaml_add(y, count++ == 0 ? "[" : ", ");
		qd_yaml_quoted(y, t + len + 1);
	}
	if (count > 0)
		qd_yaml_add(y, "]");
	return count == 0;
}

/* True: there are none. */
static bool add_reactions(struct qd_yaml *y, const struct qd_reactions *rules)
{
	uint32_t count = 0;
	for (enum qd_cause c = 0; c < QD_CAUSE_COUNT; c++)
		if (rules->by_cause[c] != QD_REACT_UNSET)
			qd_yaml_add(y, "%s%s: %s", count++ == 0 ? "{" : ", ", qd_cause_name(c),
				    qd_reaction_name((enum qd_reaction)rules->by_cause[c]));
	for (uint32_t i = 0; i < QD_STATUS_RULES_MAX && rules->statuses[i] != 0; i++)
		qd_yaml_add(y, "%s%d: %s", count++ == 0 ? "{" : ", ", rules->statuses[i],
			    qd_reaction_name((enum qd_reaction)rules->by_status[i]));
	if (count > 0)
		qd_yaml_add(y, "}");
	return count == 0;
}

static void add_number(struct qd_yaml *y, enum qd_group_key key, int64_t number)
{
	char span[32];
	qd_conf_schema_span(number, span, sizeof(span));
	if (qd_group_key(key)->value == QD_VALUE_SPAN)
		qd_yaml_add(y, "%s", span);
	else if (qd_group_key(key)->value != QD_VALUE_NUMBER)
		qd_yaml_add(y, "%s", qd_group_key_value_name(key, number));
	else
		qd_yaml_add(y, "%" PRId64, number);
}

/* What runs it: each agent needs one or two of these keys. */
static void add_agent(struct qd_yaml *y, const struct place *p, enum qd_group_key key)
{
	const enum qd_agent kind = (enum qd_agent)p->resource->kind;
	const char *agent = text_at(p, p->resource->agent);
	if (key == QD_KEY_SCRIPT && (kind == QD_AGENT_SCRIPT || kind == QD_AGENT_HOOKS))
		qd_yaml_quoted(y, agent);
	else if (key == QD_KEY_COMMAND && kind == QD_AGENT_PROCESS)
		add_command(y, p);
	else if (key == QD_KEY_TYPE && kind == QD_AGENT_SYSTEMD)
		qd_yaml_add(y, "systemd:%s", agent);
	else if (key == QD_KEY_TYPE && kind == QD_AGENT_OCF)
		qd_yaml_add(y, "ocf:%s", agent);
	else if (key == QD_KEY_TYPE && kind == QD_AGENT_HOOKS)
		qd_yaml_add(y, "hooks");
}

static void add_relation(struct qd_yaml *y, const struct place *p, enum qd_group_key key)
{
	const struct qd_table_group *g = p->group;
	if (key == QD_KEY_CLASSES)
		add_classes(y, p);
	else
		add_groups(y, p,
			   key == QD_KEY_APART	    ? &g->apart
			   : key == QD_KEY_TOGETHER ? &g->together
						    : &g->after);
}

/* The node on which a group stays as it is, if one is named; of a farm a list. True: none is. */
static bool add_maintenance(struct qd_yaml *y, const struct place *p)
{
	const struct qd_table_group *all = qd_table_groups(p->table);
	const bool farm = p->group->farm != 0;
	const size_t before = y->at;
	uint32_t count = 0;
	for (const struct qd_table_group *g = p->group; g < all + p->table->group_count; g++) {
		if (g != p->group && is_written(p->table, (uint32_t)(g - all)))
			break;
		if (g->maintenance != 0)
			qd_yaml_add(y, "%s%s%s",
				    !farm	   ? ""
				    : count++ == 0 ? "["
						   : ", ",
				    g->maintenance_ends != 0 ? "ending " : "",
				    p->conf->nodes[g->maintenance].name);
	}
	if (count > 0)
		qd_yaml_add(y, "]");
	return y->at == before;
}

/* True: it is what the key is when absent. */
static bool add_usual(struct qd_yaml *y, enum qd_group_key key, int64_t number)
{
	add_number(y, key, number);
	return number == qd_group_key(key)->fallback;
}

static bool add_failover(struct qd_yaml *y, const struct qd_table_group *g, enum qd_group_key key)
{
	if (key != QD_KEY_FAILOVER_THRESHOLD)
		return add_usual(
			y, key,
			qd_span_to_ms(key == QD_KEY_RETRY_PERIOD ? g->retry_period : g->failover_period));
	if (g->failover_threshold != QD_FAILOVERS_BY_NODES)
		return add_usual(y, key, g->failover_threshold);
	qd_yaml_add(y, "nodes - 1");
	return true;
}

static bool add_wanted(struct qd_yaml *y, const struct qd_table_group *g)
{
	qd_yaml_add(y, g->wanted != 0 ? "online" : "offline");
	return g->wanted != 0;
}

static bool add_mode(struct qd_yaml *y, const struct qd_table_group *g)
{
	qd_yaml_add(y, g->farm != 0 ? "farm" : "failover");
	return g->farm == 0;
}

/* A value that is left out where it is empty. True: it is. */
static bool add_optional(struct qd_yaml *y, const struct place *p, enum qd_group_key key,
			 void (*add)(struct qd_yaml *, const struct place *, enum qd_group_key))
{
	const size_t before = y->at;
	add(y, p, key);
	return y->at == before;
}

static bool add_owners(struct qd_yaml *y, const struct place *p)
{
	add_nodes(y, p, QD_KEY_OWNERS);
	return p->group->owners == qd_set_all();
}

/* The keys that say whether and where a group runs. */
static bool add_placing(struct qd_yaml *y, const struct place *p, enum qd_group_key key)
{
	if (key == QD_KEY_OWNERS)
		return add_owners(y, p);
	if (key == QD_KEY_PREFERRED)
		return add_optional(y, p, key, add_nodes);
	if (key == QD_KEY_MODE)
		return add_mode(y, p->group);
	if (key == QD_KEY_WANTED)
		return add_wanted(y, p->group);
	if (key == QD_KEY_FAILBACK)
		return add_hours(y, p->group->failback);
	return p->group->random_seed == 0 || add_usual(y, key, p->group->random_seed);
}

static bool is_setting(enum qd_group_key key)
{
	return (key >= QD_KEY_USER && key <= QD_KEY_LIMITS) || key == QD_KEY_PARAMETERS;
}

/* The value of a key but `resources` and the settings of write_settings(). True: it need not be written. */
static bool add_value(struct qd_yaml *y, const struct place *p, enum qd_group_key key)
{
	switch (key) {
	case QD_KEY_OWNERS:
	case QD_KEY_PREFERRED:
	case QD_KEY_MODE:
	case QD_KEY_RANDOM_SEED:
	case QD_KEY_FAILBACK:
	case QD_KEY_WANTED:
		return add_placing(y, p, key);
	case QD_KEY_PRIORITY:
		return add_priority(y, p->group->priority);
	case QD_KEY_CLASSES:
	case QD_KEY_APART:
	case QD_KEY_TOGETHER:
	case QD_KEY_AFTER:
		return add_optional(y, p, key, add_relation);
	case QD_KEY_MAINTENANCE:
		return add_maintenance(y, p);
	case QD_KEY_FAILOVER_THRESHOLD:
	case QD_KEY_FAILOVER_PERIOD:
	case QD_KEY_RETRY_PERIOD:
		return add_failover(y, p->group, key);
	case QD_KEY_CHECK_TCP:
	case QD_KEY_CHECK_HTTP:
	case QD_KEY_CHECK_PING:
	case QD_KEY_CHECK_FILE:
		return add_tests(y, p, qd_group_key(key)->key + strlen("check_"));
	case QD_KEY_ON_FAILURE:
		return add_reactions(y, &p->resource->rule.on_failure);
	case QD_KEY_NEEDS:
		return add_needs(y, p);
	case QD_KEY_TYPE:
	case QD_KEY_SCRIPT:
	case QD_KEY_COMMAND:
		return add_optional(y, p, key, add_agent);
	case QD_KEY_RESOURCES:
	case QD_KEY_USER:
	case QD_KEY_GROUP:
	case QD_KEY_DIRECTORY:
	case QD_KEY_ENVIRONMENT:
	case QD_KEY_LIMITS:
	case QD_KEY_PARAMETERS:
		return true;
	case QD_KEY_RESOURCE_WANTED:
	case QD_KEY_STOP_SIGNAL:
	case QD_KEY_START_TIMEOUT:
	case QD_KEY_STOP_TIMEOUT:
	case QD_KEY_TERMINATE_TIMEOUT:
	case QD_KEY_OUTPUT:
	case QD_KEY_CHECK_TIMEOUT:
	case QD_KEY_LOOKS_ALIVE_INTERVAL:
	case QD_KEY_IS_ALIVE_INTERVAL:
	case QD_KEY_STANDBY_INTERVAL:
	case QD_KEY_SLOW_CHECKS:
	case QD_KEY_AT_LEAST:
	case QD_KEY_MAX_TASKS:
	case QD_KEY_MAX_MEMORY:
	case QD_KEY_CHECK_DEPTH:
	case QD_KEY_CHECK_FILE_AGE:
	case QD_KEY_RECOVER:
	case QD_KEY_ON_QUORUM_LOSS:
	case QD_KEY_RESTART_ACTION:
	case QD_KEY_RESTART_THRESHOLD:
	case QD_KEY_RESTART_PERIOD:
	case QD_KEY_RESTART_DELAY:
		return add_usual(y, key, qd_group_key_get(key, &p->resource->rule));
	case QD_KEY_COUNT:
		break;
	}
	QD_UNREACHABLE("key of a group");
}

/* ------------------------------------------------ writing */

/* A key whose value stands in a list of "name=value": it is one of them, or a map of those that begin with it. */
static void write_settings(struct qd_yaml *y, const struct place *p, enum qd_group_key key, int indent)
{
	const char *word = qd_group_key(key)->key;
	const bool all = key == QD_KEY_PARAMETERS;
	bool begun = false;
	for (const char *t = text_at(p, all ? p->resource->parameters : p->resource->launch); *t != '\0';
	     t += strlen(t) + 1) {
		if (!all && strncmp(t, word, strlen(word)) != 0)
			continue;
		const bool in_map = all || t[strlen(word)] == '.';
		const char *name = all || !in_map ? t : t + strlen(word) + 1;
		if (in_map && !begun)
			qd_yaml_add(y, "%*s%s:\n", indent, "", word);
		begun = true;
		qd_yaml_add(y, "%*s%.*s: ", indent + (in_map ? 2 : 0), "", (int)strcspn(name, "="), name);
		const char *file = qd_table_setting_file(name);
		qd_yaml_add(y, "%s", file != NULL ? "{file: " : "");
		qd_yaml_quoted(y, file != NULL ? file : name + strcspn(name, "=") + 1);
		qd_yaml_add(y, "%s\n", file != NULL ? "}" : "");
	}
}

static void write_keys(struct qd_yaml *y, const struct place *p, enum qd_group_key from, enum qd_group_key to,
		       int indent)
{
	for (enum qd_group_key k = from; k <= to; k++) {
		struct qd_yaml before = *y;
		qd_yaml_add(y, "%*s%s: ", indent, "", qd_group_key(k)->key);
		if (add_value(y, p, k))
			*y = before;
		else
			qd_yaml_add(y, "\n");
		if (is_setting(k))
			write_settings(y, p, k, indent);
	}
}

void qd_groups_write(struct qd_yaml *y, const struct qd_conf_full *from)
{
	const struct qd_table *groups = from->groups;
	qd_yaml_add(y, "groups:\n");
	for (uint32_t i = 0; i < groups->group_count; i++) {
		struct place p = {.conf = from->conf, .table = groups, .group = &qd_table_groups(groups)[i]};
		if (!is_written(groups, i))
			continue;
		qd_yaml_add(y, "  %s:\n", qd_table_key(groups, p.group));
		write_keys(y, &p, QD_KEY_OWNERS, QD_KEY_RETRY_PERIOD, 4);
		const bool single = is_single(&p);
		if (!single)
			qd_yaml_add(y, "    resources:\n");
		for (uint32_t k = 0; k < p.group->count; k++) {
			p.resource = resource_at(&p, k);
			if (!single)
				qd_yaml_add(y, "      %s:\n", text_at(&p, p.resource->name));
			write_keys(y, &p, QD_KEY_TYPE, QD_KEY_COUNT - 1, single ? 4 : 8);
		}
	}
}

/* ------------------------------------------------ differences */

struct comparison {
	qd_conf_difference_fn *fn;
	void *context;
	uint32_t count;
	char path[KEY_MAX];
};

enum { SHOWN_BYTES = QD_CONF_FILE_MAX + 16 };

static const char *shown(const char *value, char to[SHOWN_BYTES])
{
	if (value[0] != QD_SETTING_FILE_MARK[0])
		return value;
	(void)snprintf(to, SHOWN_BYTES, "{file: %s}", value + 1);
	return to;
}

static void differ(struct comparison *c, const char *key, size_t key_len, const char *old, const char *fresh)
{
	char whole[KEY_MAX + QD_CONF_NAME_MAX];
	char files[2][SHOWN_BYTES];
	if (strcmp(old, fresh) == 0)
		return;
	(void)snprintf(whole, sizeof(whole), "%s.%.*s", c->path, (int)key_len, key);
	c->fn(c->context, whole, shown(old, files[0]), shown(fresh, files[1]));
	c->count++;
}

/* One of both may not be there: then the other's defaults are not worth a line. */
static void compare_keys(struct comparison *c, const struct place *a, const struct place *b,
			 enum qd_group_key from, enum qd_group_key to)
{
	for (enum qd_group_key k = from; k <= to; k++) {
		char old[VALUE_MAX] = "";
		char fresh[VALUE_MAX] = "";
		struct qd_yaml x = {.to = old, .cap_bytes = sizeof(old)};
		struct qd_yaml y = {.to = fresh, .cap_bytes = sizeof(fresh)};
		const bool old_usual = a->group == NULL || add_value(&x, a, k);
		const bool fresh_usual = b->group == NULL || add_value(&y, b, k);
		const bool both = a->group != NULL && b->group != NULL;
		if (both || !old_usual || !fresh_usual)
			differ(c, qd_group_key(k)->key, strlen(qd_group_key(k)->key), old, fresh);
	}
}

/* The value in a list of "name=value", by the name up to '='; NULL: it is not there. */
static const char *find_setting(const char *list, const char *name)
{
	const size_t len = strcspn(name, "=") + 1;
	for (const char *t = list; *t != '\0'; t += strlen(t) + 1)
		if (strncmp(t, name, len) == 0)
			return t + len;
	return NULL;
}

static void compare_settings(struct comparison *c, const char *old, const char *fresh)
{
	for (const char *t = old; *t != '\0'; t += strlen(t) + 1) {
		const char *value = find_setting(fresh, t);
		differ(c, t, strcspn(t, "="), t + strcspn(t, "=") + 1, value != NULL ? value : "");
	}
	for (const char *t = fresh; *t != '\0'; t += strlen(t) + 1)
		if (find_setting(old, t) == NULL)
			differ(c, t, strcspn(t, "="), "", t + strcspn(t, "=") + 1);
}

static uint32_t group_count(const struct place *p)
{
	return p->table != NULL ? p->table->group_count : 0;
}

/* The place of the same name in another table: the group, or with `resource` that one of it. */
static struct place find_group(const struct place *in, const char *name)
{
	struct place p = {.conf = in->conf, .table = in->table};
	for (uint32_t i = 0; i < group_count(in) && p.group == NULL; i++)
		if (strcmp(qd_table_key(in->table, &qd_table_groups(in->table)[i]), name) == 0)
			p.group = &qd_table_groups(in->table)[i];
	return p;
}

static struct place find_resource(const struct place *in, const char *name)
{
	struct place p = {.conf = in->conf, .table = in->table};
	for (uint32_t i = 0; in->group != NULL && i < in->group->count && p.group == NULL; i++) {
		if (strcmp(text_at(in, resource_at(in, i)->name), name) != 0)
			continue;
		p.group = in->group;
		p.resource = resource_at(in, i);
	}
	return p;
}

static void compare_resource(struct comparison *c, const char *name, const struct place *a,
			     const struct place *b)
{
	const size_t len = strlen(c->path);
	if ((a->group != NULL && !is_single(a)) || (b->group != NULL && !is_single(b)))
		(void)snprintf(c->path + len, sizeof(c->path) - len, ".resources.%s", name);
	compare_keys(c, a, b, QD_KEY_TYPE, QD_KEY_COUNT - 1);
	compare_settings(c, a->group != NULL ? text_at(a, a->resource->launch) : "",
			 b->group != NULL ? text_at(b, b->resource->launch) : "");
	(void)snprintf(c->path + strlen(c->path), sizeof(c->path) - strlen(c->path), ".parameters");
	compare_settings(c, a->group != NULL ? text_at(a, a->resource->parameters) : "",
			 b->group != NULL ? text_at(b, b->resource->parameters) : "");
	c->path[len] = '\0';
}

static void compare_group(struct comparison *c, const char *name, const struct place *a,
			  const struct place *b)
{
	(void)snprintf(c->path, sizeof(c->path), "groups.%s", name);
	compare_keys(c, a, b, QD_KEY_OWNERS, QD_KEY_RETRY_PERIOD);
	for (uint32_t i = 0; a->group != NULL && i < a->group->count; i++) {
		const char *resource = text_at(a, resource_at(a, i)->name);
		const struct place x = find_resource(a, resource);
		const struct place y = find_resource(b, resource);
		compare_resource(c, resource, &x, &y);
	}
	for (uint32_t i = 0; b->group != NULL && i < b->group->count; i++) {
		const char *resource = text_at(b, resource_at(b, i)->name);
		const struct place x = find_resource(a, resource);
		const struct place y = find_resource(b, resource);
		if (x.group == NULL)
			compare_resource(c, resource, &x, &y);
	}
}

uint32_t qd_groups_compare(const struct qd_conf_full *old, const struct qd_conf_full *fresh,
			   qd_conf_difference_fn *fn, void *context)
{
	struct comparison c = {.fn = fn, .context = context};
	const struct place a = {.conf = old->conf, .table = old->groups};
	const struct place b = {.conf = fresh->conf, .table = fresh->groups};
	for (uint32_t i = 0; i < group_count(&a); i++) {
		const char *name = qd_table_key(a.table, &qd_table_groups(a.table)[i]);
		const struct place x = find_group(&a, name);
		const struct place y = find_group(&b, name);
		if (is_written(a.table, i))
			compare_group(&c, name, &x, &y);
	}
	for (uint32_t i = 0; i < group_count(&b); i++) {
		const char *name = qd_table_key(b.table, &qd_table_groups(b.table)[i]);
		const struct place x = find_group(&a, name);
		const struct place y = find_group(&b, name);
		if (x.group == NULL && is_written(b.table, i))
			compare_group(&c, name, &x, &y);
	}
	return c.count;
}
