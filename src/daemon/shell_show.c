/* SPDX-License-Identifier: Apache-2.0 */
/* What clients of the control socket see. */
#include "conf/networks.h"
#include "control/stranger.h"
#include "daemon/peers/versions.h"
#include "daemon/shell_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum link_seen { LINK_NEVER_UP = 0, LINK_UP, LINK_DOWN };

struct qd_shell_show {
	struct qd_control_snapshot snapshot; /* what qd_control_snapshot_update() sets is of the last step */
	struct qd_control_snapshot pushed;   /* what the control server has */
	/* What was logged last: */
	char exposed[QD_CONTROL_WHY_MAX];	   /* what other users may write in state_dir; "": nothing */
	bool stranger;				   /* a node of another cluster holds the tiebreaker */
	uint8_t links[QD_NODES_MAX][QD_LINKS_MAX]; /* enum link_seen */
};

bool qd_shell_open_show(struct qd_shell *s)
{
	s->show = calloc(1, sizeof *s->show);
	return s->show != NULL;
}

const struct qd_control_snapshot *qd_shell_snapshot(const struct qd_shell *s)
{
	return &s->show->snapshot;
}

static void show_networks(struct qd_shell *s, struct qd_control_snapshot *c)
{
	const struct qd_networks *found = qd_control_networks_list(s->networks);
	for (uint32_t l = 0; l < s->conf.network_count; l++) {
		const struct qd_network n = qd_conf_network_of_link(&s->conf, found, l);
		qd_control_snapshot_network(c, l, &n.address, qd_shell_net_link(s->net, l), &n);
	}
	for (uint32_t i = 0; i < c->link_count; i++) {
		struct qd_control_link *l = &c->links[i];
		l->same_subnet = qd_conf_is_near(&s->conf, l->node, l->network, qd_shell_same_subnet, s);
	}
	qd_control_snapshot_packets(c, qd_shell_net_packets(s->net));
	memcpy(c->replayed, qd_shell_replay_counts(s), sizeof c->replayed);
	qd_shell_witness_show(qd_shell_net_witness(s->net), s->now, &c->witness);
}

static void show_store(const struct qd_shell *s, struct qd_control_snapshot *c)
{
	const struct qd_store_monitor *monitor = qd_shell_config_monitor(s->config);
	(void)snprintf(c->store_why, sizeof c->store_why, "%s", qd_shell_config_trouble(s->config));
	(void)snprintf(c->probe_why, sizeof c->probe_why, "%.*s", (int)sizeof c->probe_why - 1, monitor->why);
	c->probe_health = monitor->health;
	qd_shell_config_spread(s->config, &c->spread);
	(void)snprintf(c->spread.unasked, sizeof c->spread.unasked, "%s",
		       qd_precheck_unasked(s->precheck, s->now));
	(void)snprintf(c->unapplied, sizeof c->unapplied, "%s", qd_shell_unapplied(s));
	if (qd_validator_drift(s->validator, c->edited, sizeof c->edited) != QD_DRIFT_EDITED)
		c->edited[0] = '\0';
}

static void log_stranger(struct qd_shell *s)
{
	char text[QD_CONTROL_WHY_MAX];
	const bool is = qd_control_stranger(&s->show->snapshot, text, sizeof text);
	if (is && !s->show->stranger)
		qd_shell_log(QD_LEVEL_WARNING, "%s", text);
	s->show->stranger = is;
}

/* Not in the first exchanges after its restart, in which its links come up one by one. */
static bool is_heard_steadily(const struct qd_control_snapshot *c, uint32_t node)
{
	for (uint32_t i = 0; i < c->link_count; i++)
		if (c->links[i].node == node && c->links[i].up &&
		    c->links[i].exchanges >= c->links[i].threshold)
			return qd_set_has(c->views.members & c->views.hears, node);
	return false;
}

