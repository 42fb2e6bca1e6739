// Searches a CA's certificates, which the web server verifies with its key.
import { allMatches, authoritiesOf, caFile, nextMatches, requestersFor } from '../core/certificates.js';
import { CERTIFICATES_HEAD, certificateLine } from '../core/csv.js';
import { queryOf } from '../core/history.js';
import { LAST_SECOND } from '../core/request.js';
import { listOwn } from '../core/requesting.js';
import { dateTime, h, safeText, time } from '../ui/dom.js';
import { badge, button, card, empty, errorNotice, field, form, pageHead, save, table } from '../ui/parts.js';
import { REASONS, askToRevoke, caDownloads } from './certifying.js';
import { exportButtons } from './export.js';
import { polled } from './live.js';
import { stateBadge } from './progress.js';

/** @import {Authority, Row} from '../core/certificates.js' */
/** @import {Visit} from './routes.js' */
/** @typedef {Record<string, string>} Typed the fields of the search, as the address has them */

/** @type {Record<string, [string, import('../ui/parts.js').Tone]>} */
const STATES = { valid: ['Valid', 'ok'], expiring: ['Expiring', 'warn'], revoked: ['Revoked', 'bad'], expired: ['Expired', 'neutral'] };
const NAMES_SHOWN = 5;
const REQUESTS_SHOWN = 10;

/** @param {Typed} typed */
const address = (typed) => `#/certificates/${encodeURIComponent(queryOf(typed))}`;

/** @param {Visit} visit */
export async function certificatesPage(visit) {
  const { session, signal } = visit;
  await session.refresh();
  const { key, type, after = '', ...typed } = Object.fromEntries(new URLSearchParams(visit.params[0] ?? ''));
  const all = authoritiesOf(session.ring);
  const authority = all.find((one) => (!key || one.key === key) && (!type || one.type === type));
  if (!authority) {
    return h('div', { class: 'stack' }, pageHead('Certificates'),
      card(null, all.length ? empty('The ring has no such authority', h('a', { href: '#/certificates' }, 'Choose one')) : empty('No key is a certification authority')));
  }
  const files = caDownloads(visit, authority);
  const download = (/** @type {string} */ label, /** @type {string} */ part) => button(label, files.download(part));
  const issuers = authority.type === 'x509' ? requestersFor(session, authority.key, 'x509') : [];
  const requesters = [...new Set([...issuers, ...requestersFor(session, authority.key, 'crl')])];
  const { before, name, match, ...conditions } = typed;
  const expiresBefore = before ? Math.max(0, Date.parse(`${before}T00:00:00`) / 1000) : undefined;
  const search = { ...conditions, ...authority, expiresBefore, [match === 'whole' ? 'name' : 'namePart']: name };
  const exports = exportButtons({
    noun: 'certificate', owner: authority.key, head: CERTIFICATES_HEAD, line: certificateLine, pages: () => allMatches(session, search, signal),
  }, signal);
  const [found, own] = await Promise.all([
    nextMatches(session, search, after, signal)
      .then((page) => results(visit, authority, typed, after, page, exports)).catch((error) => [errorNotice(error), h('div', {}, button('Try again', visit.reload))]),
    requesters.length > 0 && polled(signal, () => listOwn(session, requesters), (views) => ownTable(views.filter((view) => view.key === authority.key))).catch(errorNotice),
  ]);
  return h('div', { class: 'stack' },
    pageHead('Certificates', 'All that a CA key has issued.',
      authority.type === 'ssh' ? download('Download the CA’s public key', 'public-key') : [download('Download the root', 'root'), download('Download the chain', 'chain')],
      issuers.length > 0 && h('a', { class: 'button', href: `#/issue/${authority.key}` }, 'Request a certificate')),
    files.notices, card(null, searchForm(visit, all, authority, typed)), found, own,
    !requesters.length && !session.viewer && h('p', { class: 'muted small' }, 'To issue or revoke here, you must be linked to a requester of this key. An administrator does that with ',
      h('code', {}, 'countersign member rights'), '.'));
}

