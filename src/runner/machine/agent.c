/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/machine/agent.h"

#include "base/assert.h"
#include "base/text.h"
#include "ocf/meta.h"
#include "os/aside.h"
#include "os/launch.h"
#include "runner/process/secrets.h"
#include "supervisor/agent.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PREFIX_MAX = 16 }; /* before the name of a parameter */

/* ------------------------------------------------ arguments and variables */

bool qd_command_begin(struct qd_command *c, const struct qd_agent_call *call)
{
	const char *first = qd_table_text(call->table, call->resource->parameters);
	const char *p = first;
	uint32_t count = 0;
	for (; *p != '\0'; p += strlen(p) + 1)
		count++;
	*c = (struct qd_command){.text_cap =
					 QD_COMMAND_TEXT_BYTES + (uint32_t)(p - first) + count * PREFIX_MAX};
	c->text = malloc(c->text_cap);
	return c->text != NULL;
}

void qd_command_end(struct qd_command *c)
{
	free(c->text);
	c->text = NULL;
}

bool qd_command_set(struct qd_command *c, const char *variable)
{
	const size_t name = strcspn(variable, "=") + 1;
	uint32_t i = 0;
	while (i < c->variable_count && strncmp(c->variables[i], variable, name) != 0)
		i++;
	if (i == QD_COMMAND_VARIABLES_MAX || (qd_table_setting_file(variable) != NULL && !qd_secrets_open()))
		return false;
	c->variables[i] = variable;
	if (i == c->variable_count)
		c->variables[++c->variable_count] = NULL;
	return true;
}

static const char *add_text(struct qd_command *c, const char *format, va_list args)
	__attribute__((format(printf, 2, 0)));

static const char *add_text(struct qd_command *c, const char *format, va_list args)
{
	char *to = c->text + c->text_bytes;
	const size_t cap = c->text_cap - c->text_bytes;
	const int len = vsnprintf(to, cap, format, args);
	if (len < 0 || (size_t)len >= cap)
		return NULL;
	c->text_bytes += (uint32_t)len + 1;
	return to;
}

const char *qd_command_text(struct qd_command *c, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	const char *text = add_text(c, format, args);
	va_end(args);
	return text;
}

bool qd_command_format(struct qd_command *c, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	const char *text = add_text(c, format, args);
	va_end(args);
	return text != NULL && qd_command_set(c, text);
}

/* What every agent gets: a path, and who asks; and the resource's parameters, with `prefix` before their names. */
static bool set_usual(struct qd_command *c, const struct qd_agent_call *call, const char *prefix)
{
	bool good = qd_command_set(c, QD_AGENT_PATH) && qd_command_set(c, "LANG=C");
	const char *p = qd_table_text(call->table, call->resource->parameters);
	for (; good && *p != '\0'; p += strlen(p) + 1)
		good = prefix[0] == '\0' ? qd_command_set(c, p) : qd_command_format(c, "%s%s", prefix, p);
	return good && qd_command_format(c, "QUORUMD_CLUSTER=%s", call->cluster) &&
	       qd_command_format(c, "QUORUMD_GROUP=%.*s", (int)strcspn(call->group, "@"),
				 call->group) && /* of an instance, its farm */
	       qd_command_format(c, "QUORUMD_RESOURCE=%s",
				 qd_table_text(call->table, call->resource->name)) &&
	       qd_command_format(c, "QUORUMD_NODE=%s", call->node) &&
	       qd_command_format(c, "QUORUMD_PEERS=%s", call->peers) &&
	       qd_command_format(c, "QUORUMD_EPOCH=%" PRIu64, call->token);
}

/* ------------------------------------------------ each type of resource */

