# SPDX-License-Identifier: Apache-2.0
"""The end of a lease on machines without a watchdog: a service behind an address, which needs longer to stop than there is time."""

import json
import os
import shutil
import subprocess

import many
from cases import need
from group_cases import FRESH_MS, Groups
from many import Plan
from network_cases import ALL, FULL, NetworkCase, quiet
from rig import HERE, TOP, wait_for

ADDRESS = '10.1.0.100'
ROUNDS = int(os.environ.get('ROUNDS', '1'))


def shop(on_quorum_loss='auto', agent='ocf:quorumd:address', preferred='gamma'):
    def groups(folder):
        shutil.copy(os.path.join(HERE, 'ticker.sh'), folder)
        return json.dumps({'shop': {'preferred_owners': [preferred], 'resources': {
            'address': {'type': agent, 'parameters': {'ip': ADDRESS}},
            'server': {'command': folder + '/ticker.sh', 'needs': 'address', 'on_quorum_loss': on_quorum_loss,
                       'parameters': {'LOG': folder + '/groups.log', 'STOP_S': 5}}}}})
    return groups


class SuspendCase(NetworkCase):
    def open(self, _):
        os.environ['OCF_ROOT'] = os.path.join(TOP, 'build', 'ocf')
        return Groups(self.plan)


def case(sentence, groups):
    def add(run):
        ALL.append(SuspendCase(sentence, Plan(3, family=4, groups=groups), run))
        return run
    return add


def state(node):
    """(state, node) of the group as this node shows it."""
    return next(((g['state'], g['node']) for g in (node.status() or {}).get('groups') or []), (None, None))


def has_address(node):
    return ADDRESS in subprocess.run([*node.space.within(), 'ip', '-o', 'address'], capture_output=True, text=True,
                                     check=True).stdout


def owner(rig):
    """The node that serves, once all are members and the votes rest."""
    rig.wait_view(sorted(rig.nodes))
    rig.settle()
    return wait_for(lambda: next((n for n in rig.nodes.values() if state(n) == ('online', n.name)), None), rig.limit(),
                    'shop to be online')


def wait_suspended(rig, node, since):
    """ms from the end of its lease until it was harmless."""
    done, _ = node.wait_line('shop is suspended', rig.limit(), since)
    over, _ = node.wait_line('ago: the lease is over', rig.limit(), since)
    need(not has_address(node), 'the address is still there')
    wait_for(lambda: state(node)[0] == 'suspended', rig.limit(), 'status to say so')
    return done - over


def with_ipaddr2(folder):
    os.environ['OCF_ROOT'] = '/usr/lib/ocf'
    return shop(agent='ocf:heartbeat:IPaddr2')(folder)


@case('all networks are away: a service behind IPaddr2 is suspended, and resumes', with_ipaddr2)
@case('all networks are away: the service is suspended, and resumes as the same process', shop())
def all_networks_away(rig, note):
    rig.start_all()
    for _ in range(ROUNDS):
        node = owner(rig)
        cut = rig.cut_all_lans()
        wait_suspended(rig, node, cut)
        frozen = rig.now()
        quiet(rig, frozen, rig.times.takeover, lambda: not rig.said('lives', frozen))
        mended = rig.mend_all()
        back = wait_for(lambda t=mended: rig.said('lives', t), rig.limit(), 'the service')[0]
        need(owner(rig) is node and has_address(node), 'it has moved')
        note('serves %.0f ms after the mend' % (back.at - mended))
    need(len(rig.said('start')) == 1 and not rig.said('stop'), 'it was restarted')


