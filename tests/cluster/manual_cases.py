# SPDX-License-Identifier: Apache-2.0
"""The tutorials and the how-tos of daily work: every command of their shell blocks is taken from the page and typed on real
nodes, and its effect is checked. A command that no case types is a failure. tests/cli/manual.py checks the rest."""

import json
import re

import reader
from cases import need
from network_cases import ALL, NetworkCase
from reader import LIMIT_MS, NAMES
from rig import Target, wait_for

FAST = 'times: {renew: 1s}\nheartbeat: {same_subnet_delay: 200ms}\n'
CONFIGURATION = 'etc/quorumd/quorumd.yaml'
KEY = 'etc/quorumd/shop.key'
# nginx misses a SIGTERM that comes just after it has detached.
UNIT = {'type: "systemd:nginx.service"': 'command: /usr/sbin/nginx, stop_timeout: 2s'}


class ManualCase(NetworkCase):
    def open(self, _):
        return reader.Site()


def case(sentence):
    def add(run):
        ALL.append(ManualCase('the manual: ' + sentence, None, run))
        return run
    return add


def ask(host, command):
    """The JSON of a command, whatever the health; nothing while quorumd is away."""
    said = host.run('quorumctl %s --json 2>/dev/null' % command, good=(0, 1, 2, 3))
    return json.loads(said) if said.startswith(('{', '[')) else {}


def wait_healthy(rig, *members):
    def healthy(name):
        status = ask(rig.nodes[name], 'status')
        return status.get('health') == 'healthy' and [node['name'] for node in status['nodes']] == list(members)
    wait_for(lambda: all(map(healthy, members)), LIMIT_MS, 'a healthy cluster of ' + ' '.join(members))


def servers(rig):
    """The process id of each nginx, by the name of its machine."""
    found = {name: host.run('pgrep --oldest --exact nginx', good=(0, 1)) for name, host in rig.nodes.items() if host.process}
    return {name: pid for name, pid in found.items() if pid}


def wait_served(rig, by):
    wait_for(lambda: list(servers(rig)) == [by], LIMIT_MS, 'nginx on %s alone' % by)
    wait_for(lambda: rig.nodes[by].succeeds('[ "$(curl -s --max-time 1 10.1.0.100)" = %s ]' % by), LIMIT_MS, 'a page from ' + by)


def wait_restarted(rig, old):
    wait_for(lambda: servers(rig) not in ({}, old) and rig.nodes['alpha'].succeeds('curl -s --max-time 1 127.0.0.1'), LIMIT_MS, 'a new nginx')
    return servers(rig)


def web_group(rig):
    """The first example of add-a-service.md."""
    return reader.Page(rig, 'how-to/add-a-service.md', UNIT).yaml('relay:').partition('  relay:')[0]


def form(rig, names, more=''):
    nodes = ''.join('  %s: {id: %d, addresses: [10.1.0.%d, 10.2.0.%d]}\n' % (name, n, n, n) for n, name in enumerate(names, 1))
    hosts = [rig.nodes[name] for name in names]
    for host in hosts:
        host.boot()
    hosts[0].run('quorumctl keygen /' + KEY)
    for host in hosts:
        host.write(KEY, hosts[0].read(KEY))
        host.write(CONFIGURATION, 'cluster: shop\nnode: %s\nkey_file: /%s\n%snodes:\n%s%s' % (host.name, KEY, FAST, nodes, more))
        host.run('quorumctl cluster create')
    for typed in [host.begin('systemctl enable --now quorumd') for host in hosts]:
        typed.end()
    wait_healthy(rig, *names)
    return hosts


def in_force(rig):
    return rig.nodes['alpha'].run('quorumctl config show')


@case('the first cluster is formed, serves, moves its group and survives a node')
def first_cluster(rig, _):
    alpha, beta, gamma = (rig.nodes[name] for name in NAMES[:3])
    for host in (alpha, beta, gamma):
        host.boot()
    page = rig.page('tutorials/first-cluster.md', {'apt-get install ./quorumd_*.deb python3 curl': 'type quorumd python3 curl'})
    page.until('cluster init')
    alpha.write(CONFIGURATION, alpha.read(CONFIGURATION) + FAST)
    page.until('cluster join')
    rig.invitation.end()
    page.until('quorumctl why', good=(0, 1))
    need('200 OK' in page.until('curl -I'), 'the server does not answer')
    need(re.search('web +online +beta', page.until('group list')), 'web is not on beta')
    wait_healthy(rig, *NAMES[:3])
    page.until('plan --node-dies')
    beta.power_off()
    need('was lost' in page.until('history'), 'the history does not say that beta was lost')


