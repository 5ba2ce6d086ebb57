/* SPDX-License-Identifier: Apache-2.0 */
#include "runner/standby.h"

#include "agents/address/netlink.h"
#include "base/nodeset.h"
#include "runner/process/log.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>

enum {
	REST_FACTOR = 19, /* times what a probe has cost: all of them take a twentieth of one processor */
	REST_LEAST_MS = 10,
	REST_MOST_MS = 10000,
	INTERVAL_LEAST_MS = 100,
	FIXED_MS = 10000,    /* after a failed probe, so that a repair shows soon */
	OVERDUE_MS = 600000, /* a good result is withdrawn when the next probe is this late */
	FIRST_STEP_MS = 10000,
	PROVED_MS = 1000, /* so long after a stop, nobody asks whether it runs */
};

void qd_standby_init(struct qd_standby_queue *s)
{
	*s = (struct qd_standby_queue){.next = QD_NEVER, .links_fd = -1};
}

/* ------------------------------------------------ links */

void qd_standby_watch_links(struct qd_standby_queue *s)
{
	s->links = qd_netlink_open(RTMGRP_LINK);
	if (s->links != NULL)
		s->links_fd = mnl_socket_get_fd(s->links);
	else
		qd_log_line(QD_LEVEL_WARNING, "a lost link is noticed only by the next standby probe: %s",
			    strerrordesc_np(errno));
}

static bool has_address(const struct qd_instance *k)
{
	for (uint32_t i = 0; i < k->group->count; i++) {
		const struct qd_table_resource *r = qd_instance_resource(k, i);
		if (r->kind == QD_AGENT_OCF &&
		    strcmp(qd_table_text(k->definition->table, r->agent), "quorumd:address") == 0)
			return true;
	}
	return false;
}

void qd_standby_links_changed(struct qd_standby_queue *s, const struct qd_supervisor *w, struct qd_mono now)
{
	while (recv(s->links_fd, NULL, 0, MSG_DONTWAIT) >= 0) /* the probe finds out what has changed */
		;
	for (uint32_t i = 0; i < w->count; i++) {
		struct qd_instance *k = w->list[i];
		if (!qd_shown(k)->standby.stands_by || !has_address(k))
			continue;
		qd_shown(k)->standby.current = false;
		qd_instance_link_changed(k, now);
	}
}

/* ------------------------------------------------ one group */

static bool is_settled(const struct qd_instance *k)
{
	return qd_instance_has_begun(k) && k->age == QD_INSTANCE_CURRENT;
}

static bool stands_by(const struct qd_instance *k)
{
	const enum qd_group_is is = k->report.is;
	return is_settled(k) && (is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED) && !k->armed &&
	       k->order.kind == QD_GROUP_ORDER_NONE &&
	       qd_set_has(qd_table_owners(k->group), k->definition->table->node);
}

/* The shortest one of its resources that are probed; 0: none is. */
static struct qd_span interval_of(struct qd_instance *k)
{
	const struct qd_table_resource *all = &qd_table_resources(k->definition->table)[k->group->first];
	struct qd_span least = QD_SPAN_ZERO;
	if (qd_table_is_foreign(k->group, k->definition->table->node))
		return least; /* this node's own instance has the same units */
	for (uint32_t i = 0; i < k->group->count; i++) {
		const struct qd_span one = all[i].rule.standby_interval;
		if (one.ns > 0 && (least.ns == 0 || one.ns < least.ns) &&
		    (qd_shown(k)->standby.stands_by || all[i].kind == QD_AGENT_SYSTEMD))
			least = one;
	}
	return least;
}

static void answer(struct qd_instance *k, const struct qd_standby_report *found)
{
	struct qd_instance_standby *b = &qd_shown(k)->standby;
	b->told = b->told && memcmp(&b->found.is, &found->is, sizeof(found->is)) == 0 &&
		  strcmp(b->found.text, found->text) == 0;
	b->found = *found;
}

static void withdraw(struct qd_instance *k)
{
	const struct qd_standby is = {.group = k->report.id, .boots = qd_shown(k)->standby.found.is.boots};
	answer(k, &(struct qd_standby_report){.is = is});
}

/* It was given up here for something that a probe sees, and the node is still banned. */
static bool awaits_unban(struct qd_instance *k, struct qd_mono now)
{
	return k->report.is == QD_GROUP_IS_FAILED && k->lifecycle.blame.objections > 0 &&
	       qd_mono_before(now, qd_mono_add(qd_shown(k)->standby.since, k->group->retry_period));
}

