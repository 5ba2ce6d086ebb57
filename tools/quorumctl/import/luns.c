/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/import/luns.h"

#include "conf/groups.h"
#include "order/verbs.h"
#include "os/posix/spawn.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_BYTES = 1 << 22 }; /* some thousand paths */

/* An empty map if the program fails. */
static json_t *ask(const char *const *argv)
{
	char *text = malloc(TEXT_BYTES);
	json_t *answer = text != NULL && qd_spawn_output(argv, text, TEXT_BYTES) == 0
				 ? json_loads(text, 0, NULL)
				 : NULL;
	free(text);
	return answer != NULL ? answer : json_object();
}

/* One row for each device and each of its parents. Only the tree has them all: --list names one parent of an array. */
static const json_t *devices_of(struct qd_luns *luns)
{
	static const char *const argv[] = {
		"lsblk",
		"--json",
		"--paths",
		"--output",
		"NAME,KNAME,PKNAME,TYPE,FSTYPE,LABEL,UUID,PARTLABEL,PARTUUID,WWN,MOUNTPOINT",
		NULL};
	if (luns->devices != NULL)
		return json_object_get(luns->devices, "blockdevices");
	luns->devices = ask(argv);
	json_t *rows = json_object_get(luns->devices, "blockdevices");
	for (size_t i = 0; i < json_array_size(rows); i++) {
		json_t *children = json_object_get(json_array_get(rows, i), "children");
		if (children != NULL && json_array_extend(rows, children) != 0)
			(void)json_array_clear(rows); /* a part would look like protection */
	}
	return rows;
}

/* Also those of a volume group that another node has. */
static const json_t *volumes_of(struct qd_luns *luns)
{
	static const char *const argv[] = {"timeout",	     "30",   "pvs", "--foreign",       "--readonly",
					   "--reportformat", "json", "-o",  "pv_name,vg_name", NULL};
	if (luns->volumes == NULL)
		luns->volumes = ask(argv);
	return json_object_get(json_array_get(json_object_get(luns->volumes, "report"), 0), "pv");
}

static bool has(const json_t *row, const char *key, const char *text)
{
	return strcmp(qd_text_at(row, key), text) == 0;
}

/* `found` is a set of the kernel's names. Here and below, one that is missing for want of memory shows in the result. */
static void add_rows(struct qd_luns *luns, const char *key, const char *text, const char *fstype,
		     json_t *found)
{
	const json_t *rows = devices_of(luns);
	for (size_t i = 0; text[0] != '\0' && i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		if (has(row, key, text) && (fstype == NULL || has(row, "fstype", fstype)))
			(void)json_object_set_new(found, qd_text_at(row, "kname"), json_true());
	}
}

static void add_path(struct qd_luns *luns, const char *path, json_t *found)
{
	char real[PATH_MAX];
	add_rows(luns, "name", path, NULL, found);
	add_rows(luns, "kname", realpath(path, real) != NULL ? real : path, NULL, found);
}

static void add_volume_group(struct qd_luns *luns, const char *name, json_t *found)
{
	const json_t *volumes = volumes_of(luns);
	for (size_t i = 0; name[0] != '\0' && i < json_array_size(volumes); i++) {
		const char *device = qd_text_at(json_array_get(volumes, i), "pv_name");
		if (has(json_array_get(volumes, i), "vg_name", name) && device[0] == '/')
			add_path(luns, device, found);
		else if (has(json_array_get(volumes, i), "vg_name",
			     name)) /* "[unknown]": it is missing here */
			(void)json_object_set_new(found, device, json_true());
	}
}

/* `name` is a pool, or a dataset in it. */
static void add_pool(struct qd_luns *luns, const char *name, json_t *found)
{
	char pool[NAME_MAX + 1];
	(void)snprintf(pool, sizeof(pool), "%.*s", (int)strcspn(name, "/"), name); /* no label is that long */
	add_rows(luns, "label", pool, "zfs_member", found);
}

/* A btrfs is mounted by any one of its devices. */
static void add_btrfs_members(struct qd_luns *luns, json_t *found)
{
	const json_t *rows = devices_of(luns);
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		if (has(row, "fstype", "btrfs") && json_object_get(found, qd_text_at(row, "kname")) != NULL)
			add_rows(luns, "uuid", qd_text_at(row, "uuid"), "btrfs", found);
	}
}

