# SPDX-License-Identifier: Apache-2.0
"""How failover managers fail their users: a scenario each, with what is right. A minute of theirs is a second here.
Group g is a disk, a file system, an address and a service, each of which needs the one before; h is a resource alone."""

import json
import os
import shutil
import signal
import subprocess
import threading

import machine
import space
from cases import need
from group_cases import Groups
from many import OVERDUE, Plan
from network_cases import NetworkCase, ALL, quiet
from rig import HERE, TOP, wait_for
from voter_cases import apply

HELD = 'it failed on every node that may run it'
CRASH_PERIOD_MS = 6000
CHAIN = ('disk', 'files', 'address', 'service')


def resource(folder, needs=(), parameters=None, **more):
    return {'script': folder + '/resource.sh', 'needs': list(needs), 'start_timeout': '20s', 'stop_timeout': '20s',
            'check_timeout': '1s', 'looks_alive_interval': '300ms', 'is_alive_interval': '500ms', 'restart_delay': '50ms',
            'restart_threshold': 2, 'parameters': {'RIG': folder, **(parameters or {})}, **more}


def usual(folder, parameters=None, chain=CHAIN, nodes=3, **more):
    """The groups. parameters: of the resources that it names; more: keys of all resources."""
    resources = {name: resource(folder, chain[:i][-1:], (parameters or {}).get(name), **more)
                 for i, name in enumerate(chain)}
    return {'g': {'preferred_owners': ['alpha', 'beta', 'gamma'][:nodes], 'resources': resources},
            'h': {'preferred_owners': ['alpha', 'beta', 'gamma'][:nodes], 'resources': {'one': resource(folder, **more)}}}


class Scenario(Groups):
    def __init__(self, plan):
        super().__init__(plan)
        self.strangers = []  # process ids of what no quorumd has started

    def close(self):
        machine.signal_all(self.strangers, signal.SIGKILL)
        super().close()

    def build(self):
        shutil.copy(os.path.join(HERE, 'resource.sh'), self.folder)
        super().build()

    def first(self, what, text):
        """Done before an action of a resource: `what` is RESOURCE.ACTION or RESOURCE.ACTION.NODE. None: no more."""
        path = os.path.join(self.folder, what)
        if text is None:
            os.unlink(path)
        else:
            with open(path + '.new', 'w', encoding='utf-8') as out:
                out.write(text + '\n')
            os.rename(path + '.new', path)

    def shown(self, group, node=None):
        """What a node says of it: that one, or the leader."""
        if node is None:
            found = self.leader()
            node = found and found[0]
        groups = node.api('GET', '/v1/groups').get('groups', []) if node and node.status() else []  # quorum-api may start late
        return next((g for g in groups if g['name'] == group), {'state': None, 'node': None, 'text': '', 'reason': '', 'why': ''})

    def wait_online(self, group, on=None, but=None):
        """Name of the node where it is online, which is `on`, and not `but`."""
        def look():
            found = self.shown(group)
            there = found['node']
            return there if found['state'] == 'online' and there != but and on in (None, there) else None
        return wait_for(look, self.limit(), '%s online%s' % (group, ' on ' + on if on else ''))

    def up(self, only=None):
        self.start_all(only)
        self.wait_view(sorted(only or self.nodes))
        for group in ('g', 'h'):
            self.wait_online(group)
        self.settle()
        return self.now()

    def pid(self, node, name):
        with open('%s/pid.%s.%s' % (self.folder, node, name), encoding='utf-8') as f:
            return int(f.read())

    def done(self, since=0.0, group='g'):
        """What was done: ('start', 'service', 'alpha') and so on."""
        return [(e.word, e.resource.partition('.')[2], e.node) for e in self.said(since=since, group=group)
                if e.word in ('start', 'stop')]

    def started(self, since=0.0, group='g'):
        return [(name, node) for word, name, node in self.done(since, group) if word == 'start']

    def judged(self):
        """A resource never runs twice, and starts and stops have their order."""
        wrong, runs = [], {node.name: set() for node in self.nodes.values()}
        ends = [(at, words.split()[0], None) for at, words in self.faults if words.endswith(' is dead')]
        for at, node, e in sorted(ends + [(e.at, e.node, e) for e in self.said()], key=lambda one: one[0]):
            there, word = runs[node], e and e.word
            name = e and e.resource.partition('.')[2]
            below = CHAIN[:CHAIN.index(name)] if name in CHAIN else ()
            above = CHAIN[CHAIN.index(name) + 1:] if name in CHAIN else ()
            if e is None:
                there.clear()
            elif word == 'twice' or word == 'start' and set(below) - there or word == 'stop' and set(above) & there:
                wrong.append('%.0f ms: %s of %s on %s, where %s run' % (at, word, name, node, sorted(there)))
            elif word == 'started':
                there.add(name)
            elif word == 'stop':
                there.discard(name)
        return wrong[:10]


