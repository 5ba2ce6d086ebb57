/* SPDX-License-Identifier: Apache-2.0 */
/* quorumctl: the table of subcommands. */
#include "ctl.h"

#include <stdio.h>
#include <string.h>

static const struct qd_ctl_command commands[] = {
	{"status", qd_ctl_status_run, "[--verbose] [--json] [--watch] [--socket PATH]",
	 "Show whether the cluster is healthy: which group runs where, what needs attention, the nodes\n"
	 "and the quorum.\n\n"
	 "  --verbose      also leases, epochs, incarnations, links, the quorum disk and the watchdog\n"
	 "  --json         as JSON\n"
	 "  --watch        print again at every change\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 healthy, 1 degraded, 2 no quorum or no owner, 3 the daemon cannot be "
	 "reached.\n"},
	{"why", qd_ctl_why_run, "[--json] [--socket PATH]",
	 "Explain the state of the quorum as this node sees it, and what to do.\n\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 quorate, 2 not, 3 the daemon cannot be reached.\n"},
	{"plan", qd_ctl_plan_run,
	 "[--node-dies NODE | --group-fails GROUP | --config FILE] [--json] [--socket PATH]",
	 "Say what would happen, and change nothing: whether the quorum holds, which group goes where and\n"
	 "why, and whether all have a place. Without a flag: the death of each member in turn.\n\n"
	 "  --node-dies NODE     it loses power\n"
	 "  --group-fails GROUP  it is given up on the node where it runs\n"
	 "  --config FILE        it is applied\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 it fits, 1 it does not, or that is not known, 2 the quorum would be lost, or is,\n"
	 "3 the daemon cannot be reached, 66 no such node or group, 69 the nodes have no addresses,\n"
	 "74 FILE cannot be read, 75 a change is under way, 77 the group does not run, 78 FILE is not "
	 "valid.\n"},
	{"owner", qd_ctl_owner_run, "[--wait] [--socket PATH]",
	 "Print the name of the leader, or of the owner of `group`.\n\n"
	 "  --wait         until there is one\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 there is one, 2 there is none, 3 the daemon cannot be reached.\n"},
	{"handover", qd_ctl_handover_run, "[NODE] [--socket PATH]",
	 "Let another node take over: stops the group where it runs, and NODE (a name or an id;\ndefault: "
	 "any other) starts it.\n"
	 "Without networks, run it on the disk holder. Ends when it runs there.\n\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0 done, 1 it did not work, 2 this node does not own, 3 the daemon cannot be "
	 "reached,\n"
	 "66 there is no such node.\n"},
	{"disk", qd_ctl_disk_run, "format|clear|show|check|second|move URL [OPTION ...]",
	 "Make, clear, show, check or replace the quorum disk"},
	{"keygen", qd_ctl_keygen_run, "[--add | --use | --retire] FILE",
	 "Make the cluster's key file, or change its key: the same for every node and the witness. Each step "
	 "of a\n"
	 "change is done once, and its file brought to every machine, before the next. Keys are never "
	 "printed.\n\n"
	 "  --add          put a second key in: it is accepted, the first is still used\n"
	 "  --use          use the second key; the first is still accepted\n"
	 "  --retire       take the first key out\n"
	 "\nExit status: 0, 74 the file is there already or cannot be written, 77 another step comes first,\n"
	 "78 the file is not valid or others may read it.\n"},
	{"times", qd_ctl_times_run, "[FILE] [--renew D] [--challenge D] [--takeover D]",
	 "Print the whole time line of a configuration: or of the durations given; for a set that is\n"
	 "refused, why.\n\n"
	 "  FILE           a configuration; without it and without --renew /etc/quorumd/quorumd.yaml\n"
	 "  --renew D, --challenge D, --takeover D   durations like 300ms, 3s, 1m\n"
	 "\nExit status: 0, or 78 when the set is refused.\n"},
	{"log", qd_ctl_log_run,
	 "[--since N] [--group GROUP] [--resource RESOURCE] [--follow] [--json] [--socket PATH]",
	 "Print the decisions of quorumd, with their reasons; or what resources printed.\n\n"
	 "  --since N      from line number N on\n"
	 "  --group GROUP  only what is about this group, with what its resources printed on any node\n"
	 "  --resource RESOURCE\n"
	 "                 what this one printed: GROUP/RESOURCE, or its name alone where only one has it\n"
	 "  --follow       keep printing new lines\n"
	 "  --json         one JSON document a line\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 3 the daemon cannot be reached, 66 no such group or resource, 77 only for "
	 "root.\n"},
	{"events", qd_ctl_events_run, "[--group GROUP] [--follow] [--json] [--since N] [--socket PATH]",
	 "Print what happened: the log without its debug lines.\n\n"
	 "  --group GROUP  only what is about this group\n"
	 "  --follow       keep printing new lines\n"
	 "  --json         one JSON document a line: number, unix_ms, level, event, text\n"
	 "  --since N      from line number N on\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 3 the daemon cannot be reached, 66 no such group.\n"},
	{"history", qd_ctl_history_run, "[--group GROUP] [--json] [--socket PATH]",
	 "Show failovers and other starts, with their reasons and timelines: detection, quorum, the wait,\n"
	 "each resource. The oldest comes first.\n\n"
	 "  --group GROUP  only this one\n"
	 "  --json         as JSON\n" QD_CTL_SOCKET_HELP
	 "\nExit status: 0, 3 the daemon cannot be reached, 66 no such group.\n"},
	{"config", qd_ctl_config_run, "show|check|diff|apply|history|rollback [OPTION ...]",
	 "Show, check, compare, apply or roll back the configuration"},
	{"maintenance", qd_ctl_maintenance_run, "on|off [OPTION ...]",
	 "Leave a node's groups running, unmanaged"},
	{"node", qd_ctl_node_run, "list|add|remove|pause|resume [OPTION ...]",
	 "List, add, remove, pause or resume nodes"},
	{"group", qd_ctl_group_run, "list|show|add|start|stop|move|reset|owners [OPTION ...]",
	 "Show, add, start, stop or move groups of resources"},
	{"resource", qd_ctl_resource_run, "list|show|start|stop|fail|reset [OPTION ...]",
	 "Show, start or stop single resources of groups"},
	{"script", qd_ctl_script_run, "list|show|push|remove [OPTION ...]",
	 "Show or change the scripts that every node gets with the configuration"},
	{"type", qd_ctl_type_run, "list|show [OPTION ...]", "Show what can run a resource on this machine"},
	{"quorum", qd_ctl_quorum_run, "show|set|force [OPTION ...]", "Show or change whose votes count"},
	{"network", qd_ctl_network_run, "list|propose|set|forget|pick [OPTION ...]",
	 "List networks, give them roles and metrics, or pick one"},
	{"firewall", qd_ctl_firewall_run, "print [OPTION ...]", "Print the firewall rules that a node needs"},
	{"witness", qd_ctl_witness_run, "status [--json]", "Show the witness as this node sees it"},
	{"watchdog", qd_ctl_watchdog_run, "test [FILE]", "Prove that the watchdog resets this machine"},
	{"cluster", qd_ctl_cluster_run, "init|create|invite|join ...",
	 "Make a new cluster, or bring machines into one"},
	{"validate", qd_ctl_validate_run,
	 "[CATEGORY ...] [--config FILE] [--draft] [--meet D] [--json] [--socket PATH]",
	 "Check this machine and its links to the others: before the cluster exists, or while it runs.\n"
	 "Nothing is changed. Each finding names the problem and the fix; run it on every node.\n\n"
	 "  CATEGORY       inventory, config, networks, routes, addresses, subnets, communication, storage,\n"
	 "                 cluster (default: all)\n"
	 "  --config FILE  this machine's file (default /etc/quorumd/quorumd.yaml)\n"
	 "  --draft        take the cluster's keys from the file, too, where this node's store has others\n"
	 "  --meet D       where quorumd does not run: wait so long (1m) for the same command on the other\n"
	 "                 nodes, measure every link with them, and compare the machines\n"
	 "  --json         as JSON\n"
	 "  --socket PATH  quorum-api's socket (default: $QUORUMD_SOCKET, or that of the file)\n"
	 "\nExit status: 2 something failed, 1 warnings, 3 neither, but a whole category was not looked at,\n"
	 "else 0.\n"},
	{"snapshot", qd_ctl_snapshot_run, "[OUTPUT] [--config FILE] [--socket PATH]",
	 "Write one file for support: versions, machine, configuration, status, why, groups, history, log\n"
	 "and validation, as JSON with mode 0600. Keys, passwords and arguments of commands are hidden.\n\n"
	 "  OUTPUT         a file that is not there yet (default quorumd-snapshot-TIME.json)\n"
	 "  --config FILE  this machine's file (default /etc/quorumd/quorumd.yaml)\n"
	 "  --socket PATH  quorum-api's socket (default: $QUORUMD_SOCKET, or that of the file)\n"
	 "\nExit status: 0 written, 1 written with parts missing, 74 it is there already or cannot be "
	 "written.\n"},
	{"version", qd_ctl_version_run, "[--socket PATH]",
	 "Print the versions of quorumctl and quorumd.\n\n" QD_CTL_SOCKET_HELP},
};

int main(int argc, char **argv)
{
	if (argc == 2 && strcmp(argv[1], "--version") == 0) {
		(void)puts("quorumctl " QD_VERSION);
		return 0;
	}
	int status =
		qd_ctl_dispatch("quorumctl", commands, sizeof(commands) / sizeof(commands[0]), argc, argv);
	if (fflush(stdout) != 0) {
		qd_ctl_complain("standard output cannot be written");
		return qd_ctl_exit_status(QD_ERR_IO);
	}
	return status;
}
