/* SPDX-License-Identifier: Apache-2.0 */
#include "helpers/agent/unit.h"

#include "os/exposure/client_program.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define UNIT QD_SYSTEMD ".Unit"
#define SERVICE QD_SYSTEMD ".Service"
#define COMMAND "sasbttttuii" /* of ExecStart: file, arguments, and how it has run */

enum qd_ocf_status qd_unit_fail(const char *unit, const char *what, const sd_bus_error *error, int status)
{
	(void)fprintf(stderr, "%s: %s: %s\n", unit, what,
		      error->message != NULL ? error->message : strerrordesc_np(-status));
	return QD_OCF_GENERIC;
}

/* 1, and *reply stands at its value; 0: there is no such unit or property; -1 after a message. */
static int get(sd_bus *bus, const char *unit, const char *interface, const char *property, const char *type,
	       sd_bus_message **reply)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	sd_bus_message *loaded = NULL;
	const char *path = NULL;
	int status = sd_bus_call_method(bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "LoadUnit", &error, &loaded, "s",
					unit);
	if (status >= 0)
		status = sd_bus_message_read(loaded, "o", &path);
	if (status >= 0)
		status = sd_bus_get_property(bus, QD_SYSTEMD, path, interface, property, &error, reply, type);
	const bool absent = sd_bus_error_has_name(&error, SD_BUS_ERROR_UNKNOWN_PROPERTY) ||
			    sd_bus_error_has_name(&error, QD_SYSTEMD ".NoSuchUnit");
	if (status < 0 && !absent)
		(void)qd_unit_fail(unit, property, &error, status);
	sd_bus_error_free(&error);
	sd_bus_message_unref(loaded);
	return status >= 0 ? 1 : absent ? 0 : -1;
}

static bool get_text(sd_bus *bus, const char *unit, const char *interface, const char *property, char *to,
		     size_t cap_bytes)
{
	sd_bus_message *reply = NULL;
	const char *text = "";
	const int found = get(bus, unit, interface, property, "s", &reply);
	const bool known = found == 0 || (found > 0 && sd_bus_message_read(reply, "s", &text) > 0);
	(void)snprintf(to, cap_bytes, "%s", text);
	sd_bus_message_unref(reply);
	return known;
}

bool qd_unit_property(sd_bus *bus, const char *unit, const char *property, char word[QD_UNIT_PROPERTY_MAX])
{
	return get_text(bus, unit, UNIT, property, word, QD_UNIT_PROPERTY_MAX);
}

bool qd_unit_id(sd_bus *bus, const char *unit, char id[QD_UNIT_NAME_MAX])
{
	return get_text(bus, unit, UNIT, "Id", id, QD_UNIT_NAME_MAX);
}

bool qd_unit_cgroup(sd_bus *bus, const char *unit, char cgroup[QD_UNIT_CGROUP_MAX])
{
	cgroup[0] = '\0';
	return !qd_unit_has_suffix(unit, ".service") ||
	       get_text(bus, unit, SERVICE, "ControlGroup", cgroup, QD_UNIT_CGROUP_MAX);
}

bool qd_unit_slice(sd_bus *bus, const char *unit, char slice[QD_UNIT_NAME_MAX])
{
	slice[0] = '\0';
	return !qd_unit_has_suffix(unit, ".service") ||
	       get_text(bus, unit, SERVICE, "Slice", slice, QD_UNIT_NAME_MAX);
}

bool qd_unit_list(sd_bus *bus, const char *unit, const char *property, char ***units)
{
	sd_bus_message *reply = NULL;
	*units = NULL;
	const int found = get(bus, unit, UNIT, property, "as", &reply);
	const bool known = found == 0 || (found > 0 && sd_bus_message_read_strv(reply, units) >= 0);
	sd_bus_message_unref(reply);
	return known;
}

void qd_unit_list_free(char **units)
{
	for (size_t i = 0; units != NULL && units[i] != NULL; i++)
		free(units[i]);
	free((void *)units);
}

