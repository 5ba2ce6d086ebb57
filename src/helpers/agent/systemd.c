/* SPDX-License-Identifier: Apache-2.0 */
/* A unit of systemd with its family, over D-Bus: jobs are waited for, and no word of its manager proves a stop while a process is left. */
#include "helpers/agent/family.h"

#include "helpers/agent/freezer.h"

#include <systemd/sd-daemon.h>

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct job {
	char *path;
	char result[32]; /* "": it has not ended */
};

/* ------------------------------------------------ how it is */

static bool is_down(const char *state)
{
	return strcmp(state, "inactive") == 0 || strcmp(state, "failed") == 0;
}

static bool is_up(const char *state)
{
	return strcmp(state, "active") == 0 || strcmp(state, "reloading") == 0 ||
	       strcmp(state, "refreshing") == 0;
}

static enum qd_ocf_status complain(const struct qd_family *f, const struct qd_relative *r, const char *state)
{
	if (r->role == QD_UNIT_NAMED)
		(void)fprintf(stderr, "%s: it is %s\n", r->name, state);
	else
		(void)fprintf(stderr, "%s: %s, %s, is %s\n", f->units[0].name, r->name,
			      r->role == QD_UNIT_TRIGGER ? "which starts it" : "a part of it", state);
	return QD_OCF_GENERIC;
}

static enum qd_ocf_status prove_stopped(const struct qd_family *f)
{
	for (const struct qd_relative *r = f->units; r < f->units + f->count; r++) {
		char state[QD_UNIT_PROPERTY_MAX];
		if (!qd_unit_property(f->bus, r->name, "ActiveState", state))
			return QD_OCF_GENERIC;
		if (!is_down(state))
			return complain(f, r, state);
		const int count = qd_unit_processes(f->bus, r->name, NULL);
		if (count > 0)
			(void)fprintf(stderr, "%s: it is %s, but processes of it are left: %d\n", r->name,
				      state, count);
		if (count != 0)
			return QD_OCF_GENERIC;
	}
	return QD_OCF_NOT_RUNNING;
}

static enum qd_ocf_status prove_running(const struct qd_family *f, uint32_t at_least)
{
	uint32_t found = 0;
	bool serves = !f->units[0].is_wrapper;
	for (const struct qd_relative *r = f->units; r < f->units + f->count; r++) {
		char state[QD_UNIT_PROPERTY_MAX] = "active";
		if (r->role == QD_UNIT_SERVER && !qd_unit_property(f->bus, r->name, "ActiveState", state))
			return QD_OCF_GENERIC;
		if (!is_up(state) && (strcmp(state, "failed") == 0 || !qd_unit_may_rest(f->bus, r->name)))
			return complain(f, r, state);
		serves = serves || (r->role == QD_UNIT_SERVER && !r->is_wrapper && is_up(state));
		const int count = at_least > 0 ? qd_unit_processes(f->bus, r->name, NULL) : 0;
		if (count < 0)
			return QD_OCF_GENERIC;
		found += (uint32_t)count;
	}
	if (!serves)
		return complain(f, f->units, "active, and none of its parts is");
	if (found >= at_least)
		return QD_OCF_SUCCESS;
	(void)fprintf(stderr, "%s: processes: %" PRIu32 ", fewer than at_least: %" PRIu32 "\n",
		      f->units[0].name, found, at_least);
	return QD_OCF_GENERIC;
}

static enum qd_ocf_status monitor(const struct qd_family *f, uint32_t at_least)
{
	char state[QD_UNIT_PROPERTY_MAX];
	if (!qd_unit_property(f->bus, f->units[0].name, "ActiveState", state))
		return QD_OCF_GENERIC;
	return is_up(state) ? prove_running(f, at_least) : prove_stopped(f);
}

/* ------------------------------------------------ suspension */

