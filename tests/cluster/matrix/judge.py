# SPDX-License-Identifier: Apache-2.0
"""Four questions about a run, asked of what a user can see: the services' own records, what was done to the machines, and
what the nodes said. Pure: no clock, no file, and no knowledge of kinds, mishaps or the daemon's decisions. Times are
milliseconds of one clock."""

import bisect
import collections
import dataclasses
import math

QUESTIONS = ('once', 'served', 'spared', 'true')
NEAR_MS = 500  # a service writes every 100 ms: it works at an instant if it has a record this near
TICK_MS = 10  # the time of a record is from /proc/uptime, which rounds down to this

# What a harm does to its node, or to the TIEBREAKER.
GONE = 'gone'  # takes no part in the cluster
CUT = 'cut'  # cannot rely on hearing the other nodes, but may reach the tiebreaker
UNABLE = 'unable'  # cannot run the group
HURT = 'hurt'  # its copy is not healthy
HELD = 'held'  # its copy is healthy, and has to wait
STRAY = 'stray'  # runs a copy that the cluster has not started
TIEBREAKER = 'tiebreaker'

# What an operator has asked for.
END = 'end'  # a start, stop, move or change is under way: the copies of that time may end
OFF = 'off'  # the group shall not run
ALONE = 'alone'  # the group is in maintenance

Record = collections.namedtuple('Record', 'at group node process token')  # token 0: the service is not told its token
Life = collections.namedtuple('Life', 'node process times')
Finding = collections.namedtuple('Finding', 'question group text')
# `node` said through `source` that the group works, or does not, on `where` (None: on any node). works None: it said neither.
Statement = collections.namedtuple('Statement', 'at node source group works where')


@dataclasses.dataclass
class Harm:
    node: str
    effects: frozenset
    begin: float
    end: float = math.inf
    group: str = None  # None: every group


@dataclasses.dataclass
class Order:
    group: str
    what: str
    begin: float
    end: float = math.inf


@dataclasses.dataclass
class Group:
    """What the configuration says of a group."""
    name: str
    owners: tuple
    start_ms: float  # the deadline of its start
    stop_ms: float  # and of its stop
    check_ms: float  # from a failure until a check must have found it
    suspends: bool = True  # otherwise the configuration asks for a stop when the lease ends
    after: str = None


@dataclasses.dataclass
class Run:
    nodes: tuple
    tiebreaker: bool
    takeover_ms: float  # T
    still_ms: float  # a copy that writes nothing for longer stands still
    groups: dict
    begin: float = 0.0
    end: float = 0.0
    records: list = dataclasses.field(default_factory=list)
    harms: list = dataclasses.field(default_factory=list)
    orders: list = dataclasses.field(default_factory=list)
    statements: list = dataclasses.field(default_factory=list)


# ------------------------------------------------ what was done to the machines

def harms_of(run, effect, group, begin, end):
    return [h for h in run.harms if effect in h.effects and h.group in (None, group) and h.begin <= end and begin < h.end]


def harmed(run, effect, at, group=None):
    return {h.node for h in harms_of(run, effect, group, at, at)}


def quorums(run, at):
    """The sets of sound nodes of which one must have quorum. There are two if the tiebreaker has the choice."""
    gone = harmed(run, GONE, at)
    present = set(run.nodes) - gone
    together = present - harmed(run, CUT, at)
    if 2 * len(together) > len(run.nodes):
        return [together]
    return [{node} for node in sorted(present)] if run.tiebreaker and TIEBREAKER not in gone else []


def able(run, group, at):
    return set(group.owners) - harmed(run, UNABLE, at, group.name)


def owed(run, group, at):
    """Whether the group is wanted, and a sound quorum has an owner that could run it."""
    if any(o.group == group.name and o.what in (OFF, ALONE) and o.begin <= at < o.end for o in run.orders):
        return False
    if harmed(run, HELD, at, group.name) or group.after and not owed(run, run.groups[group.after], at):
        return False
    sound = quorums(run, at)
    return bool(sound) and all(nodes & able(run, group, at) for nodes in sound)


def changes(run, begin, end):
    """`begin`, and each later instant before `end` at which something was done to the cluster."""
    acts = [*run.harms, *(o for o in run.orders if o.what != END)]
    return [begin, *sorted({at for act in acts for at in (act.begin, act.end) if begin < at < end})]


def allowed_ms(run, group, begin, end):
    """T and the start. A harm to a machine that stays in the cluster must first be found, and the attempt there be ended."""
    hidden = any(GONE not in h.effects for effect in (HURT, UNABLE, HELD) for h in harms_of(run, effect, group.name, begin - NEAR_MS, end))
    own = group.start_ms + hidden * (group.check_ms + group.start_ms + group.stop_ms)
    return own + (allowed_ms(run, run.groups[group.after], begin, end) if group.after else run.takeover_ms)


# ------------------------------------------------ what the services wrote

def records_of(run, group):
    return sorted(r for r in run.records if r.group == group)


def lives_of(records):
    """One for each process, in the order in which they began."""
    times = {}
    for r in records:
        times.setdefault((r.node, r.process), []).append(r.at)
    return [Life(node, process, ats) for (node, process), ats in times.items()]


def pauses(run, times):
    """(from, to) of each stretch without a record that is too long, up to the end of the run."""
    return [(a, b) for a, b in zip(times, [*times[1:], run.end]) if b - a > run.still_ms]


def seconds(ms):
    return '%.1f s' % (ms / 1000)


# ------------------------------------------------ the questions

