/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes: their names and addresses from corosync.conf, their states from the CIB. */
#include "tools/quorumctl/import/cib.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { SECTIONS_MAX = 8 }; /* corosync nests three */

struct reader {
	struct qd_cib *c;
	const char *file;
	uint32_t line, depth;
	const char *sections[SECTIONS_MAX];
};

uint32_t qd_cib_find_node(const struct qd_cib *c, const char *name)
{
	for (uint32_t id = 1; id <= c->node_count; id++)
		if (strcasecmp(c->nodes[id].name, name) == 0)
			return id;
	return 0;
}

static char *trim(char *text)
{
	size_t len = strlen(text);
	while (len > 0 && isspace((unsigned char)text[len - 1]) != 0)
		text[--len] = '\0';
	return text + strspn(text, " \t");
}

static bool is_in(const struct reader *r, uint32_t depth, const char *section)
{
	return r->depth == depth && strcmp(r->sections[depth - 1], section) == 0;
}

/* Old files have no names: the CIB has the one of that nodeid. */
static const char *name_of(const struct qd_cib *c, const char *nodeid)
{
	struct qd_xml *nodes = qd_xml_next(c->configuration, "nodes", NULL);
	QD_XML_EACH (e, nodes, "node")
		if (strcmp(qd_xml_get(e, "id", ""), nodeid) == 0)
			return qd_xml_get(e, "uname", NULL);
	return NULL;
}

static void read_setting(const struct reader *r, const char *key, const char *value)
{
	struct qd_cib_node *node = &r->c->nodes[r->c->node_count];
	const bool of_node = is_in(r, 2, "node");
	if (of_node && strcmp(key, "name") == 0)
		node->name = value;
	else if (of_node && strcmp(key, "nodeid") == 0)
		node->name = node->name != NULL ? node->name : name_of(r->c, value);
	else if (of_node && strcmp(key, "quorum_votes") == 0)
		node->votes = value;
	else if (of_node && strncmp(key, "ring", 4) == 0 && key[4] >= '0' &&
		 key[4] < '0' + QD_CIB_RINGS_MAX && strcmp(key + 5, "_addr") == 0)
		node->addresses[key[4] - '0'] = value;
	else if (is_in(r, 1, "totem") && strcmp(key, "cluster_name") == 0)
		r->c->name = value;
	else if (is_in(r, 2, "device") && strcmp(key, "model") == 0)
		qd_cib_report_at(r->c, QD_CIB_DIFFERS, r->file, r->line,
				 "the quorum device is not imported; set up a witness");
	else if ((is_in(r, 1, "quorum") && !qd_cib_is_among(key, "provider two_node")) ||
		 qd_cib_is_among(key, "token consensus"))
		qd_cib_report_at(r->c, QD_CIB_DIFFERS, r->file, r->line, "%s is not imported", key);
}

/* NULL, or the error. */
static const char *read_line(struct reader *r, char *line)
{
	struct qd_cib_node *node = &r->c->nodes[r->c->node_count];
	char *mark = line + strcspn(line, ":{");
	if (line[0] == '\0' || line[0] == '#')
		return NULL;
	if (strcmp(line, "}") == 0 && r->depth > 0) {
		if (is_in(r, 2, "node") && node->name == NULL)
			node->name = node->addresses[0];
		if (is_in(r, 2, "node") && node->name == NULL)
			return "node: expected name or ring0_addr, found neither";
		r->depth--;
	} else if (*mark == ':') {
		*mark = '\0';
		read_setting(r, trim(line), trim(mark + 1));
	} else if (strcmp(mark, "{") == 0) {
		if (r->depth == SECTIONS_MAX)
			return "expected at most 8 levels of nesting, found more";
		*mark = '\0';
		r->sections[r->depth++] = trim(line);
		if (is_in(r, 2, "node") && r->c->node_count == QD_NODES_MAX)
			return "expected at most 64 nodes, found more";
		r->c->node_count += is_in(r, 2, "node") ? 1 : 0;
	} else {
		return "expected \"KEY: VALUE\", \"SECTION {\" or the \"}\" of a section, found another line";
	}
	return NULL;
}

void qd_cib_read_corosync(struct qd_cib *c, const struct qd_conf_text *text)
{
	struct reader r = {.c = c, .file = text->name};
	const char *error = NULL;
	char *rest = c->corosync = strndup(text->text, text->len_bytes);
	if (rest == NULL)
		error = "out of memory";
	else if (strlen(rest) != text->len_bytes || text->len_bytes > QD_XML_BYTES_MAX)
		error = "expected a text of at most 16 MiB, found more, or a NUL";
	while (rest != NULL && error == NULL) {
		r.line++;
		error = read_line(&r, trim(strsep(&rest, "\n")));
	}
	if (error == NULL && r.depth != 0)
		error = "expected \"}\", found the end of the file";
	if (error != NULL)
		qd_cib_report_at(c, QD_CIB_REFUSED, r.file, r.line, "%s", error);
}

static void read_node(struct qd_cib *c, struct qd_xml *e)
{
	const char *name = qd_xml_get(e, "uname", "");
	const char *type = qd_xml_get(e, "type", "member");
	uint32_t id = qd_cib_find_node(c, name);
	if (!qd_cib_is_among(type, "member normal")) {
		qd_cib_report(c, QD_CIB_REFUSED, e, "quorumd has no %s nodes", type);
		return;
	}
	if (id == 0 && c->node_count == QD_NODES_MAX) {
		qd_cib_report(c, QD_CIB_REFUSED, e, "expected at most %d nodes, found more", QD_NODES_MAX);
		return;
	}
	id = id != 0 ? id : ++c->node_count;
	c->nodes[id].name = name;
	c->nodes[id].xml = e;
	if (qd_cib_boolean(c, e, qd_cib_value(c, e, "instance_attributes", "standby", ""))) {
		c->nodes[id].paused = "drain";
		qd_cib_report(c, QD_CIB_DIFFERS, e,
			      "standby becomes a drain, which does not stop a group that has no other node");
	}
	if (qd_cib_boolean(c, e, qd_cib_value(c, e, "instance_attributes", "maintenance", ""))) {
		c->nodes[id].paused = "on";
		qd_cib_report(c, QD_CIB_DIFFERS, e, "maintenance becomes a pause; its groups are managed");
	}
}

void qd_cib_read_nodes(struct qd_cib *c)
{
	struct qd_xml *nodes = qd_xml_next(c->configuration, "nodes", NULL);
	QD_XML_EACH (e, nodes, "node")
		read_node(c, e);
	if (c->node_count == 0)
		qd_cib_report(c, QD_CIB_REFUSED, c->configuration,
			      "expected nodes, found none; give --corosync");
	if (c->node_count == 2)
		qd_cib_report(
			c, QD_CIB_DIFFERS, c->configuration,
			"two nodes need a quorum disk or a witness to survive the loss of either; add one");
}
