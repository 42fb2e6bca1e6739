// What people and CI systems say about a request: its note, its CI job, comments and refusals.
import { h, safeText, withoutCodes } from '../ui/dom.js';
import { card, facts, notice } from '../ui/parts.js';
import { isOver, refusalsOf } from './progress.js';

/** @import {Comment} from '../core/approval.js' */
/** @import {RequestView, Signed} from '../core/request.js' */

/** Shows a text as its author's claim. @param {Comment} comment */
export const says = ({ author, text }) => h('span', { class: 'says' }, safeText(author), ' says: ', h('q', {}, safeText(text)));

/** @param {Signed} signed */
export const noteOf = ({ request: { requester, note } }) => note && says({ author: requester, text: note });

/** @param {Signed} signed @returns {import('../ui/dom.js').Child[][]} */
export const jobFacts = ({ job }) => Object.entries(job ?? {}).map(([label, value]) => [label, safeText(value)]);

/** @param {Signed} signed */
export function originCard(signed) {
  const note = noteOf(signed);
  return (note || signed.job) && card(null,
    note && h('div', {}, note, h('p', { class: 'muted small' }, 'The requester’s claim. It is signed, but nobody has checked that it is true.')),
    signed.job && [h('div', {}, h('h2', {}, 'CI job'), h('p', { class: 'muted small' }, 'Stated and signed by the CI system.')), facts(jobFacts(signed))]);
}

/** @param {Comment[]} comments */
export const commentsCard = (comments) => comments.length > 0 && card('Approvers’ comments', comments.map(says));

/** Shows the refusals of everyone but `approver`. @param {RequestView} view @param {string} approver */
export function refusalNotice(view, approver) {
  const refusals = refusalsOf(view).filter(({ agent }) => agent !== approver);
  const names = [...new Set(refusals.map(({ agent }) => agent))].join(', ');
  return refusals.length > 0 && notice('warn', [safeText(names), ' refused', !isOver(view) && ', but the request is still open'],
    refusals.map(({ agent, reason }) => says({ author: agent, text: withoutCodes(reason) })));
}
