# SPDX-License-Identifier: Apache-2.0
"""The mishaps, and the moments at which they strike. Each is a generator: it does its harm and tells the lab of it, yields for
how long at least the cluster is then watched, and mends it. A moment yields once, when it has come."""

import json
import os
import shutil
import signal
import struct

import machine
import rig as cluster
from matrix.judge import ALONE, CUT, END, GONE, HELD, HURT, NEAR_MS, OFF, STRAY, TIEBREAKER, UNABLE
from matrix.kinds import CHECKED, FILES, FREE, MOVES, OWN, PROBED, UNIT
from matrix.lab import FIFREEZE, RENEW_MS, ioctl, read, thaw, write
from rig import Unexpected, wait_for

T = cluster.Times(RENEW_MS).takeover
EXT4_SHUTDOWN, WITHOUT_FLUSH = 0x8004587d, 2

# What a mishap can need of a cluster, or of a moment.
TWO, THREE, DISK, WATCHDOG = 'two', 'three', 'disk', 'watchdog'
RUNNING = 'running'  # the service is not told to end just then

MISHAPS, MOMENTS = {}, {}


def mishap(*needs, prepare=None):
    """needs: traits that kind, cluster and moment must have between them; of a tuple, one. prepare(lab): before the boot."""
    def register(play):
        play.needs, play.prepare = needs, prepare
        MISHAPS[play.__name__.replace('_', '-')] = play
        return play
    return register


def moment(*traits, needs=()):
    def register(play):
        play.traits, play.needs = set(traits), needs
        MOMENTS[play.__name__] = play
        return play
    return register


def revive(lab):
    for node in lab.nodes.values():
        if not node.present() and not node.broken:
            node.boot()
            node.start()


def die(lab, node):
    """What `plan` has said of this death counts as said for as long as it lasts, unless an order is under way."""
    plan = {}
    if all(o.what == ALONE for o in lab.facts.orders) and not lab.facts.harms and lab.settled():
        said = lab.nodes[1].ctl('plan', '--node-dies', node.name, '--json')[1]
        try:
            plan = {g['name']: g['to'] is not None for g in json.loads(said)['plans'][0]['groups'] if g['certain']}
        except (ValueError, KeyError):
            raise Unexpected('quorumctl plan: ' + said) from None
    node.power_off()
    lab.forecast = plan
    yield T
    lab.forecast = {}


def cut(lab, node, everything=False):
    harm = lab.harm(node, GONE if everything else CUT)
    lab.isolate(node.number, storage=everything, far=everything)
    return harm


def all_gone(lab):
    at = lab.now()
    return [lab.harm(node, GONE, at=at) for node in lab.nodes.values()]


def all_return(lab, harms):
    """The nodes' network first: a node that reached the tiebreaker before its peer would have the right to go on alone."""
    lab.networks.switch.ip(*('link set %s up' % lab.networks.port('lan0', name) for name in lab.names))
    lab.networks.mend(lab.networks.pairs(lab.names, ['lan0']))
    if lab.facts.tiebreaker:
        lab.last(2 * RENEW_MS)
    mend_networks(lab, *harms)


def mend_networks(lab, *harms):
    lab.mend_all()
    lab.mended(*harms)


def tiebreaker(lab):
    return lab.target or lab.witness


def reset_failures(lab):
    for group in lab.groups:
        lab.command('groups/%s/reset' % group)


def owners_disk(lab):
    lab.owner.give_disk(lab.owner.local)


def owners_store(lab):
    lab.owner.give_store()
    if lab.facts.tiebreaker:  # T after a new view, a member stores that its leader holds it
        lab.warm_up_ms = T + 3 * RENEW_MS


def standbys_store(lab):
    lab.standby.give_store()


def system_disk(lab):
    """It holds the programs of quorumd and its agents, too."""
    node = lab.owner
    node.programs = node.local + '/bin'
    os.mkdir(node.programs)
    for name in os.listdir(cluster.BUILD):
        if name.startswith('quorum'):
            shutil.copy(os.path.join(cluster.BUILD, name), node.programs)
    for name in ('address', 'filesystem'):
        agent = '%s/ocf/resource.d/quorumd/%s' % (node.local, name)
        os.unlink(agent)
        os.symlink('%s/quorum-%s' % (node.programs, name), agent)
    owners_disk(lab)


