// SPDX-License-Identifier: Apache-2.0
// The one order that is not root's: another node leads, or owns. Nothing is sent before a question was answered.
import {ask, session} from './api.js';
import {byId, clock, html, show} from './dom.js';

const LIMIT_MS = 1800000; // quorum-api's own
const dialog = byId('confirm');

let movesService = false;
let underWay = false;
let heir = ''; // as it was when the question was put

export function showHandover({status}) {
  const heirs = status.nodes.filter((n) => !n.owner && (!status.quorum || n.member));
  movesService = status.groups.length === 0;
  byId('handover').hidden = !session().actions;
  show('heir', html('option', {value: ''}, 'any other node'),
    heirs.map((n) => html('option', {value: n.name, 'data-key': n.name}, n.name)));
}

// Nobody decides by what is not known any more.
export function withdrawQuestion() {
  dialog.close();
}

byId('handover').addEventListener('submit', (event) => {
  event.preventDefault();
  if (underWay) return;
  heir = byId('heir').value;
  show('question', `Hand over to ${heir || 'any other node'}?`);
  show('consequence', movesService ? 'The service stops where it runs and starts there. Its clients are interrupted.'
    : 'That node will lead the cluster. Groups stay where they are; root moves them with quorumctl group move.');
  dialog.showModal();
});

byId('no').addEventListener('click', withdrawQuestion);

byId('yes').addEventListener('click', async () => {
  withdrawQuestion();
  const say = (tone, text) => show('handed', html('span', {class: tone}, `${clock(Date.now())} ${text}`));
  underWay = true;
  say('dim', 'Handing over…');
  try {
    await ask('v1/handover', {method: 'POST', body: {to: heir || null}, limitMs: LIMIT_MS});
    say('good', 'Handed over.');
  } catch (error) {
    const open = error.status === 0 || error.status >= 500;
    say('bad', `${open ? 'It is not known what came of it' : 'Not handed over'}: ${error.message}`);
  }
  underWay = false;
});
