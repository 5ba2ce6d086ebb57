/* SPDX-License-Identifier: Apache-2.0 */
#include "group/claims.h"

#include "core/rules.h"

static const struct qd_table_resource *resource_of(const struct qd_table *t, const struct qd_table_group *g,
						   uint32_t i)
{
	return &qd_table_resources(t)[g->first + i];
}

static bool has_claim(const struct qd_table_resource *r, uint64_t claim)
{
	return claim != 0 && (r->claims[0] == claim || r->claims[1] == claim);
}

static bool group_claims(const struct qd_table *t, const struct qd_table_group *g, uint64_t claim)
{
	for (uint32_t i = 0; i < g->count; i++)
		if (has_claim(resource_of(t, g, i), claim))
			return true;
	return false;
}

/* They are two groups, and could meet where that claim counts. */
static bool may_meet(const struct qd_table_group *a, const struct qd_table_group *b, uint64_t claim)
{
	return a->id != b->id &&
	       ((claim & QD_CLAIM_NETWORK) != 0 || (qd_table_owners(a) & qd_table_owners(b)) != 0);
}

/* Of `t`; NULL is no group. The instances of a farm have the same resources on purpose. */
static bool share(const struct qd_table *t, const struct qd_table_group *a, const struct qd_table_group *b,
		  uint64_t claim)
{
	return a != NULL && b != NULL && (a->farm == 0 || a->farm != b->farm) && may_meet(a, b, claim) &&
	       group_claims(t, b, claim) && group_claims(t, a, claim);
}

const struct qd_table_group *qd_claims_rival(const struct qd_table *old, const struct qd_table *fresh,
					     const struct qd_table_group *g,
					     const struct qd_table_resource *r)
{
	for (uint32_t k = 0; k < QD_CLAIMS_MAX; k++) {
		const uint64_t claim = r->claims[k];
		for (const struct qd_table_group *o = qd_table_groups(fresh); claim != 0 && o < g; o++)
			if (share(fresh, g, o, claim) &&
			    (old == NULL ||
			     !share(old, qd_table_find(old, g->id), qd_table_find(old, o->id), claim)))
				return o;
	}
	return NULL;
}

/* ------------------------------------------------ a resource that goes to another group */

static bool has_name(const struct qd_table *t, const struct qd_table_group *g, const struct qd_table *of,
		     const struct qd_table_resource *r)
{
	for (uint32_t i = 0; g != NULL && i < g->count; i++)
		if (qd_table_same_text(t, resource_of(t, g, i)->name, of, r->name))
			return true;
	return false;
}

/* Whether `g` of `t`, which may be NULL, has `r` of another table, under its name and called in the same way. */
static bool has(const struct qd_table *t, const struct qd_table_group *g, const struct qd_table *of,
		const struct qd_table_resource *r)
{
	for (uint32_t i = 0; g != NULL && i < g->count; i++) {
		const struct qd_table_resource *x = resource_of(t, g, i);
		if (qd_table_same_text(t, x->name, of, r->name) &&
		    qd_table_same_text(t, x->agent, of, r->agent) && qd_table_same_call(t, x, of, r))
			return true;
	}
	return false;
}

/* By a claim, or by its agent: with the same parameters or, where its group loses the name, with that name or as a command. */
static bool is_like(const struct qd_defined *d, bool goes, const struct qd_table *t,
		    const struct qd_table_group *g, const struct qd_table_resource *x)
{
	const struct qd_table_resource *r = d->resource;
	for (uint32_t k = 0; k < QD_CLAIMS_MAX; k++)
		if (has_claim(x, r->claims[k]) && may_meet(d->group, g, r->claims[k]))
			return true;
	return qd_table_same_text(t, x->agent, d->table, r->agent) &&
	       (qd_table_same_call(t, x, d->table, r) ||
		(goes && (r->kind == QD_AGENT_PROCESS || qd_table_same_text(t, x->name, d->table, r->name))));
}

const struct qd_table_group *qd_claims_successor(const struct qd_defined *d, const struct qd_table *old,
						 const struct qd_table *fresh)
{
	const struct qd_table_group *stays = qd_table_find(fresh, d->group->id);
	if (has(fresh, stays, d->table, d->resource))
		return NULL;
	const bool goes = !has_name(fresh, stays, d->table, d->resource);
	for (uint32_t i = 0; i < fresh->group_count; i++) {
		const struct qd_table_group *g = &qd_table_groups(fresh)[i];
		/* On each node a farm has resources of its own. */
		const bool beside = d->group->farm != 0 && qd_table_is_foreign(g, d->group->instance);
		for (uint32_t k = 0; g != stays && !beside && k < g->count; k++)
			if (is_like(d, goes, fresh, g, resource_of(fresh, g, k)) &&
			    !has(old, qd_table_find(old, g->id), fresh, resource_of(fresh, g, k)))
				return g;
	}
	return NULL;
}

const struct qd_table_resource *qd_claims_gained(const struct qd_table *old, const struct qd_table *fresh,
						 const struct qd_table_group *g)
{
	const struct qd_table_group *before = qd_table_find(old, g->id);
	for (uint32_t i = 0; (before != NULL || QD_RULE(CHANGE_NEW_GROUP)) && i < g->count; i++)
		if (!has(old, before, fresh, resource_of(fresh, g, i)))
			return resource_of(fresh, g, i);
	return NULL;
}
