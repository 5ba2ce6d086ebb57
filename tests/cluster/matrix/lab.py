# SPDX-License-Identifier: Apache-2.0
"""The cluster of one cell: many.py with machines that have their own processes, mounts, cgroups and /run, and outlive their
quorumd. It keeps what the judge needs: the services' records, the harms, the orders, and what the nodes say. It must be made
in a mount namespace of its own."""

import fcntl
import http.client
import json
import math
import os
import shutil
import socket
import subprocess
import sys
import threading
import time

import machine
import many
import rig as cluster
from matrix import judge
from matrix.judge import GONE, HURT, UNABLE
from rig import Unexpected, wait_for

HERE = os.path.dirname(os.path.abspath(__file__))
RENEW_MS = 1500  # T is 5 s, and the lease outlasts a stall of 2 s
DELAY_MS = RENEW_MS * 13 // 60  # the default heartbeat, in proportion
ASK_S = 1.0  # between two questions to a node
LOOK_S = 0.2
FIFREEZE, FITHAW = 0xc0045877, 0xc0045878
GROUPS = ('app', 'near', 'far')
SUPERVISE = (sys.executable, '-IS', os.path.join(HERE, '..', 'supervise.py'))


def sh(*command, **more):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, **more)
    if done.returncode != 0:
        raise Unexpected('%s: %s' % (' '.join(command), (done.stderr or done.stdout).strip()))
    return done.stdout.strip()


def write(path, text='', mode=None):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, 'w', encoding='utf-8') as f:
        f.write(text)
    if mode is not None:
        os.chmod(path, mode)


def read(path):
    try:
        with open(path, encoding='utf-8', errors='replace') as f:
            return f.read()
    except OSError:
        return ''


def ioctl(folder, request, argument=0):
    fd = os.open(folder, os.O_RDONLY)
    try:
        fcntl.ioctl(fd, request, argument)
    finally:
        os.close(fd)


def thaw(folder):
    try:
        ioctl(folder, FITHAW)
    except OSError:
        pass  # it is not frozen


def own_cgroup():
    mount = next(line.split()[1] for line in read('/proc/mounts').splitlines() if line.split()[2] == 'cgroup2')
    return mount + next(line[3:] for line in read('/proc/self/cgroup').splitlines() if line.startswith('0::')).rstrip('/')