# ------------------------------------------------ nodes and processes

@mishap()
def power_loss(lab):
    yield from die(lab, lab.owner)


@mishap()
def standby_dies(lab):
    yield from die(lab, lab.standby)


@mishap()
def shutdown(lab):
    harm = lab.harm(lab.owner, GONE, UNABLE, HURT)
    lab.owner.end_quorumd(signal.SIGTERM)
    lab.owner.power_off()
    lab.mended(harm)
    yield 0


@mishap(FREE)
def machine_hangs(lab):
    harm = lab.harm(lab.owner, GONE, UNABLE, HURT)
    lab.owner.pause()
    yield T
    lab.owner.wake()
    lab.mended(harm)


@mishap(FREE)
def quorumd_hangs(lab):
    harm = lab.harm(lab.owner, GONE)
    lab.owner.signal('quorumd', signal.SIGSTOP)
    yield T
    if lab.owner.present():
        lab.owner.signal('quorumd', signal.SIGCONT)
    lab.mended(harm)


@mishap()
def quorumd_killed(lab):
    lab.owner.end_quorumd(signal.SIGKILL)
    yield T


@mishap()
def runner_killed(lab):
    lab.owner.signal('quorum-runner', signal.SIGKILL)
    yield T


@mishap((FREE, TWO))
def runner_stalls_then_cut(lab):
    pids = lab.owner.signal('quorum-runner', signal.SIGSTOP)
    lab.last(RENEW_MS * 5 / 3)
    machine.signal_all(set(pids) & set(lab.owner.pids()), signal.SIGCONT)
    lab.watch(T)
    yield from cut_off(lab)


@mishap()
def rolling_restart(lab):
    for node in [*lab.nodes.values()] * 2:
        node.end_quorumd(signal.SIGUSR2)
        wait_for(lambda n=node: ((n.status() or {}).get('quorum') or {}).get('quorate') or lab.last(100), lab.limit(), node.name + ' to be back')
        lab.settle()
        lab.last(RENEW_MS)
    yield 0


# ------------------------------------------------ networks

@mishap((FREE, TWO))
def cut_off(lab):
    """From the other nodes, not from the tiebreaker."""
    harm = cut(lab, lab.owner)
    yield 2 * T
    mend_networks(lab, harm)


@mishap(FREE, TWO)
def isolated(lab):
    harm = cut(lab, lab.owner, everything=True)
    yield 2 * T
    mend_networks(lab, harm)


@mishap(UNIT)
def isolated_and_reloaded(lab):
    harm = cut(lab, lab.owner, everything=True)
    lab.watch(T)
    if lab.owner.present():
        lab.owner.spawn('login', '/bin/systemctl', '--user', 'reload', 'app.service')
    yield T
    mend_networks(lab, harm)


@mishap()
def networks_fail(lab):
    harms = all_gone(lab)
    lab.networks.cut(lab.networks.pairs(list(lab.networks.hosts), lab.networks.names))
    yield 2 * T
    all_return(lab, harms)


@mishap()
def switch_reboots(lab):
    harms = all_gone(lab)
    lab.networks.switch.ip(*('link set %s down' % lab.networks.port(network, name) for name in lab.names for network in lab.networks.hosts[name][1]))
    lab.networks.cut(lab.networks.pairs(lab.names, ['lan0']))  # so that all ports forward again at one instant
    yield 2 * T
    all_return(lab, harms)


@mishap(FREE, THREE)
def bad_cable(lab):
    """It loses two packets in seven, then all those of the third node, and in the end all. Random loss does each of that
    sooner or later, but would leave the verdict to chance."""
    harm = lab.harm(lab.owner, CUT)
    port = lab.networks.port
    lab.networks.switch.nft('add chain bridge faults lossy { type filter hook forward priority 1; }',
                            *('add rule bridge faults lossy iifname "%s" oifname "%s" meta protocol ip numgen inc mod 7 < 2 drop'
                              % (port(lan, a), port(lan, b)) for lan, a, b in lab.networks.pairs([lab.owner.name], ['lan0'], lab.names)))
    lab.last(4 * T)
    lab.networks.cut(lab.networks.pairs([lab.owner.name, lab.nodes[3].name], ['lan0']))
    lab.networks.switch.nft('flush chain bridge faults lossy')
    lab.last(2 * T)
    lab.isolate(lab.owner.number)
    yield T
    mend_networks(lab, harm)


