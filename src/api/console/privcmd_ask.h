/* SPDX-License-Identifier: Apache-2.0 */
/* The console's side of privileged commands, in the unprivileged process: turns a request into a packet for the root
 * process, and the result into the response. The root process decides whether a command is allowed. */
#ifndef QD_API_CONSOLE_PRIVCMD_ASK_H
#define QD_API_CONSOLE_PRIVCMD_ASK_H

#include "api/console/privcmd.h"
#include "api/http/exchange.h"

/* Sends it over `fd`. True: the exchange waits for the result, and *sent is the command without its password. False: it has its
 * answer. libsodium must have been started. */
bool qd_privcmd_ask(int fd, struct qd_exchange *x, enum qd_privcmd_verb verb, struct qd_privcmd *sent);

/* `fd` is readable: a result ends the exchange in the list that waits for it. False: root's process has gone. */
bool qd_privcmd_receive(int fd, struct qd_exchange *first);

#endif
