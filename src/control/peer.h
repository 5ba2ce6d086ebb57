/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies the peer of a unix socket from the credentials that the kernel reports. */
#ifndef QD_CONTROL_PEER_H
#define QD_CONTROL_PEER_H

#include "control/audit.h"

#include <stdbool.h>
#include <sys/socket.h>

/* The process that connected was root's, or of the user that this one runs as: it may give the orders that are root's. Only
 * for a socket that this process has accepted: of any other the answer may be that of whoever listens. */
bool qd_peer_is_root(int socket);

/* Who connected to a socket that this process has accepted. Names are those of /etc/passwd: a directory service may be away
 * just when orders are needed. */
void qd_peer_author(int socket, struct qd_author *out);

/* The same without names: it reads no file. */
void qd_peer_uid(int socket, struct qd_author *out);

/* A session of the console, from an IPv4 or IPv6 address. */
void qd_peer_console(const struct sockaddr *from, struct qd_author *out);

#endif
