# SPDX-License-Identifier: Apache-2.0
"""The agents that quorumd brings, with services that people have: an address that clients reach over a network of their own,
a file system on a disk that all nodes see. The database's group is that of tests/data/payroll.yaml."""

import glob
import json
import os
import re
import subprocess

import machine
import many
import space
from cases import need
from many import Plan
from network_cases import ALL, quiet
from rig import TOP, wait_for
from scenario_cases import Scenario, ScenarioCase, cmdline, groups_of, resource, usual

CLIENTS, CLIENT = 'clients', 'client'  # their network, and a machine that is no node
ADDRESS, WEB = 'fd00:2::77', '10.2.0.78'
DOCUMENTED = '/usr/lib/postgresql/15/bin/'  # Debian 12's; the tests take the newest that is installed
POSTGRES = max(glob.glob('/usr/lib/postgresql/*/bin/initdb'), default=DOCUMENTED).removesuffix('initdb')


class Networks(space.Networks):
    def __init__(self, names, hosts, family):
        everybody = {host: (number, [*places, CLIENTS]) for host, (number, places) in hosts.items()}
        super().__init__([*names, CLIENTS], {**everybody, CLIENT: (200, [CLIENTS])}, family)


class Shop(Scenario):
    NETWORKS = Networks
    hung = float('inf')  # since when a node stands still, with all that it ran

    def build(self):
        os.environ['OCF_ROOT'] = os.path.join(TOP, 'build/ocf')
        super().build()

    def judged(self):
        return ['%.0f ms: %s runs twice' % (e.at, e.resource) for e in self.said('twice') if e.at < self.hung]

    def within(self, host, *command, limit_s=20):
        """What it says in the host's network."""
        return subprocess.run([*self.networks.spaces[host].within(), *command], stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, check=True, timeout=limit_s).stdout.strip()


class ShopCase(ScenarioCase):
    def open(self, _):
        return Shop(self.plan)


def with_agent(folder, ip=ADDRESS):
    address = resource(folder)
    del address['script']
    address.update({'type': 'ocf:quorumd:address', 'parameters': {'ip': ip}, 'check_timeout': '5s'})
    owners = {'preferred_owners': ['alpha', 'beta', 'gamma']}
    return json.dumps({'g': {**owners, 'resources': {'address': address, 'service': resource(folder, ['address'])}},
                       'h': {**owners, 'resources': {'one': resource(folder)}}})


def case(sentence, kind=ShopCase, **more):
    def add(run):
        ALL.append(kind(sentence, Plan(3, **more), run))
        return run
    return add


@case('scenario 20: only the clients\' network fails, on one node: who needs it moves once', groups=with_agent)
def link_fails(rig, note):
    rig.up()
    rig.wait_online('g', 'alpha')
    at, pid = rig.now(), rig.pid('alpha', 'h.one')
    rig.networks.unplug(CLIENTS, 'alpha')
    rig.wait_online('g', 'beta')
    need(rig.started(at) == [('service', 'beta')], 'started: %s' % rig.started(at))
    note('online on beta %.0f ms after the link was lost' % (rig.now() - at))

    def why():
        shown = rig.nodes[3].ctl('status')[1]
        return next((line.strip() for line in shown.splitlines() if 'clients has no link' in line), None)
    note(wait_for(why, rig.limit(), 'the interface in the status'))
    for _ in range(3):
        rig.networks.plug(CLIENTS, 'alpha')
        rig.networks.unplug(CLIENTS, 'alpha')
    rig.networks.plug(CLIENTS, 'alpha')

    def rests():
        """g stays on beta, h on alpha, and all nodes are members"""
        return rig.shown('g')['node'] == 'beta' and rig.pid('alpha', 'h.one') == pid and \
            all(rig.in_view(node, [1, 2, 3]) for node in rig.nodes.values())
    quiet(rig, rig.now(), 4000, rests)


@case('scenario 23: another machine has the address: it is waited for, and named', groups=with_agent)
def another_has_it(rig, note):
    rig.within(CLIENT, 'ip', 'address', 'add', ADDRESS + '/64', 'dev', CLIENTS, 'nodad')
    hardware = json.loads(rig.within(CLIENT, 'ip', '-json', 'link', 'show', 'dev', CLIENTS))[0]['address']
    rig.start_all()
    rig.wait_view([1, 2, 3])
    wait_for(lambda: hardware in (rig.shown('g', rig.nodes[1])['reason'] or ''), rig.limit(), 'word of ' + hardware)
    wait_for(lambda: hardware in rig.nodes[2].ctl('why')[1], rig.limit(), 'the same from another node')
    note(rig.nodes[2].ctl('why')[1].replace('\n', ' / '))

    def waits():
        """it waits on alpha"""
        found = rig.shown('g')
        return found['node'] == 'alpha' and found['state'] == 'online pending' and not rig.started()
    quiet(rig, rig.now(), 7000, waits)  # it was tried again meanwhile
    at = rig.now()
    rig.within(CLIENT, 'ip', 'address', 'delete', ADDRESS + '/64', 'dev', CLIENTS)
    rig.wait_online('g', 'alpha')
    need(not rig.shown('g', rig.nodes[1])['reason'], 'it still says: %s' % rig.shown('g', rig.nodes[1])['reason'])
    note('online %.0f ms after that machine had gone' % (rig.now() - at))


