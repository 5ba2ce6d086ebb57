/* SPDX-License-Identifier: Apache-2.0 */
#include "api/http.h"

#include "api/errand_ask.h"
#include "api/console.h"
#include "api/daemon.h"
#include "api/exchange.h"
#include "api/json.h"
#include "api/reads.h"
#include "api/request.h"
#include "base/assert.h"
#include "quorumd/errors.h"

#include <microhttpd.h>

#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum {
	STREAMS_MAX = 64,      /* /v1/events */
	CONNECTIONS_MAX = 128, /* so that there is always room for a question beside them */
	/* Over the network: of one address; and in all, before the oldest connection makes room for a new one. */
	CONSOLE_OF_ONE_MAX = 16,
	CONSOLE_CROWD = 96,
	PORT_OF_ONE_MAX = 2 * QD_GROUPS_MAX, /* a load balancer may check all groups at the same moment */
	PORT_CROWD = 3 * PORT_OF_ONE_MAX,
	CLOSING_MAX = CONNECTIONS_MAX - CONSOLE_CROWD, /* that have made room, and are not closed yet */
	OTHER_FILES_MAX = 3 * CONNECTIONS_MAX,	       /* of the socket, the console and all else */
	IDLE_S = 30,	  /* an HTTP connection without a request, or a client that does not read */
	TICK_US = 250000, /* deadlines of requests are looked at this often, while there are any */
	GROUPS_US =
		1000000, /* quorumd does not say when groups change: it is asked, while somebody watches */
	KEEPALIVE_US = 5000000, /* a stream gets an empty line this often: its reader can tell that we live */
};

struct qd_http {
	sd_event *event; /* borrowed */
	enum qd_http_for whom;
	struct qd_console *console; /* borrowed; QD_HTTP_FOR_BROWSERS only */
	sd_event_source *io;
	sd_event_source *timer;
	sd_event_source *tick;
	sd_event_source *results; /* of the console's commands */
	struct MHD_Daemon *mhd;
	struct qd_daemon *daemon;
	struct qd_seen seen;
	struct qd_reads reads;
	bool unpublished; /* the snapshot, until its groups have come */
	uint64_t groups_asked_at;
	struct qd_stream stream;
	uint64_t kept_alive_at;
	struct qd_exchange *first;
	uint32_t crowd_max;
	uint32_t crowd_count;
	int crowd[PORT_CROWD]; /* microhttpd's descriptors, the oldest first */
};

/* Its connections are strangers', and it has no streams. */
static bool is_tcp(const struct qd_http *h)
{
	return h->whom == QD_HTTP_FOR_NETWORK || h->whom == QD_HTTP_FOR_BROWSERS;
}

/* Let microhttpd do what it can, and note when it wants to be called without input. */
static void pump(struct qd_http *h)
{
	MHD_UNSIGNED_LONG_LONG ms = 0;
	uint64_t now = 0;
	(void)MHD_run(h->mhd);				     /* fails only without external polling */
	(void)sd_event_now(h->event, CLOCK_MONOTONIC, &now); /* fails only without a clock */
	qd_reads_ask(&h->reads, h->daemon, h->first, &h->seen);
	const uint64_t probes_us = qd_reads_ask_probes(&h->reads, h->daemon, h->first, &h->seen, now);
	uint64_t in_us = MHD_get_timeout(h->mhd, &ms) == MHD_YES ? ms * 1000 : UINT64_MAX;
	if (probes_us != 0 && probes_us < in_us)
		in_us = probes_us;
	const bool waits = in_us != UINT64_MAX;
	if (waits)
		(void)sd_event_source_set_time_relative(h->timer, in_us);		      /* as above */
	(void)sd_event_source_set_enabled(h->timer, waits ? SD_EVENT_ONESHOT : SD_EVENT_OFF); /* as above */
	(void)sd_event_source_set_enabled(h->tick, h->first != NULL ? SD_EVENT_ONESHOT : SD_EVENT_OFF);
}

static int on_io(sd_event_source *source, int fd, uint32_t events, void *context)
{
	(void)source;
	(void)fd;
	(void)events;
	pump(context);
	return 0;
}

static int on_timer(sd_event_source *source, uint64_t usec, void *context)
{
	(void)source;
	(void)usec;
	pump(context);
	return 0;
}