class ScenarioCase(NetworkCase):
    def open(self, _):
        return Scenario(self.plan)


def cmdline(pid):
    try:
        with open('/proc/%d/cmdline' % pid, encoding='utf-8') as f:
            return f.read().split('\0')[:-1]
    except OSError:
        return []


def groups_of(make):
    return lambda folder: json.dumps(make(folder))


def scenario(number, sentence, make=usual, nodes=3, model='node_majority', **more):
    def add(run):
        ALL.append(ScenarioCase('scenario %d: %s' % (number, sentence), Plan(nodes, model, groups=groups_of(make), **more), run))
        return run
    return add


def change(rig, before, after):
    """The groups of the configuration; what quorumctl says that it changes."""
    node = next(n for n in rig.nodes.values() if n.present())
    text = node.text().replace(json.dumps(before), json.dumps(after))
    with open(rig.folder + '/wanted.yaml', 'w', encoding='utf-8') as out:
        out.write(text)
    said = node.ctl('config', 'diff', out.name)[1]
    apply(rig, node, text)
    return said


# ------------------------------------------------ order, starts and stops

ADDRESS, OTHER = 'fd00:1::77', 'fd00:1::78'


def with_address(folder):
    return usual(folder, {'address': {'ADDRESS': ADDRESS}})


@scenario(1, 'an address that was deleted by hand is set again, below it nothing is touched', with_address)
def hole(rig, note):
    rig.up()
    alpha = rig.nodes[1]
    before = rig.pid('alpha', 'g.service')
    at = rig.now()
    alpha.space.ip('addr del %s/64 dev lan0' % ADDRESS)
    wait_for(lambda: ('service', 'alpha') in rig.started(at), rig.limit(), 'another start of the service')
    rig.wait_online('g', 'alpha')
    did = rig.done(at)
    need(did == [('stop', 'service', 'alpha'), ('stop', 'address', 'alpha'), ('start', 'address', 'alpha'),
                 ('start', 'service', 'alpha')], 'done: %s' % did)
    need(rig.pid('alpha', 'g.service') != before, 'the service was not started again')
    shown = rig.shown('g', alpha)
    need(shown['culprit'] == 'address', 'it says: %s' % shown)
    note('after %.0f ms; %s' % (rig.said('start', at)[0].at - at, shown['reason']))


@scenario(2, 'a service that ignores its stop is killed, and the group moves', lambda folder: usual(folder, stop_timeout='2s'))
def stubborn(rig, note):
    rig.first('g.service.start.alpha', "trap '' TERM")
    rig.first('g.service.stop.alpha', "trap '' TERM; sleep 1000")
    rig.up()
    kept = rig.pid('alpha', 'h.one')
    at = rig.now()
    done = rig.nodes[2].ctl('group', 'move', 'g', '--to', 'beta')
    need(done[0] == 0, 'group move: %s' % (done,))
    rig.wait_online('g', 'beta')
    need(rig.pid('alpha', 'h.one') == kept and not rig.done(at, 'h'), 'h was disturbed')
    stops = [name for word, name, node in rig.done(at) if word == 'stop' and node == 'alpha']
    need([s for i, s in enumerate(stops) if s not in stops[:i]] == list(reversed(CHAIN)), 'stopped: %s' % stops)
    note('on beta after %.0f ms' % (rig.said('started', at)[-1].at - at))
    found = rig.nodes[1].find_line(r'g: service: .*(stop took longer than 2 s.*)', at)
    need(found, 'nobody says that the stop was forced')
    note(found[1].group(1))


