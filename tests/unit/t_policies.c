/* SPDX-License-Identifier: Apache-2.0 */
/* Policies from the text of a configuration to where groups come to rest, on the stage on which `quorumctl plan` rehearses. */
#include "unit.h"

#include "conf/groups.h"
#include "doc_tables.h"
#include "group/groups_internal.h"
#include "tools/quorumctl/plan/model.h"

enum {
	ALPHA = 1,
	BETA,
	GAMMA,
	DELTA,
	TEXT_BYTES = 16384,
	WAIT_ROUNDS = 20, /* for the dead */
};

static struct qd_conf conf;
static struct qd_table *table;
static struct qd_case play;
static struct qd_plan_model stage;
static uint64_t drained;
static struct qd_plan_model_node nodes[DELTA + 1];

/* ------------------------------------------------ a cluster of four */

static void settle(void)
{
	UNIT_OK(qd_plan_model_settle(&stage));
}

static void new_view(uint32_t leader, uint32_t wait_rounds)
{
	stage.free_at = stage.round + wait_rounds;
	for (uint32_t id = ALPHA; id <= DELTA; id++)
		nodes[id].groups.drained = drained;
	qd_plan_model_membership(&stage, leader,
				 &(struct qd_votes){.nodes = conf.members, .paused = drained});
	settle();
}

static void boot(uint32_t id)
{
	const uint32_t hour = nodes[stage.leader].groups.hour;
	memset(&nodes[id], 0, sizeof(nodes[id]));
	stage.nodes[id] = &nodes[id];
	stage.alive |= qd_set_of(id);
	qd_groups_init(&nodes[id].groups, id);
	nodes[id].groups.hour = hour;
	UNIT_OK(qd_groups_configure(&nodes[id].groups, table));
	for (uint32_t i = 0; i < play.count; i++)
		qd_plan_model_report(&stage, id, i, QD_GROUP_IS_OFFLINE, QD_GROUP_IS_OFFLINE);
}

static void begin(const char *groups, uint32_t leader)
{
	static char yaml[2 * TEXT_BYTES];
	static struct qd_conf_messages messages;
	(void)snprintf(yaml, sizeof(yaml),
		       "cluster: demo\nnode: alpha\nkey_file: /k\nnodes:\n"
		       "  alpha: {id: 1, addresses: [10.0.0.1]}\n"
		       "  beta: {id: 2, addresses: [10.0.0.2]}\n"
		       "  gamma: {id: 3, addresses: [10.0.0.3]}\n"
		       "  delta: {id: 4, addresses: [10.0.0.4]}\n%s",
		       groups);
	const struct qd_conf_text text = {"f", yaml, strlen(yaml)};
	free(table);
	if (qd_conf_parse("f", yaml, text.len_bytes, &conf, &messages) != 0 ||
	    qd_conf_groups(&text, &conf, &table, &messages) != 0) {
		(void)printf("FAIL %s\n%s", messages.text[0], groups);
		exit(EXIT_FAILURE);
	}
	play.count = table->group_count;
	for (uint32_t i = 0; i < play.count; i++)
		play.groups[i].id = qd_table_groups(table)[i].id;
	stage = (struct qd_plan_model){.c = &play};
	drained = 0;
	for (uint32_t id = ALPHA; id <= DELTA; id++)
		boot(id);
	new_view(leader, 0);
}

static uint32_t index_of(const char *group)
{
	const struct qd_table_group *g = qd_table_find(table, qd_group_id(group));
	qd_assert(g != NULL);
	return (uint32_t)(g - qd_table_groups(table));
}

/* By the runners. 0: nowhere. */
static uint32_t node_of(uint32_t i)
{
	uint32_t node = 0;
	for (uint32_t id = qd_set_next(stage.alive, 0); id != 0; id = qd_set_next(stage.alive, id)) {
		if (nodes[id].instances[i].is != QD_GROUP_IS_ONLINE)
			continue;
		UNIT_EQUAL(node, 0);
		node = id;
	}
	return node;
}

static uint32_t where(const char *group)
{
	return node_of(index_of(group));
}

static void dies(uint32_t id)
{
	stage.alive &= ~qd_set_of(id);
	new_view(id == stage.leader ? qd_set_last(stage.alive) : stage.leader, WAIT_ROUNDS);
}

static void returns(uint32_t id)
{
	boot(id);
	nodes[id].groups.lease.breaks = 1; /* it has missed a view */
	new_view(stage.leader, 0);
}

