/* SPDX-License-Identifier: Apache-2.0 */
#include "unit.h"

#include "api/render/json.h"
#include "api/render/why.h"
#include "store/state_trouble.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const char *const NAMES[] = {"", "alpha", "beta", "gamma", "delta"};

static struct qd_control_snapshot snapshot;
static struct qd_why why;

/* `nodes` from 1 on are configured; those of `here` have a quorum, and node 1, this one, leads them. */
static void fill(uint32_t nodes, uint64_t here)
{
	struct qd_cluster_status *v = &snapshot.views;
	memset(&snapshot, 0, sizeof(snapshot));
	snapshot.has_cluster = true;
	snapshot.node_id = 1;
	snapshot.now = (struct qd_mono){.ns = UINT64_C(1000000000000)};
	snapshot.times = qd_times_from_renew(qd_span_ms(3000), QD_SPAN_ZERO);
	snapshot.members = (UINT64_C(1) << nodes) - 1;
	for (uint32_t id = 1; id <= nodes; id++) {
		memcpy(snapshot.node_names[id], NAMES[id], strlen(NAMES[id]) + 1);
		v->header.votes.weight[id - 1] = 1;
	}
	v->header.votes.nodes = snapshot.members;
	v->header.votes.dynamic = true;
	v->votes_needed = qd_votes_need(&v->header.votes);
	v->votes_total = qd_votes_total(&v->header.votes);
	v->quorate = true;
	v->state = QD_CLUSTER_LEADING;
	v->set = v->members = v->hears = here;
	v->leader = 1;
	v->epoch = 65;
	v->lease_start = snapshot.now;
	v->begin_stop = qd_mono_add(snapshot.now, qd_span_ms(5000));
}

static bool is_said(const char *sentence)
{
	qd_why_explain(&snapshot, &why);
	for (uint32_t i = 0; i < why.count; i++)
		if (strcmp(why.text[i], sentence) == 0)
			return true;
	return false;
}

/* Degraded as long as those who are here have at most half of the configured weights: also after dynamic votes made
 * them all of the votes. */
static void forced_until_half_is_here(void)
{
	static const struct {
		const char *about;
		uint32_t nodes;
		uint64_t here;
		uint64_t out;
		uint32_t heavy;
		enum qd_model model;
		uint32_t holder;
		bool tiebreaker_out;
		bool forced;
	} table[] = {
		{"one of three", 3, 1, 6, 0, QD_MODEL_NODE_MAJORITY, 0, false, true},
		{"two of three, one of them without a vote", 3, 3, 6, 0, QD_MODEL_NODE_MAJORITY, 0, false,
		 false},
		{"one of two", 2, 1, 2, 0, QD_MODEL_NODE_MAJORITY, 0, false, true},
		{"both of two, one of them without a vote", 2, 3, 2, 0, QD_MODEL_NODE_MAJORITY, 0, false,
		 false},
		{"two of four", 4, 3, 12, 0, QD_MODEL_NODE_MAJORITY, 0, false, true},
		{"the heavy one of three", 3, 1, 6, 1, QD_MODEL_NODE_MAJORITY, 0, false, false},
		{"one of two, and the witness", 2, 1, 0, 0, QD_MODEL_NODE_AND_WITNESS, 1, false, false},
		{"one of two, and a witness without a vote", 2, 1, 2, 0, QD_MODEL_NODE_AND_WITNESS, 1, true,
		 true},
		{"one of two, and a witness that another holds", 2, 1, 0, 0, QD_MODEL_NODE_AND_WITNESS, 2,
		 false, true},
		{"the last one, the others are removed", 1, 1, 0, 0, QD_MODEL_NODE_AND_WITNESS, 0, true,
		 false},
		{"all of them, and the disk alone counts", 2, 3, 0, 0, QD_MODEL_DISK_ONLY, 1, false, false},
	};
	for (size_t i = 0; i < UNIT_COUNT(table); i++) {
		unit_case("%s", table[i].about);
		fill(table[i].nodes, table[i].here);
		struct qd_cluster_status *v = &snapshot.views;
		v->header.votes.model = table[i].model;
		v->header.votes.out = table[i].out;
		v->header.votes.tiebreaker_out = table[i].tiebreaker_out;
		v->tiebreaker_holder = table[i].holder;
		if (table[i].heavy != 0)
			v->header.votes.weight[table[i].heavy - 1] = 3;
		UNIT_OK(!qd_why_is_forced(&snapshot));
		v->header.forced_by = 1;
		UNIT_OK(qd_why_is_forced(&snapshot) == table[i].forced);
		char *text = qd_json_status(&snapshot, NULL);
		if (!UNIT_OK(text != NULL))
			continue;
		UNIT_OK(strstr(text, table[i].forced ? "\"over\":false" : "\"over\":true") != NULL);
		UNIT_OK((strstr(text, "\"code\":\"forced\"") != NULL) == table[i].forced);
		free(text);
		UNIT_OK(is_said("The quorum was forced by an operator on node alpha. Changes that only the "
				"lost nodes had are not in this configuration.") == table[i].forced);
	}
}

