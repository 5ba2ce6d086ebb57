/* SPDX-License-Identifier: Apache-2.0 */
/* The messages between nodes, as structs. codec/wire encodes them; docs/internals/membership.md gives their meaning and
 * docs/internals/formats/network.md their format. Messages carry ages, never points in time. Pure. */
#ifndef QD_CODEC_MSG_H
#define QD_CODEC_MSG_H

#include "codec/conf_header.h"

#include <stddef.h>
#include <string.h>

enum {
	QD_LINKS_MAX = 8,	  /* networks between two nodes, all in use at once */
	QD_GROUP_MSG_VALUES = 32, /* of `is` and `why` in struct qd_group_msg */
	QD_MOVE_TARGETS_MAX =
		16, /* a PLAN can name only so many of the first members as the target of a move */
};

/* Groups in one message. The explorer stores millions of messages, and is built with fewer. */
#ifndef QD_GROUP_MSGS_MAX
#define QD_GROUP_MSGS_MAX 64
#endif

enum qd_msg_kind {
	QD_MSG_NONE = 0,
	/* the exchange, on every link (section 2) */
	QD_MSG_HELLO,	 /* 1: the lower id begins; `exchange.number` drawn by it */
	QD_MSG_HELLO_OK, /* 2: echoes it and adds a number of its own */
	QD_MSG_BACK,	 /* 3: echoes that one */
	QD_MSG_BACK_OK,	 /* 4: both know that both know */
	QD_MSG_NEWS,	 /* the news changed between two exchanges; no proof of life */
	/* views (section 3) */
	QD_MSG_PREPARE,
	QD_MSG_PROMISE,
	QD_MSG_INSTALL,
	QD_MSG_INSTALLED,
	/* proof of quorum (section 4) */
	QD_MSG_PROOF,
	QD_MSG_ANSWER,
	QD_MSG_PROVED,
	/* configuration (section 7); ANSWER acknowledges a CHANGE */
	QD_MSG_CHANGE,
	/* leaving and hand-over */
	QD_MSG_LEASE_ENDED,
	QD_MSG_LEAD, /* the leader asks its successor to propose the next view */
	/* groups (docs/internals/scheduler.md): never sent to a node that does not have `groups` in its
	 * configuration */
	QD_MSG_PLAN,   /* the leader's decisions */
	QD_MSG_REPORT, /* the actual state of a member's groups */
	/* the survivor of two (section 9) */
	QD_MSG_PERMIT,
	QD_MSG_KIND_COUNT,
};

static inline bool qd_msg_is_for_groups(enum qd_msg_kind kind)
{
	return kind == QD_MSG_PLAN || kind == QD_MSG_REPORT;
}

enum qd_news_flag {
	QD_NEWS_NO_VOTE = 1u << 0,
	QD_NEWS_STUCK = 1u << 1,     /* its store cannot be written, or does not answer */
	QD_NEWS_HELD = 1u << 2,	     /* stays out, because its links lose packets */
	QD_NEWS_JOINING = 1u << 3,   /* in its join wait: proposes only if all nodes are present */
	QD_NEWS_JOIN_ONLY = 1u << 4, /* quorum is prevented, it was removed, or it waits for its reset */
	QD_NEWS_LEAVING = 1u << 5,
	QD_NEWS_HOLDS = 1u << 6, /* holds the tiebreaker */
	QD_NEWS_RUNS = 1u << 7,	 /* something of the group may run there */
	/* It has all promises for the epoch that it proposes, and now needs the tiebreaker. */
	QD_NEWS_GATHERED = 1u << 8,
	QD_NEWS_BAD_CONFIG =
		1u << 9, /* it cannot use the configuration in force; with QD_FEATURE_CONDITION */
	/* Results of the last probe of its store. They do not affect its current view. With QD_FEATURE_CONDITION. */
	QD_NEWS_UNWRITABLE = 1u << 10, /* it cannot store a promise */
	QD_NEWS_FULL = 1u << 11,       /* it can store a promise, but no new configuration */
	QD_NEWS_OF_CONDITION = QD_NEWS_BAD_CONFIG | QD_NEWS_UNWRITABLE | QD_NEWS_FULL,
	/* With QD_FEATURE_SYMPTOMS. */
	QD_NEWS_LOSSY = 1u << 12,      /* all its links lose packets */
	QD_NEWS_FLAPS = 1u << 13,      /* it has dropped out of too many views */
	QD_NEWS_NO_EXEC = 1u << 14,    /* it cannot execute what one of its groups needs */
	QD_NEWS_STOP_STUCK = 1u << 15, /* with QD_NEWS_JOIN_ONLY: it is drained for its reset */
	QD_NEWS_OF_SYMPTOMS = QD_NEWS_LOSSY | QD_NEWS_FLAPS | QD_NEWS_NO_EXEC | QD_NEWS_STOP_STUCK,
	QD_NEWS_UNFIT = QD_NEWS_BAD_CONFIG | QD_NEWS_UNWRITABLE | QD_NEWS_OF_SYMPTOMS, /* by any of these */
	QD_NEWS_FLAGS_ALL = (1u << 16) - 1,
};

