# SPDX-License-Identifier: Apache-2.0
"""What people install a cluster for: three nodes run two servers, and a client beside them counts what it does not get while
servers crash, nodes die and return, and somebody moves a group."""

import math
import os
import shutil
import signal
from typing import Any, Optional

import machine
import many
import rig as cluster
import space
from client import EVERY_MS, Client, Server
from story import Story

HERE = os.path.dirname(os.path.abspath(__file__))
CLIENT, CLIENT_NUMBER = 'client', 200
SERVERS = {'web': Server('10.1.0.80', 80, b'GET / HTTP/1.0\r\n\r\n', b'It works'),
           'files': Server('10.1.0.81', 873, b'@RSYNCD: 31.0\n#list\n', b'public')}
START_MS = 1000  # of a group, over what the times promise: its address and its server, on a machine that is busy
RENEW_MS = 1000  # at least: it is the time in which a node that is cut off has to stop all, on a machine that is busy
NOT_QUORATE = 2  # exit status of quorumctl why
QUIET_PARTS = 2  # how long nothing may happen, in times to notice a death


class Networks(space.Networks):
    """With a client in the first one."""

    def __init__(self, names: list[str], hosts: dict[str, tuple[int, list[str]]], family: int) -> None:
        super().__init__(names, {**hosts, CLIENT: (CLIENT_NUMBER, names[:1])}, family)


class Rig(many.Many):
    """Its folder is what /etc/quorumd is elsewhere."""
    NETWORKS = Networks
    networks: Any

    def build(self) -> None:
        os.chmod(self.folder, 0o711)  # Apache's processes are not root's
        for name in ('address', 'apache.conf', 'rsyncd.conf'):
            with open(os.path.join(self.folder, name), 'w', encoding='utf-8') as out:
                out.write(here(name, self.folder))
            shutil.copymode(os.path.join(HERE, name), out.name)
        os.mkdir(os.path.join(self.folder, 'www'))
        with open(os.path.join(self.folder, 'www', 'index.html'), 'w', encoding='utf-8') as out:
            out.write('It works\n')
        super().build()


def here(name: str, folder: str) -> str:
    """One of the files beside this one, for a node whose /etc/quorumd is `folder`."""
    with open(os.path.join(HERE, name), encoding='utf-8') as given:
        return given.read().replace('/etc/quorumd', folder)


def groups(folder: str) -> str:
    return here('groups.yaml', folder).partition('\ngroups:')[2]