@scenario(3, 'a service that starts on no node: three starts on each, then it is held')
def nowhere(rig, note):
    rig.up()
    rig.first('g.service.start', 'echo "line 7: no such option"; exit 1')
    at = rig.now()
    os.kill(rig.pid('alpha', 'g.service'), signal.SIGKILL)
    wait_for(lambda: rig.shown('g')['state'] == 'failed' or rig.shown('g')['why'].startswith('it failed on every'),
             2 * rig.limit(), 'g to be held')
    nodes = [node for name, node in rig.started(at) if name == 'service']
    note('starts: %s' % {n: nodes.count(n) for n in nodes})
    need(nodes == sorted(nodes) and all(0 < nodes.count(n.name) <= 3 for n in rig.nodes.values()), 'started on %s' % nodes)
    for node in rig.nodes.values():
        need('exit status 1' in rig.shown('g', node)['reason'], '%s says: %s' % (node.name, rig.shown('g', node)))
    note(rig.shown('g')['text'])
    count = len(rig.started(at))
    quiet(rig, rig.now(), 2000, lambda: len(rig.started(at)) == count)
    rig.first('g.service.start', None)
    done = rig.nodes[2].ctl('group', 'reset', 'g')
    need(done[0] == 0 and rig.wait_online('g'), 'group reset: %s' % (done,))


def crashing(folder):
    return usual(folder, restart_period='%dms' % CRASH_PERIOD_MS)


@scenario(4, 'every start succeeds and every time it crashes: three starts on each node, then it is held', crashing)
def crashes(rig, note):
    rig.first('g.service.start', "work='sleep 0.2'")
    rig.start_all()
    wait_for(lambda: rig.shown('g').get('why') == HELD, 2 * rig.limit(), 'g to be held')
    nodes = [node for name, node in rig.started() if name == 'service']
    order = ['alpha', 'beta', 'gamma']
    need(nodes == sorted(nodes, key=order.index), 'started on %s' % nodes)
    for node in order:  # a failure counts for restart_period: the last three are the first that lie within it
        ends = [e.at for e in rig.said('stop', group='g') if e.node == node and e.resource == 'g.service']
        spans = [third - first for first, third in zip(ends, ends[2:])]
        need([span < CRASH_PERIOD_MS for span in spans] == [False] * (len(spans) - 1) + [True],
             'on %s it has crashed at %s ms' % (node, [round(at) for at in ends]))
    last = max(e.at for e in rig.said('started', group='g') if e.node == 'alpha')

    def held():
        """it is not started again"""
        return len([name for name, _ in rig.started() if name == 'service']) == len(nodes)
    quiet(rig, last, CRASH_PERIOD_MS + 2000, held)
    note(rig.shown('g')['text'])


def forgetful(folder):
    return usual(folder, restart_period='3s', stop_timeout='1s')


@scenario(5, 'failures expire, a stop that failed does not', forgetful)
def expires(rig, note):
    rig.up()

    def crash_twice():
        """It is started again in place, both times."""
        for _ in range(2):
            at = rig.now()
            os.kill(rig.pid('alpha', 'g.service'), signal.SIGKILL)
            wait_for(lambda since=at: rig.said('started', since, 'g'), rig.limit(), 'another start')
            need(rig.wait_online('g') == 'alpha', 'it has moved')
        return rig.now()

    rig.first('h.one.monitor', 'exit 0')
    done = rig.nodes[2].ctl('group', 'move', 'h', '--to', 'beta')
    need(done[0] != 0, 'a stop that nobody proved is called good: %s' % (done,))
    at = crash_twice()

    def rests():
        """nothing is started or stopped"""
        return not rig.done(at) and rig.shown('h')['state'] == 'stuck' and not rig.started(at, 'h')
    quiet(rig, at, 3500, rests)
    crash_twice()
    note(rig.shown('h', rig.nodes[1])['text'])
    need(not [node for _, node in rig.started(group='h') if node != 'alpha'], 'h was started elsewhere')
    rig.first('h.one.monitor', None)
    note('h is on %s when it has ended' % rig.wait_online('h', but='alpha'))


