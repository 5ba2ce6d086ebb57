/* SPDX-License-Identifier: Apache-2.0 */
/* A frozen group resumes by the key on its disk (docs/internals/scheduler.md, "When the lease ends"). Each of three nodes
 * leaves the view and comes back with a break. No two copies act at once, and none resumes after another has served.
 * -DNAME takes that rule away. What is abstracted: docs/internals/testing.md. */

#ifndef TOKENS
#define TOKENS 4
#endif
#define NODES 3

mtype = { NONE, TAKES, HOLDS, SERVES, FROZEN, VERIFIES };

mtype copy[NODES] = NONE;
bool member[NODES] = true;
bool leased[NODES] = true;
bool outdated[NODES];	/* another copy has served since this one did */
byte newest;		/* token */
byte token[NODES];	/* of the start of its copy, and so its key */
byte key;		/* that holds the disk */
byte late[NODES];	/* the key of a preempt that was given up, and may still land; 0: none */
byte victim[NODES];	/* the key which that preempt names */

#define acts(n) (copy[n] != NONE && copy[n] != FROZEN)
/* As the leader knows it: a member has reported so, and any other node's lease is over. */
#define is_free(n) (member[n] -> copy[n] == NONE : !leased[n])
#define next(n) ((n + 1) % NODES)
#define others_are_free(n) (is_free(next(n)) && is_free(next(next(n))))

#ifdef RESUME_DECIDED
#define may_resume(n) true
#else
#define may_resume(n) others_are_free(n)
#endif

#ifdef RESUME_KEYED_ALL
#define may_serve(n) (copy[n] == HOLDS || copy[n] == TAKES)
#else
#define may_serve(n) (copy[n] == HOLDS)
#endif

#ifdef RESUME_KEY
#define has_key(n) true
#else
#define has_key(n) (key == token[n])
#endif

inline serve(n)
{
	assert(!outdated[n] && !acts(next(n)) && !acts(next(next(n))));
	copy[n] = SERVES;
	outdated[next(n)] = true;
	outdated[next(next(n))] = true
}

proctype node(byte n)
{
end:	do
	:: atomic { member[n] && leased[n] && copy[n] == NONE && others_are_free(n) && newest < TOKENS ->
		printf("%d is to start it\n", n);
		newest++; token[n] = newest; outdated[n] = false; copy[n] = TAKES }
	:: atomic { copy[n] == TAKES && key < token[n] ->
		printf("%d takes the disk\n", n);
		key = token[n]; copy[n] = HOLDS }
	:: atomic { may_serve(n) ->
		printf("%d serves\n", n);
		serve(n) }
	:: atomic { member[n] ->
		printf("%d leaves the view\n", n);
		member[n] = false }
	:: atomic { !member[n] && leased[n] ->
		printf("the lease of %d ends\n", n);
		leased[n] = false;
		if
		:: copy[n] == TAKES -> late[n] = token[n]; victim[n] = key; copy[n] = NONE
		:: copy[n] == HOLDS -> copy[n] = NONE
		:: copy[n] == SERVES || copy[n] == VERIFIES -> copy[n] = FROZEN
		:: else
		fi }
	:: atomic { late[n] != 0 ->
		printf("the preempt of %d lands\n", n);
		key = (key == victim[n] -> late[n] : key); late[n] = 0; victim[n] = 0 }
	/* What still acts across a break is stopped before its node has a lease again. */
	:: atomic { !member[n] && !acts(n) ->
		printf("%d is back\n", n);
		member[n] = true; leased[n] = true }
	:: atomic { member[n] && copy[n] == FROZEN && may_resume(n) ->
		printf("%d is to resume it\n", n);
		copy[n] = VERIFIES }
	:: atomic { copy[n] == VERIFIES && has_key(n) ->
		printf("%d resumes\n", n);
		serve(n) }
	/* A stop, a failure, a lost key, or a decision for another node. */
	:: atomic { copy[n] != NONE ->
		printf("the copy of %d ends\n", n);
		copy[n] = NONE }
	od
}

init {
	atomic { run node(0); run node(1); run node(2) }
}
