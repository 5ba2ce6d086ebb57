/* SPDX-License-Identifier: Apache-2.0 */
/* An order that waits for other nodes: what it waits for, on stderr, as soon as the cluster knows. */
#ifndef QD_QUORUMCTL_PROGRESS_H
#define QD_QUORUMCTL_PROGRESS_H

#include <curl/curl.h>

#include <time.h>

struct qd_progress {
	const char *socket; /* as for qd_api_ask(); borrowed */
	time_t next;	    /* CLOCK_MONOTONIC, seconds: when to look again; 0: not begun */
	char told[512];
};

/* `curl` asks for it while it waits. `p` is borrowed until then. */
CURLcode qd_progress_begin(struct qd_progress *p, CURL *curl, const char *socket);

#endif
