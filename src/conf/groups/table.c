/* SPDX-License-Identifier: Apache-2.0 */
/* What is asked of a table that is made. */
#include "conf/group_keys.h"
#include "conf/groups.h"
#include "conf/tree.h"
#include "ocf/meta.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

/* Nodes compare it: one without the later keys has the same with a build that does not know them. */
static size_t digested_bytes(const struct qd_table_resource *r)
{
	static const struct qd_reactions none;
	if (qd_span_to_ms(r->rule.standby_interval) != qd_group_key(QD_KEY_STANDBY_INTERVAL)->fallback)
		return offsetof(struct qd_table_resource, rule.on_quorum_loss);
	const bool plain = r->rule.terminate_timeout.ns == qd_span_ms(QD_KILLING_MS).ns &&
			   r->rule.output == QD_OUTPUT_ALL &&
			   memcmp(&r->rule.on_failure, &none, sizeof(none)) == 0;
	return plain ? offsetof(struct qd_table_resource, rule.terminate_timeout)
		     : offsetof(struct qd_table_resource, rule.standby_interval);
}

/* The limits, on_quorum_loss and `launch` count only where they are set. */
static void digest_resource(crypto_generichash_state *state, const struct qd_table_resource *r)
{
	const unsigned char *bytes = (const unsigned char *)r;
	const size_t limits = offsetof(struct qd_table_resource, rule.max_tasks);
	const size_t rest = offsetof(struct qd_table_resource, rule.stop_signal);
	const uint32_t later[] = {r->rule.max_tasks, r->rule.max_memory_mib, r->rule.on_quorum_loss};
	(void)crypto_generichash_update(state, bytes, limits); /* cannot fail, nor below */
	(void)crypto_generichash_update(state, bytes + rest, digested_bytes(r) - rest);
	if ((later[0] | later[1] | later[2]) != 0)
		(void)crypto_generichash_update(state, (const unsigned char *)later, sizeof(later));
	if (r->launch != 0)
		(void)crypto_generichash_update(state, (const unsigned char *)&r->launch, sizeof(r->launch));
}

uint64_t qd_groups_digest(const struct qd_table *t)
{
	unsigned char digest[crypto_generichash_BYTES];
	uint64_t first = 0;
	crypto_generichash_state state;
	(void)crypto_generichash_init(&state, NULL, 0, sizeof(digest)); /* cannot fail with these */
	for (uint32_t i = 0; i < t->group_count; i++) {
		struct qd_table_group g;
		memcpy(&g, &qd_table_groups(t)[i], sizeof(g));
		g.line = 0;
		/* Nodes compare it: who uses none of the later keys has the same with a build that does not know them. */
		const bool plain = g.classes == 0 && g.random_seed == 0;
		const size_t known = g.farm != 0 ? sizeof(g)
				     : plain	 ? offsetof(struct qd_table_group, alike)
						 : offsetof(struct qd_table_group, farm);
		(void)crypto_generichash_update(&state, (const unsigned char *)&g, known);
	}
	for (uint32_t i = 0; i < t->resource_count; i++) {
		struct qd_table_resource resource;
		memcpy(&resource, &qd_table_resources(t)[i], sizeof(resource));
		resource.line = 0;
		digest_resource(&state, &resource);
	}
	(void)crypto_generichash_update(&state, (const unsigned char *)qd_table_text(t, 0), t->text_bytes);
	(void)crypto_generichash_final(&state, digest, sizeof(digest));
	memcpy(&first, digest, sizeof(first));
	return first;
}

void qd_conf_groups_sign(struct qd_table *table, const struct qd_conf *conf)
{
	table->config = conf->groups_digest;
	table->node = (uint16_t)conf->node_id;
	table->maintenance_min = (uint16_t)(qd_span_to_ms(conf->maintenance_limit) / 60000);
	(void)snprintf(table->state_dir, sizeof table->state_dir, "%s", conf->state_dir);
}

/* `resources` stand before `previous_resources` in the table. */
const struct qd_table_group *qd_conf_groups_current(const struct qd_table *groups,
						    const struct qd_table_group *g)
{
	for (uint32_t i = groups->group_count; g->farm != 0 && i-- > 0;) {
		const struct qd_table_group *other = &qd_table_groups(groups)[i];
		if (other->farm == g->farm && other->first <= g->first)
			g = other;
	}
	return g;
}

void qd_conf_groups_path(const struct qd_table *groups, uint32_t i, char to[QD_GROUP_PATH_MAX])
{
	const struct qd_table_group *g = qd_table_groups(groups);
	const char *name = qd_table_text(groups, qd_table_resources(groups)[i].name);
	while (i < g->first || i - g->first >= g->count)
		g++;
	const char *group = qd_table_key(groups, g);
	if (g->count == 1 && strcmp(group, name) == 0)
		(void)snprintf(to, QD_GROUP_PATH_MAX, "groups.%.63s", group);
	else
		(void)snprintf(to, QD_GROUP_PATH_MAX, "groups.%.63s.resources.%.63s", group, name);
}

bool qd_conf_groups_file(const struct qd_table *groups, uint32_t i, char file[QD_CONF_FILE_MAX],
			 const char **key)
{
	const struct qd_table_resource *r = &qd_table_resources(groups)[i];
	const char *agent = qd_table_text(groups, r->agent);
	_Static_assert((int)QD_OCF_FILE_MAX <= (int)QD_CONF_FILE_MAX, "it is one");
	*key = r->kind == QD_AGENT_PROCESS ? "command" : r->kind == QD_AGENT_OCF ? "type" : "script";
	if (r->kind == QD_AGENT_OCF)
		qd_ocf_file(agent, file);
	else
		(void)snprintf(file, QD_CONF_FILE_MAX, "%s", agent);
	return r->kind != QD_AGENT_SYSTEMD && r->script == 0;
}
