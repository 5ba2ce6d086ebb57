# SPDX-License-Identifier: Apache-2.0
"""One disk, or one witness, for all: whatever storage and addresses show to the nodes, the vote of another one counts
nowhere. Each case leads the second node to a twin; then the nodes do not hear each other any more."""

import os
import re
import shutil

import many
import rig as cluster
from cases import need
from many import Plan
from network_cases import case, others
from rig import wait_for

TWIN_PORT = 3261


class Twin(cluster.Target):
    """Another target beside the rig's, with a disk of the same name."""

    def __init__(self, rig, copy=False):
        folder = rig.folder + '/twin'
        os.mkdir(folder)
        super().__init__(folder, host=rig.target.host, port=TWIN_PORT, within=rig.target.within)
        self.control = str(int(self.control) + 1)
        if copy:
            shutil.copy(rig.target.file(), self.file())
        try:
            self.start()
            if not copy:
                self.format()
        except BaseException:
            self.close()
            raise

    def show(self, node):
        """What the node finds at the URL of the quorum disk from now on, when it logs in."""
        node.space.nft('table ip6 masked {', 'chain out { type nat hook output priority -100;',
                       'tcp dport %d dnat to [%s]:%d; }' % (many.TARGET_PORT, self.host, self.port), '}')


def warned(node, code='another-voter'):
    return any(w['code'] == code for w in (node.status() or {}).get('warnings', []))


def restart(rig, node):
    node.terminate()
    node.start()
    rig.wait_view(list(rig.nodes))


def one_half_runs(rig, note, node):
    """The nodes say which one has another voter before it hurts; cut apart, one of them runs the service."""
    told = rig.now()
    wait_for(lambda: all(warned(n) for n in rig.nodes.values()), rig.limit(),
             'both nodes to say that the voter of %s is another one' % node.name)
    note('said after %.0f ms' % (rig.now() - told))
    for each in rig.nodes.values():
        need('survives the failure of any one node' not in each.ctl('why')[1], 'a promise: ' + each.ctl('why')[1])
    at = rig.cut_all_lans()
    wait_for(lambda: rig.now() > at + rig.plan.detection_ms() + 3 * rig.times.takeover, 60000, 'time for both to start')
    running = rig.running()
    need(len(running) <= 1, 'the service runs on %s' % ' and '.join(running))
    note('apart, it runs on %s' % (running or ['no node'])[0])
    rig.mend_all()
    rig.wait_view(list(rig.nodes))
    rig.wait_owner()


@case('each node sees a disk of its own at one URL: only one half of a pair runs', Plan(2, 'node_and_disk'))
def masked(rig, note):
    twin = Twin(rig)
    try:
        twin.show(rig.nodes[2])
        rig.up()
        one_half_runs(rig, note, rig.nodes[2])
    finally:
        twin.close()


@case('a copy of the quorum disk, of one id with it: only one half of a pair runs', Plan(2, 'node_and_disk'))
def copied(rig, note):
    rig.up()
    rig.settle()
    twin = Twin(rig, copy=True)
    try:
        twin.show(rig.nodes[2])
        restart(rig, rig.nodes[2])
        one_half_runs(rig, note, rig.nodes[2])
    finally:
        twin.close()


@case('a new pair is healthy only when its disk has voted: then the leader may die', Plan(2, 'node_and_disk'))
def new_pair(rig, _):
    rig.start_all()
    wait_for(lambda: all((n.status() or {}).get('health') == 'healthy' for n in rig.nodes.values()), rig.limit(),
             'both nodes to say that all is well')
    leader = rig.leader()[0]
    leader.power_off()
    rig.wait_view([3 - leader.number])


def apply(rig, node, text):
    path = rig.folder + '/new.yaml'
    with open(path, 'w', encoding='utf-8') as out:
        out.write(text)
    code, said = node.ctl('config', 'apply', path, '--yes')
    need(code == 0, 'config apply: ' + said)


