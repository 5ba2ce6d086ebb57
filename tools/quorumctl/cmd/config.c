/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/ctl.h"
#include "os/print.h"
#include "tools/quorumctl/edit.h"
#include "tools/quorumctl/setup/node_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct qd_edit edit;

/* The file that a node needs, from the configuration in force and this machine's own file. */
static int print_for(const char *node, const char *like)
{
	static struct qd_conf own;
	struct qd_conf_text file = {.name = like};
	char *bytes = NULL;
	const uint32_t id = qd_edit_node(&edit, node);
	if (id == 0)
		return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	const int problem = qd_conf_read_file(like, &bytes, &file.len_bytes);
	if (problem != 0) {
		qd_ctl_complain("config show: %s: %s: the new node's own keys are made like those of this "
				"machine's file; name it with --config",
				like, strerrordesc_np(problem));
		return qd_ctl_exit_status(QD_ERR_IO);
	}
	file.text = bytes;
	const struct qd_conf_full full = {&edit.conf, edit.groups};
	const int rc = qd_conf_parse_own(&file, &own, &edit.messages);
	free(bytes);
	if (rc != 0) {
		qd_conf_messages_print(&edit.messages, stderr);
		return qd_ctl_exit_status(rc);
	}
	char *text = malloc(QD_CLUSTER_CONF_BYTES_MAX);
	size_t len = text != NULL ? qd_conf_file_write(&full, &own, id, text, QD_CLUSTER_CONF_BYTES_MAX) : 0;
	const bool made = len > 0 && qd_node_file_move_ports(&edit.conf, &own, id, &text, &len);
	if (made)
		(void)fwrite(text, 1, len, stdout); /* main() looks whether it was written */
	else
		qd_ctl_complain("config show: the configuration is too long to be written anew");
	free(text);
	return made ? 0 : qd_ctl_exit_status(QD_ERR_CONFIG);
}

static int run_show(int argc, char **argv)
{
	bool json = false;
	const char *version = NULL;
	const char *digest = NULL;
	json_t *history = NULL;
	const char *node = NULL;
	const char *like = QD_SYSCONFDIR "/quorumd.yaml";
	const char *given = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &version},
						{"--json", &json, NULL},
						{"--for", NULL, &node},
						{"--config", NULL, &given},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	edit.command = "config show";
	if (status == 0 && version != NULL) {
		status = qd_edit_history(edit.socket, &history);
		digest = status == 0 ? qd_edit_find(history, edit.command, version) : NULL;
		status = status == 0 && digest == NULL ? qd_ctl_exit_status(QD_ERR_NOT_FOUND) : status;
	}
	if (status == 0)
		status = qd_edit_open(&edit, digest);
	if (status == 0 && node != NULL)
		status = print_for(node, given != NULL ? given : like);
	else if (status == 0 && json && json_dumpf(edit.document, stdout, JSON_INDENT(2)) == 0)
		(void)fputc('\n', stdout);
	else if (status == 0 && !json)
		(void)fwrite(edit.text.text, 1, edit.text.len_bytes,
			     stdout); /* main() looks whether it was written */
	qd_edit_close(&edit);
	json_decref(history);
	return status;
}

/* A file, or a message that there is none. */
static int need_file(const char *command, const char *file)
{
	if (file != NULL)
		return 0;
	qd_ctl_complain("%s: expected a file; see --help", command);
	return QD_CTL_USAGE;
}

static int run_check(int argc, char **argv)
{
	const char *file = NULL;
	char *text = NULL;
	size_t len = 0;
	const struct qd_ctl_option options[] = {{NULL, NULL, &file}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0)
		status = need_file("config check", file);
	if (status == 0)
		status = qd_edit_read_file(file, &edit.fresh, &edit.messages, &text, &len);
	if (status == 0) {
		qd_conf_messages_print(&edit.messages, stderr); /* warnings */
		qd_print(stdout, "%s: valid", file);
	}
	free(text);
	return status;
}

