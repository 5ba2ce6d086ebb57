/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-guard: the parent of a command, which stays in its cgroup until the last descendant has ended (runner/process/guard.h). */
#include "os/guard_watch.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char **argv)
{
	const long child = argc == 2 ? strtol(argv[1], NULL, 10) : 0;
	if (child <= 1 || child > INT32_MAX) {
		(void)fputs("quorum-guard is started by quorum-runner; see quorumd(8)\n", stderr);
		return 64;
	}
	qd_guard_watch((pid_t)child, true, false);
}
