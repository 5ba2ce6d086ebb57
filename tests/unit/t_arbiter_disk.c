/* SPDX-License-Identifier: Apache-2.0 */
/* Which quorum disk a node uses: the one that it knows, or one that stands for it (docs/internals/arbitration.md
 * case 17). */
#include "fixture.h"

enum {
	LONG_MS = 40000, /* more than any takeover, were it allowed */
};

static const struct fx_options TWO = {.nodes_count = 2};

/* Another disk, as "disk format" leaves it. */
static void exchange_disk(struct fx *fx, uint8_t id)
{
	fx->target.superblock = (struct qd_superblock){.disk_uuid = {id}};
	fx->target.pr = (struct fx_reservations){0};
	memset(fx->target.records, 0, sizeof(fx->target.records));
}

/* Node 1 has owned, both know the disk, and both are gone. */
static struct fx *both_gone(void)
{
	struct fx *fx = fx_owned(&TWO);
	fx_kill(fx, 1);
	fx_kill(fx, 2);
	return fx;
}

static void refuses(struct fx *fx, enum qd_disk_verdict why)
{
	fx_start(fx, 2, 9);
	UNIT_OK(fx_run(fx, LONG_MS));
	UNIT_EQUAL(fx_state(fx, 2), QD_ARB_STANDBY);
	UNIT_EQUAL(fx_core(fx, 2)->arbiter.paths[0].disk, why);
	UNIT_EQUAL(fx_core(fx, 2)->arbiter.hold, QD_HOLD_WRONG_DISK);
	UNIT_OK(!fx->nodes[1].group_runs);
}

static void keeps_what_it_sees(void)
{
	struct fx *fx = fx_owned(&TWO);
	for (uint32_t id = 1; id <= 2; id++) {
		const struct qd_known_disk *known = &fx_core(fx, id)->config.known_disk;
		UNIT_EQUAL(known->uuid[0], 1);
		UNIT_EQUAL(known->epoch, fx->target.records[0].epoch);
	}
}

static void refuses_an_unrelated_disk(void)
{
	struct fx *fx = both_gone();
	exchange_disk(fx, 2);
	refuses(fx, QD_DISK_UNRELATED);
}

static void takes_a_disk_that_follows(void)
{
	struct fx *fx = both_gone();
	const struct qd_owner_record before = fx->target.records[0];
	const struct qd_superblock old = fx->target.superblock;
	exchange_disk(fx, 2);
	qd_superblock_follow(&fx->target.superblock, &old);
	fx->target.records[0] = before;
	fx_start(fx, 2, 9);
	UNIT_OK(fx_until(fx, 2, QD_ARB_OWNER, LONG_MS));
	UNIT_OK(fx->target.records[1].epoch > before.epoch);
	UNIT_EQUAL(fx_core(fx, 2)->config.known_disk.uuid[0], 2);
}

/* It was moved from a copy that was made earlier, while the disk itself went on. */
static void refuses_a_disk_that_follows_an_older_copy(void)
{
	struct fx *fx = both_gone();
	const struct qd_superblock old = fx->target.superblock;
	exchange_disk(fx, 2);
	qd_superblock_follow(&fx->target.superblock, &old);
	refuses(fx, QD_DISK_OLDER);
}

static void refuses_an_older_copy(void)
{
	struct fx *fx = both_gone();
	exchange_disk(fx, 1);
	refuses(fx, QD_DISK_OLDER);
}

static void refuses_a_copy_on_another_lun(void)
{
	struct fx *fx = fx_new(&TWO);
	memcpy(fx->target.lun, "naa.1", 5);
	UNIT_OK(fx_until(fx, 1, QD_ARB_OWNER, LONG_MS));
	fx_kill(fx, 1);
	fx_kill(fx, 2);
	memcpy(fx->target.lun, "naa.2", 5);
	refuses(fx, QD_DISK_COPY);
	memcpy(fx->target.lun, "naa.1", 5);
	UNIT_OK(fx_until(fx, 2, QD_ARB_OWNER, LONG_MS));
}

/* The superblock says it also to a node that has never seen the disk. */
static void refuses_a_copy_at_the_first_start(void)
{
	struct fx *fx = fx_new(&TWO);
	fx->nodes[0].dead = true;
	memcpy(fx->target.superblock.lun, "naa.1", 5);
	memcpy(fx->target.lun, "naa.2", 5);
	refuses(fx, QD_DISK_COPY);
}

static void refuses_a_disk_that_is_not_named(void)
{
	struct fx *fx = fx_new(&TWO);
	fx->nodes[0].dead = true;
	fx_core(fx, 2)->config.named_disk[0] = 2;
	refuses(fx, QD_DISK_NOT_NAMED);
}