/* What `fn` of freezer.h returns for the unit; -1 after a message. */
static int freezer(sd_bus *bus, const char *unit, int (*fn)(const char *), const char *failure)
{
	const sd_bus_error none = SD_BUS_ERROR_NULL;
	char cgroup[QD_UNIT_CGROUP_MAX];
	if (!qd_unit_cgroup(bus, unit, cgroup))
		return -1;
	const int status = fn(cgroup);
	if (status < 0)
		(void)qd_unit_fail(unit, failure, &none, status);
	return status < 0 ? -1 : status;
}

static bool freeze(sd_bus *bus, const char *unit)
{
	return freezer(bus, unit, qd_freezer_freeze, "its processes cannot be frozen") == 0;
}

/* By FreezeUnit, which releases before 0.4.0 and `systemctl freeze` call. 1: it is, or on its way there or back; 0: it is not;
 * -1 after a message. */
static int is_frozen_by_systemd(sd_bus *bus, const char *unit)
{
	char state[QD_UNIT_PROPERTY_MAX];
	if (!qd_unit_property(bus, unit, "FreezerState", state))
		return -1;
	return state[0] != '\0' && strcmp(state, "running") != 0 ? 1 : 0;
}

/* Only services that run, and so are frozen. */
static bool starts_nothing_new(sd_bus *bus, const char *trigger)
{
	char **units = NULL;
	char state[QD_UNIT_PROPERTY_MAX];
	bool calm = !qd_unit_accepts(bus, trigger) && qd_unit_list(bus, trigger, "Triggers", &units);
	for (size_t i = 0; calm && units != NULL && units[i] != NULL; i++)
		calm = qd_unit_property(bus, units[i], "ActiveState", state) && is_up(state);
	qd_unit_list_free(units);
	return calm;
}

/* How many processes it has; -1: freezing them is not enough. What is active without any may have its work done by the kernel,
 * as an NFS server has. */
static int freezable(sd_bus *bus, const struct qd_relative *r, struct qd_exposure *exposure)
{
	char state[QD_UNIT_PROPERTY_MAX];
	const bool service = !r->is_wrapper && qd_unit_has_suffix(r->name, ".service");
	const int count = service ? qd_unit_processes(bus, r->name, exposure) : 0;
	if (count != 0 || r->is_wrapper)
		return count;
	if (qd_unit_property(bus, r->name, "ActiveState", state) && is_down(state))
		return 0;
	return qd_unit_is_trigger(r->name) && starts_nothing_new(bus, r->name) ? 0 : -1;
}

/* Whether freezing the processes in `counts` suspends the family; false after a message. `looks`: also at what they do. */
static bool can_suspend(const struct qd_family *f, bool looks, int counts[QD_FAMILY_MAX])
{
	struct qd_exposure exposure = {0};
	bool any = false, all = true;
	for (uint32_t i = 0; i < f->count && all; i++) {
		counts[i] = freezable(f->bus, &f->units[i], looks ? &exposure : NULL);
		any = any || counts[i] > 0;
		all = counts[i] >= 0;
	}
	if (qd_exposure_end(&exposure))
		(void)fprintf(stderr, "%s: %s\n", f->units[0].name, exposure.why);
	else if (!any || !all)
		(void)fprintf(stderr, "%s: its work is not done by its own processes\n", f->units[0].name);
	return any && all && exposure.why[0] == '\0';
}

static enum qd_ocf_status inspect(const struct qd_family *f, uint32_t at_least)
{
	int counts[QD_FAMILY_MAX] = {0};
	const enum qd_ocf_status is = monitor(f, at_least);
	return is == QD_OCF_SUCCESS && !can_suspend(f, true, counts) ? QD_OCF_EXPOSED : is;
}

/* All or none: what is frozen gets SIGKILL in place of its stop. */
static enum qd_ocf_status suspend(const struct qd_family *f, bool looks)
{
	int counts[QD_FAMILY_MAX] = {0};
	if (!can_suspend(f, looks, counts))
		return QD_OCF_GENERIC;
	for (uint32_t i = 0; i < f->count; i++)
		if (counts[i] > 0 && !freeze(f->bus, f->units[i].name))
			return QD_OCF_GENERIC;
	return QD_OCF_SUCCESS;
}

