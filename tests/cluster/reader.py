# SPDX-License-Identifier: Apache-2.0
"""A reader of the manual, and bare machines on which the reader types a page's commands as they are printed. Each machine has
its own network, processes, host name, /etc, /run and /var/lib, so programs use their usual paths and none is this machine's.
systemctl.sh stands in for systemd."""

import os
import pty
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap

import machine
import rig as cluster
import space
from adoption_cases import cgroup_of, remove_cgroup
from cases import need
from rig import HERE, TOP, Unexpected, wait_for

NAMES = ('alpha', 'beta', 'gamma', 'delta')
NETWORKS = ('eth0', 'eth1')  # 10.1.0.N and 10.2.0.N, as in the manual
LIMIT_MS = 60000
BOOT = '''hostname "$1"
for folder in /var/lib /run /etc; do mount -n --bind "$0$folder" $folder; done
: >"$0/up"
exec sleep infinity'''
NGINX = 'pid /run/nginx.pid; error_log stderr; events {} http { access_log off; server { return 200 $hostname; } }'


def blocks(text, language):
    return [textwrap.dedent(body) for _, body in re.findall(r'(?ms)^( *)```%s\n(.*?)^\1```$' % language, text)]


class Host:
    def __init__(self, rig, name):
        self.rig, self.name, self.folder = rig, name, os.path.join(rig.folder, name)
        self.process, self.init = None, None
        above = cgroup_of(os.getpid())
        self.cgroup = above and '%s/machine-%s-%s' % (above, rig.folder.rpartition('-')[2], name)
        self.install()

    def install(self):
        """As the packages leave a new machine."""
        shutil.rmtree(self.folder, ignore_errors=True)
        for part in ('etc/quorumd', 'etc/nginx', 'etc/ssl', 'var/lib/quorumd', 'var/lib/nginx', 'root'):
            os.makedirs(self.path(part))
        for name in ('etc/passwd', 'etc/group', 'etc/ld.so.cache', 'etc/ssl/openssl.cnf'):
            shutil.copy('/' + name, self.path(name))
        for name, entry in (('etc/passwd', 'quorumd:x:64001:64001::/:/bin/false\n'), ('etc/group', 'quorumd:x:64001:\n')):
            self.write(name, entry + self.read(name))
        self.write('etc/machine-id', os.urandom(16).hex() + '\n')
        self.write('etc/nginx/nginx.conf', NGINX)

    def path(self, name):
        return os.path.join(self.folder, name)

    def read(self, name):
        with open(self.path(name), encoding='utf-8', errors='replace') as file:
            return file.read()

    def write(self, name, text):
        with open(os.open(self.path(name), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), 'w', encoding='utf-8') as file:
            file.write(text)

    def boot(self):
        shutil.rmtree(self.path('run'), ignore_errors=True)
        for part in ('run/systemd/system', 'run/quorumd'):
            os.makedirs(self.path(part))
        if self.cgroup:
            os.mkdir(self.cgroup)
        self.process = subprocess.Popen(
            [*self.rig.networks.spaces[self.name].within(), 'unshare', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc',
             sys.executable, '-ES', os.path.join(HERE, 'machine.py'), 'sh', '-ec', BOOT, self.folder, self.name],
            stdin=subprocess.PIPE, start_new_session=True)
        wait_for(lambda: os.path.exists(self.path('up')), LIMIT_MS, 'the boot of ' + self.name)
        self.init = machine.below(self.process.pid)[0]
        for network in NETWORKS:
            self.rig.networks.plug(network, self.name)
        self.run('! systemctl is-enabled quorumd || systemctl start quorumd')

    def power_off(self):
        for network in NETWORKS:
            self.rig.networks.unplug(network, self.name)
        self.close()
        os.unlink(self.path('up'))

    def close(self):
        if self.process is not None:
            self.process.stdin.close()  # the machine ends everything
            self.process.wait()
            self.process = None
            if self.cgroup:
                wait_for(self.is_empty, LIMIT_MS, 'the end of all that was typed on ' + self.name)
                remove_cgroup(self.cgroup)

    def is_empty(self):
        with open(self.cgroup + '/cgroup.events', encoding='utf-8') as events:
            return 'populated 0' in events.read()

    def enter_cgroup(self):
        if self.cgroup:
            with open(self.cgroup + '/cgroup.procs', 'w', encoding='utf-8') as members:
                members.write('0')

    def begin(self, command, answer='y'):
        """At a terminal, at which the answer is typed. It runs on in the background."""
        keyboard, terminal = pty.openpty()
        os.write(keyboard, answer.encode() + b'\n')
        said = tempfile.TemporaryFile('a+', errors='replace')
        process = subprocess.Popen(
            ['nsenter', '--target', str(self.init), '--net', '--mount', '--uts', '--pid', '--wdns=' + self.path('root'),
             'bash', '--norc', '-e', '-o', 'pipefail', '-c', command], stdin=terminal, stdout=said, stderr=said, pass_fds=[keyboard],
            preexec_fn=self.enter_cgroup,
            env={'PATH': '%s/bin:%s:%s' % (self.rig.folder, cluster.BUILD, os.environ['PATH']), 'OCF_ROOT': TOP + '/build/ocf'})
        os.close(keyboard)
        os.close(terminal)
        return Typed('%s: %s' % (self.name, command), process, said)

    def run(self, command, answer='y', good=(0,)):
        return self.begin(command, answer).end(good)

    def succeeds(self, command):
        typed = self.begin(command)
        typed.end(range(256))
        return typed.process.returncode == 0

    def log(self):
        return self.read('var/lib/journal').splitlines() if os.path.exists(self.path('var/lib/journal')) else []

    def find_line(self, pattern):
        return next(((0, match) for line in self.log() for match in [re.search(pattern, line)] if match), None)


