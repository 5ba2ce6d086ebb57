/* SPDX-License-Identifier: Apache-2.0 */
/* Of the category "storage": how many ways lead to each disk, and whether they fail together. No disk is opened. */
#include "tools/quorumctl/validate/validate.h"

#include "conf/service_address.h"
#include "scsi/find.h"

#include <inttypes.h>
#include <string.h>

static bool is_redundant(const struct qd_validate *v, const char *interface)
{
	for (uint32_t i = 0; i < v->networks.count; i++)
		if (strcmp(v->networks.list[i].interface, interface) == 0 && v->networks.list[i].redundant)
			return true;
	return false;
}

static void validate_portals(struct qd_validate *v)
{
	struct qd_findings *f = &v->findings;
	const uint32_t count = v->conf.path_count;
	const struct qd_iscsi_route *ways = v->iscsi.list;
	bool one_host = true, one_interface = true, known = true;
	for (uint32_t i = 0; i < count; i++) {
		one_host = one_host && strcmp(ways[i].host, ways[0].host) == 0;
		one_interface = one_interface && strcmp(ways[i].interface, ways[0].interface) == 0;
		known = known && ways[i].interface[0] != '\0';
	}
	if (one_host) {
		qd_findings_add(f, QD_FINDING_WARNING, "quorum disk",
				"%" PRIu32 " path%s, to %s only: it is lost with that port of the target",
				count, count == 1 ? "" : "s", ways[0].host);
		qd_findings_fix(f, "add a portal in another subnet to quorum_disk.paths");
	} else if (!known) {
		qd_findings_add(f, QD_FINDING_NOTE, "quorum disk",
				"%" PRIu32 " paths; not each of them leaves this machine by a route", count);
	} else if (one_interface && !is_redundant(v, ways[0].interface)) {
		qd_findings_add(f, QD_FINDING_WARNING, "quorum disk",
				"%" PRIu32 " paths, all over %s: they fail together", count,
				ways[0].interface);
		qd_findings_fix(f, "reach one portal over another adapter and switch");
	} else {
		qd_findings_add(f, QD_FINDING_PASSED, "quorum disk",
				"%" PRIu32 " paths, to several portals over several adapters", count);
	}
}

/* `own_paths`: quorumd uses them side by side by itself, and needs no dm-multipath. */
static void validate_device(struct qd_validate *v, const char *thing, const char *given, bool own_paths)
{
	static struct qd_disk_found found;
	struct qd_findings *f = &v->findings;
	char why[QD_DISK_WHY_MAX];
	uint32_t running = 0;
	if (!qd_disk_find(given, &found, why)) {
		qd_findings_add(f, QD_FINDING_UNSEEN, thing, "its paths: %s", why);
		qd_findings_fix(f, "run it again when the disk is here");
		return;
	}
	for (uint32_t i = 0; i < found.path_count; i++)
		running += qd_disk_path_runs(found.paths[i]) ? 1 : 0;
	const char *fix =
		running < found.path_count ? "mend the way to the target; lsscsi -l shows which"
		: running == 1 ? "connect a second adapter or portal; a disk of a group then needs "
				 "multipath-tools"
		: !own_paths && found.map[0] == '\0'
			? "install multipath-tools, as quorum-disk(8) says: a file system uses one path"
			: NULL;
	qd_findings_add(f, fix != NULL ? QD_FINDING_WARNING : QD_FINDING_PASSED, thing,
			"%s: %" PRIu32 " path%s, %" PRIu32 " running, %s%s", given, found.path_count,
			found.path_count == 1 ? "" : "s", running,
			found.map[0] != '\0' ? "multipath " : "no multipath", found.map);
	if (fix != NULL)
		qd_findings_fix(f, "%s", fix);
}

/* False: it is no disk. */
static bool validate_resource(struct qd_validate *v, uint32_t i)
{
	const struct qd_table_resource *r = &qd_table_resources(v->groups)[i];
	const char *list = qd_conf_parameter(v->groups, i, "device");
	char thing[QD_GROUP_PATH_MAX];
	list = list != NULL ? list : qd_conf_parameter(v->groups, i, "wwid");
	if (r->kind != QD_AGENT_OCF || strcmp(qd_table_text(v->groups, r->agent), "quorumd:disk") != 0 ||
	    list == NULL)
		return false;
	qd_conf_groups_path(v->groups, i, thing);
	for (list += strspn(list, ", "); *list != '\0'; list += strspn(list, ", ")) {
		char given[QD_DISK_WWID_MAX];
		size_t len = strcspn(list, ",");
		while (list[len - 1] == ' ')
			len--;
		(void)snprintf(given, sizeof(given), "%.*s", (int)len, list);
		validate_device(v, thing, given, false);
		list += len;
	}
	return true;
}

void qd_validate_paths(struct qd_validate *v)
{
	bool any = v->conf.path_count > 0;
	if (v->conf.device[0] != '\0')
		validate_device(v, "quorum disk", v->conf.device, true);
	else if (any)
		validate_portals(v);
	for (uint32_t g = 0; v->groups != NULL && g < v->groups->group_count; g++) {
		const struct qd_table_group *group = &qd_table_groups(v->groups)[g];
		for (uint32_t i = 0; i < group->count && qd_set_has(group->owners, v->conf.node_id); i++)
			any = validate_resource(v, group->first + i) || any;
	}
	if (any)
		qd_findings_add(
			&v->findings, QD_FINDING_NOTE, "RAID",
			"no node sees what is behind a LUN: put each on redundant drives and controllers "
			"of the target; all paths lead to one copy");
}
