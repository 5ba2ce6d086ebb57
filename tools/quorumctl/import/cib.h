/* SPDX-License-Identifier: Apache-2.0 */
/* Private to tools/quorumctl/import: the cluster as it is understood so far, and the steps of an import. */
#ifndef QD_QUORUMCTL_IMPORT_CIB_H
#define QD_QUORUMCTL_IMPORT_CIB_H

#include "conf/cluster_conf.h"
#include "conf/yaml_write.h"
#include "tools/quorumctl/import/pacemaker.h"
#include "tools/quorumctl/import/xml.h"

#define QD_CIB_FALSE "false off no n 0"

enum {
	QD_CIB_INFINITY = 1000000, /* Pacemaker's highest score */
	QD_CIB_PINGS_MAX = 8,	   /* hosts of check_ping */
	QD_CIB_HOSTS_MAX = 64,	   /* of a ping; its rules are evaluated for each number of them */
	QD_CIB_RINGS_MAX = 8,	   /* links of corosync */
	QD_CIB_SOURCES_MAX = 4,	   /* a primitive, its template, its group and its clone */
	QD_CIB_DISKS_BYTES = 4096, /* half of what a parameter may have */
};

enum qd_cib_finding {
	QD_CIB_DIFFERS = 0,
	QD_CIB_FENCING,
	QD_CIB_REFUSED,
	QD_CIB_FINDING_COUNT,
};

struct qd_cib_node {
	const char *name;
	struct qd_xml *xml; /* NULL: only corosync.conf has it */
	const char *addresses[QD_CIB_RINGS_MAX];
	const char *votes;
	const char *paused;
};

struct qd_cib_resource {
	struct qd_xml *xml;
	struct qd_xml *template;
	struct qd_xml
		*sources[QD_CIB_SOURCES_MAX]; /* of its parameters, the strongest first; any may be NULL */
	uint32_t group;
	bool stopped;
	bool fenced; /* it names a device of a fence agent */
};

/* In sets and arrays, nodes count from 1 and groups from 0. */
struct qd_cib_group {
	const char *name;
	struct qd_xml *xml;    /* primitive, group or clone */
	struct qd_xml *inner;  /* the group in a clone, else the same */
	uint32_t first, count; /* of its resources */
	uint32_t home;	       /* the group that it is written in: itself, or one that it has joined */
	bool tests_ping;       /* a rule of it tests the attribute of one */
	struct qd_xml *ping;   /* the primitive whose answers change such a rule's score; NULL: none */
	uint32_t pings;	       /* how many of its hosts must answer */
	/* By node, the answers that lift all its bans, and those that earn its first preference; 0: it has none. */
	uint8_t pings_required[QD_NODES_MAX + 1], pings_preferred[QD_NODES_MAX + 1];
	bool farm, ordered, stopped, failback;
	int32_t priority, stickiness;
	int32_t scores[QD_NODES_MAX + 1];
	uint64_t located; /* nodes that a location constraint names */
	uint64_t owners;
	uint8_t preferred[QD_OWNERS_MAX + 1]; /* 0 ends them */
	struct qd_groups_set with, apart, after;
	char disks[QD_CIB_DISKS_BYTES];
};

struct qd_cib {
	const char *file;
	const struct qd_pacemaker_machine *machine; /* NULL: it is not known */
	struct qd_xml_document document;
	struct qd_xml *configuration, *properties, *resource_defaults, *operation_defaults;
	json_t *findings; /* by their texts, so that none is repeated */
	bool refused, no_memory;
	char *corosync; /* owned; names and addresses point into it */
	const char *name;
	uint32_t node_count, group_count, resource_count;
	struct qd_cib_node nodes[QD_NODES_MAX + 1];
	struct qd_cib_group groups[QD_GROUPS_MAX];
	struct qd_cib_resource resources[QD_TABLE_RESOURCES_MAX];
	bool holds[QD_XML_ELEMENTS_MAX]; /* of the parts of the rule that is being evaluated */
	uint32_t answering;		 /* how many hosts of a ping it is evaluated for */
	struct qd_xml *ping;		 /* that it has tested; NULL: none */
	uint32_t ping_hosts;		 /* how many that one has */
	char ping_value[24];
};

/* --- cib.c */
__attribute__((format(printf, 5, 6))) void qd_cib_report_at(struct qd_cib *c, enum qd_cib_finding kind,
							    const char *file, uint32_t line,
							    const char *format, ...);
__attribute__((format(printf, 4, 5))) void qd_cib_report(struct qd_cib *c, enum qd_cib_finding kind,
							 struct qd_xml *e, const char *format, ...);
/* `words` are separated by blanks. Letter case is ignored. */
bool qd_cib_is_among(const char *word, const char *words);
bool qd_cib_boolean(struct qd_cib *c, struct qd_xml *e, const char *text);
int32_t qd_cib_score(struct qd_cib *c, struct qd_xml *e, const char *text);
int32_t qd_cib_score_add(int32_t a, int32_t b);
int64_t qd_cib_duration_ms(struct qd_cib *c, struct qd_xml *e, const char *text);
/* What its id-ref names, or itself. */
struct qd_xml *qd_cib_resolve(struct qd_cib *c, struct qd_xml *e);
/* The value of an nvpair in the children of `e` that are called `sets`. */
const char *qd_cib_value(struct qd_cib *c, struct qd_xml *e, const char *sets, const char *name,
			 const char *fallback);
const char *qd_cib_meta(struct qd_cib *c, struct qd_xml *e, const char *name, const char *fallback);
const char *qd_cib_property(struct qd_cib *c, const char *name, const char *fallback);
/* It also looks in the template. */
const char *qd_cib_agent(const struct qd_cib_resource *r, const char *attribute);
/* An instance attribute of the resource, its template or its parents. */
const char *qd_cib_parameter(struct qd_cib *c, const struct qd_cib_resource *r, const char *name,
			     const char *fallback);
/* A meta attribute of the resource, its template, its parents or the defaults. */
const char *qd_cib_inherited(struct qd_cib *c, const struct qd_cib_resource *r, const char *name,
			     const char *fallback);

/* --- nodes.c */
void qd_cib_read_corosync(struct qd_cib *c, const struct qd_conf_text *text);
void qd_cib_read_nodes(struct qd_cib *c);
/* 0: there is none. */
uint32_t qd_cib_find_node(const struct qd_cib *c, const char *name);

/* --- resources.c */
void qd_cib_read_resources(struct qd_cib *c);
struct qd_cib_resource qd_cib_primitive(struct qd_cib *c, struct qd_xml *e);

bool qd_cib_is_ping(const struct qd_cib_resource *r);

/* --- join.c. `units`: by group, the lowest one that it is colocated with. */
void qd_cib_join(struct qd_cib *c, const uint32_t *units);
/* The other homes that the groups of this one are related to. `relation`: the offset of a set in struct qd_cib_group. */
struct qd_groups_set qd_cib_joined(const struct qd_cib *c, uint32_t home, size_t relation);

/* --- rules.c. False: it does not apply to that node. */
bool qd_cib_rule_score(struct qd_cib *c, struct qd_xml *rule, uint32_t node, int32_t *score);

/* --- constraints.c, placement.c, fencing.c, write.c */
void qd_cib_read_constraints(struct qd_cib *c);
void qd_cib_place(struct qd_cib *c);
void qd_cib_read_fencing(struct qd_cib *c);
bool qd_cib_is_disk(const struct qd_cib_resource *r);
void qd_cib_write(struct qd_cib *c, struct qd_yaml *y);

#endif
