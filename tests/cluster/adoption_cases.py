# SPDX-License-Identifier: Apache-2.0
"""quorum-runner and quorumd are killed, hang and are restarted, and the services do not notice. ROUNDS in the environment:
how often in each case."""

import contextlib
import http.client
import json
import os
import select
import signal
import subprocess
import time

import machine
import many
from cases import need
from many import Plan
from network_cases import ALL, NetworkCase, quiet
from rig import TOP, wait_for

ROUNDS = int(os.environ.get('ROUNDS', '2'))
GAP_MS = 2000

# It says every 50 ms that it lives, in one log of all machines, and counts aloud: a broken pipe would end it.
SERVICE = '''import os, sys, time
log = os.open(sys.argv[1], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
for count in range(10 ** 9):
    os.write(log, b'%d %s %d\\n' % (time.time() * 1000, os.environ['QUORUMD_NODE'].encode(), os.getpid()))
    print('count', count, flush=True)
    time.sleep(0.05)
'''
# Like a container, it is no process of its resource: it cannot be suspended.
SCRIPT = '''#!/bin/sh
d=${0%/*}
[ "$1" = monitor ] || echo "$QUORUMD_NODE $1" >>"$d/calls"
case $1 in
start) touch "$d/up.$QUORUMD_NODE" ;;
stop) rm -f "$d/up.$QUORUMD_NODE" ;;
monitor) [ -e "$d/up.$QUORUMD_NODE" ] || exit 7 ;;
esac
'''


def two_groups(folder):
    owners = {'preferred_owners': ['alpha', 'beta']}
    return json.dumps({'web': {**owners, 'command': ['/usr/bin/python3', folder + '/counter.py', folder + '/lives']},
                       'box': {**owners, 'script': folder + '/box.sh', 'looks_alive_interval': '500ms'}})


def comm(pid):
    try:
        with open('/proc/%d/comm' % pid, encoding='utf-8') as f:
            return f.read().strip()
    except OSError:
        return ''


