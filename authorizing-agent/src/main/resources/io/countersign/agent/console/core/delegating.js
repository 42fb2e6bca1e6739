// Giving and revoking plain delegations, and acting for a principal or a role.
import { enc, open, seal } from './box.js';
import { base64, fromBase64, fromHex, hex, random, sha256 } from './bytes.js';
import { openChannel } from './channel.js';
import { person, requireAuthority, requireForm, roleOf, signStatement, verifyCertificate } from './delegation.js';
import { CallFailed, CheckFailed, NotAllowed, allow, check } from './errors.js';
import { Inbox } from './inbox.js';
import { signJws } from './jws.js';

/** @import {Certificate} from './delegation.js' */

/**
 * @typedef {object} Person
 * @property {import('./ring.js').Ring} ring
 * @property {import('./jws.js').Card} card
 * @property {import('./calls.js').Calls} calls
 * @property {(path: string, body: object) => Promise<any>} post to the web server
 *
 * @typedef {{id: string, kind: string, principal: string, delegates: string[], need: number, until: number,
 *   keys: string[], count: number, state: string, certificate: string}} Listed as the coordinator reports it
 */

const TARGET = '/v1/inbox/delegations';
const now = () => Math.floor(Date.now() / 1000);

/**
 * Lists the delegations from and to the person, and their roles.
 * @param {Person} me @returns {Promise<Listed[]>}
 */
export const delegations = async ({ ring, calls }) => (ring.version < 3 ? [] : (await calls.json(TARGET)).delegations);

/** @param {Person} me */
const received = async (me) =>
  (await delegations(me)).filter((one) => one.state === 'active' && one.delegates.includes(me.card.name));

/** Returns the people and roles for whom the coordinator says that the person may act. @param {Person} me */
export const principals = async (me) => [...new Set((await received(me)).map((one) => one.principal))];

/** Returns the other people of the ring. @param {Person} me */
export const possibleDelegates = ({ ring, card }) =>
  [...new Set(ring.agents.filter((one) => !ring.revokes(one)).map((one) => one.name))]
    .filter((name) => name !== card.name && ring.kind(name) === 'person' && !roleOf(ring, name)).sort();

/** Returns the keys that the person can delegate. @param {Person} me */
export const delegableKeys = ({ ring, card }) =>
  [...new Set(ring.registrations(card.name).flatMap((at) => at.keys))].filter((key) => !ring.settings(key).ownerConsent);

/**
 * Signs and registers a plain delegation that starts now. The coordinator refuses a loop.
 * @param {Person} me @param {string} to @param {number} until in seconds
 * @param {string[]} keys empty for all but the admin key
 */
export async function delegate(me, to, until, keys) {
  const { ring, card, calls } = me;
  const terms = {
    v: 1, ring: ring.genesis, principal: card.name, card: card.serial, kind: 'plain',
    delegates: [{ name: to, serial: person(ring, to).serial }],
    need: 1, notBefore: now(), until, keys, count: 0, nonce: hex(random(16)),
  };
  requireForm(terms);
  for (const key of keys) allow(delegableKeys(me).includes(key), 'delegation:key', `you cannot delegate key ${key}`);
  await calls.json(TARGET, await signJws(card, 'delegation', terms));
}

/** @param {Person} me @param {Listed} shown one of the person's own, as they saw it */
export async function revoke({ ring, card, calls }, shown) {
  const { id, principal, delegates, keys, until } = await verifyCertificate(ring, shown.certificate);
  const same = JSON.stringify([delegates.map((one) => one.name), keys, until]) === JSON.stringify([shown.delegates, shown.keys, shown.until]);
  check(same, 'delegation:shown', "the coordinator's description of this delegation differs from what you signed: tell your administrator");
  allow(principal === card.name, 'delegation', `only ${principal} can revoke this delegation`);
  const revocation = { v: 1, ring: ring.genesis, principal, certificate: id, until, issued: now() };
  await calls.json(`${TARGET}/revocation`, await signJws(card, 'delegation-revocation', revocation));
}

/**
 * Returns the inbox of a principal or role.
 * @param {Person} me @param {string} principal
 * @param {string} [id] the request to open and decide on; without it, the inbox is only for listing
 */
export async function inboxFor(me, principal, id) {
  const listing = new Inbox(me.calls, { principal });
  if (!id) return listing;
  const terms = await authority(me, principal, (await listing.describe(id)).request);
  const names = [me.card.name];
  return new Inbox(me.calls, terms?.kind === 'plain'
    ? { principal, names, plain: true, via: { certificate: terms.text, statements: [] } }
    : { principal, names, need: terms?.need, decide: (act, opened, options) => atDesk(me, principal, terms?.id ?? '', act, opened, options) });
}

