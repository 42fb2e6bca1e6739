// Builds the common parts of sheets. A sheet is the page that an approver reads before deciding on a request,
// or on a release: files for several keys that are approved together.
import { batchObjection, signsKey } from '../core/batch-rule.js';
import { fromHex } from '../core/bytes.js';
import { needsCopy } from '../core/copy.js';
import { spkiOf } from '../core/der.js';
import { GROUPS } from '../core/formats.js';
import { hashOf } from '../core/digest.js';
import { keysOf } from '../core/release.js';
import { weakest } from '../core/seen.js';
import { fileOf } from '../core/subject.js';
import { hashWords } from '../core/words.js';
import { dateTime, fill, h, safeText } from '../ui/dom.js';
import { card, facts, icon, notice, pageHead } from '../ui/parts.js';
import { sentence, sizeOf } from './document.js';
import { isOver } from './progress.js';
import { member } from './standing.js';

/** @import {CheckFailed} from '../core/errors.js' */
/** @import {Opened} from '../core/inbox.js' */
/** @import {Ring} from '../core/ring.js' */
/** @import {Seen} from '../core/seen.js' */
/** @import {Match} from './copies.js' */
/** @import {Review} from './document.js' */

/** Matches the warnings that no longer apply once the approver's own copy of the file matches. */
export const ASKS_FOR_COPY = /: check your own cop(y|ies)$/;

export const back = () => h('a', { class: 'back', href: '#/inbox' }, 'Inbox');

/** Returns the line below the title: the keys, the requester, and the expiry or end. @param {Opened[]} all @param {Node} timing */
export function askedLine(all, timing) {
  return [all.length === 1 ? 'Key ' : 'Keys ', h('strong', {}, all.map(({ request }) => request.key).join(', ')),
    ' · asked by ', h('strong', {}, all[0].request.requester), ' · ', timing];
}

/** Returns the data of a request's key that a comparison needs. @param {Ring} ring @param {{key: string}} request @param {Review | null} described */
export function keyFactsOf(ring, request, described) {
  const key = ring.key(request.key);
  const onlyRaw = GROUPS[ring.policy.limits.find(({ name }) => name === request.key)?.bounds.format - 1] === 'raw';
  return { spki: key ? spkiOf(key) : '', fingerprints: described?.fingerprints ?? [], onlyRaw };
}

/**
 * Returns the error page for a request that failed verification. The page shows nothing of the request, and offers no decision.
 * @param {string} id
 * @param {CheckFailed} error
 */
export function failedCheck(id, error) {
  return h('div', { class: 'stack' }, back(), pageHead('This request failed a check'),
    notice('bad', 'Do not approve it, here or anywhere else', 'The data that arrived does not match its signature, so this page shows none of it.'),
    card('Tell your administrator', facts([
      ['Problem', safeText(sentence(error.message))], ['Check', h('code', {}, safeText(error.check))], ['Request', h('code', {}, id)],
    ])));
}

/** Closes the dialog, and replaces the sheet with the error page. @param {HTMLElement} page @param {string} id @param {CheckFailed} error */
export function replaceFailed(page, id, error) {
  document.querySelector('dialog')?.close();
  fill(page, failedCheck(id, error)).querySelector('h1')?.focus();
}

/**
 * Returns the reason why the approval must wait, or ''.
 * @param {Opened} opened
 * @param {Review | null} described
 * @param {Match} match
 */
export function obstacle({ content, request, batch }, described, match) {
  const objection = batch && batchObjection(request, batch);
  if (objection) return `You cannot approve: for key ${request.key}, ${objection}.`;
  if (match === 'differs') return 'You cannot approve while your comparison fails.';
  if (match === 'matches' && !batch && signsKey({ ...request, content })) return 'No copy confirms a signature over an OpenPGP key. To decide by the sheet, reload it.';
  if (described?.kind === 'unseen-policy') return 'You cannot approve until the new policy can be shown.';
  if (match === 'incomplete') return 'To approve, first complete your comparison.';
  if (match !== 'matches' && batch?.some(needsCopy)) return 'To approve, first choose your copies of the documents.';
  if (content && !described) return 'You cannot approve until the document can be shown.';
  if (content && !needsCopy({ ...request, content })) return '';
  return match === 'matches' || match === 'typed' ? '' : `To approve, first choose your copy of the document${request.size < 0 ? ' or enter its digest' : ''}.`;
}

