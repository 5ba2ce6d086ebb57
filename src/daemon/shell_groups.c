/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/shell_groups_state.h"

#include "conf/groups.h"
#include "daemon/adoption_log.h"
#include "quorumd/errors.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

__attribute__((format(printf, 3, 4))) static void log_line(struct qd_shell_groups *g,
							   enum qd_trace_level level, const char *format, ...)
{
	char text[QD_TRACE_TEXT_MAX];
	va_list args;
	va_start(args, format);
	(void)vsnprintf(text, sizeof text, format, args); /* a cut line is still a line */
	va_end(args);
	g->config.log_fn(g->config.context, level, text);
}

/* ------------------------------------------------ which groups there are */

static const char *name_of(const struct qd_shell_groups *g, uint32_t id)
{
	const struct qd_table_group *group = g->table != NULL ? qd_table_find(g->table, id) : NULL;
	return group != NULL ? qd_table_text(g->table, group->name) : "that was removed";
}

static struct qd_group_reported_state *reported_of(struct qd_shell_groups *g, uint32_t id)
{
	const uint32_t at = qd_groups_index(&g->groups, id);
	return at < g->groups.count ? &g->reported[at] : NULL;
}

/* There were so many slots before; both lists are sorted by id. */
static void follow_slots(struct qd_shell_groups *g, uint32_t before)
{
	uint32_t kept = 0;
	for (uint32_t i = 0; i < before; i++)
		if (qd_groups_find(&g->groups, g->reported[i].id) != NULL)
			g->reported[kept++] = g->reported[i];
	for (uint32_t i = g->groups.count; i-- > 0;) {
		struct qd_group_reported_state *t = &g->reported[i];
		const uint32_t id = g->groups.slots[i].id;
		if (kept > 0 && g->reported[kept - 1].id == id) {
			*t = g->reported[--kept];
		} else {
			*t = (struct qd_group_reported_state){.id = id, .culprit = UINT32_MAX};
			(void)snprintf(t->name, sizeof t->name, "%s", name_of(g, id));
		}
	}
}

uint32_t qd_shell_groups_id(const struct qd_shell_groups *g, const char *name)
{
	const uint32_t id = qd_group_id(name);
	return g->table != NULL && qd_table_find(g->table, id) != NULL ? id : 0;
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
	const struct qd_failover_log_config failover_log = {config->conf->state_dir, config->conf->node_id,
							    &g->history, config->log_fn, config->context};
	return qd_failover_log_open(&failover_log, &g->failover_log);
}

void qd_shell_groups_close(struct qd_shell_groups *g)
{
	if (g == NULL)
		return;
	qd_failover_log_close(g->failover_log);
	free(g->table);
	free(g->held);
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
	if (g->table == NULL || g->said_holdup)
		return QD_NEVER;
	const struct qd_holdup h = qd_groups_holdup(&g->groups, g->table);
	if (h.group == 0)
		return QD_NEVER;
	/* The leader orders each stop, and there may have been none just then. */
	const struct qd_mono by = qd_mono_add(since, qd_span_add(h.within, g->config.conf->times.takeover));
	if (qd_mono_before(now, by))
		return by;
	g->said_holdup = true;
	log_line(g, QD_LEVEL_ERROR, "the shutdown waits for group %s, which %s", name_of(g, h.group),
		 qd_groups_find(&g->groups, h.group)->is == QD_GROUP_IS_STUCK
			 ? "cannot be stopped: stop it by hand, or fix its stop"
			 : "was not told to stop yet: \"quorumctl why\" says what it waits for");
	return QD_NEVER;
}

