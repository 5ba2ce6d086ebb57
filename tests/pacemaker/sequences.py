#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""usage: tests/pacemaker/sequences.py [SHAPE...]

Imports each configuration of shapes/, names its disks, and runs it on two nodes with a witness; a script stands in for every
agent. After each step of STEPS, the same resources must have started, and all must run on the same nodes, as in Pacemaker's
crm_simulate. Without its constraints, each import must differ. Needs root."""

import collections
import concurrent.futures
import contextlib
import json
import multiprocessing
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from xml.etree import ElementTree

import yaml

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / 'cluster'))

import many  # noqa: E402
from cases import need  # noqa: E402
from network_cases import quiet  # noqa: E402
from rig import Unexpected, end_cleanly, program, wait_for  # noqa: E402

FAILING = 'server'  # every shape has a resource of this name
TIMEOUT_S = 15  # their failure-timeout
STEPS = ('alpha dies', 'alpha returns', 'beta dies', 'beta returns', 'it fails', 'it fails', 'time passes', 'it fails', 'time passes', 'it fails')
Outcome = collections.namedtuple('Outcome', 'nodes started')  # {resource: node}, and {(resource, node)} of this step
STAND_IN = '''#!/bin/sh
runs=%s/runs/$OCF_RESOURCE_INSTANCE@$QUORUMD_NODE
case $1 in
meta-data) exec %s meta-data ;;
start) : >"$runs" && echo "${runs##*/}" >>"${runs%%/*}.log" ;;
stop) rm -f "$runs" ;;
monitor) [ -e "$runs" ] || exit 7 ;;
esac
'''


# ------------------------------------------------ Pacemaker

def clear_failures(cib, node):
    """crm_simulate plans this action, and does not carry it out."""
    tree = ElementTree.parse(cib)
    for parent in tree.find('status/node_state[@uname="%s"]' % node).iter():
        parent[:] = [child for child in parent if not re.search('fail-count|last.failure', child.get('id', ''))]
    tree.write(cib)


def simulate(cib, *options):
    """Changes the file. Until nothing more happens."""
    started, graph = set(), cib.with_suffix('.graph')
    while True:
        said = subprocess.run(['crm_simulate', '--simulate', '--quorum=true', '-x', cib, '-O', cib, '-G', graph, *options],
                              capture_output=True, text=True, check=True).stdout
        actions = list(ElementTree.parse(graph).iterfind('synapse/action_set/*'))
        started |= {(a.find('primitive').get('id'), a.get('on_node')) for a in actions if a.tag == 'rsc_op' and a.get('operation') == 'start'}
        for action in actions:
            # It also plans this for an injected failure, which lacks the digest of the resource's parameters.
            if action.get('operation') == 'clear_failcount' and not options:
                clear_failures(cib, action.get('on_node'))
        if not any(action.tag == 'rsc_op' for action in actions):
            nodes = dict(re.findall(r'\* (\S+)\s+\(ocf:.*\):\s+Started (\S+)', said.partition('Revised Cluster Status')[2]))
            return Outcome(nodes, {start for start in started if start[0] != 'fence'})
        options = ()


def let_time_pass(cib):
    tree = ElementTree.parse(cib)
    for element in tree.find('status').iter():
        for key in ('last-rc-change', 'value' if element.get('name', '').startswith('last-failure') else ''):
            if element.get(key):
                element.set(key, str(int(element.get(key)) - 2 * TIMEOUT_S))
    tree.write(cib)


def by_pacemaker(shape):
    with tempfile.TemporaryDirectory() as folder:
        cib = pathlib.Path(folder) / 'cib.xml'
        cib.write_text(shape.read_text())
        outcomes = [simulate(cib, '--node-up=alpha', '--node-up=beta')]
        for who, what in map(str.split, STEPS):
            if what == 'passes':
                let_time_pass(cib)
            options = {'dies': ['--node-fail=' + who], 'returns': ['--node-up=' + who], 'passes': [],
                       'fails': ['--op-inject=%s_monitor_1000@%s=7' % (FAILING, outcomes[-1].nodes[FAILING])]}
            outcomes.append(simulate(cib, *options[what]))
        return outcomes


# ------------------------------------------------ quorumd

def imported(shape, has_constraints):
    with tempfile.NamedTemporaryFile('w') as file:
        file.write(shape.read_text() if has_constraints else re.sub(r'(?s)<constraints>.*</constraints>', '<constraints/>', shape.read_text()))
        file.flush()
        said = subprocess.run([program('quorumctl'), 'import', 'pacemaker', file.name], capture_output=True, text=True, check=False)
    need(said.returncode in (0, 1), said.stderr)
    return json.dumps(yaml.safe_load(said.stdout.replace('DISKS-OF-', 'scsi-'))['groups'])


class Site(many.Many):
    def __init__(self, shape, groups):
        super().__init__(many.Plan(2, 'node_and_witness', groups=lambda _: groups))
        self.resources = {p.get('id') for p in ElementTree.parse(shape).iter('primitive')} - {'fence'}
        self.runs, self.seen = pathlib.Path(self.folder) / 'runs', 0
        self.runs.mkdir()
        self.runs.with_suffix('.log').touch()
        os.environ['OCF_ROOT'] = self.folder + '/ocf'
        for provider, name in set(re.findall(r'"ocf:(\w+):([\w-]+)"', groups)):
            real = program('quorum-' + name) if provider == 'quorumd' else 'env OCF_ROOT=/usr/lib/ocf /usr/lib/ocf/resource.d/%s/%s' % (provider, name)
            agent = pathlib.Path(self.folder, 'ocf/resource.d', provider, name)
            agent.parent.mkdir(parents=True, exist_ok=True)
            agent.write_text(STAND_IN % (self.folder, real))
            agent.chmod(0o755)

    def own(self, names):
        return {pair for pair in (tuple(name.rsplit('@', 1)) for name in names) if pair[0] in self.resources}

    def starts(self):
        return self.runs.with_suffix('.log').read_text().split()

    def outcome(self):
        return Outcome(dict(self.own(file.name for file in self.runs.iterdir())), self.own(self.starts()[self.seen:]))

    def take(self, step):
        who, what = step.split()
        node = next((node for node in self.nodes.values() if node.name == who), None)
        self.seen = len(self.starts())
        if what == 'dies':
            node.power_off()
            for file in self.runs.glob('*@' + who):
                file.unlink()
        elif what == 'returns':
            at = self.now()
            node.start()
            wait_for(lambda: node.views(at) and node.status(), self.limit(), 'its return')
            wait_for(lambda: all(each['vote'] for each in node.status()['nodes']), self.limit(), 'all votes')
        elif what == 'fails':
            next(self.runs.glob(FAILING + '@*')).unlink()
        else:
            quiet(self, self.now(), TIMEOUT_S * 1000, lambda: True)

    def differs_from(self, expected):
        """Its outcome, unless that becomes the expected one and stays so."""
        with contextlib.suppress(Unexpected):
            wait_for(lambda: self.outcome() == expected, self.limit(), 'the outcome')
            quiet(self, self.now(), 2 * self.times.renew, lambda: self.outcome() == expected)
            return None
        return self.outcome()


def first_difference(shape, has_constraints):
    with Site(shape, imported(shape, has_constraints)) as site:
        site.start_all()
        site.wait_view([1, 2])
        for number, (step, expected) in enumerate(zip((None, *STEPS), by_pacemaker(shape))):
            if step:
                site.take(step)
            found = site.differs_from(expected)
            if found:
                return 'step %d, %s: expected %s, found %s' % (number, step or 'the start', expected, found)
    return None


def main():
    end_cleanly()
    shapes = [HERE / 'shapes' / (name + '.xml') for name in sys.argv[1:]] or sorted((HERE / 'shapes').glob('*.xml'))
    runs = [(shape, has_constraints) for has_constraints in (True, False) for shape in shapes]
    failed = 0
    with concurrent.futures.ProcessPoolExecutor(6, multiprocessing.get_context('spawn'), initializer=end_cleanly) as pool:
        for (shape, has_constraints), difference in zip(runs, pool.map(first_difference, *zip(*runs))):
            is_good = (difference is None) == has_constraints
            failed += not is_good
            print('%s %s%s: %s' % ('ok' if is_good else 'FAIL', shape.stem, '' if has_constraints else ' without its constraints',
                                   'the same' if difference is None else difference.partition(':')[0] + ' differs' if is_good else difference), flush=True)
    print('pacemaker: %d passed, %d failed, 0 skipped' % (len(runs) - failed, failed))
    return int(failed > 0)


if __name__ == '__main__':
    sys.exit(main())
