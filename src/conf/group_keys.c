/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/group_keys.h"

#include "base/assert.h"
#include "conf/schema.h"
#include "os/launch.h"

#include <inttypes.h>
#include <signal.h>
#include <string.h>

enum {
	SECOND = 1000,
	MINUTE = 60 * SECOND,
	HOUR = 60 * MINUTE,
	DAY = 24 * HOUR,
	LIMIT_MIN = 10, /* of a call, as of the keys of `group` */
};

#define FIELD(f) offsetof(struct qd_resource_rule, f)

/* clang-format off */
static const struct qd_group_key_rule keys[QD_KEY_COUNT] = {
	[QD_KEY_OWNERS] = {"owners", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names or ids of `nodes`", "all nodes, also those that are added later",
		"Nodes that may run the group."},
	[QD_KEY_MODE] = {"mode", QD_VALUE_OTHER, 0, 0, 0, 0,
		"failover or farm", "failover",
		".Cm failover :\nthe group runs on one node.\n.Cm farm :\nit runs on all of its owners at once, as one instance each, named GROUP@NODE.\nA farm has no disk, no floating address, and no key that chooses a node."},
	[QD_KEY_PREFERRED] = {"preferred_owners", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 16 names or ids of `owners`", "none",
		"Those of them that are chosen before others, the best first."},
	[QD_KEY_RANDOM_SEED] = {"random_seed", QD_VALUE_NUMBER, 0, 1, UINT32_MAX, 0, NULL, "none",
		"Where no preferred owner may have the group, its node is drawn by lot; without this key it is the one with the fewest groups.\nThe same seed, name of the group and nodes give the same draw."},
	[QD_KEY_WANTED] = {"wanted", QD_VALUE_OTHER, 0, 0, 0, 0,
		"online or offline", "online",
		"offline: the group is stopped, and stays so after a restart of the cluster."},
	[QD_KEY_FAILBACK] = {"failback", QD_VALUE_OTHER, 0, 0, 0, 0,
		"never, immediately, or hours of the day as in 22-6", "never",
		"When the group goes back to a preferred owner that has returned.\n.Li 22-6 :\nfrom 22:00 until 6:00 by the clock of the node that leads."},
	[QD_KEY_PRIORITY] = {"priority", QD_VALUE_OTHER, 0, 0, 0, 0,
		"high, medium, low, or a number from 1 to 9999", "medium",
		"How important the group is where there is no room for all: the higher number goes first.\nA node begins its starts in this order, without waiting for one to end.\n.Cm high\nis 3000,\n.Cm medium\n2000,\n.Cm low\n1000."},
	[QD_KEY_CLASSES] = {"anti_affinity_class_names", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 names of 1 to 63 letters, digits, '.', '_' or '-'", "none",
		"The group goes to an owner that runs no other group of one of these classes, before any preferred owner that does.\nWhere all do, it runs beside one.\nNothing is stopped for it."},
	[QD_KEY_APART] = {"apart", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names of other groups", "none",
		"Never on one node with these.\nWhere only one of them has room, the one of higher\n.Ic priority\nruns."},
	[QD_KEY_TOGETHER] = {"together", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names of other groups", "none",
		"All of these and this one run on one node: where one of them cannot run, they go to another one.\nThe most important one's\n.Ic preferred_owners\nand\n.Ic failback\nhold for all."},
	[QD_KEY_AFTER] = {"after", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names of other groups", "none",
		"Runs only while all of these are online, on whatever nodes.\nBefore anything of them starts again, or is stopped, this group stops."},
	[QD_KEY_MAINTENANCE] = {"maintenance", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a name or an id of `nodes`, or ending and that; of a farm a list of these", "none",
		"The group runs on that node and is left alone: it goes on without\n.Nm quorumd ,\nand starts nowhere else.\n.Ql quorumctl maintenance\nsets it."},
	[QD_KEY_FAILOVER_THRESHOLD] = {"failover_threshold", QD_VALUE_NUMBER, 0, 0, 1000, QD_FAILOVERS_BY_NODES, NULL, "one less than there are nodes",
		"So many times within\n.Ic failover_period\nthe group goes to another node because it was given up.\nThe next time it stays failed for\n.Ic retry_period .\nThe death of a node does not count."},
	[QD_KEY_FAILOVER_PERIOD] = {"failover_period", QD_VALUE_SPAN, 0, SECOND, INT64_C(30) * DAY, INT64_C(6) * HOUR, NULL, NULL,
		"So long after the first failover they are counted anew."},
	[QD_KEY_RETRY_PERIOD] = {"retry_period", QD_VALUE_SPAN, 0, SECOND, INT64_C(30) * DAY, HOUR, NULL, NULL,
		"A node that gave the group up, because a resource failed too often, is chosen again after this.\nSooner when its standby probe finds that the cause is gone, or when the node that had the group since is lost and no other one is left."},
	[QD_KEY_RESOURCES] = {"resources", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of 1 to 64 names to maps of the keys below", "one, of the group's name: its keys stand in the group",
		"What is started and stopped together, on one node."},
	[QD_KEY_TYPE] = {"type", QD_VALUE_OTHER, 0, 0, 0, 0,
		"script, hooks, hooks:NAME, process, systemd:UNIT or ocf:PROVIDER:AGENT", "process where there is a command, else script",
		"What starts, stops and checks the resource."},
	[QD_KEY_SCRIPT] = {"script", QD_VALUE_OTHER, 0, 0, 0, 0,
		"an absolute path of at most 255 bytes, or a name of `scripts`", NULL,
		"An executable that is called with\n.Cm start , stop\nor\n.Cm monitor ,\nor with the words of\n.Cm hooks ;\nsee\n.Xr quorumd 8 ."},
	[QD_KEY_COMMAND] = {"command", QD_VALUE_OTHER, 0, 0, 0, 0,
		"an absolute path or a name of `scripts`, and its arguments, in one line or as a list of words", NULL,
		"A program that is kept running, without a shell.\nOne that ends has failed, unless it leaves processes behind.\nOne that is ended by a signal has failed, whoever outlives it."},
	[QD_KEY_USER] = {"user", QD_VALUE_OTHER, 0, 0, 0, 0,
		"the name or the number of a user", "root",
		"The\n.Ic command\nruns as this user, with its groups, and with\n.Ev HOME , USER , LOGNAME\nand\n.Ev SHELL\nset.\nNo PAM session is opened."},
	[QD_KEY_GROUP] = {"group", QD_VALUE_OTHER, 0, 0, 0, 0,
		"the name or the number of a group of users", "that of `user`",
		"The primary group of the\n.Ic command ."},
	[QD_KEY_DIRECTORY] = {"directory", QD_VALUE_OTHER, 0, 0, 0, 0,
		"an absolute path of at most 255 bytes", "/",
		"The working directory of the\n.Ic command ."},
	[QD_KEY_ENVIRONMENT] = {"environment", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of at most 64 names to single values", "none",
		"Variables of the\n.Ic command .\nThey replace\n.Ic parameters\nof the same name, and may set\n.Ev PATH\nand\n.Ev LANG .\nA value may come from a file, as with\n.Ic parameters ."},
	[QD_KEY_LIMITS] = {"limits", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of limits, such as nofile, to numbers or unlimited", "those of quorumd; with `user`, rtprio 0 and memlock 8 MiB",
		"Soft and hard limits of the\n.Ic command ,\nwith the names and units of\n.Xr prlimit 1 :\n" QD_LAUNCH_LIMIT_NAMES "."},
	[QD_KEY_STOP_SIGNAL] = {"stop_signal", QD_VALUE_SIGNAL, FIELD(stop_signal), 1, SIGSYS, SIGTERM, "the name of a signal, such as INT", "TERM",
		"What all processes of a\n.Ic command\nget first.\nAfter\n.Ic stop_timeout\nSIGKILL follows."},
	[QD_KEY_PARAMETERS] = {"parameters", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of at most 64 names to single values", "none",
		"Variables of the environment, with the text that is written here; the parameters of an OCF agent.\nA secret is written\n.Li {file: PATH}\nand comes from a file of each node, which belongs to root and has mode 0600 or 0400.\nIt is read for every call; its text, of at most 4096 bytes without the last line end, is hidden in what resources print."},
	[QD_KEY_NEEDS] = {"needs", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names of resources of the same group", "none",
		"Resources that are started before this one, and stopped after it."},
	[QD_KEY_RECOVER] = {"recover", QD_VALUE_BEHIND, FIELD(behind), 0, 1, 0, "after_wait or behind_disk", "after_wait",
		"behind_disk: when a node is lost it starts at once, while it may still run there.\nOnly for a disk whose target passes\n.Ql quorumctl disk check --scratch ,\nand for what nothing but such disks can notice: a volume group, a file system."},
	[QD_KEY_RESOURCE_WANTED] = {"wanted", QD_VALUE_OFF, FIELD(off), 0, 1, 0, "online or offline", "online",
		"In\n.Ic resources\nalone.\noffline: this resource stays down, and with it what needs it, while the rest of the group runs.\n.Ql quorumctl resource stop\nsets it."},
	[QD_KEY_START_TIMEOUT] = {"start_timeout", QD_VALUE_SPAN, FIELD(start_timeout), LIMIT_MIN, DAY, INT64_C(3) * MINUTE, NULL, NULL,
		"A start that takes longer has failed."},
	[QD_KEY_STOP_TIMEOUT] = {"stop_timeout", QD_VALUE_SPAN, FIELD(stop_timeout), LIMIT_MIN, DAY, INT64_C(3) * MINUTE, NULL, NULL,
		"A stop that takes longer is ended by SIGKILL.\nA stop because the right to run ends has only the time that is left of it."},
	[QD_KEY_TERMINATE_TIMEOUT] = {"terminate_timeout", QD_VALUE_SPAN, FIELD(terminate_timeout), QD_KILLING_MS, DAY, QD_KILLING_MS, NULL, NULL,
		"After that SIGKILL the stop is asked for again, of\n.Cm hooks\nas\n.Cm terminate .\nWhat is not proved to be stopped within this time is stuck.\nThe end of the right to run does not wait for it."},
	[QD_KEY_CHECK_TIMEOUT] = {"check_timeout", QD_VALUE_SPAN, FIELD(check_timeout), LIMIT_MIN, DAY, INT64_C(30) * SECOND, NULL, NULL,
		"A check that takes longer has failed.\nWhile no other check of the node gets an answer either, it is repeated three times first."},
	[QD_KEY_LOOKS_ALIVE_INTERVAL] = {"looks_alive_interval", QD_VALUE_SPAN, FIELD(looks_alive_interval), 0, DAY, INT64_C(5) * SECOND, NULL, NULL,
		"Between two quick checks; 0s: there are none."},
	[QD_KEY_IS_ALIVE_INTERVAL] = {"is_alive_interval", QD_VALUE_SPAN, FIELD(is_alive_interval), 0, DAY, MINUTE, NULL, NULL,
		"Between two thorough checks; 0s: there are none."},
	[QD_KEY_STANDBY_INTERVAL] = {"standby_interval", QD_VALUE_SPAN, FIELD(standby_interval), 0, DAY, MINUTE, NULL, NULL,
		"Between two looks, on each owner that does not run the group, at whether it could start there.\nThe shortest one of a group holds for all of it.\n0s: this resource is not looked at; a disk is then read on no node, and its loss moves nothing."},
	[QD_KEY_SLOW_CHECKS] = {"slow_checks", QD_VALUE_NUMBER, FIELD(slow_checks), 0, 100, 0, NULL, NULL,
		"So many checks in a row may take longer than\n.Ic check_timeout\nbefore that is a failure."},
	[QD_KEY_AT_LEAST] = {"at_least", QD_VALUE_NUMBER, FIELD(at_least), 0, 10000, 0, NULL, NULL,
		"With fewer processes than this the resource has failed."},
	[QD_KEY_MAX_TASKS] = {"max_tasks", QD_VALUE_NUMBER, FIELD(max_tasks), 0, 1 << 22, 0, NULL, NULL,
		"With more threads than this in all its processes the resource has failed; 0: with no number.\nThey are counted at each check.\nA unit has\n.Ic TasksMax\nfor that."},
	[QD_KEY_MAX_MEMORY] = {"max_memory_mib", QD_VALUE_NUMBER, FIELD(max_memory_mib), 0, 1 << 30, 0, NULL, NULL,
		"The same of their private memory, resident or swapped out, in MiB.\nFiles and shared memory do not count.\nA unit has\n.Ic MemoryMax\nfor that."},
	[QD_KEY_CHECK_DEPTH] = {"check_depth", QD_VALUE_NUMBER, FIELD(check_depth), 0, 100, 0, NULL, NULL,
		"Of thorough checks of an OCF agent\n.Pq Ev OCF_CHECK_LEVEL :\nwhich ones it has says\n.Ql quorumctl type show ."},
	[QD_KEY_CHECK_TCP] = {"check_tcp", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 ADDRESS:PORT", "none",
		"Somebody has to accept connections there: before the resource is online, and at thorough checks."},
	[QD_KEY_CHECK_HTTP] = {"check_http", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 URLs of http or https", "none",
		"The same of a page: its status is from 200 to 399."},
	[QD_KEY_CHECK_PING] = {"check_ping", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 addresses or names of hosts", "none",
		"The same of a host: it answers one of ten ICMP echo requests in 5 seconds."},
	[QD_KEY_CHECK_FILE] = {"check_file", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 absolute paths", "none",
		"The same of a file that the resource writes again and again:\nit is not older than\n.Ic check_file_age ."},
	[QD_KEY_CHECK_FILE_AGE] = {"check_file_age", QD_VALUE_SPAN, FIELD(check_file_age), SECOND, DAY, MINUTE, NULL, NULL,
		"How old that file may be."},
	[QD_KEY_RESTART_ACTION] = {"restart_action", QD_VALUE_ACTION, FIELD(restart_action), 0, QD_RESTART_ACTION_COUNT - 1, QD_RESTART_AND_MOVE, "none, restart or move", "move",
		"What follows a failure.\n.Cm none :\nthe resource stays down, and with it what needs it.\n.Cm restart :\nit is started again, and stays down beyond\n.Ic restart_threshold .\n.Cm move :\nit is started again, and beyond that the whole group goes to another node."},
	[QD_KEY_RESTART_THRESHOLD] = {"restart_threshold", QD_VALUE_NUMBER, FIELD(restart_threshold), 0, QD_RESTARTS_MAX, 3, NULL, NULL,
		"So many failures within\n.Ic restart_period\nlead to a start on the same node."},
	[QD_KEY_RESTART_PERIOD] = {"restart_period", QD_VALUE_SPAN, FIELD(restart_period), SECOND, INT64_C(30) * DAY, INT64_C(15) * MINUTE, NULL, NULL,
		"Failures that are longer ago do not count."},
	[QD_KEY_RESTART_DELAY] = {"restart_delay", QD_VALUE_SPAN, FIELD(restart_delay), 0, HOUR, 500, NULL, NULL,
		"Before a resource that failed is started again."},
	[QD_KEY_ON_FAILURE] = {"on_failure", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of what fails to restart, move, wait or stop", "none",
		"What follows when\n.Cm start , monitor ,\nor one of the resource's\n.Ic check_tcp , check_http , check_ping , check_file\nfails, or when a start, a thorough check or a\n.Ic command\nends with an exit status that is named here, 5 at most; the rule of a status goes first.\n.Cm restart :\nas without a rule.\n.Cm move :\nthe group is given up on this node at once.\n.Cm stop :\nthe resource stays failed, and with it what needs it.\n.Cm wait :\nit is stopped and tried again every 5 seconds, which is no failure; a check with this rule is asked before each start, too."},
	[QD_KEY_ON_QUORUM_LOSS] = {"on_quorum_loss", QD_VALUE_LOSS, FIELD(on_quorum_loss), 0, QD_ON_LOSS_COUNT - 1, QD_ON_LOSS_AUTO, "auto, suspend or stop", "auto",
		"What happens when the node's lease ends.\nA group is suspended if all its resources can be, and stopped otherwise.\n.Cm auto :\ncommands, services of systemd, addresses, disks and the file systems and volumes on them can be.\n.Cm suspend :\nthe processes of this script or agent are all there is to it, so freezing them is enough.\n.Cm stop :\nit gets its stop, and has to end in the time that the lease leaves.\nWhat is suspended resumes, or gets SIGKILL; see\n.Xr quorumd-groups 7 ."},
	[QD_KEY_OUTPUT] = {"output", QD_VALUE_OUTPUT, FIELD(output), 0, QD_OUTPUT_COUNT - 1, QD_OUTPUT_ALL, "all, warnings or none", "all",
		"Which of the lines that the resource prints go to the log; what runs already goes on as it began.\nThe last line before a failure is shown as its reason all the same."},
};
/* clang-format on */

