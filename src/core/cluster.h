/* SPDX-License-Identifier: Apache-2.0 */
/* The membership state machine: views, leadership and leases (docs/internals/membership.md sections 1, 3 to 8). It
 * covers both sides of promises and installs, proof rounds, ages, the tiebreaker and the configuration header. It makes
 * every decision and sends nothing: its messages leave without an envelope, which core/link adds. Pure. */
#ifndef QD_CORE_CLUSTER_H
#define QD_CORE_CLUSTER_H

#include "base/rand.h"
#include "core/candidate.h"
#include "core/event.h"
#include "core/lease.h"
#include "codec/msg.h"
#include "core/survivor.h"
#include "codec/witness_msg.h"

/*
 *              promises another          INSTALL            lost: lease over, or heard no more
 *     +---> JOINING -------> PROMISED ------------> MEMBER --------------------------------------+
 *     |        |  ^              ^                     | a change is due, it is its turn         |
 *     |        |  |              | promises another    v                                         |
 *     |        |  +----------PREPARING <---------------+<--------------------+                   |
 *     |        +---------------^ | all promised        ^                     |                   |
 *     |                          v                     | M changed           | M changed         |
 *     |                   GETTING_TIEBREAKER ----------+                     |                   |
 *     |                          | quorate with it     |                     |                   |
 *     |                          v                     |                     |                   |
 *     |                     INSTALLING ----------------+                     |                   |
 *     |                          | quorate set installed                     |                   |
 *     |                          v                                           |                   |
 *     |                       LEADING ---------------------------------------+                   |
 *     |                          | lease over                                                    |
 *     +--------------------------+---------------------------------------------------------------+
 * A lease outlives the state in which it was proved: what runs continues until the lease ends.
 */
enum qd_cluster_state {
	QD_CLUSTER_JOINING = 0,
	QD_CLUSTER_PROMISED,
	QD_CLUSTER_MEMBER,
	QD_CLUSTER_PREPARING,
	QD_CLUSTER_GETTING_TIEBREAKER,
	QD_CLUSTER_INSTALLING,
	QD_CLUSTER_LEADING,
	QD_CLUSTER_LEFT, /* cleanly; a final state */
	QD_CLUSTER_STATE_COUNT,
};

struct qd_cluster_config {
	uint32_t node_id;
	uint64_t incarnation;
	uint64_t peers;		  /* configured nodes without this one, by the links */
	struct qd_span detection; /* longest time until a dead node is no longer heard */
	bool join_only;		  /* prevent quorum */
	bool has_witness;	  /* a witness is configured */
	bool has_disk;		  /* paths are configured */
	/* The scheduler places groups (docs/internals/scheduler.md), so leading and running are independent. */
	bool has_groups;
	uint64_t seed;
	/* As read from the state store. A new store has the configuration file's header with tag (0, version), and no
	 * vote unless `cluster create` wrote it. */
	struct qd_state stored;
};

enum {
	QD_ROUNDS_KEPT = 8,	    /* proof rounds remembered; older answers do not count */
	QD_RESEND_MS = 100,	    /* of unanswered PREPARE, INSTALL and CHANGE */
	QD_PERSIST_STUCK_MS = 3000, /* a store that needs longer is announced as stuck */
};

/* The step by which a forced counter leads the clock (core/membership/force.c). Half a step exceeds what 2^15 unknown
 * owners of the disk can have used (QD_OWNER_COUNTERS each, section 6). The counter has 58 bits. */
#define QD_FORCE_COUNTERS (UINT64_C(1) << 40)

/* With groups the counters of views are multiples of this: those in between number the decisions about groups. */
#define QD_VIEW_COUNTERS 64