/* A stale node that may not form. */
static void names_who_has_the_newer_configuration(void)
{
	static const struct {
		uint32_t led;
		uint32_t has_it; /* by its news; 0: nobody */
		const char *such;
	} table[] = {
		{3, 0, ", such as node gamma, which led that epoch"},
		{3, 2, ", as node beta when last heard"},
		{1, 0, " (this node led that epoch: its state store is not the one that it had then)"},
		{4, 0, ""}, /* removed since */
	};
	char sentence[QD_WHY_TEXT_MAX];
	for (size_t i = 0; i < UNIT_COUNT(table); i++) {
		struct qd_cluster_status *v = &snapshot.views;
		unit_case("led by %u, known to %u", table[i].led, table[i].has_it);
		fill(3, 1);
		v->quorate = false;
		v->members = 0;
		v->state = QD_CLUSTER_GETTING_TIEBREAKER;
		v->wait = QD_WAIT_NEWER;
		v->header.tag = (struct qd_tag){.epoch = 64, .version = 7};
		v->witness_tag = (struct qd_tag){.epoch = qd_epoch_make(2, table[i].led), .version = 2};
		v->tags[0] = v->header.tag;
		if (table[i].has_it != 0)
			v->tags[table[i].has_it - 1] = v->witness_tag;
		(void)snprintf(sentence, sizeof(sentence),
			       "The witness knows configuration %" PRIu64
			       ".2, and the newest one here is 64.7: start a node that has it%s. Only if all "
			       "such nodes are lost, force the quorum.",
			       v->witness_tag.epoch, table[i].such);
		UNIT_OK(is_said(sentence));
	}
}

static const char FORCE[] = "If the missing nodes will not come back: make sure that those nodes are off, "
			    "then \"quorumctl quorum force\" on one node.";

static void not_quorate_alone(void)
{
	fill(3, 1);
	snapshot.views.quorate = false;
	snapshot.views.members = 0;
	snapshot.views.state = QD_CLUSTER_JOINING;
	snapshot.views.wait = QD_WAIT_VOTES;
}

/* What would make two of them run is never recommended. */
static void force_is_not_for_everybody(void)
{
	not_quorate_alone();
	UNIT_OK(is_said(FORCE));
	snapshot.witness.holder = 2;
	snapshot.witness.renewed = snapshot.now;
	UNIT_OK(!is_said(FORCE));
	UNIT_OK(is_said("Node beta is alive, because it holds the witness: repair the networks between the "
			"nodes. The quorum must not be forced here while it does."));
	snapshot.witness.renewed.ns = 1;
	UNIT_OK(is_said(FORCE));
	snapshot.arbiter.owner_node = 3;
	snapshot.arbiter.observation =
		(struct qd_observation){.known = true, .held = true, .since = snapshot.now};
	UNIT_OK(!is_said(FORCE));
	UNIT_OK(is_said("Node gamma is alive, because it holds the quorum disk: repair the networks between "
			"the nodes. The quorum must not be forced here while it does."));
	not_quorate_alone();
	snapshot.views.header.votes.nodes &= ~qd_set_of(1);
	UNIT_OK(!is_said(FORCE));
	UNIT_EQUAL(why.count > 0 && strstr(why.text[0], "this node was removed from the cluster") != NULL, 1);
}

