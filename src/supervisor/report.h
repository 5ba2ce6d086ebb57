/* SPDX-License-Identifier: Apache-2.0 */
/* What a runner tells its quorumd of one group. Pure. */
#ifndef QD_SUPERVISOR_REPORT_H
#define QD_SUPERVISOR_REPORT_H

#include "core/event.h"
#include "group/disk_access.h"
#include "group/lifecycle.h"
#include "group/reason.h"

#define QD_RESOURCE_ANY UINT32_MAX /* no resource in particular */

/* A group as it is now, not what has become of it since: what was overtaken is not sent. One that is no longer in the
 * table is reported until it is offline. */
struct qd_runner_group {
	uint32_t id;
	enum qd_group_is is;
	enum qd_group_pause pause;
	bool harmless;	     /* another node may start it */
	bool abandoned;	     /* and need not wait for its stop */
	bool yields;	     /* FAILED, but it has attempts left here if no other node takes it */
	bool evicted;	     /* it is on its way down by such an order */
	bool cannot_execute; /* a program that it needs */
	enum qd_disk_access access;
	enum qd_disk_access fitness; /* the same with its surroundings: qd_surroundings_access() */
	uint64_t token;		     /* of an earlier quorumd's start, */
	uint64_t epoch;		     /* and of the last lease that it ran by; 0: it was not taken over */
	uint64_t definition;	     /* `config` of the table that it is handled by */
	int64_t since_unix_ms;	     /* when `is` last changed, for people; an adoption is no change */
	enum qd_reason_code reason;
	uint32_t culprit; /* the resource that the reason is about, by its index; QD_RESOURCE_ANY */
	uint32_t exposed; /* 1 + the index of one that is seen to need a stop on quorum loss; 0: none */
	uint32_t count;	  /* of resources */
	uint8_t states
		[QD_RESOURCES_MAX]; /* enum qd_resource_state; FAILED also if a check says so in maintenance */
};

/* The report as the scheduler takes it. `turn`: of the newest order that the group has obeyed. */
static inline void qd_runner_group_event(const struct qd_runner_group *report, uint64_t turn,
					 struct qd_event *ev)
{
	ev->kind = QD_EVENT_GROUP_IS;
	ev->u.group_is.group = report->id;
	ev->u.group_is.is = (uint32_t)report->is;
	ev->u.group_is.pause = (uint32_t)report->pause;
	ev->u.group_is.harmless = report->harmless;
	ev->u.group_is.abandoned = report->abandoned;
	ev->u.group_is.yields = report->yields;
	ev->u.group_is.evicted = report->evicted;
	ev->u.group_is.cannot_execute = report->cannot_execute;
	ev->u.group_is.access = (uint32_t)report->fitness;
	ev->u.group_is.turn = turn;
	ev->u.group_is.token = report->token;
	ev->u.group_is.epoch = report->epoch;
	ev->u.group_is.definition = report->definition;
	ev->u.group_is.down = 0;
	for (uint32_t i = 0; i < report->count; i++)
		ev->u.group_is.down |= (uint64_t)(report->states[i] == QD_RESOURCE_OFFLINE) << i;
}

#endif
