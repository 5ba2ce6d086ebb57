/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/groups/work_report.h"

#include "control/groups.h"
#include "ocf/action.h"
#include "runner/process/log.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

void qd_work_explain(struct qd_work *k, uint32_t culprit, const char *format, ...)
{
	struct qd_runner_message *m = &k->message;
	va_list args;
	va_start(args, format);
	(void)vsnprintf(m->text, sizeof m->text, format, args); /* cut off is better than none */
	va_end(args);
	m->group.culprit = culprit;
	k->due = true;
	if (m->text[0] != '\0')
		qd_log_line(QD_LEVEL_WARNING, "%s: %s", qd_work_name(k), m->text);
}

void qd_work_explain_failure(struct qd_work *k, uint32_t i)
{
	const struct qd_task *t = &k->tasks[i];
	const struct qd_resource_rule *rule = &k->ladder.rules[i];
	const bool starts = t->what == QD_DO_START;
	const char *action = starts ? "start" : t->what == QD_DO_RESUME ? "resume" : "monitor";
	const struct qd_span limit = starts ? rule->start_timeout : rule->check_timeout;
	const bool tested = t->step == QD_CALL_TESTS && t->words[0] != '\0';
	const bool alien = !t->killed && !starts && t->did == QD_DID_STOPPED && !t->gone;
	char how[QD_RUNNER_TEXT_MAX];
	char said[QD_RUNNER_TEXT_MAX + 64];
	qd_task_describe(t, how, sizeof how);
	if (t->killed)
		(void)snprintf(said, sizeof said, "%s took longer than %g s%s%s", action,
			       (double)qd_span_to_ms(limit) / 1000, tested ? ": " : "",
			       tested ? t->words : "");
	else
		(void)snprintf(said, sizeof said, "%s: %s%s", action, how,
			       alien ? ", not stopped by the cluster" : "");
	if (alien)
		qd_work_explain(k, i, "%s: %s (\"quorumctl group stop %s\" does that)", resource_name(k, i),
				said, qd_table_key(k->definition->table, k->group));
	else
		qd_work_explain(k, i, "%s: %s", resource_name(k, i), said);
	qd_failures_add(&k->failures, resource_id(k, i), said);
}

/* It waits for what no node can change. Said once, however often it is tried. */
void qd_work_explain_wait(struct qd_work *k, uint32_t i)
{
	char text[QD_RUNNER_TEXT_MAX];
	char how[QD_TASK_WORDS_MAX] = "its start says that no node could start it now";
	const struct qd_task *t = &k->tasks[i];
	if (t->did != QD_DID_WAITS)
		qd_task_describe(t, how, sizeof how);
	(void)snprintf(text, sizeof text, "%s: waits: %s", resource_name(k, i),
		       t->words[0] != '\0' ? t->words : how);
	if (strcmp(text, k->message.text) != 0)
		qd_work_explain(k, i, "%s", text);
}

/* Checks ran into their limit, and that is no failure yet; or they do not any more. */
void qd_work_explain_slowness(struct qd_work *k, uint32_t i)
{
	const struct qd_resource_rule *rule = &k->ladder.rules[i];
	const uint32_t slow = k->ladder.resources[i].slow;
	if (slow > 0)
		qd_work_explain(k, i,
				"%s: monitor took longer than %g s, %" PRIu32 " of %" PRIu32
				" in a row that may",
				resource_name(k, i), (double)qd_span_to_ms(rule->check_timeout) / 1000, slow,
				rule->slow_checks);
	else
		qd_work_explain(k, QD_RESOURCE_ANY, "%s", "");
}

void qd_work_explain_suspension(struct qd_work *k, uint32_t i)
{
	char how[QD_RUNNER_TEXT_MAX];
	qd_task_describe(&k->tasks[i], how, sizeof how);
	qd_work_explain(k, i, "%s: cannot be suspended, so the group is stopped: %s", resource_name(k, i),
			how);
}

void qd_work_explain_stuck(struct qd_work *k, uint32_t i)
{
	const struct qd_task *t = &k->tasks[i];
	char how[QD_RUNNER_TEXT_MAX];
	qd_task_describe(t, how, sizeof how);
	if (k->unstopped == resource_id(k, i))
		qd_work_explain(k, i, "%s: not proved to be stopped, stop: %s", resource_name(k, i),
				k->stop_words);
	else if (t->phase == QD_TASK_RUNNING || t->phase == QD_TASK_LEAVING)
		qd_work_explain(k, i, "%s: " UNENDED, resource_name(k, i));
	else if (t->did == QD_DID_GOOD)
		qd_work_explain(k, i, "%s: was stopped, and monitor says that it runs", resource_name(k, i));
	else
		qd_work_explain(k, i, "%s: not proved to be stopped, monitor: %s", resource_name(k, i), how);
}

