/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/shell_groups_state.h"

#include "conf/groups.h"
#include "daemon/shell_log.h"
#include "quorumd/errors.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* ------------------------------------------------ which groups there are */

static const struct qd_table_group *find(const struct qd_shell_groups *g, uint32_t id)
{
	return g->table != NULL ? qd_table_find(g->table, id) : NULL;
}

static const char *name_of(const struct qd_shell_groups *g, uint32_t id)
{
	const struct qd_table_group *group = find(g, id);
	return group != NULL ? qd_table_text(g->table, group->name) : "that was removed";
}

static struct qd_group_reported_state *reported_of(struct qd_shell_groups *g, uint32_t id)
{
	const uint32_t at = qd_groups_index(&g->groups, id);
	return at < g->groups.count ? &g->reported[at] : NULL;
}

/* Aligns `reported` with the slots, of which there were `before`. Both lists are sorted by id. */
static void follow_slots(struct qd_shell_groups *g, uint32_t before)
{
	uint32_t retained = 0;
	for (uint32_t i = 0; i < before; i++)
		if (qd_groups_find(&g->groups, g->reported[i].id) != NULL)
			g->reported[retained++] = g->reported[i];
	for (uint32_t i = g->groups.count; i-- > 0;) {
		struct qd_group_reported_state *t = &g->reported[i];
		const uint32_t id = g->groups.slots[i].id;
		if (retained > 0 && g->reported[retained - 1].id == id) {
			*t = g->reported[--retained];
		} else {
			*t = (struct qd_group_reported_state){.id = id, .culprit = UINT32_MAX};
			(void)snprintf(t->name, sizeof t->name, "%s", name_of(g, id));
		}
	}
}

int qd_shell_groups_open(const struct qd_shell_groups_config *config, struct qd_shell_groups **out)
{
	struct qd_shell_groups *g = calloc(1, sizeof *g);
	*out = g;
	if (g == NULL)
		return -QD_ERR_NOMEM;
	g->config = *config;
	g->failover_timer.history = &g->history;
	qd_groups_init(&g->groups, config->conf->node_id);
	return qd_failover_log_open(&g->failover_log, config->conf, &g->history);
}

void qd_shell_groups_close(struct qd_shell_groups *g)
{
	if (g == NULL)
		return;
	qd_file_writer_close(g->failover_log.file);
	free(g->table);
	free(g->pending);
	free(g->unusable);
	qd_definitions_close(&g->earlier);
	free(g);
}

bool qd_shell_groups_in_maintenance(const struct qd_shell_groups *g)
{
	for (uint32_t i = 0; g->table != NULL && i < g->table->group_count; i++)
		if (qd_table_groups(g->table)[i].maintenance == g->table->node)
			return true;
	return false;
}

struct qd_mono qd_shell_groups_holdup(struct qd_shell_groups *g, struct qd_mono since, struct qd_mono now)
{
	if (g->table == NULL || g->holdup_logged)
		return QD_NEVER;
	const struct qd_holdup h = qd_groups_holdup(&g->groups, g->table);
	if (h.group == 0)
		return QD_NEVER;
	/* The leader orders each stop, and there may have been none just then. */
	const struct qd_mono by = qd_mono_add(since, qd_span_add(h.within, g->config.conf->times.takeover));
	if (qd_mono_before(now, by))
		return by;
	g->holdup_logged = true;
	qd_shell_log(QD_LEVEL_ERROR, "the shutdown waits for group %s, which %s", name_of(g, h.group),
		     qd_groups_find(&g->groups, h.group)->is == QD_GROUP_IS_STUCK
			     ? "cannot be stopped: stop it by hand, or fix its stop"
			     : "was not told to stop yet: \"quorumctl why\" says what it waits for");
	return QD_NEVER;
}

struct qd_mono qd_shell_groups_restart_at(const struct qd_shell_groups *g, struct qd_restart *restart)
{
	const uint32_t before = restart->group;
	const struct qd_mono at = qd_groups_restart_at(&g->groups, g->config.node, restart);
	if (restart->group != 0 && restart->group != before)
		qd_shell_log(QD_LEVEL_NOTICE, "the restart waits for group %s, which is being changed",
			     name_of(g, restart->group));
	return at;
}

