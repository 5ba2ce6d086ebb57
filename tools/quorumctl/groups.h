/* SPDX-License-Identifier: Apache-2.0 */
/* What the subcommands group and resource share: groups as quorum-api shows them, by name, and what becomes of one. */
#ifndef QD_QUORUMCTL_GROUPS_H
#define QD_QUORUMCTL_GROUPS_H

#include "order/shown.h"
#include "order/watch.h"

#include <jansson.h>

#include <stdbool.h>

struct qd_groups_ask {
	const char *command; /* for messages */
	const char *socket;
	bool json;
	bool wait; /* said, though it is the default */
	bool no_wait;
};

/* The options of a subcommand about one group or resource, and its name. Both return the exit status, after a message. */
int qd_groups_options(int argc, char **argv, struct qd_groups_ask *a, const char **name);
int qd_groups_need_name(const struct qd_groups_ask *a, const char *name);

struct qd_resource_name {
	char group[2 * QD_CONF_NAME_MAX]; /* what is cut is no name */
	char resource[2 * QD_CONF_NAME_MAX];
};

/* GROUP/RESOURCE is split; a resource's name alone is looked up. The exit status, after a message. */
int qd_resource_name_read(const struct qd_groups_ask *a, const char *text, struct qd_resource_name *out);

/* /v1/groups: the caller calls json_decref(). The exit status, after a message. */
int qd_groups_get(const struct qd_groups_ask *a, json_t **out);

/* The group of `group.script` as an entry of that list; NULL: there is none. The caller calls json_decref(). */
json_t *qd_groups_only(const struct qd_groups_ask *a);

/* qd_shown_find(), which says so where there is none, and which one was meant; `what` is "group", "resource" or "node". */
const json_t *qd_groups_need(const struct qd_groups_ask *a, const json_t *list, const char *what,
			     const char *name);

/* The same for a node of /v1/status, by its name or its id. */
const json_t *qd_groups_need_node(const struct qd_groups_ask *a, const json_t *nodes, const char *text);

/* A group, or the instances of a farm, as a list: the caller calls json_decref(). The exit status, after a message. */
int qd_groups_get_named(const struct qd_groups_ask *a, const char *name, json_t **named);
/* The same from a list that the caller has. */
int qd_groups_need_named(const struct qd_groups_ask *a, const json_t *groups, const char *name,
			 json_t **named);

/* Whether a list of qd_shown_named() is of a farm, and not of one group or instance. */
bool qd_groups_is_farm(const json_t *named, const char *name);

/* GROUP/RESOURCE, or the resource alone where only one group has one of that name: borrowed, with its group. NULL after a
 * message. */
const json_t *qd_groups_resource(const struct qd_groups_ask *a, const json_t *groups, const char *name,
				 const json_t **group);

/* One group, or a farm as /v1/groups/FARM has it: the caller calls json_decref(). The exit status, after a message. */
int qd_groups_show_one(const struct qd_groups_ask *a, const char *name, bool farm, json_t **out);

/* Until the watch ends, with what happens in between on stderr; it is freed. *out, unless that is NULL, is the group then: the
 * caller calls json_decref(). The exit status, after a message. */
int qd_groups_wait(const struct qd_groups_ask *a, struct qd_watch *w, json_t **out);

/* group_show.c: `group list` and `group show`. The exit status. */
int qd_groups_list_run(int argc, char **argv);
int qd_groups_show(const struct qd_groups_ask *a, const char *name);

/* group.c: what `group start` and `group stop` do. The exit status. */
int qd_groups_want(const struct qd_groups_ask *a, const char *name, bool online);

/* group_add.c: `group add`. The exit status. */
int qd_groups_add_run(int argc, char **argv);

/* node_restart.c: orders the quorumd of that node to "restart" or "stop". The exit status, after a message. */
int qd_ctl_node_order(const struct qd_groups_ask *a, const char *name, const char *what);

/* restart.c */
int qd_groups_restart_run(int argc, char **argv);
int qd_resource_restart_run(int argc, char **argv);

/* resource_edit.c */
int qd_groups_remove_run(int argc, char **argv);
int qd_resource_add_run(int argc, char **argv);
int qd_resource_set_run(int argc, char **argv);
int qd_resource_remove_run(int argc, char **argv);

/* group_owners.c: `group owners`. The exit status. */
int qd_groups_owners_run(int argc, char **argv);

/* group.c: an order that changes no configuration, with its wait unless --no-wait was given; `body` is taken over. With
 * --json the group or farm is printed afterwards. The exit status, after a message. */
int qd_groups_steer(const struct qd_groups_ask *a, enum qd_verb verb, const char *name, json_t *body);

#endif
