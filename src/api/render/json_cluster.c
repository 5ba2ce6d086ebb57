/* SPDX-License-Identifier: Apache-2.0 */
#include "api/render/json_parts.h"
#include "api/render/why_store.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { PERMILLE = 1000, NS_A_US = 1000 };

/* ------------------------------------------------ parts */

static json_t *tiebreaker_of(const struct qd_control_snapshot *s)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t tiebreaker = qd_votes_tiebreaker(&v->header.votes);
	if (tiebreaker == 0)
		return json_null();
	return json_pack("{s:s,s:o,s:o,s:b,s:o}", "kind",
			 (tiebreaker & QD_TIEBREAKER_DISK) != 0 ? "disk" : "witness", "vote",
			 qd_json_integer(qd_votes_of_tiebreaker(&v->header.votes)), "holder",
			 qd_json_node(s, v->tiebreaker_holder), "another_here", v->other_voter, "survivor",
			 qd_json_node(s, v->survivor));
}

json_t *qd_json_quorum(const struct qd_control_snapshot *s)
{
	const struct qd_cluster_status *v = &s->views;
	const struct qd_conf_header *h = &v->header;
	if (!s->has_cluster)
		return json_null();
	json_t *forced = h->forced_by != 0
				 ? json_pack("{s:o,s:I,s:b}", "node", qd_json_node(s, h->forced_by), "unix_s",
					     (json_int_t)h->forced_unix_s, "over", !qd_why_is_forced(s))
				 : json_null();
	return json_pack("{s:s,s:b,s:o,s:o,s:o,s:b,s:o,s:o,s:b,s:o}", "model", qd_model_name(h->votes.model),
			 "quorate", v->quorate, "votes_present", qd_json_integer(v->votes_present),
			 "votes_needed", qd_json_integer(v->votes_needed), "votes_total",
			 qd_json_integer(v->votes_total), "dynamic", h->votes.dynamic, "lower_priority_node",
			 qd_json_node(s, h->votes.low), "extra", tiebreaker_of(s), "changing", h->has_old,
			 "forced", forced);
}

json_t *qd_json_view(const struct qd_control_snapshot *s)
{
	const struct qd_cluster_status *v = &s->views;
	if (!s->has_cluster)
		return json_null();
	json_t *members = json_array();
	for (uint32_t id = qd_set_next(v->members, 0); id != 0; id = qd_set_next(v->members, id))
		qd_json_append(members, qd_json_integer(id));
	return json_pack("{s:s,s:o,s:o,s:o,s:s,s:b,s:b,s:o,s:o,s:o,s:o,s:o}", "state",
			 qd_cluster_state_name(v->state), "epoch", qd_json_integer(v->epoch), "leader",
			 qd_json_node(s, v->leader), "members", members, "wait",
			 qd_cluster_wait_text(v->wait), "leaving", v->leaving, "join_only", s->join_only,
			 "views", qd_json_integer(v->views), "falls", qd_json_integer(v->falls),
			 "detection_ms", json_integer(qd_span_to_ms(s->detection)), "configuration",
			 qd_json_tag(v->header.tag), "body", qd_json_hex(v->header.digest, QD_DIGEST_BYTES));
}

json_t *qd_json_networks(const struct qd_control_snapshot *s)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < s->network_count; i++) {
		const struct qd_control_network *n = &s->networks[i];
		const int64_t error = !n->open ? n->open_error : n->last_error;
		if (!n->used)
			continue;
		qd_json_append(list,
			       json_pack("{s:o,s:o,s:s,s:s,s:o,s:b,s:o,s:o,s:o,s:o,s:o,s:o}", "network",
					 qd_json_integer(i), "name", qd_json_text(n->name), "address",
					 n->address, "role", qd_network_role_name(n->role), "metric",
					 qd_json_integer(n->metric), "open", n->open, "error",
					 error != 0 ? json_string(strerrordesc_np((int)-error)) : json_null(),
					 "sent", qd_json_integer(n->sent), "received",
					 qd_json_integer(n->received), "dropped", qd_json_integer(n->dropped),
					 "not_sent", qd_json_integer(n->not_sent), "receive_errors",
					 qd_json_integer(n->receive_errors)));
	}
	return list;
}

json_t *qd_json_packets(const struct qd_control_snapshot *s)
{
	json_t *packets = s->has_cluster ? json_object() : json_null();
	uint64_t replayed = 0;
	for (uint32_t id = qd_set_next(s->members, 0); id != 0; id = qd_set_next(s->members, id))
		replayed += s->replayed[id - 1];
	for (uint32_t i = 0; i < QD_PACKET_VERDICT_COUNT && s->has_cluster; i++)
		(void)json_object_set_new(packets, qd_packet_verdict_name((enum qd_packet_verdict)i),
					  qd_json_integer(s->packets[i])); /* as qd_json_append() */
	if (s->has_cluster)
		(void)json_object_set_new(packets, "replayed", qd_json_integer(replayed));
	return packets;
}

