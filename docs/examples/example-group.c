/* SPDX-License-Identifier: Apache-2.0 */
/* Ask for a group, and work only with its token. cc example-group.c -lquorumd; ./a.out GROUP [SOCKET] */
#include <quorumd/quorumd.h>

#include <inttypes.h>
#include <stdio.h>

int main(int argc, char **argv)
{
	struct qd_whereabouts now;
	const int status = qd_group_get(argc > 2 ? argv[2] : NULL, argc > 1 ? argv[1] : "", 5000, &now);
	if (status != 0)
		puts(qd_error_text(status));
	else if (now.online)
		printf("online here, token %" PRIu64 "\n", now.token); /* give the token along */
	else
		printf("not online here; it belongs to %s\n", now.node[0] != '\0' ? now.node : "nobody");
	return now.online ? 0 : 1;
}