static void drain(uint32_t id, bool on)
{
	drained = on ? drained | qd_set_of(id) : drained & ~qd_set_of(id);
	new_view(stage.leader, 0);
}

static void fails(const char *group)
{
	qd_plan_model_report(&stage, where(group), index_of(group), QD_GROUP_IS_STOPPING, QD_GROUP_IS_FAILED);
	settle();
}

static void order(const char *group, bool reset, uint32_t to)
{
	static struct qd_actions out;
	struct qd_groups_context t = {
		.g = &nodes[stage.leader].groups, .now = qd_plan_model_time(stage.round), .out = &out};
	const struct qd_event ev = {.kind = QD_EVENT_GROUP_ORDER,
				    .u.group_order = {.group = qd_group_id(group), .reset = reset, .to = to}};
	out.count = 0;
	qd_scheduler_order(&t, &ev);
	UNIT_EQUAL(out.list[0].u.reply, QD_REPLY_DONE);
	settle();
}

static void it_is(uint32_t hour)
{
	for (uint32_t id = ALPHA; id <= DELTA; id++)
		nodes[id].groups.hour = hour;
	settle();
}

/* ------------------------------------------------ the page */

/* The next cell of a row, without its blanks; NULL: there is none. */
static char *next_cell(char **at)
{
	char *cell = *at + 2;
	char *end = strncmp(*at, "| ", 2) == 0 ? strstr(cell, " |") : NULL;
	if (end == NULL)
		return NULL;
	*end = '\0';
	*at = end + 1;
	return cell;
}

static void happens(char *event)
{
	char *verb = strchr(event, ' ');
	qd_assert(verb != NULL);
	*verb++ = '\0';
	if (strcmp(verb, "dies") == 0)
		dies(qd_conf_node_find(&conf, event));
	else if (strcmp(verb, "returns") == 0)
		returns(qd_conf_node_find(&conf, event));
	else if (strcmp(verb, "is drained") == 0 || strcmp(verb, "is resumed") == 0)
		drain(qd_conf_node_find(&conf, event), strcmp(verb, "is drained") == 0);
	else if (strcmp(verb, "fails") == 0)
		fails(event);
	else if (strcmp(verb, "is moved") == 0)
		order(event, false, 0);
	else if (strncmp(verb, "is moved to ", strlen("is moved to ")) == 0)
		order(event, false, qd_conf_node_find(&conf, verb + strlen("is moved to ")));
	else if (strcmp(event, "it") == 0)
		it_is((uint32_t)strtoul(verb + strlen("is "), NULL, 10));
	else
		UNIT_TEXT(verb, "first");
}

/* Its columns are the groups, as they stand in the template. */
static void check_row(char *row)
{
	char *first = next_cell(&row);
	qd_assert(first != NULL);
	const bool head = strcmp(first, "then") == 0;
	if (!head)
		happens(first);
	for (uint32_t i = 0; i < play.count; i++) {
		const char *cell = next_cell(&row);
		const char *node = node_of(i) != 0 ? conf.nodes[node_of(i)].name : "-";
		UNIT_TEXT(head ? qd_table_text(table, qd_table_groups(table)[i].name) : node,
			  cell != NULL ? cell : "");
	}
	UNIT_OK(next_cell(&row) == NULL);
}

static void play_page(uint32_t leader, uint32_t slowest)
{
	static char yaml[TEXT_BYTES];
	char line[DOC_LINE_BYTES];
	uint32_t templates = 0, tables = 0;
	size_t len = 0;
	bool inside = false;
	FILE *page = fopen("docs/how-to/placement.md", "r");
	qd_assert(page != NULL);
	for (uint32_t number = 1; fgets(line, sizeof(line), page) != NULL; number++) {
		unit_case("docs/how-to/placement.md:%u, node %u leads", number, leader);
		if (strcmp(line, "## Farms\n") == 0) /* no template follows */
			break;
		if (strcmp(line, "```yaml\n") == 0) {
			inside = true;
			len = 0;
		} else if (inside && strcmp(line, "```\n") == 0) {
			inside = false;
			templates++;
			begin(yaml, leader);
			stage.slowest = slowest;
		} else if (inside) {
			qd_assert(len < sizeof(yaml));
			len += (size_t)snprintf(yaml + len, sizeof(yaml) - len, "%s", line);
		} else if (templates > 0 && strncmp(line, "| ", 2) == 0) {
			tables += strncmp(line, "| then ", strlen("| then ")) == 0 ? 1 : 0;
			check_row(line);
		}
	}
	(void)fclose(page); /* only read */
	UNIT_EQUAL(templates, 8);
	UNIT_EQUAL(tables, templates);
}

