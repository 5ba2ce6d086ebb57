/* SPDX-License-Identifier: Apache-2.0 */
#include "api/render/metrics.h"

#include "api/render/json_parts.h"
#include "api/render/why_failover.h"
#include "api/render/why_standby.h"
#include "order/verbs.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Whether all was written is seen when the stream is closed. */
struct page {
	FILE *to;
	const char *name; /* of the metric that samples are of now */
};

#define LABELS(...) ((const char *const[]){__VA_ARGS__, NULL})

static void begin(struct page *p, const char *name, const char *help)
{
	p->name = name;
	(void)fprintf(p->to, "# HELP quorumd_%s %s\n# TYPE quorumd_%s %s\n", name, help, name,
		      strstr(name, "_total") != NULL ? "counter" : "gauge");
}

/* `labels`: names and values in turn; NULL: none. */
static void sample(const struct page *p, const char *const *labels, double value)
{
	(void)fprintf(p->to, "quorumd_%s", p->name);
	for (size_t i = 0; labels != NULL && labels[i] != NULL; i += 2) {
		(void)fprintf(p->to, "%c%s=\"", i == 0 ? '{' : ',', labels[i]);
		for (const char *at = labels[i + 1]; *at != '\0'; at++) {
			if (*at == '"' || *at == '\\' || *at == '\n')
				(void)fputc('\\', p->to);
			(void)fputc(*at == '\n' ? 'n' : *at, p->to);
		}
		(void)fputs(labels[i + 2] != NULL ? "\"" : "\"}", p->to);
	}
	(void)fprintf(p->to, " %.15g\n", value);
}

static void single(struct page *p, const char *name, const char *help, double value)
{
	begin(p, name, help);
	sample(p, NULL, value);
}

/* ------------------------------------------------ as the status has it */

static void put_status(struct page *p, const json_t *status)
{
	const json_t *margin = json_object_get(status, "margin");
	const json_t *warnings = json_object_get(status, "warnings");
	single(p, "healthy", "1 while quorumctl status says healthy.",
	       strcmp(qd_text_at(status, "health"), "healthy") == 0);
	begin(p, "warning", "1 for each kind of warning in quorumctl status.");
	for (size_t i = 0; i < json_array_size(warnings); i++) {
		size_t first = 0;
		while (strcmp(qd_text_at(json_array_get(warnings, first), "code"),
			      qd_text_at(json_array_get(warnings, i), "code")) != 0)
			first++;
		if (first == i)
			sample(p, LABELS("code", qd_text_at(json_array_get(warnings, i), "code")), 1);
	}
	single(p, "margin_seconds", "Until what runs here begins to stop, without another good round.",
	       json_number_value(json_object_get(margin, "begin_stop_in_ms")) / 1e3);
	single(p, "rounds_total", "Good rounds: proofs of quorum, or renewals of the disk.",
	       json_number_value(json_object_get(margin, "rounds")));
	single(p, "round_duration_seconds", "Of the last good round.",
	       json_number_value(json_object_get(margin, "last_us")) / 1e6);
}

static void put_connections(struct page *p, const struct qd_control_snapshot *s)
{
	char number[16];
	begin(p, "disk_path_up", "1 while that path to the quorum disk is ready.");
	for (uint32_t i = 0; i < s->arbiter.path_count && i < QD_PATHS_MAX; i++) {
		(void)snprintf(number, sizeof(number), "%" PRIu32, i);
		sample(p, LABELS("path", number), s->arbiter.paths[i].state == QD_PATH_READY);
	}
	begin(p, "link_up", "1 while that node is heard on that network.");
	for (uint32_t i = 0; i < s->link_count; i++) {
		(void)snprintf(number, sizeof(number), "%" PRIu32, s->links[i].network);
		sample(p, LABELS("peer", qd_why_name(s, s->links[i].node), "network", number),
		       s->links[i].up);
	}
	begin(p, "member", "1 while that node is in this node's view.");
	for (uint32_t id = qd_set_next(s->members, 0); s->has_cluster && id != 0;
	     id = qd_set_next(s->members, id))
		sample(p, LABELS("peer", qd_why_name(s, id)), qd_set_has(s->views.members, id));
}

/* ------------------------------------------------ groups */

static void put_failures(const struct page *p, const struct qd_control_groups *g, uint32_t i)
{
	const struct qd_table *t = qd_control_groups_table(g);
	const struct qd_table_group *group = &qd_table_groups(t)[i];
	for (uint32_t k = 0; k < group->count; k++) {
		const char *name = qd_table_text(t, qd_table_resources(t)[group->first + k].name);
		const uint32_t id = qd_group_id(name);
		uint32_t count = 0;
		for (uint32_t at = 0; at < g->failure_count; at++) {
			const struct qd_failure *f = &qd_control_groups_failures(g)[at];
			count += f->node == g->node_id && f->group == group->id && f->resource == id
					 ? f->count
					 : 0;
		}
		sample(p, LABELS("group", qd_control_group_name(g, i), "resource", name), count);
	}
}

