/* SPDX-License-Identifier: Apache-2.0 */
/* Groups that are both colocated and ordered become one. Only `needs` stops a service before the one resource that it
 * stands on; `after` lets it run while a part of the other group does. */
#include "group/groups_internal.h"
#include "tools/quorumctl/import/cib.h"

struct qd_groups_set qd_cib_joined(const struct qd_cib *c, uint32_t home, size_t relation)
{
	struct qd_groups_set all = {{0}};
	for (uint32_t i = 0; i < c->group_count; i++) {
		const struct qd_groups_set *own = (const void *)((const char *)&c->groups[i] + relation);
		for (uint32_t k = qd_groups_set_next(own, 0); c->groups[i].home == home && k < QD_GROUPS_MAX;
		     k = qd_groups_set_next(own, k + 1))
			if (c->groups[k].home != home)
				qd_groups_set_add(&all, c->groups[k].home);
	}
	return all;
}

/* `user` runs after a third group that runs after `base`, over any number of others. */
static bool has_group_between(const struct qd_cib *c, uint32_t user, uint32_t base)
{
	struct qd_groups_set seen = {{0}};
	uint32_t queue[QD_GROUPS_MAX + 1] = {user}, count = 1;
	qd_groups_set_add(&seen, user);
	for (uint32_t n = 0; n < count; n++) {
		const struct qd_groups_set after =
			qd_cib_joined(c, queue[n], offsetof(struct qd_cib_group, after));
		if (n > 0 && qd_groups_set_has(&after, base))
			return true;
		for (uint32_t k = qd_groups_set_next(&after, 0); k < QD_GROUPS_MAX;
		     k = qd_groups_set_next(&after, k + 1))
			if (k != base && !qd_groups_set_has(&seen, k)) {
				qd_groups_set_add(&seen, k);
				queue[count++] = k;
			}
	}
	return false;
}

/* As one group, `base` would wait for a farm or a group elsewhere that only `user` needs. */
static bool brings_wait(const struct qd_cib *c, const uint32_t *units, uint32_t user, uint32_t base)
{
	const struct qd_groups_set waits = qd_cib_joined(c, user, offsetof(struct qd_cib_group, after));
	const struct qd_groups_set known = qd_cib_joined(c, base, offsetof(struct qd_cib_group, after));
	for (uint32_t k = qd_groups_set_next(&waits, 0); k < QD_GROUPS_MAX;
	     k = qd_groups_set_next(&waits, k + 1))
		if (!qd_groups_set_has(&known, k) && (c->groups[k].farm || units[k] != units[base]))
			return true;
	return false;
}

/* In either direction. */
static bool is_apart(const struct qd_cib *c, uint32_t home, uint32_t other)
{
	const struct qd_groups_set own = qd_cib_joined(c, home, offsetof(struct qd_cib_group, apart));
	const struct qd_groups_set back = qd_cib_joined(c, other, offsetof(struct qd_cib_group, apart));
	return qd_groups_set_has(&own, other) || qd_groups_set_has(&back, home);
}

static bool may_join(const struct qd_cib *c, uint32_t user, uint32_t base)
{
	uint32_t count = 1; /* its disks */
	for (uint32_t i = 0; i < c->group_count; i++)
		count += c->groups[i].home == user || c->groups[i].home == base ? c->groups[i].count : 0;
	return count <= QD_RESOURCES_MAX && (c->groups[user].owners & c->groups[base].owners) != 0 &&
	       !is_apart(c, user, base) && !has_group_between(c, user, base) &&
	       !has_group_between(c, base, user);
}

static void join(struct qd_cib *c, uint32_t user, uint32_t base)
{
	struct qd_cib_group *to = &c->groups[base];
	const struct qd_cib_group *g = &c->groups[user];
	if ((to->owners & ~g->owners) != 0)
		qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
			      "it becomes part of %s, which then runs only where both may", to->name);
	for (uint32_t i = 0; i < c->group_count; i++)
		if (c->groups[i].home == i && is_apart(c, user, i) && !is_apart(c, base, i))
			qd_cib_report(c, QD_CIB_DIFFERS, g->xml,
				      "it becomes part of %s, which is then kept apart from %s, too",
				      to->name, c->groups[i].name);
	to->owners &= g->owners;
	to->priority = g->priority > to->priority ? g->priority : to->priority;
	for (uint32_t i = 0; i < c->group_count; i++)
		c->groups[i].home = c->groups[i].home == user ? base : c->groups[i].home;
}

void qd_cib_join(struct qd_cib *c, const uint32_t *units)
{
	for (bool again = true; again;) { /* a group that was between two may have joined one of them */
		again = false;
		for (uint32_t i = 0; i < c->group_count; i++) {
			const struct qd_groups_set *after = &c->groups[i].after;
			for (uint32_t k = qd_groups_set_next(after, 0); k < QD_GROUPS_MAX;
			     k = qd_groups_set_next(after, k + 1)) {
				const uint32_t user = c->groups[i].home, base = c->groups[k].home;
				if (user == base || units[i] != units[k] || c->groups[i].farm ||
				    c->groups[k].farm || brings_wait(c, units, user, base) ||
				    !may_join(c, user, base))
					continue;
				join(c, user, base);
				again = true;
			}
		}
	}
}
