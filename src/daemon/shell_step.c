/* SPDX-License-Identifier: Apache-2.0 */
/* One step of the core: passes it an event, logs its traces and executes its actions. */
#include "daemon/peers/replay_stats.h"
#include "daemon/proposal_log.h"
#include "daemon/shell_state.h"
#include "os/recorder.h"
#include "quorumd/errors.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct qd_shell_step {
	struct qd_proposal_log proposals;
	struct qd_actions out; /* of the last step */
	struct qd_recorder *recorder;
	struct qd_replays replays;
	uint64_t count;
	uint64_t duration_ns_sum;
	uint64_t duration_ns_max;
	uint64_t late_ns_max; /* of timeouts */
};

int qd_shell_open_step(struct qd_shell *s)
{
	s->step = calloc(1, sizeof *s->step);
	return s->step != NULL ? qd_recorder_open(&s->step->recorder) : -QD_ERR_NOMEM;
}

void qd_shell_close_step(struct qd_shell *s)
{
	if (s->step != NULL)
		qd_recorder_close(s->step->recorder);
	free(s->step);
}

/* Details that a trace cannot hold, because it has only numbers. */
static void log_details(struct qd_shell *s, const struct qd_trace *t)
{
	const enum qd_trace_level level = qd_trace_level_of(t->code);
	if (t->code == QD_TRACE_LOGIN_FAILED || t->code == QD_TRACE_PATH_LOST)
		qd_shell_log(level, "path %llu: %s", (unsigned long long)t->a,
			     qd_paths_why(s->paths, (uint32_t)t->a));
	const uint32_t led = t->code == QD_TRACE_NEWER && t->a != 0 ? qd_epoch_node(t->a) : 0;
	if (qd_set_has(s->conf.members, led) && led != s->conf.node_id)
		qd_shell_log(level, "node %s led epoch %llu and had that configuration: start it",
			     s->conf.nodes[led].name, (unsigned long long)t->a);
}

static void format_trace(const struct qd_shell *s, const struct qd_trace *t, char to[QD_TRACE_TEXT_MAX])
{
	struct qd_trace_names names = {0};
	for (uint32_t id = 1; id <= QD_NODE_ID_MAX; id++)
		names.of[id] = s->conf.nodes[id].name;
	(void)qd_trace_format_named(t, &names, to, QD_TRACE_TEXT_MAX);
}

static void log_traces(struct qd_shell *s)
{
	for (uint32_t i = 0; i < s->step->out.trace_count; i++) {
		const struct qd_trace *t = &s->step->out.traces[i];
		qd_recorder_add(s->step->recorder, s->now, t);
		if (t->code == QD_TRACE_KEEP_FAILED && qd_shell_config_repeats(s->config))
			continue; /* it would repeat each second while the disk is full */
		const bool repeats = qd_proposal_log_repeats(&s->step->proposals, t, s->now);
		const enum qd_trace_level level = repeats ? QD_LEVEL_DEBUG : qd_trace_level_of(t->code);
		if (level < s->conf.log_level)
			continue; /* not worth formatting */
		char text[QD_TRACE_TEXT_MAX];
		format_trace(s, t, text);
		qd_shell_log_print(level, text);
		qd_control_server_trace(s->control, s->now, t, text);
		log_details(s, t);
	}
}

static void order(struct qd_shell *s, enum qd_order_kind kind, const struct qd_action *a)
{
	const struct qd_order o = {
		.kind = kind,
		.epoch = a->u.group.epoch,
		.turn = a->u.group.turn,
		.begin_stop = a->u.group.begin_stop,
		.stopped_by = a->u.group.stopped_by,
		.relief = a->u.group.relief,
	};
	if (s->runner.fd < 0 &&
	    kind != QD_ORDER_LEASE) { /* the runner is lost: the group's state is unknown */
		struct qd_event ev = {.kind = QD_EVENT_GROUP};
		ev.u.group.report = QD_REPORT_RUNNER_LOST;
		ev.u.group.turn = a->u.group.turn;
		qd_shell_post(s, &ev);
		return;
	}
	qd_runner_order(&s->runner, &o);
}

static void note_owner(struct qd_shell *s, const struct qd_action *a)
{
	s->mine = a->u.owner.mine;
	s->epoch = a->u.owner.epoch;
	if (s->mine)
		qd_stamper_begin(&s->stamper, s->epoch, s->now);
	else
		qd_stamper_end(&s->stamper);
	const struct qd_stamper_counters *c = &s->stamper.counters;
	if (!s->mine && s->conf.stamp_interval.ns > 0)
		qd_shell_log(QD_LEVEL_NOTICE,
			     "stamps: %llu good, %llu refused, %llu failed, %llu without answer",
			     (unsigned long long)c->good, (unsigned long long)c->conflict,
			     (unsigned long long)c->failed, (unsigned long long)c->unknown);
	qd_shell_notify_role(s);
}