const struct qd_group_level_rule qd_group_levels[QD_GROUP_LEVEL_COUNT] = {
	{"high", 3000}, {"medium", QD_PRIORITY_MEDIUM}, {"low", 1000}};

const struct qd_group_key_rule *qd_group_key(enum qd_group_key key)
{
	qd_assert(key < QD_KEY_COUNT);
	return &keys[key];
}

void qd_group_key_expected(enum qd_group_key key, char *to, size_t cap_bytes)
{
	const struct qd_group_key_rule *r = qd_group_key(key);
	const struct qd_conf_key range = {
		.type = r->value == QD_VALUE_SPAN ? QD_CONF_TYPE_SPAN : QD_CONF_TYPE_NUMBER,
		.min = r->min,
		.max = r->max,
	};
	if (r->expected != NULL)
		(void)snprintf(to, cap_bytes, "%s", r->expected);
	else
		qd_conf_schema_expected(&range, to, cap_bytes);
}

int64_t qd_group_key_get(enum qd_group_key key, const struct qd_resource_rule *rule)
{
	const struct qd_group_key_rule *r = qd_group_key(key);
	const char *field = (const char *)rule + r->offset;
	uint32_t number = 0;
	if (r->value == QD_VALUE_SPAN)
		return qd_span_to_ms(*(const struct qd_span *)(const void *)field);
	memcpy(&number, field, sizeof(number));
	return number;
}

