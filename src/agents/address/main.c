/* SPDX-License-Identifier: Apache-2.0 */
/* quorum-address, the OCF agent ocf:quorumd:address (API 1.1), for quorumd and for Pacemaker: an IP address that moves with
 * its group. Its parameters come as OCF gives them, in the environment. */
#include "agents/address/alive.h"
#include "agents/address/announce.h"
#include "agents/address/netlink.h"
#include "agents/address/probe.h"
#include "agents/address/remove.h"
#include "ocf/action.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <stdio.h>
#include <string.h>

struct agent {
	struct mnl_socket *nl;
	struct qd_ip ip;
	const char *interface; /* "": that of the subnet */
	bool probes;	       /* for another machine with the address, before a start */
};

/* clang-format off */
static const char META_DATA[] =
	QD_OCF_AGENT("address", "1.0", "An IP address that clients find on one node at a time",
		"An IPv4 or IPv6 address. A start first probes whether another machine has the address, and "
		"waits while one does, unless that is a node that hangs. The address is announced five "
		"times in four seconds, and at each check. The resource fails when the address is gone, and "
		"waits for another node or the link when its interface has none. Outgoing connections do not use "
		"the address as their source.")
	QD_OCF_PARAMETER("ip", 1, 1, QD_OCF_STRING, "Address",
		"The address, such as 10.0.0.7 or fd00::7. Add a prefix length, 10.0.0.7/24, if the "
		"interface has no other address of its subnet.")
	QD_OCF_PARAMETER("interface", 0, 0, QD_OCF_STRING, "Interface",
		"The interface that gets the address. The default is the one through which the kernel "
		"reaches its subnet.")
	QD_OCF_PARAMETER("probe", 0, 0, QD_OCF_BOOLEAN("true"), "Probe for another machine first",
		"Whether to probe for another machine that has the address. \"false\" is for networks whose "
		"router answers for every address.")
	QD_OCF_ACTIONS("20s", QD_OCF_MONITOR("20s", "5s", 0));
/* clang-format on */

static enum qd_ocf_status unreadable(const char *what, int error)
{
	return qd_ocf_fail(QD_OCF_GENERIC, "the %s of this machine cannot be read: %s", what,
			   strerrordesc_np(-error));
}

/* Pacemaker has no status for what a node lacks. */
static enum qd_ocf_status without_link(void)
{
	return qd_ocf_variable("QUORUMD_NODE")[0] != '\0' ? QD_OCF_LACKS : QD_OCF_GENERIC;
}

/* The interface that has it. QD_OCF_NOT_RUNNING: none. */
static enum qd_ocf_status locate(const struct agent *a, struct qd_interface *on)
{
	struct qd_ip_place place;
	int error = qd_netlink_find(a->nl, &a->ip, &place);
	*on = (struct qd_interface){0};
	if (error == 0 && place.index == 0)
		return QD_OCF_NOT_RUNNING;
	if (error == 0)
		error = qd_netlink_interface(a->nl, place.index, on);
	return error == 0 ? QD_OCF_SUCCESS : unreadable("addresses", error);
}

static bool is_allowed(const struct agent *a, const struct qd_interface *on)
{
	return a->interface[0] == '\0' || qd_netlink_index(a->nl, a->interface) == on->index;
}

