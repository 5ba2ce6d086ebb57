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

/* clang-format off */
static const char META_DATA[] =
	QD_OCF_AGENT("disk", "1.0", "Takes and fences shared disks",
		"Takes shared SCSI or NVMe disks for one node by reservations, and fences their previous "
		"owner. Every resource that is on a disk needs this resource. See quorum-disk(8).")
	QD_OCF_PARAMETER("device", 1, 0, QD_OCF_STRING, "Disks by file",
		"The whole disk by its name in /dev/disk/by-id. Up to 128 disks, separated by commas, "
		"are taken side by side. Set either this or wwid.")
	QD_OCF_PARAMETER("wwid", 1, 0, QD_OCF_STRING, "Disks by world wide name",
		"The disk by its world wide name, as in /sys/block/NAME/device/wwid; or several, separated "
		"by commas. Set either this or device.")
	QD_OCF_PARAMETER("required", 0, 0, "type=\"integer\"", "How many of the disks are enough",
		"For a mirror or a redundant pool: the owner needs this many of the disks, which must be more "
		"than half of them. By default it needs all.")
	QD_OCF_PARAMETER("wait_instead_of_abort", 0, 0, QD_OCF_STRING, "For targets that cannot abort writes",
		"Seconds, such as 30s, that a start waits after it has fenced the previous owner. A write that "
		"the target keeps queued for longer can damage the data.")
	QD_OCF_PARAMETER("unfenced_after_power_loss", 0, 0, QD_OCF_BOOLEAN("false"),
		"For targets that forget reservations",
		"Accepts a target that loses its reservations with its power. A fenced node can then write "
		"again, until the resource has restarted.")
	QD_OCF_PARAMETER("cluster", 0, 0, QD_OCF_STRING, "Name of a Pacemaker cluster",
		"Only for Pacemaker, where it is required: the cluster's name, which distinguishes its "
		"reservation keys from those of other clusters.")
	QD_OCF_ACTIONS("60s", QD_OCF_MONITOR("30s", "5s", 0));
/* clang-format on */

static enum qd_ocf_status resume(struct qd_disks *disks)
{
	const enum qd_ocf_status status = qd_disks_monitor(disks);
	return status == QD_OCF_DEGRADED ? QD_OCF_SUCCESS : status;
}

static const struct {
	const char *name;
	enum qd_ocf_status (*run)(struct qd_disks *disks);
	bool strict; /* about its parameters; a stop that fails for one would have Pacemaker fence the node */
} ACTIONS[] = {
	{"start", qd_disks_start, true},
	{"stop", qd_disks_stop, false},
	{"monitor", qd_disks_monitor, false},
	{"suspend", qd_disks_suspend, false},
	{"resume", resume, false},
	{"validate-all", qd_disks_validate, true},
};

/* Empty is as good as none. */
static const char *variable(const char *name)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread, and nobody sets variables */
	const char *value = getenv(name);
	return value != NULL && value[0] != '\0' ? value : NULL;
}

static bool read_policy(struct qd_disks *d)
{
	for (enum qd_disk_parameter p = 0; p < QD_DISK_PARAMETER_COUNT; p++) {
		char name[64];
		(void)snprintf(name, sizeof(name), "OCF_RESKEY_%s", qd_disk_parameter_name(p));
		if (!qd_disks_set(d, p, qd_ocf_variable(name)))
			return false;
	}
	return true;
}

static enum qd_ocf_status read_environment(struct qd_disks *d, bool strict)
{
	const char *device = variable("OCF_RESKEY_device");
	const char *wwid = variable("OCF_RESKEY_wwid");
	const char *token = variable("QUORUMD_EPOCH");
	d->cluster = variable("QUORUMD_CLUSTER");
	d->instance = variable("OCF_RESOURCE_INSTANCE");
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
	if (!read_policy(d) && strict)
		return QD_OCF_CONFIGURED;
	qd_disks_begin(d, strtoll(qd_ocf_variable("OCF_RESKEY_CRM_meta_timeout"), NULL, 10));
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
			static struct qd_disks disks;
			const enum qd_ocf_status status = read_environment(&disks, ACTIONS[i].strict);
			return (int)(status == QD_OCF_SUCCESS ? ACTIONS[i].run(&disks) : status);
		}
	const bool asked = strcmp(action, "--help") == 0 || strcmp(action, "usage") == 0;
	(void)fputs("usage: quorum-disk start | stop | monitor | validate-all | meta-data\n"
		    "       quorum-disk probe MILLISECONDS [required=NUMBER] DISKS ...\n"
		    "The OCF agent ocf:quorumd:disk; quorumd or Pacemaker starts it. See quorum-disk(8).\n",
		    asked ? stdout : stderr);
	return asked ? QD_OCF_SUCCESS : QD_OCF_UNIMPLEMENTED;
}
