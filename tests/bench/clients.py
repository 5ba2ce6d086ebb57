# SPDX-License-Identifier: Apache-2.0
"""Sixteen real nodes run 200 groups, and clients ask the one that leads: how long status and the console take, with quorum
and without, and what a crowd of clients does to the rounds."""

import collections
import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import resource
import shutil
import signal
import socket
import ssl
import subprocess
import tempfile
import threading
import time

import machine
import rig as cluster
import sixteen
from groups import cpu_s, late, resident_mib

GROUPS = 200
A_GROUP = 3
RENEW_MS = 3000  # as it comes
ASKS = 100
PAUSE_S = 0.15  # quorumd keeps for 0.1 s what the other nodes said: after this each question goes to all of them again
ANSWER_MS = 100
IDLE_S = 60  # standby_interval as it comes
CROWD_S = 100
ROUND_MS = 100
PASSWORD = 'the password of a bench'
HOST = '127.16.3.1'
DETAILS = ('/v1/groups', '/v1/why', '/v1/history')
READS = ('/v1/status', '/v1/log', '/v1/groups/g000') + DETAILS
STREAMS = 32

OWN = '''api: {user: nobody, port: %(port)d, address: %(host)s}
console:
  port: %(console)d
  address: %(host)s
  certificate_file: %(folder)s/console.crt
  key_file: %(folder)s/console.key
  password_file: %(folder)s/password
'''


class Member(sixteen.Member):
    """With a port for metrics and a console, both served by a user without rights."""

    def __init__(self, folder, number, port):
        self.folder = folder
        self.port, self.console = cluster.free_port(), cluster.free_port()
        self.left = set()
        super().__init__(folder, number, port)

    def text(self, plain):
        resources = ', '.join('r%d: {command: /bin/sleep 1000000}' % i for i in range(A_GROUP))
        own = OWN % {'port': self.port, 'console': self.console, 'host': HOST, 'folder': self.folder}
        plain = plain.replace('api:\n  user: nobody-of-this-name\n', own)
        return plain + 'groups:\n' + ''.join('  g%03d: {resources: {%s}}\n' % (i, resources) for i in range(GROUPS))

    def socket(self):
        return os.path.join(self.dir, 'run', 'api.sock')

    def lacks(self):
        """What is not yet as it should be; nothing: all groups run, and every other node has looked at each of them."""
        status = self.status()
        if not status or 'groups' not in status:
            return 'node %d does not answer' % self.number
        members, online = len((status['view'] or {}).get('members', ())), sum(g['state'] == 'online' for g in status['groups'])
        unknown = sum(len(g['standby']['unknown']) for g in status['groups'])
        if (members, online, unknown) == (sixteen.NODES, GROUPS, 0):
            return None
        return '%d members, %d groups online, %d looks of standbys to come' % (members, online, unknown)

    def api_cpu_s(self):
        total = 0
        for pid in machine.below(self.process.pid):
            # A check may have ended meanwhile.
            with contextlib.suppress(FileNotFoundError, ProcessLookupError), open('/proc/%d/cmdline' % pid, 'rb') as f:
                total += cpu_s(pid) if b'--control' in f.read() else 0
        return total

    def runner_cpu_s(self):
        """With the processes that it has collected: checks, and the looks of a standby."""
        for pid in machine.below(self.process.pid):
            name, fields = pathlib.Path('/proc/%d/stat' % pid).read_text(encoding='utf-8').rsplit(')', 1)
            if name.endswith('(quorum-runner'):
                return sum(map(int, fields.split()[11:15])) / os.sysconf('SC_CLK_TCK')
        raise cluster.Unexpected('node %d has no quorum-runner' % self.number)

    def memory_mib(self):
        """Resident, by program."""
        found = collections.Counter()
        for pid in [self.process.pid, *machine.below(self.process.pid)]:
            with contextlib.suppress(FileNotFoundError, ProcessLookupError, AttributeError):  # a check that has ended
                found[pathlib.Path('/proc/%d/comm' % pid).read_text(encoding='utf-8').strip()] += resident_mib(pid)
        return ', '.join('%s %.1f MiB' % (name, found[name]) for name in ('quorumd', 'quorum-runner', 'quorum-api'))

    def stop(self):
        """Like a power loss: a runner without its quorumd would keep the suspended groups for minutes."""
        if self.process is not None and self.process.poll() is None:
            self.process.send_signal(signal.SIGSTOP)
            while new := set(machine.below(self.process.pid)) - self.left:
                machine.signal_all(new, signal.SIGSTOP)
                self.left |= new
            machine.signal_all(self.left, signal.SIGKILL)
            super().stop()