/* What a node knows of another one. */
struct qd_member {
	bool heard;
	uint64_t incarnation; /* of the session that is heard, or was last heard */
	bool news_known;
	bool left;     /* it has left cleanly */
	bool restarts; /* a new incarnation has answered, but is not heard yet */
	struct qd_news news;
	/* As leader: when its answer to round n arrived, at [n % QD_ROUNDS_KEPT]. */
	struct qd_mono answer_at[QD_ROUNDS_KEPT];
	uint64_t answered;	     /* as leader: the newest round it answered in this epoch; 0: none */
	struct qd_tag tag;	     /* as leader: what it has stored, by its last answer */
	bool has_vote;		     /* as leader: by its last answer */
	bool runs;		     /* as leader: by its last answer */
	struct qd_mono confirmed_at; /* as leader: its last INSTALLED or ANSWER in this view */
	struct qd_mono other_until;  /* as leader: it reports that it reaches another tiebreaker */
};

/* A view that this node proposes or leads. */
struct qd_leader {
	struct qd_view view;
	uint64_t promised_by; /* members, itself included */
	uint64_t installed_by;
	uint64_t voting;	      /* those of them whose vote counts */
	struct qd_conf_header header; /* the newest of the promises */
	uint32_t header_from;	      /* the node that has its text; 0: this one */
	uint64_t before;	      /* the newest epoch that a promiser or the tiebreaker had */
	uint64_t elsewhere; /* the newest one that another promiser had, if newer than this node's */
	uint32_t elsewhere_at;
	uint32_t voted; /* tiebreakers that have counted in this view */
	bool forced;
	bool invited; /* the old leader asked for it: repeated if the set changes */
	bool used_up; /* the scheduler needs the tokens of a new epoch */
	struct qd_mono since;
	struct qd_mono resend_at;
	/* leading */
	uint64_t round; /* number of the last one; grows over epochs */
	struct qd_mono round_start[QD_ROUNDS_KEPT];
	struct qd_mono next_round;
	struct qd_mono repeat_at;    /* of this round's PROOF, to those who may have missed a part of it */
	struct qd_mono stable_since; /* members, votes and tiebreaker are unchanged since then */
	struct qd_mono leaving_poll; /* the next check for leaving members; QD_NEVER: none leaves */
	struct qd_mono free_at;	     /* unfenced work may start; QD_NEVER: not known yet */
	bool change_open;	     /* a configuration change is not done everywhere yet */
	bool change_operator;	     /* an operator waits for its result */
	struct qd_mono change_resend_at;
};

/* The arbiter's knowledge of the quorum disk. core/node/node.c sets it before every tick. */
struct qd_disk_voter {
	bool held;			   /* this node owns the disk, and its lease runs */
	uint64_t epoch;			   /* of this ownership, above that of every earlier one */
	struct qd_mono start;		   /* of its last good round */
	struct qd_mono earlier_end;	   /* end of the previous owner's leases; 0: released */
	uint32_t before;		   /* that node; 0: not known */
	bool slots_known;		   /* both configuration slots were read under this ownership */
	struct qd_conf_header header;	   /* the newest of them; tag (0, 0): none */
	uint32_t holder;		   /* by the last poll; 0: none, or not known */
	uint32_t holder_incarnation;	   /* the low bits that its key has */
	struct qd_mono renewals_until;	   /* that key is younger than C till then */
	bool takeable;			   /* no node was seen to defend it */
	bool reachable;			   /* a path to it is up */
	struct qd_replacement replacement; /* the last one recorded under this ownership */
	bool replaced;			   /* the disk shows that this node was replaced */
	bool records_known;		   /* its owner records were read ... */
	uint64_t owners;		   /* ... and this is the highest counter of an owner's epoch */
	struct qd_disk_evidence evidence;
	/* `since` of the last probe that was answered under this ownership; 0: none. */
	struct qd_mono answered;
};

/* The disk holder asks a node that it does not hear whether that node could take over. */
struct qd_probe {
	uint32_t node; /* 0: none */
	struct qd_mono since;
};

/* The state while this node has no carrier and hears no node (membership/carrier.c). */
struct qd_carrier {
	struct qd_probe probe;	/* the last one */
	uint32_t successor;	/* it has answered, and gets the disk; 0: none */
	struct qd_mono offered; /* when the witness's lock was offered to the others; 0: it was not */
	bool declines;		/* the lock was offered for another node: return it */
};

