/* SPDX-License-Identifier: Apache-2.0 */
#include "unit.h"
#include "why_case.h"

#include "api/render/json.h"
#include "api/render/why.h"
#include "tools/quorumctl/ctl.h"

#include <string.h>

#define LEADS                                                                                                \
	"This node leads, under epoch 64.",                                                                  \
		"The last lease renewal began 1.0 s ago. Without another one, this node begins to "          \
		"stop its groups in 5.0 s."
#define TOO_FEW                                                                                              \
	"Too few votes are left to admit those nodes. If no other node of the cluster is running anywhere: " \
	"\"quorumctl quorum force\" on one node; the others then get their votes back."
#define FORCE                                                                                                \
	"If the missing nodes will not come back: make sure that those nodes are off, then \"quorumctl "     \
	"quorum "                                                                                            \
	"force\" on one node."

static const struct why_case CASES[] = {
	{.about = "three of three",
	 .nodes = 3,
	 .links = 2,
	 .set = 7,
	 .quorate = true,
	 .sentences = {"Quorate: nodes alpha, beta and gamma have 3 of 3 votes; 2 are needed.", LEADS,
		       "The quorum survives the failure of any one node."}},
	{.about = "two of three",
	 .nodes = 3,
	 .links = 2,
	 .set = 3,
	 .quorate = true,
	 .sentences = {"Quorate: nodes alpha and beta have 2 of 3 votes; 2 are needed.", LEADS,
		       "Node gamma is not heard on any of 2 networks.",
		       "The quorum is lost when one of nodes alpha and beta fails."}},
	{.about = "two and the witness, which the leader holds",
	 .model = QD_MODEL_NODE_AND_WITNESS,
	 .nodes = 2,
	 .links = 1,
	 .set = 3,
	 .quorate = true,
	 .holder = 1,
	 .sentences = {"Quorate: nodes alpha and beta have 3 of 3 votes; 2 are needed.", LEADS,
		       "The witness has a vote, and node alpha holds it.",
		       "The quorum survives the failure of any one node, and that of the witness."}},
	{.about = "one and the disk",
	 .model = QD_MODEL_NODE_AND_DISK,
	 .nodes = 2,
	 .links = 1,
	 .set = 1,
	 .quorate = true,
	 .holder = 1,
	 .sentences = {"Quorate: this node alone has 2 of 3 votes; 2 are needed.", LEADS,
		       "The quorum disk has a vote, and node alpha holds it.", "Node beta is not heard.",
		       "The quorum is lost when node alpha fails, or the quorum disk."}},
	{.about = "the disk alone counts",
	 .model = QD_MODEL_DISK_ONLY,
	 .nodes = 2,
	 .links = 1,
	 .set = 3,
	 .quorate = true,
	 .holder = 1,
	 .sentences = {"Quorate: nodes alpha and beta have 1 of 1 votes; 1 is needed.", LEADS,
		       "The quorum disk has a vote, and node alpha holds it.",
		       "The quorum survives the failure of any one node, but not that of the quorum disk."}},
	{.about = "dynamic votes have left one voter and taken the witness's vote",
	 .model = QD_MODEL_NODE_AND_WITNESS,
	 .nodes = 2,
	 .links = 1,
	 .set = 1,
	 .quorate = true,
	 .out = 2,
	 .tiebreaker_out = true,
	 .sentences = {"Quorate: this node alone has 1 of 1 votes; 1 is needed.", LEADS,
		       "The witness has no vote at present: without it the number of votes is odd, so that "
		       "no two halves can tie.",
		       "Node beta is not heard.",
		       "Node beta has no vote at present: the votes follow the membership (dynamic votes), "
		       "and come back with it.",
		       "The quorum is lost when node alpha fails."}},
	{.about = "two members, one of which has lost its vote to avoid a tie",
	 .nodes = 3,
	 .links = 1,
	 .set = 3,
	 .quorate = true,
	 .out = 6,
	 .sentences =
		 {"Quorate: nodes alpha and beta have 1 of 1 votes; 1 is needed.", LEADS,
		  "Node gamma is not heard.",
		  "Node gamma has no vote at present: the votes follow the membership (dynamic votes), and "
		  "come back with it.",
		  "Node beta is here without a vote at present: an even number of votes could tie.",
		  "The quorum is lost when node alpha fails."}},
	{.about = "alone of three",
	 .nodes = 3,
	 .links = 2,
	 .set = 1,
	 .wait = QD_WAIT_VOTES,
	 .sentences = {"Not quorate: this node alone has 1 of 3 votes; 2 are needed.",
		       "Nodes beta and gamma are not heard on any of 2 networks.",
		       "It becomes quorate when one of nodes beta and gamma is heard.", FORCE}},
	{.about = "alone of five: two more",
	 .nodes = 5,
	 .links = 1,
	 .set = 1,
	 .wait = QD_WAIT_VOTES,
	 .sentences = {"Not quorate: this node alone has 1 of 5 votes; 3 are needed.",
		       "Nodes beta, gamma, delta and epsilon are not heard.",
		       "It becomes quorate when 2 of the missing nodes are heard.", FORCE}},
	{.about = "the one with many votes is enough",
	 .nodes = 3,
	 .links = 1,
	 .set = 1,
	 .heavy = 3,
	 .wait = QD_WAIT_VOTES,
	 .sentences = {"Not quorate: this node alone has 1 of 5 votes; 3 are needed.",
		       "Nodes beta and gamma are not heard.", "It becomes quorate when node gamma is heard.",
		       FORCE}},
	{.about = "the last voter is needed",
	 .nodes = 3,
	 .links = 1,
	 .set = 3,
	 .out = 3,
	 .wait = QD_WAIT_VOTES,
	 .sentences = {"Not quorate: nodes alpha and beta have 0 of 1 votes; 1 is needed.",
		       "Node gamma is not heard.", "It becomes quorate when node gamma is heard.", FORCE}},
	{.about = "the witness would do, and so would the other node",
	 .model = QD_MODEL_NODE_AND_WITNESS,
	 .nodes = 2,
	 .links = 1,
	 .set = 1,
	 .wait = QD_WAIT_WITNESS,
	 .sentences = {"Not quorate: this node alone has 1 of 3 votes; 2 are needed.",
		       "The witness has a vote, and nobody is known to hold it.",
		       "The witness's vote is needed, and it does not answer (is it reachable from here?). "
		       "Check quorum-witnessd there.",
		       "Node beta is not heard.", "It becomes quorate when it gets the vote of the witness.",
		       "It becomes quorate when node beta is heard.", FORCE}},
	{.about = "the witness is another's",
	 .model = QD_MODEL_NODE_AND_WITNESS,
	 .nodes = 2,
	 .links = 1,
	 .set = 1,
	 .wait = QD_WAIT_WITNESS,
	 .witness_held = true,
	 .sentences = {"Not quorate: this node alone has 1 of 3 votes; 2 are needed.",
		       "The witness has a vote, and nobody is known to hold it.",
		       "The witness's vote is needed, and another node has renewed it recently. If that node "
		       "is alive, check the networks between the nodes.",
		       "Node beta is not heard.", "It becomes quorate when it gets the vote of the witness.",
		       "It becomes quorate when node beta is heard.", FORCE}},
	{.about = "enough votes, but the other one may be in a view with the third",
	 .nodes = 3,
	 .links = 1,
	 .set = 3,
	 .wait = QD_WAIT_TURN,
	 .sentences =
		 {"Not quorate: nodes alpha and beta have 2 of 3 votes; 2 are needed. The votes "
		  "suffice, but the nodes have not agreed on a membership yet.",
		  "A new membership is forming: another node proposes the next membership. This takes some "
		  "seconds "
		  "at most, unless the others are in one with a node that is not heard here: then check the "
		  "network to that node.",
		  "Node gamma is not heard."}},
	{.about = "the disk is another's",
	 .model = QD_MODEL_NODE_AND_DISK,
	 .nodes = 2,
	 .links = 1,
	 .set = 1,
	 .holder = 2,
	 .wait = QD_WAIT_DISK,
	 .sentences =
		 {"Not quorate: this node alone has 1 of 3 votes; 2 are needed.",
		  "The quorum disk has a vote, and node beta holds it.",
		  "The quorum disk's vote is needed. Another node holds the disk, and its key is not old "
		  "enough to be preempted.",
		  "Node beta is not heard.", "It becomes quorate when it gets the vote of the quorum disk.",
		  "It becomes quorate when node beta is heard.", FORCE}},
	{.about = "enough votes, a view is being made",
	 .nodes = 3,
	 .links = 1,
	 .set = 7,
	 .wait = QD_WAIT_PROMISES,
	 .sentences = {"Not quorate: nodes alpha, beta and gamma have 3 of 3 votes; 2 are needed. The votes "
		       "suffice, but the nodes have not agreed on a membership yet.",
		       "A new membership is forming: not all nodes have promised. This takes some seconds at "
		       "most."}},
	{.about = "enough votes, the view is agreed on, and its leader has proved nothing yet",
	 .nodes = 3,
	 .links = 1,
	 .set = 3,
	 .follows = true,
	 .sentences = {"Not quorate: nodes alpha and beta have 2 of 3 votes; 2 are needed. The votes "
		       "suffice, but their leader has not proved yet that it has them.",
		       "Node gamma is not heard."}},
	{.about = "enough votes, but not of stores that are known",
	 .nodes = 3,
	 .links = 1,
	 .set = 7,
	 .wait = QD_WAIT_TURN,
	 .flagged = 6,
	 .flag = QD_NEWS_NO_VOTE,
	 .sentences = {"Not quorate: nodes alpha, beta and gamma have 1 of 3 votes; 2 are needed.",
		       "The state store of nodes beta and gamma is new, or not provably its own, so these "
		       "votes do "
		       "not count until a membership that has quorum without them admits them.",
		       TOO_FEW}},
	{.about = "heard by one, not by the other",
	 .nodes = 3,
	 .links = 1,
	 .set = 3,
	 .hears = 7,
	 .quorate = true,
	 .sentences = {"Quorate: nodes alpha and beta have 2 of 3 votes; 2 are needed.", LEADS,
		       "Node gamma is heard here, but not in both directions by all other nodes. All members "
		       "must hear one another: check the networks between them.",
		       "The quorum is lost when one of nodes alpha and beta fails."}},
	{.about = "one leaves",
	 .nodes = 2,
	 .links = 1,
	 .set = 1,
	 .hears = 3,
	 .quorate = true,
	 .out = 2,
	 .flagged = 2,
	 .flag = QD_NEWS_LEAVING,
	 .sentences = {"Quorate: this node alone has 1 of 1 votes; 1 is needed.", LEADS,
		       "Node beta is shutting down.",
		       "Node beta has no vote at present: the votes follow the membership (dynamic votes), "
		       "and come back with it.",
		       "The quorum is lost when node alpha fails."}},
	{.about = "a store without a vote",
	 .nodes = 1,
	 .set = 1,
	 .flagged = 1,
	 .flag = QD_NEWS_NO_VOTE,
	 .wait = QD_WAIT_VOTES,
	 .sentences =
		 {"Not quorate: this node alone has 0 of 1 votes; 1 is needed.",
		  "This node's state store is new, or not provably its own, so its vote does not count until "
		  "a membership that has quorum without it admits it. For a new cluster, run \"quorumctl "
		  "cluster create\" on each node once.",
		  TOO_FEW}},
	{.about = "a store without a vote, beside a node that can give it back",
	 .nodes = 3,
	 .links = 1,
	 .set = 1,
	 .flagged = 1,
	 .flag = QD_NEWS_NO_VOTE,
	 .wait = QD_WAIT_VOTES,
	 .sentences =
		 {"Not quorate: this node alone has 0 of 3 votes; 2 are needed.",
		  "This node's state store is new, or not provably its own, so its vote does not count until "
		  "a membership that has quorum without it admits it. For a new cluster, run \"quorumctl "
		  "cluster create\" on each node once.",
		  "Nodes beta and gamma are not heard.",
		  "It becomes quorate when 2 of the missing nodes are heard.", FORCE}},
	{.about = "prevented",
	 .nodes = 2,
	 .links = 1,
	 .set = 1,
	 .wait = QD_WAIT_JOIN_ONLY,
	 .sentences =
		 {"Not quorate: this node alone has 1 of 2 votes; 2 are needed.",
		  "This node was started with prevented quorum: it may only join an existing membership. "
		  "Start it again without that to change it.",
		  "Node beta is not heard.", "It becomes quorate when node beta is heard.", FORCE}},
	{.about = "another one is paused",
	 .nodes = 2,
	 .links = 1,
	 .set = 3,
	 .quorate = true,
	 .out = 2,
	 .paused = 2,
	 .sentences = {"Quorate: nodes alpha and beta have 1 of 1 votes; 1 is needed.", LEADS,
		       "Node beta is here without a vote at present: an even number of votes could tie.",
		       "Node beta is paused: it votes, and starts nothing until \"quorumctl node resume\".",
		       "The quorum is lost when node alpha fails."}},
	{.about = "all are paused",
	 .nodes = 3,
	 .links = 1,
	 .set = 7,
	 .quorate = true,
	 .paused = 7,
	 .sentences = {"Quorate: nodes alpha, beta and gamma have 3 of 3 votes; 2 are needed.", LEADS,
		       "This node is paused: it votes, and starts nothing until \"quorumctl node resume "
		       "alpha\".",
		       "Nodes beta and gamma are paused: they vote, and start nothing until \"quorumctl node "
		       "resume\".",
		       "All members are paused: nothing is started anywhere.",
		       "The quorum survives the failure of any one node."}},
};

