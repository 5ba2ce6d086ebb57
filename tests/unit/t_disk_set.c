/* SPDX-License-Identifier: Apache-2.0 */
/* Sets of disks: their lists and parameters, and when a node has enough of them. */
#include "unit.h"

#include "group/disk_set.h"

/* A letter for each disk, in the order of enum qd_drive_state; a capital one was added while the resource ran. */
static const struct qd_disk_set *set_of(const char *letters, uint32_t required)
{
	static const char states[] = "hrnialxs";
	static struct qd_disk_set s;
	unit_case("%s, %u required", letters, required);
	s = (struct qd_disk_set){.count = (uint32_t)strlen(letters), .required = required};
	for (uint32_t i = 0; i < s.count; i++) {
		s.added[i] = letters[i] < 'a';
		s.states[i] = (enum qd_drive_state)(strchr(states, letters[i] | 0x20) - states);
	}
	return &s;
}

static void refuses_bad_parameters(void)
{
	static const char *const bad[QD_DISK_PARAMETER_COUNT][5] = {{"2", "5", "3s", "-3", "4294967299"},
								    {"0", "601s", "30ms", "1m", "s"},
								    {"2", "ja", "tru", "truer", " "}};
	struct qd_disk_policy policy = {0};
	for (enum qd_disk_parameter p = 0; p < QD_DISK_PARAMETER_COUNT; p++)
		for (size_t i = 0; i < UNIT_COUNT(bad[0]); i++) {
			unit_case("%s: %s", qd_disk_parameter_name(p), bad[p][i]);
			UNIT_OK(qd_disk_policy_set(&policy, 4, p, bad[p][i]) != NULL);
		}
	UNIT_OK(qd_disk_policy_set(&policy, 4, QD_DISK_WAIT, "600s") == NULL);
	UNIT_EQUAL(policy.wait_s, 600);
}

/* Every way to divide up to seven disks between two nodes, under every number that is accepted. */
static void two_nodes_never_both_have_enough(void)
{
	for (uint32_t count = 1; count <= 7; count++)
		for (char number = '1'; number <= '0' + (int)count; number++) {
			struct qd_disk_policy policy = {0};
			const bool accepted = qd_disk_policy_set(&policy, count, QD_DISK_REQUIRED,
								 (char[]){number, '\0'}) == NULL;
			for (uint32_t first = 0; accepted && first <= count; first++) {
				char one[8] = "", other[8] = "";
				memset(memset(one, 'a', count), 'h', first);
				memset(memset(other, 'r', count), 'a', first);
				const bool has_enough = qd_disk_set_may_start(set_of(one, policy.required));
				UNIT_EQUAL(qd_disk_set_may_run(set_of(one, policy.required)), has_enough);
				UNIT_EQUAL(has_enough, first >= policy.required);
				UNIT_OK(!has_enough ||
					!qd_disk_set_may_start(set_of(other, policy.required)));
			}
		}
}

static void a_start_takes_all_that_answer(void)
{
	UNIT_OK(qd_disk_set_may_start(set_of("rra", 2)));
	UNIT_OK(!qd_disk_set_may_start(set_of("rrx", 2)));
	UNIT_OK(!qd_disk_set_may_start(set_of("rra", 0)));
}

static void new_disks_make_no_majority(void)
{
	UNIT_OK(qd_disk_set_may_start(set_of("nnn", 2)));
	UNIT_OK(qd_disk_set_may_start(set_of("rrran", 3)));
	UNIT_OK(!qd_disk_set_may_start(set_of("arn", 2)));
	UNIT_OK(!qd_disk_set_may_start(set_of("ann", 2)));
	struct qd_disk_set s = *set_of("arr", 2);
	qd_disk_set_mark_stale(&s, (uint64_t[]){9, 7, 7});
	UNIT_OK(qd_disk_set_may_start(&s));
	qd_disk_set_mark_stale(&s, (uint64_t[]){0, 7, 6});
	UNIT_OK(!qd_disk_set_may_start(&s));
}

static void a_later_start_ends_it(void)
{
	UNIT_OK(qd_disk_set_may_run(set_of("hil", 2)));
	UNIT_OK(!qd_disk_set_may_run(set_of("hhs", 2)));
	UNIT_OK(!qd_disk_set_may_run(set_of("hrr", 2)));
}

static void added_disks_count_once_held(void)
{
	UNIT_OK(qd_disk_set_may_run(set_of("hA", 0)));
	UNIT_OK(qd_disk_set_may_run(set_of("hhaR", 3)));
	UNIT_OK(!qd_disk_set_may_run(set_of("haR", 0)));
	UNIT_OK(!qd_disk_set_may_run(set_of("haaRR", 3)));
}

static void lists_continue_with_most_disks(void)
{
	UNIT_EQUAL(qd_disk_list_count(" a b ,, c,"), 2);
	UNIT_OK(qd_disk_list_continues("a", "b, c, a"));
	UNIT_OK(qd_disk_list_continues("a,b,c", "c ,\td, a\n"));
	UNIT_OK(!qd_disk_list_continues("a", "ab"));
	UNIT_OK(!qd_disk_list_continues("a,b", "a,c"));
}

static const struct unit_test TESTS[] = {
	{"parameters out of range are refused", refuses_bad_parameters},
	{"two nodes never both have enough", two_nodes_never_both_have_enough},
	{"a start needs every disk that answers", a_start_takes_all_that_answer},
	{"disks that nobody has held make no majority", new_disks_make_no_majority},
	{"one disk with a later key ends the set", a_later_start_ends_it},
	{"a disk that was added counts once it has been held", added_disks_count_once_held},
	{"a list continues while most of its disks stay", lists_continue_with_most_disks},
};

int main(void)
{
	return unit_run("t_disk_set", TESTS, UNIT_COUNT(TESTS));
}
