/* SPDX-License-Identifier: Apache-2.0 */
/* Declarations private to the files that parse groups and their resources, and assemble the group table. */
#ifndef QD_CONF_GROUPS_READ_H
#define QD_CONF_GROUPS_READ_H

#include "conf/group_keys.h"
#include "conf/groups.h"
#include "conf/tree.h"

/* What a resource needs, until all names are known. */
struct qd_group_needs {
	const yaml_node_t *list; /* the value of that key, or NULL */
	const yaml_node_t *recover;
};

/* What is written of a farm, until it has instances. */
struct qd_group_farm {
	const yaml_node_t *start_at; /* of a group that is no farm */
	const yaml_node_t *mode;
	uint64_t maintenance; /* nodes on which it is in maintenance */
	uint64_t maintenance_ends;
	uint64_t previous_on;
	struct {
		uint32_t first, count;
	} previous[QD_NODES_MAX + 1]; /* their resources, by node */
};

/* The table on its way. */
struct qd_group_read {
	struct qd_conf_tree *tree;  /* where messages go */
	const struct qd_conf *conf; /* who is a node */
	yaml_document_t *document;
	uint32_t group_count;
	struct qd_table_group *groups; /* with room for QD_GROUPS_MAX */
	struct qd_group_farm *farms;   /* by group, as they are written */
	uint32_t resource_count;
	uint32_t resource_room;
	struct qd_table_resource *resources;
	struct qd_group_needs *needs; /* by resource */
	char *text;
	size_t text_bytes;
	size_t text_room;
	uint32_t scripts; /* as that of the table */
	bool scripts_refused;
	bool too_long;
	bool no_memory;
};

/* The map of one group or one resource, by key; NULL: the key is not there. */
struct qd_group_map {
	char path[QD_GROUP_PATH_MAX]; /* as messages call it */
	const yaml_node_t *map;
	const yaml_node_t *keys[QD_KEY_COUNT];
	const yaml_node_t *values[QD_KEY_COUNT];
};

/* What is not kept of the messages is not looked for. */
static inline bool qd_group_enough(const struct qd_group_read *r)
{
	return r->tree->messages->count >= QD_CONF_MESSAGES_MAX;
}

/* Keys by their names; those from `first` on may stand there. False: it is no map. */
bool qd_group_read_map(struct qd_group_read *r, struct qd_group_map *m, const yaml_node_t *map,
		       enum qd_group_key first);

/* Of a map the number of its keys, else 0. */
size_t qd_group_map_size(const yaml_node_t *node);

/* What a key of one value may have as a list: that value alone, too. Entry i, or NULL: there are no more. */
const yaml_node_t *qd_group_entry(const struct qd_group_read *r, const yaml_node_t *list, size_t i);

/* "FILE:LINE:COLUMN: PATH.KEY: ..." */
void qd_group_refuse(struct qd_group_read *r, const struct qd_group_map *m, enum qd_group_key key,
		     const yaml_node_t *at, const char *format, ...) __attribute__((format(printf, 5, 6)));

/* "expected ..., found ..." */
void qd_group_refuse_value(struct qd_group_read *r, const struct qd_group_map *m, enum qd_group_key key,
			   const yaml_node_t *at);

/* A number of a key, or its default. False after a message. */
bool qd_group_number(struct qd_group_read *r, const struct qd_group_map *m, enum qd_group_key key,
		     int64_t *out);

/* Where in the text of the table a copy of `from` begins. */
uint32_t qd_group_text(struct qd_group_read *r, const char *from, size_t len_bytes);

/* A group, or a resource of one group. */
struct qd_group_vertex {
	const char *name;
	struct qd_groups_set waits_for; /* by index */
};
enum { QD_GROUP_CYCLE_MAX = QD_CONF_MESSAGE_BYTES / 2 };
/* Writes a cycle as "a VERB b VERB a", and returns its first member. `count`: there is no cycle. */
uint32_t qd_group_find_cycle(const struct qd_group_vertex *all, uint32_t count, const char *verb,
			     char to[QD_GROUP_CYCLE_MAX]);

/* What runs a resource: its kind, `agent` and `words`. */
void qd_agent_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to);

/* Why no variable of the environment can have this name, or NULL. */
const char *qd_group_variable_fault(const char *name);
/* Room for what stands in the table for a value that comes from a file. */
enum { QD_GROUP_FILE_VALUE_MAX = QD_CONF_FILE_MAX + 1 };
/* Of `{file: PATH}`: that, in `to`. NULL: it is something else. */
const char *qd_group_file_value(const struct qd_group_read *r, const yaml_node_t *value,
				char to[QD_GROUP_FILE_VALUE_MAX]);
/* It has no control character but line ends and tabs. */
bool qd_group_is_text(const char *text);

/* `user` and the other keys of a command, when its kind is known. */
void qd_launch_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to);

/* `on_failure`, when its kind is known. */
void qd_reactions_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_resource *to);

/* The value of the key `scripts`, or NULL, into the table on its way; before its groups. */
void qd_scripts_read(struct qd_group_read *r, const yaml_node_t *scripts);

/* A resource names a script at `at`: its offset for `script`; 0 after a message. */
uint32_t qd_scripts_use(struct qd_group_read *r, const struct qd_group_map *m, enum qd_group_key key,
			const yaml_node_t *at, const char *name);

/* The next resource of the table. */
void qd_resource_read(struct qd_group_read *r, const struct qd_group_map *m, const char *name, uint32_t line);

/* What they are to each other, when all groups are read. */
void qd_relations_read(struct qd_group_read *r, const yaml_node_t *groups);

/* The key `mode`. True: it is a farm. */
bool qd_farm_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g);

/* Each farm is replaced by its instances, when everything else is read and found good. */
void qd_farms_expand(struct qd_group_read *r);

/* That no disk is named twice, when all groups are read. */
void qd_disks_check(struct qd_group_read *r);

/* `needs` of a whole group, when all groups are read. */
void qd_resource_needs(struct qd_group_read *r, const struct qd_table_group *group);

/* --- start_at.c */
void qd_start_at_read(struct qd_group_read *r, const struct qd_group_map *m, struct qd_table_group *g);
/* False after a message. */
bool qd_start_at_check(struct qd_group_read *r, const struct qd_table *t);

#endif
