/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-reexec: executes its arguments, the next quorumd, once the present one has asked for that and exited. */
#include "os/systemd/reexec.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* quorumd's own signals. `systemctl kill` sends them to every process of the unit, so they are ignored at first. Then they
 * wait for the next quorumd: a reload would end one that is still starting, and systemd would not restart it. */
static void set_signals(bool for_quorumd)
{
	static const int numbers[] = {SIGHUP, SIGUSR1, SIGUSR2};
	const struct sigaction action = {.sa_handler = for_quorumd ? SIG_DFL : SIG_IGN};
	sigset_t mask;
	(void)sigemptyset(&mask); /* none of these calls can fail with such arguments */
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
		(void)sigaddset(&mask, numbers[i]);
	(void)pthread_sigmask(SIG_BLOCK, &mask, NULL);
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
		(void)sigaction(numbers[i], &action, NULL);
	if (!for_quorumd)
		(void)pthread_sigmask(SIG_UNBLOCK, &mask, NULL);
}

/* systemd's watchdog is for the process that this variable names. */
static bool take_watchdog(void)
{
	char pid[16];
	(void)snprintf(pid, sizeof pid, "%d", (int)getpid());
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	return getenv("WATCHDOG_PID") == NULL || setenv("WATCHDOG_PID", pid, 1) == 0;
}

int main(int argc, char **argv)
{
	char byte = 0;
	set_signals(false);
	const ssize_t asked = argc > 1 ? recv(QD_REEXEC_FD, &byte, 1, 0) : -1;
	if (asked < 0) {
		(void)fputs("quorum-reexec is started by quorumd; see quorumd(8)\n", stderr);
		return 64;
	}
	if (asked == 0)
		return EXIT_SUCCESS;
	/* The stream ends with quorumd's last thread, so none of them writes to the state store any more. */
	while (recv(QD_REEXEC_FD, &byte, 1, 0) > 0)
		;
	(void)close(QD_REEXEC_FD); /* nothing was sent */
	set_signals(true);
	if (take_watchdog())
		(void)execvp(argv[1], argv + 1);
	(void)fprintf(stderr, "<3>quorum-reexec: %s: %s\n", argv[1], strerrordesc_np(errno));
	return EXIT_FAILURE;
}
