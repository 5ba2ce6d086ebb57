/* SPDX-License-Identifier: Apache-2.0 */
/* A group instance: one group on this machine. Its lifecycle decides, and the operations of its resources execute.
 * Orders are obeyed as soon as possible, and its report is held until it is sent. The supervisor manages the lease.
 * Pure. */
#ifndef QD_SUPERVISOR_INSTANCE_H
#define QD_SUPERVISOR_INSTANCE_H

#include "core/relief.h"
#include "core/rules.h"
#include "supervisor/stall.h"
#include "supervisor/definition.h"
#include "supervisor/memory.h"
#include "supervisor/operation.h"
#include "supervisor/order.h"
#include "supervisor/report.h"
#include "supervisor/surroundings.h"

/* What all instances of a runner share. */
struct qd_instance_env {
	struct qd_machine *machine;
	struct qd_stall stall;
	struct qd_memory_watch memory;
	struct qd_relief relief;
	struct qd_probe_times probe; /* also for what the surroundings lack, and for the memory */
	bool check_is_half_over;     /* others are to be checked early */
};

/* How an instance's definition relates to the newest table. */
enum qd_instance_age {
	QD_INSTANCE_CURRENT = 0,
	QD_INSTANCE_OUTDATED, /* what the newest table changes stops first; then the instance gets it */
	QD_INSTANCE_TRUSTING, /* outdated, and reset while stuck: the newest texts of its scripts may stop it */
	QD_INSTANCE_REMOVED, /* in no table, and offline: forgotten once that is reported */
};

/* Which orders the lease allows now. The others wait. */
enum qd_obeys {
	QD_OBEYS_ALL = 0,
	QD_OBEYS_STOPS,
	QD_OBEYS_NOTHING, /* groups that run after it stop first */
};

#define QD_SERIAL_UNKNOWN UINT64_MAX

struct qd_instance {
	struct qd_instance_env *env;
	struct qd_definition *definition;   /* that it works with; NULL: nothing is known of the group */
	const struct qd_table_group *group; /* in that */
	enum qd_instance_age age;
	bool armed;	   /* started, and not proved to be harmless: the lease applies to it */
	bool is_unclaimed; /* maintenance has left it alone: whichever start is ordered next is its own */
	bool is_unasked; /* this node is no owner, and nothing of it can run here: its agents are not called */
	bool was_started; /* by the machine's note, which is read only where this node is no owner */
	bool is_saved;	  /* the record has it as it is */
	bool report_is_due;
	uint64_t noted_serial; /* of the definition that the machine has noted for it; 0: none */
	uint64_t token;
	uint64_t epoch;		      /* of the last lease that it ran by */
	struct qd_group_order order;  /* the newest, until it is obeyed */
	uint64_t turn;		      /* of the last one that was obeyed; 0: this quorumd has given none */
	uint64_t due_operations;      /* by index: qd_operation_step() has something to do */
	uint64_t suspects;	      /* their processes have changed: they are checked once they are idle */
	uint64_t timed;		      /* the durations of their checks are to be reported */
	struct qd_mono cleared_until; /* a start until then needs no recheck */
	struct qd_mono pending_at;    /* a start or stop that is still in progress then is explained */
	struct qd_mono next;	      /* qd_instance_poll() is due */
	struct qd_runner_group report;
	struct qd_disk_watch disks;
	struct qd_surroundings surroundings;
	struct qd_lifecycle lifecycle; /* without resources until the instance has begun */
	struct qd_operation operations[QD_RESOURCES_MAX];
};

/* ------------------------------------------------ instance_definition.c */

/* NULL: there is no memory. `env` is borrowed. */
struct qd_instance *qd_instance_new(struct qd_instance_env *env, uint32_t id);
void qd_instance_free(struct qd_instance *instance);

/* Works with this definition from now on. Unless the instance is current, nothing of it runs, and it begins again. */
void qd_instance_define(struct qd_instance *instance, struct qd_definition *definition,
			const struct qd_table_group *group);
/* Probes all its resources, and stops those that run, unless it is in maintenance. */
void qd_instance_begin(struct qd_instance *instance, struct qd_mono now);
/* Begins anew, or rests, where this node has become an owner or is none any more. */
void qd_instance_follow_owners(struct qd_instance *instance, struct qd_mono now);
/* A new table has come. What it changes or removes is stopped. */
void qd_instance_take_table(struct qd_instance *instance, struct qd_definition *newest, struct qd_mono now);
/* An outdated instance gets the newest definition as soon as nothing runs that it changes. True: it has to begin. */
bool qd_instance_catch_up(struct qd_instance *instance, struct qd_definition *newest, struct qd_mono now);

/* ------------------------------------------------ instance.c */

