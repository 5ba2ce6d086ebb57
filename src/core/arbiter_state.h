/* SPDX-License-Identifier: Apache-2.0 */
/* The arbiter's state. Included by core/arbiter.h; only src/core/arbiter and tests access its fields. Pure. */
#ifndef QD_CORE_ARBITER_STATE_H
#define QD_CORE_ARBITER_STATE_H

#include "core/action.h"
#include "core/arbiter.h"
#include "core/path_pair.h"
#include "core/times.h"

enum {
	QD_KEYS_READ_MAX = 64,	    /* of one READ KEYS: more than that is scrubbed over several rounds */
	QD_SUCCESSOR_KEYS_MAX = 64, /* the successor's keys that were there before the offer */
	QD_RENEWALS_TO_STOP = 4096, /* seven minutes at the shortest renew */
	QD_RETRIES_MAX = 8,	    /* unit attentions in a row before a sequence is given up */
	QD_RECORDS_LEAST = 16,	    /* node ids whose records are read where nodes may be added */
	QD_JITTER_DOUBLINGS = 3,    /* of the range of the jitter before an unreserved disk is taken */
	QD_SUCCESSOR_POLL_MS = 20,  /* how often a successor polls (arbitration.md case 11) */
	QD_RENEWALS_TO_TRUST = 8,   /* counted in a row, before a target's PRGENERATION is relied on again */
	QD_CLOSE_POLLS = 10,	    /* polls in R/3 while a renewal is due */
};

/* What the pipelined commands under way are for. One batch at a time. */
enum qd_step {
	QD_STEP_IDLE = 0,
	/* standby */
	QD_STEP_POLL,		    /* READ RESERVATION, READ records */
	QD_STEP_UNREGISTER,	    /* REGISTER 0 */
	QD_STEP_SUCCESSOR_REGISTER, /* REGISTER AND IGNORE */
	/* taking */
	QD_STEP_TAKE_REGISTER, /* REGISTER AND IGNORE a fresh key */
	QD_STEP_PREEMPT,       /* PREEMPT AND ABORT, PREEMPT or RESERVE */
	QD_STEP_TAKEN,	       /* READ RESERVATION, READ KEYS, READ records */
	QD_STEP_CLEAN,	       /* PREEMPT of another key */
	QD_STEP_TAKE_RECORDS,  /* READ records */
	QD_STEP_TAKE_WRITE,    /* WRITE own record "taken" */
	QD_STEP_LAST_ROUND,    /* a full round */
	QD_STEP_BACK_OUT,      /* RELEASE after the recheck found a change */
	/* owner */
	QD_STEP_ROUND,		/* REGISTER the next renewal, READ RESERVATION, READ records */
	QD_STEP_CHECK,		/* READ RESERVATION, READ KEYS, READ records */
	QD_STEP_REREGISTER,	/* REGISTER AND IGNORE a fresh key: this nexus is new to the target */
	QD_STEP_REPREEMPT,	/* PREEMPT of own key on a dead path, or of a rolled-back holder */
	QD_STEP_RERESERVE,	/* RESERVE again what the target forgot */
	QD_STEP_SCRUB_KEYS,	/* READ KEYS */
	QD_STEP_SCRUB,		/* PREEMPT of a key that belongs to no member */
	QD_STEP_STILL,		/* REGISTER AND IGNORE a still key on another path */
	QD_STEP_OFFER_KEYS,	/* READ KEYS before the offer */
	QD_STEP_OFFER,		/* WRITE own record naming the successor */
	QD_STEP_SUCCESSOR_KEYS, /* READ KEYS: has the successor registered? */
	QD_STEP_WITHDRAW,	/* WRITE own record naming nobody */
	QD_STEP_WRITE_TIMES,	/* WRITE own record with longer times, before they are used */
	/* releasing */
	QD_STEP_RELEASE_RECORD, /* WRITE own record "released"; the reservation stays */
	/* owner, with views */
	QD_STEP_READ_SLOTS, /* both configuration slots */
	QD_STEP_WRITE_SLOTS,
	QD_STEP_REPLACEMENT, /* READ records, then WRITE that of a replaced node */
	/* standby, with views */
	QD_STEP_NOTE, /* REGISTER AND IGNORE: this node is about to extend its lease */
	/* standby, taking, owner */
	QD_STEP_COMPARE, /* READ RESERVATION on one of two paths */
	/* owner, on a target that does not count renewals */
	QD_STEP_WRITE_RENEWAL, /* WRITE own record again, as the end of a round */
	QD_STEP_COUNT,
};

