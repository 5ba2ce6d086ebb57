/* SPDX-License-Identifier: Apache-2.0 */
/* What node 1 measures of the way of a group from node 2, with a core that is made up. */
#include "unit.h"

#include "daemon/failover_timer.h"

enum { WEB = 7, DISK = 70, EPOCH_MS = 1000000 };

static struct qd_history history;
static struct qd_failover_timer watch;
static struct qd_timed_start lap;
static struct qd_links links;
static struct qd_groups groups;
static struct qd_group_slot slot;

static struct qd_mono at_ms(int64_t ms)
{
	return qd_mono_add(QD_MONO_ZERO, qd_span_ms(ms));
}

static void step(int64_t ms)
{
	qd_failover_timer_nodes(&watch, &links, &groups.lease, at_ms(ms));
	qd_failover_timer_group(&watch, &lap, &groups, &slot,
				(struct qd_failover_timer_now){at_ms(ms), EPOCH_MS + ms});
}

static void begin(void)
{
	memset(&history, 0, sizeof(history));
	watch = (struct qd_failover_timer){.history = &history};
	lap = (struct qd_timed_start){0};
	links.heard = qd_set_of(2);
	groups.node_id = 1;
	groups.lease = (struct qd_node_lease){.epoch = 1, .members = 3, .nodes = 3, .held = true};
	slot = (struct qd_group_slot){.id = WEB, .shown = {.token = 1, .node = 2}};
	step(1000);
}

static void comes_here(int64_t ms)
{
	slot.shown = (struct qd_group_msg){.token = 2, .node = 1};
	slot.token = 2;
	slot.ordered = true;
	slot.run_turn = 1;
	slot.is = QD_GROUP_IS_STARTING;
	step(ms);
}

static void times_a_failover(void)
{
	const struct qd_start_record *a = &history.start_records[0];
	begin();
	links.peers[1].links[1].heard_at = at_ms(2000);
	links.heard = 0;
	step(7000);
	groups.lease = (struct qd_node_lease){.epoch = 2, .members = 1, .nodes = 3};
	step(7100);
	groups.lease.held = true;
	slot.early = true;
	comes_here(9000);
	qd_failover_timer_resource(&watch, &lap, DISK, QD_RESOURCE_STARTING, at_ms(9010));
	qd_failover_timer_resource(&watch, &lap, DISK, QD_RESOURCE_ONLINE, at_ms(9500));
	qd_failover_timer_resource(&watch, &lap, DISK, QD_RESOURCE_ONLINE, at_ms(9900));
	UNIT_EQUAL(a->phases_ms[QD_START_STARTS], QD_START_NOT_REACHED);
	slot.early = false;
	step(11000);
	slot.is = QD_GROUP_IS_ONLINE;
	step(12000);
	slot.ordered = false;
	step(50000);
	const uint32_t phases_ms[] = {0,    5000, 7000,	 QD_START_NOT_REACHED,
				      7000, 9000, 10000, QD_START_NOT_REACHED};
	UNIT_EQUAL(history.start_record_count, 1);
	UNIT_OK(a->cause == QD_START_LOST && a->from == 2 && a->node == 1 && a->unix_ms == EPOCH_MS + 2000);
	UNIT_BYTES(a->phases_ms, phases_ms, sizeof(phases_ms));
	UNIT_OK(a->count == 1 && a->resources[0].begun_ms == 7010 && a->resources[0].online_ms == 7500);
}

static void another_node_misses_it_first(void)
{
	begin();
	links.peers[1].links[0].heard_at = at_ms(2000);
	groups.lease = (struct qd_node_lease){.epoch = 2, .members = 1, .nodes = 3, .held = true};
	step(6500);
	links.heard = 0;
	comes_here(7000);
	UNIT_EQUAL(history.start_records[0].phases_ms[QD_START_MISSED], 4500);
	UNIT_EQUAL(history.start_records[0].phases_ms[QD_START_QUORUM], 4500);
}

static void times_a_move_that_fails(void)
{
	const struct qd_start_record *a = &history.start_records[0];
	begin();
	slot.shown = (struct qd_group_msg){.token = 2, .why = QD_WHY_MOVES};
	step(2000);
	comes_here(2500);
	slot.ordered = false;
	step(3000);
	UNIT_OK(a->cause == QD_START_STOPPED && a->from == 2);
	UNIT_EQUAL(a->phases_ms[QD_START_STARTS], 500);
	UNIT_EQUAL(a->phases_ms[QD_START_ONLINE], QD_START_NOT_REACHED);
	UNIT_EQUAL(a->phases_ms[QD_START_ENDS], 1000);
}

static void does_not_time_a_rest(void)
{
	begin();
	slot.shown = (struct qd_group_msg){.token = 2, .why = QD_WHY_NOT_WANTED};
	step(2000);
	comes_here(900000);
	UNIT_OK(history.start_records[0].cause == QD_START_FIRST && history.start_records[0].from == 0);
	UNIT_EQUAL(history.start_records[0].unix_ms, EPOCH_MS + 900000);
}

