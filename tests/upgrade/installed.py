# SPDX-License-Identifier: Apache-2.0
"""Between the installation of a package and the restart: the files are of this build, and the daemons of a release.
The cluster is used in that state, and then restarted node by node."""

import json
import os
import re
import shutil
import signal
import subprocess
import tempfile

import yaml

import adoption_cases
import group_cases
import machine
import many
import rig as cluster
from cases import need
from rig import wait_for

PRINTED = '0.1.0'  # by every release before 0.4.0
PROGRAMS = ('quorumd', 'quorumctl', *('quorum-' + name for name in (
    'runner', 'api', 'agent', 'check', 'guard', 'hold', 'path', 'spare')))
OLD_FAULT = '10.0.0.256:80'  # 0.2.0 accepts it


def install(source, folder):
    """As dpkg does it: each file is replaced by a rename, and what runs keeps the old one."""
    agents = os.path.join(folder, 'ocf', 'resource.d', 'quorumd')
    os.makedirs(agents, exist_ok=True)
    files = {os.path.join(source, name): os.path.join(folder, name) for name in PROGRAMS}
    files[os.path.join(source, 'quorum-address')] = os.path.join(agents, 'address')
    for file, to in files.items():
        if os.path.exists(file):
            os.rename(shutil.copy(file, to + '.new'), to)
    script = os.path.join(source, '..', '..', 'agents', 'address')  # of 0.2.0
    if os.path.exists(script):
        os.symlink('/usr/lib/ocf/lib', os.path.join(folder, 'ocf', 'lib'))
        with open(script, encoding='utf-8') as f, open(os.path.join(agents, 'address'), 'w', encoding='utf-8') as out:
            out.write(f.read().replace('@LIBEXECDIR@', folder))
        os.chmod(out.name, 0o755)


def does(node, *words):
    code, said = node.ctl(*words, limit_s=60)
    need(code == 0, '%s: %s: exit status %d: %s' % (node.name, ' '.join(words), code, said))
    return said


def refuses(node, reason, *words):
    before = does(node, 'config', 'show')
    code, said = node.ctl(*words, limit_s=60)
    need(code != 0 and re.search('^quorumctl: .*' + reason, said, re.M),
         '%s: %s: exit status %d: %s' % (node.name, ' '.join(words), code, said))
    need(does(node, 'config', 'show') == before, '%s: the configuration is another one' % ' '.join(words))


def applying(node, text):
    path = os.path.join(node.folder, 'next.yaml')
    with open(path, 'w', encoding='utf-8') as file:
        file.write(text + '\n')
    return 'config', 'apply', path, '--yes'


def check_versions(rig, restarted):
    """Each node shows what runs, as far as it can know that."""
    built = subprocess.run([cluster.program('quorumctl'), '--version'], capture_output=True, text=True, check=True).stdout.split()[1]
    for asked in rig.nodes.values():
        wanted = [(built if asked in restarted else PRINTED) if n is asked else built if {n, asked} <= restarted else None
                  for n in rig.nodes.values()]
        wait_for(lambda a=asked, w=wanted: [n['version'] for n in json.loads(does(a, 'node', 'list', '--json'))] == w,
                 rig.limit(), 'the versions %s on %s' % (wanted, asked.name))
        shown = [line.split()[3] for line in does(asked, 'node', 'list').splitlines()]
        need(shown == [version or 'unknown' for version in wanted], '%s shows the versions %s' % (asked.name, shown))
        older = [n.get('before_0_4', True) for n in asked.api('GET', '/v1/status')['nodes']]
        need(older == [n not in restarted for n in rig.nodes.values()] if asked in restarted else older[asked.number - 1],
             '%s has before_0_4 as %s' % (asked.name, older))


def has_microhttpd_1():
    """With it, as on Debian 13, the quorum-api of 0.3.0 crashes at every order."""
    return subprocess.run(['pkg-config', '--atleast-version=1', 'libmicrohttpd'], check=False).returncode == 0


def shut_down(rig, node):
    """The quorum-api of 0.2.0 may outlive its quorumd."""
    machine.signal_all([node.quorumd()], signal.SIGTERM)
    node.wait_line('-> off', rig.limit(), node.begun)
    node.power_off()