struct qd_witness_voter {
	uint64_t session; /* of the witness, by its last answer; 0: not known */
	uint64_t next_id;
	uint64_t asked_id; /* 0: nothing is under way */
	enum qd_witness_ask asked;
	struct qd_mono asked_at;
	struct qd_mono ask_after; /* pause after a refusal or silence */
	uint64_t epoch;		  /* granted to this node; 0: not held */
	bool released;		  /* RELEASE or YIELD was sent: not held, whatever the answer */
	struct qd_mono start;	  /* of the last renewal that was answered with OK */
	struct qd_mono others;	  /* the latest possible renewal by an unknown node; 0: none */
	struct qd_tag tag;	  /* as stored at the witness */
	uint8_t digest[QD_DIGEST_BYTES];
	enum qd_witness_verdict verdict; /* of the last answer */
	struct qd_mono unconfirmed_at;	 /* since when it asks to be confirmed */
	bool answered;			 /* it has answered recently */
	struct qd_mono last_answer;
	bool silence_logged;
	uint32_t holder;       /* by the last answer */
	uint64_t granted;      /* its last granted epoch, by the last answer */
	uint64_t installed;    /* the epoch of its tag, by the same answer: a lock alone is only a proposal */
	uint64_t shown_epoch;  /* its granted epoch, as seen by a member's SHOW */
	uint64_t locked_epoch; /* the epoch of the last LOCK or CONFIRM ... */
	uint64_t locked_session; /* ... and the witness's session then */
	uint64_t twice_epoch;	 /* an epoch that was sent to two sessions; 0: none */
	struct qd_mono shown_at; /* of the last SHOW */
};

/* Tracks whether the tiebreaker that this node reaches is the voting one (docs/internals/membership.md section 6). */
struct qd_voter_watch {
	bool first;		/* only this incarnation has led since one is needed, and it has found none */
	struct qd_mono missed;	/* since when the leader holds a different one; QD_NEVER */
	struct qd_mono send_at; /* the next report of that to the leader */
	struct qd_mono leader_holds; /* by its news; QD_NEVER */
	uint32_t tiebreaker;	     /* the one that the configuration counted at the last tick */
	uint64_t adopted;	     /* the view in which the held one became the voting one */
	struct qd_tag tag;	     /* of the last stored configuration ... */
	struct qd_mono tag_since;    /* ... and since when */
	struct qd_mono unadopted;    /* as leader: it holds a non-voting one; QD_NEVER */
};

/* Tracks whether work from one view may continue under a later one. */
struct qd_continuity {
	uint64_t breaks;     /* counts views that may have reassigned this node's work */
	uint64_t last_break; /* the view that this node installed after the last of them */
	uint64_t last_edit;  /* `breaks` after the last one across which the text may have changed */
	uint64_t own_view;   /* the last view that this incarnation installed as leader */
	bool took_over;	     /* that view may have reassigned the work of nodes outside it */
	uint64_t before
		[QD_NODES_MAX]; /* [id - 1]: the last earlier view that may have reassigned that node's work */
	bool gathers;		/* it waits only for the members of its last view */
	bool misses_tiebreaker; /* it does not answer, while the lease is over or the view works */
	struct qd_mono
		gathers_until; /* it answers again: no view lacks a member of the last one until then */
	/* Since the candidate set lacks a member of the view, or since the last restart after that; 0: it has all. */
	struct qd_mono grace_start;
	uint64_t graced;	  /* the members whose restarts were seen in that time */
	struct qd_mono grace_end; /* the lack may be due to a restart: no view is proposed until then */
};

/* What keeps this node from doing its duty (membership/unfit.c). */
struct qd_unfit {
	uint32_t causes;    /* QD_NEWS_LOSSY and QD_NEWS_FLAPS, and what `of_groups` was at the last tick */
	uint32_t of_groups; /* set by group/unfit.c: QD_NEWS_NO_EXEC, QD_NEWS_STOP_STUCK, QD_NEWS_JOIN_ONLY */
	bool is_stranded;   /* likewise: a group works here, but can neither execute nor reach its disks */
	uint32_t falls;	    /* recent losses of membership */
	struct qd_mono last_fall;
	struct qd_mono flaps_until;
};

