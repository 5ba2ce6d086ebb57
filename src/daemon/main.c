/* SPDX-License-Identifier: Apache-2.0 */
/* quorumd: options, configuration, memory and priority; then the shell. */
#include "os/program.h"
#include "os/print.h"
#include "conf/conf.h"
#include "os/resident.h"
#include "quorumd/errors.h"
#include "conf/check/machine.h"
#include "conf/check/permissions.h"
#include "daemon/backoff.h"
#include "daemon/instance_lock.h"
#include "daemon/shell.h"
#include "daemon/peers/shell_config.h"
#include "daemon/shell_log.h"
#include "store/drift.h"
#include "store/start.h"
#include "version/version.h"

#include <errno.h>
#include <getopt.h>
#include <linux/capability.h>
#include <malloc.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	STACK_TOUCHED_BYTES = 256 * 1024, /* more than the deepest call needs; touched before it is locked */
};

static const char USAGE[] =
	"usage: quorumd [--config FILE] [--foreground] [--prevent-quorum]\n"
	"       quorumd --check [--online] [FILE] | --schema | --version | --help\n"
	"  -c, --config FILE  configuration (default " QD_SYSCONFDIR "/quorumd.yaml)\n"
	"  -n, --check [FILE] read and check FILE and this machine, say what is wrong, and exit\n"
	"      --online       with --check: try the portals of the quorum disk, and check the watchdog\n"
	"  -f, --foreground   stay in the foreground (it always does; for service files)\n"
	"  -p, --prevent-quorum  form no membership before this node has joined one that has quorum\n"
	"      --schema       print every setting of the configuration\n"
	"  -V, --version      print the version\n"
	"  -h, --help         print this\n"
	"Signals: TERM stops the group, releases the disk and ends; HUP reads the configuration again; USR1 "
	"writes the\n"
	"flight recorder to the run directory; USR2 ends it and leaves the groups to the next start.\n";

static struct qd_conf conf;
static struct qd_conf_messages messages;

static int exit_status(int error)
{
#define STATUS_OF(name, code, status, text)                                                                  \
	if (error == -(code))                                                                                \
		return status;
	QD_ERRORS(STATUS_OF)
#undef STATUS_OF
	return error == 0 ? 0 : 1;
}

static int check(const char *file, bool online)
{
	qd_conf_accept_pipes();
	int rc = qd_conf_load_next(file, NULL, 0, &conf, &messages);
	qd_conf_messages_print(&messages, stderr); /* what is wrong, or warnings */
	if (rc == 0)
		rc = qd_machine_check(file, &conf, online);
	char drift[QD_DRIFT_TEXT_MAX];
	qd_drift_text(rc == 0 ? qd_drift_find(file, false) : QD_DRIFT_NONE, file, drift, sizeof drift);
	if (drift[0] != '\0')
		qd_print(stderr, "warning: %s", drift);
	if (rc == 0)
		qd_print(stdout, "%s: valid", file);
	return rc;
}

static void warn_errno(const char *what, const char *consequence)
{
	char line[256];
	(void)snprintf(line, sizeof line, "%s: %s: %s", what, strerrordesc_np(errno), consequence);
	qd_shell_log_print(QD_LEVEL_WARNING, line);
}

static void harden(void)
{
	volatile char stack[STACK_TOUCHED_BYTES];
	for (size_t i = 0; i < sizeof stack; i += 4096)
		stack[i] = 1;
	(void)mallopt(M_ARENA_MAX, 1);
	(void)mallopt(M_TRIM_THRESHOLD,
		      -1); /* what was once ours stays ours: no page fault by a later malloc */
	(void)mallopt(M_MMAP_MAX, 0);
	if (!qd_resident_load())
		warn_errno("memory is not locked",
			   "a renewal may come late if memory is short or the system disk hangs");
}

/* Real-time priority from the beginning: after a restart the other nodes are already counting missed heartbeats. */
static void raise_priority(void)
{
	const struct sched_param low = {.sched_priority = sched_get_priority_min(SCHED_RR)};
	if (sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &low) == 0)
		return;
	warn_errno("no real-time priority", "under load a renewal may come late");
	/* The unit's Nice is not for the services. Anybody may ask for this. */
	(void)sched_setscheduler(0, sched_getscheduler(0) | SCHED_RESET_ON_FORK, &(struct sched_param){0});
}

/* The arbiter needs a socket and its own files: of root's capabilities it keeps the one for memory that is locked
 * later, and the one for a state directory that is another user's. The runner was started before and keeps all. */
