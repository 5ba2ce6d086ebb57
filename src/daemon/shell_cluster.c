/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the shell that exists only with networks between the nodes: it opens them, configures the core, and
 * applies the cluster configuration. */
#include "base/assert.h"
#include "conf/cluster_conf.h"
#include "conf/groups.h"
#include "conf/networks.h"
#include "conf/objection.h"
#include "store/start.h"
#include "quorumd/errors.h"
#include "daemon/peers/former_addresses.h"
#include "daemon/shell_state.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

struct qd_shell_cluster {
	struct qd_tag applying; /* the configuration that is being validated before it is applied */
	char unapplied[QD_CONTROL_WHY_MAX]; /* why this node cannot use the one in force; "": it can */
	bool lacks_script;	       /* the one in force has a group.script, and this start runs none */
	struct qd_condition condition; /* as the core was told */
	/* this node's, by network, once an interface had them */
	struct qd_address seen_addresses[QD_LINKS_MAX];
	struct qd_former_addresses former;
};

int qd_shell_open_cluster(struct qd_shell *s)
{
	char why[QD_STATE_WHY_MAX] = "";
	s->cluster = calloc(1, sizeof *s->cluster);
	if (s->cluster == NULL)
		return -QD_ERR_NOMEM;
	int rc = qd_shell_net_open(&s->loop, &s->conf, &s->net, why);
	if (rc == 0)
		rc = qd_rpc_open(&s->loop, &s->conf, &s->node, &s->rpc, why);
	if (rc == 0)
		rc = qd_shell_config_open(&s->loop, s->conf_file, &s->conf, s->rpc, &s->config, why);
	if (rc != 0)
		qd_shell_wait_for(s, why);
	else if (why[0] != '\0')
		qd_shell_log(QD_LEVEL_WARNING, "%s", why);
	return rc;
}

bool qd_shell_same_subnet(void *context, uint32_t network, const struct qd_address *own,
			  const struct qd_address *other)
{
	const struct qd_shell *s = context;
	const struct qd_networks *found = s->networks != NULL ? qd_control_networks_list(s->networks) : NULL;
	(void)network;
	/* The kernel has not listed its interfaces yet, or none has the address. */
	if (found == NULL || qd_networks_find(found, own) == NULL)
		return qd_conf_same_subnet(own, other);
	return qd_networks_same_subnet(found, own, other);
}

void qd_shell_fill_cluster(struct qd_shell *s, struct qd_node_config *c)
{
	c->has_cluster = true;
	qd_conf_links(&s->conf, qd_shell_same_subnet, s, &c->links);
	while (c->links.session == 0)
		randombytes_buf(&c->links.session, sizeof c->links.session);
	randombytes_buf(&c->links.seed, sizeof c->links.seed);
	c->links.incarnation = c->incarnation;
	c->cluster = (struct qd_cluster_config){
		.node_id = s->conf.node_id,
		.incarnation = c->incarnation,
		.detection = qd_links_detection(&c->links),
		.join_only = s->join_only,
		.has_disk = s->conf.path_count > 0,
		.has_witness = true, /* asked only while it has a vote; it may be configured later */
		.stored = *qd_shell_config_durable(s->config),
	};
	randombytes_buf(&c->cluster.seed, sizeof c->cluster.seed);
}

/* Reads the configuration again as the start did, because `struct qd_conf` does not hold the groups. */
static int load_groups(const struct qd_shell *s, struct qd_table **table, struct qd_conf_messages *messages)
{
	struct qd_conf_origin origin;
	struct qd_conf *conf = calloc(1, sizeof *conf);
	int rc = conf != NULL ? qd_conf_start(s->conf_file, conf, &origin, messages) : -QD_ERR_NOMEM;
	if (rc == 0) {
		const struct qd_conf_text text = {
			.name = s->conf_file, .text = origin.body.text, .len_bytes = origin.body.len_bytes};
		rc = qd_conf_groups(&text, conf, table, messages);
		free(origin.body.text);
		explicit_bzero(&conf->chap, sizeof conf->chap);
	}
	free(conf);
	return rc;
}

/* The runner stops whatever it finds of the groups of a table, until it is told to start them. */
void qd_shell_stop_leftovers(struct qd_shell *s)
{
	static struct qd_conf_messages messages;
	struct qd_table *table = NULL;
	if (load_groups(s, &table, &messages) != 0) {
		qd_shell_log(QD_LEVEL_ERROR, "what an earlier start left running cannot be stopped: %s",
			     messages.count > 0 ? messages.text[0] : "no memory for the groups");
		return;
	}
	qd_conf_groups_sign(table, &s->conf);
	qd_runner_table(&s->runner, table);
	free(table);
}