/* Why there is no view or no lease. For reports only. */
enum qd_cluster_wait {
	QD_WAIT_NONE = 0,
	QD_WAIT_JOIN,	     /* the join wait: another node may admit this one */
	QD_WAIT_VOTES,	     /* the nodes that are heard lack quorum, even with the tiebreaker */
	QD_WAIT_NEWS,	     /* the others have not come to the same candidate set yet */
	QD_WAIT_TURN,	     /* another node proposes */
	QD_WAIT_PROMISES,    /* not all members have promised */
	QD_WAIT_DISK,	     /* the quorum disk is defended by another node, or unreachable */
	QD_WAIT_WITNESS,     /* the witness is held by another node, silent, or unconfirmed */
	QD_WAIT_NEWER,	     /* the witness has a newer configuration than all present nodes */
	QD_WAIT_INSTALL,     /* a quorate set has not installed it yet */
	QD_WAIT_JOIN_ONLY,   /* prevent quorum: may only join */
	QD_WAIT_STORE,	     /* the state store does not answer */
	QD_WAIT_HELD,	     /* its links lose packets, and the others go on without it */
	QD_WAIT_OTHER_VOTER, /* its tiebreaker is not the voting one */
	QD_WAIT_COUNT,
};

struct qd_cluster {
	struct qd_cluster_config config;
	enum qd_cluster_state state;
	enum qd_cluster_wait wait;
	struct qd_mono started;
	struct qd_mono joining_since;
	struct qd_rand rand;
	uint64_t max_counter; /* of every epoch ever heard of */
	/* A new cluster proposes no view before this time or its first poll of the disk; 0: it has polled. */
	struct qd_mono first_poll;

	struct qd_state stored; /* durable */
	struct qd_state want;	/* to be stored next; equal to `stored`: nothing to do */
	bool persist_open;
	uint64_t persist_turn;
	struct qd_mono persist_since;
	struct qd_mono persist_after; /* retry time after a failed write */
	uint32_t text_misses;	      /* in a row: the text to be stored was unavailable */
	uint32_t text_from;	      /* the node that did not deliver it; 0: none is missing */
	uint32_t persist_from;	      /* the node that has the text of `persisting` */
	struct qd_state persisting;   /* under way */

	/* hearing */
	struct qd_member members[QD_NODES_MAX]; /* [id - 1]; the own entry is not used */
	uint64_t hears;				/* itself included */
	uint64_t own_voters;			/* nodes with a vote by the stored configuration */
	uint64_t set;				/* own candidate set */
	uint32_t flags;				/* own, now: enum qd_news_flag */
	struct qd_news news;			/* own, as last sent */
	uint64_t news_due;			/* nodes that have not been sent a change */
	struct qd_mono news_at;			/* the earliest next sending */
	struct qd_mono news_sent;
	struct qd_mono due_since; /* a change of the view is due; QD_NEVER: none */

	/* Until when work may run on each node under a lease that this node renewed or knows of. 0: never, or the lease
	 * was ended. */
	struct qd_mono until[QD_NODES_MAX];

	/* member's side */
	struct {
		bool open; /* the promise is being stored, and not sent yet */
		uint32_t to;
		struct qd_view view;
	} promise;
	uint64_t promise_sent; /* epoch of the last promise sent, with all ages */
	struct {
		bool open;
		uint32_t to;
		uint64_t epoch;
	} install;
	uint64_t answer_round[QD_ROUNDS_KEPT]; /* rounds of the installed epoch that were answered */
	struct qd_mono answer_sent[QD_ROUNDS_KEPT];
	struct qd_mono proof_at; /* last PROOF of the installed view's leader */
	uint32_t change_to;	 /* the leader to answer once change_tag is durable; 0: none */
	uint64_t change_epoch;
	struct qd_tag change_tag;

