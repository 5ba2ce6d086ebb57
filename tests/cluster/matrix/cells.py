# SPDX-License-Identifier: Apache-2.0
"""The matrix: its dimensions, the cells that are possible, a choice of them in which all pairs occur, and what is expected
of each."""

import collections
import fnmatch
import hashlib
import itertools
import os

from matrix import judge, kinds, mishaps, servers
from matrix.mishaps import DISK, THREE, TWO, WATCHDOG
from rig import TOP

FAILING = os.path.join(TOP, 'tests/data/matrix-failing.tsv')
NOT_SURVIVED = os.path.join(TOP, 'tests/data/matrix-not-survived.tsv')

Shape = collections.namedtuple('Shape', 'nodes model watchdog traits')
SHAPES = {name + '+watchdog' * watchdog: Shape(nodes, model, watchdog, {*traits, *[WATCHDOG] * watchdog})
          for name, nodes, model, traits in (('disk', 2, 'node_and_disk', (TWO, DISK)), ('witness', 2, 'node_and_witness', (TWO,)),
                                             ('three', 3, 'node_majority', (THREE,))) for watchdog in (False, True)}
KINDS = {kind.name: kind for kind in (*kinds.KINDS, *servers.KINDS)}
DIMENSIONS = (KINDS, mishaps.MISHAPS, SHAPES, mishaps.MOMENTS, ('leader', 'member'))


class Cell(collections.namedtuple('Cell', 'kind mishap cluster moment role')):
    """role: of the service's owner."""

    def __str__(self):
        return '/'.join(self)

    def possible(self):
        mishap, moment = mishaps.MISHAPS[self.mishap], mishaps.MOMENTS[self.moment]
        traits = KINDS[self.kind].traits | SHAPES[self.cluster].traits | moment.traits
        return all(traits.intersection(need if isinstance(need, tuple) else [need]) for need in (*mishap.needs, *moment.needs))

    def pairs(self):
        return set(itertools.combinations(enumerate(self), 2))


def named(name):
    """ValueError if there is no such cell."""
    parts = name.split('/')
    if len(parts) != len(DIMENSIONS) or any(part not in values for part, values in zip(parts, DIMENSIONS)) or not Cell(*parts).possible():
        raise ValueError('no cell %s' % name)
    return Cell(*parts)


def possible():
    return [cell for cell in itertools.starmap(Cell, itertools.product(*DIMENSIONS)) if cell.possible()]


def all_pairs(cells, seed):
    """One cell for each kind and mishap, and then for each pair that is still missing: of those with the most new pairs, the
    one that the seed draws. Rest is preferred, because a service that is stopping or in maintenance hides most faults of its
    kind. The plain kinds come first, and so use up the other moments."""
    cells = sorted(cells, key=lambda cell: hashlib.sha256(('%d %s' % (seed, cell)).encode()).digest())
    having = collections.defaultdict(list)
    for cell in cells:
        for pair in itertools.combinations(enumerate(cell), 2):
            having[pair].append(cell)
    chosen, missing = [], set(having)
    for pair in sorted(having, key=lambda pair: ([d for d, _ in pair], [list(DIMENSIONS[d]).index(value) for d, value in pair])):
        if pair in missing:
            chosen.append(max(having[pair], key=lambda cell: (len(cell.pairs() & missing), cell.moment == 'rest')))
            missing -= chosen[-1].pairs()
    return sorted(chosen)


def rows(path):
    with open(path, encoding='utf-8') as f:
        return [line.rstrip('\n').split('\t') for line in f if line.strip() and not line.startswith('#')]


def failing():
    """Cell: the questions that it fails."""
    return {named(name): set(questions.split()) for name, questions, *_ in rows(FAILING)}


def matches(cell, pattern):
    return all(any(fnmatch.fnmatchcase(part, choice) for choice in choices.split(',')) for part, choices in zip(cell, pattern.split('/')))


def not_survived(cell, finding):
    """The row of failure-modes.md that announces this finding, or None."""
    return next((row for pattern, question, groups, row in rows(NOT_SURVIVED)
                 if matches(cell, pattern) and question == finding.question and finding.group in groups.split()), None)


def must_fail(listed):
    return bool(listed) and 'sometimes' not in listed


def verdict(findings, listed):
    """What is wrong with a cell that has these findings, and is listed as failing these questions; or None."""
    failed = {finding.question for finding in findings}
    if failed - listed:
        return 'it fails: ' + ' '.join(q for q in judge.QUESTIONS if q in failed - listed)
    return 'it passes: take it off %s' % os.path.relpath(FAILING, TOP) if must_fail(listed) and not failed else None