/** Returns the reason why the key would not count the approval, or ''. @param {string} key @param {Seen} seen @param {Seen} [needed] */
export function uncounted(key, seen, needed = 'nothing') {
  if (weakest([seen, needed]) === needed) return '';
  return `Key ${key} counts your approval only if ${needed === 'matched' ? 'you have compared each file. First choose your copy' : 'the sheet shows all of the content'}.`;
}

/**
 * Returns tabs that choose in whose name to decide: `me`, or one of the `others` for whom `me` may act. False without others.
 * @type {(me: string, others: string[], current: string, id: string) => HTMLElement | false}
 */
export const seats = (me, others, current, id) => others.length > 0 && h('nav', { class: 'tabs', 'aria-label': 'Decide for' }, [me, ...others].map((name) =>
  h('a', { href: `#/request/${id}${name === me ? '' : `/${encodeURIComponent(name)}`}`, 'aria-current': name === current ? 'page' : null },
    name === me ? 'For myself' : ['For ', safeText(name)])));

/**
 * Returns the table of the request's signed fields, and of the devices at which this approval counts.
 * @type {(ring: Ring, opened: Opened) => HTMLElement}
 */
export function signedFacts(ring, { id, request, follows }) {
  const linked = ring.policy.requesters.find((each) => each.name === request.requester)?.person;
  const devices = Object.keys(follows);
  return facts([
    [fileOf(request).format ? 'Signed bytes' : 'Document', [safeText(request.name), `, ${sizeOf(request.size)}`, request.size >= 1024 && ` (${request.size.toLocaleString('en')} bytes)`]],
    [hashOf(request.alg), h('code', {}, request.digest)],
    ['In words', h('span', { class: 'spoken' }, hashWords(fromHex(request.digest)).join(' '))],
    ['Key', `${request.key} (${request.purpose}), ${request.alg}`],
    ['Asked by', [request.requester, linked && `, which ${linked} controls`]],
    ['Valid until', dateTime(request.notAfter)],
    ['Request', h('code', {}, id)],
    devices.length > 0 && ['You sign for', devices.join(', ')],
  ]);
}

/**
 * Returns the list of checks that the browser made, and of those that it cannot make. `further` names one more passed check.
 * @type {(ring: Ring, all: Opened[], described: Review | null, further?: string) => HTMLElement}
 */
export function checks(ring, all, described, further) {
  const [{ request, job }] = all;
  const lacking = all.filter((one) => !one.content && (one.request.form === 'digest' || !isOver(one.view)));
  const chains = all.flatMap(({ follows }) => Object.entries(follows)).filter(([, names]) => names.length > 0)
    .map(([device, names]) => `At ${device}, yours follows the approval of ${names.map((name) => member(ring, name)).join(', then ')}`);
  /** @type {(text: string, tone?: string) => HTMLElement} */
  const line = (text, tone = 'ok') => h('li', { class: tone }, icon(tone), h('span', {}, text));
  return h('ul', { class: 'checks plain' },
    line(`The ring’s records are genuine, up to number ${ring.sequence}`),
    line(job ? `The CI system identifies this job as requester ${request.requester}` : `Requester ${request.requester} signed this name, key and digest`),
    further && line(further),
    all.some(({ content }) => content) && line('The enclosed bytes have the signed digest'),
    lacking.length > 0 && line(`No document came with the request${all.length > 1 ? ` for ${keysOf(lacking)}` : ''}`, 'warn'),
    fileOf(request).format && line('Only your own copy shows which file the signed bytes were made from', 'info'),
    [...new Set(chains)].map((text) => line(text)),
    described && !['text', 'binary', 'batch', 'grant'].includes(described.kind) && line('The console’s server describes its content', 'info'));
}