@case('a node hangs, and its kernel still answers for the address: another node takes it', family=4,
      groups=lambda folder: with_agent(folder, '10.2.0.77'))
def hangs(rig, note):
    rig.up()
    rig.wait_online('g', 'alpha')
    at = rig.hung = rig.now()
    rig.nodes[1].pause()
    rig.wait_online('g', 'beta')
    found = rig.nodes[2].find_line('g/address: (a node that hangs .*)', at)
    need(found, 'beta does not say whose address it takes')
    note(found[1].group(1))


# ------------------------------------------------ a database and a web server

def documented(folder):
    """The group of tests/data/payroll.yaml, without the disk's own agent: that needs a kernel with SCSI."""
    with open(os.path.join(TOP, 'tests/data/payroll.yaml'), encoding='utf-8') as file:
        text = file.read().partition('\ngroups:\n')[2]
    text = re.sub(r'^ *disk: .*\n', '', text, flags=re.MULTILINE).replace('needs: disk, ', '').replace(DOCUMENTED, POSTGRES)
    text = text.replace('LABEL=payroll', folder + '/disk').replace('/srv/payroll', folder + '/data').replace('10.0.0.7', '10.2.0.77')
    web = {'preferred_owners': ['alpha'], 'resources': {
        'address': {'type': 'ocf:quorumd:address', 'parameters': {'ip': WEB}},
        'nginx': {'command': '/usr/sbin/nginx -c %s/nginx.conf' % folder, 'needs': 'address', 'check_http': 'http://%s/' % WEB}}}
    return '\n%s  web: %s' % (text, json.dumps(web))


class Database(Shop):
    """Each node has the disk as a loop device of its own on one file."""

    def __init__(self, plan):
        super().__init__(plan)
        self.disks = {}

    def build(self):
        f = self.folder
        os.chmod(f, 0o711)
        os.mkdir(f + '/data')
        with open(f + '/disk', 'wb'):
            pass
        with open(f + '/image', 'wb') as image:
            image.truncate(400 << 20)
        with open(f + '/nginx.conf', 'w', encoding='utf-8') as conf:
            conf.write('daemon off; pid %s/nginx.pid; error_log stderr; events {}\nhttp { access_log off; server { '
                       'listen %s:80; location / { return 200 "open"; } } }\n' % (f, WEB))
        for name in list(many.NAMES.values())[:self.plan.nodes]:
            self.disks[name] = subprocess.run(['losetup', '--find', '--show', f + '/image'], capture_output=True, text=True,
                                              check=True).stdout.strip()
        subprocess.run([*many.binding(self.disks['alpha'], f + '/disk'), 'sh', '-ec', '''
            mkfs.ext4 -q "$1/disk"
            mount "$1/disk" "$1/data"
            install -d -o postgres -g postgres "$1/data/main" /run/postgresql
            cd /
            setpriv --reuid=postgres --regid=postgres --init-groups "$2/initdb" -D "$1/data/main" -A trust -N
            echo "host all all all trust" >>"$1/data/main/pg_hba.conf"
            umount "$1/data"''', 'sh', f, POSTGRES], check=True, capture_output=True)
        super().build()

    def mounting(self, node):
        return many.binding(self.disks[node.name], self.folder + '/disk')

    def close(self):
        super().close()
        for disk in self.disks.values():
            subprocess.run(['losetup', '--detach', disk], check=False)

    def sql(self, text):
        return self.within(CLIENT, POSTGRES + 'psql', '-h', '10.2.0.77', '-U', 'postgres', '-Atc', text)

    def stand(self, node, folder):
        """A shell of an administrator's, who does not listen."""
        shell = subprocess.Popen(['nsenter', '--mount=/proc/%d/ns/mnt' % node.quorumd(), 'sh', '-c',
                                  'cd "$1" && trap "" TERM && echo && while :; do sleep 0.1; done', 'sh', folder],
                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, preexec_fn=machine.end_with_parent)
        self.asking.append(shell)
        shell.stdout.readline()
        return shell

    def lose_power(self, node):
        """What was not written then never is."""
        subprocess.run(['nsenter', '--mount=/proc/%d/ns/mnt' % node.quorumd(), 'xfs_io', '-x', '-c', 'shutdown',
                        self.folder + '/data'], check=True, capture_output=True)
        at, _ = node.power_off()
        self.networks.unplug(CLIENTS, node.name)  # its kernel, which is this machine's, would still answer for its addresses
        name = os.path.basename(self.disks[node.name])
        wait_for(lambda: not os.path.exists('/sys/fs/ext4/' + name), 10000, 'the end of its mounts')
        return at


