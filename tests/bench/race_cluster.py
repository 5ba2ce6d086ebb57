# SPDX-License-Identifier: Apache-2.0
"""One service under quorumd or under Pacemaker, on nodes that are namespaces with a cgroup each: see race_node/.
What happened is read from the agents' journal and from a client, never from a manager."""

import collections
import glob
import json
import os
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

import rig
import space
from adoption_cases import cgroup_of

HERE = Path(__file__).parent
LIMIT_S = 180
Event = collections.namedtuple('Event', 'at node word')
# `seconds` is times.renew or corosync's token. Both have a default of 3.
Shape = collections.namedtuple('Shape', 'seconds nodes service')


def run(*command):
    return subprocess.run(command, cwd='/', stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


def must(*command):
    done = run(*command)
    if done.returncode != 0:
        raise rig.Unexpected('%s: %s' % (' '.join(map(str, command)), done.stderr))


def postgres(name):
    return max(glob.glob('/usr/lib/postgresql/*/bin/' + name))


def within(seconds, look, pause=0.1):
    """The first true value of look(), or None."""
    end = time.monotonic() + seconds
    while not (found := look()) and time.monotonic() < end:
        time.sleep(max(0, min(pause, end - time.monotonic())))
    return found or None


class Cluster:
    """A subclass has `manager`, configure() and is_calm()."""

    def __init__(self, shape, name):
        self.shape, self.name = shape, name
        self.names = ['n%d' % n for n in range(1, shape.nodes + 1)]
        self.networks = space.Networks(['lan'], {host: (n, ['lan']) for n, host in enumerate([*self.names, 'san'], 1)}, 4)
        self.folder = Path(tempfile.mkdtemp(prefix='race.'))
        self.cgroup = Path(cgroup_of(os.getpid()), self.folder.name)
        self.machines = {}
        self.rows = 0

    def __str__(self):
        return '%s, %d s, %d nodes, %s' % (self.name, *self.shape)

    def need(self, what, look, pause=0.1):
        found = within(LIMIT_S, look, pause)
        if not found:
            logs = run('tail', '-n', '15', self.folder / 'journal', *self.folder.glob('n?.log'), *self.folder.glob('n?.pacemaker/log')).stdout
            raise rig.Unexpected('%s: %s: not within %d s\n%s' % (self, what, LIMIT_S, logs))
        return found

    def prepare(self):
        self.folder.chmod(0o755)
        for name in ('data', 'bin'):
            (self.folder / name).mkdir()
        (self.folder / 'journal').touch()
        (self.folder / 'cgroup').symlink_to(self.cgroup)
        if self.shape.service == 'postgresql':
            shutil.chown(self.folder / 'data', 'postgres')
            must('runuser', '-u', 'postgres', '--', postgres('initdb'), '-A', 'trust', '--no-sync', self.folder / 'data/pg')
        self.configure()

    def agents(self):
        """(provider, type, parameters) of the disk, its file system and the service."""
        database = {'pgctl': postgres('pg_ctl'), 'psql': postgres('psql'), 'pgdata': '/srv/pg',
                    'start_opt': '-k /run/postgresql,/srv', 'logfile': '/srv/log'}
        return [('quorumd', 'disk', {'device': '/mnt/lun'}), ('quorumd', 'filesystem', {'device': '/mnt/lun', 'directory': '/srv'}),
                ('heartbeat', 'pgsql', database) if self.shape.service == 'postgresql' else ('race', 'service', {})]

    def remove_cgroup(self, cgroup):
        if cgroup.exists():
            (cgroup / 'cgroup.kill').write_text('1')
            self.need('the end of its processes', lambda: 'populated 0' in (cgroup / 'cgroup.events').read_text())
            for folder, _, _ in os.walk(cgroup, topdown=False):
                os.rmdir(folder)

    def boot(self, node):
        up = self.folder / (node + '.up')
        self.remove_cgroup(self.cgroup / node)
        (self.cgroup / node).mkdir(parents=True)
        self.networks.switch.ip('link set %s.lan master lan' % node)
        with open(self.folder / (node + '.log'), 'ab') as log:
            self.machines[node] = subprocess.Popen(
                ['sh', '-c', 'echo 0 >"$0" && exec "$@"', self.cgroup / node / 'cgroup.procs', *self.networks.spaces[node].within(),
                 'setpriv', '--pdeathsig', 'KILL', 'unshare', '--mount', '--uts', '--ipc', '--cgroup', '--pid', '--fork', '--kill-child',
                 '--mount-proc', HERE / 'race_node/init', self.folder, node, self.manager, rig.BUILD],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.need('the boot of ' + node, up.exists)
        up.unlink()

    def on(self, node, *command):
        ns = '/proc/%d/ns/' % self.machines[node].pid
        return ['nsenter', '--net=%snet' % ns, '--mount=%smnt' % ns, '--uts=%suts' % ns, '--pid=%spid_for_children' % ns, *command]

    def freeze(self, node, is_frozen=True):
        (self.cgroup / node / 'cgroup.freeze').write_text('%d' % is_frozen)
        return time.time()

    def power_off(self, node):
        """Off the network before its sockets close: nobody is told."""
        at = self.freeze(node)
        self.networks.switch.ip('link set %s.lan nomaster' % node)
        (self.cgroup / node / 'cgroup.kill').write_text('1')
        self.machines[node].wait()
        return at

    def boot_all(self):
        for node in self.names:
            if node not in self.machines or self.machines[node].poll() is not None:
                self.boot(node)

    def settle(self):
        self.need('all nodes, and nothing to do', lambda: self.boot_all() or self.is_calm(), pause=2)

    def events(self, since=0, word=None):
        lines = (line.split() for line in (self.folder / 'journal').read_text().splitlines())
        return [Event(float(at), node, said) for at, node, said in lines if float(at) > since and word in (None, said)]

    def owner(self):
        return self.events(word='disk')[-1].node

    def has_started(self, since):
        """A PostgreSQL has, and is ready. Cheaper than a client that tries all the time."""
        file = self.folder / 'data/pg/postmaster.pid'
        try:
            return file.stat().st_mtime > since and 'ready' in file.read_text()
        except FileNotFoundError:
            return False

    def has_written(self):
        done = run(postgres('psql'), '-XAtq', '-h', self.folder / 'data', '-U', 'postgres', '-c',
                   'create table if not exists beat (); insert into beat default values; select count(*) from beat')
        self.rows += done.returncode == 0
        if done.returncode == 0 and int(done.stdout) != self.rows:
            raise rig.Unexpected('%s: %d rows of %d' % (self, int(done.stdout), self.rows))
        return done.returncode == 0

    def serves(self, since):
        """When the trivial service has started, or when a client's row is committed."""
        if self.shape.service == 'trivial':
            return self.need('the service', lambda: self.events(since, 'service'))[0].at
        self.need('the disk', lambda: self.events(since, 'disk'))
        self.need('a row', lambda: self.has_started(since) and self.has_written(), pause=0.02)
        return time.time()

    def close(self):
        self.remove_cgroup(self.cgroup)
        for machine in self.machines.values():
            machine.wait()
        self.networks.close()
        shutil.rmtree(self.folder)


class Quorumd(Cluster):
    """Its name is the group's start_at. Two nodes have a quorum disk."""
    manager = 'quorumd'
    target = None

    def configure(self):
        disk, files, service = ({'type': 'ocf:%s:%s' % (provider, kind), 'parameters': given} for provider, kind, given in self.agents())
        common = {'cluster': rig.CLUSTER, 'key_file': '/mnt/key', 'times': {'renew': '%ds' % self.shape.seconds},
                  'nodes': {node: {'id': int(node[1:]), 'addresses': [self.networks.address('lan', node)]} for node in self.names},
                  'groups': {'race': {'start_at': self.name, 'resources': {
                      'disk': {**disk, 'standby_interval': '0s'}, 'files': {**files, 'needs': 'disk'},
                      'service': {**service, 'needs': 'files', 'on_quorum_loss': 'suspend'}}}}}
        must(rig.program('quorumctl'), 'keygen', self.folder / 'key')
        if self.shape.nodes == 2:
            self.target = rig.Target(self.folder, host=self.networks.address('lan', 'san'), within=self.networks.spaces['san'].within())
            self.target.control = str(int(self.target.control) + self.networks.switch.fd)
            self.target.start()
            self.target.format()
            common['quorum_disk'] = {'paths': [self.target.url()], 'initiator': 'iqn.2026-11.test.quorumd:race'}
        for node in self.names:
            (self.folder / (node + '.yaml')).write_text(json.dumps({**common, 'node': node, 'state_dir': '/mnt/%s.state' % node}))

    def is_calm(self):
        return all(run(*self.on(node, '/mnt/bin/quorumctl', 'status')).returncode == 0 for node in self.names)

    def close(self):
        if self.target:
            self.target.close()
        super().close()


class Pacemaker(Cluster):
    manager = 'pacemaker'

    def configure(self):
        nodes = ''.join('node {\nname: %s\nnodeid: %s\nring0_addr: %s\n}\n' % (n, n[1:], self.networks.address('lan', n)) for n in self.names)
        sections = {'totem': 'version: 2\ncluster_name: race\ntoken: %d000' % self.shape.seconds, 'logging': 'to_syslog: no',
                    'quorum': 'provider: corosync_votequorum\ntwo_node: %d' % (self.shape.nodes == 2), 'nodelist': nodes,
                    'resources': 'watchdog_device: off', 'system': 'allow_knet_handle_fallback: yes\nmove_to_root_cgroup: no'}
        (self.folder / 'corosync.conf').write_text(''.join('%s {\n%s\n}\n' % section for section in sections.items()))

    def configuration(self):
        def primitive(kind, more, parameters):
            pairs = ''.join('<nvpair id="%s" name="%s" value="%s"/>' % (kind + name, name, value) for name, value in parameters.items())
            return '<primitive id="{0}" type="{0}" {1}><instance_attributes id="{0}-is">{2}</instance_attributes></primitive>'.format(kind, more, pairs)
        return '''<configuration><crm_config/><nodes/><resources>%s<group id="race">%s</group></resources><constraints/>
            <rsc_defaults><meta_attributes id="all"><nvpair id="stays" name="resource-stickiness" value="1000"/></meta_attributes></rsc_defaults>
            </configuration>''' % (
            primitive('fence_now', 'class="stonith"', {'pcmk_host_list': ' '.join(self.names)}),
            ''.join(primitive(kind, 'class="ocf" provider="%s"' % provider, given) for provider, kind, given in self.agents()))

    def is_calm(self):
        shown = run(*self.on('n1', 'crm_mon', '-1', '--output-as=xml')).stdout
        if shown.count('online="true"') != self.shape.nodes or 'pending="true"' in shown:
            return False
        if 'fence_now' not in shown:
            must(*self.on('n1', 'cibadmin', '--replace', '-o', 'configuration', '-X', self.configuration()))
        return shown.count('role="Started"') == 1 + len(self.agents()) and run(*self.on('n1', 'crm_resource', '--wait', '--timeout=10s')).returncode == 0
