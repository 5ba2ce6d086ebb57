/* SPDX-License-Identifier: Apache-2.0 */
/* Explains in sentences why the cluster does or does not have quorum as this node sees it, and what would change that.
 * It only turns a snapshot into text: no requests, no decisions, no allocation. */
#ifndef QD_API_RENDER_WHY_H
#define QD_API_RENDER_WHY_H

#include "control/control.h"

enum {
	QD_WHY_SENTENCES = 31,	 /* as many as there are kinds; what is said of 64 nodes is said in one */
	QD_WHY_TEXT_MAX = 640,	 /* with 64 names it is cut */
	QD_WHY_GROUP_MAX = 2048, /* of qd_why_group() */
};

struct qd_why {
	bool quorate; /* or, without networks, somebody owns */
	uint32_t count;
	char text[QD_WHY_SENTENCES][QD_WHY_TEXT_MAX];
};

void qd_why_explain(const struct qd_control_snapshot *s, struct qd_why *out);

/* The holder's key is young enough that its defender counts as live; with networks: there is a quorum. */
bool qd_why_has_owner(const struct qd_control_snapshot *s);

/* An operator forced the quorum, and who is here has at most half of the weights of the configured nodes still: what runs,
 * runs by that alone. With more it is history. */
bool qd_why_is_forced(const struct qd_control_snapshot *s);

/* Too few votes are here: what would bring enough, in one text. False: there is a quorum, or it is not for want of votes. */
bool qd_why_short(const struct qd_control_snapshot *s, char *to, size_t cap_bytes);

/* These members survive the failure of any one, but only once the votes have followed them: whose not yet, as a text. */
bool qd_why_votes_lag(const struct qd_control_snapshot *s, char *to, size_t cap_bytes);
/* The others need the disk or witness to outlive their leader, and cannot count it before that has held it: as a text. */
bool qd_why_voter_unused(const struct qd_control_snapshot *s, char *to, size_t cap_bytes);

/* The start still waits for something: what, as a sentence. */
bool qd_why_awaits(const struct qd_control_snapshot *s, char *text, size_t text_bytes);

/* What resets this machine when it cannot stop what it runs: a word, and a sentence. */
const char *qd_why_reset_name(enum qd_control_reset_by by);
void qd_why_reset(const struct qd_control_snapshot *s, char *text, size_t text_bytes);

/* The group starts nowhere before something has stopped: what an earlier start of this node left running, or what other
 * members may still run. Where, as a sentence. */
bool qd_why_leftovers(const struct qd_control_snapshot *s, char *text, size_t text_bytes);

/* This node's own store cannot be written, or does not answer, or the newest configuration does not come: it promises
 * nothing, and is in no new view. */
bool qd_why_is_stuck(const struct qd_control_snapshot *s);

/* As leader: whom the newest configuration has not reached, and why. On others: why it does not come. False: it is
 * everywhere, as far as this node knows. */
bool qd_why_config(const struct qd_control_snapshot *s, char *to, size_t cap_bytes);

/* Why the disk of this path is not used, and the fix; paths[path].disk is not QD_DISK_OK. */
void qd_why_disk(const struct qd_control_snapshot *s, uint32_t path, char *to, size_t cap_bytes);

/* What holds this node back from taking the quorum disk. */
void qd_why_hold(const struct qd_control_snapshot *s, char *to, size_t cap_bytes);

/* Why a group is nowhere, or goes, in a few words: with the names of the groups that keep it from running. */
void qd_why_group_short(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			char *to, size_t cap_bytes);

/* It waits for another group, and that one does not start. */
bool qd_why_waits_in_vain(const struct qd_control_groups *g, uint32_t i);

/* Two groups that must not run on one node, whichever of them says it; one that runs only while the other one is online. */
bool qd_why_is_apart(const struct qd_table *t, uint32_t a, uint32_t b);
bool qd_why_is_after(const struct qd_table *t, uint32_t a, uint32_t b);
/* They must share a node. */
struct qd_groups_set qd_why_together_with(const struct qd_table *t, uint32_t a); /* but for itself */

