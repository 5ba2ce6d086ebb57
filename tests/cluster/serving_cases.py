# SPDX-License-Identifier: Apache-2.0
"""Who holds the deciding vote can serve: it is configured, stays while it is needed, can use the configuration, and has a
carrier."""

import json
import os
import signal

from cases import need
from group_cases import ALL, GROUPS, GroupCase, case, two_groups, up
from many import Plan
from network_cases import FULL, others, quiet
from rig import wait_for
from voter_cases import apply

SLOW_S = 5  # longer than T at the rig's times


def cases(sentence, *plans, always=1):
    """A test of each plan; the first `always` of them also without FULL=1."""
    def add(run):
        for plan in plans[:len(plans) if FULL else always]:
            ALL.append(GroupCase('%s [%s%s]' % (sentence, plan, '' if plan.dynamic else ', fixed votes'), plan, run))
        return run
    return add


def pair(model, **more):
    return Plan(2, model, groups=two_groups, **more)


def undisturbed(rig, node, since):
    words = [e for e in rig.said('stop', since) if e.node == node.name]
    need(not words, '%s stopped %s' % (node.name, words and words[0].resource))
    need(node.find_line('stop everything', since) is None, 'the lease of %s ended' % node.name)


def all_run_on(rig, node):
    wait_for(lambda: all(rig.where(g) == node.name for g in GROUPS), rig.limit(), 'all groups on ' + node.name)


@cases('the leader of two is stopped: the groups of the other are not disturbed',
       pair('disk_only'), pair('node_and_disk', dynamic=False), pair('node_and_witness', dynamic=False),
       pair('node_and_witness', dynamic=False, share=True), pair('node_majority'), pair('node_and_disk'),
       pair('node_and_witness'), always=3)
def leader_stops(rig, note):
    up(rig)
    leader = rig.settle()
    other = rig.nodes[others(rig, leader)[0]]
    at = rig.now()
    leader.terminate()
    all_run_on(rig, other)
    note('moved after %.0f ms' % (min(e.at for e in rig.said('start', at)) - at))
    quiet(rig, at, 2 * rig.times.takeover, lambda: undisturbed(rig, other, at) is None)


def slow_group(folder):
    with open(folder + '/slow', 'w', encoding='utf-8') as out:
        out.write("#!/bin/sh\ntrap 'sleep %d; touch %s/clean; exit 0' TERM\nwhile :; do sleep 0.2; done\n" % (SLOW_S, folder))
    os.chmod(folder + '/slow', 0o755)
    return json.dumps({'db': {'command': folder + '/slow', 'owners': ['gamma'], 'stop_timeout': '1m'}})


@cases('all nodes shut down at once: votes stay until a slow stop is done',
       Plan(3, groups=slow_group), Plan(3, 'disk_only', groups=slow_group), Plan(3, groups=slow_group, dynamic=False))
def all_shut_down(rig, note):
    rig.start_all()
    gamma = rig.nodes[3]
    gamma.wait_line('quorum-runner: db is online$', rig.limit())
    rig.settle()
    at = rig.now()
    for node in rig.nodes.values():
        os.kill(node.quorumd(), signal.SIGTERM)
    for node in rig.nodes.values():
        node.finish()
    need(os.path.exists(rig.folder + '/clean'), 'the group was killed')
    need(gamma.find_line('stop everything', at) is None, 'the lease of gamma ended')
    note('all off after %.0f ms' % (rig.now() - at))