static void depart(uint32_t node, uint64_t token, enum qd_move_reason_kind kind, uint32_t other)
{
	qd_history_departed(&history,
			    &(struct qd_departure){WEB, node, token, {.move_reason = {kind, other}}});
}

static void takes_the_reason_of_that_stop(void)
{
	const struct qd_start_record *a = &history.start_records[0];
	begin();
	groups.lease.leader = 3;
	comes_here(2000);
	UNIT_OK(a->asks == 1 && history.to_ask == (qd_set_of(2) | qd_set_of(3)));
	qd_history_asked(&history); /* a round that began before */
	UNIT_EQUAL(a->asks, 1);
	depart(2, 0, QD_MOVE_REASON_DRAIN, 0);	  /* an earlier one */
	depart(2, 2, QD_MOVE_REASON_DRAIN, 0);	  /* a later one */
	depart(3, 1, QD_MOVE_REASON_DRAIN, 0);	  /* of another node */
	depart(2, 1, QD_MOVE_REASON_FAILBACK, 3); /* it did not get there */
	UNIT_EQUAL(a->reason.move_reason.kind, QD_MOVE_REASON_UNKNOWN);
	depart(2, 1, QD_MOVE_REASON_FAILED, DISK);
	depart(2, 1, QD_MOVE_REASON_FAILED, 0); /* the leader knows less */
	history.to_ask = 0;
	qd_history_asked(&history);
	slot.is = QD_GROUP_IS_ONLINE;
	step(3000);
	UNIT_OK(a->reason.move_reason.kind == QD_MOVE_REASON_FAILED && a->reason.move_reason.other == DISK &&
		a->asks == 0);
	unit_case("it was known before");
	begin();
	depart(2, 1, QD_MOVE_REASON_BY_HAND, 0);
	comes_here(2000);
	UNIT_EQUAL(a->reason.move_reason.kind, QD_MOVE_REASON_BY_HAND);
}

static void sees_a_shutdown_itself(void)
{
	for (int before = 0; before < 2; before++) {
		begin();
		watch.leaving = before ? qd_set_of(2) : 0;
		slot.shown = (struct qd_group_msg){.token = 2, .why = QD_WHY_MOVES};
		step(2000);
		watch.leaving = qd_set_of(2);
		comes_here(2500);
		UNIT_EQUAL(history.start_records[0].reason.move_reason.kind,
			   before ? QD_MOVE_REASON_SHUTDOWN : QD_MOVE_REASON_UNKNOWN);
	}
}

/* The next quorumd has the file of starts, and its runner offers the group in this state. */
static void restart_in_place(int64_t ms, enum qd_group_is is)
{
	static uint8_t file[QD_STARTS_BYTES_MAX];
	const size_t len = qd_starts_write(&history, 1, file);
	memset(&history, 0, sizeof(history));
	UNIT_OK(qd_starts_read(&history, 1, file, len));
	watch = (struct qd_failover_timer){.history = &history};
	lap = (struct qd_timed_start){0};
	slot.run_turn = 0;
	slot.is = is;
	step(ms);
}

static void an_adoption_is_no_start(void)
{
	const struct qd_start_record *a = &history.start_records[0];
	begin();
	comes_here(2000);
	restart_in_place(3000, QD_GROUP_IS_STARTING);
	slot.is = QD_GROUP_IS_ONLINE;
	step(4500);
	UNIT_OK(history.start_record_changes > 0);
	restart_in_place(9000, QD_GROUP_IS_ONLINE);
	UNIT_EQUAL(history.start_record_changes, 0);
	UNIT_EQUAL(history.start_record_count, 1);
	UNIT_OK(a->from == 2 && a->unix_ms == EPOCH_MS + 2000);
	UNIT_EQUAL(a->phases_ms[QD_START_ONLINE], 2500);
	unit_case("its failure is still the reason of the next start");
	qd_failover_timer_failed(&watch, &lap, DISK, "gone");
	UNIT_OK(history.departures[0].group == WEB && history.departures[0].node == 1);
}

static const struct unit_test TESTS[] = {
	{"a failover counts from when the lost node was heard last", times_a_failover},
	{"it is missed when it leaves the view, if that comes first", another_node_misses_it_first},
	{"a move counts from its stop, and may end before it is online", times_a_move_that_fails},
	{"a group that a person had stopped comes from nowhere", does_not_time_a_rest},
	{"its reason is that of the stop right before it, whenever that is heard of",
	 takes_the_reason_of_that_stop},
	{"a shutdown is the reason only where it came before the stop", sees_a_shutdown_itself},
	{"an adoption adds no record, and continues one that is unfinished", an_adoption_is_no_start},
};

int main(void)
{
	return unit_run("t_failover_timer", TESTS, UNIT_COUNT(TESTS));
}
