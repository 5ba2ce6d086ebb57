/* SPDX-License-Identifier: Apache-2.0 */
/* A machine's address, from what somebody has typed for it. A host name is looked up here, once: the configuration has
 * addresses only, so that the nodes find each other while the name service is down. */
#ifndef QD_QUORUMCTL_LOOKUP_H
#define QD_QUORUMCTL_LOOKUP_H

#include "net/address.h"

/* An address as it is, or the only one of a host name, which is then said on standard error and is never loopback. 0, or
 * QD_CTL_USAGE after a message that begins with `command`. */
int qd_lookup_address(const char *command, const char *text, struct qd_address *out);

#endif
