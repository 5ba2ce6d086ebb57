// SPDX-License-Identifier: Apache-2.0
// The pages of a group, a resource and a node: #group/NAME, #resource/GROUP/NAME and #node/NAME.
import {actionButton} from './actions.js';
import {command, session} from './api.js';
import {aside, byId, clock, html, linkTo, milliseconds, show, table} from './dom.js';
import {LEVEL, failover} from './past.js';
import {addressesOf, groupState, groupTable, link, nodeState, resourceState} from './present.js';

const LINES_MAX = 300;

let turn = 0; // answers to an earlier one are dropped

const route = () => location.hash.slice(1).replace('%40', '@').split('/');
const card = (key, title, ...content) => html('section', {class: 'card wide', 'data-key': key}, html('h2', {}, title), content);
const joined = (list) => list.map((one, i) => [i > 0 && ', ', one]);
const links = (kind, names) => joined(names.map((name) => linkTo(kind, name)));
const needs = (g, r) => joined(r.needs.map((name) => linkTo('resource', g.name, name)));

// Pairs without a value are left out.
const facts = (pairs) => html('dl', {}, pairs.filter(([, value]) => value && value.length !== 0)
  .map(([name, value]) => [html('dt', {}, name), html('dd', {}, value)]));

const failures = (list) => list.length > 0 && card('failures', 'Failures', list.map((f) => html('p', {},
  html('b', {}, f.resource), ` on ${f.node}`,
  f.count > 0 ? `, ${f.count === 1 ? 'once' : `${f.count} times`}, last ${clock(f.unix_ms)}: ${f.text}`
    : `: ${f.slow_checks} slow checks in a row`)));

function starts({history}, fits) {
  const list = history.history.filter(fits).reverse();
  return card('history', 'History', list.length > 0 ? list.map(failover) : aside('No start is recorded.'));
}

function groupPage(seen, name) {
  const g = seen.groups.find((one) => one.name === name);
  return g && [
    card('facts', `Group ${name}`, actionButton('group', name), facts([
      ['State', [groupState(g), g.text || g.why]], ['Node', g.node && linkTo('node', g.node)],
      ['Since', g.since_unix_ms && clock(g.since_unix_ms)], ['Addresses', addressesOf(g)],
      ['Failover', g.failover && g.failover.text],
      ['Possible owners', links('node', g.owners)], ['Preferred owners', links('node', g.preferred_owners)],
      ['After', links('group', g.after)], ['Together with', links('group', g.together)], ['Apart from', links('group', g.apart)],
    ])),
    card('resources', 'Resources', table(['Resource', 'State', 'Needs', 'Agent'], g.resources.map((r) =>
      [linkTo('resource', name, r.name), resourceState(r), needs(g, r), [`${r.type} ${r.agent}`, r.address && `, ${r.address}`]]))),
    failures(g.failures), starts(seen, (start) => start.group === name),
  ];
}

function resourcePage(seen, group, name) {
  const g = seen.groups.find((one) => one.name === group);
  const r = g && g.resources.find((one) => one.name === name);
  return r && [
    card('facts', `Resource ${group}/${name}`, facts([
      ['State', [resourceState(r), r.reason]], ['Group', linkTo('group', group)], ['Node', g.node && linkTo('node', g.node)],
      ['Address', r.address], ['Agent', `${r.type} ${r.agent}`], ['Needs', needs(g, r)],
      ['Checks', r.checks && `${r.checks.count}, last ${milliseconds(r.checks.last_us)}, longest ${milliseconds(r.checks.longest_us)}`],
    ])),
    failures(r.failures), starts(seen, (start) => start.group === group),
  ];
}

function nodePage(seen, name) {
  const n = seen.status.quorum && seen.status.nodes.find((one) => one.name === name);
  const here = seen.groups.filter((g) => g.node === name);
  const single = seen.status.group;
  return n && [
    card('facts', `Node ${name}`, actionButton('node', name), facts([
      ['State', nodeState(n)], ['Votes', n.has_vote ? `${n.vote}` : 'does not count'],
      ['Addresses', n.self && joined(seen.status.networks.map((network) => network.address))],
      ['Links from this node', !n.self && n.links.map(link)],
    ])),
    card('groups', 'Groups', here.length > 0 ? groupTable(here)
      : aside(single && single.node === name ? `It runs ${single.name}.` : 'It runs no group.')),
    failures(seen.groups.flatMap((g) => g.failures.filter((f) => f.node === name)
      .map((f) => ({...f, resource: `${g.name}/${f.resource}`})))),
    starts(seen, (start) => start.node === name || start.from === name),
  ];
}

const PAGES = new Map([['group', groupPage], ['resource', resourcePage], ['node', nodePage]]);

export const isOverview = () => !PAGES.has(route()[0]);

export function showDetails(seen) {
  const [kind, ...names] = route();
  const page = PAGES.get(kind)(seen, ...names);
  show('subject', page || card('facts', 'Not found', aside(`The cluster has no such ${kind}.`)));
  show('private-title', kind === 'resource' ? 'Parameters and output' : 'Output');
  byId('private').hidden = !page || kind === 'node';
  byId('reveal').hidden = !session().configures;
  byId('no-reveal').hidden = session().configures;
}

export function clearDetails() {
  turn++;
  byId('reveal-password').value = '';
  show('subject');
  show('revealed');
}

async function read(verb, body) {
  const answer = await command(verb, body);
  if (!answer.document) throw new Error(answer.lines.join(' '));
  return answer.document;
}

async function reveal(password, name, resource) {
  const shown = resource ? await read('resource-show', {password, name, resource}) : {settings: {}};
  const output = await read('group-output', {password, name});
  const lines = output.lines.filter((line) => !resource || line.resource === resource).slice(-LINES_MAX).reverse();
  return [
    facts(Object.entries(shown.settings)),
    aside(`Output until ${clock(Date.now())}`, lines.length > 0 ? ', the newest line first:' : ': none.'),
    html('div', {class: 'lines'}, lines.map((line) => html('p', {class: LEVEL[line.level] || ''},
      html('span', {class: 'dim'}, `${clock(line.unix_ms)} ${line.node} ${line.resource} `), line.text))),
    output.not_kept.length > 0 && aside(`On ${output.not_kept.join(', ')} the output is only in the journal.`),
  ];
}

// The password is not kept.
byId('reveal').addEventListener('submit', async (event) => {
  event.preventDefault();
  const mine = ++turn;
  const password = byId('reveal-password').value;
  byId('reveal-password').value = '';
  show('revealed', aside('Reading…'));
  const found = await reveal(password, ...route().slice(1)).catch((error) => html('p', {class: 'notice bad'}, error.message));
  if (mine === turn) show('revealed', found);
});
