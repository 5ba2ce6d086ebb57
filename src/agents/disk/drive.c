/* SPDX-License-Identifier: Apache-2.0 */
#include "agents/disk/drive.h"

#include "agents/disk/foreign.h"
#include "agents/disk/growth.h"
#include "agents/disk/multipath.h"
#include "os/loop.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

bool qd_drive_is_noted(bool written)
{
	if (!written)
		qd_local_disk_log("/run/quorum-disk cannot be written: %s", strerrordesc_np(errno));
	return written;
}

static bool is_mapped(const struct qd_local_disk *d)
{
	return d->found.map[0] != '\0';
}

static bool has_later_key(const struct qd_disk_taken *t)
{
	return t->end == QD_DISK_END_CLASSIFIED && t->classified.what == QD_DISK_HIGHER;
}

/* `good` if the step has succeeded; else the reason is said. */
static enum qd_drive_state state_after(const struct qd_local_disk *d, const struct qd_disk_taken *t,
				       enum qd_drive_state good)
{
	return qd_local_disk_is_ours(d, t) ? good
	       : qd_disk_path_is_down(t)   ? QD_DRIVE_AWAY
					   : QD_DRIVE_REFUSED;
}

/* ------------------------------------------------ paths without the key */

/* To dm-multipath a conflict is no fault of a path: the write would fail. So such a path is failed, and noted, until it has
 * the key. */
static bool bar_path(const struct qd_local_disk *d, const char *name)
{
	char why[QD_DISK_WHY_MAX];
	if (!qd_disk_is_mapped(name))
		return qd_disk_is_barred(d->found.wwid, name);
	return qd_drive_is_noted(qd_disk_barred_set(d->found.wwid, name, true)) &&
	       qd_local_disk_succeeds(qd_multipath_path("fail", name, why), why);
}

/* `all`: also those that are left out. */
static bool unbar_paths(const struct qd_local_disk *d, bool all)
{
	char why[QD_DISK_WHY_MAX];
	bool good = true;
	for (uint32_t i = 0; is_mapped(d) && i < d->found.path_count; i++) {
		const char *name = d->found.paths[i];
		if ((all || qd_local_disk_uses(d, name)) && qd_disk_is_barred(d->found.wwid, name) &&
		    qd_disk_is_mapped(name))
			good = qd_local_disk_succeeds(qd_multipath_path("reinstate", name, why), why) &&
			       qd_drive_is_noted(qd_disk_barred_set(d->found.wwid, name, false)) && good;
	}
	return good;
}

/* multipathd has to register a path as the start has: a target without APTPL refuses a registration that asks for it, and
 * one with APTPL goes by the latest registration. */
static bool update_multipath(const struct qd_local_disk *d, bool bars)
{
	char why[QD_DISK_WHY_MAX];
	struct qd_disk_facts facts = {.persists = true};
	if (!is_mapped(d))
		return true;
	if (d->call->policy.may_forget) {
		const struct qd_disk_taken t = qd_disk_describe(&d->scsi.lun, &facts);
		if (!qd_local_disk_is_ours(d, &t))
			return false;
	}
	for (uint32_t i = 0; bars && i < d->found.path_count; i++)
		if (!qd_local_disk_uses(d, d->found.paths[i]))
			(void)bar_path(d,
				       d->found.paths[i]); /* else multipathd registers it when it returns */
	(void)unbar_paths(d, false);			   /* else the monitor does */
	return qd_local_disk_succeeds(qd_multipath_set_key(&d->found, d->record.key, facts.persists, why),
				      why);
}

/* No write goes there meanwhile: this node may be fenced at any moment, and must not let itself in again. */
static struct qd_disk_taken admit_path(struct qd_local_disk *d, const struct qd_disk_taken *bare)
{
	const char *name = d->scsi.paths[bare->path].name;
	if (!bare->may_admit || !bar_path(d, name))
		return *bare;
	const struct qd_disk_taken t = qd_disk_admit(&d->scsi.lun, d->record.key, bare->path);
	if (t.end == QD_DISK_END_OURS)
		qd_local_disk_log("%s: the path /dev/%s has been given the key", d->found.given, name);
	return t;
}

