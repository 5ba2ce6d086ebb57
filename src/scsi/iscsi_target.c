/* SPDX-License-Identifier: Apache-2.0 */
#include "scsi/iscsi_target.h"

#include <netdb.h>
#include <stdio.h>

void qd_iscsi_target_portal(struct qd_iscsi_target *t, const struct sockaddr_storage *host)
{
	char numeric[QD_ISCSI_ADDRESS_MAX - 8] = ""; /* brackets, colon, five digits and the NUL */
	const unsigned port = t->port != 0 ? t->port : QD_ISCSI_PORT_DEFAULT;
	const bool v6 = host->ss_family == AF_INET6;
	/* Numbers of these two families fit. */
	(void)getnameinfo((const struct sockaddr *)host, sizeof *host, numeric, sizeof numeric, NULL, 0,
			  NI_NUMERICHOST);
	(void)snprintf(t->address, sizeof t->address, v6 ? "[%s]:%u" : "%s:%u", numeric, port);
}