static void perform(struct qd_shell *s, const struct qd_action *a)
{
	switch (a->kind) {
	case QD_ACTION_OP:
		qd_paths_submit(s->paths, &a->u.op);
		break;
	case QD_ACTION_TEARDOWN:
		qd_paths_teardown(s->paths, a->u.path);
		break;
	case QD_ACTION_STORE:
		qd_shell_store_incarnation(s, a->u.incarnation);
		break;
	case QD_ACTION_KNOW_DISK:
		qd_shell_store_disk(s, &a->u.disk);
		break;
	case QD_ACTION_GROUP_START:
		order(s, QD_ORDER_START, a);
		break;
	case QD_ACTION_GROUP_STOP:
		order(s, QD_ORDER_STOP, a);
		break;
	case QD_ACTION_LEASE:
		order(s, QD_ORDER_LEASE, a);
		break;
	case QD_ACTION_OWNER:
		note_owner(s, a);
		break;
	case QD_ACTION_SELF_RESET:
		qd_shell_self_reset(s);
		break;
	case QD_ACTION_RESET_NOW:
		qd_shell_reset_now(s);
		break;
	case QD_ACTION_REPLY:
		if (s->operator== NULL || !qd_operator_replied(s->operator, a->u.reply, s->now))
			qd_control_server_reply(s->control, a->u.reply);
		break;
	case QD_ACTION_OFF:
		s->off = true;
		break;
	case QD_ACTION_SEND:
		for (uint32_t i = 0; i < a->u.send.copies; i++)
			qd_shell_net_send(s->net, &s->step->out.sends[a->u.send.index], a->u.send.to,
					  a->u.send.links);
		break;
	case QD_ACTION_PERSIST:
		qd_shell_config_persist(s->config, a->u.persist.turn, a->u.persist.from,
					&s->step->out.persist);
		break;
	case QD_ACTION_WITNESS:
		qd_shell_witness_ask(qd_shell_net_witness(s->net), &a->u.witness, s->now);
		break;
	case QD_ACTION_NONE:
	case QD_ACTION_RUN:
	case QD_ACTION_HALT:
	case QD_ACTION_KIND_COUNT:
		break;
	}
}

/* How many packets of this event's sender the core has dropped as old. */
static uint64_t dropped_as_old(const struct qd_shell *s, const struct qd_event *ev)
{
	return ev->kind == QD_EVENT_MESSAGE ? s->node.links.peers[ev->u.message.message->from - 1].stale : 0;
}

struct qd_mono qd_shell_step_deadline(const struct qd_shell *s)
{
	return s->groups != NULL ? qd_shell_groups_deadline(s->groups) : qd_node_deadline(&s->node);
}

static uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

void qd_shell_step(struct qd_shell *s, struct qd_event *ev)
{
	struct qd_shell_step *step = s->step;
	const uint64_t dropped = dropped_as_old(s, ev);
	if (ev->kind == QD_EVENT_TIMEOUT && step->count > 0)
		step->late_ns_max = larger(step->late_ns_max, s->now.ns - qd_shell_step_deadline(s).ns);
	ev->now = s->now;
	const struct qd_mono begun = qd_clock_now(); /* only for the statistics */
	memset(step->out.list, 0,
	       sizeof step->out.list); /* a step sets only the fields that it has a use for */
	if (s->groups != NULL)
		qd_shell_groups_step(s->groups, qd_shell_is_stale(s), ev, &step->out);
	else
		qd_node_step(&s->node, ev, &step->out);
	const uint64_t ns = (uint64_t)qd_mono_sub(qd_clock_now(), begun).ns;
	step->count++;
	step->duration_ns_sum += ns;
	step->duration_ns_max = larger(step->duration_ns_max, ns);
	if (ev->kind == QD_EVENT_MESSAGE)
		qd_replays_note(&step->replays, &s->node.links, ev->u.message.message, ev->u.message.link,
				dropped_as_old(s, ev) > dropped);
	log_traces(s);
	if (ev->kind == QD_EVENT_GROUP_ORDER)
		qd_shell_explain_order(s, ev, &step->out);
	for (uint32_t i = 0; i < step->out.count; i++)
		perform(s, &step->out.list[i]);
}

const uint64_t *qd_shell_replay_counts(const struct qd_shell *s)
{
	return s->step->replays.count;
}

void qd_shell_dump_steps(const struct qd_shell *s)
{
	const struct qd_shell_step *step = s->step;
	char file[QD_CONF_FILE_MAX + 32];
	(void)snprintf(file, sizeof file, "%s/recorder.log", s->conf.run_dir);
	const int rc = qd_recorder_dump(step->recorder, file);
	qd_shell_log(rc == 0 ? QD_LEVEL_NOTICE : QD_LEVEL_ERROR, "flight recorder: %s %s", file,
		     rc == 0 ? "written" : "cannot be written");
	qd_shell_log(QD_LEVEL_NOTICE,
		     "%llu steps, mean %llu ns, longest %llu ns; latest timeout %llu us late",
		     (unsigned long long)step->count,
		     (unsigned long long)(step->count > 0 ? step->duration_ns_sum / step->count : 0),
		     (unsigned long long)step->duration_ns_max, (unsigned long long)step->late_ns_max / 1000);
}