/* A group is as it is wanted. */
bool qd_why_group_is_good(const struct qd_control_groups *g, uint32_t i);

/* It is not, or not for long, as it is: something is under way, or waited for, and nobody has to do anything. */
bool qd_why_group_is_pending(const struct qd_control_groups *g, uint32_t i);

/* A sentence that says why it is not, with the fix. False: there is nothing to say. */
bool qd_why_group(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
		  char *to, size_t cap_bytes);
/* It is online, and the agent of one of its resources says that this needs attention. */
bool qd_why_group_is_degraded(const struct qd_control_groups *g, uint32_t i);
/* It counts as online, but its last check had no result. */
bool qd_why_group_is_unchecked(const struct qd_control_groups *g, uint32_t i);
/* An instance that the change of its farm has not reached. */
bool qd_why_group_is_outdated(const struct qd_control_groups *g, uint32_t i);

/* The resource that this node's runner complains of; "": none. */
const char *qd_why_group_culprit(const struct qd_control_groups *g, uint32_t i);

/* What a node does, in a word: "up" (member of the view), "joining", "down", "leaving", "held", "stuck", "left". */
const char *qd_why_node_state(const struct qd_control_snapshot *s, uint32_t id);

/* Why a node is unfit: a code, or NULL if it is not. And a sentence; false: it is not, or other sentences say it. */
const char *qd_why_unfit_code(const struct qd_control_snapshot *s, uint32_t id);
bool qd_why_unfit(const struct qd_control_snapshot *s, uint32_t id, char *to, size_t cap_bytes);
/* A link to that node loses packets, and neither end is blamed. False: none does. */
bool qd_why_lossy_link(const struct qd_control_snapshot *s, uint32_t id, char *to, size_t cap_bytes);

/* How many links lead to the node. */
uint32_t qd_why_links(const struct qd_control_snapshot *s, uint32_t id);

/* Its name; the id of a node that is not configured, as text. */
const char *qd_why_name(const struct qd_control_snapshot *s, uint32_t id);

/* "node beta", "nodes beta and gamma", "nodes a, b and c"; "no node". The subject begins with a capital. */
struct qd_why_names {
	char text[QD_WHY_TEXT_MAX / 2];
};
struct qd_why_names qd_why_names(const struct qd_control_snapshot *s, uint64_t set);
struct qd_why_names qd_why_subject(const struct qd_control_snapshot *s, uint64_t set);

/* "quorum disk" or "witness" */
const char *qd_why_tiebreaker(uint32_t tiebreakers);

/* NULL: the group has no resource with this id, or `group` is NULL. */
const char *qd_why_resource_name(const struct qd_table *t, const struct qd_table_group *group, uint32_t id);

/* This node leads or holds the disk, and the script of `group`, if there is one, is online. False with `groups`. */
bool qd_why_is_online(const struct qd_control_snapshot *s);

/* A load balancer may send clients of that group to this node. */
bool qd_why_is_ready(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
		     const char *group);

/* Proof rounds, or rounds on the quorum disk, that may be missed from now on until the stop begins. */
uint32_t qd_why_rounds_left(const struct qd_control_snapshot *s);

/* The last renewal was slow, or the next one is long overdue: a sentence. False: neither, or nothing may run here anyway. */
bool qd_why_margin(const struct qd_control_snapshot *s, char *to, size_t cap_bytes);

/* The group of `group.script` is known not to run on the owner: the sentence; else NULL. */
const char *qd_why_one_group(const struct qd_control_snapshot *s);

#define QD_WHY_ONE_GROUP_FAILED                                                                              \
	"The group failed here. It is restarted three times, then started on the next node: after a "        \
	"growing "                                                                                           \
	"delay if that repeats, or at once by \"quorumctl handover\"."

/* Appends a sentence to `to`. False: no node has found the group running, or it is a farm's. */
bool qd_why_found_running(const struct qd_control_snapshot *s, const struct qd_control_groups *g, uint32_t i,
			  char *to, size_t cap_bytes);

#endif
