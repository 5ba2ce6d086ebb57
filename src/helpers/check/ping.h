/* SPDX-License-Identifier: Apache-2.0 */
/* One ICMP or ICMPv6 echo. */
#ifndef QD_HELPERS_CHECK_PING_H
#define QD_HELPERS_CHECK_PING_H

#include <netdb.h>

/* 0: it has answered one of several requests within limit_ms. Else why not, as errno. */
int qd_ping(const struct addrinfo *a, int limit_ms);

#endif