static struct qd_control_snapshot snapshot;
static struct qd_why why;

static void says(void)
{
	for (size_t i = 0; i < UNIT_COUNT(CASES); i++) {
		const struct why_case *c = &CASES[i];
		uint32_t count = 0;
		unit_case("%s", c->about);
		fill(c, &snapshot);
		qd_why_explain(&snapshot, &why);
		while (count < SENTENCES_MAX && c->sentences[count] != NULL)
			count++;
		UNIT_EQUAL(why.count, count);
		UNIT_OK(why.quorate == c->quorate);
		for (uint32_t k = 0; k < count; k++)
			UNIT_TEXT(why.text[k], c->sentences[k]);
	}
}

static void says_waits(void)
{
	struct why_case c = CASES[7];
	for (uint32_t w = 0; w < QD_WAIT_COUNT; w++) {
		unit_case("wait %u", w);
		c.wait = (enum qd_cluster_wait)w;
		fill(&c, &snapshot);
		qd_why_explain(&snapshot, &why);
		/* One sentence more, but for those where the votes say it all; two of a newer configuration. */
		UNIT_EQUAL(why.count, w == QD_WAIT_NONE || w == QD_WAIT_VOTES ? 4
				      : w == QD_WAIT_NEWER		      ? 6
									      : 5);
	}
}

