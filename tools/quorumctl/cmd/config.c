/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/api.h"
#include "tools/quorumctl/ctl.h"
#include "order/apply.h"
#include "order/rollback.h"
#include "os/print.h"
#include "tools/quorumctl/json_schema.h"
#include "tools/quorumctl/edit.h"
#include "tools/quorumctl/setup/node_file.h"
#include "tools/quorumctl/property.h"
#include "tools/quorumctl/machine.h"
#include "tools/quorumctl/order.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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
	if (problem != 0)
		return QD_CTL_FAIL(QD_ERR_IO,
				   "config show: %s: %s: the new node's settings are derived from this "
				   "machine's file; name that file with --config",
				   like, strerrordesc_np(problem));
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
		(void)fwrite(text, 1, len, stdout); /* main() checks for write errors */
	else
		qd_ctl_complain("config show: the configuration is too long to be rewritten");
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
	const char *like = QD_CTL_CONFIG_FILE;
	const char *given = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &version},
						{"--json", &json, NULL},
						{"--for", NULL, &node},
						{"--config", NULL, &given},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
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
	else if (status == 0 && json)
		qd_api_dump(edit.document);
	else if (status == 0)
		(void)fwrite(edit.text.text, 1, edit.text.len_bytes,
			     stdout); /* main() checks for write errors */
	qd_edit_close(&edit);
	json_decref(history);
	return status;
}

/* A file, or a message that there is none. */
static int need_file(const char *command, const char *file)
{
	if (file != NULL)
		return 0;
	return QD_CTL_MISUSE("%s: expected a file; see --help", command);
}