static void schedule(struct qd_instance *k, struct qd_mono now)
{
	int64_t ms = qd_span_to_ms(interval_of(k));
	qd_shown(k)->standby.expects_start = false;
	ms -= ms / 10; /* a stray copy is gone within the interval */
	if (qd_shown(k)->standby.found.is.could == QD_READINESS_NO && ms > FIXED_MS)
		ms = FIXED_MS;
	if (awaits_unban(k, now) && ms > QD_WAIT_MS)
		ms = QD_WAIT_MS;
	qd_shown(k)->standby.at =
		ms == 0 ? QD_NEVER
			: qd_mono_add(now, qd_span_ms(ms > INTERVAL_LEAST_MS ? ms : INTERVAL_LEAST_MS));
}

/* True: it has become another question. */
static bool follow(struct qd_instance *k, struct qd_mono now)
{
	struct qd_instance_standby *b = &qd_shown(k)->standby;
	const bool stands = stands_by(k);
	const bool other = b->stands_by != stands || !b->same;
	const bool anew = other || !b->current;
	const bool overdue = !qd_mono_is_never(b->at) && b->found.is.could != QD_READINESS_NO &&
			     qd_mono_reached(now, qd_mono_add(b->at, qd_span_ms(OVERDUE_MS)));
	if (other || overdue)
		withdraw(k);
	b->since = stands && !b->stands_by ? now : b->since;
	b->stands_by = stands;
	b->expects_start = b->expects_start && stands && k->group->wanted != 0;
	b->same = true;
	if (!anew)
		return false;
	b->current = is_settled(k);
	if (b->current && (stands || interval_of(k).ns > 0)) {
		b->at = b->at.ns != 0 ? qd_mono_min(b->at, now) : now;
		return true;
	}
	b->at = QD_NEVER;
	if (b->current) /* none of its resources is probed */
		answer(k, &(struct qd_standby_report){.is = {.group = k->report.id}});
	return true;
}

/* ------------------------------------------------ the standby probe */

static struct qd_mono hangs_at(const struct qd_standby_queue *s)
{
	return s->result->done ? QD_NEVER : qd_mono_add(s->sent_at, (struct qd_span){s->result->allowed_ns});
}

static void cancel(struct qd_standby_queue *s)
{
	(void)kill(s->pid, SIGTERM); /* it is our child and not collected: it exists */
	s->group = 0;
}

/* The probe itself failed, at that resource. */
static void fail(struct qd_instance *k, uint32_t resource, const char *why, struct qd_mono now)
{
	struct qd_standby_report found = {
		.is = {.group = k->report.id, .boots = qd_shown(k)->standby.found.is.boots}};
	if (qd_shown(k)->standby.stands_by) {
		found.is.could = QD_READINESS_NO;
		found.is.resource = resource;
		(void)snprintf(found.text, sizeof(found.text), "%s", why);
	}
	answer(k, &found);
	qd_instance_probed(k, QD_PROBE_REFUSES, now);
	schedule(k, now);
}

/* The group that has waited longest; NULL: no group is probed. */
static struct qd_instance *first_in_line(const struct qd_supervisor *w)
{
	struct qd_instance *first = NULL;
	for (uint32_t i = 0; i < w->count; i++)
		if (qd_mono_before(qd_shown(w->list[i])->standby.at,
				   first != NULL ? qd_shown(first)->standby.at : QD_NEVER))
			first = w->list[i];
	return first;
}

void qd_standby_poll(struct qd_standby_queue *s, const struct qd_supervisor *w, struct qd_mono now)
{
	struct qd_instance *probed = NULL;
	for (uint32_t i = 0; i < w->count; i++)
		if (!follow(w->list[i], now) && w->list[i]->report.id == s->group)
			probed = w->list[i];
	if (s->group != 0 && (probed == NULL || w->phase >= QD_SUPERVISOR_ENDING)) {
		cancel(s);
	} else if (s->group != 0 && qd_mono_reached(now, hangs_at(s))) {
		fail(probed, s->result->resource,
		     "the standby probe hangs: does a file system or disk answer?", now);
		cancel(s);
	}
	struct qd_instance *first = s->pid == 0 && w->phase < QD_SUPERVISOR_ENDING ? first_in_line(w) : NULL;
	const struct qd_mono at =
		first != NULL ? qd_mono_max(qd_shown(first)->standby.at, s->rest_until) : QD_NEVER;
	s->ready = qd_mono_reached(now, at);
	s->next = s->group != 0 && !s->result->done ? hangs_at(s)
		  : s->pid != 0 ? qd_mono_add(now, qd_span_ms(REST_MOST_MS)) /* others grow old meanwhile */
		  : s->ready	? QD_NEVER
				: at;
}

