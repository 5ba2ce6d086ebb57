/* SPDX-License-Identifier: Apache-2.0 */
#include "core/path_pair.h"

#include "base/assert.h"

/* Without PRGENERATION, which challengers and members move all the time. */
static bool same(const struct qd_pr_reservation *a, const struct qd_pr_reservation *b)
{
	return a->held == b->held && (!a->held || qd_key_equal(a->holder, b->holder));
}

enum qd_pair_verdict qd_pair_add(struct qd_path_pair *p, const struct qd_pr_reservation *r)
{
	const uint32_t turn = qd_pair_next(p);
	qd_assert(p->read_count < QD_PAIR_READS);
	if (p->read_count >= 2 && !same(&p->seen[turn], r))
		p->read_count = turn;
	p->seen[turn] = *r;
	p->read_count++;
	if (turn == 1 && same(&p->seen[0], r))
		return r->held ? QD_PAIR_SHARED : QD_PAIR_UNRESERVED;
	return p->read_count == QD_PAIR_READS ? QD_PAIR_SPLIT : QD_PAIR_OPEN;
}