/* A full disk under state_dir: the cause is said, not what the core would wait for otherwise. */
static void the_own_store_is_named(void)
{
	struct qd_cluster_status *v = &snapshot.views;
	fill(3, 6);
	v->hears = 7;
	v->quorate = false;
	v->members = v->set = 0;
	v->state = QD_CLUSTER_PROMISED;
	v->wait = QD_WAIT_TURN;
	UNIT_OK(!qd_why_is_stuck(&snapshot));
	UNIT_TEXT(qd_why_node_state(&snapshot, 1), "joining");
	v->news_flags[0] = QD_NEWS_STUCK;
	UNIT_TEXT(qd_why_node_state(&snapshot, 1), "stuck");
	UNIT_OK(is_said("This node's state store does not answer, so the node cannot vote: check the disk "
			"that state_dir is on."));
	v->news_flags[0] = 0;
	(void)snprintf(snapshot.store_why, sizeof(snapshot.store_why),
		       "/s/config/x: No space left on device");
	UNIT_TEXT(qd_why_node_state(&snapshot, 1), "stuck");
	UNIT_OK(is_said(
		"This node's state store cannot be written, so the node cannot join a new membership: "
		"/s/config/x: No space left on device."));
	UNIT_OK(is_said(
		"Not quorate: this node, which cannot join a membership, has 0 of 3 votes; 2 are needed."));
	UNIT_TEXT(why.text[2], "It takes part again as soon as its state store can be written.");
	UNIT_EQUAL(why.count, 3);
	v->quorate = true; /* still: by the right that it has */
	UNIT_OK(is_said(
		"This node's state store cannot be written, so the node cannot join a new membership: "
		"/s/config/x: No space left on device."));
	char *text = qd_json_status(&snapshot, NULL);
	if (!UNIT_OK(text != NULL))
		return;
	UNIT_OK(strstr(text, "This node's state store cannot be written: /s/config/x: No space") != NULL);
	free(text);
}

/* Heartbeats pass, and the text of a configuration does not. */
static void a_configuration_waits(void)
{
	struct qd_cluster_status *v = &snapshot.views;
	char text[QD_WHY_TEXT_MAX];
	fill(3, 7);
	v->header.tag = (struct qd_tag){65, 4};
	v->tags[0] = v->tags[1] = v->header.tag;
	v->tags[2] = (struct qd_tag){65, 3};
	snapshot.spread = (struct qd_control_spread){
		.since = {snapshot.now.ns - 1000000000}, .text_tag = {65, 4}, .port = 3343};
	UNIT_OK(!qd_why_config(&snapshot, text, sizeof(text))); /* it takes a moment */
	snapshot.spread.since.ns -= 1000000000;
	UNIT_OK(is_said("A change waits: configuration 65.4 has not reached node gamma: its text is not "
			"being fetched from this node. Is TCP port 3343 of this node open to them?"));
	snapshot.spread.asked = 4;
	UNIT_OK(is_said("A change waits: configuration 65.4 has not reached node gamma: its text was "
			"fetched, but is not stored. \"quorumctl why\" there says more."));
	snapshot.spread.text_tag.version = 3; /* it has the text */
	UNIT_OK(!qd_why_config(&snapshot, text, sizeof(text)));
	v->news_flags[2] = QD_NEWS_STUCK;
	UNIT_OK(is_said("A change waits: configuration 65.4 has not reached node gamma: the state store "
			"there takes no write."));
	v->news_flags[2] = 0;
	(void)snprintf(snapshot.spread.unasked, sizeof(snapshot.spread.unasked), "node beta cannot be asked");
	UNIT_OK(is_said("The last change of the configuration was refused: node beta cannot be asked. "
			"Is TCP port 3343 open between the nodes? Then try it again."));
	snapshot.spread.unasked[0] = '\0';
	v->leader = 2;
	UNIT_OK(!qd_why_config(&snapshot, text, sizeof(text)));
	/* And where it does not come: not the own disk's fault. */
	v->news_flags[0] = QD_NEWS_STUCK;
	(void)snprintf(snapshot.spread.why, sizeof(snapshot.spread.why), "is the port open?");
	UNIT_OK(is_said("This node does not get the newest configuration: is the port open?"));
	for (uint32_t i = 0; i < why.count; i++)
		UNIT_OK(strstr(why.text[i], "disk") == NULL);
}