	struct qd_leader leader;
	struct qd_disk_voter disk;
	struct qd_witness_voter witness;
	struct qd_voter_watch voter;
	struct qd_survivor survivor;
	struct qd_continuity continuity;
	struct qd_condition condition;
	struct qd_carrier carrier;
	struct qd_unfit unfit;
	/* Set by core/node/node.c. */
	struct qd_losses losses;
	uint64_t older;		   /* known to lack QD_FEATURE_CONDITION */
	uint64_t sees_no_symptoms; /* known to lack QD_FEATURE_SYMPTOMS */

	/* the lease: leader's or member's */
	struct qd_lease lease;
	uint64_t lease_epoch;
	struct qd_mono
		steady_at; /* from then on no lease runs by shorter times than this node's; QD_NEVER: not known */
	struct qd_mono given; /* as leader: the newest lease start sent to a member; 0: none */

	bool vote_is_new; /* it came with a new cluster, or a view or force has given it since this start */
	bool prevented;	  /* prevent quorum: it only joins, until a quorate view admits it */
	bool leaving;
	bool ran; /* something may have run here in the previous tick */
	struct qd_mono leaving_since;
	bool awaits_stop;	      /* it stays, because another leaving node needs it for its stop */
	struct qd_mono removed_since; /* it still proposes or leads after its removal; QD_NEVER */
	bool resigns;		      /* it stops its work, then ends its leadership */
	bool forcing;		      /* an operator waits for a forced quorum to be durable */
	struct qd_tag forcing_tag;
	uint32_t force_alive; /* the living node for which a force was refused; 0: none */
	/* Another view was led since the one whose lease the work here runs under, so the present view's lease does not
	 * continue that work. */
	bool interrupted;
	struct qd_mono back_until;  /* it failed to get the tiebreaker: others propose first */
	uint64_t short_set;	    /* lacked votes by the configuration in its promises ... */
	struct qd_mono short_until; /* ... and is not proposed again before this */
	uint32_t successor;	    /* the next proposer, by LEAD or by this hand-over; 0: none */
	bool handing; /* this leader hands over: what runs stops, then the successor is asked to lead */
	uint32_t handing_to;
	bool handing_operator; /* an operator waits for its result */
	struct qd_mono handing_since;
	struct qd_mono hand_after; /* no automatic hand-over before this; 0: at any time */
	struct qd_mono lead_resend_at;

	/* statistics */
	uint64_t views;
	uint64_t proposals;
	uint64_t refusals;
	struct qd_mono view_since;
};

/* A copy of the state, for status reports. */
struct qd_cluster_status {
	enum qd_cluster_state state;
	enum qd_cluster_wait wait;
	uint32_t leader; /* of the installed view, 0: no view */
	uint64_t epoch;
	uint64_t members;
	struct qd_conf_header header;
	uint64_t hears;
	uint64_t set;
	uint32_t votes_present; /* of the view with its tiebreaker, or of the candidate set */
	uint32_t votes_needed;
	uint32_t votes_total;
	bool quorate;		    /* a lease runs here */
	uint32_t tiebreaker_holder; /* 0: none, or not known */
	struct qd_mono lease_start;
	struct qd_mono begin_stop;
	struct qd_mono free_at;
	uint64_t news_flags[QD_NODES_MAX];
	uint64_t incarnation[QD_NODES_MAX];
	struct qd_tag tags[QD_NODES_MAX];
	bool witness_answered;
	enum qd_witness_verdict witness_verdict; /* of its last answer */
	struct qd_tag witness_tag;
	bool other_voter;  /* this node reaches a tiebreaker that is not the voting one */
	bool voter_unused; /* the tiebreaker has not voted yet: only this leader could use it */
	uint64_t others;   /* as leader: members that reach another tiebreaker */
	uint32_t survivor; /* the member with a permit, known only to it and the leader; 0: none */
	bool leaving;
	uint64_t views;
	uint32_t falls;	  /* recent losses of membership */
	uint32_t flaps_s; /* for so long they still make it unfit; 0 from a quorumd of 0.3.0 */
};

struct qd_node;
void qd_cluster_status_get(const struct qd_node *n, struct qd_cluster_status *out);

const char *qd_cluster_state_name(enum qd_cluster_state state);
const char *qd_cluster_wait_text(enum qd_cluster_wait wait);

#endif