static void templates_do_what_the_page_says(void)
{
	for (uint32_t leader = ALPHA; leader <= DELTA; leader++)
		play_page(leader, 2 * (leader - 1));
}

/* ------------------------------------------------ classes */

static void any_common_class_counts(void)
{
	begin("groups:\n"
	      "  a: {script: /s, preferred_owners: alpha, anti_affinity_class_names: [x, y]}\n"
	      "  b: {script: /s, preferred_owners: [alpha, beta], anti_affinity_class_names: [z, y]}\n"
	      "  c: {script: /s, preferred_owners: [beta, alpha], anti_affinity_class_names: z}\n"
	      "  d: {script: /s, preferred_owners: alpha, anti_affinity_class_names: xy}\n",
	      DELTA);
	UNIT_EQUAL(where("a"), ALPHA);
	UNIT_EQUAL(where("b"), BETA);
	UNIT_EQUAL(where("c"), ALPHA);
	UNIT_EQUAL(where("d"), ALPHA);
	unit_case("a person may put them on one node, and nobody leaves for that");
	order("b", false, ALPHA);
	new_view(BETA, 0);
	UNIT_OK(where("a") == ALPHA && where("b") == ALPHA && where("c") == ALPHA);
}

/* Nobody is waited for, so the first one is placed in the very step in which the leader hears of the other. */
static void a_new_leader_knows_the_classes(void)
{
	begin("groups:\n"
	      "  a: {script: /s, preferred_owners: [alpha, delta, gamma], anti_affinity_class_names: x}\n"
	      "  b: {script: /s, preferred_owners: delta, anti_affinity_class_names: x}\n",
	      ALPHA);
	stage.alive &= ~qd_set_of(ALPHA);
	new_view(BETA, 0);
	UNIT_EQUAL(where("a"), GAMMA);
}

static void who_is_together_has_the_classes_of_all(void)
{
	begin("groups:\n"
	      "  other: {script: /s, preferred_owners: alpha, anti_affinity_class_names: x}\n"
	      "  a: {script: /s, preferred_owners: [alpha, beta, gamma]}\n"
	      "  b: {script: /s, together: a, anti_affinity_class_names: [x, y]}\n"
	      "  c: {script: /s, together: a, anti_affinity_class_names: y}\n",
	      DELTA);
	UNIT_OK(where("a") == BETA && where("b") == BETA && where("c") == BETA);
}

static void nobody_waits_for_the_end_of_a_stopped_chain(void)
{
	begin("groups:\n"
	      "  base: {script: /s, wanted: offline}\n"
	      "  middle: {script: /s, after: base}\n"
	      "  top: {script: /s, after: middle, owners: alpha}\n"
	      "  deep: {script: /s, after: [one, two], together: top, owners: beta}\n"
	      "  one: {script: /s, after: two}\n"
	      "  two: {script: /s}\n",
	      DELTA);
	UNIT_EQUAL(where("top"), 0);
	UNIT_EQUAL(where("deep"), BETA);
}

static void failback_minds_the_class(void)
{
	static const char groups[] =
		"groups:\n"
		"  a: {script: /s, owners: [alpha, beta], preferred_owners: alpha, failback: immediately,\n"
		"      anti_affinity_class_names: x}\n"
		"  b: {script: /s, owners: alpha, anti_affinity_class_names: x, priority: high}\n"
		"  c: {script: /s, owners: %s, anti_affinity_class_names: x, priority: high}\n";
	for (int all = 0; all <= 1; all++) {
		char text[sizeof(groups) + sizeof("gamma")];
		unit_case("%s", all ? "every owner runs the class" : "its node is free of it");
		(void)snprintf(text, sizeof(text), groups, all ? "beta" : "gamma");
		begin(text, DELTA);
		dies(ALPHA);
		UNIT_EQUAL(where("a"), BETA);
		returns(ALPHA);
		UNIT_EQUAL(where("a"), BETA);
	}
}

/* ------------------------------------------------ priorities */

