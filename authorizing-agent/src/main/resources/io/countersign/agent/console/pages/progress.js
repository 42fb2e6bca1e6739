// How far a request has come. All of it is the coordinator's claim.
import { h } from '../ui/dom.js';
import { badge } from '../ui/parts.js';

/** @typedef {import('../core/request.js').RequestView} RequestView */

/** @type {Record<string, [string, import('../ui/parts.js').Tone]>} */
const STATES = {
  collecting: ['Collecting approvals', 'info'],
  'waiting-for-devices': ['Waiting for devices', 'warn'],
  signing: ['Signing', 'info'],
  signed: ['Signed', 'ok'],
  approved: ['In use', 'ok'],
  completed: ['Completed', 'ok'],
  refused: ['Refused', 'bad'],
  expired: ['Expired', 'neutral'],
};

/** @param {string} state */
export function stateBadge(state) {
  return Object.hasOwn(STATES, state) ? badge(...STATES[state]) : badge('Unknown state');
}

/** @param {{state: string}} view */
export function isOver({ state }) {
  return ['signed', 'completed', 'refused', 'expired'].includes(state);
}

/**
 * @param {RequestView} view
 * @param {string} approver
 */
export function decisionOf({ people }, approver) {
  if (people.approved.includes(approver)) return 'approved';
  return people.declined.some((each) => each.agent === approver && each.lasting) ? 'refused' : 'open';
}

/**
 * Draws one mark for each of `all`, of which `have` are filled. The text beside it must say the same.
 * @param {number} have
 * @param {number} all
 */
export function meter(have, all) {
  const marks = Math.min(all, 16);
  return h('span', { class: 'meter', 'aria-hidden': true },
    Array.from({ length: marks }, (_, index) => h('i', { class: (index + 1) * all <= have * marks ? 'on' : null })));
}

/** @param {RequestView} view */
export function approvals({ people }) {
  return h('span', { class: 'approvals' }, meter(people.have, people.need), `${people.have} of ${people.need} approvals`);
}