static void says_forced_and_changing(void)
{
	fill(&CASES[1], &snapshot);
	snapshot.views.header.has_old = true;
	snapshot.views.header.old = snapshot.views.header.votes;
	snapshot.views.header.old.weight[0] = 3;
	snapshot.views.header.forced_by = 2;
	qd_why_explain(&snapshot, &why);
	UNIT_TEXT(why.text[4],
		  "A change of the votes is under way: until it is done, the old votes need their "
		  "majority, too (3 of 5).");
	UNIT_TEXT(why.text[5], "The quorum was once forced by an operator on node beta; that is over, but "
			       "changes that only the lost nodes had were lost.");
	/* The old votes are not lost with beta: alpha alone has 3 of 5; the new ones are. */
	UNIT_TEXT(why.text[6], "The quorum is lost when one of nodes alpha and beta fails.");
}

static void says_left(void)
{
	fill(&CASES[7], &snapshot);
	snapshot.views.leaving = true;
	qd_why_explain(&snapshot, &why);
	UNIT_TEXT(why.text[0], "This node is leaving the cluster in an orderly shutdown: it does not vote.");
	snapshot.views.state = QD_CLUSTER_LEFT;
	qd_why_explain(&snapshot, &why);
	UNIT_TEXT(why.text[0], "This node has left the cluster in an orderly shutdown: it does not vote.");
}

