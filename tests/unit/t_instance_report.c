/* SPDX-License-Identifier: Apache-2.0 */
/* What a group's agents say last is the reason that is shown, with real processes. */
#include "unit.h"

#include "supervisor/instance_internal.h"
#include "unit/supervisor_rig.h"

static void begin_starting(const char *file, const char *text)
{
	begin();
	(void)group_table_group(&table, "web");
	(void)group_table_script(&table, "server", script, "");
	put(file, text);
	send_table();
	(void)order(QD_ORDER_GROUP_START, "web", 77);
}

static bool says(const void *text)
{
	return strcmp(of("web")->text, text) == 0;
}

static bool is_online(const void *context)
{
	(void)context;
	return of("web")->group.is == QD_GROUP_IS_ONLINE;
}

/* Forgotten when it starts at last. */
static void waits_in_place(void)
{
	begin_starting("web.server.start.waits", "somebody else has it");
	until(says, "server: waits: somebody else has it", "word of it");
	UNIT_EQUAL(of("web")->group.is, QD_GROUP_IS_STARTING);
	UNIT_EQUAL(of("web")->group.culprit, 0);
	UNIT_EQUAL(of("web")->group.reason, QD_REASON_WAITS);
	UNIT_EQUAL(unlink(path("web.server.start.waits")), 0);
	supervisor->list[0]->lifecycle.resources[0].next = supervisor->list[0]->next =
		QD_MONO_ZERO; /* not in 5 s */
	until(is_online, NULL, "another start");
	UNIT_TEXT(of("web")->text, "");
	end();
}

static void says_why_it_failed(void)
{
	begin_starting("web.server.start.fails", "one\nocf-exit-reason:no space left");
	until(says, "server: start: exit status 5: no space left", "the last words");
	end();
}

static void is_content_without_words(void)
{
	begin_starting("web.server.start.fails", "");
	until(says, "server: start: exit status 5", "a reason");
	end();
}

static bool stops_again(const void *context)
{
	const uint32_t *count = context;
	return supervisor->list[0]->operations[0].stop_count > *count;
}

static void stop_fails_with(const char *text)
{
	put("web.server.stop.fails", text);
	const uint32_t count = supervisor->list[0]->operations[0].stop_count + 1;
	until(stops_again, &count, "a whole further stop");
}

static void keeps_the_reason_of_a_stop(void)
{
	begin_starting("web.server.stop.fails", "");
	const struct qd_operation *op = &supervisor->list[0]->operations[0];
	until(is_online, NULL, "its start");
	(void)order(QD_ORDER_GROUP_STOP, "web", 0);
	stop_fails_with("");
	UNIT_EQUAL(op->stop_exit.status, 5);
	stop_fails_with("target is busy");
	UNIT_TEXT(op->stop_line, "target is busy");
	stop_fails_with("");
	UNIT_TEXT(op->stop_line, "target is busy");
	put("web.server.stop.hangs", "");
	hangs_too_long("web.server.stop.hangs");
	stop_fails_with("");
	UNIT_TEXT(op->stop_line, "target is busy");
	UNIT_EQUAL(unlink(path("web.server.stop.fails")), 0);
	end();
}

/* The address has lacked its carrier, and was then stopped by an operator. */
static void forgets_the_lack_of_what_stays_down(void)
{
	static struct qd_instance_env env;
	static struct qd_instance instance = {.env = &env, .lifecycle = {.count = 2, .wanted = true}};
	const struct qd_mono now = qd_mono_add(QD_MONO_ZERO, qd_span_ms(60000));
	instance.lifecycle.resources[0].state = instance.lifecycle.resources[1].state = QD_RESOURCE_ONLINE;
	qd_operation_init(&instance.operations[0], false);
	qd_operation_init(&instance.operations[1], false);
	qd_surroundings_answer(&instance.surroundings, 1, true, qd_span_ms(6000), QD_MONO_ZERO);
	qd_instance_update_access(&instance, now);
	UNIT_EQUAL(instance.report.fitness, QD_ACCESS_LOST);
	instance.lifecycle.rules[1].off = 1;
	instance.lifecycle.resources[1].state = QD_RESOURCE_OFFLINE;
	qd_instance_update_access(&instance, now);
	UNIT_EQUAL(instance.report.fitness, QD_ACCESS_UNKNOWN);
}

static const struct unit_test TESTS[] = {
	{"what a resource that stays down has lacked moves no group", forgets_the_lack_of_what_stays_down},
	{"the reason of a stop outlasts attempts that are silent or killed", keeps_the_reason_of_a_stop},
	{"a start that waits is tried again here, and says why", waits_in_place},
	{"a start that fails says why", says_why_it_failed},
	{"or only how", is_content_without_words},
};

int main(void)
{
	return unit_run("t_work_words", TESTS, UNIT_COUNT(TESTS));
}
