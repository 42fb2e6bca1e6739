// The part of the sheet that approves, refuses and withdraws.
import { allow } from '../core/errors.js';
import { LONGEST_REMARK } from '../core/request.js';
import { statesSeen } from '../core/seen.js';
import { announce, fill, h, safeText, withoutCodes } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { button, card, dialog, facts, field, notice } from '../ui/parts.js';
import { jobFacts, noteOf, refusalNotice } from './context.js';
import { sentence } from './document.js';
import { approvalEffect, refusalEffect } from './effects.js';
import { approvedFor, decisionOf, isOver } from './progress.js';
import { seenNotice } from './seen.js';

/** @import {Inbox, Opened} from '../core/inbox.js' */
/** @import {RequestView} from '../core/request.js' */
/** @import {Seen} from '../core/seen.js' */

const LONGEST_REASON = 256;
const LAPSES = [['When the request expires', ''], ['After 15 minutes', 900], ['After 2 hours', 7200], ['After 1 day', 86400]];

/**
 * Puts the effect of a button below it.
 * @param {HTMLElement} control @param {string} id @param {string} effect
 */
function choice(control, id, effect) {
  control.setAttribute('aria-describedby', id);
  return h('div', { class: 'choice' }, control, h('p', { id, class: 'small' }, effect));
}

/**
 * @param {{inbox: Inbox, opened: Opened, headline: string, acting: import('../ui/dom.js').Child, warnings: () => string[], onView: (view: RequestView) => void}} sheet
 */
export function decisionCard({ inbox, opened, headline, acting, warnings, onView }) {
  const { request } = opened;
  const approver = inbox.principal;
  const you = approver === inbox.card.name ? 'You' : approver;
  const status = h('div', { class: 'stack' });
  const element = Object.assign(card('Your decision', acting, status), { tabIndex: -1 });
  element.classList.add('decision');
  const approve = button('Approve', askApproval, 'primary');
  const withdraw = button('Withdraw approval', askWithdrawal);
  const refuse = button('Refuse', askRefusal, 'danger');
  const end = button('End the grant', askRefusal, 'danger');
  const isGrant = request.purpose === 'grant';
  const inUse = () => isGrant && view.state === 'approved';
  const unlocking = opened.unlocks.length > 0 &&
    `Approving also unlocks the share of key ${request.key} at ${opened.unlocks.join(', ')}${request.purpose === 'unlock' ? '' : ', for this request'}.`;
  const subject = () => h('strong', { class: 'says' }, safeText(headline));
  /** The part of the Approve dialog that follows the request's state. */
  const outlook = h('div', { class: 'stack', 'aria-live': 'polite' });
  let view = opened.view;
  /** A device lacks the approval, or an unlock answer. */
  let lacking = Object.keys(opened.follows).length + opened.unlocks.length > 0;
  let obstacle = '';
  /** @type {Seen} */
  let seen = 'nothing';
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
    const comment = h('input', { maxlength: LONGEST_REMARK, autocomplete: 'off' });
    const stated = seen;
    const count = warnings().length;
    const progress = h('progress', { 'aria-label': 'Unlocking', hidden: true });
    return ask({
      title: 'Approve this request?',
      confirm: 'Sign the approval',
      body: [
        // With the focus in a field, a second Enter would sign, and a phone's keyboard would cover the text.
        h('div', { tabindex: -1, autofocus: true }, subject()), seenNotice(stated, statesSeen(inbox.ring)), noteOf(opened),
        facts([['Key', request.key], ['Asked by', request.requester], ...jobFacts(opened.job), you !== 'You' && ['In the name of', approver]]),
        count > 0 && notice('warn', `The sheet has ${count === 1 ? 'a warning' : `${count} warnings`}`),
        outlook,
        field('Comment (optional)', comment, 'Other approvers see it, and it stays in the evidence.'),
        field('Let my approval lapse', lapse, 'You can withdraw it until the devices start to sign.'), progress,
      ],
      async action() {
        // A comparison can end, or a file be dropped, while the dialog is open.
        allow(!obstacle, 'approval:seen', `Close this dialog. ${obstacle}`);
        await finish(inbox.approve(opened, {
          validFor: Number(lapse.value) || undefined,
          comment: comment.value,
          seen: stated,
          onProgress: (value) => Object.assign(progress, { value, hidden: false }),
        }), 'Approved');
      },
    });
  }

  function askRefusal() {
    const reason = h('input', { required: true, maxlength: LONGEST_REASON, pattern: '.*\\S.*', autocomplete: 'off' });
    return ask({
      title: inUse() ? 'End this grant?' : 'Refuse this request?',
      confirm: inUse() ? 'End it for everyone' : 'Sign the refusal',
      danger: true,
      body: [
        subject(), notice('info', refusalEffect(inbox, opened), 'You cannot take it back.'),
        field('Reason', reason, 'The requester, other approvers and the audit log get this text.'),
      ],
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
    const principals = you === 'You' ? approvedFor(view, approver) : [];
    const done = inUse() || (principals.length > 0 && opened.objection !== null);
    const wanted = !closed && !done && (decision === 'open' || lacking);
    const objection = opened.objection?.message ?? '';
    const effect = approvalEffect(inbox, opened, view);
    const state = JSON.stringify([view.people, view.state, effect, obstacle, notes, wanted]);
    if (state === drawn) return;
    drawn = state;
    fill(outlook, refusalNotice(view, approver), notice('info', effect, unlocking));
    keepingFocus(() => fill(status,
      principals.length > 0 && notice('ok', `You approved for ${principals.join(', ')}`),
      decision === 'approved' && notice('ok', `${you} approved this request`, wanted && 'A device needs the approval again.'),
      decision === 'refused' && notice('neutral', `${you} ${isGrant && isOver(view) ? 'ended this grant' : 'refused this request'}`),
      isOver(view) && h('p', {}, isGrant ? 'The grant has ended.' : `The request ${view.state === 'expired' ? 'has' : 'was'} ${view.state}.`),
      notes.map((note) => h('p', {}, safeText(sentence(withoutCodes(note))))),
      wanted && objection && notice('warn', 'You cannot approve this request', safeText(sentence(objection))),
      wanted && !objection && obstacle && h('p', { class: 'muted obstacle' }, obstacle),
      wanted && !objection && !obstacle && choice(approve, 'approve-effect', unlocking ? `${effect} ${unlocking}` : effect),
      !closed && decision === 'approved' && view.state !== 'signing' &&
        choice(withdraw, 'withdraw-effect', 'Your approval stops counting. You may approve again.'),
      !closed && choice(inUse() ? end : refuse, 'refuse-effect', refusalEffect(inbox, opened)),
      !wanted && h('a', { href: '#/inbox' }, 'Back to the inbox')));
  }

  return {
    element,
    /** @param {RequestView} next */
    show(next) {
      view = next;
      draw();
    },
    /** @param {Seen} sofar @param {string} why the approval must wait, or empty */
    reviewed(sofar, why) {
      seen = sofar;
      obstacle = why;
      draw();
    },
  };
}
