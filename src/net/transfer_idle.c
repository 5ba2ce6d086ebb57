/* SPDX-License-Identifier: Apache-2.0 */
/* A client's connections between two fetches: the steps of an order follow each other closely, and share one. */
#include "net/transfer_state.h"

#include <unistd.h>

enum { IDLE_MS = 500 };

static void drop(struct qd_transfer *t, uint32_t peer)
{
	if (qd_set_has(t->idle_peers, peer))
		(void)close(t->idle[peer].fd);
	t->idle_peers &= ~qd_set_of(peer);
}

void qd_idle_keep(struct qd_transfer *t, const struct qd_transfer_want *want, int fd)
{
	drop(t, want->peer);
	t->idle_peers |= qd_set_of(want->peer);
	t->idle[want->peer] = (struct qd_idle){.fd = fd,
					       .from = want->from,
					       .to = want->to,
					       .until = qd_mono_add(qd_clock_now(), qd_span_ms(IDLE_MS))};
}

int qd_idle_take(struct qd_transfer *t, const struct qd_transfer_want *want)
{
	if (!qd_set_has(t->idle_peers, want->peer))
		return -1;
	const struct qd_idle *idle = &t->idle[want->peer];
	if (!qd_address_equal(&idle->from, &want->from) || !qd_address_equal(&idle->to, &want->to))
		return -1;
	t->idle_peers &= ~qd_set_of(want->peer);
	return idle->fd;
}

void qd_idle_close(struct qd_transfer *t)
{
	while (t->idle_peers != 0)
		drop(t, qd_set_first(t->idle_peers));
}

void qd_idle_tick(struct qd_transfer *t, struct qd_mono now)
{
	for (uint32_t id = qd_set_first(t->idle_peers); id != 0; id = qd_set_next(t->idle_peers, id))
		if (qd_mono_reached(now, t->idle[id].until))
			drop(t, id);
}

struct qd_mono qd_idle_deadline(const struct qd_transfer *t)
{
	struct qd_mono first = QD_NEVER;
	for (uint32_t id = qd_set_first(t->idle_peers); id != 0; id = qd_set_next(t->idle_peers, id))
		first = qd_mono_min(first, t->idle[id].until);
	return first;
}
