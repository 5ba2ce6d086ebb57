/* SPDX-License-Identifier: Apache-2.0 */
/* The group table: all groups and their resources, with every number and parameter, in one block of memory without
 * pointers. quorumd builds it from the cluster configuration, and quorum-runner receives the same bytes. Both read only
 * a table that qd_table_check() has validated. Pure. */
#ifndef QD_GROUP_TABLE_H
#define QD_GROUP_TABLE_H

#include "base/assert.h"
#include "base/nodeset.h"
#include "group/lifecycle.h"

#include <stddef.h>

/* The explorer stores millions of nodes, and is built with fewer. */
#ifndef QD_GROUPS_MAX
#define QD_GROUPS_MAX 256
#endif

enum {
	QD_TABLE_RESOURCES_MAX = 4096, /* of all groups */
	QD_TABLE_TEXT_MAX = 1 << 20,   /* as the text that it comes from */
	QD_TABLE_VERSION = 13,
	QD_FAILOVERS_BY_NODES = -1, /* one less than there are nodes */
	QD_OWNERS_MAX = 16,	    /* in order of preference */
	QD_ALL_HOURS = (1 << 24) - 1,
	QD_PRIORITY_MEDIUM = 2000, /* of a group; the higher, the more important */
	QD_SCRIPT_SUM_DIGITS = 64, /* SHA-256 */
	QD_TABLE_FOLDER_MAX = 256,
	QD_CLAIMS_MAX = 2,    /* of a resource */
	QD_CLAIM_NETWORK = 1, /* bit of a claim: it counts between nodes, not only on one */
};

/* A set of groups, by their index in the table. */
struct qd_groups_set {
	uint64_t bits[(QD_GROUPS_MAX + 63) / 64];
};

static inline bool qd_groups_set_has(const struct qd_groups_set *set, uint32_t group)
{
	return group < QD_GROUPS_MAX && (set->bits[group / 64] >> group % 64 & 1) != 0;
}

static inline void qd_groups_set_add(struct qd_groups_set *set, uint32_t group)
{
	qd_assert(group < QD_GROUPS_MAX);
	set->bits[group / 64] |= UINT64_C(1) << group % 64;
}

enum qd_agent {
	QD_AGENT_SCRIPT = 0, /* `agent` is a file that takes start, stop, monitor */
	QD_AGENT_OCF,	     /* provider:agent */
	QD_AGENT_SYSTEMD,    /* a unit */
	QD_AGENT_PROCESS,    /* a command that is kept running */
	QD_AGENT_HOOKS,	     /* a file that takes the seven hooks */
	QD_AGENT_COUNT,
};

/* Texts are offsets into the block's text; 0 is "". */
struct qd_table_resource {
	uint32_t name;
	uint32_t agent;	     /* file, provider:agent, unit; of a command its file */
	uint32_t kind;	     /* enum qd_agent */
	uint32_t parameters; /* "name=value", one after the other, each with its NUL; "" ends them */
	uint32_t line;	     /* in the configuration */
	uint32_t words;	     /* of a command after its file: "=word", with their NULs as `parameters` */
	uint32_t tests;	     /* added checks: "tcp=", "http=", "file=", "ping=", as `parameters` */
	uint32_t script;     /* the id of one of the table's scripts, which is run for `agent`; 0: none is */
	struct qd_resource_rule rule;
	uint32_t launch; /* of a command: "user=...", "limits.nofile=...", as `parameters` */
	uint32_t unused;
	uint64_t claims[QD_CLAIMS_MAX]; /* hashes of its address, unit, mount point, device; 0: none */
};

