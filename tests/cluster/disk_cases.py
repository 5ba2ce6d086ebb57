# SPDX-License-Identifier: Apache-2.0
"""Two nodes that see each other on the quorum disk only, and do not see the same one: arbitration.md case 17."""

import contextlib
import os
import shutil
import subprocess

import rig as cluster
from cases import ALL, Case, both_up, limit, need, rising, wait_rounds, wait_standby
from rig import wait_for

ROUNDS = 10  # of the owner: more than a node needs to take a disk that is free
LOOKS = 30  # the same of a node that watches: three in a round


class TwoDisks(Case):
    """The quorum disk, and another LUN."""

    def open(self, renew_ms):
        return cluster.Rig(renew_ms, stamp_ms=self.stamp_ms, disks=('disk', 'other'))


def case(sentence):
    def add(run):
        ALL.append(TwoDisks(sentence, run, None, 0))
        return run
    return add


# A resource that runs until its stop is allowed: what a quorumd that crashed may leave.
STUBBORN = """#!/bin/sh
cd '%s' || exit 5
echo "$1" >>orders
case $1 in
start) touch runs ;;
stop) if [ -e allowed ]; then rm -f runs; fi ;;
monitor) if [ -e runs ]; then exit 0; else exit 7; fi ;;
esac
"""


def warning(node, part):
    """The warning of its status that has this in it."""
    found = [w['text'] for w in (node.status() or {}).get('warnings', ()) if part in w['text']]
    return found[0] if found else None


