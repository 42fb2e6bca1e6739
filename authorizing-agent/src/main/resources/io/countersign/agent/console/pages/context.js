// What people and CI systems say about a request: its note, its CI job, their links, comments and refusals.
import { refusalText } from '../core/codes.js';
import { claimsOf } from '../core/job.js';
import { jobLinks, noteLinks } from '../core/links.js';
import { externalLink, h, safeText } from '../ui/dom.js';
import { card, facts, notice } from '../ui/parts.js';
import { folded, sentence } from './document.js';
import { isOver, othersRefusals } from './progress.js';

/** @import {Comment} from '../core/approval.js' */
/** @import {RequestView, Signed} from '../core/request.js' */
/** @import {Ring} from '../core/ring.js' */

const MAIN_CLAIMS = ['repository', 'subject', 'branch', 'tag', 'ref', 'commit'];

/** Shows a text as its author's claim. @param {Comment} comment */
export const says = ({ author, text }) => h('span', { class: 'says' }, safeText(author), ' says: ', h('q', {}, safeText(text)));

/** @param {Ring} ring @param {string} agent @param {string} reason @param {string} [author] who refused in the agent's name */
export const refusalLine = (ring, agent, reason, author = agent) =>
  h('span', { class: 'says refusal small' }, safeText(author), ' refused: ', h('q', {}, safeText(refusalText(ring, agent, reason))));

/** @param {Signed} signed */
export const noteOf = ({ request: { requester, note } }) => note && says({ author: requester, text: note });

/** Lists a job's repository, branch and commit, or else its other claims. @param {Signed['job']} job */
export const jobFacts = (job, main = true) => Object.entries(job ?? {})
  .filter(([label]) => MAIN_CLAIMS.includes(label.toLowerCase()) === main).map(([label, value]) => [sentence(label), safeText(value)]);

/** @param {Signed['job']} job */
export const jobCard = (job) => jobFacts(job).length > 0 &&
  card('CI job', facts(jobFacts(job)), folded('More from the CI system’s token', facts(jobFacts(job, false))));

/** @param {Signed} signed */
export const noteCard = (signed) => signed.request.note && card(null, h('div', {}, noteOf(signed),
  h('p', { class: 'muted small' }, 'The requester’s claim. It is signed, but nobody has checked that it is true.')));

/** @param {Signed} signed */
export function linksCard(signed) {
  const token = jobLinks(claimsOf(signed));
  const note = noteLinks(signed.request.note);
  return token.length + note.length > 0 && card('Links',
    token.length > 0 && [
      h('p', { class: 'muted small' }, 'From the CI system’s token, which this page verified. It names no file, so compare what you download.'),
      facts(token.map(({ label, url }) => [sentence(label), externalLink(url)]))],
    note.length > 0 && [
      h('p', { class: 'muted small' }, 'From the note, so only the requester’s word. Nobody has checked where it leads.'),
      facts(note.map((url) => ['In the note', externalLink(url)]))]);
}

/** @param {Comment[]} comments */
export const commentsCard = (comments) => comments.length > 0 && card('Approvers’ comments', comments.map(says));

/** Shows the refusals of everyone but `approver`. @param {Ring} ring @param {RequestView[]} views @param {string} approver */
export function refusalNotice(ring, views, approver) {
  const refusals = othersRefusals(views, approver);
  const names = [...new Set(refusals.map(({ agent }) => agent))].join(', ');
  return refusals.length > 0 && notice('warn', [safeText(names), ' refused', !views.some(isOver) && ', but the request is still open'],
    refusals.map(({ agent, reason }) => says({ author: agent, text: refusalText(ring, agent, reason) })));
}