void qd_shell_groups_apply(struct qd_shell_groups *g, struct qd_table *table)
{
	qd_definitions_add(&g->earlier, &g->groups, g->table);
	g->table = table;
	qd_conf_groups_sign(table, g->config.conf);
	g->history.table = table;
	qd_history_configure(&g->history, table->config);
	if (table->group_count > 0)
		qd_node_has_groups(g->config.node);
	const uint32_t before = g->groups.count;
	const bool all = qd_groups_configure(&g->groups, table);
	follow_slots(g, before);
	if (!all)
		qd_shell_log(QD_LEVEL_ERROR,
			     "groups: no room for all while those that were removed still run here: apply it "
			     "again");
	if (!g->config.node->retires)
		qd_runner_table(g->config.runner, table);
}

/* ------------------------------------------------ the runner */

static void order(struct qd_shell_groups *g, struct qd_action *a)
{
	const bool run = a->kind == QD_ACTION_RUN;
	const struct qd_order o = {
		.kind = qd_order_kind_of(qd_group_order_of(a).kind),
		.group = a->u.run.group,
		.turn = a->u.run.turn,
		.epoch = a->u.run.token,
	};
	if (a->u.run.pause)
		qd_shell_log(QD_LEVEL_NOTICE, "group %s: %s here", name_of(g, o.group),
			     run ? "resumed" : "suspended");
	else if (run)
		qd_shell_log(QD_LEVEL_NOTICE, "group %s: %s here, token %" PRIu64, name_of(g, o.group),
			     a->u.run.early ? "its disks are recovered" : "started", o.epoch);
	else
		qd_shell_log(QD_LEVEL_NOTICE, "group %s: %s here", name_of(g, o.group),
			     a->u.run.evict ? "evicted" : "stopped");
	qd_runner_order(g->config.runner, &o);
	a->kind = QD_ACTION_NONE;
}

