/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/schema.h"

#include "base/assert.h"
#include "conf/conf.h"
#include "os/line_level.h"

#include <inttypes.h>
#include <string.h>

#define FIELD(f) offsetof(struct qd_conf, f), sizeof(((struct qd_conf *)0)->f)

enum {
	REQUIRED = QD_CONF_REQUIRED,
	LIVE = QD_CONF_LIVE,
	LIVE_IN_CLUSTER = QD_CONF_LIVE_IN_CLUSTER,
	LOCAL = QD_CONF_LOCAL,
	NEWER = QD_CONF_NEWER,
};

enum {
	SCRIPT_TIMEOUT_MIN_MS = 10,
	SCRIPT_TIMEOUT_MAX_MS = 3600000,
};

/* clang-format off */
static const struct qd_conf_key schema[] = {
	{"cluster", QD_CONF_TYPE_NAME, FIELD(cluster), 0, 0, NULL, REQUIRED, NULL,
	 "The name of the cluster.\n"
	 "Formatting writes it to the quorum disk, and a node refuses a disk with another name."},
	{"node", QD_CONF_TYPE_NODE, FIELD(node_id), 0, 0, NULL, REQUIRED | LOCAL, NULL,
	 "The node that this machine is."},
	{"nodes", QD_CONF_TYPE_NODES, FIELD(nodes), 1, 64, NULL, REQUIRED | LIVE_IN_CLUSTER, NULL,
	 "All nodes of the cluster, including this one.\n"
	 "Up to 16 nodes are supported; more are accepted with a warning.\n"
	 "Each name maps to an id, or to a map of these settings:\n.Bl -tag -width addresses\n.It Ic id\n"
	 "Required.\nGive an additional node an id that no node has had.\n"
	 "A machine that replaces a broken one may take over its name and id; two running machines must never share an id.\n"
	 ".It Ic addresses\n1 to 8 addresses, one for each network, in the same order on every node.\n"
	 "They are all IPv6 or all IPv4.\n"
	 "Either every node has the same number of addresses, or no node has any.\n"
	 "Without addresses the nodes do not talk to each other, and the quorum disk alone decides.\n"
	 ".It Ic weight\nThe node's votes, from 0 to 15; 1 by default.\n.It Ic site\nA name.\n"
	 "Links between different sites use the cross-subnet heartbeat settings.\n.It Ic paused\n.Cm on :\n"
	 "the node stays a voting member but starts no groups.\n.Cm drain :\n"
	 "its groups also move to other nodes.\nSet by\n.Ql quorumctl node pause\nand removed by\n"
	 ".Ql quorumctl node resume .\n.El"},
	{"networks", QD_CONF_TYPE_NETWORKS, FIELD(networks), 1, QD_CONF_NETWORKS_MAX, NULL, LIVE | NEWER, "none; each node derives roles and metrics from its interfaces",
	 "Names, roles and metrics of subnets.\n"
	 "This setting neither adds nor removes a link: heartbeats use all addresses in\n.Ic nodes .\n"
	 "Each name maps to these settings:\n.Bl -tag -width addresses\n.It Ic subnet\n"
	 "Required: a subnet such as 10.1.0.0/24, or a list of up to 4.\n.It Ic role\n.Cm cluster\n"
	 "(for the nodes' addresses),\n.Cm client\n(for service addresses),\n.Cm both , storage\nor\n"
	 ".Cm none .\nOnce any network is for clients, every service address must be in such a network.\n"
	 ".It Ic metric\n1 to 65535.\nTCP transfers and\n.Ql quorumctl network pick\nprefer the lowest.\n"
	 ".It Ic carries\nUp to 4 names of heavy uses, such as backup, for\n.Ql quorumctl validate .\n.El"},
	{"key_file", QD_CONF_TYPE_FILE, FIELD(key_file), 0, 0, NULL, LOCAL, "none",
	 "The file with the cluster key, made by\n.Ql quorumctl keygen .\n"
	 "It is a secret file, with the same content on every node.\nRequired if the nodes have addresses."},
	{"heartbeat.port", QD_CONF_TYPE_NUMBER, FIELD(heartbeat_port), 1, 65535, "3343", 0, NULL,
	 "The UDP and TCP port of every node."},
	{"heartbeat.same_subnet_delay", QD_CONF_TYPE_SPAN, FIELD(same_subnet_delay), QD_LINK_DELAY_MIN_MS, 2000, "1s", LIVE, NULL,
	 "The interval between heartbeats to a node in the same subnet.\nIf\n.Ic groups\n"
	 "is set and the threshold is not, the default is shortened, so that members notice a dead leader before their leases end.\n"
	 "It is then 650ms with the default\n.Ic times ,\nand never less than 250ms."},
	{"heartbeat.same_subnet_threshold", QD_CONF_TYPE_NUMBER, FIELD(same_subnet_threshold), QD_LINK_THRESHOLD_MIN, QD_LINK_THRESHOLD_MAX, "5", LIVE, NULL,
	 "The number of consecutive missed heartbeats after which a link is down."},
	{"heartbeat.cross_subnet_delay", QD_CONF_TYPE_SPAN, FIELD(cross_subnet_delay), QD_LINK_DELAY_MIN_MS, QD_LINK_DELAY_MAX_MS, "1s", LIVE, NULL,
	 "The interval between heartbeats to a node behind a router or at another site.\nWith\n.Ic groups\n"
	 "its default is shortened in the same way."},
	{"heartbeat.cross_subnet_threshold", QD_CONF_TYPE_NUMBER, FIELD(cross_subnet_threshold), QD_LINK_THRESHOLD_MIN, QD_LINK_THRESHOLD_MAX, "5", LIVE, NULL,
	 "The threshold for a node behind a router or at another site."},
	{"quorum.model", QD_CONF_TYPE_MODEL, FIELD(model), 0, 0, NULL, LIVE,
	 "node_and_disk with a quorum disk, node_and_witness with a witness, else node_majority; disk_only where nodes have no addresses",
	 "Which votes count; see\n.Sx Quorum .\nRequired if both a quorum disk and a witness are configured.\n"
	 "All models except\n.Cm disk_only\nneed nodes with addresses."},
	{"quorum.dynamic", QD_CONF_TYPE_SWITCH, FIELD(dynamic), 0, 0, "on", LIVE, NULL,
	 "Whether votes follow the membership.\n"
	 "A node that is down loses its vote, and the tiebreaker votes only while the number of node votes is even."},
	{"quorum.lower_priority_node", QD_CONF_TYPE_NODE, FIELD(low), 0, 0, NULL, LIVE, "the highest id",
	 "The node that loses its vote when the members could otherwise split into equal halves.\n"
	 "It has no effect while\n.Ic quorum.dynamic\nis off."},
	{"witness.addresses", QD_CONF_TYPE_WITNESS, FIELD(witness), 1, QD_CONF_WITNESS_MAX, NULL, LIVE, "none",
	 "The addresses of one\n.Xr quorum-witnessd 8 ,\ntried in turn.\nThe default port is 3343."},
	{"witness.share", QD_CONF_TYPE_FILE, FIELD(witness_share), 0, 0, NULL, LIVE, "none",
	 "A directory on a mounted file share that serves as the witness, instead of\n"
	 ".Ic witness.addresses .\nEvery node must mount it at the same path, without attribute caching.\n"
	 "The cluster writes to a subdirectory named after the cluster's id, which you create once by hand."},
	{"quorum_disk.paths", QD_CONF_TYPE_URLS, FIELD(paths), 1, QD_PATHS_MAX, NULL, 0,
	 "none; this or device is required if the model counts the disk",
	 "The iSCSI portals of the quorum disk, each as\n.Sm off\n"
	 ".Li iscsi:// Ar host No \\&: Ar port No / Ar target-iqn No / Ar lun .\n.Sm on\n"
	 "Write IPv6 addresses in brackets.\nThe default port is 3260."},
	{"quorum_disk.device", QD_CONF_TYPE_FILE, FIELD(device), 0, 0, NULL, NEWER, "none",
	 "The quorum disk as a device in\n.Pa /dev/disk/by-id ,\ninstead of\n.Ic paths :\n"
	 "for SAS, Fibre Channel, open-iscsi and NVMe.\n"
	 "The node uses up to 8 of the kernel's paths, also those that appear later.\n"
	 "An NVMe namespace is one path."},
	{"quorum_disk.id", QD_CONF_TYPE_HEX, FIELD(disk_id), 1, 0, NULL, NEWER, "none; any disk of this cluster is accepted",
	 "The id that\n.Ql quorumctl disk format\nprinted.\nA disk with another id is refused.\n"
	 "Set it if the nodes have no addresses: at their first start they have no other way to notice that they see different disks."},
	{"quorum_disk.initiator", QD_CONF_TYPE_IQN, FIELD(initiator), 0, 0, NULL, LOCAL,
	 "iqn.2026-11.org.quorumd:CLUSTER",
	 "The base of the iSCSI initiator names.\n"
	 "Each path logs in as BASE:ID.PATH, with the node's id and the path's number counted from 0."},
	{"quorum_disk.chap.user", QD_CONF_TYPE_TEXT, FIELD(chap.user), 0, 0, NULL, LOCAL, "no CHAP",
	 "The CHAP name with which this node authenticates to the target."},
	{"quorum_disk.chap.secret_file", QD_CONF_TYPE_FILE, FIELD(chap.secret_file), 0, 0, NULL, LOCAL, "none",
	 "The secret file for\n.Ic user ."},
	{"quorum_disk.chap.mutual_user", QD_CONF_TYPE_TEXT, FIELD(chap.mutual_user), 0, 0, NULL, LOCAL, "none",
	 "The CHAP name with which the target authenticates to this node."},
	{"quorum_disk.chap.mutual_secret_file", QD_CONF_TYPE_FILE, FIELD(chap.mutual_secret_file), 0, 0, NULL, LOCAL,
	 "none",
	 "The secret file for\n.Ic mutual_user ."},
	{"quorum_disk.header_digest", QD_CONF_TYPE_DIGEST, FIELD(header_digest), 0, 0, "crc32c", 0, NULL,
	 "The iSCSI header checksum."},
	{"quorum_disk.data_digest", QD_CONF_TYPE_DIGEST, FIELD(data_digest), 0, 0, "none", 0, NULL,
	 "The iSCSI data checksum.\nlibiscsi 1.19 does not support it and sets up no session with\n"
	 ".Cm crc32c .\nEvery sector of the quorum disk has its own checksum in any case."},
	{"times.renew", QD_CONF_TYPE_SPAN, FIELD(times.renew), QD_RENEW_MIN_MS, QD_RENEW_MAX_MS, "3s", LIVE, NULL,
	 "The interval at which the disk holder renews its reservation.\n"
	 "The length of leases and the other times derive from it; see\n.Sx Times ."},
	{"times.challenge", QD_CONF_TYPE_SPAN, FIELD(times.challenge), QD_RENEW_MIN_MS, QD_TAKEOVER_MAX_MS, NULL, LIVE,
	 "7/3 of renew",
	 "How long another node must observe the disk holder's reservation key unchanged before it preempts that key."},
	{"times.takeover", QD_CONF_TYPE_SPAN, FIELD(times.takeover), QD_RENEW_MIN_MS, QD_TAKEOVER_MAX_MS, NULL, LIVE,
	 "10/3 of renew",
	 "The longest time from the owner's loss of power to the start of the first resource that no disk fences."},
	{"group.name", QD_CONF_TYPE_NAME, FIELD(group_name), 0, 0, "group", 0, NULL,
	 "The name of the single group; the script receives it as\n.Ev QUORUMD_GROUP .\n.Ic group\n"
	 "is the older form of\n.Ic groups ;\nsee\n.Xr quorumd-groups 7 ."},
	{"group.script", QD_CONF_TYPE_FILE, FIELD(group_script), 0, 0, NULL, 0, "none; the nodes only arbitrate",
	 "The group's only resource: an executable that is called with\n.Cm start , stop\nor\n.Cm monitor ."},
	{"group.start_timeout", QD_CONF_TYPE_SPAN, FIELD(start_timeout), SCRIPT_TIMEOUT_MIN_MS, SCRIPT_TIMEOUT_MAX_MS, "1m",
	 LIVE, NULL,
	 "A start that takes longer has failed."},
	{"group.stop_timeout", QD_CONF_TYPE_SPAN, FIELD(stop_timeout), SCRIPT_TIMEOUT_MIN_MS, SCRIPT_TIMEOUT_MAX_MS, "1m",
	 LIVE, NULL,
	 "The deadline of a planned stop.\n"
	 "What still runs shortly before it gets SIGKILL.\n"
	 "If the stop is still not verified at the deadline, a node with a watchdog resets itself.\n"
	 "A stop at the end of a lease has only the time that the lease leaves."},
	{"group.monitor_interval", QD_CONF_TYPE_SPAN, FIELD(monitor_interval), SCRIPT_TIMEOUT_MIN_MS, SCRIPT_TIMEOUT_MAX_MS,
	 "10s", LIVE, NULL,
	 "The time from the end of one monitor call to the next call."},
	{"group.monitor_timeout", QD_CONF_TYPE_SPAN, FIELD(monitor_timeout), SCRIPT_TIMEOUT_MIN_MS, SCRIPT_TIMEOUT_MAX_MS,
	 "30s", LIVE, NULL,
	 "A monitor call that takes longer has failed."},
	{"defaults", QD_CONF_TYPE_DEFAULTS, FIELD(defaults), 0, 0, NULL, LIVE | NEWER, "none",
	 "Values for every resource in\n.Ic groups\nthat does not set them itself: the timeouts, the intervals,\n"
	 ".Ic slow_checks , check_depth , check_file_age , output ,\nand the settings that begin with\n.Ic restart_ ."},
	{"groups", QD_CONF_TYPE_GROUPS, FIELD(groups_digest), 0, 0, NULL, LIVE | NEWER, "none",
	 "The services of the cluster, by name; see\n.Xr quorumd-groups 7 .\n"
	 "It needs nodes with addresses and cannot be combined with\n.Ic group .\n"
	 "A farm counts once for each possible owner towards the limit of 256 groups.\n"
	 "All groups together may have 4096 resources."},
	{"maintenance_limit", QD_CONF_TYPE_SPAN, FIELD(maintenance_limit), 60000, 30LL * 24 * 3600000, "1h", LIVE | NEWER, NULL,
	 "Groups in maintenance are stopped when\n.Nm quorumd\nhas been absent from their node for this long."},
	{"scripts", QD_CONF_TYPE_SCRIPTS, FIELD(scripts_digest), 0, 0, NULL, LIVE | NEWER, "none",
	 "Scripts and agents that every node receives with the cluster configuration, at most 512 KiB in total.\n"
	 "Write each as\n.Ql NAME: |\nfollowed by its lines; the first line begins with #!.\nA resource in\n"
	 ".Ic groups\nnames one in\n.Ic script\nor\n.Ic command ,\nor as\n.Ql type: ocf:scripts:NAME .\n"
	 "When a script changes, its resources are stopped with the old text and started with the new one.\n"
	 "Anyone who may read the configuration can read the scripts.\n.Ql quorumctl script push\n"
	 "loads them from files."},
	{"watchdog", QD_CONF_TYPE_WATCHDOG, FIELD(watchdog), 0, 0, "none", LOCAL, NULL,
	 "Whether this machine is reset when it cannot prove in time that its resources have stopped; see\n"
	 ".Xr quorumd 8 .\n.Cm required :\nthe watchdog resets it; without a watchdog,\n.Nm quorumd\n"
	 "waits and starts nothing.\n.Cm optional :\n"
	 "the watchdog resets it, or the kernel if there is no watchdog.\n.Cm none :\n"
	 "the machine is never reset, and the log says so.\n"
	 "This is the default so that no installation or upgrade enables resets without your consent."},
	{"watchdog_device", QD_CONF_TYPE_FILE, FIELD(watchdog_device), 0, 0, "/dev/watchdog", LOCAL, NULL,
	 "The watchdog device."},
	{"reset_when_stuck", QD_CONF_TYPE_SWITCH, FIELD(reset_when_stuck), 0, 0, "on", LOCAL, NULL,
	 "Whether a machine that has a watchdog is reset for a stop that is still stuck after\n.Ic times.takeover ,\n"
	 "so that another node can start that group.\nIts other groups move away first.\n"
	 "They get only half of that time if\n.Ic state_dir\ncannot be written.\nWith\n.Cm off\n"
	 "the group waits until the stop succeeds, or you reset the machine."},
	{"state_dir", QD_CONF_TYPE_FILE, FIELD(state_dir), 0, 0, "/var/lib/quorumd", LOCAL, NULL,
	 "The state store: the directory with this node's persistent state and its copy of the cluster configuration.\n"
	 "It must survive a reboot."},
	{"run_dir", QD_CONF_TYPE_FILE, FIELD(run_dir), 0, 0, QD_RUNDIR, LOCAL, NULL,
	 "The directory for sockets, the output of resources, and the record of which resources may be running.\n"
	 "It must outlast a stop of\n.Nm quorumd\nand should be on a memory file system."},
	{"api.socket", QD_CONF_TYPE_FILE, FIELD(api_socket), 0, 0, NULL, LOCAL, "api.sock in run_dir",
	 "The Unix socket of the HTTP API."},
	{"api.user", QD_CONF_TYPE_NAME, FIELD(api_user), 0, 0, "quorumd", LOCAL, NULL,
	 "The user of the unprivileged\n.Nm quorum-api\n"
	 "process, if that is started by root and the user exists."},
	{"api.mode", QD_CONF_TYPE_MODE, FIELD(api_mode), 0, 0777, "0660", LOCAL, NULL,
	 "The permissions of the socket.\nAnyone who may write to it may request a hand-over.\n"
	 "The owner must have read and write permission, and others may write only if the group may.\n"
	 "Put it in quotes: a YAML library turns 0660 into 432."},
	{"api.port", QD_CONF_TYPE_NUMBER, FIELD(api_port), 1024, 65535, NULL, LOCAL, "none",
	 "A TCP port for load balancers and Prometheus, without TLS or authentication.\n"
	 "It serves only the readiness of groups and the metrics."},
	{"api.address", QD_CONF_TYPE_TEXT, FIELD(api_address), 0, 0, NULL, LOCAL, "all",
	 "The local IPv4 or IPv6 address on which\n.Ic api.port\nlistens."},
	{"alerts.script", QD_CONF_TYPE_FILE, FIELD(alerts.script), 0, 0, NULL, LOCAL, "none",
	 "An executable that runs as root when a warning of\n.Ql quorumctl status\n"
	 "begins or ends, quorum is lost or regained, or a group fails or moves; see\n.Xr quorumd 8 ."},
	{"alerts.timeout", QD_CONF_TYPE_SPAN, FIELD(alerts.timeout), SCRIPT_TIMEOUT_MIN_MS, SCRIPT_TIMEOUT_MAX_MS, "30s", LOCAL, NULL,
	 "An alert script that runs longer is killed, with all processes that it started."},
	{"alerts.delay", QD_CONF_TYPE_SPAN, FIELD(alerts.delay), 0, SCRIPT_TIMEOUT_MAX_MS, "10s", LOCAL, NULL,
	 "How long a warning must be present, or absent, before its beginning or end is reported."},
	{"console.port", QD_CONF_TYPE_NUMBER, FIELD(console.port), 1024, 65535, NULL, LOCAL, "none; the console is off",
	 "The HTTPS port of the web console.\nIt requires\n.Ic certificate_file , key_file\nand\n"
	 ".Ic password_file ."},
	{"console.address", QD_CONF_TYPE_TEXT, FIELD(console.address), 0, 0, NULL, LOCAL, "all",
	 "The local IPv4 or IPv6 address on which\n.Ic console.port\nlistens."},
	{"console.certificate_file", QD_CONF_TYPE_FILE, FIELD(console.certificate_file), 0, 0, NULL, LOCAL, "none",
	 "The console's certificate followed by its chain, in PEM format."},
	{"console.key_file", QD_CONF_TYPE_FILE, FIELD(console.key_file), 0, 0, NULL, LOCAL, "none",
	 "The secret file with the certificate's private key, in PEM format without a passphrase."},
	{"console.password_file", QD_CONF_TYPE_FILE, FIELD(console.password_file), 0, 0, NULL, LOCAL, "none",
	 "The secret file with the console's password: one line of 16 to 128 bytes."},
	{"console.actions", QD_CONF_TYPE_SWITCH, FIELD(console.actions), 0, 0, "off", LOCAL, NULL,
	 "Whether a signed-in user may start, stop, move and reset groups, pause and resume nodes, and request a hand-over."},
	{"console.configure_password_file", QD_CONF_TYPE_FILE, FIELD(console.configure_password_file), 0, 0, NULL, LOCAL, "none; the console does not show or change the configuration",
	 "The secret file with a second password, which must differ from the first and follows the same rules.\n"
	 "A signed-in user who knows it may view, check and apply the cluster configuration, and can therefore run any command as root on every node."},
	{"log.level", QD_CONF_TYPE_LEVEL, FIELD(log_level), 0, 0, "notice", LIVE | LOCAL, NULL,
	 "The lowest level that is logged."},
	{"test.machine_id", QD_CONF_TYPE_HEX, FIELD(test_machine_id), 0, 0, NULL, LOCAL, "/etc/machine-id",
	 "For tests only: runs several nodes on one machine.\nRequires\n.Ic test.boot_id ."},
	{"test.boot_id", QD_CONF_TYPE_HEX, FIELD(test_boot_id), 0, 0, NULL, LOCAL, "the kernel's",
	 "For tests only."},
	{"test.stamp_interval", QD_CONF_TYPE_SPAN, FIELD(stamp_interval), 1, 60000, NULL, LOCAL, "none",
	 "For tests only: how often the test's resource leaves a stamp."},
};
/* clang-format on */

