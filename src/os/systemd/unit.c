/* SPDX-License-Identifier: Apache-2.0 */
#include "os/systemd/unit.h"

#include <systemd/sd-bus.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SYSTEMD "org.freedesktop.systemd1"
#define MANAGER "/org/freedesktop/systemd1", SYSTEMD ".Manager"

/* As `systemctl is-enabled`. One that has no file of its own cannot be. */
static bool is_enabled(sd_bus *bus, const char *id)
{
	sd_bus_message *reply = NULL;
	const char *state = "";
	const bool is =
		sd_bus_call_method(bus, SYSTEMD, MANAGER, "GetUnitFileState", NULL, &reply, "s", id) >= 0 &&
		sd_bus_message_read(reply, "s", &state) >= 0 && strcmp(state, "enabled") == 0;
	sd_bus_message_unref(reply);
	return is;
}

static void explain(const char *unit, const char *state, struct qd_unit_seen *out)
{
	if (strcmp(state, "not-found") == 0)
		(void)snprintf(out->why, sizeof(out->why), "systemd has no unit %s: install it", unit);
	else if (strcmp(state, "masked") == 0)
		(void)snprintf(out->why, sizeof(out->why), "it is masked: systemctl unmask %s", unit);
	else
		(void)snprintf(out->why, sizeof(out->why), "systemd cannot load it (%s): systemctl status %s",
			       state, unit);
}

static int ask(sd_bus *bus, const char *unit, sd_bus_error *error, struct qd_unit_seen *out)
{
	sd_bus_message *reply = NULL;
	const char *path = NULL;
	char *state = NULL;
	char *id = NULL; /* `unit` may be an alias, of which systemd says only that it is one */
	int status = sd_bus_call_method(bus, SYSTEMD, MANAGER, "LoadUnit", error, &reply, "s", unit);
	if (status >= 0)
		status = sd_bus_message_read(reply, "o", &path);
	if (status >= 0)
		status = sd_bus_get_property_string(bus, SYSTEMD, path, SYSTEMD ".Unit", "LoadState", error,
						    &state);
	if (status >= 0)
		status = sd_bus_get_property_string(bus, SYSTEMD, path, SYSTEMD ".Unit", "Id", error, &id);
	if (status >= 0) {
		out->loaded = strcmp(state, "loaded") == 0;
		out->boots = out->loaded && is_enabled(bus, id);
		if (!out->loaded)
			explain(unit, state, out);
	}
	free(id);
	free(state);
	sd_bus_message_unref(reply);
	return status;
}

void qd_unit_query(const char *unit, struct qd_span limit, struct qd_unit_seen *out)
{
	sd_bus *bus = NULL;
	sd_bus_error error = SD_BUS_ERROR_NULL;
	*out = (struct qd_unit_seen){0};
	int status = sd_bus_open_system(&bus);
	if (status >= 0)
		status = sd_bus_set_method_call_timeout(bus, (uint64_t)limit.ns / 1000);
	if (status >= 0)
		status = ask(bus, unit, &error, out);
	out->answered = status >= 0;
	if (!out->answered)
		(void)snprintf(out->why, sizeof(out->why), "systemd cannot be asked about %s: %s", unit,
			       error.message != NULL ? error.message : strerrordesc_np(-status));
	sd_bus_error_free(&error);
	sd_bus_close_unref(bus);
}