/* The interface that is to get it. */
static enum qd_ocf_status choose(const struct agent *a, bool needs_link, struct qd_interface *to)
{
	const bool named = a->interface[0] != '\0';
	uint32_t index = named ? qd_netlink_index(a->nl, a->interface) : 0;
	bool several = false;
	int error = named ? 0 : qd_netlink_subnet(a->nl, &a->ip, &index, &several);
	*to = (struct qd_interface){0};
	if (error != 0)
		return unreadable("routes", error);
	if (index == 0 && !named)
		return qd_ocf_fail(
			QD_OCF_INSTALLED,
			"no interface of this machine is in the subnet of %s: name one with \"interface\"",
			a->ip.text);
	if (several && qd_ip_is_link_local(&a->ip))
		return qd_ocf_fail(
			QD_OCF_INSTALLED,
			"%s is link-local, and could be on several links: name one with \"interface\"",
			a->ip.text);
	error = index != 0 ? qd_netlink_interface(a->nl, index, to) : 0;
	if (error != 0)
		return unreadable("interfaces", error);
	if (index == 0 || (needs_link && !to->has_link))
		return qd_ocf_fail(index != 0 ? without_link() : QD_OCF_GENERIC,
				   "%s has no link, so nobody would reach %s",
				   named ? a->interface : to->name, a->ip.text);
	return QD_OCF_SUCCESS;
}

static enum qd_ocf_status refuse_duplicate(const struct agent *a, const struct qd_interface *to)
{
	struct qd_hardware owner;
	bool alive = false;
	char text[3 * QD_HARDWARE_MAX + 1] = "";
	if (!qd_probe_wait_ready(a->nl, &a->ip, to->index))
		(void)printf("%s has no link-local address: another machine that has %s may not be found\n",
			     to->name, a->ip.text);
	int error = qd_probe_owner(a->nl, &a->ip, to->index, &owner);
	if (error == 0 && owner.len_bytes != 0)
		error = qd_owner_is_alive(&a->ip, to, &owner, &alive);
	if (error != 0)
		return qd_ocf_fail(QD_OCF_GENERIC, "%s cannot be asked whether another machine has %s: %s",
				   to->name, a->ip.text, strerrordesc_np(-error));
	if (owner.len_bytes == 0)
		return QD_OCF_SUCCESS;
	for (size_t i = 0; i < owner.len_bytes; i++)
		(void)snprintf(text + 3 * i, sizeof(text) - 3 * i, ":%02x", (unsigned)owner.bytes[i]);
	if (!alive) {
		(void)printf(
			"the network still gives hardware address %s for %s, but no machine answers there\n",
			text + 1, a->ip.text);
		return QD_OCF_SUCCESS;
	}
	/* No node may run this group now, or it would not be started here: one that answers hangs, and its kernel goes on. */
	if (!qd_probe_is_peer(a->nl, qd_ocf_variable("QUORUMD_PEERS"), to->index, &owner))
		return qd_ocf_fail(QD_OCF_NOT_NOW, "another machine has %s: hardware address %s, on %s",
				   a->ip.text, text + 1, to->name);
	(void)printf("a node that hangs still answers for %s, with hardware address %s: reset it\n",
		     a->ip.text, text + 1);
	return QD_OCF_SUCCESS;
}

static enum qd_ocf_status stop(const struct agent *a)
{
	return qd_ip_remove(a->nl, &a->ip) ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
}

/* `resumes`: the cluster has proved that no other node was given it, and a lost link is for the next monitor to tell. */
static enum qd_ocf_status set(const struct agent *a, bool resumes)
{
	struct qd_interface on;
	enum qd_ocf_status status = locate(a, &on);
	if (status == QD_OCF_SUCCESS && (!is_allowed(a, &on) || (!resumes && !on.has_link)))
		status = stop(a) == QD_OCF_SUCCESS ? QD_OCF_NOT_RUNNING : QD_OCF_GENERIC;
	if (status == QD_OCF_NOT_RUNNING) {
		status = choose(a, !resumes, &on);
		if (status == QD_OCF_SUCCESS && !resumes && a->probes)
			status = refuse_duplicate(a, &on);
		const int error = status == QD_OCF_SUCCESS ? qd_netlink_add(a->nl, &a->ip, on.index) : 0;
		if (error != 0)
			return qd_ocf_fail(QD_OCF_GENERIC, "%s/%d cannot be set on %s: %s", a->ip.text,
					   a->ip.prefix_bits, on.name, strerrordesc_np(-error));
	}
	const int error = status == QD_OCF_SUCCESS ? qd_announce(&a->ip, &on) : 0;
	if (error != 0)
		(void)printf("%s cannot be announced: %s\n", a->ip.text, strerrordesc_np(-error));
	return status;
}

