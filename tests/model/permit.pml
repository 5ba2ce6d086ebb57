/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The survivor of two keeps its lease (docs/internals/membership.md section 9): a leader, a member and their
 * tiebreaker, which is a disk, or with -DWITNESS the witness daemon. Every message, command and answer may be late by
 * any time, or lost; so a dead or stalled node is among the behaviours. Asked: does the leader, alone, start what the
 * member may still run? That two nodes never hold the tiebreaker at once is arbiter.pml's and regroup.pml's to show:
 * here the leader has it.
 * -DPERMIT_NAME takes that rule away.
 *
 * Times are what is left of them, or ages, in ticks.
 */
#define W	3	/* from the start of a lease: everything has stopped */
#define BEGIN	2	/* it begins to stop */
#define LASTS	3	/* a permit extends nothing later than this */
#ifndef WITNESS
#define OVERDUE	0
#elif !defined(OVERDUE)
#define OVERDUE	1	/* so old the last renewal must be; 2: a leader that renews every tick is never overdue */
#endif
#define OLD	7	/* no rule looks further back */
#ifndef RESTARTS
#define RESTARTS 1	/* of the leader */
#endif
#ifndef FAULTS
#define FAULTS	1	/* restarts of the tiebreaker, and lost paths */
#endif

#define AGE(x)	x = (x < OLD -> x + 1 : OLD)
#define LEFT(x)	x = (x > 0 -> x - 1 : 0)
#define RAISE(x, to)	x = (x < (to) -> (to) : x)

mtype = { idle, sent, done };

/* the tiebreaker */
bool covered = true;	/* its holder's key, or epoch, is one that the permits cover */
bool moved;		/* since the leader's last renewal: the session, or the disk's PRGENERATION */
byte renewed;		/* witness: age of the last renewal */
bool gap;		/* witness: one was overdue since the last one that the leader had an answer to */
bool other_path = true;	/* the leader has a covered key on a second path */

/* the leader */
bool leads = true;	/* the view of both */
bool alone;
byte until = W;		/* the member may run something */
byte expires = LASTS + W;
bool suspect;		/* it has learnt of a note, or a gap, since the last answered round began */
bool since_round;	/* the same, since the round under way began */
mtype renewal = idle;
bool revokes;		/* the renewal under way */
bool saw;		/* what its answer says */
byte restarts, faults;

/* a proof round: 0 none, 1 PROOF, 2 ANSWER, 3 PROVED and the permit */
byte round, round_age, answer_age;

/* the member */
byte lease;		/* age of its start */
byte permit;		/* age */
bool watched = true;	/* no restart of the tiebreaker since before the permit */
bool watched_round;	/* nor since the answer under way */
mtype note = idle;
bool noted, note_fresh;	/* one was answered; the one under way was sent after the last answer */
mtype poll = idle;
byte poll_age;
bool poll_good;

#define RUNS	(lease < BEGIN)

inline learn() {
	suspect = true; since_round = true
}

inline renew() {
#ifdef WITNESS
	gap = gap || moved || renewed >= OVERDUE; renewed = 0; saw = gap;
#else
	saw = moved;
#endif
	moved = false; covered = covered && !revokes
}

