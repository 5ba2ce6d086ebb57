/* SPDX-License-Identifier: Apache-2.0 */
/* Of the category "storage": what this machine would activate by itself, though it is a group's. */
#include "tools/quorumctl/validate/validate.h"

#include "agents/disk/disks.h"
#include "agents/disk/foreign.h"
#include "conf/groups.h"
#include "os/posix/read_file.h"
#include "os/posix/spawn.h"
#include "tools/quorumctl/property.h"

#include <glob.h>
#include <mntent.h>
#include <sys/stat.h>

enum { TEXT_BYTES = 1 << 18, LINE_BYTES = 1024, NOT_INSTALLED = 127 };

struct volumes {
	struct qd_validate *v;
	const struct qd_table_group *group;
	struct qd_disk_inventory inventory;
	bool has_asked_lvm;
	json_t *lvm; /* the report of pvs; NULL: there is none */
};

static const struct qd_table_resource *resource_of(const struct volumes *c, uint32_t i)
{
	return &qd_table_resources(c->v->groups)[c->group->first + i];
}

/* Of a resource whose agent begins so; NULL: it is another, or lacks it. */
static const char *parameter_of(const struct volumes *c, uint32_t i, const char *agent, const char *name)
{
	const struct qd_table_resource *r = resource_of(c, i);
	return r->kind == QD_AGENT_OCF &&
			       strncmp(qd_table_text(c->v->groups, r->agent), agent, strlen(agent)) == 0
		       ? qd_table_parameter(c->v->groups, r, name)
		       : NULL;
}

static bool names(const struct volumes *c, const char *agent, const char *name, const char *value)
{
	for (uint32_t i = 0; i < c->group->count; i++) {
		const char *given = parameter_of(c, i, agent, name);
		if (given != NULL && strcmp(given, value) == 0)
			return true;
	}
	return false;
}

static const char *group_name(const struct volumes *c)
{
	return qd_table_text(c->v->groups, c->group->name);
}

static bool is_on_its_disks(const struct volumes *c, const char *source)
{
	static struct qd_disks disks;
	struct qd_disk_found found;
	char why[QD_DISK_WHY_MAX];
	for (uint32_t i = 0; i < c->group->count; i++) {
		const char *list = qd_table_disks(c->v->groups, resource_of(c, i));
		(void)qd_disks_split(list != NULL ? list : "",
				     &disks); /* the check of agents names a bad list */
		for (uint32_t k = 0; k < disks.count; k++)
			if (qd_disk_find_in(&c->inventory, disks.given[k], &found, why) &&
			    qd_disk_carries(&found, source))
				return true;
	}
	return false;
}

static bool names_volume_group(const struct volumes *c, const char *name)
{
	return names(c, "heartbeat:LVM", "vgname", name) || names(c, "heartbeat:LVM", "volgrpname", name);
}

/* ------------------------------------------------ /etc/fstab */

static bool is_its_volume(const struct volumes *c, const char *source)
{
	char name[LINE_BYTES];
	qd_conf_volume_group_of(source, name, sizeof(name));
	return name[0] != '\0' && names_volume_group(c, name);
}

static bool mounts(const struct volumes *c, const char *agent, const struct mntent *e)
{
	return names(c, agent, "device", e->mnt_fsname) || names(c, agent, "directory", e->mnt_dir);
}

static void check_fstab(const struct volumes *c)
{
	char line[LINE_BYTES];
	struct mntent e;
	FILE *fstab = setmntent("/etc/fstab", "re");
	while (fstab != NULL && getmntent_r(fstab, &e, line, sizeof(line)) != NULL) {
		if ((hasmntopt(&e, "noauto") != NULL && hasmntopt(&e, "x-systemd.automount") == NULL) ||
		    !(mounts(c, "quorumd:filesystem", &e) || mounts(c, "heartbeat:Filesystem", &e) ||
		      is_its_volume(c, e.mnt_fsname) || is_on_its_disks(c, e.mnt_fsname)))
			continue;
		qd_findings_add(&c->v->findings, QD_FINDING_FAILED, group_name(c),
				"/etc/fstab mounts %s on %s, also while another node has the group",
				e.mnt_fsname, e.mnt_dir);
		qd_findings_fix(&c->v->findings, "remove that line");
	}
	if (fstab != NULL)
		(void)endmntent(fstab);
}

/* ------------------------------------------------ LVM */

static const json_t *physical_volumes(struct volumes *c)
{
	static const char *const argv[] = {"timeout",
					   "30",
					   "pvs",
					   "--foreign",
					   "--readonly",
					   "--binary",
					   "--reportformat",
					   "json",
					   "-o",
					   "pv_name,vg_name,vg_autoactivation",
					   NULL};
	if (!c->has_asked_lvm) {
		static char text[TEXT_BYTES];
		const int status = qd_spawn_output(argv, text, sizeof(text));
		c->lvm = status == 0 ? json_loads(text, 0, NULL) : NULL;
		if (c->lvm == NULL && status != NOT_INSTALLED) {
			qd_findings_add(
				&c->v->findings, QD_FINDING_UNSEEN, "LVM",
				"whether it activates a group's volumes: pvs has ended with status %d",
				status);
			qd_findings_fix(
				&c->v->findings,
				"as root, with LVM 2.03.12 or later: pvs --foreign -o +vg_autoactivation");
		}
	}
	c->has_asked_lvm = true;
	return json_object_get(json_array_get(json_object_get(c->lvm, "report"), 0), "pv");
}

