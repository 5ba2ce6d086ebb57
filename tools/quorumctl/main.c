/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl: the table of subcommands. */
#include "conf/conf.h"
#include "ctl.h"
#include "version/version.h"

#include <stdio.h>
#include <string.h>

static const struct qd_ctl_command commands[] = {
	{"status", qd_ctl_status_run, "[--verbose] [--json] [--watch] [--socket PATH]",
	 "Show whether the cluster is healthy: which group runs where, what needs attention, the nodes\n"
	 "and the quorum.\n\n"
	 "  --verbose      also leases, epochs, incarnations, links, the quorum disk and the watchdog\n"
	 "  --json         as JSON\n"
	 "  --watch        print again at every change\n" QD_CTL_SOCKET_HELP "\n"
	 "Exit status: 0 healthy, 1 degraded, 2 no quorum or no disk holder, 3 the daemon cannot be "
	 "reached.\n"},
	{"why", qd_ctl_why_run, "[GROUP] [--json] [--socket PATH]",
	 "Explain what is wrong as this node sees it, and what to do.\n"
	 "With a GROUP: whether it serves, where it goes if its node fails, and what keeps that node out.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP "\n"
	 "Exit status: 0 quorate, 2 not quorate, 3 the daemon cannot be reached.\n"},
	{"plan", qd_ctl_plan_run,
	 "[--node-dies NODE | --group-fails GROUP | --config FILE] [--offline FILE [--running GROUP=NODE] "
	 "[--down NODE] [--paused NODE] [--drained NODE]] [--json] [--socket PATH]",
	 "Predict the effect of a failure or a change: whether the quorum holds, which group moves where "
	 "and\n"
	 "why, and whether every group has a node. Changes nothing. Default: each member fails in turn.\n\n"
	 "  --node-dies NODE     the node loses power\n"
	 "  --group-fails GROUP  the group fails permanently on its current node\n"
	 "  --config FILE        this configuration is applied\n"
	 "  --offline FILE       ask no cluster: show where this configuration puts the groups\n"
	 "  --running GROUP=NODE, --down NODE, --paused NODE, --drained NODE\n"
	 "                       the state that an offline plan begins with; each may be repeated\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP "\n"
	 "Exit status: 0 no problem is expected, 1 problems or not certain, 2 the quorum is or would be "
	 "lost,\n"
	 "3 the daemon cannot be reached, 66 no such node or group, 69 the nodes have no addresses,\n"
	 "74 FILE cannot be read, 75 a change is under way, 77 the group does not run, 78 FILE is not "
	 "valid.\n"},
	{"owner", qd_ctl_owner_run, "[--wait] [--socket PATH]",
	 "Print the name of the leader, or of the node that runs the script of `group`.\n\n"
	 "  --wait         wait until there is one\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 there is one, 2 there is none, 3 the daemon cannot be reached.\n"},
	{"handover", qd_ctl_handover_run, "[NODE] [--socket PATH]",
	 "Hand over the leadership: stops the script of `group`, and starts it on NODE (a name or an id;\n"
	 "default: any other node). Returns when it runs there.\n"
	 "Without networks, run this command on the disk holder.\n\n" QD_CTL_SOCKET_HELP "\n"
	 "Exit status: 0 done, 1 failed, 2 this node is not the leader or disk holder,\n"
	 "3 the daemon cannot be reached, 66 no such node.\n"},
	{"disk", qd_ctl_disk_run, "list|release|format|clear|show|check|second|move [ARGUMENT ...]",
	 "List, check or release shared disks, and manage the quorum disk"},
	{"keygen", qd_ctl_keygen_run, "[--add | --use | --retire] FILE",
	 "Create or rotate the cluster key: all nodes and the witness need the same file. To rotate the "
	 "key,\n"
	 "run each step once, and copy the file to every machine before the next step. Keys are never "
	 "printed.\n\n"
	 "  --add          step 1: add a second key, which is accepted but not used yet\n"
	 "  --use          step 2: use the second key; the first is still accepted\n"
	 "  --retire       step 3: remove the first key\n\n"
	 "Exit status: 0, 74 the file exists or cannot be written, 77 another step must come first,\n"
	 "78 the file is not valid or others can read it.\n"},
	{"times", qd_ctl_times_run, "[FILE] [--renew D] [--challenge D] [--takeover D]",
	 "Print the timeline of a takeover: for a configuration, or for the given durations.\n"
	 "If the durations are refused, prints the rule that they break.\n\n"
	 "  FILE           a configuration; without it and without --renew /etc/quorumd/quorumd.yaml\n"
	 "  --renew D, --challenge D, --takeover D   durations like 300ms, 3s, 1m\n\n"
	 "Exit status: 0, or 78 if the durations are refused.\n"},
	{"log", qd_ctl_log_run,
	 "[--since N] [--group GROUP] [--resource RESOURCE] [--follow] [--json] [--socket PATH]",
	 "Print the decisions of quorumd, with their reasons; or the output of resources.\n\n"
	 "  --since N      from line number N on\n"
	 "  --group GROUP  only lines about this group, with the output of its resources on all nodes\n"
	 "  --resource RESOURCE\n"
	 "                 only the output of this resource: GROUP/RESOURCE, or its name if that is unique\n"
	 "  --follow       keep printing new lines\n"
	 "  --json         one JSON document a line\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 3 the daemon cannot be reached, 66 no such group or resource, 77 only for "
	 "root.\n"},
	{"events", qd_ctl_events_run, "[--group GROUP] [--follow] [--json] [--since N] [--socket PATH]",
	 "Print what happened: the log without its debug lines.\n\n"
	 "  --group GROUP  only lines about this group\n"
	 "  --follow       keep printing new lines\n"
	 "  --json         one JSON document a line: number, unix_ms, level, event, text\n"
	 "  --since N      from line number N on\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 3 the daemon cannot be reached, 66 no such group.\n"},
	{"history", qd_ctl_history_run, "[--group GROUP] [--json] [--socket PATH]",
	 "Show failovers and other starts, with their reasons and timelines: detection, quorum, the wait,\n"
	 "each resource. The oldest comes first.\n\n"
	 "  --group GROUP  only this group\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 3 the daemon cannot be reached, 66 no such group.\n"},
	{"config", qd_ctl_config_run, "show|edit|check|diff|apply|history|rollback|schema [OPTION ...]",
	 "Show, edit, check, compare, apply or roll back the configuration"},
	{"maintenance", qd_ctl_maintenance_run, "on|off [OPTION ...]", "Leave groups running, unsupervised"},
	{"node", qd_ctl_node_run, "list|add|remove|pause|resume [OPTION ...]",
	 "List, add, remove, pause or resume nodes"},
	{"group", qd_ctl_group_run, "list|show|add|remove|start|stop|restart|move|reset|owners [OPTION ...]",
	 "Show, add, remove, start, stop or move groups of resources"},
	{"resource", qd_ctl_resource_run,
	 "list|show|add|set|remove|start|stop|restart|fail|reset [OPTION ...]",
	 "Show, change, start or stop single resources of groups"},
	{"script", qd_ctl_script_run, "list|show|push|remove [OPTION ...]",
	 "Show or change the scripts in the cluster configuration"},
	{"type", qd_ctl_type_run, "list|show [OPTION ...]",
	 "Show the resource types and agents on this machine"},
	{"quorum", qd_ctl_quorum_run, "show|set|force [OPTION ...]",
	 "Show or change the quorum model and the votes"},
	{"network", qd_ctl_network_run, "list|propose|set|forget|pick [OPTION ...]",
	 "List networks, give them roles and metrics, or pick one"},
	{"firewall", qd_ctl_firewall_run, "print [OPTION ...]", "Print the firewall rules that a node needs"},
	{"witness", qd_ctl_witness_run, "status [--json]", "Show the witness as this node sees it"},
	{"watchdog", qd_ctl_watchdog_run, "test [FILE]", "Prove that the watchdog resets this machine"},
	{"cluster", qd_ctl_cluster_run, "init|create|invite|join|restart|stop|start ...",
	 "Create, extend, restart, stop or start a cluster"},
	{"import", qd_ctl_import_run, "pacemaker [ARGUMENT ...]",
	 "Translate the configuration of a Pacemaker cluster"},
	{"validate", qd_ctl_validate_run,
	 "[CATEGORY ...] [--config FILE] [--draft] [--meet D] [--json] [--socket PATH]",
	 "Check this machine and its links to the others: before the cluster exists, or while it runs.\n"
	 "Nothing is changed. Each finding names the problem and the fix; run it on every node.\n\n"
	 "  CATEGORY       inventory, config, networks, routes, addresses, subnets, communication, storage,\n"
	 "                 cluster (default: all)\n"
	 "  --config FILE  this machine's file (default /etc/quorumd/quorumd.yaml)\n"
	 "  --draft        use the cluster configuration in the file, not the stored one\n"
	 "  --meet D       link test, with quorumd stopped: wait D (as in 1m) for this command on the other\n"
	 "                 nodes, measure every link with them, and compare the machines\n"
	 "  --json         as JSON\n"
	 "  --socket PATH  quorum-api's socket (default: $QUORUMD_SOCKET, or that of the file)\n\n"
	 "Exit status: 2 something failed, 1 warnings, 3 neither, but a whole category was not checked,\n"
	 "otherwise 0.\n"},
	{"snapshot", qd_ctl_snapshot_run, "[OUTPUT] [--config FILE] [--socket PATH]",
	 "Write one file for support: versions, machine, configuration, status, why, groups, history, log\n"
	 "and validation, as JSON with mode 0600. Keys, passwords and arguments of commands are hidden.\n\n"
	 "  OUTPUT         a new file (default quorumd-snapshot-TIME.json)\n"
	 "  --config FILE  this machine's file (default /etc/quorumd/quorumd.yaml)\n"
	 "  --socket PATH  quorum-api's socket (default: $QUORUMD_SOCKET, or that of the file)\n\n"
	 "Exit status: 0 written, 1 written with parts missing, 74 the file exists or cannot be written.\n"},
	{"version", qd_ctl_version_run, "[--socket PATH]",
	 "Print the versions of quorumctl and quorumd.\n\n" QD_CTL_SOCKET_HELP},
};

int main(int argc, char **argv)
{
	if (argc == 2 && strcmp(argv[1], "--version") == 0) {
		(void)printf("quorumctl %s\n", qd_version);
		return 0;
	}
	qd_conf_accept_pipes();
	int status = qd_ctl_dispatch("quorumctl", commands, QD_COUNT(commands), argc, argv);
	if (fflush(stdout) != 0)
		return QD_CTL_FAIL(QD_ERR_IO, "standard output cannot be written");
	return status;
}