static int run_check(int argc, char **argv)
{
	const char *file = NULL;
	char *text = NULL;
	size_t len = 0;
	const struct qd_ctl_option options[] = {{NULL, NULL, &file}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	if (status == 0)
		status = need_file("config check", file);
	if (status == 0)
		status = qd_edit_read_file(NULL, file, &edit.fresh, &edit.messages, &text, &len);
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
	return QD_CTL_FAIL(QD_ERR_STALE,
			   "%s: the configuration has changed since the version that --from names: review it "
			   "and try again",
			   edit.command);
}

static int open_previous(const json_t *history, struct qd_edit *earlier)
{
	struct qd_rollback r = {.in_force = {&edit.conf, edit.groups}};
	for (;;) {
		const char *digest = qd_edit_find_previous(history, &edit, r.skipped + 1);
		const int status =
			digest != NULL ? qd_edit_open(earlier, digest) : qd_ctl_exit_status(QD_ERR_NOT_FOUND);
		if (status != 0 ||
		    qd_rollback_ends_at(&r, &(struct qd_conf_full){&earlier->conf, earlier->groups}))
			return status;
		qd_edit_close(earlier);
	}
}

/* Opens a version into `earlier`, and the one in force. `version` NULL: the one before the last change. */
static int open_both(const char *version, struct qd_edit *earlier)
{
	json_t *history = NULL;
	earlier->command = edit.command;
	earlier->socket = edit.socket;
	int status = qd_edit_open(&edit, NULL);
	if (status == 0)
		status = qd_edit_history(edit.socket, &history);
	if (status == 0 && version == NULL) {
		status = open_previous(history, earlier);
	} else if (status == 0) {
		const char *digest = qd_edit_find(history, edit.command, version);
		status =
			digest != NULL ? qd_edit_open(earlier, digest) : qd_ctl_exit_status(QD_ERR_NOT_FOUND);
	}
	json_decref(history);
	return status;
}

static int diff_last_change(void)
{
	static struct qd_edit earlier;
	int status = open_both(NULL, &earlier);
	earlier.json = edit.json;
	earlier.fresh = edit.conf;
	if (status == 0)
		status = qd_ctl_order_diff(&earlier, edit.text.text, edit.text.len_bytes) > 0
				 ? QD_CTL_DEGRADED
				 : 0;
	qd_edit_close(&earlier);
	qd_edit_close(&edit);
	return status;
}

static int run_diff(int argc, char **argv)
{
	const char *file = NULL;
	char *text = NULL;
	size_t len = 0;
	const char *from = NULL;
	bool keep_state = false;
	const struct qd_ctl_option options[] = {{NULL, NULL, &file},
						{"--from", NULL, &from},
						{"--keep-state", &keep_state, NULL},
						{"--json", &edit.json, NULL},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	edit.command = "config diff";
	if (status == 0 && file == NULL && from == NULL && !keep_state)
		return diff_last_change();
	if (status == 0)
		status = need_file(edit.command, file);
	if (status == 0)
		status = qd_edit_read_file(&edit, file, &edit.fresh, &edit.messages, &text, &len);
	if (status == 0)
		status = open_from(from);
	if (status == 0 && keep_state)
		status = qd_ctl_order_keep_state(&edit, &text, &len);
	if (status == 0)
		status = qd_ctl_order_diff(&edit, text, len) > 0 ? QD_CTL_DEGRADED : 0;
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
	bool keep_state = false;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &file},	    {"--from", NULL, &from},	  {"--keep-state", &keep_state, NULL},
		{"--yes", &edit.yes, NULL}, {"--json", &edit.json, NULL}, {"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	edit.command = "config apply";
	if (status == 0)
		status = need_file(edit.command, file);
	if (status == 0)
		status = qd_edit_read_file(&edit, file, &edit.fresh, &messages, &text, &len);
	if (status == 0) {
		status = open_from(from);
		qd_edit_print_new_warnings(&edit, &messages);
	}
	if (status == 0 && keep_state)
		status = qd_ctl_order_keep_state(&edit, &text, &len);
	if (status == 0)
		status = qd_ctl_order_apply(&edit, text, len);
	qd_edit_close(&edit);
	free(text);
	return status;
}

static void print_order(const json_t *order)
{
	const char *reason = qd_text_at(order, "reason");
	char when[QD_MACHINE_TIME_BYTES];
	(void)qd_machine_local_time(qd_prop_number(order, "unix_ms") / 1000, when);
	qd_print(stdout, "        %s  %s on %s: %s: %s%s%s%s", when, qd_text_at(order, "by"),
		 qd_text_at(order, "node"), qd_text_at(order, "order"), qd_text_at(order, "outcome"),
		 qd_prop_true(order, "asked_again") ? ", and asked again" : "", reason[0] != '\0' ? ": " : "",
		 reason);
}

/* Newest first: the orders that were given under it, then itself. */
static void print_entry(const json_t *entry)
{
	const json_t *tag = json_object_get(entry, "configuration");
	const json_t *orders = json_object_get(entry, "orders");
	const json_t *made = json_object_get(entry, "order");
	const bool known = json_is_object(made);
	char when[QD_MACHINE_TIME_BYTES];
	for (size_t i = json_array_size(orders); i > 0; i--)
		print_order(json_array_get(orders, i - 1));
	(void)qd_machine_local_time(qd_prop_number(entry, "unix_s"), when);
	qd_print(stdout, "%6lld  %s  epoch %lld, digest %.16s%s%s%s%s%s%s", qd_prop_number(tag, "version"),
		 when, qd_prop_number(tag, "epoch"), qd_text_at(entry, "digest"), known ? "  " : "",
		 qd_text_at(made, "by"), known ? " on " : "", qd_text_at(made, "node"), known ? ": " : "",
		 qd_text_at(made, "order"));
}

static int run_history(int argc, char **argv)
{
	json_t *history = NULL;
	bool json = false;
	const struct qd_ctl_option options[] = {{"--json", &json, NULL}, {"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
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
	struct qd_splice restored = {0}, in_force = {0};
	int status = open_both(version, &earlier);
	if (status == 0 && !(qd_splice_open(&restored, earlier.text.text, earlier.text.len_bytes) &&
			     qd_splice_open(&in_force, edit.text.text, edit.text.len_bytes) &&
			     qd_apply_keep_maintenance(&restored, earlier.groups, &in_force)))
		status = QD_CTL_FAIL(
			QD_ERR_REFUSED,
			"config rollback: that version cannot be edited to keep the maintenance as it is; "
			"use \"quorumctl config edit\"");
	const struct qd_conf_text stored = {"the earlier configuration", restored.text,
					    restored.outline.len_bytes};
	if (status == 0)
		status = qd_edit_check_config(&edit, &stored);
	if (status == 0) {
		size_t len = 0;
		char *text = qd_conf_normalize(&stored, QD_CONF_STORED, &len);
		status = text != NULL ? qd_ctl_order_apply(&edit, text, len)
				      : QD_CTL_FAIL(QD_ERR_NOMEM, "config rollback: out of memory");
		free(text);
	}
	qd_splice_close(&in_force);
	qd_splice_close(&restored);
	qd_edit_close(&earlier);
	qd_edit_close(&edit);
	return status;
}

static int run_rollback(int argc, char **argv)
{
	const char *version = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &version},
						{"--yes", &edit.yes, NULL},
						{"--json", &edit.json, NULL},
						{"--socket", NULL, &edit.socket}};
	int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	edit.command = "config rollback";
	return status != 0 ? status : roll_back(version);
}

static int run_schema(int argc, char **argv)
{
	const int status = qd_ctl_options(argc, argv, NULL, 0);
	if (status != 0)
		return status;
	json_t *schema = qd_json_schema_make();
	if (schema == NULL)
		return QD_CTL_FAIL(QD_ERR_NOMEM, "config schema: out of memory");
	qd_api_dump(schema);
	json_decref(schema);
	return 0;
}

#define FROM_HELP                                                                                            \
	"  --from DIGEST  only if this configuration is still in force (digest of config show --json)\n"     \
	"  --keep-state   keep what operators have stopped, paused or put into maintenance\n"
#define APPLY_HELP                                                                                           \
	"  --yes          do not ask\n"                                                                      \
	"  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP "\n"                                 \
	"Exit status: 0 done, 1 failed, 2 no quorum, 64 not confirmed,\n"                                    \
	"75 the configuration was changed meanwhile, 77 it would lose the quorum, 78 it is not valid.\n"

static const struct qd_ctl_command commands[] = {
	{"show", run_show, "[VERSION] [--for NODE [--config FILE]] [--json] [--socket PATH]",
	 "Print the cluster configuration, or an earlier version of it.\n\n"
	 "  --for NODE     a complete file for this new node, with node settings (node, key_file,\n"
	 "                 initiator, CHAP, directories) derived from this machine's\n"
	 "  --config FILE  this machine's file (default /etc/quorumd/quorumd.yaml)\n"
	 "  --json         with its version and digest\n" QD_CTL_SOCKET_HELP},
	{"edit", qd_ctl_config_edit_run, "[--yes] [--json] [--socket PATH]",
	 "Change the cluster configuration in $VISUAL or $EDITOR. Checks it, shows the differences and "
	 "their\n"
	 "effects, and asks. A text that is not applied is kept in a file.\n\n" APPLY_HELP},
	{"check", run_check, "FILE",
	 "Check a whole file, or a cluster configuration alone. Needs no daemon, and reads no secrets.\n"
	 "FILE may be a pipe, or - for the standard input; so in diff and apply.\n\n"
	 "Exit status: 0 valid, 78 not valid; messages name the file, line and setting.\n"},
	{"diff", run_diff, "[FILE [--from DIGEST] [--keep-state]] [--json] [--socket PATH]",
	 "Show how the cluster configuration in FILE differs from the one in force.\n"
	 "Without FILE, shows the last change.\n\n" FROM_HELP "  --json         as JSON\n" QD_CTL_SOCKET_HELP
	 "\n"
	 "Exit status: 0 nothing differs, 1 something does, 75 DIGEST is no longer in force.\n"},
	{"apply", run_apply, "FILE [--from DIGEST] [--keep-state] [--yes] [--json] [--socket PATH]",
	 "Apply the cluster configuration in FILE to all nodes. Shows the differences and asks first.\n"
	 "Succeeds when every member has stored it and the tiebreaker knows its version. Works on any "
	 "member.\n"
	 "Only warnings that the change adds are shown; config check shows all.\n\n" FROM_HELP APPLY_HELP},
	{"history", run_history, "[--json] [--socket PATH]",
	 "List the configuration versions, with the orders given on any node and who gave them.\n"
	 "The newest comes first.\n\n"
	 "  --json         as JSON, oldest first\n" QD_CTL_SOCKET_HELP},
	{"rollback", run_rollback, "[VERSION] [--yes] [--json] [--socket PATH]",
	 "Undo the last change, or apply an earlier version again. Shows the differences and asks "
	 "first.\n\n" APPLY_HELP},
	{"schema", run_schema, "", "Print a JSON Schema of quorumd.yaml, for editors. Needs no daemon.\n"},
};

int qd_ctl_config_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl config", commands, QD_COUNT(commands), argc, argv);
}