static void drop_privileges(void)
{
	if (!qd_program_keep_capabilities(1u << CAP_IPC_LOCK | 1u << CAP_DAC_OVERRIDE))
		warn_errno("capset", "no capability is dropped");
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0)
		warn_errno("prctl", "secrets may end in a core dump");
}

static int run_shell(const char *file, bool join_only, struct qd_reexec reexec)
{
	char runner[QD_PROGRAM_BYTES], api[QD_PROGRAM_BYTES];
	struct qd_shell *shell = NULL;
	qd_program_find("quorum-runner", runner);
	qd_program_find("quorum-api", api);
	if (access(api, X_OK) != 0)
		api[0] = '\0';
	(void)umask(0077);
	const struct qd_shell_options options = {
		.conf_file = file,
		.conf = &conf,
		.runner_program = runner,
		.api_program = api,
		.join_only = join_only,
		.reexec = reexec,
	};
	int rc = qd_shell_open(&options, &shell);
	explicit_bzero(&conf.chap, sizeof conf.chap);
	if (rc != 0)
		return rc;
	harden();
	drop_privileges();
	rc = qd_shell_run(shell);
	qd_shell_close(shell);
	return rc;
}

static int run(const char *program, const char *file, bool join_only)
{
	struct qd_instance_lock lock;
	char why[QD_INSTANCE_LOCK_WHY_MAX];
	const struct qd_reexec reexec = qd_reexec_start(program, file);
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread so far */
	qd_backoff_start(getenv("RUNTIME_DIRECTORY"));
	raise_priority();
	int rc = qd_shell_config_load(file, &conf, &messages);
	if (rc == -QD_ERR_IO && conf.chap.unread) { /* the shell logs it, and waits for the secret */
		messages.count = 0;
		rc = qd_conf_check_permissions(file, &conf, &messages);
	}
	qd_conf_messages_print(&messages, stderr);
	if (rc == 0)
		rc = qd_machine_check_node(file, &conf);
	if (rc != 0)
		return rc;
	qd_shell_log_level(conf.log_level);
	rc = qd_instance_lock_take(&lock, &conf, why);
	if (why[0] != '\0')
		qd_shell_log(rc == 0 ? QD_LEVEL_WARNING : QD_LEVEL_ERROR, "%s", why);
	if (rc == 0)
		rc = run_shell(file, join_only, reexec);
	qd_instance_lock_release(&lock);
	return rc;
}

int main(int argc, char **argv)
{
	enum {
		OPTION_SCHEMA = 256,
		OPTION_ONLINE,
	};
	static const struct option options[] = {
		{"config", required_argument, NULL, 'c'},
		{"check", optional_argument, NULL, 'n'},
		{"online", no_argument, NULL, OPTION_ONLINE},
		{"foreground", no_argument, NULL, 'f'},
		{"prevent-quorum", no_argument, NULL, 'p'},
		{"schema", no_argument, NULL, OPTION_SCHEMA},
		{"version", no_argument, NULL, 'V'},
		{"help", no_argument, NULL, 'h'},
		{NULL, 0, NULL, 0},
	};
	const char *file = QD_SYSCONFDIR "/quorumd.yaml";
	bool join_only = false;
	bool checks = false;
	bool online = false;
	int option;
	while ((option = getopt_long(argc, argv, "c:n::fpVh", options, NULL)) != -1) {
		switch (option) {
		case 'c':
			file = optarg;
			break;
		case 'n':
			checks = true;
			file = optarg != NULL ? optarg : file;
			break;
		case OPTION_ONLINE:
			online = true;
			break;
		case 'f':
			break;
		case 'p':
			join_only = true;
			break;
		case OPTION_SCHEMA:
			qd_conf_schema_print(stdout);
			return 0;
		case 'V':
			(void)printf("quorumd %s\n", qd_version);
			return 0;
		case 'h':
			(void)fputs(USAGE, stdout);
			return 0;
		default:
			(void)fputs(USAGE, stderr);
			return exit_status(-QD_ERR_USAGE);
		}
	}
	if (checks && optind < argc)
		file = argv[optind++];
	if (optind < argc) {
		(void)fprintf(stderr, "quorumd: %s: not an option\n%s", argv[optind], USAGE);
		return exit_status(-QD_ERR_USAGE);
	}
	if (online && !checks) {
		(void)fprintf(stderr, "quorumd: --online: needs --check\n%s", USAGE);
		return exit_status(-QD_ERR_USAGE);
	}
	return exit_status(checks ? check(file, online) : run(argv[0], file, join_only));
}