const char *qd_agent_action(enum qd_resource_do what)
{
	switch (what) {
	case QD_DO_START:
		return "start";
	case QD_DO_STOP:
		return "stop";
	case QD_DO_LOOKS_ALIVE:
	case QD_DO_CHECK:
		return "monitor";
	case QD_DO_SUSPEND:
		return "suspend";
	case QD_DO_RESUME:
		return "resume";
	case QD_DO_NONE:
	case QD_DO_CANCEL:
	case QD_DO_END:
	case QD_DO_COUNT:
		break;
	}
	QD_UNREACHABLE("what an agent is called for");
}

static bool prepare_script(const struct qd_agent_call *call, struct qd_command *to)
{
	to->arguments[0] = qd_table_text(call->table, call->resource->agent);
	to->arguments[1] = qd_agent_action(call->what);
	to->arguments[2] = NULL;
	return set_usual(to, call, "");
}

static const char *hook(const struct qd_agent_call *call)
{
	switch (call->what) {
	case QD_DO_START:
		return call->step == QD_CALL_OPEN ? "open" : "online";
	case QD_DO_STOP:
		return call->forced ? "terminate" : "offline";
	case QD_DO_LOOKS_ALIVE:
		return "looks-alive";
	case QD_DO_CHECK:
		return call->step == QD_CALL_CLOSE ? "close" : "is-alive";
	case QD_DO_NONE:
	case QD_DO_CANCEL:
	case QD_DO_END:
	case QD_DO_SUSPEND:
	case QD_DO_RESUME:
	case QD_DO_COUNT:
		break;
	}
	QD_UNREACHABLE("hook");
}

static bool prepare_hook(const struct qd_agent_call *call, struct qd_command *to)
{
	to->arguments[0] = qd_table_text(call->table, call->resource->agent);
	to->arguments[1] = hook(call);
	to->arguments[2] = NULL;
	return set_usual(to, call, "");
}

/* Another provider's address was removed without its agent, which knows no `resume`. */
static const char *ocf_action(const struct qd_agent_call *call)
{
	const struct qd_scope scope = {.table = call->table, .resource = call->resource};
	return qd_agent_action(call->what == QD_DO_RESUME && !qd_agent_is_own(&scope) ? QD_DO_START
										      : call->what);
}

/* What concerns this call of an OCF agent, by the names that Pacemaker gave them. */
static bool add_ocf_call(const struct qd_agent_call *call, struct qd_command *to)
{
	const struct qd_resource_rule *r = &call->resource->rule;
	const bool thorough = call->what == QD_DO_CHECK && call->online;
	const bool checks = call->what == QD_DO_CHECK || call->what == QD_DO_LOOKS_ALIVE;
	const struct qd_span interval = !call->online || !checks ? QD_SPAN_ZERO
					: thorough		 ? r->is_alive_interval
								 : r->looks_alive_interval;
	const struct qd_span limit = call->what == QD_DO_START	? r->start_timeout
				     : call->what == QD_DO_STOP ? r->stop_timeout
								: r->check_timeout;
	return qd_command_format(to, "OCF_RESKEY_CRM_meta_name=%s", ocf_action(call)) &&
	       qd_command_format(to, "OCF_RESKEY_CRM_meta_interval=%" PRId64, qd_span_to_ms(interval)) &&
	       qd_command_format(to, "OCF_RESKEY_CRM_meta_timeout=%" PRId64, qd_span_to_ms(limit)) &&
	       qd_command_format(to, "OCF_CHECK_LEVEL=%" PRIu32, thorough ? r->check_depth : 0) &&
	       (!thorough || qd_command_set(to, "QUORUMD_THOROUGH=1"));
}

/* Agents name files after the instance, so no two groups may share one; '@' is in no name that a person gives. */
static bool set_instance(const struct qd_agent_call *call, struct qd_command *to)
{
	const char *setting = qd_table_text(call->table, call->resource->launch);
	if (strncmp(setting, QD_LAUNCH_INSTANCE, strlen(QD_LAUNCH_INSTANCE)) == 0)
		return qd_command_format(to, "OCF_RESOURCE_INSTANCE=%s",
					 setting + strlen(QD_LAUNCH_INSTANCE));
	return qd_command_format(to, "OCF_RESOURCE_INSTANCE=%s@%s",
				 qd_table_text(call->table, call->resource->name), call->group);
}

