/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-disk, the OCF agent ocf:quorumd:disk: its parameters come as OCF gives them, in the environment. Called by the
 * name fence_quorumd it is the fence agent. */
#include "agents/disk/agent.h"
#include "agents/disk/fence.h"
#include "agents/disk/probe.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char META_DATA[] = "<?xml version=\"1.0\"?>\n"
				"<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n"
				"<resource-agent name=\"disk\" version=\"" QD_VERSION "\">\n"
				"<version>1.1</version>\n"
				"<longdesc lang=\"en\">\n"
				"Takes shared SCSI disks for one node by persistent reservations, and fences "
				"whoever had them before. Everything that "
				"is on a disk needs this resource. See quorum-disk(8).\n"
				"</longdesc>\n"
				"<shortdesc lang=\"en\">Takes and fences shared disks</shortdesc>\n"
				"<parameters>\n"
				"<parameter name=\"device\" unique=\"1\" required=\"0\">\n"
				"<longdesc lang=\"en\">The whole disk by its name in /dev/disk/by-id; "
				"several, separated by commas, are taken all "
				"or none. Either this or wwid.</longdesc>\n"
				"<shortdesc lang=\"en\">Disks by file</shortdesc>\n"
				"<content type=\"string\"/>\n"
				"</parameter>\n"
				"<parameter name=\"wwid\" unique=\"1\" required=\"0\">\n"
				"<longdesc lang=\"en\">The disk by its world wide name, as "
				"/sys/block/NAME/device/wwid has it; several, separated by "
				"commas. Either this or device.</longdesc>\n"
				"<shortdesc lang=\"en\">Disks by world wide name</shortdesc>\n"
				"<content type=\"string\"/>\n"
				"</parameter>\n"
				"<parameter name=\"cluster\" unique=\"0\" required=\"0\">\n"
				"<longdesc lang=\"en\">Only under Pacemaker, and there it is needed: the "
				"cluster's name, which tells its keys from others.</longdesc>\n"
				"<shortdesc lang=\"en\">Name of a Pacemaker cluster</shortdesc>\n"
				"<content type=\"string\"/>\n"
				"</parameter>\n"
				"</parameters>\n"
				"<actions>\n"
				"<action name=\"start\" timeout=\"60s\"/>\n"
				"<action name=\"stop\" timeout=\"60s\"/>\n"
				"<action name=\"monitor\" timeout=\"20s\" interval=\"5s\" depth=\"0\"/>\n"
				"<action name=\"validate-all\" timeout=\"20s\"/>\n"
				"<action name=\"meta-data\" timeout=\"5s\"/>\n"
				"</actions>\n"
				"</resource-agent>\n";

/* The next owner takes it, and this node never registers again by itself. */
static enum qd_ocf_status leave_to_fence(const struct qd_disks *disks)
{
	(void)disks;
	return QD_OCF_SUCCESS;
}

static const struct {
	const char *name;
	enum qd_ocf_status (*run)(const struct qd_disks *disks);
	bool strict; /* about the cluster's name; a stop that fails for it would have Pacemaker fence the node */
} ACTIONS[] = {
	{"start", qd_disks_start, true},      {"stop", qd_disks_stop, false},
	{"monitor", qd_disks_monitor, false}, {"suspend", leave_to_fence, false},
	{"resume", qd_disks_monitor, false},  {"validate-all", qd_disks_validate, true},
};

/* Empty is as good as none. */
static const char *variable(const char *name)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and nobody sets variables */
	const char *value = getenv(name);
	return value != NULL && value[0] != '\0' ? value : NULL;
}

static enum qd_ocf_status read_environment(struct qd_disks *d, bool strict)
{
	const char *device = variable("OCF_RESKEY_device");
	const char *wwid = variable("OCF_RESKEY_wwid");
	const char *token = variable("QUORUMD_EPOCH");
	d->cluster = variable("QUORUMD_CLUSTER");
	d->standby = variable("QUORUMD_STANDBY") != NULL;
	d->token = token != NULL ? strtoull(token, NULL, 10) : 0;
	if ((device != NULL) == (wwid != NULL) || !qd_disks_split(device != NULL ? device : wwid, d)) {
		(void)fprintf(
			stderr,
			"either the parameter device or wwid has to name the disk, or up to %d of them\n",
			QD_DISKS_MAX);
		return QD_OCF_CONFIGURED;
	}
	const char *foreign = variable("OCF_RESKEY_cluster");
	if ((d->cluster != NULL) == (foreign != NULL) && strict) {
		(void)fputs(foreign != NULL ? "the parameter cluster is for Pacemaker: remove it\n"
					    : "the parameter cluster is missing: outside of quorumd it has "
					      "to name the cluster\n",
			    stderr);
		return QD_OCF_CONFIGURED;
	}
	d->foreign = d->cluster == NULL;
	d->cluster = d->foreign ? foreign : d->cluster;
	return QD_OCF_SUCCESS;
}

int main(int argc, char **argv)
{
	const char *action = argc == 2 ? argv[1] : "";
	if (strcmp(program_invocation_short_name, "fence_quorumd") == 0)
		return qd_fence_main(argc, argv);
	if (argc >= 2 && strcmp(argv[1], "probe") == 0)
		return qd_probe_main(argc - 2, argv + 2);
	if (strcmp(action, "meta-data") == 0)
		return fputs(META_DATA, stdout) >= 0 && fflush(stdout) == 0 ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
	for (size_t i = 0; i < sizeof(ACTIONS) / sizeof(ACTIONS[0]); i++)
		if (strcmp(action, ACTIONS[i].name) == 0) {
			struct qd_disks disks = {0};
			const enum qd_ocf_status status = read_environment(&disks, ACTIONS[i].strict);
			return (int)(status == QD_OCF_SUCCESS ? ACTIONS[i].run(&disks) : status);
		}
	const bool asked = strcmp(action, "--help") == 0 || strcmp(action, "usage") == 0;
	(void)fputs("usage: quorum-disk start | stop | monitor | validate-all | meta-data\n"
		    "       quorum-disk probe MILLISECONDS DISK...\n"
		    "The OCF agent ocf:quorumd:disk; quorumd or Pacemaker starts it. See quorum-disk(8).\n",
		    asked ? stdout : stderr);
	return asked ? QD_OCF_SUCCESS : QD_OCF_UNIMPLEMENTED;
}