/* Wall clock, for people only. */
static int64_t unix_ms(void)
{
	struct timespec now = {0};
	(void)clock_gettime(CLOCK_REALTIME, &now); /* cannot fail for this clock */
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

void qd_shell_groups_failed(struct qd_shell_groups *g, const struct qd_failure *failure)
{
	struct qd_failure f = *failure;
	f.node = g->config.conf->node_id;
	qd_history_note(&g->history, &f);
}

static uint32_t first_check(const struct qd_shell_groups *g, const struct qd_table_group *group)
{
	return qd_checks_first(g->table, (uint32_t)(group - qd_table_groups(g->table)));
}

void qd_shell_groups_checked(struct qd_shell_groups *g, const struct qd_runner_checks *checks)
{
	uint32_t at = 0;
	const struct qd_group_reported_state *t = reported_of(g, checks->group);
	if (t == NULL || qd_shell_groups_is_down((enum qd_group_is)t->here) ||
	    !qd_shell_groups_has(g, checks->group, checks->resource, &at))
		return;
	at += first_check(g, qd_table_find(g->table, checks->group));
	if (at >= QD_TABLE_RESOURCES_MAX)
		return;
	g->history.checks[at] = checks->times;
	g->history.checks[at].node = g->config.conf->node_id;
}

/* The group is down here: the node that runs it reports its checks. */
static void forget_checks(struct qd_shell_groups *g, uint32_t id)
{
	const struct qd_table_group *group = find(g, id);
	if (group == NULL)
		return;
	const uint32_t first = first_check(g, group);
	for (uint32_t i = first; i < first + group->count && i < QD_TABLE_RESOURCES_MAX; i++)
		if (g->history.checks[i].node == g->config.conf->node_id)
			g->history.checks[i] = (struct qd_check_times){0};
}

static void time_resources(struct qd_shell_groups *g, struct qd_timed_start *start,
			   const struct qd_runner_group *r)
{
	const struct qd_table_group *group = find(g, r->id);
	const struct qd_mono now = qd_clock_now();
	for (uint32_t i = 0; group != NULL && group->count == r->count && i < r->count; i++) {
		const char *name =
			qd_table_text(g->table, qd_table_resources(g->table)[group->first + i].name);
		qd_failover_timer_resource(&g->failover_timer, start, qd_group_id(name),
					   (enum qd_resource_state)r->states[i], now);
	}
}

/* The name of the resource that the report blames, in the table that the runner handles the group by; NULL: unknown. */
static const char *culprit_name(const struct qd_shell_groups *g, const struct qd_runner_group *r)
{
	const struct qd_table *table = g->table != NULL && g->table->config == r->definition
					       ? g->table
					       : qd_definitions_find(&g->earlier, r->definition);
	const struct qd_table_group *group = table != NULL ? qd_table_find(table, r->id) : NULL;
	if (group == NULL || group->count != r->count || r->culprit >= r->count)
		return NULL;
	return qd_table_text(table, qd_table_resources(table)[group->first + r->culprit].name);
}

static void note_failure(struct qd_shell_groups *g, const struct qd_group_reported_state *t,
			 const struct qd_runner_message *m)
{
	const struct qd_runner_group *r = &m->group;
	const bool is_evicted = r->reason == QD_REASON_EVICTED;
	if ((r->is != QD_GROUP_IS_FAILED && !is_evicted) || m->turn < qd_groups_find(&g->groups, r->id)->turn)
		return;
	if (!t->start.ordered && !is_evicted) /* it was on its way down for another reason */
		return;
	const char *name = culprit_name(g, r);
	if (name == NULL || (r->states[r->culprit] != QD_RESOURCE_FAILED && !is_evicted)) {
		qd_failover_timer_failed(&g->failover_timer, &t->start, 0, "");
		return;
	}
	/* The runner's sentence begins with "NAME: ", and the history names the resource in its own way. */
	const char *details = m->text + strnlen(m->text, strlen(name) + strlen(": "));
	qd_failover_timer_failed(&g->failover_timer, &t->start, qd_group_id(name), details);
}

bool qd_shell_groups_reported(struct qd_shell_groups *g, const struct qd_runner_message *m,
			      struct qd_event *ev)
{
	const struct qd_runner_group *r = &m->group;
	struct qd_group_reported_state *t = reported_of(g, r->id);
	if (t != NULL) {
		t->here_ms = r->since_unix_ms;
		t->here = (uint8_t)r->is;
		t->culprit = r->culprit;
		t->reason_code = r->reason;
		t->exposed = r->exposed;
		memcpy(t->resources, r->states, sizeof t->resources);
		(void)snprintf(t->reason, sizeof t->reason, "%s", m->text);
		time_resources(g, &t->start, r);
		note_failure(g, t, m);
	}
	if (qd_shell_groups_is_down(r->is))
		forget_checks(g, r->id);
	qd_runner_group_event(r, m->turn, ev);
	qd_change_note_leftover(&g->groups, ev);
	return t != NULL;
}

/* ------------------------------------------------ steps */

/* One line for each group that a previous quorumd started, once it is decided whether the group is adopted. */
static void log_adoptions(struct qd_shell_groups *g)
{
	for (uint32_t i = 0; i < g->groups.count; i++) {
		struct qd_group_slot *s = &g->groups.slots[i];
		if (!s->offered || (s->mine && !g->groups.lease.held))
			continue;
		s->offered = false;
		if (find(g, s->id) == NULL)
			continue;
		if (s->mine)
			qd_shell_log(QD_LEVEL_NOTICE, "group %s: adopted here, token %" PRIu64,
				     name_of(g, s->id), s->token);
		else
			qd_shell_log(
				QD_LEVEL_WARNING,
				"group %s: not adopted: its lease has ended, or another node may have had it",
				name_of(g, s->id));
	}
}

/* The leader's decisions, on every node. */
static void follow_plan(struct qd_shell_groups *g, struct qd_mono now)
{
	const struct qd_failover_timer_now instant = {now, unix_ms()};
	qd_failover_timer_leaving(&g->failover_timer, &g->config.node->cluster);
	qd_failover_timer_nodes(&g->failover_timer, &g->config.node->links, &g->groups.lease, now);
	for (uint32_t i = 0; i < g->groups.count; i++) {
		const struct qd_group_slot *s = &g->groups.slots[i];
		struct qd_group_reported_state *t = &g->reported[i];
		const uint8_t why = s->shown.node != 0 ? 0 : s->shown.why;
		qd_failover_timer_group(&g->failover_timer, &t->start, &g->groups, s, instant);
		const bool awaits_takeover = qd_groups_awaits_takeover(&g->groups, s);
		if (awaits_takeover && !t->awaits_takeover)
			qd_runner_order(g->config.runner,
					&(struct qd_order){.kind = QD_ORDER_GROUP_PROBE, .group = s->id});
		t->awaits_takeover = awaits_takeover;
		/* Its node is gone: that is known before the first decision of the view. */
		if (s->shown.token == 0 && (t->node == 0 || why != QD_WHY_OUTSIDE))
			continue;
		const bool moved = t->node != s->shown.node || t->why != why;
		if (moved || t->is != s->shown.is)
			t->seen_ms = t->seen ? unix_ms() : 0;
		t->seen = true;
		t->is = s->shown.is;
		if (!moved)
			continue;
		t->node = s->shown.node;
		t->why = why;
		if (s->shown.node != 0)
			qd_shell_log(QD_LEVEL_NOTICE, "group %s: belongs to %s", name_of(g, s->id),
				     g->config.conf->nodes[s->shown.node].name);
		else
			qd_shell_log(qd_group_is_given_up(why) ? QD_LEVEL_ERROR : QD_LEVEL_NOTICE,
				     "group %s: nowhere: %s", name_of(g, s->id),
				     qd_group_why_text((enum qd_group_why)why));
	}
}

static const char *reset_text(enum qd_reset_bar bar)
{
	static const char *const texts[] = {
		[QD_RESET_BAR_USELESS] = "",
		[QD_RESET_BAR_NONE] = ". If that lasts, the machine is reset",
		[QD_RESET_BAR_NO_WATCHDOG] =
			". Without a watchdog, only a repair or the power switch frees the group",
		[QD_RESET_BAR_REPEATS] =
			". The machine is not reset, because the group was stuck elsewhere, too",
		[QD_RESET_BAR_RESIDENT] = ". The machine is not reset, because another group cannot leave it",
		[QD_RESET_BAR_OTHERS] =
			". The machine is not reset, because the other nodes need it or are unfit",
	};
	return texts[bar];
}

/* Trouble that needs an administrator, or that the list of groups does not show. Other nodes cannot see its cause. */
static void note_trouble(struct qd_shell_groups *g)
{
	struct qd_trouble *trouble = &g->history.trouble[g->groups.node_id];
	char *text = trouble->text;
	text[0] = '\0';
	if (g->groups.lease.out)
		(void)snprintf(text, QD_HISTORY_REASON_MAX,
			       "nobody knows what still runs, since quorum-runner is gone or a stop failed: "
			       "restart quorumd there, or reset that machine");
	for (uint32_t i = 0; i < g->groups.count && text[0] == '\0'; i++) {
		const struct qd_group_slot *s = &g->groups.slots[i];
		const struct qd_group_reported_state *t = &g->reported[i];
		if (s->is == QD_GROUP_IS_STUCK)
			(void)snprintf(text, QD_HISTORY_REASON_MAX, "group %s%s cannot be stopped%s%.140s%s",
				       t->name, s->known ? "" : ", which was removed,",
				       t->reason[0] != '\0' ? ": " : "", t->reason,
				       reset_text(g->groups.reset_bar));
	}
	for (uint32_t i = 0; i < g->groups.leftover_count && text[0] == '\0'; i++)
		if (qd_groups_find(&g->groups, g->groups.leftovers[i]) == NULL)
			(void)snprintf(text, QD_HISTORY_REASON_MAX,
				       "a group that was removed before quorumd started has not stopped: its "
				       "log names it");
	trouble->code = text[0] != '\0' ? QD_TROUBLE_NEEDS_PERSON : QD_TROUBLE_NONE;
	for (uint32_t i = 0; i < g->groups.count && trouble->code == QD_TROUBLE_NONE; i++) {
		if (g->groups.slots[i].known || qd_shell_groups_is_down(g->groups.slots[i].is))
			continue;
		trouble->code = QD_TROUBLE_STILL_STOPS;
		(void)snprintf(text, QD_HISTORY_REASON_MAX,
			       "group %s, which was removed, has not stopped yet", g->reported[i].name);
	}
}

/* The scheduler's other inputs: which nodes are drained, and the hour of the day. */
static void observe(struct qd_shell_groups *g)
{
	const struct qd_conf *c = g->config.conf;
	const time_t now = (time_t)(unix_ms() / 1000);
	struct tm local = {0};
	g->groups.drained = 0;
	for (uint32_t id = qd_set_next(c->members, 0); id != 0; id = qd_set_next(c->members, id))
		g->groups.drained |= c->nodes[id].drained ? qd_set_of(id) : 0;
	if (localtime_r(&now, &local) != NULL)
		g->groups.hour = (uint32_t)local.tm_hour;
}

void qd_shell_groups_step(struct qd_shell_groups *g, bool stale, const struct qd_event *ev,
			  struct qd_actions *out)
{
	g->groups.stale = stale || g->pending != NULL;
	if (g->groups.lease.leads)
		observe(g);
	const bool retired = g->config.node->retires;
	qd_groups_step(&g->groups, g->config.node, ev, out);
	if (retired && !g->config.node->retires)
		qd_runner_table(g->config.runner, g->table);
	for (uint32_t i = 0; i < out->count; i++)
		if (out->list[i].kind == QD_ACTION_RUN || out->list[i].kind == QD_ACTION_HALT)
			order(g, &out->list[i]);
	log_adoptions(g);
	follow_plan(g, ev->now);
	note_trouble(g);
	qd_file_writer_tick(g->failover_log.file, ev->now);
	if (g->pending != NULL && !stale && qd_groups_is_agreed(&g->groups, g->config.conf->groups_digest)) {
		qd_shell_groups_apply(g, g->pending);
		g->pending = NULL;
	}
}

struct qd_mono qd_shell_groups_deadline(const struct qd_shell_groups *g)
{
	return qd_groups_deadline(&g->groups, g->config.node);
}

/* ------------------------------------------------ clients */

const struct qd_table *qd_shell_groups_table(const struct qd_shell_groups *g)
{
	return g != NULL ? g->table : NULL;
}

struct qd_history *qd_shell_groups_history(struct qd_shell_groups *g)
{
	return &g->history;
}

const struct qd_groups *qd_shell_groups_core(const struct qd_shell_groups *g)
{
	return &g->groups;
}

bool qd_shell_groups_has(const struct qd_shell_groups *g, uint32_t group, uint32_t resource, uint32_t *at)
{
	const struct qd_table_group *of = find(g, group);
	for (*at = 0; of != NULL && *at < of->count; ++*at) {
		const struct qd_table_resource *r = &qd_table_resources(g->table)[of->first + *at];
		if (qd_group_id(qd_table_text(g->table, r->name)) == resource)
			return true;
	}
	return false;
}

bool qd_shell_groups_resource(struct qd_shell_groups *g, const struct qd_order *o, char *why, size_t why_cap)
{
	struct qd_control_group shown;
	uint32_t at = 0;
	const uint32_t group = o->group, resource = o->resource;
	const bool reset = o->kind == QD_ORDER_RESOURCE_RESET;
	const char *verb = o->kind == QD_ORDER_RESOURCE_FAIL ? "fail" : "restart";
	if (resource != 0 && !qd_shell_groups_has(g, group, resource, &at)) {
		(void)snprintf(why, why_cap, "its configuration has no such resource yet: ask again");
		return false;
	}
	(void)qd_shell_groups_show_one(g, QD_MONO_ZERO, group, &shown);
	while (resource == 0 && at + 1 < QD_RESOURCES_MAX && shown.resources[at] != QD_RESOURCE_ONLINE)
		at++;
	const struct qd_table_group *found = find(g, group);
	if (!reset && found != NULL && found->maintenance != 0) {
		(void)snprintf(
			why, why_cap,
			"it is in maintenance there: \"quorumctl maintenance off %s --group %s\" first",
			g->config.conf->nodes[found->maintenance].name, qd_table_key(g->table, found));
		return false;
	}
	if (!reset && shown.resources[at] != QD_RESOURCE_ONLINE) {
		const char *state = qd_resource_state_name(shown.resources[resource != 0 ? at : 0]);
		(void)snprintf(why, why_cap, "it is %s there, and only what is online can %s", state, verb);
		return false;
	}
	if (reset)
		qd_shell_log(QD_LEVEL_NOTICE, "group %s: failures are cleared by hand", name_of(g, group));
	else
		qd_shell_log(QD_LEVEL_NOTICE, "group %s: %s %ss by hand", name_of(g, group),
			     resource != 0 ? "a resource" : "it", verb);
	if (reset)
		qd_history_forget(&g->history, group, resource);
	qd_runner_order(g->config.runner, o);
	return true;
}