@case('two nodes and a witness survive a node, and then the witness')
def with_witness(rig, _):
    alpha, beta, gamma = (rig.nodes[name] for name in NAMES[:3])
    for host in (alpha, beta, gamma):
        host.boot()
    page = rig.page('tutorials/two-nodes-and-a-witness.md', {
        'apt-get install ./quorumd_*.deb': 'type quorumd', 'apt-get install ./quorum-witnessd_*.deb': 'type quorum-witnessd',
        'scp alpha:': 'cp ' + alpha.folder, ' -o quorum-witness': ''})
    page.until('cluster init')
    alpha.write(CONFIGURATION, alpha.read(CONFIGURATION) + FAST)
    page.until('cluster join')
    rig.invitation.end()
    page.until('witness status')
    need('beta' in page.until('why web'), 'the group has no node to go to')
    wait_for(lambda: beta.succeeds('quorumctl plan --node-dies alpha'), LIMIT_MS, 'beta to see the group settled')
    need('moves from alpha to beta' in page.until('plan --node-dies'), 'the plan does not move the group')
    alpha.power_off()
    need('was lost' in page.until('history'), 'the history does not say that alpha was lost')
    server = beta.run('pgrep --full "^/usr/bin/python3 -m http"')
    alpha.boot()
    wait_healthy(rig, 'alpha', 'beta')
    gamma.power_off()
    page.until('while quorumctl')
    need('witness' in page.until('quorumctl status', good=(1,)), 'the status does not warn of the witness')
    need(beta.run('pgrep --full "^/usr/bin/python3 -m http"') == server, 'the server was restarted')


@case('the cluster of the PostgreSQL tutorial is formed on its quorum disk, and survives a node')
def two_nodes(rig, _):
    """Only its quorumctl lines and its file, with nginx as the group: the rest needs a kernel with SCSI (vm-test/cases/install.sh)."""
    alpha, beta = rig.nodes['alpha'], rig.nodes['beta']
    rig.target = Target(rig.folder, host='10.1.0.4', port=3260, within=rig.networks.spaces['delta'].within())
    rig.target.start()
    page = rig.page('tutorials/postgresql.md', {'node1': 'alpha', 'node2': 'beta', '10.77.': '10.1.', 'sleep 5': 'sleep 0.2'})
    page.left = [(command, where) for command, where in page.left if 'quorumctl' in command]
    text = re.search('(?s)quorumd.yaml <<END\n(.*?)groups:', page.text)[1].replace('watchdog: required\n', '')
    alpha.boot()
    beta.boot()
    alpha.write(CONFIGURATION, re.sub('device: [^}]*', 'paths: ["%s"]' % rig.target.url(), text) + FAST +
                'groups: {payroll: {command: /usr/sbin/nginx}}\n')
    page.until('cluster join')
    rig.invitation.end()
    need('moves from alpha to beta' in page.until('plan --node-dies'), 'the plan does not move the group')
    alpha.power_off()
    wait_for(lambda: beta.find_line('payroll is online$'), LIMIT_MS, 'the group on beta')
    need('was lost' in page.until('history'), 'the history does not say that alpha was lost')
    page.until('why', good=(0, 1))


