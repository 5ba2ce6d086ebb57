/* SPDX-License-Identifier: Apache-2.0 */
/* A unit of systemd, over D-Bus: its jobs are waited for, and no word of its manager proves a stop while a process is left. */
#include "agent/agent.h"

#include "drv/client_program.h"

#include <systemd/sd-bus.h>
#include <systemd/sd-daemon.h>

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SYSTEMD "org.freedesktop.systemd1"
#define MANAGER "/org/freedesktop/systemd1", SYSTEMD ".Manager"

enum { FREEZING_US = 30000 };

struct job {
	char *path;
	char result[32]; /* "": it has not ended */
};

static enum qd_helper_status fail(const char *unit, const char *what, const sd_bus_error *error, int status)
{
	(void)fprintf(stderr, "%s: %s: %s\n", unit, what,
		      error->message != NULL ? error->message : strerrordesc_np(-status));
	return QD_HELPER_FAILED;
}

/* ------------------------------------------------ how it is */

/* How many processes it has; -1 after a message: nobody knows. *clients: one of them has its work done elsewhere. */
static int count_processes(sd_bus *bus, const char *unit, bool *clients)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	sd_bus_message *reply = NULL;
	int count = 0;
	int status = sd_bus_call_method(bus, SYSTEMD, MANAGER, "GetUnitProcesses", &error, &reply, "s", unit);
	if (sd_bus_error_has_name(&error, SYSTEMD ".NoSuchUnit")) { /* those with processes stay loaded */
		sd_bus_error_free(&error);
		return 0;
	}
	if (status >= 0)
		status = sd_bus_message_enter_container(reply, 'a', "(sus)");
	const char *cgroup = NULL;
	const char *command = NULL;
	uint32_t pid = 0;
	while (status >= 0 && (status = sd_bus_message_read(reply, "(sus)", &cgroup, &pid, &command)) > 0) {
		*clients = *clients || qd_program_is_client(command);
		count++;
	}
	if (status < 0) {
		(void)fail(unit, "its processes cannot be told", &error, status);
		count = -1;
	}
	sd_bus_error_free(&error);
	sd_bus_message_unref(reply);
	return count;
}

/* A property of the unit, to be freed; or a negative errno. */
static int get_text(sd_bus *bus, const char *unit, const char *property, sd_bus_error *error, char **text)
{
	sd_bus_message *reply = NULL;
	const char *path = NULL;
	int status = sd_bus_call_method(bus, SYSTEMD, MANAGER, "LoadUnit", error, &reply, "s", unit);
	if (status >= 0)
		status = sd_bus_message_read(reply, "o", &path);
	if (status >= 0)
		status = sd_bus_get_property_string(bus, SYSTEMD, path, SYSTEMD ".Unit", property, error,
						    text);
	sd_bus_message_unref(reply);
	return status;
}

/* "active", ...; NULL after a message. To be freed. */
static char *state_of(sd_bus *bus, const char *unit)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	char *state = NULL;
	const int status = get_text(bus, unit, "ActiveState", &error, &state);
	if (status < 0)
		(void)fail(unit, "its state cannot be told", &error, status);
	sd_bus_error_free(&error);
	return status < 0 ? NULL : state;
}

static enum qd_helper_status monitor(sd_bus *bus, const char *unit, uint32_t at_least)
{
	enum qd_helper_status is = QD_HELPER_FAILED;
	char *state = state_of(bus, unit);
	const bool down = state != NULL && (strcmp(state, "inactive") == 0 || strcmp(state, "failed") == 0);
	const bool up = state != NULL && (strcmp(state, "active") == 0 || strcmp(state, "reloading") == 0);
	bool clients = false;
	const int count = down || (up && at_least > 0) ? count_processes(bus, unit, &clients) : 0;
	if (down && count == 0)
		is = QD_HELPER_NOT_RUNNING;
	else if (down && count > 0)
		(void)fprintf(stderr, "%s: it is %s, but processes of it are left: %d\n", unit, state, count);
	else if (up && count >= 0 && (uint32_t)count < at_least)
		(void)fprintf(stderr, "%s: processes: %d, fewer than at_least: %" PRIu32 "\n", unit, count,
			      at_least);
	else if (up && count >= 0)
		is = QD_HELPER_GOOD;
	else if (state != NULL && !down && !up)
		(void)fprintf(stderr, "%s: it is %s\n", unit, state);
	free(state);
	return is;
}

/* ------------------------------------------------ suspension */