class Host(many.Machine):
    """A machine. Its folder `boot` is its /run, and its folder `local` is the lab's `local` there."""

    def __init__(self, lab, number):
        super().__init__(lab, number)
        self.local, self.store, self.watchdog = (os.path.join(self.folder, name) for name in ('local', 'store', 'watchdog'))
        self.init, self.cgroup, self.children, self.off = None, None, [], None
        self.broken = False  # it cannot boot again
        os.mkdir(self.local)
        os.mkdir(self.store)

    def text(self, id_of=None):
        more = 'watchdog: required\nwatchdog_device: %s\n' % self.watchdog if self.rig.watchdog else ''
        return super().text(id_of).replace(self.folder + '/state', self.store + '/state') + more

    def create(self, text=None):
        shutil.rmtree(self.store + '/state', ignore_errors=True)
        os.mkdir(self.store + '/state')
        super().create(text)

    def give_disk(self, folder):
        """That folder becomes an ext4 of its own, with what it holds."""
        sh('mkfs.ext4', '-q', '-d', folder, folder + '.img', '256m')
        sh('mount', '-n', '-o', 'loop', folder + '.img', folder)
        self.rig.undo.append(lambda: thaw(folder))

    def give_store(self):
        self.give_disk(self.store)
        self.create()  # a copy of a store has no vote

    def path(self, inside):
        """A file as this machine sees it."""
        return '/proc/%d/root%s' % (self.init, inside)

    def app_file(self, name):
        return os.path.join(self.folder, 'boot', 'app', name)

    def fill_run(self):
        shutil.rmtree(self.folder + '/boot', ignore_errors=True)
        shutil.rmtree(self.folder + '/run')
        os.mkdir(self.folder + '/run')
        write(self.app_file('node'), self.name + '\n')
        for name in ('%s.%s' % (group, part) for group in GROUPS for part in ('pid', 'phase', 'broken', 'slow-start', 'slow-stop')):
            write(self.app_file(name), mode=0o666)
        for name in ('silence', 'engine'):
            os.mkfifo(self.app_file(name))
            os.chmod(self.app_file(name), 0o666)

    def boot(self):
        self.boots += 1
        self.cgroup = '%s/%s-%d' % (self.rig.cgroup, self.name, self.boots)
        os.makedirs(self.cgroup + '/init.scope')
        self.fill_run()
        write(self.watchdog)
        self.configure()
        self.process = subprocess.Popen(
            [*self.entering(''), *self.space.within(), 'unshare', '--mount', '--ipc', '--cgroup', '--pid', '--fork', '--mount-proc',
             'sh', HERE + '/boot.sh', self.rig.folder, self.name], stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)
        self.children.append(self.process)
        if self.process.stdout.readline() != b'up\n':
            raise Unexpected('%s does not boot' % self.name)
        self.init = int(read(self.cgroup + '/init.scope/cgroup.procs').split()[0])
        self.rig.kind.boot(self)

    def start(self, environment=None):
        self.spawn('quorumd', *SUPERVISE, cluster.program('quorumd', self.programs), '--config', self.folder + '/quorumd.yaml')
        if self.off is not None:
            self.off.end, self.off = self.rig.now(), None

    def entering(self, cgroup):
        os.makedirs(os.path.join(self.cgroup, cgroup), exist_ok=True)
        return ['sh', '-c', 'echo $$ >"$0/cgroup.procs" && exec "$@"', os.path.join(self.cgroup, cgroup)]

    def inside(self, cgroup):
        return [*self.entering(cgroup), 'nsenter', '--target', str(self.init), '--net', '--mount', '--ipc', '--pid', '--cgroup']

    def spawn(self, cgroup, *command):
        with open(self.folder + '/log', 'ab') as log:
            self.children.append(subprocess.Popen([*self.inside(cgroup), *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                                  start_new_session=True, env=self.rig.environment))

    def run(self, *command, **more):
        return sh(*self.inside('login'), *command, env=self.rig.environment, **more)

    def pids(self):
        return [int(pid) for folder, _, _ in os.walk(self.cgroup) for pid in read(folder + '/cgroup.procs').split()]

    def named(self, name):
        return [pid for pid in self.pids() if read('/proc/%d/comm' % pid).strip() == name]

    def signal(self, name, number):
        """To its processes of that name, as soon as there is one; their ids."""
        pids = wait_for(lambda: self.named(name), self.rig.limit(), '%s on %s' % (name, self.name))
        machine.signal_all(pids, number)
        return pids

    def end_quorumd(self, number=None):
        """By that signal, or by the order of `quorumctl node restart`."""
        pids = self.signal('quorumd', number or 0)
        if number is None:
            self.rig.command('nodes/%s/restart' % self.name)
        wait_for(lambda: not set(pids) & set(self.pids()), 3 * self.rig.limit(), 'the end of quorumd on ' + self.name)

    def kill_service(self):
        pid = read(self.app_file('app.pid')).strip()
        if pid:
            self.run('bash', '-c', 'kill -KILL -- -$0 $0 2>/dev/null; true', pid)

    def pause(self):
        write(self.cgroup + '/cgroup.freeze', '1')

    def wake(self):
        write(self.cgroup + '/cgroup.freeze', '0')

    def power_off(self, effects=(GONE, UNABLE, HURT), at=None):
        with self.rig.power:
            if self.process is None:
                return
            self.off = self.rig.harm(self, *effects, at=at)
            self.close()
        for address in self.rig.kind.addresses:
            self.space.ip('addr flush to ' + address)

    def close(self):
        if self.process is not None:
            write(self.cgroup + '/cgroup.kill', '1')
            self.process = None

    def reset_due(self):
        """When its watchdog has reset it, or None. In a test the device is a file: a byte feeds it, V stops it, and b is the
        kernel's reset."""
        now = time.time()
        age_ms = (now - os.stat(self.watchdog).st_mtime) * 1000
        fed = read(self.watchdog)
        timeout_ms = 0 if 'b' in fed else (self.rig.times.stopped - RENEW_MS) // 1000 * 1000
        return self.rig.now() - max(age_ms - timeout_ms, 0) if 'b' in fed or fed[-1:] == '\0' and age_ms > timeout_ms else None

    def get(self, path):
        """(HTTP status, body); (None, None) without an answer."""
        try:
            with socket.socket(socket.AF_UNIX) as s:
                s.settimeout(2)
                s.connect(self.folder + '/run/api.sock')
                s.sendall(b'GET %s HTTP/1.0\r\n\r\n' % path.encode())
                head, _, body = b''.join(iter(lambda: s.recv(1 << 16), b'')).partition(b'\r\n\r\n')
            return int(head.split()[1]), body
        except (OSError, IndexError):
            return None, None

    def status(self):
        code, body = self.get('/v1/status')
        try:
            return json.loads(body) if code == 200 else None
        except ValueError:
            return None

    def claims(self):
        """(source, group, works, where) of all that it says now."""
        status = self.status() or {}
        shown = {g['name']: g for g in status.get('groups') or []}
        quorate = (status.get('quorum') or {}).get('quorate')
        for name in self.rig.facts.groups:
            g = shown.get(name, {})
            works = {'online': True, 'suspended': False, 'offline': False, 'failed': False}.get(g.get('state'))
            yield 'status', name, works, g.get('node')
            yield 'health', name, True if status.get('health') == 'healthy' and g.get('wanted') == 'online' else None, None
            code = self.get('/ready/' + name)[0] if status else None
            yield '/ready', name, True if code == 200 else False if code == 404 and quorate else None, self.name


class Lab(many.Many):
    def __init__(self, kind, shape, owner_leads):
        super().__init__(many.Plan(shape.nodes, shape.model, renew_ms=RENEW_MS, delay_ms=DELAY_MS, stamp_ms=10000, family=4,
                                   groups=lambda folder: json.dumps(self.groups).replace('@', folder)))
        self.kind, self.watchdog = kind, shape.watchdog
        self.names = [many.NAMES[n] for n in range(1, shape.nodes + 1)]
        self.places = self.names[:2][::1 if owner_leads else -1] + self.names[2:]  # alpha leads
        self.groups = kind.groups(self.places)
        self.facts = judge.Run(tuple(self.names), shape.nodes == 2, self.times.takeover, RENEW_MS, kind.facts(self.places))
        self.cgroup = '%s/matrix-%d' % (own_cgroup(), os.getpid())
        self.environment = {'PATH': '/usr/sbin:/usr/bin', 'OCF_ROOT': self.folder + '/local/ocf', **kind.environment}
        self.undo, self.threads, self.resets = [], [], []
        self.forecast = {}  # group: whether `plan` has said that it works after the death that has now happened
        self.power, self.ending = threading.Lock(), threading.Event()
        self.records, self.latest, self.said = None, {}, {}
        self.owner = self.standby = None
        self.warm_up_ms = self.times.takeover / 2  # for the first renewals of all leases

    def build(self):
        """As many.py does, with other machines."""
        sh('mount', '-n', '-t', 'tmpfs', '-o', 'mode=755', 'matrix', self.folder)
        os.mkdir(self.cgroup)
        write(self.folder + '/records', mode=0o666)
        self.records = open(self.folder + '/records', 'rb')
        os.mkdir(self.folder + '/local')
        super().build()
        by_name = {node.name: node for node in self.nodes.values()}
        self.owner, self.standby = by_name[self.places[0]], by_name[self.places[1]]
        for node in self.nodes.values():
            for name in ('service', 'agent', 'container'):
                write('%s/%s' % (node.local, name), read('%s/%s.sh' % (HERE, name)), 0o755)
            write(node.local + '/pulse', mode=0o666)
            shutil.copytree(os.path.dirname(cluster.BUILD) + '/ocf', node.local + '/ocf', symlinks=True)
        self.kind.install(self)

    def make_node(self, number):
        return Host(self, number)

    def close(self):
        self.ending.set()
        for thread in self.threads:
            thread.join()
        for node in self.nodes.values():
            node.close()
        for step in reversed(self.undo):
            step()
        for child in (child for node in self.nodes.values() for child in node.children):
            child.wait()
        folder, self.folder = self.folder, self.folder + '/none'
        super().close()
        sh('umount', '-n', '-l', folder)
        os.rmdir(folder)
        if os.path.isdir(self.cgroup):
            wait_for(lambda: 'populated 0' in read(self.cgroup + '/cgroup.events'), 30000, 'the end of all processes')
            for path, _, _ in os.walk(self.cgroup, topdown=False):
                os.rmdir(path)

    def processor_s(self):
        """Of its machines, and of this process."""
        return int(read(self.cgroup + '/cpu.stat').split()[1]) / 1e6 + sum(os.times()[:4])

    def tell_lines(self):
        """The logs are kept as files."""

    # ------------------------------------------------ what is done

    def harm(self, node, *effects, group=None, at=None):
        name = getattr(node, 'name', node)
        harm = judge.Harm(name, frozenset(effects), self.now() if at is None else at, group=group)
        self.facts.harms.append(harm)
        return harm

    def mended(self, *acts):
        now = self.now()
        for act in acts:
            act.end = now

    def order(self, group, what, within_ms=math.inf):
        order = judge.Order(group, what, self.now(), self.now() + within_ms)
        self.facts.orders.append(order)
        return order

    def command(self, path, body=None):
        """An operator's request, to any node, until one has done it."""
        answers = []

        def done():
            for node in self.nodes.values():
                try:
                    answers.append(node.request('POST', '/v1/' + path, body or {}))
                except (OSError, ValueError, http.client.HTTPException):
                    continue
                if answers[-1].get('done'):
                    return True
            time.sleep(LOOK_S)  # between two requests
            return False
        try:
            wait_for(done, self.limit(), path)
        except Unexpected:
            raise Unexpected('%s is not done: %s' % (path, answers[-1:])) from None

    def last(self, duration_ms):
        """For a mishap that is defined by how long it lasts."""
        self.ending.wait(duration_ms / 1000)

    # ------------------------------------------------ what is seen

    def begin(self):
        for node in self.nodes.values():
            node.boot()
        for node in self.nodes.values():
            node.start()
        wait_for(lambda: len(((self.nodes[1].status() or {}).get('view') or {}).get('members') or []) == len(self.nodes),
                 3 * self.limit(), 'a view of all nodes')
        if self.settle() is not self.nodes[1]:
            self.command('handover', {'to': 'alpha'})
            wait_for(lambda: self.settled() is self.nodes[1], self.limit(), 'alpha to lead')
        for name, group in self.groups.items():
            self.bring(name, group['preferred_owners'][0])
        self.threads = [threading.Thread(target=self.listen, args=(node,)) for node in self.nodes.values()]
        self.threads += [threading.Thread(target=self.guard)] * self.watchdog
        for thread in self.threads:
            thread.start()
        self.last(self.warm_up_ms)
        self.facts.begin = self.now()

    def bring(self, name, place):
        def owner():
            shown = next((g for g in (self.nodes[1].status() or {}).get('groups') or [] if g['name'] == name), {})
            return self.works(name) and shown.get('state') == 'online' and shown['node'] or self.last(100)
        limit = self.limit() + self.facts.groups[name].start_ms
        if wait_for(owner, limit, 'the first start of ' + name) != place:
            self.command('groups/%s/move' % name, {'to': place})
            wait_for(lambda: owner() == place, limit, '%s on %s' % (name, place))

    def guard(self):
        """The watchdogs. A reset takes effect when it was due, however late this thread is."""
        while not self.ending.wait(0.1):
            for node in self.nodes.values():
                due = node.reset_due() if node.present() and node.off is None else None
                if due is not None:
                    node.power_off((GONE, UNABLE), due)
                    self.resets.append((node.name, due, self.now() + judge.NEAR_MS))

    def listen(self, node):
        while not self.ending.is_set():
            claims = [*node.claims(), *(('plan', group, self.forecast.get(group), None) for group in self.facts.groups if node.number == 1)]
            self.said[node.name] = [judge.Statement(self.now(), node.name, *claim) for claim in claims]
            self.facts.statements += self.said[node.name]
            self.ending.wait(ASK_S)

    def collect(self):
        for line in self.records.readlines():
            if not line.endswith(b'\n'):
                self.records.seek(-len(line), os.SEEK_CUR)
                break
            at, group, node, process, token = line.decode().split()
            record = judge.Record(int(at) - self.began, group, node, process, int(token))
            self.facts.records.append(record)
            self.latest[group, node] = record

    def works(self, group):
        """The nodes on which it works now."""
        now = self.now()
        self.collect()
        return [node for (name, node), r in self.latest.items() if name == group and r.at > now - judge.NEAR_MS]

    def calm(self):
        """Nothing is to be seen that would be a fault if it lasted."""
        places = {name: self.works(name) for name in self.facts.groups}
        now = self.now()
        return all(len(places[name]) == 1 or not places[name] and not judge.owed(self.facts, group, now)
                   for name, group in self.facts.groups.items()) and \
            all(s.works in (None, s.where in places[s.group] if s.where else bool(places[s.group]))
                for said in list(self.said.values()) for s in said)

    def watch(self, least_ms):
        """For at least that long, and then until it has been calm for a while, or every deadline has passed."""
        begun = calm_since = self.now()
        while True:
            now = self.now()
            if not self.calm():
                calm_since = now
            if now - begun >= least_ms and now - calm_since >= RENEW_MS:
                return
            changed = judge.changes(self.facts, begun, now)[-1]
            deadline = max(max(judge.allowed_ms(self.facts, g, begun - self.times.takeover, now), g.check_ms + 2 * self.times.takeover)
                           for g in self.facts.groups.values())
            if now - begun >= least_ms and now - changed > deadline + 3000 * ASK_S:
                return
            self.last(LOOK_S * 1000)

    def finish(self):
        """All that the judge needs."""
        self.facts.end = self.now()
        self.collect()
        self.facts.records = [r for r in self.facts.records if not any(r.node == node and a < r.at < b for node, a, b in self.resets)]
        return self.facts