static bool is_roots(enum qd_exchange_kind kind)
{
	return kind == QD_EXCHANGE_CHANGE || kind == QD_EXCHANGE_FORCE || kind == QD_EXCHANGE_GROUPS_MOVE ||
	       kind == QD_EXCHANGE_GROUPS_RESET || kind == QD_EXCHANGE_GROUPS_FAIL ||
	       kind == QD_EXCHANGE_GROUPS_OUTPUT;
}

/* What an operator has asked for goes on in quorumd: only the answer was not waited for. */
static void give_up(struct qd_exchange *x)
{
	if (x->kind == QD_EXCHANGE_HANDOVER || x->kind == QD_EXCHANGE_ERRAND || is_roots(x->kind))
		qd_exchange_fail(
			x, MHD_HTTP_GATEWAY_TIMEOUT, "timeout",
			"not done in time, and not given up: quorumctl status shows what comes of it, "
			"quorumctl why what it waits for");
	else
		qd_exchange_fail(x, MHD_HTTP_SERVICE_UNAVAILABLE, "timeout",
				 "quorumd does not answer in time");
}

static void ask_again(struct qd_exchange *x, uint64_t usec)
{
	x->asks_again = false;
	if (usec >= x->wait_us)
		x->wait_us = 0; /* the last time */
	x->id = 0;
	x->deadline_us = usec + QD_EXCHANGE_ASK_US;
	x->waits = true;
}

static uint32_t count_streams(const struct qd_http *h)
{
	uint32_t count = 0;
	for (const struct qd_exchange *x = h->first; x != NULL; x = x->next)
		count += x->stream != NULL;
	return count;
}

static int on_tick(sd_event_source *source, uint64_t usec, void *context)
{
	struct qd_http *h = context;
	(void)sd_event_now(h->event, CLOCK_MONOTONIC,
			   &usec); /* it was due long ago, if nobody has asked since */
	for (struct qd_exchange *x = h->first; x != NULL; x = x->next) {
		if (x->asks_again)
			ask_again(x, usec);
		if (x->waits && usec >= x->deadline_us)
			give_up(x);
	}
	if (usec - h->groups_asked_at >= GROUPS_US && count_streams(h) > 0) {
		h->groups_asked_at = usec;
		h->reads.groups_wanted = true;
	}
	if (usec - h->kept_alive_at >= KEEPALIVE_US) {
		h->kept_alive_at = usec;
		qd_stream_publish(&h->stream, h->first, NULL);
	}
	(void)sd_event_source_set_time_relative(source, TICK_US); /* fails only without a clock */
	pump(h);
	return 0;
}

static void publish(struct qd_http *h)
{
	h->unpublished = false;
	qd_stream_publish(&h->stream, h->first, qd_json_status(&h->seen.snapshot, h->seen.groups));
}

/* False: those from before are still the newest. */
static bool take_groups(struct qd_http *h, uint64_t len_bytes, const struct qd_control_text *text)
{
	struct qd_control_groups *fresh = len_bytes > 0 ? qd_daemon_copy_groups(len_bytes, text) : NULL;
	const bool good = fresh != NULL || len_bytes == 0;
	const bool differ = good && qd_control_groups_differ(h->seen.groups, fresh);
	if (good) {
		free(h->seen.groups);
		h->seen.groups = fresh;
	}
	if (h->unpublished || (differ && !is_tcp(h)))
		publish(h);
	return good;
}

static void on_answered(void *context, const struct qd_control_answer *answer,
			const struct qd_control_text *text)
{
	struct qd_http *h = context;
	if (answer->tell == QD_TELL_GROUPS && !take_groups(h, answer->u.groups_bytes, text))
		qd_reads_miss_groups(h->first);
	qd_reads_answer(&h->reads, h->first, answer, text, &h->seen);
	pump(h);
}

static void on_changed(void *context, const struct qd_control_snapshot *snapshot)
{
	struct qd_http *h = context;
	struct qd_control_request groups = {.ask = QD_ASK_GROUPS};
	h->seen.snapshot = *snapshot;
	h->seen.any = true;
	if (is_tcp(h))
		return;
	h->unpublished = true;
	if (snapshot->has_cluster)
		(void)qd_daemon_ask(h->daemon, &groups, -1); /* who is gone is asked again when it is back */
	else
		publish(h);
	pump(h);
}

