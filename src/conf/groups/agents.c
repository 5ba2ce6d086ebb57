/* SPDX-License-Identifier: Apache-2.0 */
/* What runs a resource: its type, and the one key that says what of that type. */
#include "conf/groups/read.h"
#include "conf/scripts.h"
#include "conf/value.h"
#include "ocf/meta.h"

#include <string.h>

enum {
	WORDS_MAX = 64,
	UNIT_MAX = 240, /* systemd allows 255 with the suffix */
};

static const struct {
	const char *word; /* with a colon: the agent's name follows */
	enum qd_agent kind;
	enum qd_group_key key; /* QD_KEY_COUNT: `type` says all */
} types[] = {
	{"script", QD_AGENT_SCRIPT, QD_KEY_SCRIPT},   {"hooks", QD_AGENT_HOOKS, QD_KEY_SCRIPT},
	{"hooks:", QD_AGENT_HOOKS, QD_KEY_COUNT},     {"process", QD_AGENT_PROCESS, QD_KEY_COMMAND},
	{"systemd:", QD_AGENT_SYSTEMD, QD_KEY_COUNT}, {"ocf:", QD_AGENT_OCF, QD_KEY_COUNT},
};
enum { TYPE_COUNT = sizeof(types) / sizeof(types[0]) };

/* An index of `types`; TYPE_COUNT after a message. */
static size_t read_type(struct qd_group_read *r, const struct qd_group_map *m)
{
	const yaml_node_t *node = m->values[QD_KEY_TYPE];
	const char *text = node != NULL			     ? qd_conf_tree_scalar(node)
			   : m->keys[QD_KEY_COMMAND] != NULL ? "process"
							     : "script";
	for (size_t i = 0; text != NULL && i < TYPE_COUNT; i++) {
		const size_t len = strlen(types[i].word);
		if (types[i].word[len - 1] == ':' ? strncmp(text, types[i].word, len) == 0
						  : strcmp(text, types[i].word) == 0)
			return i;
	}
	qd_group_refuse_value(r, m, QD_KEY_TYPE, node);
	return TYPE_COUNT;
}

static void read_script(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to)
{
	const yaml_node_t *node = m->values[QD_KEY_SCRIPT];
	const char *text = qd_conf_tree_scalar(node);
	if (text != NULL && qd_scripts_is_name(text)) {
		to->script = qd_scripts_use(r, m, QD_KEY_SCRIPT, node, text);
	} else if (text == NULL || !qd_value_is_file(text, QD_CONF_FILE_MAX - 1)) {
		qd_group_refuse_value(r, m, QD_KEY_SCRIPT, node);
		return;
	}
	to->agent = qd_group_text(r, text, strlen(text));
}

/* ------------------------------------------------ a command */

/* The first word is the file. */
static void add_word(struct qd_group_read *r, struct qd_table_resource *to, uint32_t i, const char *word,
		     size_t len)
{
	if (i == 0) {
		to->agent = qd_group_text(r, word, len);
		return;
	}
	char text[QD_PARAMETER_MAX + 2];
	(void)snprintf(text, sizeof(text), "=%.*s", (int)len, word);
	const uint32_t at = qd_group_text(r, text, len + 1);
	to->words = i == 1 ? at : to->words;
}

/* One line: words between blanks. What a shell would do something about is not guessed at. */
static uint32_t split(struct qd_group_read *r, struct qd_table_resource *to, const char *line)
{
	uint32_t count = 0;
	for (const char *at = line + strspn(line, " "); *at != '\0' && *at != '\n'; at += strspn(at, " ")) {
		const size_t len = strcspn(at, " \n");
		add_word(r, to, count++, at, len);
		at += len;
	}
	return count;
}

