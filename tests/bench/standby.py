# SPDX-License-Identifier: Apache-2.0
"""A standby asks whether a script's service runs there: how soon a stray copy is gone, and how long a takeover is."""

import json
import os
import shutil
import subprocess

import many
import rig as cluster
from group_cases import Groups
from nodes import GRACE_MS, summary

INTERVAL_MS = 5000
RESTS_MS = 5000  # after a view: the votes are stored, and the first probes are over


def service(**settings):
    def groups(folder):
        shutil.copy(os.path.join(cluster.HERE, 'resource.sh'), folder)
        return json.dumps({'db': {'preferred_owners': ['gamma'], 'resources': {
            'it': {'script': folder + '/resource.sh', 'parameters': {'RIG': folder}, **settings}}}})
    return groups


def wait_until(rig, at):
    cluster.wait_for(lambda: rig.now() >= at, at - rig.now() + rig.limit(), 'the phase')


def takeover(share):
    """The owner dies when that share of a renewal's time has passed."""
    with Groups(many.Plan(3, renew_ms=3000, delay_ms=650, groups=service())) as rig:
        rig.start_all()
        rig.wait_view(sorted(rig.nodes))
        owner = cluster.wait_for(lambda: next((n for n in rig.nodes.values() if n.find_line('db is online$')), None), 30000, 'db')
        wait_until(rig, owner.views()[-1][0] + RESTS_MS + share * rig.times.renew)
        at, _ = owner.power_off()
        return cluster.wait_for(lambda: rig.said('start', at), rig.limit(), 'the next start')[0].at - at


def failover(part):
    count = 10 // part
    took = [takeover((i + 0.5) / count) for i in range(count)]  # spread evenly: the mean is no matter of luck
    good = summary('default times, three nodes: death of the owner to the start of a script', took,
                   cluster.Times(3000).takeover + GRACE_MS)
    print('  mean %.0f ms' % (sum(took) / count))
    return good


def strays(part):
    """Each one begins as soon as the last one is gone, and so just after a probe."""
    took = []
    with Groups(many.Plan(3, groups=service(standby_interval='%dms' % INTERVAL_MS))) as rig:
        rig.start_all()
        rig.nodes[3].wait_line('quorum-runner: db is online$', rig.limit())
        standby = rig.nodes[1]
        variables = {'RIG': rig.folder, 'QUORUMD_GROUP': 'db', 'QUORUMD_RESOURCE': 'it', 'QUORUMD_NODE': standby.name}
        for _ in range(10 // part):
            at = rig.now()
            subprocess.run([rig.folder + '/resource.sh', 'start'], env={**os.environ, **variables}, check=True)
            told, _ = standby.wait_line('db: it: found running', 3 * INTERVAL_MS, at)
            gone = cluster.wait_for(lambda at=at: rig.said('stopped', at), rig.limit(), 'its stop')[0].at
            took.append(max(told, gone) - at)
            standby.wait_line('quorum-runner: db is offline$', rig.limit(), told)
    return summary('a stray copy is gone, and told of; the bound is standby_interval', took, INTERVAL_MS)