static void on_lost(void *context)
{
	struct qd_http *h = context;
	h->seen.any = false;
	h->reads = (struct qd_reads){0};
	free(h->seen.groups);
	h->seen.groups = NULL;
	for (struct qd_exchange *x = h->first; x != NULL; x = x->next) {
		if (x->waits)
			qd_exchange_fail(x, MHD_HTTP_SERVICE_UNAVAILABLE, "unreachable",
					 "quorumd has gone away");
	}
	qd_stream_publish(&h->stream, h->first, qd_json_error("unreachable", "quorumd has gone away"));
	if (h->mhd != NULL)
		pump(h);
}

static uint64_t limit_of(enum qd_exchange_kind kind)
{
	switch (kind) {
	case QD_EXCHANGE_HANDOVER:
	case QD_EXCHANGE_ERRAND:
		return QD_EXCHANGE_HANDOVER_US;
	case QD_EXCHANGE_CHANGE:
	case QD_EXCHANGE_FORCE:
	case QD_EXCHANGE_CONFIG: /* from the node's disk, which may be slow */
	case QD_EXCHANGE_HISTORY:
	case QD_EXCHANGE_GROUP:
	case QD_EXCHANGE_GROUPS_MOVE:
	case QD_EXCHANGE_GROUPS_RESET:
	case QD_EXCHANGE_GROUPS_FAIL:
	case QD_EXCHANGE_GROUPS_OUTPUT:
		return QD_EXCHANGE_CHANGE_US;
	case QD_EXCHANGE_NONE:
	case QD_EXCHANGE_STATUS:
	case QD_EXCHANGE_EVENTS:
	case QD_EXCHANGE_LOG:
	case QD_EXCHANGE_HEALTH:
	case QD_EXCHANGE_WHY:
	case QD_EXCHANGE_GROUPS:
	case QD_EXCHANGE_GROUPS_ONE:
	case QD_EXCHANGE_ARRIVALS:
	case QD_EXCHANGE_READY:
	case QD_EXCHANGE_METRICS:
	case QD_EXCHANGE_COUNT:
		break;
	}
	return QD_EXCHANGE_ASK_US;
}

/* An order that is refused here goes into the audit log, too. */
static enum MHD_Result refuse(struct qd_http *h, struct qd_exchange *x, unsigned int status, const char *code,
			      const char *text)
{
	struct qd_control_request record;
	if (qd_request_refusal(x, h->seen.any ? &h->seen.snapshot : NULL, text, &record))
		(void)qd_daemon_ask(h->daemon, &record, -1); /* it has no answer */
	return qd_exchange_refuse(x, status, code, text);
}

/* A question to quorumd, now or when it is its turn; the answer ends the exchange. */
static enum MHD_Result ask(struct qd_http *h, struct qd_exchange *x)
{
	struct qd_request request;
	struct qd_request_problem problem;
	uint64_t now = 0;
	if (!qd_request_read(x, h->seen.any ? &h->seen.snapshot : NULL, &request, &problem))
		return refuse(h, x, problem.status, problem.code, problem.text);
	const int clock = sd_event_now(h->event, CLOCK_MONOTONIC, &now);
	if (!qd_reads_has(x->kind))
		x->id = qd_daemon_ask(h->daemon, &request.control, request.fd);
	if (request.fd >= 0)
		(void)close(request.fd); /* quorumd has its own */
	if (clock < 0)
		return MHD_NO;
	x->deadline_us = now + limit_of(x->kind);
	x->wait_us = request.wait_us > 0 ? now + request.wait_us : 0;
	x->again = request.control;
	if (x->id == 0 && !qd_reads_has(x->kind))
		return qd_exchange_refuse(x, MHD_HTTP_SERVICE_UNAVAILABLE, "unreachable",
					  "quorumd cannot be reached: is it running?");
	qd_exchange_wait(x);
	return MHD_YES;
}

static enum MHD_Result command(struct qd_http *h, struct qd_exchange *x, const char *url)
{
	uint64_t now = 0;
	if (sd_event_now(h->event, CLOCK_MONOTONIC, &now) < 0)
		return MHD_NO;
	if (!qd_console_errand(h->console, x, url))
		return qd_exchange_respond(x);
	x->deadline_us = now + limit_of(x->kind);
	qd_exchange_wait(x);
	return MHD_YES;
}

