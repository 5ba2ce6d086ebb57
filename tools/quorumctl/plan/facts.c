/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/quorumctl/plan/facts.h"

#include "tools/quorumctl/api.h"
#include "group/groups.h"
#include "tools/quorumctl/groups.h"
#include "tools/quorumctl/property.h"

#include <poll.h>
#include <string.h>
#include <time.h>

enum {
	TRIES = 20, /* a change of membership, votes or configuration is over in a moment */
	AGAIN_MS = 100,
	CLOCKS_MS = 60000, /* nodes date their failures by their own clocks, which may differ so much */
};

struct documents {
	json_t *groups;
	json_t *history;
	json_t *status;
	int64_t unix_ms;
};

static uint32_t id_of(const json_t *node)
{
	const json_int_t id = qd_prop_number(node, "id");
	return id >= 1 && id <= QD_NODES_MAX ? (uint32_t)id : 0;
}

static uint32_t named(const struct qd_facts *f, const json_t *v, const char *key)
{
	const char *name = json_string_value(json_object_get(v, key));
	return name != NULL ? qd_conf_node_find(&f->config.conf, name) : 0;
}

static uint64_t set_of(uint32_t id)
{
	return id != 0 ? qd_set_of(id) : 0;
}

static void note_unsettled(struct qd_facts *f, const char *what, const char *name, const char *state)
{
	if (f->unsettled[0] == '\0')
		(void)snprintf(f->unsettled, sizeof(f->unsettled), "%s %s is %s", what, name, state);
}

static bool warns(const json_t *status, const char *code)
{
	const json_t *list = json_object_get(status, "warnings");
	for (size_t i = 0; i < json_array_size(list); i++)
		if (qd_prop_is(json_array_get(list, i), "code", code))
			return true;
	return false;
}

/* ------------------------------------------------ nodes and votes */

static void take_node(struct qd_facts *f, const json_t *node, const json_t *view)
{
	const uint32_t id = id_of(node);
	const char *name = qd_prop_text(node, "name");
	if (id == 0)
		return;
	const bool member = qd_prop_true(node, "member");
	f->votes.nodes |= qd_set_of(id);
	f->votes.weight[id - 1] = (uint8_t)qd_prop_number(node, "weight");
	if (qd_prop_number(node, "vote") < qd_prop_number(node, "weight"))
		f->votes.out |= qd_set_of(id);
	f->votes.paused |= qd_prop_true(node, "paused") ? qd_set_of(id) : 0;
	f->members |= member ? qd_set_of(id) : 0;
	f->voters |= member && qd_prop_true(node, "has_vote") ? qd_set_of(id) : 0;
	f->unwritable |= member && qd_prop_is(node, "store", "unwritable") ? qd_set_of(id) : 0;
	f->refusing |= f->unwritable | (member && qd_prop_is(node, "store", "full") ? qd_set_of(id) : 0);
	if (!qd_prop_is(node, "state", member ? "up" : "down"))
		note_unsettled(f, "node", name, qd_prop_text(node, "state"));
	else if (member && json_equal(json_object_get(node, "configuration"),
				      json_object_get(view, "configuration")) == 0)
		note_unsettled(f, "node", name, "behind with the configuration");
}

static bool reaches_tiebreaker(const struct qd_facts *f, const json_t *status, const json_t *tiebreaker)
{
	const json_t *paths = json_object_get(status, "paths");
	const json_t *witness = json_object_get(status, "witness");
	if (qd_prop_true(tiebreaker, "another_here"))
		return false;
	if (qd_votes_tiebreaker(&f->votes) == QD_TIEBREAKER_WITNESS)
		return qd_prop_true(witness, "reachable") &&
		       qd_prop_true(json_object_get(witness, "record"), "confirmed");
	for (size_t i = 0; i < json_array_size(paths); i++)
		if (qd_prop_is(json_array_get(paths, i), "state", qd_path_state_name(QD_PATH_READY)))
			return true;
	return false;
}

