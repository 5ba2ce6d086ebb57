/* SPDX-License-Identifier: Apache-2.0 */
/* The list of trace lines: X(name, level, text). The texts are stable. Placeholders: {a} decimal, {a:x} reservation key
 * in hexadecimal, {a:ms} nanoseconds as milliseconds, {a:node} a node, {a:set} nodes, {a:outcome}, {a:state}, {a:step},
 * {a:reply}, {a:report}, {a:hold}, {a:disk}, {a:group}, {a:cluster}, {a:wait}, {a:refusal}, {a:ask}, {a:verdict},
 * {a:tiebreaker}. */
#ifndef QD_CORE_TRACE_LIST_H
#define QD_CORE_TRACE_LIST_H

#define QD_TRACES(X)                                                                                         \
	X(NONE, DEBUG, "-")                                                                                  \
	X(STATE, NOTICE, "{a:state} -> {b:state}, incarnation {c}")                                          \
	X(LATE_STEP, WARNING, "this step ran {a:ms} ms late: the disk is read again before any action")      \
	X(LOGIN, DEBUG, "path {a}: login, attempt {b}")                                                      \
	X(LOGIN_FAILED, WARNING, "path {a}: login failed ({b:outcome}), again in {c:ms} ms")                 \
	X(PATH_READY, NOTICE, "path {a}: ready")                                                             \
	X(PATH_LOST, WARNING, "path {a}: session lost, {b} commands unanswered")                             \
	X(PATH_SLOW, WARNING, "path {a}: no answer within {b:ms} ms: session torn down")                     \
	X(PATH_BAD, ERROR, "path {a}: {b:disk}: not used")                                                   \
	X(CAPABILITIES, NOTICE, "target: power-loss persistence {a}, from path {b}")                         \
	X(NO_APTPL, WARNING, "target refuses APTPL: reservations do not survive its power loss")             \
	X(NO_ABORT, WARNING, "target refuses PREEMPT AND ABORT: the disk does not fence queued writes")      \
	X(SIGHT_HELD, DEBUG, "saw key {a:x} hold, generation {b}")                                           \
	X(SIGHT_UNRESERVED, NOTICE, "saw no reservation, generation {a}: waiting before reserving")          \
	X(SIGHT_RESTART, NOTICE, "the observation of the disk starts again: {a:outcome} on path {b}")        \
	X(UNIT_ATTENTION, NOTICE, "{a:outcome} on path {b} during {c:step}")                                 \
	X(FOREIGN, ERROR, "reserved by key {a:x}, type {b}, which is not this cluster's: not touched")       \
	X(KNOW_FAILED, ERROR, "the identity of the quorum disk could not be stored: retrying")               \
	X(COPIED_IDENTITY, ERROR, "another machine uses node id {a}: refused, see status for both")          \
	X(INCARNATION_SHOWN, WARNING,                                                                        \
	  "the disk has shown incarnation {a} of this node, above {b}: incarnation raised")                  \
	X(STRIKE, NOTICE, "key {a:x} was not renewed for {b:ms} ms: preempting it")                          \
	X(STRIKE_RELEASED, NOTICE, "key {a:x} of the released epoch {b} holds: preempting it")               \
	X(RESERVE_WAITED, NOTICE, "unreserved for {a:ms} ms: reserve")                                       \
	X(RESERVE_RELEASED, NOTICE, "epoch {a} was released: reserve")                                       \
	X(TAKE_CONFLICT, NOTICE,                                                                             \
	  "{a:step}: reservation conflict: another node was faster, or the holder renewed")                  \
	X(TAKE_FAILED, WARNING, "takeover given up at {a:step}: {b:outcome}")                                \
	X(TAKE_EXPIRED, WARNING, "takeover given up at {a:step}: {b:ms} ms after the preempt")               \
	X(TAKE_NOT_HOLDER, WARNING, "takeover given up: key {a:x} holds, not {b:x}")                         \
	X(TAKE_CHANGED, WARNING, "reserved, but generation went {a} -> {b} meanwhile: release and wait")     \
	X(TAKE_RECORD, WARNING, "reserved, but the record is no longer \"released\": release and wait")      \
	X(CLEANED, DEBUG, "preempted key {a:x}: {b:outcome}")                                                \
	X(OWNER, NOTICE, "owner: epoch {a}, unfenced work in {b:ms} ms")                                     \
	X(ROUND_BAD, WARNING,                                                                                \
	  "renewal failed: register {a:outcome}, reservation {b:outcome}, records {c:outcome}")              \
	X(ROUND_OTHER, WARNING, "renewal: key {a:x} holds the disk, not {b:x}")                              \
	X(GROUP_START, NOTICE, "start the group under epoch {a}")                                            \
	X(GROUP_STOP, NOTICE, "stop the group, {a:ms} ms to do it")                                          \
	X(GROUP_REPORT, NOTICE, "the group: {a:report}, was {b:group}")                                      \
	X(GROUP_FAILED, ERROR, "the group does not run: {a:report}")                                         \
	X(SCRUB, NOTICE, "key {a:x} belongs to no member: preempted, {b:outcome}")                           \
	X(REJOIN_PATH, NOTICE, "key {a:x} is ours on another nexus: preempt it from path {b}")               \
	X(RERESERVE, NOTICE,                                                                                 \
	  "the target forgot our reservation, {a:ms} ms of the lease left: reserve again")                   \
	X(STRIKE_BACK, WARNING, "the target went back in time: key {a:x} holds, the newest record is ours")  \
	X(NEW_INCARNATION_BEATS, NOTICE,                                                                     \
	  "incarnation {a} has used all its renewal numbers: starting a new one")                            \
	X(LOST_HOLDER, WARNING, "ownership lost: key {a:x} holds")                                           \
	X(LOST_RECORD, WARNING, "ownership lost: epoch {a} on the disk is above {b}")                        \
	X(LOST_UNRESERVED, WARNING, "ownership lost: unreserved, and the newest record is of epoch {a}")     \
	X(LEASE_OVER, WARNING, "lease over: the last good renewal began {a:ms} ms ago: stop everything")     \
	X(OFFER, NOTICE, "hand-over: node {a:node} is the successor, offer {b}")                             \
	X(HEIR_READY, NOTICE, "hand-over: node {a:node} has registered key {b:x}")                           \
	X(HEIR_SILENT, WARNING, "hand-over: node {a:node} did not register in time")                         \
	X(HEIR_MODE, NOTICE, "this node is the successor of epoch {a}, offer {b}")                           \
	X(HEIR_OVER, NOTICE, "the hand-over to this node is cancelled")                                      \
	X(REPLY, NOTICE, "hand-over: {a:reply}")                                                             \
	X(RELEASE, NOTICE, "everything is stopped: release epoch {a}")                                       \
	X(RELEASE_FAILED, WARNING, "release: {a:step}: {b:outcome}")                                         \
	X(STORE, DEBUG, "store incarnation {a}")                                                             \
	X(STORE_FAILED, ERROR, "incarnation {a} could not be stored: no ownership before it is")             \
	X(SELF_RESET, ERROR, "the group could not be stopped: this machine must be reset")                   \
	X(STALE_ANSWER, DEBUG, "an answer with id {a} that is not under way: dropped")                       \
	X(SHUTDOWN, NOTICE, "shutting down")                                                                 \
	X(TIMES, NOTICE, "renew is now {a:ms} ms")                                                           \
	X(GIVE_UP, NOTICE, "the quorum disk is not needed here: releasing it")                               \
	X(KEEP_DISK, NOTICE, "the quorum disk is needed here after all")                                     \
	X(CLUSTER, NOTICE, "membership: {a:cluster} -> {b:cluster}, promised epoch {c}")                     \
	X(HEARD, NOTICE, "node {a:node} is heard, incarnation {b}")                                          \
	X(NOT_HEARD, WARNING, "node {a:node} is not heard any more")                                         \
	X(PREPARE, NOTICE, "proposing epoch {a} to nodes {b:set}")                                           \
	X(PROMISE, NOTICE, "promised epoch {a}, nodes {b:set}")                                              \
	X(REFUSED, NOTICE, "node {a:node} refuses: {b:refusal}, it has promised epoch {c}")                  \
	X(ABANDON, NOTICE, "the proposal of epoch {a} is abandoned: {b:wait}")                               \
	X(LEADING, NOTICE, "this node leads epoch {a}, nodes {b:set}")                                       \
	X(MEMBER, NOTICE, "member of epoch {a}, nodes {b:set}")                                              \
	X(VIEW_LOST, WARNING, "the membership of epoch {a} is lost: joining again")                          \
	X(RIGHT, NOTICE, "quorum proved under epoch {a}, {b:ms} ms ago")                                     \
	X(RIGHT_OVER, WARNING, "the proof of quorum of epoch {a} began {b:ms} ms ago: the lease is over")    \
	X(RIGHT_ENDED, NOTICE, "node {a:node} has ended its lease of epoch {b}")                             \
	X(PLACE_OVER, NOTICE, "node {a:node}: the quorum disk shows that incarnations up to {b} have ended") \
	X(PLACE_LOST, WARNING,                                                                               \
	  "another machine has replaced this node: no vote until the others give it back")                   \
	X(VOTE_TAKEN, NOTICE, "epoch {a} is quorate without this node: it has a vote from now on")           \
	X(KEEP_FAILED, ERROR, "promise of epoch {a} could not be made durable: this node takes no part")     \
	X(NO_TEXT, WARNING,                                                                                  \
	  "the text of configuration {a}.{b} is not available: this node takes no part until it is")         \
	X(HELD, WARNING, "lost {a} memberships recently: this node is unfit for {b} s")                      \
	X(ADOPT_DISK, NOTICE, "the quorum disk has a newer configuration, {a}.{b}: adopting it")             \
	X(OTHER_VOTER, ERROR,                                                                                \
	  "the {a:tiebreaker} that this node reaches is not the one that node {b:node} holds: it has no "    \
	  "vote "                                                                                            \
	  "here")                                                                                            \
	X(SAME_VOTER, NOTICE,                                                                                \
	  "the {a:tiebreaker} that this node reaches is the one that node {b:node} holds")                   \
	X(STRANGE_VOTER, WARNING,                                                                            \
	  "the {a:tiebreaker} that this node holds is marked with epoch {c}, the voting one with epoch {b}") \
	X(ADOPT_VOTER, NOTICE, "the {a:tiebreaker} that this node holds votes from epoch {b} on")            \
	X(NEWER, ERROR, "the witness has seen configuration {a}.{b}, which no node here has")                \
	X(WITNESS, NOTICE, "witness: {a:ask}: {b:verdict}, held by node {c:node}")                           \
	X(WITNESS_SILENT, WARNING, "witness: no answer to {a:ask}")                                          \
	X(CHANGE, NOTICE, "configuration {a}.{b} (votes: {c}): sending it to the members")                   \
	X(CHANGED, NOTICE, "configuration {a}.{b} is everywhere, old votes still count: {c}")                \
	X(FORCED, ERROR, "quorum forced by an operator: epoch {a}, configuration version {b}")               \
	X(INTERRUPTED, WARNING,                                                                              \
	  "epoch {b} had a leader after epoch {a}: what runs here stops within its lease")                   \
	X(OPERATOR, NOTICE, "reply to the operator: {a:reply}")                                              \
	X(LEFT, NOTICE, "left the membership of epoch {a} cleanly")                                          \
	X(HAND_OVER, NOTICE, "hand over to node {a:node}, which shall lead after epoch {b}")                 \
	X(RESIGN_REMOVED, WARNING, "this node was removed, and nobody takes over: it ends epoch {a}")        \
	X(RESIGN_CARRIER, WARNING,                                                                           \
	  "no carrier here, and node {a:node} has one: stop, and release the disk for it")                   \
	X(PROBE, DEBUG, "no carrier here: ask node {a:node} through the disk whether it has one")            \
	X(OFFER_WITNESS, WARNING, "no carrier here: for {a:ms} ms a node that has one may take the witness") \
	X(DECLINE_WITNESS, NOTICE, "this node could not serve either: the witness goes back to its holder")  \
	X(LEASE_EXTENDED, WARNING,                                                                           \
	  "node {a:node} is silent, also at the {b:tiebreaker}: this node extends its lease")                \
	X(PERMIT_USED, NOTICE, "node {a:node} may have extended its lease: waiting {b:ms} ms more")          \
	X(PREVENTED, NOTICE,                                                                                 \
	  "joined the membership of epoch {a}, which is quorate: quorum is not prevented any more")          \
	X(UNCOUNTED, WARNING,                                                                                \
	  "the target does not count key changes: each renewal is recorded, and no permit is used")          \
	X(LEFT_UNRESERVED, NOTICE, "preempting key {a:x} has left the disk unreserved: reserve")             \
	X(NVME_STATUS, WARNING, "path {a}: {b:outcome}: NVMe status {c:hex}")                                \
	X(LOSSY, WARNING, "all links of this node lose packets: it is unfit")                                \
	X(NO_EXEC, WARNING, "this node cannot execute a program that a group needs: it is unfit")            \
	X(STOP_STUCK, WARNING, "a stop is stuck on this node: it is unfit")                                  \
	X(DOOMED, ERROR, "the stop is still stuck: the other groups leave, and then this machine is reset")  \
	X(FIT, NOTICE, "this node is fit again")

#endif