@scenario(6, 'two checks that take too long are no failure', lambda folder: usual(folder, slow_checks=2))
def slow(rig, note):
    rig.up()
    rig.first('slow', '2')
    at, pid = rig.now(), rig.pid('alpha', 'g.service')
    rig.first('g.service.monitor', 'n=$(cat "$RIG/slow"); if [ "$n" = 0 ]; then say checked; else '
              'echo $((n - 1)) >"$RIG/slow"; sleep 100; fi')
    found = rig.nodes[1].wait_line(r'g: service: .*(monitor took longer than 1 s.*)', rig.limit(), at)
    wait_for(lambda: len(rig.said('checked', at)) > 1, rig.limit(), 'checks as ever')
    need(rig.pid('alpha', 'g.service') == pid and not rig.done(at), 'done: %s' % rig.done(at))
    note(found[1].group(1))


# ------------------------------------------------ started by others

def by_hand(rig, node, group, names, action='start'):
    """As an administrator does it."""
    for name in names:
        subprocess.run([*rig.nodes[node].space.within(), rig.folder + '/resource.sh', action], check=True,
                       stdin=subprocess.DEVNULL, preexec_fn=machine.end_with_parent,
                       env={**os.environ, 'QUORUMD_GROUP': group, 'QUORUMD_RESOURCE': name, 'RIG': rig.folder,
                            'QUORUMD_NODE': rig.nodes[node].name})
        if action == 'start':
            rig.strangers.append(rig.pid(rig.nodes[node].name, '%s.%s' % (group, name)))


@scenario(7, 'what runs when the cluster begins is stopped first, and then started once')
def before_all(rig, note):
    by_hand(rig, 2, 'g', CHAIN)
    at = rig.now()
    rig.up()
    rig.wait_online('g', 'alpha')
    need(sorted(rig.started(at)) == sorted((name, 'alpha') for name in CHAIN), 'started: %s' % rig.started(at))
    found = rig.nodes[2].find_line('g: .*(found running.*)', at)
    need(found, 'nobody says that it was found running')
    note(found[1].group(1))


@scenario(8, 'a copy that a machine starts at its boot is stopped, the group is not')
def at_boot(rig, note):
    rig.up()
    rig.nodes[1].power_off()
    rig.wait_online('g', but='alpha')
    rig.wait_online('h', but='alpha')
    at, where = rig.now(), rig.shown('g')['node']
    kept = [rig.pid(where, 'g.' + name) for name in CHAIN]
    for name in CHAIN:
        rig.first('g.%s.start.alpha' % name, 'lock=$RIG/own.' + name)
    by_hand(rig, 1, 'g', CHAIN)
    rig.nodes[1].start()
    rig.wait_view([1, 2, 3])
    wait_for(lambda: ('stop', 'disk', 'alpha') in rig.done(at), rig.limit(), 'the end of the copy')
    rig.settle()
    need([rig.pid(where, 'g.' + name) for name in CHAIN] == kept, 'g was disturbed')
    rig.wait_online('g', where)


@scenario(30, 'a service that is stopped with its own command is started again, and the log says how to stop it')
def own_command(rig, note):
    rig.up()
    at = rig.now()
    by_hand(rig, 1, 'g', ['service'], 'stop')
    wait_for(lambda: rig.said('started', at), rig.limit(), 'another start')
    need(rig.wait_online('g') == 'alpha' and rig.started(at) == [('service', 'alpha')], 'started: %s' % rig.started(at))
    found = rig.nodes[1].find_line('g: service: (.*quorumctl group stop g.*)', at)
    need(found, 'nobody says how to stop it: %s' % rig.shown('g', rig.nodes[1]))
    note(found[1].group(1))


# ------------------------------------------------ moves and nodes

WAITS = 'until [ -e "$RIG/go" ]; do sleep 0.05; done'


