/* SPDX-License-Identifier: Apache-2.0 */
/* A group with `start_at: challenge` (docs/internals/scheduler.md, rule 27). Its owner is cut off in any phase of the
 * group, and may hang. Nothing that it writes lands after its successor's service has begun; unless it hangs, the two never
 * act at once; and it does not resume after its successor has served.
 * -DNAME takes that rule away. What is abstracted: docs/internals/testing.md. */

#define BEGIN_STOP 6
#define HURRY 8
#define WAIT 9
#ifdef CHALLENGE_REACHED
#define CHALLENGE 6
#else
#define CHALLENGE 7
#endif

mtype = { NONE, STARTS, SERVES, STOPS, FROZEN, KILLED };

mtype old;
mtype new = NONE;
byte now;	/* seconds since the old owner's lease began */
byte key = 1;	/* that holds the disk: 1 is the old owner's, 2 its successor's */
bool hangs;	/* the old owner's runner; its watchdog resets the machine before WAIT */
bool has_break;	/* the leader's next view tells the old owner that the group was given away */
bool is_served;	/* by the successor, at some time */

#define acts (old == STARTS || old == SERVES || old == STOPS)

#ifdef CHALLENGE_HURRIES
#define KILL_AT HURRY
#else
#define KILL_AT BEGIN_STOP
#endif

#ifdef CHALLENGE_KEYED
#define may_serve true
#else
#define may_serve (key == 2)
#endif

#ifdef CHALLENGE_BREAKS
#define takes_over (now >= WAIT)
#else
#define takes_over true
#endif

#define is_due (old == SERVES && now >= BEGIN_STOP || acts && now >= KILL_AT)

init {
	if
	:: old = STARTS
	:: old = SERVES
	:: old = STOPS
	fi;
end:	do
	/* A runner that works does within the second what is due. */
	:: atomic { now < WAIT && (hangs || !is_due) ->
		now++; old = (now == WAIT && acts -> NONE : old) }
	:: atomic { !hangs && now <= BEGIN_STOP -> hangs = true }
	:: atomic { !hangs && old == SERVES && now >= BEGIN_STOP ->
		printf("the old owner suspends it, or fails to\n");
		if
		:: old = FROZEN
		:: old = STOPS
		fi }
	:: atomic { !hangs && acts && old != SERVES && now >= KILL_AT -> old = KILLED }
	/* The kernel writes back for a frozen or killed process, too. */
	:: atomic { old != NONE && key == 1 -> assert(!is_served) }
	:: atomic { new == NONE && !is_served && now >= CHALLENGE ->
		printf("the successor starts it at %d\n", now);
		assert(hangs || !acts);
		new = STARTS; has_break = has_break || takes_over }
	:: atomic { new == STARTS && key == 1 -> key = 2 }
	:: atomic { new == STARTS && may_serve -> new = SERVES; is_served = true }
	:: atomic { new != NONE -> new = NONE }
	/* Without a break it asks nobody, and its address is back before its disk has answered. */
	:: atomic { old == FROZEN && !has_break && now < WAIT ->
		printf("the old owner is back\n");
		assert(new == NONE && !is_served);
		break }
	od
}