/* Which answer of a batch an operation brings. */
enum qd_role {
	QD_ROLE_OUT = 0,
	QD_ROLE_RESERVATION,
	QD_ROLE_KEYS,
	QD_ROLE_RECORDS,
	QD_ROLE_WRITE,
	QD_ROLE_SLOTS,
	QD_ROLE_COUNT,
	QD_ROLE_PATH, /* not a batch's: LOGIN and probing */
};

struct qd_batch {
	enum qd_step step;
	uint32_t path;
	uint32_t open; /* operations without an answer */
	struct qd_mono started;
	struct qd_mono deadline;
	bool asked[QD_ROLE_COUNT];
	enum qd_outcome outcome[QD_ROLE_COUNT];
	struct qd_key key;	/* the key that OUT registers, or acts under */
	struct qd_key before;	/* the nexus's key when OUT was sent */
	struct qd_key rest_key; /* PREEMPT: the key that it removes */
	struct qd_pr_reservation reservation;
	struct qd_owner_record record; /* that WRITE writes */
	struct qd_conf_header slots;   /* that SLOTS read, or writes */
	uint32_t keys_generation;
	bool key_is_listed; /* KEYS has shown the key of this nexus */
};

struct qd_taking {
	bool by_reserve; /* RESERVE of an unreserved disk; else PREEMPT of `target` */
	bool released;	 /* the newest record says "released": no wait is needed */
	uint64_t released_epoch;
	uint32_t recorded;    /* the node of the newest record */
	struct qd_key target; /* the key that is C old */
	uint32_t path;
	uint32_t generation;	     /* by RESERVE: PRGENERATION at the last poll */
	bool registered;	     /* by RESERVE: this node may have moved it by one since */
	bool lapsed;		     /* `target` has no lease, whether or not the PREEMPT finds it */
	bool preempted;		     /* the PREEMPT was answered GOOD, */
	bool left_unreserved;	     /* and only removed the holder: RESERVE follows */
	struct qd_mono start_at;     /* unfenced work may start */
	struct qd_mono preempted_at; /* QD_NEVER: nothing sent yet that could take */
	bool exposed;		     /* something was sent that may have taken the disk */
	bool rechecked;		     /* by RESERVE: nothing changed between the last poll and the RESERVE */
	bool compares;		     /* this node holds, and continues after the paths are compared */
	uint32_t retries;
	uint64_t epoch;
};

/* Sets have a bit for each path. */
struct qd_comparing {
	uint32_t shared;    /* their present sessions have shown one reservation */
	uint32_t undecided; /* inconclusive: compared again at `again_at` */
	uint32_t split;	    /* they differ from the path in use; until this process ends */
	uint32_t paths[2];  /* the path in use, and the one compared with it */
	struct qd_path_pair pair;
	uint32_t attentions;
	struct qd_mono next_at;
	struct qd_mono again_at;
};

enum qd_handover_phase {
	QD_HANDOVER_NONE = 0,
	QD_HANDOVER_KEYS,     /* read the keys that the successor already has */
	QD_HANDOVER_OFFER,    /* write the record that names the successor */
	QD_HANDOVER_WAIT,     /* until a fresh key of the successor is registered */
	QD_HANDOVER_WITHDRAW, /* the successor is silent */
	QD_HANDOVER_STOP,     /* the group is being stopped; rounds go on */
};

struct qd_owning {
	uint64_t epoch;
	uint32_t path;
	struct qd_mono start_at;
	struct qd_mono next_round;
	struct qd_mono next_check;
	bool need_check;
	bool scrub;		  /* another node moved PRGENERATION: READ KEYS is due */
	struct qd_mono disturbed; /* when that was found last, or could not be ruled out */
	uint32_t attentions;	  /* checks in a row that ended in a unit attention */
	uint32_t bad_rounds;	  /* in a row */
	bool passed_on;		  /* the last round failed with its path, and is not counted yet */
	uint32_t refused; /* REGISTERs naming the present holder that conflicted: this nexus is another one */
	uint32_t generation;	    /* as of the last answer */
	uint64_t member_keys;	    /* digest of the other members' keys, as of the last READ KEYS */
	struct qd_key listed_after; /* the key of the last good round before that */
	struct qd_mono round_start; /* of the round that WRITE_RENEWAL ends */
	struct qd_mono
		next_slots; /* separate from `next_retry`: a view waits for the slots, and for a revocation */
	struct qd_mono next_retry;   /* of failed scrubs, still keys and record writes */
	enum qd_step after_register; /* REREGISTER goes on with REPREEMPT or RERESERVE */
	struct qd_key preempt;	     /* key that REPREEMPT names */
	bool lost;		     /* another node holds: nothing to release */
	enum qd_handover_phase handover;
	uint32_t successor;
	bool successor_any; /* the operator named no node: try each one */
	bool reply_due;
	struct qd_mono successor_deadline;
	struct qd_mono next_successor_poll;
	uint32_t before_count;
	struct qd_key before[QD_SUCCESSOR_KEYS_MAX];
	struct qd_mono earlier_end; /* end of the previous owner's leases; 0: released */
	uint32_t preempted_node;    /* that node; 0: not known */
	bool by_gate;		    /* membership wants this hand-over */
	struct qd_mono probed; /* with views an offer is a probe: `since` of the last one that was made ... */
	struct qd_mono answered;	   /* ... and of the last one that was answered */
	bool slots_known;		   /* both configuration slots were read */
	struct qd_conf_header slots;	   /* the newest of them */
	struct qd_replacement replacement; /* the last one recorded on the disk */
};

