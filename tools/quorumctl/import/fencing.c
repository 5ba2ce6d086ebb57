/* SPDX-License-Identifier: Apache-2.0 */
/* The LUNs below storage resources, and the devices of fence agents that use reservations, become disks of groups. All
 * other fencing is named as lost. */
#include "conf/groups.h"
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/import/cib.h"

#include <string.h>
#include <strings.h>

#define SEPARATORS ", \t"
#define PLACEHOLDER "/dev/disk/by-id/DISKS-OF-"

bool qd_cib_is_disk(const struct qd_cib_resource *r)
{
	return strcmp(qd_cib_agent(r, "provider"), "quorumd") == 0 &&
	       strcmp(qd_cib_agent(r, "type"), "disk") == 0;
}

static struct qd_cib_group *home_of(struct qd_cib *c, const struct qd_cib_resource *r)
{
	return &c->groups[c->groups[r->group].home];
}

struct storage {
	const char *type;
	const char *parameter; /* that names what it uses; NULL: none does */
	enum qd_pacemaker_storage kind;
	bool may_be_file; /* or a share; a file is on a file system, which is judged itself */
};

/* NULL: it is not known to use a disk. */
static const struct storage *storage_of(struct qd_cib *c, const struct qd_cib_resource *r)
{
	static const struct storage agents[] = {
		{"LVM", "volgrpname", QD_PACEMAKER_VOLUME_GROUP, false},
		{"LVM-activate", "vgname", QD_PACEMAKER_VOLUME_GROUP, false},
		{"ZFS", "pool", QD_PACEMAKER_POOL, false},
		{"Filesystem", "device", QD_PACEMAKER_DEVICE, true},
		{"Lustre", "target", QD_PACEMAKER_DEVICE, false},
		{"iSCSILogicalUnit", "path", QD_PACEMAKER_DEVICE, true},
		{"nvmet-namespace", "backing_path", QD_PACEMAKER_DEVICE, true},
		{"AoEtarget", "device", QD_PACEMAKER_DEVICE, true},
		{"crypt", "encrypted_dev", QD_PACEMAKER_DEVICE, false},
		{"Raid1", "raiddev", QD_PACEMAKER_DEVICE, false},
		{"mdraid", "md_dev", QD_PACEMAKER_DEVICE, false},
		{"vdo-vol", NULL, QD_PACEMAKER_DEVICE, false},
		{"oraasm", NULL, QD_PACEMAKER_DEVICE, false},
	};
	for (const struct storage *s = agents; s < agents + QD_COUNT(agents); s++)
		if (qd_cib_is_among(qd_cib_agent(r, "type"), s->type) &&
		    (!s->may_be_file || qd_cib_is_among(qd_cib_parameter(c, r, "fstype", ""), "zfs") ||
		     qd_conf_is_block_device(qd_cib_parameter(c, r, s->parameter, ""))))
			return s;
	return NULL;
}

static bool is_storage(struct qd_cib *c, const struct qd_cib_resource *r)
{
	return storage_of(c, r) != NULL;
}

/* The list has the device, or a partition of it. */
static bool names_device(const char *list, const char *device)
{
	const size_t len = strlen(device);
	for (; *list != '\0'; list += strspn(list, SEPARATORS)) {
		const size_t word = strcspn(list, SEPARATORS);
		if (strncmp(list, device, len) == 0 && (word == len || strncmp(list + len, "-part", 5) == 0))
			return true;
		list += word;
	}
	return false;
}

static void add_disk(struct qd_cib *c, struct qd_cib_group *g, const char *device)
{
	const size_t at = strlen(g->disks);
	if (names_device(g->disks, device))
		return;
	if ((size_t)snprintf(g->disks + at, sizeof(g->disks) - at, "%s%s", at > 0 ? "," : "", device) >=
	    sizeof(g->disks) - at)
		qd_cib_report(c, QD_CIB_REFUSED, g->xml,
			      "expected at most %d bytes of disk names, found more", QD_CIB_DISKS_BYTES - 1);
}