@scenario(12, 'the old node returns in the middle of the recovery: it goes on where it has begun')
def returns(rig, note):
    rig.up()
    rig.first('g.service.start.beta', WAITS)
    at, _ = rig.nodes[1].power_off()
    wait_for(lambda: ('service', 'beta') in rig.started(at), rig.limit(), 'the start on beta')
    rig.nodes[1].start()
    rig.wait_view([1, 2, 3])
    rig.settle()
    wait_for(lambda: rig.shown('g')['state'] == 'online pending', rig.limit(), 'the start on beta to go on')
    rig.first('go', '')
    rig.wait_online('g', 'beta')
    need(rig.started(at) == [(name, 'beta') for name in CHAIN], 'started: %s' % rig.started(at))


@scenario(16, 'a group is deleted while its node is being declared dead', renew_ms=3000)
def deleted(rig, note):
    rig.up()
    everything = usual(rig.folder)
    only = {'h': everything['h']}
    at, _ = rig.nodes[1].power_off()
    rig.wait_view([2, 3])  # before that nobody can change anything
    change(rig, everything, only)
    note('deleted %.0f ms after the death' % (rig.now() - at))
    rig.wait_online('h', but='alpha')
    rig.nodes[1].start()
    rig.wait_view([1, 2, 3])
    rig.settle()
    need(not rig.started(at), 'started: %s' % rig.started(at))
    need(rig.shown('g')['state'] is None, 'it is still there: %s' % rig.shown('g'))
    apply(rig, rig.nodes[2], rig.nodes[2].text())
    rig.wait_online('g', 'alpha')
    note('and another one of that name is made')


@scenario(19, 'the target of a planned move dies before it has begun')
def target_dies(rig, note):
    rig.up()
    rig.first('g.disk.stop.alpha', WAITS)
    at = rig.now()
    move = threading.Thread(target=lambda: said.append(rig.nodes[3].ctl('group', 'move', 'g', '--to', 'beta')))
    said = []
    move.start()
    wait_for(lambda: ('stop', 'disk', 'alpha') in rig.done(at), rig.limit(), 'the stop on alpha')
    death, _ = rig.nodes[2].power_off()
    rig.first('go', '')
    there = rig.wait_online('g', but='beta')
    took = [e.at for e in rig.said('started', at, 'g')][-1] - death
    note('online on %s %.0f ms after the death' % (there, took))
    move.join()
    need(said[0][0] != 0 and there in said[0][1], 'group move: %s' % said)
    note('group move: ' + said[0][1].replace('\n', ' / '))


@scenario(26, 'a start that takes long is waited for, and others are not kept waiting')
def recovery(rig, note):
    rig.up()
    rig.first('g.service.start', WAITS)
    at, _ = rig.nodes[1].power_off()
    wait_for(lambda: ('service', 'beta') in rig.started(at), rig.limit(), 'the start on beta')
    other = rig.wait_online('h')
    crash = rig.now()
    os.kill(rig.pid(other, 'h.one'), signal.SIGKILL)
    wait_for(lambda: rig.said('started', crash, 'h'), rig.limit(), 'another start of h')
    note('h started again after %.0f ms' % (rig.said('started', crash, 'h')[0].at - crash))
    rig.wait_online('h', other)
    shown = rig.shown('g', rig.nodes[2])
    need(shown['state'] == 'online pending', 'g is %s' % shown)
    note(shown['text'])
    rig.first('go', '')
    rig.wait_online('g', 'beta')
    need(rig.started(at) == [(name, 'beta') for name in CHAIN], 'started: %s' % rig.started(at))


