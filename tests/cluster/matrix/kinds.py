# SPDX-License-Identifier: Apache-2.0
"""The kinds of service. Each is the group `app`, with the resource `server`. Two plain commands stand by: `near` on the same
node, and `far` on another. In a configuration, @ is the lab's folder."""

import os
import shutil
import subprocess

from matrix import judge
from matrix.lab import sh, thaw, write
from rig import wait_for

SERVICE = '@/local/service'
ADDRESS = '10.1.0.100'
SLOW_S = 3  # longer than the end of a lease leaves
TIMES = {'start_timeout': 6, 'stop_timeout': 5, 'terminate_timeout': 1, 'check_timeout': 2, 'is_alive_interval': 2, 'standby_interval': 5}
CHECK_TRIES = 4  # failure-modes.md: a node may stall for four times check_timeout

# What a mishap can need of a kind.
CHECKED = 'checked'  # its monitor looks at the service
PROBED = 'probed'  # a copy that was started by hand can be seen
FILES = 'files'
UNIT = 'unit'
OWN = 'own'  # its program is on the machine's folder `local`
MOVES = 'moves'  # it has a second owner
FREE = 'free'  # a copy that stands still holds nothing that the next one needs


class Kind:
    addresses = ()  # that a machine loses with its power
    environment = {}  # of all that is started on a machine
    change = {'environment.TZ': 'UTC'}  # settings that restart the server
    phases = True  # the service says when it starts and stops, and can be slowed down then
    times = TIMES

    def __init__(self, name, server, traits=(), lacks=(), suspends=True, **more):
        self.name, self.server, self.suspends = name, server, suspends
        self.traits = {OWN, MOVES, FREE, *traits} - set(lacks)
        self.below = more.pop('below', {})  # resources that the server needs
        self.after = more.pop('after', False)  # `far` runs after it
        vars(self).update(more)

    def owners(self, places):
        return places if MOVES in self.traits else places[:1]

    def groups(self, places):
        """places: the nodes, the owner first and then the standby."""
        def resource(settings, times):
            return {'restart_threshold': 1, **{key: '%ds' % value for key, value in times.items()}, **settings}

        def plain(name, nodes):
            return {'preferred_owners': nodes, **resource({'command': [SERVICE, name]}, {**TIMES, 'standby_interval': 60})}
        resources = {**self.below, 'server': {**self.server, 'needs': list(self.below)} if self.below else self.server}
        return {'app': {'owners': self.owners(places), 'preferred_owners': self.owners(places),
                        'resources': {name: resource(settings, self.times) for name, settings in resources.items()}},
                'near': plain('near', places),
                'far': {**plain('far', places[::-1]), **({'after': ['app']} if self.after else {})}}

    def facts(self, places):
        def group(name, owners, t, depth=1, **more):
            return judge.Group(name, tuple(owners), 1000 * depth * t['start_timeout'], 1000 * (t['stop_timeout'] + t['terminate_timeout']),
                               1000 * (t['is_alive_interval'] + CHECK_TRIES * t['check_timeout']), **more)
        return {'app': group('app', self.owners(places), self.times, 1 + bool(self.below), suspends=self.suspends),
                'near': group('near', places, TIMES), 'far': group('far', places, TIMES, after='app' if self.after else None)}

    def install(self, lab):
        """Before the first boot."""
        if FILES in self.traits:
            share_disk(lab)

    def boot(self, node):
        """Before quorumd starts."""
        if FILES in self.traits:
            os.symlink(node.rig.disks[node.name], node.folder + '/boot/disk')
            os.mkdir(node.folder + '/boot/data')

    def start_by_hand(self, node):
        node.run('env', 'QUORUMD_GROUP=app', *('%s=%s' % p for p in self.server.get('parameters', {}).items()),
                 node.rig.folder + '/local/agent', 'start')

    def stop_by_hand(self, node):
        node.kill_service()


def share_disk(lab):
    """One ext4 that each machine sees through a loop device of its own. Nothing fences it."""
    write(lab.folder + '/first/shared')
    sh('mkfs.ext4', '-q', '-d', lab.folder + '/first', lab.folder + '/data.img', '32m')
    lab.disks = {}

    def release(device):
        """The kernel keeps a file system that was unmounted while frozen, until it is mounted again and thawed."""
        if subprocess.run(['mount', '-n', device, lab.folder + '/first'], capture_output=True, check=False).returncode == 0:
            thaw(lab.folder + '/first')
            sh('umount', '-n', lab.folder + '/first')
        sh('losetup', '--detach', device)
    for node in lab.nodes.values():
        lab.disks[node.name] = sh('losetup', '--find', '--show', lab.folder + '/data.img')
        lab.undo.append(lambda device=lab.disks[node.name]: release(device))


def give_sessions(node):
    """`su` moves into a cgroup of a session, as with pam_systemd."""
    os.mkdir(node.cgroup + '/session')
    write(node.folder + '/boot/session', '#!/bin/sh\necho $PPID >/sys/fs/cgroup/session/cgroup.procs\n', 0o755)
    for name in ('su', 'su-l', 'runuser', 'runuser-l'):
        write(node.folder + '/boot/pam.d/' + name, 'auth sufficient pam_rootok.so\naccount required pam_permit.so\n'
              'session required pam_exec.so type=open_session /run/session\nsession required pam_permit.so\n')
    node.run('mount', '-n', '--bind', '/run/pam.d', '/etc/pam.d')