/* The only group that has storage; NULL: none has, or several. */
static struct qd_cib_group *storage_group(struct qd_cib *c)
{
	struct qd_cib_group *only = NULL;
	for (const struct qd_cib_resource *r = c->resources; r < c->resources + c->resource_count; r++) {
		if (!is_storage(c, r))
			continue;
		if (only != NULL && only != home_of(c, r))
			return NULL;
		only = home_of(c, r);
	}
	return only;
}

static bool uses_device(struct qd_cib *c, const struct qd_cib_resource *r, const char *device)
{
	static const char *const parameters[] = {"device", "path", "backing_path", "encrypted_dev"};
	for (size_t i = 0; i < QD_COUNT(parameters); i++)
		if (names_device(qd_cib_parameter(c, r, parameters[i], ""), device))
			return true;
	return false;
}

static void assign_device(struct qd_cib *c, struct qd_xml *agent, const char *device)
{
	struct qd_cib_group *user = NULL;
	bool reserved = false; /* by a resource that starts before all other users */
	for (struct qd_cib_resource *r = c->resources; r < c->resources + c->resource_count; r++) {
		struct qd_cib_group *g = home_of(c, r);
		if (!uses_device(c, r, device))
			continue;
		if (user != NULL && user != g)
			qd_cib_report(c, QD_CIB_REFUSED, agent,
				      "%s and %s both use %s; a disk belongs to one group", user->name,
				      g->name, device);
		reserved = reserved || (user == NULL && qd_cib_is_disk(r) && g == &c->groups[r->group] &&
					(g->ordered || g->count == 1));
		user = g;
		r->fenced = true;
	}
	if (user == NULL) {
		user = storage_group(c);
		if (user != NULL)
			qd_cib_report(c, QD_CIB_FENCING, agent,
				      "no resource names %s; it is reserved for %s, the only group with "
				      "storage: check that no other uses it",
				      device, user->name);
		else
			qd_cib_report(c, QD_CIB_FENCING, agent,
				      "no resource names %s, so nothing reserves it; add an ocf:quorumd:disk "
				      "to the group that uses it",
				      device);
	}
	if (user != NULL && !reserved)
		add_disk(c, user, device);
}

/* ------------------------------------------------ on a node */

static bool is_on_node(const struct qd_cib *c)
{
	const char *name = c->machine != NULL ? c->machine->name : "";
	const size_t len = strcspn(name, ".");
	for (uint32_t id = 1; len > 0 && id <= c->node_count; id++)
		if (strcspn(c->nodes[id].name, ".") == len && strncasecmp(c->nodes[id].name, name, len) == 0)
			return true;
	return false;
}

static json_t *luns_of(struct qd_cib *c, const struct qd_cib_resource *r)
{
	const struct storage *s = storage_of(c, r);
	return s != NULL && s->parameter != NULL
		       ? c->machine->find_luns(c->machine->context, s->kind,
					       qd_cib_parameter(c, r, s->parameter, ""))
		       : NULL;
}

/* NULL: no group has it. */
static const struct qd_cib_group *group_with(const struct qd_cib *c, const char *lun)
{
	for (const struct qd_cib_group *g = c->groups; g < c->groups + c->group_count; g++)
		if (names_device(g->disks, lun))
			return g;
	return NULL;
}

static bool has_own_disk(struct qd_cib *c, const struct qd_cib_group *g)
{
	for (const struct qd_cib_resource *r = c->resources; r < c->resources + c->resource_count; r++)
		if (home_of(c, r) == g && qd_cib_is_disk(r))
			return true;
	return false;
}

