/* SPDX-License-Identifier: Apache-2.0 */
#include "ctl.h"

#include "os/print.h"

#include <getopt.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char *captured_message;

/* The first free entry for an argument; of an option whose entries are all taken, the last one. The name must be given in
 * full: an abbreviation, which getopt_long() accepts, would break a script when a later release adds an option. */
static const struct qd_ctl_option *find(const char *text, const struct qd_ctl_option *options, size_t count)
{
	const struct qd_ctl_option *last = NULL;
	const size_t len = strcspn(text, "=");
	for (size_t i = 0; i < count; i++) {
		const struct qd_ctl_option *o = &options[i];
		if ((text[0] != '-' || text[1] == '\0') && o->name == NULL && *o->value == NULL)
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

/* An entry may also hold a default, which is none of the `count` arguments. */
static bool was_given(const struct qd_ctl_option *o, char *const *argv, int count)
{
	for (int i = 1; i < count; i++) {
		const char *equals = strchr(argv[i], '=');
		if (*o->value == argv[i] || (equals != NULL && *o->value == equals + 1))
			return true;
	}
	return false;
}

static int parse_options(int argc, char **argv, const struct qd_ctl_option *options, size_t count,
			 const struct option *names)
{
	optind = 0; /* a command may run another one: getopt_long() starts afresh */
	for (int i = 1; i < argc; i = optind) {
		const struct qd_ctl_option *o = find(argv[i], options, count);
		if (o == NULL)
			return QD_CTL_MISUSE("%s: unexpected argument \"%s\"; see --help", argv[0], argv[i]);
		/* '-': arguments come in their order, whatever POSIXLY_CORRECT says. ':': the messages are ours. */
		/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
		const int result = getopt_long(argc, argv, "-:", names, NULL);
		if (result == ':' || result == '?')
			return QD_CTL_MISUSE("%s: %s %s; see --help", argv[0], o->name,
					     result == ':' ? "needs a value" : "takes no value");
		if (o->flag != NULL) {
			*o->flag = true;
			continue;
		}
		if (*o->value != NULL && was_given(o, argv, i) && strcmp(*o->value, optarg) != 0)
			qd_print(stderr, "warning: %s is given again; this value replaces the one before",
				 o->name);
		*o->value = optarg;
	}
	return 0;
}

int qd_ctl_options(int argc, char **argv, const struct qd_ctl_option *options, size_t count)
{
	struct option *names = calloc(count + 1, sizeof(*names));
	if (names == NULL)
		return QD_CTL_FAIL(QD_ERR_NOMEM, "%s: out of memory", argv[0]);
	fill_long_options(options, count, names);
	const int status = parse_options(argc, argv, options, count, names);
	free(names);
	return status;
}

void qd_ctl_capture_complaint(char to[QD_CTL_COMPLAINT_BYTES])
{
	captured_message = to;
	if (to != NULL)
		to[0] = '\0';
}

void qd_ctl_complain(const char *format, ...)
{
	va_list args;
	va_start(args, format);
	if (captured_message != NULL) {
		(void)vsnprintf(captured_message, QD_CTL_COMPLAINT_BYTES, format,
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
	for (size_t i = 0; i < QD_COUNT(table); i++) {
		if (strcmp(health, table[i].health) == 0)
			return table[i].status;
	}
	return QD_CTL_UNREACHABLE;
}
