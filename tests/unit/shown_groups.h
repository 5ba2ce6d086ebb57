/* SPDX-License-Identifier: Apache-2.0 */
/* Groups as a made-up quorumd shows them: web on beta, db nowhere, of three nodes, seen by the first. For tests of those who
 * look at them. */
#ifndef QD_TESTS_SHOWN_GROUPS_H
#define QD_TESTS_SHOWN_GROUPS_H

#include "unit/unit.h"

#include "conf/groups.h"
#include "control/control.h"

enum { SHOWN_WEB = 0, SHOWN_DB, SHOWN_BYTES = 16384 };

struct shown {
	struct qd_control_snapshot snapshot;
	size_t len_bytes;
	_Alignas(uint64_t) char block[SHOWN_BYTES];
};

static inline struct qd_control_groups *shown_groups(struct shown *s)
{
	return (struct qd_control_groups *)(void *)s->block;
}

static inline struct qd_control_codes *shown_codes(struct shown *s)
{
	return (struct qd_control_codes *)(void *)(s->block + qd_control_codes_at(2));
}

/* The caller frees it. */
static inline struct qd_table *shown_table(void)
{
	static const char yaml[] =
		"cluster: demo\nnode: alpha\nkey_file: /k\nnodes:\n  alpha: {id: 1, addresses: [10.0.0.1]}\n"
		"  beta: {id: 2, addresses: [10.0.0.2]}\n  gamma: {id: 3, addresses: [10.0.0.3]}\n"
		"groups:\n"
		"  web:\n"
		"    owners: [alpha, beta]\n"
		"    preferred_owners: beta\n"
		"    resources:\n"
		"      address: {script: /a}\n"
		"      server: {script: /s, needs: address}\n"
		"  db: {script: /d, wanted: offline}\n";
	static struct qd_conf conf;
	static struct qd_conf_messages messages;
	const struct qd_conf_text text = {"f", yaml, strlen(yaml)};
	struct qd_table *table = NULL;
	if (qd_conf_parse("f", yaml, strlen(yaml), &conf, &messages) != 0 ||
	    qd_conf_groups(&text, &conf, &table, &messages) != 0)
		exit(EXIT_FAILURE);
	return table;
}

static inline void shown_fill(struct shown *s, const struct qd_table *table)
{
	static const char *const names[] = {"", "alpha", "beta", "gamma"};
	struct qd_control_groups *g = shown_groups(s);
	const uint32_t table_at = (uint32_t)qd_control_codes_end(2);
	memset(s, 0, sizeof(*s));
	s->snapshot.has_cluster = true;
	s->snapshot.node_id = 1;
	s->snapshot.members = 7;
	for (uint32_t id = 1; id <= 3; id++)
		memcpy(s->snapshot.node_names[id], names[id], strlen(names[id]));
	s->snapshot.views = (struct qd_cluster_status){
		.state = QD_CLUSTER_MEMBER, .quorate = true, .members = 7, .hears = 7, .set = 7, .leader = 3};
	*g = (struct qd_control_groups){.node_id = 1, .leader = 3, .count = 2, .table_at = table_at};
	memcpy(s->block + table_at, table, table->bytes);
	g->failures_at = (table_at + table->bytes + 7) / 8 * 8;
	s->len_bytes = g->failures_at;
	g->list[SHOWN_WEB] = (struct qd_control_group){.id = qd_group_id("web"),
						       .node = 2,
						       .is = QD_GROUP_IS_ONLINE,
						       .token = 4161,
						       .told_by = 1,
						       .culprit = UINT32_MAX};
	g->list[SHOWN_DB] = (struct qd_control_group){
		.id = qd_group_id("db"), .why = QD_WHY_NOT_WANTED, .told_by = 1, .culprit = UINT32_MAX};
}

/* A resource of web failed on that node. */
static inline void shown_fail(struct shown *s, const char *resource, uint32_t node, uint32_t count,
			      int64_t unix_ms, const char *text)
{
	struct qd_control_groups *g = shown_groups(s);
	struct qd_failure *f = (struct qd_failure *)(void *)(s->block + g->failures_at) + g->failure_count++;
	s->len_bytes += sizeof(*f);
	if (!UNIT_OK(s->len_bytes <= SHOWN_BYTES))
		exit(EXIT_FAILURE);
	*f = (struct qd_failure){.group = qd_group_id("web"),
				 .resource = qd_group_id(resource),
				 .node = node,
				 .count = count,
				 .unix_ms = unix_ms};
	(void)snprintf(f->text, sizeof(f->text), "%s", text);
}

#endif