/* `keyless` gets the paths that answer, and could not be given the key. */
static struct qd_disk_taken verify_paths(struct qd_local_disk *d, struct qd_disk_found *keyless)
{
	struct qd_disk_taken t = qd_local_disk_step(d, qd_disk_verify, d->record.key);
	for (uint32_t i = 0; i < QD_DISK_FOUND_MAX && is_mapped(d) && qd_disk_path_is_bare(&t); i++) {
		t = admit_path(d, &t);
		if (qd_disk_path_is_bare(&t)) {
			memcpy(keyless->paths[keyless->path_count++], d->scsi.paths[t.path].name,
			       QD_DISK_NAME_MAX);
			if (!qd_local_disk_drop(d, t.path))
				break;
		} else if (t.end != QD_DISK_END_OURS && !qd_local_disk_continues(d, &t)) {
			break;
		}
		t = qd_local_disk_step(d, qd_disk_verify, d->record.key);
	}
	return t;
}

static enum qd_drive_state verify(struct qd_local_disk *d)
{
	struct qd_disk_found keyless = {0};
	const struct qd_disk_taken t = verify_paths(d, &keyless);
	if (!qd_local_disk_is_ours(d, &t))
		return qd_disk_path_is_down(&t) ? QD_DRIVE_AWAY
		       : has_later_key(&t)	? QD_DRIVE_SUPERSEDED
						: QD_DRIVE_LOST;
	if (t.preempted_count > 0)
		qd_local_disk_log("%s: %" PRIu32 " keys of earlier starts have come back, and were removed",
				  d->found.given, t.preempted_count);
	qd_disk_follow_growth(d, false);
	bool whole = unbar_paths(d, false);
	for (uint32_t i = 0; i < keyless.path_count; i++) {
		if (!qd_disk_is_mapped(keyless.paths[i])) /* multipathd registers it before it adds it */
			continue;
		whole = false;
		qd_local_disk_log("%s: the path /dev/%s cannot be given the key, and %s", d->found.given,
				  keyless.paths[i],
				  bar_path(d, keyless.paths[i]) ? "is not used" : "writes on it fail");
	}
	return whole ? QD_DRIVE_HELD : QD_DRIVE_IMPAIRED;
}

enum qd_drive_state qd_drive_look(const struct qd_disks *call, uint32_t disk, struct qd_key own)
{
	struct qd_local_disk d;
	enum qd_drive_state state = qd_local_disk_open(call, call->given[disk], &d);
	if (state == QD_DRIVE_READY) {
		const struct qd_disk_taken seen = qd_local_disk_step(&d, qd_disk_probe, own);
		state = has_later_key(&seen) ? QD_DRIVE_SUPERSEDED : state_after(&d, &seen, QD_DRIVE_HELD);
	}
	qd_disk_scsi_close(&d.scsi);
	return state;
}

enum qd_drive_state qd_drive_verify(const struct qd_disks *call, uint32_t disk, struct qd_drive_seen *told)
{
	struct qd_local_disk d;
	enum qd_drive_state state = qd_local_disk_open(call, call->given[disk], &d);
	memcpy(told->wwid, d.found.wwid, sizeof(told->wwid));
	if (state == QD_DRIVE_READY && d.record.recorded != QD_DISK_RECORDED_TAKEN) {
		qd_local_disk_log("%s is another disk than the one that was taken under this name",
				  d.found.given);
		state = QD_DRIVE_REFUSED;
	}
	if (state == QD_DRIVE_READY)
		state = verify(&d);
	qd_disk_scsi_close(&d.scsi);
	return state;
}

/* ------------------------------------------------ check */

static bool may_have_old_data(const struct qd_local_disk *d)
{
	return d->record.recorded == QD_DISK_RECORDED_TAKEN || d->record.recorded == QD_DISK_RECORDED_LEFT;
}

/* Nobody has had the disk since this machine had it. */
static bool has_old_key(struct qd_local_disk *d)
{
	return d->record.recorded != QD_DISK_RECORDED_NONE &&
	       qd_local_disk_step(d, qd_disk_has, d->record.key).end == QD_DISK_END_OURS;
}

/* The running start has had it all along: under another name, or off its list. */
static bool was_kept(struct qd_local_disk *d, struct qd_key own)
{
	return qd_key_equal(d->record.key, own) &&
	       (d->record.recorded == QD_DISK_RECORDED_TAKEN || has_old_key(d));
}

