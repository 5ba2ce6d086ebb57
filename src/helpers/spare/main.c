/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-spare: kills a quorum-runner that hangs, and takes the place of one that has died by executing the same program.
 * It reads nothing but heartbeats; the descriptors that it keeps open are described in runner/spare.h. */
#include "os/log_sink.h"
#include "group/liveness.h"
#include "os/resident.h"
#include "runner/spare.h"

#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum heard { HEARD_NOTHING = 0, HEARD_HEARTBEAT, HEARD_END };

static void log_line(const char *line)
{
	(void)qd_log_sink_write(line, strlen(line)); /* a journal that stalls holds up nothing */
}

/* The end comes when the runner is dead, and all that it had just forked has entered its cgroup. */
static enum heard listen_once(uint32_t *limit_ms)
{
	struct pollfd runner = {.fd = QD_SPARE_HEARTBEAT_FD, .events = POLLIN};
	uint32_t said_ms = 0;
	if (poll(&runner, 1, (int)(*limit_ms / QD_LIVENESS_WAITS)) <= 0)
		return HEARD_NOTHING;
	if (recv(runner.fd, &said_ms, sizeof said_ms, MSG_DONTWAIT) != (ssize_t)sizeof said_ms)
		return HEARD_END;
	*limit_ms = said_ms;
	return HEARD_HEARTBEAT;
}

/* False: it hangs. */
static bool await_end(uint32_t *limit_ms)
{
	struct qd_liveness liveness = {0};
	for (;;) {
		const enum heard heard = listen_once(limit_ms);
		if (heard == HEARD_END)
			return true;
		if (qd_liveness_waited(&liveness, heard == HEARD_HEARTBEAT))
			return false;
	}
}

int main(int argc, char **argv)
{
	struct ucred runner = {0};
	socklen_t len = sizeof runner;
	uint32_t limit_ms = QD_LIVENESS_MOST_MS;
	sigset_t all;
	(void)argv;
	if (argc != 1 || getsockopt(QD_SPARE_HEARTBEAT_FD, SOL_SOCKET, SO_PEERCRED, &runner, &len) != 0) {
		(void)fputs("quorum-spare is started by quorum-runner; see quorumd(8)\n", stderr);
		return 64;
	}
	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_BLOCK, &all, NULL); /* cannot fail with these arguments */
	/* Above the runner, which may hang in a loop. Best effort, as there. */
	(void)sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK,
				 &(struct sched_param){.sched_priority = 3});
	(void)qd_resident_load();
	if (!await_end(&limit_ms)) {
		log_line("<3>quorum-spare: quorum-runner hangs: SIGKILL\n");
		if (getppid() == runner.pid)
			(void)kill(runner.pid, SIGKILL); /* it is our parent: it exists */
		limit_ms = QD_LIVENESS_MOST_MS;
		if (!await_end(&limit_ms)) {
			log_line("<3>quorum-spare: quorum-runner does not die: it cannot be replaced\n");
			(void)shutdown(QD_RUNNER_FD, SHUT_RDWR); /* so quorumd hears that it is lost */
			return EXIT_FAILURE;
		}
	}
	char name[] = "quorum-runner", option[] = QD_SPARE_OPTION;
	(void)fexecve(QD_SPARE_PROGRAM_FD, (char *const[]){name, option, NULL}, environ);
	log_line("<3>quorum-spare: quorum-runner cannot be executed\n");
	return EXIT_FAILURE;
}
