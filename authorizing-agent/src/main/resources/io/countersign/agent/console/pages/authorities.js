// The ring's certification authorities.
import { dateTime, h, safeText } from '../ui/dom.js';
import { badge, card, empty, pageHead, table } from '../ui/parts.js';
import { live } from './live.js';

/** @typedef {{key: string, notAfter: number, crlFrom: number, crlUntil: number, limits: Record<string, string>, threshold: number, validators: string[]}} Authority */

/** @param {Authority} authority @param {number} now */
function crl({ crlFrom, crlUntil }, now) {
  if (!crlUntil) return 'None';
  const left = crlUntil - now;
  const state = left <= 0 ? badge('Expired', 'bad') : left < (crlUntil - crlFrom) / 3 ? badge('Due', 'warn') : badge('Fresh', 'ok');
  return h('div', {}, state, h('div', { class: 'small' }, `Until ${dateTime(crlUntil)}`));
}

/** @param {Authority} authority */
function acme({ limits, threshold, validators }) {
  if (!limits.acme) return 'No';
  return h('div', {}, validators.length >= threshold ? badge('Validating', 'ok') : badge('Too few validators', 'bad'),
    h('div', { class: 'small' }, `${validators.length} ready, ${threshold} needed: `, safeText(validators.join(', '))));
}

/** @param {import('./routes.js').Visit} visit */
export async function authoritiesPage(visit) {
  return h('div', { class: 'stack' }, pageHead('Authorities', 'Keys that issue certificates, with their revocation lists and limits.'),
    await live(visit, '/expiries', (/** @type {{time: number, authorities?: Authority[]}} */ { time, authorities = [] }) =>
      card(null, authorities.length
        ? table('Authorities', ['Key', 'Chain expires', 'CRL', 'ACME', 'Limits'], authorities.map((one) => [
          h('strong', {}, safeText(one.key)), dateTime(one.notAfter), crl(one, time), acme(one),
          h('div', { class: 'small' }, ...Object.entries(one.limits).map(([label, value]) => h('div', {}, safeText(`${label} ${value}`)))),
        ]))
        : empty('No key is a certification authority'))));
}