def quorumctl(*arguments):
    done = subprocess.run([cluster.program('quorumctl'), *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          check=False)
    return done.returncode, done.stdout + done.stderr


def refuses(rig, owner, node, part):
    """`node` is started before the other disk, says why it does not use it, and takes nothing while the owner lives on."""
    begun = rig.now()
    node.configure(rig.target.url('other'))
    node.start()
    text = wait_for(lambda: warning(node, part), limit(rig), '%s: a warning with "%s"' % (node.name, part))
    wait_rounds(rig, owner, ROUNDS)
    need(node.status()['state'] == 'standby', '%s is %s' % (node.name, node.status()['state']))
    need(not rig.journal('run', since=begun, node=node), 'the service ran on %s, too' % node.name)
    return text


@case('without networks: a node that restarts before another disk of the cluster takes nothing')
def other_disk(rig, note):
    alpha, beta = both_up(rig)
    rig.target.format('other')
    beta.terminate()
    note(refuses(rig, alpha, beta, 'and this node knows'))
    beta.terminate()
    beta.configure()
    beta.start()
    wait_standby(rig, beta)
    dead, _ = alpha.power_off()
    rig.wait_service('run', limit(rig), dead, beta)
    rising(rig.journal('run'))


@case('without networks: a node that restarts before a copy of the disk takes nothing')
def copied_disk(rig, note):
    alpha, beta = both_up(rig)
    beta.terminate()
    shutil.copyfile(rig.target.file(), rig.target.file('other'))
    note(refuses(rig, alpha, beta, 'so it is a copy'))


@case('without networks: a second gateway that comes later is refused, and who has seen both takes nothing')
def second_gateway(rig, note):
    with contextlib.closing(cluster.Target(rig.target.folder, disks=())) as gateway:
        gateway.disks, gateway.control = ('disk',), str(int(gateway.control) + 1)  # the same file, as it is
        for node in rig.nodes.values():
            node.configure(more=[gateway.url()])
        alpha, beta = both_up(rig)
        gateway.start()
        refuse_gateway(rig, alpha, beta, note)


def refuse_gateway(rig, alpha, beta, note):
    note(wait_for(lambda: warning(alpha, 'shares no reservations with path 0'), limit(rig), 'alpha: a warning'))
    wait_for(lambda: warning(beta, 'shares no reservations with path 1'), limit(rig), 'beta: a warning')
    code, said = quorumctl('validate', 'storage', '--config', os.path.join(alpha.folder, 'quorumd.yaml'))
    need(code == 2 and 'shares no reservations' in said, 'validate: %d, %s' % (code, said))
    wait_rounds(rig, alpha, ROUNDS)
    need(not rig.journal('run', node=beta) and len(rig.journal('run')) == 1, 'the service was disturbed')
    alpha.terminate()
    alpha.start()
    wait_for(lambda: warning(alpha, 'shares no reservations with path 1'), limit(rig), 'alpha: a refusal at its start')
    need(len(rig.journal('run')) == 1, 'the service was started behind two gateways')


@case('without networks: the quorum disk moves, and who still has the old one takes nothing')
def moved_disk(rig, note):
    alpha, beta = both_up(rig)
    old, new = rig.target.url(), rig.target.url('other')
    code, said = quorumctl('disk', 'move', old, new)
    need(code == 77 and 'stop quorumd on every node first' in said, 'with an owner: %d, %s' % (code, said))
    beta.terminate()
    alpha.terminate()
    code, said = quorumctl('disk', 'move', old, new)
    need(code == 0, 'disk move: %d, %s' % (code, said))
    begun = rig.now()
    alpha.start()  # with the old one
    beta.configure(new)
    beta.start()
    rig.wait_service('run', limit(rig), begun, beta)
    wait_for(lambda: 'stats' in (beta.status() or {}), limit(rig), 'a status of beta')
    note(wait_for(lambda: warning(alpha, 'whose place'), limit(rig), 'alpha: a warning'))
    wait_rounds(rig, beta, ROUNDS)
    need(not rig.journal('run', since=begun, node=alpha), 'the service ran on alpha, too')
    alpha.terminate()
    alpha.configure(new)
    alpha.start()
    wait_standby(rig, alpha)
    rising(rig.journal('run'))


@case('without networks: a new disk takes the place of one that is lost, and epochs go on')
def lost_disk(rig, note):
    alpha, beta = both_up(rig)
    known = alpha.status()['disk']['id']
    beta.terminate()
    alpha.terminate()
    rig.target.adm('--op', 'delete', '--mode', 'logicalunit', '--tid', '1', '--lun', '1')
    new, config = rig.target.url('other'), os.path.join(alpha.folder, 'quorumd.yaml')
    code, said = quorumctl('disk', 'move', 'lost:' + known.replace(known[0], 'f' if known[0] != 'f' else '0', 1), new,
                           '--config', config)
    need(code == 77 and 'this node knows quorum disk ' + known in said, 'another id: %d, %s' % (code, said))
    code, said = quorumctl('disk', 'move', 'lost:' + known, new, '--config', config)
    need(code == 0, 'disk move: %d, %s' % (code, said))
    begun = rig.now()
    for node in (beta, alpha):
        node.configure(new)
        node.start()
    rig.wait_service('run', limit(rig), begun)
    epochs = [e.epoch for e in rig.journal('run')]
    note('epochs %s' % epochs)
    rising(rig.journal('run'))


@case('without networks: what an earlier start left running is stopped before the disk is taken')
def leftovers(rig, note):
    alpha = rig.nodes[1]

    def path(name):
        return os.path.join(alpha.folder, name)

    def looks():
        return (alpha.status() or {}).get('stats', {}).get('looks', 0)

    with open(path('service'), 'w', encoding='utf-8') as script:
        script.write(STUBBORN % alpha.folder)
    with open(path('runs'), 'w', encoding='utf-8'):
        pass
    alpha.start()
    wait_for(lambda: looks() >= LOOKS, limit(rig) + LOOKS * rig.times.renew, '%d looks of alpha' % LOOKS)
    status = alpha.status()
    need((status['state'], status['hold']['reason']) == ('standby', 'leftovers'), 'alpha is %s, held by %s' %
         (status['state'], status['hold']))
    said = warning(alpha, 'left running')
    need(said, 'its status does not say what it waits for')
    note(said)
    with open(path('orders'), encoding='utf-8') as orders:
        need('start' not in orders.read().split(), 'the service was started before it was stopped')
    allowed = rig.now()
    with open(path('allowed'), 'w', encoding='utf-8'):
        pass
    wait_for(lambda: (alpha.status() or {}).get('online'), limit(rig), 'alpha as owner with its service')
    note('%.0f ms from the stop to the start' % (rig.now() - allowed))
    with open(path('orders'), encoding='utf-8') as orders:
        need(orders.read().split().count('start') == 1, 'the service was not started once')