static enum qd_ocf_status thaw_by_systemd(sd_bus *bus, const char *unit)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	const int status =
		sd_bus_call_method(bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "ThawUnit", &error, NULL, "s", unit);
	const enum qd_ocf_status is =
		status < 0 ? qd_unit_fail(unit, "ThawUnit", &error, status) : QD_OCF_SUCCESS;
	sd_bus_error_free(&error);
	return is;
}

static enum qd_ocf_status resume(const struct qd_family *f)
{
	for (const struct qd_relative *r = f->units; r < f->units + f->count; r++)
		if (freezer(f->bus, r->name, qd_freezer_thaw, "its processes cannot be thawed") < 0 ||
		    (is_frozen_by_systemd(f->bus, r->name) != 0 &&
		     thaw_by_systemd(f->bus, r->name) != QD_OCF_SUCCESS))
			return QD_OCF_GENERIC;
	return QD_OCF_SUCCESS;
}

/* systemd has to thaw the unit while it lives, and its processes must not run meanwhile. Whatever fails, the kill follows. */
static void take_over_freeze(sd_bus *bus, const char *unit)
{
	if (qd_unit_processes(bus, unit, NULL) > 0 && freeze(bus, unit))
		(void)thaw_by_systemd(bus, unit);
}

/* What is frozen never runs again, and would not answer its stop. */
static enum qd_ocf_status discard_frozen(sd_bus *bus, const char *unit)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	int frozen = is_frozen_by_systemd(bus, unit);
	if (frozen == 1)
		take_over_freeze(bus, unit);
	else if (frozen == 0)
		frozen = freezer(bus, unit, qd_freezer_holds, "its cgroup cannot be read");
	if (frozen != 1)
		return frozen == 0 ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
	const int status = sd_bus_call_method(bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "KillUnit", &error, NULL,
					      "ssi", unit, "all", SIGKILL);
	const bool killed = status >= 0 || sd_bus_error_has_name(&error, QD_SYSTEMD ".NoSuchProcess");
	const enum qd_ocf_status is =
		killed ? QD_OCF_SUCCESS : qd_unit_fail(unit, "KillUnit", &error, status);
	sd_bus_error_free(&error);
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
	char state[QD_UNIT_PROPERTY_MAX];
	const bool ends = is_init() && strcmp(method, "StopUnit") == 0 &&
			  qd_unit_property(bus, "quorumd.service", "ActiveState", state) &&
			  strcmp(state, "deactivating") == 0;
	return ends ? "ignore-dependencies" : "replace";
}

static void claim(const struct qd_family *f)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	int status = 0;
	for (const struct qd_relative *r = f->units; r < f->units + f->count && status >= 0 && is_init();
	     r++) {
		const int written = r->role <= QD_UNIT_SERVER ? qd_unit_drop_in(f->bus, r->name) : 0;
		status = written != 0 ? written : status;
	}
	if (status > 0)
		status = sd_bus_call_method(f->bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "Reload", &error, NULL,
					    "");
	if (status < 0)
		(void)qd_unit_fail(f->units[0].name,
				   "no drop-in, so systemd may restart or stop it by itself", &error, status);
	sd_bus_error_free(&error);
}