/* Who has edited a copy does not undo what others have changed since. `digest` NULL: whichever is in force. */
static int open_from(const char *digest)
{
	const int status = qd_edit_open(&edit, NULL);
	const char *in_force = json_string_value(json_object_get(edit.document, "digest"));
	if (status != 0 || digest == NULL || (in_force != NULL && strcmp(in_force, digest) == 0))
		return status;
	qd_ctl_complain("%s: the configuration in force is not the one that this was made from: look at it "
			"and do it again",
			edit.command);
	return qd_ctl_exit_status(QD_ERR_STALE);
}

static int run_diff(int argc, char **argv)
{
	const char *file = NULL;
	char *text = NULL;
	size_t len = 0;
	const char *from = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &file},
						{"--from", NULL, &from},
						{"--json", &edit.json, NULL},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	edit.command = "config diff";
	if (status == 0)
		status = need_file(edit.command, file);
	if (status == 0)
		status = qd_edit_read_file(file, &edit.fresh, &edit.messages, &text, &len);
	if (status == 0)
		status = open_from(from);
	if (status == 0)
		status = qd_edit_print(&edit, text, len) > 0 ? QD_CTL_DEGRADED : 0;
	qd_edit_close(&edit);
	free(text);
	return status;
}

static int run_apply(int argc, char **argv)
{
	static struct qd_conf_messages messages; /* of the file */
	const char *file = NULL;
	char *text = NULL;
	size_t len = 0;
	const char *from = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &file},
						{"--from", NULL, &from},
						{"--yes", &edit.yes, NULL},
						{"--json", &edit.json, NULL},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	edit.command = "config apply";
	if (status == 0)
		status = need_file(edit.command, file);
	if (status == 0)
		status = qd_edit_read_file(file, &edit.fresh, &messages, &text, &len);
	if (status == 0) {
		status = open_from(from);
		qd_edit_print_new_warnings(&edit, &messages);
	}
	if (status == 0)
		status = qd_edit_apply(&edit, text, len);
	qd_edit_close(&edit);
	free(text);
	return status;
}

enum { TIME_BYTES = 32 };

static void format_time(json_int_t unix_s, char to[TIME_BYTES])
{
	const time_t when = (time_t)unix_s;
	struct tm local = {0};
	if (localtime_r(&when, &local) == NULL || strftime(to, TIME_BYTES, "%F %T", &local) == 0)
		(void)snprintf(to, TIME_BYTES, "?");
}

static const char *member_text(const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));
	return text != NULL ? text : "";
}

static void print_order(const json_t *order)
{
	const char *reason = member_text(order, "reason");
	char when[TIME_BYTES];
	format_time(json_integer_value(json_object_get(order, "unix_ms")) / 1000, when);
	qd_print(stdout, "        %s  %s on %s: %s: %s%s%s%s", when, member_text(order, "by"),
		 member_text(order, "node"), member_text(order, "order"), member_text(order, "outcome"),
		 json_is_true(json_object_get(order, "asked_again")) ? ", and asked again" : "",
		 reason[0] != '\0' ? ": " : "", reason);
}

/* Newest first: the orders that were given under it, then itself. */
static void print_entry(const json_t *entry)
{
	const json_t *tag = json_object_get(entry, "configuration");
	const json_t *orders = json_object_get(entry, "orders");
	const json_t *made = json_object_get(entry, "order");
	const bool known = json_is_object(made);
	char when[TIME_BYTES];
	for (size_t i = json_array_size(orders); i > 0; i--)
		print_order(json_array_get(orders, i - 1));
	format_time(json_integer_value(json_object_get(entry, "unix_s")), when);
	qd_print(stdout, "%6lld  %s  epoch %lld, digest %.16s%s%s%s%s%s%s",
		 (long long)json_integer_value(json_object_get(tag, "version")), when,
		 (long long)json_integer_value(json_object_get(tag, "epoch")), member_text(entry, "digest"),
		 known ? "  " : "", member_text(made, "by"), known ? " on " : "", member_text(made, "node"),
		 known ? ": " : "", member_text(made, "order"));
}

