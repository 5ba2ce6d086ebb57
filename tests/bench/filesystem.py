# SPDX-License-Identifier: Apache-2.0
"""ocf:quorumd:filesystem beside Debian's Filesystem agent: each action from its process's start to its end, in turns, on one ext4."""

import os
import statistics
import subprocess
import sys
import tempfile
import time

DEBIAN = '/usr/lib/ocf/resource.d/heartbeat/Filesystem'
ACTIONS = ('start', 'monitor', 'stop')


def measure(agents, variables, rounds):
    took = {(agent, action): [] for agent in agents for action in ACTIONS}
    for agent, action in list(took) * rounds:
        begun = time.monotonic()
        subprocess.run([agent, action], env=variables, check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        took[agent, action].append(1000 * (time.monotonic() - begun))
    medians = {action: [statistics.median(took[agent, action]) for agent in agents] for action in ACTIONS}
    for action, (own, debian) in medians.items():
        print('%-8s median of %d: %6.1f ms, Filesystem %6.1f ms; ratio %.2f, at most 1' % (action, rounds, own, debian, own / debian))
    return all(own <= debian for own, debian in medians.values())


def filesystem(build, part):
    agent = os.path.join(build, 'quorum-filesystem')
    return subprocess.run(['unshare', '--mount', sys.executable, __file__, agent, str(part)], check=False).returncode == 0


def main(agent, part):
    with tempfile.TemporaryDirectory() as folder:
        os.mkdir(folder + '/data')
        subprocess.run(['mkfs.ext4', '-q', folder + '/file', '64M'], check=True, stdout=subprocess.DEVNULL)
        disk = subprocess.check_output(['losetup', '--find', '--show', folder + '/file'], text=True).strip()
        variables = {'PATH': os.environ['PATH'], 'OCF_ROOT': '/usr/lib/ocf', 'OCF_RESOURCE_INSTANCE': 'bench', 'OCF_RESKEY_device': disk,
                     'OCF_RESKEY_directory': folder + '/data', 'OCF_RESKEY_type': 'ext4', 'OCF_RESKEY_fstype': 'ext4'}
        try:
            return measure([agent, DEBIAN], variables, 20 // part)
        finally:
            subprocess.run(['losetup', '--detach', disk], check=True)


if __name__ == '__main__':
    sys.exit(not main(sys.argv[1], int(sys.argv[2])))
