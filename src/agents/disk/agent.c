/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/disk/agent.h"

#include "base/assert.h"
#include "agents/disk/drive.h"
#include "agents/disk/multipath.h"
#include "agents/disk/workers.h"
#include "os/loop.h"

#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

enum {
	MAP_PART = 4, /* of a start's time may go into waiting for the maps of its disks */
	MAP_MAX_MS = 15000,
	MAP_POLL_MS = 100,
};

/* One action on all disks. */
struct action {
	struct qd_disks *disks;
	struct qd_disk_set set;
	struct qd_key own;
	struct qd_key recorded[QD_DISKS_MAX]; /* under which this cluster has taken it here; or none */
	struct qd_drive_seen *seen;	      /* by disk, shared with the tasks; NULL before survey() */
	struct qd_disk_members members;	      /* as the action has found them */
	enum qd_drive_check check;
	struct qd_mono patient_until;
};

/* The key of the cluster's lowest token. */
static struct qd_key first_key(const struct qd_disks *d)
{
	struct qd_key first = qd_disk_foreign_key(d->cluster);
	const bool good = d->foreign || qd_disk_key(d->cluster, 1, &first);
	qd_assert(good);
	return first;
}

static struct qd_disk_name name_of(const char *given)
{
	return (struct qd_disk_name){given, strlen(given)};
}

static bool was_added(const struct action *a, uint32_t i)
{
	return !qd_key_is_none(a->members.key) &&
	       !qd_disk_list_has(a->members.list, name_of(a->disks->given[i]));
}

/* The fence agent remembers its keys in the same place. A disk that was added may still be another resource's. */
static void note_record(void *context, const struct qd_disk_record *r)
{
	struct action *a = context;
	for (uint32_t i = 0; i < a->disks->count; i++)
		if (strcmp(r->given, a->disks->given[i]) == 0 &&
		    qd_disk_key_tag(r->key) == qd_disk_key_tag(first_key(a->disks))) {
			a->recorded[i] = r->key;
			a->own = r->key.value > a->own.value && !was_added(a, i) ? r->key : a->own;
		}
}

/* `own` becomes the latest key that one of them is recorded under. Without a cluster nothing was started. */
static void begin(struct action *a, struct qd_disks *d)
{
	*a = (struct action){.disks = d, .set = {.count = d->count, .required = d->policy.required}};
	qd_disk_members_read(d->instance, &a->members);
	if (d->cluster != NULL)
		qd_disk_record_each_taken(note_record, a);
}

static void run(struct action *a, enum qd_drive_state (*task)(void *context, uint32_t disk),
		const bool *chosen, bool (*suffices)(const struct qd_disk_set *set))
{
	qd_disk_work_run(&(struct qd_disk_work){.disks = a->disks,
						.set = &a->set,
						.task = task,
						.context = a,
						.chosen = chosen,
						.suffices = suffices,
						.patient_until = a->patient_until});
}

/* It must not count twice. */
static void refuse_if_alias(struct action *a, uint32_t i)
{
	for (uint32_t k = 0; k < a->set.count && qd_drive_is_ready(a->set.states[i]); k++)
		if (k != i && strcmp(a->seen[k].wwid, a->seen[i].wwid) == 0) {
			qd_local_disk_log("%s is the same disk as %s: list it once", a->disks->given[i],
					  a->disks->given[k]);
			a->set.states[i] = QD_DRIVE_REFUSED;
		}
}

/* Finds the state of every disk. False: out of memory. */
static bool survey(struct action *a, enum qd_drive_state (*task)(void *context, uint32_t disk),
		   bool (*suffices)(const struct qd_disk_set *set))
{
	a->seen = qd_disk_work_share(a->set.count * sizeof(*a->seen));
	if (a->seen == NULL)
		return qd_local_disk_succeeds(false, "out of memory");
	run(a, task, NULL, suffices);
	for (uint32_t i = 0; i < a->set.count; i++)
		refuse_if_alias(a, i);
	return true;
}

static enum qd_drive_state check_one(void *context, uint32_t i)
{
	const struct action *a = context;
	const enum qd_drive_state state = qd_drive_check(a->disks, i, a->check, a->own, &a->seen[i]);
	return state == QD_DRIVE_READY && qd_key_is_none(a->seen[i].highest) ? QD_DRIVE_NEW : state;
}

