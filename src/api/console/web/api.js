// SPDX-License-Identifier: Apache-2.0
// Requests to quorum-api, and the session that they are made in. It lasts as long as the tab.

const LIMIT_MS = 10000;
export const LONG_MS = 1800000; // for what changes the cluster: quorum-api's own

// status: of HTTP; 0: there was no answer
export class Refusal extends Error {
  constructor(status, text) {
    super(text);
    this.status = status;
  }
}

// {token, actions, configures}, or null
export const session = () => JSON.parse(sessionStorage.getItem('session'));
export const forget = () => sessionStorage.removeItem('session');

// The answer's document; or it throws a Refusal.
export async function ask(path, {method = 'GET', body, limitMs = LIMIT_MS} = {}) {
  const headers = session() ? {Authorization: `Bearer ${session().token}`} : {};
  let response, answer;
  try {
    response = await fetch(path, {method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(limitMs)});
    answer = await response.json();
  } catch (error) {
    throw new Refusal(0, 'the node does not answer');
  }
  if (!response.ok) throw new Refusal(response.status, (answer.error || answer).text);
  return answer;
}

// What quorumctl made of it, as root: {status, lines}.
export const command = (verb, body) => ask(`commands/${verb}`, {method: 'POST', body, limitMs: LONG_MS});

export async function signIn(password) {
  sessionStorage.setItem('session', JSON.stringify(await ask('session', {method: 'POST', body: {password}})));
}

// The token is forgotten at once, whether the node hears of it or not.
export function signOut() {
  const told = ask('session', {method: 'DELETE'});
  forget();
  return told;
}
