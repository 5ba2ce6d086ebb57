/* SPDX-License-Identifier: Apache-2.0 */
/* The HTTP server of quorum-api: serves the routes of api/http/exchange.c on the connections that it is given, with
 * data from its connection to quorumd. Single-threaded, on an sd-event loop. */
#ifndef QD_API_SERVER_H
#define QD_API_SERVER_H

#include <systemd/sd-event.h>

#include <stdbool.h>
#include <sys/socket.h>

struct qd_http; /* opaque */
struct qd_author;
struct qd_console;
struct qd_exchange;
struct qd_jobs;

/* Whose connections it gets. */
enum qd_http_for {
	QD_HTTP_FOR_NETWORK = 0, /* anybody's: they get /ready and /metrics */
	QD_HTTP_FOR_BROWSERS,	 /* anybody's, over TLS: they get what api/console/console.h lets through */
	QD_HTTP_FOR_USERS,	 /* orders that are root's are refused here already */
	QD_HTTP_FOR_ROOT,
};

/* control: path of quorumd's socket. 0 or a negative error. */
int qd_http_open(sd_event *event, const char *control, enum qd_http_for whom, struct qd_http **out);
/* For QD_HTTP_FOR_BROWSERS; `console` is borrowed while it is open. -QD_ERR_IO also where TLS refuses its key or certificate. */
int qd_http_open_console(sd_event *event, const char *control, struct qd_console *console,
			 struct qd_http **out);
void qd_http_close(struct qd_http *h);

/* Serve a connection, which is taken over. */
void qd_http_take(struct qd_http *h, int fd);
void qd_http_take_from(struct qd_http *h, int fd, const struct sockaddr *from, socklen_t len);

/* Its orders; only of QD_HTTP_FOR_ROOT. */
struct qd_jobs *qd_http_jobs(struct qd_http *h);

/* A request without a connection, which is taken over: x->inner.ended() has its answer. */
void qd_http_ask(struct qd_http *h, struct qd_exchange *x);

/* For the audit log: an order has ended without quorumd. `refusal` NULL: it is done. */
void qd_http_record(struct qd_http *h, const struct qd_author *author, const char *words,
		    const char *refusal);

#endif
