/* SPDX-License-Identifier: Apache-2.0 */
/* Groups as clients see them: the block that quorumd hands out, and the documents and sentences made of it. */
#include "unit.h"

#include "api/render/json.h"
#include "api/render/why.h"
#include "api/render/why_failover.h"
#include "shown_groups.h"

#include <jansson.h>

static struct shown shown, other;
static struct qd_table *table;
static struct qd_control_snapshot *const snapshot = &shown.snapshot;
static struct qd_control_groups *g;

static void fill(void)
{
	shown_fill(&shown, table);
}

static bool is_whole(void)
{
	return qd_control_groups_check(shown.block, shown.len_bytes) != NULL;
}

/* ------------------------------------------------ the block */

static void whole_or_not(void)
{
	struct qd_control_group *web = &g->list[SHOWN_WEB];
	const struct {
		const char *about;
		void *at;
		uint32_t value;
	} table_of_wrongs[] = {
		{"count", &g->count, 3},
		{"a count beyond everything", &g->count, UINT32_MAX},
		{"node", &g->node_id, 65},
		{"leader", &g->leader, 65},
		{"table inside of the list", &g->table_at, 16},
		{"table between two multiples of 8", &g->table_at, g->table_at + 4},
		{"table behind the end", &g->table_at, 1u << 31},
		{"id", &web->id, 7},
		{"node of a group", &web->node, 65},
		{"state", &web->is, QD_GROUP_IS_COUNT},
		{"why", &web->why, QD_WHY_COUNT},
		{"state here", &web->here, QD_GROUP_IS_COUNT},
		{"culprit", &web->culprit, 2},
		{"state of a resource", &web->resources[60], QD_RESOURCE_STATE_COUNT},
		{"who has told", &web->told_by, 65},
		{"failures inside of the table", &g->failures_at, g->table_at},
		{"one more failure than there is", &g->failure_count, 1},
		{"version of the table", shown.block + g->table_at, 99},
	};
	for (size_t i = 0; i < UNIT_COUNT(table_of_wrongs); i++) {
		unit_case("%s", table_of_wrongs[i].about);
		fill();
		UNIT_OK(is_whole());
		memcpy(table_of_wrongs[i].at, &table_of_wrongs[i].value, sizeof(uint32_t));
		UNIT_OK(!is_whole());
	}
	unit_case("a reason without an end");
	fill();
	memset(web->reason, 'r', sizeof(web->reason));
	UNIT_OK(!is_whole());
	fill();
	for (size_t len = 0; len < shown.len_bytes; len++) {
		unit_case("%zu bytes", len);
		UNIT_OK(qd_control_groups_check(shown.block, len) == NULL);
	}
	UNIT_OK(qd_control_groups_check(shown.block, shown.len_bytes + 1) == NULL);
}

static void what_is_news(void)
{
	fill();
	other = shown;
	UNIT_OK(!qd_control_groups_differ(g, shown_groups(&other)));
	UNIT_OK(!qd_control_groups_differ(NULL, NULL));
	UNIT_OK(qd_control_groups_differ(g, NULL));
	shown_groups(&other)->list[SHOWN_DB].held_for = qd_span_ms(5); /* it passes */
	UNIT_OK(!qd_control_groups_differ(g, shown_groups(&other)));
	shown_groups(&other)->list[SHOWN_DB].here = QD_GROUP_IS_STOPPING;
	UNIT_OK(qd_control_groups_differ(g, shown_groups(&other)));
	other = shown;
	other.block[g->table_at + table->bytes - 2] ^= 1; /* of the configuration */
	UNIT_OK(qd_control_groups_differ(g, shown_groups(&other)));
	other = shown;
	shown_fail(&other, "server", 2, 3, 1000, "exit status 1");
	UNIT_OK(qd_control_groups_differ(g, shown_groups(&other)));
}

/* ------------------------------------------------ words */

