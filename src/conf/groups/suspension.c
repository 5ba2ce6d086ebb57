/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/groups/suspension.h"

#include "os/exposure/client_program.h"

static const char *const DISKS[] = {"quorumd:disk", NULL};
static const char *const VOLUMES[] = {"heartbeat:LVM-activate", "heartbeat:LVM",   "heartbeat:mdraid",
				      "heartbeat:Raid1",	"heartbeat:crypt", NULL};
static const char *const FILE_SYSTEMS[] = {"quorumd:filesystem", "heartbeat:Filesystem", NULL};
static const char *const ADDRESSES[] = {"quorumd:address", NULL};
static const char *const OTHER_ADDRESSES[] = {"heartbeat:IPaddr2", "heartbeat:IPaddr", NULL};

static bool is_one_of(const struct qd_table_resource *r, const char *text, const char *const *agents)
{
	while (*agents != NULL && strcmp(text + r->agent, *agents) != 0)
		agents++;
	return r->kind == QD_AGENT_OCF && *agents != NULL;
}

/* Disks, and the volumes on them. */
static uint64_t fenced_devices(const struct qd_table_resource *all, uint32_t count, const char *text)
{
	uint64_t devices = 0;
	uint64_t before = 1;
	while (devices != before) {
		before = devices;
		for (uint32_t i = 0; i < count; i++)
			if (is_one_of(&all[i], text, DISKS) ||
			    (is_one_of(&all[i], text, VOLUMES) && (all[i].rule.needs & devices) != 0))
				devices |= UINT64_C(1) << i;
	}
	return devices;
}

static bool is_set(const struct qd_table_resource *r, const char *text, const char *key)
{
	const char *at = text + r->parameters;
	while (*at != '\0' && strncmp(at, key, strlen(key)) != 0)
		at += strlen(at) + 1;
	return *at != '\0';
}

/* All that it does is to put `ip` on an interface that the runner sees. */
static bool is_plain_address(const struct qd_table_resource *r, const char *text)
{
	return is_one_of(r, text, ADDRESSES) ||
	       (is_one_of(r, text, OTHER_ADDRESSES) && !is_set(r, text, "network_namespace=") &&
		!is_set(r, text, "unique_clone_address=") && !is_set(r, text, "lvs_support="));
}

static bool is_service(const char *unit)
{
	const char *suffix = strrchr(unit, '.');
	return suffix != NULL && strcmp(suffix, ".service") == 0;
}

static enum qd_suspend_by choose(const struct qd_table_resource *r, const char *text, bool fenced)
{
	const bool wished = r->rule.on_quorum_loss == QD_ON_LOSS_SUSPEND;
	if (r->rule.on_quorum_loss == QD_ON_LOSS_STOP)
		return QD_SUSPEND_NEVER;
	if (r->kind == QD_AGENT_PROCESS && (wished || !qd_program_is_client(text + r->agent)))
		return QD_SUSPEND_FREEZE;
	if (is_plain_address(r, text) || (r->kind == QD_AGENT_SYSTEMD && is_service(text + r->agent)))
		return QD_SUSPEND_AGENT;
	if (fenced || r->rule.behind != 0)
		return QD_SUSPEND_FENCE;
	return wished && r->kind != QD_AGENT_SYSTEMD ? QD_SUSPEND_FREEZE : QD_SUSPEND_NEVER;
}

void qd_suspension_choose(struct qd_table_resource *resources, uint32_t count, const char *text)
{
	if (text == NULL) /* there was no memory, and the configuration is refused */
		return;
	const uint64_t devices = fenced_devices(resources, count, text);
	for (uint32_t i = 0; i < count; i++) {
		struct qd_table_resource *r = &resources[i];
		const bool mounts = is_one_of(r, text, FILE_SYSTEMS) && (r->rule.needs & devices) != 0;
		r->rule.suspend_by = choose(r, text, mounts || (devices >> i & 1) != 0);
		r->rule.stops_last = is_one_of(r, text, ADDRESSES) && r->rule.needs == 0;
	}
}
