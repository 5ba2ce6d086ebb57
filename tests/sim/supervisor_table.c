/* SPDX-License-Identifier: Apache-2.0 */
/* Which groups the simulated machines have: drawn by seed, made into the table that quorumd makes. */
#include "sim/sim.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ------------------------------------------------ configuration */

static uint64_t draw_owners(struct sim *s)
{
	const uint64_t all = (1ull << s->o.nodes) - 1;
	const uint64_t some = qd_rand_u64(&s->rand) & all;
	return sim_chance(s, 160) || some == 0 ? all : some;
}

static void draw_rules(struct sim *s, uint32_t group)
{
	struct sim_groups *c = &s->c.groups;
	for (uint32_t i = 0; i < c->parts[group]; i++)
		s->room.rules[group][i] = (struct qd_resource_rule){
			.needs = i > 0 && sim_chance(s, 192) ? 1ull << sim_below(s, i) : 0,
			.start_timeout = qd_span_ms(5000),
			.stop_timeout = qd_span_ms(2000),
			/* A short one would hide a resume that hangs. */
			.check_timeout = qd_span_ms(s->o.c.lost_array ? 30000 : 1000),
			.looks_alive_interval = qd_span_ms(5000),
			.is_alive_interval = qd_span_ms(20000),
			.standby_interval = qd_span_ms(5000),
			.restart_delay = qd_span_ms(s->o.seed % 7 < 2 ? 0 : 500),
			.restart_period = qd_span_ms(60000),
			.restart_threshold = (uint32_t)sim_below(s, 3),
			.restart_action = sim_chance(s, 32) ? QD_RESTART_HERE : QD_RESTART_AND_MOVE,
		};
}

/* In one seed of eight, and without a draw: the others stay what they are. */
static void give_reactions(struct sim *s, uint32_t group)
{
	for (uint32_t i = 0; s->o.seed % 8 == 7 && i < s->c.groups.parts[group]; i++) {
		struct qd_resource_rule *rule = &s->room.rules[group][i];
		const uint64_t n = s->o.seed / 8 + group + i;
		rule->terminate_timeout = qd_span_ms(n % 2 == 0 ? 4000 : 1500);
		rule->on_failure.by_cause[QD_CAUSE_MONITOR] = (uint8_t)(n % QD_REACT_COUNT);
		rule->on_failure.by_cause[QD_CAUSE_START] = (uint8_t)(n / 2 % QD_REACT_COUNT);
		rule->on_failure.statuses[0] = SIM_FATAL_STATUS;
		rule->on_failure.by_status[0] = QD_REACT_MOVE;
	}
}

/* In one seed of three the first resource is a disk, and all but the last that need nothing else are behind it. */
static void put_behind(struct sim *s, uint32_t group)
{
	struct qd_resource_rule *rules = s->room.rules[group];
	uint64_t behind = 0;
	for (uint32_t i = 0; s->o.seed % 3 == 0 && i + 1 < s->c.groups.parts[group]; i++) {
		rules[i].behind = i == 0 || (rules[i].needs != 0 && (rules[i].needs & ~behind) == 0);
		behind |= (uint64_t)rules[i].behind << i;
	}
}

/* The texts of every table. A list ends with an empty text. */
struct texts {
	char none[1];
	char parts[SIM_PARTS_MAX][3];
	char disk[sizeof "quorumd:disk"], filesystem[sizeof "quorumd:filesystem"],
		address[sizeof "quorumd:address"];
	char program[sizeof "/service"];
	char tests[sizeof "tcp=1" + 1];
	char shared[sizeof "device=shared" + 1];
	char groups[SIM_GROUPS_MAX]
		   [sizeof "device=g199" + 1]; /* the parameter of each resource, with its group's name */
};

#define TEXT_AT(member) ((uint32_t)offsetof(struct texts, member))

uint32_t supervisor_shared_parameters(void)
{
	return TEXT_AT(shared);
}