enum { SCHEMA_COUNT = sizeof(schema) / sizeof(schema[0]) };

_Static_assert((size_t)SCHEMA_COUNT <= (size_t)QD_CONF_CHANGES_MAX, "a change of every key must fit");

const struct qd_conf_key *qd_conf_schema(size_t *count)
{
	*count = SCHEMA_COUNT;
	return schema;
}

bool qd_conf_is_for_tests(const struct qd_conf_key *key)
{
	return strncmp(key->key, "test.", 5) == 0;
}

const struct qd_conf_key *qd_conf_schema_find(const char *key)
{
	for (size_t i = 0; i < SCHEMA_COUNT; i++)
		if (strcmp(schema[i].key, key) == 0)
			return &schema[i];
	return NULL;
}

const char *qd_conf_schema_choice(enum qd_conf_type type, uint32_t value)
{
	static const char *const digests[QD_CONF_DIGEST_COUNT] = {"none", "crc32c"};
	static const char *const watchdogs[QD_CONF_WATCHDOG_COUNT] = {"none", "optional", "required"};
	if (type == QD_CONF_TYPE_DIGEST)
		return value < QD_CONF_DIGEST_COUNT ? digests[value] : NULL;
	if (type == QD_CONF_TYPE_WATCHDOG)
		return value < QD_CONF_WATCHDOG_COUNT ? watchdogs[value] : NULL;
	if (type == QD_CONF_TYPE_MODEL)
		return value < QD_MODEL_COUNT ? qd_model_name((enum qd_model)value) : NULL;
	qd_assert(type == QD_CONF_TYPE_LEVEL);
	return qd_level_name((enum qd_trace_level)value);
}

