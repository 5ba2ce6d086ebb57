/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/ctl.h"
#include "tools/quorumctl/edit.h"
#include "tools/quorumctl/setup/first_store.h"
#include "tools/quorumctl/setup/joining.h"
#include "tools/quorumctl/setup/launch.h"
#include "store/bootstrap.h"

#include <stdio.h>
#include <stdlib.h>

/* Nodes that were given different texts would disagree for ever: the digest is to be compared. */
static void print_created(const char *file, const struct qd_conf *conf, const char *text, size_t len_bytes)
{
	uint8_t digest[QD_DIGEST_BYTES];
	qd_config_digest(text, len_bytes, digest);
	(void)printf("%s: node %s of cluster %s is a voting node, with its state store in %s\nconfiguration ",
		     file, conf->nodes[conf->node_id].name, conf->cluster, conf->state_dir);
	for (size_t i = 0; i < sizeof(digest); i++)
		(void)printf("%02x", digest[i]);
	(void)printf(": must be the same on every node\n");
}

static int create(const char *file)
{
	uint64_t views = 0;
	static struct qd_conf conf;
	static struct qd_conf body;
	static struct qd_conf_messages messages;
	char why[QD_STATE_WHY_MAX] = "";
	char *text = NULL;
	size_t len = 0;
	int rc = qd_conf_load(file, &conf, &messages);
	if (rc != 0) {
		qd_conf_messages_print(&messages, stderr);
		return qd_ctl_exit_status(rc);
	}
	if (!conf.has_cluster)
		return QD_CTL_FAIL(
			QD_ERR_CONFIG,
			"cluster create: %s: the nodes have no addresses, so they have no votes: the quorum "
			"disk alone decides, and quorumctl disk format is the only step needed",
			file);
	const int status = qd_edit_read_file(NULL, file, &body, &messages, &text, &len);
	if (status != 0)
		return status;
	const char *holder = qd_first_store_disk("cluster create", file, &conf, &views);
	if (holder != NULL) {
		(void)printf("%s: %s renews the quorum disk, so this cluster is running. Start quorumd here: "
			     "this node gets its vote when the members admit it\n",
			     file, holder);
		free(text);
		return 0;
	}
	rc = qd_bootstrap_create(file, &conf, views, why);
	if (rc == 0)
		print_created(file, &conf, text, len);
	else
		qd_ctl_complain("cluster create: %s", why[0] != '\0' ? why : "out of memory");
	free(text);
	return qd_ctl_exit_status(rc);
}

static int run_create(int argc, char **argv)
{
	const char *file = QD_CTL_CONFIG_FILE;
	const char *given = NULL;
	const struct qd_ctl_option options[] = {{NULL, NULL, &given}, {"--config", NULL, &given}};
	const int status = qd_ctl_options(argc, argv, options, QD_COUNT(options));
	return status != 0 ? status : create(given != NULL ? given : file);
}

