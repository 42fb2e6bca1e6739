// The pages that show what the service has on record: policy, usage, audit log and roles.
import { dateTime, fill, h, safeText, size } from './console/ui/dom.js';
import { badge, button, card, copyable, empty, facts, field, form, pageHead, table } from './console/ui/parts.js';

/** @typedef {import('./api.js').Visit} Visit */

/** @param {...import('./console/ui/dom.js').Child} parts */
const page = (...parts) => h('div', { class: 'stack' }, ...parts);

/** @param {Visit} visit */
export async function policyPage({ session }) {
  const { serial, sha256, text } = await session.call('policy');
  return page(
    pageHead('Policy', "Only the ring's approvers can change it, through countersign service policy."),
    card('In force', facts([['Serial', serial], ['SHA-256', h('code', {}, sha256)]]), h('pre', {}, safeText(text, { multiline: true }))));
}

/** @param {Visit} visit */
export async function usagePage({ session, reload }) {
  /** @type {{since: string, lines: {caller: string, op: string, calls: number, failed: number, bytes: number}[]}} */
  const { since, lines } = await session.call('usage');
  const rows = lines.map((line) => [safeText(line.caller), line.op, line.calls, line.failed, size(line.bytes)]);
  return page(
    pageHead('Usage', `Calls to this node since ${dateTime(Date.parse(since) / 1000)}`, button('Refresh', reload)),
    card('', rows.length ? table('Usage', ['Caller', 'Operation', 'Calls', 'Denied or failed', 'Input'], rows) : empty('No calls yet')));
}

/** @param {string} line */
function entryRow(line) {
  const { n, at, kind, body: { caller, by, op, outcome, ...rest } } = JSON.parse(line);
  const details = Object.entries(rest).filter(([, value]) => value && String(value)).map(([key, value]) => `${key} ${value}`);
  return [n, h('time', { datetime: at }, at.slice(0, 19).replace('T', ' ')), safeText(caller ?? by ?? ''), safeText(op ?? kind),
    outcome && badge(safeText(outcome), outcome === 'ok' ? 'ok' : 'bad'), h('span', { class: 'small' }, safeText(details.join(', ')))];
}

/** @param {Visit} visit */
export async function auditPage({ session, reload }) {
  const { lines } = await session.call('audit');
  return page(
    pageHead('Audit log', 'The latest entries of this node. To check the whole chain, run countersign audit verify.', button('Refresh', reload)),
    card('', h('div', { class: 'audit-table' }, table('Audit entries', ['No.', 'Time (UTC)', 'Who', 'What', 'Outcome', 'Details'], lines.map(entryRow)))));
}

/** @param {Visit} visit */
export async function accountPage({ session }) {
  const { caller, roles } = await session.call('state');
  const name = h('input', { autocapitalize: 'none', spellcheck: 'false', required: true });
  const result = h('div', { class: 'stack', role: 'status' });
  const invite = async () => {
    const { link, expires } = await session.call('invite', { name: name.value.trim() });
    fill(result, h('p', {}, `Give this link to that operator only. It works once, until ${dateTime(Date.parse(expires) / 1000)}.`), copyable('link', link));
  };
  return page(
    pageHead('Account'),
    card('', facts([['Name', safeText(caller)], ['Roles', roles.join(', ') || 'none']])),
    session.may('invite') && card('Invite an operator',
      form('Invite', invite, field('Logon name', name, 'Any second factor and session that the operator has at this node will end.')), result));
}
