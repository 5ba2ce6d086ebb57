/* SPDX-License-Identifier: Apache-2.0 */
#include "api/render/json.h"
#include "api/render/json_parts.h"
#include "base/assert.h"
#include "codec/uuid.h"
#include "control/stranger.h"
#include "os/line_level.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { BUCKET_US = 100 }; /* bucket n of the histograms counts below 2^n of it */

static json_t *key_text(struct qd_key key)
{
	char text[24];
	if (qd_key_is_none(key))
		return json_null();
	(void)snprintf(text, sizeof(text), "0x%016" PRIx64, key.value);
	return json_string(text);
}

/* [{"below_us": ..., "count": ...}], without the empty buckets. */
static json_t *histogram_of(const uint64_t *buckets, size_t count)
{
	json_t *list = json_array();
	for (size_t i = 0; i < count; i++) {
		const bool last = i + 1 == count;
		if (buckets[i] == 0)
			continue;
		qd_json_append(list, json_pack("{s:o,s:o}", "below_us",
					       last ? json_null() : qd_json_integer((uint64_t)BUCKET_US << i),
					       "count", qd_json_integer(buckets[i])));
	}
	return list;
}

/* 0: nobody. */
static uint32_t owner_id(const struct qd_control_snapshot *s)
{
	if (s->mine)
		return s->node_id;
	if (!qd_why_has_owner(s))
		return 0;
	return s->has_cluster ? s->views.leader : s->arbiter.owner_node;
}

static json_t *owner_of(const struct qd_control_snapshot *s)
{
	uint32_t id = owner_id(s);
	if (id == 0)
		return json_null();
	uint64_t epoch = s->mine ? s->epoch : s->has_cluster ? s->views.epoch : s->arbiter.owner_epoch;
	return json_pack("{s:o,s:s,s:o}", "id", qd_json_integer(id), "name", qd_why_name(s, id), "epoch",
			 qd_json_integer(epoch));
}

/* For people. The key "last_error" stays one of the released words. */
static json_t *last_error_text(const struct qd_path *p)
{
	const char *name = qd_outcome_name(p->last_error);
	return p->nvme_status != 0 && qd_outcome_hides_nvme_status(p->last_error)
		       ? json_sprintf(QD_NVME_STATUS_FORMAT, name, p->nvme_status)
		       : json_string(name);
}

/* The warn_ functions return true when the cluster is degraded. */
static bool warn_paths(const struct qd_control_snapshot *s, json_t *warnings)
{
	bool degraded = false;
	for (uint32_t i = 0; i < s->arbiter.path_count && i < QD_PATHS_MAX; i++) {
		const struct qd_path *p = &s->arbiter.paths[i];
		if (p->state == QD_PATH_READY)
			continue;
		degraded = true;
		if (p->disk != QD_DISK_OK) {
			char text[QD_WHY_TEXT_MAX];
			qd_why_disk(s, i, text, sizeof(text));
			qd_json_warn(warnings, "wrong-disk", json_sprintf("%" PRIu32, i), "%s", text);
		} else {
			json_t *error = last_error_text(p);
			qd_json_warn(warnings, "path", json_sprintf("%" PRIu32, i),
				     "Path %" PRIu32 " to the quorum disk is %s, last error: %s.", i,
				     qd_path_state_name(p->state), json_string_value(error));
			json_decref(error);
		}
	}
	return degraded;
}

static bool warn_degraded(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			  json_t *warnings)
{
	char text[QD_WHY_TEXT_MAX];
	bool any = false, is_stopped = false;
	for (uint32_t i = 0; g != NULL && i < g->count; i++) {
		is_stopped = is_stopped || qd_control_group_definition(g, i)->with_cluster != 0;
		const char *code = qd_why_group_is_degraded(g, i)    ? "resource-degraded"
				   : qd_why_group_is_unchecked(g, i) ? "unchecked"
				   : qd_why_group_is_outdated(g, i)  ? "farm-half-changed"
								     : NULL;
		if (code != NULL && qd_why_group(s, g, i, text, sizeof(text)))
			any = qd_json_warn(warnings, code, json_string(qd_control_group_name(g, i)), "%s",
					   text);
	}
	if (is_stopped)
		any = qd_json_warn(
			warnings, "cluster-stopped", NULL,
			"Groups were stopped with the cluster. \"quorumctl cluster start\" starts them.");
	return any;
}

