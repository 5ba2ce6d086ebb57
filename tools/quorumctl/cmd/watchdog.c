/* SPDX-License-Identifier: Apache-2.0 */
/* watchdog test: the only proof that a watchdog resets this machine is that it does. */
#include "conf/conf.h"
#include "conf/faults.h"
#include "tools/quorumctl/ctl.h"
#include "os/loop.h"
#include "os/watchdog/watchdog.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { SECOND_MS = 1000 };

static struct qd_conf conf;

static bool is_answered(const char *question, const char *expected)
{
	char line[QD_CONF_NAME_MAX + 2] = "";
	(void)printf("%s Type \"%s\": ", question, expected);
	(void)fflush(stdout); /* the answer tells whether it was seen */
	if (fgets(line, sizeof(line), stdin) == NULL)
		return false;
	line[strcspn(line, "\r\n")] = '\0';
	return strcmp(line, expected) == 0;
}

/* It comes back only where the watchdog has failed. One that is later than its own word is stopped before it fires. */
static int starve(void)
{
	char why[QD_WATCHDOG_WHY_MAX];
	struct qd_span timeout;
	const struct qd_watchdog_device *device = conf.has_test_ids ? &qd_watchdog_file : &qd_watchdog_kernel;
	if (!conf.has_test_ids)
		sync();
	const int fd = qd_watchdog_open(device, conf.watchdog_device, &conf.times, &timeout, why);
	if (fd < 0)
		return QD_CTL_FAIL(QD_ERR_IO, "%s", why);
	const struct qd_mono end =
		qd_mono_add(qd_clock_now(), qd_span_add(timeout, qd_span_ms(SECOND_MS / 2)));
	(void)printf("%s is not fed: the test passes if this machine is reset in %lld s\n",
		     conf.watchdog_device, (long long)qd_span_to_ms(timeout) / SECOND_MS);
	(void)fflush(stdout); /* main() checks for write errors */
	while (qd_mono_before(qd_clock_now(), end))
		(void)poll(NULL, 0, SECOND_MS / 20); /* a pause; a signal may end it early */
	qd_watchdog_release(device, fd);
	qd_ctl_complain("watchdog test: FAILED: %s has not reset this machine in time; name another one in "
			"watchdog_device",
			conf.watchdog_device);
	return QD_CTL_DEGRADED;
}

static int run_test(int argc, char **argv)
{
	static struct qd_conf_messages messages;
	const char *file = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &file}};
	int status = qd_ctl_options(argc, argv, options, 1);
	if (status != 0)
		return status;
	status = qd_conf_load_installed(file != NULL ? file : QD_CTL_CONFIG_FILE, &conf, &messages);
	if (status != 0) {
		qd_conf_messages_print(&messages, stderr);
		return qd_ctl_exit_status(status);
	}
	if (access(conf.control_socket, F_OK) == 0)
		return QD_CTL_FAIL(QD_ERR_IN_USE,
				   "watchdog test: quorumd runs here, or has left %s: run \"systemctl stop "
				   "quorumd\" first",
				   conf.control_socket);
	if (is_answered("This resets the machine without a shutdown.", "reset") &&
	    is_answered("Which node is this?", conf.nodes[conf.node_id].name))
		return starve();
	return QD_CTL_MISUSE("watchdog test: cancelled");
}

static const struct qd_ctl_command commands[] = {
	{"test", run_test, "[FILE]",
	 "Let the watchdog reset this machine, after two confirmations. Stop quorumd here first.\n\n"
	 "  FILE           the configuration; default " QD_SYSCONFDIR "/quorumd.yaml\n"
	 "\nExit status: none if it works, 1 it did not reset the machine in time, 64 not confirmed.\n"},
};

int qd_ctl_watchdog_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl watchdog", commands, 1, argc, argv);
}