@cases('after a cluster stop, either node starts the cluster with the tiebreaker', pair('node_and_witness'), pair('node_and_disk'), always=2)
def cluster_stop(rig, _):
    up(rig)
    stays, *starts = GROUPS
    need(rig.nodes[1].ctl('group', 'stop', stays)[0] == 0, 'no stop of %s' % stays)
    for asked, boots in ((1, 2), (1, 1)):
        rig.settle()
        wait_for(lambda: all(node['vote'] for node in rig.nodes[1].status()['nodes']), rig.limit(), 'all votes')
        text = rig.nodes[asked].ctl('config', 'show')[1]
        need(rig.nodes[asked].ctl('cluster', 'stop')[0] == 64, 'it has not asked')
        status, said = rig.nodes[asked].ctl('cluster', 'stop', '--yes')
        need(status == 0 and 'in any order' in said, said)
        for node in rig.nodes.values():
            node.finish()
        wait_for(lambda: not any(rig.where(group) for group in GROUPS), rig.limit(), 'the last sign of life to be old')
        node = rig.nodes[boots]
        node.start()
        wait_for(lambda n=node: 'cluster start' in n.ctl('status')[1] and n.status()['quorum']['quorate'], rig.limit(), 'a quorum')
        status, said = node.ctl('cluster', 'start')
        need(status == 0 and node.ctl('config', 'show')[1] == text, said)
        need(all(rig.wait_where(group) == node.name for group in starts) and not rig.where(stays), 'other groups run than before')
        rig.start_all([3 - boots])
        rig.wait_view([1, 2])


@case('a node that was removed while it was off boots first, and releases the disk', Plan(3, 'disk_only', groups=two_groups))
def removed_boots_first(rig, _note):
    up(rig)
    alpha, beta, gamma = rig.nodes.values()
    gamma.power_off()
    rig.wait_view([1, 2])
    rig.settle()
    wait_for(lambda: alpha.ctl('node', 'remove', 'gamma', '--yes')[0] == 0, rig.limit(), 'the removal')
    alpha.power_off()
    beta.power_off()
    at = rig.now()
    gamma.start()
    gamma.wait_line('this node was removed, and nobody takes over', rig.limit(), at)
    rig.start_all([1, 2])
    wait_for(lambda: {e.group for e in rig.said('start', at)} == set(GROUPS), rig.limit(), 'a start of all groups')


@case('a node that cannot use the configuration is not the next leader', Plan(3, groups=two_groups))
def unfit(rig, _note):
    up(rig)
    alpha, beta, gamma = rig.nodes.values()
    alpha.configure(alpha.text() + 'wachdog: none\n')
    rig.isolate(1)
    rig.wait_view([2, 3])
    wait_for(lambda: rig.settled() is beta, rig.limit(), 'beta to lead')
    apply(rig, beta, beta.ctl('config', 'show')[1].replace('restart_threshold: 1', 'restart_threshold: 2') + '\n')
    at = rig.mend_all()
    alpha.wait_line('not applied here', rig.limit(), at)
    rig.wait_view([1, 2, 3])
    rig.settle()
    at, _ = beta.power_off()
    all_run_on(rig, gamma)
    need(alpha.find_line('this node leads', at) is None, 'alpha has led')


@cases('the cable of the holder is pulled: the node that has a carrier serves',
       pair('node_and_disk'), pair('node_and_witness'), pair('disk_only'), pair('node_and_witness', share=True), always=2)
def cable_pulled(rig, note):
    up(rig)
    holder = rig.settle()
    other = rig.nodes[others(rig, holder)[0]]
    at = rig.fault('the cable of %s is pulled' % holder.name)
    rig.networks.unplug('lan0', holder.name)
    all_run_on(rig, other)
    note('all groups there after %.0f ms' % (rig.now() - at))


@cases('both cables are pulled: the holder keeps the vote',
       pair('node_and_disk'), pair('node_and_witness'), pair('node_and_witness', share=True), always=2)
def both_pulled(rig, _note):
    up(rig)
    holder = rig.settle()
    at = rig.fault('both cables are pulled')
    for node in rig.nodes.values():
        rig.networks.unplug('lan0', node.name)
    holder.wait_line('no network of the cluster has a carrier', rig.limit(), at)
    all_run_on(rig, holder)
    quiet(rig, at, 3 * rig.times.takeover, lambda: undisturbed(rig, holder, at) is None)
