# SPDX-License-Identifier: Apache-2.0
"""How the cost of relations grows from 20 groups to 200: for the leader, and for `quorumctl plan`."""

import json
import os
import statistics
import subprocess
import tempfile

import many
import rig as cluster
from group_cases import Groups
from groups import all_say, cpu_s, lines_of, named

FEW, MANY = 20, 200
GROWTH = 15
REPEATS = 5


def leader_s(count):
    """It places groups of one class on three nodes, and again when one of those has died."""
    text = json.dumps({'g%03d' % i: {'command': '/bin/sleep 1000000', 'anti_affinity_class_names': 'spread'} for i in range(count)})
    with Groups(many.Plan(3, renew_ms=3000, delay_ms=650, groups=lambda _: text)) as rig:
        rig.start_all()
        online = r'quorum-runner: (g\d+) is online$'
        cluster.wait_for(lambda: sum(len(lines_of(n, online)) for n in rig.nodes.values()) >= count, 120000, 'all groups')
        leader = rig.settle()
        victim = next(n for n in rig.nodes.values() if n is not leader)
        lost = len(lines_of(victim, online))
        at, _ = victim.power_off()
        all_say(leader, r'group (g\d+): belongs to', lost, at)
        cluster.wait_for(lambda: sum(len(lines_of(n, online, at)) for n in rig.nodes.values()) >= lost, 120000, 'the failover')
        return cpu_s(named(leader, 'quorumd')[0])


def plan_s(count):
    """Each group runs after the one before it, and a node dies."""
    chain = {'g%03d' % i: {'command': '/bin/sleep 1000000', **({'after': 'g%03d' % (i - 1)} if i else {})} for i in range(count)}
    nodes = {many.NAMES[i]: {'id': i, 'addresses': ['10.0.0.%d' % i]} for i in (1, 2, 3)}
    with tempfile.NamedTemporaryFile('w', suffix='.yaml') as file:
        json.dump({'cluster': 'bench', 'nodes': nodes, 'groups': chain}, file)
        file.flush()
        process = subprocess.Popen([cluster.program('quorumctl'), 'plan', '--offline', file.name, '--node-dies', 'alpha'],
                                   stdout=subprocess.DEVNULL)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode > 1:
        raise cluster.Unexpected('plan has ended with %d' % process.returncode)
    return usage.ru_utime + usage.ru_stime


def compare(what, measure, repeats):
    few, more = (statistics.median(measure(count) for _ in range(repeats)) for count in (FEW, MANY))
    print('%s: %.0f ms of processor for %d groups, %.0f ms for %d: %.1f times (at most %d)' % (
        what, few * 1000, FEW, more * 1000, MANY, more / few, GROWTH))
    return more <= GROWTH * few


def relations(_):
    good = compare('plan on a chain of `after`', plan_s, REPEATS)
    return compare('the leader, with one class', leader_s, 1) and good
