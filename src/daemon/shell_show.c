/* SPDX-License-Identifier: Apache-2.0 */
/* What clients of the control socket see. */
#include "conf/networks.h"
#include "control/stranger.h"
#include "daemon/shell_state.h"

#include <stdio.h>
#include <string.h>

static void show_networks(struct qd_shell *s)
{
	const struct qd_networks *found = qd_control_networks_list(s->networks);
	for (uint32_t l = 0; l < s->conf.network_count; l++) {
		const struct qd_network n = qd_conf_network_of_link(&s->conf, found, l);
		qd_control_snapshot_network(&s->snapshot, l, &n.address, qd_shell_net_link(s->net, l), &n);
	}
	for (uint32_t i = 0; i < s->snapshot.link_count; i++) {
		struct qd_control_link *l = &s->snapshot.links[i];
		l->same_subnet = qd_conf_is_near(&s->conf, l->node, l->network, qd_shell_same_subnet, s);
	}
	qd_control_snapshot_packets(&s->snapshot, qd_shell_net_packets(s->net));
	memcpy(s->snapshot.replayed, s->replays.count, sizeof s->snapshot.replayed);
	qd_shell_witness_show(qd_shell_net_witness(s->net), s->now, &s->snapshot.witness);
}

static void log_stranger(struct qd_shell *s)
{
	char text[QD_CONTROL_WHY_MAX];
	const bool is = qd_control_stranger(&s->snapshot, text, sizeof text);
	if (is && !s->stranger)
		qd_shell_log_format(s, QD_LEVEL_WARNING, "%s", text);
	s->stranger = is;
}

/* That a whole node is gone the core says. */
static void log_links(struct qd_shell *s)
{
	const struct qd_control_snapshot *c = &s->snapshot;
	for (uint32_t i = 0; i < c->link_count; i++) {
		const struct qd_control_link *l = &c->links[i];
		const struct qd_control_link *before = &s->pushed.links[i];
		bool *told = &s->links_down[l->node - 1][l->network];
		const bool fell = !l->up && i < s->pushed.link_count && before->up &&
				  before->node == l->node && before->network == l->network &&
				  qd_set_has(c->views.members & c->views.hears, l->node);
		if (!fell && !(l->up && *told))
			continue;
		*told = fell;
		qd_shell_log_format(s, fell ? QD_LEVEL_WARNING : QD_LEVEL_NOTICE,
				    "the link to %s on network %u is %s", c->node_names[l->node],
				    (unsigned)l->network, fell ? "down" : "up again");
	}
}

void qd_shell_show_exposed(struct qd_shell *s, const char *why)
{
	if (strncmp(s->exposed, why, sizeof s->exposed - 1) == 0)
		return;
	(void)snprintf(s->exposed, sizeof s->exposed, "%s", why); /* a cut reason is one still */
	if (why[0] != '\0')
		qd_shell_log_format(s, QD_LEVEL_WARNING, "state_dir: %s", why);
}

void qd_shell_show(struct qd_shell *s)
{
	qd_control_snapshot_fill(&s->conf, &s->node, s->now, &s->snapshot);
	if (s->net != NULL)
		show_networks(s);
	s->snapshot.mine = s->mine;
	s->snapshot.epoch = s->epoch;
	memcpy(s->snapshot.awaits, s->awaits, sizeof s->snapshot.awaits);
	memcpy(s->snapshot.exposed, s->exposed, sizeof s->snapshot.exposed);
	qd_shell_watchdog_show(s, &s->snapshot.reset);
	if (s->config != NULL) {
		(void)snprintf(s->snapshot.store_why, sizeof s->snapshot.store_why, "%s",
			       qd_shell_config_trouble(s->config)); /* a cut reason is one still */
		(void)snprintf(s->snapshot.probe_why, sizeof s->snapshot.probe_why, "%.*s",
			       (int)sizeof s->snapshot.probe_why - 1,
			       qd_shell_config_monitor(s->config)->why);
		s->snapshot.probe_health = qd_shell_config_monitor(s->config)->health;
		qd_shell_config_spread(s->config, &s->snapshot.spread);
		(void)snprintf(s->snapshot.spread.unasked, sizeof s->snapshot.spread.unasked, "%s",
			       qd_precheck_unasked(s->precheck, s->now));
		memcpy(s->snapshot.unapplied, s->unapplied, sizeof s->snapshot.unapplied);
		if (s->lacks_script && s->unapplied[0] == '\0')
			(void)snprintf(s->snapshot.unapplied, sizeof s->snapshot.unapplied,
				       "group.script is new, and is not run before you restart quorumd here");
	}
	log_stranger(s);
	log_links(s);
	s->pushed = s->snapshot;
	qd_control_server_push(s->control, &s->snapshot);
}

/* Instants and counters alone are for those who ask, and on_control() shows all before it lets them: a good round does
 * not touch the names of 64 nodes. */
void qd_shell_show_changes(struct qd_shell *s)
{
	struct qd_control_snapshot *c = &s->snapshot;
	qd_control_snapshot_update(&s->node, s->now, c);
	if (s->net != NULL)
		c->witness.reachable = qd_shell_witness_reachable(qd_shell_net_witness(s->net), s->now);
	c->mine = s->mine;
	c->epoch = s->epoch;
	c->reset.by = qd_shell_watchdog_by(s);
	if (qd_control_snapshot_differs(&s->pushed, c))
		qd_shell_show(s);
}
