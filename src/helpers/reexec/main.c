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

/* `systemctl kill` sends quorumd's signals to every process of the unit. */
static void handle_signals(void (*handler)(int))
{
	static const int numbers[] = {SIGHUP, SIGUSR1, SIGUSR2};
	const struct sigaction action = {.sa_handler = handler};
	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
		(void)sigaction(numbers[i], &action, NULL); /* cannot fail with these */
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
	handle_signals(SIG_IGN);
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
	handle_signals(SIG_DFL);
	if (take_watchdog())
		(void)execvp(argv[1], argv + 1);
	(void)fprintf(stderr, "<3>quorum-reexec: %s: %s\n", argv[1], strerrordesc_np(errno));
	return EXIT_FAILURE;
}
