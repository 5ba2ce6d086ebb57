/* SPDX-License-Identifier: Apache-2.0 */
/* Groups as text: written anew, and compared key by key. */
#include "conf/group_write.h"

#include "base/assert.h"
#include "conf/defaults.h"
#include "conf/groups.h"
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

/* Of a farm one instance stands for all. */
static bool is_written(const struct qd_table *t, uint32_t i)
{
	const struct qd_table_group *groups = qd_table_groups(t);
	return &groups[i] == qd_conf_groups_current(t, &groups[i]);
}

/* The instances of its farm, or only the group itself. `g` NULL: the first. NULL: there are no more. */
static const struct qd_table_group *next_instance(const struct place *p, const struct qd_table_group *g)
{
	const struct qd_table_group *all = qd_table_groups(p->table);
	for (g = g != NULL ? g + 1 : all; g < all + p->table->group_count; g++)
		if (g == p->group || (g->farm != 0 && g->farm == p->group->farm))
			return g;
	return NULL;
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
	while (id != 0) {
		qd_yaml_add(y, "%s%s", count++ == 0 ? "[" : ", ", p->conf->nodes[id].name);
		id = key == QD_KEY_OWNERS     ? qd_set_next(g->owners, id)
		     : count == QD_OWNERS_MAX ? 0
					      : g->preferred[count];
	}
	if (count > 0)
		qd_yaml_add(y, "]");
}

static void add_needs(struct qd_yaml *y, const struct place *p)
{
	const uint64_t needs = p->resource->rule.needs;
	uint32_t count = 0;
	for (uint32_t i = 0; i < p->group->count; i++)
		if ((needs >> i & 1) != 0)
			qd_yaml_add(y, "%s%s", count++ == 0 ? "[" : ", ",
				    text_at(p, resource_at(p, i)->name));
	if (count > 0)
		qd_yaml_add(y, "]");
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
	for (uint32_t l = 0; l < QD_GROUP_LEVEL_COUNT; l++)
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
	for (uint32_t i = 0; i < p->table->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(p->table)[i];
		const bool same_farm = i > 0 && g->farm != 0 && g->farm == g[-1].farm;
		if (qd_groups_set_has(set, i) && !same_farm)
			qd_yaml_add(y, "%s%s", count++ == 0 ? "[" : ", ", qd_table_key(p->table, g));
	}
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

/* Those of one sort. */
static void add_tests(struct qd_yaml *y, const struct place *p, const char *sort)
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
}

static void add_reactions(struct qd_yaml *y, const struct qd_reactions *rules)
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
}

void qd_group_write_number(struct qd_yaml *y, enum qd_group_key key, int64_t number)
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