class Adoption(many.Many):
    """alpha has the groups. Its quorumd is started again on a new machine.py; the earlier ones keep what they have."""

    def __init__(self, plan, watchdog):
        super().__init__(plan)
        self.restarted = 1  # another one than alpha, where the case says so
        self.earlier, self.watchdog = [], os.path.join(self.folder, 'watchdog') if watchdog else None

    def build(self):
        for name, text in (('counter.py', SERVICE), ('box.sh', SCRIPT)):
            with open(os.path.join(self.folder, name), 'w', encoding='utf-8') as f:
                f.write(text)
            os.chmod(f.name, 0o755)
        super().build()
        if self.watchdog:
            with open(self.watchdog, 'wb'):
                self.nodes[1].create(self.nodes[1].text() + 'watchdog: required\nwatchdog_device: %s\n' % self.watchdog)

    def close(self):
        for process in self.earlier:
            process.stdin.close()
            process.wait()
        super().close()

    def named(self, name):
        """That node's processes of that name."""
        roots = [*self.earlier, self.nodes[self.restarted].process]
        return [pid for root in roots if root.poll() is None for pid in machine.below(root.pid) if comm(pid) == name]

    def one(self, name, but=None):
        return wait_for(lambda: (found := self.named(name)) and len(found) == 1 and found[0] != but and found[0],
                        self.limit(), 'one ' + name)

    def end_quorumd(self, number):
        """Returns when its last thread has ended, as systemd waits: the first one is a zombie before that."""
        process = os.pidfd_open(self.one('quorumd'))
        try:
            signal.pidfd_send_signal(process, number)
            need(select.select([process], [], [], self.limit() / 1000)[0], 'quorumd does not end')
        finally:
            os.close(process)

    def start_again(self):
        self.earlier.append(self.nodes[self.restarted].process)
        self.nodes[self.restarted].start()

    def read(self, name):
        try:
            with open(os.path.join(self.folder, name), encoding='utf-8') as f:
                return [line.split() for line in f if line.endswith('\n')]
        except FileNotFoundError:
            return []

    def signs(self):
        """(ms, node, process) of each sign of life."""
        return [(int(ms) - self.real - self.began, node, int(pid)) for ms, node, pid in self.read('lives')]

    def wait_life(self, node, since):
        return wait_for(lambda: next((e for e in self.signs() if e[0] > since and e[1] == node), None), self.limit(),
                        'web to live on ' + node)

    def online(self, asked, node):
        try:
            shown = asked.request('GET', '/v1/groups').get('groups', [])
        except (OSError, http.client.HTTPException):  # between two of quorum-api
            return False
        return shown and all((g['state'], g['node']) == ('online', node) for g in shown)

    def wait_online(self, node='alpha'):
        wait_for(lambda: self.online(self.nodes[1], node) and self.online(self.nodes[2], node), self.limit(),
                 'both groups online on ' + node)

    def up(self, only=None):
        self.start_all()
        self.wait_view(sorted(self.nodes))
        self.wait_online()
        self.settle()

    def undisturbed(self, note):
        """Nothing was stopped or started again, web never stood still, and all that it has printed is in the log."""
        self.wait_life('alpha', self.now())
        lives = self.signs()
        need(len({e[1:] for e in lives}) == 1, 'web ran as %s' % sorted({e[1:] for e in lives}))
        need(self.read('calls') == [['alpha', 'start']], 'box was called: %s' % self.read('calls'))
        gap = max(b[0] - a[0] for a, b in zip(lives, lives[1:]))
        need(gap < GAP_MS, 'web stood still for %.0f ms' % gap)
        self.nodes[1].wait_line(r'web/\w+: count %d$' % len(lives), self.limit())
        missed = set(range(len(lives))) - {int(m.group(1)) for _, m in self.nodes[1].all_lines(r'web/\w+: count (\d+)$')}
        need(len(missed) <= ROUNDS, 'lines are lost: %s' % sorted(missed))  # a runner may die with one in its hands
        if self.watchdog:
            with open(self.watchdog, 'rb') as f:
                got = f.read()
            need(got and not got.strip(b'\0'), 'the watchdog got %r' % got.strip(b'\0'))
        note('longest gap %.0f ms, %d lines lost' % (gap, len(missed)))

    def judged(self):
        """A process never lives after a later one has begun."""
        order, wrong = [], []
        for at, node, pid in self.signs():
            if (node, pid) not in order:
                order.append((node, pid))
            if (node, pid) != order[-1]:
                wrong.append('%.0f ms: web lives on %s after it was started on %s' % (at, node, order[-1][0]))
        return wrong[:10]


class AdoptionCase(NetworkCase):
    watchdog = False

    def open(self, _):
        return Adoption(self.plan, self.watchdog)