/* Extensions of format 1 since its first release. A decoder refuses a packet with unknown content, so an extension is
 * sent only to nodes that announce its feature. Unknown features are ignored. */
enum qd_feature {
	QD_FEATURE_CONDITION = 1u << 0, /* QD_NEWS_OF_CONDITION; membership/carrier.c */
	QD_FEATURE_PERMITS = 1u << 1,	/* core/survivor.h; other nodes ignore permits */
	QD_FEATURE_VALIDATES = 1u << 2, /* as leader it validates changes (group/change.h) */
	QD_FEATURE_SYMPTOMS = 1u << 3,	/* QD_NEWS_OF_SYMPTOMS; membership/unfit.c */
	QD_FEATURES = (1u << 4) - 1,	/* of this program */
};

/* A node's announcement of its current state. */
struct qd_news {
	uint64_t installed; /* epoch */
	uint64_t leading;   /* epoch that it leads with a lease; 0 */
	uint64_t promised;
	struct qd_tag tag;
	uint32_t flags;			    /* enum qd_news_flag */
	uint64_t voters;		    /* by its configuration; the newest one orders candidate sets */
	uint64_t set;			    /* its candidate set */
	uint64_t hears;			    /* heard in both directions, itself included */
	uint64_t incarnation[QD_NODES_MAX]; /* [id - 1] of `hears`; else 0 */
};

/* For every node in `known`: how long after the sending unfenced work may still run there under a renewed lease. The
 * receiver counts from the receipt, which only lengthens that time. */
struct qd_ages {
	uint64_t known;
	uint64_t left_ns[QD_NODES_MAX]; /* [id - 1] */
};

enum qd_refusal {
	QD_REFUSAL_NONE = 0,	/* promised, or installed */
	QD_REFUSAL_PROMISED,	/* `promised` is as high or higher, or went to another node */
	QD_REFUSAL_SET,		/* the proposed members are not this node's candidate set */
	QD_REFUSAL_INCARNATION, /* the proposal names another incarnation of this node */
	QD_REFUSAL_TAG,		/* the configuration is older than this node's */
	QD_REFUSAL_STUCK,	/* its state store does not work now */
	QD_REFUSAL_COUNT,
};

struct qd_promise {
	uint64_t epoch;
	enum qd_refusal refusal;
	uint64_t promised; /* its own, also with a refusal */
	bool has_vote;
	bool runs;
	uint64_t installed;	      /* epoch of its last view */
	struct qd_conf_header header; /* with QD_REFUSAL_NONE */
	struct qd_ages ages;
};

struct qd_install {
	struct qd_view view;
	/* The newest epoch that a promiser or the tiebreaker had. What runs under a lease of an older epoch must not
	 * continue under a lease of this view. */
	uint64_t before;
	struct qd_conf_header header;
	struct qd_ages ages;
};

struct qd_installed {
	uint64_t epoch;
	enum qd_refusal refusal;
	uint64_t promised;
	bool has_vote;
};

struct qd_answer_proof {
	uint64_t epoch;
	uint64_t round; /* the newest one received */
	struct qd_tag tag;
	bool has_vote;
	bool runs;
};

struct qd_proved {
	uint64_t epoch;
	uint64_t round;		/* the newest one that the leader has this member's answer to; not 0 */
	uint64_t age_ns;	/* of the leader's lease, at sending */
	uint64_t begin_stop_ns; /* the leader's; it limits the member's lease */
	uint64_t stopped_ns;
	bool take_vote; /* the view is quorate without this member, which now gets a vote */
};

