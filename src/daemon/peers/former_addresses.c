/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/peers/former_addresses.h"

#include <string.h>

static void save(struct qd_addresses *to, const struct qd_conf *conf)
{
	*to = (struct qd_addresses){.nodes = conf->members, .network_count = conf->network_count};
	for (uint32_t id = qd_set_first(conf->members); id != 0; id = qd_set_next(conf->members, id))
		memcpy(to->of[id - 1], conf->nodes[id].addresses, sizeof to->of[id - 1]);
}

/* Of the nodes and networks that both have. */
static bool differ(const struct qd_addresses *a, const struct qd_conf *conf)
{
	const uint64_t both = a->nodes & conf->members;
	for (uint32_t id = qd_set_first(both); id != 0; id = qd_set_next(both, id))
		for (uint32_t l = 0; l < a->network_count && l < conf->network_count; l++)
			if (!qd_address_equal(&a->of[id - 1][l], &conf->nodes[id].addresses[l]))
				return true;
	return false;
}

static void swap(struct qd_addresses *unused, struct qd_conf *running)
{
	const uint64_t both = unused->nodes & running->members;
	for (uint32_t id = qd_set_first(both); id != 0; id = qd_set_next(both, id))
		for (uint32_t l = 0; l < unused->network_count && l < running->network_count; l++) {
			const struct qd_address was = running->nodes[id].addresses[l];
			running->nodes[id].addresses[l] = unused->of[id - 1][l];
			unused->of[id - 1][l] = was;
		}
}

void qd_former_addresses_apply(struct qd_former_addresses *f, struct qd_conf *running,
			       const struct qd_conf *fresh, struct qd_mono now)
{
	const bool stays = f->in_use && !differ(&f->unused, fresh);
	struct qd_addresses used;
	save(&used, running);
	if (f->in_use || differ(&used, fresh))
		f->unused = used;
	qd_conf_apply_live(running, fresh);
	if (stays)
		swap(&f->unused, running);
	else
		f->since = now;
	f->in_use = stays;
	f->detection = QD_SPAN_ZERO;
}

bool qd_former_addresses_tick(struct qd_former_addresses *f, struct qd_conf *running, bool hears,
			      struct qd_span detection, struct qd_mono now)
{
	if (f->unused.nodes == 0)
		return false;
	if (hears != f->heard)
		f->since = now;
	f->heard = hears;
	f->detection = detection.ns > f->detection.ns ? detection : f->detection;
	/* Nodes that are all cut off take turns of different lengths, and so they meet: each gives both sets the same time. */
	const uint32_t turns = hears ? 2 : 1 + running->node_id % 3;
	if (qd_mono_before(now, qd_mono_add(f->since, qd_span_mul(f->detection, turns))) ||
	    (hears && f->in_use))
		return false;
	f->since = now;
	if (hears || !differ(&f->unused, running)) {
		f->unused.nodes = 0; /* the new ones work */
		return false;
	}
	swap(&f->unused, running);
	f->in_use = !f->in_use;
	return true;
}
