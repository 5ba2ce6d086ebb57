# SPDX-License-Identifier: Apache-2.0
"""Random orders and edits, by quorumctl and by the bare API, among deaths and cuts. Two services log their own life, under whatever
group's name: neither ever runs twice, and whenever all is mended, what the configuration says comes true.
STEPS (30) and SEED (1) choose the run; the order of events also depends on the machine."""

import http.client
import json
import os
import random
import re
import time

import many
from cases import need
from many import Plan
from network_cases import ALL, NetworkCase
from rig import Unexpected, wait_for

STEPS, SEED = int(os.environ.get('STEPS', '30')), int(os.environ.get('SEED', '1'))
STEPS_A_ROUND = 50
FRESH_MS = 400
SERVICES = ('web', 'data')
# It needs half a second to stop.
SERVICE = r'''#!/bin/bash
say() { echo "${EPOCHREALTIME/./} $SERVICE $QUORUMD_NODE:$$ $1" >>"$LOG"; }
trap 'left=10' TERM
exec 3<> <(:)
left=-1
say start
while ((left-- != 0)); do
  say lives
  read -rt 0.05 -u 3
done
'''


def groups(folder, names=('web0', 'data0'), version=0):
    return json.dumps({name: {'command': folder + '/lives', 'environment': {
        'SERVICE': name[:-1], 'LOG': folder + '/lives.log', 'VERSION': str(version)}} for name in names})


class Lives(many.Many):
    def build(self):
        with open(self.folder + '/lives', 'w', encoding='utf-8') as script:
            script.write(SERVICE)
        os.chmod(script.name, 0o755)
        open(self.folder + '/lives.log', 'w', encoding='utf-8').close()
        super().build()

    def said(self):
        """(ms, service, copy, word), in the order of time."""
        with open(self.folder + '/lives.log', encoding='utf-8') as log:
            lines = [line.split() for line in log if line.endswith('\n')]
        return sorted((int(us) / 1000 - self.real - self.began, *rest) for us, *rest in lines)

    def living(self):
        """The service of each copy that lives now."""
        since = self.now() - FRESH_MS
        return sorted(service for service, _ in {(service, copy) for at, service, copy, _ in self.said() if at > since})

    def judged(self):
        wrong, newest = [], {}
        for at, service, copy, word in self.said():
            if word == 'start':
                newest[service] = copy
            elif newest[service] != copy:
                wrong.append('%.0f ms: %s lives as %s after it was started as %s' % (at, service, copy, newest[service]))
        return wrong[:10]


class Operator:
    """Does one thing at a time to a random node, and waits for no outcome."""

    def __init__(self, rig):
        self.rig, self.random, self.texts, self.answers = rig, random.Random(SEED), [], {True: 0, False: 0}

    def order(self, node):
        group = self.random.choice(SERVICES) + self.random.choice('01')
        other = self.random.choice(list(self.rig.nodes.values())).name
        return self.random.choice([
            (['group', 'stop', group], 'groups/%s/stop' % group, {}),
            (['group', 'start', group], 'groups/%s/start' % group, {}),
            (['group', 'move', group, other], 'groups/%s/move' % group, {'to': other}),
            (['node', 'pause', other, '--drain'], 'nodes/%s/pause' % other, {'drain': True}),
            (['node', 'resume', node.name], 'nodes/%s/resume' % node.name, {}),
            (['maintenance', 'on', other], None, None),
            (['maintenance', 'off', other], None, None)])

    def post(self, node, route, body):
        self.answers[node.request('POST', '/v1/' + route, body).get('done') is True] += 1

    def edited(self, text):
        """An earlier text; or other groups, as of a file that knows nothing of orders; or another name or version."""
        self.texts.append(text)
        service = self.random.choice(SERVICES)
        names = [s + self.random.choice('01') for s in SERVICES if self.random.random() < 0.8] or ['web0']
        return self.random.choice([
            self.random.choice(self.texts),
            re.sub(r'(?m)^groups: .*$', 'groups: ' + groups(self.rig.folder, names), text),
            re.sub(service + '([01])', lambda m: service + str(1 - int(m[1])), text),
            re.sub(r'"VERSION": "\d+"', '"VERSION": "%d"' % self.random.randrange(3), text, count=1)])

    def edit(self, node, by_api):
        now = node.request('GET', '/v1/config')
        if 'configuration' not in now:
            return
        text = self.edited(now['text'])
        if by_api:
            self.post(node, 'config', {'from': now['configuration'], 'text': text})
            return
        with open('%s/text.%d' % (self.rig.folder, len(self.texts)), 'w', encoding='utf-8') as out:
            out.write(text)
        node.ask('config', 'apply', out.name, '--yes')

    def step(self):
        node = self.random.choice(list(self.rig.nodes.values()))
        kind = self.random.choices(['order', 'edit', 'death', 'cut', 'mend'], [8, 8, 1, 1, 3])[0]
        by_api = self.random.random() < 0.5
        words, route, body = self.order(node)
        self.rig.fault('%s at %s%s' % (' '.join(words) if kind == 'order' else kind, node.name, ' by the API' * by_api))
        try:
            if node.process is None:
                node.start()
            elif kind == 'death':
                node.power_off()
            elif kind == 'cut':
                self.rig.isolate(node.number)
            elif kind == 'mend':
                self.rig.mend_all()
            elif kind == 'edit':
                self.edit(node, by_api)
            elif by_api and route:
                self.post(node, route, body)
            else:
                node.ask(*words)
        except (OSError, ValueError, http.client.HTTPException):
            pass  # that node is just starting
        time.sleep(self.random.random() * 0.4)  # the pace of the operator, not a wait


def mend(rig):
    """All nodes are members, and no order is under way."""
    rig.mend_all()
    for order in rig.asking:
        order.kill()
        order.wait()
    rig.asking.clear()
    for node in rig.nodes.values():
        if node.process is not None and node.find_line('stays out for', node.begun):
            node.power_off()
        if node.process is None:
            node.start()
    rig.wait_view(sorted(rig.nodes))
    for node in rig.nodes.values():
        for words in (['maintenance', 'off'], ['node', 'resume']):
            wait_for(lambda n=node, w=words: n.ctl(*w, n.name, limit_s=90)[0] == 0, rig.limit(), ' '.join([*words, node.name]))


def comes_true(rig):
    def wanted():
        return sorted(g['name'][:-1] for g in rig.nodes[1].api('GET', '/v1/groups')['groups'] if g['wanted'] == 'online')
    try:
        wait_for(lambda: rig.living() == wanted(), rig.limit(), 'what the configuration says')
    except Unexpected:
        need(False, '%s live, not %s: %s' % (rig.living(), wanted(), rig.nodes[1].ctl('status')[1]))


def operate(rig, note):
    operator = Operator(rig)
    rig.start_all()
    mend(rig)
    comes_true(rig)
    for step in range(1, STEPS + 1):
        operator.step()
        if step % STEPS_A_ROUND == 0 or step == STEPS:
            mend(rig)
            comes_true(rig)
    note('seed %d, %d steps, %d starts; the API has done %d and refused %d' % (
        SEED, STEPS, sum(line[3] == 'start' for line in rig.said()), operator.answers[True], operator.answers[False]))


class OrderCase(NetworkCase):
    def open(self, _):
        return Lives(self.plan)


ALL.append(OrderCase('random orders and edits: no service runs twice, and the configuration comes true',
                     Plan(3, groups=groups), operate))