static pid_t start_probe(struct qd_standby_queue *s, struct qd_instance *k, struct qd_mono now)
{
	void *memory = s->result != NULL ? s->result
					 : mmap(NULL, sizeof(*s->result), PROT_READ | PROT_WRITE,
						MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (memory == MAP_FAILED)
		return -1;
	s->result = memory;
	s->sent_at = now;
	s->result->allowed_ns = qd_span_ms(FIRST_STEP_MS).ns;
	s->result->resource = 0;
	s->result->cleared_ns = 0;
	s->result->done = false;
	const struct qd_instance_standby *b = &qd_shown(k)->standby;
	const bool is_proved = qd_mono_before(now, qd_mono_add(b->since, qd_span_ms(PROVED_MS)));
	return qd_standby_probe_start(&(struct qd_standby_probe_request){
		.call = qd_machine_call(k->env->machine, k->definition->table, k->group),
		.group = k->group,
		.stands_by = b->stands_by,
		.seeks_copy = b->stands_by && k->group->wanted != 0 && (b->expects_start || !is_proved),
		.failed = k->lifecycle.blame.cause,
		.culprit = k->lifecycle.culprit,
		.result = s->result});
}

void qd_standby_step(struct qd_standby_queue *s, const struct qd_supervisor *w, struct qd_mono now)
{
	qd_standby_poll(s, w, now);
	if (!s->ready)
		return;
	struct qd_instance *k = first_in_line(w);
	qd_assert(s->pid == 0 && k != NULL);
	const pid_t pid = start_probe(s, k, now);
	if (pid > 0) {
		s->pid = pid;
		s->group = k->report.id;
	} else {
		char why[QD_STANDBY_TEXT_MAX];
		(void)snprintf(why, sizeof(why), "no process can be started: %s", strerrordesc_np(errno));
		fail(k, 0, why, now);
		s->rest_until = qd_mono_add(now, qd_span_ms(REST_MOST_MS));
	}
}

static bool is_start_expected(const struct qd_supervisor *w)
{
	for (uint32_t i = 0; i < w->count; i++)
		if (qd_shown(w->list[i])->standby.expects_start)
			return true;
	return false;
}

void qd_standby_expect(struct qd_standby_queue *s, const struct qd_supervisor *w, uint32_t group,
		       struct qd_mono now)
{
	struct qd_instance *k = qd_supervisor_find(w, group);
	if (k == NULL || !qd_shown(k)->standby.stands_by || qd_shown(k)->standby.expects_start ||
	    interval_of(k).ns == 0)
		return;
	qd_shown(k)->standby.expects_start = true;
	qd_shown(k)->standby.current = false; /* one that is under way has begun too early */
	s->rest_until = now;
}

void qd_standby_take_answer(const struct qd_standby_queue *s, const struct qd_supervisor *w)
{
	struct qd_instance *k = s->group != 0 ? qd_supervisor_find(w, s->group) : NULL;
	const struct qd_instance_standby *b = k != NULL ? &qd_shown(k)->standby : NULL;
	if (b != NULL && b->expects_start && b->current && s->result->cleared_ns != 0)
		qd_instance_cleared(k, s->sent_at, (struct qd_span){s->result->cleared_ns});
}

bool qd_standby_exited(struct qd_standby_queue *s, const struct qd_supervisor *w, pid_t pid,
		       struct qd_mono now)
{
	if (s->pid == 0 || pid != s->pid)
		return false;
	struct qd_instance *k = s->group != 0 ? qd_supervisor_find(w, s->group) : NULL;
	const int64_t rest_ms =
		s->result->done ? qd_span_to_ms(qd_span_mul(s->result->cost, REST_FACTOR)) : 0;
	if (k != NULL && s->result->done) {
		answer(k, &s->result->found);
		qd_instance_probed(k, s->result->objections, now);
		if (s->result->found_copy)
			qd_instance_found_copy(k, now);
		qd_standby_take_answer(s, w);
		schedule(k, now);
	} else if (k != NULL) { /* somebody has killed it, which says nothing about the group */
		schedule(k, now);
		withdraw(k);
	}
	s->pid = 0;
	s->group = 0;
	s->rest_until = is_start_expected(w)
				? now
				: qd_mono_add(now, qd_span_ms(rest_ms < REST_LEAST_MS  ? REST_LEAST_MS
							      : rest_ms > REST_MOST_MS ? REST_MOST_MS
										       : rest_ms));
	return true;
}

/* ------------------------------------------------ what quorumd is told */

const struct qd_runner_message *qd_standby_next(struct qd_standby_queue *s, const struct qd_supervisor *w)
{
	for (uint32_t i = 0; i < w->count; i++) {
		const struct qd_instance_standby *b = &qd_shown(w->list[i])->standby;
		if (b->told || !b->same)
			continue;
		s->message = (struct qd_runner_message){.kind = QD_RUNNER_STANDBY, .standby = b->found};
		return &s->message;
	}
	return NULL;
}

void qd_standby_reported(const struct qd_standby_queue *s, const struct qd_supervisor *w)
{
	struct qd_instance *k = qd_supervisor_find(w, s->message.standby.is.group);
	qd_assert(k != NULL);
	qd_shown(k)->standby.told = true;
}