struct qd_table_group {
	uint32_t name;
	uint32_t id;	/* qd_group_id() of the name: used in messages */
	uint32_t first; /* of its resources */
	uint32_t count;
	uint64_t owners;		  /* as they are written; see qd_table_owners() */
	uint8_t preferred[QD_OWNERS_MAX]; /* ids, the best first; 0: no more */
	uint8_t wanted;			  /* 0: it is to be offline */
	uint8_t with_cluster;		  /* 1: that is by "quorumctl cluster stop" */
	uint16_t at_challenge;		  /* as it is written; see qd_table_starts_at_challenge() */
	uint32_t line;
	struct qd_span retry_period; /* a node that gave it up is banned for so long */
	struct qd_span failover_period;
	int64_t failover_threshold;
	uint32_t failback;	  /* a bit for each hour of the day that allows a failback */
	uint8_t maintenance;	  /* the node on which it is in maintenance; 0: none */
	uint8_t maintenance_ends; /* that node resumes supervision; the others wait for that */
	uint16_t priority;
	struct qd_groups_set apart;    /* never on one node with these, nor these with it */
	struct qd_groups_set after;    /* runs only while these are online; without a cycle */
	struct qd_groups_set together; /* on one node with these */
	struct qd_groups_set alike;    /* groups that share a class with it: preferably on other nodes */
	uint32_t classes;	       /* their names, with their NULs as `parameters` */
	uint32_t random_seed;	       /* 0: no random placement */
	/* A farm is one group for each of its owners, named FARM@NODE. They follow each other, and share their resources. */
	uint32_t farm;	   /* its name; 0: this is no instance of one */
	uint32_t instance; /* the node that this one is for */
};

struct qd_table {
	uint32_t version;
	uint32_t bytes; /* of the whole block */
	uint32_t group_count;
	uint32_t resource_count;
	uint32_t text_bytes;
	uint16_t node;		  /* the node that uses the table */
	uint16_t maintenance_min; /* in maintenance without quorumd: stopped after so many minutes */
	uint64_t config;	  /* first 8 bytes of the digest of the configuration that it is of */
	/* That the configuration carries: of each its id, "SHA256/NAME", then its text; "" ends them. */
	uint32_t scripts;
	uint32_t unused;
	char state_dir[QD_TABLE_FOLDER_MAX]; /* of that node: their files are made there */
					     /* groups, resources and text follow */
};

static inline size_t qd_table_bytes(uint32_t groups, uint32_t resources, uint32_t text_bytes)
{
	return sizeof(struct qd_table) + groups * sizeof(struct qd_table_group) +
	       resources * sizeof(struct qd_table_resource) + text_bytes;
}

static inline const struct qd_table_group *qd_table_groups(const struct qd_table *t)
{
	return (const struct qd_table_group *)(const void *)(t + 1);
}

static inline const struct qd_table_resource *qd_table_resources(const struct qd_table *t)
{
	return (const struct qd_table_resource *)(const void *)(qd_table_groups(t) + t->group_count);
}

static inline const char *qd_table_text(const struct qd_table *t, uint32_t offset)
{
	return (const char *)(qd_table_resources(t) + t->resource_count) + offset;
}

/* What the configuration calls it: of an instance, the name of its farm. */
static inline const char *qd_table_key(const struct qd_table *t, const struct qd_table_group *g)
{
	return qd_table_text(t, g->farm != 0 ? g->farm : g->name);
}

/* Nodes that may run it. */
static inline uint64_t qd_table_owners(const struct qd_table_group *g)
{
	return g->farm != 0 ? qd_set_of(g->instance) : g->owners;
}

/* The group is another node's instance of a farm. Its agents would find this node's own instance here. */
static inline bool qd_table_is_foreign(const struct qd_table_group *g, uint32_t node)
{
	return g->farm != 0 && g->instance != node;
}

/* Whether that node probes the group. If not, it has never started the group, and may lack what its agents need. */
bool qd_table_asks(const struct qd_table_group *g, uint32_t node, bool has_started);

/* Of a script's id: its name, its text, and the id of the next one. */
static inline const char *qd_script_name(const char *id)
{
	return id + QD_SCRIPT_SUM_DIGITS + 1;
}
const char *qd_script_text(const char *id);
const char *qd_script_next(const char *id);

/* The group is in maintenance on this node. */
static inline bool qd_table_in_maintenance(const struct qd_table *t, const struct qd_table_group *g)
{
	return g->maintenance != 0 && g->maintenance == t->node && g->maintenance_ends == 0;
}

/* Validates every offset, index and number, and that the text ends with a NUL. */
bool qd_table_check(const struct qd_table *t, size_t len_bytes);

/* Never 0. Two names of one id are refused where the configuration is read. */
uint32_t qd_group_id(const char *name);

/* Others run only while it is online. */
bool qd_table_is_used(const struct qd_table *t, const struct qd_table_group *g);
struct qd_ties qd_table_ties(const struct qd_table *t, const struct qd_table_group *g);

/* All that its resource `i` needs, also through others. */
uint64_t qd_table_needs(const struct qd_table *t, const struct qd_table_group *g, uint32_t i);

/* Something of it is behind a disk. */
bool qd_table_recovers(const struct qd_table *t, const struct qd_table_group *g);