class Login(Kind):
    def boot(self, node):
        give_sessions(node)


class Container(Kind):
    """The client is a shell with the name `docker`. No real engine is used."""

    def install(self, lab):
        for node in lab.nodes.values():
            shutil.copy('/bin/bash', node.local + '/docker')

    def boot(self, node):
        node.spawn('engine', node.rig.folder + '/local/container', 'engine')


class Unit(Kind):
    """A user's systemd stands in for that of the system."""
    environment = {'XDG_RUNTIME_DIR': '/run/own', 'XDG_CONFIG_HOME': '/run/own', 'HOME': '/run/own',
                   'DBUS_SYSTEM_BUS_ADDRESS': 'unix:path=/run/own/bus'}
    change = None  # it has no such setting, and is restarted by an order

    def boot(self, node):
        super().boot(node)
        units = node.folder + '/boot/own/systemd/user/'
        write(units + 'dbus.socket', '[Socket]\nListenStream=%t/bus\n')
        write(units + 'dbus.service', '[Unit]\nRequires=dbus.socket\n[Service]\n'
              'ExecStart=dbus-daemon --session --address=systemd: --nofork --nopidfile\n')
        write(units + 'app.service', '[Service]\nExecStart=%s/local/service app%s\nExecReload=/bin/true\n' % (
            node.rig.folder, ' data=/run/data' * (FILES in self.traits)))
        os.chmod(node.folder + '/boot/own', 0o700)
        os.makedirs(node.folder + '/boot/systemd/system')
        node.spawn('systemd', '/lib/systemd/systemd', '--user')
        wait_for(lambda: os.path.exists(node.folder + '/boot/own/systemd/private'), 30000, 'systemd on ' + node.name)
        self.systemctl(node, 'start', 'dbus.service')

    @staticmethod
    def systemctl(node, *words):
        node.run('/bin/systemctl', '--user', *words)

    def start_by_hand(self, node):
        self.systemctl(node, 'start', 'app.service')

    def stop_by_hand(self, node):
        self.systemctl(node, 'stop', 'app.service')


class Web(Kind):
    """Beside the service runs a web server that logs each request on the shared disk."""

    def install(self, lab):
        super().install(lab)
        for node in lab.nodes.values():
            write(node.local + '/web', '''#!/usr/bin/python3 -ES
import os, socket, sys
if os.fork() != 0:
    os.execv(sys.argv[1], sys.argv[1:])
server = socket.create_server(('127.0.0.1', 8080))
while True:
    with server.accept()[0] as client, open('/run/data/access.log', 'wb') as log:
        try:
            log.write(client.recv(4096))
            client.sendall(b'HTTP/1.0 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n')
        except OSError:
            pass
''', 0o755)


def command(*words):
    return {'command': [SERVICE, 'app', *words]}


SCRIPT = {'script': '@/local/agent'}
IN_SCRIPT = {'traits': (CHECKED, PROBED), 'change': {'parameters.TZ': 'UTC'}}
# As with the default times, it is checked within a lease.
OWN_ADDRESS = {'address': {'type': 'ocf:quorumd:address', 'parameters': {'ip': ADDRESS}, 'looks_alive_interval': '1s'}}
FILE_SYSTEM = {'files': {'type': 'ocf:quorumd:filesystem', 'parameters': {'device': '/run/disk', 'directory': '/run/data'},
                         'check_timeout': '30s'}}  # the default, which outlasts a backup's freeze

KINDS = [
    Kind('command', command()),
    Kind('user', {**command(), 'user': 'nobody'}),
    Kind('shell', {'command': ['/bin/sh', '-c', SERVICE + ' app; exit']}),
    Kind('forking', command('fork=yes')),
    Kind('slow-start', command('start=%d' % SLOW_S)),
    Kind('slow-stop', command('stop=%d' % SLOW_S)),
    Kind('one-owner', command(), lacks=[MOVES]),
    Kind('needed', command(), after=True),
    Kind('address', command(), below=OWN_ADDRESS, addresses=[ADDRESS]),
    Kind('lock', {'command': ['/usr/bin/flock', '--nonblock', '@/lock', SERVICE, 'app']}, lacks=[FREE]),
    Kind('script', SCRIPT, suspends=False, **IN_SCRIPT),
    Login('su', {**SCRIPT, 'parameters': {'LOGIN': 'nobody', 'WORDS': 'stop=%d' % SLOW_S}}, suspends=False, **IN_SCRIPT),
    Container('container', {'command': ['/bin/sh', '-c', 'exec @/local/docker @/local/container run app']}, suspends=False),
    Unit('unit', {'type': 'systemd:app.service'}, [UNIT, PROBED]),
    Unit('unit-on-files', {'type': 'systemd:app.service'}, [UNIT, PROBED, FILES], suspends=False, below=FILE_SYSTEM),
    Web('web-on-files', {'command': ['@/local/web', SERVICE, 'app', 'data=/run/data'], 'check_http': 'http://127.0.0.1:8080/',
                         'check_timeout': '2m'}, [FILES], suspends=False, below=FILE_SYSTEM),
]
