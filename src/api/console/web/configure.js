// SPDX-License-Identifier: Apache-2.0
// The cluster's configuration: open, edit, check, apply. Only the text that was checked last can be applied.
import {command} from './api.js';
import {byId, html, show} from './dom.js';
import {putQuestion} from './question.js';

const STALE = 75; // quorumctl's exit status
const editor = byId('text');
editor.autocapitalize = editor.autocomplete = 'off'; // for phones; tidy does not know these attributes

let open = null; // {password, from, checked}; the password is nowhere else, and goes with the editor
let turn = 0; // answers to an earlier one are dropped

const readable = (line) => line.replace(/\/dev\/stdin:(?=\d)/, 'line ').replace('/dev/stdin', 'the text');
const finding = (tone, title, lines = []) =>
  html('div', {class: `notice ${tone}`}, html('b', {}, title), lines.length > 0 && html('pre', {}, lines.map(readable).join('\n')));

function setChecked(text) {
  if (open) open.checked = text;
  byId('apply').setAttribute('aria-disabled', text === null); // `disabled` would drop the focus
}

export function closeConfiguration() {
  turn++;
  open = null;
  editor.value = byId('second').value = '';
  byId('editor').hidden = true;
  byId('unlock').hidden = false;
  show('findings');
}

// step() returns what to show.
async function attempt(title, step) {
  const mine = ++turn;
  const isMine = () => mine === turn;
  show('findings', finding('dim', `${title}…`));
  const found = await step(isMine).catch((error) => finding('bad', `${title} has failed`, [error.message]));
  if (isMine()) show('findings', found);
}

const load = (password) => attempt('Reading', async (isMine) => {
  const {lines, document: inForce} = await command('config-show', {password});
  if (!inForce) return finding('bad', 'It cannot be read', lines);
  if (!isMine()) return null;
  open = {password, from: inForce.digest};
  setChecked(null);
  editor.value = inForce.text;
  show('version', `Version ${inForce.configuration.version}, as YAML`);
  byId('editor').hidden = false;
  if (!byId('unlock').hidden) editor.focus();
  byId('unlock').hidden = true;
  return null;
});

// The editor has no numbers at its lines: the cursor goes to the first mistake.
function pointAt(lines) {
  const [, number] = /^\/dev\/stdin:(\d+)/.exec(lines[0]) || [];
  if (number === undefined) return;
  const all = editor.value.split('\n');
  const at = all.slice(0, number - 1).reduce((sum, line) => sum + line.length + 1, 0);
  editor.setSelectionRange(at, at);
  editor.focus();
  editor.scrollTop = editor.scrollHeight * number / all.length - editor.clientHeight / 2;
}

const check = () => attempt('Checking', async (isMine) => {
  const {password, from} = open;
  const text = editor.value;
  setChecked(null);
  if (text === '') return finding('bad', 'The text is empty');
  const valid = await command('config-check', {password, text});
  if (valid.status !== 0 && isMine()) pointAt(valid.lines);
  if (valid.status !== 0) return finding('bad', 'Not valid', valid.lines);
  const diff = await command('config-diff', {password, text, from});
  if (diff.status === STALE) return finding('bad', 'It was changed meanwhile', ['Copy your changes, close it and open it again.']);
  if (diff.status > 1) return finding('bad', 'It cannot be compared', diff.lines);
  const plan = await command('config-plan', {password, text});
  if (isMine()) setChecked(text);
  return [
    finding(valid.lines.length > 1 ? 'warn' : 'good', 'Valid', valid.lines.slice(0, -1)),
    finding('dim', diff.status === 0 ? 'No key differs' : 'What differs', diff.lines),
    finding(plan.status === 0 ? 'dim' : 'warn', 'What would happen', plan.lines),
  ];
});

function offerApply() {
  const mine = open;
  const {password, from, checked: text} = mine;
  const run = async () => {
    const {status, lines} = await command('config-apply', {password, text, from});
    if (status === 0 && open === mine && editor.value === text) load(password);
    const outcome = lines.filter((line) => !line.startsWith('  ')); // the differences were shown
    return {tone: status === 0 ? 'good' : 'bad', lines: outcome.map(readable)};
  };
  if (text === null) show('findings', finding('warn', 'Check it first'));
  else {
    putQuestion('Apply this configuration?', [{label: 'Apply the configuration', verb: 'Apply', run,
      consequence: 'Every node takes it at once. Its commands and scripts run as root, and groups may stop, start or move.'}]);
  }
}

byId('unlock').addEventListener('submit', (event) => {
  event.preventDefault();
  load(byId('second').value);
  byId('second').value = '';
});

editor.addEventListener('input', () => {
  turn++;
  if (byId('findings').querySelector('.bad') === null) show('findings'); // a mistake stays in sight while it is mended
  setChecked(null);
});

byId('check').addEventListener('click', check);
byId('apply').addEventListener('click', offerApply);
byId('close').addEventListener('click', () => {
  closeConfiguration();
  byId('second').focus();
});
