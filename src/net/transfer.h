/* SPDX-License-Identifier: Apache-2.0 */
/* Transfers data that is larger than a packet between nodes, over TCP. A node serves payloads, named by their digest,
 * and fetches others from a given peer. Both ends prove that they have the cluster key, and received data is verified
 * against its digest before it is passed on. The same protocol carries requests that a node must act on before it
 * answers; the caller defines the contents of request and answer. Never blocks, does not log, and does not allocate
 * after it is opened.
 *
 *   client                                      server
 *   hello: from, to, key's number, random  ->
 *                                          <-  welcome: random, stream header, sealed proof
 *   stream header, sealed question         ->
 *                                          <-  sealed status and length; for a request, once it is answered
 *                                          <-  sealed chunks of QD_TRANSFER_CHUNK bytes, the last one shorter
 *
 * The two stream keys (crypto_secretstream_xchacha20poly1305) are a keyed BLAKE2b of the hello and the server's random
 * value. That value is fresh, so replaying a recorded client gains nothing. Every length is known before the first of
 * its bytes is read, and one that is too large ends the connection. Another exchange may follow on it, from the
 * hello on and with new keys. An attacker without the key can only hold a connection until its phase times out; when
 * all connections are in use, an idle one is dropped, or else the oldest unauthenticated one. */
#ifndef QD_NET_TRANSFER_H
#define QD_NET_TRANSFER_H

#include "base/nodeset.h"
#include "codec/msg.h"
#include "net/address.h"
#include "os/loop.h"

enum {
	QD_TRANSFER_PORT = 3343,
	QD_TRANSFER_BODY_MAX = 1 << 20,
	QD_TRANSFER_BODIES = 7, /* served at the same time: four configurations, and the three below */
	QD_TRANSFER_REPORT = 4, /* the slot of this node's report on its groups */
	QD_TRANSFER_OUTPUT = 5, /* of its resources' output, or its list of disks */
	QD_TRANSFER_AUDIT = 6,	/* of its audit log */
	/* connections of askers at the same time: the largest cluster of the reference */
	QD_TRANSFER_SERVES = 16,
	QD_TRANSFER_FETCHES = 4, /* at the same time: a text, an order, a report, the audit log */
	QD_TRANSFER_KEYS = 2,	 /* valid at the same time: while the cluster's key is being changed */
	QD_TRANSFER_KEY_BYTES = 32,
	QD_TRANSFER_PHASE_MS = 2000,	 /* for each step up to the reply */
	QD_TRANSFER_BODY_MS = 10000,	 /* for all chunks together: 1 MiB at 1 Mbit/s */
	QD_TRANSFER_ANSWER_MS = 1800000, /* to a request: the longest that an order waits */
	QD_TRANSFER_WORDS = 32,		 /* of a request, beside its digest */
	QD_TRANSFER_ANSWER_MAX = 1024,
};

struct qd_transfer_key {
	uint32_t number;		    /* by which both ends mean the same one */
	uint8_t key[QD_TRANSFER_KEY_BYTES]; /* of the cluster, or of anything that only the two ends have */
};

struct qd_transfer_config {
	uint32_t node_id;
	uint16_t port;	       /* 0: QD_TRANSFER_PORT */
	struct qd_span phase;  /* 0: QD_TRANSFER_PHASE_MS */
	struct qd_span body;   /* 0: QD_TRANSFER_BODY_MS */
	struct qd_span answer; /* 0: QD_TRANSFER_ANSWER_MS */
	/* 1..QD_TRANSFER_BODY_MAX; 0: that. QD_TRANSFER_BODIES + QD_TRANSFER_FETCHES of it are kept */
	uint32_t body_max_bytes;
	struct qd_address local[QD_LINKS_MAX]; /* to listen at; AF_UNSPEC: not on that link */
};

enum qd_transfer_result {
	QD_TRANSFER_OK = 0,
	QD_TRANSFER_ABSENT,	 /* the peer does not have it */
	QD_TRANSFER_UNREACHABLE, /* no connection */
	QD_TRANSFER_TIMEOUT,	 /* a phase took too long */
	QD_TRANSFER_CLOSED, /* the peer ended the connection before everything was there; also when it does not know
				  * this node, or the number of the key */
	QD_TRANSFER_FORGED,    /* not sealed with the key, or changed on the way */
	QD_TRANSFER_PROTOCOL,  /* something else listens there, or a program of another version */
	QD_TRANSFER_TOO_LARGE, /* longer than this node takes */
	QD_TRANSFER_DIGEST,    /* authentic, whole and not what was asked for */
	QD_TRANSFER_RESULT_COUNT,
};

struct qd_transfer_done;
/* Called from the loop or from qd_transfer_tick(). May fetch, cancel and put, but not close. */
typedef void qd_transfer_done_fn(void *context, const struct qd_transfer_done *done);

/* What is asked for: a body, or something to be done. */
struct qd_transfer_question {
	uint8_t digest[QD_DIGEST_BYTES]; /* of the body; of a request: whatever it means there */
	bool request;
	uint8_t words[QD_TRANSFER_WORDS]; /* of a request */
};

