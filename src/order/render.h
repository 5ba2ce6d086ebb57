/* SPDX-License-Identifier: Apache-2.0 */
/* Renders a value as YAML, in the style of the text that it is inserted into. Every line but the last ends with a line
 * feed. */
#ifndef QD_ORDER_RENDER_H
#define QD_ORDER_RENDER_H

#include "conf/yaml_write.h"
#include "order/outline.h"

struct qd_style {
	bool json;     /* keys and texts are in double quotes */
	bool block;    /* maps, and texts of several lines, get lines of their own; lists never do */
	char quote;    /* for texts that need none; 0: they get none */
	size_t indent; /* of the key that the value belongs to */
	size_t step;   /* by which each level is indented */
	const struct qd_outline *aliases; /* the value is a shape of it; NULL: numbers are numbers */
	const struct qd_outline *source;  /* texts that are taken from it keep their quotes; may be NULL */
	uint32_t source_from;		  /* no node before this one has such a text */
};

/* "key: value". What is nested too deeply sets y->full. */
void qd_render_pair(struct qd_yaml *y, const char *key, json_t *value, const struct qd_style *style);
void qd_render_value(struct qd_yaml *y, json_t *value, const struct qd_style *style);

#endif