def move_disk(rig, note, carefully):
    """A new disk, the nodes restarted one after the other, their networks cut in between."""
    owner = rig.up()
    rig.settle()
    other = rig.nodes[others(rig, owner)[0]]
    twin = Twin(rig)
    try:
        text = owner.ctl('config', 'show')[1].replace(rig.target.url(), twin.url())
        need(twin.url() in text, 'no such URL: ' + text)
        if carefully:
            apply(rig, owner, text.replace('node_and_disk', 'node_majority'))
        else:
            apply(rig, owner, text)
        restart(rig, other)
        if carefully:
            apply(rig, rig.settle(), text)
        one_half_runs(rig, note, other)
        restart(rig, owner)
        wait_for(lambda: rig.settled() and not warned(owner) and not warned(other), rig.limit(), 'the new disk to vote')
        need(other.status()['quorum']['extra']['holder'], 'nobody holds the new disk')
    finally:
        twin.close()


@case('a new quorum disk, applied, and the nodes restarted one by one: only one half runs', Plan(2, 'node_and_disk'))
def replaced(rig, note):
    move_disk(rig, note, carefully=False)


@case('a new quorum disk by way of node majority: only one half runs', Plan(2, 'node_and_disk'))
def replaced_carefully(rig, note):
    move_disk(rig, note, carefully=True)


@case('two witnesses in one list of addresses: only one half of a pair runs', Plan(2, 'node_and_witness'))
def two_witnesses(rig, note):
    """The second one has the first one's key, and a port of its own; each node reaches one of them."""
    first, port = rig.witness, many.PORT + 1
    second = many.Witness.__new__(many.Witness)
    second.rig, second.process, second.programs = rig, None, None
    second.folder = rig.folder + '/second'
    shutil.copytree(first.folder, second.folder, ignore=shutil.ignore_patterns('status', 'log'))
    shutil.rmtree(second.folder + '/store')
    os.mkdir(second.folder + '/store')
    address = first.address().rsplit(':', 1)[0] + ':%d' % port
    second.address = lambda: address
    second.start()
    try:
        both = 'witness: {addresses: ["%s", "%s"]}' % (first.address(), address)
        for number, closed in ((1, port), (2, many.PORT)):
            node = rig.nodes[number]
            node.create(node.text().replace('witness: {addresses: ["%s"]}' % first.address(), both))
            node.space.nft('table inet apart {', 'chain out { type filter hook output priority 0;',
                           'oifname "far" udp dport %d drop; }' % closed, '}')
        rig.up()
        one_half_runs(rig, note, rig.nodes[2])
    finally:
        second.close()


@case('a share that is another directory on one node: only one half of a pair runs', Plan(2, 'node_and_witness', share=True))
def two_shares(rig, note):
    rig.up()
    rig.settle()
    node, share = rig.nodes[2], rig.witness
    other = rig.folder + '/other'
    shutil.copytree(share.folder, other)
    node.lose_share()
    need(node.mounted('mount', '--bind', other, share.mount), 'not mounted')
    one_half_runs(rig, note, node)


@case('two clusters with one key file and one witness: both say so', Plan(4, 'node_and_witness'))
def one_key(rig, note):
    def said(numbers, words):
        lines = [line for n in numbers for line in rig.nodes[n].ctl('why')[1].splitlines()]
        return next((line for line in lines if re.search(words, line)), None)

    for numbers, words in (((1, 2), 'witness has a vote, and .* holds it'), ((3, 4), 'lock is held by node [12], which')):
        nodes = ', '.join('%s: {id: %d, addresses: ["%s"]}' % (many.NAMES[n], n, rig.networks.address('lan0', many.NAMES[n]))
                          for n in numbers)
        for n in numbers:
            text = re.sub('(?m)^group: .*$', '', rig.nodes[n].text())
            rig.nodes[n].create(re.sub('(?m)^nodes: .*$', 'nodes: {%s}' % nodes, text))
        rig.start_all(numbers)
        wait_for(lambda n=numbers, w=words: said(n, w), 20000, words)
    note(wait_for(lambda: said((1, 2), 'lock is asked for by node [34], which'), 20000, 'a word of the holder'))
