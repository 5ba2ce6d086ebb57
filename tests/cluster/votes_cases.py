# SPDX-License-Identifier: Apache-2.0
"""Nodes that fail faster than dynamic votes can follow: what the others say of it, and how the service comes back."""

import os
import shutil

from cases import need
from many import Plan
from network_cases import case, others, quiet
from rig import wait_for

SHORT = 'Not quorate: nodes %s and %s have 1 of 3 votes; 2 are needed.'
GAIN = 'It becomes quorate when node %s is heard.'


@case('one of three is off, another comes back with an empty state_dir: too few votes, said so; the first one is enough',
      Plan(3, renew_ms=3000))
def store_lost(rig, note):
    owner = rig.up()
    lost, gone = (rig.nodes[i] for i in others(rig, owner))
    gone.power_off()
    rig.wait_view(others(rig, gone))
    lost.power_off()
    shutil.rmtree(lost.folder + '/state')
    os.mkdir(lost.folder + '/state')
    lost.start()
    at = rig.now()
    first, second = (rig.nodes[i].name for i in others(rig, gone))
    wait_for(lambda: SHORT % (first, second) in owner.ctl('why')[1], rig.limit(), 'the votes that are short')
    note('said after %.0f ms' % (rig.now() - at))
    need(GAIN % gone.name in owner.ctl('why')[1], 'no word of what is missing: ' + owner.ctl('why')[1])
    status = owner.ctl('status')[1]
    need('1 of 3 votes, 2 needed' in status and GAIN % gone.name in status, 'the status says ' + status)
    wait_for(lambda: not rig.running(), rig.limit(), 'the service to stop')
    since = rig.now()

    def waits():
        """no view is proposed"""
        return owner.find_line('proposing epoch', since) is None
    quiet(rig, since, 3 * rig.plan.detection_ms(), waits)
    gone.start()
    rig.wait_view(list(rig.nodes))
    rig.wait_owner()
    rig.settle()