struct qd_transfer_want {
	uint32_t peer;
	struct qd_address from; /* AF_UNSPEC: the kernel chooses */
	struct qd_address to;
	struct qd_transfer_question question;
};

/* How a fetch ended. Everything is borrowed until return. */
struct qd_transfer_done {
	uint64_t id;
	uint32_t peer;
	enum qd_transfer_result result;
	bool asked;	     /* the question was sent: the peer may have received it */
	const uint8_t *body; /* with QD_TRANSFER_OK; of a request: the answer */
	size_t len_bytes;
};

/* A peer's request, of a connection that waits for its answer. Borrowed until return. */
struct qd_transfer_asked {
	uint64_t number; /* for qd_transfer_answer() */
	uint32_t from;
	const struct qd_transfer_question *question;
};
typedef void qd_transfer_asked_fn(void *context, const struct qd_transfer_asked *asked);

struct qd_transfer_counters {
	uint64_t accepted;
	uint64_t evicted;	/* dropped for a newer connection before it was authenticated */
	uint64_t refused;	/* all connections were of proven peers */
	uint64_t no_descriptor; /* could not be accepted for want of descriptors or memory */
	uint64_t malformed;	/* no hello, of an unknown node, to another node, with an unknown key */
	uint64_t forged;	/* asked without having the key */
	uint64_t too_slow;	/* a phase took too long */
	uint64_t cut;		/* the asker went, or the body was replaced, before everything was sent */
	uint64_t absent;	/* asked for what is not here */
	uint64_t asked;		/* requests */
	uint64_t served;	/* whole bodies, and answers */
	uint64_t served_bytes;
	uint64_t fetched[QD_TRANSFER_RESULT_COUNT]; /* ended fetches by result */
	uint64_t fetched_bytes;
};

struct qd_transfer;

/* A missing address, a port in use, and an fe80:: address whose interface was replaced are tried again each second.
 * NULL: no memory, or libsodium does not start. qd_transfer_close() takes NULL, wipes all keys, and ends fetches
 * without calling done(). */
struct qd_transfer *qd_transfer_open(struct qd_loop *loop, const struct qd_transfer_config *config,
				     qd_transfer_done_fn *done, void *context);
void qd_transfer_close(struct qd_transfer *t);

/* Keys that are taken, and to whom this node listens (mask; itself never). Fetches ask with keys[0]. Copied. Connections
 * under way go on. Without a key everything is refused. */
void qd_transfer_set_keys(struct qd_transfer *t, const struct qd_transfer_key *keys, uint32_t count);
void qd_transfer_set_peers(struct qd_transfer *t, uint64_t peers);

/* Local addresses changed (reload). What stays stays open. */
void qd_transfer_configure(struct qd_transfer *t, const struct qd_address local[QD_LINKS_MAX],
			   struct qd_mono now);

/* The metric of a link, 0 until it is told; and which of the first `count` links is tried as the `nth` (from 0). */
void qd_transfer_set_metric(struct qd_transfer *t, uint32_t link, uint32_t metric);
uint32_t qd_transfer_link(const struct qd_transfer *t, uint32_t count, uint32_t nth);

/* 0, or why that link is not listened at: a negative errno. Unused links: 0. */
int qd_transfer_listen_error(const struct qd_transfer *t, uint32_t link);

/* Serve these bytes (copied, at most body_max_bytes) in place of what was in `slot` (0..QD_TRANSFER_BODIES-1); whoever is
 * being served that has to ask again. The digest goes to *digest. NULL bytes: nothing is in that slot any more, and *digest
 * is not touched. */
void qd_transfer_put(struct qd_transfer *t, uint32_t slot, const void *bytes, size_t len_bytes,
		     uint8_t digest[QD_DIGEST_BYTES]);

/* Nodes that have asked for this body here since it was put, and showed the key. */
uint64_t qd_transfer_asked(const struct qd_transfer *t, const uint8_t digest[QD_DIGEST_BYTES]);

/* Accepts requests; otherwise they are answered like missing payloads. asked() is called once for each. The answer,
 * 1 to QD_TRANSFER_ANSWER_MAX bytes that are copied, may come at any time, also from within that call. It is dropped
 * if the client has gone. */
void qd_transfer_take_requests(struct qd_transfer *t, qd_transfer_asked_fn *asked, void *context);
void qd_transfer_answer(struct qd_transfer *t, uint64_t number, const void *bytes, size_t len_bytes);

/* Begin. The id that done() will name; 0: QD_TRANSFER_FETCHES are under way, or there is no key. */
uint64_t qd_transfer_fetch(struct qd_transfer *t, const struct qd_transfer_want *want, struct qd_mono now);
void qd_transfer_cancel(struct qd_transfer *t,
			uint64_t id); /* done() is not called; unknown ids are harmless */

struct qd_mono qd_transfer_deadline(const struct qd_transfer *t);
void qd_transfer_tick(struct qd_transfer *t, struct qd_mono now);

const struct qd_transfer_counters *qd_transfer_count(const struct qd_transfer *t);
const char *qd_transfer_result_text(enum qd_transfer_result result); /* a sentence's part, for messages */

#endif