static json_t *link_of(const struct qd_control_snapshot *s, const struct qd_control_link *l)
{
	const uint64_t all = l->exchanges + l->lost;
	const struct qd_control_network *n = &s->networks[l->network];
	return json_pack("{s:o,s:o,s:b,s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "network",
			 qd_json_integer(l->network), "name", qd_json_text(n->name), "up", l->up, "subnet",
			 l->same_subnet ? "same" : "cross", "missed", qd_json_integer(l->missed), "threshold",
			 qd_json_integer(l->threshold), "delay_ms", json_integer(qd_span_to_ms(l->delay)),
			 "exchanges", qd_json_integer(l->exchanges), "lost", qd_json_integer(l->lost),
			 "lost_permille", qd_json_integer(all > 0 ? l->lost * PERMILLE / all : 0), "rtt_us",
			 qd_json_integer(l->rtt_ns / NS_A_US), "rtt_smooth_us",
			 qd_json_integer(l->rtt_smooth_ns / NS_A_US), "rtt_worst_us",
			 qd_json_integer(l->rtt_worst_ns / NS_A_US), "metric", qd_json_integer(n->metric));
}

/* Between the installation of a package and the restart, this node's quorumd is older than its quorum-api. */
static bool is_before_0_4(const struct qd_control_snapshot *s, uint32_t id)
{
	return id == s->node_id ? strverscmp(s->version, "0.4") < 0
				: (s->views.news_flags[id - 1] & QD_CONTROL_BEFORE_0_4) != 0;
}

json_t *qd_json_node_details(const struct qd_control_snapshot *s, uint32_t id)
{
	const struct qd_cluster_status *v = &s->views;
	const struct qd_votes *votes = &v->header.votes;
	json_t *links = json_array();
	for (uint32_t i = 0; i < s->link_count; i++) {
		if (s->links[i].node == id)
			qd_json_append(links, link_of(s, &s->links[i]));
	}
	return json_pack(
		"{s:s,s:b,s:b,s:o,s:o,s:o,s:o,s:b,s:s,s:o,s:o,s:s?,s:b,s:b}", "state",
		qd_why_node_state(s, id), "member", qd_set_has(v->members, id), "paused",
		qd_set_has(votes->paused, id), "weight", qd_json_integer(votes->weight[id - 1]), "vote",
		qd_json_integer(qd_votes_of(votes, id)), "incarnation",
		qd_json_integer(v->incarnation[id - 1]), "configuration", qd_json_tag(v->tags[id - 1]),
		"has_vote", (v->news_flags[id - 1] & QD_NEWS_NO_VOTE) == 0, "store",
		qd_why_store_name(qd_why_store_health(s, id)), "replayed",
		qd_json_integer(s->replayed[id - 1]), "links", links, "unfit", qd_why_unfit_code(s, id),
		"rejoining", (v->news_flags[id - 1] & QD_CONTROL_REJOINING) != 0, "before_0_4",
		is_before_0_4(s, id));
}

/* ------------------------------------------------ warnings */

static bool warn_node(const struct qd_control_snapshot *s, uint32_t id, json_t *warnings)
{
	const char *state = qd_why_node_state(s, id);
	const char *name = qd_why_name(s, id);
	const uint32_t links = qd_why_links(s, id);
	if ((s->views.news_flags[id - 1] & QD_NEWS_NO_VOTE) != 0)
		qd_json_warn(warnings, "no-vote", json_string(name),
			     "The vote of node %s does not count: its state store is new, or not provably "
			     "its own.",
			     name);
	if (strcmp(state, "up") == 0)
		return false;
	json_t *about = json_string(name);
	if (strcmp(state, "down") == 0 && links > 1)
		return qd_json_warn(warnings, "node", about,
				    "Node %s is down: it is not heard on any of %" PRIu32 " networks.", name,
				    links);
	if (strcmp(state, "down") == 0)
		return qd_json_warn(warnings, "node", about, "Node %s is down: it is not heard.", name);
	if (qd_set_has(s->views.members, id))
		return qd_json_warn(warnings, "node", about,
				    "Node %s is %s: it will not be in the next membership.", name, state);
	return qd_json_warn(warnings, "node", about, "Node %s is not a member: %s.", name, state);
}

