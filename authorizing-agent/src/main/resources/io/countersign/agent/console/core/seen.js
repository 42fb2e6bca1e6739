// Computes and checks `seen`, the field in which an approval states how its approver examined the content (see Seen.java):
// 'matched' (their own copy gives the bytes to be signed), 'shown' (all of the content was displayed), or 'nothing' (neither).
// A key can demand a minimum level.
import { check } from './errors.js';
import { FILE_PURPOSES } from './subject.js';

/** @typedef {'nothing' | 'shown' | 'matched'} Seen */

/** Weakest first. @type {Seen[]} */
const LEVELS = ['nothing', 'shown', 'matched'];

/** Returns true if approvals may carry `seen`. @param {import('./ring.js').Ring} ring */
export const statesSeen = (ring) => ring.version >= 6;

/**
 * Returns the level for one document. Only a file can be 'matched', because a copy confirms just a part of a certificate or licence.
 * @param {{purpose: string}} document @param {boolean} matched @param {boolean} shown @returns {Seen}
 */
export const seenOf = ({ purpose }, matched, shown) => (matched && FILE_PURPOSES.includes(purpose) ? 'matched' : shown ? 'shown' : 'nothing');

/** Returns the lowest of the entries' levels, which is the level of their batch. @param {Seen[]} entries */
export const weakest = (entries) => LEVELS.find((level) => entries.includes(level)) ?? 'nothing';

/**
 * Throws if another approver's `seen` is an unknown level, or if the ring's version does not allow the field.
 * @param {string} code @param {import('./ring.js').Ring} ring @param {Seen | undefined} seen
 */
export function requireSeen(code, ring, seen) {
  if (seen === undefined) return;
  check(LEVELS.includes(seen), code, 'seen must be matched, shown or nothing');
  check(statesSeen(ring), 'approval:version', 'a statement of what was seen needs ring records of version 6');
}