/* The first resource other than an address that starts without a disk; NULL: there is none. */
const struct qd_table_resource *qd_table_unkeyed(const struct qd_table *t, const struct qd_table_group *g);
/* It has disks, and nothing but an address starts without one. So their keys show whether it has run elsewhere. */
bool qd_table_is_keyed(const struct qd_table *t, const struct qd_table_group *g);

/* The key of the constraint by which `from` names `to`; NULL: none does. */
const char *qd_table_constraint(const struct qd_table *t, const struct qd_table_group *from,
				const struct qd_table_group *to);
/* The first group that it names in a constraint, or that names it; NULL: there is none. */
const struct qd_table_group *qd_table_related(const struct qd_table *t, const struct qd_table_group *g);

/* After the loss of its owner it starts without that node's time for a stop. So it must be keyed, suspendable, and
 * related to no other group. */
bool qd_table_starts_at_challenge(const struct qd_table *t, const struct qd_table_group *g);

/* The first resource for which the group is stopped when the lease ends; NULL: it is suspended. */
const struct qd_table_resource *qd_table_unsuspendable(const struct qd_table *t,
						       const struct qd_table_group *g);

/* For each group, the longest that stopping those that run after it may take. */
void qd_table_users_spans(const struct qd_table *t, struct qd_span spans[QD_GROUPS_MAX]);
/* The longest that stopping these may take (NULL: all): first the groups that run after one, then its resources, one by one. */
struct qd_span qd_table_stop_span(const struct qd_table *t, const struct qd_groups_set *which);

/* NULL: there is none. */
const struct qd_table_group *qd_table_find(const struct qd_table *t, uint32_t id);

/* --- table_same.c. Checks, times, other numbers and the order of parameters are ignored. An empty parameter equals an
 * absent one. */
bool qd_table_same_text(const struct qd_table *a, uint32_t in_a, const struct qd_table *b, uint32_t in_b);
/* Of "name=value". */
bool qd_table_setting_is_empty(const char *setting);
/* Of "name=value" whose value is in a file of each node: that file; else NULL. No text of a configuration has this mark. */
#define QD_SETTING_FILE_MARK "\001"
static inline const char *qd_table_setting_file(const char *setting)
{
	while (*setting != '\0' && *setting != '=')
		setting++;
	return *setting != '\0' && setting[1] == QD_SETTING_FILE_MARK[0] ? setting + 2 : NULL;
}
/* Their agents get the same arguments and parameters, and are launched in the same way. */
bool qd_table_same_call(const struct qd_table *a, const struct qd_table_resource *x, const struct qd_table *b,
			const struct qd_table_resource *y);
bool qd_table_same_checks(const struct qd_table *a, const struct qd_table_resource *x,
			  const struct qd_table *b, const struct qd_table_resource *y);
/* The group has an ocf:quorumd:disk in `b` that is new, or was changed. */
bool qd_table_gains_disk(const struct qd_table *a, const struct qd_table_group *of_a,
			 const struct qd_table *b, const struct qd_table_group *of_b);
/* The same resources in the same order; `any_script`: whichever files and texts their scripts are. */
bool qd_table_same_group(const struct qd_table *a, const struct qd_table_group *of_a,
			 const struct qd_table *b, const struct qd_table_group *of_b, bool any_script);
/* The value of a parameter; NULL: it is absent, or empty. */
const char *qd_table_parameter(const struct qd_table *t, const struct qd_table_resource *r, const char *name);
/* The list of an ocf:quorumd:disk; NULL: it is another resource, or names none. */
const char *qd_table_disks(const struct qd_table *t, const struct qd_table_resource *r);
/* Its index in `group`; QD_RESOURCES_MAX: that has none that is the same. An ocf:quorumd:disk is the same for as long as its list
 * continues (group/disk_set.h): its agent follows the change without a restart. */
uint32_t qd_table_find_same(const struct qd_table *in, const struct qd_table_group *group,
			    const struct qd_table *of, const struct qd_table_resource *resource);

/* --- table_digest.c */
/* The same for groups that qd_table_same_group() finds the same. Runners of later releases read it: it never changes. */
uint64_t qd_table_digest(const struct qd_table *t, const struct qd_table_group *g);
/* With the checks and limits that a start can fail by. */
uint64_t qd_table_start_digest(const struct qd_table *t, const struct qd_table_group *g);

#endif