static bool warn_all(const struct qd_control_snapshot *s, const struct qd_control_groups *g, json_t *warnings)
{
	const struct qd_arbiter_status *a = &s->arbiter;
	char text[QD_WHY_TEXT_MAX];
	bool degraded = warn_paths(s, warnings);
	if (qd_why_awaits(s, text, sizeof(text)))
		degraded = qd_json_warn(warnings, "start", NULL, "%s", text);
	degraded = qd_json_warn_cluster(s, warnings) || degraded;
	degraded = qd_json_warn_groups(s, g, warnings) || degraded;
	degraded = warn_degraded(s, g, warnings) || degraded;
	degraded = qd_json_warn_maintenance(s, g, warnings) || degraded;
	qd_json_warn_slow_stop(s, g, warnings);
	if (qd_json_no_failover(s, g, text, sizeof(text)))
		qd_json_warn(warnings, "no-failover", NULL, "%s", text);
	degraded = qd_json_warn_standby(s, g, warnings) || degraded;
	if (a->capabilities_known && !a->aptpl)
		qd_json_warn(warnings, "no-aptpl", NULL,
			     "The target forgets reservations when it loses power: a fenced node can then "
			     "write again.");
	if (a->capabilities_known && !a->preempt_and_abort)
		qd_json_warn(warnings, "no-abort", NULL,
			     "The target has no PREEMPT AND ABORT: writes that a fenced node had queued may "
			     "still be executed.");
	if (a->hold == QD_HOLD_FOREIGN || a->hold == QD_HOLD_COPIED_IDENTITY ||
	    a->hold == QD_HOLD_NOT_PERSISTED)
		degraded = qd_json_warn(warnings, qd_hold_reason_name(a->hold), NULL, "%s",
					qd_hold_reason_text(a->hold));
	if (qd_why_leftovers(s, text, sizeof(text)))
		degraded = qd_json_warn(warnings, "leftovers", NULL, "%s", text);
	if (qd_control_stranger(s, text, sizeof(text)))
		degraded = qd_json_warn(warnings, "stranger", NULL, "%s", text);
	if (a->state == QD_ARB_RESET || s->group.state == QD_GROUP_UNKNOWN)
		degraded = qd_json_warn(warnings, "reset", NULL,
					"A group was not stopped in time, and may run on another node, too: "
					"stop it by hand, or reset this machine.");
	if (s->reset.why[0] != '\0' && s->awaits[0] == '\0') {
		qd_why_reset(s, text, sizeof(text));
		qd_json_warn(warnings, "no-watchdog", NULL, "%s", text);
	}
	if (s->edited[0] != '\0')
		qd_json_warn(warnings, "file-edited", NULL, "%s", s->edited);
	if (s->exposed[0] != '\0')
		qd_json_warn(warnings, "state-dir", NULL, "Others may write to state_dir: %s", s->exposed);
	if (qd_why_margin(s, text, sizeof(text)))
		qd_json_warn(warnings, "margin", NULL, "%s", text);
	if (qd_why_one_group(s) != NULL)
		degraded = qd_json_warn(warnings, "group", NULL, "%s", qd_why_one_group(s));
	if (s->has_group && s->group.failed)
		degraded = qd_json_warn(warnings, "group-failed", NULL, QD_WHY_ONE_GROUP_FAILED);
	return degraded;
}

static json_t *nodes_of(const struct qd_control_snapshot *s)
{
	json_t *list = json_array();
	const uint32_t owner = owner_id(s);
	for (uint32_t id = qd_set_next(s->members, 0); id != 0; id = qd_set_next(s->members, id)) {
		const char *version = id == s->node_id ? s->version : s->versions[id - 1];
		json_t *node = json_pack("{s:o,s:s,s:b,s:b,s:o}", "id", qd_json_integer(id), "name",
					 qd_why_name(s, id), "self", id == s->node_id, "owner", id == owner,
					 "version", version[0] != '\0' ? qd_json_text(version) : json_null());
		qd_json_append(list,
			       s->has_cluster ? qd_json_merge(node, qd_json_node_details(s, id)) : node);
	}
	return list;
}