static void find_disks(struct qd_cib *c, struct qd_cib_resource *r)
{
	struct qd_cib_group *g = home_of(c, r);
	json_t *luns = !g->farm && !has_own_disk(c, g) ? luns_of(c, r) : NULL;
	for (void *at = json_object_iter(luns); at != NULL; at = json_object_iter_next(luns, at)) {
		const char *lun = json_object_iter_key(at);
		const struct qd_cib_group *other = group_with(c, lun);
		if (other != NULL && other != g)
			qd_cib_report(c, QD_CIB_REFUSED, r->xml,
				      "%s and %s both use %s; a disk belongs to one group", other->name,
				      g->name, lun);
		if (json_is_false(json_object_iter_value(at)))
			qd_cib_report(
				c, QD_CIB_DIFFERS, r->xml,
				"the multipath map of %s has partitions, so ocf:quorumd:disk will refuse it",
				lun);
		add_disk(c, g, lun);
		r->fenced = true;
	}
	json_decref(luns);
}

/* A device of a fence agent is among those that were found, by whatever name. */
static bool was_found(const struct qd_cib *c, const char *device)
{
	json_t *luns = is_on_node(c) ? c->machine->find_luns(c->machine->context, QD_PACEMAKER_DEVICE, device)
				     : NULL;
	bool found = json_object_size(luns) > 0;
	for (void *at = json_object_iter(luns); at != NULL; at = json_object_iter_next(luns, at))
		found = found && group_with(c, json_object_iter_key(at)) != NULL;
	json_decref(luns);
	return found;
}

/* ------------------------------------------------ the whole */

/* A group without any disk gets one that cannot start, so that it never runs unfenced by an oversight. */
static void report_unfenced(struct qd_cib *c, const struct qd_cib_resource *r)
{
	struct qd_cib_group *g = home_of(c, r);
	if (g->disks[0] == '\0' && !g->farm && !has_own_disk(c, g))
		(void)snprintf(g->disks, sizeof(g->disks), PLACEHOLDER "%.64s", g->name);
	if (strncmp(g->disks, PLACEHOLDER, strlen(PLACEHOLDER)) == 0)
		qd_cib_report(c, QD_CIB_FENCING, r->xml,
			      "its disks are not known: replace %s, or import on a node that sees them",
			      g->disks);
	else
		qd_cib_report(c, QD_CIB_FENCING, r->xml,
			      "it names no fenced device; make sure that it needs an "
			      "ocf:quorumd:disk with all its disks");
}

/* Such as the log of a file system among its options, or the disk of an agent that is not known here. */
static void report_other_devices(struct qd_cib *c, const struct qd_cib_resource *r, struct qd_xml *source)
{
	const struct storage *s = storage_of(c, r);
	QD_XML_EACH (entry, source, "instance_attributes") {
		struct qd_xml *set = qd_cib_resolve(c, entry);
		QD_XML_EACH (reference, set, "nvpair") {
			struct qd_xml *pair = qd_cib_resolve(c, reference);
			const char *name = qd_xml_get(reference, "name", qd_xml_get(pair, "name", ""));
			const char *value = qd_cib_parameter(c, r, name, ""),
				   *device = strstr(value, "/dev/");
			if (device == NULL || (device > value && strchr("=, ", device[-1]) == NULL) ||
			    strncmp(device, "/dev/null", strlen("/dev/null")) == 0 ||
			    (s != NULL ? s->parameter != NULL && strcmp(name, s->parameter) == 0 : r->fenced))
				continue;
			qd_cib_report(c, QD_CIB_FENCING, r->xml,
				      "%s names a device: if that is on a shared disk, make sure that an "
				      "ocf:quorumd:disk has it",
				      name);
		}
	}
}

/* It gets no placeholder: a disk cannot be reserved before the login to its target, and a unit may mount a share. */
static void report_attached(struct qd_cib *c, const struct qd_cib_resource *r)
{
	const char *type = qd_cib_agent(r, "type"), *suffix = strrchr(type, '.');
	if (qd_cib_is_among(type, "iscsi") || (suffix != NULL && qd_cib_is_among(suffix, ".mount")))
		qd_cib_report(
			c, QD_CIB_FENCING, r->xml,
			"it attaches or mounts storage: attach a shared disk at boot, and make sure that "
			"an ocf:quorumd:disk has it");
}

