# SPDX-License-Identifier: Apache-2.0
"""Who comes back: a node restored from a backup, a new machine under a broken one's id, the broken one after all, and a
cluster that is made anew on the disk that it had."""

import os
import shutil

from cases import need
from many import Plan
from network_cases import case, others
from rig import wait_for

SURVIVES = 'The quorum survives the failure of any one node'
NEW_MACHINE = 777


def whole(rig):
    """Everybody is in, with a vote."""
    rig.wait_view(rig.nodes, rig.nodes)
    rig.settle()
    owner = rig.wait_owner()
    wait_for(lambda: SURVIVES in owner.ctl('why')[1], rig.limit(), '"%s"' % SURVIVES)
    return owner


def takes_over(rig, owner, note):
    """What `why` has promised."""
    at, _ = owner.power_off()
    took = rig.wait_service('run', rig.limit(), at).at - at
    note('took over after %.0f ms' % took)


def set_aside(node, name):
    """Its state_dir keeps its inodes, as when a disk is pulled out; a new one is empty."""
    os.rename(node.folder + '/state', os.path.join(node.folder, name))
    os.mkdir(node.folder + '/state')


@case('a node whose state_dir is some starts old takes over with the witness', Plan(2, 'node_and_witness'))
def restored(rig, note):
    owner = rig.up()
    node = rig.nodes[others(rig, owner)[0]]
    node.terminate()
    shutil.copytree(node.folder + '/state', node.folder + '/backup')
    for _ in range(3):
        since = rig.now()
        node.start()
        wait_for(lambda at=since: node.views(at), rig.limit(), 'another view of %s' % node.name)
        node.terminate()
    shutil.rmtree(node.folder + '/state')
    shutil.copytree(node.folder + '/backup', node.folder + '/state')
    node.start()
    takes_over(rig, whole(rig), note)


@case('a new machine under a broken one\'s id takes over, and the broken one does not any more', Plan(2, 'node_and_disk'))
def replaced(rig, note):
    rig.up()
    owner = whole(rig)
    at, _ = owner.power_off()
    rig.wait_service('run', rig.limit(), at)
    first = owner.text()
    second = first.replace('machine_id: "%032x"' % owner.machine(), 'machine_id: "%032x"' % NEW_MACHINE)
    need(first != second, 'the configuration has no machine_id')
    set_aside(owner, 'first')
    owner.text = lambda id_of=None: second
    owner.start()
    takes_over(rig, whole(rig), note)
    owner.power_off()
    os.rename(owner.folder + '/state', owner.folder + '/second')
    os.rename(owner.folder + '/first', owner.folder + '/state')
    owner.text = lambda id_of=None: first
    at = rig.now()
    owner.start()
    wait_for(lambda: owner.find_line('another machine has replaced this node', at), rig.limit(), 'the word that it was replaced')
    need(not rig.journal('run', since=at), 'the machine that was replaced runs the service, alone with the disk')
    rig.nodes[others(rig, owner)[0]].start()
    whole(rig)


@case('a cluster made anew on the disk that it had fails over, and its tokens go on', Plan(2, 'node_and_disk'))
def started_over(rig, note):
    rig.up()
    owner = whole(rig)
    before = rig.journal('run')[-1].epoch
    for node in sorted(rig.nodes.values(), key=lambda n: n is owner):
        node.terminate()
    for node in rig.nodes.values():
        node.boots += 1
        node.create()
    at = rig.now()
    rig.start_all()
    after = rig.wait_service('run', rig.limit(), at).epoch
    need(after > before, 'the token went from %d to %d' % (before, after))
    takes_over(rig, whole(rig), note)


@case('a node that was removed while it was off keeps nobody from the witness', Plan(3, 'node_and_witness'),
      Plan(3, 'node_and_witness', share=True))
def removed(rig, note):
    rig.up()
    rig.settle()  # the witness is confirmed
    rig.nodes[3].power_off()
    rig.wait_view([1, 2])
    rig.settle()  # node 3 has no vote: with the witness, one of the two others can go on
    gone = rig.nodes[2]
    gone.power_off()
    rig.wait_view([1])
    rig.nodes[3].start()
    rig.wait_view([1, 3], [1, 3])
    status, said = rig.settle().ctl('node', 'remove', gone.name, '--yes')
    need(status == 0, said)
    rig.settle()
    at = rig.now()
    gone.start()
    wait_for(lambda: gone.find_line('witness: lock: held', at), rig.limit(), 'the removed node to ask for the lock')
    owner = rig.wait_owner()
    dead, _ = owner.power_off()
    took = rig.wait_service('run', rig.limit(), dead)
    note('took over after %.0f ms' % (took.at - dead))
    rig.wait_owner().power_off()  # nobody else asks for the lock now
    wait_for(lambda: gone.find_line('the witness has seen configuration', at), rig.limit(), 'the removed node to say what it lacks')
    need(not gone.find_line('witness: lock: ok', at), 'the removed node was granted the lock')