static void add_device(struct qd_luns *luns, const char *name, json_t *found)
{
	static const char zvol[] = "/dev/zvol/";
	char group[NAME_MAX + 1];
	const char *value = NULL, *tag = qd_conf_device_tag(name, &value);
	if (tag != NULL)
		add_rows(luns, tag, value, NULL, found);
	else if (strncmp(name, zvol, strlen(zvol)) == 0)
		add_pool(luns, name + strlen(zvol), found);
	else if (name[0] != '/')
		add_pool(luns, name, found);
	else
		add_path(luns, name, found);
	add_btrfs_members(luns, found);
	qd_conf_volume_group_of(name, group, sizeof(group)); /* a volume that is not active has no row */
	if (json_object_size(found) == 0)
		add_volume_group(luns, group, found);
}

/* Whether a row of what is built on that disk, at any depth, is of that sort. */
static bool bears(const json_t *disk, bool (*is_sought)(const json_t *row))
{
	json_t *queue = json_pack("[O]", disk);
	bool found = false;
	for (size_t i = 0; !found && i < json_array_size(queue); i++) {
		found = is_sought(json_array_get(queue, i));
		(void)json_array_extend(
			queue, json_object_get(json_array_get(queue, i), "children")); /* most have none */
	}
	json_decref(queue);
	return found;
}

static bool is_system(const json_t *row)
{
	return has(row, "mountpoint", "/") || has(row, "mountpoint", "/boot");
}

static bool is_mapped_partition(const json_t *row)
{
	return has(row, "type", "part") &&
	       strncmp(qd_text_at(row, "kname"), "/dev/dm-", strlen("/dev/dm-")) == 0;
}

/* Appends the name of a disk. False: it has none that all nodes share, or it is this machine's own. */
static bool add_name(json_t *names, const json_t *disk)
{
	char name[QD_CONF_FILE_MAX];
	const char *wwn = qd_text_at(disk, "wwn");
	(void)snprintf(name, sizeof(name), "/dev/disk/by-id/%s-%.200s",
		       strncmp(wwn, "0x", 2) == 0 ? "wwn" : "nvme", wwn);
	return wwn[0] != '\0' && !bears(disk, is_system) &&
	       json_object_set_new(names, name, json_boolean(!bears(disk, is_mapped_partition))) == 0;
}

/* Follows each device down to those that have no parent. False: one of them is unknown, or has no name. */
static bool descend(struct qd_luns *luns, json_t *found, json_t *names)
{
	const json_t *rows = devices_of(luns);
	json_t *queue = json_array();
	bool good = true;
	for (void *at = json_object_iter(found); at != NULL; at = json_object_iter_next(found, at))
		(void)json_array_append_new(queue, json_string(json_object_iter_key(at)));
	for (size_t n = 0; good && n < json_array_size(queue); n++) {
		bool is_known = false;
		for (size_t i = 0; i < json_array_size(rows); i++) {
			const json_t *row = json_array_get(rows, i);
			const char *parent = qd_text_at(row, "pkname");
			if (json_equal(json_object_get(row, "kname"), json_array_get(queue, n)) == 0)
				continue;
			is_known = true;
			if (parent[0] == '\0')
				good = good && add_name(names, row);
			else if (json_object_get(found, parent) == NULL)
				good = good && json_object_set_new(found, parent, json_true()) == 0 &&
				       json_array_append_new(queue, json_string(parent)) == 0;
		}
		good = good && is_known;
	}
	json_decref(queue);
	return good;
}

json_t *qd_luns_find(void *context, enum qd_pacemaker_storage kind, const char *name)
{
	struct qd_luns *luns = context;
	json_t *found = json_object(), *names = json_object();
	if (kind == QD_PACEMAKER_VOLUME_GROUP)
		add_volume_group(luns, name, found);
	else if (kind == QD_PACEMAKER_POOL)
		add_pool(luns, name, found);
	else
		add_device(luns, name, found);
	if (!descend(luns, found, names))
		(void)json_object_clear(names); /* a part would look like protection */
	json_decref(found);
	return names;
}

void qd_luns_free(struct qd_luns *luns)
{
	json_decref(luns->devices);
	json_decref(luns->volumes);
}