static int on_result(sd_event_source *source, int fd, uint32_t events, void *context)
{
	struct qd_http *h = context;
	(void)events;
	if (!qd_errand_hear(fd, h->first))
		return sd_event_source_set_enabled(source, SD_EVENT_OFF);
	pump(h);
	return 0;
}

static enum MHD_Result begin_stream(struct qd_http *h, struct qd_exchange *x)
{
	if (!h->seen.any)
		return qd_exchange_refuse(x, MHD_HTTP_SERVICE_UNAVAILABLE, "unreachable",
					  "quorumd cannot be reached: is it running?");
	if (count_streams(h) >= STREAMS_MAX)
		return qd_exchange_refuse(x, MHD_HTTP_SERVICE_UNAVAILABLE, "busy",
					  "64 event streams are open already: end some, or ask /v1/status");
	h->reads.groups_wanted =
		true; /* nobody may have asked for long: what differs follows the first line */
	return qd_exchange_stream(x, &h->stream);
}

static enum MHD_Result begin(struct qd_http *h, struct qd_exchange *x, const char *url)
{
	if (is_roots(x->kind) && h->whom != QD_HTTP_FOR_ROOT)
		return refuse(
			h, x, MHD_HTTP_FORBIDDEN, "forbidden",
			"only root may change the configuration, steer groups or force the quorum: ask as "
			"root (sudo); quorumctl(8) says who may do what");
	switch (x->kind) {
	case QD_EXCHANGE_STATUS:
	case QD_EXCHANGE_HEALTH:
	case QD_EXCHANGE_LOG:
	case QD_EXCHANGE_HANDOVER:
	case QD_EXCHANGE_WHY:
	case QD_EXCHANGE_CONFIG:
	case QD_EXCHANGE_HISTORY:
	case QD_EXCHANGE_GROUP:
	case QD_EXCHANGE_GROUPS:
	case QD_EXCHANGE_GROUPS_ONE:
	case QD_EXCHANGE_ARRIVALS:
	case QD_EXCHANGE_GROUPS_MOVE:
	case QD_EXCHANGE_GROUPS_RESET:
	case QD_EXCHANGE_GROUPS_FAIL:
	case QD_EXCHANGE_GROUPS_OUTPUT:
	case QD_EXCHANGE_CHANGE:
	case QD_EXCHANGE_FORCE:
	case QD_EXCHANGE_READY:
	case QD_EXCHANGE_METRICS:
		return ask(h, x);
	case QD_EXCHANGE_EVENTS:
		return begin_stream(h, x);
	case QD_EXCHANGE_ERRAND:
		return command(h, x, url);
	case QD_EXCHANGE_NONE:
		return qd_exchange_refuse(
			x, MHD_HTTP_NOT_FOUND, "not-found",
			"expected /v1/status, /v1/why, /v1/events, /v1/log, /v1/config, "
			"/v1/config/history, /v1/group, /v1/groups, /v1/history, /v1/handover, "
			"/v1/quorum/force, /health, /ready/GROUP or /metrics");
	case QD_EXCHANGE_COUNT:
		break;
	}
	QD_UNREACHABLE("kind of exchange");
}

/* microhttpd calls this with the headers, with each piece of the body, at its end, and after every resume. */
/* NOLINTNEXTLINE(readability-function-size): microhttpd says which parameters */
static enum MHD_Result on_request(void *context, struct MHD_Connection *connection, const char *url,
				  const char *method, const char *version, const char *upload,
				  size_t *upload_len, void **place)
{
	struct qd_http *h = context;
	struct qd_exchange *x = *place;
	(void)version;
	if (x == NULL) {
		x = qd_exchange_new(connection, url, method);
		if (x == NULL)
			return MHD_NO;
		x->takes_text = x->kind == QD_EXCHANGE_CHANGE && !is_tcp(h);
		if (h->console != NULL)
			qd_console_narrow(h->console, x, url, method);
		x->next = h->first;
		h->first = x;
		*place = x;
		return MHD_YES;
	}
	if (h->whom == QD_HTTP_FOR_NETWORK && !qd_exchange_is_probe(x->kind) && *upload_len == 0)
		return qd_exchange_refuse(x, MHD_HTTP_NOT_FOUND, "not-found",
					  "expected /ready/GROUP or /metrics");
	if (*upload_len > 0) {
		qd_exchange_upload(x, upload, *upload_len);
		*upload_len = 0;
		return MHD_YES;
	}
	if (x->done || (h->console != NULL && !qd_console_admit(h->console, x, url, method)))
		return qd_exchange_respond(x);
	if (x->expects != NULL)
		return qd_exchange_refuse(x, MHD_HTTP_METHOD_NOT_ALLOWED, "method",
					  strcmp(x->expects, "POST") == 0 ? "expected POST" : "expected GET");
	if (x->upload_over)
		return qd_exchange_refuse(x, MHD_HTTP_CONTENT_TOO_LARGE, "too-large",
					  "expected a body of 512 bytes, or a configuration of 1 MiB");
	return begin(h, x, url);
}

