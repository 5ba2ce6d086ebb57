/* SPDX-License-Identifier: Apache-2.0 */
/* Parses one text into one YAML document. Every configuration text passes through here, whether from a file, another
 * node or the state store. Input that exceeds the limits is rejected before anything is built from it, so the time
 * depends only on the length. Syntax errors are reported in words that need no knowledge of YAML. */
#ifndef QD_CONF_YAML_LOAD_H
#define QD_CONF_YAML_LOAD_H

#include "conf/tree.h"

enum {
	/* 64 nodes on 8 networks with every key of the schema need 4 levels and 1600 entries; 4096 resources with ten keys
	 * each, 7 levels and 41000. */
	QD_YAML_DEPTH_MAX = 16,
	QD_YAML_ENTRIES_MAX = 50000,
	QD_YAML_ANCHORS_MAX = 200,
	QD_YAML_DIRECTIVES_MAX = 10,
};

/* 0 and a document, which the caller deletes; -QD_ERR_CONFIG and a message; or -QD_ERR_NOMEM. */
int qd_conf_yaml_load(struct qd_conf_tree *tree, const struct qd_conf_text *text, yaml_document_t *document);

/* Its first step, characters and limits, and its last, which replaces each merge key (<<) by the keys that it stands for.
 * They return as above. */
int qd_conf_yaml_check(struct qd_conf_tree *tree, const struct qd_conf_text *text);
int qd_conf_yaml_merge(struct qd_conf_tree *tree, yaml_document_t *document);

/* Bytes of the line break at `at`, as libyaml has them; 0: there is none. */
size_t qd_conf_yaml_break(const char *text, size_t len, size_t at);

/* Each tag that changes what a value means is a fault (conf/faults.h). */
void qd_conf_yaml_check_tags(struct qd_conf_tree *tree, yaml_document_t *document);

/* So is each value of a flow map that a comma has cut short. */
void qd_conf_yaml_check_commas(struct qd_conf_tree *tree, yaml_document_t *document);

#endif