@case('a service is added, placed and changed, and a change is undone')
def services(rig, _):
    alpha = form(rig, NAMES)[0]
    page = rig.page('how-to/add-a-service.md', {'--unit nginx.service': '--command /usr/sbin/nginx', 'vi web.sh': 'echo "# new" >>web.sh'})
    page.until('group add')
    wait_served(rig, 'alpha')

    placement = rig.page('how-to/placement.md')
    placement.until('gamma,alpha,beta')
    need(re.search(r'preferred_owners: \[gamma, alpha, beta\]', in_force(rig)), 'no preference')
    alpha.run('quorumctl group move web')
    wait_served(rig, 'gamma')
    placement.until('--possible')
    wait_served(rig, 'alpha')

    change = rig.page('how-to/change-the-configuration.md', {
        'quorumctl config edit\n': 'EDITOR="cp edited" quorumctl config edit\n',
        'rollback 7': 'rollback %d' % ask(alpha, 'config show')['configuration']['version']})
    before = in_force(rig), servers(rig)
    for command, at in (('group add', 110), ('resource set', 111), ('group restart', 111), ('config rollback', 110)):
        change.until(command)
        wait_for(lambda at=at: alpha.succeeds('curl -sf --max-time 1 10.1.0.%d:8080' % at), LIMIT_MS, 'a page after ' + command)
        need('10.1.0.%d:8080' % at in in_force(rig), 'the check has not followed ' + command)
    need(any(host.succeeds('pgrep -u nobody python3') for host in rig.nodes.values()), 'it does not run as nobody')
    change.until('group remove')
    need((in_force(rig), servers(rig)) == before, "the day's work has left a trace")

    alpha.write('root/edited', before[0].partition('groups:')[0] + page.yaml('web.sh'))
    change.until('config edit')
    old = wait_restarted(rig, before[1])
    page.until('script push')
    wait_restarted(rig, old)
    need('script push' in change.until('config history'), 'the history lacks the push')
    change.until('config rollback')
    need(in_force(rig) == before[0], 'the rollback has not restored the text')
    wait_served(rig, 'alpha')

    old = servers(rig), alpha.read(KEY)
    for step in ('--add', '--use', '--retire'):
        change.until('keygen ' + step)
        for host in rig.nodes.values():
            host.write(KEY, alpha.read(KEY))
            change.inline('reload quorumd', host.name)
        alpha.run('quorumctl node pause delta && quorumctl node resume delta')  # every member has answered since
    wait_healthy(rig, *NAMES)
    need(servers(rig) == old[0] and alpha.read(KEY) != old[1], 'the change of the key has restarted nginx, or changed nothing')


@case('maintenance, a reboot and three ways to upgrade')
def maintenance(rig, _):
    alpha, beta, _ = form(rig, NAMES[:3], web_group(rig))
    page = rig.page('how-to/maintenance-and-upgrade.md', {'apt install ./quorumd_*.deb ./libquorumd0_*.deb': 'type quorumd'})
    for kind in ('group', 'resource'):
        page.inline(kind + ' stop')
        need(not servers(rig), 'nginx runs after %s stop' % kind)
        page.inline(kind + ' start')
        wait_served(rig, 'alpha')
    page.inline('handover')
    wait_for(lambda: alpha.succeeds('[ "$(quorumctl owner)" = beta ]'), LIMIT_MS, 'beta as the leader')

    def on_beta():
        wait_healthy(rig, *NAMES[:3])
        page.inline('group move')
        wait_served(rig, 'beta')
        return servers(rig)

    on_beta()
    page.until('--drain')
    need('beta' not in servers(rig), 'the drain has left nginx on beta')
    page.until('node resume')

    before = on_beta()
    page.until('restart nginx')
    by_hand = servers(rig)
    page.until('maintenance off')
    need(before != by_hand == servers(rig), 'the nginx that was started by hand is not adopted')

    page.until('cluster restart')
    need(beta.find_line('adopted') and servers(rig) == by_hand, 'cluster restart has not kept nginx')
    page.until('maintenance off')
    need(servers(rig) == by_hand, 'the upgrade in maintenance has restarted nginx')
    page.until('node resume')
    wait_served(rig, 'alpha')
    need('paused' not in in_force(rig), 'beta is still paused')

    wait_healthy(rig, *NAMES[:3])
    page.until('cluster stop')
    for name in NAMES[:3]:
        wait_for(lambda n=name: not rig.nodes[n].succeeds('pgrep -x quorumd'), LIMIT_MS, 'the end of quorumd on ' + name)
        rig.nodes[name].run('systemctl stop quorumd')
    for name in NAMES[:3]:
        rig.nodes[name].run('systemctl start quorumd')
    wait_for(lambda: ask(alpha, 'status').get('health') == 'degraded', LIMIT_MS, 'a quorum')
    need(not servers(rig), 'nginx runs before the cluster is started')
    page.until('cluster start')
    need(servers(rig), 'nginx does not run')

    trouble = rig.page('how-to/troubleshooting.md')
    wait_healthy(rig, *NAMES[:3])
    need('nginx' in trouble.until('group show'), 'group show lacks the resource')
    trouble.until('validate', good=(0, 1))


