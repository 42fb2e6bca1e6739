// The part of the sheet that approves, refuses and withdraws. One decision covers all of a release's batches on the sheet.
import { decideUnlocks } from '../core/change.js';
import { withoutCodes } from '../core/codes.js';
import { allow, isUnanswered } from '../core/errors.js';
import { keysOf } from '../core/release.js';
import { LONGEST_REMARK } from '../core/request.js';
import { statesSeen, weakest } from '../core/seen.js';
import { announce, fill, h, safeText } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { button, card, dialog, facts, field, notice } from '../ui/parts.js';
import { jobFacts, noteOf, refusalNotice } from './context.js';
import { sentence } from './document.js';
import { approvalEffect, refusalEffect } from './effects.js';
import { approvedFor, decisionOf, distinct, isOver } from './progress.js';
import { seenNotice } from './seen.js';

/** @import {Inbox, Opened, Outcome} from '../core/inbox.js' */
/** @import {RequestView} from '../core/request.js' */
/** @import {Seen} from '../core/seen.js' */
/** @typedef {{inbox: Inbox, opened: Opened, attached?: import('../core/change.js').Unlocks}} Part a request, or a batch of a release, with the inbox that decides it */
/** @typedef {{seen: Seen, obstacle: string}} Reviewed `obstacle` is the reason why the approval must wait, or empty */
/** @typedef {Part & Reviewed & {view: RequestView, lacking: boolean, notes: string[]}} State `lacking` if a device lacks the approval or an unlock answer */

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

/** @param {State[]} some */
const keys = (some) => keysOf(some.map(({ opened }) => opened));

/** Joins the parts' sentences. It names the keys unless all parts have the same. @param {State[]} some @param {(part: State) => string} textOf */
function byKey(some, textOf) {
  const texts = distinct(some.map(textOf));
  return texts.map((text) => (texts.length > 1 ? `${sentence(keys(some.filter((part) => textOf(part) === text)))}: ${text}` : text)).join(' ');
}

/** A device's offer to unlock may arrive after the sheet, so the record counts too. @param {State} part */
function unlocking({ inbox, opened: { unlocks, request } }) {
  const locked = inbox.ring.policy.custody.keys.some(({ name, unlock }) => name === request.key && unlock !== 'file');
  if (unlocks.length === 0) return locked ? [`If a device asks for it, approving also unlocks the share of key ${request.key} there.`] : [];
  return [`Approving also unlocks the share of key ${request.key} at ${unlocks.join(', ')}${request.purpose === 'unlock' ? '' : ', for this request'}.`];
}

/** @param {State} part */
const decided = ({ view, inbox }) => decisionOf(view, inbox.principal);

/** Returns a test for the view that shows a decision, which a part does not show yet. @param {'approved' | 'refused' | 'open'} decision */
const becomes = (decision) => (/** @type {State} */ part) => {
  const before = decided(part);
  return (/** @type {RequestView} */ view) => decisionOf(view, part.inbox.principal) === decision && (before !== decision || ['signed', 'completed'].includes(view.state));
};

/** @param {State} part */
const principalsOf = ({ view, inbox }) => (inbox.principal === inbox.card.name ? approvedFor(view, inbox.principal) : []);

/** @param {State} part */
const canRefuse = (part) => !isOver(part.view) && decided(part) !== 'refused';

/** @param {State} part */
const canWithdraw = (part) => canRefuse(part) && decided(part) === 'approved' && part.view.state !== 'signing';

/** Returns true if a part still waits for this approver. @param {State} part */
const isWanted = (part) => canRefuse(part) && part.view.state !== 'approved' &&
  !(principalsOf(part).length > 0 && part.opened.objection) && (decided(part) === 'open' || part.lacking);

/** @param {State} part */
const canApprove = (part) => isWanted(part) && !part.opened.objection;