static void read_command(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to)
{
	const yaml_node_t *node = m->values[QD_KEY_COMMAND];
	const char *line = qd_conf_tree_scalar(node);
	uint32_t count = 0;
	const char *special = line != NULL ? strpbrk(line, "'\"\\$`;|&<>()*?~#\n\t") : NULL;
	/* A folded scalar that went through a YAML library ends with a line break. */
	if (special != NULL && strlen(line) <= QD_PARAMETER_MAX && strcmp(special, "\n") != 0) {
		qd_group_refuse(r, m, QD_KEY_COMMAND, node,
				"it has a shell character, but no shell reads it; write a list of words, or "
				"[/bin/sh, -c, \"...\"]");
		return;
	}
	if (line != NULL && strlen(line) <= QD_PARAMETER_MAX)
		count = split(r, to, line);
	for (size_t i = 0; line == NULL && i <= WORDS_MAX && qd_group_entry(r, node, i) != NULL; i++) {
		const char *word = qd_conf_tree_scalar(qd_group_entry(r, node, i));
		if (word == NULL || strlen(word) > QD_PARAMETER_MAX) {
			qd_group_refuse_value(r, m, QD_KEY_COMMAND, qd_group_entry(r, node, i));
			return;
		}
		add_word(r, to, count++, word, strlen(word));
	}
	if (count > 1)
		(void)qd_group_text(r, "", 0); /* the end of the words */
	if (r->too_long || r->no_memory)
		return;
	if (count > WORDS_MAX)
		qd_group_refuse(r, m, QD_KEY_COMMAND, node,
				"expected at most %d words, found more; write a script", WORDS_MAX);
	else if (count > 0 && qd_scripts_is_name(r->text + to->agent))
		to->script = qd_scripts_use(r, m, QD_KEY_COMMAND, node, r->text + to->agent);
	else if (count == 0 || !qd_value_is_file(r->text + to->agent, QD_CONF_FILE_MAX - 1))
		qd_group_refuse_value(r, m, QD_KEY_COMMAND, node);
}

/* ------------------------------------------------ a unit of systemd */

/* Of a name without it the suffix is ".service", as systemctl has it. */
static bool has_suffix(const char *unit)
{
	static const char *const suffixes[] = {".service",   ".socket", ".target", ".mount",
					       ".automount", ".timer",	".path",   ".swap",
					       ".slice",     ".scope",	".device"};
	const char *dot = strrchr(unit, '.');
	for (size_t i = 0; dot != NULL && i < sizeof(suffixes) / sizeof(suffixes[0]); i++)
		if (strcmp(dot, suffixes[i]) == 0)
			return true;
	return false;
}

