/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/group_keys.h"

#include "base/assert.h"
#include "conf/schema.h"
#include "os/launch.h"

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
		"a list of names or ids of `nodes`", "all nodes, including those added later",
		"The possible owners: the nodes that may run the group."},
	[QD_KEY_MODE] = {"mode", QD_VALUE_OTHER, 0, 0, 0, 0,
		"failover or farm", "failover",
		".Cm failover :\nthe group runs on one node at a time.\n.Cm farm :\n"
		"one instance, named GROUP@NODE, runs on each possible owner.\n.Xr quorumd-groups 7\n"
		"lists the resources and settings that a farm cannot have."},
	[QD_KEY_PREFERRED] = {"preferred_owners", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 16 names or ids of `owners`", "none",
		"The possible owners that are chosen first, in order of preference."},
	[QD_KEY_RANDOM_SEED] = {"random_seed", QD_VALUE_NUMBER, 0, 1, UINT32_MAX, 0, NULL, "none",
		"If no preferred owner is available, choose the node at random instead of the one with the fewest groups.\n"
		"The same seed, group name and nodes give the same choice."},
	[QD_KEY_WANTED] = {"wanted", QD_VALUE_OTHER, 0, 0, 0, 0,
		"online or offline", "online",
		".Cm offline\nstops the group and keeps it stopped, also after a restart of the cluster.\nSet by\n"
		".Ql quorumctl group stop .\n.Ql quorumctl cluster stop\nwrites\n.Cm " QD_WANTED_WITH_CLUSTER " ,\n"
		"which\n.Ql quorumctl cluster start\nends."},
	[QD_KEY_FAILBACK] = {"failback", QD_VALUE_OTHER, 0, 0, 0, 0,
		"never, immediately, or hours of the day as in 22-6", "never",
		"When the group moves back to a preferred owner that has returned or has been resumed.\n"
		"A move by hand cancels that, until a more preferred owner returns or is resumed again.\n"
		".Li 22-6\n"
		"means from 22:00 to 6:00 by the leader's clock."},
	[QD_KEY_START_AT] = {"start_at", QD_VALUE_OTHER, 0, 0, 0, 0,
		"wait or challenge", "wait",
		"When the group starts after the loss of its node.\n.Cm wait :\nwhen that node has had its time to stop it.\n"
		".Cm challenge :\n2 s sooner with the default times.\n"
		"The group must be suspendable and have no constraint, and all its resources except addresses must need an\n"
		".Ql ocf:quorumd:disk .\nThe price: a node that hangs may answer or send beside the new owner until its watchdog "
		"fires.\nIts writes are fenced.\nA copy that cannot be suspended when its lease ends is killed at once."},
	[QD_KEY_PRIORITY] = {"priority", QD_VALUE_OTHER, 0, 0, 0, 0,
		"high, medium, low, or a number from 1 to 9999", "medium",
		"Which group wins when constraints leave no node for all: the higher number.\n"
		"A node also begins its starts in this order, without waiting for one to finish.\n.Cm high\n"
		"is 3000,\n.Cm medium\n2000 and\n.Cm low\n1000."},
	[QD_KEY_CLASSES] = {"anti_affinity_class_names", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 names of 1 to 63 letters, digits, '.', '_' or '-'", "none",
		"The group prefers a node that runs no other group of these classes, even over a preferred owner.\n"
		"If there is no such node, it shares one.\nNo group is stopped for this setting."},
	[QD_KEY_APART] = {"apart", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names of other groups", "none",
		"Groups that never run on the same node as this one.\n"
		"It is enough that one of the two names the other.\n"
		"If there is a node for only one of them, the one with the higher\n.Ic priority\nruns."},
	[QD_KEY_TOGETHER] = {"together", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names of other groups", "none",
		"Groups that always run on the same node as this one.\nIf one of them cannot run there, all move.\n"
		"The\n.Ic preferred_owners , random_seed\nand\n.Ic failback\n"
		"of the group with the highest priority apply to all, as do the anti-affinity classes of each."},
	[QD_KEY_AFTER] = {"after", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names of other groups", "none",
		"Groups that must be online, on any node, for this one to run.\n"
		"Of a farm, the instance on the same node must be online.\n"
		"This group stops before any of them moves or stops.\n"
		"If one of their resources restarts in place, it stops at the same time.\n"
		"A group in maintenance counts as online, even if its node is down."},
	[QD_KEY_MAINTENANCE] = {"maintenance", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a name or an id of `nodes`, or ending and that; of a farm a list of these", "none",
		"The node on which the group is in maintenance: it keeps running there without\n.Nm quorumd\n"
		"and starts nowhere else.\nSet by\n.Ql quorumctl maintenance ."},
	[QD_KEY_PREVIOUS_ON] = {"previous_on", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names or ids of `owners`, each once, and not all of them", "none",
		"The nodes on which a farm still runs with\n.Ic previous_resources .\n"
		"A change of a farm sets both, and removes them with its last instance."},
	[QD_KEY_FAILOVER_THRESHOLD] = {"failover_threshold", QD_VALUE_NUMBER, 0, 0, 1000, QD_FAILOVERS_BY_NODES, NULL, "the number of nodes minus one",
		"How many times within\n.Ic failover_period\nthe group may move to another node because it failed.\n"
		"After the next failure it stays failed for\n.Ic retry_period .\nThe loss of a node does not count."},
	[QD_KEY_FAILOVER_PERIOD] = {"failover_period", QD_VALUE_SPAN, 0, SECOND, INT64_C(30) * DAY, INT64_C(6) * HOUR, NULL, NULL,
		"The count of failovers is reset this long after the first one."},
	[QD_KEY_RETRY_PERIOD] = {"retry_period", QD_VALUE_SPAN, 0, SECOND, INT64_C(30) * DAY, HOUR, NULL, NULL,
		"How long the group is banned from a node on which it failed.\n.Xr quorumd-groups 7\n"
		"says when a ban ends earlier."},
	[QD_KEY_PREVIOUS_RESOURCES] = {"previous_resources", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map, as `resources`, or a list with one for each node of `previous_on`", "none",
		"The resources of a farm on the nodes of\n.Ic previous_on ."},
	[QD_KEY_RESOURCES] = {"resources", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of 1 to 64 names to maps of the keys below", "one resource with the group's name, whose settings are written in the group",
		"The resources that are started and stopped together on one node."},
	[QD_KEY_TYPE] = {"type", QD_VALUE_OTHER, 0, 0, 0, 0,
		"script, hooks, hooks:NAME, process, systemd:UNIT or ocf:PROVIDER:AGENT", "process if command is set, otherwise script",
		"What starts, stops and checks the resource; see\n.Xr quorumd-groups 7 ."},
	[QD_KEY_SCRIPT] = {"script", QD_VALUE_OTHER, 0, 0, 0, 0,
		"an absolute path of at most 255 bytes, or a name of `scripts`", NULL,
		"The executable of a resource of type\n.Cm script\nor\n.Cm hooks ."},
	[QD_KEY_COMMAND] = {"command", QD_VALUE_OTHER, 0, 0, 0, 0,
		"an absolute path or a name of `scripts`, and its arguments, in one line or as a list of words", NULL,
		"A program that is kept running; no shell is involved.\n"
		"The resource fails when its last process ends, or when its main process ends other "
		"than with status 0."},
	[QD_KEY_USER] = {"user", QD_VALUE_OTHER, 0, 0, 0, 0,
		"the name or the number of a user", "root",
		"The user that runs the\n.Ic command ,\nwith that user's groups and with\n.Ev HOME , USER , LOGNAME\n"
		"and\n.Ev SHELL\nset.\nNo PAM session is opened."},
	[QD_KEY_GROUP] = {"group", QD_VALUE_OTHER, 0, 0, 0, 0,
		"the name or the number of a group of users", "that of `user`",
		"The primary group of the\n.Ic command ."},
	[QD_KEY_DIRECTORY] = {"directory", QD_VALUE_OTHER, 0, 0, 0, 0,
		"an absolute path of at most 255 bytes", "/",
		"The working directory of the\n.Ic command ."},
	[QD_KEY_ENVIRONMENT] = {"environment", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of at most 64 names to single values", "none",
		"Environment variables of the\n.Ic command .\nThey override\n.Ic parameters\n"
		"of the same name, and may set\n.Ev PATH\nand\n.Ev LANG .\nA value may come from a file, as in\n"
		".Ic parameters ."},
	[QD_KEY_LIMITS] = {"limits", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of limits, such as nofile, to numbers or unlimited", "those of quorumd; with `user`, rtprio 0 and memlock 8 MiB",
		"Soft and hard limits of the\n.Ic command ,\nwith the names and units of\n.Xr prlimit 1 :\n" QD_LAUNCH_LIMIT_NAMES "."},
	[QD_KEY_STOP_SIGNAL] = {"stop_signal", QD_VALUE_SIGNAL, FIELD(stop_signal), 1, SIGSYS, SIGTERM, "the name of a signal, such as INT", "TERM",
		"The signal that stops all processes of a\n.Ic command .\nSIGKILL follows after\n.Ic stop_timeout ."},
	[QD_KEY_PARAMETERS] = {"parameters", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of at most 64 names to single values", "none",
		"The parameters of an OCF agent; other types receive them as environment variables, exactly as written.\n"
		"Write a secret as\n.Li {file: PATH} ;\nsee\n.Xr quorumd-groups 7 ."},
	[QD_KEY_OCF_INSTANCE] = {"ocf_instance", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a name of 1 to 63 letters, digits, '.', '_' or '-' that no other resource has", "RESOURCE@GROUP",
		"The name that an OCF agent gets as\n.Ev OCF_RESOURCE_INSTANCE .\n"
		"Agents derive file names and serial numbers from it, so an import from Pacemaker keeps it."},
	[QD_KEY_NEEDS] = {"needs", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of names of resources of the same group", "none",
		"Resources that start before this one and stop after it."},
	[QD_KEY_RECOVER] = {"recover", QD_VALUE_BEHIND, FIELD(behind), 0, 1, 0, "after_wait or behind_disk", "after_wait",
		".Cm behind_disk :\n"
		"after the loss of a node, start this resource as soon as there is quorum, while it may still be running on the lost node.\n"
		"Use it only for a disk whose target passes\n.Ql quorumctl disk check --scratch ,\n"
		"and for resources that affect nothing but such disks, such as a volume group or a file system.\n"
		"Do not use it for a database: two copies could ship logs or run jobs."},
	[QD_KEY_RESOURCE_WANTED] = {"wanted", QD_VALUE_OFF, FIELD(off), 0, 1, 0, "online or offline", "online",
		"Only below\n.Ic resources .\n.Cm offline\n"
		"keeps this resource and those that need it stopped, while the rest of the group runs.\nSet by\n"
		".Ql quorumctl resource stop ."},
	[QD_KEY_START_TIMEOUT] = {"start_timeout", QD_VALUE_SPAN, FIELD(start_timeout), LIMIT_MIN, DAY, INT64_C(3) * MINUTE, NULL, NULL,
		"A start that takes longer has failed."},
	[QD_KEY_STOP_TIMEOUT] = {"stop_timeout", QD_VALUE_SPAN, FIELD(stop_timeout), LIMIT_MIN, DAY, INT64_C(3) * MINUTE, NULL, NULL,
		"A stop that takes longer is ended with SIGKILL.\n"
		"A stop at the end of a lease has only the time that the lease leaves."},
	[QD_KEY_TERMINATE_TIMEOUT] = {"terminate_timeout", QD_VALUE_SPAN, FIELD(terminate_timeout), QD_KILLING_MS, DAY, QD_KILLING_MS, NULL, NULL,
		"After that SIGKILL the stop is repeated;\n.Cm hooks\nare called with\n.Cm terminate .\n"
		"A resource that is not proved stopped within this time is stuck.\n"
		"The end of a lease does not wait for it."},
	[QD_KEY_CHECK_TIMEOUT] = {"check_timeout", QD_VALUE_SPAN, FIELD(check_timeout), LIMIT_MIN, DAY, INT64_C(30) * SECOND, NULL, NULL,
		"A check that takes longer has failed.\n"
		"If no other check on the node answers either, the check is first repeated up to three times."},
	[QD_KEY_LOOKS_ALIVE_INTERVAL] = {"looks_alive_interval", QD_VALUE_SPAN, FIELD(looks_alive_interval), 0, DAY, INT64_C(5) * SECOND, NULL, NULL,
		"The interval between quick checks; 0s disables them."},
	[QD_KEY_IS_ALIVE_INTERVAL] = {"is_alive_interval", QD_VALUE_SPAN, FIELD(is_alive_interval), 0, DAY, MINUTE, NULL, NULL,
		"The interval between thorough checks; 0s disables them."},
	[QD_KEY_STANDBY_INTERVAL] = {"standby_interval", QD_VALUE_SPAN, FIELD(standby_interval), 0, DAY, MINUTE, NULL, NULL,
		"The interval of the standby probe, with which each possible owner that does not run the group tests whether it could, and stops a copy that runs there.\n"
		"The shortest interval in a group applies to the whole group.\n"
		"0s excludes this resource, also from the check before a start.\n"
		"A disk is then probed on no node, and its loss does not move the group.\n"
		"A lost link is then a failure of an address."},
	[QD_KEY_SLOW_CHECKS] = {"slow_checks", QD_VALUE_NUMBER, FIELD(slow_checks), 0, 100, 0, NULL, NULL,
		"How many consecutive checks may exceed\n.Ic check_timeout\nbefore the resource fails."},
	[QD_KEY_AT_LEAST] = {"at_least", QD_VALUE_NUMBER, FIELD(at_least), 0, 10000, 0, NULL, NULL,
		"The resource fails if it has fewer processes."},
	[QD_KEY_MAX_TASKS] = {"max_tasks", QD_VALUE_NUMBER, FIELD(max_tasks), 0, 1 << 22, 0, NULL, NULL,
		"The resource fails if its processes have more threads in total; 0 means no limit.\n"
		"Threads are counted at each check; the kernel does not enforce the limit.\nFor a unit, use\n"
		".Ic TasksMax\nof systemd."},
	[QD_KEY_MAX_MEMORY] = {"max_memory_mib", QD_VALUE_NUMBER, FIELD(max_memory_mib), 0, 1 << 30, 0, NULL, NULL,
		"The same for private memory, resident or swapped out, in MiB.\n"
		"Files and shared memory do not count.\nFor a unit, use\n.Ic MemoryMax\nof systemd."},
	[QD_KEY_CHECK_DEPTH] = {"check_depth", QD_VALUE_NUMBER, FIELD(check_depth), 0, 100, 0, NULL, NULL,
		"The\n.Ev OCF_CHECK_LEVEL\nof an OCF agent's thorough checks.\n.Ql quorumctl type show\n"
		"lists the levels of an agent."},
	[QD_KEY_CHECK_TCP] = {"check_tcp", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 ADDRESS:PORT", "none",
		"Addresses that must accept a TCP connection.\n"
		"This and the next three checks must pass before the resource is online, and at every thorough check.\n"
		"A connection or a page may take as long as\n.Ic check_timeout ,\nand beyond that counts towards\n.Ic slow_checks ."},
	[QD_KEY_CHECK_HTTP] = {"check_http", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 URLs of http or https", "none",
		"URLs that must answer with a status from 200 to 399.\n"
		"The user, the password and the query of a URL appear in no process list, status or log."},
	[QD_KEY_CHECK_PING] = {"check_ping", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 addresses or names of hosts", "none",
		"Hosts that must answer one of ten ICMP echo requests within 5 seconds."},
	[QD_KEY_CHECK_FILE] = {"check_file", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a list of at most 8 absolute paths", "none",
		"Files that the resource writes regularly.\nThey must not be older than\n.Ic check_file_age ."},
	[QD_KEY_CHECK_FILE_AGE] = {"check_file_age", QD_VALUE_SPAN, FIELD(check_file_age), SECOND, DAY, MINUTE, NULL, NULL,
		"The greatest age of a\n.Ic check_file ."},
	[QD_KEY_RESTART_ACTION] = {"restart_action", QD_VALUE_ACTION, FIELD(restart_action), 0, QD_RESTART_ACTION_COUNT - 1, QD_RESTART_AND_MOVE, "none, restart or move", "move",
		"The response to a failure.\n.Cm none :\nthe resource and those that need it stay stopped.\n"
		".Cm restart :\nthe resource is restarted in place up to\n.Ic restart_threshold\n"
		"times, and then stays stopped.\n.Cm move :\n"
		"it is restarted in the same way, and then the whole group moves to another node."},
	[QD_KEY_RESTART_THRESHOLD] = {"restart_threshold", QD_VALUE_NUMBER, FIELD(restart_threshold), 0, QD_RESTARTS_MAX, 3, NULL, NULL,
		"How many failures within\n.Ic restart_period\nlead to a restart on the same node."},
	[QD_KEY_RESTART_PERIOD] = {"restart_period", QD_VALUE_SPAN, FIELD(restart_period), SECOND, INT64_C(30) * DAY, INT64_C(15) * MINUTE, NULL, NULL,
		"Older failures do not count."},
	[QD_KEY_RESTART_DELAY] = {"restart_delay", QD_VALUE_SPAN, FIELD(restart_delay), 0, HOUR, 500, NULL, NULL,
		"The wait before a failed resource is restarted."},
	[QD_KEY_ON_FAILURE] = {"on_failure", QD_VALUE_OTHER, 0, 0, 0, 0,
		"a map of what fails to restart, move, wait or stop", "none",
		"Rules that override the restart policy for particular failures; see\n.Xr quorumd-groups 7 .\n"
		"A rule names\n.Cm start , monitor ,\n.Ic check_tcp , check_http , check_ping , check_file ,\n"
		"or an exit status from 1 to 255 other than 160.\n"
		"At most five rules may name an exit status, and none for a systemd unit."},
	[QD_KEY_ON_QUORUM_LOSS] = {"on_quorum_loss", QD_VALUE_LOSS, FIELD(on_quorum_loss), 0, QD_ON_LOSS_COUNT - 1, QD_ON_LOSS_AUTO, "auto, suspend or stop", "auto",
		"What happens to the resource when the node's lease ends; see\n.Xr quorumd-groups 7 .\n"
		"A group is suspended if all its resources can be, and stopped otherwise.\n.Cm auto :\n"
		"commands, systemd services, addresses, disks, and file systems and volumes on those disks can be suspended.\n"
		".Cm suspend :\nfreezing the processes of this script or agent is enough to make it harmless.\n"
		".Cm stop :\nthe resource is stopped, and must finish in the time that the lease leaves."},
	[QD_KEY_OUTPUT] = {"output", QD_VALUE_OUTPUT, FIELD(output), 0, QD_OUTPUT_COUNT - 1, QD_OUTPUT_ALL, "all, warnings or none", "all",
		"Which lines of the resource's output are logged;\n.Cm warnings\nincludes errors.\n"
		"A change does not affect processes that are already running.\n"
		"An agent's last line before a failure is always shown as the reason, a command's only if it is logged."},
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

const char *qd_group_key_value_name(enum qd_group_key key, int64_t number)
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