static const struct qd_ctl_command commands[] = {
	{"init", qd_ctl_init_run,
	 "[CLUSTER] [NAME=ADDRESS ...] [--node NAME] [--address ADDRESS] [--quorum-disk URL | --witness "
	 "HOST] "
	 "[--watchdog MODE] [--config FILE] [--json]",
	 "Write the configuration of a new cluster: on its first machine, before quorumctl cluster invite.\n"
	 "If no node is given, asks at a terminal. A host name in place of an ADDRESS is resolved once.\n\n"
	 "  NAME=ADDRESS   each other node; with several networks NAME=ADDRESS,ADDRESS\n"
	 "  --node NAME    this node (default: the host name)\n"
	 "  --address ADDRESS  its addresses (default: those that lead to the first other node)\n"
	 "  --quorum-disk URL  iscsi://host/target/lun, or a name in /dev/disk/by-id\n"
	 "  --witness HOST where quorum-witnessd runs\n"
	 "  --watchdog MODE    required, optional or none (default): whether a machine may be reset\n"
	 "  --config FILE  where to write it (default /etc/quorumd/quorumd.yaml)\n"
	 "  --json         the file and its text as JSON\n\n"
	 "Exit status: 0 written, 74 it cannot be written, 77 the file exists, 78 it is not valid.\n"},
	{"create", run_create, "[FILE]",
	 "Initialize this node as a voting member of a new cluster: creates its state store.\n"
	 "Run it once on every node, with the same configuration and key file, before quorumd is started.\n"
	 "Never run it on a node that joins or rejoins an existing cluster: that node gets its vote when "
	 "the\n"
	 "members admit it. If the quorum disk was used before, epochs continue from its last one.\n\n"
	 "  FILE           configuration (default /etc/quorumd/quorumd.yaml)\n\n"
	 "Exit status: 0, 74 it cannot be written, 77 a state store exists, 78 FILE is not valid.\n"},
	{"invite", qd_ctl_invite_run,
	 "[NODE ... | --add NAME ID ADDRESS ... [--yes]] [--new] [--expires D] [--address ADDRESS] [--port "
	 "N] "
	 "[--no-scripts] [--anyway] [--no-start] [--config FILE] [--json] [--socket PATH]",
	 "Let other machines join: prints the command to run there, and waits until they have joined.\n"
	 "Anyone who has that command can get the cluster key until the invitation ends. If key_file does "
	 "not\n"
	 "exist yet, the cluster is new: the key and the state store are created, and quorumd is started.\n\n"
	 "  NODE           a node that may join, once (default: every other node that is down)\n"
	 "  --add          add a node to the running cluster first, as quorumctl node add does\n"
	 "  --yes          do not ask before adding it\n"
	 "  --new          the key exists, but this cluster has never run: joining nodes get votes\n"
	 "  --expires D    how long to wait (default 15m)\n"
	 "  --address ADDRESS  where to listen (default: this node's on the first network)\n"
	 "  --port N       which TCP port (default: heartbeat.port + 1)\n"
	 "  --no-scripts   send configuration and secrets only\n" QD_LAUNCH_HELP
	 "  --config FILE  this machine's file (default /etc/quorumd/quorumd.yaml)\n"
	 "  --json         the command and the invited nodes, as one line of JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 all have joined, 1 one has not finished or quorumd did not start, 2 this machine "
	 "is\n"
	 "not ready, 66 nobody to invite, 75 expired, 77 refused, 78 the configuration is not valid.\n"},
	{"join", qd_ctl_join_run,
	 "[ADDRESS PORT [TOKEN]] [--node NODE] [--anyway] [--no-start] [--config FILE] [--json]",
	 "Join a cluster by invitation: fetches the configuration, cluster key, secrets and scripts, checks\n"
	 "the machine and starts quorumd. It writes all or nothing, and replaces no file.\n"
	 "A missing TOKEN is read from standard input; without arguments, the whole invitation is.\n\n"
	 "  --node NODE    which node this is (default: the one whose address it has)\n" QD_LAUNCH_HELP
	 "  --config FILE  where to write it (default /etc/quorumd/quorumd.yaml)\n"
	 "  --json         files, checksums, vote and the check of the machine as JSON\n"
	 "\nExit status: 0 joined, 1 joined but quorumd did not start, 2 this machine is not ready, 3 no\n"
	 "invitation is open there, 74 it cannot be written, 75 or 76 the exchange broke off, 77 refused.\n"},
	{"restart", qd_ctl_cluster_restart_run, "[--json] [--socket PATH]",
	 "Restart quorumd on all nodes, one after the other, as after an upgrade. The groups keep running.\n"
	 "Each node is checked before the next one, and the first trouble ends the command.\n\n"
	 "  --json         the restarted nodes and their new versions as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 done, 1 refused or trouble, 2 no quorum, 77 only for root.\n"},
	{"stop", qd_ctl_cluster_stop_run, "[--yes] [--json] [--socket PATH]",
	 "Stop all groups, and then quorumd on all nodes, so that the site can be switched off.\n"
	 "The groups stay stopped until \"quorumctl cluster start\".\n\n"
	 "  --yes          do not ask\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 done, 1 refused or a group has not stopped, 2 no quorum, 64 not confirmed.\n"},
	{"start", qd_ctl_cluster_start_run, "[--json] [--socket PATH]",
	 "Start the groups that \"quorumctl cluster stop\" has stopped. quorumd must run on enough nodes:\n"
	 "boot them, or run \"systemctl start quorumd\" there.\n\n"
	 "  --json         the differences as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 done, 1 a group has not started, 2 no quorum, 3 quorumd does not run here.\n"},
};

int qd_ctl_cluster_run(int argc, char **argv)
{
	return qd_ctl_dispatch("quorumctl cluster", commands, QD_COUNT(commands), argc, argv);
}