static bool prepare_ocf(const struct qd_agent_call *call, struct qd_command *to)
{
	const char *agent = qd_table_text(call->table, call->resource->agent);
	char file[QD_OCF_FILE_MAX];
	qd_ocf_file(agent, file);
	to->arguments[0] = qd_command_text(to, "%s", file);
	to->arguments[1] = ocf_action(call);
	to->arguments[2] = NULL;
	return to->arguments[0] != NULL && set_usual(to, call, "OCF_RESKEY_") &&
	       qd_command_format(to, "OCF_ROOT=%.*s", (int)(strstr(file, "/resource.d/") - file), file) &&
	       qd_command_format(to, "OCF_RA_VERSION_MAJOR=1") &&
	       qd_command_format(to, "OCF_RA_VERSION_MINOR=1") && set_instance(call, to) &&
	       qd_command_format(to, "OCF_RESOURCE_PROVIDER=%.*s", (int)strcspn(agent, ":"), agent) &&
	       qd_command_format(to, "OCF_RESOURCE_TYPE=%s", strchr(agent, ':') + 1) &&
	       add_ocf_call(call, to);
}

static const char *unit_action(const struct qd_agent_call *call)
{
	if (call->what == QD_DO_STOP && call->forced)
		return "kill";
	if (call->what == QD_DO_SUSPEND && call->resource->rule.on_quorum_loss == QD_ON_LOSS_SUSPEND)
		return "freeze";
	return call->inspects ? "inspect" : qd_agent_action(call->what);
}

/* quorum-agent speaks to systemd. */
static bool prepare_unit(const struct qd_agent_call *call, struct qd_command *to)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	const char *bus = getenv("DBUS_SYSTEM_BUS_ADDRESS");
	to->arguments[0] = call->helper;
	to->arguments[1] = "systemd";
	to->arguments[2] = unit_action(call);
	to->arguments[3] = qd_table_text(call->table, call->resource->agent);
	to->arguments[4] = qd_command_text(to, "%" PRIu32, call->resource->rule.at_least);
	return to->arguments[4] != NULL && set_usual(to, call, "") &&
	       (bus == NULL || qd_command_format(to, "DBUS_SYSTEM_BUS_ADDRESS=%s", bus));
}

static bool prepare_command(const struct qd_agent_call *call, struct qd_command *to)
{
	uint32_t count = 0;
	to->arguments[count++] = qd_table_text(call->table, call->resource->agent);
	for (const char *w = qd_table_text(call->table, call->resource->words); *w != '\0';
	     w += strlen(w) + 1) {
		if (count == QD_COMMAND_ARGUMENTS_MAX)
			return false;
		to->arguments[count++] = w + 1;
	}
	to->arguments[count] = NULL;
	bool good = set_usual(to, call, "");
	const size_t len = strlen(QD_LAUNCH_ENVIRONMENT);
	for (const char *s = qd_table_text(call->table, call->resource->launch); *s != '\0';
	     s += strlen(s) + 1)
		good = good && (strncmp(s, QD_LAUNCH_ENVIRONMENT, len) != 0 || qd_command_set(to, s + len));
	return good;
}

/* ------------------------------------------------ the checks that the configuration adds */

enum { SHOWN_URL_BYTES = 256 };

static const char BEFORE[] = "check_"; /* a test's sort, in keys and in what quorum-check says */

/* Of "tcp=..." */
static enum qd_cause cause_of(const char *test, enum qd_cause otherwise)
{
	for (enum qd_cause c = QD_CAUSE_TCP; c < QD_CAUSE_COUNT; c++) {
		const char *sort = qd_cause_name(c) + strlen(BEFORE);
		if (strncmp(test, sort, strlen(sort)) == 0 && test[strlen(sort)] == '=')
			return c;
	}
	return otherwise;
}