/**
 * Chooses the certificate that needs the fewest people and ends last, as the terminal does, so that all
 * delegates agree. Returns null for a role.
 * @param {Person} me @param {string} principal @param {import('./request.js').Request} request
 */
async function authority(me, principal, request) {
  const { ring, card } = me;
  if (roleOf(ring, principal)) {
    requireAuthority(ring, principal, null, [card], request, now());
    return null;
  }
  /** @type {Certificate[]} */
  const found = [];
  let reason = new NotAllowed('delegation:none', `you have no delegation from ${principal}`);
  for (const { certificate } of (await received(me)).filter((one) => one.principal === principal)) {
    try {
      const terms = await verifyCertificate(ring, certificate);
      requireAuthority(ring, principal, terms, [card], request, now());
      found.push(terms);
    } catch (error) {
      if (!(error instanceof CheckFailed)) throw error;
      reason = error;
    }
  }
  if (found.length === 0) throw reason;
  const plain = (/** @type {Certificate} */ one) => Number(one.kind === 'plain');
  return found.sort((a, b) => a.need - b.need || plain(a) - plain(b) || b.until - a.until || (a.text < b.text ? -1 : 1))[0];
}

/**
 * Sends the person's statement to the node that holds the principal's key. A node that is down may be that one.
 * @param {Person} me @param {string} principal @param {string} certificate its id; empty for a role
 * @param {string} act @param {import('./inbox.js').Fetched} opened
 * @param {{validFor?: number, reason?: string, comment?: string, seen?: import('./seen.js').Seen, offers?: Record<string, string>}} options
 */
async function atDesk(me, principal, certificate, act, opened, options) {
  const { ring, card } = me;
  const { text, request: { notAfter }, chains, content } = opened;
  const { validFor = notAfter - now(), reason = '', offers = {}, comment, seen } = options;
  const call = {
    statement: await signStatement(ring, card, opened, { act, principal, certificate, now: now(), comment, seen }),
    matter: { request: text, content: act === 'approve' && content ? base64(content) : '', chains, offers, validFor, reason },
  };
  /** @type {Error | undefined} */
  let failure;
  for (const node of ring.policy.delegations.held.find((one) => one.name === principal)?.nodes ?? []) {
    if (ring.revokes(node)) continue;
    try {
      return await supplying(me, node, certificate || `role-${principal}`, principal, call);
    } catch (error) {
      if (!(error instanceof CallFailed && ['unreachable', 'delegation:unknown'].includes(error.code))) throw error;
      if (!failure || error.code === 'unreachable') failure = error;
    }
  }
  throw failure ?? new NotAllowed('delegation:node', `no node in force holds the key of ${principal}: tell your administrator`);
}

/**
 * Seals the call past the web server. Before record version 4, the node may be of a release that cannot open it.
 * @param {Person} me @param {string} node @param {object} body
 */
async function callDesk(me, node, body) {
  const target = '/v1/delegation/act';
  if (me.ring.version < 4) return me.post(`/api/desk/${node}${target}`, body);
  const channel = await openChannel({
    ring: me.ring.genesis,
    recipient: node,
    agreementKey: fromHex(me.ring.party(node)?.agreement ?? ''),
    transport: async (call) => fromBase64((await me.post(`/api/desk/${node}/v1/delegation/sealed`, { sealed: base64(call) })).sealed),
  });
  const answer = await channel.call({ method: 'POST', target, body: JSON.stringify(body) });
  const result = answer.json();
  if (answer.status !== 200) throw new CallFailed(answer.status, String(result.code), String(result.detail));
  return result;
}

/**
 * Makes the call, and supplies the key-encrypting key, or the person's piece of it, when the node asks. Another
 * delegate's use may replace that key between question and answer.
 * @param {Person} me @param {string} node @param {string} copy @param {string} principal @param {object} call
 */
async function supplying(me, node, copy, principal, call) {
  const { ring, card } = me;
  const context = await sha256(enc('countersign/delegated-key', fromHex(ring.genesis), node, copy));
  let key = { ephemeral: '', sealed: '' };
  for (let calls = 0; calls < 5; calls++) {
    const { wanted: [wanted], signed, notes, missing, others } = await callDesk(me, node, { ...call, key });
    if (!wanted) return { words: signed, notes, missing, others };
    const secret = await open(wanted.box, card, context);
    allow(secret, 'delegation:share',
      `your card does not have the key of ${principal} yet: ask an earlier holder to run 'countersign card share-role ${principal}'`);
    key = await seal(fromBase64(wanted.recipient), context, secret);
  }
  throw new NotAllowed('delegation:node', `node ${node} could not open the key of ${principal}: try again`);
}
