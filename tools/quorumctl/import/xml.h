/* SPDX-License-Identifier: Apache-2.0 */
/* The configuration of a CIB as a tree that remembers what was read of it, so that the rest can be named. */
#ifndef QD_QUORUMCTL_IMPORT_XML_H
#define QD_QUORUMCTL_IMPORT_XML_H

#include <jansson.h>

#include <stdbool.h>
#include <stdint.h>

enum {
	QD_XML_BYTES_MAX = 16 << 20, /* the status section of a large cluster has a few MiB */
	QD_XML_ELEMENTS_MAX = 50000, /* without that section; as many as quorumd.yaml has settings */
	QD_XML_DEPTH_MAX = 32,	     /* Pacemaker's schema needs 10, and one for each nested rule */
	QD_XML_ATTRIBUTES_MAX = 64,  /* a bit each in `attributes_read` */
};

/* An element. Its descendants follow it in memory. */
struct qd_xml {
	char *name;
	char **attributes;     /* name, value, ..., NULL; one allocation with all texts */
	struct qd_xml *parent; /* NULL: it is the root */
	uint64_t attributes_read;
	bool read;
	uint32_t line;
	uint32_t size; /* itself and its descendants */
};

struct qd_xml_document {
	struct qd_xml elements[QD_XML_ELEMENTS_MAX];
	uint32_t count;
	json_t *ids; /* id: index */
	const char *error;
	uint32_t error_line;
};

/* `d` is zeroed. False: see `error`. The caller calls qd_xml_free() in any case. */
bool qd_xml_parse(struct qd_xml_document *d, const char *text, size_t len_bytes);
void qd_xml_free(struct qd_xml_document *d);

/* NULL: there is none. */
struct qd_xml *qd_xml_find(struct qd_xml_document *d, const char *id);
bool qd_xml_is(const struct qd_xml *e, const char *name);

/* The next child of that name (NULL: of any) behind `previous` (NULL: the first). It counts as read. `parent` may be NULL. */
struct qd_xml *qd_xml_next(struct qd_xml *parent, const char *name, struct qd_xml *previous);
#define QD_XML_EACH(child, parent, name)                                                                     \
	for (struct qd_xml * (child) = qd_xml_next(parent, name, NULL); (child) != NULL;                     \
	     (child) = qd_xml_next(parent, name, child))

/* An attribute, which then counts as read. `e` may be NULL. */
const char *qd_xml_get(struct qd_xml *e, const char *name, const char *fallback);

/* The element counts as read, with all that it contains. `e` may be NULL. */
void qd_xml_skip(struct qd_xml *e);

#endif
