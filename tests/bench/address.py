# SPDX-License-Identifier: Apache-2.0
"""ocf:quorumd:address: each action from its process's start to its end, in a network namespace of its own."""

import os
import statistics
import subprocess
import sys
import time

NETWORK = b'''link add name clients type veth peer name switch
link set dev clients addrgenmode none
address add 10.9.0.1/24 dev clients
address add fd09::1/64 dev clients nodad
address add fe80::1/64 dev clients nodad
link set dev clients up
link set dev switch up
'''


def measure(agent, ip, actions, rounds):
    took = {action: [] for action in actions}
    for action in actions * rounds:
        begun = time.monotonic()
        subprocess.run([agent, action], env={'OCF_RESKEY_ip': ip}, check=True)
        took[action].append(1000 * (time.monotonic() - begun))
    for action, all_ms in took.items():
        print('%-9s %-8s median %6.1f ms, longest %6.1f ms of %d' % (ip, action, statistics.median(all_ms), max(all_ms), rounds))


def address(build, part):
    agent = os.path.join(build, 'quorum-address')
    return subprocess.run(['unshare', '--net', sys.executable, __file__, agent, str(part)], check=False).returncode == 0


def main(agent, part):
    subprocess.run(['ip', '-batch', '-'], input=NETWORK, check=True)
    for ip in '10.9.0.7', 'fd09::7':
        measure(agent, ip, ['start', 'stop'], 20 // part)
        measure(agent, ip, ['resume', 'monitor', 'suspend'], 200 // part)


if __name__ == '__main__':
    main(sys.argv[1], int(sys.argv[2]))