static uint32_t parameters_of(uint32_t group)
{
	return TEXT_AT(groups) + group * (uint32_t)sizeof((struct texts){0}.groups[0]);
}

static void write_texts(struct texts *texts, uint32_t count)
{
	*texts = (struct texts){.disk = "quorumd:disk",
				.filesystem = "quorumd:filesystem",
				.address = "quorumd:address",
				.program = "/service",
				.tests = "tcp=1",
				.shared = "device=shared"};
	for (uint32_t i = 0; i < SIM_PARTS_MAX; i++)
		memcpy(texts->parts[i], (char[]){'r', (char)('0' + i)}, 2);
	for (uint32_t i = 0; i < count; i++)
		(void)snprintf(texts->groups[i], sizeof texts->groups[i], "device=g%u", (uint8_t)i);
}

static struct qd_table_resource resource_of(const struct sim *s, uint32_t group, uint32_t part)
{
	const struct qd_resource_rule *rule = &s->room.rules[group][part];
	const uint32_t fenced = part == 0 ? TEXT_AT(disk) : TEXT_AT(filesystem);
	return (struct qd_table_resource){.name = TEXT_AT(parts) + 3 * part,
					  .kind = agents_kind(s, group, part),
					  .agent = rule->suspend_by == QD_SUSPEND_FENCE	  ? fenced
						   : rule->suspend_by == QD_SUSPEND_AGENT ? TEXT_AT(address)
											  : TEXT_AT(program),
					  .parameters = parameters_of(group),
					  .tests = agents_has_tests(s, group, part) ? TEXT_AT(tests) : 0,
					  .line = part,
					  .rule = *rule};
}

const struct qd_table *supervisor_table_of(const struct sim *s, const struct sim_text *text)
{
	return (const struct qd_table *)(const void *)s->room.table[text->lacks & 1];
}

const struct qd_table *supervisor_all_groups(const struct sim *s)
{
	return (const struct qd_table *)(const void *)s->room.table[0];
}

static void set_group(struct sim *s, struct qd_table_group *g, uint32_t group)
{
	const struct sim_groups *c = &s->c.groups;
	const uint32_t best = (uint32_t)sim_below(s, s->o.nodes) + 1;
	const uint32_t next = best % s->o.nodes + 1;
	uint32_t listed = 0;
	if (group < c->instances) {
		g->farm = 1;
		g->instance = group + 1;
		g->owners = qd_set_all();
		return;
	}
	if (qd_set_has(c->owners[group], best))
		g->preferred[listed++] = (uint8_t)best;
	if (qd_set_has(c->owners[group], next) && next != best)
		g->preferred[listed] = (uint8_t)next;
	g->failback = c->failback[group];
}

/* The same block that quorumd makes of its configuration. */
static void make_table(struct sim *s, uint32_t variant)
{
	struct texts texts;
	struct sim_groups *c = &s->c.groups;
	struct qd_table *t = (struct qd_table *)(void *)s->room.table[variant];
	const uint32_t count = c->count - variant;
	*t = (struct qd_table){.version = QD_TABLE_VERSION, .group_count = count, .maintenance_min = 60};
	for (uint32_t i = 0; i < count; i++)
		t->resource_count += c->parts[i];
	write_texts(&texts, c->count);
	t->text_bytes = parameters_of(c->count);
	t->bytes = (uint32_t)qd_table_bytes(t->group_count, t->resource_count, t->text_bytes);
	qd_assert(t->bytes <= sizeof(s->room.table[0]));
	struct qd_table_group *groups = (struct qd_table_group *)(void *)(t + 1);
	struct qd_table_resource *resources = (struct qd_table_resource *)(void *)(groups + count);
	uint32_t first = 0;
	memcpy(resources + t->resource_count, &texts, t->text_bytes);
	for (uint32_t i = 0; i < count; i++) {
		groups[i] = (struct qd_table_group){
			.name = parameters_of(i) + (uint32_t)strlen("device="),
			.line = i,
			.first = first,
			.count = c->parts[i],
			.owners = c->owners[i],
			.wanted = 1,
			.at_challenge = challenge_is_asked(s),
			.retry_period = qd_span_ms(
				(int64_t)sim_between(s, SIM_FAILED_MIN_S, SIM_FAILED_MAX_S) * 1000),
			.failover_period = qd_span_ms(200000),
			.failover_threshold = c->reasons[i].failover_threshold,
		};
		groups[i].id = c->ids[i] = qd_group_id(qd_table_text(t, groups[i].name));
		set_group(s, &groups[i], i);
		for (uint32_t k = 0; k < c->parts[i]; k++)
			resources[first + k] = resource_of(s, i, k);
		first += c->parts[i];
	}
	constraints_fill(s, groups, count);
	qd_assert(qd_table_check(t, t->bytes));
}