def switch_restarts(away_s):
    """It is the only one: the quorum disk and the witness are behind it, too. The group runs on the node that does not lead."""
    def run(rig, note):
        rig.start_all()
        node = owner(rig)
        need(rig.settle() is not node, '%s leads' % node.name)
        at = rig.fault('the switch has no carrier')
        for host, (_, networks) in rig.networks.hosts.items():
            for network in networks:
                rig.networks.unplug(network, host)
        quiet(rig, at, away_s * 1000, lambda: not node.find_line('shop is offline', at))
        mended = rig.mend_all()
        wait_for(lambda: state(node) == ('online', node.name) and has_address(node), rig.limit(), 'shop to be online again')
        note('serves %.0f ms after the carrier' % (rig.now() - mended))
        need(owner(rig) is node, 'it has moved')
        quiet(rig, rig.now(), rig.times.takeover, lambda: not node.find_line('shop is offline', at))
        need(len(rig.said('start')) == 1 and not rig.said('stop'), 'it was restarted')
        need(rig.said('lives', rig.now() - FRESH_MS), 'it stands still')
    return run


def add_switch_cases():
    """FULL=1: also with the default times, for less than a lease, for more, and for minutes."""
    defaults = {'renew_ms': 3000, 'delay_ms': 650}
    shapes = ((2, 'node_and_witness'), (2, 'node_and_disk'), (3, 'node_majority'))
    longer = [(shape, away_s, defaults) for shape in shapes for away_s in (2, 15, 120) if FULL]
    for shape, away_s, times in [(shapes[0], 5, {}), *longer]:
        plan = Plan(*shape, family=4, groups=shop(preferred='beta'), **times)
        ALL.append(SuspendCase('the switch has no carrier for %d s: the same process serves afterwards [%s]' % (away_s, plan),
                               plan, switch_restarts(away_s)))


add_switch_cases()


@case('its node is cut off: the service is suspended, starts elsewhere, and is killed when the node is back', shop())
def cut_off(rig, note):
    rig.start_all()
    for _ in range(ROUNDS):
        node = owner(rig)
        cut = rig.isolate(node.number)
        note('harmless after %.0f ms' % wait_suspended(rig, node, cut))
        frozen = rig.now()
        wait_for(lambda t=cut: rig.said('start', t), rig.limit(), 'a start elsewhere')
        rig.mend_all()
        node.wait_line('shop is offline$', rig.limit(), frozen)
        need(not [e for e in rig.said(since=frozen) if e.node == node.name], 'it was thawed')
        need(not node.find_line(many.OVERDUE), 'the stop was late')
    need(owner(rig).ctl('group', 'move', 'shop', '--to', node.name)[0] == 0, 'the node is of no use afterwards')


def with_slow_user(folder):
    """An application needs a moment to stop, and the shop meanwhile."""
    shutil.copy(os.path.join(HERE, 'ticker.sh'), folder)
    user = {'command': folder + '/ticker.sh', 'on_quorum_loss': 'stop', 'parameters': {'LOG': folder + '/groups.log', 'STOP_S': 5}}
    return json.dumps({**json.loads(shop()(folder)), 'app': {'preferred_owners': ['gamma'], 'after': 'shop', 'resources': {'it': user}}})