static void on_completed(void *context, struct MHD_Connection *connection, void **place,
			 enum MHD_RequestTerminationCode why)
{
	struct qd_http *h = context;
	struct qd_exchange *x = *place;
	(void)connection;
	(void)why;
	if (x == NULL)
		return;
	struct qd_exchange **at = &h->first;
	while (*at != x)
		at = &(*at)->next;
	*at = x->next;
	qd_exchange_free(x);
	*place = NULL;
}

static void leave_crowd(struct qd_http *h, uint32_t i)
{
	memmove(&h->crowd[i], &h->crowd[i + 1], (--h->crowd_count - i) * sizeof(h->crowd[0]));
}

/* Who holds connections open, and says nothing or little, keeps no load balancer out. */
static void on_connection(void *context, struct MHD_Connection *connection, void **place,
			  enum MHD_ConnectionNotificationCode what)
{
	struct qd_http *h = context;
	const union MHD_ConnectionInfo *info =
		MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
	(void)place;
	if (!is_tcp(h) || info == NULL)
		return;
	for (uint32_t i = h->crowd_count; i > 0; i--)
		if (h->crowd[i - 1] == info->connect_fd)
			leave_crowd(h, i - 1);
	if (what != MHD_CONNECTION_NOTIFY_STARTED)
		return;
	if (h->crowd_count == h->crowd_max) {
		(void)shutdown(h->crowd[0], SHUT_RDWR); /* microhttpd sees the end, and closes it */
		leave_crowd(h, 0);
	}
	h->crowd[h->crowd_count++] = info->connect_fd;
}

/* A NUL would end the text, and what stands before it would be taken for the whole. With its escapes it names nothing. */
static size_t unescape(void *context, struct MHD_Connection *connection, char *text)
{
	(void)context;
	(void)connection;
	return strstr(text, "%00") != NULL ? strlen(text) : MHD_http_unescape(text);
}

/* As many of PORT_CROWD as this process may have descriptors for. */
static uint32_t port_crowd(void)
{
	const rlim_t wanted = PORT_CROWD + OTHER_FILES_MAX;
	struct rlimit files;
	if (getrlimit(RLIMIT_NOFILE, &files) != 0)
		return CONSOLE_CROWD;
	if (files.rlim_cur >= wanted)
		return PORT_CROWD;
	files.rlim_cur = files.rlim_max < wanted ? files.rlim_max : wanted;
	if (files.rlim_cur < CONSOLE_CROWD + OTHER_FILES_MAX || setrlimit(RLIMIT_NOFILE, &files) != 0)
		return CONSOLE_CROWD;
	return (uint32_t)(files.rlim_cur - OTHER_FILES_MAX);
}