/* 1: it is frozen, or on its way there or back; 0: it is not, or this systemd has no freezer; -1 after a message. */
static int is_frozen(sd_bus *bus, const char *unit)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	char *state = NULL;
	const int status = get_text(bus, unit, "FreezerState", &error, &state);
	int frozen = status >= 0 && strcmp(state, "running") != 0 ? 1 : 0;
	if (status < 0 && !sd_bus_error_has_name(&error, SD_BUS_ERROR_UNKNOWN_PROPERTY) &&
	    !sd_bus_error_has_name(&error, SYSTEMD ".NoSuchUnit")) {
		(void)fail(unit, "whether it is frozen cannot be told", &error, status);
		frozen = -1;
	}
	sd_bus_error_free(&error);
	free(state);
	return frozen;
}

/* systemd answers when all processes have come to rest. One that sleeps in the kernel does not, and freezes before it runs code
 * of its own: it is enough that the kernel was told. */
static enum qd_helper_status freeze(sd_bus *bus, const char *unit)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	sd_bus_message *call = NULL;
	int status = sd_bus_message_new_method_call(bus, &call, SYSTEMD, MANAGER, "FreezeUnit");
	if (status >= 0)
		status = sd_bus_message_append(call, "s", unit);
	if (status >= 0)
		status = sd_bus_call(bus, call, FREEZING_US, &error, NULL);
	const bool told = status >= 0 || (status == -ETIMEDOUT && is_frozen(bus, unit) == 1);
	const enum qd_helper_status is = told ? QD_HELPER_GOOD : fail(unit, "FreezeUnit", &error, status);
	sd_bus_error_free(&error);
	sd_bus_message_unref(call);
	return is;
}

static enum qd_helper_status suspend(sd_bus *bus, const char *unit)
{
	bool clients = false;
	if (count_processes(bus, unit, &clients) > 0 && !clients)
		return freeze(bus, unit);
	(void)fprintf(stderr, "%s: its work is not done by its own processes\n", unit);
	return QD_HELPER_FAILED;
}

static enum qd_helper_status resume(sd_bus *bus, const char *unit)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	const int status = sd_bus_call_method(bus, SYSTEMD, MANAGER, "ThawUnit", &error, NULL, "s", unit);
	const enum qd_helper_status is = status < 0 ? fail(unit, "ThawUnit", &error, status) : QD_HELPER_GOOD;
	sd_bus_error_free(&error);
	return is;
}

/* What is frozen never runs again: a stop job would thaw it. */
static enum qd_helper_status discard_frozen(sd_bus *bus, const char *unit)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	const int frozen = is_frozen(bus, unit);
	if (frozen != 1)
		return frozen == 0 ? QD_HELPER_GOOD : QD_HELPER_FAILED;
	const int status = sd_bus_call_method(bus, SYSTEMD, MANAGER, "KillUnit", &error, NULL, "ssi", unit,
					      "all", SIGKILL);
	const bool killed = status >= 0 || sd_bus_error_has_name(&error, SYSTEMD ".NoSuchProcess");
	const enum qd_helper_status is = killed ? QD_HELPER_GOOD : fail(unit, "KillUnit", &error, status);
	sd_bus_error_free(&error);
	if (killed) /* fails where the unit has ended with its processes */
		(void)sd_bus_call_method(bus, SYSTEMD, MANAGER, "ThawUnit", NULL, NULL, "s", unit);
	return is;
}

/* ------------------------------------------------ jobs */

static int on_removed(sd_bus_message *m, void *context, sd_bus_error *error)
{
	struct job *job = context;
	const char *path = NULL;
	const char *unit = NULL;
	const char *result = NULL;
	uint32_t id = 0;
	(void)error;
	if (sd_bus_message_read(m, "uoss", &id, &path, &unit, &result) >= 0 && job->path != NULL &&
	    strcmp(path, job->path) == 0)
		(void)snprintf(job->result, sizeof(job->result), "%s", result);
	return 0;
}

/* The bus is that of this machine's own systemd. */
static bool is_init(void)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
	return sd_booted() > 0 && getenv("DBUS_SYSTEM_BUS_ADDRESS") == NULL;
}

/* While quorumd.service stops, the unit's own stop would wait for it, by the drop-in. */
static const char *mode_of(sd_bus *bus, const char *method)
{
	char *state = is_init() && strcmp(method, "StopUnit") == 0 ? state_of(bus, "quorumd.service") : NULL;
	const bool ends = state != NULL && strcmp(state, "deactivating") == 0;
	free(state);
	return ends ? "ignore-dependencies" : "replace";
}