static const struct group_case {
	const char *about;
	const char *state;
	const char *sentence; /* NULL: there is nothing to say */
	const char *reason;
	uint32_t node;
	enum qd_group_is is;
	enum qd_group_why why;
	enum qd_group_is here;
	uint32_t culprit;
	uint64_t members;
	uint64_t paused;
	bool stays; /* nothing is under way */
	bool alone; /* no quorum */
} CASES[] = {
	{.about = "runs", .stays = true, .state = "online", .node = 2, .is = QD_GROUP_IS_ONLINE},
	{.about = "starts",
	 .state = "online pending",
	 .sentence = "Group web starts on beta.",
	 .node = 2,
	 .is = QD_GROUP_IS_STARTING},
	{.about = "waits",
	 .state = "online pending",
	 .sentence = "Group web starts on alpha; address: waits: another machine has it.",
	 .node = 1,
	 .is = QD_GROUP_IS_STARTING,
	 .here = QD_GROUP_IS_STARTING,
	 .reason = "address: waits: another machine has it"},
	{.about = "named, and not heard of",
	 .state = "offline",
	 .sentence = "Group web starts on beta.",
	 .node = 2},
	{.about = "partial, there",
	 .stays = true,
	 .state = "partial online",
	 .sentence = "Group web runs on beta, but not all of it; \"quorumctl group show web\" there says "
		     "more. Fix the cause, then \"quorumctl group reset web\".",
	 .node = 2,
	 .is = QD_GROUP_IS_PARTIAL},
	{.about = "partial, here",
	 .stays = true,
	 .state = "partial online",
	 .sentence = "Group web runs on alpha, but not all of it; server: exit status 3. Fix the cause, then "
		     "\"quorumctl group reset web\".",
	 .node = 1,
	 .is = QD_GROUP_IS_PARTIAL,
	 .here = QD_GROUP_IS_PARTIAL,
	 .reason = "server: exit status 3",
	 .culprit = 1},
	{.about = "stuck",
	 .stays = true,
	 .state = "stuck",
	 .sentence = "Group web cannot be stopped on alpha, and so starts nowhere else; address: still runs. "
		     "The stop is retried every second: repair it, or end by hand what is left.",
	 .node = 1,
	 .is = QD_GROUP_IS_STUCK,
	 .here = QD_GROUP_IS_STUCK,
	 .reason = "address: still runs"},
	{.about = "moves",
	 .state = "offline pending",
	 .sentence = "Group web waits: a node is still stopping or probing it. Then it starts by itself.",
	 .why = QD_WHY_MOVES},
	{.about = "nobody has looked yet",
	 .state = "offline pending",
	 .sentence = "Group web waits: not every node has reported its groups yet. Then it starts by itself.",
	 .why = QD_WHY_UNREPORTED,
	 .here = QD_GROUP_IS_STOPPING},
	{.about = "another configuration",
	 .state = "offline",
	 .sentence = "Group web waits: the leader does not use the newest configuration yet. If that lasts, "
		     "\"quorumctl status\" on gamma says why.",
	 .why = QD_WHY_BEHIND},
	{.about = "somebody is outside",
	 .state = "offline",
	 .sentence =
		 "Group web waits: a node that is not a member may still run it. It starts automatically as "
		 "soon as that node must have stopped it.",
	 .why = QD_WHY_OUTSIDE},
	{.about = "failed everywhere",
	 .stays = true,
	 .state = "failed",
	 .sentence = "Group web failed on every node that may run it; server: exit status 1. Fix the cause, "
		     "then \"quorumctl group reset web\".",
	 .why = QD_WHY_FAILED,
	 .here = QD_GROUP_IS_FAILED,
	 .reason = "server: exit status 1",
	 .culprit = 1},
	{.about = "one is down, one is paused",
	 .stays = true,
	 .state = "offline",
	 .sentence = "Group web runs nowhere: no possible owner is available. Node beta is not up: start "
		     "quorumd there. Node alpha is paused: \"quorumctl node resume alpha\". "
		     "groups.web.owners rules out the other nodes.",
	 .why = QD_WHY_NOBODY,
	 .members = 5,
	 .paused = 1},
	{.about = "without a quorum",
	 .state = "offline",
	 .sentence = "Group web does not run here: there is no quorum.",
	 .alone = true},
	{.about = "it goes on here while nobody leads",
	 .stays = true,
	 .state = "online",
	 .here = QD_GROUP_IS_ONLINE,
	 .why = QD_WHY_UNREPORTED},
};

