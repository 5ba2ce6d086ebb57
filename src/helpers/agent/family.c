/* SPDX-License-Identifier: Apache-2.0 */
#include "helpers/agent/family.h"

#include <stdio.h>
#include <string.h>

static struct qd_relative *find(struct qd_family *f, const char *unit)
{
	for (uint32_t i = 0; i < f->count; i++)
		if (strcmp(f->units[i].name, unit) == 0)
			return &f->units[i];
	return NULL;
}

static bool add(struct qd_family *f, const char *unit, enum qd_unit_role role)
{
	if (find(f, unit) != NULL)
		return true;
	if (f->count == QD_FAMILY_MAX) {
		(void)fprintf(stderr, "%s: expected at most %d units that belong to it, found more\n",
			      f->units[0].name, QD_FAMILY_MAX);
		return false;
	}
	f->units[f->count] = (struct qd_relative){.role = role};
	(void)snprintf(f->units[f->count++].name, QD_UNIT_NAME_MAX, "%s", unit);
	return true;
}

static bool add_all(struct qd_family *f, const char *of, const char *property, enum qd_unit_role role)
{
	char **units = NULL;
	bool good = qd_unit_list(f->bus, of, property, &units);
	for (size_t i = 0; good && units != NULL && units[i] != NULL; i++)
		good = add(f, units[i], role);
	qd_unit_list_free(units);
	return good;
}

static bool has_listed(const struct qd_family *f, const char *of, const char *property, const char *unit)
{
	char **units = NULL;
	bool has = false;
	(void)qd_unit_list(f->bus, of, property, &units); /* what is not known to stop with it does not */
	for (size_t i = 0; !has && units != NULL && units[i] != NULL; i++)
		has = strcmp(units[i], unit) == 0;
	qd_unit_list_free(units);
	return has;
}

static bool is_stray(const struct qd_family *f, const char *unit)
{
	char state[QD_UNIT_PROPERTY_MAX];
	return qd_unit_property(f->bus, unit, "ActiveState", state) && strcmp(state, "active") != 0 &&
	       !qd_unit_may_rest(f->bus, unit);
}

/* One that a wrapper starts. */
static bool take_started(struct qd_family *f, const struct qd_relative *wrapper, const char *unit)
{
	const bool works = qd_unit_has_suffix(unit, ".service") || qd_unit_has_suffix(unit, ".mount") ||
			   qd_unit_is_trigger(unit);
	const bool bound = find(f, unit) == NULL && works &&
			   (has_listed(f, wrapper->name, "BoundBy", unit) ||
			    has_listed(f, wrapper->name, "RequiredBy", unit));
	if (bound && !add(f, unit, QD_UNIT_PART))
		return false;
	struct qd_relative *part = find(f, unit);
	if (part != NULL && part->role == QD_UNIT_PART)
		part->role = QD_UNIT_SERVER;
	if (part == NULL && works && is_stray(f, unit))
		(void)snprintf(f->stray, sizeof f->stray, "%s", unit);
	return true;
}

static bool find_servers(struct qd_family *f, const struct qd_relative *wrapper)
{
	static const char *const STARTS[] = {"Wants", "Requires", "BindsTo"};
	bool good = true;
	for (size_t k = 0; good && k < sizeof STARTS / sizeof *STARTS; k++) {
		char **units = NULL;
		good = qd_unit_list(f->bus, wrapper->name, STARTS[k], &units);
		for (size_t i = 0; good && units != NULL && units[i] != NULL; i++)
			good = take_started(f, wrapper, units[i]);
		qd_unit_list_free(units);
	}
	return good;
}

bool qd_family_find(sd_bus *bus, const char *unit, struct qd_family *family)
{
	family->bus = bus;
	family->count = 0;
	family->stray[0] = '\0';
	bool good = add(family, unit, QD_UNIT_NAMED) &&
		    (qd_unit_has_suffix(unit, ".service") || add_all(family, unit, "Triggers", QD_UNIT_PART));
	for (uint32_t i = 0; good && i < family->count; i++) {
		struct qd_relative *r = &family->units[i];
		r->is_wrapper = qd_unit_is_wrapper(bus, r->name);
		good = add_all(family, r->name, "ConsistsOf", QD_UNIT_PART) &&
		       (!r->is_wrapper || r->role == QD_UNIT_PART || find_servers(family, r));
	}
	const uint32_t parts = family->count;
	for (uint32_t i = 0; good && i < parts; i++)
		good = add_all(family, family->units[i].name, "TriggeredBy", QD_UNIT_TRIGGER);
	return good;
}
