/* SPDX-License-Identifier: Apache-2.0 */
/* What a resource holds while it runs, as far as its agent is known here: an address, a unit, a mount point and its device. */
#include "conf/groups.h"
#include "conf/service_address.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

/* Never 0. */
static uint64_t claim_of(const char *kind, const char *name, bool network)
{
	unsigned char digest[crypto_generichash_BYTES_MIN];
	char text[QD_CONF_FILE_MAX + 16];
	uint64_t claim = 0;
	(void)snprintf(text, sizeof text, "%s %s", kind,
		       name); /* longer names differ earlier, or are refused */
	(void)crypto_generichash(digest, sizeof digest, (const unsigned char *)text, strlen(text), NULL, 0);
	memcpy(&claim, digest, sizeof claim);
	return claim << 2 | 2 | (network ? QD_CLAIM_NETWORK : 0);
}

/* With an interface of its own, a link-local address is another one; on the loopback interface it is of one node. */
static uint64_t claim_address(const struct qd_table *t, uint32_t i, const struct qd_address *a)
{
	char text[QD_ADDRESS_TEXT_MAX], name[QD_ADDRESS_TEXT_MAX + QD_CONF_NAME_MAX];
	const char *named = qd_conf_service_interface(t, i);
	const char *interface = named != NULL ? named : "";
	qd_address_format(a, text, sizeof text);
	const bool link_local = strncmp(text, "fe80:", 5) == 0 || strncmp(text, "169.254.", 8) == 0;
	const bool loopback = strncmp(text, "127.", 4) == 0 || strcmp(interface, "lo") == 0;
	(void)snprintf(name, sizeof name, "%s%%%.32s", text, link_local ? interface : "");
	return claim_of("address", name, !loopback);
}

static uint64_t claim_unit(const char *unit)
{
	char name[QD_CONF_FILE_MAX];
	const char *dot = strrchr(unit, '.');
	const size_t len = dot != NULL && strcmp(dot, ".service") == 0 ? (size_t)(dot - unit) : strlen(unit);
	(void)snprintf(name, sizeof name, "%.*s", (int)len, unit);
	return claim_of("unit", name, false);
}

/* Slashes that are doubled or at the end make no other path. */
static uint64_t claim_path(const char *kind, const char *path, bool network)
{
	char name[QD_CONF_FILE_MAX];
	size_t len = 0;
	for (const char *c = path; *c != '\0' && len + 1 < sizeof name; c++)
		if (*c != '/' || (c[1] != '/' && c[1] != '\0'))
			name[len++] = *c;
	name[len] = '\0';
	return claim_of(kind, name, network);
}

/* Other names may be those of a disk of each machine. */
static bool is_unique(const char *device)
{
	const char *tag = qd_conf_device_tag(device, NULL);
	return (tag != NULL && strstr(tag, "uuid") != NULL) || strstr(device, "/dev/disk/by-id/") == device ||
	       strstr(device, "/dev/disk/by-uuid/") == device;
}

static bool mounts(const struct qd_table *t, const struct qd_table_resource *r)
{
	const char *agent = qd_table_text(t, r->agent);
	return r->kind == QD_AGENT_OCF &&
	       (strcmp(agent, "quorumd:filesystem") == 0 || strcmp(agent, "heartbeat:Filesystem") == 0);
}

void qd_conf_groups_claim(struct qd_table *t)
{
	struct qd_table_resource *all = (void *)((struct qd_table_group *)(void *)(t + 1) + t->group_count);
	for (uint32_t i = 0; i < t->resource_count; i++) {
		struct qd_table_resource *r = &all[i];
		const char *directory = mounts(t, r) ? qd_conf_parameter(t, i, "directory") : NULL;
		const char *device = directory != NULL ? qd_conf_parameter(t, i, "device") : NULL;
		struct qd_address a;
		if (qd_conf_service_address(t, i, &a))
			r->claims[0] = claim_address(t, i, &a);
		else if (r->kind == QD_AGENT_SYSTEMD)
			r->claims[0] = claim_unit(qd_table_text(t, r->agent));
		else if (directory != NULL)
			r->claims[0] = claim_path("directory", directory, false);
		if (device != NULL && qd_conf_is_block_device(device))
			r->claims[1] = claim_path("device", device, is_unique(device));
	}
}

const char *qd_conf_device_tag(const char *device, const char **value)
{
	static const struct {
		const char *prefix, *tag;
	} FORMS[] = {{"UUID=", "uuid"},	  {"-U", "uuid"},  {"--uuid", "uuid"},	 {"PARTUUID=", "partuuid"},
		     {"LABEL=", "label"}, {"-L", "label"}, {"--label", "label"}, {"PARTLABEL=", "partlabel"}};
	for (size_t i = 0; i < sizeof FORMS / sizeof *FORMS; i++) {
		const size_t len = strlen(FORMS[i].prefix);
		if (strncmp(device, FORMS[i].prefix, len) != 0)
			continue;
		if (value != NULL)
			*value = device + len + strspn(device + len, "= \t");
		return FORMS[i].tag;
	}
	return NULL;
}

bool qd_conf_is_block_device(const char *device)
{
	return strncmp(device, "/dev/", strlen("/dev/")) == 0 || qd_conf_device_tag(device, NULL) != NULL;
}

void qd_conf_volume_group_of(const char *device, char *to, size_t cap_bytes)
{
	const bool mapped = strncmp(device, "/dev/mapper/", strlen("/dev/mapper/")) == 0;
	size_t len = 0;
	device = strncmp(device, "/dev/", strlen("/dev/")) == 0
			 ? device + strlen(mapped ? "/dev/mapper/" : "/dev/")
			 : "";
	while (*device != '\0' && *device != '/' && len + 1 < cap_bytes &&
	       !(mapped && *device == '-' && *++device != '-'))
		to[len++] = *device++;
	to[len] = '\0';
}