static bool somebody_is_strange(void)
{
	qd_why_explain(&snapshot, &why);
	for (uint32_t i = 0; i < why.count; i++)
		if (strstr(why.text[i], "does not have") != NULL)
			return true;
	return false;
}

/* Two clusters with one key file, and one witness or disk. */
static void another_cluster_is_named(void)
{
	struct qd_cluster_status *v = &snapshot.views;
	fill(2, 3);
	v->header.votes.model = QD_MODEL_NODE_AND_WITNESS;
	snapshot.has_witness = snapshot.witness.known = true;
	snapshot.witness.holder = v->tiebreaker_holder = 7;
	UNIT_OK(is_said(
		"The witness's lock is held by node 7, which this cluster does not have: another cluster "
		"uses the same key file (give each its own, by quorumctl keygen), or a node that was "
		"removed still runs (stop it)."));
	UNIT_OK(is_said("The witness has a vote, and node 7 holds it."));
	char *text = qd_json_status(&snapshot, NULL);
	if (UNIT_OK(text != NULL))
		UNIT_OK(strstr(text, "\"stranger\"") != NULL && strstr(text, "\"?\"") == NULL);
	free(text);
	v->hears |= 64; /* it was removed a moment ago, and hands over */
	UNIT_OK(!somebody_is_strange());
	fill(2, 3);
	snapshot.has_cluster = false;
	snapshot.arbiter.hold = QD_HOLD_HELD;
	snapshot.arbiter.owner_node = 7;
	UNIT_OK(is_said(
		"The quorum disk is held by node 7, which this cluster does not have: another cluster uses "
		"the same disk (give each its own), or a node that was removed still runs (stop it)."));
	snapshot.arbiter.owner_node = 2;
	UNIT_OK(!somebody_is_strange());
}

/* Said once for each reason, and when it is over. */
static void trouble_is_news_once(void)
{
	static const struct {
		bool ok;
		char why[QD_CONFIGS_WHY_MAX];
		enum qd_state_change news;
	} steps[] = {
		{true, "", QD_STATE_CHANGE_NONE},
		{false, "full", QD_STATE_CHANGE_TROUBLE},
		{false, "full", QD_STATE_CHANGE_NONE},
		{false, "full", QD_STATE_CHANGE_NONE},
		{false, "read-only", QD_STATE_CHANGE_TROUBLE},
		{false, "full", QD_STATE_CHANGE_TROUBLE},
		{true, "", QD_STATE_CHANGE_WELL},
		{true, "", QD_STATE_CHANGE_NONE},
		{true, "no mirror", QD_STATE_CHANGE_TROUBLE},
		{true, "no mirror", QD_STATE_CHANGE_NONE},
		{false, "no mirror", QD_STATE_CHANGE_TROUBLE},
	};
	struct qd_state_trouble trouble = {0};
	for (size_t i = 0; i < UNIT_COUNT(steps); i++) {
		unit_case("step %zu", i);
		UNIT_EQUAL(qd_state_trouble_note(&trouble, steps[i].ok, steps[i].why), steps[i].news);
		UNIT_OK(trouble.failing == !steps[i].ok);
	}
}

static bool is_warned(const char *code)
{
	char part[64];
	char *text = qd_json_status(&snapshot, NULL);
	(void)snprintf(part, sizeof(part), "\"code\":\"%s\"", code);
	const bool found = text != NULL && strstr(text, part) != NULL;
	free(text);
	return found;
}