def once(run, group):
    """Did two copies work at one time, or an older token after a newer? A stray copy counts once it could have been found and
    stopped."""
    strays = harms_of(run, STRAY, group.name, run.begin, run.end)
    grace = group.check_ms + group.stop_ms
    records = [r for r in records_of(run, group.name)
               if not any(h.node == r.node and h.begin - TICK_MS < r.at < h.begin + grace for h in strays)]
    lives = lives_of(records)
    for number, older in enumerate(lives):
        for newer in lives[number + 1:]:
            if older.times[-1] > newer.times[0]:
                yield 'the copy on %s worked until %s, the one on %s from %s' % (
                    older.node, seconds(older.times[-1]), newer.node, seconds(newer.times[0]))
    newest = 0
    for r in records:
        if 0 < r.token < newest:
            yield 'token %d worked on %s at %s, after token %d' % (r.token, r.node, seconds(r.at), newest)
            return
        newest = max(newest, r.token)


def served(run, group):
    """A sound quorum has an owner that could run the group: does it work within T and its start?"""
    for begin, end in pauses(run, [run.begin, *(r.at for r in records_of(run, group.name) if r.at > run.begin)]):
        edges = changes(run, begin, end)
        for a, b in zip(edges, [*edges[1:], end]):
            limit = allowed_ms(run, group, begin, b)
            if b - a > limit and owed(run, group, a):
                yield 'it worked nowhere for %s from %s; %s are allowed' % (seconds(b - a), seconds(a), seconds(limit))


def disturbed(run, group, begin, end):
    """Whether it was anything but one copy that worked throughout that time."""
    def throughout(life):
        return life.times[0] <= max(begin, run.begin) and not any(a <= end and begin <= b for a, b in pauses(run, life.times))
    return not any(map(throughout, lives_of(records_of(run, group.name))))


def is_outside(run, group, node, at):
    """Whether a sound quorum without that node has another owner of the group."""
    return any(node not in nodes and nodes & set(group.owners) for nodes in quorums(run, at))


def is_written_off(run, group, at):
    """Whether its copy has been outside for R. The others must take it for ended, however short its pause turns out to be."""
    node = next((r.node for r in reversed(records_of(run, group.name)) if r.at <= at), None)
    return all(is_outside(run, group, node, each) for each in changes(run, at - run.still_ms, at))


def may_pause(run, group, life, begin, end):
    """Whether this copy had a cause to stand still from `begin` to `end`; or to end, if it has no later record."""
    ended = begin == life.times[-1]
    first = life.times[0]
    if any(h.node == life.node for h in harms_of(run, HURT, group.name, first, end if ended else begin + run.still_ms)):
        return True
    if any(o.group == group.name and o.what != ALONE and o.begin <= end and first <= o.end for o in run.orders) and ended:
        return True
    if group.after:
        needed = run.groups[group.after]
        if disturbed(run, needed, begin - needed.check_ms - run.takeover_ms, end) or is_written_off(run, needed, begin):
            return True
    if not ended and any(h.node == life.node for h in harms_of(run, HELD, group.name, begin, begin + run.still_ms)):
        return True
    # A lease outlasts the quorum, and the nodes need as long to meet again.
    since = begin - run.takeover_ms
    if all(quorums(run, at) and all(life.node in nodes for nodes in quorums(run, at)) for at in changes(run, since, begin + NEAR_MS)):
        return False
    if not ended or not group.suspends:
        return True
    return any(is_outside(run, group, life.node, at) for at in changes(run, since, end))


def spared(run, group):
    """Was a healthy copy ended although nobody ordered it, and no other copy was or could have been started? Within a sound
    quorum no other can be, and there it must not stand still either."""
    lives = lives_of(records_of(run, group.name))
    for life in lives:
        last = life.times[-1]
        successor = next((other for other in lives if other.times[0] >= last and other is not life), None)
        stops = [(a, b) for a, b in pauses(run, life.times) if a != last]
        if successor is not None or run.end - last > run.still_ms:
            stops.append((last, successor.times[0] if successor else run.end))
        for begin, end in stops:
            if end > run.begin and not may_pause(run, group, life, begin, end):
                yield 'the copy on %s %s at %s' % (
                    life.node, 'ended' if begin == last else 'stood still for ' + seconds(end - begin), seconds(begin))


def contradicts(statement, times):
    """times: of the group's records on each node, and under None of all, in order."""
    ats = times.get(statement.where, [])
    near = bisect.bisect_left(ats, statement.at - NEAR_MS) < bisect.bisect_right(ats, statement.at + NEAR_MS)
    return statement.works is not None and statement.works != near


def true(run, group):
    """Did a node say the opposite of the service's own record for longer than a check and T?"""
    times = collections.defaultdict(list)
    for r in records_of(run, group.name):
        times[r.node].append(r.at)
        times[None].append(r.at)
    wrong_since, told = {}, set()
    for s in sorted((s for s in run.statements if s.group == group.name and s.at <= run.end), key=lambda s: s.at):
        voice = s.node, s.source
        if not contradicts(s, times):
            wrong_since.pop(voice, None)
        elif s.at - wrong_since.setdefault(voice, s.at) > group.check_ms + run.takeover_ms and s.source not in told:
            told.add(s.source)
            yield 'from %s to %s, %s on %s said that it %s %s' % (
                seconds(wrong_since[voice]), seconds(s.at), s.source, s.node, 'works' if s.works else 'does not work',
                'on ' + s.where if s.where else 'anywhere' if not s.works else 'somewhere')


def judge(run):
    return [Finding(ask.__name__, group.name, text) for ask in (once, served, spared, true) for group in run.groups.values()
            for text in ask(run, group)]