init {
	do
	:: d_step {
		AGE(lease); AGE(permit); LEFT(until); LEFT(expires);
		renewed = (renewed < OVERDUE -> renewed + 1 : OVERDUE);
		if :: round != 0 -> round_age = (round_age < BEGIN -> round_age + 1 : BEGIN) :: else fi;
		if :: round > 1 -> AGE(answer_age) :: else fi;
		if :: poll != idle -> poll_age = (poll_age < W -> poll_age + 1 : W) :: else fi;
		lease = (lease > W -> W : lease);
		permit = (permit > LASTS -> LASTS : permit);
		answer_age = (answer_age > LASTS -> LASTS : answer_age)
	   }

	/* ---- proof rounds, with their permits */
	:: d_step { leads && round == 0 -> round = 1; round_age = 0; since_round = false }
	:: d_step { round == 1 && RUNS ->
		round = 2; answer_age = 0; watched_round = true;
#ifndef PERMIT_NOTE_FRESH
		noted = false; note_fresh = false;
#endif
	   }
	:: d_step { round == 2 && leads -> round = 3; RAISE(until, W); expires = LASTS + W; suspect = since_round }
	:: d_step { round == 3 && RUNS -> lease = (round_age < lease -> round_age : lease) }
	:: d_step { round == 3 -> permit = answer_age; watched = watched_round }
	:: d_step { round != 0 -> round = 0; round_age = 0; answer_age = 0; watched_round = false }

	/* ---- the member extends its lease */
#ifndef WITNESS
	:: d_step { RUNS && note == idle && poll == idle && !noted -> note = sent; note_fresh = true }
	:: d_step { note == sent -> note = done; moved = true }
	:: d_step { note == done -> note = idle; noted = note_fresh; note_fresh = false }
#endif
	:: d_step { RUNS && poll == idle && note == idle -> poll = sent; poll_age = 0 }
	:: d_step { poll == sent ->
		poll = done;
#if defined(PERMIT_KEY) || defined(PERMIT_LOCK)
		poll_good = true;
#else
		poll_good = covered;
#endif
#if defined(WITNESS) && !defined(PERMIT_OVERDUE)
		poll_good = poll_good && renewed >= OVERDUE;
#endif
	   }
	:: d_step { poll == done ->
#if !defined(WITNESS) && !defined(PERMIT_NOTE)
		poll_good = poll_good && noted;
#endif
#ifndef PERMIT_WATCHED
		poll_good = poll_good && watched;
#endif
#ifndef PERMIT_EXPIRES
		poll_good = poll_good && permit < LASTS;
#endif
#ifdef LEASE_FROM_POLL_ANSWER
		poll_age = 0;
#endif
		if :: poll_good && RUNS && poll_age < lease -> lease = poll_age :: else fi;
		poll = idle; poll_age = 0; poll_good = false
	   }

	/* ---- the leader renews; when it proposes a view of its own, with what no permit covers */
	:: d_step { leads -> leads = false }
	:: d_step { renewal == idle && !alone ->
		renewal = sent;
#ifndef PERMIT_REVOKED
		revokes = !leads;
#endif
#ifndef PERMIT_PATHS
		other_path = other_path && leads;
#endif
	   }
	:: d_step { renewal == sent -> renewal = done; renew() }
#ifdef WITNESS
	:: d_step { renewal != idle -> renewal = idle; revokes = false; saw = false }	/* lost */
#else
	:: d_step { renewal != idle -> renewal = idle; revokes = false; saw = false; learn() }	/* a check follows */
#endif
	:: d_step { renewal == done ->
		if :: saw -> learn() :: else fi;
#ifdef PERMIT_REVOKED
		alone = !leads;
#else
		alone = revokes;
#endif
#ifndef PERMIT_WAIT
		if :: alone && suspect -> RAISE(until, (expires < W -> expires : W)) :: else fi;
#endif
		renewal = idle; revokes = false; saw = false; gap = false
	   }

	/* ---- faults */
	:: d_step { restarts < RESTARTS ->	/* its next renewal is the strike of its old key, or a new lock */
		restarts++; leads = false; renewal = idle; revokes = false; saw = false; other_path = false;
		until = W; expires = LASTS + W;
#ifdef PERMIT_RESTART
		expires = 0;
#endif
		learn()
	   }
	:: d_step { faults < FAULTS ->	/* the tiebreaker restarts; a disk forgets its last seconds */
		faults++; watched = false; watched_round = false; moved = true; renewed = 0;
#ifndef WITNESS
		covered = true
#endif
	   }
#ifndef WITNESS
	:: d_step { faults < FAULTS && other_path && renewal == idle -> faults++; covered = true; learn() }
#endif

	:: assert(!(alone && until == 0 && lease < W))
	od
}
