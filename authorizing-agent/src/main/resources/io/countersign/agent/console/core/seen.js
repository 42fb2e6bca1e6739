// An approver's signed statement of what they saw, as Seen.java defines it.
import { check } from './errors.js';
import { FILE_PURPOSES } from './subject.js';

/** @typedef {'nothing' | 'shown' | 'matched'} Seen */

/** Weakest first. @type {Seen[]} */
const LEVELS = ['nothing', 'shown', 'matched'];

/** Returns true if all nodes of the ring read the statement. @param {import('./ring.js').Ring} ring */
export const statesSeen = (ring) => ring.version >= 6;

/**
 * A copy confirms only a part of a certificate or a licence, so only a file counts as matched.
 * @param {{purpose: string}} document @param {boolean} matched @param {boolean} shown @returns {Seen}
 */
export const seenOf = ({ purpose }, matched, shown) => (matched && FILE_PURPOSES.includes(purpose) ? 'matched' : shown ? 'shown' : 'nothing');

/** Returns the statement for a batch. @param {Seen[]} entries */
export const weakest = (entries) => LEVELS.find((level) => entries.includes(level)) ?? 'nothing';

/** Checks another approver's statement, if there is one. @param {string} code @param {import('./ring.js').Ring} ring @param {Seen | undefined} seen */
export function requireSeen(code, ring, seen) {
  if (seen === undefined) return;
  check(LEVELS.includes(seen), code, 'seen must be matched, shown or nothing');
  check(statesSeen(ring), 'approval:version', 'a statement of what was seen needs ring records of version 6');
}
