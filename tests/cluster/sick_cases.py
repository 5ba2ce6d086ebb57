# SPDX-License-Identifier: Apache-2.0
"""Nodes that are half dead; and the status's forecast, proved by deaths."""

import contextlib
import json
import os
import random
import shutil
import subprocess
import sys

from cases import need
from group_cases import FRESH_MS, GroupCase, Groups
from many import NAMES, Plan, binding
from network_cases import ALL, FULL, quiet
from rig import HERE, Unexpected, wait_for

LOSS_S = 300 if FULL else 20
STILL_MS = 1000
STEPS_A_DEATH = 4
FALLS = 6  # it is unfit for 40 s then


def ticking(folder, groups):
    """Each of them is one ticker, with these settings."""
    shutil.copy(os.path.join(HERE, 'ticker.sh'), folder)
    ticker = {'command': folder + '/ticker.sh', 'restart_threshold': 0, 'parameters': {'LOG': folder + '/groups.log', 'STOP_S': 0}}
    return json.dumps({name: {**settings, 'resources': {'it': ticker}} for name, settings in groups.items()})


def living(rig):
    """The node of each group that has just written."""
    with open(rig.folder + '/groups.log', 'rb') as log:
        log.seek(max(0, os.fstat(log.fileno()).st_size - 65536))
        lines = [line.split() for line in log.read().decode().split('\n')[1:-1]]
    since_us = (rig.now() - FRESH_MS + rig.real + rig.began) * 1000
    return {resource.partition('.')[0]: node for us, node, resource, word, _ in lines if word == 'lives' and int(us) > since_us}


def begin(rig):
    open(rig.folder + '/groups.log', 'a', encoding='utf-8').close()
    rig.start_all()
    rig.wait_view(sorted(rig.nodes))
    wait_for(lambda: all('nodes' in (node.status() or {}) for node in rig.nodes.values()), rig.limit(), 'quorum-api on all nodes')


# ------------------------------------------------ a bad cable

def bad_cable(percent, on_leader):
    def run(rig, note):
        begin(rig)
        names = [node.name for node in rig.nodes.values()]
        wait_for(lambda: living(rig) == {name: name for name in names}, rig.limit(), 'a group on each node')
        leader = rig.settle()
        sick = leader.name if on_leader else next(name for name in reversed(names) if name != leader.name)
        rig.networks.switch.nft(*('add rule bridge faults forward %s "%s.*" meta protocol ip numgen random mod 100 < %d drop'
                                  % (way, sick, percent) for way in ('iifname', 'oifname')))
        since = rig.fault('%s loses %d %% of its packets' % (sick, percent))
        quiet(rig, since, LOSS_S * 1000, lambda: True)
        end, lines, longest = rig.now(), rig.said('lives', since), 0
        for name in set(names) - {sick}:
            times = [since, *(line.at for line in lines if line.group == name and line.node == name), end]
            longest = max(longest, *(b - a for a, b in zip(times, times[1:])))
            need(longest < STILL_MS, 'the service of %s has stood still for %.0f ms' % (name, longest))
        if len(names) == 2 and percent == 50:
            wait_for(lambda: 'on network 0 has lost' in leader.ctl('status')[1], rig.limit(), 'the link to be named')
        note('longest gap %.0f ms' % longest)
    return run


def add_cable_cases():
    """With the default times."""
    for nodes in (2, 3, 5) if FULL else (2,):
        own = {NAMES[i]: {'preferred_owners': [NAMES[i]]} for i in range(1, nodes + 1)}
        plan = Plan(nodes, 'node_and_witness' if nodes == 2 else 'node_majority', family=4, renew_ms=3000, delay_ms=650,
                    groups=lambda folder, groups=own: ticking(folder, groups))
        for percent in (10, 30, 50) if FULL else (50,):
            for on_leader in (True, False) if FULL else (True,):
                ALL.append(GroupCase('a bad cable of %s loses %d %%: no service of another node stands still [%s]' % (
                    'the leader' if on_leader else 'a member', percent, plan), plan, bad_cable(percent, on_leader)))


# ------------------------------------------------ flapping

