/* SPDX-License-Identifier: Apache-2.0 */
/* One HTTP request and its response. It may be suspended while it waits for quorumd, or continue indefinitely as a
 * stream of lines. It sends no request to quorumd itself. */
#ifndef QD_API_HTTP_EXCHANGE_H
#define QD_API_HTTP_EXCHANGE_H

#include "control/control.h"
#include "control/text.h"
#include "order/verbs.h"

#include <microhttpd.h>

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	QD_EXCHANGE_UPLOAD_MAX = 512,
	QD_EXCHANGE_TEXT_MAX = 8 << 20, /* of a configuration: QD_CLUSTER_CONF_BYTES_MAX, as JSON writes it */
	QD_EXCHANGE_ASK_US = 2000000,	/* quorumd answers within a turn of its loop, or it hangs */
	QD_EXCHANGE_CHANGE_US = 120000000,    /* a member that does not take it leaves the view first */
	QD_EXCHANGE_HANDOVER_US = 1800000000, /* the stop of a group may take as long as its limits allow */
};

enum qd_exchange_kind {
	QD_EXCHANGE_NONE = 0, /* no such path */
	QD_EXCHANGE_STATUS,
	QD_EXCHANGE_EVENTS,
	QD_EXCHANGE_LOG,
	QD_EXCHANGE_HANDOVER,
	QD_EXCHANGE_HEALTH,
	QD_EXCHANGE_WHY,
	QD_EXCHANGE_CONFIG,
	QD_EXCHANGE_HISTORY,
	QD_EXCHANGE_CHANGE,
	QD_EXCHANGE_FORCE,
	QD_EXCHANGE_GROUP,
	QD_EXCHANGE_GROUPS,
	QD_EXCHANGE_GROUPS_ONE,
	QD_EXCHANGE_GROUPS_MOVE,
	QD_EXCHANGE_GROUPS_RESET,
	QD_EXCHANGE_GROUPS_FAIL,
	QD_EXCHANGE_GROUPS_RESTART,
	QD_EXCHANGE_GROUPS_OUTPUT,
	QD_EXCHANGE_NODE_RESTART,
	QD_EXCHANGE_NODE_STOP,
	QD_EXCHANGE_DISKS,
	QD_EXCHANGE_START_RECORDS,
	QD_EXCHANGE_READY,
	QD_EXCHANGE_METRICS,
	QD_EXCHANGE_ORDER,   /* one of order/verbs.h */
	QD_EXCHANGE_PRIVCMD, /* only the console makes one */
	QD_EXCHANGE_COUNT,
};

/* What quorumd said last. */
struct qd_seen {
	bool any; /* it is there, and has said something */
	struct qd_control_snapshot snapshot;
	struct qd_control_groups *groups; /* owned; NULL: there are none */
};

struct qd_exchange;

/* Of a request that a job makes. All is borrowed. */
struct qd_exchange_inner {
	void (*ended)(const struct qd_exchange *x);
	void *context;
	const struct qd_author *author;
	const char *words; /* of the order, for the audit log; "": those of the request */
};

struct qd_exchange {
	struct MHD_Connection *connection; /* borrowed; NULL: a job asks */
	struct qd_exchange_inner inner;
	enum qd_verb verb; /* ORDER */
	enum qd_exchange_kind kind;
	char group[QD_CONF_NAME_MAX]; /* or node, or network, that the path names */
	const char *
		expects; /* static: the method that it should have been, where there is the path; NULL: it is right */
	bool suspended;
	bool waits; /* for the answer with `id` */
	bool done;  /* status and body are there */
	uint64_t id;
	uint64_t ticks_left; /* until it times out; a stall of this process or machine costs only one */
	uint64_t wait_us;    /* until then the answer may be postponed; a log goes on from `again` */
	bool asks_again;
	struct qd_control_request again;
	unsigned int status;
	char *body;		    /* owned */
	const char *type;	    /* static: of the body; NULL: JSON */
	const char *const *headers; /* static: names and values by turns, then NULL; NULL: none */
	bool answers_json;	    /* PRIVCMD: what it prints is a document */
	bool takes_text;	    /* the body may be as long as a configuration */
	bool upload_over;
	size_t upload_len;
	size_t upload_cap;
	char *upload;		  /* owned */
	struct qd_stream *stream; /* borrowed; EVENTS only */
	uint64_t stream_sent;	  /* version of the line that was sent last */
	bool stream_ping;	  /* an empty line is due */
	char *line;		  /* owned: being sent */
	size_t line_at;
	struct qd_exchange *next;
};

/* The line that streams show: the newest only. A reader that is slow misses what was in between, never the last. */
struct qd_stream {
	char *line; /* owned */
	uint64_t version;
};

/* What load balancers and Prometheus ask: all that the TCP port has. */
static inline bool qd_exchange_is_probe(enum qd_exchange_kind kind)
{
	return kind == QD_EXCHANGE_READY || kind == QD_EXCHANGE_METRICS;
}

/* Only root may ask for it. */
bool qd_exchange_is_roots(enum qd_exchange_kind kind);

/* How long its answer is waited for, and the answer when that is over. */
uint64_t qd_exchange_limit_us(enum qd_exchange_kind kind);
void qd_exchange_give_up(struct qd_exchange *x, bool was_asked);

/* The arguments of an order: a new reference; NULL: it is no JSON. */
json_t *qd_exchange_arguments(const struct qd_exchange *x);

/* NULL: out of memory. */
struct qd_exchange *qd_exchange_new(struct MHD_Connection *connection, const char *url, const char *method);
void qd_exchange_free(struct qd_exchange *x);

/* At most QD_EXCHANGE_UPLOAD_MAX bytes, with `takes_text` QD_EXCHANGE_TEXT_MAX. */
void qd_exchange_upload(struct qd_exchange *x, const char *data, size_t len);

/* Suspend until one of _answer, _fail. */
void qd_exchange_wait(struct qd_exchange *x);
void qd_exchange_answer(struct qd_exchange *x, const struct qd_control_answer *answer,
			const struct qd_control_text *text, const struct qd_seen *seen);
void qd_exchange_fail(struct qd_exchange *x, unsigned int status, const char *code, const char *text);

/* The answer is `body`, which is taken over; NULL: there was no memory for it. */
void qd_exchange_finish(struct qd_exchange *x, unsigned int status, char *body);

/* Answer now, from within microhttpd's call. */
enum MHD_Result qd_exchange_respond(struct qd_exchange *x);
enum MHD_Result qd_exchange_refuse(struct qd_exchange *x, unsigned int status, const char *code,
				   const char *text);
enum MHD_Result qd_exchange_stream(struct qd_exchange *x, struct qd_stream *stream);

/* Give all streams in the list a new line (taken over), or an empty one (NULL). */
void qd_stream_publish(struct qd_stream *s, struct qd_exchange *first, char *line);

/* The service ends: nothing more is sent. */
void qd_exchange_abandon(struct qd_exchange *x);

#endif