static void fits_64(void)
{
	const struct why_case all = {.nodes = 5, .set = 1, .links = 1};
	fill(&all, &snapshot);
	snapshot.members = ~UINT64_C(0);
	snapshot.views.hears = 1;
	for (uint32_t id = 1; id <= QD_NODE_ID_MAX; id++) {
		memset(snapshot.node_names[id], 'x', QD_CONF_NAME_MAX - 1);
		snapshot.views.header.votes.weight[id - 1] = 1;
	}
	snapshot.views.header.votes.nodes = snapshot.members;
	qd_why_explain(&snapshot, &why);
	UNIT_OK(why.count > 2);
	for (uint32_t i = 0; i < why.count; i++)
		UNIT_OK(strlen(why.text[i]) < QD_WHY_TEXT_MAX);
}

static void disk_alone(void)
{
	memset(&snapshot, 0, sizeof(snapshot));
	snapshot.now = second(NOW_S);
	snapshot.times = qd_times_from_renew(qd_span_ms(3000), QD_SPAN_ZERO);
	snapshot.node_id = 1;
	memcpy(snapshot.node_names[2], "beta", 5);
	snapshot.arbiter.hold = QD_HOLD_NO_PATH;
	qd_why_explain(&snapshot, &why);
	UNIT_OK(!why.quorate);
	UNIT_TEXT(why.text[1],
		  "No path to the quorum disk works: check the target, the network and the credentials.");
	snapshot.arbiter.observation = (struct qd_observation){
		.known = true, .held = true, .since = second(NOW_S - 1), .last_poll = second(NOW_S)};
	snapshot.arbiter.owner_node = 2;
	qd_why_explain(&snapshot, &why);
	UNIT_OK(why.quorate);
	UNIT_TEXT(why.text[0], "Node beta holds the quorum disk: its last renewal was 1.0 s ago. The nodes "
			       "have no addresses, so the disk alone decides.");
	snapshot.arbiter.observation.since = second(NOW_S - 100);
	UNIT_OK(!qd_why_has_owner(&snapshot));
}