struct qd_arbiter {
	enum qd_arbiter_state state;
	enum qd_hold_reason hold;
	bool shutdown;
	struct qd_span lease_challenge; /* C and W of the running lease */
	struct qd_span lease_wait;
	struct qd_mono inherited_end; /* of the leases that the holder before a hand-over may have given */
	bool times_pending;	      /* a reload's times wait until the record announces them */
	struct qd_times next_times;
	bool takeable; /* a takeover would begin now, if the gate were open */
	bool observe;  /* the last step ran late: poll once more before acting */
	uint64_t incarnation;
	uint64_t written_incarnation; /* of the last record that this process sent */
	uint64_t shown_incarnation;   /* the largest that the disk has shown for this node */
	uint64_t max_counter;	      /* of every epoch ever read */
	uint32_t renewal;	      /* last one used in this incarnation */
	uint32_t member_top;	      /* highest configured node id: records 1..top are read */
	struct qd_rand rand;
	uint64_t next_op;
	struct qd_op_slot ops[QD_OPS_MAX];
	struct qd_path paths[QD_PATHS_MAX];
	struct qd_comparing comparing;
	bool caps_known;
	bool aptpl;
	bool no_abort; /* PREEMPT AND ABORT was refused by the target */
	/* Not 0: a renewal did not move PRGENERATION, and so many have yet to move it (case 20). */
	uint32_t uncounted;
	struct qd_observation observation;
	bool records_known;
	struct qd_owner_record newest;
	struct qd_owner_record mine;
	struct qd_owner_record replacement_record; /* of the node that the gate's replacement names */
	bool replaced;				   /* the disk shows that this node was replaced */
	uint32_t keys_count;
	uint32_t keys_next; /* CLEAN, SCRUB: the next one to examine */
	struct qd_key keys[QD_KEYS_READ_MAX];
	struct qd_batch batch;
	/* standby */
	uint32_t poll_path;
	uint32_t poll_retries;
	uint32_t taken_from; /* whom a take has preempted that was not completed: its times may be longer */
	uint32_t take_failures;	    /* in a row, over incarnations: for pacing */
	struct qd_mono take_after;  /* no takeover begins before this */
	uint32_t own_node_renewals; /* new keys of our node id that we did not send: a copied identity */
	struct qd_mono next_poll;
	struct qd_mono poll_after;  /* no poll before this: the last one failed */
	struct qd_span jitter;	    /* added to W before an unreserved disk is taken */
	uint32_t reserve_failures;  /* in a row: the jitter's range doubles with each */
	struct qd_mono watched;	    /* the disk was observed without a break since then */
	struct qd_mono note_sent;   /* of the last note that was answered */
	struct qd_mono note_polled; /* the same, as of the last poll */
	bool successor_mode;
	uint64_t successor_epoch; /* the offer that successor mode answers, or answered */
	uint64_t successor_offer;
	struct qd_taking taking;
	struct qd_owning own;
	/* releasing, retiring */
	uint32_t release_retries;
	/* Its hand-over is answered once the records show whether it was released; 0: none. */
	uint64_t asked_epoch;
	bool store_asked;
	bool stored;
	struct qd_mono store_retry;
	uint64_t next_incarnation;
	/* which disk it is (arbiter/disk.c) */
	uint8_t seen_uuid[QD_QDISK_UUID_BYTES]; /* of the last superblock, used or not */
	uint8_t seen_successor[QD_QDISK_UUID_BYTES];
	uint8_t disk_uuid[QD_QDISK_UUID_BYTES]; /* of the one that this process uses; zeros: none yet */
	char disk_lun[QD_QDISK_LUN_BYTES];
	struct qd_known_disk known;
	bool disk_is_stored; /* `known.uuid` is durable here */
	bool know_asked;
	bool know_failed;
	uint8_t other_machine_id[QD_QDISK_ID_BYTES];
	uint8_t other_boot_id[QD_QDISK_ID_BYTES];
	struct qd_arbiter_stats stats;
};

#endif