static void starts_go_by_priority(void)
{
	static const char *const first_to_last[] = {"e", "c", "a", "f", "d", "b"};
	for (uint32_t leader = ALPHA; leader <= GAMMA; leader++) {
		begin("groups:\n"
		      "  a: {script: /s, owners: [beta, delta], preferred_owners: delta}\n"
		      "  b: {script: /s, owners: [beta, delta], preferred_owners: delta, priority: 1}\n"
		      "  c: {script: /s, owners: [beta, delta], preferred_owners: delta, priority: high}\n"
		      "  d: {script: /s, owners: [beta, delta], preferred_owners: delta, priority: low}\n"
		      "  e: {script: /s, owners: [beta, delta], preferred_owners: delta, priority: 9999}\n"
		      "  f: {script: /s, owners: [beta, delta], preferred_owners: delta}\n",
		      leader);
		dies(DELTA);
		for (uint32_t i = 0; i < UNIT_COUNT(first_to_last); i++)
			UNIT_EQUAL(nodes[BETA].instances[index_of(first_to_last[i])].turn, i + 1);
	}
}

/* ------------------------------------------------ another view */

static bool was_stopped(const char *group, uint32_t node)
{
	return nodes[node].instances[index_of(group)].stopped;
}

static void a_new_view_evicts_no_equal(void)
{
	for (uint32_t leader = ALPHA; leader <= DELTA; leader++) {
		unit_case("apart, node %u leads", leader);
		begin("groups:\n"
		      "  a: {script: /s, owners: [alpha, beta], preferred_owners: alpha, apart: b}\n"
		      "  b: {script: /s, owners: beta}\n",
		      DELTA);
		fails("a");
		new_view(leader, 0);
		UNIT_OK(where("a") == 0 && where("b") == BETA && !was_stopped("b", BETA));
		unit_case("together with apart, node %u leads", leader);
		begin("groups:\n"
		      "  db: {script: /s, owners: [beta, gamma], preferred_owners: gamma}\n"
		      "  index: {script: /s, together: db}\n"
		      "  tape: {script: /s, owners: beta, apart: index}\n",
		      DELTA);
		fails("db");
		UNIT_OK(where("db") == BETA && where("index") == 0 && where("tape") == BETA);
		new_view(leader, 0);
		UNIT_OK(where("db") == BETA && where("index") == 0 && where("tape") == BETA);
		UNIT_OK(!was_stopped("db", BETA) && !was_stopped("tape", BETA));
	}
}

/* So many others stand between them that members speak of the two in different packets. */
static void no_failback_before_all_is_said(void)
{
	static char text[TEXT_BYTES];
	size_t len = (size_t)snprintf(
		text, sizeof(text),
		"groups:\n"
		"  a: {script: /s, preferred_owners: [alpha, beta], failback: 22-6, apart: z}\n");
	for (uint32_t i = 0; i < QD_GROUP_MSGS_MAX; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len,
					"  g%u: {script: /s, wanted: offline}\n", i);
	(void)snprintf(text + len, sizeof(text) - len, "  z: {script: /s, owners: alpha}\n");
	begin(text, DELTA);
	it_is(12);
	dies(ALPHA);
	returns(ALPHA);
	UNIT_OK(where("a") == BETA && where("z") == ALPHA);
	/* Twice only the first of them comes, from each member. */
	struct qd_groups *g = &nodes[DELTA].groups;
	static struct qd_actions out;
	struct qd_groups_context t = {.g = g, .now = qd_plan_model_time(stage.round), .out = &out};
	qd_plan_model_membership(&stage, DELTA, &(struct qd_votes){.nodes = conf.members});
	g->hour = 22;
	qd_scheduler_tick(&t);
	for (int round = 0; round < 2; round++) {
		for (uint32_t id = ALPHA; id <= GAMMA; id++) {
			const struct qd_groups_context there = {.g = &nodes[id].groups, .now = t.now};
			const struct qd_group_msg word =
				qd_group_member_status(&there, qd_groups_find(there.g, qd_group_id("a")));
			qd_scheduler_status(&t, id, &word);
		}
		qd_scheduler_tick(&t);
	}
	settle();
	UNIT_OK(where("a") == BETA && !was_stopped("a", BETA) && where("z") == ALPHA);
}

static void a_reset_outlasts_the_view(void)
{
	for (uint32_t resets = ALPHA; resets <= BETA; resets++)
		for (uint32_t next = ALPHA; next <= GAMMA; next++) {
			unit_case("node %u leads, then node %u", resets, next);
			begin("groups: {a: {script: /s, owners: [alpha, delta], preferred_owners: alpha}}\n",
			      resets);
			fails("a");
			order("a", true, 0);
			UNIT_EQUAL(nodes[ALPHA].groups.slots[0].shown.why, QD_WHY_NONE);
			new_view(next, 0);
			fails("a");
			UNIT_EQUAL(where("a"), ALPHA);
		}
}