static void says(void)
{
	char text[QD_WHY_TEXT_MAX];
	for (size_t i = 0; i < UNIT_COUNT(CASES); i++) {
		const struct group_case *c = &CASES[i];
		struct qd_control_group *web = &g->list[SHOWN_WEB];
		unit_case("%s", c->about);
		fill();
		web->node = c->node;
		web->is = c->is;
		web->why = c->why;
		web->here = c->here;
		web->culprit = c->reason != NULL ? c->culprit : UINT32_MAX;
		(void)snprintf(web->reason, sizeof(web->reason), "%s", c->reason != NULL ? c->reason : "");
		snapshot->views.members = c->members != 0 ? c->members : 7;
		snapshot->views.header.votes.paused = c->paused;
		snapshot->views.quorate = !c->alone;
		UNIT_TEXT(qd_group_is_name(qd_control_group_state(g, SHOWN_WEB)), c->state);
		UNIT_EQUAL(qd_why_group_is_good(g, SHOWN_WEB), c->sentence == NULL);
		UNIT_EQUAL(qd_why_group_is_pending(g, SHOWN_WEB), !c->stays);
		UNIT_EQUAL(qd_why_group(snapshot, g, SHOWN_WEB, text, sizeof(text)), c->sentence != NULL);
		UNIT_TEXT(text, c->sentence != NULL ? c->sentence : "");
		UNIT_OK(!qd_why_group(snapshot, g, SHOWN_DB, text, sizeof(text)));
	}
	/* What is to be offline is a matter only when it cannot be stopped; but who waits for that waits until all know. */
	fill();
	UNIT_OK(!qd_why_group_is_pending(g, SHOWN_DB));
	g->list[SHOWN_DB].why = QD_WHY_OUTSIDE;
	UNIT_OK(qd_why_group_is_good(g, SHOWN_DB));
	UNIT_OK(qd_why_group_is_pending(g, SHOWN_DB));
	fill();
	g->list[SHOWN_DB].here = QD_GROUP_IS_STUCK;
	UNIT_OK(qd_why_group(snapshot, g, SHOWN_DB, text, sizeof(text)));
	UNIT_TEXT(text, "Group db cannot be stopped on this node, and so starts nowhere else. The stop is "
			"retried every second: repair it, or end by hand what is left.");
}

static struct qd_table_group *rules_of(uint32_t i)
{
	return (struct qd_table_group *)(void *)((char *)g + g->table_at + sizeof(struct qd_table)) + i;
}

/* One resource is stopped by hand: as it is wanted, and said all the same. */
static void says_what_is_stopped_by_hand(void)
{
	char text[QD_WHY_TEXT_MAX];
	fill();
	((struct qd_table_resource *)(void *)rules_of(g->count))[1].rule.off = 1;
	UNIT_TEXT(qd_group_is_name(qd_control_group_shown(g, SHOWN_WEB)), "partial online");
	UNIT_OK(qd_why_group_is_good(g, SHOWN_WEB));
	UNIT_OK(!qd_why_group_is_pending(g, SHOWN_WEB));
	UNIT_OK(qd_why_group(snapshot, g, SHOWN_WEB, text, sizeof(text)));
	UNIT_TEXT(text, "server is stopped by hand: \"quorumctl resource start web/server\" starts it.");
	g->list[SHOWN_WEB].is = QD_GROUP_IS_PARTIAL;
	UNIT_OK(!qd_why_group_is_good(g, SHOWN_WEB));
	UNIT_OK(qd_why_group(snapshot, g, SHOWN_WEB, text, sizeof(text)));
	UNIT_OK(strstr(text, "but not all of it") != NULL);
	UNIT_OK(strstr(text, " server is stopped by hand") != NULL);
}

