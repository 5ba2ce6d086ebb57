/* SPDX-License-Identifier: Apache-2.0 */
#include "api/server.h"

#include "api/console/privcmd_ask.h"
#include "api/console/console.h"
#include "api/http/connection.h"
#include "api/http/daemon.h"
#include "api/http/exchange.h"
#include "api/jobs.h"
#include "api/render/json.h"
#include "api/render/json_parts.h"
#include "api/http/reads.h"
#include "api/http/request.h"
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
	TICK_US = 250000, /* deadlines of requests are checked this often, while there are any */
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
	struct qd_jobs jobs;
	uint64_t order_count;
	uint32_t crowd_max;
	uint32_t crowd_count;
	int crowd[PORT_CROWD]; /* microhttpd's descriptors, the oldest first */
};

/* The id of an exchange that has come before quorumd's first snapshot, and waits for it. */
static const uint64_t UNASKED = UINT64_MAX;

static void ask(struct qd_http *h, struct qd_exchange *x);

/* Its connections are strangers', and it has no streams. */
static bool is_tcp(const struct qd_http *h)
{
	return h->whom == QD_HTTP_FOR_NETWORK || h->whom == QD_HTTP_FOR_BROWSERS;
}

/* Of the requests of jobs those that have their answer; or all, without a word. */
static void reap(struct qd_http *h, bool all)
{
	for (struct qd_exchange **at = &h->first; *at != NULL;) {
		struct qd_exchange *x = *at;
		if (x->connection != NULL || !(x->done || all)) {
			at = &x->next;
			continue;
		}
		*at = x->next;
		if (!all)
			x->inner.ended(x);
		qd_exchange_free(x);
	}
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
	reap(h, false);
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

static void ask_again(struct qd_exchange *x, uint64_t usec)
{
	x->asks_again = false;
	if (usec >= x->wait_us)
		x->wait_us = 0; /* the last time */
	x->id = 0;
	x->ticks_left = QD_EXCHANGE_ASK_US / TICK_US;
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
		if (x->waits && x->ticks_left-- == 0)
			qd_exchange_give_up(x, x->id != UNASKED);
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
	if (answer->kind == QD_ANSWER_GROUPS && !take_groups(h, answer->u.groups_bytes, text))
		qd_reads_miss_groups(h->first);
	qd_reads_answer(&h->reads, h->first, answer, text, &h->seen);
	pump(h);
}

static void on_changed(void *context, const struct qd_control_snapshot *snapshot)
{
	struct qd_http *h = context;
	h->seen.snapshot = *snapshot;
	h->seen.any = true;
	for (struct qd_exchange *x = h->first; x != NULL; x = x->next) {
		if (x->waits && x->id == UNASKED) {
			x->id = 0;
			ask(h, x);
		}
	}
	h->unpublished = !is_tcp(h);
	if (h->unpublished && snapshot->has_cluster)
		h->reads.groups_wanted = true; /* one request at a time, however fast changes come */
	else if (h->unpublished)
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

void qd_http_record(struct qd_http *h, const struct qd_author *author, const char *words, const char *refusal)
{
	struct qd_control_request r = {.ask = QD_ASK_RECORD,
				       .author = *author,
				       .outcome.reply = refusal != NULL ? QD_REPLY_FAILED : QD_REPLY_DONE};
	(void)snprintf(r.order, sizeof(r.order), "%s", words);
	(void)snprintf(r.outcome.why, sizeof(r.outcome.why), "%s", refusal != NULL ? refusal : "");
	(void)qd_daemon_ask(h->daemon, &r, -1); /* it has no answer */
}

/* An order that is refused here goes into the audit log, too. */
static void refuse(struct qd_http *h, struct qd_exchange *x, unsigned int status, const char *code,
		   const char *text)
{
	char words[QD_AUDIT_ORDER_MAX];
	struct qd_author author;
	if (x->connection != NULL && qd_request_describe(x, h->seen.any ? &h->seen.snapshot : NULL, words)) {
		qd_request_author(x, &author);
		qd_http_record(h, &author, words, text);
	}
	qd_exchange_fail(x, status, code, text);
}

/* Until it has its answer, or its time is over. */
static void await(const struct qd_http *h, struct qd_exchange *x, uint64_t wait_us)
{
	uint64_t now = 0;
	(void)sd_event_now(h->event, CLOCK_MONOTONIC, &now); /* fails only without a clock */
	x->ticks_left = qd_exchange_limit_us(x->kind) / TICK_US;
	x->wait_us = wait_us > 0 ? now + wait_us : 0;
	qd_exchange_wait(x);
}

/* A question to quorumd, now or when it is its turn; the answer ends the exchange. */
static void ask(struct qd_http *h, struct qd_exchange *x)
{
	struct qd_request request;
	struct qd_request_problem problem;
	if (!h->seen.any && qd_daemon_is_connected(h->daemon)) {
		x->id = UNASKED;
		x->ticks_left = QD_EXCHANGE_ASK_US / TICK_US;
		qd_exchange_wait(x);
		return;
	}
	if (!qd_request_read(x, h->seen.any ? &h->seen.snapshot : NULL, &request, &problem)) {
		refuse(h, x, problem.status, problem.code, problem.text);
		return;
	}
	if (!qd_reads_has(x->kind))
		x->id = qd_daemon_ask(h->daemon, &request.control, request.fd);
	if (request.fd >= 0)
		(void)close(request.fd); /* quorumd has its own */
	x->again = request.control;
	if (x->id == 0 && !qd_reads_has(x->kind))
		qd_exchange_fail(x, MHD_HTTP_SERVICE_UNAVAILABLE, "unreachable",
				 "quorumd cannot be reached: is it running?");
	else
		await(h, x, request.wait_us);
}

void qd_http_ask(struct qd_http *h, struct qd_exchange *x)
{
	x->next = h->first;
	h->first = x;
	ask(h, x);
	pump(h);
}

struct qd_jobs *qd_http_jobs(struct qd_http *h)
{
	qd_assert(h->whom == QD_HTTP_FOR_ROOT);
	return &h->jobs;
}

static void on_order_ended(void *context, uint64_t id, const struct qd_job *job)
{
	struct qd_http *h = context;
	for (struct qd_exchange *x = h->first; x != NULL; x = x->next)
		if (x->kind == QD_EXCHANGE_ORDER && x->waits && x->id == id)
			qd_exchange_finish(x, qd_result_codes(job->result)->http,
					   qd_json_dump(json_incref(job->answer)));
	pump(h);
}

static void order(struct qd_http *h, struct qd_exchange *x)
{
	x->id = UINT64_C(1) << 63 | ++h->order_count; /* no answer of quorumd is taken for its own */
	struct qd_jobs_order o = {.verb = x->verb,
				  .name = x->group,
				  .body = qd_exchange_arguments(x),
				  .ended = on_order_ended,
				  .context = h,
				  .id = x->id};
	qd_request_author(x, &o.author);
	if (qd_jobs_start(qd_http_jobs(h), &o))
		await(h, x, 0);
	else
		qd_exchange_fail(x, MHD_HTTP_INTERNAL_SERVER_ERROR, "memory", "no memory for the order");
}

static int on_result(sd_event_source *source, int fd, uint32_t events, void *context)
{
	struct qd_http *h = context;
	(void)events;
	if (!qd_privcmd_receive(fd, h->first))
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

static enum MHD_Result begin(struct qd_http *h, struct qd_exchange *x, const char *url, bool changes)
{
	if (qd_exchange_is_roots(x->kind) && h->whom != QD_HTTP_FOR_ROOT)
		refuse(h, x, MHD_HTTP_FORBIDDEN, "forbidden",
		       "only root may change the configuration, control groups or force the quorum: ask as "
		       "root (sudo); quorumctl(8) says who may do what");
	else if (x->kind == QD_EXCHANGE_NONE)
		qd_exchange_fail(
			x, MHD_HTTP_NOT_FOUND, "not-found",
			"expected /v1/status, /v1/why, /v1/events, /v1/log, /v1/config, "
			"/v1/config/history, /v1/group, /v1/groups, /v1/history, /v1/handover, "
			"/v1/quorum/force, /health, /ready/GROUP, /metrics, or an order of http-api.md");
	else if (changes && qd_request_has_query(x))
		refuse(h, x, MHD_HTTP_BAD_REQUEST, "invalid",
		       "expected the arguments in the body, found one in the URL");
	else if (x->kind == QD_EXCHANGE_EVENTS)
		return begin_stream(h, x);
	else if (x->kind == QD_EXCHANGE_ORDER)
		order(h, x);
	else if (x->kind != QD_EXCHANGE_PRIVCMD)
		ask(h, x);
	else if (qd_console_privcmd(h->console, x, url))
		await(h, x, 0);
	return x->done ? qd_exchange_respond(x) : MHD_YES;
}

_Static_assert(QD_EXCHANGE_UPLOAD_MAX == 512 && QD_EXCHANGE_TEXT_MAX == 8 << 20, "the text of status 413");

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
		x->takes_text = (x->kind == QD_EXCHANGE_CHANGE || x->kind == QD_EXCHANGE_ORDER) && !is_tcp(h);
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
		return qd_exchange_refuse(
			x, MHD_HTTP_CONTENT_TOO_LARGE, "too-large",
			x->takes_text
				? "expected a body of at most 8 MiB, with a configuration of less than 1 MiB"
				: "expected a body of at most 512 bytes");
	return begin(h, x, url, strcmp(method, "POST") == 0);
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
	const int fd = qd_connection_fd(connection);
	(void)place;
	if (!is_tcp(h))
		return;
	for (uint32_t i = h->crowd_count; i > 0; i--)
		if (h->crowd[i - 1] == fd)
			leave_crowd(h, i - 1);
	if (what != MHD_CONNECTION_NOTIFY_STARTED)
		return;
	if (h->crowd_count == h->crowd_max) {
		(void)shutdown(h->crowd[0], SHUT_RDWR); /* microhttpd sees the end, and closes it */
		leave_crowd(h, 0);
	}
	h->crowd[h->crowd_count++] = fd;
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
	h->jobs = (struct qd_jobs){.event = event, .http = h, .ask = qd_http_ask, .record = qd_http_record};
	int status = open_mhd(h);
	if (status == 0 && (sd_event_add_time(event, &h->timer, CLOCK_MONOTONIC, 0, 1000, on_timer, h) < 0 ||
			    sd_event_add_time(event, &h->tick, CLOCK_MONOTONIC, 0, 1000, on_tick, h) < 0))
		status = -QD_ERR_IO;
	if (status == 0 && console != NULL && console->privcmds_fd >= 0 &&
	    sd_event_add_io(event, &h->results, console->privcmds_fd, EPOLLIN, on_result, h) < 0)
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
	reap(h, true);
	qd_daemon_close(h->daemon);
	qd_jobs_abandon(&h->jobs);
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
