/* SPDX-License-Identifier: Apache-2.0 */
/* Paths to the quorum disk that do not share their reservations are refused, and no others
 * (docs/internals/arbitration.md case 9). */
#include "fixture.h"

enum { LONG_MS = 40000 };

static const struct fx_options TWO = {.nodes_count = 2, .paths_count = 2};

/* A bit for each path of that node that is refused for this reason. */
static uint32_t refused(struct fx *fx, uint32_t id)
{
	uint32_t found = 0;
	for (uint32_t p = 0; p < fx_core(fx, id)->config.path_count; p++)
		found |= fx_core(fx, id)->arbiter.paths[p].disk == QD_DISK_SPLIT ? 1u << p : 0;
	return found;
}

/* Each letter is what the path whose turn it is shows: a holder, or '-'. */
static void reads_give_a_verdict(void)
{
	static const struct {
		const char *reads;
		enum qd_pair_verdict verdict;
	} cases[] = {
		{"aa", QD_PAIR_SHARED},		{"--", QD_PAIR_UNRESERVED},	{"abbb", QD_PAIR_SHARED},
		{"abcdefghii", QD_PAIR_SHARED}, {"-a-a--", QD_PAIR_UNRESERVED}, {"-a-b-c-d-", QD_PAIR_OPEN},
		{"a-a-a-b", QD_PAIR_OPEN},	{"a-a-a-a", QD_PAIR_SPLIT},	{"-a-a-a-", QD_PAIR_SPLIT},
		{"abababa", QD_PAIR_SPLIT},	{"a-a-b-b-b-b", QD_PAIR_SPLIT},
	};
	for (size_t i = 0; i < UNIT_COUNT(cases); i++) {
		struct qd_path_pair pair = {0};
		uint32_t generation = 0;
		unit_case("%s", cases[i].reads);
		for (const char *c = cases[i].reads; *c != '\0'; c++) {
			const struct qd_pr_reservation r = {.generation = generation++,
							    .held = *c != '-',
							    .holder = {*c != '-' ? (uint64_t)*c : 0}};
			UNIT_EQUAL(qd_pair_add(&pair, &r), c[1] == '\0' ? cases[i].verdict : QD_PAIR_OPEN);
		}
	}
}

static void nobody_owns_at_the_first_start(void)
{
	for (uint32_t paths = 2; paths <= 4; paths++) {
		struct fx *fx = fx_new(&(struct fx_options){.nodes_count = 2, .paths_count = paths});
		unit_case("%u paths", paths);
		fx->target.gateway_paths = paths == 4 ? 0xc : 1u << (paths - 1);
		UNIT_OK(fx_run(fx, LONG_MS));
		UNIT_EQUAL(fx->epochs_count, 0);
		for (uint32_t id = 1; id <= 2; id++) {
			UNIT_EQUAL(refused(fx, id), (1u << paths) - 1);
			UNIT_EQUAL(fx_core(fx, id)->arbiter.hold, QD_HOLD_WRONG_DISK);
		}
	}
}

/* Node 2 is left with the gateway on which nobody holds. */
static void a_path_that_comes_later(void)
{
	struct fx *fx = fx_new(&TWO);
	fx->target.gateway_paths = 2;
	fx->nodes[1].dead = true;
	fx_path_down(fx, 1, 1);
	UNIT_OK(fx_until_group(fx, 1, true, LONG_MS));
	fx_path_up(fx, 1, 1);
	fx_start(fx, 2, 9);
	UNIT_OK(fx_run(fx, 3000));
	fx_path_down(fx, 2, 0);
	fx_session_lost(fx, 1, 0);
	UNIT_OK(fx_run(fx, LONG_MS));
	UNIT_EQUAL(refused(fx, 1), 2);
	UNIT_EQUAL(refused(fx, 2), 3);
	UNIT_OK(fx->epochs_count == 1 && fx->nodes[0].group_runs);
}

static void a_path_that_fails_is_not_judged(void)
{
	static const enum qd_outcome outcomes[] = {QD_OUTCOME_UNKNOWN, QD_OUTCOME_BUSY, QD_OUTCOME_UA_OTHER,
						   QD_OUTCOME_NOT_READY, QD_OUTCOME_GARBAGE};
	for (size_t i = 0; i < UNIT_COUNT(outcomes); i++) {
		struct fx *fx = fx_new(&TWO);
		unit_case("%s", qd_outcome_name(outcomes[i]));
		fx->nodes[1].dead = true;
		const struct fx_fault *f = fx_fault(fx, &(struct fx_fault){.one_path = true,
									   .path = 1,
									   .step = QD_STEP_COMPARE,
									   .outcome = outcomes[i],
									   .silent = i == 0});
		UNIT_OK(fx_until_group(fx, 1, true, LONG_MS));
		fx_start(fx, 2, 9);
		UNIT_OK(fx_run(fx, LONG_MS));
		UNIT_OK(fx->epochs_count == 1 && fx->nodes[0].group_runs);
		fx_kill(fx, 1);
		UNIT_OK(fx_until_group(fx, 2, true, 12000));
		UNIT_OK(f->seen > 0 && refused(fx, 1) == 0 && refused(fx, 2) == 0);
	}
}

/* New sessions at every moment of the owner's round, so that beats fall between the reads. */
static void a_renewal_is_no_difference(void)
{
	struct fx *fx = fx_owned(&TWO);
	for (uint32_t i = 0; i < 3000; i++) {
		fx_session_lost(fx, 2, 1);
		UNIT_OK(fx_run(fx, 1001));
	}
	UNIT_EQUAL(refused(fx, 2), 0);
	UNIT_EQUAL(fx_core(fx, 2)->arbiter.comparing.shared, 3);
}

static const struct unit_test TESTS[] = {
	{"two paths differ only if neither changes meanwhile", reads_give_a_verdict},
	{"behind two gateways nobody becomes the owner", nobody_owns_at_the_first_start},
	{"an owner refuses a path that comes later, and goes on alone", a_path_that_comes_later},
	{"a path that is silent or fails keeps nobody from owning", a_path_that_fails_is_not_judged},
	{"a beat between two reads is no difference", a_renewal_is_no_difference},
};

int main(void)
{
	return unit_run("t_arbiter_compare", TESTS, UNIT_COUNT(TESTS));
}