def without_groups(released, upgrade_of, note):
    with tempfile.TemporaryDirectory(prefix='quorumd-') as folder:
        install(released, folder)
        with many.Many(many.Plan(3, programs=folder)) as rig:
            rig.keep = os.environ.get('KEEP') == '1'
            rig.up()
            rig.settle()
            upgrade, restarted = upgrade_of(rig, note), set()
            install(cluster.BUILD, folder)
            for node in rig.nodes.values():
                check_versions(rig, restarted)
                does(node, 'status')
                idle = next(n for n in rig.nodes.values() if n is not rig.owner())
                does(node, 'node', 'pause', idle.name)
                does(node, 'node', 'resume', idle.name)
                does(node, *applying(node, '# by %s\n' % node.name + does(node, 'config', 'show')))
                upgrade.whole()
                upgrade.change(node, folder)
                upgrade.whole()
                restarted.add(node)
            check_versions(rig, restarted)
            wrong = rig.judged()
            need(not wrong, '\n'.join(wrong))
            note('used before each restart')
            rig.keep = False


class Installed(group_cases.Groups):
    """web is on alpha and data on beta. front, on gamma, has an agent and a check that the package replaces."""

    def __init__(self, folder, has_fault):
        super().__init__(many.Plan(3, programs=folder, groups=self.groups, family=4))
        self.has_fault = has_fault

    def groups(self, folder):
        address = self.networks.address('lan0', 'gamma').rpartition('.')[0] + '.77'
        more = {'front': {'preferred_owners': ['gamma'], 'resources': {
            'address': {'type': 'ocf:quorumd:address', 'parameters': {'ip': address}, 'is_alive_interval': '1s'},
            'watched': {'command': '/bin/sleep 9998', 'check_file': folder + '/groups.log', 'check_file_age': '1h',
                        'is_alive_interval': '1s'}}}}
        more['pair'] = {'resources': {'one': {'command': '/bin/sleep 9995'}, 'two': {'command': '/bin/sleep 9996'}}}
        more['pool'] = {'mode': 'farm', 'resources': {'one': {'command': '/bin/sleep 9993'}, 'two': {'command': '/bin/sleep 9994'}}}
        if self.has_fault:
            more['idle'] = {'command': '/bin/sleep 9997', 'check_tcp': OLD_FAULT, 'wanted': 'offline'}
        return group_cases.two_groups(folder)[:-1] + ', ' + json.dumps(more)[1:]

    def front(self):
        return json.loads(does(self.nodes[3], 'group', 'show', 'front', '--json'))

    def checks_of_front(self):
        return min((r['checks'] or {}).get('count', 0) for r in self.front()['resources'])

    def whole(self):
        self.wait_view(sorted(self.nodes))
        self.settle()
        for node in self.nodes.values():
            wait_for(lambda n=node: n.ctl('status')[0] == 0, self.limit(), 'a healthy cluster on ' + node.name)

    def check_refusals(self, node):
        """Each of these would start a second copy."""
        text = does(node, 'config', 'show')
        where = self.wait_where('data')
        refuses(node, 'could start there before it has stopped', *applying(node, re.sub(r'\bdata(?="?:)', 'base', text)))
        if where not in (node.name, self.settle().name):  # these two refuse their own removal first
            refuses(node, '%s runs ' % where, 'node', 'remove', where, '--yes')
        does(node, 'maintenance', 'on', where)
        refuses(node, 'is in maintenance on ' + where, *applying(node, text))
        refuses(node, 'is in maintenance on ' + where, 'group', 'stop', 'data')
        refuses(node, 'is in maintenance on ' + where, 'group', 'remove', 'data', '--yes')
        refuses(node, 'is in maintenance on ' + where, 'resource', 'remove', 'data/server', '--yes')
        does(node, 'maintenance', 'off', where)

    def check_orders(self, node):
        """What is safe is not refused."""
        does(node, 'group', 'stop', 'web')
        text = does(node, 'config', 'show')
        does(node, *applying(node, re.sub(r'\bweb:', 'shop:', text)))
        does(node, 'config', 'rollback', '--yes')
        does(node, 'group', 'start', 'web')
        does(node, 'group', 'move', 'web', 'gamma')
        does(node, 'group', 'move', 'web', 'alpha')

    def check_transfer(self, node):
        """A resource goes to another group only when it has stopped."""
        def transfer():
            settings = yaml.load(does(node, 'config', 'show'), yaml.BaseLoader)
            del settings['groups']['pair']['resources']['two']
            settings['groups']['two'] = {'command': '/bin/sleep 9996'}
            return applying(node, json.dumps(settings))
        refuses(node, 'pair/two goes to group two', *transfer())
        does(node, 'resource', 'stop', 'pair/two')
        does(node, *transfer())

    def check_farm(self, node, in_steps):
        """An earlier release would refuse the steps of a change."""
        does(node, 'resource', 'stop', 'pool/two')
        for order in (('set', 'pool/one', 'command=/bin/sleep 998%d' % node.number, '--yes'), ('start', 'pool/two')):
            said = does(node, 'resource', *order)
            need(('change together' not in said) == in_steps, 'resource %s: %s' % (order[0], said))
        need('previous_on' not in does(node, 'config', 'show'), 'the farm is half changed')
        self.whole()

    def check_old_fault(self, node):
        text = does(node, 'config', 'show')
        need(OLD_FAULT in text, 'the configuration has lost its fault')
        does(node, *applying(node, '# by %s\n' % node.name + text))
        code, said = node.ctl(*applying(node, text.replace(OLD_FAULT, '10.0.0.257:80')))
        need(code == 78 and '10.0.0.257' in said, 'a new fault: exit status %d: %s' % (code, said))

    def replace(self, node, name):
        """The old daemons start the program that is installed."""
        def named():
            return [pid for pid in node.pids() if adoption_cases.comm(pid) == name]
        before = named()
        machine.signal_all(before, signal.SIGKILL)
        wait_for(lambda: named() and not set(named()) & set(before), self.limit(), 'another ' + name)
        self.whole()

    def switch_off_in_maintenance(self, node):
        does(node, 'maintenance', 'on', node.name)
        node.power_off()
        self.wait_view([n for n in self.nodes if n != node.number])
        does(self.settle(), 'maintenance', 'off', node.name, '--is-off')