class Demo:
    def __init__(self, rig: Rig) -> None:
        self.rig, self.story = rig, Story()
        self.client = Client(rig.networks.spaces[CLIENT].enter, rig.now, SERVERS)

    def node(self, name: str) -> Any:
        return next(n for n in self.rig.nodes.values() if n.name == name)

    def where(self) -> dict[str, str]:
        """Group to node, of all that are online."""
        node = next(n for n in self.rig.nodes.values() if n.present())
        return {g['name']: g['node'] for g in self.groups(node) if g['state'] == 'online'}

    @staticmethod
    def groups(node: Any) -> list[dict[str, Any]]:
        """As the node sees them."""
        return list(node.api('GET', '/v1/groups').get('groups', []))

    def wait_for(self, **places: str) -> None:
        """The groups to be there, and to answer the client."""
        told = ' and '.join('%s on %s' % place for place in places.items())
        cluster.wait_for(lambda: places.items() <= self.where().items(), self.rig.limit(), told)
        at = self.rig.now()
        cluster.wait_for(lambda: all(self.client.answered(name, at) for name in places), self.rig.limit(), told + ' to answer')

    def ask(self, node: str, *words: str, lines: Optional[int] = None, status: int = 0) -> None:
        """What an administrator reads."""
        got, said = self.node(node).ctl(*words)
        self.story.show('%s# quorumctl %s' % (node, ' '.join(words)), '\n'.join(said.splitlines()[:lines]))
        if got != status:
            raise cluster.Unexpected('quorumctl %s: exit status %d, not %d' % (' '.join(words), got, status))

    def runs(self, group: str, node: str, since: float, away_ms: float = math.inf) -> None:
        """The group is on the node; away_ms: what the client may have missed of it."""
        gone = self.client.outage(group, since)
        self.story.hold('%-5s runs on %s: %s' % (group, node, gone), gone.away_ms <= away_ms)

    # ------------------------------------------------ the steps

    def begin(self) -> None:
        self.story.step('The cluster starts')
        self.rig.start_all()
        self.rig.wait_view(sorted(self.rig.nodes))
        self.client.start()
        self.wait_for(web='alpha', files='beta')
        self.ask('alpha', 'group', 'list')

    def crash(self, then: str) -> None:
        """All of Apache's processes on alpha."""
        servers = [pid for pid in self.node('alpha').pids() if command(pid) == 'apache2']
        at = self.rig.now()  # before the signals: the runner may report the first before the last is sent
        machine.signal_all(servers, signal.SIGKILL)
        # A client may miss nothing: its next request waits for the address.
        self.node('alpha').wait_line('web is (online|offline) pending', self.rig.limit(), at)
        self.wait_for(web=then)
        self.runs('web', then, at)

    def crashes(self) -> None:
        self.story.step('Apache crashes: it is started again where it was')
        self.crash('alpha')
        self.story.step('It crashes again: once too often for alpha')
        self.crash('beta')

    def death(self) -> None:
        self.story.step('beta loses power, and with it both groups. Promised: elsewhere after %.1f s, and their own start' %
                        (self.rig.times.takeover / 1000))
        self.rig.networks.unplug('lan0', 'beta')
        at, _ = self.node('beta').power_off()
        self.wait_for(web='gamma', files='alpha')
        self.runs('web', 'gamma', at, self.rig.times.takeover + START_MS)
        self.runs('files', 'alpha', at, self.rig.times.takeover + START_MS)

    def come_back(self) -> None:
        beta = self.node('beta')
        self.story.step('beta is back: files returns to it, as its failback says, and web stays')
        beta.space.ip(*('addr flush dev lan0 to %s' % server.address for server in SERVERS.values()))  # as after a boot
        self.rig.networks.plug('lan0', 'beta')
        at = self.rig.now()
        beta.start()
        self.wait_for(web='gamma', files='beta')
        self.runs('files', 'beta', at)
        self.runs('web', 'gamma', at, 0)

    def move(self) -> None:
        self.story.step('Somebody moves web')
        at = self.rig.now()
        self.ask('alpha', 'group', 'move', 'web', '--to', 'beta', lines=1)  # how it went on follows
        self.wait_for(web='beta')
        self.runs('web', 'beta', at)

    def one_network(self) -> None:
        self.story.step('One of the two networks between the nodes fails')
        at = self.rig.now()
        pairs = self.rig.networks.pairs(self.rig.among(self.rig.nodes), ['lan1'])
        self.rig.networks.cut(pairs)
        cluster.wait_for(lambda: self.rig.now() > at + QUIET_PARTS * self.rig.plan.detection_ms(), self.rig.limit(), 'some time')
        self.wait_for(web='beta', files='beta')
        self.runs('web', 'beta', at, 0)
        self.runs('files', 'beta', at, 0)
        self.rig.networks.mend(pairs)

    def alone(self) -> None:
        self.rig.settle()
        self.story.step('beta is cut off from everybody, and lives')
        at, beta = self.rig.isolate(2), self.node('beta')
        self.wait_for(web='gamma', files='alpha')
        self.runs('web', 'gamma', at)
        self.runs('files', 'alpha', at)
        stopped = [beta.wait_line('%s is (offline|failed)$' % name, self.rig.limit(), at)[0] for name in SERVERS]
        started = [self.node(name).wait_line('is online pending$', self.rig.limit(), at)[0] for name in ('alpha', 'gamma')]
        before = min(started) - max(stopped)
        self.story.hold('beta had stopped both %.1f s before' % (before / 1000), before > 0)
        self.rig.mend_all()
        self.wait_for(files='beta')

    def last(self) -> None:
        self.rig.settle()
        self.story.step('alpha and beta lose power at once. gamma cannot know that, and runs nothing')
        for name in ('alpha', 'beta'):
            self.rig.networks.unplug('lan0', name)
            self.node(name).power_off()
        gamma = self.node('gamma')
        cluster.wait_for(lambda: not gamma.status()['quorum']['quorate'], self.rig.limit(), 'gamma to be without quorum')
        cluster.wait_for(lambda: {g['here'] for g in self.groups(gamma)} == {'offline'}, self.rig.limit(), 'gamma to stop all')
        self.ask('gamma', 'why', lines=4, status=NOT_QUORATE)  # the last one is about watchdogs


def command(pid: int) -> str:
    try:
        with open('/proc/%d/comm' % pid, encoding='utf-8') as f:
            return f.read().strip()
    except OSError:
        return ''


def tell(renew_ms: int) -> None:
    renew_ms = max(renew_ms, RENEW_MS)
    plan = many.Plan(3, family=4, networks=2, renew_ms=renew_ms, delay_ms=max(100, renew_ms // 15), groups=groups)
    with Rig(plan) as rig:
        demo = Demo(rig)
        print('Three nodes run two groups: web is Apache on 10.1.0.80, files is rsync on 10.1.0.81.\n'
              'A client beside them asks both %d times a second, and counts.' % (1000 // EVERY_MS))
        try:
            for step in (demo.begin, demo.crashes, demo.death, demo.come_back, demo.move, demo.one_network, demo.alone,
                         demo.last):
                step()
        except cluster.Unexpected as problem:
            demo.story.hold(str(problem), False)
            rig.tell_lines()
        finally:
            demo.client.close()
