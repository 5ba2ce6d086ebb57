/* SPDX-License-Identifier: Apache-2.0 */
#include "ctl.h"

#include "os/print.h"
#include "conf/value.h"

#include <getopt.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { WORD_MAX = 32 }; /* of ours: 8 */

static char *kept_complaint;

/* Without a line break the help is that of a table of its own. */
static bool has_own_table(const struct qd_ctl_command *c)
{
	return strchr(c->help, '\n') == NULL;
}

static void print_usage(const char *program, const struct qd_ctl_command *table, size_t count, FILE *to)
{
	(void)fprintf(to, "usage: %s COMMAND [ARGUMENT ...]\n\n", program);
	for (size_t i = 0; i < count; i++)
		(void)fprintf(to, "  %-9s %.*s\n", table[i].name, (int)strcspn(table[i].help, ".:\n"),
			      table[i].help);
	(void)fprintf(to, "\n%s COMMAND --help explains one; quorumctl(8) all.\n", program);
}

/* How far apart; more than half of a word is another word. */
static size_t distance(const char *given, const char *word)
{
	const size_t edits = qd_value_distance(given, word);
	return 2 * edits <= strlen(word) ? edits : SIZE_MAX;
}

/* The command of the table, or of a table below it, that comes nearest. *below: its word there, or "". */
static const struct qd_ctl_command *find_meant(const char *given, const struct qd_ctl_command *table,
					       size_t count, char below[WORD_MAX])
{
	const struct qd_ctl_command *best = NULL;
	size_t least = SIZE_MAX;
	for (size_t i = 0; i < count; i++) {
		const struct qd_ctl_command *c = &table[i];
		if (distance(given, c->name) < least) {
			least = distance(given, c->name);
			best = c;
			below[0] = '\0';
		}
		/* "list|add|remove [OPTION ...]" */
		size_t len = 0;
		for (const char *word = c->arguments; has_own_table(c); word += len + 1) {
			char copy[WORD_MAX];
			len = strcspn(word, "| ");
			(void)snprintf(copy, sizeof(copy), "%.*s", (int)len, word);
			if (distance(given, copy) < least) {
				least = distance(given, copy);
				best = c;
				(void)snprintf(below, WORD_MAX, "%s", copy);
			}
			if (word[len] != '|')
				break;
		}
	}
	return best;
}

static int refuse_word(const char *program, const struct qd_ctl_command *table, size_t count,
		       const char *given)
{
	char below[WORD_MAX] = "";
	const struct qd_ctl_command *meant = find_meant(given, table, count, below);
	if (meant != NULL) {
		qd_ctl_complain("unknown command \"%s\"; did you mean \"%s %s%s%s\"?", given, program,
				meant->name, below[0] != '\0' ? " " : "", below);
		return QD_CTL_USAGE;
	}
	qd_ctl_complain("unknown command \"%s\"", given);
	print_usage(program, table, count, stderr);
	return QD_CTL_USAGE;
}

static bool wants_help(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0)
			return true;
	}
	return false;
}

int qd_ctl_dispatch(const char *program, const struct qd_ctl_command *table, size_t count, int argc,
		    char **argv)
{
	if (argc < 2) {
		print_usage(program, table, count, stderr);
		return QD_CTL_USAGE;
	}
	if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0) {
		print_usage(program, table, count, stdout);
		return 0;
	}
	for (size_t i = 0; i < count; i++) {
		const struct qd_ctl_command *c = &table[i];
		if (strcmp(c->name, argv[1]) != 0)
			continue;
		if (has_own_table(c) || !wants_help(argc - 1, argv + 1))
			return c->run(argc - 1, argv + 1);
		(void)printf("usage: %s %s %s\n\n%s", program, c->name, c->arguments, c->help);
		return 0;
	}
	return refuse_word(program, table, count, argv[1]);
}

/* The first free entry for an argument; of an option whose entries are all taken, the last one. The name must be given in
 * full: an abbreviation, which getopt_long() accepts, would break a script when a later release adds an option. */