int qd_shell_open_groups(struct qd_shell *s)
{
	static struct qd_conf_messages messages;
	struct qd_table *table = NULL;
	const struct qd_shell_groups_config config = {
		.node = &s->node,
		.conf = &s->conf,
		.runner = &s->runner,
	};
	int rc = qd_shell_groups_open(&config, &s->groups);
	if (rc != 0 || !s->conf.has_groups)
		return rc;
	rc = load_groups(s, &table, &messages);
	if (rc == 0)
		qd_shell_groups_apply(s->groups, table);
	else
		qd_shell_wait_for(s, messages.count > 0 ? messages.text[0] : "no memory for the groups");
	return rc;
}

int qd_shell_begin(struct qd_shell *s)
{
	char why[QD_CONF_MESSAGE_BYTES] = "";
	const int rc = qd_shell_witness_begin(qd_shell_net_witness(s->net), s->node.config.incarnation, why);
	if (rc != 0)
		qd_shell_log(QD_LEVEL_ERROR, "%s", why);
	return rc;
}

/* If the witness knew a later incarnation, the next start must exceed that one, too. */
static void store_raised(struct qd_shell *s)
{
	const uint64_t raised = qd_shell_witness_incarnation(qd_shell_net_witness(s->net));
	if (raised <= s->node.config.incarnation || raised <= s->store.least)
		return;
	qd_shell_log(
		QD_LEVEL_NOTICE,
		"the witness knew a later start of this node (its state store was restored, or its clock "
		"was wrong): incarnation %llu there",
		(unsigned long long)raised);
	qd_shell_store_at_least(s, raised);
}

void qd_shell_note_witness(struct qd_shell *s)
{
	char why[QD_SHARE_WHY_MAX];
	store_raised(s);
	if (qd_shell_witness_new_error(qd_shell_net_witness(s->net), why))
		qd_shell_log(QD_LEVEL_WARNING, "witness.%s: %s",
			     s->conf.witness_share[0] != '\0' ? "share" : "addresses", why);
}

static void notify_links(struct qd_shell *s)
{
	static struct qd_links_config links; /* borrowed by the core for its step only */
	links = s->node.config.links;
	qd_conf_links(&s->conf, qd_shell_same_subnet, s, &links);
	struct qd_event ev = {.kind = QD_EVENT_LINKS};
	ev.u.links = &links;
	qd_shell_post(s, &ev);
}

static void notify_metrics(struct qd_shell *s)
{
	const struct qd_networks *found = qd_control_networks_list(s->networks);
	for (uint32_t l = 0; l < s->conf.network_count; l++) {
		const struct qd_network n = qd_conf_network_of_link(&s->conf, found, l);
		const bool down = n.interface[0] != '\0' && !n.up; /* then it is tried last */
		qd_transfer_set_metric(qd_rpc_transfer(s->rpc), l, down ? 0 : n.metric);
	}
}

/* An address that was never seen on an interface may have a carrier. One that has disappeared lost its carrier: IPv6
 * and network managers then remove the address. */
static bool has_carrier(struct qd_shell *s)
{
	const struct qd_networks *found = qd_control_networks_list(s->networks);
	bool any = s->conf.network_count == 0;
	for (uint32_t l = 0; l < s->conf.network_count; l++) {
		const struct qd_network n = qd_conf_network_of_link(&s->conf, found, l);
		if (n.interface[0] != '\0')
			s->cluster->seen_addresses[l] = n.address;
		any = any || n.up || !qd_address_equal(&s->cluster->seen_addresses[l], &n.address);
	}
	return any;
}

static void notify_condition(struct qd_shell *s)
{
	const struct qd_condition now = {.no_carrier = !has_carrier(s),
					 .bad_config = s->cluster->unapplied[0] != '\0',
					 .store = qd_shell_config_monitor(s->config)->health,
					 .resets_when_stuck = qd_shell_resets_when_stuck(s)};
	if (now.no_carrier && !s->cluster->condition.no_carrier)
		qd_shell_log(QD_LEVEL_WARNING, "interfaces: no network of the cluster has a carrier here");
	else if (!now.no_carrier && s->cluster->condition.no_carrier)
		qd_shell_log(QD_LEVEL_NOTICE, "interfaces: a network of the cluster has a carrier again");
	else if (now.bad_config == s->cluster->condition.bad_config &&
		 now.store == s->cluster->condition.store &&
		 now.resets_when_stuck == s->cluster->condition.resets_when_stuck)
		return;
	s->cluster->condition = now;
	qd_shell_post(s, &(struct qd_event){.kind = QD_EVENT_CONDITION, .u.condition = now});
}