/* Paths that lead to two disks: the first one counts. */
static void refuses_a_second_disk(void)
{
	struct fx *fx = fx_new(&(struct fx_options){.nodes_count = 1, .paths_count = 2});
	fx_path_down(fx, 1, 1);
	UNIT_OK(fx_until(fx, 1, QD_ARB_OWNER, LONG_MS));
	fx->target.superblock.disk_uuid[0] = 2;
	fx_path_up(fx, 1, 1);
	UNIT_OK(fx_run(fx, LONG_MS));
	UNIT_EQUAL(fx_core(fx, 1)->arbiter.paths[1].disk, QD_DISK_OTHER_DISK);
	UNIT_EQUAL(fx_state(fx, 1), QD_ARB_OWNER);
}

static void takes_nothing_before_it_is_kept(void)
{
	struct fx *fx = fx_new(&(struct fx_options){.nodes_count = 1});
	fx->nodes[0].store_fails = true;
	UNIT_OK(fx_run(fx, LONG_MS));
	UNIT_EQUAL(fx_state(fx, 1), QD_ARB_STANDBY);
	UNIT_EQUAL(fx_core(fx, 1)->arbiter.hold, QD_HOLD_NOT_PERSISTED);
	fx->nodes[0].store_fails = false;
	UNIT_OK(fx_until(fx, 1, QD_ARB_OWNER, LONG_MS));
}

/* "disk move" holds the disk and has copied its records; then a write lands that was admitted before. */
static void keeps_no_epoch_that_lands_during_a_move(void)
{
	struct fx *fx = fx_owned(&TWO);
	const uint64_t copied = fx->target.records[0].epoch;
	fx_kill(fx, 1);
	fx->target.pr.holder.key = (struct qd_key){1};
	fx->target.records[0].epoch = qd_epoch_make(qd_epoch_counter(copied) + 1, 1);
	UNIT_OK(fx_run(fx, LONG_MS));
	UNIT_EQUAL(fx_core(fx, 2)->config.known_disk.epoch, copied);
}

static void keeps_no_epoch_of_a_takeover_that_fails(void)
{
	struct fx *fx = fx_owned(&TWO);
	const uint64_t copied = fx->target.records[0].epoch;
	fx_kill(fx, 1);
	fx_fault(fx, &(struct fx_fault){.step = QD_STEP_LAST_ROUND, .silent = true});
	UNIT_OK(fx_until(fx, 2, QD_ARB_RETIRING, LONG_MS));
	UNIT_OK(fx->target.records[1].epoch > copied);
	UNIT_EQUAL(fx_core(fx, 2)->config.known_disk.epoch, copied);
}

/* It may have been preempted meanwhile, and be that of a machine with the same id now. */
static void a_key_does_not_age_unseen(void)
{
	struct fx *fx = fx_owned(&TWO);
	fx_kill(fx, 1);
	UNIT_OK(fx_run(fx, 2500));
	fx_pause(fx, 2);
	UNIT_OK(fx_run(fx, 15000));
	fx->target.pr.generation += 4;
	fx_resume(fx, 2);
	UNIT_OK(fx_run(fx, 6900));
	UNIT_EQUAL(fx_target_holder(fx), 1);
	UNIT_OK(fx_until(fx, 2, QD_ARB_OWNER, 1500));
}

static const struct unit_test TESTS[] = {
	{"an epoch that lands while the disk is moved is not kept", keeps_no_epoch_that_lands_during_a_move},
	{"the own epoch is kept only after the last round", keeps_no_epoch_of_a_takeover_that_fails},
	{"a key does not age unseen on a disk that others have changed", a_key_does_not_age_unseen},
	{"a node keeps which disk it uses and the newest epoch there", keeps_what_it_sees},
	{"another disk of the cluster is refused", refuses_an_unrelated_disk},
	{"a disk that follows the known one is taken, under a higher epoch", takes_a_disk_that_follows},
	{"a disk that follows an older copy is refused", refuses_a_disk_that_follows_an_older_copy},
	{"an older copy of the known disk is refused", refuses_an_older_copy},
	{"a copy on another LUN is refused, and the disk itself is taken", refuses_a_copy_on_another_lun},
	{"a copy on another LUN is refused at the first start, too", refuses_a_copy_at_the_first_start},
	{"another disk than the configuration names is refused", refuses_a_disk_that_is_not_named},
	{"a path to a second disk is refused", refuses_a_second_disk},
	{"nothing is taken before the disk's id is kept", takes_nothing_before_it_is_kept},
};

int main(void)
{
	return unit_run("t_arbiter_disk", TESTS, UNIT_COUNT(TESTS));
}
