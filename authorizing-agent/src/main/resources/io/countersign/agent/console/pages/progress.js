// How far a request has come. All of it is the coordinator's claim.
import { h } from '../ui/dom.js';
import { badge } from '../ui/parts.js';

/** @typedef {import('../core/request.js').RequestView} RequestView */

const GRANT_NAME = /^grant of \d+ signatures?$/;
const ENDED_BY_REQUESTER = 'its requester ended it';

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

/**
 * A grant has the state `refused` once anyone has ended it.
 * @param {Pick<RequestView, 'state' | 'name' | 'reason'>} view
 * @param {boolean} [grant] by default, judged by the name
 */
export function stateBadge({ state, name, reason }, grant = GRANT_NAME.test(name)) {
  if (state === 'refused' && (grant || reason === ENDED_BY_REQUESTER)) return badge('Ended');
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

/** @param {RequestView} view */
export const refusalsOf = ({ people }) => people.declined.filter((each) => each.lasting);

/** Leaves out repeated values, such as one comment on each part of a release. @template T @param {T[]} values */
export const distinct = (values) => [...new Map(values.map((value) => [JSON.stringify(value), value])).values()];

/** Returns the refusals of everyone but `approver`, each once. @param {RequestView[]} views @param {string} approver */
export const othersRefusals = (views, approver) =>
  distinct(views.flatMap(refusalsOf).filter(({ agent }) => agent !== approver).map(({ agent, reason }) => ({ agent, reason })));

/**
 * Returns the people and roles in whose name a person has approved.
 * @param {RequestView} view
 * @param {string} person
 */
export function approvedFor({ people }, person) {
  return [...people.text.matchAll(/; approved by ([^;]+?) (?:for|as) ([a-z0-9-]+)/g)]
    .filter(([, who, principal]) => who.split(' and ').includes(person) && people.approved.includes(principal))
    .map(([, , principal]) => principal);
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

/** Shows the approvals, or the uses of a grant that has them all. @param {RequestView} view */
export function approvals({ people, state }) {
  const [, used, count] = (state !== 'collecting' && /; used (\d+) of (\d+)$/.exec(people.text)) || [];
  if (count) return h('span', { class: 'approvals' }, meter(Number(used), Number(count)), `Used ${used} of ${count}`);
  return h('span', { class: 'approvals' }, meter(people.have, people.need), `${people.have} of ${people.need} approvals`);
}
