/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/import/xml.h"

#include "ocf/expat_compat.h"

#include <stdlib.h>
#include <string.h>

struct reader {
	struct qd_xml_document *d;
	XML_Parser parser;
	uint32_t depth;
	bool in_status;
	uint32_t open[QD_XML_DEPTH_MAX];
};

static void fail(struct reader *r, const char *error)
{
	r->d->error = error;
	(void)XML_StopParser(r->parser, XML_FALSE); /* fails only if it has stopped already */
}

/* NULL, or the error. */
static const char *append(struct reader *r, const char *name, const char **attributes)
{
	struct qd_xml_document *d = r->d;
	size_t count = 0, bytes = strlen(name) + 1;
	for (; attributes[count] != NULL; count++)
		bytes += strlen(attributes[count]) + 1;
	if (count / 2 > QD_XML_ATTRIBUTES_MAX)
		return "expected at most 64 attributes, found more";
	if (d->count == QD_XML_ELEMENTS_MAX)
		return "expected at most 50000 elements, found more";
	char **list = calloc(1, (count + 1) * sizeof(*list) + bytes);
	if (list == NULL)
		return "out of memory";
	struct qd_xml *e = &d->elements[d->count];
	*e = (struct qd_xml){.name = (char *)(list + count + 1),
			     .attributes = list,
			     .parent = r->depth > 0 ? &d->elements[r->open[r->depth - 1]] : NULL,
			     .line = (uint32_t)QD_XML_LINE_NUMBER(r->parser)};
	char *to = mempcpy(e->name, name, strlen(name) + 1);
	for (size_t i = 0; i < count; i++) {
		list[i] = to;
		to = mempcpy(to, attributes[i], strlen(attributes[i]) + 1);
	}
	r->open[r->depth] = d->count++;
	const char *id = qd_xml_get(e, "id", NULL);
	/* These ids are references, or belong to another namespace. */
	if (id == NULL || qd_xml_is(e, "resource_ref") || qd_xml_is(e, "obj_ref") || qd_xml_is(e, "node") ||
	    qd_xml_find(d, id) != NULL)
		return NULL;
	return json_object_set_new(d->ids, id, json_integer(d->count - 1)) == 0 ? NULL : "out of memory";
}

static void on_start(void *context, const char *name, const char **attributes)
{
	struct reader *r = context;
	if (r->depth == 1)
		r->in_status = strcmp(name, "status") == 0;
	const char *error = r->depth >= QD_XML_DEPTH_MAX ? "expected at most 32 levels of nesting, found more"
			    : r->in_status		 ? NULL
							 : append(r, name, attributes);
	if (error != NULL)
		fail(r, error);
	r->depth++;
}

static void on_end(void *context, const char *name)
{
	struct reader *r = context;
	(void)name;
	r->depth--;
	if (r->d->error == NULL && (!r->in_status || r->depth == 0))
		r->d->elements[r->open[r->depth]].size = r->d->count - r->open[r->depth];
}

/* Without one there are no entities to expand. */
static void on_doctype(void *context, const char *name, const char *system_id, const char *public_id,
		       int subset)
{
	(void)name;
	(void)system_id;
	(void)public_id;
	(void)subset;
	fail(context, "expected a CIB, found a DOCTYPE");
}

bool qd_xml_parse(struct qd_xml_document *d, const char *text, size_t len_bytes)
{
	struct reader r = {.d = d, .parser = XML_ParserCreate(NULL)};
	d->ids = json_object();
	if (r.parser == NULL) {
		d->error = "out of memory";
		return false;
	}
	XML_SetUserData(r.parser, &r);
	XML_SetElementHandler(r.parser, on_start, on_end);
	XML_SetStartDoctypeDeclHandler(r.parser, on_doctype);
	if (len_bytes > QD_XML_BYTES_MAX)
		d->error = "expected at most 16 MiB, found more";
	else if (XML_Parse(r.parser, text, (int)len_bytes, XML_TRUE) != XML_STATUS_OK && d->error == NULL)
		d->error = d->count == 0 ? "expected the XML that \"cibadmin --query\" prints, found no XML"
					 : XML_ErrorString(XML_GetErrorCode(r.parser));
	d->error_line = (uint32_t)QD_XML_LINE_NUMBER(r.parser);
	XML_ParserFree(r.parser);
	return d->error == NULL;
}

void qd_xml_free(struct qd_xml_document *d)
{
	for (uint32_t i = 0; i < d->count; i++)
		free(d->elements[i].attributes);
	json_decref(d->ids);
}

struct qd_xml *qd_xml_find(struct qd_xml_document *d, const char *id)
{
	const json_t *index = json_object_get(d->ids, id);
	return index != NULL ? &d->elements[json_integer_value(index)] : NULL;
}

bool qd_xml_is(const struct qd_xml *e, const char *name)
{
	return e != NULL && strcmp(e->name, name) == 0;
}

struct qd_xml *qd_xml_next(struct qd_xml *parent, const char *name, struct qd_xml *previous)
{
	if (parent == NULL)
		return NULL;
	for (struct qd_xml *e = previous != NULL ? previous + previous->size : parent + 1;
	     e < parent + parent->size; e += e->size) {
		if (name == NULL || qd_xml_is(e, name)) {
			e->read = true;
			return e;
		}
	}
	return NULL;
}

const char *qd_xml_get(struct qd_xml *e, const char *name, const char *fallback)
{
	for (size_t i = 0; e != NULL && e->attributes[i] != NULL; i += 2) {
		if (strcmp(e->attributes[i], name) == 0) {
			e->attributes_read |= UINT64_C(1) << i / 2;
			return e->attributes[i + 1];
		}
	}
	return fallback;
}

void qd_xml_skip(struct qd_xml *e)
{
	for (uint32_t i = 0; e != NULL && i < e->size; i++) {
		e[i].read = true;
		e[i].attributes_read = UINT64_MAX;
	}
}