/* By the own stop, and by the news of others; a stop in the normal course is none of it. */
static void says_what_must_stop_first(void)
{
	static const char OWN[] =
		"This node stops what an earlier start of quorumd left running, and starts nothing before "
		"that is done: if it lasts, look at the group's stop and monitor.";
	static const char OTHERS[] =
		"The group may still run on nodes beta and gamma, and starts nowhere else before it is "
		"stopped there: if that lasts, check its script's stop and monitor actions.";
	fill(3, 7);
	snapshot.has_group = true;
	snapshot.views.news_flags[0] = QD_NEWS_RUNS; /* it leads */
	UNIT_OK(!is_warned("leftovers"));
	snapshot.views.news_flags[1] = snapshot.views.news_flags[2] = QD_NEWS_RUNS;
	UNIT_OK(is_said(OTHERS) && is_warned("leftovers"));
	snapshot.group.state = QD_GROUP_STOPPING;
	UNIT_OK(is_said(OWN) && is_warned("leftovers"));
	snapshot.has_cluster = false;
	memset(&snapshot.views, 0, sizeof(snapshot.views));
	UNIT_OK(is_said(OWN) && !is_said("This node is about to take it."));
	snapshot.group.epoch = 64;
	UNIT_OK(!is_said(OWN) && !is_warned("leftovers"));
}

/* One of three is off, another one's store was lost before the votes had followed: this one has all of the new votes, and
 * one of the old. */
static void old_votes_are_short(void)
{
	struct qd_cluster_status *v = &snapshot.views;
	fill(3, 3);
	v->quorate = false;
	v->state = QD_CLUSTER_JOINING;
	v->wait = QD_WAIT_NEWS;
	v->members = 0;
	v->news_flags[1] = QD_NEWS_NO_VOTE;
	for (int changing = 0; changing < 2; changing++) {
		UNIT_OK(is_said("Not quorate: nodes alpha and beta have 1 of 3 votes; 2 are needed."));
		UNIT_OK(is_said("It becomes quorate when node gamma is heard."));
		for (uint32_t i = 0; i < why.count; i++)
			UNIT_OK(strstr(why.text[i], "A new membership is forming") == NULL);
		char *text = qd_json_status(&snapshot, NULL);
		if (UNIT_OK(text != NULL))
			UNIT_OK(strstr(text, "Without a quorum nothing runs here. It becomes quorate when "
					     "node gamma is heard.") != NULL);
		free(text);
		v->header.has_old = true;
		v->header.old = v->header.votes;
		v->header.votes.out = 6;
	}
}

/* By its own, outdated votes it has enough. */
static void a_later_membership_is_named(void)
{
	struct qd_cluster_status *v = &snapshot.views;
	fill(3, 3);
	v->quorate = false;
	v->state = QD_CLUSTER_JOINING;
	v->wait = QD_WAIT_TURN;
	v->header.tag = v->tags[0] = (struct qd_tag){65, 4};
	v->tags[1] = (struct qd_tag){129, 6};
	UNIT_OK(is_said("Node beta knows a later membership, in which the votes may differ: run \"quorumctl "
			"why\" there."));
}

static const struct unit_test TESTS[] = {
	{"a node that has missed a membership does not promise one within seconds",
	 a_later_membership_is_named},
	{"what must stop before the group starts is said", says_what_must_stop_first},
	{"votes that do not count are not counted, nor new ones where the old are short",
	 old_votes_are_short},
	{"to force the quorum is not recommended beside a node that lives, nor where this one was removed",
	 force_is_not_for_everybody},
	{"a full disk under state_dir is named, and nothing else is waited for", the_own_store_is_named},
	{"trouble of the node's store is news once for each reason", trouble_is_news_once},
	{"a holder of another cluster is named", another_cluster_is_named},
	{"whom a configuration does not reach is said, and why", a_configuration_waits},
	{"a stale node says which node has the newer configuration", names_who_has_the_newer_configuration},
	{"a forced quorum is over when more than half of the weights are here", forced_until_half_is_here},
};

int main(void)
{
	return unit_run("t_control_why_extra", TESTS, UNIT_COUNT(TESTS));
}
