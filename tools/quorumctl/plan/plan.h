/* SPDX-License-Identifier: Apache-2.0 */
/* Private to tools/quorumctl/plan: one scenario and its predicted outcome. These files contain no cluster rules of
 * their own: they call src/core for votes, run the scheduler of src/group on a model, and describe the results in
 * sentences. */
#ifndef QD_QUORUMCTL_PLAN_PLAN_H
#define QD_QUORUMCTL_PLAN_PLAN_H

#include "group/change.h"
#include "tools/quorumctl/plan/facts.h"

enum {
	QD_CASE_GROUPS_MAX = 2 * QD_GROUPS_MAX, /* those that are, and those of a new configuration */
	QD_CASE_TEXT_BYTES = 1024,
};

enum qd_case_kind {
	QD_CASE_NODE_DIES = 0,
	QD_CASE_GROUP_FAILS,
	QD_CASE_CONFIG,
	QD_CASE_PLACEMENT, /* nothing happens, but the groups need not be where they belong */
	QD_CASE_KIND_COUNT,
};

enum qd_case_answer {
	QD_CASE_UNKNOWN = 0,
	QD_CASE_YES,
	QD_CASE_NO,
	QD_CASE_ANSWER_COUNT,
};

/* What the node that is asked cannot know. Each is tried in several ways. */
enum qd_doubt {
	QD_DOUBT_ORDER = 0, /* which start or stop is done first, and who leads next */
	QD_DOUBT_GAVE_UP,
	QD_DOUBT_FAILOVERS,
	QD_DOUBT_PAST,	/* where groups were last, and which nodes have come since */
	QD_DOUBT_LAPSE, /* whether leases last until the next membership */
	QD_DOUBT_COUNT,
};

/* Of one group, when all has settled. */
struct qd_case_outcome {
	uint32_t node; /* 0: nowhere */
	bool stopped;  /* on the way there */
	enum qd_group_why why;
};

struct qd_case_group {
	uint32_t id;
	const char *name;
	uint32_t from;
	bool changed;			/* its resources, by the new configuration */
	struct qd_case_outcome outcome; /* of the first simulation */
	/* of all of them: */
	uint64_t nodes;
	bool nowhere;
	bool stays;	 /* undisturbed, in one at least */
	bool restarts;	 /* in place, likewise */
	uint32_t doubts; /* a bit for each one that makes a difference */
};

struct qd_case {
	const struct qd_facts *facts;
	enum qd_case_kind kind;
	const char *subject;	      /* name of the node, group or file */
	uint32_t node;		      /* that dies */
	uint32_t group;		      /* that fails: its place in the table */
	const struct qd_conf *conf;   /* afterwards */
	const struct qd_table *table; /* likewise */

	/* qd_case_count() */
	enum qd_case_answer quorum;
	uint64_t members;
	struct qd_votes votes;
	uint32_t votes_present;
	bool needs_tiebreaker; /* the nodes' own votes are not enough */
	bool lapses;	       /* all leases end before the disk or witness is taken over */
	bool may_lapse;	       /* or perhaps, before the death of the leader is noticed */
	bool may_keep_view; /* there is no quorum for a new view, but the leader can still prove the present one */

	/* qd_case_simulate() */
	bool unlike;		       /* the rules do not leave the groups where they are now */
	struct qd_objection objection; /* of the leader, to a configuration */
	bool endless;		       /* they did not settle */
	uint32_t count;		       /* of groups: first those of the table in force, in its order */
	const struct qd_groups
		*rules; /* relations afterwards, known to both sides; until the next simulation */
	struct qd_case_group groups[QD_CASE_GROUPS_MAX];
};

/* plan/votes.c: is there a quorum afterwards? */
void qd_case_count(struct qd_case *c);

/* plan/simulate.c: then what becomes of the groups. False: out of memory. */
bool qd_case_simulate(struct qd_case *c);

/* plan/standby.c: then whether the nodes that get groups could start them, by their own word; sentences go to `notes`. */
enum qd_case_answer qd_case_standby(const struct qd_case *c, json_t *notes);
/* The node's standby probe has said no, so the leader prefers others. */
bool qd_case_is_doubted(const struct qd_case *c, uint32_t group, uint32_t node);

/* plan/report.c: then all of it as a document; `refusal`: why `config apply` would not do it, or NULL. NULL: out of memory. */
json_t *qd_case_document(const struct qd_case *c, const char *refusal);

/* A resource of the group is one by which it can be given up. */
static inline bool qd_case_gives_up(const struct qd_case *c)
{
	const struct qd_table_group *g = &qd_table_groups(c->table)[c->group];
	for (uint32_t i = 0; g->maintenance == 0 && i < g->count; i++) {
		const struct qd_resource_rule *rule = &qd_table_resources(c->table)[g->first + i].rule;
		if (rule->restart_action == QD_RESTART_AND_MOVE && rule->off == 0)
			return true;
	}
	return false;
}

#endif