static bool suits(struct qd_local_disk *d, enum qd_drive_check check, struct qd_key own)
{
	char why[QD_DISK_WHY_MAX];
	const struct qd_disk_found *f = &d->found;
	if (check == QD_DRIVE_FOR_SET && was_kept(d, own))
		return true;
	const bool may_be_built_on = check == QD_DRIVE_FOR_SET && !may_have_old_data(d);
	return qd_local_disk_succeeds((check == QD_DRIVE_FOR_FENCING || !qd_disk_is_foreign(f, why)) &&
					      (may_be_built_on		       ? qd_disk_is_unmounted
					       : check == QD_DRIVE_FOR_STANDBY ? qd_disk_seems_free
									       : qd_disk_is_free)(f, why) &&
					      (!is_mapped(d) || qd_multipath_fits(f, why)),
				      why);
}

enum qd_drive_state qd_drive_check(const struct qd_disks *call, uint32_t disk, enum qd_drive_check check,
				   struct qd_key own, struct qd_drive_seen *told)
{
	struct qd_local_disk d;
	enum qd_drive_state state = qd_local_disk_open(call, call->given[disk], &d);
	if (state == QD_DRIVE_READY && !suits(&d, check, own))
		state = QD_DRIVE_REFUSED;
	if (state == QD_DRIVE_READY) {
		const struct qd_disk_taken seen = qd_local_disk_step(&d, qd_disk_probe, own);
		if (told != NULL) {
			told->highest = seen.highest;
			memcpy(told->wwid, d.found.wwid, sizeof(told->wwid));
		}
		if (check == QD_DRIVE_FOR_SET && has_later_key(&seen)) {
			qd_local_disk_log("%s has a later key than this start: unlist it and use \"quorumctl "
					  "disk release\", or restart the group",
					  d.found.given);
			state = QD_DRIVE_REFUSED;
		} else {
			state = state_after(&d, &seen, QD_DRIVE_READY);
		}
	}
	if (state == QD_DRIVE_READY &&
	    check != QD_DRIVE_FOR_START) /* it takes seconds: a start fences first */
		qd_disk_follow_growth(&d, false);
	qd_disk_scsi_close(&d.scsi);
	return state;
}

/* ------------------------------------------------ take */

/* Whatever this machine's memory still holds of the disk gets to it under the key that it was written under, or never. */
static bool clean(struct qd_local_disk *d)
{
	char why[QD_DISK_WHY_MAX];
	/* A failure is no surprise here: a fenced node's pages are refused, and forgotten. */
	const bool flushed = qd_disk_flush(&d->found, why);
	if (!may_have_old_data(d) || (flushed && has_old_key(d)))
		return true;
	qd_disk_scsi_close(&d->scsi);
	if (qd_disk_is_nvme(
		    d->found.paths
			    [0])) /* its device goes only with its controllers, and all their other disks */
		return qd_local_disk_succeeds(qd_disk_drain(&d->found, why), why) && qd_local_disk_reopen(d);
	qd_local_disk_log("%s: this node was fenced while it had the disk: its device is removed and found "
			  "again, so that no old data is written",
			  d->found.given);
	if (qd_disk_renew(&d->found, why))
		return qd_local_disk_reopen(d);
	qd_local_disk_log("%s. This machine cannot use the disk until it is rebooted", why);
	return false;
}

static bool remember(struct qd_local_disk *d, enum qd_disk_recorded recorded, struct qd_key key)
{
	d->record = (struct qd_disk_record){.recorded = recorded, .key = key};
	memcpy(d->record.given, d->found.given, sizeof(d->record.given));
	return qd_drive_is_noted(qd_disk_record_write(d->found.wwid, &d->record));
}

void qd_drive_outwait(const struct qd_disks *call, const char *given)
{
	const struct qd_mono until =
		qd_mono_add(qd_clock_now(), qd_span_ms(call->policy.wait_s * INT64_C(1000)));
	if (call->policy.wait_s != 0)
		qd_local_disk_log("%s: waiting %" PRIu32 " s for writes that the target cannot abort", given,
				  call->policy.wait_s);
	for (struct qd_mono now = qd_clock_now(); qd_mono_before(now, until); now = qd_clock_now())
		(void)poll(NULL, 0, (int)qd_span_to_ms(qd_mono_sub(until, now)) + 1); /* the clock tells */
}