static const struct qd_ctl_option *find(const char *text, const struct qd_ctl_option *options, size_t count)
{
	const struct qd_ctl_option *last = NULL;
	const size_t len = strcspn(text, "=");
	for (size_t i = 0; i < count; i++) {
		const struct qd_ctl_option *o = &options[i];
		if (text[0] != '-' && o->name == NULL && *o->value == NULL)
			return o;
		if (o->name == NULL || strlen(o->name) != len || strncmp(o->name, text, len) != 0)
			continue;
		last = o;
		if (o->flag != NULL || *o->value == NULL)
			return o;
	}
	return last;
}

/* `names` has room for `count` entries and is zeroed. */
static void fill_long_options(const struct qd_ctl_option *options, size_t count, struct option *names)
{
	for (size_t i = 0; i < count; i++) {
		const struct qd_ctl_option *o = &options[i];
		if (o->name != NULL)
			*names++ =
				(struct option){.name = o->name + strlen("--"),
						.has_arg = o->flag != NULL ? no_argument : required_argument};
	}
}

static int parse_options(int argc, char **argv, const struct qd_ctl_option *options, size_t count,
			 const struct option *names)
{
	optind = 0; /* a command may run another one: getopt_long() starts afresh */
	for (int i = 1; i < argc; i = optind) {
		const struct qd_ctl_option *o = find(argv[i], options, count);
		if (o == NULL) {
			qd_ctl_complain("%s: unexpected argument \"%s\"; see --help", argv[0], argv[i]);
			return QD_CTL_USAGE;
		}
		/* '-': arguments come in their order, whatever POSIXLY_CORRECT says. ':': the messages are ours. */
		/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
		const int result = getopt_long(argc, argv, "-:", names, NULL);
		if (result == ':' || result == '?') {
			qd_ctl_complain("%s: %s %s; see --help", argv[0], o->name,
					result == ':' ? "needs a value" : "takes no value");
			return QD_CTL_USAGE;
		}
		if (o->flag != NULL)
			*o->flag = true;
		else
			*o->value = optarg;
	}
	return 0;
}

int qd_ctl_options(int argc, char **argv, const struct qd_ctl_option *options, size_t count)
{
	struct option *names = calloc(count + 1, sizeof(*names));
	if (names == NULL) {
		qd_ctl_complain("%s: out of memory", argv[0]);
		return qd_ctl_exit_status(QD_ERR_NOMEM);
	}
	fill_long_options(options, count, names);
	const int status = parse_options(argc, argv, options, count, names);
	free(names);
	return status;
}

void qd_ctl_keep_complaint(char to[QD_CTL_COMPLAINT_BYTES])
{
	kept_complaint = to;
	if (to != NULL)
		to[0] = '\0';
}

void qd_ctl_complain(const char *format, ...)
{
	va_list args;
	va_start(args, format);
	if (kept_complaint != NULL) {
		(void)vsnprintf(kept_complaint, QD_CTL_COMPLAINT_BYTES, format,
				args); /* a cut one is still one */
	} else {
		(void)fputs("quorumctl: ", stderr);
		qd_print_args(stderr, format, args);
	}
	va_end(args);
}

int qd_ctl_exit_status(int error)
{
	const int positive = error < 0 ? -error : error;
#define QD_ERRORS_STATUS(name, code, status, text)                                                           \
	if (positive == (code))                                                                              \
		return status;
	QD_ERRORS(QD_ERRORS_STATUS)
#undef QD_ERRORS_STATUS
	return error == 0 ? 0 : EXIT_FAILURE;
}

const char *qd_ctl_colour(enum qd_ctl_colour colour)
{
	static const char *const codes[QD_CTL_COLOUR_COUNT] = {"\033[0m", "\033[32m", "\033[33m", "\033[31m",
							       "\033[1m"};
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and nobody changes the environment */
	return isatty(STDOUT_FILENO) == 1 && getenv("NO_COLOR") == NULL ? codes[colour] : "";
}

int qd_ctl_health_status(const char *health)
{
	static const struct {
		const char *health;
		int status;
	} table[] = {
		{"healthy", QD_CTL_HEALTHY},
		{"degraded", QD_CTL_DEGRADED},
		{"no-owner", QD_CTL_NO_OWNER},
		{"no-quorum", QD_CTL_NO_OWNER},
	};
	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		if (strcmp(health, table[i].health) == 0)
			return table[i].status;
	}
	return QD_CTL_UNREACHABLE;
}
