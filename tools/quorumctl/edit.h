/* SPDX-License-Identifier: Apache-2.0 */
/* Changing the one configuration: what the subcommands config, node and quorum share. The one in force is read, a new
 * one is compared with it, shown, confirmed, and ordered with the digest that it was made from. */
#ifndef QD_QUORUMCTL_EDIT_H
#define QD_QUORUMCTL_EDIT_H

#include "conf/cluster_conf.h"

#include <jansson.h>

struct qd_edit {
	const char *command; /* for messages */
	const char *socket;
	bool yes;   /* do not ask */
	bool json;  /* the differences, and what came of it */
	bool quiet; /* only what went wrong is said */
	struct qd_tag tag;
	json_t *document; /* of /v1/config: owns the text */
	struct qd_conf_text text;
	struct qd_conf conf;	  /* of it */
	struct qd_table *groups;  /* of it */
	struct qd_conf fresh;	  /* the new one */
	struct qd_table *changed; /* its groups, where the caller has read them; qd_edit_close() frees it */
	struct qd_conf_messages messages;
};

/* Read the configuration in force (digest NULL) or an earlier one. 0, or the exit status after a message. The caller ends
 * it with qd_edit_close() in any case. */
int qd_edit_open(struct qd_edit *e, const char *digest);
void qd_edit_close(struct qd_edit *e);

/* The part of a file that is the cluster's: of a whole configuration, or of a body alone. The caller frees *text. 0, or
 * the exit status after messages. Fills *conf. */
int qd_edit_read_file(const char *file, struct qd_conf *conf, struct qd_conf_messages *messages, char **text,
		      size_t *len_bytes);

/* Print those warnings of a new configuration that the one in force does not have: the others were given when it was
 * applied. All of them, if none has been read. */
void qd_edit_print_new_warnings(const struct qd_edit *e, const struct qd_conf_messages *messages);

/* Check a body as `config apply` checks a file, and print its new warnings. Returns as above. Fills e->fresh. */
int qd_edit_check_config(struct qd_edit *e, const struct qd_conf_text *text);

/* Print how e->fresh, which is what the text says, differs. How many keys do. */
uint32_t qd_edit_print(struct qd_edit *e, const char *text, size_t len_bytes);

/* A qd_conf_difference_fn: appends to the JSON list `context`, or prints a line where that is NULL. */
void qd_edit_print_difference(void *context, const char *key, const char *old, const char *fresh);

/* Show what differs and what would come of it, and ask. The text is a body, and e->fresh is what it says. The exit status, unless it *goes_on. */
int qd_edit_propose(struct qd_edit *e, const char *text, size_t len_bytes, bool *goes_on);

/* Say what came of that change, which is done or would lose the quorum. The exit status. */
int qd_edit_report(const struct qd_edit *e, const json_t *answer);

/* Show, ask, order, report. */
int qd_edit_apply(struct qd_edit *e, const char *text, size_t len_bytes);

/* qd_api_ask() of an order for the leader; again for a second while there is none, as between two views. */
int qd_edit_ask_leader(const struct qd_edit *e, const char *path, const char *body, json_t **answer,
		       long *http);

/* Why nobody took the order: no quorum, or a view that is just changing. */
void qd_edit_complain_no_view(const struct qd_edit *e);

/* The history: the caller calls json_decref(). The exit status. */
int qd_edit_history(const char *socket, json_t **list);

/* The digest of the entry that `text` names: a version, or EPOCH.VERSION; the newest of them. NULL after a message. */
const char *qd_edit_find(const json_t *list, const char *command, const char *text);

/* The id of the node that a name or number means; 0 after a message. */
uint32_t qd_edit_node(const struct qd_edit *e, const char *text);

#endif
