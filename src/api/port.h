/* SPDX-License-Identifier: Apache-2.0 */
/* The TCP listener for api.port or console.port, in the unprivileged process. It listens as soon as it can, and passes
 * its connections to a separate HTTP server, so that they do not use up the capacity of the unix socket's server. */
#ifndef QD_API_PORT_H
#define QD_API_PORT_H

#include "api/server.h"
#include "net/address.h"

struct qd_port {
	const char *key;	   /* static: its name in the configuration */
	struct qd_address address; /* AF_UNSPEC: all */
	uint16_t number;
	struct qd_http *http; /* borrowed */
	uint32_t tries;	      /* that found it in use */
	bool complained;
};

/* `port` is borrowed for as long as the loop runs. 0 or a negative errno. */
int qd_port_open(sd_event *event, struct qd_port *port);

#endif
