/* SPDX-License-Identifier: Apache-2.0 */
/* Validates a change of the cluster configuration against what currently runs (docs/internals/scheduler.md, "Changes");
 * the new configuration is already valid in itself. The leader checks it against the members' reports, and each node
 * against the definitions that it still runs resources with. No side effects. Pure. Other refusals are in
 * daemon/orders/operator.c, daemon/orders/precheck.h and core/membership/config.c. */
#ifndef QD_GROUP_CHANGE_H
#define QD_GROUP_CHANGE_H

#include "group/groups.h"

struct qd_proposal {
	const struct qd_table *old; /* of the configuration in force */
	const struct qd_table *fresh;
	uint64_t nodes;	  /* of the new configuration */
	uint32_t off;	  /* the node that an operator declares switched off; 0: none */
	uint64_t unasked; /* members that the leader could not ask */
	bool behind;	  /* this node is about to apply a newer table than `old` */
};

enum qd_objection_kind {
	QD_OBJECTION_NONE = 0,
	QD_OBJECTION_MAINTENANCE, /* `group` changes, or its maintenance ends before `node` has taken it back */
	QD_OBJECTION_ELSEWHERE,	  /* its maintenance begins on `node`, where it does not run */
	QD_OBJECTION_OUTDATED,	  /* or where it still runs by an earlier definition */
	QD_OBJECTION_NOT_OFF,	  /* `node` is declared off, but is a member */
	QD_OBJECTION_MODE,	  /* it becomes or ceases to be a farm, and may still run */
	QD_OBJECTION_SUCCESSOR,	  /* `resource` of it goes to group `other`, and may still run */
	QD_OBJECTION_UNKNOWN,	  /* it gains `resource`, and a node may still be stopping that */
	QD_OBJECTION_NODE,	  /* `node` is removed, and may still run it */
	QD_OBJECTION_SHARED,	  /* `resource` of it claims what group `other` does */
	QD_OBJECTION_BEHIND,	  /* `node` has not yet applied the configuration in force */
	QD_OBJECTION_UNHEARD,	  /* `node` is removed or begins a maintenance, and could not be asked */
	QD_OBJECTION_COUNT,
};

/* The strings point into the validated tables. */
struct qd_objection {
	enum qd_objection_kind kind;
	bool transient;	      /* it ends by itself */
	bool stuck;	      /* `group`, or something unknown, cannot be stopped on `node` */
	bool away;	      /* `node` is no member */
	bool stays;	      /* the new configuration has `group` */
	const char *group;    /* its name */
	const char *key;      /* what the configuration calls it */
	const char *resource; /* its name */
	const char *other;
	uint32_t node;
};

/* Call with a report of the runner before the step. It may concern a definition that no table of this start has. */
void qd_change_note_leftover(struct qd_groups *g, const struct qd_event *ev);

/* The members that the leader asks whether they can use a new configuration. An unfit one has no say in a configuration
 * in which it is `paused`, unless its release may not know a setting of that. */
uint64_t qd_change_who_prechecks(const struct qd_node *n, uint64_t paused);

/* Whether this node validates changes: it leads, or its leader's release leaves that to quorumctl. */
bool qd_change_is_validated_by(const struct qd_node *n);
/* The verdict of that node. */
struct qd_objection qd_change_validate(const struct qd_groups *g, const struct qd_proposal *c,
				       struct qd_mono now);

/* Any node's verdict on what its runner runs by table `by`, which is c->old or an earlier one. */
struct qd_objection qd_change_validate_local(const struct qd_groups *g, const struct qd_proposal *c,
					     const struct qd_table *by);
/* The runner may still use that table. */
bool qd_change_needs(const struct qd_groups *g, const struct qd_table *by);

/* The first claim that two groups of `fresh` have, and did not both have in `old`, which may be NULL. */
struct qd_objection qd_change_shared(const struct qd_table *old, const struct qd_table *fresh);

/* Such a table is applied only once qd_groups_is_agreed() holds for its `config`; until then the groups are stale. A
 * group in maintenance needs no lease, so a view that did not know of the maintenance would start it again. */
bool qd_groups_begins_maintenance(const struct qd_groups *g, const struct qd_table *table);
/* Call after a step, with the `config` of this node's newest table. */
bool qd_groups_is_agreed(const struct qd_groups *g, uint64_t config);

#endif