static enum qd_drive_state take(struct qd_local_disk *d, enum qd_drive_take how, struct qd_key own)
{
	const bool again = how == QD_DRIVE_INTO_SET ? was_kept(d, own) : qd_key_equal(d->record.key, own);
	/* Also where there is nobody to preempt: a start that was killed in its wait may have done that. */
	const bool waits =
		how == QD_DRIVE_AT_START && d->call->policy.wait_s != 0 && (again || !has_old_key(d));
	if (!(how == QD_DRIVE_INTO_SET && again) && !clean(d)) /* else the cache is this start's own */
		return QD_DRIVE_REFUSED;
	/* Off the list, it may have gone to a twin: a restart under this key must not count as "again" either. */
	if (!again && qd_key_equal(d->record.key, own) &&
	    !remember(d, QD_DISK_RECORDED_CLEAN, (struct qd_key){own.value - 1}))
		return QD_DRIVE_REFUSED;
	const struct qd_disk_taken t = qd_local_disk_step(d,
							  how == QD_DRIVE_BESIDE ? qd_disk_join
							  : again		 ? qd_disk_take_again
										 : qd_disk_take,
							  own);
	if (t.end != QD_DISK_END_OURS)
		return state_after(d, &t, QD_DRIVE_HELD);
	if (waits) {
		char why[QD_DISK_WHY_MAX];
		qd_drive_outwait(d->call, d->found.given);
		(void)qd_disk_flush(&d->found,
				    why); /* nothing was written, but what udev has read may be stale */
	}
	if (!remember(d, QD_DISK_RECORDED_TAKEN, own))
		return QD_DRIVE_REFUSED;
	if (how == QD_DRIVE_AT_START)
		qd_disk_follow_growth(d, true);
	if (!update_multipath(d, how != QD_DRIVE_BESIDE)) {
		if (how == QD_DRIVE_INTO_SET) /* so the next check takes it again; a failure is said */
			(void)remember(d, QD_DISK_RECORDED_LEFT, own);
		return QD_DRIVE_REFUSED;
	}
	if (how == QD_DRIVE_BESIDE)
		qd_local_disk_log("%s: this machine may write to it (key 0x%" PRIx64 ")", d->found.given,
				  own.value);
	else
		qd_local_disk_log("%s is ours (key 0x%" PRIx64 ", earlier keys removed: %" PRIu32 ")",
				  d->found.given, own.value, t.preempted_count);
	return QD_DRIVE_HELD;
}

enum qd_drive_state qd_drive_take(const struct qd_disks *call, uint32_t disk, enum qd_drive_take how,
				  struct qd_key own)
{
	struct qd_local_disk d;
	enum qd_drive_state state = qd_local_disk_open(call, call->given[disk], &d);
	if (state == QD_DRIVE_READY)
		state = take(&d, how, own);
	qd_disk_scsi_close(&d.scsi);
	return state;
}

/* ------------------------------------------------ leave */

/* Key and reservation stay: a release would let in what a fenced node still has under way. */
enum qd_drive_state qd_drive_leave(const struct qd_disks *call, uint32_t disk)
{
	struct qd_local_disk d;
	char why[QD_DISK_WHY_MAX];
	if (!qd_disk_find_in(&call->inventory, call->given[disk], &d.found, why))
		return QD_DRIVE_AWAY;
	if (!qd_local_disk_succeeds(qd_disk_is_free(&d.found, why), why))
		return QD_DRIVE_REFUSED;
	if (qd_local_disk_open(call, call->given[disk], &d) != QD_DRIVE_READY)
		return QD_DRIVE_AWAY;
	const bool is_clean = d.record.recorded == QD_DISK_RECORDED_TAKEN &&
			      qd_local_disk_succeeds(qd_disk_flush(&d.found, why), why) && has_old_key(&d);
	(void)unbar_paths(&d, true); /* else the next start does */
	qd_disk_scsi_close(&d.scsi);
	return is_clean && remember(&d, QD_DISK_RECORDED_CLEAN, d.record.key) ? QD_DRIVE_READY
									      : QD_DRIVE_AWAY;
}

bool qd_drive_forget(const struct qd_disks *call, const char *given, struct qd_key own)
{
	struct qd_local_disk d = {.call = call};
	char why[QD_DISK_WHY_MAX];
	const bool is_ours = qd_disk_find_in(&call->inventory, given, &d.found, why) &&
			     qd_disk_record_read(d.found.wwid, &d.record) &&
			     qd_key_equal(d.record.key, own) && strcmp(d.record.given, given) == 0;
	if (is_ours && !qd_disk_seems_free(&d.found, why)) {
		qd_local_disk_log("no longer listed, so the next owner will not take it: %s", why);
		return false;
	}
	return (!is_ours || unbar_paths(&d, true)) && qd_drive_is_noted(qd_disk_record_leave(given, own));
}