/* Runs here, with a reason and a trouble that read like a degraded resource and a group that still stops. */
static void fill_with_sentences(void)
{
	fill();
	g->list[SHOWN_WEB].node = 1;
	g->list[SHOWN_WEB].culprit = 1;
	(void)snprintf(g->list[SHOWN_WEB].reason, QD_GROUP_REASON_MAX, "server is degraded: it has errors");
	(void)snprintf(g->trouble, sizeof(g->trouble),
		       "On beta group a, which was removed, has not stopped yet.");
}

static void codes_decide(void)
{
	struct qd_control_codes *codes = shown_codes(&shown);
	fill_with_sentences();
	UNIT_OK(!qd_why_group_is_degraded(g, SHOWN_WEB));
	UNIT_EQUAL(qd_control_groups_trouble(g), QD_TROUBLE_NONE);
	other = shown;
	codes->list[SHOWN_WEB].reason = QD_REASON_DEGRADED;
	UNIT_OK(qd_control_groups_differ(g, shown_groups(&other)));
	g->list[SHOWN_WEB].reason[0] = '\0';
	UNIT_OK(qd_why_group_is_degraded(g, SHOWN_WEB));
	unit_case("codes of a later release");
	codes->list[SHOWN_WEB].reason = codes->trouble = UINT8_MAX;
	UNIT_EQUAL(qd_control_group_reason(g, SHOWN_WEB), QD_REASON_NONE);
	UNIT_EQUAL(qd_control_groups_trouble(g), QD_TROUBLE_NEEDS_PERSON);
}

static void block_of_0_3_0_has_no_codes(void)
{
	fill_with_sentences();
	const uint32_t gap = g->table_at - (uint32_t)qd_control_codes_at(g->count);
	memmove(shown.block + g->table_at - gap, shown.block + g->table_at, shown.len_bytes - g->table_at);
	g->table_at -= gap;
	g->failures_at -= gap;
	shown.len_bytes -= gap;
	UNIT_OK(is_whole());
	UNIT_OK(qd_why_group_is_degraded(g, SHOWN_WEB));
	UNIT_EQUAL(qd_control_groups_trouble(g), QD_TROUBLE_STILL_STOPS);
}

static void says_that_nothing_runs(void)
{
	char text[QD_WHY_TEXT_MAX];
	fill();
	rules_of(SHOWN_DB)->wanted = 1;
	g->list[SHOWN_DB].node = 1;
	g->list[SHOWN_DB].is = g->list[SHOWN_DB].here = QD_GROUP_IS_PARTIAL;
	UNIT_OK(qd_why_group(snapshot, g, SHOWN_DB, text, sizeof(text)));
	UNIT_TEXT(text, "Group db stays on alpha, and does not run. Fix the cause, then \"quorumctl group "
			"reset db\".");
}

static void names_who_is_in_the_way(void)
{
	char text[QD_WHY_TEXT_MAX];
	fill();
	qd_groups_set_add(&rules_of(SHOWN_WEB)->apart, SHOWN_DB);
	g->list[SHOWN_WEB].node = 0;
	g->list[SHOWN_WEB].why = QD_WHY_APART;
	g->list[SHOWN_DB].node = 2;
	qd_why_group_short(snapshot, g, SHOWN_WEB, text, sizeof(text));
	UNIT_TEXT(text, "it must run apart from db");
	g->list[SHOWN_DB].node = 3; /* no owner of web */
	qd_why_group_short(snapshot, g, SHOWN_WEB, text, sizeof(text));
	UNIT_TEXT(text, "it must run apart from another group");
}

