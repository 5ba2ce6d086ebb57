/* SPDX-License-Identifier: Apache-2.0 */
/* The lifecycle of one group, for tests, with agents that do what the test says. */
#ifndef QD_TESTS_LIFECYCLE_RIG_H
#define QD_TESTS_LIFECYCLE_RIG_H

#include "unit.h"

#include "group/lifecycle.h"

enum { DISK, FILES, ADDRESS, SERVICE, RESOURCES };

/* What is under way at the agents, and what runs. */
struct world {
	struct qd_lifecycle lifecycle;
	struct qd_mono now;
	enum qd_resource_do at[QD_RESOURCES_MAX];
	bool runs[QD_RESOURCES_MAX];
	struct qd_fault fault; /* of every answer */
	char log[4096];	       /* "start0 good0 ..." */
};

static struct world w;

static inline struct qd_resource_rule rule(uint64_t needs)
{
	return (struct qd_resource_rule){
		.needs = needs,
		.start_timeout = qd_span_ms(60000),
		.stop_timeout = qd_span_ms(60000),
		.check_timeout = qd_span_ms(30000),
		.looks_alive_interval = qd_span_ms(5000),
		.is_alive_interval = qd_span_ms(60000),
		.restart_delay = qd_span_ms(500),
		.restart_period = qd_span_ms(900000),
		.restart_threshold = 2,
		.restart_action = QD_RESTART_AND_MOVE,
	};
}

static inline void note(const char *what, uint32_t resource)
{
	const size_t used = strlen(w.log);
	(void)snprintf(w.log + used, sizeof(w.log) - used, "%s%s%" PRIu32, used > 0 ? " " : "", what,
		       resource);
}

/* Take what is asked; END and CANCEL answer nothing. */
static inline void take(void)
{
	static const char *const names[QD_DO_COUNT] = {"",	 "start", "stop",    "look",  "check",
						       "cancel", "end",	  "suspend", "resume"};
	for (uint32_t i = 0; i < w.lifecycle.ask_count; i++) {
		const struct qd_resource_ask *a = &w.lifecycle.asks[i];
		if (a->what != QD_DO_CHECK && a->what != QD_DO_LOOKS_ALIVE)
			note(names[a->what], a->resource);
		if (a->what != QD_DO_END && a->what != QD_DO_CANCEL) {
			UNIT_EQUAL(w.at[a->resource], QD_DO_NONE);
			w.at[a->resource] = a->what;
		}
	}
}

static inline void answer(uint32_t i, enum qd_resource_did did)
{
	w.at[i] = QD_DO_NONE;
	qd_lifecycle_done(&w.lifecycle, i, did, w.fault, w.now);
	take();
}

/* The agent does what is asked of it. */
static inline void obey(uint32_t i)
{
	const enum qd_resource_do what = w.at[i];
	if (what == QD_DO_START)
		w.runs[i] = true;
	else if (what == QD_DO_STOP)
		w.runs[i] = false;
	answer(i, w.runs[i] || what == QD_DO_STOP ? QD_DID_GOOD : QD_DID_STOPPED);
}

static inline bool somebody_works(void)
{
	for (uint32_t i = 0; i < w.lifecycle.count; i++)
		if (w.at[i] != QD_DO_NONE)
			return true;
	return false;
}

static inline void all_obey(void)
{
	for (int turns = 0; somebody_works() && turns < 1000; turns++)
		for (uint32_t i = 0; i < w.lifecycle.count; i++)
			if (w.at[i] != QD_DO_NONE)
				obey(i);
	UNIT_OK(!somebody_works());
}

static inline void pass(int64_t ms)
{
	const struct qd_mono end = qd_mono_add(w.now, qd_span_ms(ms));
	while (qd_mono_reached(end, qd_lifecycle_deadline(&w.lifecycle))) {
		w.now = qd_mono_max(w.now, qd_lifecycle_deadline(&w.lifecycle));
		qd_lifecycle_poll(&w.lifecycle, w.now);
		take();
		all_obey();
	}
	w.now = end;
}

/* Disk, files on it, an address beside them, a service that needs both. */
static inline void begin(void)
{
	const struct qd_resource_rule rules[RESOURCES] = {
		[DISK] = rule(0),
		[FILES] = rule(1u << DISK),
		[ADDRESS] = rule(0),
		[SERVICE] = rule(1u << FILES | 1u << ADDRESS),
	};
	memset(&w, 0, sizeof(w));
	w.now = qd_mono_add(QD_MONO_ZERO, qd_span_ms(1000));
	qd_lifecycle_init(&w.lifecycle, rules, RESOURCES, 1, w.now);
	take();
}

static inline void begin_online(void)
{
	begin();
	all_obey();
	qd_lifecycle_start(&w.lifecycle, w.now);
	take();
	all_obey();
	UNIT_EQUAL(qd_lifecycle_group_state(&w.lifecycle), QD_GROUP_IS_ONLINE);
	w.log[0] = '\0';
}

#endif