void qd_group_key_set(enum qd_group_key key, int64_t number, struct qd_resource_rule *rule)
{
	const struct qd_group_key_rule *r = qd_group_key(key);
	char *field = (char *)rule + r->offset;
	const struct qd_span span = qd_span_ms(number);
	const uint32_t small = (uint32_t)number;
	_Static_assert(sizeof(enum qd_restart_action) == sizeof(uint32_t), "written as one");
	if (r->value == QD_VALUE_SPAN)
		memcpy(field, &span, sizeof(span));
	else
		memcpy(field, &small, sizeof(small));
}

const char *qd_group_key_word(enum qd_group_key key, int64_t number)
{
	static const char *const actions[QD_RESTART_ACTION_COUNT] = {"none", "restart", "move"};
	static const char *const wishes[] = {"online", "offline"};
	static const char *const moments[] = {"after_wait", "behind_disk"};
	static const char *const losses[QD_ON_LOSS_COUNT] = {"auto", "suspend", "stop"};
	static const char *const outputs[QD_OUTPUT_COUNT] = {"all", "warnings", "none"};
	const struct qd_group_key_rule *r = qd_group_key(key);
	if (number < r->min || number > r->max)
		return NULL;
	return r->value == QD_VALUE_SIGNAL   ? sigabbrev_np((int)number)
	       : r->value == QD_VALUE_OFF    ? wishes[number]
	       : r->value == QD_VALUE_BEHIND ? moments[number]
	       : r->value == QD_VALUE_LOSS   ? losses[number]
	       : r->value == QD_VALUE_OUTPUT ? outputs[number]
					     : actions[number];
}