/* StartUnit or StopUnit; with `kill`, whatever the family still runs is killed on the way. */
static enum qd_ocf_status run_job(const struct qd_family *f, const char *method, const char *unit, bool kill)
{
	sd_bus *bus = f->bus;
	struct job job = {0};
	sd_bus_error error = SD_BUS_ERROR_NULL;
	sd_bus_message *reply = NULL;
	const char *path = NULL;
	sd_bus_slot *slot = NULL;
	int status = sd_bus_match_signal(bus, &slot, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "JobRemoved", on_removed,
					 &job);
	if (status >= 0)
		status = sd_bus_call_method(bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, method, &error, &reply, "ss",
					    unit, mode_of(bus, method));
	/* A part that takes no job of its own follows the named unit; the check after it tells. */
	const bool is_needless =
		(sd_bus_error_has_name(&error, QD_SYSTEMD ".NoSuchUnit") &&
		 strcmp(method, "StopUnit") == 0) ||
		(sd_bus_error_has_name(&error, QD_SYSTEMD ".OnlyByDependency") && unit != f->units[0].name);
	if (status >= 0)
		status = sd_bus_message_read(reply, "o", &path);
	if (status >= 0 && (job.path = strdup(path)) == NULL)
		status = -ENOMEM;
	for (uint32_t i = 0; status >= 0 && kill && i < f->count;
	     i++) /* fails when nothing is left to be killed */
		(void)sd_bus_call_method(bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "KillUnit", NULL, NULL, "ssi",
					 f->units[i].name, "all", SIGKILL);
	while (status >= 0 && job.result[0] == '\0') {
		status = sd_bus_process(bus, NULL);
		if (status == 0)
			status = sd_bus_wait(bus, UINT64_MAX);
	}
	enum qd_ocf_status is = QD_OCF_SUCCESS;
	if (status < 0 && !is_needless)
		is = qd_unit_fail(unit, method, &error, status);
	else if (status >= 0 && strcmp(job.result, "done") != 0) {
		(void)fprintf(stderr, "%s: %s: the job ended as \"%s\"; see: systemctl status %s\n", unit,
			      method, job.result, unit);
		is = QD_OCF_GENERIC;
	}
	sd_bus_error_free(&error);
	sd_bus_message_unref(reply);
	sd_bus_slot_unref(slot);
	free(job.path);
	return is;
}

/* Signals of jobs are sent only while somebody has subscribed. */
static enum qd_ocf_status subscribe(const struct qd_family *f)
{
	sd_bus_error error = SD_BUS_ERROR_NULL;
	const int status =
		sd_bus_call_method(f->bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "Subscribe", &error, NULL, "");
	const enum qd_ocf_status is =
		status < 0 ? qd_unit_fail(f->units[0].name, "Subscribe", &error, status) : QD_OCF_SUCCESS;
	sd_bus_error_free(&error);
	return is;
}

/* A wrapper is as good as the units that it both starts and stops. */
static enum qd_ocf_status refuse_wrapper(const struct qd_family *f)
{
	const char *unit = f->units[0].name;
	bool serves = !f->units[0].is_wrapper;
	for (uint32_t i = 0; i < f->count; i++)
		serves = serves || f->units[i].role == QD_UNIT_SERVER;
	if (f->stray[0] != '\0')
		(void)fprintf(
			stderr,
			"%s: it starts %s, and would not stop it: name that unit, or give it PartOf=%s\n",
			unit, f->stray, unit);
	else if (!serves)
		(void)fprintf(
			stderr,
			"%s: it runs nothing, and starts no unit that is part of it: name the server's own "
			"unit, such as postgresql@15-main\n",
			unit);
	return f->stray[0] == '\0' && serves ? QD_OCF_SUCCESS : QD_OCF_GENERIC;
}

/* A service may get its listener from such a one, without requiring it; a stop has stopped it. */
static bool is_enabled_socket(sd_bus *bus, const struct qd_relative *r)
{
	char state[QD_UNIT_PROPERTY_MAX];
	return r->role == QD_UNIT_TRIGGER && qd_unit_has_suffix(r->name, ".socket") &&
	       qd_unit_property(bus, r->name, "UnitFileState", state) && strcmp(state, "enabled") == 0;
}

/* Started is what runs then: a unit that does something and ends is none that can be kept. A wrapper's job need not wait for
 * those of its servers. */