/* ------------------------------------------------ exit statuses */

/* What `quorumctl status` returns for a snapshot. */
static int status_of(const struct qd_control_snapshot *s)
{
	char health[32] = "";
	char *text = qd_json_status(s, NULL);
	const char *at = text != NULL ? strstr(text, "\"health\":\"") : NULL;
	if (UNIT_OK(at != NULL))
		(void)sscanf(at, "\"health\":\"%31[a-z-]\"", health);
	free(text);
	return qd_ctl_health_status(health);
}

static void exit_statuses(void)
{
	fill(&CASES[0], &snapshot);
	UNIT_EQUAL(status_of(&snapshot), 0);
	snapshot.links[0].up = false; /* one of two */
	UNIT_EQUAL(status_of(&snapshot), 1);
	fill(&CASES[0], &snapshot);
	snapshot.network_count = 1;
	snapshot.networks[0].used = true;
	snapshot.networks[0].open_error = -13;
	UNIT_EQUAL(status_of(&snapshot), 1);
	fill(&CASES[0], &snapshot);
	snapshot.views.header.forced_by = 1; /* long ago: all are here */
	UNIT_EQUAL(status_of(&snapshot), 0);
	fill(&(struct why_case){.nodes = 1, .set = 1, .quorate = true}, &snapshot);
	snapshot.members = 1;
	snapshot.views.header.forced_by = 1;
	snapshot.views.header.votes.nodes = 3; /* the other one is about to be added: not down yet */
	snapshot.views.header.votes.weight[1] = 1;
	UNIT_EQUAL(status_of(&snapshot), 1);
	fill(&CASES[1], &snapshot);
	UNIT_EQUAL(status_of(&snapshot), 1);
	fill(&CASES[2], &snapshot); /* the leader's witness does not answer */
	UNIT_EQUAL(status_of(&snapshot), 1);
	snapshot.views.witness_answered = true;
	UNIT_EQUAL(status_of(&snapshot), 0);
	fill(&CASES[7], &snapshot);
	UNIT_EQUAL(status_of(&snapshot), 2);
	memset(&snapshot, 0, sizeof(snapshot));
	UNIT_EQUAL(status_of(&snapshot), 2); /* no owner of the disk */
	UNIT_EQUAL(qd_ctl_health_status("-"), 3);
}