static bool may_start(struct action *a, enum qd_drive_state (*task)(void *context, uint32_t disk))
{
	uint64_t keys[QD_DISKS_MAX];
	if (!survey(a, task, qd_disk_set_may_start))
		return false;
	for (uint32_t i = 0; i < a->set.count; i++)
		keys[i] = a->seen[i].highest.value;
	qd_disk_set_mark_stale(&a->set, keys);
	if (qd_disk_set_may_start(&a->set))
		return true;
	if (qd_disk_set_has_enough(&a->set))
		qd_local_disk_log("too few of the disks that answer were held before, by the last start: "
				  "repair the others, or "
				  "take them off the list");
	return false;
}

static enum qd_drive_state take_one(void *context, uint32_t i)
{
	const struct action *a = context;
	return qd_drive_take(a->disks, i,
			     a->check == QD_DRIVE_FOR_SET ? QD_DRIVE_INTO_SET : QD_DRIVE_AT_START, a->own);
}

/* They have just answered, and may need seconds to be rid of old data: none is given up before half of the time has passed. */
static void take_ready(struct action *a, bool (*suffices)(const struct qd_disk_set *set))
{
	bool chosen[QD_DISKS_MAX];
	for (uint32_t i = 0; i < a->set.count; i++)
		chosen[i] = qd_drive_is_ready(a->set.states[i]) || a->set.states[i] == QD_DRIVE_LOST;
	a->patient_until = qd_mono_add(a->disks->begun, qd_span_div(a->disks->limit, 2));
	run(a, take_one, chosen, suffices);
}

static bool is_listed(const struct qd_disks *d, const char *given)
{
	for (uint32_t i = 0; i < d->count; i++)
		if (strcmp(d->given[i], given) == 0)
			return true;
	return false;
}

/* The disks of `before` that are no longer listed are let go. False: one is in use, and is added to `after`. */
static bool forget_removed(const struct qd_disks *d, const struct qd_disk_members *before,
			   struct qd_disk_members *after)
{
	const char *list = before->list;
	bool all = true;
	for (struct qd_disk_name name; qd_disk_list_next(&list, &name);) {
		char given[QD_DISK_GIVEN_MAX] = "";
		memcpy(given, name.text, name.len_bytes < sizeof(given) ? name.len_bytes : 0);
		if (is_listed(d, given) || qd_drive_forget(d, given, before->key))
			continue;
		qd_disk_members_add(after, given);
		all = false;
	}
	return all;
}

/* ------------------------------------------------ monitor */

static enum qd_drive_state monitor_one(void *context, uint32_t i)
{
	const struct action *a = context;
	return qd_key_equal(a->recorded[i], a->own) ? qd_drive_verify(a->disks, i, &a->seen[i])
						    : check_one(context, i);
}

static bool is_superseded(const struct qd_disk_set *set)
{
	for (uint32_t i = 0; i < set->count; i++)
		if (set->states[i] == QD_DRIVE_SUPERSEDED)
			return true;
	return false;
}

/* A node that is fenced waits for no further disk. */
static bool is_decided(const struct qd_disk_set *set)
{
	return is_superseded(set) || qd_disk_set_may_run(set);
}

static enum qd_ocf_status monitor(struct action *a)
{
	static struct qd_disk_members after;
	struct qd_disks *d = a->disks;
	if (qd_key_is_none(a->own))
		return QD_OCF_NOT_RUNNING;
	for (uint32_t i = 0; i < d->count; i++)
		a->set.added[i] = qd_key_equal(a->members.key, a->own) && was_added(a, i);
	a->set.held_before = qd_key_equal(a->members.key, a->own) ? a->members.held : 0;
	a->check = QD_DRIVE_FOR_SET;
	if (!survey(a, monitor_one, is_decided) || !qd_disk_set_may_run(&a->set))
		return QD_OCF_GENERIC;
	d->patient = false;
	bool whole = true;
	for (uint32_t i = 0; i < d->count; i++)
		whole = whole && a->set.states[i] != QD_DRIVE_LOST;
	take_ready(a, qd_disk_set_may_run);
	after = (struct qd_disk_members){.key = a->own, .held = qd_disk_set_count_held(&a->set)};
	for (uint32_t i = 0; i < d->count; i++) {
		whole = whole && a->set.states[i] == QD_DRIVE_HELD;
		if (!a->set.added[i] || qd_drive_is_held(a->set.states[i]))
			qd_disk_members_add(&after, d->given[i]);
	}
	whole = forget_removed(d, &a->members, &after) && whole;
	if (!qd_key_equal(a->members.key, after.key) || a->members.held != after.held ||
	    strcmp(a->members.list, after.list) != 0)
		whole = qd_drive_is_noted(qd_disk_members_write(d->instance, &after)) && whole;
	return whole ? QD_OCF_SUCCESS : QD_OCF_DEGRADED;
}

