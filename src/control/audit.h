/* SPDX-License-Identifier: Apache-2.0 */
/* The audit log: who gave which order, where and when, and with what result. Each node holds the newest orders of all
 * nodes; two logs are equal after each has merged the other. Informational: no decision reads it.
 * docs/internals/formats/state-store.md gives the format. Pure. */
#ifndef QD_CONTROL_AUDIT_H
#define QD_CONTROL_AUDIT_H

#include "conf/conf.h"
#include "base/fields.h"
#include "codec/conf_header.h"
#include "store/configs.h"

enum {
	QD_AUTHOR_NAME_MAX = 33,    /* as utmp has it, and a NUL */
	QD_AUTHOR_ADDRESS_MAX = 46, /* INET6_ADDRSTRLEN */
	QD_AUTHOR_TEXT_MAX = 2 * QD_AUTHOR_NAME_MAX + 48,
	QD_AUDIT_ORDER_MAX = 2 * QD_CONF_NAME_MAX + 32, /* a verb and two names */
	QD_AUDIT_WHY_MAX = 256,
	/* So many are kept of each class, so that a flood of one pushes nothing of another out. */
	QD_AUDIT_CHANGES_MAX = QD_CONFIGS_HISTORY, /* changes of the configuration that were done */
	QD_AUDIT_ORDERS_MAX = 128,		   /* other orders of root, and other orders that were done */
	QD_AUDIT_OTHERS_MAX = 64,
	QD_AUDIT_MAX = QD_AUDIT_CHANGES_MAX + QD_AUDIT_ORDERS_MAX + QD_AUDIT_OTHERS_MAX,
	QD_AUDIT_BYTES_MAX = QD_AUDIT_MAX * 768, /* an entry has 688 at most */
};

enum qd_author_via {
	QD_AUTHOR_UNKNOWN = 0,
	QD_AUTHOR_SOCKET,  /* a process of this machine */
	QD_AUTHOR_CONSOLE, /* a session of the console, which has no user names */
	QD_AUTHOR_VIA_COUNT,
};

struct qd_user {
	uint32_t uid;
	char name[QD_AUTHOR_NAME_MAX]; /* "": not known */
};

/* Who gave an order, as the kernel says (control/peer.h). */
struct qd_author {
	enum qd_author_via via;
	struct qd_user user;
	bool has_login; /* it had logged in as another user, and came by sudo or su */
	struct qd_user login;
	char address[QD_AUTHOR_ADDRESS_MAX]; /* of the console's browser */
};

enum qd_audit_outcome {
	QD_AUDIT_UNANSWERED = 0, /* under way, or nobody knows whether it was executed */
	QD_AUDIT_REFUSED,
	QD_AUDIT_DONE,
	QD_AUDIT_OUTCOME_COUNT,
};

struct qd_audit_entry {
	uint64_t serial; /* with node_id its identity and its place in the log */
	uint32_t node_id;
	char node[QD_CONF_NAME_MAX];
	uint64_t unix_ms;
	struct qd_author author;
	char order[QD_AUDIT_ORDER_MAX];
	bool is_change;	    /* into the text with `digest` */
	struct qd_tag from; /* the configuration that it was given under */
	uint8_t digest[QD_DIGEST_BYTES];
	enum qd_audit_outcome outcome;
	char why[QD_AUDIT_WHY_MAX];
};

struct qd_audit {
	uint32_t count;
	struct qd_audit_entry list[QD_AUDIT_MAX + 1]; /* oldest first; the last place is for _put() */
};

void qd_field_author(struct qd_fields *f, struct qd_author *a);

/* "root (uid 0, logged in as ann, uid 1000)", "uid 54321", "the console at 10.0.0.9" */
void qd_author_text(const struct qd_author *a, char to[QD_AUTHOR_TEXT_MAX]);
const char *qd_audit_outcome_name(enum qd_audit_outcome outcome);

/* The end of an order. Where `why` is about a line of a refused text, what it says of that line is left out: it may be a secret. */
void qd_audit_end(struct qd_audit_entry *e, bool done, const char *why);

/* Of an order that is given now: behind all others, whatever the clocks say. */
uint64_t qd_audit_serial(const struct qd_audit *log, uint64_t unix_ms);

/* Add an entry, or the outcome of one that is there. False: it is no news, or too old to be kept. */
bool qd_audit_put(struct qd_audit *log, const struct qd_audit_entry *e);

/* The order that made list[i] of a node's history; NULL: not known. */
const struct qd_audit_entry *qd_audit_find_change(const struct qd_audit *log,
						  const struct qd_config_entry *list, uint32_t i);

/* The length. */
size_t qd_audit_encode(const struct qd_audit *log, uint8_t to[QD_AUDIT_BYTES_MAX]);

/* _put() of each entry; `news` (may be NULL) is told of those that were. False: it is damaged, or of another format, and nothing
 * has changed. */
typedef void qd_audit_news_fn(void *context, const struct qd_audit_entry *e);
bool qd_audit_merge(struct qd_audit *log, const uint8_t *data, size_t len_bytes, qd_audit_news_fn *news,
		    void *context);

#endif