class Typed:
    def __init__(self, command, process, output):
        self.command, self.process, self.output = command, process, output

    def said(self):
        return os.pread(self.output.fileno(), 1 << 20, 0).decode(errors='replace')

    def end(self, good=(0,)):
        """What it has printed."""
        wait_for(lambda: self.process.poll() is not None, LIMIT_MS, self.command)
        need(self.process.returncode in good, '%s: exit status %d\n%s' % (self.command, self.process.returncode, self.said()))
        return self.said()


class Page:
    """The commands of a page's shell blocks, in their order. A comment "# on NODE..." or "# on every node", at a command or as
    the first line of its block, says where it is typed; otherwise that is alpha."""

    def __init__(self, rig, name, stand_ins):
        """name: of a page, or PAGE#HEADING for one section."""
        self.rig, self.name = rig, name
        path, _, heading = name.partition('#')
        with open(os.path.join(TOP, 'docs', path), encoding='utf-8') as file:
            self.text = file.read()
        if heading:
            self.text = self.text.split('# %s\n' % heading)[1].partition('\n## ')[0]
        for printed, typed in stand_ins.items():
            need(printed in self.text, '%s no longer has "%s"' % (name, printed))
            self.text = self.text.replace(printed, typed)
        self.left = []  # (command, where)
        for block in blocks(self.text, 'sh'):
            lines = block.replace('\\\n', '').splitlines()
            first = lines.pop(0) if lines[0].startswith('#') else ''
            self.left += [(line, line.partition(' # ')[2] if ' # on ' in line else first) for line in lines if line]

    def hosts(self, comment):
        if 'on every node' in comment:
            return [host for host in self.rig.nodes.values() if host.process]
        names = re.search(r'\bon((?: (?:%s))*)' % '|'.join(NAMES), comment)
        return [self.rig.nodes[name] for name in (names and names[1].split() or NAMES[:1])]

    def until(self, words, good=(0,)):
        """Type the next commands, up to the first that has these words and may exit with one of `good`. What that one has printed."""
        while self.left:
            command, where = self.left.pop(0)
            said = [self.rig.type(host, command, good if words in command else (0,)) for host in self.hosts(where)]
            if words in command:
                return ''.join(said)
        raise Unexpected('%s has no further command with "%s"' % (self.name, words))

    def inline(self, words, on='alpha', good=(0,)):
        """Type the first command of the running text that has these words."""
        found = [span for span in re.findall(r'`((?:quorumctl|systemctl) [^`]+)`', self.text) if words in span]
        need(found, '%s names no command with "%s"' % (self.name, words))
        return self.rig.nodes[on].run(found[0], good=good)

    def yaml(self, words):
        return next(block for block in blocks(self.text, 'yaml') if words in block)


class Site(cluster.Rig):
    def __init__(self):  # pylint: disable=super-init-not-called  # other nodes
        self.began = cluster.boot_ms()
        self.folder = tempfile.mkdtemp(prefix='quorumd-')
        self.keep, self.networks, self.target, self.invitation = False, None, None, None
        self.nodes, self.pages = {}, []

    def __enter__(self):
        try:
            os.mkdir(self.folder + '/bin')
            shutil.copy(os.path.join(HERE, 'systemctl.sh'), self.folder + '/bin/systemctl')
            shutil.copy(os.path.join(HERE, 'supervise.py'), self.folder + '/bin')
            self.networks = space.Networks(NETWORKS, {name: (n, NETWORKS) for n, name in enumerate(NAMES, 1)}, 4)
            self.nodes = {name: Host(self, name) for name in NAMES}
        except BaseException:
            self.close()
            raise
        return self

    def close(self):
        for part in (*self.nodes.values(), self.target, self.networks):
            if part is not None:
                part.close()
        if self.keep:
            print('kept: ' + self.folder)
        else:
            shutil.rmtree(self.folder, ignore_errors=True)

    def tell_lines(self):
        for host in self.nodes.values():
            for line in host.log()[-cluster.LINES_TOLD:]:
                print('  %s | %s' % (host.name, line), flush=True)

    def page(self, name, stand_ins=None):
        """stand_ins: what is typed in place of words that need more than these machines have."""
        self.pages.append(Page(self, name, stand_ins or {}))
        return self.pages[-1]

    def type(self, host, command, good):
        """An invitation stays open in its terminal, and its line is pasted into each join."""
        if command.startswith('quorumctl cluster invite'):
            self.invitation = host.begin(command)
            return self.invited()
        if command.startswith('systemctl reboot'):
            host.run('systemctl stop quorumd')
            host.power_off()
            host.boot()
            return ''
        return host.run(command, self.invited() if command.startswith('quorumctl cluster join') else 'y', good)

    def invited(self):
        def line():
            ended = self.invitation.process.poll() is not None
            found = re.search(r'(?m)^quorumctl cluster join .*(?=\n)', self.invitation.said())
            need(found or not ended, '%s\n%s' % (self.invitation.command, self.invitation.said()))
            return found
        return wait_for(line, LIMIT_MS, 'an invitation')[0]

    def judged(self):
        return ['%s: no case types "%s"' % (page.name, command) for page in self.pages for command, _ in page.left]