def plan_of(nodes=3, model='node_majority', renew_ms=3000, groups=two_groups):
    """With the default heartbeat for these times."""
    return Plan(nodes, model, groups=groups, renew_ms=renew_ms, delay_ms=renew_ms * 13 // 60, stamp_ms=10000)


def case(sentence, plan, watchdog=False):
    def add(run):
        ALL.append(AdoptionCase('adoption: ' + sentence, plan, run))
        ALL[-1].watchdog = watchdog
        return run
    return add


def crash_is_noticed(rig):
    at = rig.now()
    os.kill(rig.signs()[-1][2], signal.SIGKILL)
    os.unlink(os.path.join(rig.folder, 'up.alpha'))
    first = rig.signs()[-1][2]
    wait_for(lambda: rig.wait_life('alpha', at) and rig.signs()[-1][2] != first and rig.read('calls')[-1:] == [['alpha', 'start']]
             and len(rig.read('calls')) > 1, rig.limit(), 'both to be started again')


@case('the runner is killed, hangs, and loses its spare', plan_of(), watchdog=True)
def runner_ends(rig, note):
    rig.up()
    for number in range(ROUNDS):
        for how in (signal.SIGKILL, signal.SIGSTOP)[:1 if number % 2 else 2]:
            spare = rig.one('quorum-spare')
            os.kill(spare, signal.SIGKILL)
            spare, at = rig.one('quorum-spare', but=spare), rig.now()
            os.kill(rig.one('quorum-runner'), how)
            rig.nodes[1].wait_line('replaced by process %d$' % spare, rig.limit(), at)
            rig.wait_online()
    rig.one('quorum-hold')
    rig.undisturbed(note)
    crash_is_noticed(rig)


def restart(rig, how):
    at = rig.now()
    rig.end_quorumd(how)
    time.sleep(1)  # a slow machine's restart
    rig.start_again()
    rig.nodes[1].wait_line(r'(leads|member of) epoch', rig.limit(), at)
    rig.wait_online()
    rig.settle()
    rig.nodes[1].wait_line('group web: adopted here', rig.limit(), at)


@case('quorumd is killed, or restarted for an upgrade', plan_of())
def quorumd_ends(rig, note):
    rig.up()
    for number in range(ROUNDS):
        restart(rig, signal.SIGUSR2 if number % 2 else signal.SIGKILL)
    rig.undisturbed(note)
    crash_is_noticed(rig)
    rig.end_quorumd(signal.SIGTERM)
    wait_for(lambda: rig.online(rig.nodes[2], 'beta'), rig.limit(), 'both groups to have moved')


@case('quorumd is killed on one of two nodes with a disk', plan_of(2, 'node_and_disk'), watchdog=True)
def one_of_two(rig, note):
    rig.up()
    for _ in range(ROUNDS):
        restart(rig, signal.SIGKILL)
    rig.undisturbed(note)


@case('quorumd is restarted on the last node of two', plan_of(2, 'node_and_witness'))
def last_of_two(rig, note):
    rig.up()
    at, _ = rig.nodes[2].power_off()
    rig.nodes[1].wait_line(r'leads epoch \d+, nodes \{alpha\}', rig.limit(), at)
    at = rig.now()
    rig.end_quorumd(signal.SIGUSR2)
    rig.start_again()
    rig.nodes[1].wait_line('group web: adopted here', rig.limit(), at)
    rig.wait_life('alpha', at + rig.times.takeover)
    rig.undisturbed(note)


def with_slow_stop(folder):
    """The stop of `slow` ends when the file `done` is there."""
    wait = 'trap "until [ -e %s/done ]; do sleep 0.1; done; exit" TERM; while :; do sleep 0.1; done' % folder
    slow = {'preferred_owners': ['alpha'], 'command': ['/bin/sh', '-c', wait], 'stop_timeout': '2m'}
    return json.dumps({**json.loads(two_groups(folder)), 'slow': slow})


@case('quorumd is restarted during a slow stop, which disturbs no other group', plan_of(groups=with_slow_stop))
def during_a_stop(rig, note):
    alpha = rig.nodes[1]
    rig.up()
    at = rig.now()
    status, words = alpha.ctl('group', 'stop', 'slow', '--no-wait')
    need(status == 0, words)
    alpha.wait_line('slow is offline pending', rig.limit(), at)
    rig.end_quorumd(signal.SIGUSR2)
    rig.start_again()
    rig.wait_life('alpha', rig.now() + rig.times.takeover)
    need(alpha.find_line('slow is offline$|the lease is over', at) is None, 'its stop was cut short')
    with open(os.path.join(rig.folder, 'done'), 'wb'):
        alpha.wait_line('slow is offline$', rig.limit(), at)
    rig.undisturbed(note)


def begin_change(rig):
    """Returns when the stop of `slow` has begun."""
    at = rig.now()
    order(rig.nodes[1], 'resource', 'set', 'slow/slow', 'parameters.COLOUR=blue', '--yes', '--no-wait')
    rig.nodes[1].wait_line('slow is o(n|ff)line pending', rig.limit(), at)
    return at


@case('a restart of quorumd waits for the change of a group', plan_of(groups=with_slow_stop))
def during_a_change(rig, note):
    alpha = rig.nodes[1]
    rig.up()
    at, quorumd = begin_change(rig), rig.one('quorumd')
    os.kill(quorumd, signal.SIGUSR2)
    alpha.wait_line('the restart waits for group slow', rig.limit(), at)
    rig.wait_life('alpha', rig.now() + rig.times.takeover)
    need(rig.one('quorumd') == quorumd, 'quorumd has not waited')
    with open(os.path.join(rig.folder, 'done'), 'wb'):
        wait_for(lambda: not os.path.exists('/proc/%d' % quorumd), rig.limit(), 'the end of quorumd')
    rig.start_again()
    alpha.wait_line('group slow: adopted here', rig.limit(), at)
    rig.wait_online()
    rig.undisturbed(note)


@case('the runner dies during a change, and the next one does not take that group for a stray copy', plan_of(groups=with_slow_stop))
def runner_dies_during_a_change(rig, note):
    alpha = rig.nodes[1]
    rig.up()
    at = begin_change(rig)
    os.kill(rig.one('quorum-runner'), signal.SIGKILL)
    alpha.wait_line('slow: found running', rig.limit(), at)
    with open(os.path.join(rig.folder, 'done'), 'wb'):
        alpha.wait_line('slow is online$', rig.limit(), at)
    rig.wait_online()
    shown = alpha.ctl('status')[1]
    need('two nodes at once' not in shown, shown)
    rig.undisturbed(note)


def by_hand(rig):
    """The command of web, as from a shell on alpha."""
    command = json.loads(two_groups(rig.folder))['web']['command']
    return subprocess.Popen([*rig.nodes[1].space.within(), *command], stdout=subprocess.DEVNULL,
                            env={**os.environ, 'QUORUMD_NODE': 'alpha'})


def order(node, *words):
    status, said = node.ctl(*words)
    need(status == 0, said)


def cgroup_of(pid):
    """Its folder; None without cgroup v2."""
    with open('/proc/mounts', encoding='utf-8') as mounts, open('/proc/%d/cgroup' % pid, encoding='utf-8') as own:
        mount = next((line.split()[1] for line in mounts if line.split()[2] == 'cgroup2'), None)
        return mount and mount + next(line[3:].strip() for line in own if line.startswith('0::'))


def remove_cgroup(top):
    """With those below it: a runner that is killed leaves its own."""
    for folder, _, _ in os.walk(top, topdown=False):
        os.rmdir(folder)


def start_in(node, cgroup):
    """From its next start on."""
    os.makedirs(cgroup)
    node.command = lambda: ['sh', '-c', 'echo 0 >"$0/cgroup.procs" && exec "$@"', cgroup, *type(node).command(node)]


@case('in maintenance a command is restarted by hand, and quorumd from another cgroup', plan_of(renew_ms=1000))
def in_maintenance(rig, _):
    alpha, beta = rig.nodes[1], rig.nodes[2]
    top = os.path.join(cgroup_of(os.getpid()), 'alpha-%d' % os.getpid())
    with contextlib.ExitStack() as undo:
        start_in(alpha, top + '/system.slice/quorumd.service')
        undo.callback(remove_cgroup, top)
        undo.callback(alpha.close)
        rig.up()
        order(beta, 'maintenance', 'on', 'alpha')
        first = rig.signs()[-1][2]
        os.kill(first, signal.SIGTERM)
        wait_for(lambda: not comm(first), rig.limit(), 'the end of web')
        manual = undo.enter_context(by_hand(rig))
        undo.callback(manual.kill)

        def runs_alone():
            rig.wait_online()
            rig.settle()
            rig.wait_life('alpha', rig.now())
            need({e[2] for e in rig.signs()} == {first, manual.pid} and manual.poll() is None, 'web was started again')
            need(rig.read('calls') == [['alpha', 'start']], 'box was called: %s' % rig.read('calls'))

        wait_for(lambda: rig.signs()[-1][2] == manual.pid, rig.limit(), 'web to run by hand')
        order(beta, 'maintenance', 'off', 'alpha')
        alpha.wait_line('process %d was started by hand' % manual.pid, rig.limit())
        runs_alone()

        order(beta, 'maintenance', 'on', 'alpha')
        rig.end_quorumd(signal.SIGTERM)
        rig.wait_view([2, 3])
        shell = top + '/user.slice/shell.scope'
        start_in(alpha, shell)
        rig.start_again()
        rig.wait_view([1, 2, 3])
        need(cgroup_of(rig.one('quorumd')) == shell, 'quorumd is in the same cgroup')
        order(beta, 'maintenance', 'off', 'alpha')
        runs_alone()
        order(beta, 'group', 'move', 'web', 'beta')
        need(manual.poll() == -signal.SIGTERM, 'what was adopted outlives the move')


def with_secret(folder):
    with open(os.open(folder + '/secret', os.O_WRONLY | os.O_CREAT, 0o600), 'w', encoding='utf-8') as f:
        f.write('a password\n')
    return json.dumps({'box': {'preferred_owners': ['alpha', 'beta'], 'script': folder + '/box.sh', 'stop_timeout': '1s',
                               'parameters': {'PASSWORD': {'file': folder + '/secret'}}}})


@case('the next runner has the secrets, though their files are gone', plan_of(groups=with_secret))
def secret_is_handed_on(rig, _):
    alpha = rig.nodes[1]
    rig.up()
    os.unlink(os.path.join(rig.folder, 'secret'))
    spare, at = rig.one('quorum-spare'), rig.now()
    os.kill(rig.one('quorum-runner'), signal.SIGKILL)
    alpha.wait_line('replaced by process %d$' % spare, rig.limit(), at)
    rig.one('quorum-spare', but=spare)
    rig.end_quorumd(signal.SIGUSR2)
    rig.start_again()
    alpha.wait_line('group box: adopted here|not executed', rig.limit(), at)
    wait_for(alpha.status, rig.limit(), 'the next quorum-api')
    order(alpha, 'group', 'stop', 'box')
    need(not alpha.find_line('not executed') and rig.read('calls')[-1] == ['alpha', 'stop'], 'box: %s' % rig.read('calls'))


@case('all of quorumd is killed, and the next one cannot read a secret: the stop is not proved', plan_of(groups=with_secret))
def secret_is_gone(rig, _):
    alpha, beta = rig.nodes[1], rig.nodes[2]
    secret = os.path.join(rig.folder, 'secret')
    rig.up()
    at, _ = alpha.power_off()  # but its boot goes on, and so does box
    os.rename(secret, secret + '.aside')
    alpha.start()
    alpha.wait_line('box: not proved to be stopped.*PASSWORD', rig.limit(), at)
    wait_for(lambda: 'On alpha group box cannot be stopped' in beta.ctl('status')[1], rig.limit(), 'status to say so')
    os.rename(secret + '.aside', secret)
    wait_for(lambda: len(rig.read('calls')) >= 3, rig.limit(), 'another start')
    need(rig.read('calls')[1] == ['alpha', 'stop'], 'box: %s' % rig.read('calls'))


def behind_disk(folder):
    """On gamma, which does not lead. box.sh stands in for the agent of the disk."""
    agents = folder + '/ocf/resource.d/quorumd'
    os.makedirs(agents, exist_ok=True)
    with open(agents + '/disk', 'w', encoding='utf-8') as agent:
        agent.write('#!/bin/sh\n[ $1 != meta-data ] || exec %s/build/quorum-disk $1\nexec %s/box.sh $1\n' % (TOP, folder))
    os.chmod(agent.name, 0o755)
    os.environ['OCF_ROOT'] = folder + '/ocf'
    return json.dumps({'web': {'preferred_owners': ['gamma'], 'resources': {
        'disk': {'type': 'ocf:quorumd:disk', 'recover': 'behind_disk', 'parameters': {'device': folder + '/no-disk'}},
        'server': {'command': ['/usr/bin/python3', folder + '/counter.py', folder + '/lives'], 'needs': 'disk'}}}})


@case('the others hear a restarted member one after the other, and none takes its disk', plan_of(groups=behind_disk))
def member_returns(rig, _):
    rig.restarted = 3
    rig.start_all()
    rig.wait_view(sorted(rig.nodes))
    for _ in range(2 * ROUNDS):
        rig.wait_online('gamma')
        rig.settle()
        at = rig.now()
        rig.end_quorumd(signal.SIGKILL)
        rig.start_again()
        rig.nodes[3].wait_line('group web: (not )?adopted', rig.limit(), at)
        need([c for c in rig.read('calls') if c[-1] == 'start'] == [['gamma', 'start']], 'the disk: %s' % rig.read('calls'))


def at_challenge(folder):
    web = json.loads(behind_disk(folder))['web']
    del web['resources']['disk']['recover']
    return json.dumps({'web': {**web, 'start_at': 'challenge', 'owners': ['gamma', 'alpha']},
                       'plain': {'command': '/bin/sleep 1d', 'owners': ['gamma', 'alpha'], 'preferred_owners': ['gamma'], 'priority': 'high'}})


@case('a group that starts at the challenge begins before one that waits, and after its copy is frozen', plan_of(groups=at_challenge))
def starts_at_challenge(rig, note):
    rig.start_all()
    alpha, gamma = rig.nodes[1], rig.nodes[3]
    for group in ('web', 'plain'):
        gamma.wait_line('quorum-runner: %s is online$' % group, rig.limit())
    rig.settle()
    since = rig.now()  # the nodes must have had their times for a lease
    quiet(rig, since, 2 * rig.times.renew, lambda: gamma.find_line('is suspended', since) is None)
    at = rig.isolate(3)
    frozen, _ = gamma.wait_line('web.* is suspended', rig.limit(), at)
    web, plain = (alpha.wait_line('group %s: started here' % group, rig.limit(), at)[0] for group in ('web', 'plain'))
    need(frozen < web < plain - rig.times.renew / 3, 'frozen at %.0f, started at %.0f and %.0f' % (frozen, web, plain))
    note('%.0f ms sooner' % (plain - web))


@case('quorumd and the runner are killed together, and another node takes over', plan_of(renew_ms=1000))
def both_end(rig, note):
    rig.up()
    rig.one('quorum-spare')
    at, first = rig.now(), rig.signs()[-1][2]
    machine.signal_all([rig.one('quorumd'), rig.one('quorum-runner')], signal.SIGKILL)
    taken = rig.wait_life('beta', at)[0]
    wait_for(lambda: ['beta', 'start'] in rig.read('calls'), rig.limit(), 'box on beta')
    need(rig.read('calls') == [['alpha', 'start'], ['alpha', 'stop'], ['beta', 'start']], 'box: %s' % rig.read('calls'))
    need(comm(first), 'web was not suspended, but ended')
    rig.start_again()
    wait_for(lambda: first not in rig.named(comm(first)), rig.limit(), 'the end of what was suspended')
    rig.wait_online('beta')
    note('suspended after %.0f ms, on beta after %.0f ms' % (max(e[0] for e in rig.signs() if e[2] == first) - at, taken - at))


@case('every quorumd is away for longer than the lease: what was suspended resumes', plan_of(renew_ms=1000))
def all_away(rig, note):
    rig.up()
    first = rig.signs()[-1][1:]
    others = [rig.nodes[2], rig.nodes[3]]
    rig.end_quorumd(signal.SIGKILL)
    for node in others:
        node.power_off()
    rig.nodes[1].wait_line('web is suspended, ', rig.limit())
    at = rig.now()
    rig.start_again()
    rig.nodes[1].wait_line('web is adopted', rig.limit(), at)
    need(rig.signs()[-1][0] < at, 'web has run without a quorum')
    for node in others:
        node.start()
    need(rig.wait_life('alpha', at)[1:] == first, 'web was started anew')
    rig.wait_online()
    note('resumed %.0f ms after the start' % (rig.wait_life('alpha', at)[0] - at))


@case('a watchdog that cannot be opened a second time is handed on', plan_of())
def watchdog_goes_on(rig, note):
    """A FIFO without a reader refuses to be opened, as a device does that is in use."""
    alpha, fifo = rig.nodes[1], os.path.join(rig.folder, 'fifo')
    os.mkfifo(fifo)
    alpha.create(alpha.text() + 'watchdog: optional\nwatchdog_device: %s\n' % fifo)
    with open(os.open(fifo, os.O_RDONLY | os.O_NONBLOCK), 'rb', buffering=0):
        rig.up()
    at = rig.now()
    restart(rig, signal.SIGKILL)
    alpha.wait_line('it resets this machine when it was not fed for 5 s', rig.limit(), at)
    with open(os.open(fifo, os.O_RDONLY | os.O_NONBLOCK), 'rb', buffering=0) as reader:
        before = reader.read(4096) or b''
        got = before + wait_for(lambda: reader.read(4096), rig.limit(), 'the next runner to feed it')
        need(not got.strip(b'\0'), 'the watchdog got %r' % got.strip(b'\0'))
        rig.one('quorum-hold')
        rig.undisturbed(note)
        rig.end_quorumd(signal.SIGTERM)
        wait_for(lambda: b'V' in (reader.read(4096) or b''), rig.limit(), 'the watchdog to be let go')