static void take_status(struct qd_facts *f, const json_t *status)
{
	const json_t *quorum = json_object_get(status, "quorum");
	const json_t *tiebreaker = json_object_get(quorum, "extra");
	const json_t *view = json_object_get(status, "view");
	const json_t *nodes = json_object_get(status, "nodes");
	const json_t *times = json_object_get(status, "times");
	f->self = id_of(json_object_get(status, "node"));
	f->leader = id_of(json_object_get(view, "leader"));
	f->members = f->voters = f->unwritable = f->refusing = 0;
	f->witness_fails = warns(status, "witness-store");
	f->votes = (struct qd_votes){
		.dynamic = qd_prop_true(quorum, "dynamic"),
		.low = id_of(json_object_get(quorum, "lower_priority_node")),
		.tiebreaker_out = json_is_object(tiebreaker) && qd_prop_number(tiebreaker, "vote") == 0,
	};
	for (enum qd_model m = 0; m < QD_MODEL_COUNT; m++)
		f->votes.model = qd_prop_is(quorum, "model", qd_model_name(m)) ? m : f->votes.model;
	for (size_t i = 0; i < json_array_size(nodes); i++)
		take_node(f, json_array_get(nodes, i), view);
	if (f->votes.model == QD_MODEL_DISK_ONLY)
		f->votes.out = 0; /* no node has a vote, and none has lost one */
	f->holder = id_of(json_object_get(tiebreaker, "holder"));
	f->survivor = id_of(json_object_get(tiebreaker, "survivor"));
	f->reaches = json_is_object(tiebreaker) && reaches_tiebreaker(f, status, tiebreaker);
	const struct qd_times in_force =
		qd_times_make(qd_span_ms(qd_prop_number(times, "renew_ms")),
			      qd_span_ms(qd_prop_number(times, "challenge_ms")),
			      qd_span_ms(qd_prop_number(times, "takeover_ms")), QD_SPAN_ZERO);
	f->lasts_ms = qd_span_to_ms(qd_times_detection(&in_force));
	f->detection_ms = qd_prop_number(view, "detection_ms");
	if (warns(status, "stuck") || warns(status, "reset") || warns(status, "leftovers"))
		note_unsettled(f, "something", "on a node", "not stopped yet");
	if (warns(status, "not-applied"))
		note_unsettled(f, "the configuration", "in force", "not applied on this node");
}

/* ------------------------------------------------ groups */

static bool is_within(const struct documents *d, const json_t *dated, struct qd_span span)
{
	return qd_prop_number(dated, "unix_ms") + qd_span_to_ms(span) + CLOCKS_MS > d->unix_ms;
}

/* Nodes that it has left so lately that they may be banned. Failures do not tell: `resource reset` forgets them, and the node
 * stays banned. */
static uint64_t left_lately(const struct qd_facts *f, const struct documents *d, const char *name,
			    struct qd_span span)
{
	const json_t *list = json_object_get(d->history, "history");
	uint64_t nodes = 0, last = 0;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *start = json_array_get(list, i);
		if (!qd_prop_is(start, "group", name))
			continue;
		if (!qd_prop_is(start, "cause", "lost") && is_within(d, start, span))
			nodes |= last | set_of(named(f, start, "from"));
		last = set_of(named(f, start, "node"));
	}
	return nodes;
}

static void take_group(struct qd_facts *f, const struct documents *d, uint32_t i, const json_t *shown)
{
	const struct qd_table_group *t = &qd_table_groups(f->config.groups)[i];
	const char *name = qd_table_text(f->config.groups, t->name);
	const json_t *failures = json_object_get(shown, "failures");
	const uint64_t self = set_of(f->self);
	struct qd_facts_group *g = &f->groups[i];
	*g = (struct qd_facts_group){
		.node = named(f, shown, "node"),
		.shown = shown,
		.failed = qd_prop_is(shown, "given_up", "everywhere"),
		.held = qd_prop_is(shown, "given_up", "too-often"),
	};
	for (size_t k = 0; k < json_array_size(failures); k++) {
		const json_t *failure = json_array_get(failures, k);
		const uint32_t count = (uint32_t)qd_prop_number(failure, "count");
		if (count > 0 && is_within(d, failure, t->retry_period))
			g->gave_up |= set_of(named(f, failure, "node"));
		g->failovers += is_within(d, failure, t->failover_period) ? count : 0;
	}
	const uint64_t own = qd_prop_number(shown, "held_ms") > 0 ? self : 0;
	g->perhaps = (g->gave_up | left_lately(f, d, name, t->retry_period)) & ~self;
	g->gave_up = (g->gave_up & ~self) | own;
	if (g->failed) {
		g->gave_up |= qd_table_owners(t) & ~f->votes.paused;
		g->perhaps &= f->votes.paused;
	}
	g->gave_up &= f->members & ~set_of(g->node);
	g->perhaps &= f->members & ~set_of(g->node);
	if (qd_prop_true(shown, "pending") || qd_prop_is(shown, "state", "stuck"))
		note_unsettled(f, "group", name,
			       qd_prop_is(shown, "state", "stuck") ? "stuck" : "on its way");
}