static bool same_links(const struct qd_links_config *a, const struct qd_links_config *b)
{
	for (unsigned i = 0; i < QD_NODES_MAX; i++)
		for (unsigned k = 0; k < QD_LINKS_MAX; k++) {
			const struct qd_link_config *x = &a->link[i][k];
			const struct qd_link_config *y = &b->link[i][k];
			if (x->used != y->used || x->delay.ns != y->delay.ns || x->threshold != y->threshold)
				return false;
		}
	return true;
}

void qd_shell_interfaces_changed(void *context)
{
	struct qd_shell *s = context;
	static struct qd_links_config links;
	notify_metrics(s);
	notify_condition(s);
	links = s->node.config.links;
	qd_conf_links(&s->conf, qd_shell_same_subnet, s, &links);
	if (same_links(&links, &s->node.config.links))
		return;
	qd_shell_log(QD_LEVEL_NOTICE,
		     "interfaces: the set of nodes in this node's subnets has changed: the heartbeat times "
		     "of their links follow");
	notify_links(s);
}

static void refuse_stored(struct qd_shell *s, const char *name, const struct qd_conf_messages *messages)
{
	for (uint32_t i = 0; i < messages->count && i < QD_CONF_MESSAGES_MAX; i++)
		qd_shell_log(QD_LEVEL_ERROR, "%s", messages->text[i]);
	qd_shell_log(QD_LEVEL_ERROR, "%s: not applied here: the previous one stays in use", name);
	_Static_assert(sizeof s->cluster->unapplied == sizeof messages->text[0], "a whole message");
	memcpy(s->cluster->unapplied, messages->text[0], sizeof s->cluster->unapplied);
}

static void follow_addresses(struct qd_shell *s)
{
	qd_shell_net_configure(s->net, &s->conf, s->now);
	qd_rpc_configure(s->rpc, s->now);
	qd_validator_set_bound(s->validator, &s->conf);
	notify_links(s);
	notify_metrics(s);
}

static void try_former_addresses(struct qd_shell *s)
{
	struct qd_former_addresses *f = &s->cluster->former;
	const struct qd_cluster *c = &s->node.cluster;
	const struct qd_reach reach = {.heard = qd_rpc_heard(s->rpc),
				       .is_in_view = c->state == QD_CLUSTER_MEMBER ||
						     c->state == QD_CLUSTER_LEADING,
				       .detection = c->config.detection};
	if (!qd_former_addresses_tick(f, &s->conf, reach, s->now))
		return;
	qd_shell_log(QD_LEVEL_DEBUG,
		     "too few nodes are heard since the addresses have changed: the %s ones are tried",
		     f->in_use ? "former" : "new");
	follow_addresses(s);
}

/* Takes over *table if the groups have changed. */
static void apply(struct qd_shell *s, const char *name, const struct qd_conf *fresh, struct qd_table **table)
{
	char why[QD_CONF_MESSAGE_BYTES];
	const bool groups = fresh->groups_digest != s->conf.groups_digest;
	s->cluster->unapplied[0] = '\0';
	s->cluster->lacks_script = fresh->has_group && (!s->conf.has_group ||
							s->node.cluster.config.has_groups || s->node.retires);
	const bool differs = qd_shell_log_changes(s, name, fresh);
	if (!differs && !s->cluster->former.in_use)
		return;
	qd_former_addresses_apply(&s->cluster->former, &s->conf, fresh, s->now);
	follow_addresses(s);
	if (qd_shell_witness_configure(qd_shell_net_witness(s->net), &s->conf, why) != 0)
		qd_shell_log(QD_LEVEL_ERROR, "%s: %s: this node goes on without the witness", name, why);
	qd_shell_apply_times(s);
	if (groups && *table != NULL) {
		qd_shell_groups_offer(s->groups, *table);
		*table = NULL;
	}
}

static bool is_applying(const struct qd_shell *s)
{
	return qd_shell_config_is_new(s->config) || !qd_validator_is_free(s->validator, QD_VALIDATOR_STORED);
}

bool qd_shell_is_stale(const struct qd_shell *s)
{
	return is_applying(s) || s->cluster->unapplied[0] != '\0';
}

const char *qd_shell_unapplied(const struct qd_shell *s)
{
	if (s->cluster->former.in_use && s->cluster->unapplied[0] == '\0')
		return "too few nodes answer at the new addresses of `nodes`, so the former ones are in use: "
		       "return to those with quorumctl config rollback, on a node with quorum";
	return s->cluster->lacks_script && s->cluster->unapplied[0] == '\0'
		       ? "group.script is new, and is not run before you restart quorumd here"
		       : s->cluster->unapplied;
}