@scenario(27, 'all nodes lose power, and the network comes last: each group is started once')
def power_cut(rig, note):
    rig.up()
    for node in rig.nodes.values():
        node.power_off()
    rig.cut_all_lans()
    at = rig.now()
    rig.start_all()
    wait_for(lambda: all(n.status() for n in rig.nodes.values()), rig.limit(), 'nodes that answer')

    def alone():
        """nothing is started"""
        return not rig.started(at) and not rig.started(at, 'h')
    quiet(rig, rig.now(), 3 * rig.times.takeover, alone)
    mended = rig.now()
    rig.mend_all()
    rig.wait_online('g')
    rig.wait_online('h')
    rig.settle()
    need(sorted(name for name, _ in rig.started(at)) == sorted(CHAIN) and len(rig.started(at, 'h')) == 1,
         'started: %s' % rig.started(at))
    late = [n.name for n in rig.nodes.values() if n.find_line(OVERDUE) or not n.works()]
    need(not late, 'stops were late on %s' % ' '.join(late))
    note('online %.0f ms after the network' % (rig.said('started', mended, 'g')[-1].at - mended))


@scenario(28, 'one of two nodes never comes back: the other one waits as long as it must, and goes on',
          lambda folder: usual(folder, nodes=2), 2, 'node_and_disk')
def never_back(rig, note):
    rig.up()
    done = rig.nodes[1].ctl('group', 'move', 'g', '--to', 'beta')
    need(done[0] == 0, 'group move: %s' % (done,))
    rig.settle()
    for node in rig.nodes.values():
        node.power_off()
    at = rig.now()
    rig.nodes[1].start()
    rig.wait_online('g', 'alpha')
    note('online after %.0f ms' % (rig.said('started', at, 'g')[-1].at - at))
    note(rig.nodes[1].ctl('why')[1].replace('\n', ' / '))


# ------------------------------------------------ changes of the configuration

def with_second(folder):
    return usual(folder, {'address': {'ADDRESS': ADDRESS}, 'second': {'ADDRESS': OTHER}},
                 (*CHAIN[:-1], 'second', 'service'))


def addresses(rig, node):
    """Which of the two it has."""
    shown = space.asked([*rig.nodes[node].space.within(), 'ip', '-o', 'address'], '')
    return [a for a in (ADDRESS, OTHER) if a + '/' in shown]


def rest_stays(rig, before, at, did):
    """Only that was done since, and what is below is as it was."""
    wait_for(lambda: len(rig.done(at)) >= len(did), rig.limit(), 'all that has to be done')
    rig.wait_online('g', 'alpha')
    need(rig.done(at) == [(*one.split(), 'alpha') for one in did], 'done: %s' % rig.done(at))
    need([rig.pid('alpha', name) for name in ('g.disk', 'g.files', 'h.one')] == before, 'another disk, file system or group')


@scenario(17, 'a resource that is removed while it runs stops, and what needs it; nothing else', with_second)
def removed(rig, note):
    rig.up()
    before = [rig.pid('alpha', name) for name in ('g.disk', 'g.files', 'h.one')]
    need(addresses(rig, 1) == [ADDRESS, OTHER], 'it has %s' % addresses(rig, 1))
    at = rig.now()
    change(rig, with_second(rig.folder), with_address(rig.folder))
    rest_stays(rig, before, at, ('stop service', 'stop second', 'start service'))
    need(addresses(rig, 1) == [ADDRESS], 'it has %s' % addresses(rig, 1))
    names = [r['name'] for r in rig.shown('g', rig.nodes[1])['resources']]
    need(names == list(CHAIN), 'it shows %s' % names)
    note('%.0f ms without the service' % (rig.said('started', at)[-1].at - rig.said('stop', at)[0].at))


@scenario(18, 'an address gets another value while it runs: the old one goes, what is below stays', with_address)
def another_value(rig, note):
    rig.up()
    before = [rig.pid('alpha', name) for name in ('g.disk', 'g.files', 'h.one')]
    at = rig.now()
    said = change(rig, with_address(rig.folder), usual(rig.folder, {'address': {'ADDRESS': OTHER}}))
    rest_stays(rig, before, at, ('stop service', 'stop address', 'start address', 'start service'))
    need([addresses(rig, i) for i in rig.nodes] == [[OTHER], [], []], 'they have %s' % [addresses(rig, i) for i in rig.nodes])
    need('groups.g.resources.address.parameters.ADDRESS: %s -> %s' % (ADDRESS, OTHER) in said, 'it says: ' + said)
    note('%.0f ms without the service' % (rig.said('started', at)[-1].at - rig.said('stop', at)[0].at))