def with_groups(released, release, note):
    with tempfile.TemporaryDirectory(prefix='quorumd-') as folder:
        install(released, folder)
        os.environ['OCF_ROOT'] = os.path.join(folder, 'ocf')
        with Installed(folder, release == '0.2.0') as rig:
            rig.keep = os.environ.get('KEEP') == '1'
            alpha, beta, gamma = rig.nodes.values()
            rig.start_all()
            rig.whole()
            for group, node in (('web', alpha), ('data', beta), ('front', gamma)):
                does(node, 'group', 'move', group, node.name)
            at, token, checks = rig.now(), rig.front()['token'], rig.checks_of_front()
            install(cluster.BUILD, folder)
            if release == '0.3.0' and has_microhttpd_1():  # as the manual says
                for node in rig.nodes.values():
                    rig.replace(node, 'quorum-api')
            check_versions(rig, set())
            rig.check_refusals(gamma)
            rig.check_orders(gamma)
            rig.check_transfer(gamma)
            if rig.has_fault:
                rig.check_old_fault(gamma)
            wait_for(lambda: rig.checks_of_front() > checks + 2, rig.limit(), 'checks of front by the new programs')
            need((rig.front()['token'], rig.front()['failures']) == (token, []), 'front was disturbed: %s' % rig.front())
            for name in ('quorum-api', 'quorum-runner') if release != '0.2.0' else ():
                rig.replace(beta, name)
            need(not rig.said('start', at, 'data'), 'data was started again')

            restarted = set()
            for node in (gamma, alpha, beta):
                if node is alpha:
                    rig.switch_off_in_maintenance(node)
                else:
                    does(node, 'node', 'pause', node.name, '--drain')
                    shut_down(rig, node)
                node.start()
                rig.wait_view(sorted(rig.nodes))
                does(rig.settle(), 'node', 'resume', node.name)
                rig.whole()
                restarted.add(node)
                check_versions(rig, restarted)
                rig.check_farm(node, len(restarted) == len(rig.nodes))
                if node is not alpha:
                    rig.check_refusals(alpha)
            if rig.has_fault:
                rig.check_old_fault(alpha)
            wrong = rig.judged()
            need(not wrong, '\n'.join(wrong))
            note('%d starts of resources, none beside another' % len(rig.said('start')))
            rig.keep = False