/** @param {Visit} visit @param {Authority[]} all @param {Authority} authority @param {Typed} typed */
function searchForm({ reload }, all, authority, typed) {
  const ssh = authority.type === 'ssh';
  const choice = h('select', {}, all.map((one) => h('option', { selected: one === authority }, `${one.key} (${one.type === 'ssh' ? 'OpenSSH' : 'X.509'})`)));
  choice.onchange = () => (location.hash = address(all[choice.selectedIndex]));
  /** @param {string} name @param {string} [placeholder] */
  const text = (name, placeholder) => h('input', { type: 'search', name, value: typed[name], maxlength: 256, placeholder });
  const element = form('Search', () => {
    const wanted = address({ ...authority, .../** @type {Typed} */ (Object.fromEntries(new FormData(element))) });
    if (wanted === location.hash) reload();
    else location.hash = wanted;
  }, h('div', { class: 'grid' }, field('Authority', choice), field('Name', text('name', ssh ? 'A principal' : 'example.com')),
    field('Match', h('select', { name: 'match' },
      h('option', { value: '' }, 'Any part of a name'), h('option', { value: 'whole', selected: typed.match === 'whole' }, 'A whole name (faster)')))),
  h('div', { class: 'grid' },
    field('Serial number', text('serial')), ssh && field('Key id', text('keyId')),
    field('State', h('select', { name: 'state' }, h('option', { value: '' }, 'Any'),
      Object.entries(STATES).map(([value, [label]]) => h('option', { value, selected: value === typed.state }, label)))),
    field('Expires before', h('input', { type: 'date', name: 'before', value: typed.before, max: '9999-12-31' }))));
  element.setAttribute('role', 'search');
  return element;
}

/**
 * @param {Visit} visit @param {Authority} authority @param {Typed} typed @param {string} after
 * @param {{certificates: Row[], next: string}} page @param {HTMLElement[]} exports
 */
function results(visit, authority, typed, after, { certificates, next }, exports) {
  const { session, signal } = visit;
  const revokers = requestersFor(session, authority.key, 'crl');
  const boxes = certificates.map(({ serial }) => h('input', { type: 'checkbox', 'aria-label': `Select ${serial}` }));
  const rows = certificates.map((row, at) => [
    h('label', { class: 'pick' }, revokers.length > 0 && boxes[at], h('span', {}, names(row))),
    h('code', { class: 'small' }, safeText(row.serial)), h('span', { class: 'whole' }, row.notAfter > LAST_SECOND ? 'Never' : dateTime(row.notAfter)), state(row),
    button('Download', async () => save((await caFile(session, authority, 'certificate', row.serial)).file, signal), 'quiet'),
  ]);

  function selectAll() {
    const checked = !boxes.every((box) => box.checked);
    for (const box of boxes) box.checked = checked;
  }

  function revoke() {
    const chosen = certificates.filter((row, at) => boxes[at].checked);
    if (!chosen.length) throw new Error('Select the certificates first.');
    return askToRevoke(visit, { ...authority, reason: 'unspecified', serials: chosen.map(({ serial }) => serial) }, chosen.map((row) => row.names[0] ?? row.keyId));
  }

  const link = (/** @type {string} */ label, /** @type {string} */ from) => h('a', { class: 'button', href: address({ ...authority, ...typed, after: from }) }, label);
  return card(null,
    rows.length ? table('Certificates', ['Names', 'Serial number', 'Expires', 'State', 'File'], rows) : empty(after ? 'No further certificate matches' : 'No certificate matches'),
    h('div', { class: 'row' }, rows.length > 0 && revokers.length > 0 && [button('Select all', selectAll), button('Revoke the selected', revoke, 'danger')],
      after && link('First page', ''), next && link('Next page', next), rows.length > 0 && exports));
}

/** @param {Row} row */
const names = ({ names: all, keyId }) => [
  all.length ? all.slice(0, NAMES_SHOWN).map((name) => h('span', { class: 'line' }, safeText(name))) : 'No name',
  all.length > NAMES_SHOWN && h('span', { class: 'line muted small' }, `and ${all.length - NAMES_SHOWN} more`),
  keyId && h('span', { class: 'line muted small' }, 'Key id ', safeText(keyId)),
];

/** @param {Row} row */
const state = (row) => [
  Object.hasOwn(STATES, row.state) ? badge(...STATES[row.state]) : badge('Unknown state'),
  row.revoked > 0 && h('div', { class: 'muted small' }, safeText(REASONS.get(row.reason) ?? row.reason), ', ', dateTime(row.revoked)),
];

/** @param {import('../core/request.js').RequestView[]} views */
const ownTable = (views) => views.length > 0 && card('Your requests', table('Your requests', ['Request', 'State', 'Asked'],
  views.filter((view, at) => at < REQUESTS_SHOWN || view.state !== 'signed').map((view) => [
    h('a', { href: `#/ca-request/${view.requester}/${view.id}` }, safeText(view.name)), stateBadge(view), time(view.accepted),
  ])));