static void put_start(const struct page *p, const struct qd_control_groups *g, uint32_t i)
{
	for (uint32_t at = g->start_record_count; at > 0; at--) {
		const struct qd_start_record *a = &qd_control_groups_start_records(g)[at - 1];
		const uint32_t ms = a->phases_ms[QD_START_ONLINE];
		if (a->node == g->node_id && a->group == g->list[i].id && ms != QD_START_NOT_REACHED) {
			sample(p, LABELS("group", qd_control_group_name(g, i)), ms / 1e3);
			return;
		}
	}
}

static void put_groups(struct page *p, const struct qd_control_snapshot *s, const struct qd_control_groups *g)
{
	const uint32_t count = g != NULL ? g->count : 0;
	begin(p, "group_ready", "1 while the group is online on this node.");
	for (uint32_t i = 0; i < count; i++)
		sample(p, LABELS("group", qd_control_group_name(g, i)),
		       qd_why_is_ready(s, g, qd_control_group_name(g, i)));
	if (s->has_group && count == 0)
		sample(p, LABELS("group", s->group_name), qd_why_is_ready(s, g, s->group_name));
	begin(p, "group_as_wanted",
	      "1 while the group is online on some node, or stopped because a person wants that.");
	for (uint32_t i = 0; i < count; i++)
		sample(p, LABELS("group", qd_control_group_name(g, i)), qd_why_group_is_good(g, i));
	begin(p, "group_can_fail_over",
	      "1 if the group has a node to go to when its own fails, 0 if not. Absent if it has one owner.");
	for (uint32_t i = 0; i < count; i++) {
		const enum qd_failover_answer answer = qd_why_failover(s, g, i).answer;
		if (answer != QD_FAILOVER_UNKNOWN && answer != QD_FAILOVER_ONLY_OWNER)
			sample(p, LABELS("group", qd_control_group_name(g, i)),
			       answer == QD_FAILOVER_POSSIBLE);
	}
	begin(p, "group_start_duration_seconds",
	      "Of its last start on this node, as quorumctl history counts it.");
	for (uint32_t i = 0; i < count; i++)
		put_start(p, g, i);
	begin(p, "resource_failures_total", "On this node, since they were reset.");
	for (uint32_t i = 0; i < count; i++)
		put_failures(p, g, i);
}

static void put_standby_of(const struct page *p, const struct qd_control_snapshot *s,
			   const struct qd_control_groups *g, uint32_t id)
{
	uint32_t counts[QD_READINESS_COUNT] = {0};
	for (uint32_t i = 0; i < g->count; i++)
		if (qd_why_standby_matters(g, i) && qd_set_has(qd_why_standby_nodes(s, g, i), id))
			counts[qd_why_standby(s, g, i, id).could]++;
	for (enum qd_readiness could = 0; could < QD_READINESS_COUNT; could++)
		sample(p, LABELS("peer", qd_why_name(s, id), "answer", qd_why_readiness_name(could)),
		       counts[could]);
}

static void put_standby(struct page *p, const struct qd_control_snapshot *s,
			const struct qd_control_groups *g)
{
	const uint64_t nodes = g != NULL ? s->members : 0;
	begin(p, "standby_groups",
	      "Wanted groups that this peer may run and does not, by whether it could start them.");
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id))
		put_standby_of(p, s, g, id);
	begin(p, "standby_unable",
	      "1 for each wanted group that this peer could not start, with the resource at fault.");
	for (uint32_t id = qd_set_next(nodes, 0); id != 0; id = qd_set_next(nodes, id)) {
		for (uint32_t i = 0; i < g->count; i++) {
			const struct qd_why_standby is = qd_why_standby(s, g, i, id);
			if (is.could == QD_READINESS_NO && qd_why_standby_matters(g, i))
				sample(p,
				       LABELS("peer", qd_why_name(s, id), "group",
					      qd_control_group_name(g, i), "resource", is.resource),
				       1);
		}
	}
}

char *qd_metrics(const struct qd_control_snapshot *s, const struct qd_control_groups *g)
{
	json_t *status = qd_json_status_object(s, g);
	char *text = NULL;
	size_t len = 0;
	struct page p = {.to = status != NULL ? open_memstream(&text, &len) : NULL};
	if (p.to != NULL) {
		begin(&p, "info", "Always 1.");
		sample(&p,
		       LABELS("version", s->version, "cluster", s->cluster, "node",
			      qd_why_name(s, s->node_id)),
		       1);
		single(&p, "quorate",
		       "1 while there is quorum; without networks, while the disk has an owner.",
		       qd_why_has_owner(s));
		single(&p, "leader", "1 while this node leads, or owns the disk.", s->mine);
		single(&p, "renew_interval_seconds", "times.renew: how often a round is due.",
		       (double)s->times.renew.ns / 1e9);
		put_status(&p, status);
		put_connections(&p, s);
		put_groups(&p, s, g);
		put_standby(&p, s, g);
	}
	json_decref(status);
	const bool failed = p.to == NULL || ferror(p.to) != 0;
	if ((p.to != NULL && fclose(p.to) != 0) || failed) {
		free(text);
		return NULL;
	}
	return text;
}