/* Two nodes and the disk: beta has come back to an alpha that was alone. */
static void not_healthy_before_the_votes(void)
{
	struct qd_conf_header *head = &snapshot.views.header;
	char text[QD_WHY_TEXT_MAX];
	fill(&(struct why_case){.model = QD_MODEL_NODE_AND_DISK,
				.nodes = 2,
				.set = 3,
				.quorate = true,
				.holder = 1,
				.out = 2,
				.tiebreaker_out = true},
	     &snapshot);
	UNIT_EQUAL(status_of(&snapshot), 1);
	UNIT_OK(qd_why_votes_lag(&snapshot, text, sizeof(text)));
	UNIT_TEXT(text, "Not all votes count at present: the quorum is lost when node alpha fails. Votes "
			"follow 10 s after nodes have come or gone, if the quorum disk answers.");
	head->has_old = true;
	head->old = head->votes;
	head->votes = qd_votes_dynamic(&head->old, 3, QD_TIEBREAKER_DISK);
	UNIT_EQUAL(status_of(&snapshot), 1);
	head->has_old = false;
	UNIT_EQUAL(status_of(&snapshot), 0);
	snapshot.views.voter_unused = true;
	UNIT_EQUAL(status_of(&snapshot), 1);
	UNIT_OK(qd_why_voter_unused(&snapshot, text, sizeof(text)));
	UNIT_TEXT(text, "The quorum disk has not voted yet: the quorum is lost when node alpha fails. This "
			"ends when that node holds it, about 10 s after its start.");
	snapshot.views.voter_unused = false;
	snapshot.views.news_flags[1] = QD_NEWS_NO_VOTE;
	UNIT_EQUAL(status_of(&snapshot), 1);
	/* No later vote makes two nodes alone survive either failure, and the fourth of four is not needed. */
	fill(&(struct why_case){.nodes = 2, .set = 3, .quorate = true}, &snapshot);
	UNIT_EQUAL(status_of(&snapshot), 0);
	fill(&(struct why_case){.nodes = 4, .set = 15, .quorate = true, .out = 8}, &snapshot);
	UNIT_EQUAL(status_of(&snapshot), 0);
}

