/* SPDX-License-Identifier: Apache-2.0 */
/* Queries systemd about one unit, over D-Bus. Errors are reported on standard error. */
#ifndef QD_HELPERS_AGENT_UNIT_H
#define QD_HELPERS_AGENT_UNIT_H

#include "helpers/agent/agent.h"
#include "os/exposure/exposure.h"

#include <systemd/sd-bus.h>

#include <stdbool.h>

#define QD_SYSTEMD "org.freedesktop.systemd1"
#define QD_SYSTEMD_MANAGER "/org/freedesktop/systemd1", QD_SYSTEMD ".Manager"

enum {
	QD_UNIT_PROPERTY_MAX = 32, /* of a state or a type */
	QD_UNIT_NAME_MAX = 256,	   /* as systemd has it */
	QD_UNIT_CGROUP_MAX = 4096,
};

/* Says that `what` has failed, by `error` or else by the negative errno, and returns QD_OCF_GENERIC. */
enum qd_ocf_status qd_unit_fail(const char *unit, const char *what, const sd_bus_error *error, int status);

/* A property such as ActiveState; "": this systemd has no such one. False: nobody knows. */
bool qd_unit_property(sd_bus *bus, const char *unit, const char *property, char word[QD_UNIT_PROPERTY_MAX]);
/* Its real name: `unit` may be an alias. */
bool qd_unit_id(sd_bus *bus, const char *unit, char id[QD_UNIT_NAME_MAX]);
/* "": it has none now, or is no service. */
bool qd_unit_cgroup(sd_bus *bus, const char *unit, char cgroup[QD_UNIT_CGROUP_MAX]);
/* "": it is no service. */
bool qd_unit_slice(sd_bus *bus, const char *unit, char slice[QD_UNIT_NAME_MAX]);
/* A list of units such as ConsistsOf, which ends with NULL and may be NULL; for qd_unit_list_free(). */
bool qd_unit_list(sd_bus *bus, const char *unit, const char *property, char ***units);
void qd_unit_list_free(char **units);

/* How many processes it has; -1: nobody knows. `exposure` looks at each, unless it is NULL. */
int qd_unit_processes(sd_bus *bus, const char *unit, struct qd_exposure *exposure);

bool qd_unit_has_suffix(const char *unit, const char *suffix);
/* It only holds other units: a target, or a service whose commands are /bin/true, as Debian's postgresql.service. */
bool qd_unit_is_wrapper(sd_bus *bus, const char *unit);
/* A socket that starts a service for each connection. */
bool qd_unit_accepts(sd_bus *bus, const char *unit);
/* A socket, timer or path. */
bool qd_unit_is_trigger(const char *unit);
/* Nothing is wrong when it is inactive after a start: it is masked, runs once, or a condition has kept it out. */
bool qd_unit_may_rest(sd_bus *bus, const char *unit);

/* drop_in.c. 1: it has changed, and systemd has to read it; 0: it was there; or a negative errno. */
int qd_unit_drop_in(sd_bus *bus, const char *unit);

#endif