static int open_mhd(struct qd_http *h)
{
	const bool is_port = h->whom == QD_HTTP_FOR_NETWORK;
	h->crowd_max = is_port ? port_crowd() : CONSOLE_CROWD;
	const unsigned int half = h->crowd_max / 2; /* one address never pushes all others out */
	const unsigned int of_one = !is_port		     ? CONSOLE_OF_ONE_MAX
				    : half < PORT_OF_ONE_MAX ? half
							     : PORT_OF_ONE_MAX;
	struct MHD_OptionItem tls[4] = {{MHD_OPTION_END, 0, NULL}}; /* the last one stays the end */
	if (h->console != NULL) {
		static char versions[] = "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2";
		tls[0] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_MEM_CERT, 0, h->console->files.certificate};
		tls[1] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_MEM_KEY, 0, h->console->files.key};
		tls[2] = (struct MHD_OptionItem){MHD_OPTION_HTTPS_PRIORITIES, 0, versions};
	}
	/* Without MHD_USE_ERROR_LOG: of a unix socket that it has not accepted itself it says with every answer that it is no
	 * TCP. */
	h->mhd = MHD_start_daemon(MHD_USE_EPOLL | MHD_USE_NO_LISTEN_SOCKET | MHD_ALLOW_SUSPEND_RESUME |
					  (h->console != NULL ? MHD_USE_TLS : 0),
				  0, NULL, NULL, on_request, h, MHD_OPTION_NOTIFY_COMPLETED, on_completed, h,
				  MHD_OPTION_NOTIFY_CONNECTION, on_connection, h, MHD_OPTION_CONNECTION_LIMIT,
				  h->crowd_max + CLOSING_MAX, MHD_OPTION_CONNECTION_TIMEOUT,
				  (unsigned int)IDLE_S, MHD_OPTION_PER_IP_CONNECTION_LIMIT,
				  is_tcp(h) ? of_one : 0u, MHD_OPTION_ARRAY, tls,
				  MHD_OPTION_UNESCAPE_CALLBACK, unescape, NULL, MHD_OPTION_END);
	const union MHD_DaemonInfo *info =
		h->mhd != NULL ? MHD_get_daemon_info(h->mhd, MHD_DAEMON_INFO_EPOLL_FD) : NULL;
	if (info == NULL || sd_event_add_io(h->event, &h->io, info->epoll_fd, EPOLLIN, on_io, h) < 0)
		return -QD_ERR_IO;
	return 0;
}

void qd_http_take_from(struct qd_http *h, int fd, const struct sockaddr *from, socklen_t len)
{
	/* It is closed where it cannot be served: who asked sees that, and asks again. */
	(void)MHD_add_connection(h->mhd, fd, from, len);
	pump(h);
}

void qd_http_take(struct qd_http *h, int fd)
{
	static const struct sockaddr_un nobody = {.sun_family = AF_UNIX};
	qd_http_take_from(h, fd, (const struct sockaddr *)&nobody, sizeof(nobody));
}

static int open_for(sd_event *event, const char *control, enum qd_http_for whom, struct qd_console *console,
		    struct qd_http **out)
{
	qd_assert((whom == QD_HTTP_FOR_BROWSERS) == (console != NULL));
	*out = NULL;
	struct qd_http *h = calloc(1, sizeof(*h));
	if (h == NULL)
		return -QD_ERR_NOMEM;
	const struct qd_daemon_events events = {
		.answered = on_answered, .changed = on_changed, .lost = on_lost, .context = h};
	h->event = event;
	h->whom = whom;
	h->console = console;
	int status = open_mhd(h);
	if (status == 0 && (sd_event_add_time(event, &h->timer, CLOCK_MONOTONIC, 0, 1000, on_timer, h) < 0 ||
			    sd_event_add_time(event, &h->tick, CLOCK_MONOTONIC, 0, 1000, on_tick, h) < 0))
		status = -QD_ERR_IO;
	if (status == 0 && console != NULL && console->errands_fd >= 0 &&
	    sd_event_add_io(event, &h->results, console->errands_fd, EPOLLIN, on_result, h) < 0)
		status = -QD_ERR_IO;
	if (status == 0)
		status = qd_daemon_open(event, control, &events, &h->daemon);
	if (status != 0) {
		qd_http_close(h);
		return status;
	}
	*out = h;
	return 0;
}

int qd_http_open(sd_event *event, const char *control, enum qd_http_for whom, struct qd_http **out)
{
	return open_for(event, control, whom, NULL, out);
}

int qd_http_open_console(sd_event *event, const char *control, struct qd_console *console,
			 struct qd_http **out)
{
	return open_for(event, control, QD_HTTP_FOR_BROWSERS, console, out);
}

void qd_http_close(struct qd_http *h)
{
	if (h == NULL)
		return;
	qd_daemon_close(h->daemon);
	for (struct qd_exchange *x = h->first; x != NULL; x = x->next)
		qd_exchange_abandon(x); /* microhttpd must not be stopped with suspended connections */
	h->io = sd_event_source_disable_unref(h->io);
	if (h->mhd != NULL)
		MHD_stop_daemon(h->mhd);
	(void)sd_event_source_disable_unref(h->timer);	 /* returns NULL */
	(void)sd_event_source_disable_unref(h->tick);	 /* returns NULL */
	(void)sd_event_source_disable_unref(h->results); /* returns NULL */
	free(h->stream.line);
	free(h->seen.groups);
	free(h);
}
