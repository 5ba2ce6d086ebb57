/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl group owners: two keys of one group in the configuration, shown or changed. */
#include "api.h"
#include "ctl.h"
#include "edit.h"
#include "groups.h"

#include <string.h>

struct ids {
	uint8_t list[QD_NODES_MAX + 1]; /* 0 ends them */
	uint32_t count;
	uint64_t set;
};

/* The word for no list at all, unless a node has that name. */
static bool is_word(const struct qd_edit *e, const char *text, const char *word)
{
	return strcmp(text, word) == 0 && qd_conf_node_find(&e->conf, text) == 0;
}

/* NODE,NODE,... The exit status, after a message. */
static int read_ids(const struct qd_edit *e, const char *text, struct ids *out)
{
	for (const char *at = text; at != NULL; at = strchr(at, ',') != NULL ? strchr(at, ',') + 1 : NULL) {
		char name[2 * QD_CONF_NAME_MAX]; /* what is cut is no name */
		(void)snprintf(name, sizeof(name), "%.*s", (int)strcspn(at, ","), at);
		const uint32_t id = qd_edit_node(e, name);
		if (id == 0)
			return qd_ctl_exit_status(QD_ERR_NOT_FOUND);
		if (qd_set_has(out->set, id)) {
			qd_ctl_complain("%s: expected each node once, found %s twice", e->command,
					e->conf.nodes[id].name);
			return QD_CTL_USAGE;
		}
		out->set |= qd_set_of(id);
		out->list[out->count++] = (uint8_t)id;
	}
	return 0;
}

static int check(const struct qd_edit *e, const struct qd_table_group *g)
{
	const char *name = qd_table_key(e->changed, g);
	if (g->farm != 0 && g->preferred[0] != 0) {
		qd_ctl_complain("%s: %s is a farm, which prefers no node: --possible says where it runs",
				e->command, name);
		return qd_ctl_exit_status(QD_ERR_CONFIG);
	}
	if (g->failback != 0 && g->preferred[0] == 0) {
		qd_ctl_complain(
			"%s: %s has failback, and would have nobody to go back to: remove that key first",
			e->command, name);
		return qd_ctl_exit_status(QD_ERR_CONFIG);
	}
	for (uint32_t i = 0; i < QD_OWNERS_MAX && g->preferred[i] != 0; i++) {
		if (qd_set_has(g->owners, g->preferred[i]))
			continue;
		qd_ctl_complain("%s: %s would be preferred, and is none of the possible owners of %s: give "
				"both lists",
				e->command, e->conf.nodes[g->preferred[i]].name, name);
		return qd_ctl_exit_status(QD_ERR_CONFIG);
	}
	return 0;
}

/* NULL: that list stays. */
static int change(struct qd_edit *e, struct qd_table_group *g, const char *preferred, const char *possible)
{
	struct ids first = {0}, all = {0};
	int status = preferred == NULL || is_word(e, preferred, "none") ? 0 : read_ids(e, preferred, &first);
	if (status == 0 && possible != NULL && !is_word(e, possible, "all"))
		status = read_ids(e, possible, &all);
	if (status != 0)
		return status;
	if (first.count > QD_OWNERS_MAX) {
		qd_ctl_complain("%s: expected at most %d preferred owners, found %u", e->command,
				QD_OWNERS_MAX, first.count);
		return QD_CTL_USAGE;
	}
	if (preferred != NULL)
		memcpy(g->preferred, first.list, sizeof(g->preferred));
	if (possible != NULL)
		g->owners = all.set != 0 ? all.set : qd_set_all();
	status = check(e, g);
	e->fresh = e->conf;
	return status != 0 ? status : qd_edit_apply_fresh(e);
}

static void print_list(const char *word, const json_t *names)
{
	(void)printf("%-10s%s", word, json_array_size(names) == 0 ? "none" : "");
	for (size_t i = 0; i < json_array_size(names); i++)
		(void)printf("%s%s", i > 0 ? "," : "", json_string_value(json_array_get(names, i)));
	(void)printf("\n");
}

static void show(const struct qd_edit *e, const struct qd_table_group *g)
{
	const uint64_t may = g->owners & e->conf.members;
	json_t *possible = json_array(), *preferred = json_array();
	/* Here and below: what cannot be appended for want of memory is seen to be missing. */
	for (uint32_t id = qd_set_next(may, 0); id != 0; id = qd_set_next(may, id))
		(void)json_array_append_new(possible, json_string(e->conf.nodes[id].name));
	for (uint32_t i = 0; i < QD_OWNERS_MAX && g->preferred[i] != 0; i++)
		(void)json_array_append_new(preferred, json_string(e->conf.nodes[g->preferred[i]].name));
	if (!e->json) {
		print_list("possible", possible);
		print_list("preferred", preferred);
	}
	json_t *both = json_pack("{s:o,s:o}", "owners", possible, "preferred_owners", preferred);
	if (e->json)
		qd_api_dump(both);
	json_decref(both);
}

int qd_groups_owners_run(int argc, char **argv)
{
	static struct qd_edit edit = {.command = "group owners"}; /* too large for the stack */
	const char *name = NULL, *preferred = NULL, *possible = NULL;
	const struct qd_ctl_option options[] = {
		{NULL, NULL, &name},	    {NULL, NULL, &preferred},	  {"--possible", NULL, &possible},
		{"--yes", &edit.yes, NULL}, {"--json", &edit.json, NULL}, {"--socket", NULL, &edit.socket}};
	struct qd_table_group *group = NULL;
	int status = qd_ctl_options(argc, argv, options, sizeof(options) / sizeof(options[0]));
	const struct qd_groups_ask a = {.command = edit.command, .socket = edit.socket};
	if (status == 0)
		status = qd_groups_edit(&a, &edit, name, &group);
	edit.yes = edit.yes || possible == NULL; /* only an owner that goes stops a group */
	if (status == 0 && preferred == NULL && possible == NULL)
		show(&edit, group);
	else if (status == 0)
		status = change(&edit, group, preferred, possible);
	qd_edit_close(&edit);
	return status;
}
