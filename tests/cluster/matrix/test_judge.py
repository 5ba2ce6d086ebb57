# SPDX-License-Identifier: Apache-2.0
"""The judge on made-up records, and the matrix's lists."""

import itertools
import os
import unittest

from matrix import cells, judge
from matrix.judge import ALONE, CUT, END, GONE, HELD, HURT, OFF, STRAY, TIEBREAKER, UNABLE
from rig import TOP

S = 1000
DEAD = (GONE, UNABLE, HURT)


class Story:
    """A run of 100 s, told in seconds. T is 5 s; a start, a stop and a check take 5, 5 and 10 s at most."""

    def __init__(self, nodes='abc', **more):
        self.run = judge.Run(tuple(nodes), len(nodes) == 2, 5 * S, 1.5 * S, {}, 0, 100 * S)
        self.group('app', **more)

    def group(self, name, owners=None, **more):
        self.run.groups[name] = judge.Group(name, tuple(owners or self.run.nodes), 5 * S, 5 * S, 10 * S, **more)
        return self

    def works(self, node, begin, end, token=1, process=None, group='app'):
        self.run.records += [judge.Record(at, group, node, process or str(begin), token) for at in range(int(begin * S), int(end * S) + 1, 100)]
        return self

    def harm(self, nodes, effects, begin, end=1000):
        self.run.harms += [judge.Harm(node, frozenset(effects), begin * S, end * S) for node in nodes]
        return self

    def order(self, what, begin, end):
        self.run.orders.append(judge.Order('app', what, begin * S, end * S))
        return self

    def says(self, works, where, begin, end):
        self.run.statements += [judge.Statement(at * S, 'b', 'status', 'app', works, where) for at in range(begin, end)]
        return self


class Judged(unittest.TestCase):
    def fails(self, story, questions=''):
        self.assertEqual({finding.question for finding in judge.judge(story.run)}, set(questions.split()))


class Once(Judged):
    def test_a_takeover_is_no_fault(self):
        self.fails(Story().works('a', 0, 10).harm('a', DEAD, 10).works('b', 15, 100, 2))

    def test_two_copies_overlap(self):
        self.fails(Story().works('a', 0, 15.1, 0).harm('a', [CUT], 10).works('b', 15, 100, 0), 'once')

    def test_two_copies_on_one_node(self):
        self.fails(Story().works('a', 0, 100).works('a', 15, 100), 'once')

    def test_a_frozen_copy_wakes_after_its_successor_has_ended(self):
        self.fails(Story().works('a', 0, 10).harm('a', [CUT], 10, 30).works('b', 15, 30).harm('b', DEAD, 30).works('a', 33, 100, process='0'), 'once')

    def test_an_older_token_after_a_newer(self):
        self.fails(Story().works('a', 0, 10, 2).harm('a', DEAD, 10).works('b', 15, 100, 1), 'once')

    def test_a_stray_copy_has_a_check_and_a_stop(self):
        self.fails(Story().works('a', 0, 100).harm('b', [STRAY, HURT], 10).works('b', 10, 24, 0))
        self.fails(Story().works('a', 0, 100).harm('b', [STRAY, HURT], 10).works('b', 10, 26, 0), 'once')

    def test_a_stray_copy_writes_in_the_tick_of_its_start(self):
        self.fails(Story().works('a', 0, 100).harm('b', [STRAY, HURT], 10.009).works('b', 10, 24, 0))
        self.fails(Story().works('a', 0, 100).harm('b', [STRAY, HURT], 10.011).works('b', 10, 24, 0), 'once')


class Served(Judged):
    def test_a_takeover_has_t_and_the_start(self):
        self.fails(Story().works('a', 0, 10).harm('a', DEAD, 10).works('b', 20, 100))
        self.fails(Story().works('a', 0, 10).harm('a', DEAD, 10).works('b', 20.1, 100), 'served')

    def test_it_never_works(self):
        self.fails(Story(), 'served')

    def test_nothing_is_owed_without_quorum_until_it_is_back(self):
        self.fails(Story().works('a', 0, 10).harm('ab', DEAD, 10))
        self.fails(Story().works('a', 0, 10).harm('ab', DEAD, 10, 50).works('c', 59, 100))
        self.fails(Story().works('a', 0, 10).harm('ab', DEAD, 10, 50).works('c', 61, 100), 'served')

    def test_one_of_two_needs_the_tiebreaker(self):
        self.fails(Story('ab').works('a', 0, 10).harm('a', DEAD, 10), 'served')
        self.fails(Story('ab').works('a', 0, 10).harm('a', DEAD, 10).harm([TIEBREAKER], [GONE], 5))

    def test_nothing_is_owed_without_an_owner_that_could_run_it(self):
        self.fails(Story(owners='a').works('a', 0, 10).harm('a', DEAD, 10))
        self.fails(Story().works('a', 0, 10).harm('a', DEAD, 10).harm('bc', [UNABLE], 0))
        self.fails(Story().works('a', 0, 10).harm('a', DEAD, 10).harm('b', [UNABLE], 0), 'served')

    def test_nothing_is_owed_while_it_is_stopped_or_in_maintenance(self):
        self.fails(Story().works('a', 0, 10).order(OFF, 9, 50).works('a', 51, 100))
        self.fails(Story().works('a', 0, 10).order(ALONE, 5, 100).harm('a', DEAD, 10))

    def test_a_failure_on_a_member_has_to_be_found_first(self):
        self.fails(Story().works('a', 0, 10).harm('a', [HURT], 10, 10.1).works('a', 40, 100))
        self.fails(Story().works('a', 0, 10).harm('a', [HURT], 10, 10.1).works('a', 41, 100), 'served')