/* The first text has the service under its first name. */
static void make_twins(struct sim *s)
{
	struct sim_groups *c = &s->c.groups;
	const uint32_t last = c->count - 1;
	c->parts[last] = c->parts[last - 1];
	c->suspends[last] = c->suspends[last - 1];
	c->reasons[last].removed = true;
	memcpy(s->room.rules[last], s->room.rules[last - 1], sizeof(s->room.rules[last]));
	s->room.texts[0].lacks = 1;
	s->room.texts[0].holders[definitions_thing(s, last)][0] = (uint8_t)last;
}

void supervisor_set_up(struct sim *s)
{
	struct sim_groups *c = &s->c.groups;
	memset(c, 0, sizeof(*c));
	s->room.texts[0] = (struct sim_text){0};
	if (!s->o.c.groups)
		return;
	s->cover->has_groups = true;
	const bool few = s->o.c.group_count == 0;
	const uint32_t most = sim_chance(s, 8) ? SIM_MORE_GROUPS : SIM_FEW_GROUPS;
	c->count = few ? 1 + (uint32_t)sim_below(s, most) : s->o.c.group_count;
	c->instances = s->o.c.farm ? s->o.nodes : 0;
	c->count += few ? c->instances : 0;
	c->twins = few && s->o.seed % 10 < 2 && fault_on(s, SIM_FAULT_CHANGE_TEXT);
	c->count += c->twins ? 1 : 0;
	for (uint32_t i = 0; i < c->count; i++) {
		c->parts[i] = few ? 1 + (uint32_t)sim_below(s, SIM_FEW_PARTS)
				  : (SIM_ALL_PARTS + i) / SIM_GROUPS_MAX;
		c->owners[i] = i < c->instances ? qd_set_of(i + 1) : draw_owners(s);
		c->online_t[i] = SIM_NEVER;
		c->machine[i] = SIM_MACHINES_MAX;
		draw_rules(s, i);
		if (i >= c->instances)
			put_behind(s, i);
		give_reactions(s, i);
		suspension_draw(s, i);
		c->reasons[i].failover_threshold =
			sim_chance(s, 64) ? (int64_t)sim_below(s, 2) : QD_FAILOVERS_BY_NODES;
		const uint32_t when = (uint32_t)sim_below(s, 3);
		/* A failback that is still to come would not be the death's doing. */
		const bool stays = when == 0 || i < c->instances || s->o.c.returns;
		c->failback[i] = stays ? 0 : when == 1 ? QD_ALL_HOURS : 0xfff;
	}
	if (c->twins)
		make_twins(s);
	notes_free_all();
	for (uint32_t i = 0; i < s->o.machines; i++)
		supervisor_clear(s, &s->machines[i]);
	c->drains = sim_chance(s, 128);
	constraints_draw(s);
	make_table(s, 0);
	make_table(s, 1);
	maintain_set_up(s);
	status_check(s);
}