static void read_unit(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to)
{
	const yaml_node_t *node = m->values[QD_KEY_TYPE];
	const char *unit = strchr(qd_conf_tree_scalar(node), ':') + 1;
	char name[UNIT_MAX + sizeof(".service")];
	if (unit[0] == '\0' || strlen(unit) > UNIT_MAX || unit[0] == '-' ||
	    unit[strspn(unit, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789:-_.\\@")] !=
		    '\0') {
		qd_group_refuse(r, m, QD_KEY_TYPE, node,
				"expected the name of a unit, such as systemd:nginx, found \"%.64s\"", unit);
		return;
	}
	if (m->keys[QD_KEY_PARAMETERS] != NULL)
		qd_group_refuse(
			r, m, QD_KEY_PARAMETERS, m->keys[QD_KEY_PARAMETERS],
			"a unit has its environment from its own file; set it there: systemctl edit %s",
			unit);
	(void)snprintf(name, sizeof(name), "%s%s", unit, has_suffix(unit) ? "" : ".service");
	to->agent = qd_group_text(r, name, strlen(name));
}

/* ------------------------------------------------ a type of the administrator's */

const char *qd_conf_types_folder(void)
{
	return QD_SYSCONFDIR "/types";
}

static void read_own(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to)
{
	const yaml_node_t *node = m->values[QD_KEY_TYPE];
	const char *name = strchr(qd_conf_tree_scalar(node), ':') + 1;
	char file[QD_CONF_FILE_MAX];
	if (!qd_value_is_name(name, QD_CONF_NAME_MAX - 1))
		qd_group_refuse(r, m, QD_KEY_TYPE, node,
				"expected hooks:NAME, with an executable %s/NAME, found \"hooks:%.64s\"",
				qd_conf_types_folder(), name);
	(void)snprintf(file, sizeof(file), "%s/%.64s", qd_conf_types_folder(), name);
	to->agent = qd_group_text(r, file, strlen(file));
}

/* ------------------------------------------------ an OCF agent */

static void read_ocf(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to)
{
	const yaml_node_t *node = m->values[QD_KEY_TYPE];
	const char *agent = strchr(qd_conf_tree_scalar(node), ':') + 1;
	const char *why = qd_ocf_is_name(agent) ? qd_ocf_unfit(agent) : NULL;
	if (!qd_ocf_is_name(agent))
		qd_group_refuse(
			r, m, QD_KEY_TYPE, node,
			"expected ocf:PROVIDER:AGENT, such as ocf:heartbeat:IPaddr2, found \"ocf:%.64s\"",
			agent);
	else if (why != NULL)
		qd_group_refuse(r, m, QD_KEY_TYPE, node, "ocf:%s cannot be used: %s", agent, why);
	else if (strncmp(agent, QD_SCRIPTS_PROVIDER, strlen(QD_SCRIPTS_PROVIDER)) == 0)
		to->script = qd_scripts_use(r, m, QD_KEY_TYPE, node, agent + strlen(QD_SCRIPTS_PROVIDER));
	to->agent = qd_group_text(r, agent, strlen(agent));
}

/* ------------------------------------------------ the whole */

static void refuse_missing(struct qd_group_read *r, const struct qd_group_map *m, size_t type)
{
	const bool single = strstr(m->path, ".resources.") == NULL;
	if (types[type].kind == QD_AGENT_PROCESS)
		qd_group_refuse(r, m, QD_KEY_COUNT, m->map,
				"expected `command: /path/to/program`, found none");
	else
		qd_group_refuse(r, m, QD_KEY_COUNT, m->map, "expected `script: /path/to/it`, found none%s",
				m->keys[QD_KEY_TYPE] == NULL && single ? ", and no `resources`" : "");
}

/* What belongs to another type. */
static void refuse_others(struct qd_group_read *r, const struct qd_group_map *m, size_t type)
{
	for (size_t i = 0; i < TYPE_COUNT; i++)
		if (types[i].key != QD_KEY_COUNT && types[i].key != types[type].key &&
		    m->keys[types[i].key] != NULL && types[i].kind != QD_AGENT_HOOKS)
			qd_group_refuse(r, m, types[i].key, m->keys[types[i].key],
					"belongs to `type: %s`, but this resource is of type %s; remove one "
					"of the two",
					types[i].word, types[type].word);
	for (enum qd_group_key k = QD_KEY_USER; k <= QD_KEY_STOP_SIGNAL; k++)
		if (types[type].kind != QD_AGENT_PROCESS && m->keys[k] != NULL)
			qd_group_refuse(r, m, k, m->keys[k], "is only for `type: process`; remove it");
	if (types[type].kind != QD_AGENT_OCF && m->keys[QD_KEY_OCF_INSTANCE] != NULL)
		qd_group_refuse(r, m, QD_KEY_OCF_INSTANCE, m->keys[QD_KEY_OCF_INSTANCE],
				"is only for an OCF agent; remove it");
	for (enum qd_group_key k = QD_KEY_MAX_TASKS; k <= QD_KEY_MAX_MEMORY; k++)
		if (types[type].kind == QD_AGENT_SYSTEMD && m->keys[k] != NULL)
			qd_group_refuse(r, m, k, m->keys[k],
					"is not for a unit; remove it, and set %s in the unit",
					k == QD_KEY_MAX_TASKS ? "TasksMax" : "MemoryMax");
}

void qd_agent_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to)
{
	const size_t type = read_type(r, m);
	if (type == TYPE_COUNT)
		return;
	to->kind = types[type].kind;
	refuse_others(r, m, type);
	if (types[type].key != QD_KEY_COUNT && m->values[types[type].key] == NULL)
		refuse_missing(r, m, type);
	else if (types[type].key == QD_KEY_SCRIPT)
		read_script(r, m, to);
	else if (to->kind == QD_AGENT_PROCESS)
		read_command(r, m, to);
	else if (to->kind == QD_AGENT_SYSTEMD)
		read_unit(r, m, to);
	else if (to->kind == QD_AGENT_HOOKS)
		read_own(r, m, to);
	else if (to->kind == QD_AGENT_OCF)
		read_ocf(r, m, to);
}