/* Its leader has decided nothing about it yet. */
static void a_reset_in_a_later_view_outlasts_it(void)
{
	begin("groups: {a: {script: /s, owners: [alpha, delta], preferred_owners: alpha}}\n", BETA);
	fails("a");
	fails("a");
	new_view(GAMMA, 0);
	order("a", true, 0);
	UNIT_EQUAL(where("a"), ALPHA);
	fails("a");
	UNIT_EQUAL(where("a"), DELTA);
}

static void a_late_reset_forgives_no_later_failure(void)
{
	static struct qd_actions out;
	static struct qd_msg late;
	struct qd_groups *g = &nodes[BETA].groups;
	begin("groups: {a: {script: /s, owners: [alpha, delta], preferred_owners: alpha}}\n", BETA);
	fails("a");
	struct qd_groups_context t = {.g = g, .now = qd_plan_model_time(stage.round), .out = &out};
	qd_scheduler_order(&t,
			   &(struct qd_event){.u.group_order = {.group = qd_group_id("a"), .reset = true}});
	g->round_at = QD_MONO_ZERO;
	qd_scheduler_tick(&t);
	late = out.sends[0];
	late.from = BETA;
	UNIT_EQUAL(late.to, ALPHA);
	settle();
	order("a", false, ALPHA);
	fails("a");
	t.g = &nodes[ALPHA].groups;
	out.count = out.send_count = 0;
	qd_group_member_plan(&t, &late);
	new_view(GAMMA, 0);
	fails("a");
	UNIT_EQUAL(where("a"), 0);
}

static void a_move_by_hand_outlasts_the_leader(void)
{
	static const char groups[] =
		"groups: {a: {script: /s, preferred_owners: [alpha, beta], failback: 22-6}}\n";
	for (uint32_t next = ALPHA; next <= DELTA; next++) {
		unit_case("from its preferred owner, then node %u leads", next);
		begin(groups, DELTA);
		it_is(22);
		order("a", false, GAMMA);
		new_view(next, 0);
		UNIT_EQUAL(where("a"), GAMMA);
		unit_case("while it waits for its hours, then node %u leads", next);
		begin(groups, DELTA);
		it_is(12);
		dies(ALPHA);
		returns(ALPHA);
		order("a", false, GAMMA);
		new_view(next, 0);
		it_is(22);
		UNIT_EQUAL(where("a"), GAMMA);
		unit_case("who returns after the move gets it, node %u leads", next);
		dies(ALPHA);
		returns(ALPHA);
		UNIT_EQUAL(where("a"), ALPHA);
		unit_case("a failover is no move by hand, then node %u leads", next);
		begin("groups: {a: {script: /s, preferred_owners: [alpha, beta, gamma], failback: 22-6}}\n",
		      DELTA);
		it_is(12);
		dies(ALPHA);
		returns(ALPHA);
		fails("a");
		UNIT_EQUAL(where("a"), GAMMA);
		order("a", false, where("a")); /* nor is one to where it is */
		new_view(next, 0);
		it_is(22);
		UNIT_EQUAL(where("a"), ALPHA);
	}
}

static const struct unit_test TESTS[] = {
	{"the templates do what their page says, whoever leads", templates_do_what_the_page_says},
	{"groups avoid each other if they have any class in common", any_common_class_counts},
	{"a group does not wait for a colocated one whose chain of bases is stopped",
	 nobody_waits_for_the_end_of_a_stopped_chain},
	{"a new leader hears where the class runs before it chooses", a_new_leader_knows_the_classes},
	{"groups that are together have the classes of all", who_is_together_has_the_classes_of_all},
	{"a group does not go back to its class", failback_minds_the_class},
	{"a node is told to start the more important group first", starts_go_by_priority},
	{"a new view pushes away no group that is as important", a_new_view_evicts_no_equal},
	{"a group does not go back before the leader has heard who is there", no_failback_before_all_is_said},
	{"a reset outlasts the view", a_reset_outlasts_the_view},
	{"so does one of a group that is nowhere", a_reset_in_a_later_view_outlasts_it},
	{"a packet of an earlier reset forgives no later failure", a_late_reset_forgives_no_later_failure},
	{"a move by hand outlasts the leader", a_move_by_hand_outlasts_the_leader},
};

int main(void)
{
	const int status = unit_run("t_policies", TESTS, UNIT_COUNT(TESTS));
	free(table);
	return status;
}
