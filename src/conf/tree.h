/* SPDX-License-Identifier: Apache-2.0 */
/* The state of one reading of a configuration, and its messages. Private to src/conf. */
#ifndef QD_CONF_TREE_H
#define QD_CONF_TREE_H

#include "conf/conf.h"
#include "conf/faults.h"
#include "conf/schema.h"

#include <yaml.h>

/* Where a key's value stands, from 1; line 0: it is not in the file. */
struct qd_conf_mark {
	size_t line;
	size_t column;
	const char *file; /* what messages call it; borrowed */
};

/* What a text holds. */
enum qd_conf_part {
	QD_CONF_WHOLE = 0,
	QD_CONF_OWN,	 /* of a machine's file its own keys; the cluster's are passed over */
	QD_CONF_CLUSTER, /* the cluster's keys, and no others */
};

enum { QD_CONF_KNOWN_MAX = 160 };

struct qd_conf_tree {
	const char *file;	       /* the present text, as messages call it; borrowed */
	enum qd_conf_part part;	       /* of that text */
	bool has_own;		       /* the keys of one machine are there, or are walked */
	bool has_cluster_part;	       /* and those of the cluster */
	bool broken;		       /* a text is no map of keys: what it lacks is not worth a word */
	bool partial;		       /* some of `nodes` was refused, and is not there to be named */
	bool agreed;		       /* the cluster configuration is or was in force */
	struct qd_conf_faults *faults; /* of the configuration in force; NULL: none are known */
	struct qd_conf *conf;
	struct qd_conf_messages *messages;
	struct qd_conf_mark marks[QD_CONF_CHANGES_MAX]; /* by schema index */
	struct qd_conf_mark network_marks[QD_CONF_NETWORKS_MAX];
	struct qd_conf_mark path_marks[QD_PATHS_MAX];
	struct qd_conf_mark node_marks[QD_NODE_ID_MAX + 1]; /* by id */
	char node[QD_CONF_NAME_MAX];			    /* the value of `node` */
	uint32_t known_id;	    /* which node this machine is, whatever its name; 0: not known */
	char low[QD_CONF_NAME_MAX]; /* the value of `quorum.lower_priority_node` */
	const yaml_node_t *groups;  /* the value of that key in the present document; NULL */
	const yaml_node_t *scripts; /* the same */
};

/* The defaults; before the first walk. */
void qd_conf_tree_defaults(struct qd_conf_tree *tree);

/* Walk a document and fill tree->conf with what is valid in it. */
void qd_conf_tree_walk(struct qd_conf_tree *tree, yaml_document_t *document);

/* After the last walk: say which required keys of the parts that were walked are missing. */
void qd_conf_tree_missing(struct qd_conf_tree *tree);

/* The value of `nodes` (nodes.c). False: it is no map with anything in it. */
bool qd_conf_nodes_take(struct qd_conf_tree *tree, yaml_document_t *document, const yaml_node_t *node);

/* The value of `networks` (networks.c). False: it is no map of as many as there may be. */
bool qd_conf_networks_take(struct qd_conf_tree *tree, yaml_document_t *document, const yaml_node_t *node);

/* Their roles against the addresses of the nodes. */
void qd_conf_networks_check(struct qd_conf_tree *tree);

struct qd_table;
/* And against those of services (service_address.c). */
void qd_conf_service_addresses_check(struct qd_conf_tree *tree, const struct qd_table *groups);

/* Warnings of what could run twice, though the cluster says that it does not (hazards.c). */
void qd_conf_hazards_check(struct qd_conf_tree *tree, const struct qd_table *groups);

/* The value of `groups`, or NULL, and tree->scripts made into a table (groups.c). conf: who is a node. 0 and *out, which the caller frees;
 * -QD_ERR_CONFIG after a message; or -QD_ERR_NOMEM. */
int qd_groups_read(struct qd_conf_tree *tree, const struct qd_conf *conf, yaml_document_t *document,
		   const yaml_node_t *groups, struct qd_table **out);

/* Of everything that it says, but for the lines where that stands. */
uint64_t qd_groups_digest(const struct qd_table *t);

/* What needs several keys of the cluster at once (cluster.c). */
void qd_conf_cluster_check(struct qd_conf_tree *tree);

/* Names, hosts and the socket's mode that are well-formed and cannot work (usable.c). */
void qd_conf_usable_check(struct qd_conf_tree *tree);
void qd_conf_usable_check_groups(struct qd_conf_tree *tree, const struct qd_table *groups);

/* What is valid and hardly meant (warn.c). */
void qd_conf_warn(struct qd_conf_tree *tree);

struct qd_conf_mark qd_conf_tree_mark(const struct qd_conf_tree *tree, const yaml_node_t *node);

/* The scalar's text, or NULL when the node is no scalar, or holds a NUL. */
const char *qd_conf_tree_scalar(const yaml_node_t *node);

/* The value is {}: its key counts as absent. */
bool qd_conf_is_unset(const yaml_node_t *node);

/* What a message shows of a value: never the password or the query of a URL. */
struct qd_conf_found {
	char text[96];
};
struct qd_conf_found qd_conf_found(const yaml_node_t *node);

/* The fix of a single value where a list is expected, or "". */
const char *qd_conf_tree_unlisted(const yaml_node_t *node);

/* " alpha (1) beta (2)", cut where it is longer. */
void qd_conf_known_nodes(const struct qd_conf *conf, char to[QD_CONF_KNOWN_MAX]);

/* Where the value of a key stands. */
struct qd_conf_mark qd_conf_tree_at(const struct qd_conf_tree *tree, const char *key);

/* Index of a schema key that must exist. */
size_t qd_conf_tree_index(const char *key);

/* Append "FILE:LINE:COLUMN: " and the formatted text, without control characters; without line when mark.line is 0. */
void qd_conf_tree_message(struct qd_conf_tree *tree, struct qd_conf_mark mark, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* The same for what is valid but hardly meant. */
void qd_conf_tree_warning(struct qd_conf_tree *tree, struct qd_conf_mark mark, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* The same for a fault (conf/faults.h): a warning if the configuration in force has it, too. True: it is refused. */
bool qd_conf_tree_fault(struct qd_conf_tree *tree, struct qd_conf_mark mark, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Set one field from a text. False: it is not of the key's type or out of its range. Not for NODE, NODES and lists. */
bool qd_conf_assign(const struct qd_conf_key *key, const char *text, struct qd_conf *conf);

#endif