class DatabaseCase(ShopCase):
    def open(self, _):
        return Database(self.plan)


@case('scenarios 24 and 25: PostgreSQL on a disk, moved from under a shell, and by a node that loses power', DatabaseCase,
      groups=documented, family=4)
def database(rig, note):
    rig.start_all()
    rig.wait_view([1, 2, 3])
    rig.wait_online('payroll', 'alpha')
    rig.wait_online('web', 'alpha')
    rig.settle()
    rig.sql('create table paid (n int); insert into paid values (1)')
    with open(rig.folder + '/nginx.pid', encoding='utf-8') as f:
        nginx = f.read()
    inside, outside = rig.stand(rig.nodes[1], rig.folder + '/data/main'), rig.stand(rig.nodes[1], rig.folder)
    at = rig.now()
    done = rig.nodes[2].ctl('group', 'move', 'payroll', '--to', 'beta', limit_s=60)
    need(done[0] == 0, 'group move: %s' % (done,))
    note('moved by hand in %.0f ms' % (rig.now() - at))
    need(inside.poll() is not None and outside.poll() is None, 'shells: %s, %s' % (inside.poll(), outside.poll()))
    rig.sql('insert into paid values (2)')
    at = rig.lose_power(rig.nodes[2])
    there = rig.wait_online('payroll', but='beta')
    note('online on %s %.0f ms after the death' % (there, rig.now() - at))
    need(rig.sql('select n from paid order by n').split() == ['1', '2'], 'confirmed rows are gone')
    need(rig.within(CLIENT, 'curl', '-s', 'http://%s/' % WEB) == 'open', 'the web server does not answer')
    with open(rig.folder + '/nginx.pid', encoding='utf-8') as now:
        need(now.read() == nginx, 'the web server was disturbed')


def of_debian(folder):
    def agent(name, *needs, **parameters):
        return {'type': 'ocf:heartbeat:' + name, 'needs': needs, 'parameters': parameters}
    return json.dumps({'web': {'preferred_owners': ['alpha', 'beta'], 'resources': {
        'address': agent('IPaddr2', ip=WEB, nic=CLIENTS, cidr_netmask='24'),
        'files': agent('Filesystem', device=folder + '/disk', directory=folder + '/data', fstype='ext4', force_unmount='false'),
        'nginx': agent('nginx', 'address', 'files', configfile=folder + '/site.conf')}}})


@case('IPaddr2, Filesystem and nginx of Debian\'s resource-agents serve a file, and are moved', DatabaseCase,
      groups=of_debian, family=4)
def debian_agents(rig, note):
    with open(rig.folder + '/site.conf', 'w', encoding='utf-8') as conf:
        conf.write('user root;\npid {0}/data/nginx.pid;\nerror_log {0}/data/log;\nevents {{}}\nhttp {{\naccess_log off;\n'
                   'server {{\nlisten {1}:80;\nroot {0}/data/main;\n}}\n}}\n'.format(rig.folder, WEB))
    rig.start_all()
    rig.wait_view([1, 2, 3])
    rig.wait_online('web', 'alpha')
    at = rig.now()
    done = rig.nodes[3].ctl('group', 'move', 'web', '--to', 'beta', limit_s=60)
    need(done[0] == 0, 'group move: %s' % (done,))
    note('moved in %.0f ms' % (rig.now() - at))
    version = POSTGRES.split('/')[-3]
    need(rig.within(CLIENT, 'curl', '-s', 'http://%s/PG_VERSION' % WEB) == version, 'the file of the disk is not served')
    need(WEB not in rig.within('alpha', 'ip', '-o', 'address'), 'alpha still has the address')
    need(not rig.shown('web')['failures'], 'failures: %s' % rig.shown('web')['failures'])


# ------------------------------------------------ an agent that floods

@case('a start that prints a gigabyte: memory and log stay small, and its neighbour runs', ScenarioCase,
      groups=groups_of(lambda folder: usual(folder, start_timeout='2m')))
def floods(rig, note):
    rig.first('g.service.start', 'yes "$(printf %0999d 0)" | head -c 1000000000')
    rig.start_all()
    rig.wait_online('h', 'alpha')
    wait_for(lambda: rig.shown('g')['state'] == 'online', 120000, 'the end of the flood')
    alpha = rig.nodes[1]
    runner = next(pid for pid in alpha.pids() if ''.join(cmdline(pid)[:1]).endswith('quorum-runner'))
    with open('/proc/%d/status' % runner, encoding='utf-8') as f:
        most_kib = int(re.search(r'VmHWM:\s*(\d+)', f.read()).group(1))
    note('quorum-runner had %d KiB at most, the log has %d lines' % (most_kib, len(alpha.lines)))
    need(most_kib < 64 << 10 and len(alpha.lines) < 15000, 'that is too much')
    need(alpha.find_line('g/service: more than 1000 lines|lines were dropped'), 'nobody says that lines are left out')
    need(rig.done(group='h') == [('start', 'one', 'alpha')], 'h: %s' % rig.done(group='h'))
