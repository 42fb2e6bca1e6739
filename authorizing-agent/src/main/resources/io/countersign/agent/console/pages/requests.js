// Searches and exports all requests that the ring has had. Read-only, and all of it is the coordinator's claim.
import { HEAD, line, who } from '../core/csv.js';
import { pages, queryOf, search, titleOf } from '../core/history.js';
import { dateTime, h, safeText } from '../ui/dom.js';
import { badge, button, card, empty, errorNotice, field, form, pageHead, table } from '../ui/parts.js';
import { refusalLine } from './context.js';
import { exportButtons } from './export.js';
import { fileLine } from './file.js';
import { polled } from './live.js';
import { stateBadge } from './progress.js';

/** @import {Entry, Filters} from '../core/history.js' */
/** @import {Visit} from './routes.js' */

const STATES = { open: 'Open', signed: 'Signed', refused: 'Refused', expired: 'Expired', completed: 'Completed' };

/** The address has the form's fields, with days in local time. @param {Filters} typed @returns {Filters} */
function filtersOf({ text = '', key = '', requester = '', approver = '', state = '', from = '', to = '' }) {
  const second = (/** @type {string} */ day, /** @type {string} */ time) => day && String(Math.max(0, Date.parse(`${day}T${time}`) / 1000));
  return { text, key, requester, approver, state, since: second(from, '00:00:00'), until: second(to, '23:59:59') };
}

/** @param {Filters} typed */
export const searchAddress = (typed) => `#/requests${queryOf(typed) && `/${encodeURIComponent(queryOf(typed))}`}`;

/** The search that was last shown, to which a request's page leads back. */
let lastAddress = '#/requests';

export const backToRequests = () => h('a', { class: 'back', href: lastAddress }, 'Requests');

/** @param {Visit} visit */
export async function requestsPage(visit) {
  const { session, signal } = visit;
  const { after = '', ...typed } = Object.fromEntries(new URLSearchParams(visit.params[0] ?? ''));
  const filters = filtersOf(typed);
  lastAddress = searchAddress({ ...typed, after });
  const ask = () => search(session, { ...filters, after });
  const results = await polled(signal, ask, ({ requests, next }) => [
    card(null, requests.length ? listing(session.ring, requests) : nothing(Boolean(queryOf(filters))),
      (after || next) && h('div', { class: 'row' }, after && h('a', { class: 'button', href: searchAddress(typed) }, 'Newest'),
        next && h('a', { class: 'button', href: searchAddress({ ...typed, after: next }) }, 'Older'))),
  ], () => Boolean(after)).catch((error) => [errorNotice(error), h('div', {}, button('Try again', visit.reload))]);
  return h('div', { class: 'stack' },
    pageHead('Requests', 'Open requests, then all that have ended, newest first.',
      exportButtons({ noun: 'request', owner: session.ring.name, head: HEAD, line, pages: () => pages(session, filters, signal) }, signal)),
    card(null, searchForm(visit, typed)), results);
}

/** @param {boolean} filtered */
const nothing = (filtered) => (filtered
  ? empty('No request matches', h('a', { href: '#/requests' }, 'Show all requests'))
  : empty('No requests', 'A requester makes one with ', h('code', {}, 'countersign sign FILE'), '.'));

/** @param {import('../core/ring.js').Ring} ring @param {Omit<Entry, 'purpose' | 'under'>[]} entries */
const listing = (ring, entries) => table('Requests', ['Request', 'Key', 'Asked by', 'Approved by', 'Time', 'State'], entries.map((entry) => {
  const origin = [entry.job.repository, entry.job.tag ?? entry.job.branch].filter(Boolean).join(' ');
  return [
    [h('a', { href: `#/timeline/${encodeURIComponent(entry.id)}` }, safeText(titleOf(entry))), fileLine(entry.file),
      entry.note && h('div', { class: 'muted small' }, safeText(entry.note)), ...entry.refusals.map((one) => refusalLine(ring, one.name, one.text, who(one)))],
    h('span', { class: 'whole' }, safeText(entry.key)),
    [h('span', { class: 'whole' }, safeText(entry.requester)), origin && h('div', { class: 'muted small' }, safeText(origin))],
    [safeText(entry.approvals.map(who).join(', ') || '–'), entry.underKind === 'grant' && h('div', {}, badge('Unseen, under a grant', 'warn'))],
    h('span', { class: 'whole' }, dateTime(entry.ended || entry.accepted)), stateBadge(entry),
  ];
}));

/** @param {Visit} visit @param {Filters} typed */
function searchForm({ session: { ring }, reload }, typed) {
  /** @param {string} name @param {string[][]} options values and labels */
  const choice = (name, options) => h('select', { name }, [['', 'Any'], ...options].map(([value, label]) =>
    h('option', { value, selected: value === (typed[name] ?? '') }, label)));
  /** @param {string} name @param {{name: string}[]} members revoked ones too */
  const named = (name, members) => choice(name, [...new Set([...members.map((one) => one.name), typed[name]])].filter(Boolean).sort().map((one) => [one, one]));
  const day = (/** @type {string} */ name) => h('input', { type: 'date', name, value: typed[name], max: '9999-12-31' });
  const requesters = ring.parties().filter(({ role }) => ['requester', 'service', 'coordinator'].includes(role));
  const element = form('Search', () => {
    const wanted = searchAddress(/** @type {Filters} */ (Object.fromEntries(new FormData(element))));
    if (wanted === location.hash) reload();
    else location.hash = wanted;
  }, h('div', { class: 'filters' },
    field('Words', h('input', { type: 'search', name: 'text', value: typed.text, maxlength: 256, placeholder: 'File, SHA-256, note or id' })),
    field('Key', named('key', ring.keys)), field('Asked by', named('requester', requesters)), field('Approved by', named('approver', ring.agents)),
    field('State', choice('state', Object.entries(STATES))), field('From', day('from')), field('To', day('to'))));
  element.setAttribute('role', 'search');
  return element;
}