/* ------------------------------------------------ asking */

static int check_cluster(const json_t *status)
{
	const json_t *quorum = json_object_get(status, "quorum");
	if (!json_is_object(quorum))
		return QD_CTL_FAIL(
			QD_ERR_UNSUPPORTED,
			"plan: the nodes have no addresses, so this node knows nothing of the "
			"others: \"quorumctl times\" shows what happens when the disk holder fails");
	return 0;
}

/* False: the documents are not of one state. */
static bool take(struct qd_facts *f, const struct documents *d)
{
	const struct qd_table *table = f->config.groups;
	const json_t *list = json_object_get(d->groups, "groups");
	const json_t *quorum = json_object_get(d->status, "quorum");
	const json_t *view = json_object_get(d->status, "view");
	f->unsettled[0] = '\0';
	take_status(f, d->status);
	if (!qd_prop_true(quorum, "quorate") || qd_prop_true(quorum, "changing") ||
	    !qd_set_has(f->members, f->leader) || qd_votes_check(&f->votes) != QD_VOTES_OK ||
	    f->votes.nodes != f->config.conf.members ||
	    json_equal(json_object_get(view, "body"), json_object_get(f->config.document, "digest")) == 0 ||
	    json_array_size(list) != table->group_count)
		return false;
	for (uint32_t i = 0; i < table->group_count; i++) {
		const json_t *shown =
			qd_shown_find(list, qd_table_text(table, qd_table_groups(table)[i].name));
		if (shown == NULL)
			return false;
		take_group(f, d, i, shown);
	}
	return true;
}

/* *whole: see take(). The status is asked for last: it names the configuration that the others have to be of. */
static int read_once(struct qd_facts *f, bool *quorate, bool *whole)
{
	const struct qd_groups_ask ask = {.command = f->config.command, .socket = f->config.socket};
	struct documents d = {0};
	struct timespec now = {0};
	struct tm local = {0};
	(void)clock_gettime(CLOCK_REALTIME, &now); /* cannot fail for this clock */
	d.unix_ms = (int64_t)now.tv_sec * 1000;
	f->hour = localtime_r(&now.tv_sec, &local) != NULL ? (uint32_t)local.tm_hour : 0;
	qd_facts_close(f);
	int status = qd_edit_open(&f->config, NULL);
	if (status == 0)
		status = qd_groups_get(&ask, &d.groups);
	if (status == 0)
		status = qd_api_get(f->config.socket, "/v1/history", &d.history);
	if (status == 0)
		status = qd_api_get(f->config.socket, "/v1/status", &d.status);
	*quorate = qd_prop_true(json_object_get(d.status, "quorum"), "quorate");
	*whole = status == 0 && take(f, &d);
	f->documents = d.groups;
	json_decref(d.history);
	json_decref(d.status);
	return status;
}

int qd_facts_read(struct qd_facts *f)
{
	json_t *first = NULL;
	bool quorate = true, whole = false;
	int status = qd_api_get(f->config.socket, "/v1/status", &first);
	if (status == 0)
		status = check_cluster(first);
	json_decref(first);
	for (int tries = 0; status == 0 && quorate && !whole && tries < TRIES; tries++) {
		(void)poll(NULL, 0, tries > 0 ? AGAIN_MS : 0); /* a pause; a signal may end it early */
		status = read_once(f, &quorate, &whole);
	}
	if (status != 0 || whole)
		return status;
	if (!quorate) {
		qd_ctl_complain("plan: this node has no quorum, so it does not know what runs where: "
				"\"quorumctl why\" says what is missing");
		return QD_CTL_NO_OWNER;
	}
	return QD_CTL_FAIL(QD_ERR_TIMEOUT,
			   "plan: the votes or the configuration are changing: try again; if this lasts, see "
			   "\"quorumctl status\"");
}

void qd_facts_close(struct qd_facts *f)
{
	qd_edit_close(&f->config);
	json_decref(f->documents);
	f->documents = NULL;
}
