/* SPDX-License-Identifier: Apache-2.0 */
/* What the subcommands group and resource share: groups as quorum-api shows them, by name, and what becomes of one. */
#ifndef QD_QUORUMCTL_GROUPS_H
#define QD_QUORUMCTL_GROUPS_H

#include <jansson.h>

#include <stdbool.h>
#include <stdio.h>

struct qd_groups_ask {
	const char *command; /* for messages */
	const char *socket;
	bool json;
	bool wait; /* said, though it is the default */
	bool no_wait;
};

/* /v1/groups: the caller calls json_decref(). The exit status, after a message. */
int qd_groups_get(const struct qd_groups_ask *a, json_t **out);

/* The group of `group.script` as an entry of that list; NULL: there is none. The caller calls json_decref(). */
json_t *qd_groups_only(const struct qd_groups_ask *a);

/* The one of that name in a list of things that have names, borrowed; NULL. The second says so, and which one was meant; `what`
 * is "group", "resource" or "node". */
const json_t *qd_groups_look(const json_t *list, const char *name);
const json_t *qd_groups_need(const struct qd_groups_ask *a, const json_t *list, const char *what,
			     const char *name);

/* What a name means in a list of groups: that group, or the instances of that farm. A new list, empty where it means none. */
json_t *qd_groups_named(const json_t *list, const char *name);
/* Whether that list is of a farm, and not of one group or instance. */
bool qd_groups_is_farm(const json_t *named, const char *name);
/* The name of the farm that it is an instance of; NULL: of none. */
const char *qd_groups_farm(const json_t *group);

/* GROUP/RESOURCE, or the resource alone where only one group has one of that name: borrowed, with its group. NULL after a
 * message. */
const json_t *qd_groups_resource(const struct qd_groups_ask *a, const json_t *groups, const char *name,
				 const json_t **group);

/* "online on beta" */
void qd_groups_print_state(const json_t *group, FILE *to);

/* What is waited for after an order about a group. */
struct qd_groups_goal {
	const char *name;
	const char *wanted; /* what the configuration says by then; NULL: whatever */
	json_int_t token; /* of the decision before the order: there will be another one; -1: not looked at */
};

/* Until it is as it is wanted, or will not be by itself, with what it is in between on stderr. *out is the group then: the
 * caller calls json_decref(). The exit status, after a message. */
int qd_groups_wait(const struct qd_groups_ask *a, const struct qd_groups_goal *goal, json_t **out);
/* The same, but what it has become is not said, nor judged. */
int qd_groups_await(const struct qd_groups_ask *a, const struct qd_groups_goal *goal, json_t **out);

/* group_show.c: `group list` and `group show`. The exit status. */
int qd_groups_list_run(int argc, char **argv);
int qd_groups_show(const struct qd_groups_ask *a, const char *name);

/* group_farm.c. `instances` are as they were before the order. The exit status, after a message. */
/* /v1/groups/FARM: the caller calls json_decref(). */
int qd_farm_get(const struct qd_groups_ask *a, const char *farm, json_t **out);
/* As qd_groups_wait(), with a line for each instance; `wanted` as in the goal. */
int qd_farm_wait(const struct qd_groups_ask *a, const json_t *instances, const char *wanted, json_t **out);
/* It is started and stopped as a whole. */
int qd_farm_refuse_instance(const struct qd_groups_ask *a, const char *instance);

/* group.c: what `group start` and `group stop` do. The exit status. */
int qd_groups_want(const struct qd_groups_ask *a, const char *name, bool online);

/* group.c: open the configuration in force, and find the group in e->changed, a copy of its groups; of a farm the first
 * instance, which is written for all. The exit status, after a
 * message. The caller calls qd_edit_close() in any case. */
struct qd_edit;
struct qd_table_group;
int qd_groups_edit(const struct qd_groups_ask *a, struct qd_edit *e, const char *name,
		   struct qd_table_group **group);

/* group_add.c: `group add`. The exit status. */
int qd_groups_add_run(int argc, char **argv);

/* group_owners.c: `group owners`. The exit status. */
int qd_groups_owners_run(int argc, char **argv);

/* group.c: POST /v1/groups/NAME/VERB. The exit status after a message; *refused: the leader will not, and nothing was said. */
int qd_groups_order(const struct qd_groups_ask *a, const char *name, const char *verb, const char *body,
		    bool *refused);

#endif