enum qd_ocf_status qd_disks_monitor(struct qd_disks *d)
{
	struct action a;
	begin(&a, d);
	d->patient = true;
	return monitor(&a);
}

/* ------------------------------------------------ suspend */

static enum qd_drive_state look_at_one(void *context, uint32_t i)
{
	const struct action *a = context;
	return qd_key_equal(a->recorded[i], a->own) ? qd_drive_look(a->disks, i, a->own) : QD_DRIVE_AWAY;
}

enum qd_ocf_status qd_disks_suspend(struct qd_disks *d)
{
	struct action a;
	begin(&a, d);
	if (!qd_key_is_none(a.own))
		run(&a, look_at_one, NULL, is_decided);
	return is_superseded(&a.set) ? QD_OCF_NOT_RUNNING : QD_OCF_SUCCESS;
}

/* ------------------------------------------------ start */

/* Under `own`; none: under any key. A start that has failed on its way does not count, whatever it holds. */
static bool is_started(struct qd_disks *d, struct qd_key own)
{
	struct action a;
	begin(&a, d);
	bool all = true;
	for (uint32_t i = 0; i < d->count; i++)
		all = all && qd_key_equal(a.recorded[i], a.own);
	if ((!qd_key_is_none(own) && !qd_key_equal(own, a.own)) ||
	    (!all && !qd_key_equal(a.members.key, a.own)))
		return false;
	const enum qd_ocf_status status = monitor(&a);
	return status == QD_OCF_SUCCESS || status == QD_OCF_DEGRADED;
}

/* All of them are checked before the first is touched. */
static bool may_take_all(struct action *a, struct qd_key own)
{
	a->own = own;
	return may_start(a, check_one);
}

static enum qd_ocf_status take_all(struct action *a)
{
	static struct qd_disk_members members;
	struct qd_disk_set found = a->set;
	take_ready(a, qd_disk_set_has_enough);
	for (uint32_t i = 0; i < found.count; i++) /* a new one makes no majority, although it is held now */
		found.states[i] = qd_drive_is_held(a->set.states[i]) ? found.states[i] : a->set.states[i];
	if (!qd_disk_set_may_start(&found))
		return QD_OCF_GENERIC;
	members.key = a->own;
	members.held = qd_disk_set_count_held(&a->set);
	for (uint32_t i = 0; i < a->set.count; i++)
		qd_disk_members_add(&members, a->disks->given[i]);
	return qd_drive_is_noted(qd_disk_members_write(a->disks->instance, &members)) ? QD_OCF_SUCCESS
										      : QD_OCF_GENERIC;
}

/* A manager without tokens says only that this start is the latest: its token is one after those on the disks. */
static enum qd_ocf_status start_next(struct action *a)
{
	struct qd_key highest = first_key(a->disks);
	if (!may_take_all(a, qd_disk_key_last(highest)))
		return QD_OCF_GENERIC;
	for (uint32_t i = 0; i < a->set.count; i++)
		highest = a->seen[i].highest.value > highest.value ? a->seen[i].highest : highest;
	if (qd_disk_key_after(highest, arc4random(), &a->own))
		return take_all(a);
	qd_local_disk_log("a disk has the key 0x%" PRIx64
			  ", and there is none after it: clear it as quorum-disk(8) says",
			  highest.value);
	return QD_OCF_GENERIC;
}

