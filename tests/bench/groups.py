# SPDX-License-Identifier: Apache-2.0
"""Groups of real processes on three real nodes: how long it takes to start and to stop hundreds, what their checks cost, and
how long a group is away when it is moved or its node dies."""

import fcntl
import os
import re
import signal

import many
import rig as cluster
from group_cases import Groups
from sixteen import line

SIZES = (100, 200, 400, 500)  # resources on one node
A_GROUP = 5
MOST = 1674  # what a Windows cluster can have in theory
A_LARGE_GROUP = 9
IDLE_S = 20
MOVE_MS = 300
DECIDED_MS = 50
CRASHES = 100
AGAIN_MS = 500 + 200  # restart_delay, and a command counts as started when it has run so long
AGAIN_LATE_MS = 100  # to notice the end, and for this machine
BUSY = 500
ROUNDS = 1000  # of which one in a thousand may be late
BUSY_RENEW_MS = 300


def value(count, owner, size=A_GROUP):
    """So many groups of processes that do nothing."""
    command = '{command: /bin/sleep 1000000}'
    group = '{preferred_owners: %s, resources: {%s}}' % (
        owner, ', '.join('r%d: %s' % (i, command) for i in range(size)))
    return '{%s}' % ', '.join('g%03d: %s' % (i, group) for i in range(count))


def cpu_s(pid):
    total = 0
    for thread in os.listdir('/proc/%d/task' % pid):
        with open('/proc/%d/task/%s/schedstat' % (pid, thread), encoding='utf-8') as f:
            total += int(f.read().split()[0])
    return total / 1e9


def resident_mib(pid):
    with open('/proc/%d/status' % pid, encoding='utf-8') as f:
        return int(re.search(r'VmRSS:\s*(\d+)', f.read()).group(1)) / 1024


def named(node, name):
    """Ids of its processes of that name."""
    found = []
    for pid in node.pids():
        with open('/proc/%d/comm' % pid, encoding='utf-8') as f:
            found += [pid] if f.read().strip() == name else []
    return found


def lines_of(node, text, since=0.0):
    """(ms, group) of what quorum-runner or quorumd said."""
    return [(at, match.group(1)) for at, match in node.all_lines(text, since)]


def all_say(node, text, count, since=0.0, limit_ms=120000):
    """When the last of them had said it."""
    cluster.wait_for(lambda: len({g for _, g in lines_of(node, text, since)}) >= count, limit_ms,
                     '%d groups: %s' % (count, text))
    return max(at for at, _ in lines_of(node, text, since))


def load(resources, idle_s, size=A_GROUP):
    """One node runs them all."""
    count = resources // size
    resources = count * size
    with Groups(many.Plan(3, groups=lambda _: value(count, 'alpha', size))) as rig:
        rig.start_all()
        alpha = rig.nodes[1]
        end = all_say(alpha, r'quorum-runner: (g\d+) is online$', count)
        began = min(at for at, _ in lines_of(alpha, r'group (g\d+): started here'))
        if len(named(alpha, 'sleep')) != resources:
            raise cluster.Unexpected('%d resources are %d processes' % (resources, len(named(alpha, 'sleep'))))
        daemon, runner = named(alpha, 'quorumd')[0], named(alpha, 'quorum-runner')[0]
        before, since = cpu_s(daemon) + cpu_s(runner), rig.now()
        cluster.wait_for(lambda: rig.now() >= since + idle_s * 1000, idle_s * 2000, 'the end of the measurement')
        share = 100 * (cpu_s(daemon) + cpu_s(runner) - before) / ((rig.now() - since) / 1000)
        memory = resident_mib(runner)
        at = rig.now()
        os.kill(daemon, signal.SIGTERM)
        alpha.finish()
        stopped = rig.now() - at
    print('%4d resources: online after %.0f ms, their checks take %.2f %% of a core, quorum-runner has %.1f MiB, all stopped '
          'after %.0f ms' % (resources, end - began, share, memory, stopped))
    return end - began, share


def moves(count):
    """Five resources from node to node."""
    took = []
    with Groups(many.Plan(3, groups=lambda _: value(1, 'alpha'))) as rig:
        rig.start_all()
        all_say(rig.nodes[1], r'quorum-runner: (g000) is online$', 1)
        where = 1
        for _ in range(count):
            rig.settle()
            to, at = where % 3 + 1, rig.now()
            done = rig.nodes[where].ctl('group', 'move', 'g000', '--to', rig.nodes[to].name)
            if done[0] != 0:
                raise cluster.Unexpected('group move: %s' % done[1])
            down = all_say(rig.nodes[where], r'quorum-runner: (g000) is offline pending$', 1, at)
            took.append(all_say(rig.nodes[to], r'quorum-runner: (g000) is online$', 1, at) - down)
            where = to
    return line('a planned move of %d resources' % A_GROUP, took, 'ms', MOVE_MS)


