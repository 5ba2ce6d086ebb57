/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/peers/former_addresses.h"

#include <string.h>

static void save(struct qd_addresses *to, const struct qd_conf *conf)
{
	*to = (struct qd_addresses){.nodes = conf->members};
	for (uint32_t id = qd_set_first(conf->members); id != 0; id = qd_set_next(conf->members, id)) {
		to->count[id - 1] = conf->nodes[id].address_count;
		memcpy(to->of[id - 1], conf->nodes[id].addresses, sizeof to->of[id - 1]);
	}
}

/* Of the nodes that both have, `b` has changed or dropped an address of `a`. */
static bool loses(const struct qd_addresses *a, const struct qd_addresses *b)
{
	const uint64_t both = a->nodes & b->nodes;
	for (uint32_t id = qd_set_first(both); id != 0; id = qd_set_next(both, id))
		for (uint32_t l = 0; l < a->count[id - 1]; l++)
			if (l >= b->count[id - 1] || !qd_address_equal(&a->of[id - 1][l], &b->of[id - 1][l]))
				return true;
	return false;
}

static bool differ(const struct qd_addresses *a, const struct qd_conf *conf)
{
	struct qd_addresses b;
	save(&b, conf);
	return loses(a, &b) || loses(&b, a);
}

static void swap(struct qd_addresses *unused, struct qd_conf *running)
{
	const struct qd_addresses next = *unused;
	save(unused, running);
	running->network_count = 0;
	for (uint32_t id = qd_set_first(running->members); id != 0; id = qd_set_next(running->members, id)) {
		struct qd_conf_node *node = &running->nodes[id];
		if (qd_set_has(next.nodes, id)) {
			node->address_count = next.count[id - 1];
			memcpy(node->addresses, next.of[id - 1], sizeof node->addresses);
		}
		if (node->address_count > running->network_count)
			running->network_count = node->address_count;
	}
}

void qd_former_addresses_apply(struct qd_former_addresses *f, struct qd_conf *running,
			       const struct qd_conf *fresh, struct qd_mono now)
{
	const bool stays = f->in_use && !differ(&f->unused, fresh);
	struct qd_addresses used, next;
	save(&used, running);
	save(&next, fresh);
	if (f->in_use || loses(&used, &next))
		f->unused = used;
	qd_conf_apply_live(running, fresh);
	if (stays)
		swap(&f->unused, running);
	else
		f->since = now;
	f->in_use = stays;
	f->detection = QD_SPAN_ZERO;
}

/* A few nodes that were cut off together hear each other, too. */
static bool is_connected(const struct qd_conf *running, struct qd_reach reach)
{
	return (reach.heard != 0 && reach.is_in_view) ||
	       2 * (qd_set_count(reach.heard) + 1) > qd_set_count(running->members);
}

bool qd_former_addresses_tick(struct qd_former_addresses *f, struct qd_conf *running, struct qd_reach reach,
			      struct qd_mono now)
{
	if (f->unused.nodes == 0)
		return false;
	const bool connected = is_connected(running, reach);
	if (connected != f->was_connected)
		f->since = now;
	f->was_connected = connected;
	f->detection = reach.detection.ns > f->detection.ns ? reach.detection : f->detection;
	/* The view and the links from before the change take time to end. */
	const struct qd_span proof = qd_span_add(qd_span_mul(f->detection, 2), running->times.takeover);
	/* Nodes that are all cut off take turns of different lengths, and so they meet: each gives both sets the same time. */
	const struct qd_span turn = qd_span_mul(f->detection, 1 + running->node_id % 3);
	/* Those that hear each other may be the survivors of a failure, and about to form a view. */
	const struct qd_span wait = connected ? proof : reach.heard != 0 ? qd_span_add(proof, turn) : turn;
	if (qd_mono_before(now, qd_mono_add(f->since, wait)) || (connected && f->in_use))
		return false;
	f->since = now;
	if (connected || !differ(&f->unused, running)) {
		f->unused.nodes = 0; /* the new ones work */
		return false;
	}
	swap(&f->unused, running);
	f->in_use = !f->in_use;
	return true;
}