def resume_ends_flapping(rig, _):
    begin(rig)
    alpha, gamma = rig.nodes[1], rig.nodes[3]
    for _ in range(FALLS):
        at = rig.isolate(gamma.number)
        gamma.wait_line('the lease is over', rig.limit(), at)
        rig.wait_view([1, 2])
        at = rig.mend_all()
        wait_for(lambda t=at: gamma.views(t), rig.limit(), 'gamma to be back')
        wait_for(lambda: gamma.status()['quorum']['quorate'], rig.limit(), 'its lease')
    wait_for(lambda: alpha.status()['nodes'][2]['unfit'] == 'flaps', rig.limit(), 'gamma to be unfit')
    at = rig.now()
    status, said = alpha.ctl('node', 'resume', 'gamma')
    need(status == 0 and 'counts as fit again' in said, said)
    need(gamma.find_line('this node is fit again', at), 'it is still unfit')
    need(not alpha.status()['nodes'][2]['paused'], 'it was left paused')


ALL.append(GroupCase('a node that has dropped out too often is unfit until it is resumed',
                     Plan(3, groups=lambda folder: ticking(folder, {'home': {'owners': ['alpha']}})), resume_ends_flapping))


# ------------------------------------------------ no witness, no socket

def standby_without_witness(rig, _):
    def all_say(words):
        return all(words in node.ctl('why', 'home')[1] for node in rig.nodes.values())
    begin(rig)
    owner = rig.settle()
    standby, = (node for node in rig.nodes.values() if node is not owner)
    wait_for(lambda: living(rig), rig.limit(), 'the group')
    owner.ctl('group', 'move', 'home', owner.name)  # refused if it is there
    wait_for(lambda: all_say('goes to ' + standby.name), rig.limit(), 'a node to go to')
    rig.isolate(standby.number, lans=False, far=True)
    wait_for(lambda: all_say('no node to go to: the witness does not answer node ' + standby.name), rig.limit(), 'none')
    status, said = owner.ctl('status')
    need(status == 1 and 'could take over' not in said and 'survives' not in owner.ctl('why')[1], said)
    rig.mend_all()
    wait_for(lambda: all_say('goes to ' + standby.name), rig.limit(), 'that node again')


ALL.append(GroupCase('no failover is promised to a standby that does not reach the witness',
                     Plan(2, 'node_and_witness', groups=lambda folder: ticking(folder, {'home': {}})), standby_without_witness))


def run_dir_is_repaired(rig, _):
    begin(rig)
    alpha = rig.nodes[1]
    wait_for(lambda: living(rig) == {'home': 'alpha'}, rig.limit(), 'the group')
    for number, gone in enumerate(('run/control.sock', 'run')):
        at = rig.now()
        os.rename(os.path.join(alpha.folder, gone), '%s/gone%d' % (alpha.folder, number))
        alpha.wait_line('was removed, and is made again', rig.limit(), at)
        wait_for(lambda: 'online on alpha' in alpha.ctl('status')[1], rig.limit(), 'its status')
    status, said = alpha.ctl('group', 'restart', 'home')
    need(status == 0, said)


ALL.append(GroupCase('a node makes its socket and its run_dir again',
                     Plan(3, groups=lambda folder: ticking(folder, {'home': {'owners': ['alpha']}})), run_dir_is_repaired))


# ------------------------------------------------ no memory

STALL = '''import os, select, sys, time
file = os.open(sys.argv[1], os.O_WRONLY)
print(flush=True)
while not select.select([0], [], [], 0.02)[0]:
    os.pwrite(file, b'some avg10=99.00 avg60=99.00 avg300=99.00 total=%020d' % (time.monotonic() * 1e6), 0)
'''


def set_available(node, kib):
    with open(os.open(node.folder + '/meminfo', os.O_WRONLY | os.O_CREAT, 0o644), 'w', encoding='utf-8') as file:
        file.write('MemTotal: 1000000 kB\nMemAvailable: %7d kB\nSwapFree: 0 kB\n' % kib)


class Memories(Groups):
    """Each node has its own files for what the kernel says of its memory; `vm-test/run sick` fills real memory."""

    def mounting(self, node):
        set_available(node, 500000)  # a node that starts with less is passed over at first
        with open(node.folder + '/pressure', 'w', encoding='utf-8') as file:
            file.write('some avg10=0.00 avg60=0.00 avg300=0.00 total=0\n')
        return [*binding(node.folder + '/meminfo', '/proc/meminfo'), *binding(node.folder + '/pressure', '/proc/pressure/memory')]


