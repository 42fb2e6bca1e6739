// Signs, submits and lists pauses for the web console, in the formats of Pause.java, Resume.java and PauseReceipt.java. A pause
// is one person's signed order to stop signing, until a quorum agrees to resume. Each signing device confirms it with a signed
// receipt.
import { fromHex, hex, isHex, random, sha256 } from './bytes.js';
import { CheckFailed, check, ifWellFormed } from './errors.js';
import { readJson } from './json.js';
import { parseJws, signJws, verifyJws } from './jws.js';
import { normalizeRemark, requireRemark, verifyContent, verifyRequest } from './request.js';
import { ADMIN_KEY } from './ring.js';

/** @import {Person} from './rehearsal.js' */
/** @import {Ring} from './ring.js' */
/** @typedef {{scope: string, name: string}} Target */
/** @typedef {{id: string, purpose: string}} Waiting */
/** @typedef {{id: string, request: string, grant: string}} Held as HeldRequests.java */
/**
 * A pause in force. The last three fields are the coordinator's word.
 * @typedef {Target & {id: string, person: string, reason: string, issued: number, verified: boolean, acknowledged: string[], stopped: boolean,
 *   resumers: string[], resumedBy: string[], waiting: Waiting[]}} Pause
 */

const TARGET = '/v1/inbox/pauses';
const PAUSE = { v: Number, ring: String, person: String, administrator: Boolean, scope: String, name: String, reason: String, issued: Number, nonce: String };
const RECEIPT = { v: Number, ring: String, device: String, pause: String, ended: Boolean };
const MAX_PAUSES = 64;
const MAX_REQUESTS = 100;
const now = () => Math.floor(Date.now() / 1000);

/** @param {Ring} ring */
export const takesPauses = (ring) => ring.version >= 6;

/** @param {Target} target */
export const inWords = ({ scope, name }) => (scope === 'ring' ? 'the ring' : `${scope} ${name}`);

/** Returns the keys that a pause can stop. @param {Ring} ring @param {Target} target */
export const keysOf = (ring, { scope, name }) =>
  ring.keys.filter((key) => !key.deleted && key.name !== ADMIN_KEY && (scope !== 'key' || key.name === name));

/** Returns true if the person approves for a key, in person or in a role. @param {Person} person @param {string} key */
function approvesFor({ ring, card }, key) {
  const names = [card.name, ...ring.policy.delegations.roles.filter(({ holders }) => holders.includes(card.name)).map(({ name }) => name)];
  return ring.agents.some((at) => !at.revoked && at.keys.includes(key) && names.includes(at.name));
}

/** Lists what the person may pause. @param {Person} person @returns {Target[]} */
export function targetsOf(person) {
  const all = { scope: 'ring', name: '' };
  const keys = keysOf(person.ring, all).map(({ name }) => ({ scope: 'key', name }));
  if (!approvesFor(person, ADMIN_KEY)) return keys.filter(({ name }) => approvesFor(person, name));
  const requesters = person.ring.parties().filter(({ role, revoked }) => !revoked && ['requester', 'service'].includes(role));
  return [all, ...keys, ...requesters.map(({ name }) => ({ scope: 'requester', name }))];
}

/** Returns the device that signed a receipt for this pause, if one did. @param {Ring} ring @param {string} id @param {string} text */
async function signerOf(ring, id, text) {
  try {
    const jws = parseJws(text, 'pause-receipt', 1024);
    const receipt = readJson('pause:receipt', jws.payload, RECEIPT);
    const device = ring.parties('device').find(({ name, revoked }) => !revoked && name === receipt.device);
    if (!device || receipt.v !== 1 || receipt.ring !== ring.genesis || receipt.pause !== id || receipt.ended) return [];
    await verifyJws(jws, device.key, 'pause:receipt');
    return [device.name];
  } catch (e) {
    if (e instanceof CheckFailed) return [];
    throw e;
  }
}

/** @param {Ring} ring @param {Pause & {pause: string, receipts: string[]}} view @returns {Promise<Pause>} */
async function read(ring, { pause, receipts, resumers, resumedBy, waiting }) {
  const jws = parseJws(pause, 'pause', 4096);
  const { payload } = jws;
  const signed = readJson('pause', payload, PAUSE);
  const id = hex(await sha256(payload));
  const acknowledged = [...new Set((await Promise.all(receipts.map((text) => signerOf(ring, id, text)))).flat())].sort();
  const stopped = acknowledged.length > 0 && keysOf(ring, signed).every(({ devices, threshold }) =>
    devices.filter(({ name }) => !acknowledged.includes(name) && !ring.revokes(name)).length < threshold);
  const card = ring.agent(signed.person);
  const verified = Boolean(card && signed.ring === ring.genesis && await ifWellFormed(() => verifyJws(jws, card.key, 'pause').then(() => true)));
  return { ...signed, id, verified, acknowledged, stopped, resumers, resumedBy, waiting };
}