enum qd_cause qd_tests_cause(const char *message, enum qd_cause otherwise)
{
	return strncmp(message, BEFORE, strlen(BEFORE)) == 0 ? cause_of(message + strlen(BEFORE), otherwise)
							     : otherwise;
}

/* Everybody sees arguments, and the log repeats them: a URL that has a password or a query goes in the environment. */
static bool add_test(struct qd_command *to, uint32_t argument, const char *test)
{
	char shown[SHOWN_URL_BYTES];
	const bool hides = cause_of(test, QD_CAUSE_START) == QD_CAUSE_HTTP &&
			   qd_text_hide_url(test, shown, sizeof shown);
	to->arguments[argument] = hides ? qd_command_text(to, "%s", shown) : test;
	return to->arguments[argument] != NULL &&
	       (!hides || qd_command_format(to, "QUORUMD_CHECK_%" PRIu32 "=%s", argument, test));
}

bool qd_tests_prepare_sort(const struct qd_agent_call *call, enum qd_cause sort, struct qd_command *to)
{
	const char *slash = strrchr(call->helper, '/');
	uint32_t count = 0;
	to->arguments[count++] = qd_command_text(
		to, "%.*s/quorum-check", slash != NULL ? (int)(slash - call->helper) : 0, call->helper);
	to->arguments[count++] = call->what == QD_DO_START && call->step == QD_CALL_TESTS ? "wait" : "now";
	to->arguments[count++] =
		qd_command_text(to, "%" PRId64, qd_span_to_ms(call->resource->rule.check_file_age));
	for (const char *t = qd_table_text(call->table, call->resource->tests); *t != '\0';
	     t += strlen(t) + 1) {
		const enum qd_cause cause = cause_of(t, QD_CAUSE_START);
		const uint8_t reaction = call->resource->rule.on_failure.by_cause[cause];
		if ((call->step == QD_CALL_AWAITED && reaction != QD_REACT_WAIT) ||
		    (sort != QD_CAUSE_COUNT && cause != sort))
			continue;
		if (count == QD_COMMAND_ARGUMENTS_MAX || !add_test(to, count++, t))
			return false;
	}
	to->arguments[count] = NULL;
	return to->arguments[0] != NULL && to->arguments[2] != NULL && set_usual(to, call, "");
}

bool qd_agent_prepare(const struct qd_agent_call *call, struct qd_command *to)
{
	if (qd_step_is_test(call->step))
		return qd_tests_prepare_sort(call, QD_CAUSE_COUNT, to);
	switch ((enum qd_agent)call->resource->kind) {
	case QD_AGENT_SCRIPT:
		return prepare_script(call, to);
	case QD_AGENT_HOOKS:
		return prepare_hook(call, to);
	case QD_AGENT_OCF:
		return prepare_ocf(call, to);
	case QD_AGENT_SYSTEMD:
		return prepare_unit(call, to);
	case QD_AGENT_PROCESS:
		return prepare_command(call, to);
	case QD_AGENT_COUNT:
		break;
	}
	QD_UNREACHABLE("type of a resource");
}

/* ------------------------------------------------ scripts */

enum { OCF_LOOK_BYTES = 65536 }; /* agents name it in their first lines */

static void look_for_ocf(const void *file, void *is_ocf)
{
	char text[OCF_LOOK_BYTES];
	FILE *f = fopen(file, "re");
	if (f == NULL)
		return;
	const size_t len = fread(text, 1, sizeof(text), f);
	(void)fclose(f);
	*(bool *)is_ocf = memmem(text, len, "OCF_", 4) != NULL;
}

bool qd_script_is_ocf(const char *file)
{
	bool is_ocf = true; /* if it cannot be read, what it said proves nothing */
	(void)qd_aside_ask(look_for_ocf, file, &is_ocf, sizeof is_ocf);
	return is_ocf;
}
