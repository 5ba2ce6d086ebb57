/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the tables of settings as the mdoc list of quorumd.yaml(5). */
#include "conf/conf.h"
#include "conf/group_keys.h"
#include "conf/schema.h"

#include <inttypes.h>
#include <string.h>

enum { LINE_MAX_BYTES = 78 }; /* mandoc -T lint asks for at most 80 */

/* Text in lines of at most LINE_MAX_BYTES; what is a macro line, or short enough, stays as it is. */
static void print_wrapped(const char *text, FILE *to)
{
	while (*text != '\0') {
		size_t len = strcspn(text, "\n");
		size_t take = len;
		if (*text != '.' && len > LINE_MAX_BYTES) {
			for (take = LINE_MAX_BYTES; take > 0 && text[take] != ' ';)
				take--;
			take = take > 0 ? take : len;
		}
		/* A text line that begins with a quote would be a macro. */
		(void)fprintf(to, "%s%.*s\n", *text == '\'' ? "\\&" : "", (int)take, text);
		text += take;
		text += *text != '\0' ? 1 : 0;
	}
}

static const char *effect_text(uint32_t flags)
{
	if ((flags & QD_CONF_LIVE) != 0)
		return (flags & QD_CONF_LOCAL) != 0 ? "Node setting; takes effect at a reload."
						    : "Takes effect when applied.";
	if ((flags & QD_CONF_LIVE_IN_CLUSTER) != 0)
		return "Takes effect when applied; for nodes without addresses, at a restart.";
	return (flags & QD_CONF_LOCAL) != 0 ? "Node setting; takes effect at a restart."
					    : "Takes effect at a restart.";
}

/* `required`: a sentence in place of the default; NULL: the setting is optional. */
static void print_item(const char *key, const char *help, const char *expected, const char *fallback,
		       const char *required, FILE *to)
{
	char line[320];
	(void)fprintf(to, ".It Ic %s\n", key);
	print_wrapped(help, to);
	(void)fputs(".br\n", to);
	(void)snprintf(line, sizeof(line), "Value: %s.", expected);
	print_wrapped(line, to);
	(void)snprintf(line, sizeof(line), "Default: %s.", fallback);
	print_wrapped(required != NULL ? required : line, to);
}

static void print_key(const struct qd_conf_key *k, FILE *to)
{
	char expected[160];
	const char *fallback = k->default_text != NULL ? k->default_text : k->fallback;
	qd_conf_schema_expected(k, expected, sizeof(expected));
	print_item(k->key, k->help, expected, fallback != NULL ? fallback : "none",
		   (k->flags & QD_CONF_REQUIRED) != 0 ? "Required." : NULL, to);
	(void)fprintf(to, "%s\n", effect_text(k->flags));
}

static void print_group_key(enum qd_group_key key, FILE *to)
{
	const struct qd_group_key_rule *rule = qd_group_key(key);
	char expected[160];
	char fallback[32];
	qd_group_key_expected(key, expected, sizeof(expected));
	if (rule->value == QD_VALUE_SPAN)
		qd_conf_schema_span(rule->fallback, fallback, sizeof(fallback));
	else
		(void)snprintf(fallback, sizeof(fallback), "%" PRId64, rule->fallback);
	print_item(rule->key, rule->help, expected, rule->absent != NULL ? rule->absent : fallback,
		   key == QD_KEY_SCRIPT || key == QD_KEY_COMMAND ? "Required for its type." : NULL, to);
}

/* The keys of one group, then those of one resource. */
static void print_groups(FILE *to)
{
	(void)fputs(".Pp\nSettings of a group (a list of one entry needs no brackets):\n"
		    ".Bl -tag -width Ds\n",
		    to);
	for (enum qd_group_key k = QD_KEY_OWNERS; k < QD_KEY_COUNT; k++) {
		if (k == QD_KEY_TYPE)
			(void)fputs(".El\n.Pp\nSettings of a resource, or of a group with only one:\n"
				    ".Bl -tag -width Ds\n",
				    to);
		print_group_key(k, to);
	}
	(void)fputs(".El\n", to);
}

void qd_conf_schema_print(FILE *to)
{
	size_t count = 0;
	const struct qd_conf_key *schema = qd_conf_schema(&count);
	(void)fputs(".Bl -tag -width Ds\n", to);
	for (size_t i = 0; i < count; i++) {
		if (!qd_conf_is_for_tests(&schema[i]))
			print_key(&schema[i], to);
		if (schema[i].type == QD_CONF_TYPE_GROUPS)
			print_groups(to);
	}
	(void)fputs(".El\n", to);
}