/* After every change of its lifecycle: passes on requests and results until there are none. */
void qd_instance_settle(struct qd_instance *instance, struct qd_mono now);
/* Obeys the order that is due, and does what the time brings; to be called at `next` and after an order. */
void qd_instance_poll(struct qd_instance *instance, enum qd_obeys obeys, struct qd_mono now);
/* Begins or kills for one of its resources. True: a process was started. */
bool qd_instance_step(struct qd_instance *instance, struct qd_mono now);
/* False: it was none of its calls. */
bool qd_instance_exited(struct qd_instance *instance, int32_t pid, struct qd_exit exit, struct qd_mono now);
/* The processes of one of its resources have changed: in the scope with this number, or below this guard. */
void qd_instance_changed(struct qd_instance *instance, int32_t watch, int32_t guard_pid, struct qd_mono now);
/* The next runner gets it. Checks are killed, and a start that has not reached its program: in maintenance they would
 * pass for the service. */
void qd_instance_leave(const struct qd_instance *instance);
/* Checks at most so many of its resources now, of those that execute something for it. Returns how many. */
uint32_t qd_instance_check_now(struct qd_instance *instance, uint32_t most, struct qd_mono now);

void qd_instance_stop(struct qd_instance *instance, struct qd_mono now);
void qd_instance_suspend(struct qd_instance *instance, struct qd_mono now);
void qd_instance_hurry(struct qd_instance *instance, struct qd_mono now);
void qd_instance_set_maintenance(struct qd_instance *instance, bool on, struct qd_mono now);

/* An operator fails or restarts resources that are online, or clears their failures. `resource_id`: qd_group_id() of a
 * name; 0: all. */
void qd_instance_fail(struct qd_instance *instance, uint32_t resource_id, struct qd_mono now);
void qd_instance_restart(struct qd_instance *instance, uint32_t resource_id, struct qd_mono now);
void qd_instance_reset(struct qd_instance *instance, uint32_t resource_id, struct qd_mono now);
/* A standby probe says that a resource runs here. */
void qd_instance_found_copy(struct qd_instance *instance, struct qd_mono now);
/* One that began at that time, while a takeover waited for its lease, says that none does. */
void qd_instance_cleared(struct qd_instance *instance, struct qd_mono begun_at, struct qd_span took);
/* What else a standby probe has found: qd_lifecycle_probed(). */
void qd_instance_probed(struct qd_instance *instance, uint32_t objections, struct qd_mono now);
/* A link of this machine has changed: the last standby probe may be wrong. */
void qd_instance_link_changed(struct qd_instance *instance, struct qd_mono now);

/* ------------------------------------------------ instance_report.c */

/* The disks that the prober reads for a resource, as its parameter lists them; NULL: none. */
const char *qd_probed_disks(const struct qd_table *table, const struct qd_table_resource *resource);
/* The prober has reported on them. */
void qd_instance_disks_report(struct qd_instance *instance, const struct qd_probe_times *times, bool answered,
			      struct qd_mono now);

/* The machine's memory has changed. */
void qd_instance_memory_changed(struct qd_instance *instance, struct qd_mono now);

/* ------------------------------------------------ queries */

static inline bool qd_instance_has_no_memory(const struct qd_instance *instance)
{
	return instance->env->memory.access == QD_ACCESS_LOST && QD_RULE(MEMORY_EVICTS);
}

static inline bool qd_instance_has_begun(const struct qd_instance *instance)
{
	return instance->lifecycle.count != 0;
}

static inline bool qd_instance_is_outdated(const struct qd_instance *instance)
{
	return instance->age == QD_INSTANCE_OUTDATED || instance->age == QD_INSTANCE_TRUSTING;
}

static inline bool qd_instance_in_maintenance(const struct qd_instance *instance)
{
	return qd_lifecycle_in_maintenance(&instance->lifecycle);
}

/* One that has not begun has started nothing. */
static inline enum qd_group_is qd_instance_state(const struct qd_instance *instance)
{
	return qd_instance_has_begun(instance) ? qd_lifecycle_group_state(&instance->lifecycle)
					       : QD_GROUP_IS_OFFLINE;
}

static inline bool qd_instance_is_down(const struct qd_instance *instance)
{
	const enum qd_group_is is = qd_instance_state(instance);
	return is == QD_GROUP_IS_OFFLINE || is == QD_GROUP_IS_FAILED;
}

static inline const struct qd_table_resource *qd_instance_resource(const struct qd_instance *instance,
								   uint32_t i)
{
	return &qd_table_resources(instance->definition->table)[instance->group->first + i];
}

static inline bool qd_instance_is_disk(const struct qd_instance *instance, uint32_t i)
{
	return (instance->lifecycle.ties.disks >> i & 1) != 0;
}

static inline struct qd_scope qd_instance_scope(const struct qd_instance *instance, uint32_t i)
{
	return (struct qd_scope){instance->env->machine, instance->definition->table, instance->group,
				 qd_instance_resource(instance, i)};
}

static inline uint32_t qd_instance_resource_id(const struct qd_instance *instance, uint32_t i)
{
	return qd_group_id(
		qd_table_text(instance->definition->table, qd_instance_resource(instance, i)->name));
}

#endif