/* lvm.conf has a list of what is activated, with neither that volume group nor a tag. */
static bool is_left_out(const char *name)
{
	static const char *const argv[] = {"lvmconfig", "activation/auto_activation_volume_list", NULL};
	char list[4 * LINE_BYTES];
	return qd_spawn_output(argv, list, sizeof(list)) == 0 && strstr(list, name) == NULL &&
	       strchr(list, '@') == NULL;
}

static void check_lvm(struct volumes *c)
{
	struct qd_findings *f = &c->v->findings;
	const json_t *list = physical_volumes(c);
	const char *told = "";
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *pv = json_array_get(list, i);
		const char *name = qd_prop_text(pv, "vg_name"), *device = qd_prop_text(pv, "pv_name");
		const bool fenced = is_on_its_disks(c, device);
		if (!fenced && !names_volume_group(c, name))
			continue;
		if (!fenced && device[0] == '/') {
			qd_findings_add(f, QD_FINDING_FAILED, group_name(c),
					"the volume group %s is also on %s, which nothing fences", name,
					device);
			qd_findings_fix(f, "add that disk to the group's ocf:quorumd:disk");
		}
		if (qd_prop_is(pv, "vg_autoactivation", "1") && name[0] != '\0' && strcmp(name, told) != 0 &&
		    !is_left_out(name)) {
			qd_findings_add(f, QD_FINDING_FAILED, group_name(c),
					"a machine that boots activates the volume group %s by itself", name);
			qd_findings_fix(f, "on the node that has it: vgchange --setautoactivation n %s",
					name);
			told = name;
		}
	}
}

/* ------------------------------------------------ md */

/* By this machine's mdadm.conf. Without a line for it, udev assembles every array. */
static bool is_assembled_at_boot(const char *uuid)
{
	static char text[TEXT_BYTES];
	bool all_off = false, listed = false, ignored = false;
	glob_t files = {0};
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): it is safe without GLOB_TILDE */
	(void)glob("/etc/{,mdadm/}mdadm.conf{,.d/?*.conf}", GLOB_BRACE, NULL,
		   &files); /* else there are none */
	for (size_t i = 0; i < files.gl_pathc; i++) {
		char *rest = NULL;
		(void)qd_file_read(files.gl_pathv[i], 0, text, sizeof(text)); /* else it is empty */
		for (char *line = strtok_r(text, "\n", &rest); line != NULL;
		     line = strtok_r(NULL, "\n", &rest)) {
			line[strcspn(line, "#")] = '\0';
			all_off = all_off || (strncasecmp(line, "AUTO", 4) == 0 &&
					      strstr(line, "-all") != NULL && strchr(line, '+') == NULL);
			if (strcasestr(line, uuid) != NULL)
				*(strstr(line, "<ignore>") != NULL ? &ignored : &listed) = true;
		}
	}
	globfree(&files);
	return listed || !(ignored || all_off);
}

static void check_array(const struct volumes *c, const char *file)
{
	static char text[TEXT_BYTES];
	struct qd_findings *f = &c->v->findings;
	char *uuid = qd_file_read(file, 0, text, sizeof(text)) > 0 ? strcasestr(text, "UUID=") : NULL;
	if (uuid == NULL) {
		qd_findings_add(
			f, QD_FINDING_UNSEEN, group_name(c),
			"whether this machine assembles its array by itself: %s is missing, or has no UUID",
			file);
		qd_findings_fix(f, "copy the output of mdadm --detail --brief there");
		return;
	}
	uuid[strcspn(uuid, " \t\r\n")] = '\0';
	if (!is_assembled_at_boot(uuid))
		return;
	qd_findings_add(f, QD_FINDING_FAILED, group_name(c),
			"this machine assembles the array of %s by itself", file);
	qd_findings_fix(f,
			"make \"ARRAY <ignore> %.60s\" its only line in /etc/mdadm/mdadm.conf, and rebuild "
			"the initramfs",
			uuid);
}

/* ------------------------------------------------ all groups */

static void check_group(struct volumes *c)
{
	bool has_disks = false;
	for (uint32_t i = 0; i < c->group->count; i++) {
		const char *file = parameter_of(c, i, "heartbeat:mdraid", "mdadm_conf");
		file = file != NULL ? file : parameter_of(c, i, "heartbeat:Raid1", "raidconf");
		if (file != NULL)
			check_array(c, file);
		has_disks = has_disks || qd_table_disks(c->v->groups, resource_of(c, i)) != NULL;
	}
	if (has_disks) {
		check_fstab(c);
		check_lvm(c);
	}
}

/* Also on a node that is no possible owner: it may see the disks. */
void qd_validate_volumes(struct qd_validate *v)
{
	struct volumes c = {.v = v};
	qd_disk_inventory_read(&c.inventory);
	for (uint32_t g = 0; v->groups != NULL && g < v->groups->group_count; g++) {
		c.group = &qd_table_groups(v->groups)[g];
		check_group(&c);
	}
	qd_disk_inventory_free(&c.inventory);
	json_decref(c.lvm);
}