static int run_history(int argc, char **argv)
{
	json_t *history = NULL;
	bool json = false;
	const struct qd_ctl_option options[] = {{"--json", &json, NULL}, {"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	if (status == 0)
		status = qd_edit_history(edit.socket, &history);
	if (status == 0 && json)
		qd_api_dump(history);
	for (size_t i = json_array_size(history); status == 0 && !json && i > 0; i--)
		print_entry(json_array_get(history, i - 1));
	json_decref(history);
	return status;
}

/* The earlier text is sent as a change of the present one. */
static int roll_back(const char *version)
{
	static struct qd_edit earlier;
	json_t *history = NULL;
	earlier.command = edit.command;
	earlier.socket = edit.socket;
	int status = qd_edit_history(edit.socket, &history);
	const char *digest = status == 0 ? qd_edit_find(history, edit.command, version) : NULL;
	status = status == 0 && digest == NULL ? qd_ctl_exit_status(QD_ERR_NOT_FOUND) : status;
	if (status == 0)
		status = qd_edit_open(&earlier, digest);
	if (status == 0)
		status = qd_edit_open(&edit, NULL);
	earlier.text.name = "the earlier configuration";
	if (status == 0)
		status = qd_edit_check_config(&edit, &earlier.text);
	if (status == 0)
		status = qd_edit_apply(&edit, earlier.text.text, earlier.text.len_bytes);
	qd_edit_close(&earlier);
	qd_edit_close(&edit);
	json_decref(history);
	return status;
}

static int run_rollback(int argc, char **argv)
{
	const char *version = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &version},
						{"--yes", &edit.yes, NULL},
						{"--json", &edit.json, NULL},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, COUNT(options));
	edit.command = "config rollback";
	if (status != 0)
		return status;
	if (version == NULL) {
		qd_ctl_complain("config rollback: expected a version as in quorumctl config history");
		return QD_CTL_USAGE;
	}
	return roll_back(version);
}

#define FROM_HELP "  --from DIGEST  only while that one is in force: the digest of config show --json\n"
#define APPLY_HELP                                                                                           \
	"  --yes          do not ask\n"                                                                      \
	"  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP                                      \
	"\nExit status: 0 done, 1 it did not work, 2 no quorum, 64 not confirmed,\n"                         \
	"75 the configuration was changed meanwhile, 77 it would lose the quorum, 78 it is not valid.\n"

static const struct qd_ctl_command commands[] = {
	{"show", run_show, "[VERSION] [--for NODE [--config FILE]] [--json] [--socket PATH]",
	 "Print the cluster's configuration that is in force, or an earlier one of the history.\n\n"
	 "  --for NODE     the whole file for this node, which is new: with the machine's own keys (node, "
	 "key_file,\n"
	 "                 initiator, CHAP, folders), made like those of this machine\n"
	 "  --config FILE  this machine's file (default /etc/quorumd/quorumd.yaml)\n"
	 "  --json         with its tag and digest\n" QD_CTL_SOCKET_HELP},
	{"check", run_check, "FILE",
	 "Check a whole configuration or the cluster's part of one. Asks nobody, reads no secrets.\n\n"
	 "Exit status: 0 valid, 78 not; messages name file, line and key.\n"},
	{"diff", run_diff, "FILE [--from DIGEST] [--json] [--socket PATH]",
	 "Show key by key how the cluster's part of FILE differs from the configuration in "
	 "force.\n\n" FROM_HELP "  --json         as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 nothing differs, 1 something does, 75 another one is in force.\n"},
	{"apply", run_apply, "FILE [--from DIGEST] [--yes] [--json] [--socket PATH]",
	 "Make the cluster's part of FILE the configuration of the whole cluster. Shows the differences and "
	 "asks.\nDone means: durable on every member, and the disk or witness knows it. May be asked on any "
	 "member.\nOnly warnings that the change adds are shown; config check shows all.\n\n" FROM_HELP
		 APPLY_HELP},
	{"history", run_history, "[--json] [--socket PATH]",
	 "List the configurations that were in force here, and who has ordered what on any node,\nnewest "
	 "first.\n\n"
	 "  --json         as JSON, oldest first\n" QD_CTL_SOCKET_HELP},
	{"rollback", run_rollback, "VERSION [--yes] [--json] [--socket PATH]",
	 "Apply an earlier configuration again: it becomes the newest one.\n\n" APPLY_HELP},
};

int qd_ctl_config_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl config", commands, COUNT(commands), argc, argv);
}
