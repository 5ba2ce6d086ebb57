/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the new configuration text that an order makes from the current one. It sends no requests, and leaves it to
 * the leader to decide whether the change is safe now. */
#ifndef QD_ORDER_DRAFT_H
#define QD_ORDER_DRAFT_H

#include "conf/cluster_conf.h"
#include "order/splice.h"
#include "order/verbs.h"

/* Too large for a stack. */
struct qd_draft {
	/* Set by the caller, borrowed, and passed by qd_verb_check(). */
	enum qd_verb verb;
	const char *name;
	json_t *body;
	const json_t *shown; /* maintenance on: the list of /v1/groups */
	bool ending;	     /* maintenance off: its first step */
	bool at_once;	     /* it has only the second */

	bool rolls;		 /* farms change instance by instance; `shown` tells which instances run */
	const json_t *continued; /* `rolling` of the step before, in place of the verb's edit; or NULL */
	bool is_interleaved; /* other changes have followed that step: they may have undone and repeated it */

	struct qd_conf conf; /* in force */
	struct qd_table *groups;
	struct qd_splice splice; /* the new text */
	bool changed;
	struct qd_conf fresh; /* of it, where it has changed */
	struct qd_table *fresh_groups;
	json_t *differences; /* {"key", "old", "new"} each */

	json_t *awaited; /* {"name", "restarts", "trial_ms"}: instances that must work before a rollout goes on */
	json_t *rolling; /* the farms that have more steps, as this one leaves them */

	uint32_t node;			    /* that it is about */
	const struct qd_table_group *group; /* in `groups`; of a farm qd_conf_groups_current() */
	const char *resource;		    /* NULL: the whole group */
	uint32_t count;			    /* groups whose maintenance changes */

	enum qd_result result;
	char why[QD_VERB_WHY_MAX];
	struct qd_conf_messages messages; /* with QD_RESULT_INVALID */
};

/* The fields behind the caller's are zero. False: `result` and `why`. The caller calls _free() in any case. */
bool qd_draft_make(struct qd_draft *d, const char *text, size_t len_bytes);
void qd_draft_free(struct qd_draft *d); /* takes NULL; frees *d, too */

/* It would restart an instance of a farm. */
bool qd_draft_changes_farm(const struct qd_draft *d);

/* --- for src/order/draft*.c; each returns false after a refusal */
__attribute__((format(printf, 3, 4))) bool qd_draft_refuse(struct qd_draft *d, enum qd_result result,
							   const char *format, ...);
/* `value` is borrowed; NULL and null remove the key. */
bool qd_draft_set(struct qd_draft *d, const char *const *path, json_t *value);
bool qd_draft_set_text(struct qd_draft *d, const char *const *path, const char *text);
/* Away from what the key means when it is absent, and back: it goes if an order has added it, else it says `usual`. */
bool qd_draft_leave_usual(struct qd_draft *d, const char *const *path, const char *text, const char *usual);
bool qd_draft_restore_usual(struct qd_draft *d, const char *const *path, const char *usual);
/* What is set for a list, borrowed: one entry stays a single value where one stood; none removes the key. */
json_t *qd_draft_as_list(const struct qd_draft *d, const char *const *path, json_t *list);
bool qd_draft_set_list(struct qd_draft *d, const char *const *path, json_t *list);
/* That key of many groups: `values` has a text, a list of texts or null for each, by its name. */
bool qd_draft_set_groups(struct qd_draft *d, const char *key, json_t *values);
/* By name or id; 0 after a refusal. */
uint32_t qd_draft_node(struct qd_draft *d, const char *name);

/* draft_groups.c */
bool qd_draft_find_group(struct qd_draft *d);					    /* sets d->group */
bool qd_draft_find_resource(struct qd_draft *d, const char *name, uint32_t *index); /* in d->group */
bool qd_draft_wanted(struct qd_draft *d);
bool qd_draft_all_wanted(struct qd_draft *d); /* cluster stop and start */
bool qd_draft_owners(struct qd_draft *d);
bool qd_draft_group_add(struct qd_draft *d);
bool qd_draft_group_remove(struct qd_draft *d);
bool qd_draft_maintenance(struct qd_draft *d);
bool qd_draft_forget_owner(struct qd_draft *d); /* d->node goes */
bool qd_draft_script_push(struct qd_draft *d);
bool qd_draft_script_remove(struct qd_draft *d);

/* draft_resources.c */
bool qd_draft_resource_add(struct qd_draft *d);
bool qd_draft_resource_set(struct qd_draft *d);
bool qd_draft_resource_remove(struct qd_draft *d);
/* A group that is one resource gets the key `resources`. Its meaning stays. */
bool qd_draft_expand_group(struct qd_draft *d, const char *group);

/* draft_state.c: d->splice, d->fresh and d->fresh_groups are of a whole new text */
bool qd_draft_keep_state(struct qd_draft *d, const struct qd_splice *in_force);

/* draft_rollout.c. These two make the text of the finished change: of the order's group, and of d->continued. */
bool qd_draft_resume_rollout(struct qd_draft *d);
bool qd_draft_continue_rollout(struct qd_draft *d);
/* Turns that into the next step from `text`, the one in force. */
bool qd_draft_rollout_step(struct qd_draft *d, const char *text, size_t len_bytes);
/* Takes the stop or start of d->resource to the nodes of `previous_on`. A start does not finish another change. */
bool qd_draft_spread_wanted(struct qd_draft *d);
/* For an order that would miss `previous_on` or `previous_resources`. */
bool qd_draft_need_no_rollout(struct qd_draft *d, const char *group);

/* draft_cluster.c */
bool qd_draft_pause(struct qd_draft *d);
bool qd_draft_node_add(struct qd_draft *d);
bool qd_draft_node_remove(struct qd_draft *d);
bool qd_draft_quorum(struct qd_draft *d);
bool qd_draft_network_set(struct qd_draft *d);
bool qd_draft_network_forget(struct qd_draft *d);

#endif