/* With the last words of each node, also those of other ones. */
static void says_who_failed_where(void)
{
	char text[QD_WHY_TEXT_MAX];
	fill();
	g->list[SHOWN_WEB].node = 0;
	g->list[SHOWN_WEB].why = QD_WHY_FAILED;
	shown_fail(&shown, "server", 1, 2, 1000, "start: exit status 5: no space");
	shown_fail(&shown, "address", 2, 1, 3000, "monitor: exit status 7");
	shown_fail(&shown, "server", 2, 1, 2000, "start: exit status 6");
	UNIT_OK(is_whole());
	UNIT_OK(qd_why_group(snapshot, g, SHOWN_WEB, text, sizeof(text)));
	UNIT_TEXT(text,
		  "Group web failed on every node that may run it; on alpha server: start: exit status 5: no "
		  "space; on beta address: monitor: exit status 7. Fix the cause, then \"quorumctl group "
		  "reset web\".");
}

/* ------------------------------------------------ documents */

static json_t *parsed(char *text)
{
	json_t *document = text != NULL ? json_loads(text, 0, NULL) : NULL;
	free(text);
	if (!UNIT_OK(document != NULL))
		exit(EXIT_FAILURE);
	return document;
}

static void equals(const json_t *v, const char *expected)
{
	char *found = json_dumps(v, JSON_COMPACT | JSON_ENCODE_ANY);
	UNIT_TEXT(found != NULL ? found : "", expected);
	free(found);
}

static void documents(void)
{
	fill();
	g->list[SHOWN_WEB].culprit = 1;
	memcpy(g->list[SHOWN_WEB].reason, "slow", 5);
	g->list[SHOWN_WEB].resources[0] = QD_RESOURCE_ONLINE;
	shown_fail(&shown, "server", 2, 3, 1000, "exit status 1");
	shown_fail(&shown, "server", 3, 1, 2000, "\x1b[1mno space");
	json_t *all = parsed(qd_json_groups(snapshot, g));
	const json_t *web = json_array_get(json_object_get(all, "groups"), SHOWN_WEB);
	const json_t *resources = json_object_get(web, "resources");
	equals(json_object_get(all, "leader"), "\"gamma\"");
	UNIT_EQUAL(json_array_size(json_object_get(all, "groups")), 2);
	equals(json_object_get(web, "name"), "\"web\"");
	equals(json_object_get(web, "state"), "\"online\"");
	equals(json_object_get(web, "node"), "\"beta\"");
	equals(json_object_get(web, "owners"), "[\"alpha\",\"beta\"]");
	equals(json_object_get(web, "preferred_owners"), "[\"beta\"]");
	equals(json_object_get(web, "anti_affinity_class_names"), "[]");
	equals(json_object_get(web, "random_seed"), "null");
	equals(json_object_get(web, "token"), "4161");
	equals(json_array_get(resources, 0),
	       "{\"name\":\"address\",\"type\":\"script\",\"agent\":\"/"
	       "a\",\"needs\":[],\"wanted\":\"online\",\"state\":\"online\","
	       "\"reason\":null,\"failures\":[],\"checks\":null,\"address\":null}");
	equals(json_array_get(resources, 1),
	       "{\"name\":\"server\",\"type\":\"script\",\"agent\":\"/"
	       "s\",\"needs\":[\"address\"],\"wanted\":\"online\","
	       "\"state\":\"offline\",\"reason\":\"slow\",\"failures\":"
	       "[{\"resource\":\"server\",\"node\":\"gamma\",\"count\":1,\"slow_"
	       "checks\":0,\"unix_ms\":2000,\"text\":\"\\\\x1b[1mno space\"},"
	       "{\"resource\":\"server\",\"node\":\"beta\",\"count\":3,\"slow_"
	       "checks\":0,\"unix_ms\":1000,\"text\":\"exit status 1\"}],\"checks\":null,\"address\":null}");
	json_decref(all);
	json_t *db = parsed(qd_json_group(snapshot, g, "db"));
	equals(json_object_get(db, "node"), "null");
	equals(json_object_get(db, "wanted"), "\"offline\"");
	equals(json_object_get(db, "why"), "\"its wanted state is offline\"");
	equals(json_object_get(db, "owners"), "[\"alpha\",\"beta\",\"gamma\"]");
	json_decref(db);
	UNIT_OK(qd_json_group(snapshot, g, "dc") == NULL);
	UNIT_OK(qd_json_group(snapshot, NULL, "db") == NULL);
	json_t *none = parsed(qd_json_groups(snapshot, NULL));
	equals(json_object_get(none, "groups"), "[]");
	json_decref(none);
}