static json_t *paths_of(const struct qd_control_snapshot *s)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < s->arbiter.path_count && i < QD_PATHS_MAX; i++) {
		const struct qd_path *p = &s->arbiter.paths[i];
		qd_json_append(list,
			       json_pack("{s:o,s:s,s:b,s:s,s:o,s:o,s:o,s:o,s:o}", "path", qd_json_integer(i),
					 "state", qd_path_state_name(p->state), "beating",
					 s->mine && i == s->arbiter.renewing_path, "last_error",
					 qd_outcome_name(p->last_error), "last_error_text",
					 last_error_text(p), "key", key_text(p->key), "logins",
					 qd_json_integer(p->logins), "losses", qd_json_integer(p->losses),
					 "login_failures", qd_json_integer(p->login_failures)));
	}
	return list;
}

static json_t *disk_of(const struct qd_control_snapshot *s)
{
	const struct qd_arbiter_status *a = &s->arbiter;
	const struct qd_observation *observation = &a->observation;
	char id[QD_UUID_TEXT];
	qd_uuid_text(a->disk_uuid, id);
	return json_pack("{s:s,s:b,s:b,s:o,s:o,s:s,s:o,s:o,s:o,s:b,s:b,s:b}", "id",
			 qd_uuid_is_none(a->disk_uuid) ? "" : id, "known", observation->known, "reserved",
			 observation->known && observation->held, "holder_key", key_text(observation->holder),
			 "holder_node",
			 qd_json_integer(observation->held ? qd_key_node(observation->holder) : 0), "type",
			 observation->held ? qd_pr_type_name(observation->type) : "none", "generation",
			 qd_json_integer(observation->generation), "seen_ms",
			 qd_json_between(observation->since, s->now), "looked_ms",
			 qd_json_between(observation->last_poll, s->now), "capabilities_known",
			 a->capabilities_known, "aptpl", a->aptpl, "preempt_and_abort", a->preempt_and_abort);
}

static json_t *lease_of(const struct qd_control_snapshot *s)
{
	if (!s->lease.held)
		return json_null();
	return json_pack("{s:o,s:o,s:o}", "age_ms", qd_json_between(s->lease.start, s->now),
			 "begin_stop_in_ms", qd_json_between(s->now, s->lease.begin_stop), "stopped_in_ms",
			 qd_json_between(s->now, s->lease.stopped_by));
}

/* How much may still go wrong before the stop begins, and what it was like until now. */
static json_t *margin_of(const struct qd_control_snapshot *s)
{
	const struct qd_arbiter_stats *t = &s->arbiter.stats;
	const struct qd_control_proofs *p = &s->proofs;
	const bool views = s->has_cluster;
	const bool runs = views ? s->views.quorate : s->lease.held;
	const struct qd_mono start = views ? s->views.lease_start : s->lease.start;
	const struct qd_mono until = views ? s->views.begin_stop : s->lease.begin_stop;
	return json_pack("{s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "by", views ? "quorum" : "disk", "age_ms",
			 runs ? qd_json_between(start, s->now) : json_null(), "begin_stop_in_ms",
			 runs ? qd_json_between(s->now, until) : json_null(), "rounds_left",
			 runs ? qd_json_integer(qd_why_rounds_left(s)) : json_null(), "rounds",
			 qd_json_integer(views ? p->count : t->rounds_good), "last_us",
			 qd_json_integer((views ? p->last_ns : t->last_round_ns) / 1000), "worst_us",
			 qd_json_integer((views ? p->worst_ns : t->worst_round_ns) / 1000), "histogram",
			 views ? histogram_of(p->histogram, QD_CONTROL_PROOF_BUCKETS)
			       : histogram_of(t->round_histogram, QD_ROUND_BUCKETS));
}

static json_t *arbitration_of(const struct qd_control_snapshot *s)
{
	const struct qd_control_arbitration *a = &s->arbitration;
	if (a->unix_ms == 0)
		return json_null();
	return json_pack("{s:I,s:o,s:o}", "unix_ms", (json_int_t)a->unix_ms, "text", qd_json_text(a->text),
			 "reason", qd_json_text(a->reason));
}

static json_t *reset_of(const struct qd_control_snapshot *s)
{
	const struct qd_control_reset *r = &s->reset;
	const bool has = r->by == QD_RESET_BY_WATCHDOG || r->by == QD_RESET_BY_TEST;
	return json_pack("{s:s,s:o,s:o,s:o}", "by", qd_why_reset_name(r->by), "device",
			 has ? qd_json_text(r->device) : json_null(), "timeout_ms",
			 r->timeout.ns > 0 ? json_integer(qd_span_to_ms(r->timeout)) : json_null(), "why",
			 qd_json_text_or_null(r->why));
}