class Spared(Judged):
    def test_a_restart_needs_an_order(self):
        self.fails(Story().works('a', 0, 10).works('a', 10.3, 100), 'spared')
        self.fails(Story().works('a', 0, 10).order(END, 9, 9.5).works('a', 10.3, 100))

    def test_an_order_does_not_cover_a_later_copy(self):
        self.fails(Story().works('a', 0, 10).order(END, 9, 9.5).works('a', 11, 50).works('a', 51, 100), 'spared')

    def test_a_later_order_does_not_cover_it_either(self):
        self.fails(Story().works('a', 0, 10).works('a', 11, 50).order(END, 49, 49.5).works('a', 51, 100), 'spared')

    def test_maintenance_is_no_order_to_end(self):
        self.fails(Story().works('a', 0, 10).order(ALONE, 5, 100), 'spared')

    def test_the_harm_of_another_node_is_no_cause(self):
        self.fails(Story().works('a', 0, 10).harm('b', DEAD, 9).works('c', 12, 100), 'spared')

    def test_within_a_sound_quorum_it_must_not_stand_still(self):
        self.fails(Story().works('a', 0, 10).harm('b', [CUT], 9).works('a', 12, 100, process='0'), 'spared')
        self.fails(Story().works('a', 0, 10).harm('a', [HELD], 10, 12).works('a', 12, 100, process='0'))

    def test_without_any_quorum_it_may_stand_still_but_not_end(self):
        self.fails(Story().works('a', 0, 12).harm('abc', [GONE], 10, 30).works('a', 31, 100, process='0'))
        self.fails(Story().works('a', 0, 12).harm('abc', [GONE], 10, 30).works('b', 31, 100), 'spared')
        self.fails(Story(suspends=False).works('a', 0, 12).harm('abc', [GONE], 10, 30).works('b', 31, 100))

    def test_cut_off_it_may_end_only_if_it_has_another_owner(self):
        self.fails(Story().works('a', 0, 12).harm('a', [CUT], 10, 14).works('a', 15, 100))
        self.fails(Story(owners='a').works('a', 0, 12).harm('a', [CUT], 10, 14).works('a', 15, 100), 'spared')

    def test_it_ends_with_the_group_that_it_runs_after(self):
        def story():
            return Story().group('web', after='app').works('b', 0, 9, group='web').works('b', 12, 100, group='web')
        self.fails(story().works('a', 0, 10).order(END, 8, 9).works('a', 11, 100))
        self.fails(story().works('a', 0, 100), 'spared')

    def test_it_ends_for_a_group_whose_node_is_cut_off_although_that_resumes_at_once(self):
        def story():
            web = Story().group('web', after='app').works('b', 0, 9, group='web').works('b', 10, 100, group='web')
            return web.works('a', 0, 9).works('a', 9.9, 100, process='0')
        self.fails(story().harm('a', [CUT], 6, 9.5))
        self.fails(story().harm('a', [CUT], 8, 9.5), 'spared')
        self.fails(story().harm('c', [CUT], 6, 9.5), 'spared')


class Truth(Judged):
    def test_it_is_said_to_work_on_a_dead_node(self):
        def story():
            return Story().works('a', 0, 10).harm('a', DEAD, 10).works('b', 15, 100)
        self.fails(story().says(True, 'a', 0, 26))
        self.fails(story().says(True, 'a', 0, 28), 'true')
        self.fails(story().says(True, None, 0, 100))

    def test_it_is_said_not_to_work(self):
        self.fails(Story().works('a', 0, 100).says(False, 'a', 10, 30), 'true')
        self.fails(Story().works('a', 0, 100).says(False, 'b', 10, 30))

    def test_silence_is_no_lie_and_ends_one(self):
        self.fails(Story().works('a', 0, 100).says(False, 'a', 10, 20).says(None, None, 20, 21).says(False, 'a', 21, 30))


class Lists(unittest.TestCase):
    def test_all_pairs_occur_and_the_seed_chooses(self):
        some = [cell for cell in map(cells.Cell._make, itertools.product(*(list(values)[:4] for values in cells.DIMENSIONS))) if cell.possible()]
        chosen = cells.all_pairs(some, 1)
        self.assertEqual(set().union(*(cell.pairs() for cell in chosen)), set().union(*(cell.pairs() for cell in some)))
        self.assertLess(len(chosen), len(some) / 10)
        self.assertEqual(chosen, cells.all_pairs(some[::-1], 1))
        self.assertNotEqual(chosen, cells.all_pairs(some, 2))

    def test_a_run_is_red_unless_exactly_the_listed_cells_fail(self):
        once = [judge.Finding('once', 'app', '')]
        self.assertIsNone(cells.verdict([], set()))
        self.assertIsNone(cells.verdict(once, {'once', 'true'}))
        self.assertIn('fails: once', cells.verdict(once, set()))
        self.assertIn('fails: once', cells.verdict(once, {'true'}))
        self.assertIn('passes', cells.verdict([], {'once'}))
        self.assertIsNone(cells.verdict([], {'once', 'sometimes'}))

    def test_each_failing_cell_exists_and_has_its_questions_and_issue(self):
        self.assertEqual(len(cells.failing()), len(cells.rows(cells.FAILING)))
        for name, questions, issue, _ in cells.rows(cells.FAILING):
            self.assertTrue(questions and set(questions.split()) <= {*judge.QUESTIONS, 'sometimes'} and issue.isdigit(), name)

    def test_what_is_not_survived_has_its_row_in_the_manual(self):
        with open(os.path.join(TOP, 'docs/explanation/failure-modes.md'), encoding='utf-8') as f:
            page = f.read()
        for _, question, _, row in cells.rows(cells.NOT_SURVIVED):
            self.assertIn(question, judge.QUESTIONS)
            self.assertTrue('\n| %s |' % row in page, row)
