// Throughput and latency over time, and upcoming expiries.
import { barChart } from '../ui/chart.js';
import { dateTime, duration, fill, h, safeText, time } from '../ui/dom.js';
import { badge, card, empty, pageHead, stat, table } from '../ui/parts.js';
import { live } from './live.js';

/** @typedef {{time: number, accepted: number, signed: number, refused: number, expired: number, p50: number, p95: number}} Point */

const DAY = 86_400;
const MINUTES = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit' });
const HOURS = new Intl.DateTimeFormat('en-GB', { weekday: 'short', hour: '2-digit', minute: '2-digit' });

/** @type {Record<string, string>} */
const KINDS = { card: 'Approver’s card', tls: 'TLS certificate', delegation: 'Delegation', ca: 'CA certificate', openpgp: 'OpenPGP key' };

/** @param {number} value */
const count = (value) => value.toLocaleString('en');

/** @param {number} millis */
const latency = (millis) => (millis < 1000 ? `${millis} ms` : millis < 120_000 ? `${+(millis / 1000).toFixed(1)} s` : duration(millis / 1000));

/** @param {import('./routes.js').Visit} visit */
export async function activityPage(visit) {
  const week = visit.params[0] === 'week';
  const unit = week ? 'hour' : 'minute';
  const values = h('div');
  const details = h('details', { class: 'card' }, h('summary', {}, 'Show the values as a table'), values);
  const tabs = h('div', { class: 'tabs' },
    h('a', { href: '#/activity', 'aria-current': week ? null : 'page' }, '3 hours'),
    h('a', { href: '#/activity/week', 'aria-current': week ? 'page' : null }, '7 days'));
  const charts = await live(visit, `/activity?step=${week ? 3600 : 60}`, (/** @type {{since: number, points: Point[]}} */ { since, points }) => {
    const times = points.map((point) => (week ? HOURS : MINUTES).format(point.time * 1000));
    /** @param {keyof Point} name */
    const column = (name) => points.map((point) => point[name]);
    /** @param {keyof Point} name */
    const total = (name) => column(name).reduce((sum, value) => sum + value, 0);
    const rows = points.map(({ accepted, signed, refused, expired, p50, p95 }, at) =>
      [times[at], ...[accepted, signed, refused, expired].map(count), ...[p50, p95].map((value) => (signed ? latency(value) : '–'))]);
    const busy = rows.filter((row) => row.slice(1, 5).some((value) => value !== '0'));
    fill(values, table(`Requests by ${unit}`, ['Time', 'Accepted', 'Signed', 'Refused', 'Expired', 'Median', '95th percentile'], busy.reverse()));
    details.hidden = !busy.length;
    const origin = `Counted since the coordinator started on ${dateTime(since)}.`;
    if (!busy.length) return card(null, empty('No requests in this period', origin));
    return [
      h('div', { class: 'grid' }, stat('Accepted', count(total('accepted'))), stat('Signed', count(total('signed'))),
        stat('Refused', count(total('refused'))), stat('Expired', count(total('expired')))),
      card(`Requests ended per ${unit}`, barChart(`${total('signed')} signed, at most ${Math.max(...column('signed'))} per ${unit}`, times, [
        { label: 'Signed', tone: 'ok', values: column('signed') },
        { label: 'Refused', tone: 'bad', values: column('refused') },
        { label: 'Expired', tone: 'neutral', values: column('expired') },
      ], count, (at) => `${times[at]}: ${rows[at][2]} signed, ${rows[at][3]} refused, ${rows[at][4]} expired`)),
      card('Time from request to signature', barChart(`The highest 95th percentile is ${latency(Math.max(...column('p95')))}`, times, [
        { label: 'Median', tone: 'info', values: column('p50') },
        { label: '95th percentile', tone: 'info faint', values: points.map(({ p50, p95 }) => p95 - p50) },
      ], latency, (at) => `${times[at]}: median ${rows[at][5]}, 95th percentile ${rows[at][6]}`),
      h('p', { class: 'muted small' }, `It includes the time that approvers take. ${origin}`)),
    ];
  });
  return h('div', { class: 'stack' }, pageHead('Activity', 'Throughput and latency, as the coordinator reports them.', tabs), charts, details);
}

/** @param {import('./routes.js').Visit} visit */
export async function expiriesPage(visit) {
  /** @param {number} left seconds */
  const urgency = (left) => (left <= 0 ? badge('Expired', 'bad') : left < 30 * DAY ? badge('Soon', 'warn') : badge('Valid', 'ok'));
  return h('div', { class: 'stack' }, pageHead('Expiries', 'Cards, certificates, OpenPGP keys and delegations, soonest first.'),
    await live(visit, '/expiries', (/** @type {{time: number, expiries: {kind: string, name: string, notAfter: number}[]}} */ { time: now, expiries }) =>
      card(null, expiries.length
        ? table('Expiries', ['Name', 'Kind', 'Expires', 'Date', 'State'], expiries.map(({ kind, name, notAfter }) => [
          h('strong', {}, safeText(name)), Object.hasOwn(KINDS, kind) ? KINDS[kind] : safeText(kind), time(notAfter), dateTime(notAfter), urgency(notAfter - now),
        ]))
        : empty('Nothing expires'))));
}
