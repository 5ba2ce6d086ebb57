/* SPDX-License-Identifier: Apache-2.0 */
/* Restarts quorumd without a restart of its systemd unit, at which systemd would warn of every process of the services.
 * quorumd cannot execute itself, because it has dropped its privileges. So at its start it leaves them with
 * quorum-reexec, a sibling that sleeps until it becomes the next quorumd. */
#ifndef QD_OS_SYSTEMD_REEXEC_H
#define QD_OS_SYSTEMD_REEXEC_H

#include <stdbool.h>
#include <sys/types.h>

enum { QD_REEXEC_FD = 3 }; /* of quorum-reexec: a stream that has one byte if it is to go on */

struct qd_reexec {
	pid_t pid; /* 0: no service manager listens */
	int fd;	   /* -1: it does not run */
};

/* Before this process changes its priority, limits or signals. The next quorumd is `program --config conf_file`. */
struct qd_reexec qd_reexec_start(const char *program, const char *conf_file);

bool qd_reexec_is_ready(const struct qd_reexec *r);

/* Makes quorum-reexec the unit's main process. It goes on when this process has exited. False: it does not. */
bool qd_reexec_hand_over(const struct qd_reexec *r);

/* quorum-reexec exits. */
void qd_reexec_dismiss(struct qd_reexec *r);

#endif