void qd_shell_validate_change(void *context, const struct qd_proposal *p, bool leads,
			      struct qd_control_reply *reply)
{
	const struct qd_shell *s = context;
	char text[QD_OBJECTION_TEXT_MAX];
	struct qd_proposal proposal = *p;
	proposal.behind = is_applying(s); /* not merely unable to use it: the change may be the fix */
	const struct qd_objection o = qd_shell_groups_validate(s->groups, proposal, leads, s->now);
	*reply = (struct qd_control_reply){0};
	qd_objection_text(&o, &s->conf, text);
	(void)snprintf(reply->why, sizeof reply->why, "%s", text);
	reply->reply = o.kind == QD_OBJECTION_NONE     ? QD_REPLY_DONE
		       : o.transient		       ? QD_REPLY_BUSY
		       : o.kind == QD_OBJECTION_SHARED ? QD_REPLY_INVALID
						       : QD_REPLY_FAILED;
}

static void probe_store(struct qd_shell *s)
{
	struct qd_store_monitor *m = qd_shell_config_monitor(s->config);
	if (!qd_store_monitor_tick(m, s->now))
		return;
	if (m->health == QD_STORE_OK)
		qd_shell_log(QD_LEVEL_NOTICE, "%s: the state store passes its probe again", m->state_dir);
	else
		qd_shell_log(QD_LEVEL_ERROR, "the state store fails its probe: %s", m->why);
	notify_condition(s);
}

bool qd_shell_apply(struct qd_shell *s)
{
	struct qd_conf_text body;
	char name[QD_CLUSTER_CONF_NAME_MAX];
	probe_store(s);
	try_former_addresses(s);
	if (qd_shell_resets_when_stuck(s) != s->cluster->condition.resets_when_stuck)
		notify_condition(s);
	struct qd_validation *r = qd_validator_done(s->validator, QD_VALIDATOR_STORED, s->now);
	if (r != NULL) {
		qd_cluster_conf_name(s->cluster->applying, name);
		qd_shell_groups_unusable(s->groups, r->status != 0 ? r->groups : NULL);
		if (r->status == 0) {
			apply(s, name, &r->conf, &r->groups);
			qd_validator_set_agreed(s->validator, &r->conf);
		} else {
			r->groups = NULL;
			refuse_stored(s, name, &r->messages);
		}
		notify_condition(s);
		explicit_bzero(&r->conf.chap, sizeof r->conf.chap);
	}
	if (!qd_validator_is_free(s->validator, QD_VALIDATOR_STORED) ||
	    !qd_shell_config_changed(s->config, &s->cluster->applying, &body))
		return r != NULL;
	qd_cluster_conf_name(s->cluster->applying, name);
	body.name = name;
	const bool asked =
		qd_validator_ask(s->validator, QD_VALIDATOR_STORED, &body, s->conf.node_id, s->now);
	qd_assert(asked);
	return r != NULL;
}

void qd_shell_reload_cluster(struct qd_shell *s, const struct qd_validation *r)
{
	if (r->keys.count == 0) {
		qd_shell_log(QD_LEVEL_ERROR, "%s: the old keys stay",
			     r->keys_why[0] != '\0' ? r->keys_why : "the key file is not read in time");
	} else if (!qd_shell_net_rekey(s->net, &r->keys)) {
		qd_shell_log(QD_LEVEL_ERROR,
			     "%s: it is another cluster's: the old keys stay until quorumd is restarted",
			     s->conf.key_file);
	} else {
		qd_rpc_set_keys(s->rpc, &r->keys);
		qd_shell_log(QD_LEVEL_NOTICE, "reload: keys read again");
	}
	if (s->cluster->unapplied[0] != '\0') /* what was wrong with this machine may be fixed */
		qd_shell_config_read_again(s->config);
}

void qd_shell_log_stray(struct qd_shell *s)
{
	struct qd_stray stray;
	char from[QD_ADDRESS_TEXT_MAX];
	if (!qd_shell_net_stray(s->net, s->now, &stray))
		return;
	qd_address_format(&stray.from, from, sizeof from);
	qd_shell_log(
		QD_LEVEL_WARNING,
		"packets of node %s come from %s, not its address: another machine has its id and key (give "
		"it "
		"its own), a change of its address has not reached both, or recorded packets are sent again; "
		"%llu so far, without effect",
		s->conf.nodes[stray.node].name, from, (unsigned long long)stray.count);
}