@mishap(THREE)
def flapping_then_death(lab):
    """The third node drops out of five views. Then its network is sound, and the owner dies."""
    def wait_member(wanted):
        wait_for(lambda: (3 in (((lab.nodes[1].status() or {}).get('view') or {}).get('members') or [])) == wanted or lab.last(100),
                 2 * lab.limit(), 'the third node to come or go')
    for _ in range(5):
        wait_member(True)
        harm = cut(lab, lab.nodes[3])
        wait_member(False)
        lab.last(RENEW_MS)
        mend_networks(lab, harm)
    lab.last(T + RENEW_MS)
    yield from die(lab, lab.owner)


# ------------------------------------------------ storage

@mishap(TWO)
def tiebreaker_stalls(lab):
    harm = lab.harm(TIEBREAKER, GONE)
    tiebreaker(lab).pause()
    yield 2 * T
    tiebreaker(lab).wake()
    lab.mended(harm)


@mishap(TWO)
def tiebreaker_restarts(lab):
    """A target forgets its reservations."""
    harm = lab.harm(TIEBREAKER, GONE)
    tiebreaker(lab).kill()
    tiebreaker(lab).start()
    lab.mended(harm)
    yield T


@mishap(prepare=owners_store)
def store_hangs(lab):
    ioctl(lab.owner.store, FIFREEZE)
    yield 2 * T
    thaw(lab.owner.store)


@mishap(TWO, prepare=owners_store)
def store_and_tiebreaker_hang(lab):
    """For longer than it takes to change the votes, to give up that write, and to lose the lease."""
    stall = tiebreaker_stalls(lab)
    next(stall)
    if not lab.target:  # a witness loses its vote within T, unless the store's probe has failed by then
        lab.last(T / 2)
    ioctl(lab.owner.store, FIFREEZE)
    yield 3 * T
    next(stall, None)
    thaw(lab.owner.store)


@mishap(THREE, prepare=standbys_store)
def store_hangs_then_death(lab):
    ioctl(lab.standby.store, FIFREEZE)
    lab.last(2 * T)
    yield from die(lab, lab.owner)
    thaw(lab.standby.store)


@mishap(CHECKED, prepare=owners_disk)
def local_disk_hangs(lab):
    """The service and its monitor sleep in the kernel."""
    harm = lab.harm(lab.owner, HURT, UNABLE)
    ioctl(lab.owner.local, FIFREEZE)
    yield T
    thaw(lab.owner.local)
    lab.last(NEAR_MS)  # a copy that has hung before its first record is still that one
    lab.mended(harm)
    reset_failures(lab)


@mishap(OWN, WATCHDOG, prepare=system_disk)
def system_disk_fails(lab):
    """For good."""
    lab.harm(lab.owner, HURT, UNABLE)
    ioctl(lab.owner.local, EXT4_SHUTDOWN, struct.pack('I', WITHOUT_FLUSH))
    lab.owner.broken = True
    yield T


@mishap(OWN, MOVES, THREE)
def program_hangs_then_death(lab):
    """The standby has its programs on a mount whose server never answers."""
    harm = lab.harm(lab.standby, UNABLE)
    death = die(lab, lab.owner)
    least_ms = next(death)  # first, for a mount can take longer than the moment lasts
    with open('/dev/fuse', 'r+b', buffering=0) as server:
        lab.standby.run('mount', '-n', '-i', '--no-canonicalize', '-t', 'fuse', '-o', 'fd=%d,rootmode=40755,user_id=0,group_id=0,allow_other'
                        % server.fileno(), 'hung', lab.folder + '/local', pass_fds=[server.fileno()])
        yield least_ms
    next(death, None)
    if lab.standby.present():
        lab.standby.run('umount', '-n', '-l', '-i', '--no-canonicalize', lab.folder + '/local')
    lab.mended(harm)
    reset_failures(lab)