/* See core/survivor.h. */
struct qd_permit {
	uint64_t epoch;	     /* of the leader's view; 0: none */
	uint64_t round;	     /* the round whose answer the leader had when it gave the permit */
	uint64_t mark;	     /* disk: the last key that it covers; witness: its session */
	uint32_t overdue_ms; /* witness: the leader's last renewal must be so old */
	uint32_t stopped_ms; /* an extended lease ends no later than this after its start */
};

struct qd_change {
	uint64_t epoch; /* of the leader's view */
	struct qd_conf_header header;
	struct qd_ages ages;
};

/* What a member must remember for a later leader. It is sent until the member has answered. */
enum qd_plan_notice {
	QD_NOTICE_NONE = 0,
	QD_NOTICE_CLEARED, /* that member's ban is cleared */
	QD_NOTICE_BY_HAND, /* it was moved by hand: nodes that joined earlier cause no failback */
	QD_NOTICE_EVICTED, /* only to a member that reported QD_ACCESS_LOST, and so knows this notice */
	QD_NOTICE_COUNT,
};

/* The state of one group: from the leader in PLAN, from a member in REPORT. */
struct qd_group_msg {
	uint64_t token; /* of the decision; REPORT: of the newest one that the member accepted */
	uint32_t group; /* id: qd_group_id() of its name */
	union {
		uint8_t node;	/* PLAN: its owner; 0: none */
		uint8_t access; /* REPORT: enum qd_disk_access */
	};
	uint8_t is;  /* enum qd_group_is, at the owner or at the reporting member */
	uint8_t why; /* enum qd_group_why; 0 in an entry with a notice */
	/* PLAN, of a group that is offline and has no owner: the target of a manual move, as its position among the
	 * members, from 1; 0: none */
	uint8_t target;
	enum qd_plan_notice notice; /* PLAN */
};

struct qd_group_msgs {
	uint64_t epoch;	 /* of the leader's view */
	uint64_t config; /* of the groups that the sender knows: the first bytes of their digest */
	uint32_t count;	 /* 1..QD_GROUP_MSGS_MAX */
	struct qd_group_msg list[QD_GROUP_MSGS_MAX];
};

struct qd_msg {
	enum qd_msg_kind kind;
	uint32_t from;
	uint32_t to;
	uint64_t from_session;
	uint64_t to_session; /* 0: not known yet, HELLO only */
	uint64_t from_incarnation;
	uint64_t sequence; /* grows with every packet of this session to this node, on whatever link */
	struct {
		/* HELLO, HELLO_OK: drawn now; BACK: 1 while its sender's link is down; BACK_OK: its features */
		uint64_t number;
		/* HELLO_OK, BACK, BACK_OK: the other end's, BACK_OK echoes HELLO's again; HELLO: its features */
		uint64_t echo;
	} exchange;
	struct qd_news news; /* in the exchange and in NEWS */
	union {
		struct qd_view prepare;
		struct qd_promise promise;
		struct qd_install install;
		struct qd_installed installed;
		struct {
			uint64_t epoch;
			uint64_t round;
			/* W by the leader's times: how long its lease may last for the others. */
			uint64_t wait_ns;
		} proof;
		struct qd_answer_proof answer;
		struct qd_proved proved;
		struct qd_permit permit;
		struct qd_change change;
		struct {
			uint64_t epoch;	     /* the sender's highest promise; it has no later lease */
			struct qd_ages ages; /* of the leases that the sender renewed as leader */
		} ended;
		uint64_t epoch;		     /* LEAD: of the view */
		struct qd_group_msgs groups; /* PLAN, REPORT */
	} u;
};

/* Copies the news. Entries after the last node that `from` hears are unused, and are not copied. */
static inline void qd_news_copy(struct qd_news *to, const struct qd_news *from)
{
	memcpy(to, from, offsetof(struct qd_news, incarnation));
	for (uint32_t i = 0; i < qd_set_last(from->hears & qd_set_all()); i++)
		to->incarnation[i] = from->incarnation[i];
}

const char *qd_msg_kind_name(enum qd_msg_kind kind);
const char *qd_refusal_name(enum qd_refusal refusal);

#endif
