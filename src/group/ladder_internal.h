/* SPDX-License-Identifier: Apache-2.0 */
/* Between ladder.c and ladder_show.c: what follows for one resource from the states of all. */
#ifndef QD_GROUP_LADDER_INTERNAL_H
#define QD_GROUP_LADDER_INTERNAL_H

#include "core/rules.h"
#include "group/ladder.h"

static inline uint64_t bit(uint32_t i)
{
	return UINT64_C(1) << i;
}

static inline bool may_run(const struct qd_ladder *l, uint32_t i)
{
	const enum qd_resource_state s = l->resources[i].state;
	return s != QD_RESOURCE_OFFLINE && s != QD_RESOURCE_FAILED;
}

static inline bool is_wanted(const struct qd_ladder *l, uint32_t i)
{
	const struct qd_resource *r = &l->resources[i];
	if (!l->wanted || l->hurried || l->given_up || r->given_up || r->broken || l->rules[i].off != 0 ||
	    (l->held & bit(i)) != 0)
		return false;
	for (uint32_t k = 0; k < l->count; k++)
		if ((l->rules[i].needs & bit(k)) != 0 && l->resources[k].state != QD_RESOURCE_ONLINE)
			return false;
	return true;
}

/* Those that use the group have to stop first. */
static inline bool may_start(const struct qd_ladder *l, uint32_t i)
{
	const bool too_early = l->early && l->rules[i].behind == 0 && QD_RULE(GROUP_EARLY);
	return !too_early && (l->open || !l->used) && is_wanted(l, i);
}

/* Somebody still uses it. When time runs out, a stuck one does not keep the others from being stopped. */
static inline bool is_needed(const struct qd_ladder *l, uint32_t i)
{
	for (uint32_t k = 0; k < l->count; k++) {
		const bool stuck = l->resources[k].state == QD_RESOURCE_STUCK && l->hurried;
		if ((l->rules[k].needs & bit(i)) != 0 && may_run(l, k) && !stuck)
			return true;
	}
	return false;
}

#endif