static void claim(sd_bus *bus, const char *unit)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	int status = is_init() ? qd_helper_drop_in(unit) : 0;
	if (status > 0)
		status = sd_bus_call_method(bus, SYSTEMD, MANAGER, "Reload", &error, NULL, "");
	if (status < 0)
		(void)fail(unit, "no drop-in, so systemd may restart or stop it by itself", &error, status);
	sd_bus_error_free(&error);
}

/* StartUnit or StopUnit; with `kill`, whatever it still runs is killed on the way. */
static enum qd_helper_status run_job(sd_bus *bus, const char *method, const char *unit, bool kill)
{
	struct job job = {0};
	sd_bus_error error = SD_BUS_ERROR_NULL;
	sd_bus_message *reply = NULL;
	const char *path = NULL;
	/* Signals of jobs are sent only while somebody has subscribed. */
	int status = sd_bus_match_signal(bus, NULL, SYSTEMD, MANAGER, "JobRemoved", on_removed, &job);
	if (status >= 0)
		status = sd_bus_call_method(bus, SYSTEMD, MANAGER, "Subscribe", &error, NULL, "");
	if (status >= 0)
		status = sd_bus_call_method(bus, SYSTEMD, MANAGER, method, &error, &reply, "ss", unit,
					    mode_of(bus, method));
	const bool is_unknown = sd_bus_error_has_name(&error, SYSTEMD ".NoSuchUnit");
	if (status >= 0)
		status = sd_bus_message_read(reply, "o", &path);
	if (status >= 0 && (job.path = strdup(path)) == NULL)
		status = -ENOMEM;
	if (status >= 0 && kill) /* fails when nothing is left to be killed */
		(void)sd_bus_call_method(bus, SYSTEMD, MANAGER, "KillUnit", NULL, NULL, "ssi", unit, "all",
					 SIGKILL);
	while (status >= 0 && job.result[0] == '\0') {
		status = sd_bus_process(bus, NULL);
		if (status == 0)
			status = sd_bus_wait(bus, UINT64_MAX);
	}
	enum qd_helper_status is = QD_HELPER_GOOD;
	if (status < 0 && !(is_unknown && strcmp(method, "StopUnit") == 0))
		is = fail(unit, method, &error, status);
	else if (status >= 0 && strcmp(job.result, "done") != 0) {
		(void)fprintf(stderr, "%s: %s: the job ended as \"%s\"; see: systemctl status %s\n", unit,
			      method, job.result, unit);
		is = QD_HELPER_FAILED;
	}
	sd_bus_error_free(&error);
	sd_bus_message_unref(reply);
	free(job.path);
	return is;
}

/* Started is what runs then: a unit that does something and ends is none that can be kept. */
static enum qd_helper_status start(sd_bus *bus, const char *unit)
{
	enum qd_helper_status is = run_job(bus, "StartUnit", unit, false);
	if (is == QD_HELPER_GOOD)
		is = monitor(bus, unit, 0);
	if (is == QD_HELPER_NOT_RUNNING)
		(void)fprintf(stderr,
			      "%s: it was started and has ended; a unit that only does something once needs "
			      "RemainAfterExit=yes\n",
			      unit);
	return is;
}

static enum qd_helper_status stop(sd_bus *bus, const char *unit, bool kill)
{
	return discard_frozen(bus, unit) == QD_HELPER_GOOD ? run_job(bus, "StopUnit", unit, kill)
							   : QD_HELPER_FAILED;
}

enum qd_helper_status qd_helper_systemd(const char *action, const char *unit, uint32_t at_least)
{
	sd_bus *bus = NULL;
	enum qd_helper_status is = QD_HELPER_FAILED;
	const int status = sd_bus_open_system(&bus);
	if (status < 0) {
		const sd_bus_error none = SD_BUS_ERROR_NULL;
		is = fail(unit, "systemd cannot be asked over the system bus", &none, status);
		/* Where systemd does not run it runs nothing. */
		return sd_booted() == 0 && strcmp(action, "start") != 0 ? QD_HELPER_NOT_RUNNING : is;
	}
	claim(bus, unit);
	if (strcmp(action, "monitor") == 0)
		is = monitor(bus, unit, at_least);
	else if (strcmp(action, "start") == 0)
		is = start(bus, unit);
	else if (strcmp(action, "stop") == 0 || strcmp(action, "kill") == 0)
		is = stop(bus, unit, strcmp(action, "kill") == 0);
	else if (strcmp(action, "suspend") == 0)
		is = suspend(bus, unit);
	else if (strcmp(action, "resume") == 0)
		is = resume(bus, unit);
	else
		(void)fprintf(stderr, "%s: there is no action \"%s\"\n", unit, action);
	sd_bus_flush_close_unref(bus);
	return is;
}