void qd_shell_groups_apply(struct qd_shell_groups *g, struct qd_table *table)
{
	qd_definitions_add(&g->earlier, &g->groups, g->table);
	g->table = table;
	qd_conf_groups_sign(table, g->config.conf);
	qd_history_configure(&g->history, table->config);
	if (table->group_count > 0)
		qd_node_has_groups(g->config.node);
	const uint32_t before = g->groups.count;
	const bool all = qd_groups_configure(&g->groups, table);
	follow_slots(g, before);
	if (!all)
		log_line(g, QD_LEVEL_ERROR,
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
		.kind = a->u.run.pause	 ? (run ? QD_ORDER_GROUP_RESUME : QD_ORDER_GROUP_SUSPEND)
			: !run		 ? (a->u.run.evict ? QD_ORDER_GROUP_EVICT : QD_ORDER_GROUP_STOP)
			: a->u.run.early ? QD_ORDER_GROUP_RECOVER
					 : QD_ORDER_GROUP_START,
		.group = a->u.run.group,
		.turn = a->u.run.turn,
		.epoch = a->u.run.token,
	};
	if (a->u.run.pause)
		log_line(g, QD_LEVEL_NOTICE, "group %s: %s here", name_of(g, o.group),
			 run ? "resumed" : "suspended");
	else if (run)
		log_line(g, QD_LEVEL_NOTICE, "group %s: %s here, token %" PRIu64, name_of(g, o.group),
			 a->u.run.early ? "its disks are recovered" : "started", o.epoch);
	else
		log_line(g, QD_LEVEL_NOTICE, "group %s: %s here", name_of(g, o.group),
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

static bool is_down(enum qd_group_is is)
{
	return is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED;
}

static uint32_t first_check(const struct qd_shell_groups *g, const struct qd_table_group *group)
{
	return qd_checks_first(g->table, (uint32_t)(group - qd_table_groups(g->table)));
}

void qd_shell_groups_checked(struct qd_shell_groups *g, const struct qd_runner_checks *checks)
{
	uint32_t at = 0;
	const struct qd_group_reported_state *t = reported_of(g, checks->group);
	if (t == NULL || is_down((enum qd_group_is)t->here) ||
	    !qd_shell_groups_has(g, checks->group, checks->resource, &at))
		return;
	at += first_check(g, qd_table_find(g->table, checks->group));
	if (at >= QD_TABLE_RESOURCES_MAX)
		return;
	g->history.checks[at] = checks->times;
	g->history.checks[at].node = g->config.conf->node_id;
}

/* It is down here: the node where it runs tells of its checks. */
static void forget_checks(struct qd_shell_groups *g, uint32_t id)
{
	const struct qd_table_group *group = g->table != NULL ? qd_table_find(g->table, id) : NULL;
	if (group == NULL)
		return;
	const uint32_t first = first_check(g, group);
	for (uint32_t i = first; i < first + group->count && i < QD_TABLE_RESOURCES_MAX; i++)
		if (g->history.checks[i].node == g->config.conf->node_id)
			g->history.checks[i] = (struct qd_check_times){0};
}

static void time_resources(struct qd_shell_groups *g, struct qd_timed_start *lap,
			   const struct qd_runner_group *r)
{
	const struct qd_table_group *group = g->table != NULL ? qd_table_find(g->table, r->id) : NULL;
	const struct qd_mono now = qd_clock_now();
	for (uint32_t i = 0; group != NULL && group->count == r->count && i < r->count; i++) {
		const char *name =
			qd_table_text(g->table, qd_table_resources(g->table)[group->first + i].name);
		qd_failover_timer_resource(&g->failover_timer, lap, qd_group_id(name),
					   (enum qd_resource_state)r->states[i], now);
	}
}

/* The runner's last words begin with the name of the resource that they are about. */
static void note_failure(struct qd_shell_groups *g, const struct qd_group_reported_state *t,
			 const struct qd_runner_message *m)
{
	const struct qd_runner_group *r = &m->group;
	const char *colon = strstr(m->text, ": ");
	const bool known =
		colon != NULL && r->culprit < r->count && r->states[r->culprit] == QD_RESOURCE_FAILED;
	char name[QD_CONF_NAME_MAX];
	if (r->is != QD_GROUP_IS_FAILED || m->turn < qd_groups_find(&g->groups, r->id)->turn)
		return;
	(void)snprintf(name, sizeof name, "%.*s", known ? (int)(colon - m->text) : 0, m->text);
	qd_failover_timer_failed(&g->failover_timer, &t->lap, known ? qd_group_id(name) : 0,
				 known ? colon + 2 : "");
}

bool qd_shell_groups_reported(struct qd_shell_groups *g, const struct qd_runner_message *m,
			      struct qd_event *ev)
{
	const struct qd_runner_group *r = &m->group;
	struct qd_group_reported_state *t = reported_of(g, r->id);
	if (t != NULL) {
		t->here_ms = t->here_ms == 0 || t->here != (uint8_t)r->is ? unix_ms() : t->here_ms;
		t->here = (uint8_t)r->is;
		t->culprit = r->culprit;
		memcpy(t->resources, r->states, sizeof t->resources);
		(void)snprintf(t->reason, sizeof t->reason, "%s", m->text);
		time_resources(g, &t->lap, r);
		note_failure(g, t, m);
	}
	if (is_down(r->is))
		forget_checks(g, r->id);
	ev->kind = QD_EVENT_GROUP_IS;
	ev->u.group_is.group = r->id;
	ev->u.group_is.is = (uint32_t)r->is;
	ev->u.group_is.pause = (uint32_t)r->pause;
	ev->u.group_is.harmless = r->harmless;
	ev->u.group_is.abandoned = r->abandoned;
	ev->u.group_is.evicted = r->evicted;
	ev->u.group_is.access = (uint32_t)r->access;
	ev->u.group_is.turn = m->turn;
	ev->u.group_is.token = r->token;
	ev->u.group_is.epoch = r->epoch;
	ev->u.group_is.definition = r->definition;
	ev->u.group_is.down = 0;
	for (uint32_t i = 0; i < r->count; i++)
		ev->u.group_is.down |= (uint64_t)(r->states[i] == QD_RESOURCE_OFFLINE) << i;
	qd_change_note_leftover(&g->groups, ev);
	return t != NULL;
}

/* ------------------------------------------------ steps */

/* The leader's decisions, on every node. */
static void log_moves(struct qd_shell_groups *g, struct qd_mono now)
{
	const struct qd_failover_timer_now instant = {now, unix_ms()};
	qd_failover_timer_leaving(&g->failover_timer, &g->config.node->cluster);
	qd_failover_timer_nodes(&g->failover_timer, &g->config.node->links, &g->groups.lease, now);
	for (uint32_t i = 0; i < g->groups.count; i++) {
		const struct qd_group_slot *s = &g->groups.slots[i];
		struct qd_group_reported_state *t = &g->reported[i];
		const uint8_t why = s->shown.node != 0 ? 0 : s->shown.why;
		qd_failover_timer_group(&g->failover_timer, &t->lap, &g->groups, s, instant);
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
			log_line(g, QD_LEVEL_NOTICE, "group %s: belongs to %s", name_of(g, s->id),
				 g->config.conf->nodes[s->shown.node].name);
		else
			log_line(g, qd_group_is_given_up(why) ? QD_LEVEL_ERROR : QD_LEVEL_NOTICE,
				 "group %s: nowhere: %s", name_of(g, s->id),
				 qd_group_why_text((enum qd_group_why)why));
	}
}

/* What only a person can end here, or no list of groups shows. The other nodes see no more of it than that a group does not come. */
static void note_trouble(struct qd_shell_groups *g)
{
	char *text = g->history.trouble[g->groups.node_id];
	text[0] = '\0';
	if (g->groups.lease.out)
		(void)snprintf(text, QD_HISTORY_REASON_MAX,
			       "nobody knows what still runs, since quorum-runner is gone or a stop failed: "
			       "restart quorumd there, or reset that machine");
	for (uint32_t i = 0; i < g->groups.count && text[0] == '\0'; i++) {
		const struct qd_group_slot *s = &g->groups.slots[i];
		const struct qd_group_reported_state *t = &g->reported[i];
		if (s->is == QD_GROUP_IS_STUCK)
			(void)snprintf(text, QD_HISTORY_REASON_MAX, "group %s%s cannot be stopped: %.140s",
				       t->name, s->known ? "" : ", which was removed,", t->reason);
	}
	for (uint32_t i = 0; i < g->groups.leftover_count && text[0] == '\0'; i++)
		if (qd_groups_find(&g->groups, g->groups.leftovers[i]) == NULL)
			(void)snprintf(text, QD_HISTORY_REASON_MAX,
				       "a group that was removed before quorumd started has not stopped: its "
				       "log names it");
	for (uint32_t i = 0; i < g->groups.count && text[0] == '\0'; i++)
		if (!g->groups.slots[i].known && !is_down(g->groups.slots[i].is))
			(void)snprintf(text, QD_HISTORY_REASON_MAX, "group %s" QD_GROUP_STILL_STOPS,
				       g->reported[i].name);
}

/* What the leader goes by besides: who is drained, and the hour of the day. */
static void observe(struct qd_shell_groups *g)
{
	const struct qd_conf *c = g->config.conf;
	struct timespec now = {0};
	struct tm local = {0};
	(void)clock_gettime(CLOCK_REALTIME, &now); /* cannot fail for this clock */
	g->groups.drained = 0;
	for (uint32_t id = qd_set_next(c->members, 0); id != 0; id = qd_set_next(c->members, id))
		g->groups.drained |= c->nodes[id].drained ? qd_set_of(id) : 0;
	if (localtime_r(&now.tv_sec, &local) != NULL)
		g->groups.hour = (uint32_t)local.tm_hour;
}

void qd_shell_groups_step(struct qd_shell_groups *g, bool stale, const struct qd_event *ev,
			  struct qd_actions *out)
{
	g->groups.stale = stale || g->held != NULL;
	if (g->groups.lease.leads)
		observe(g);
	const bool retired = g->config.node->retires;
	qd_groups_step(&g->groups, g->config.node, ev, out);
	if (retired && !g->config.node->retires)
		qd_runner_table(g->config.runner, g->table);
	for (uint32_t i = 0; i < out->count; i++)
		if (out->list[i].kind == QD_ACTION_RUN || out->list[i].kind == QD_ACTION_HALT)
			order(g, &out->list[i]);
	qd_adoption_log(&g->groups, g->table, &g->config);
	log_moves(g, ev->now);
	note_trouble(g);
	qd_failover_log_tick(g->failover_log, ev->now);
	if (g->held != NULL && !stale && qd_groups_is_agreed(&g->groups, g->config.conf->groups_digest)) {
		qd_shell_groups_apply(g, g->held);
		g->held = NULL;
	}
}

struct qd_mono qd_shell_groups_deadline(const struct qd_shell_groups *g)
{
	return qd_groups_deadline(&g->groups, g->config.node);
}

/* ------------------------------------------------ clients */

/* Nothing of it serves. Nodes of earlier releases are told of it by these states, too. */
static void show_suspended(const struct qd_shell_groups *g, const struct qd_group_slot *s,
			   struct qd_control_group *to)
{
	const bool resumes = s->pause == QD_PAUSE_RESUMES;
	to->suspended = resumes ? 0 : 1;
	to->here = resumes ? QD_GROUP_IS_STARTING : QD_GROUP_IS_STOPPING;
	to->is = to->node == g->groups.node_id ? to->here : to->is;
	for (uint32_t i = 0; i < QD_RESOURCES_MAX; i++)
		if (to->resources[i] == QD_RESOURCE_ONLINE)
			to->resources[i] = resumes ? QD_RESOURCE_STARTING : QD_RESOURCE_STOPPING;
}

static void show_one(const struct qd_shell_groups *g, struct qd_mono now, uint32_t id,
		     struct qd_control_group *to)
{
	*to = (struct qd_control_group){.id = id, .culprit = UINT32_MAX, .told_by = g->groups.node_id};
	const uint32_t at = qd_groups_index(&g->groups, id);
	if (at == g->groups.count)
		return;
	const struct qd_group_slot *s = &g->groups.slots[at];
	const struct qd_group_reported_state *t = &g->reported[at];
	to->node = s->shown.node;
	to->is = s->shown.is < QD_GROUP_IS_COUNT ? (enum qd_group_is)s->shown.is : QD_GROUP_IS_OFFLINE;
	to->why = qd_groups_shown_why(&g->groups, s);
	to->token = s->mine ? s->token : s->shown.token; /* a new leader has not heard of it yet */
	to->here = s->is;
	to->stop_took = s->stop_took;
	/* Without a view nobody tells how it is elsewhere; a moment between two views is none without. */
	if (g->groups.lease.leader == 0 && !g->groups.lease.held) {
		const bool none = s->is == QD_GROUP_IS_OFFLINE || s->is == QD_GROUP_IS_FAILED;
		to->node = none ? 0 : g->groups.node_id;
		to->is = s->is;
		to->why = QD_WHY_UNREPORTED;
	}
	if (qd_mono_before(now, s->banned_until))
		to->held_for = qd_mono_sub(s->banned_until, now);
	to->since_unix_ms = to->node == g->groups.node_id ? t->here_ms : t->seen_ms;
	to->culprit = t->culprit;
	memcpy(to->reason, t->reason, sizeof to->reason);
	memcpy(to->resources, t->resources, sizeof to->resources);
	if (s->pause != QD_PAUSE_NONE && !is_down(s->is))
		show_suspended(g, s, to);
}

/* The leader names no node for a group that stops where it was: that node's own report does. 0: none has. */
static uint32_t stops_on(const struct qd_shell_groups *g, const struct qd_control_group *shown)
{
	const uint64_t others = g->groups.lease.members & ~qd_set_of(g->groups.node_id);
	if ((shown->why != QD_WHY_MOVES && shown->is != QD_GROUP_IS_STUCK) || !is_down(shown->here))
		return 0;
	uint32_t id = qd_set_first(others);
	while (id != 0 && qd_history_find(&g->history, shown->id, id) == NULL)
		id = qd_set_next(others, id);
	return id;
}

/* It is on another node, which has told how it is there. With another configuration it speaks of other resources. */
static void show_remote(const struct qd_shell_groups *g, uint32_t count, struct qd_control_group *to)
{
	const uint32_t node = to->node != 0 ? to->node : stops_on(g, to);
	const struct qd_group_remote *t =
		node != g->groups.node_id ? qd_history_find(&g->history, to->id, node) : NULL;
	if (t == NULL || t->count != count)
		return;
	to->since_unix_ms = t->is == to->is ? t->since_unix_ms : to->since_unix_ms;
	to->told_by = t->node;
	to->culprit = t->culprit;
	memcpy(to->reason, t->reason, sizeof to->reason);
	memcpy(to->resources, t->resources, sizeof to->resources);
}

size_t qd_shell_groups_report(const struct qd_shell_groups *g, uint8_t *to, size_t cap_bytes)
{
	static struct qd_group_remote there[QD_GROUPS_MAX]; /* too large for the stack */
	uint32_t count = 0;
	for (uint32_t i = 0; g->table != NULL && i < g->table->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(g->table)[i];
		struct qd_control_group own;
		show_one(g, QD_MONO_ZERO, group->id, &own);
		if (own.here == QD_GROUP_IS_OFFLINE || own.here == QD_GROUP_IS_FAILED)
			continue;
		struct qd_group_remote *t = &there[count++];
		*t = (struct qd_group_remote){
			.id = group->id,
			.is = own.here,
			.since_unix_ms = own.since_unix_ms,
			.culprit = own.culprit < group->count ? own.culprit : UINT32_MAX,
			.count = group->count,
		};
		memcpy(t->resources, own.resources, sizeof t->resources);
		memcpy(t->reason, own.reason, sizeof t->reason);
	}
	return qd_report_write(&g->history, g->groups.node_id, there, count, to, cap_bytes);
}

const struct qd_table *qd_shell_groups_table(const struct qd_shell_groups *g)
{
	return g->table;
}

struct qd_history *qd_shell_groups_history(struct qd_shell_groups *g)
{
	return &g->history;
}

const struct qd_groups *qd_shell_groups_core(const struct qd_shell_groups *g)
{
	return &g->groups;
}

uint32_t qd_shell_groups_node(const struct qd_shell_groups *g, uint32_t id)
{
	struct qd_control_group shown;
	show_one(g, QD_MONO_ZERO, id, &shown);
	const bool here = shown.here != QD_GROUP_IS_OFFLINE && shown.here != QD_GROUP_IS_FAILED;
	return shown.node != 0 ? shown.node : here ? g->groups.node_id : 0;
}

bool qd_shell_groups_has(const struct qd_shell_groups *g, uint32_t group, uint32_t resource, uint32_t *at)
{
	const struct qd_table_group *of = g->table != NULL ? qd_table_find(g->table, group) : NULL;
	for (*at = 0; of != NULL && *at < of->count; ++*at) {
		const struct qd_table_resource *r = &qd_table_resources(g->table)[of->first + *at];
		if (qd_group_id(qd_table_text(g->table, r->name)) == resource)
			return true;
	}
	return false;
}

bool qd_shell_groups_resource(struct qd_shell_groups *g, uint32_t group, uint32_t resource, bool reset,
			      char *why, size_t why_cap)
{
	struct qd_control_group shown;
	uint32_t at = 0;
	const struct qd_order o = {.kind = reset ? QD_ORDER_RESOURCE_RESET : QD_ORDER_RESOURCE_FAIL,
				   .group = group,
				   .resource = resource};
	if (resource != 0 && !qd_shell_groups_has(g, group, resource, &at)) {
		(void)snprintf(why, why_cap, "its configuration has no such resource yet: ask again");
		return false;
	}
	show_one(g, QD_MONO_ZERO, group, &shown);
	if (!reset && shown.resources[at] != QD_RESOURCE_ONLINE) {
		(void)snprintf(why, why_cap, "it is %s there, and only what is online can fail",
			       qd_resource_state_name((enum qd_resource_state)shown.resources[at]));
		return false;
	}
	log_line(g, QD_LEVEL_NOTICE,
		 reset ? "group %s: failures are forgotten, by hand" : "group %s: a resource fails by hand",
		 name_of(g, group));
	if (reset)
		qd_history_forget(&g->history, group, resource);
	qd_runner_order(g->config.runner, &o);
	return true;
}

/* The first that needs a person; else the first that passes. */
static void show_trouble(const struct qd_shell_groups *g, struct qd_control_groups *shown)
{
	const uint64_t here = g->groups.lease.members | qd_set_of(g->groups.node_id);
	for (uint32_t id = qd_set_next(here, 0); id != 0; id = qd_set_next(here, id)) {
		const char *text = g->history.trouble[id];
		const bool passes = strstr(text, QD_GROUP_STILL_STOPS) != NULL;
		if (text[0] == '\0' || (passes && shown->trouble[0] != '\0'))
			continue;
		(void)snprintf(shown->trouble, sizeof shown->trouble, "On %s %s.",
			       g->config.conf->nodes[id].name, text);
		if (!passes)
			return;
	}
}

size_t qd_shell_groups_show(const struct qd_shell_groups *g, struct qd_mono now, void *to, size_t cap_bytes)
{
	struct qd_control_groups *shown = to;
	if (g->table == NULL)
		return 0;
	const size_t list = sizeof *shown + g->table->group_count * sizeof shown->list[0];
	const size_t table_at = (list + 7) / 8 * 8;
	const size_t failures_at = (table_at + g->table->bytes + 7) / 8 * 8;
	const size_t failure_bytes = g->history.failure_count * sizeof g->history.failures[0];
	const size_t start_record_bytes = g->history.start_record_count * sizeof g->history.start_records[0];
	const size_t checks_at = failures_at + failure_bytes + start_record_bytes;
	const uint32_t check_count = qd_checks_first(g->table, g->table->group_count);
	const size_t all_bytes = checks_at + check_count * sizeof g->history.checks[0];
	if (cap_bytes < all_bytes)
		return all_bytes;
	*shown = (struct qd_control_groups){
		.node_id = g->config.conf->node_id,
		.leader = g->groups.lease.leader,
		.count = g->table->group_count,
		.table_at = (uint32_t)table_at,
		.failures_at = (uint32_t)failures_at,
		.failure_count = g->history.failure_count,
		.start_record_count = g->history.start_record_count,
		.check_count = check_count,
	};
	show_trouble(g, shown);
	for (uint32_t i = 0; i < g->table->group_count; i++) {
		const struct qd_table_group *group = &qd_table_groups(g->table)[i];
		show_one(g, now, group->id, &shown->list[i]);
		show_remote(g, group->count, &shown->list[i]);
	}
	memcpy((char *)to + table_at, g->table, g->table->bytes);
	memcpy((char *)to + failures_at, g->history.failures, failure_bytes);
	memcpy((char *)to + failures_at + failure_bytes, g->history.start_records, start_record_bytes);
	memcpy((char *)to + checks_at, g->history.checks, all_bytes - checks_at);
	return all_bytes;
}
