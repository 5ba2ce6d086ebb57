/* SPDX-License-Identifier: Apache-2.0 */
#include "helpers/agent/agent.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int main(int argc, char **argv)
{
	if (argc == 5 && strcmp(argv[1], "systemd") == 0)
		return (int)qd_helper_systemd(argv[2], argv[3], (uint32_t)strtoul(argv[4], NULL, 10));
	(void)fputs("quorum-agent is started by quorum-runner; see quorumd(8)\n", stderr);
	return 64;
}