/* NULL: none. */
static const char *disk_without_its_map(const struct qd_disks *d)
{
	struct qd_disk_found found;
	char why[QD_DISK_WHY_MAX];
	for (uint32_t i = 0; i < d->count; i++)
		if (qd_disk_find_in(&d->inventory, d->given[i], &found, why) && qd_multipath_is_due(&found))
			return d->given[i];
	return NULL;
}

/* A disk that has just come has its name before its map. If it were taken then, multipathd would not get the key, and the
 * map would send writes over paths that have none. */
static void await_maps(struct qd_disks *d)
{
	const struct qd_mono until = qd_mono_min(qd_mono_add(d->begun, qd_span_div(d->limit, MAP_PART)),
						 qd_mono_add(d->begun, qd_span_ms(MAP_MAX_MS)));
	const char *given = disk_without_its_map(d);
	if (given != NULL)
		qd_local_disk_log("%s: waiting for udev and multipathd", given);
	while (given != NULL && qd_mono_before(qd_clock_now(), until)) {
		(void)poll(NULL, 0, MAP_POLL_MS); /* the clock tells */
		qd_disk_inventory_free(&d->inventory);
		qd_disk_inventory_read(&d->inventory);
		given = disk_without_its_map(d);
	}
	if (given != NULL)
		qd_local_disk_log(
			"%s has got no multipath map, and is used without one: see \"multipath -ll\"", given);
}

enum qd_ocf_status qd_disks_start(struct qd_disks *d)
{
	struct action a;
	struct qd_key own = {0};
	if (!d->foreign && !qd_disk_key(d->cluster, d->token, &own)) {
		qd_local_disk_log("QUORUMD_EPOCH is %" PRIu64
				  ": a key has room for a token from 1 to 2^%d - 1",
				  d->token, QD_DISK_TOKEN_BITS);
		return QD_OCF_ARGS;
	}
	if (is_started(d, own))
		return QD_OCF_SUCCESS;
	await_maps(d);
	begin(&a, d);
	if (d->foreign)
		return start_next(&a);
	return may_take_all(&a, own) ? take_all(&a) : QD_OCF_GENERIC;
}

/* ------------------------------------------------ stop */

static enum qd_drive_state leave_one(void *context, uint32_t i)
{
	const struct action *a = context;
	return qd_key_is_none(a->recorded[i]) ? QD_DRIVE_AWAY : qd_drive_leave(a->disks, i);
}

/* A disk that cannot be reached is stopped, too, or a node that has lost its storage would keep the group for ever: the next
 * owner fences it. */
enum qd_ocf_status qd_disks_stop(struct qd_disks *d)
{
	static struct qd_disk_members after;
	struct action a;
	bool good = true;
	d->limit = qd_span_div(d->limit, 4); /* so that silent paths leave time to say so */
	begin(&a, d);
	run(&a, leave_one, NULL, qd_disk_set_may_start);
	for (uint32_t i = 0; i < d->count; i++) {
		if (a.set.states[i] == QD_DRIVE_REFUSED)
			good = false;
		else if (a.set.states[i] == QD_DRIVE_AWAY && !qd_key_is_none(a.recorded[i]))
			good = qd_drive_is_noted(qd_disk_record_leave(d->given[i], a.recorded[i])) && good;
	}
	return good && forget_removed(d, &a.members, &after) &&
			       qd_drive_is_noted(qd_disk_members_write(d->instance, &after))
		       ? QD_OCF_SUCCESS
		       : QD_OCF_GENERIC;
}

/* ------------------------------------------------ validate-all */

static enum qd_drive_state validate_one(void *context, uint32_t i)
{
	const struct action *a = context;
	return qd_key_is_none(a->recorded[i]) ? check_one(context, i) : QD_DRIVE_HELD;
}

enum qd_ocf_status qd_disks_validate(struct qd_disks *d)
{
	struct action a;
	begin(&a, d);
	a.own = qd_disk_key_last(first_key(d));
	a.check = d->standby ? QD_DRIVE_FOR_STANDBY : QD_DRIVE_FOR_START;
	return may_start(&a, validate_one) ? QD_OCF_SUCCESS : QD_OCF_INSTALLED;
}
