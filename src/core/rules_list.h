/* SPDX-License-Identifier: Apache-2.0 */
/* The list of safety rules: X(name, clause, what goes wrong without the rule). A clause refers to a page in
 * docs/internals: arbitration.md, membership.md with the prefix M., or scheduler.md with the prefix G. */
#ifndef QD_CORE_RULES_LIST_H
#define QD_CORE_RULES_LIST_H

#define QD_RULES(X)                                                                                          \
	X(LEASE_NEEDS_RENEWAL, "3", "reading alone renews the lease")                                        \
	X(LEASE_FROM_SEND, "3", "the lease counts from the answer, not from sending the REGISTER")           \
	X(LEASE_STOP, "2", "the defender does not stop when its lease is used up")                           \
	X(WATCHDOG_IN_LEASE, "2", "the watchdog is fed for longer than the lease lasts")                     \
	X(RESET_IN_LEASE, "2", "the machine is reset no earlier than everything must have stopped")          \
	X(PREEMPT_SEEN_KEY, "3", "the preempt names the current key, not the one that is C old")             \
	X(PREEMPT_AGE, "2", "a challenger preempts before its observation is C old")                         \
	X(START_WAIT, "2", "unfenced work starts before the observation is W old")                           \
	X(VERIFY_HOLDER, "1", "GOOD to PREEMPT or RESERVE is taken for ownership")                           \
	X(LAST_ROUND, "3", "ownership is announced without the full round after the record")                 \
	X(TAKEOVER_EXPIRES, "3", "a takeover is announced later than C - slack after its preempt")           \
	X(TAKEOVER_LEASE, "3", "a new owner's lease counts from its announcement")                           \
	X(RECORD_BEFORE_ANNOUNCE, "3", "ownership is announced without a record")                            \
	X(EPOCH_ABOVE_ALL, "1", "the epoch is made from the own record only")                                \
	X(PREEMPT_OTHER_KEYS, "3", "the loser's other keys stay registered")                                 \
	X(RENEWAL_AMBIGUOUS, "4.1", "a renewal that timed out counts as executed")                           \
	X(RENEWAL_FRESH, "3", "a key whose registration may have failed is used again")                      \
	X(FENCED_STAYS_OUT, "4.2", "a fenced nexus registers again in the same incarnation")                 \
	X(UNRESERVED_WAIT, "4.3", "an unreserved disk is taken at once")                                     \
	X(UNRESERVED_RESTART, "4.3", "the wait continues across a lost session")                             \
	X(UNRESERVED_RECHECK, "4.3", "after RESERVE nothing is checked again")                               \
	X(RERESERVE_IN_LEASE, "4.3", "the recorded owner reserves again outside its lease")                  \
	X(RERESERVE_RECORDED, "4.3", "any former owner reserves again at once")                              \
	X(OBSERVATION_GENERATION, "4.15", "the observation of a key continues when PRGENERATION goes back")  \
	X(OBSERVATION_RECORD, "4.15", "an observation continues across a takeover that the target forgot")   \
	X(OBSERVATION_RESTART, "4.15", "the observation of a key continues across a lost session")           \
	X(RENEWAL_RECORDED, "4.20", "a renewal that the target does not count is not recorded")              \
	X(OBSERVATION_REWRITE, "4.20", "an observation continues across a recorded renewal")                 \
	X(OWN_KEY_UNCOUNTED, "4.20", "a RESERVE is taken back unless the new key was counted")               \
	X(RESERVE_AFTER_PREEMPT, "4.20", "a disk that a preempt left unreserved is waited for again")        \
	X(RESERVE_WHEN_LAPSED, "4.20", "that disk is reserved by a poll that was sent before C")             \
	X(RELEASE_AFTER_STOP, "4.11", "the disk is released before the stop is verified")                    \
	X(RELEASE_IN_LEASE, "4.11", "an owner whose lease is over still writes that it has released")        \
	X(RELEASE_AFTER_WAIT, "4.11", "a new owner releases the disk before its own wait is over")           \
	X(RELEASED_NO_WAIT_ONLY_NEWEST, "4.3", "any released record, not only the newest, needs no wait")    \
	X(LATE_COMMANDS, "4.14", "a nexus is used again before its late command is dead")                    \
	X(RECORD_NEWER_STOPS, "4.15", "a holder whose epoch is below the newest record goes on")             \
	X(REPREEMPT_IN_LEASE, "4.15", "the recorded owner preempts again outside its lease")                 \
	X(NEW_INCARNATION, "1", "the incarnation is not raised after a loss of ownership")                   \
	X(COPIED_IDENTITY, "4.5", "a second machine with this node id takes part in arbitration")            \
	X(REPLACEMENT_RECORDED, "4.5", "a machine gets a vote before the disk records the replacement")      \
	X(LATER_MACHINE, "4.5", "a machine that was replaced still takes the disk")                          \
	X(RECORD_TIMES, "2", "a challenger uses its own times, though the owner's are longer")               \
	X(RECORD_INHERITS, "2", "the record of a successor hides the longer lease of the last holder")       \
	X(RECORD_ALTERNATES, "3", "both copies of a record are written to one sector")                       \
	X(ABORT_WITH_PREEMPT, "4.8", "PREEMPT is sent where PREEMPT AND ABORT is supported")                 \
	X(DISK_NAMED, "4.17", "another quorum disk is used than the configuration names")                    \
	X(DISK_COPY, "4.17", "a copy of the quorum disk on another LUN is used")                             \
	X(DISK_FOLLOWS, "4.17", "any quorum disk of this cluster is accepted as a replacement")              \
	X(DISK_OLDER, "4.17", "an older copy of the quorum disk is used")                                    \
	X(DISK_KNOWN, "4.17", "a node that only watches does not store the disk's identity")                 \
	X(LEFTOVERS_FIRST, "4.18", "with the disk alone, an earlier start's work counts as stopped")         \
	X(WITNESS_EPOCH, "M.6", "the witness grants an epoch that is not above its own")                     \
	X(WITNESS_DURABLE, "M.6", "the witness answers a grant before it is durable")                        \
	X(WITNESS_START, "M.6", "a restarted witness assumes that no node holds the lock")                   \
	X(WITNESS_OWN_STORE, "M.6", "a witness grants from a store that is not its own")                     \
	X(WITNESS_TAG, "M.6", "the witness lets the tag go back")                                            \
	X(LOCK_NEWEST, "M.6", "a node without the newest configuration blocks the lock")                     \
	X(LEFT_OVER, "M.6", "an earlier cluster's configuration stays the newest on the disk")               \
	X(TOKENS_GO_ON, "M.6", "a new cluster on a used disk reuses its epochs")                             \
	X(WITNESS_RAISES, "M.6", "a restored node stays below its incarnation at the witness")               \
	X(WITNESS_TELLS_QUIET, "M.6", "a second machine with one id learns how to displace the first")       \
	X(ECHO, "M.2", "an exchange is completed by the echo of any number")                                 \
	X(SESSION, "M.2", "replays and packets of other sessions count as new")                              \
	X(PROMISE_DURABLE, "M.1", "a promise, view or configuration is sent before it is durable")           \
	X(NO_VOTE_WHEN_NEW, "M.1", "a node with a new or foreign store votes")                               \
	X(SETS_AGREE, "M.3", "a view is proposed before its members have the same candidate set")            \
	X(LEAVER_UNAWARE, "M.3", "a leaving node that has missed the end of its vote blocks every view")     \
	X(LEAVER_AHEAD, "M.3", "a leaving node with the only newest configuration is left out")              \
	X(ALL_PROMISE, "M.3", "a quorate part of the set is enough to promise")                              \
	X(PROMISE_BINDS, "M.3", "a node that promised takes a view of a lower epoch")                        \
	X(NEWEST_TAG, "M.3", "the proposer's own configuration decides, not the newest of the promises")     \
	X(OLD_AND_NEW, "M.3", "a change of votes needs only the new majority")                               \
	X(TAG_RISES, "M.3", "an older configuration is installed over a newer one")                          \
	X(INCARNATIONS_COUNT, "M.3", "a view that names an earlier incarnation is installed")                \
	X(ANSWER_PROMISED, "M.4", "a node that promised a higher epoch answers the old leader")              \
	X(PROOF_FROM_START, "M.4", "the lease counts from the answers, not from the request")                \
	X(LEASE_ENDS, "M.4", "a lease does not end by itself")                                               \
	X(ANSWER_FORGOTTEN, "M.4",                                                                           \
	  "a lease counts from the late repeat of a round that was answered before")                         \
	X(MEMBER_LEASE, "M.4", "a member's lease counts from the arrival of PROVED")                         \
	X(GRANTED_ECHO, "M.5", "a leader does not count the leases that it granted")                         \
	X(GRANTED_START, "M.5", "a restarted node assumes that it has renewed no lease")                     \
	X(AGES_TRAVEL, "M.5", "ages are not passed on")                                                      \
	X(TIEBREAKER_RECORDED, "M.5", "the key shown after a roll-back counts as the last owner's")          \
	X(TIEBREAKER_TAKEN, "M.5", "a take that was given up hides the holder before it")                    \
	X(TIEBREAKER_AGES, "M.5", "a tiebreaker's ages are forgotten when it stops counting")                \
	X(WITNESS_LEADER, "M.5", "a brief holder of the lock hides the leader before it")                    \
	X(WAIT_FOR_DEAD, "M.5", "unfenced work starts without waiting for nodes outside the view")           \
	X(RELEASE_UNCOUNTED, "M.6", "the disk is released while a lease depends on it")                      \
	X(DISK_EPOCH, "M.6", "a view with the disk's vote is below an earlier owner's proposal")             \
	X(DISK_ROUND, "M.6", "the disk votes by a renewal older than the proposal's epoch")                  \
	X(PROMISED_WAITS, "M.3", "a promise to a node that was removed holds up every other proposal")       \
	X(RESET_JOINS, "M.4", "a node that waits for its reset leads, and proves no quorum")                 \
	X(LEFTOVER_YIELDS, "M.4", "a leftover that is stuck keeps the quorum disk from the others")          \
	X(LEFTOVER_PROVES, "M.4", "a leftover that is stuck keeps its node from proving quorum")             \
	X(LEFTOVER_OLD_LEASE, "M.4", "a leftover gets the lease of a later view, and outlasts its own")      \
	X(PROMISE_FREED, "M.3", "a promise to a node that cannot be quorate holds up one that can")          \
	X(PERSIST_GIVES_UP, "M.3", "a node waits for ever for a text whose leader is gone")                  \
	X(TEXT_GONE, "M.3", "a node that lacks a text stores no promise after its leader's death")           \
	X(FALLEN_MEMBER, "M.3", "a leader does not readmit a member that lost its view")                     \
	X(FALLEN_UNINSTALLED, "M.3", "a member that promised higher before it installed stays out for ever") \
	X(DOOMED_STORE, "M.3", "a view that works is given up for one that too few can store")               \
	X(STUCK_AT_ONCE, "M.3", "a new view waits for a store that is known to hang")                        \
	X(VOTES_SPARE_STORE, "M.3", "dynamic votes push out a member that cannot store them")                \
	X(DOOMED_SET, "M.3", "a set whose votes do not count proposes views for ever")                       \
	X(CHANGE_VOTERS, "M.7", "an operator's change counts on votes that are not given yet")               \
	X(DOOMED_CHANGE, "M.7", "dynamic votes begin a change that the old majority cannot complete")        \
	X(VOTES_AWAIT_VIEW, "M.7", "a member loses its vote by a restart, as if it were leaving")            \
	X(DISK_KEPT, "M.6", "a proposer releases a disk whose vote it has not stored yet")                   \
	X(IDLE_HOLDER, "M.6", "a node that may not propose keeps the disk from the others")                  \
	X(LOCK_LASTS, "M.6", "the witness grants its lock before the holder's lease is over")                \
	X(LOCK_GROWS, "M.6", "a renewal that named shorter times proves the lock for longer ones")           \
	X(YIELDED_LASTS, "M.6", "a yielded lock is granted before leases with longer times end")             \
	X(SUCCESSOR_DIES, "M.8", "the disk is released to all, though only the successor knows the leases")  \
	X(DISK_OUTGROWN, "M.6", "the disk counts in a view beyond the range of its owner's epoch")           \
	X(TIEBREAKER_TAG, "M.6", "the tiebreaker counts before it has the view's tag")                       \
	X(VOTER_FOLLOWED, "M.6", "a tiebreaker votes although it missed the views of the voting one")        \
	X(VOTER_GOES, "M.6", "during a change of the model any tiebreaker votes as the old one")             \
	X(VOTER_COMES, "M.6", "a node that missed the end of such a change accepts any tiebreaker")          \
	X(VOTER_FIRST, "M.6", "a second leader accepts any unused tiebreaker as the first one")              \
	X(VOTER_AGAIN, "M.6", "a tag from before a change of the model identifies the new tiebreaker")       \
	X(VOTER_RETURNS, "M.6", "a node that gets its vote back counts the tiebreaker that it last knew")    \
	X(CHANGE_RENEWED, "M.7", "votes go to a disk whose last renewal is older than the running lease")    \
	X(VOTER_SEEN, "M.6", "a copy of the tiebreaker votes although the leader held another one")          \
	X(VOTER_STORED, "M.6", "a member that restarts counts the tiebreaker that was replaced")             \
	X(VOTER_RENEWED, "M.6", "a copy of the witness votes because it renews the lock")                    \
	X(VOTER_ASKED, "M.6", "the lock of another witness keeps a proposer from asking the voting one")     \
	X(VOTER_ADOPTED, "M.6", "a new tiebreaker votes before the members have polled it")                  \
	X(VOTER_CONFIRMED, "M.6", "a witness votes as soon as it is confirmed")                              \
	X(VOTER_TWICE, "M.6", "another witness votes in a view whose lock the former one shows")             \
	X(PARTITION_IN_TIME, "M.6", "a view continues from an older configuration than the witness's")       \
	X(DONE_EVERYWHERE, "M.7", "a change is called done before every member has it")                      \
	X(CHANGE_IS_ANSWER, "M.7", "accepting a change does not count as renewing the leader's lease")       \
	X(ROUNDS_GROW, "M.4", "a round with shorter times proves a lease with longer ones")                  \
	X(TIMES_EVERYWHERE, "M.7", "a leader uses longer times before every member has them")                \
	X(ONE_CHANGE, "M.7", "a change of votes begins before the one before is final")                      \
	X(CHANGE_ANSWERED, "M.7", "a change that a new view overtook gets no reply")                         \
	X(FORCE_FAILED, "M.7", "a force is reported as failed while its write is in progress")               \
	X(FORCE_ALIVE, "M.7", "a quorum is forced although another node is seen to live")                    \
	X(FORCE_CLOCK, "M.7", "two forces from one backup give the same epoch")                              \
	X(FORCE_DISK, "M.7", "a force stays below the epochs that the quorum disk shows")                    \
	X(FORCE_BY_TAG, "M.7", "a promise to a later force counts as a lead over the clock")                 \
	X(FORCE_WHOLE_STEPS, "M.7", "a force from a newer backup leads the clock by more")                   \
	X(FORCE_IN_STEP, "M.7", "each force puts the epoch months ahead of the clock")                       \
	X(WORK_INTERRUPTED, "M.5", "a new lease continues work although another view was led in between")    \
	X(LEFT_EPOCH, "M.8", "a late LEASE_ENDED clears what is known of a later start")                     \
	X(SUCCESSOR_KNOWS, "M.8", "the successor gets the tiebreaker before it has all promises")            \
	X(REMOVED_RESIGNS, "M.8", "a removed node without a successor keeps leading and keeps the disk")     \
	X(SHORT_HOLDER, "M.6", "a node with too few votes by the disk's configuration keeps the disk")       \
	X(LEAVER_HANDS_OVER, "M.8", "a leader without a vote leaves the sets before its hand-over")          \
	X(LEAVER_WAITS, "M.8", "a node leaves before the others are quorate without it")                     \
	X(LEAVER_RENEWS, "M.8", "a leader that leaves stops renewing the witness while something runs")      \
	X(ALL_LEAVE_HEARD, "M.8", "of nodes that are shut down together, the last one keeps all votes")      \
	X(ALL_LEAVE_TOGETHER, "M.8",                                                                         \
	  "of nodes that are shut down together, one with a slow stop makes a view alone")                   \
	X(LEAVER_NOT_NEEDED, "M.8", "a leader keeps the only vote during its last stop")                     \
	X(VOTES_STAY, "M.8", "a node leaves while the stop of another one needs its vote")                   \
	X(UNFIT_HANDS_OVER, "M.8", "a leader that cannot use the configuration keeps leading")               \
	X(STRANDED_LEADS, "M.8", "a leader without memory risks its groups for a hand-over")                 \
	X(UNFIT_LAST, "M.3", "a node that cannot use the configuration proposes before those that can")      \
	X(FLAGS_BY_FEATURE, "M.2", "a node is sent flags that its program refuses")                          \
	X(CARRIER_YIELDS, "M.6", "a holder without carrier keeps the vote from a challenger that has one")   \
	X(CARRIER_BIDS, "M.6", "a challenger without carrier takes the vote from a holder that lives")       \
	X(LEFTOVERS_RUN, "M.5", "an earlier start's work counts as stopped")                                 \
	X(RUNS_STOPS_START, "M.5", "work starts while a member reports that it may still run there")         \
	X(PAUSED_STARTS, "M.8", "a paused node starts work")                                                 \
	X(QUIET_VIEWS, "M.4", "a returning node ignores a view that has taken groups over")                  \
	X(RETURN_TOGETHER, "M.4", "the first nodes that hear each other again make a view at once")          \
	X(RETURN_TIEBREAKER, "M.4", "a node that gets the tiebreaker back takes over at once")               \
	X(LATE_STOP_RETURNS, "M.4", "a node stays out of service after a stop that was late")                \
	X(GROUP_SUSPENDS, "G.4", "a group that could be suspended is stopped when the lease ends")           \
	X(SUSPEND_ALL, "G.4", "a group is suspended although one of its resources cannot be")                \
	X(SUSPEND_PROVED, "G.4", "a suspension that has failed counts")                                      \
	X(SUSPEND_SEEN, "G.4", "a frozen client of a container engine counts as harmless")                   \
	X(SUSPEND_FORESEEN, "G.4", "what is known to need a stop is frozen first")                           \
	X(SUSPEND_WATCHED, "G.4", "what somebody else has thawed runs on")                                   \
	X(SUSPEND_USERS_FIRST, "G.4", "a group is frozen under one that runs after it and still stops")      \
	X(SUSPEND_FINISHES, "G.4", "a stop cancels a suspension that is in progress")                        \
	X(SUSPENDED_KILLED, "G.4", "what was suspended is thawed for its stop")                              \
	X(RESUME_UNBROKEN, "G.4", "a group resumes although a view was led without its node")                \
	X(RESUME_SOLE_OWNER, "G.4", "a group that no other node can have had is killed after a break")       \
	X(RESUME_SAME_TEXT, "G.4", "a group resumes although it may have had another owner meanwhile")       \
	X(RESUME_BY_KEYS, "G.4", "a group whose disks would show another owner is killed after a break")     \
	X(RESUME_DECIDED, "G.4", "a group resumes by its keys while another node may be starting it")        \
	X(RESUME_KEYED_ALL, "G.4", "a service that needs no disk resumes by the keys of its group")          \
	X(RESUME_BLAMELESS, "G.4", "a disk that another node has had meanwhile counts as a failure")         \
	X(SUPERSEDED_ENDS, "G.4", "a frozen copy keeps its locks from the next owner")                       \
	X(SUPERSEDED_BY_DISK, "G.4", "a frozen copy outlives the takeover of its disk")                      \
	X(RESUME_WAITS, "G.4", "a group that has resumed restarts a resource without its `after`")           \
	X(RESUME_FIRST, "G.4", "a group counts as online before it has resumed")                             \
	X(STUCK_HARMLESS, "G.4", "everything that is stuck counts as harmless")                              \
	X(EVICTS, "G.19", "a group stays on a node that has lost its disks")                                 \
	X(LACK_EXCUSES, "G.19", "a lost carrier is a failure of the address")                                \
	X(LACK_LASTS, "G.19", "a group moves at the first check without a carrier")                          \
	X(LACK_ENDS, "G.19", "a group leaves for the lost link of a resource that stays down")               \
	X(LACK_REPROBED, "G.19", "a group moves to a node that has lost its carrier, too")                   \
	X(LACK_UNSEEN, "G.19", "a probe that has missed an outage makes its node the better one")            \
	X(LACK_UNPROBED, "G.19", "a node that has not probed yet counts as better off")                      \
	X(PLACE_UNDOUBTED, "G.19", "a start is tried on a node whose probe has said no")                     \
	X(CHALLENGE_REACHED, "G.27",                                                                         \
	  "a group starts at the challenge before its last owner's lease has ended")                         \
	X(CHALLENGE_STEADY, "G.27",                                                                          \
	  "a group starts at the challenge of longer times than its last owner has had")                     \
	X(CHALLENGE_KEYED, "G.27", "a group starts at the challenge although no disk fences it")             \
	X(CHALLENGE_HURRIES, "G.27",                                                                         \
	  "a group that its next owner starts at the challenge takes its time to stop")                      \
	X(CHALLENGE_BREAKS, "G.27", "a group resumes after another node has started it at the challenge")    \
	X(FAILBACK_BEST, "G.20", "a move by hand is undone by the reboot of a third node")                   \
	X(MEMORY_EVICTS, "G.19", "a group stays on a node that has run out of memory")                       \
	X(MEMORY_LASTS, "G.19", "a group moves when its node is short of memory for a moment")               \
	X(MEMORY_ALL_USED, "G.19", "a group moves because some cgroup has reached its own limit")            \
	X(MEMORY_SHAKY, "G.19", "a group moves to a node that is short of memory, too")                      \
	X(MEMORY_EXCUSES, "G.19", "a check that waits for memory is a failure of the service")               \
	X(UNREADABLE_EXCUSES, "G.19", "a check that cannot be read from disk is a failure of the service")   \
	X(UNREADABLE_EVICTS, "G.19", "a group stays on a node that cannot read its agents")                  \
	X(UNREADABLE_LASTS, "G.19", "a group moves before the others have probed their disks")               \
	X(UNREADABLE_TAKER, "G.19", "a group moves to a node whose system disk fails, too")                  \
	X(UNREADABLE_RESET, "G.19", "a group is killed although only a reset could free it")                 \
	X(EVICT_FOR_READER, "G.19", "a group leaves its node although no other one reads its disks")         \
	X(EVICT_RESUMING, "G.19", "a group stays on a node while its resume hangs on the lost disks")        \
	X(EVICT_HARMLESS, "G.19", "an evicted group starts elsewhere before it is harmless")                 \
	X(PROBE_STEADY, "G.19", "the first answer of a disk counts as steady access")                        \
	X(PROBE_FRESH, "G.19", "the prober's last report counts for ever")                                   \
	X(DISKS_EXCUSE, "G.19", "a service is blamed for a check that waits for its disks")                  \
	X(STUCK_MOVES, "G.4", "a group waits for a stuck stop that is harmless")                             \
	X(PERMIT_EXTENDS, "M.9", "the survivor of two loses its lease with its leader")                      \
	X(PERMIT_UNUSED, "M.9", "a leader waits longer for a member that has extended nothing")              \
	X(PERMIT_OF_TWO, "M.9", "a permit is given where others could continue without its giver")           \
	X(PERMIT_REVOKED, "M.9", "a leader continues alone while a permit covers its key")                   \
	X(PERMIT_PATHS, "M.9", "a key that a permit covers holds again when a path fails")                   \
	X(PERMIT_WAIT, "M.9", "a lease that may have been extended is not waited for")                       \
	X(TIEBREAKER_AT_ONCE, "M.9", "a holder asks its tiebreaker only at the next renewal")                \
	X(PERMIT_OUTLIVES, "M.9", "a leader counts on its member's clock to end a permit")                   \
	X(PERMIT_RESTART, "M.9", "a leader that restarts forgets the permits that it gave")                  \
	X(PERMIT_LAST_USE, "M.9", "a view with a restarted member forgets the lease that it had extended")   \
	X(PERMIT_AGES, "M.9", "a third node that proposes is not told of permits")                           \
	X(PERMIT_EXPIRES, "M.9", "a permit extends a lease for ever")                                        \
	X(PERMIT_ENDS, "M.9", "a permit is used after a promise to another node")                            \
	X(PERMIT_VOTES, "M.9", "a permit is used after a change of votes")                                   \
	X(PERMIT_KEY, "M.9", "a lease is extended whichever key holds the disk")                             \
	X(PERMIT_WATCHED, "M.9", "a lease is extended by a disk that has restarted since the permit")        \
	X(PERMIT_NOTE, "M.9", "a lease is extended before its note is on the disk")                          \
	X(PERMIT_NOTE_FRESH, "M.9", "a note from before the last answer extends a lease")                    \
	X(PERMIT_NOTE_LISTED, "M.9", "the leader looks for a note in PRGENERATION alone")                    \
	X(PERMIT_NOTE_STAYS, "M.9", "a member removes its note while its extended lease may run")            \
	X(PERMIT_COUNTED, "M.9", "permits are used on a target that does not count renewals")                \
	X(PERMIT_LOCK, "M.9", "a lease is extended whoever holds the witness, and whichever it is")          \
	X(PERMIT_OVERDUE, "M.9", "a lease is extended while the leader renews at the witness")               \
	X(GROUP_TOKEN, "G.1", "a member accepts an outdated decision about a group")                         \
	X(GROUP_REPORTED, "G.2", "a leader decides before every member has reported")                        \
	X(GROUP_ECHO, "G.2", "offline counts from a member that has not accepted its decision")              \
	X(GROUP_NAMED_CLAIMS, "G.2", "a probe in maintenance hides the owner from a new leader")             \
	X(GROUP_UNPLANNED, "G.2", "an old plan is shown for a group that the leader does not know")          \
	X(GROUP_PLAN_VOID, "G.2", "a plan from before a break is shown")                                     \
	X(GROUP_OVERTAKEN, "G.2", "a late report from before a decision stops the group")                    \
	X(GROUP_OUTSIDE, "G.3", "a group starts while a node outside of the view may still run it")          \
	X(MAINTENANCE_AGREED, "G.7", "maintenance takes effect before its configuration is agreed")          \
	X(CHANGE_TAKEN_BACK, "G.21", "a maintenance ends before its node has taken the group back")          \
	X(CHANGE_IS_OFF, "G.21", "a member of the view is believed to be switched off")                      \
	X(CHANGE_UNCHANGED, "G.22", "a group gets another definition during its maintenance")                \
	X(CHANGE_OWNER_HEARD, "G.22", "a maintenance begins on a node that was not asked what it runs")      \
	X(CHANGE_SUCCESSOR, "G.23", "a resource goes to another group before it was stopped")                \
	X(CHANGE_LEFTOVER, "G.23", "a resource goes to another group while a member still stops it")         \
	X(CHANGE_OUTSIDE, "G.23", "a group gains a resource while a node outside may stop it")               \
	X(CHANGE_INHERITED, "G.23", "a restart of quorumd lets another group have what is stuck")            \
	X(CHANGE_RESTARTED, "G.23", "a group gains a resource while an earlier runner may stop it")          \
	X(CHANGE_NEW_GROUP, "G.23", "a group is added while a node may stop it under its former name")       \
	X(CHANGE_BEHIND, "G.23", "a node validates a change before it has applied the previous one")         \
	X(CHANGE_OUTDATED, "G.23", "a resource is given away that an outdated table is about to start")      \
	X(CHANGE_EMPTY, "G.23", "a restarted node reports a group offline that its table lacks")             \
	X(LEAVES_EMPTY, "G.23", "a node without groups leaves as if no earlier runner were at work")         \
	X(LEAVES_STUCK, "G.23", "a node that leaves with a stuck group says that all has stopped")           \
	X(CHANGE_SHARED, "G.24", "two groups get one address, unit or mount point")                          \
	X(CHANGE_NODE, "G.25", "a node is removed while something may run there")                            \
	X(GROUP_MOVE_WAITS, "G.20", "a new view cancels a move that waits for dependent groups")             \
	X(GROUP_MOVE_LASTS, "G.20", "a new view forgets the target of a manual move")                        \
	X(MAINTENANCE_LEFTOVER, "G.7", "a maintenance ends while its group stops without a lease")           \
	X(MAINTENANCE_RUNNER, "G.7", "a maintenance ends before the runner has taken the group back")        \
	X(MAINTENANCE_SHOWN, "G.7", "a maintenance is not shown while another node probes its group")        \
	X(MAINTENANCE_CURRENT, "G.7", "a maintenance ends by a report from before its first change")         \
	X(MAINTENANCE_STOPPED, "G.7", "a group that is found stopped in maintenance may start elsewhere")    \
	X(MAINTENANCE_GIVEN_UP, "G.7", "what an operator has started beside a failed start is not stopped")  \
	X(MAINTENANCE_REPROBES, "G.7", "what an operator has started in maintenance is started again")       \
	X(MAINTENANCE_CONFIRMED, "G.7", "missing resources start the moment that a maintenance ends")        \
	X(MAINTENANCE_UNSAVED, "G.7", "after a maintenance the next runner starts without an order")         \
	X(MAINTENANCE_UNPROVED, "G.7", "after a maintenance an agent that is gone hides a manual start")     \
	X(MAINTENANCE_MOOT, "G.7", "the end of a maintenance starts a stopped group without its base")       \
	X(MAINTENANCE_REVIVED, "G.7", "what is found running after a failed stop is stopped again")          \
	X(MAINTENANCE_UNDECIDED, "G.7", "a copy that stops elsewhere gets the one in maintenance stopped")   \
	X(MAINTENANCE_NO_TARGET, "G.7", "a group stops for a move to a node that only probes it")            \
	X(MAINTENANCE_UNWANTED, "G.7", "the end of a maintenance starts a group that a person has stopped")  \
	X(GROUP_MAINTENANCE, "G.7", "a group starts although it is in maintenance on an absent node")        \
	X(GROUP_PROBED, "G.3", "a probe in maintenance counts as proof that no node outside runs it")        \
	X(GROUP_ENDED, "G.7", "a group that ended in maintenance restarts under its old token")              \
	X(GROUP_BEHIND, "G.8", "a group starts by a configuration that was replaced")                        \
	X(GROUP_LATE, "G.1", "what runs is moved, and the best node passed over, by a new configuration")    \
	X(GROUP_OWNERS, "G.12", "a group starts on a node that is none of its owners")                       \
	X(GROUP_STAYS, "G.5", "a member stops its groups while it has no leader")                            \
	X(GROUP_FARM_LAST, "G.6", "a drain stops the last instance of a farm")                               \
	X(GROUP_FARM_WHOLE, "G.6", "a drain stops an instance beside one that is online in part")            \
	X(GROUP_HELD, "G.13", "a group starts again at once where it was given up")                          \
	X(GROUP_FAILOVERS, "G.13", "a group fails over more often than failover_threshold")                  \
	X(GROUP_LAST_RESORT, "G.13", "a group stays down beside a node that gave it up earlier")             \
	X(GROUP_ONE_TRY, "G.13", "a banned node is tried again and again")                                   \
	X(GROUP_REDEFINED, "G.13", "a group stays failed when its definition is corrected")                  \
	X(GROUP_CAUSE_GONE, "G.13", "a group stays failed when the cause of its failures is gone")           \
	X(FIRST_TIMEOUT_MOVES, "G.13", "a start that never worked here times out again and again")           \
	X(FIRST_TIMEOUT_RETURNS, "G.13", "one timed-out start on each node ends all attempts")               \
	X(GROUP_ONE_ATTEMPT, "G.13", "what is not installed is started again in place")                      \
	X(GROUP_NO_OWNER, "G.12", "a node is asked about a group that it never ran and does not own")        \
	X(GROUP_FORMER_OWNER, "G.12", "a former owner is not asked about a group that it has started")       \
	X(GROUP_STALL, "G.13", "a service is blamed for a check that its node failed to complete")           \
	X(GROUP_STALL_ENDS, "G.13", "checks that hang together are repeated for ever")                       \
	X(CHECK_UNFORKED, "G.13", "a service is blamed for a check that its node could not fork")            \
	X(START_AT_EXEC, "G.13", "a command that hangs before its exec counts as started")                   \
	X(UNEXECUTED_START, "G.14", "a start that hangs before its exec leaves its group stuck")             \
	X(DEADLINE_ANSWERS, "G.13", "a start or check that survives SIGKILL never times out")                \
	X(HANG_AWAITS_PROBER, "G.13", "a check is blamed for a pause of the disks that is not noticed yet")  \
	X(HANG_AFTER_SILENCE, "G.13", "a check is blamed for two pauses of the disks in a row")              \
	X(GROUP_RESTS, "G.11", "groups move again and again for one that never starts")                      \
	X(GROUP_EARLY, "G.15", "all of a group starts while its disks are recovered")                        \
	X(GROUP_AWAITS, "G.15", "a disk is taken early from a node that is coming back")                     \
	X(GROUP_OPENS, "G.15", "a recovering group starts fully while a member still stops it")              \
	X(GROUP_TWIN, "G.16", "a group's disk is taken with a key that another machine has")                 \
	X(GROUP_PATHS_AGREE, "G.16", "a disk is taken though its paths keep reservations apart")             \
	X(GROUP_ABOVE_ALL, "G.16", "a group that gains a disk has a token below the disk's last one")        \
	X(GROUP_NEW_DISK, "G.16", "a group that runs takes a new disk under its old token")                  \
	X(GROUP_PATH_ADMITTED, "G.16", "a fenced node lets itself in again on a path that had no key")       \
	X(GROUP_NVME_TYPE, "G.16", "an NVMe disk is held by a type under which keys cannot be removed")      \
	X(GROUP_PREEMPT_GAP, "G.16", "a preempt that left a data disk unreserved counts as abort")           \
	X(SET_MAJORITY, "G.16", "half of the disks of a set are enough")                                     \
	X(SET_ALL_REACHABLE, "G.16", "a set starts beside a disk that answers and is not taken")             \
	X(SET_SUPERSEDED, "G.16", "a set runs on although a later start has taken one of its disks")         \
	X(SET_HELD_BEFORE, "G.16", "disks that nobody has held make the majority of a set")                  \
	X(SET_CONTINUES, "G.16", "a resource runs on when most of its disks are exchanged")                  \
	X(GROUP_TWINS_RACE, "G.16", "two machines that come at once with one key both take a group's disk")  \
	X(GROUP_PROVED, "G.14", "an agent's report of a stop is believed without a check")                   \
	X(STRAY_STANDBY, "G.14", "a copy that somebody starts on a standby runs on")                         \
	X(STRAY_AT_START, "G.14", "a start takes a copy that already runs for its own")                      \
	X(STRAY_ANSWER_ENDS, "G.14", "a start relies on a standby probe of long ago")                        \
	X(STRAY_FIRST, "G.14", "a file system is mounted over a stray copy's files")                         \
	X(GROUP_UNCHECKED, "G.14", "what an earlier runner started is stopped if it cannot be checked")      \
	X(GROUP_AS_STARTED, "G.14", "after a restart a group is checked by a newer definition than its own") \
	X(GROUP_CRASH, "G.13", "a command whose main process has failed is online while a child lives")      \
	X(MAINTENANCE_BEFORE_FREEZE, "G.7", "a freeze misses what was started by hand in maintenance")       \
	X(MAINTENANCE_RESTORED, "G.7", "the next runner misses what was started by hand in maintenance")     \
	X(MAINTENANCE_BY_HAND, "G.7",                                                                        \
	  "a command starts beside a copy that an operator started in maintenance")                          \
	X(MAINTENANCE_CGROUP, "G.7", "the work of a quorumd in another cgroup counts as stopped")            \
	X(CHANGE_OLDER_LEADER, "G.21", "no node validates a change while an earlier release leads")          \
	X(PATHS_SHARE, "4.9", "the quorum disk is used though its paths keep reservations apart")            \
	X(PATHS_BEFORE_TAKE, "4.9", "a takeover is announced before the paths were compared")                \
	X(ADOPT_LATER, "G.18", "a quorumd that began without groups renews what it inherits")                \
	X(ADOPT_IN_TIME, "G.18",                                                                             \
	  "a group is adopted that was removed, added and started elsewhere meanwhile")                      \
	X(ADOPT_EPOCH, "G.18", "a group is adopted that ran by a lease of another view than the last one")   \
	X(ADOPT_OLD_LEASE, "G.18", "an earlier quorumd's work gets the new lease without being adopted")     \
	X(ADOPT_DEADLINE, "G.18", "what is not adopted gets more time to stop by a new lease")               \
	X(RESTART_GRACE, "G.18", "a view drops a node the moment that a member restarts")                    \
	X(RESTART_GRACE_EACH, "G.18", "the grace for one restart runs out during the next")                  \
	X(RESTART_CALLS, "G.18", "a restarted node is heard only with the next heartbeat")                   \
	X(FIRST_EXCHANGE_LATE, "M.2", "a late answer drops a link that has just come up")                    \
	X(RESTART_ADOPTED, "G.18", "a second restart in place stops what the first one has not adopted yet") \
	X(RESTART_CHANGED, "G.18", "a restart in place cuts the change of a group short")                    \
	X(RESTART_IN_TURN, "G.18", "restarts overlap, so that no view forms within the old leases")          \
	X(ADOPT_NO_WAIT, "G.18", "the last node sits out its join wait while the old lease ends")            \
	X(ADOPT_STOPS, "G.18", "a stop that is under way keeps the other groups from being adopted")         \
	X(ADOPT_ENDS, "G.18", "a slow or stuck leftover keeps its node from starting any group")             \
	X(ADOPT_LAST, "G.18", "groups are adopted while other leftovers still have to stop")                 \
	X(ADOPT_UNSETTLED, "G.18", "a start or stop that the runner's death interrupted counts as stopped")  \
	X(ADOPT_SUSPENDED, "G.18", "a hand-over interrupts the suspension of a group that is being stopped") \
	X(ADOPT_AS_STARTED, "G.18", "a group that is being changed is adopted by its new definition")        \
	X(ADOPT_EACH, "G.18", "the slow stop of a changed group costs the others their lease")               \
	X(GROUP_APART, "G.9", "a group starts where an `apart` group still runs")                            \
	X(GROUP_AFTER, "G.10", "a group starts while one that it runs after is not online")                  \
	X(GROUP_AFTER_SILENT, "G.10", "a group starts after one whose node has long been silent")            \
	X(GROUP_RESTARTED_SILENT, "G.10", "the last report of a member counts after its reboot")             \
	X(GROUP_STUCK_BLOCKS, "G.9", "a group whose base is stuck keeps others off its target")              \
	X(GROUP_FARM_ELSEWHERE, "G.10", "a group counts as blocked by an instance on a dead node")           \
	X(GROUP_AFTER_FARM, "G.10", "a group starts before the farm's instance on its node is online")       \
	X(GROUP_FARM_USED, "G.10", "an instance starts while a dependent group runs on its node")            \
	X(GROUP_USED, "G.10", "a group starts while a dependent group still runs")                           \
	X(SHUTDOWN_OWN_TABLE, "G.10", "a shutdown stops a group under one that the leader does not know")    \
	X(SHUTDOWN_USERS_FIRST, "G.10", "a shutdown stops a group under one that runs after it")             \
	X(GROUP_RETURN_AWAITED, "G.10", "a group stops for one that still works outside the view")           \
	X(GROUP_TOGETHER, "G.11", "a group starts while a colocated group runs elsewhere")                   \
	X(PROOF_REPEATED, "M.4", "a proof round that has lost a packet renews no lease")                     \
	X(MEMBERS_STAY, "M.2", "between two leaders, a node from outside takes the place of a member")       \
	X(LOSSY_LEFT_OUT, "M.2", "a sound node is left out for one whose links lose packets")                \
	X(LOSSY_SUSPECTED, "M.8", "a node is blamed for its losses only once they have a history")           \
	X(LOSSY_FORGETS_GONE, "M.8", "a node is held out for its link to a member that has gone")            \
	X(LOSSY_EXCLUDES_NOBODY, "M.8",                                                                      \
	  "a leader whose links lose packets excludes a node that others hear")                              \
	X(LOSSY_STAYS_OUT, "M.8", "a node whose links lose packets joins again and again")                   \
	X(LOSSY_DISPLACES_NOBODY, "M.8", "a lossy voter keeps a sound node without a vote out")              \
	X(LOSSY_PAIR_REPEATS, "M.8", "the lossy link of a pair goes down")                                   \
	X(SYMPTOMS_AGREED, "M.8", "nodes are ranked by flags that an older release does not see")            \
	X(FLAPS_KEEPS_VOTE, "M.8", "a node that has dropped out too often stays out")                        \
	X(WORKING_VIEW_KEPT, "M.8", "a view that works is given up for a tiebreaker that does not answer")   \
	X(WORKING_VIEW_WAITS, "M.8", "a member is left out whose store returns just after the tiebreaker")   \
	X(STORED_NOT_STUCK, "M.8", "a member is left out just when its store has taken a change")            \
	X(PLACE_FIT, "G.26", "a group goes to an unfit node although another one could have it")             \
	X(RESET_STUCK, "G.26", "a stuck stop is waited for although the machine has a watchdog")             \
	X(RESET_DRAINED, "G.26", "a machine is reset for a stuck stop while other groups work there")        \
	X(RESET_BOUNDED, "G.26", "a reset waits for stops that hang on the system disk")                     \
	X(RESET_WITH_BASE, "G.26", "a reset waits for a group that waits for the stuck one")                 \
	X(RESET_CALLED_OFF, "G.26", "a node stays drained for a reset that a group prevents")                \
	X(RESET_SPARES_WORK, "G.26", "a machine is drained for its reset although a group cannot leave it")  \
	X(RESET_ALONE, "G.26", "a machine is reset although another one has the same symptom")               \
	X(RESET_HEARS_ALL, "G.26", "a node is reset although one outside its view has the same symptom")     \
	X(RESET_KEEPS_QUORUM, "G.26", "a machine is reset although the others need its vote")                \
	X(RESET_ONCE, "G.26", "a group that hangs everywhere has one machine reset after the other")         \
	X(ADDRESS_UNEXECUTED, "G.26", "an address is stuck while its agent cannot be executed")              \
	X(MAINTENANCE_OBSERVES, "G.7", "a service that has ended in maintenance is shown as online")         \
	X(SUSPEND_BEFORE_STOP, "G.4", "a stop overtakes the suspension of what was being checked")           \
	X(FARM_IN_TURN, "G.28", "all instances of a farm restart for a change at once")                      \
	X(FARM_FAILED_FIRST, "G.28", "a change restarts an instance while another has failed")               \
	X(FARM_CHECKS_IN_TURN, "G.28", "all instances of a farm get a new check at once")                    \
	X(FARM_CHECKS_TRIED, "G.28", "a new check goes on before it could time out on the first instance")   \
	X(FARM_CHECKS_AT_ONCE, "G.28", "an instance runs a new check only when that is due")                 \
	X(FARM_CHECKS_PROMPT, "G.28", "a change goes on although a check of its first instance is slow")     \
	X(FARM_RESTART_TRIED, "G.28", "a change goes on before its first instance has been checked")         \
	X(FARM_PROVEN, "G.28", "a repeated change does not wait for the instances that have it")             \
	X(FARM_PROVEN_AGAIN, "G.28", "a change takes the step of its repeat for its own")                    \
	X(FARM_TRIAL_WHOLE, "G.28", "a trial counts the time before another restart")                        \
	X(ORDER_HELD, "G.28", "a stop succeeds although a maintenance keeps its group running")              \
	X(ROLLBACK_WHOLE, "G.28", "a rollback restores a step of a farm's change")                           \
	X(ROLLBACK_ONCE, "G.28", "a second rollback of a farm's failed change undoes an older one")          \
	X(FARM_FRAILEST_FIRST, "G.28", "a change begins beside the only sound instance of a dependent")      \
	X(FARM_ABSENT_LAST, "G.28", "absent instances get a change that has worked nowhere")                 \
	X(FARM_ONE_ORDER, "G.28", "two orders advance the change of one farm")                               \
	X(FARM_AS_WRITTEN, "G.28", "a text with previous_on restarts several instances at once")             \
	X(FARM_STOPS, "G.28", "a change goes on although its instance has failed again")                     \
	X(FARM_PASSED, "G.28", "a change goes on although an earlier instance has failed since")             \
	X(FARM_DEPENDENT_DOWN, "G.28", "a change goes on although a dependent group is still failed")        \
	X(FARM_LAST_SPARED, "G.28", "the last instance is restarted although another has failed")

#endif