/**
 * @param {{parts: Part[], noun: 'request' | 'release', headline: string, acting: import('../ui/dom.js').Child, warnings: () => string[],
 *   onView: (view: RequestView) => void}} sheet
 */
export function decisionCard({ parts: given, noun, headline, acting, warnings, onView }) {
  /** @type {State[]} */
  const parts = given.map(({ inbox, opened }) =>
    ({ inbox, opened, view: opened.view, lacking: Object.keys(opened.follows).length + opened.unlocks.length > 0, seen: 'nothing', obstacle: '', notes: [] }));
  const [{ inbox, opened }] = parts;
  const [{ attached = { parts: [], lines: [] } }] = given;
  const approver = inbox.principal;
  const you = approver === inbox.card.name ? 'You' : approver;
  const status = h('div', { class: 'stack' });
  const element = Object.assign(card('Your decision', acting, status), { tabIndex: -1 });
  element.classList.add('decision');
  const approve = button('Approve', askApproval, 'primary');
  const withdraw = button('Withdraw approval', askWithdrawal);
  const refuse = button('Refuse', askRefusal, 'danger');
  const end = button('End the grant', askRefusal, 'danger');
  const isGrant = opened.request.purpose === 'grant';
  const inUse = () => isGrant && parts[0].view.state === 'approved';
  const subject = () => h('strong', { class: 'says' }, safeText(headline));
  const refusing = () => byKey(parts.filter(canRefuse), (part) => refusalEffect(part.inbox, part.opened, part.view));
  /** The part of the Approve dialog that follows the request's state. */
  const outlook = h('div', { class: 'stack', 'aria-live': 'polite' });
  const refusalOutlook = h('div', { 'aria-live': 'polite' });
  let drawn = '';
  /** Closes the open dialog, if it awaits decisions that the views now show. */
  let settle = () => {};

  /** Names some of the parts, or the whole. @param {State[]} some */
  const scope = (some, article = 'this') => (some.length === parts.length ? `${article} ${noun}` : `the part for ${keys(some)}`);

  /**
   * Returns a dialog's action, which decides each part in turn and goes on after a failure. A repeat takes only those that failed.
   * Only a decision's reply may have been lost, so a failure is not reported before the request has been looked at.
   * @param {State[]} chosen @param {(part: State) => Promise<Outcome>} act @param {string} done
   * @param {(part: State) => (view: RequestView) => boolean} recognizer makes the test for a view that shows the decision
   */
  function forEachOf(chosen, act, done, recognizer) {
    const left = new Set(chosen);
    const tests = new Map(chosen.map((part) => [part, recognizer(part)]));
    /** @param {State} part */
    const isTaken = (part) => tests.get(part)?.(part.view);

    /** @param {State} part @param {unknown} error @returns {Promise<Outcome>} */
    async function look(part, error) {
      const latest = await part.inbox.describe(part.opened.id).catch(() => null);
      if (latest) onView(latest.view);
      if (isTaken(part)) return { view: part.view, notes: [] };
      if (!isUnanswered(error)) throw error;
      if (isOver(part.view)) throw new Error('The request has ended without this decision.');
      throw new Error(`No answer came, so your decision may have been recorded. It is safe to send it again. ${sentence(/** @type {Error} */ (error).message)}`);
    }

    return async () => {
      settle = () => {};
      /** @type {Map<State, unknown>} */
      const failures = new Map();
      let result = done;
      for (const part of left) {
        const outcome = await act(part).catch((error) => look(part, error)).catch((error) => void failures.set(part, error));
        if (!outcome) continue;
        left.delete(part);
        if (outcome.missing) result = `Your part is recorded. ${outcome.missing} more must sign before it counts.`;
        else part.lacking = false;
        part.notes = outcome.missing ? [result, ...outcome.notes] : outcome.notes;
        onView(outcome.view);
      }
      if (left.size === 0) return announce(result);
      settle = () => {
        if (![...left].every(isTaken)) return;
        for (const part of left) part.lacking = false;
        document.querySelector('dialog')?.close('confirmed');
        announce(done);
      };
      const reasons = byKey([...left], (part) => sentence(withoutCodes(/** @type {Error} */ (failures.get(part)).message)).replace(/\.?$/, '.'));
      if (left.size === chosen.length) throw chosen.length === 1 ? failures.get(chosen[0]) : new Error(reasons);
      throw new Error(`${done} for ${keys(chosen.filter((part) => !left.has(part)))}, but not for ${keys([...left])}. ${reasons} Try again to send the rest.`);
    };
  }

  /** Decides on a change's unlock requests first, because its last approval can end them. @param {Part} part @param {(one: Part) => Promise<Outcome>} act */
  async function withUnlocks(part, act) {
    const notes = await decideUnlocks(attached, act);
    const outcome = await act(part);
    return { ...outcome, notes: [...outcome.notes, ...notes] };
  }

  /** A decision removes the button that had the focus. @param {Parameters<typeof dialog>[0]} question */
  async function ask(question) {
    const confirmed = await dialog(question);
    settle = () => {};
    if (confirmed) element.focus();
  }

  function askApproval() {
    const lapse = h('select', {}, LAPSES.map(([label, value]) => h('option', { value }, label)));
    const comment = h('input', { maxlength: LONGEST_REMARK, autocomplete: 'off' });
    const chosen = parts.filter(canApprove);
    const stated = chosen.map(({ seen }) => seen);
    const count = warnings().length;
    const progress = h('progress', { 'aria-label': 'Unlocking', hidden: true });
    return ask({
      title: `Approve ${scope(chosen)}?`,
      confirm: 'Sign the approval',
      body: [
        // With the focus in a field, a second Enter would sign, and a phone's keyboard would cover the text.
        h('div', { tabindex: -1, autofocus: true }, subject()), seenNotice(weakest(stated), statesSeen(inbox.ring)), noteOf(opened),
        facts([[chosen.length === 1 ? 'Key' : 'Keys', chosen.map((part) => part.opened.request.key).join(', ')],
          ['Asked by', opened.request.requester], ...jobFacts(opened.job), you !== 'You' && ['In the name of', approver]]),
        count > 0 && notice('warn', `The sheet has ${count === 1 ? 'a warning' : `${count} warnings`}`),
        outlook,
        field('Comment (optional)', comment, 'Other approvers see it, and it stays in the evidence.'),
        field('Let my approval lapse', lapse, 'You can withdraw it until the devices start to sign.'), progress,
      ],
      action: forEachOf(chosen, async (part) => {
        // A comparison can end, or a file be dropped, while the dialog is open.
        allow(!part.obstacle, 'approval:seen', `Close this dialog. ${part.obstacle}`);
        const at = chosen.indexOf(part);
        return withUnlocks(part, (one) => one.inbox.approve(one.opened, {
          validFor: Number(lapse.value) || undefined,
          comment: comment.value,
          seen: one === part ? stated[at] : 'shown',
          onProgress: (fraction) => Object.assign(progress, { value: (at + fraction) / chosen.length, hidden: false }),
        }));
      }, 'Approved', becomes('approved')),
    });
  }

  function askRefusal() {
    const reason = h('input', { required: true, maxlength: LONGEST_REASON, pattern: '.*\\S.*', autocomplete: 'off' });
    return ask({
      title: inUse() ? 'End this grant?' : `Refuse this ${noun}?`,
      confirm: inUse() ? 'End it for everyone' : 'Sign the refusal',
      danger: true,
      body: [
        subject(), refusalOutlook,
        field('Reason', reason, 'The requester, other approvers and the audit log get this text.'),
      ],
      action: forEachOf(parts.filter(canRefuse), (part) => withUnlocks(part, (one) => one.inbox.refuse(one.opened, reason.value.trim())), 'Refused',
        // A requester that waits ends the other parts as soon as one is refused.
        (part) => (view) => decisionOf(view, part.inbox.principal) === 'refused' || (parts.length > 1 && view.state === 'refused')),
    });
  }

  function askWithdrawal() {
    return ask({
      title: 'Withdraw your approval?',
      confirm: 'Withdraw',
      body: h('p', {}, 'You may approve again later. Only a refusal takes that second approval back.'),
      action: forEachOf(parts.filter(canWithdraw), (part) => withUnlocks(part, (one) => one.inbox.withdraw(one.opened)), 'Withdrawn', becomes('open')),
    });
  }

  /** Says what the approver has decided, and which parts take no decision any more. */
  function past() {
    const principals = distinct(parts.flatMap(principalsOf));
    const [approved, refused] = ['approved', 'refused'].map((decision) => parts.filter((part) => decided(part) === decision));
    const enough = parts.filter((part) => !isGrant && part.view.state === 'approved' && decided(part) === 'open');
    const ends = distinct(parts.filter(({ view }) => isOver(view)).map(({ view }) => view.state));
    return [
      principals.length > 0 && notice('ok', `You approved for ${principals.join(', ')}`),
      approved.length > 0 && notice('ok', `${you} approved ${scope(approved)}`, approved.some(isWanted) && 'A device needs the approval again.'),
      refused.length > 0 && notice('neutral', `${you} ${isGrant && ends.length ? 'ended this grant' : `refused ${scope(refused)}`}`),
      enough.length > 0 && h('p', {}, `${sentence(scope(enough, 'the'))} has enough approvals.`),
      ends.map((state) => h('p', {}, isGrant ? 'The grant has ended.'
        : `${sentence(scope(parts.filter(({ view }) => view.state === state), 'the'))} ${state === 'expired' ? 'has' : 'was'} ${state}.`)),
      distinct(parts.flatMap(({ notes }) => notes)).map((note) => h('p', {}, safeText(sentence(withoutCodes(note))))),
    ];
  }

  function draw() {
    const due = parts.filter(canApprove);
    const barred = parts.filter((part) => isWanted(part) && !canApprove(part));
    const obstacle = due.find((part) => part.obstacle)?.obstacle;
    const effect = byKey(due, (part) => approvalEffect(part.inbox, part.opened, part.view));
    const unlocks = [...due.flatMap(unlocking), ...attached.lines];
    const state = JSON.stringify([effect, obstacle, parts.map((part) => [part.view.people, part.view.state, part.notes, isWanted(part)])]);
    if (state === drawn) return;
    drawn = state;
    fill(outlook, refusalNotice(inbox.ring, parts.map(({ view }) => view), approver), effect && notice('info', effect, safeText(unlocks.join(' '))));
    fill(refusalOutlook, notice('info', refusing() || `The ${noun} has ended.`, 'You cannot take a refusal back.'));
    keepingFocus(() => fill(status, past(),
      barred.length > 0 && notice('warn', `You cannot approve ${scope(barred)}`, safeText(byKey(barred, (part) => sentence(part.opened.objection?.message ?? '')))),
      obstacle ? h('p', { class: 'muted obstacle' }, obstacle) : due.length > 0 && choice(approve, 'approve-effect', [effect, ...unlocks].join(' ')),
      parts.some(canWithdraw) && choice(withdraw, 'withdraw-effect', 'Your approval stops counting. You may approve again.'),
      parts.some(canRefuse) && choice(inUse() ? end : refuse, 'refuse-effect', refusing()),
      !parts.some(isWanted) && h('a', { href: '#/inbox' }, 'Back to the inbox')));
  }

  return {
    element,
    /** @param {RequestView} next */
    show(next) {
      for (const part of parts) if (part.opened.id === next.id) part.view = next;
      settle();
      draw();
    },
    /** @param {Reviewed[]} sofar for each part */
    reviewed(sofar) {
      parts.forEach((part, at) => Object.assign(part, sofar[at]));
      draw();
    },
  };
}