class Client:
    """One connection, which stays open."""

    def __init__(self, connection, headers=None):
        self.connection, self.headers = connection, headers or {}

    def ask(self, path, body=None):
        self.connection.request('GET' if body is None else 'POST', path, body, self.headers)
        answer = self.connection.getresponse()
        return answer.status, answer.read()

    def get(self, path):
        status, body = self.ask(path)
        if status != 200:
            raise cluster.Unexpected('%s: status %d, %s' % (path, status, body))
        return body


def browser(member, source=1):
    """A connection to its console, signed in."""
    tls = ssl.create_default_context(cafile=os.path.join(member.folder, 'console.crt'))
    client = Client(http.client.HTTPSConnection(HOST, member.console, timeout=30, context=tls, source_address=('127.16.4.%d' % source, 0)))
    token = json.loads(client.ask('/session', json.dumps({'password': PASSWORD}))[1])['token']
    client.headers = {'Authorization': 'Bearer ' + token}
    return client


def spent(member):
    """Seconds of processor time so far: of quorumd, of quorum-api, and of the runs of quorumctl."""
    ended = resource.getrusage(resource.RUSAGE_CHILDREN)
    return member.cpu_s(), member.api_cpu_s(), ended.ru_utime + ended.ru_stime


def timed(what, act, member, count):
    """The slowest counts. Processor time is all that these processes took meanwhile, so a little more than that of the answers."""
    took = []
    before = spent(member)
    for _ in range(count):
        time.sleep(PAUSE_S)
        began = cluster.boot_ms()
        act()
        took.append(cluster.boot_ms() - began)
    each = tuple(1000 * (b - a) / count for a, b in zip(before, spent(member)))
    good = sixteen.line(what, took, 'ms', ANSWER_MS)
    print('  processor time of each: %.1f ms in quorumd, %.1f ms in quorum-api, %.1f ms in quorumctl' % each, flush=True)
    return good


def idle(members, seconds):
    before, began = [(m.cpu_s(), m.runner_cpu_s()) for m in members], cluster.boot_ms()
    time.sleep(seconds)
    percent = 100 * 1000 / (cluster.boot_ms() - began)
    daemons = [percent * (m.cpu_s() - cpu) for m, (cpu, _) in zip(members, before)]
    runners = [percent * (m.runner_cpu_s() - cpu) for m, (_, cpu) in zip(members, before)]
    print('nobody asks for %d s: quorumd takes %.1f to %.1f %% of a core, quorum-runner with its looks %.1f to %.1f %%' % (
        seconds, min(daemons), max(daemons), min(runners), max(runners)), flush=True)


def run_status(member, expected):
    done = subprocess.run([cluster.program('quorumctl'), 'status', '--socket', member.socket()], capture_output=True, check=False)
    if done.returncode not in expected:
        raise cluster.Unexpected('quorumctl status: exit status %d, %s' % (done.returncode, done.stderr))


def answers(member, when, expected, count):
    """quorumctl from its start to its end; the page's requests as it makes them when all is to be drawn anew."""
    tabs = [browser(member) for _ in DETAILS]
    with concurrent.futures.ThreadPoolExecutor(len(tabs)) as pool:
        def look():
            tabs[0].get('/v1/status')
            return list(pool.map(Client.get, tabs, DETAILS))
        good = timed('%s, the console: status, then groups, why and history' % when, look, member, count)
        if len(json.loads(look()[0])['groups']) != GROUPS:
            raise cluster.Unexpected('the console lacks groups')
    for tab in tabs:
        tab.connection.close()
    return timed('%s, quorumctl status' % when, lambda: run_status(member, expected), member, count) and good


def ask_on(client, path, begin, end, counts):
    begin.wait()
    while not end.is_set():
        try:
            counts[client.ask(path)[0]] += 1
        except (OSError, http.client.HTTPException) as problem:
            counts[type(problem).__name__] += 1
            client.connection.close()


def crowd_of(member):
    """(client, path) at each of the three doors."""
    def local():
        return Client(cluster.LocalConnection(member.socket(), 30))

    def balancer(i):
        return Client(http.client.HTTPConnection(HOST, member.port, timeout=30, source_address=('127.16.5.%d' % (1 + i), 0)))
    mine = next(g['name'] for g in member.status()['groups'] if g['node'] == 'node%d' % member.number)
    return ([(local(), path) for path in READS * 12] + [(browser(member, 2 + i), path) for i, path in enumerate(READS * 4)] +
            [(balancer(i), path) for i, path in enumerate(('/metrics', '/ready/' + mine) * 16)])


