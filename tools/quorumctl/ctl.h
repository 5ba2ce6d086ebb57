/* SPDX-License-Identifier: Apache-2.0 */
/* What the subcommands of quorumctl share: their table, exit statuses, options, messages, colours. Each subcommand is
 * one file with one function of type qd_ctl_run. */
#ifndef QD_QUORUMCTL_CTL_H
#define QD_QUORUMCTL_CTL_H

#include <quorumd/errors.h>

#include <stdbool.h>
#include <stddef.h>

#define QD_COUNT(array) (sizeof(array) / sizeof((array)[0]))

#define QD_CTL_CONFIG_FILE QD_SYSCONFDIR "/quorumd.yaml"

#define QD_CTL_SOCKET_HELP                                                                                   \
	"  --socket PATH  quorum-api's socket (default: $QUORUMD_SOCKET, or /run/quorumd/api.sock)\n"

/* Exit statuses of the subcommands that ask the daemon; others are those of quorumd/errors.h. */
enum qd_ctl_status {
	QD_CTL_HEALTHY = 0,
	QD_CTL_DEGRADED = 1,
	QD_CTL_NO_OWNER = 2, /* or no quorum */
	QD_CTL_UNREACHABLE = 3,
	QD_CTL_USAGE = 64,
};

/* argv[0] is the subcommand's name. The exit status is returned. */
typedef int qd_ctl_run(int argc, char **argv);

struct qd_ctl_command {
	const char *name;
	qd_ctl_run *run;
	const char *arguments; /* for the usage line; "one|two|three ..." where a table of its own follows */
	const char
		*help; /* lines for --help; up to its first ':' or '.' it says what the command does. No line
			     break: its table has the rest */
};

qd_ctl_run qd_ctl_status_run;
qd_ctl_run qd_ctl_owner_run;
qd_ctl_run qd_ctl_handover_run;
qd_ctl_run qd_ctl_disk_run;
qd_ctl_run qd_ctl_times_run;
qd_ctl_run qd_ctl_log_run;
qd_ctl_run qd_ctl_keygen_run;
qd_ctl_run qd_ctl_version_run;
qd_ctl_run qd_ctl_why_run;
qd_ctl_run qd_ctl_plan_run;
qd_ctl_run qd_ctl_import_run;
qd_ctl_run qd_ctl_events_run;
qd_ctl_run qd_ctl_history_run;
qd_ctl_run qd_ctl_config_run;
qd_ctl_run qd_ctl_config_edit_run;
qd_ctl_run qd_ctl_node_run;
qd_ctl_run qd_ctl_node_restart_run;
qd_ctl_run qd_ctl_cluster_restart_run;
qd_ctl_run qd_ctl_cluster_stop_run;
qd_ctl_run qd_ctl_cluster_start_run;
qd_ctl_run qd_ctl_pause_run;
qd_ctl_run qd_ctl_maintenance_run;
qd_ctl_run qd_ctl_resume_run;
qd_ctl_run qd_ctl_quorum_run;
qd_ctl_run qd_ctl_network_run;
qd_ctl_run qd_ctl_firewall_run;
qd_ctl_run qd_ctl_cluster_run;
qd_ctl_run qd_ctl_init_run;
qd_ctl_run qd_ctl_witness_run;
qd_ctl_run qd_ctl_group_run;
qd_ctl_run qd_ctl_resource_run;
qd_ctl_run qd_ctl_script_run;
qd_ctl_run qd_ctl_type_run;
qd_ctl_run qd_ctl_watchdog_run;
qd_ctl_run qd_ctl_validate_run;
qd_ctl_run qd_ctl_snapshot_run;

/* The exit status for what /v1/status calls "health". */
int qd_ctl_health_status(const char *health);

/* Run the entry of a table that argv[1] names, or print its help. `program` is what stands before the name. */
int qd_ctl_dispatch(const char *program, const struct qd_ctl_command *table, size_t count, int argc,
		    char **argv);

/* One option of a subcommand: a flag sets *flag, the others take a value. One that may be given several times stands in the
 * table as often. */
struct qd_ctl_option {
	const char *name; /* with its dashes; NULL: the place of a plain argument */
	bool *flag;
	const char **value;
};

/* Parse argv by the table: "--name VALUE" or "--name=VALUE", before, between or after the plain arguments. Values point
 * into argv. 0, or the exit status after a message. */
int qd_ctl_options(int argc, char **argv, const struct qd_ctl_option *options, size_t count);

/* "quorumctl: " and the text to standard error. */
void qd_ctl_complain(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* The same, as an expression whose value is an exit status: that of a wrong command line, or of an error of errors.h. */
#define QD_CTL_MISUSE(...) (qd_ctl_complain(__VA_ARGS__), QD_CTL_USAGE)
#define QD_CTL_FAIL(error, ...) (qd_ctl_complain(__VA_ARGS__), qd_ctl_exit_status(error))

/* From now on the newest message is captured in `to` instead, which begins empty: for a report. NULL: they are printed again. */
enum { QD_CTL_COMPLAINT_BYTES = 1024 };
void qd_ctl_capture_complaint(char to[QD_CTL_COMPLAINT_BYTES]);

/* The exit status of an error of errors.h (positive or negative), 0 for 0. */
int qd_ctl_exit_status(int error);

/* Colour text for a terminal: "" unless standard output is one and NO_COLOR is not set. */
enum qd_ctl_colour {
	QD_CTL_PLAIN = 0,
	QD_CTL_GREEN,
	QD_CTL_YELLOW,
	QD_CTL_RED,
	QD_CTL_BOLD,
	QD_CTL_COLOUR_COUNT
};
const char *qd_ctl_colour(enum qd_ctl_colour colour);

/* handover.c; `node` NULL: to any. The exit status. */
int qd_ctl_hand_over(const char *socket, const char *node);

#endif