static enum qd_ocf_status start(const struct agent *a)
{
	return set(a, false);
}

static enum qd_ocf_status resume(const struct agent *a)
{
	return set(a, true);
}

static enum qd_ocf_status monitor(const struct agent *a)
{
	struct qd_interface on;
	const enum qd_ocf_status status = locate(a, &on);
	if (status == QD_OCF_SUCCESS && !is_allowed(a, &on))
		return qd_ocf_fail(QD_OCF_GENERIC, "%s is on %s, not on %s", a->ip.text, on.name,
				   a->interface);
	if (status == QD_OCF_SUCCESS && !on.has_link)
		return qd_ocf_fail(without_link(), "%s has no link, so nobody reaches %s", on.name,
				   a->ip.text);
	/* Nothing tells that another machine has claimed it for a while. A probe has no interval: there it may be left over. */
	const char *interval = qd_ocf_variable("OCF_RESKEY_CRM_meta_interval");
	const int error = status == QD_OCF_SUCCESS && interval[strspn(interval, "0")] != '\0'
				  ? qd_announce_once(&a->ip, &on)
				  : 0;
	if (error != 0)
		(void)printf("%s cannot be announced: %s\n", a->ip.text, strerrordesc_np(-error));
	return status;
}

static enum qd_ocf_status validate(const struct agent *a)
{
	struct qd_interface to;
	return qd_ocf_variable("QUORUMD_STANDBY")[0] != '\0' ? choose(a, true, &to) : QD_OCF_SUCCESS;
}

static const struct {
	const char *name;
	enum qd_ocf_status (*run)(const struct agent *a);
} ACTIONS[] = {
	{"start", start},   {"stop", stop},	  {"suspend", stop},
	{"resume", resume}, {"monitor", monitor}, {"validate-all", validate},
};

static enum qd_ocf_status run(enum qd_ocf_status (*action)(const struct agent *a))
{
	const char *ip = qd_ocf_variable("OCF_RESKEY_ip");
	struct agent a = {.interface = qd_ocf_variable("OCF_RESKEY_interface"), .probes = true};
	if (ip[0] == '\0')
		return qd_ocf_fail(QD_OCF_CONFIGURED, "parameter \"ip\" is missing: the address");
	if (!qd_ip_parse(ip, &a.ip))
		return qd_ocf_fail(QD_OCF_CONFIGURED, "ip: \"%s\" is no IP address", ip);
	if (!qd_ocf_switch("probe", &a.probes) && action == validate)
		return QD_OCF_CONFIGURED;
	a.nl = qd_netlink_open(0);
	if (a.nl == NULL)
		return unreadable("addresses", -errno);
	qd_netlink_confine(a.nl, &a.ip, a.interface);
	const enum qd_ocf_status status = action(&a);
	(void)mnl_socket_close(a.nl); /* every request has its answer */
	return status;
}

int main(int argc, char **argv)
{
	const char *action = argc >= 2 ? argv[1] : "";
	(void)setvbuf(stdout, NULL, _IOLBF, 0); /* the reason of a failure has to be the last line */
	if (strcmp(action, "meta-data") == 0)
		return fputs(META_DATA, stdout) >= 0 && fflush(stdout) == 0 ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
	for (size_t i = 0; i < sizeof(ACTIONS) / sizeof(ACTIONS[0]); i++)
		if (strcmp(action, ACTIONS[i].name) == 0)
			return (int)run(ACTIONS[i].run);
	(void)fprintf(stderr, "usage: %s start|stop|suspend|resume|monitor|validate-all|meta-data\n",
		      program_invocation_name);
	return QD_OCF_UNIMPLEMENTED;
}
