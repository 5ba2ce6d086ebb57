/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/tree.h"

#include "base/assert.h"
#include "base/text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

struct qd_conf_mark qd_conf_tree_mark(const struct qd_conf_tree *tree, const yaml_node_t *node)
{
	return (struct qd_conf_mark){node->start_mark.line + 1, node->start_mark.column + 1, tree->file};
}

struct qd_conf_mark qd_conf_tree_at(const struct qd_conf_tree *tree, const char *key)
{
	return tree->marks[qd_conf_tree_index(key)];
}

/* Messages quote the file, and go to terminals: no control characters. */
__attribute__((format(printf, 4, 0))) static void write_message(char to[QD_CONF_MESSAGE_BYTES],
								const char *file, struct qd_conf_mark mark,
								const char *format, va_list args)
{
	char text[QD_CONF_MESSAGE_BYTES];
	int at = mark.line == 0 ? snprintf(text, sizeof(text), "%.200s: ", file)
				: snprintf(text, sizeof(text),
					   "%.200s:%zu:%zu: ", mark.file != NULL ? mark.file : file,
					   mark.line, mark.column);
	qd_assert(at > 0 && at < QD_CONF_MESSAGE_BYTES);
	(void)vsnprintf(text + at, sizeof(text) - (size_t)at, format, args);
	(void)qd_text_copy(text, strlen(text), to, QD_CONF_MESSAGE_BYTES);
}

void qd_conf_tree_message(struct qd_conf_tree *tree, struct qd_conf_mark mark, const char *format, ...)
{
	struct qd_conf_messages *m = tree->messages;
	if (m->count++ >= QD_CONF_MESSAGES_MAX)
		return;
	va_list args;
	va_start(args, format);
	write_message(m->text[m->count - 1], tree->file, mark, format, args);
	va_end(args);
}

void qd_conf_tree_warning(struct qd_conf_tree *tree, struct qd_conf_mark mark, const char *format, ...)
{
	struct qd_conf_messages *m = tree->messages;
	if (m->warning_count == QD_CONF_WARNINGS_MAX) {
		(void)snprintf(m->warning[QD_CONF_WARNINGS_MAX - 1], QD_CONF_MESSAGE_BYTES,
			       "there are more: fix these first");
		return;
	}
	va_list args;
	va_start(args, format);
	write_message(m->warning[m->warning_count++], tree->file, mark, format, args);
	va_end(args);
}

bool qd_conf_tree_fault(struct qd_conf_tree *tree, struct qd_conf_mark mark, const char *format, ...)
{
	char text[QD_CONF_MESSAGE_BYTES];
	va_list args;
	va_start(args, format);
	(void)vsnprintf(text, sizeof(text), format, args); /* cut as the message is */
	va_end(args);
	const bool accepted = tree->agreed || qd_conf_faults_accept(tree->faults, text);
	(accepted ? qd_conf_tree_warning : qd_conf_tree_message)(tree, mark, "%s", text);
	return !accepted;
}

void qd_conf_messages_print(const struct qd_conf_messages *messages, FILE *to)
{
	for (uint32_t i = 0; i < QD_CONF_MESSAGES_MAX && i < messages->count; i++)
		(void)fprintf(to, "%s\n", messages->text[i]);
	if (messages->count > QD_CONF_MESSAGES_MAX)
		(void)fprintf(to, "and %" PRIu32 " more\n", messages->count - QD_CONF_MESSAGES_MAX);
	for (uint32_t i = 0; i < messages->warning_count; i++)
		(void)fprintf(to, "warning: %s\n", messages->warning[i]);
}

size_t qd_conf_tree_index(const char *key)
{
	size_t count = 0;
	const struct qd_conf_key *schema = qd_conf_schema(&count);
	const struct qd_conf_key *found = qd_conf_schema_find(key);
	qd_assert(found != NULL);
	return (size_t)(found - schema);
}

const char *qd_conf_tree_scalar(const yaml_node_t *node)
{
	if (node->type != YAML_SCALAR_NODE)
		return NULL;
	const char *text = (const char *)node->data.scalar.value;
	return strlen(text) == node->data.scalar.length ? text : NULL;
}

bool qd_conf_is_unset(const yaml_node_t *node)
{
	return node->type == YAML_MAPPING_NODE &&
	       node->data.mapping.pairs.start == node->data.mapping.pairs.top;
}

struct qd_conf_found qd_conf_found(const yaml_node_t *node)
{
	if (qd_conf_is_unset(node))
		return (struct qd_conf_found){"nothing"};
	if (node->type == YAML_MAPPING_NODE)
		return (struct qd_conf_found){"a map"};
	if (node->type == YAML_SEQUENCE_NODE)
		return (struct qd_conf_found){"a list"};
	struct qd_conf_found found = {"nothing"};
	const char *text = (const char *)node->data.scalar.value;
	char shown[65];
	const char *at = qd_text_hide_url(text, shown, sizeof shown) ? NULL : strrchr(text, '@');
	if (text[0] != '\0')
		(void)snprintf(found.text, sizeof(found.text), "\"%s%.64s\"", at != NULL ? "...@" : "",
			       at != NULL ? at + 1 : shown);
	return found;
}

const char *qd_conf_tree_unlisted(const yaml_node_t *node)
{
	return node->type == YAML_SCALAR_NODE && node->data.scalar.length > 0
		       ? "; a single entry needs [brackets], too"
		       : "";
}