@case('nodes are added, replaced and removed, and the cluster starts over')
def nodes(rig, _):
    alpha, beta, _ = form(rig, NAMES[:3], web_group(rig))
    delta = rig.nodes['delta']
    page = rig.page('how-to/nodes.md')
    delta.boot()
    page.until('cluster join')
    rig.invitation.end()
    wait_healthy(rig, *NAMES)
    page.until('validate', good=(0, 1))

    delta.run('systemctl stop quorumd && rm -r /etc/quorumd/* /var/lib/quorumd/*')
    alpha.run('quorumctl node remove delta')
    page.until('config show --for')
    delta.write(CONFIGURATION, alpha.read('root/delta.yaml'))
    delta.write(KEY, alpha.read(KEY))
    page.until('systemctl enable')
    wait_healthy(rig, *NAMES)

    beta.power_off()
    beta.install()
    beta.boot()
    page.until('cluster join')
    rig.invitation.end()
    wait_healthy(rig, *NAMES)

    page.until('node remove')
    wait_healthy(rig, *NAMES[:3])
    delta.power_off()
    alpha.run('quorumctl group owners web beta --possible beta,gamma')
    digests = re.findall('configuration ([0-9a-f]+): must', page.until('cluster create'))
    need(len(digests) == 3 and len(set(digests)) == 1, 'the nodes create different clusters: %s' % digests)
    page.until('systemctl start')
    wait_healthy(rig, *NAMES[:3])
    need(re.search(r'owners: \[beta, gamma\]', in_force(rig)), 'the new cluster lacks what an order had changed')
    wait_served(rig, 'beta')


@case('quorum is forced, and a lost node is brought back')
def forced(rig, _):
    alpha, beta, gamma = form(rig, NAMES[:3], web_group(rig))
    page = rig.page('how-to/recover-without-quorum.md')
    beta.run('rm /etc/quorumd.enabled')
    for host in (beta, gamma):
        host.power_off()
    wait_for(lambda: 'Not quorate' in page.inline('why', good=(0, 1, 2)), LIMIT_MS, 'the loss of quorum')
    page.until('quorum force')
    wait_served(rig, 'alpha')
    page.inline('node remove')
    beta.boot()
    page.until('rm /run')
    need(beta.succeeds('pgrep -f "quorumd [-]-prevent-quorum"'), 'the drop-in does not pass the option')
    wait_healthy(rig, 'alpha', 'beta')


@case('votes and networks are set, and the console is turned on')
def settings(rig, _):
    alpha = form(rig, NAMES)[0]
    networks = rig.page('how-to/networks.md#Give networks roles and metrics')
    need(networks.until('network pick').strip() == '10.2.0.2', 'the network with the lowest metric is not picked')
    networks.until('network forget')
    need('eth1' not in in_force(rig), 'eth1 is not forgotten')

    rig.page('how-to/choose-a-quorum.md#Choose a quorum').until('--dynamic off')
    need(re.search('(?s)weight: 0.*lower_priority_node: delta', in_force(rig)), 'the votes are not set')
    need(not ask(alpha, 'status')['quorum']['dynamic'], 'the votes are still dynamic')

    console = rig.page('how-to/console.md', {'umask 077\n': 'umask 077; ', 'console.crt\nopenssl': 'console.crt; openssl'})
    console.until('openssl rand')
    alpha.write(CONFIGURATION, alpha.read(CONFIGURATION) + console.yaml('console:'))
    alpha.run('quorumd --check && systemctl restart quorumd')
    sign_in = 'curl -sf --cacert /etc/quorumd/console.crt --resolve alpha:9443:10.1.0.1 https://alpha:9443/session --json \'%s\'' % (
        json.dumps({'password': alpha.read('etc/quorumd/console.password').strip()}))
    wait_for(lambda: alpha.succeeds(sign_in), LIMIT_MS, 'a session of the console')