static const char *health_of(const struct qd_control_snapshot *s, bool degraded)
{
	if (!qd_why_has_owner(s))
		return s->has_cluster ? "no-quorum" : "no-owner";
	return degraded ? "degraded" : "healthy";
}

static json_t *group_of(const struct qd_control_snapshot *s)
{
	const uint32_t owner = owner_id(s);
	if (!s->has_group)
		return json_null();
	return json_pack("{s:s,s:s?,s:s,s:b}", "name", s->group_name, "node",
			 owner != 0 && qd_why_one_group(s) == NULL ? qd_why_name(s, owner) : NULL, "state",
			 qd_group_state_name(s->group.state), "failed", s->group.failed);
}

static json_t *times_of(const struct qd_times *t)
{
	return json_pack("{s:I,s:I,s:I,s:I,s:I,s:I,s:I}", "renew_ms", (json_int_t)qd_span_to_ms(t->renew),
			 "challenge_ms", (json_int_t)qd_span_to_ms(t->challenge), "takeover_ms",
			 (json_int_t)qd_span_to_ms(t->takeover), "wait_ms",
			 (json_int_t)qd_span_to_ms(t->wait), "slack_ms", (json_int_t)qd_span_to_ms(t->slack),
			 "begin_stop_ms", (json_int_t)qd_span_to_ms(t->begin_stop), "stopped_ms",
			 (json_int_t)qd_span_to_ms(t->stopped));
}

static json_t *stats_of(const struct qd_arbiter_stats *t)
{
	return json_pack("{s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "rounds_good",
			 qd_json_integer(t->rounds_good), "rounds_bad", qd_json_integer(t->rounds_bad),
			 "looks", qd_json_integer(t->polls), "strikes", qd_json_integer(t->preempts),
			 "takeovers", qd_json_integer(t->takeovers), "losses", qd_json_integer(t->losses),
			 "scrubs", qd_json_integer(t->scrubs), "unit_attentions",
			 qd_json_integer(t->unit_attentions), "stale_answers",
			 qd_json_integer(t->stale_answers), "late_steps", qd_json_integer(t->late_steps),
			 "last_round_us", qd_json_integer(t->last_round_ns / 1000), "worst_round_us",
			 qd_json_integer(t->worst_round_ns / 1000));
}

json_t *qd_json_status_object(const struct qd_control_snapshot *s, const struct qd_control_groups *g)
{
	const struct qd_arbiter_status *a = &s->arbiter;
	json_t *warnings = json_array();
	bool degraded = warn_all(s, g, warnings);
	char hold[QD_WHY_TEXT_MAX];
	qd_why_hold(s, hold, sizeof(hold));
	json_t *document =
		json_pack("{s:s,s:s,s:{s:o,s:s},s:o,s:s,s:o,s:b,s:o,s:b}", "version", s->version, "cluster",
			  s->cluster, "node", "id", qd_json_integer(s->node_id), "name",
			  qd_why_name(s, s->node_id), "sequence", qd_json_integer(s->sequence), "health",
			  health_of(s, degraded), "owner", owner_of(s), "mine", s->mine, "epoch",
			  s->mine ? qd_json_integer(s->epoch) : json_null(), "online", qd_why_is_online(s));
	json_t *rest =
		json_pack("{s:s,s:{s:s,s:s},s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "state",
			  qd_arbiter_state_name(a->state), "hold", "reason", qd_hold_reason_name(a->hold),
			  "text", hold, "incarnation", qd_json_integer(a->incarnation), "heir",
			  a->successor != 0 ? qd_json_integer(a->successor) : json_null(), "lease",
			  lease_of(s), "group", group_of(s), "nodes", nodes_of(s), "disk", disk_of(s),
			  "paths", paths_of(s), "times", times_of(&s->times), "stats", stats_of(&a->stats),
			  "warnings", warnings, "log_next", qd_json_integer(s->log_next));
	json_t *views =
		json_pack("{s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "quorum", qd_json_quorum(s), "view",
			  qd_json_view(s), "networks", qd_json_networks(s), "packets", qd_json_packets(s),
			  "witness", qd_json_witness(s), "margin", margin_of(s), "arbitration",
			  arbitration_of(s), "groups", qd_json_groups_short(s, g), "reset", reset_of(s));
	return qd_json_merge(qd_json_merge(document, rest), views);
}

char *qd_json_status(const struct qd_control_snapshot *s, const struct qd_control_groups *g)
{
	return qd_json_dump(qd_json_status_object(s, g));
}