static void health(void)
{
	fill();
	json_t *s = parsed(qd_json_status(snapshot, g));
	equals(json_object_get(s, "health"), "\"healthy\"");
	equals(json_array_get(json_object_get(s, "groups"), SHOWN_DB),
	       "{\"name\":\"db\",\"state\":\"offline\",\"node\":null,\"why\":\"its wanted state is "
	       "offline\",\"wanted\":\"offline\",\"good\":true,"
	       "\"since_unix_ms\":null,\"failures\":[],\"farm\":null,"
	       "\"standby\":{\"unknown\":[\"alpha\",\"beta\",\"gamma\"],"
	       "\"yes\":[],\"perhaps\":[],\"no\":[]},\"on_quorum_loss\":\"stop\",\"could_run_twice\":null,"
	       "\"failover\":null}");
	json_decref(s);
	g->list[SHOWN_WEB].is = QD_GROUP_IS_STARTING;
	s = parsed(qd_json_status(snapshot, g));
	equals(json_object_get(s, "health"), "\"degraded\"");
	equals(json_object_get(json_array_get(json_object_get(s, "warnings"), 0), "text"),
	       "\"1 of 2 groups is not as wanted: web. \\\"quorumctl why\\\" says why.\"");
	json_decref(s);
	s = parsed(qd_json_why(snapshot, g));
	const json_t *sentences = json_object_get(s, "sentences");
	equals(json_array_get(sentences, 0), "\"Group web starts on beta.\"");
	json_decref(s);
}

static void what_is_not_known(void)
{
	static const struct {
		enum qd_group_why why;
		const char *state, *left_alone;
	} rows[] = {
		{QD_WHY_UNREPORTED, "\"unknown\"", "null"},
		{QD_WHY_MAINTENANCE, "\"unknown\"", "true"},
		{QD_WHY_OUTSIDE, "\"unknown\"", "false"},
		{QD_WHY_NOT_WANTED, "\"offline\"", "false"},
	};
	for (size_t i = 0; i < UNIT_COUNT(rows); i++) {
		unit_case("%s", qd_group_why_text(rows[i].why));
		fill();
		g->list[SHOWN_DB].why = rows[i].why;
		json_t *db = parsed(qd_json_group(snapshot, g, "db"));
		equals(json_object_get(db, "state"), rows[i].state);
		equals(json_object_get(db, "left_alone"), rows[i].left_alone);
		json_decref(db);
	}
}

static void warns_of_half_an_end(void)
{
	struct qd_table_group *web = (struct qd_table_group *)(void *)(table + 1) + SHOWN_WEB;
	for (uint8_t ends = 0; ends <= 1; ends++) {
		web->maintenance = 2;
		web->maintenance_ends = ends;
		fill();
		json_t *status = parsed(qd_json_status(snapshot, g));
		char *warnings = json_dumps(json_object_get(status, "warnings"), 0);
		UNIT_EQUAL(strstr(warnings, "quorumctl maintenance off beta") != NULL, ends);
		free(warnings);
		json_decref(status);
	}
	web->maintenance = web->maintenance_ends = 0;
}

static void expect_failover(const char *expected)
{
	char text[QD_WHY_TEXT_MAX];
	UNIT_EQUAL(qd_why_failover_text(snapshot, g, SHOWN_WEB, text, sizeof(text)), expected[0] != '\0');
	UNIT_TEXT(text, expected);
}

