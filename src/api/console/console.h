/* SPDX-License-Identifier: Apache-2.0 */
/* Access control for console.port: anyone may fetch the page, and signed-in users may call a few API routes. A session
 * is a token in a header, never a cookie, so that no browser sends it on behalf of another site. Sends no request to
 * quorumd. */
#ifndef QD_API_CONSOLE_CONSOLE_H
#define QD_API_CONSOLE_CONSOLE_H

#include "api/http/exchange.h"
#include "api/console/sessions.h"
#include "conf/check/console_files.h"

struct qd_console {
	struct qd_console_files files; /* the password in it is wiped */
	struct qd_sessions sessions;
	bool actions;
	bool configures;
	int privcmds_fd; /* to root's process; -1: it takes none */
};

/* Reads the files, but for that of the second password. False: why. */
bool qd_console_open(struct qd_console *c, const struct qd_console_names *names, bool actions,
		     int privcmds_fd, char why[QD_CONSOLE_WHY_MAX]);
void qd_console_close(struct qd_console *c); /* also one that is all zeros */

/* For a new exchange, before its body: a path that the console does not have becomes QD_EXCHANGE_NONE. */
void qd_console_narrow(struct qd_console *c, struct qd_exchange *x, const char *url, const char *method);

/* For a whole request. True: it goes on, to quorumd or as a command. False: it has its answer. */
bool qd_console_admit(struct qd_console *c, struct qd_exchange *x, const char *url, const char *method);

/* For a QD_EXCHANGE_PRIVCMD that was admitted. True: it waits for root's process. False: it has its answer. */
bool qd_console_privcmd(struct qd_console *c, struct qd_exchange *x, const char *url);

#endif
