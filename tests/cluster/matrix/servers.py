# SPDX-License-Identifier: Apache-2.0
"""Kinds of service that are real servers under Debian's agents. Each machine has its own data, and client.py keeps the
record."""

import fcntl
import glob
import os
import sys

from matrix.kinds import ADDRESS, OWN, Kind, give_sessions
from matrix.lab import HERE, sh, write
from rig import TOP

PID_FILE = '/run/app/app.pid'
POSTGRESQL = max(glob.glob('/usr/lib/postgresql/*/bin'), default='')


class Server(Kind):
    phases = False
    times = {'start_timeout': 20, 'stop_timeout': 20, 'terminate_timeout': 1, 'check_timeout': 15, 'is_alive_interval': 5, 'standby_interval': 60}
    user = 'root'

    def __init__(self, name, agent, parameters, settings=None, **more):
        super().__init__(name, {'type': 'ocf:heartbeat:' + agent, 'parameters': parameters, **(settings or {})}, lacks=[OWN], **more)

    def install(self, lab):
        first = lab.folder + '/first'
        sh('install', '-d', '-m', '700', '-o', self.user, first)
        self.make_data(first)
        for node in lab.nodes.values():
            sh('cp', '-a', first, node.local + '/data')

    def make_data(self, folder):
        raise NotImplementedError

    def boot(self, node):
        give_sessions(node)
        os.unlink(node.app_file('app.pid'))
        for folder in ('app', 'resource-agents', 'postgresql'):
            os.makedirs('%s/boot/%s' % (node.folder, folder), exist_ok=True)
            os.chmod('%s/boot/%s' % (node.folder, folder), 0o777)
        node.spawn('client', sys.executable, '-ES', HERE + '/client.py', self.name, node.rig.folder + '/records')


class Nginx(Server):
    def make_data(self, folder):
        write(folder + '/nginx.conf', 'pid %s;\nerror_log /run/app/nginx.log;\nevents {}\nhttp {\naccess_log off;\nkeepalive_requests 1000000;\n'
              'server {\nlisten 80;\nreturn 200 "<html></html>";\n}\n}\n' % PID_FILE)


class PostgreSQL(Server):
    user = 'postgres'

    def make_data(self, folder):
        kept = os.path.join(TOP, 'build/matrix-postgresql-' + POSTGRESQL.split('/')[-2])  # initdb costs more than the rest of a cell
        with open(kept + '.lock', 'wb') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not os.path.exists(kept):
                sh('setpriv', '--reuid', self.user, POSTGRESQL + '/initdb', '--no-sync', '--no-locale', '--auth=trust', '--wal-segsize=1', folder, cwd='/')
                sh('cp', '-aT', folder, kept + '.new')
                os.rename(kept + '.new', kept)
        sh('cp', '-aT', kept, folder)
        write(folder + '/postgresql.auto.conf', "external_pid_file = '%s'\nshared_buffers = 1MB\nlisten_addresses = '127.0.0.1'\n"
              'dynamic_shared_memory_type = mmap\nshared_memory_type = mmap\n' % PID_FILE)


class MariaDB(Server):
    user = 'nobody'

    def make_data(self, folder):
        write(folder + '/my.cnf', '[mysqld]\nskip_grant_tables\nskip_name_resolve\nbind_address = 127.0.0.1\ninnodb_buffer_pool_size = 8M\n'
              'innodb_log_file_size = 4M\ninnodb_use_native_aio = 0\ntmpdir = /run/app\n')


KINDS = [
    Nginx('nginx', 'nginx', {'configfile': '@/local/data/nginx.conf'}, suspends=False, addresses=[ADDRESS],
          below={'address': {'type': 'ocf:heartbeat:IPaddr2', 'parameters': {'ip': ADDRESS}}}, change={'parameters.port': '80'}),
    PostgreSQL('postgresql', 'pgsql', {'pgctl': POSTGRESQL + '/pg_ctl', 'psql': POSTGRESQL + '/psql', 'pgdata': '@/local/data'},
               {'on_quorum_loss': 'suspend'}, change={'parameters.start_opt': '-c timezone=UTC'}),  # as in the template
    MariaDB('mariadb', 'mysql', {'binary': '/usr/sbin/mariadbd', 'client_binary': '/usr/bin/mariadb', 'config': '@/local/data/my.cnf',
                                 'datadir': '@/local/data', 'user': 'nobody', 'group': 'nogroup', 'pid': PID_FILE,
                                 'socket': '/run/app/socket', 'log': '/run/app/mariadb.log'},
            suspends=False, change={'parameters.additional_parameters': '--max-connections=50'}),
]