@case('a group is suspended only after one that runs after it has had time to stop', with_slow_user)
def user_stops_first(rig, note):
    rig.start_all()
    node = rig.nodes[3]
    node.wait_line('quorum-runner: app is online$', rig.limit())
    rig.settle()
    cut = rig.isolate(node.number)
    _, found = node.wait_line(r'shop is suspended, (\d+) ms', rig.limit(), cut)
    _, left = node.wait_line(r'groups are suspended or stopped, (\d+) ms left', rig.limit(), cut)
    note('after %s of %s ms' % (found.group(1), left.group(1)))
    need(int(found.group(1)) >= int(left.group(1)) // 3 - 1, 'it has not waited')
    node.wait_line('app is offline$', rig.limit(), cut)
    need(not node.find_line('shop is offline', cut), 'it was not left suspended')


def watched_agents(folder):
    """The address agent, and a disk agent that has no disk. Both note what is left of the address when they are to suspend."""
    agents = folder + '/ocf/resource.d/quorumd'
    real = os.path.join(TOP, 'build', 'ocf', 'resource.d', 'quorumd')
    note = '[ $1 != suspend ] || echo ${0##*/} $(ip -o address show to %s | wc -l) >>%s/suspends' % (ADDRESS, folder)
    disk = ('up=%s/disk.$QUORUMD_NODE\ncase $1 in\nstart) touch $up ;;\nstop) rm -f $up ;;\nmonitor) [ -e $up ] || exit 7 ;;\n'
            'meta-data) exec %s/disk $1 ;;\nesac' % (folder, real))
    os.makedirs(agents, exist_ok=True)
    for name, text in (('address', 'exec %s/address $1' % real), ('disk', disk)):
        with open(os.path.join(agents, name), 'w', encoding='utf-8') as script:
            script.write('#!/bin/sh\n%s\n%s\n' % (note, text))
        os.chmod(script.name, 0o755)
    os.environ['OCF_ROOT'] = folder + '/ocf'
    groups = json.loads(shop()(folder))
    groups['shop']['resources']['disk'] = {'type': 'ocf:quorumd:disk', 'parameters': {'device': folder + '/no-disk'}}
    return json.dumps(groups)


@case('no program is loaded before a group is harmless: the agent of its disk comes last', watched_agents)
def loads_nothing(rig, _):
    rig.start_all()
    node = owner(rig)
    cut = rig.isolate(node.number)
    wait_suspended(rig, node, cut)
    node.wait_line(r'shop is suspended, \d+ ms after the end of the lease$', rig.limit(), cut)
    path = rig.folder + '/suspends'
    wait_for(lambda: os.path.exists(path) and os.path.getsize(path), rig.limit(), 'the agent of the disk')
    with open(path, encoding='utf-8') as notes:
        calls = notes.read()
    need(calls == 'disk 0\n', 'agents, and the addresses that they found: %r' % calls)


@case('on_quorum_loss: stop gives the service its signal, and SIGKILL before the time is over', shop('stop'))
def by_signal(rig, _):
    rig.start_all()
    node = owner(rig)
    cut = rig.isolate(node.number)
    wait_for(lambda: rig.said('start', cut), rig.limit(), 'a start elsewhere')
    need([e.node for e in rig.said('stop')] == [node.name], 'it had no signal')
    need(not node.find_line('shop is suspended'), 'it was suspended')


def slow_script(folder):
    """Like a container, what it starts is no child of it: no SIGKILL ends that."""
    with open(folder + '/slow', 'w', encoding='utf-8') as script:
        script.write('#!/bin/sh\nup=%s/up.$QUORUMD_NODE\ncase $1 in\nstart) touch $up ;;\n'
                     'stop) while [ -e $up.hold ]; do sleep 0.1; done; rm -f $up ;;\nmonitor) [ -e $up ] ;;\nesac\n' % folder)
    os.chmod(folder + '/slow', 0o755)
    return json.dumps({'shop': {'script': folder + '/slow', 'preferred_owners': ['gamma']}})


@case('a stop that is later than the lease: the node is of use again after it, and says that the group could run twice', slow_script)
def late_stop(rig, _):
    rig.start_all()
    node = owner(rig)
    hold = '%s/up.%s.hold' % (rig.folder, node.name)
    open(hold, 'w', encoding='utf-8').close()
    cut = rig.cut_all_lans()
    node.wait_line(many.OVERDUE, rig.limit(), cut)
    rig.mend_all()
    wait_for(lambda: rig.now() > cut + rig.times.takeover, rig.limit(), 'the time in which others wait')
    os.unlink(hold)
    # Where the others had a view first, they run it already, and the stop here ends only with its next attempt.
    wait_for(lambda: owner(rig).ctl('group', 'move', 'shop', '--to', node.name)[0] == 0, rig.limit(), 'a move to that node')
    for words in (['status'], ['plan'], ['validate', 'cluster', '--config', node.folder + '/quorumd.yaml']):
        need('shop could run twice' in ' '.join(node.ctl(*words)[1].split()), '%s does not say it' % words[0])
