/* SPDX-License-Identifier: Apache-2.0 */
/* Resources that are valid, and yet can be on two nodes without the cluster knowing: storage that nothing fences, commands
 * whose work no stop can be proved of, and one thing in two groups. */
#include "conf/groups.h"
#include "conf/objection.h"
#include "conf/service_address.h"
#include "conf/tree.h"
#include "os/exposure/client_program.h"

#include <string.h>

static const struct {
	const char *agent;
	const char *what;
} STORAGE[] = {
	{"quorumd:filesystem", "file system"},
	{"heartbeat:Filesystem", "file system"},
	{"heartbeat:LVM", "volume group"},
	{"heartbeat:LVM-activate", "volume group"},
	{"heartbeat:Raid1", "array"},
	{"heartbeat:mdraid", "array"},
	{"heartbeat:ZFS", "pool"},
	{"heartbeat:crypt", "encrypted volume"},
};

static bool is_agent(const struct qd_table *t, const struct qd_table_resource *r, const char *agent)
{
	return r->kind == QD_AGENT_OCF && strcmp(qd_table_text(t, r->agent), agent) == 0;
}

/* NULL: it is none. */
static const char *storage_of(const struct qd_table *t, const struct qd_table_resource *r)
{
	for (size_t i = 0; i < sizeof STORAGE / sizeof *STORAGE; i++)
		if (is_agent(t, r, STORAGE[i].agent))
			return STORAGE[i].what;
	return NULL;
}

static bool begins(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* A share, a folder that is bound, memory and DRBD are on no disk that two nodes write to. */
static bool may_be_shared(const struct qd_table *t, uint32_t i)
{
	const char *device = qd_conf_parameter(t, i, "device");
	return device == NULL || (qd_conf_is_block_device(device) && !begins(device, "/dev/drbd"));
}

/* Only the lowest of a stack is named. */
static void check_storage(struct qd_conf_tree *tree, const struct qd_table *t, const struct qd_table_group *g,
			  uint32_t i)
{
	const struct qd_table_resource *all = &qd_table_resources(t)[g->first];
	const char *what = storage_of(t, &all[i]);
	char path[QD_GROUP_PATH_MAX];
	if (what == NULL || !may_be_shared(t, g->first + i))
		return;
	const uint64_t needs = qd_table_needs(t, g, i);
	for (uint32_t k = 0; k < g->count; k++)
		if ((needs >> k & 1) != 0 &&
		    (is_agent(t, &all[k], "quorumd:disk") || storage_of(t, &all[k]) != NULL))
			return;
	qd_conf_groups_path(t, g->first + i, path);
	qd_conf_tree_warning(
		tree, (struct qd_conf_mark){all[i].line, 1, tree->file},
		"%s: nothing fences this %s: on a shared disk, a node that hangs can write to it "
		"beside the next owner; name a resource of type ocf:quorumd:disk in its `needs`",
		path, what);
}

static void check_command(struct qd_conf_tree *tree, const struct qd_table *t, uint32_t i)
{
	const struct qd_table_resource *r = &qd_table_resources(t)[i];
	const char *program = qd_table_text(t, r->agent);
	const char *first = qd_table_text(t, r->words);
	const struct qd_conf_mark at = {r->line, 1, tree->file};
	char path[QD_GROUP_PATH_MAX];
	if (r->kind != QD_AGENT_PROCESS)
		return;
	if (strcmp(first, "=-c") == 0 && first[sizeof "=-c"] != '\0' && qd_program_is_shell(program))
		program = first + sizeof "=-c" + 1;
	program += begins(program, "exec ") ? strlen("exec ") : 0;
	const int len = (int)strcspn(program, " ");
	if (qd_program_is_remote(program)) {
		qd_conf_groups_path(t, i, path);
		qd_conf_tree_warning(tree, at,
				     "%s.command: what %.*s starts is not its descendant, and can keep "
				     "running after a stop; use a unit, or a script whose monitor checks it",
				     path, len < 64 ? len : 64, program);
	} else if (qd_program_changes_user(program)) {
		qd_conf_groups_path(t, i, path);
		qd_conf_tree_warning(
			tree, at,
			"%s.command: %.*s can kill the service 2 s after its stop_signal; use `user` instead",
			path, len < 64 ? len : 64, program);
	}
}

/* The leader refuses a change that brings this about. A configuration that has it already must stay open to orders. */
static void check_shared(struct qd_conf_tree *tree, const struct qd_table *t)
{
	char text[QD_OBJECTION_TEXT_MAX];
	const struct qd_objection o = qd_change_shared(NULL, t);
	if (o.kind == QD_OBJECTION_NONE)
		return;
	qd_objection_text(&o, tree->conf, text);
	qd_conf_tree_warning(
		tree, (struct qd_conf_mark){qd_table_find(t, qd_group_id(o.group))->line, 1, tree->file},
		"%s", text);
}

void qd_conf_hazards_check(struct qd_conf_tree *tree, const struct qd_table *groups)
{
	check_shared(tree, groups);
	for (const struct qd_table_group *g = qd_table_groups(groups);
	     g < qd_table_groups(groups) + groups->group_count; g++) {
		const bool moves = qd_set_count(qd_table_owners(g) & tree->conf->members) > 1;
		for (uint32_t i = 0; moves && i < g->count; i++) {
			check_storage(tree, groups, g, i);
			check_command(tree, groups, g->first + i);
		}
	}
}
