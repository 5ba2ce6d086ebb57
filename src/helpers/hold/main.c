/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-hold: keeps the watchdog open, and does nothing else. The kernel feeds a watchdog once more when its last descriptor is
 * closed: without this process, quorumd and quorum-runner killed together would put off the reset by a whole timeout. */
#include "os/program.h"
#include "os/watchdog/watchdog.h"
#include "runner/watchdog_holder.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { TIMEOUTS = 2 }; /* a machine that is still there after so many has a watchdog that resets nothing */

int main(int argc, char **argv)
{
	sigset_t all;
	const long timeout_ms = argc == 2 ? strtol(argv[1], NULL, 10) : 0;
	if (timeout_ms <= 0 || timeout_ms > 1000L * QD_WATCHDOG_MAX_S) {
		(void)fputs("quorum-hold is started by quorum-runner; see quorumd(8)\n", stderr);
		return 64;
	}
	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_BLOCK, &all, NULL); /* cannot fail with these arguments */
	(void)qd_program_keep_capabilities(0);	      /* it needs none, and takes no input */
	/* Asked for nothing, it wakes when the runner has gone. */
	struct pollfd runner = {.fd = QD_HOLDER_PIPE_FD};
	while (poll(&runner, 1, -1) <= 0)
		;
	char marks[QD_HOLDER_DISMISSED_BYTES];
	const ssize_t count = read(QD_HOLDER_PIPE_FD, marks, sizeof marks);
	if (count == QD_HOLDER_DISMISSED_BYTES)
		return EXIT_SUCCESS;
	const bool runs = count != 0;
	if (runs)
		(void)poll(NULL, 0, (int)(TIMEOUTS * timeout_ms)); /* no signal ends it early */
	else
		qd_watchdog_release(qd_watchdog_of(QD_HOLDER_WATCHDOG_FD), QD_HOLDER_WATCHDOG_FD);
	return runs ? EXIT_FAILURE : EXIT_SUCCESS;
}
