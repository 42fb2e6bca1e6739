// Lists a person's delegations and roles, and gives or revokes a plain delegation.
import { delegableKeys, delegate, delegations, possibleDelegates, revoke } from '../core/delegating.js';
import { LONGEST_DAYS, MOST_KEYS } from '../core/delegation.js';
import { ADMIN_KEY } from '../core/ring.js';
import { announce, dateTime, h, safeText } from '../ui/dom.js';
import { badge, button, card, dialog, empty, facts, field, form, pageHead, table } from '../ui/parts.js';

/** @import {Listed} from '../core/delegating.js' */
/** @import {Visit} from './routes.js' */

/** @type {Record<string, [string, import('../ui/parts.js').Tone]>} */
const STATES = { active: ['Active', 'ok'], pending: ['Not started', 'info'], 'used-up': ['Used up', 'neutral'], revoked: ['Revoked', 'neutral'] };

/** @param {string[]} keys */
const covered = (keys) => safeText(keys.join(', ') || 'All except the admin key');

/** @param {number} days from today @returns {string} the local date, as a date field has it */
const day = (days) => new Date(Date.now() + days * 86_400_000 - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 10);

/** @param {Visit} visit */
export async function delegationsPage(visit) {
  const { session } = visit;
  await session.calls.synchronize();
  const all = await delegations(session);
  const given = all.filter((one) => one.principal === session.name);
  const received = all.filter((one) => one.principal !== session.name);
  return h('div', { class: 'stack' },
    pageHead('Delegations', 'Let a colleague decide for you while you are away.'),
    card('You can act for', received.length
      ? listing('For', received, (one) => one.principal + (one.need > 1 ? ` (${one.need} delegates together)` : ''),
        (one) => one.state === 'active' && h('a', { href: '#/inbox' }, 'See the requests'))
      : empty('Nobody has delegated to you', 'Roles that you hold also appear here.')),
    given.length > 0 && card('You have delegated to',
      listing('To', given, (one) => one.delegates.join(', '), (one) => ['active', 'pending'].includes(one.state) && revoker(visit, one))),
    card('Delegate', giving(visit)));
}

/**
 * @param {string} head @param {Listed[]} entries
 * @param {(one: Listed) => string} who @param {(one: Listed) => Node | false} action
 */
function listing(head, entries, who, action) {
  return table(`Delegations ${head.toLowerCase()} others`, [head, 'Keys', 'Until', 'State', 'Action'], entries.map((one) => [
    h('strong', {}, safeText(who(one))),
    ...(one.kind === 'role' ? ['Those of the role', 'No end'] : [covered(one.keys), dateTime(one.until)]),
    badge(...(STATES[one.state] ?? ['No longer valid', 'warn'])),
    action(one),
  ]));
}

/** @param {Visit} visit @param {Listed} one */
function revoker({ session, reload }, one) {
  return button('Revoke', async () => {
    const body = h('p', {}, safeText(one.delegates.join(', ')), ' can no longer decide for you. Signatures that were already made stay valid.');
    const action = () => revoke(session, one);
    if (!(await dialog({ title: 'Revoke this delegation?', body, confirm: 'Revoke', danger: true, action }))) return;
    announce('Revoked');
    reload();
  }, 'danger');
}

/** @param {Visit} visit */
function giving({ session, reload }) {
  const people = possibleDelegates(session);
  const keys = delegableKeys(session);
  if (!people.length || !keys.length) return h('p', { class: 'muted' }, `There is no ${keys.length ? 'other person in this ring' : 'key that you can delegate'}.`);
  const to = h('select', { required: true }, h('option', { value: '' }, 'Choose a person'), people.map((name) => h('option', {}, name)));
  const last = h('input', { type: 'date', required: true, value: day(14), min: day(0), max: day(LONGEST_DAYS - 2) });
  const boxes = keys.map((key) => h('input', { type: 'checkbox', checked: key !== ADMIN_KEY }));

  async function review() {
    const ticked = keys.filter((_, at) => boxes[at].checked);
    if (!ticked.length) throw new Error('Choose at least one key.');
    // A certificate names few keys, or none for all but the admin key.
    const chosen = ticked.length > MOST_KEYS && keys.every((key) => ticked.includes(key) !== (key === ADMIN_KEY)) ? [] : ticked;
    const name = to.value;
    const until = new Date(`${last.value}T23:59:59`).getTime() / 1000;
    const body = [
      h('p', {}, `${name} can approve and refuse in your name, without asking you. You can revoke this at any time.`),
      facts([['Keys', covered(chosen)], ['Until', dateTime(until)]]),
    ];
    if (!(await dialog({ title: `Delegate to ${name}?`, body, confirm: 'Delegate', action: () => delegate(session, name, until, chosen) }))) return;
    announce('Delegated');
    reload();
  }

  return form('Review delegation', review,
    h('div', { class: 'grid' },
      field('Delegate to', to, 'They sign with their own key. The evidence names both of you.'),
      field('Last day', last, 'It starts now.')),
    h('div', { class: 'row', role: 'group', 'aria-label': 'Keys' }, h('strong', {}, 'Keys'),
      keys.map((key, at) => h('label', {}, boxes[at], ` ${key}${key === ADMIN_KEY ? ' (admin key)' : ''}`))),
    h('p', { class: 'muted small' }, 'A delegate cannot unlock shares for you, so a locked key still needs its approvers in person.'));
}
