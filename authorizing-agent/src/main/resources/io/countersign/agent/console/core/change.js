// Finds and verifies the unlock requests that accompany a change to the ring's configuration, so that one decision in the web
// console covers them all, as in ChangeUnlocks.java. A change that reshares a locked key needs such a request, because only
// approvers can open that key's shares.
import { fromBase64url, hex, latin1, sha256 } from './bytes.js';
import { CallFailed, CheckFailed, allow } from './errors.js';
import { readJson, shaped } from './json.js';

/** @import {Inbox, Opened} from './inbox.js' */
/** @import {RequestView} from './request.js' */
/** @typedef {{inbox: Inbox, opened: Opened}} Part */
/** @typedef {{parts: Part[], lines: string[]}} Unlocks `lines` say what an approval unlocks, and what it does not */

const NAME = /^unlock-for-record-\d{1,18}-([0-9a-f]{16})$/;
const OPEN = ['collecting', 'waiting-for-devices'];

/** Returns true if a listed request is named as an unlock for another. Nothing is verified. @param {RequestView} unlock @param {RequestView} change */
export const claimsChange = (unlock, change) => change.key === 'swa' && unlock.requester === change.requester &&
  [unlock, change].every(({ state }) => OPEN.includes(state)) && NAME.exec(unlock.name)?.[1] === change.digest.slice(0, 16);

/** Returns the message of a failure that a repeat would not cure, and throws any other. @param {unknown} error */
function refusalOf(error) {
  if (error instanceof CheckFailed || (error instanceof CallFailed && [403, 404, 409, 422].includes(error.status))) return error.message;
  throw error;
}

/**
 * Returns the requests that the person can approve, and that open shares only for the resharing that exactly this record orders.
 * @param {Part} change @param {(id: string) => Promise<Part>} open @returns {Promise<Unlocks>}
 */
export async function unlocksOf({ inbox, opened: { request, content, view } }, open) {
  /** @type {Unlocks} */
  const found = { parts: [], lines: [] };
  const { ring } = inbox;
  if (ring.version < 6 || request.purpose !== 'admin' || !content) return found;
  for (const { id, key } of (await inbox.list()).filter((one) => claimsChange(one, view))) {
    try {
      const part = await open(id);
      const asked = part.opened.request;
      const unlock = readJson('unlock:document', part.opened.content ?? '');
      const hash = hex(await sha256(fromBase64url(latin1(content).split('.')[1] ?? '')));
      const locked = ring.policy.custody.keys.some((one) => one.name === asked.key && one.unlock !== 'file');
      allow(asked.purpose === 'unlock' && locked && unlock.order === hash, 'unlock:document', 'the request is not limited to this change');
      if (part.opened.objection) throw part.opened.objection;
      const devices = shaped('unlock:document', unlock.devices, [String]).join(', ');
      found.parts.push(part);
      found.lines.push(`Approving also unlocks key ${asked.key} at ${devices}, only for this change’s resharing.`);
    } catch (error) {
      found.lines.push(`Approving does not unlock key ${key}: ${refusalOf(error)}.`);
    }
  }
  return found;
}

/**
 * Decides on each request, and returns notes. One that takes no decision must not prevent the decision on the change.
 * @param {Unlocks} unlocks @param {(part: Part) => Promise<{notes: string[]}>} act
 */
export async function decideUnlocks({ parts }, act) {
  const notes = [];
  for (const part of parts) {
    notes.push(...await act(part).then((outcome) => outcome.notes,
      (error) => [`Your decision does not cover the unlocking of key ${part.opened.request.key}: ${refusalOf(error)}`]));
  }
  return notes;
}