/* Links to nodes that are heard over others, and networks without a socket. */
static bool warn_networks(const struct qd_control_snapshot *s, json_t *warnings)
{
	bool degraded = false;
	for (const struct qd_control_link *l = s->links; l < s->links + s->link_count; l++) {
		const char *name = qd_why_name(s, l->node);
		if (!l->up && qd_set_has(s->views.hears, l->node))
			degraded =
				qd_json_warn(warnings, "link", json_sprintf("%s/%" PRIu32, name, l->network),
					     "The link to node %s on network %" PRIu32
					     " is down: it is heard on others only.",
					     name, l->network);
	}
	for (uint32_t id = qd_set_next(s->members, 0); id != 0; id = qd_set_next(s->members, id)) {
		char text[QD_WHY_TEXT_MAX];
		if (qd_why_lossy_link(s, id, text, sizeof(text)))
			degraded =
				qd_json_warn(warnings, "link", json_string(qd_why_name(s, id)), "%s", text);
	}
	for (uint32_t i = 0; i < s->network_count; i++) {
		const struct qd_control_network *n = &s->networks[i];
		if (n->used && !n->open)
			degraded = qd_json_warn(warnings, "network", json_sprintf("%" PRIu32, i),
						"Network %" PRIu32 " (%s) cannot be used: %s.", i, n->address,
						strerrordesc_np((int)-n->open_error));
	}
	return degraded;
}

/* A name does not identify the tiebreaker: two disks can be at one address, and copies have one identity. */
static bool warn_tiebreaker(const struct qd_control_snapshot *s, json_t *warnings)
{
	const struct qd_cluster_status *v = &s->views;
	const uint32_t tiebreaker = qd_votes_tiebreaker(&v->header.votes);
	const bool one = qd_set_count(v->others) == 1;
	if (v->others != 0)
		qd_json_warn(warnings, "another-voter", NULL,
			     "%s %s another %s than this node: alone, %s could not keep quorum with it.",
			     qd_why_subject(s, v->others).text, one ? "reaches" : "reach",
			     qd_why_tiebreaker(tiebreaker), one ? "it" : "they");
	if (v->other_voter)
		qd_json_warn(warnings, "another-voter", NULL,
			     "The %s that this node reaches is not the one that votes: it has no vote here. "
			     "Compare \"quorumctl %s\" on all nodes.",
			     qd_why_tiebreaker(tiebreaker),
			     (tiebreaker & QD_TIEBREAKER_DISK) != 0 ? "disk check" : "witness status");
	return v->others != 0 || v->other_voter;
}

static bool warn_stores(const struct qd_control_snapshot *s, json_t *warnings)
{
	const char *witness = qd_why_witness_store(s);
	bool degraded = witness != NULL && qd_json_warn(warnings, "witness-store", NULL, "%s", witness);
	for (uint32_t id = qd_set_next(s->members, 0); id != 0; id = qd_set_next(s->members, id)) {
		const enum qd_store_health health = qd_why_store_health(s, id);
		char text[QD_WHY_TEXT_MAX];
		if (health == QD_STORE_OK)
			continue;
		qd_why_store_text(s, qd_set_of(id), health, text, sizeof(text));
		degraded = qd_json_warn(warnings, "store", json_string(qd_why_name(s, id)), "%s", text);
	}
	return degraded;
}

bool qd_json_warn_cluster(const struct qd_control_snapshot *s, json_t *warnings)
{
	char text[QD_WHY_TEXT_MAX];
	bool degraded = false;
	if (!s->has_cluster)
		return false;
	if (qd_why_short(s, text, sizeof(text)))
		degraded = qd_json_warn(warnings, "quorum", NULL,
					"Without a quorum nothing runs here. %s \"quorumctl why\" says more, "
					"and what to do if that is not possible.",
					text);
	for (uint32_t id = qd_set_next(s->members, 0); id != 0; id = qd_set_next(s->members, id))
		degraded = warn_node(s, id, warnings) || degraded;
	for (uint32_t id = qd_set_next(s->members, 0); id != 0; id = qd_set_next(s->members, id))
		if (qd_why_unfit(s, id, text, sizeof(text)))
			degraded =
				qd_json_warn(warnings, "unfit", json_string(qd_why_name(s, id)), "%s", text);
	degraded = warn_networks(s, warnings) || degraded;
	degraded = qd_json_warn_witness(s, warnings) || degraded;
	degraded = warn_tiebreaker(s, warnings) || degraded;
	if (qd_why_votes_lag(s, text, sizeof(text)) || qd_why_voter_unused(s, text, sizeof(text)))
		degraded = qd_json_warn(warnings, "votes", NULL, "%s", text);
	degraded = warn_stores(s, warnings) || degraded;
	if (s->unapplied[0] != '\0')
		degraded = qd_json_warn(warnings, "not-applied", NULL,
					"The cluster's configuration is not applied on this node, %s, which "
					"still uses the previous one: %s.",
					qd_why_name(s, s->node_id), s->unapplied);
	if (qd_why_config(s, text, sizeof(text)))
		degraded = qd_json_warn(warnings, "configuration", NULL, "%s", text);
	if (qd_why_is_forced(s))
		degraded = qd_json_warn(warnings, "forced", NULL,
					"The quorum was forced on node %s, and at most half of the "
					"configured votes are present; this warning ends when more are.",
					qd_why_name(s, s->views.header.forced_by));
	return degraded;
}