@contextlib.contextmanager
def stalled(node):
    """Some process waits for memory. Like the kernel's, the count goes on however busy the machine is."""
    set_available(node, 1000)
    with subprocess.Popen(['chrt', '--rr', '1', sys.executable, '-Sc', STALL, node.folder + '/pressure'],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as counter:
        need(counter.stdout.readline(), 'the counter of stalls has not started')
        yield


class MemoryCase(GroupCase):
    def open(self, _):
        return Memories(self.plan)


def no_memory(rig, _):
    begin(rig)
    alpha, beta = rig.nodes[1], rig.nodes[2]
    wait_for(lambda: living(rig) == {'home': 'alpha'}, rig.limit(), 'the group')
    wait_for(lambda: beta.api('GET', '/v1/groups')['groups'][0]['failover'], rig.limit(), 'a node to go to')
    since = rig.now()
    need(alpha.status()['view']['leader']['id'] == 1, 'alpha does not lead')
    with contextlib.ExitStack() as on_beta:
        on_beta.enter_context(stalled(beta))
        with stalled(alpha):
            wait_for(lambda: [node['unfit'] for node in alpha.status()['nodes']] == ['no-exec', 'no-exec', None],
                     rig.limit(), 'both to be unfit')
            quiet(rig, rig.now(), 2 * rig.times.takeover, lambda: living(rig) == {'home': 'alpha'})
            need(not alpha.views(since), 'alpha has risked its group for a new view')
            said = alpha.ctl('why', 'home')[1]
            need('node alpha has run out of memory' in said, said)
            on_beta.close()
            wait_for(lambda: living(rig) == {'home': 'beta'}, rig.limit(), 'the group to move')
            wait_for(lambda: 'has run out of memory' in beta.ctl('history')[1], rig.limit(), 'the reason')
    wait_for(lambda: not alpha.status()['nodes'][0]['unfit'], rig.limit(), 'alpha to be fit again')


ALL.append(MemoryCase('a group leaves a node without memory as soon as another owner has some', Plan(
    3, groups=lambda folder: ticking(folder, {'home': {'owners': ['alpha', 'beta'], 'preferred_owners': ['alpha']}})), no_memory))


# ------------------------------------------------ a reboot in maintenance

def start_in_maintenance(rig, _):
    begin(rig)
    alpha, beta = rig.nodes[1], rig.nodes[2]
    wait_for(lambda: living(rig) == {'home': 'beta'}, rig.limit(), 'the group')
    need(alpha.ctl('maintenance', 'on', 'beta')[0] == 0, 'no maintenance')
    at, _ = beta.power_off()
    beta.start()
    wait_for(lambda: beta.views(at), rig.limit(), 'beta to be back')
    wait_for(lambda: beta.api('GET', '/v1/groups')['groups'][0]['left_alone'], rig.limit(), 'its report')
    for node in (beta, alpha):
        status, said = node.ctl('group', 'start', 'home')
        need(status != 0 and 'until "quorumctl maintenance off beta --group home"' in said, said)
        said = node.ctl('why', 'home')[1]
        need('not a member' not in said, said)


ALL.append(GroupCase('a start does not wait for a group that a reboot has stopped in maintenance',
                     Plan(3, groups=lambda folder: ticking(folder, {'home': {'owners': ['beta']}})), start_in_maintenance))


# ------------------------------------------------ two nodes report one group

PROBED = '''#!/bin/sh
case $1 in
start) : >"$0.$QUORUMD_NODE" ;;
stop) rm -f "$0.$QUORUMD_NODE" ;;
monitor) while [ -e "$0.hold.$QUORUMD_NODE" ]; do sleep 0.05; done; [ -e "$0.$QUORUMD_NODE" ] || exit 7 ;;
esac
'''


def probed(folder):
    with open(os.open(folder + '/probed', os.O_WRONLY | os.O_CREAT, 0o755), 'w', encoding='utf-8') as script:
        script.write(PROBED)
    return json.dumps({'home': {'preferred_owners': ['gamma'], 'script': folder + '/probed',
                                'looks_alive_interval': '1h', 'is_alive_interval': '1h'}})


def probe_hides_nothing(rig, _):
    def shown(node):
        return node.api('GET', '/v1/groups')['groups'][0]

    def is_told():
        group = shown(alpha)
        return group['told_by'] == 'gamma' and group['since_unix_ms'] == shown(gamma)['since_unix_ms']
    begin(rig)
    alpha, beta, gamma = rig.nodes.values()
    wait_for(lambda: shown(gamma)['here'] == 'online', rig.limit(), 'the group')
    wait_for(is_told, rig.limit(), 'the report of gamma')
    open(rig.folder + '/probed.hold.beta', 'w', encoding='utf-8').close()
    beta.power_off()
    beta.start()
    wait_for(lambda: shown(alpha)['told_by'] != 'gamma', rig.limit(), 'the report of the probe')
    os.unlink(rig.folder + '/probed.hold.beta')
    wait_for(is_told, rig.limit(), 'what gamma has said')


ALL.append(GroupCase('what an owner says of its group is shown again after a standby has probed it', Plan(3, groups=probed),
                     probe_hides_nothing))


# ------------------------------------------------ the forecast

RELATED = {'free': {}, 'base': {'owners': ['alpha', 'beta']}, 'user': {'after': 'base'},
           'rival': {'apart': 'free', 'owners': ['beta', 'gamma']}, 'home': {'owners': ['gamma']}}


def order(rig, draw):
    """Any of them may be refused."""
    present = [node for node in rig.nodes.values() if node.present()]
    group, name = draw.choice(list(RELATED)), draw.choice(present).name
    words = draw.choices([['group', 'stop', group], ['group', 'start', group], ['group', 'move', group, name],
                          ['resource', 'fail', group + '.it'], ['group', 'reset', group], ['node', 'pause', name],
                          ['node', 'pause', name, '--drain'], ['node', 'resume', name], ['maintenance', 'on', name],
                          ['maintenance', 'off', name]], [1, 4, 2, 2, 2, 1, 1, 6, 1, 6])[0]
    rig.fault(' '.join(words))
    draw.choice(present).ctl(*words, limit_s=120)


def forecast(rig):
    """(node, failover) by group, once the groups rest and all nodes say the same; else None."""
    said = []
    for node in (node for node in rig.nodes.values() if node.present()):
        status = node.status()
        if not status or not status['quorum']['quorate'] or status['quorum']['changing']:
            return None
        groups = node.api('GET', '/v1/groups')['groups']
        if any(g['pending'] and not g['maintenance'] for g in groups):
            return None
        said.append({g['name']: (g['node'], g['failover'] and (g['failover']['to'], g['failover']['none_because']))
                     for g in groups if g['state'] == 'online'})
    is_known = all(failover and failover != (None, None) for _, failover in said[0].values())
    return (said[0],) if is_known and all(other == said[0] for other in said) else None


def prove_by_death(rig, draw, counts):
    rig.settle()
    said, = wait_for(lambda: forecast(rig), rig.limit(), 'one forecast on all nodes')
    owners = sorted({node for node, _ in said.values()})
    if not owners:
        return
    name = draw.choice(owners)
    victim = next(node for node in rig.nodes.values() if node.name == name)
    lost = {group: failover[1] for group, (node, failover) in said.items() if node == name}
    at, _ = victim.power_off()

    def elsewhere():
        return {group for group, node in living(rig).items() if group in lost and node != name}
    promised = {group for group, none_because in lost.items() if none_because is None}
    try:
        wait_for(lambda: promised <= elsewhere(), rig.limit(), 'the failover')
        quiet(rig, at, 2 * rig.times.takeover, lambda: elsewhere() <= promised)
    except Unexpected:
        need(False, '%s has died, and %s run elsewhere; the status was: %s' % (name, sorted(elsewhere()), said))
    for none_because in lost.values():
        counts[none_because or 'a node'] = counts.get(none_because or 'a node', 0) + 1
    if sum(node.present() for node in rig.nodes.values()) < 2 or draw.random() < 0.7:
        rig.start_all([number for number, node in rig.nodes.items() if not node.present()])
    rig.wait_view([number for number, node in rig.nodes.items() if node.present()])


def forecasts(seed, steps):
    def run(rig, note):
        draw, counts = random.Random(seed), {}
        begin(rig)
        wait_for(lambda: len(living(rig)) == len(RELATED), rig.limit(), 'all groups')
        for step in range(1, steps + 1):
            if step % STEPS_A_DEATH == 0:
                prove_by_death(rig, draw, counts)
            else:
                order(rig, draw)
        need(counts, 'no forecast was put to the proof')
        note('proved: %s' % ', '.join('%s %d' % each for each in sorted(counts.items())))
    return run


def add_forecast_cases():
    """FULL=1: a thousand steps in all."""
    plan = Plan(3, groups=lambda folder: ticking(folder, RELATED))
    for seed, steps in [(seed, 100) for seed in range(1, 11)] if FULL else [(5, 8)]:
        ALL.append(GroupCase('a group fails over if, and only if, the status has named a node for it [seed %d, %d steps]' % (
            seed, steps), plan, forecasts(seed, steps)))


add_forecast_cases()
add_cable_cases()
