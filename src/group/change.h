/* SPDX-License-Identifier: Apache-2.0 */
/* Validates a change of the cluster configuration against what currently runs (docs/internals/scheduler.md, "Changes");
 * the new configuration is already valid in itself. The leader checks it against the members' reports, and each node
 * against the definitions that it still runs resources with. No side effects. Pure. */
#ifndef QD_GROUP_CHANGE_H
#define QD_GROUP_CHANGE_H

#include "group/groups.h"

struct qd_proposal {
	const struct qd_table *old; /* of the configuration in force */
	const struct qd_table *fresh;
	uint64_t nodes;	  /* of the new configuration */
	uint32_t off;	  /* the node whose machine a person says is switched off; 0: none */
	uint64_t unasked; /* members that the leader could not ask for their word */
	bool behind;	  /* the judge is about to apply a newer table than `old` */
};

enum qd_objection_kind {
	QD_OBJECTION_NONE = 0,
	QD_OBJECTION_MAINTENANCE, /* `group` changes, or its maintenance ends before `node` has taken it back */
	QD_OBJECTION_ELSEWHERE,	  /* its maintenance begins on `node`, where it does not run */
	QD_OBJECTION_OUTDATED,	  /* or where it still runs by an earlier definition */
	QD_OBJECTION_NOT_OFF,	  /* `node` is said to be off, and is a member */
	QD_OBJECTION_MODE,	  /* it becomes a farm, or ends to be one, and may still run */
	QD_OBJECTION_SUCCESSOR,	  /* `resource` of it goes to group `other`, and may still run */
	QD_OBJECTION_UNKNOWN, /* it gains `resource`, and `node`, or one outside, cannot say what it still stops */
	QD_OBJECTION_NODE,    /* `node` is removed, and may still run it */
	QD_OBJECTION_SHARED,  /* `resource` of it claims what group `other` does */
	QD_OBJECTION_BEHIND,  /* `node` cannot tell yet what it will run by the configuration in force */
	QD_OBJECTION_UNHEARD, /* `node` is removed or begins a maintenance, and could not be asked */
	QD_OBJECTION_COUNT,
};

/* The texts are those of the tables that were judged. */
struct qd_objection {
	enum qd_objection_kind kind;
	bool transient; /* it ends without anybody doing anything */
	bool stuck; /* `group` cannot be stopped on `node`; of an unknown one: something there has not stopped */
	bool away;	      /* `node` is no member */
	bool stays;	      /* the new configuration has `group` */
	const char *group;    /* its name */
	const char *key;      /* what the configuration calls it */
	const char *resource; /* its name */
	const char *other;
	uint32_t node;
};

/* A report of the runner, before a step takes it: it may be about a definition that no table of this start has. */
void qd_change_note_leftover(struct qd_groups *g, const struct qd_event *ev);

/* The leader; and a member in place of one whose release leaves that to its quorumctl. */
bool qd_change_is_validated_by(const struct qd_node *n);
/* That node's word. */
struct qd_objection qd_change_validate(const struct qd_groups *g, const struct qd_proposal *c,
				       struct qd_mono now);

/* Any node's word about what its runner handles by table `by`: c->old, or an earlier one. */
struct qd_objection qd_change_validate_local(const struct qd_groups *g, const struct qd_proposal *c,
					     const struct qd_table *by);
/* The runner may still handle something by that table. */
bool qd_change_needs(const struct qd_groups *g, const struct qd_table *by);

/* The first claim that two groups of `fresh` have, and did not both have in `old`, which may be NULL. */
struct qd_objection qd_change_shared(const struct qd_table *old, const struct qd_table *fresh);

/* Such a table is not configured before qd_groups_is_agreed() says so of its `config`; until then the groups are stale. What is
 * in maintenance needs no lease, and a view that has never heard of that would start it again. */
bool qd_groups_begins_maintenance(const struct qd_groups *g, const struct qd_table *table);
/* After a step, of the table of the newest configuration here. */
bool qd_groups_is_agreed(const struct qd_groups *g, uint64_t config);

#endif