/* The kernel numbers these in the order in which it finds them. */
static bool is_kernel_name(const char *device)
{
	static const char *const prefixes[] = {"/dev/sd", "/dev/vd", "/dev/xvd", "/dev/nvme", "/dev/dm-"};
	for (size_t i = 0; i < QD_COUNT(prefixes); i++)
		if (strncmp(device, prefixes[i], strlen(prefixes[i])) == 0)
			return true;
	return false;
}

static bool has_group_without_disks(struct qd_cib *c)
{
	for (uint32_t i = 0; i < c->group_count; i++) {
		const struct qd_cib_group *g = &c->groups[i];
		if (g->home == i && !g->farm && g->disks[0] == '\0' && !has_own_disk(c, g))
			return true;
	}
	return false;
}

static void read_agent(struct qd_cib *c, const struct qd_cib_resource *r)
{
	const char *type = qd_cib_agent(r, "type");
	qd_xml_skip(r->xml);
	qd_xml_skip(r->template);
	if (!qd_cib_is_among(type, "fence_scsi fence_mpath fence_quorumd")) {
		qd_cib_report(c, QD_CIB_FENCING, r->xml,
			      "quorumd does not call %s; set `watchdog: required` on every node, and reserve "
			      "shared disks",
			      type);
		return;
	}
	const char *list = qd_cib_parameter(c, r, "devices", "");
	list += strspn(list, SEPARATORS);
	if (*list == '\0' && has_group_without_disks(c))
		qd_cib_report(c, QD_CIB_FENCING, r->xml,
			      "it lists no devices; add an ocf:quorumd:disk to each group with shared disks");
	for (; *list != '\0'; list += strspn(list, SEPARATORS)) {
		char device[QD_CONF_FILE_MAX];
		const size_t len = strcspn(list, SEPARATORS);
		const bool fits = snprintf(device, sizeof(device), "%.*s", (int)len, list) < QD_CONF_FILE_MAX;
		list += len;
		if (fits && was_found(c, device))
			continue;
		if (!fits || is_kernel_name(device))
			qd_cib_report(c, QD_CIB_REFUSED, r->xml,
				      "devices: expected a name in /dev/disk/by-id, found \"%s\"", device);
		else
			assign_device(c, r->xml, device);
	}
}

void qd_cib_read_fencing(struct qd_cib *c)
{
	for (uint32_t i = 0; is_on_node(c) && i < c->resource_count; i++)
		find_disks(c, &c->resources[i]);
	for (struct qd_xml *e = c->configuration; e < c->configuration + c->configuration->size; e++) {
		if (!qd_xml_is(e, "primitive"))
			continue;
		const struct qd_cib_resource r = qd_cib_primitive(c, e);
		if (strcmp(qd_cib_agent(&r, "class"), "stonith") == 0)
			read_agent(c, &r);
	}
	for (const struct qd_cib_resource *r = c->resources; r < c->resources + c->resource_count; r++) {
		if (!r->fenced && is_storage(c, r))
			report_unfenced(c, r);
		report_attached(c, r);
		if (qd_cib_is_disk(r) || !qd_cib_is_among(qd_cib_agent(r, "class"), "ocf"))
			continue;
		for (size_t i = 0; i < QD_COUNT(r->sources); i++)
			report_other_devices(c, r, r->sources[i]);
	}
	const char *timeout = qd_cib_property(c, "fencing-watchdog-timeout",
					      qd_cib_property(c, "stonith-watchdog-timeout", "0"));
	if (qd_cib_boolean(c, c->properties, qd_cib_property(c, "have-watchdog", "")) ||
	    !qd_cib_is_among(timeout, "0 0s"))
		qd_cib_report(c, QD_CIB_FENCING, c->properties,
			      "sbd's watchdog is not imported; set `watchdog: required` on every node");
	const char *policy = qd_cib_property(c, "no-quorum-policy", "stop");
	if (!qd_cib_is_among(policy, "stop demote"))
		qd_cib_report(c, qd_cib_is_among(policy, "suicide fence") ? QD_CIB_FENCING : QD_CIB_DIFFERS,
			      c->properties,
			      "no-quorum-policy=%s: a node without quorum suspends or stops its groups",
			      policy);
}