/* The node on which a group stays as it is, if one is named; of a farm a list. */
static void add_maintenance(struct qd_yaml *y, const struct place *p)
{
	const bool farm = p->group->farm != 0;
	uint32_t count = 0;
	for (const struct qd_table_group *g = next_instance(p, NULL); g != NULL; g = next_instance(p, g)) {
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
}

/* As next_instance(), of those with previous resources. */
static const struct qd_table_group *next_previous(const struct place *p, const struct qd_table_group *g)
{
	while ((g = next_instance(p, g)) != NULL)
		if (g->first != p->group->first)
			return g;
	return NULL;
}

static void add_previous_on(struct qd_yaml *y, const struct place *p)
{
	const struct qd_table_group *first = next_previous(p, NULL);
	for (const struct qd_table_group *g = first; g != NULL; g = next_previous(p, g))
		qd_yaml_add(y, "%s%s", g == first ? "[" : ", ", p->conf->nodes[g->instance].name);
	if (first != NULL)
		qd_yaml_add(y, "]");
}

/* True: it is what the key is when absent. */
static bool add_usual(struct qd_yaml *y, enum qd_group_key key, int64_t number)
{
	qd_group_write_number(y, key, number);
	return number == qd_group_key(key)->fallback;
}

static bool add_word(struct qd_yaml *y, const char *word, bool usual)
{
	qd_yaml_add(y, "%s", word);
	return usual;
}

static bool add_failover(struct qd_yaml *y, const struct qd_table_group *g, enum qd_group_key key)
{
	if (key != QD_KEY_FAILOVER_THRESHOLD)
		return add_usual(
			y, key,
			qd_span_to_ms(key == QD_KEY_RETRY_PERIOD ? g->retry_period : g->failover_period));
	if (g->failover_threshold != QD_FAILOVERS_BY_NODES)
		return add_usual(y, key, g->failover_threshold);
	return add_word(y, "nodes - 1", true);
}

static bool is_setting(enum qd_group_key key)
{
	return (key >= QD_KEY_USER && key <= QD_KEY_LIMITS) || key == QD_KEY_PARAMETERS ||
	       key == QD_KEY_OCF_INSTANCE;
}

/* The value of a key that is left out where it is empty. Nothing for `resources` and the keys of write_settings(). */
static void add_optional(struct qd_yaml *y, const struct place *p, enum qd_group_key key)
{
	const struct qd_table_group *g = p->group;
	if (key == QD_KEY_OWNERS || key == QD_KEY_PREFERRED)
		add_nodes(y, p, key);
	else if (key == QD_KEY_CLASSES)
		add_classes(y, p);
	else if (key == QD_KEY_APART || key == QD_KEY_TOGETHER || key == QD_KEY_AFTER)
		add_groups(y, p,
			   key == QD_KEY_APART	    ? &g->apart
			   : key == QD_KEY_TOGETHER ? &g->together
						    : &g->after);
	else if (key == QD_KEY_MAINTENANCE)
		add_maintenance(y, p);
	else if (key == QD_KEY_PREVIOUS_ON)
		add_previous_on(y, p);
	else if (key == QD_KEY_TYPE || key == QD_KEY_SCRIPT || key == QD_KEY_COMMAND)
		add_agent(y, p, key);
	else if (key >= QD_KEY_CHECK_TCP && key <= QD_KEY_CHECK_FILE)
		add_tests(y, p, qd_group_key(key)->key + strlen("check_"));
	else if (key == QD_KEY_ON_FAILURE)
		add_reactions(y, &p->resource->rule.on_failure);
	else if (key == QD_KEY_NEEDS)
		add_needs(y, p);
	else
		qd_assert(key == QD_KEY_RESOURCES || is_setting(key));
}

/* True: the value is the default, and need not be written. */
static bool add_value(struct qd_yaml *y, const struct place *p, enum qd_group_key key)
{
	const struct qd_table_group *g = p->group;
	if (key >= QD_KEY_TYPE && qd_group_key(key)->value != QD_VALUE_OTHER) {
		const int64_t number = qd_group_key_get(key, &p->resource->rule);
		qd_group_write_number(y, key, number);
		return number == qd_defaults_value(p->conf, key);
	}
	if (key >= QD_KEY_FAILOVER_THRESHOLD && key <= QD_KEY_RETRY_PERIOD)
		return add_failover(y, g, key);
	if (key == QD_KEY_OWNERS && g->owners == qd_set_all())
		return add_word(y, "all", true);
	if (key == QD_KEY_MODE)
		return add_word(y, g->farm != 0 ? "farm" : "failover", g->farm == 0);
	if (key == QD_KEY_WANTED)
		return add_word(y, qd_group_wanted_word(g), g->wanted != 0);
	if (key == QD_KEY_FAILBACK)
		return add_hours(y, g->failback);
	if (key == QD_KEY_START_AT)
		return add_word(y, g->at_challenge != 0 ? "challenge" : "wait", g->at_challenge == 0);
	if (key == QD_KEY_PRIORITY)
		return add_priority(y, g->priority);
	if (key == QD_KEY_RANDOM_SEED)
		return g->random_seed == 0 || add_usual(y, key, g->random_seed);
	const size_t before = y->at;
	add_optional(y, p, key);
	return y->at == before;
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

static void write_resources(struct qd_yaml *y, struct place p, const struct qd_table_group *of)
{
	p.group = of;
	for (uint32_t k = 0; k < p.group->count; k++) {
		p.resource = resource_at(&p, k);
		qd_yaml_add(y, "      %s:\n", text_at(&p, p.resource->name));
		write_keys(y, &p, QD_KEY_TYPE, QD_KEY_COUNT - 1, 8);
	}
}

static void write_previous(struct qd_yaml *y, const struct place *p)
{
	const struct qd_table_group *g = next_previous(p, NULL);
	if (g == NULL)
		return;
	const struct qd_table_group *second = next_previous(p, g);
	qd_yaml_add(y, "    previous_resources:\n");
	if (second == NULL || second->first == g->first) {
		write_resources(y, *p, g);
		return;
	}
	for (; g != NULL; g = next_previous(p, g)) {
		qd_yaml_add(y, "    -\n");
		write_resources(y, *p, g);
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
		if (is_single(&p)) {
			p.resource = resource_at(&p, 0);
			write_keys(y, &p, QD_KEY_TYPE, QD_KEY_COUNT - 1, 4);
		} else {
			qd_yaml_add(y, "    resources:\n");
			write_resources(y, p, p.group);
		}
		write_previous(y, &p);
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
	(void)snprintf(whole, sizeof(whole), "%s%s%.*s", c->path, c->path[0] != '\0' ? "." : "", (int)key_len,
		       key);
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
			p.group = qd_conf_groups_current(in->table, &qd_table_groups(in->table)[i]);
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

void qd_resource_settings(const struct qd_conf_full *of, const char *group, const char *resource,
			  qd_conf_difference_fn *fn, void *context)
{
	struct comparison c = {.fn = fn, .context = context};
	const struct place in = find_group(&(struct place){.conf = of->conf, .table = of->groups}, group);
	const struct place p = find_resource(&in, resource);
	if (p.group == NULL)
		return;
	for (enum qd_group_key k = QD_KEY_TYPE; k < QD_KEY_COUNT; k++) {
		char value[VALUE_MAX] = "";
		struct qd_yaml y = {.to = value, .cap_bytes = sizeof(value)};
		const bool is_time = k >= QD_KEY_START_TIMEOUT && k <= QD_KEY_IS_ALIVE_INTERVAL;
		if (!add_value(&y, &p, k) || is_time || qd_defaults_have(of->conf, k) ||
		    (k >= QD_KEY_RESTART_ACTION && k <= QD_KEY_RESTART_PERIOD))
			fn(context, qd_group_key(k)->key, "", value);
	}
	compare_settings(&c, "", text_at(&p, p.resource->launch));
	(void)snprintf(c.path, sizeof(c.path), "parameters");
	compare_settings(&c, "", text_at(&p, p.resource->parameters));
}