/** Lists the pauses that no quorum has ended. @param {Person} person */
export async function pausesInForce({ ring, calls }) {
  /** @type {(Parameters<typeof read>[1] & {state: string})[]} */
  const views = (await calls.json(TARGET)).pauses;
  return Promise.all(views.filter(({ state }) => !['resuming', 'resumed'].includes(state)).map((view) => read(ring, view)));
}

/** Signs and submits a pause, and returns its id. @param {Person} person @param {Target} target @param {string} typed the reason */
export async function submitPause(person, { scope, name }, typed) {
  const { ring, card, calls } = person;
  const reason = normalizeRemark(typed);
  requireRemark('pause', reason || undefined);
  const text = await signJws(card, 'pause', {
    v: 1, ring: ring.genesis, person: card.name, administrator: approvesFor(person, ADMIN_KEY), scope, name, reason, issued: now(), nonce: hex(random(16)),
  });
  await calls.bytes(TARGET, text);
  return hex(await sha256(parseJws(text, 'pause', 4096).payload));
}

/** Names the requesters that may revoke during a pause without people. Unlike Revokers.java, it counts any machine. @param {Ring} ring @param {Target} target */
export function revokersOf(ring, target) {
  if (target.scope === 'requester') return [];
  const machines = ring.agents.filter((at) => !at.revoked && !ring.policy.people.some(({ name }) => name === at.name));
  const keys = keysOf(ring, target).filter(({ name, purpose }) =>
    purpose.split(',').some((one) => ['crl', 'ocsp'].includes(one) || (one === 'document' && machines.some((at) => at.keys.includes(name)))));
  return ring.parties().filter(({ role, revoked }) => !revoked && ['requester', 'service'].includes(role)).map(({ name }) => name)
    .filter((name) => keys.some((key) => ring.policy.requesters.find((one) => one.name === name)?.keys.includes(key.name) ?? true));
}

/** @param {Ring} ring @param {Held} held */
async function describe(ring, held) {
  const { id, request } = await verifyRequest(ring, held.id, held.request);
  const grant = request.purpose === 'grant' && (await verifyContent(request, fromHex(held.grant))).grant;
  const terms = grant ? `, up to ${grant.count} signatures (${grant.purposes.join(', ')})` : '';
  return `${request.purpose} ${id.slice(0, 12)} of ${request.requester}, key ${request.key}${terms}: ${request.name}`;
}

/**
 * Lists the requests that end with the pauses of one target, or with all. Only a verified request has a description.
 * @param {Person} person @param {Pause[]} pauses
 */
export async function heldBy(person, pauses) {
  const body = await person.calls.bytes(`${TARGET}/requests${new Set(pauses.map(inWords)).size === 1 ? `?pause=${pauses[0].id}` : ''}`);
  /** @type {{requests: Held[], unlisted: number}} */
  const { requests, unlisted } = readJson('api', body);
  const items = await Promise.all(requests.filter(({ id }) => isHex(id, 32)).slice(0, MAX_REQUESTS).map(async (one) =>
    ({ id: one.id, description: await ifWellFormed(() => describe(person.ring, one)) })));
  return { items, unlisted };
}

/** Agrees to end pauses. @param {Person} person @param {Pause[]} pauses @param {string[]} listed their requests @param {string[]} keep those that go on */
export async function submitResume({ ring, card, calls }, pauses, listed, keep) {
  check(keep.length <= MAX_REQUESTS, 'pause', `at most ${MAX_REQUESTS} requests can go on`);
  const end = listed.filter((id) => !keep.includes(id));
  for (let from = 0; from < pauses.length; from += MAX_PAUSES) {
    const ids = pauses.slice(from, from + MAX_PAUSES).map(({ id }) => id);
    await calls.bytes(`${TARGET}/resume`, await signJws(card, 'resume', { v: 1, ring: ring.genesis, person: card.name, pauses: ids, end, keep, issued: now() }));
  }
}