/* Of several resources that are degraded, the first one is told; and one that does not run goes before them. */
static void hear_check(struct qd_work *k, uint32_t i, bool degraded)
{
	char text[QD_RUNNER_TEXT_MAX];
	const bool told = strstr(k->message.text, QD_GROUP_DEGRADED) != NULL;
	const uint32_t other = k->message.group.culprit;
	if (other != i && other < k->ladder.count &&
	    (told || k->ladder.resources[other].state != QD_RESOURCE_ONLINE))
		return;
	(void)snprintf(text, sizeof text, "%.63s" QD_GROUP_DEGRADED "%.170s", resource_name(k, i),
		       k->tasks[i].words);
	if (degraded && strcmp(text, k->message.text) != 0)
		qd_work_explain(k, i, "%s", text);
	else if (!degraded && told)
		qd_work_explain(k, QD_RESOURCE_ANY, "%s", "");
}

void qd_work_hear_agent(struct qd_work *k, uint32_t i, int status)
{
	const struct qd_task *t = &k->tasks[i];
	const bool checks = t->what == QD_DO_LOOKS_ALIVE || t->what == QD_DO_CHECK;
	if (!WIFEXITED(status))
		return;
	if (checks && resource(k, i)->kind == QD_AGENT_OCF &&
	    k->ladder.resources[i].state == QD_RESOURCE_ONLINE)
		hear_check(k, i, WEXITSTATUS(status) == QD_OCF_DEGRADED);
	if (t->what == QD_DO_STOP && status != 0 && t->words[0] != '\0') {
		k->unstopped = resource_id(k, i);
		memcpy(k->stop_words, t->words, sizeof k->stop_words);
	} else if (!checks && k->unstopped == resource_id(k, i)) {
		k->unstopped = 0;
	}
}

static void say_suspended(const struct qd_work *k)
{
	const struct qd_mono ended = k->place->lease_ended;
	if (ended.ns == 0) /* by an order */
		qd_log_line(QD_LEVEL_WARNING, "%s is suspended", qd_work_name(k));
	else
		qd_log_line(QD_LEVEL_WARNING, "%s is suspended, %lld ms after the end of the lease",
			    qd_work_name(k), (long long)qd_span_to_ms(qd_mono_sub(qd_process_now(), ended)));
}

static void compare_pause(struct qd_work *k)
{
	struct qd_runner_group *g = &k->message.group;
	const enum qd_group_pause pause = k->begun ? qd_lifecycle_pause(&k->ladder) : QD_PAUSE_NONE;
	const bool harmless = k->begun ? qd_lifecycle_is_harmless(&k->ladder) : k->group == NULL;
	const bool abandoned = k->begun && qd_lifecycle_is_abandoned(&k->ladder);
	if (abandoned && !g->abandoned)
		qd_log_line(QD_LEVEL_WARNING, "%s: what is left of it is harmless: another node may start it",
			    qd_work_name(k));
	if (pause == QD_PAUSE_SUSPENDED && harmless && !g->harmless)
		say_suspended(k);
	if (pause == QD_PAUSE_NONE && g->pause != QD_PAUSE_NONE)
		qd_log_line(QD_LEVEL_NOTICE, "%s %s", qd_work_name(k),
			    k->ladder.wanted ? "is resumed" : "is not resumed: what is frozen gets SIGKILL");
	k->due = k->due || pause != g->pause || harmless != g->harmless || abandoned != g->abandoned;
	k->due = k->due || k->ladder.evicted != g->evicted;
	g->evicted = k->ladder.evicted;
	g->abandoned = abandoned;
	g->pause = pause;
	g->harmless = harmless;
	k->armed = k->armed && !harmless;
}

/* What has changed since it was told. */
void qd_work_compare(struct qd_work *k)
{
	struct qd_runner_group *g = &k->message.group;
	const enum qd_group_is is = k->begun	       ? qd_lifecycle_group_state(&k->ladder)
				    : k->group == NULL ? QD_GROUP_IS_OFFLINE
						       : QD_GROUP_IS_STOPPING;
	const uint32_t count = k->group == NULL ? 0 : k->group->count;
	for (uint32_t i = 0; i < count; i++) {
		const enum qd_resource_state state =
			k->begun ? k->ladder.resources[i].state : QD_RESOURCE_STOPPING;
		const bool changed = i >= g->count || g->states[i] != (uint8_t)state;
		g->states[i] = (uint8_t)state;
		k->due = k->due || changed;
		const uint32_t slow =
			k->begun ? k->ladder.resources[i].slow + k->ladder.resources[i].repeats : 0;
		if (slow > 0 || k->failures.first != NULL)
			qd_failures_slow(&k->failures, resource_id(k, i), slow);
		if (changed && state == QD_RESOURCE_STUCK)
			qd_work_explain_stuck(k, i);
	}
	const uint64_t definition = k->group == NULL ? 0 : k->definition->table->config;
	k->due = k->due || count != g->count || is != g->is || definition != g->definition;
	g->definition = definition;
	if (is != g->is && k->begun)
		qd_log_line(QD_LEVEL_NOTICE, "%s is %s", qd_work_name(k), qd_group_is_name(is));
	g->count = count;
	g->is = is;
	compare_pause(k);
}