# ------------------------------------------------ surroundings

@scenario(21, 'the data disk is full: a few starts, then the group is held, and each log says why')
def disk_is_full(rig, note):
    rig.first('g.service.start', '/bin/echo data >/dev/full || exit 1')
    rig.start_all()
    wait_for(lambda: rig.shown('g').get('why') == HELD, 2 * rig.limit(), 'g to be held')
    nodes = [node for name, node in rig.started() if name == 'service']
    need(nodes == ['alpha'] * 3 + ['beta'] * 3 + ['gamma'] * 3, 'started on %s' % nodes)
    for node in rig.nodes.values():
        found = node.find_line('g/service: (.*No space left on device)')
        need(found, node.name + ' does not say why')
    note(found[1].group(1))


def clocked(folder):
    return usual(folder, restart_threshold=1, restart_period='7s')


@scenario(22, 'the clock steps an hour: nothing is disturbed, and failures are forgotten when it is time', clocked)
def clock_steps(rig, note):
    library, ahead = rig.folder + '/clock.so', rig.folder + '/ahead'
    subprocess.run(['cc', '-shared', '-fPIC', '-o', library, os.path.join(TOP, 'tests/cli/wall_clock.c'), '-ldl'], check=True)
    for node in rig.nodes.values():
        node.start({'LD_PRELOAD': library, 'QD_WALL_CLOCK': ahead})
    rig.wait_view([1, 2, 3])
    rig.wait_online('g', 'alpha')
    rig.settle()

    def crash():
        at = rig.now()
        os.kill(rig.pid(rig.shown('g')['node'], 'g.service'), signal.SIGKILL)
        wait_for(lambda: rig.said('started', at, 'g'), rig.limit(), 'another start')
        rig.wait_online('g')
        return rig.now()

    def step(seconds):
        """One hour, and a few checks."""
        views = {n.name: len(n.views()) for n in rig.nodes.values()}
        rig.first('ahead', str(seconds))
        at = rig.now()
        wait_for(lambda: len(rig.said('checked', at)) > 3, rig.limit(), 'checks')
        took = rig.said('checked', at)[3].at - at
        need(took > 1000 and not rig.done(at), 'checks came in %.0f ms; done: %s' % (took, rig.done(at)))
        need(views == {n.name: len(n.views()) for n in rig.nodes.values()}, 'another view')
        note('four checks in %.0f ms' % took)

    rig.first('g.service.monitor', 'say checked')
    crash()
    step(3600)
    crash()
    need(rig.wait_online('g') == 'beta', 'the first failure was forgotten at once')
    at = crash()
    step(0)
    quiet(rig, at, 7000, lambda: rig.shown('g')['node'] == 'beta')
    crash()
    need(rig.wait_online('g') == 'beta', 'a failure was not forgotten in time')


NOISE = 'head -c 3000000 /dev/zero | tr "\\0" "x"; sleep 1000 & say checked'


@scenario(29, 'a check that says much and leaves processes behind: none pile up')
def noisy(rig, note):
    rig.up()

    def left():
        return [pid for pid in rig.nodes[1].pids() if cmdline(pid) == ['sleep', '1000']]
    at, pid = rig.now(), rig.pid('alpha', 'g.service')
    rig.first('g.service.monitor', NOISE)
    wait_for(lambda: len(rig.said('checked', at)) > 20, 3 * rig.limit(), 'checks')
    need(len(left()) < 3, '%d processes are left' % len(left()))
    logged = [text.replace('xxx', '') for when, text in rig.nodes[1].lines if when >= at and 'g/service: ' not in text]
    need(rig.pid('alpha', 'g.service') == pid and not rig.done(at), '\n'.join(['done: %s' % rig.done(at), *logged]))
    os.kill(pid, signal.SIGKILL)
    wait_for(lambda: rig.done(at), rig.limit(), 'the end to be noticed')
    note('%d checks, %d processes left, %d lines in the log' % (len(rig.said('checked', at)), len(left()),
                                                               len(rig.nodes[1].lines)))