@mishap(FILES)
def backup_freezes(lab):
    harm = lab.harm(lab.owner, HELD, group='app')
    data = lab.owner.path('/run/data')
    if os.path.exists(data + '/shared'):
        ioctl(data, FIFREEZE)
    lab.last(9000)
    if lab.owner.present() and os.path.exists(data + '/shared'):
        thaw(data)
    lab.mended(harm)
    yield T


# ------------------------------------------------ the service

@mishap()
def crash(lab):
    harm = lab.harm(lab.owner, HURT, group='app')
    lab.owner.kill_service()
    lab.mended(harm)
    yield 0


def break_service(lab, last_words):
    harm = lab.harm(lab.owner, HURT, group='app')
    write(lab.owner.app_file('app.broken'), last_words + '\n')
    lab.mended(harm)
    yield RENEW_MS


@mishap(CHECKED)
def service_breaks(lab):
    yield from break_service(lab, 'writes are refused')


@mishap(CHECKED)
def service_cannot_fork(lab):
    yield from break_service(lab, 'writes are refused: fork: Cannot allocate memory')


@mishap(PROBED, RUNNING)
def stray_copy(lab):
    harm = lab.harm(lab.standby, STRAY, HURT, group='app')
    lab.kind.start_by_hand(lab.standby)
    yield RENEW_MS
    lab.kind.stop_by_hand(lab.standby)
    lab.mended(harm)


@mishap(PROBED, RUNNING)
def stray_copy_then_death(lab):
    harm = lab.harm(lab.standby, STRAY, HURT, group='app')
    lab.kind.start_by_hand(lab.standby)
    lab.last(RENEW_MS)
    lab.mended(harm)
    yield from die(lab, lab.owner)


# ------------------------------------------------ moments

def during(lab, phase, path, body=None):
    """Give that order, and return when the service on the owner has begun to start or to stop. That takes it a second longer."""
    app = lab.facts.groups['app']
    lab.order('app', END, app.start_ms + app.stop_ms * (phase == 'stop'))
    write(lab.owner.app_file('app.phase'))
    write(lab.owner.app_file('app.slow-' + phase), 'once\n')
    lab.command('groups/app/' + path, body)
    if lab.kind.phases:
        wait_for(lambda: read(lab.owner.app_file('app.phase')) == phase + '\n', lab.limit(), 'the service to ' + phase)


@moment(RUNNING)
def rest(_lab):
    yield


@moment(RUNNING)
def starting(lab):
    order = lab.order('app', OFF)
    lab.command('groups/app/stop')
    wait_for(lambda: [g for g in (lab.owner.status() or {}).get('groups') or [] if (g['name'], g['state']) == ('app', 'offline')] or lab.last(100),
             lab.limit(), 'the stop')
    lab.mended(order)
    during(lab, 'start', 'start')
    yield


@moment()
def stopping(lab):
    order = lab.order('app', OFF)
    during(lab, 'stop', 'stop')
    yield
    lab.command('groups/app/start')
    lab.mended(order)


@moment(needs=[MOVES])
def moving(lab):
    during(lab, 'stop', 'move', {'to': lab.standby.name})
    yield


@moment()
def changing(lab):
    if lab.kind.change:
        during(lab, 'stop', 'resources/set', {'resource': 'server', 'settings': lab.kind.change})
    else:
        during(lab, 'stop', 'restart', {'resource': 'server'})
    yield


@moment(RUNNING)
def maintenance(lab):
    orders = [lab.order(group, ALONE) for group in ('app', 'near')]
    lab.command('nodes/%s/maintenance/on' % lab.owner.name)
    yield
    lab.command('nodes/%s/maintenance/off' % lab.owner.name, {'is_off': True} if not lab.owner.present() else None)
    lab.mended(*orders)


@moment(RUNNING)
def upgrading(lab):
    lab.owner.end_quorumd()
    yield


def play(lab, mishap_play, moment_play):
    """The whole of a cell, on a lab that is built."""
    if mishap_play.prepare:
        mishap_play.prepare(lab)
    lab.begin()
    when, what = moment_play(lab), mishap_play(lab)
    next(when)
    lab.watch(next(what))
    next(what, None)
    revive(lab)
    next(when, None)
    lab.watch(T)
