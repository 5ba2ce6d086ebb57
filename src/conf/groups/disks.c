/* SPDX-License-Identifier: Apache-2.0 */
/* The disks of all groups: each is named once. Tokens count by group, so the keys of two groups on one disk may be equal, and
 * then neither fences the other. */
#include "conf/groups/read.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* One mention of a disk. */
struct disk {
	const char *name; /* without what is before its world wide name */
	size_t len_bytes;
	const struct qd_table_resource *of; /* NULL: it is the quorum disk */
};

/* As udev, multipath and sysfs write one and the same name. */
static struct disk disk_of(const char *name, size_t len_bytes, const struct qd_table_resource *of)
{
	static const char *const BEFORE[] = {"/dev/disk/by-id/",
					     "/dev/mapper/",
					     "dm-name-",
					     "dm-uuid-mpath-",
					     "scsi-",
					     "wwn-",
					     "naa.",
					     "eui.",
					     "0x"};
	for (size_t i = 0; i < sizeof BEFORE / sizeof *BEFORE; i++) {
		const size_t len = strlen(BEFORE[i]);
		if (len < len_bytes && strncasecmp(name, BEFORE[i], len) == 0) {
			name += len;
			len_bytes -= len;
		}
	}
	const bool has_kind = len_bytes % 8 == 1 && (name[0] == '2' || name[0] == '3'); /* of scsi_id */
	return (struct disk){name + has_kind, len_bytes - has_kind, of};
}

static int by_name(const struct disk *a, const struct disk *b)
{
	if (a->len_bytes != b->len_bytes)
		return a->len_bytes < b->len_bytes ? -1 : 1;
	return strncasecmp(a->name, b->name, a->len_bytes);
}

static uint32_t line_of(const struct disk *d)
{
	return d->of != NULL ? d->of->line : 0;
}

static int by_name_and_line(const void *a, const void *b)
{
	const int order = by_name(a, b);
	return order != 0 ? order : (line_of(a) > line_of(b)) - (line_of(a) < line_of(b));
}

static struct qd_conf_mark mark_of(const struct qd_group_read *r, const struct qd_table_resource *of)
{
	return (struct qd_conf_mark){.line = of->line, .column = 1, .file = r->tree->file};
}

/* Of a list with commas. Returns how many; `to` may be NULL. */
static size_t take_list(struct qd_group_read *r, const struct qd_table_resource *of, const char *list,
			struct disk *to)
{
	size_t count = 0;
	for (const char *at = list + strspn(list, ", "); *at != '\0'; at += strspn(at, ", "), count++) {
		size_t len = strcspn(at, ","); /* a name of T10 has blanks inside */
		while (at[len - 1] == ' ')
			len--;
		if (to != NULL)
			to[count] = disk_of(at, len, of);
		if (to != NULL && strncmp(at, "/dev/sd", 7) == 0 && !qd_group_enough(r))
			qd_conf_tree_message(r->tree, mark_of(r, of),
					     "groups: resource %s: expected a name in /dev/disk/by-id, which "
					     "is the same on every node and after every boot, found \"%.*s\"",
					     r->text + of->name, (int)(len < 16 ? len : 16), at);
		at += len;
	}
	return count;
}

/* As take_list(), of all resources. */
static size_t take_all(struct qd_group_read *r, struct disk *to)
{
	size_t count = 0;
	for (const struct qd_table_resource *of = r->resources; of < r->resources + r->resource_count; of++) {
		if (of->kind != QD_AGENT_OCF || strcmp(r->text + of->agent, "quorumd:disk") != 0)
			continue;
		for (const char *p = r->text + of->parameters; *p != '\0'; p += strlen(p) + 1)
			if (strncmp(p, "device=", 7) == 0 || strncmp(p, "wwid=", 5) == 0)
				count += take_list(r, of, strchr(p, '=') + 1, to != NULL ? to + count : NULL);
	}
	return count;
}

static void refuse(struct qd_group_read *r, const struct disk *first, const struct disk *again)
{
	const char *name = r->text + again->of->name;
	if (first->of == NULL)
		qd_conf_tree_message(r->tree, mark_of(r, again->of),
				     "groups: resource %s: expected a disk for data, found the quorum disk; "
				     "give it a LUN of its own",
				     name);
	else
		qd_conf_tree_message(
			r->tree, mark_of(r, again->of),
			"groups: resource %s: expected a disk of its own, found that of %s on line %u: "
			"two nodes could write to it; put all that is on one LUN into one group",
			name, r->text + first->of->name, (unsigned)first->of->line);
}

void qd_disks_check(struct qd_group_read *r)
{
	size_t count = take_all(r, NULL);
	struct disk *disks = calloc(count + 1, sizeof *disks);
	if (disks == NULL) {
		r->no_memory = true;
		return;
	}
	count = take_all(r, disks);
	if (r->conf->device[0] != '\0')
		disks[count++] = disk_of(r->conf->device, strlen(r->conf->device), NULL);
	qsort(disks, count, sizeof *disks, by_name_and_line);
	for (size_t i = 1; i < count && !qd_group_enough(r); i++)
		if (disks[i].of != NULL && by_name(&disks[i - 1], &disks[i]) == 0)
			refuse(r, &disks[i - 1], &disks[i]);
	free(disks);
}