def death(groups):
    """One of eight nodes dies; the groups of the others are not touched. Its own wait until its right is over."""
    with Groups(many.Plan(8, groups=lambda _: value(groups, '[]', 1))) as rig:
        rig.start_all()
        cluster.wait_for(lambda: sum(len(lines_of(n, r'quorum-runner: (g\d+) is online$')) for n in rig.nodes.values()) >= groups,
                         120000, 'all groups')
        rig.settle()
        leader = rig.leader()[0]
        victim = next(n for n in rig.nodes.values() if n is not leader)
        lost = {g for _, g in lines_of(victim, r'quorum-runner: (g\d+) is online$')}
        at, _ = victim.power_off()
        last = all_say(leader, r'group (g\d+): belongs to', len(lost), at)
        first = min(t for t, _ in lines_of(leader, r'group (g\d+): belongs to', at))
        known = all_say(leader, r'group (g\d+): nowhere: a node that is not a member', len(lost), at) - leader.views(at)[0][0]
        disturbed = [g for n in rig.nodes.values() if n is not victim
                     for _, g in lines_of(n, r'quorum-runner: (g\d+) is offline pending$', at)]
    print('one of 8 nodes, with %d of %d groups, dies: others disturbed: %d' % (len(lost), groups, len(disturbed)))
    good = line('from the view until all of them wait for the end of its right', [known], 'ms', DECIDED_MS)
    return line('then, from the first that is placed to the last', [last - first], 'ms', DECIDED_MS) and good and not disturbed


def crashes(count):
    """A service is killed again and again: it comes back in place."""
    took = []
    again = '{r: {command: /bin/sleep 1000000, restart_threshold: 15, restart_period: 1s}}'
    with Groups(many.Plan(3, groups=lambda _: '{g000: {preferred_owners: alpha, resources: %s}}' % again)) as rig:
        rig.start_all()
        alpha = rig.nodes[1]
        all_say(alpha, r'quorum-runner: (g000) is online$', 1)
        for _ in range(count):
            victim, at = named(alpha, 'sleep')[0], rig.now()
            os.kill(victim, signal.SIGKILL)
            took.append(all_say(alpha, r'quorum-runner: (g000) is online$', 1, at) - at)
    return line('a service that crashes runs again after', took, 'ms', AGAIN_MS + AGAIN_LATE_MS)


def rounds_of(node):
    """How many proofs of quorum took less than so many us, the slowest last."""
    return {b['below_us'] or float('inf'): b['count'] for b in node.status()['margin']['histogram']}


def late(before, after):
    """What 99.9 % of the proofs between two looks stayed below, in ms."""
    new = sorted((below, count - before.get(below, 0)) for below, count in after.items())
    left = sum(count for _, count in new) / 1000
    for below, count in reversed(new):
        left -= count
        if left < 0:
            return below / 1000
    raise cluster.Unexpected('no round')


def busy(resources, rounds):
    """Proofs of quorum while nothing runs, and while every agent works all the time."""
    work = '[/bin/sh, -c, "flock -s %s true; while :; do :; done"]' % __file__
    found = []
    for command in ('/bin/sleep 1000000', work):
        text = '{preferred_owners: alpha, resources: {%s}}' % ', '.join(
            'r%d: {command: %s}' % (i, command) for i in range(A_GROUP))
        count = resources // A_GROUP
        plan = many.Plan(3, renew_ms=BUSY_RENEW_MS, groups=lambda _, t=text, c=count: '{%s}' % ', '.join('g%03d: %s' % (i, t) for i in range(c)))
        with Groups(plan) as rig:
            with open(__file__, 'rb') as gate:  # the work begins when all have started
                fcntl.flock(gate, fcntl.LOCK_EX)
                rig.start_all()
                all_say(rig.nodes[1], r'quorum-runner: (g\d+) is online$', count)
                rig.settle()
            leader = rig.leader()[0]
            before = rounds_of(leader)
            cluster.wait_for(lambda l=leader, b=before: sum(rounds_of(l).values()) - sum(b.values()) >= rounds, 600000,
                             '%d proofs of quorum' % rounds)
            found.append(late(before, rounds_of(leader)))
    print('99.9 %% of the proofs of quorum take less than %.1f ms with %d idle resources, %.1f ms with %d busy ones' % (
        found[0], resources, found[1], resources))


def groups(part):
    found = [load(size // part or A_GROUP, IDLE_S // part) for size in SIZES]
    print('from %d to %d resources, the time to start grows %.1f times, the checks %.1f times' % (
        SIZES[0] // part, SIZES[-1] // part, found[-1][0] / found[0][0], found[-1][1] / found[0][1]))
    load(MOST // part, IDLE_S // part, A_LARGE_GROUP)
    good = moves(20 // part)
    good = crashes(CRASHES // part) and good
    busy(BUSY // part, ROUNDS // part)
    return death(200 // part) and good