static void rounds_left(void)
{
	fill(&CASES[0], &snapshot);
	UNIT_EQUAL(qd_why_rounds_left(&snapshot), 5); /* 5 s, one each second */
	snapshot.views.begin_stop = snapshot.now;
	UNIT_EQUAL(qd_why_rounds_left(&snapshot), 0);
	snapshot.views.begin_stop = QD_NEVER;
	UNIT_EQUAL(qd_why_rounds_left(&snapshot), 0);
	snapshot.has_cluster = false;
	snapshot.lease = (struct qd_lease){.held = true, .begin_stop = second(NOW_S + 7)};
	UNIT_EQUAL(qd_why_rounds_left(&snapshot), 2); /* one each 3 s */
}

static void node_states(void)
{
	static const struct {
		uint32_t flag;
		bool heard;
		bool member;
		const char *state;
	} table[] = {
		{0, false, true, "down"},
		{0, true, true, "up"},
		{0, true, false, "joining"},
		{QD_NEWS_LEAVING, true, true, "leaving"},
		{QD_NEWS_STUCK, true, false, "stuck"},
		{QD_NEWS_HELD, true, false, "held"},
	};
	for (size_t i = 0; i < UNIT_COUNT(table); i++) {
		unit_case("%s", table[i].state);
		fill(&CASES[0], &snapshot);
		snapshot.views.hears = table[i].heard ? 7 : 5;
		snapshot.views.members = table[i].member ? 7 : 5;
		snapshot.views.news_flags[1] = table[i].flag;
		UNIT_TEXT(qd_why_node_state(&snapshot, 2), table[i].state);
	}
	fill(&CASES[7], &snapshot);
	UNIT_TEXT(qd_why_node_state(&snapshot, 1), "joining");
}

static void resets(void)
{
	static const struct {
		enum qd_control_reset_by by;
		const char *name;
		const char *says;
	} table[] = {
		{QD_RESET_BY_NOTHING, "none", "never reset, because it has no watchdog, and its kernel"},
		{QD_RESET_BY_KERNEL, "kernel",
		 "nothing does when the whole machine hangs. there is no /dev/x."},
		{QD_RESET_BY_WATCHDOG, "watchdog", "by /dev/x, 5 s after it was last fed."},
		{QD_RESET_BY_TEST, "test", "never reset, because test.machine_id is set: /dev/x records"},
	};
	char text[QD_WHY_TEXT_MAX];
	for (size_t i = 0; i < UNIT_COUNT(table); i++) {
		fill(&CASES[0], &snapshot);
		snapshot.reset = (struct qd_control_reset){.by = table[i].by,
							   .device = "/dev/x",
							   .timeout = qd_span_ms(5000),
							   .why = "there is no /dev/x"};
		unit_case("%s", table[i].name);
		UNIT_TEXT(qd_why_reset_name(table[i].by), table[i].name);
		qd_why_reset(&snapshot, text, sizeof(text));
		UNIT_OK(strstr(text, table[i].says) != NULL);
	}
	memset(&snapshot.reset, 0, sizeof(snapshot.reset));
	qd_why_reset(&snapshot, text, sizeof(text));
	UNIT_OK(strstr(text, "never reset, because watchdog is none") != NULL);
}

static const struct unit_test TESTS[] = {
	{"sentences say whether there is a quorum, why, and what would change it", says},
	{"each thing that is waited for has its sentence", says_waits},
	{"a change of votes that is under way, and a forced quorum, are said", says_forced_and_changing},
	{"a node that leaves says so, and nothing of quorum", says_left},
	{"64 nodes with the longest names fit", fits_64},
	{"without networks the sentences are about the disk", disk_alone},
	{"the exit status is 0 healthy, 1 degraded, 2 no quorum, 3 not known", exit_statuses},
	{"a cluster is not healthy before the votes of who came back count", not_healthy_before_the_votes},
	{"the rounds that may be missed are those before the stop begins", rounds_left},
	{"a node's state is said in one word", node_states},
	{"what resets the machine is said", resets},
};

int main(void)
{
	return unit_run("t_control_why", TESTS, UNIT_COUNT(TESTS));
}