/* What is wrong with nodes and groups. */
static void explain_troubles(const struct qd_control_snapshot *s, const struct qd_control_groups *g,
			     json_t *list)
{
	char text[QD_WHY_GROUP_MAX];
	for (uint32_t id = qd_set_next(s->members, 0); s->has_cluster && id != 0;
	     id = qd_set_next(s->members, id))
		if (qd_why_unfit(s, id, text, sizeof(text)))
			qd_json_append(list, qd_json_text(text));
	if (qd_why_one_group(s) != NULL)
		qd_json_append(list,
			       qd_json_text(s->group.failed ? QD_WHY_ONE_GROUP_FAILED : qd_why_one_group(s)));
	for (uint32_t i = 0; g != NULL && i < g->count; i++)
		if (qd_why_group(s, g, i, text, sizeof(text)))
			qd_json_append(list, qd_json_text(text));
	if (g != NULL && g->trouble[0] != '\0')
		qd_json_append(list, qd_json_text(g->trouble));
	if (qd_json_no_failover(s, g, text, sizeof(text)))
		qd_json_append(list, qd_json_text(text));
	qd_json_why_standby(s, g, list);
}

/* The cause comes first: without quorum, that is the votes. */
char *qd_json_why(const struct qd_control_snapshot *s, const struct qd_control_groups *g)
{
	struct qd_why why;
	json_t *list = json_array();
	qd_why_explain(s, &why);
	if (why.quorate)
		explain_troubles(s, g, list);
	for (uint32_t i = 0; i < why.count; i++)
		qd_json_append(list, qd_json_text(why.text[i]));
	if (!why.quorate)
		explain_troubles(s, g, list);
	if ((s->has_group || g != NULL) && s->awaits[0] == '\0') {
		char text[QD_WHY_TEXT_MAX];
		qd_why_reset(s, text, sizeof(text));
		qd_json_append(list, qd_json_text(text));
	}
	return qd_json_dump(json_pack("{s:b,s:o}", "quorate", why.quorate, "sentences", list));
}

char *qd_json_config(const struct qd_control_config *config, const char *text, size_t len_bytes)
{
	return qd_json_dump(json_pack("{s:o,s:b,s:o,s:o}", "configuration", qd_json_tag(config->tag),
				      "in_force", config->in_force, "digest",
				      qd_json_hex(config->digest, QD_DIGEST_BYTES), "text",
				      json_stringn(text, len_bytes)));
}

/* "NOT_HEARD": what happened, for programs. */
static const char *event_name(enum qd_trace_code code)
{
	return code == QD_TRACE_NONE ? "DAEMON" : qd_trace_name(code);
}

char *qd_json_lines(const struct qd_control_lines *lines)
{
	json_t *list = json_array();
	for (uint32_t i = 0; i < lines->count; i++) {
		const struct qd_control_line *l = &lines->list[i];
		qd_json_append(list,
			       json_pack("{s:o,s:I,s:o,s:s,s:s,s:o}", "number", qd_json_integer(l->number),
					 "unix_ms", (json_int_t)l->unix_ms, "boot_us",
					 qd_json_integer(l->at.ns / 1000), "level", qd_level_name(l->level),
					 "event", event_name(l->code), "text", qd_json_text(l->text)));
	}
	return qd_json_dump(json_pack("{s:o,s:o,s:o}", "first", qd_json_integer(lines->first), "next",
				      qd_json_integer(lines->next), "lines", list));
}

/* Codes for programs; the core's names are for people. */
static const char *reply_code(enum qd_reply reply)
{
	static const char *const codes[QD_REPLY_COUNT] = {"done",  "not-owner", "no-such-node", "heir-silent",
							  "busy",  "failed",	"no-view",	"would-lose",
							  "stale", "invalid",	"alive",	"nowhere"};
	qd_assert((unsigned int)reply < QD_REPLY_COUNT);
	return codes[reply];
}

char *qd_json_reply(const struct qd_control_reply *reply)
{
	return qd_json_dump(
		json_pack("{s:s,s:o,s:b}", "reply", reply_code(reply->reply), "text",
			  qd_json_text(reply->why[0] != '\0' ? reply->why : qd_reply_name(reply->reply)),
			  "done", reply->reply == QD_REPLY_DONE));
}

char *qd_json_error(const char *code, const char *text)
{
	return qd_json_dump(json_pack("{s:{s:s,s:o}}", "error", "code", code, "text", qd_json_text(text)));
}
