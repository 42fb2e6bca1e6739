// The part of the sheet that approves, refuses and withdraws.
import { announce, fill, h, safeText } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { button, card, dialog, facts, field, notice } from '../ui/parts.js';
import { sentence } from './document.js';
import { decisionOf, isOver } from './progress.js';

/** @import {Inbox, Opened} from '../core/inbox.js' */
/** @import {RequestView} from '../core/request.js' */

const LONGEST_REASON = 256;
const LAPSES = [['When the request expires', ''], ['After 15 minutes', 900], ['After 2 hours', 7200], ['After 1 day', 86400]];

/**
 * @param {{inbox: Inbox, opened: Opened, acting: import('../ui/dom.js').Child, warnings: string[], onView: (view: RequestView) => void}} sheet
 */
export function decisionCard({ inbox, opened, acting, warnings, onView }) {
  const { request } = opened;
  const approver = inbox.principal;
  const you = approver === inbox.card.name ? 'You' : approver;
  const status = h('div', { class: 'stack' });
  const element = Object.assign(card('Your decision', acting, status), { tabIndex: -1 });
  const approve = button('Approve', askApproval, 'primary');
  const withdraw = button('Withdraw approval', askWithdrawal);
  const refuse = button(opened.grant ? 'Refuse or end' : 'Refuse', askRefusal, 'danger');
  let view = opened.view;
  /** A device lacks the approval, or an unlock answer. */
  let lacking = Object.keys(opened.follows).length + opened.unlocks.length > 0;
  let obstacle = '';
  /** @type {string[]} */
  let notes = [];
  let drawn = '';

  /** @param {Promise<{view: RequestView, notes: string[], missing?: number}>} act @param {string} done */
  async function finish(act, done) {
    const outcome = await act;
    notes = outcome.missing ? [`Your part is recorded. ${outcome.missing} more must sign before it counts.`, ...outcome.notes] : outcome.notes;
    if (!outcome.missing) lacking = false;
    onView(outcome.view);
    announce(outcome.missing ? notes[0] : done);
  }

  /** A decision removes the button that had the focus. @param {Parameters<typeof dialog>[0]} question */
  async function ask(question) {
    if (await dialog(question)) element.focus();
  }

  function askApproval() {
    const lapse = h('select', {}, LAPSES.map(([label, value]) => h('option', { value }, label)));
    const progress = h('progress', { 'aria-label': 'Unlocking', hidden: true });
    return ask({
      title: 'Approve this request?',
      confirm: 'Sign the approval',
      body: [
        facts([['Document', safeText(request.name)], ['Key', request.key], ['Asked by', request.requester], ['In the name of', approver]]),
        warnings.length > 0 && notice('warn', `The sheet has ${warnings.length === 1 ? 'a warning' : `${warnings.length} warnings`}`),
        opened.unlocks.length > 0 && notice('info', `This also unlocks the key’s share at ${opened.unlocks.join(', ')}`),
        field('Let my approval lapse', lapse, 'You can withdraw it until the devices start to sign.'), progress,
      ],
      action: () => finish(inbox.approve(opened, {
        validFor: Number(lapse.value) || undefined,
        onProgress: (value) => Object.assign(progress, { value, hidden: false }),
      }), 'Approved'),
    });
  }

  function askRefusal() {
    const reason = h('input', { required: true, maxlength: LONGEST_REASON, pattern: '.*\\S.*', autocomplete: 'off' });
    return ask({
      title: 'Refuse this request?',
      confirm: 'Sign the refusal',
      danger: true,
      body: [h('p', {}, 'A refusal is final for this request.'), field('Reason', reason, 'The requester and the audit log get this text.')],
      action: () => finish(inbox.refuse(opened, reason.value.trim()), 'Refused'),
    });
  }

  function askWithdrawal() {
    return ask({
      title: 'Withdraw your approval?',
      confirm: 'Withdraw',
      body: h('p', {}, 'You may approve again later. Only a refusal takes that second approval back.'),
      action: () => finish(inbox.withdraw(opened), 'Withdrawn'),
    });
  }

  function draw() {
    const decision = decisionOf(view, approver);
    const closed = isOver(view) || decision === 'refused';
    const wanted = !closed && (decision === 'open' || lacking);
    const objection = opened.objection?.message ?? '';
    const state = JSON.stringify([decision, view.state, obstacle, notes, wanted]);
    if (state === drawn) return;
    drawn = state;
    keepingFocus(() => fill(status,
      decision === 'approved' && notice('ok', `${you} approved this request`, wanted && 'A device needs the approval again.'),
      decision === 'refused' && notice('neutral', `${you} refused this request`),
      isOver(view) && h('p', {}, `The request ${view.state === 'expired' ? 'has' : 'was'} ${view.state}.`),
      notes.map((note) => h('p', {}, safeText(sentence(note)))),
      wanted && objection && notice('warn', 'You cannot approve this request', safeText(sentence(objection))),
      wanted && !objection && obstacle && h('p', { class: 'muted' }, obstacle),
      !closed && h('div', { class: 'row choices' },
        wanted && !objection && !obstacle && approve, decision === 'approved' && view.state !== 'signing' && withdraw, refuse),
      !wanted && h('a', { href: '#/inbox' }, 'Back to the inbox')));
  }

  return {
    element,
    /** @param {RequestView} next */
    show(next) {
      view = next;
      draw();
    },
    /** @param {string} why the approval must wait, or empty */
    block(why) {
      obstacle = why;
      draw();
    },
  };
}