static void says_where_a_group_goes(void)
{
	struct qd_control_group_codes *web = &shown_codes(&shown)->list[SHOWN_WEB];
	fill();
	snapshot->views.header.votes = (struct qd_votes){.nodes = 7, .weight = {1, 1, 1}};
	expect_failover("");
	web->next = 1;
	expect_failover("If beta fails, group web goes to alpha.");
	snapshot->views.news_flags[2] = QD_NEWS_UNWRITABLE;
	expect_failover("If beta fails, group web has no node to go to: the state store of node gamma cannot "
			"be written.");
	snapshot->views.news_flags[2] = 0;
	snapshot->views.hears &= ~qd_set_of(1);
	snapshot->node_id = 2;
	expect_failover("If beta fails, group web has no node to go to: this node does not hear node alpha.");
	*web = (struct qd_control_group_codes){.why_none = QD_WHY_NOBODY,
					       .hang_guard = QD_HANG_GUARD_NOTHING};
	snapshot->views.header.votes.paused = qd_set_of(1);
	expect_failover("If beta fails, group web has no node to go to: node alpha is paused.");
	UNIT_TEXT(qd_why_failover(snapshot, g, SHOWN_WEB).kept_out_by, "nothing");
	unit_case("beta is not heard");
	web->is_unheard = 1;
	expect_failover("");
	UNIT_OK(!qd_why_group_is_good(g, SHOWN_WEB));
}

static void names_unfit_nodes(void)
{
	char text[QD_WHY_TEXT_MAX];
	fill();
	UNIT_OK(qd_why_unfit_code(snapshot, 2) == NULL);
	snapshot->views.news_flags[1] = QD_NEWS_LOSSY | QD_NEWS_FLAPS;
	snapshot->links[snapshot->link_count++] =
		(struct qd_control_link){.node = 2, .exchanges = 70, .lost = 30};
	UNIT_OK(qd_why_unfit(snapshot, 2, text, sizeof(text)));
	UNIT_TEXT(text, "Node beta is unfit, and is chosen last for groups: all its links lose packets. "
			"Check its cables and switch ports. The link between alpha and beta on network 0 has "
			"lost 30 of 100 heartbeats.");
	snapshot->views.news_flags[0] = QD_NEWS_FLAPS;
	snapshot->views.flaps_s = 17;
	UNIT_OK(qd_why_unfit(snapshot, 1, text, sizeof(text)) &&
		strstr(text, " This ends in 17 s, or by \"quorumctl node resume alpha\".") != NULL);
}

static const struct unit_test TESTS[] = {
	{"where a group goes if its node fails, or why nowhere", says_where_a_group_goes},
	{"an unfit node is named with its cause", names_unfit_nodes},
	{"status warns of a maintenance whose end has only begun", warns_of_half_an_end},
	{"what may still run is neither offline nor out of maintenance", what_is_not_known},
	{"a block is taken only when all in it may be used", whole_or_not},
	{"time that passes is no news, everything else is", what_is_news},
	{"what a group is, and why it is not as wanted, with the mend", says},
	{"programs go by the codes, whatever the sentences say", codes_decide},
	{"the codes of a quorumd of 0.3.0 are taken from its sentences", block_of_0_3_0_has_no_codes},
	{"what a person has stopped is as wanted, and said", says_what_is_stopped_by_hand},
	{"a group whose only resource stays failed is not said to run", says_that_nothing_runs},
	{"a group is in the way only on an owner of the one that waits", names_who_is_in_the_way},
	{"what failed everywhere is said with the last words of each node", says_who_failed_where},
	{"the documents of all groups and of one", documents},
	{"a cluster is healthy when every group is as wanted", health},
};

int main(void)
{
	table = shown_table();
	g = shown_groups(&shown);
	const int status = unit_run("t_control_groups", TESTS, UNIT_COUNT(TESTS));
	free(table);
	return status;
}