int qd_unit_processes(sd_bus *bus, const char *unit, struct qd_exposure *exposure)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	sd_bus_message *reply = NULL;
	int count = 0;
	int status = sd_bus_call_method(bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "GetUnitProcesses", &error,
					&reply, "s", unit);
	if (sd_bus_error_has_name(&error, QD_SYSTEMD ".NoSuchUnit")) { /* those with processes stay loaded */
		sd_bus_error_free(&error);
		return 0;
	}
	if (status >= 0)
		status = sd_bus_message_enter_container(reply, 'a', "(sus)");
	const char *cgroup = NULL;
	const char *command = NULL;
	uint32_t pid = 0;
	while (status >= 0 && (status = sd_bus_message_read(reply, "(sus)", &cgroup, &pid, &command)) > 0) {
		if (exposure != NULL)
			qd_exposure_look(exposure, (pid_t)pid, command);
		count++;
	}
	if (status < 0) {
		(void)qd_unit_fail(unit, "its processes cannot be listed", &error, status);
		count = -1;
	}
	sd_bus_error_free(&error);
	sd_bus_message_unref(reply);
	return count;
}

bool qd_unit_has_suffix(const char *unit, const char *suffix)
{
	const char *dot = strrchr(unit, '.');
	return dot != NULL && strcmp(dot, suffix) == 0;
}

bool qd_unit_is_trigger(const char *unit)
{
	return qd_unit_has_suffix(unit, ".socket") || qd_unit_has_suffix(unit, ".timer") ||
	       qd_unit_has_suffix(unit, ".path");
}

/* All commands of that property are known to do nothing. */
static bool does_nothing(sd_bus *bus, const char *unit, const char *property)
{
	sd_bus_message *reply = NULL;
	static const char *const IDLE[] = {"true", NULL};
	const char *file = NULL;
	bool idle = get(bus, unit, SERVICE, property, "a(" COMMAND ")", &reply) > 0 &&
		    sd_bus_message_enter_container(reply, 'a', "(" COMMAND ")") > 0;
	while (idle && sd_bus_message_enter_container(reply, 'r', COMMAND) > 0)
		idle = sd_bus_message_read(reply, "s", &file) > 0 && qd_program_is_one_of(file, IDLE) &&
		       sd_bus_message_skip(reply, &COMMAND[1]) >= 0 &&
		       sd_bus_message_exit_container(reply) >= 0;
	sd_bus_message_unref(reply);
	return idle;
}

static bool is_loaded(sd_bus *bus, const char *unit)
{
	char word[QD_UNIT_PROPERTY_MAX];
	return !qd_unit_property(bus, unit, "LoadState", word) || strcmp(word, "loaded") == 0;
}

bool qd_unit_is_wrapper(sd_bus *bus, const char *unit)
{
	static const char *const COMMANDS[] = {"ExecStart", "ExecStartPre", "ExecStartPost", "ExecStop",
					       "ExecStopPost"};
	bool idle = qd_unit_has_suffix(unit, ".service");
	for (size_t i = 0; idle && i < sizeof COMMANDS / sizeof *COMMANDS; i++)
		idle = does_nothing(bus, unit, COMMANDS[i]);
	return (idle || qd_unit_has_suffix(unit, ".target")) && is_loaded(bus, unit);
}

/* `otherwise`: nobody knows. */
static bool get_flag(sd_bus *bus, const char *unit, const char *interface, const char *property,
		     bool otherwise)
{
	sd_bus_message *reply = NULL;
	int flag = otherwise;
	if (get(bus, unit, interface, property, "b", &reply) > 0)
		(void)sd_bus_message_read(reply, "b", &flag); /* its type was checked */
	sd_bus_message_unref(reply);
	return flag != 0;
}

bool qd_unit_accepts(sd_bus *bus, const char *unit)
{
	return qd_unit_has_suffix(unit, ".socket") &&
	       get_flag(bus, unit, QD_SYSTEMD ".Socket", "Accept", true);
}

static bool was_kept_out(sd_bus *bus, const char *unit)
{
	sd_bus_message *when = NULL;
	uint64_t checked_us = 0;
	if (get(bus, unit, UNIT, "ConditionTimestamp", "t", &when) > 0)
		(void)sd_bus_message_read(when, "t", &checked_us); /* its type was checked */
	sd_bus_message_unref(when);
	return checked_us != 0 && !get_flag(bus, unit, UNIT, "ConditionResult", true);
}

bool qd_unit_may_rest(sd_bus *bus, const char *unit)
{
	char type[QD_UNIT_PROPERTY_MAX];
	const bool runs_once = qd_unit_has_suffix(unit, ".service") &&
			       get_text(bus, unit, SERVICE, "Type", type, sizeof type) &&
			       strcmp(type, "oneshot") == 0 &&
			       !get_flag(bus, unit, SERVICE, "RemainAfterExit", true);
	return runs_once || !is_loaded(bus, unit) || was_kept_out(bus, unit);
}