static enum qd_ocf_status start(const struct qd_family *f)
{
	enum qd_ocf_status is = refuse_wrapper(f) == QD_OCF_SUCCESS ? subscribe(f) : QD_OCF_GENERIC;
	/* systemd 257 starts no unit that has died in its freezer. It forgets that when it unloads the unit, which it does not
	 * while that is failed. The start tells whether it has helped. */
	for (const struct qd_relative *r = f->units; r < f->units + f->count && is == QD_OCF_SUCCESS; r++)
		if (is_frozen_by_systemd(f->bus, r->name) == 1)
			(void)sd_bus_call_method(f->bus, QD_SYSTEMD, QD_SYSTEMD_MANAGER, "ResetFailedUnit",
						 NULL, NULL, "s", r->name);
	for (const struct qd_relative *r = f->units; r < f->units + f->count && is == QD_OCF_SUCCESS; r++)
		if (is_enabled_socket(f->bus, r))
			is = run_job(f, "StartUnit", r->name, false);
	for (const struct qd_relative *r = f->units; r < f->units + f->count && is == QD_OCF_SUCCESS; r++)
		if (r->role == QD_UNIT_NAMED ||
		    (r->role == QD_UNIT_SERVER && !qd_unit_may_rest(f->bus, r->name)))
			is = run_job(f, "StartUnit", r->name, false);
	if (is == QD_OCF_SUCCESS)
		is = monitor(f, 0);
	/* systemd 252 starts such a unit and goes on calling it frozen, and its next stop would be a kill. */
	for (const struct qd_relative *r = f->units; r < f->units + f->count && is == QD_OCF_SUCCESS; r++)
		if (r->role <= QD_UNIT_SERVER && is_frozen_by_systemd(f->bus, r->name) == 1)
			(void)thaw_by_systemd(f->bus, r->name); /* it runs all the same */
	if (is == QD_OCF_NOT_RUNNING)
		(void)fprintf(stderr,
			      "%s: it was started and has ended; a unit that only does something once needs "
			      "RemainAfterExit=yes\n",
			      f->units[0].name);
	return is;
}

/* First what could start the others again. The job of a unit need not wait for those of its parts. */
static enum qd_ocf_status stop(const struct qd_family *f, bool kill)
{
	enum qd_ocf_status is = subscribe(f);
	for (uint32_t i = 0; i < f->count && is == QD_OCF_SUCCESS; i++)
		is = discard_frozen(f->bus, f->units[i].name);
	for (uint32_t i = 0; i < f->count && is == QD_OCF_SUCCESS; i++)
		if (f->units[i].role == QD_UNIT_TRIGGER)
			is = run_job(f, "StopUnit", f->units[i].name, kill);
	for (uint32_t i = 0; i < f->count && is == QD_OCF_SUCCESS; i++)
		if (f->units[i].role != QD_UNIT_TRIGGER)
			is = run_job(f, "StopUnit", f->units[i].name, kill);
	return is;
}

static enum qd_ocf_status act(const struct qd_family *f, const char *action, uint32_t at_least)
{
	claim(f);
	if (strcmp(action, "monitor") == 0)
		return monitor(f, at_least);
	if (strcmp(action, "inspect") == 0)
		return inspect(f, at_least);
	if (strcmp(action, "start") == 0)
		return start(f);
	if (strcmp(action, "stop") == 0 || strcmp(action, "kill") == 0)
		return stop(f, strcmp(action, "kill") == 0);
	if (strcmp(action, "suspend") == 0 || strcmp(action, "freeze") == 0)
		return suspend(f, strcmp(action, "suspend") == 0);
	if (strcmp(action, "resume") == 0)
		return resume(f);
	(void)fprintf(stderr, "%s: there is no action \"%s\"\n", f->units[0].name, action);
	return QD_OCF_GENERIC;
}

enum qd_ocf_status qd_helper_systemd(const char *action, const char *unit, uint32_t at_least)
{
	static struct qd_family family; /* too large for the stack */
	sd_bus *bus = NULL;
	enum qd_ocf_status is = QD_OCF_GENERIC;
	const int status = sd_bus_open_system(&bus);
	if (status < 0) {
		const sd_bus_error none = SD_BUS_ERROR_NULL;
		is = qd_unit_fail(unit, "systemd cannot be asked over the system bus", &none, status);
		if (sd_booted() != 0)
			return QD_OCF_LACKS;
		/* Where systemd does not run it runs nothing. */
		return strcmp(action, "start") != 0 ? QD_OCF_NOT_RUNNING : is;
	}
	if (qd_family_find(bus, unit, &family))
		is = act(&family, action, at_least);
	sd_bus_flush_close_unref(bus);
	return is;
}