/* The core logs the loss of a whole node. */
static void log_links(struct qd_shell *s)
{
	const struct qd_control_snapshot *c = &s->show->snapshot;
	uint8_t seen[QD_NODES_MAX][QD_LINKS_MAX] = {0};
	for (uint32_t i = 0; i < c->link_count; i++) {
		const struct qd_control_link *l = &c->links[i];
		const uint8_t was = s->show->links[l->node - 1][l->network];
		const bool fell = !l->up && was == LINK_UP && is_heard_steadily(c, l->node);
		seen[l->node - 1][l->network] = l->up ? LINK_UP : fell ? LINK_DOWN : was;
		if (fell || (l->up && was == LINK_DOWN))
			qd_shell_log(fell ? QD_LEVEL_WARNING : QD_LEVEL_NOTICE,
				     "the link to %s on network %u is %s", c->node_names[l->node],
				     (unsigned)l->network, fell ? "down" : "up again");
	}
	memcpy(s->show->links, seen, sizeof seen);
}

void qd_shell_show_exposed(struct qd_shell *s, const char *why)
{
	if (strncmp(s->show->exposed, why, sizeof s->show->exposed - 1) == 0)
		return;
	(void)snprintf(s->show->exposed, sizeof s->show->exposed, "%s",
		       why); /* a truncated reason is still useful */
	if (why[0] != '\0')
		qd_shell_log(QD_LEVEL_WARNING, "state_dir: %s", why);
}

static bool lacks_tiebreaker(const struct qd_control_snapshot *c)
{
	const uint32_t tiebreaker = qd_votes_tiebreaker(&c->views.header.votes);
	if (tiebreaker != QD_TIEBREAKER_DISK)
		return tiebreaker != 0 && !c->witness.reachable;
	for (uint32_t i = 0; i < c->arbiter.path_count; i++)
		if (c->arbiter.paths[i].state == QD_PATH_READY)
			return false;
	return true;
}

static void show_node_flags(const struct qd_shell *s, struct qd_control_snapshot *c)
{
	bool *lacks = qd_shell_groups_history(s->groups)->lacks_tiebreaker;
	const uint64_t heard = c->views.hears;
	lacks[c->node_id] = lacks_tiebreaker(c);
	for (uint32_t id = qd_set_next(heard, 0); id != 0; id = qd_set_next(heard, id)) {
		c->views.news_flags[id - 1] |=
			lacks[id] && (c->has_groups || id == c->node_id) ? QD_CONTROL_NO_TIEBREAKER : 0u;
		c->views.news_flags[id - 1] |=
			qd_set_has(s->node.links.losses.lossy, id) ? QD_CONTROL_LOSSY_LINKS : 0u;
	}
}

void qd_shell_show(struct qd_shell *s)
{
	struct qd_control_snapshot *c = &s->show->snapshot;
	qd_control_snapshot_fill(&s->conf, &s->node, s->now, c);
	if (s->net != NULL) {
		show_networks(s, c);
		show_store(s, c);
		if (s->groups != NULL)
			show_node_flags(s, c);
		for (uint32_t id = 1; id <= QD_NODES_MAX; id++)
			(void)snprintf(c->versions[id - 1], sizeof c->versions[0], "%s",
				       qd_versions_of(s->versions, id));
	}
	c->mine = s->mine;
	c->epoch = s->epoch;
	memcpy(c->awaits, s->awaits, sizeof c->awaits);
	memcpy(c->exposed, s->show->exposed, sizeof c->exposed);
	qd_shell_watchdog_show(s, &c->reset);
	log_stranger(s);
	log_links(s);
	s->show->pushed = *c;
	qd_control_server_push(s->control, c);
}

/* Times and counters alone are not pushed: on_control() refreshes everything before it serves a client. So a renewal
 * does not copy the names of 64 nodes. */
void qd_shell_show_changes(struct qd_shell *s)
{
	struct qd_control_snapshot *c = &s->show->snapshot;
	qd_control_snapshot_update(&s->node, s->now, c);
	if (s->net != NULL)
		c->witness.reachable = qd_shell_witness_reachable(qd_shell_net_witness(s->net), s->now);
	c->mine = s->mine;
	c->epoch = s->epoch;
	c->reset.by = qd_shell_watchdog_by(s);
	if (qd_control_snapshot_differs(&s->show->pushed, c))
		qd_shell_show(s);
}
