/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/import/pacemaker.h"

#include "tools/quorumctl/import/cib.h"
#include "tools/quorumctl/property.h"

#include <stdlib.h>

/* Pacemaker's bookkeeping, and switches for which the fence devices themselves are reported. */
#define IRRELEVANT                                                                                           \
	"dc-version cluster-infrastructure last-lrm-refresh cluster-recheck-interval pe-input-series-max "   \
	"pe-warn-series-max pe-error-series-max stonith-enabled fencing-enabled"
/* quorumd behaves as if these were false. */
#define USUALLY_OFF "maintenance-mode enable-acl allow-migrate shutdown-lock"

struct import {
	struct qd_cib cib;
	struct qd_conf conf;
	struct qd_conf_messages messages;
	char text[QD_CLUSTER_CONF_BYTES_MAX];
};

static void report_attributes(struct qd_cib *c, struct qd_xml *e)
{
	const uint64_t read = e->attributes_read;
	const bool pair = qd_xml_is(e, "nvpair");
	for (size_t i = 0; e->attributes[i] != NULL; i += 2) {
		const char *name = pair ? qd_xml_get(e, "name", "") : e->attributes[i];
		if ((read >> i / 2 & 1) != 0 || qd_cib_is_among(name, "description " IRRELEVANT) ||
		    (qd_cib_is_among(name, USUALLY_OFF) &&
		     qd_cib_is_among(e->attributes[i + 1], QD_CIB_FALSE)))
			continue;
		qd_cib_report(c, QD_CIB_DIFFERS, e, "%s is not imported",
			      name); /* its value may be a secret */
	}
}

/* Whatever no step has asked for, so that nothing is dropped in silence. */
static void report_unread(struct qd_cib *c)
{
	const struct qd_xml *end = c->configuration + c->configuration->size;
	for (struct qd_xml *e = c->configuration + 1; e < end; e += e->read ? 1 : e->size) {
		if (e->read)
			report_attributes(c, e);
		else if (e->size > 1 || !qd_cib_is_among(e->name, "acls alerts fencing-topology utilization "
								  "meta_attributes instance_attributes"))
			qd_cib_report(c, qd_xml_is(e, "fencing-topology") ? QD_CIB_FENCING : QD_CIB_DIFFERS,
				      e, "it is not imported");
	}
}

static bool open_cib(struct qd_cib *c, const struct qd_conf_text *cib)
{
	struct qd_xml *root = c->document.elements;
	if (!qd_xml_parse(&c->document, cib->text, cib->len_bytes)) {
		qd_cib_report_at(c, QD_CIB_REFUSED, c->file, c->document.error_line, "%s", c->document.error);
		return false;
	}
	c->configuration = qd_xml_is(root, "configuration") ? root : qd_xml_next(root, "configuration", NULL);
	if (c->configuration == NULL) {
		qd_cib_report(c, QD_CIB_REFUSED, root,
			      "expected the <configuration> that \"cibadmin --query\" prints, found none");
		return false;
	}
	c->properties = qd_xml_next(c->configuration, "crm_config", NULL);
	c->resource_defaults = qd_xml_next(c->configuration, "rsc_defaults", NULL);
	c->operation_defaults = qd_xml_next(c->configuration, "op_defaults", NULL);
	return true;
}

static void validate(struct import *im, const struct qd_yaml *y)
{
	const struct qd_conf_text text = {"result", y->to, y->at};
	if (qd_conf_parse_cluster(&text, &im->conf, &im->messages) == 0)
		return;
	im->cib.no_memory = im->cib.no_memory || im->messages.count == 0;
	for (uint32_t i = 0; i < im->messages.count && i < QD_CONF_MESSAGES_MAX; i++) {
		const char *message = im->messages.text[i]; /* its position is in a text that nobody gets */
		qd_cib_report(&im->cib, QD_CIB_REFUSED, im->cib.configuration,
			      "the result would be invalid:%s", message + strcspn(message, " "));
	}
}

static void translate(struct import *im)
{
	struct qd_cib *c = &im->cib;
	struct qd_yaml y = {.to = im->text, .cap_bytes = sizeof(im->text)};
	qd_cib_read_nodes(c);
	qd_cib_read_resources(c);
	qd_cib_read_constraints(c);
	qd_cib_place(c);
	qd_cib_read_fencing(c);
	qd_cib_write(c, &y);
	if (!c->refused) /* else all parts of a refused construct would be listed */
		report_unread(c);
	for (void *at = json_object_iter(c->findings); at != NULL;
	     at = json_object_iter_next(c->findings, at))
		if (qd_prop_is(json_object_iter_value(at), "kind", "less fenced"))
			qd_yaml_add(&y, "# %s\n", json_object_iter_key(at));
	if (y.full)
		qd_cib_report(c, QD_CIB_REFUSED, c->configuration,
			      "expected a result of less than %zu bytes, found more", sizeof(im->text));
	if (!c->refused)
		validate(im, &y);
}

json_t *qd_pacemaker_import(const struct qd_conf_text *cib, const struct qd_conf_text *corosync,
			    const struct qd_pacemaker_machine *machine)
{
	struct import *im = calloc(1, sizeof(*im));
	if (im == NULL)
		return NULL;
	struct qd_cib *c = &im->cib;
	c->file = cib->name;
	c->machine = machine;
	c->findings = json_object();
	if (open_cib(c, cib) && corosync != NULL)
		qd_cib_read_corosync(c, corosync);
	if (!c->refused)
		translate(im);
	json_t *findings = json_array();
	for (void *at = json_object_iter(c->findings); at != NULL;
	     at = json_object_iter_next(c->findings, at))
		c->no_memory = json_array_append(findings, json_object_iter_value(at)) != 0 || c->no_memory;
	json_t *result = c->no_memory ? NULL
				      : json_pack("{s:s?,s:O}", "configuration", c->refused ? NULL : im->text,
						  "findings", findings);
	json_decref(findings);
	json_decref(c->findings);
	qd_xml_free(&c->document);
	free(c->corosync);
	free(im);
	return result;
}
