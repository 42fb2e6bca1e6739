// The ring's requests, each with its timeline. Read-only, and all of it is the coordinator's claim.
import { dateTime, duration, h, safeText, time, withoutCodes } from '../ui/dom.js';
import { card, empty, facts, notice, pageHead, table } from '../ui/parts.js';
import { sentence, sizeOf } from './document.js';
import { live } from './live.js';
import { approvals, isOver, stateBadge } from './progress.js';

/** @import {RequestView} from '../core/request.js' */
/** @typedef {{time: number, what: string, who: string, devices: string[], detail: string}} Step */

/** The sentence and tone of each step. @type {Record<string, [string, string]>} */
const STEPS = {
  accepted: ['Accepted', 'info'],
  covered: ['Covered by a batch or grant', 'info'],
  approved: ['Approved', 'ok'],
  declined: ['Declined for now', 'warn'],
  refused: ['Refused', 'bad'],
  withdrawn: ['Approval withdrawn', 'warn'],
  attempt: ['Devices asked to sign', 'info'],
  'attempt-failed': ['The attempt failed', 'warn'],
  signed: ['Signed', 'ok'],
  unlocked: ['Unlocked', 'ok'],
  completed: ['Completed', 'ok'],
  failed: ['Ended unsigned', 'bad'],
  omitted: ['Some steps are left out', 'neutral'],
};

/** @param {number} seconds */
const elapsed = (seconds) => (seconds < 1 ? 'less than a second' : duration(seconds));

/** @param {import('./routes.js').Visit} visit */
export async function requestsPage(visit) {
  const [after] = visit.params;
  return h('div', { class: 'stack' }, pageHead('Requests', 'Open requests and the latest that have ended, newest first.'),
    await live(visit, `/requests${after ? `?after=${encodeURIComponent(after)}` : ''}`,
      (/** @type {{requests: RequestView[], total: number, next: string}} */ { requests, total, next }) => card(null,
        requests.length
          ? table('Requests', ['Document', 'Key', 'Asked by', 'Accepted', 'State'], requests.map((view) => [
            h('a', { href: `#/timeline/${encodeURIComponent(view.id)}` }, safeText(view.name)),
            safeText(view.key), safeText(view.requester), time(view.accepted), stateBadge(view),
          ]))
          : empty('No requests', 'A requester makes one with ', h('code', {}, 'countersign sign FILE'), '.'),
        (after || next) && h('div', { class: 'row' }, after && h('a', { class: 'button', href: '#/requests' }, 'Newest'),
          next && h('a', { class: 'button', href: `#/requests/${encodeURIComponent(next)}` }, 'Older'),
          h('span', { class: 'muted' }, `${total.toLocaleString('en')} in all`)))));
}

/** @param {import('./routes.js').Visit} visit */
export function timelinePage(visit) {
  const id = encodeURIComponent(visit.params[0] ?? '');
  return live(visit, `/requests/${id}`, (/** @type {{view: RequestView, timeline: Step[]}} */ { view, timeline }) => [
    h('a', { class: 'back', href: '#/requests' }, 'Requests'),
    pageHead(safeText(view.name), [stateBadge(view), ' As the coordinator reports it.'],
      !isOver(view) && !visit.session.viewer && h('a', { class: 'button', href: `#/request/${id}` }, 'Open the sheet')),
    view.culprits.map(({ device, check }) => notice('bad', safeText(`${device} gave a wrong value`), safeText(check))),
    h('div', { class: 'split' },
      card('Timeline', h('ol', { class: 'timeline' }, timeline.map((step) => stepItem(step, view.accepted)),
        !isOver(view) && view.missing && h('li', { class: 'neutral' }, h('strong', {}, 'Now'), h('div', { class: 'muted' }, safeText(sentence(withoutCodes(view.missing))))))),
      card('Request', facts([
        ['Key', safeText(view.key)], ['Asked by', safeText(view.requester)], ['Size', sizeOf(view.size)], ['Approvals', approvals(view)],
        view.ended ? ['Took', elapsed(view.ended - view.accepted)] : ['Expires', time(view.notAfter)],
        view.reason && ['Reason', safeText(withoutCodes(view.reason))],
        ['Digest', h('code', {}, safeText(view.digest))], ['Id', h('code', {}, safeText(view.id))],
      ]))),
  ]);
}

/**
 * @param {Step} step
 * @param {number} start
 */
function stepItem({ time: when, what, who, devices, detail }, start) {
  const [title, tone] = Object.hasOwn(STEPS, what) ? STEPS[what] : [sentence(what), 'neutral'];
  const by = who && (what === 'accepted' ? ` from ${who}` : ` by ${who}`);
  return h('li', { class: tone },
    h('div', { class: 'row between' }, h('strong', {}, safeText(title + by)),
      h('span', { class: 'muted small', title: dateTime(when) }, what === 'accepted' ? dateTime(when) : `after ${elapsed(when - start)}`)),
    devices.length > 0 && h('div', { class: 'muted' }, safeText(`${devices.length === 1 ? 'Device' : 'Devices'} ${devices.join(', ')}`)),
    detail && h('div', { class: 'muted' }, safeText(withoutCodes(detail))));
}