def deaf_stream(member):
    stream = socket.socket(socket.AF_UNIX)
    stream.connect(member.socket())
    stream.sendall(b'GET /v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n')
    return stream


def rounds_of(status):
    return {b['below_us'] or float('inf'): b['count'] for b in status['margin']['histogram']}


def crowd(member, seconds):
    """Each asks again as soon as it has its answer."""
    begin, end = threading.Event(), threading.Event()
    streams = [deaf_stream(member) for _ in range(STREAMS)]
    clients = crowd_of(member)
    counts = [collections.Counter() for _ in clients]
    threads = [threading.Thread(target=ask_on, args=(*c, begin, end, n), daemon=True) for c, n in zip(clients, counts)]
    for thread in threads:
        thread.start()
    before, cpu, began = member.status(), member.cpu_s(), cluster.boot_ms()
    begin.set()
    end.wait(seconds)
    end.set()
    for thread in threads:
        thread.join()
    for connection in streams + [client.connection for client, _ in clients]:
        connection.close()
    took = (cluster.boot_ms() - began) / 1000
    after = cluster.wait_for(lambda: (s := member.status()) and 'view' in s and s, 10000, 'the status after the crowd')
    total = sum(counts, collections.Counter())
    good = total.pop(200, 0)
    rounds, slowest = after['margin']['rounds'] - before['margin']['rounds'], late(rounds_of(before), rounds_of(after))
    stayed = after['view']['epoch'] == before['view']['epoch']
    print('%d clients ask without a pause for %.0f s, and %d do not read their streams: %.0f answers a second, refused: %s' % (
        len(clients), took, STREAMS, good / took, dict(total) or 'none'))
    print('  quorumd takes %.1f %% of a core; %d rounds, the slowest below %.1f ms; bound %g ms; the view has stayed: %s' % (
        100 * (member.cpu_s() - cpu) / took, rounds, slowest, ROUND_MS, 'yes' if stayed else 'no'), flush=True)
    return not total and stayed and slowest <= ROUND_MS and rounds >= took * 1000 / RENEW_MS - 1


def make_secrets(folder):
    subprocess.run([cluster.program('quorumctl'), 'keygen', os.path.join(folder, 'key')], check=True, stdout=subprocess.DEVNULL)
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=bench',
                    '-addext', 'subjectAltName=IP:' + HOST, '-keyout', 'console.key', '-out', 'console.crt'],
                   cwd=folder, check=True, capture_output=True)
    with open(os.open(os.path.join(folder, 'password'), os.O_WRONLY | os.O_CREAT, 0o600), 'w', encoding='utf-8') as f:
        f.write(PASSWORD)


def measure(members, part):
    for m in members:
        m.start()
    try:
        cluster.wait_for(lambda: time.sleep(1) or not members[0].lacks(), sixteen.START_MS, 'the start')
    except cluster.Unexpected as problem:
        log = pathlib.Path(members[0].dir, 'log').read_text(encoding='utf-8').splitlines()[-cluster.LINES_TOLD:]
        raise cluster.Unexpected('\n'.join(['%s: %s' % (problem, members[0].lacks()), *log])) from None
    leader = members[members[0].status()['view']['leader']['id'] - 1]
    print('%d nodes, %d groups of %d resources, renew %d ms' % (len(members), GROUPS, A_GROUP, RENEW_MS))
    idle(members, IDLE_S // part)
    good = answers(leader, 'with quorum', (0, 1), ASKS // part)
    good = crowd(leader, CROWD_S // part) and good
    print('the leader has: %s' % leader.memory_mib(), flush=True)
    dying = [m for m in members if m is not leader][:len(members) // 2 + 1]
    for m in dying:  # at once: one after the other, the votes would follow
        m.process.send_signal(signal.SIGSTOP)
    for m in dying:
        m.stop()
    cluster.wait_for(lambda: time.sleep(0.5) or all(g['state'] in ('offline', 'suspended', 'unknown') for g in leader.status()['groups']),
                     120000, 'the end of the groups')
    return answers(leader, 'without quorum', (2,), ASKS // part) and good


def clients(part):
    folder = tempfile.mkdtemp(prefix='qd-clients-')
    members = []
    try:
        os.chmod(folder, 0o755)
        make_secrets(folder)
        port = cluster.free_port()
        members = [Member(folder, i, port) for i in range(1, sixteen.NODES + 1)]
        return measure(members, part)
    finally:
        for m in members:
            m.stop()
        cluster.wait_for(lambda: not set().union(*(m.left for m in members)) & set(machine.parents()), 60000, 'the end of all processes')
        shutil.rmtree(folder)