void qd_conf_schema_span(int64_t ms, char *to, size_t cap_bytes)
{
	if (ms == 0)
		(void)snprintf(to, cap_bytes, "0s");
	else if (ms % 3600000 == 0)
		(void)snprintf(to, cap_bytes, "%" PRId64 "h", ms / 3600000);
	else if (ms % 60000 == 0)
		(void)snprintf(to, cap_bytes, "%" PRId64 "m", ms / 60000);
	else if (ms % 1000 == 0)
		(void)snprintf(to, cap_bytes, "%" PRId64 "s", ms / 1000);
	else
		(void)snprintf(to, cap_bytes, "%" PRId64 "ms", ms);
}

static const char *fixed_expectation(enum qd_conf_type type)
{
	switch (type) {
	case QD_CONF_TYPE_NAME:
		return "a name of 1 to 63 letters, digits, '.', '_' or '-'";
	case QD_CONF_TYPE_NODE:
		return "a name or an id of `nodes`";
	case QD_CONF_TYPE_NODES:
		return "a map of 1 to 64 names to ids from 1 to 64, or to maps";
	case QD_CONF_TYPE_NETWORKS:
		return "a map of 1 to 16 names to networks";
	case QD_CONF_TYPE_GROUPS:
		return "a map of 1 to 256 names to groups";
	case QD_CONF_TYPE_DEFAULTS:
		return "a map of settings of a resource";
	case QD_CONF_TYPE_SCRIPTS:
		return "a map of 1 to 256 names to texts";
	case QD_CONF_TYPE_WITNESS:
		return "a list of 1 to 4 addresses or names, each alone or as host:port or [IPv6]:port";
	case QD_CONF_TYPE_MODEL:
		return "node_majority, node_and_disk, node_and_witness or disk_only";
	case QD_CONF_TYPE_SWITCH:
		return "on or off";
	case QD_CONF_TYPE_URLS:
		return "a list of 1 to 8 URLs like iscsi://10.0.0.1:3260/iqn.2003-01.org.example:disk/0";
	case QD_CONF_TYPE_IQN:
		return "an iSCSI name like iqn.2026-11.org.example:cluster, at most 200 bytes";
	case QD_CONF_TYPE_TEXT:
		return "a text of 1 to 255 printing characters";
	case QD_CONF_TYPE_FILE:
		return "an absolute path of at most 255 bytes";
	case QD_CONF_TYPE_DIGEST:
		return "none or crc32c";
	case QD_CONF_TYPE_WATCHDOG:
		return "none, optional or required";
	case QD_CONF_TYPE_LEVEL:
		return "debug, notice, warning or error";
	case QD_CONF_TYPE_MODE:
		return "octal permission bits from 0000 to 0777";
	case QD_CONF_TYPE_HEX:
		return "32 hexadecimal digits, with or without hyphens";
	case QD_CONF_TYPE_NUMBER:
	case QD_CONF_TYPE_SPAN:
	case QD_CONF_TYPE_COUNT:
		break;
	}
	QD_UNREACHABLE("type without a text");
}

void qd_conf_schema_expected(const struct qd_conf_key *key, char *to, size_t cap_bytes)
{
	char least[32];
	char most[32];
	if (key->type == QD_CONF_TYPE_NUMBER) {
		(void)snprintf(to, cap_bytes, "a number from %" PRId64 " to %" PRId64, key->min, key->max);
		return;
	}
	if (key->type != QD_CONF_TYPE_SPAN) {
		(void)snprintf(to, cap_bytes, "%s", fixed_expectation(key->type));
		return;
	}
	qd_conf_schema_span(key->min, least, sizeof(least));
	qd_conf_schema_span(key->max, most, sizeof(most));
	(void)snprintf(to, cap_bytes, "a duration from %s to %s, a whole number with ms, s, m or h", least,
		       most);
}

const char *qd_conf_newer_key(const struct qd_conf *conf)
{
	for (size_t i = 0; i < SCHEMA_COUNT; i++)
		if ((conf->given >> i & 1) != 0 && (schema[i].flags & QD_CONF_NEWER) != 0)
			return schema[i].key;
	for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
		if (conf->nodes[id].drained)
			return "nodes: paused: drain";
	return conf->newer_syntax ? "null, {} or <<" : "";
}
