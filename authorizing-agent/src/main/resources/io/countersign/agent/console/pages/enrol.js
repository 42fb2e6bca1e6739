// Enrolment from an invitation link: a pass phrase, a second factor, then the consent phrase.
import { isHex } from '../core/bytes.js';
import { CallFailed, isUnanswered } from '../core/errors.js';
import { makeKeys, signEnrolment, wrapForConsent } from '../core/keys.js';
import { dateTime, h, safeText } from '../ui/dom.js';
import { browserHasPasskeys, codeField, createPasskey, totpSecret } from '../ui/factor.js';
import { showGate } from '../ui/frame.js';
import { guardPage, releasePage } from '../ui/leaving.js';
import { button, copyable, dialog, form, notice } from '../ui/parts.js';
import { devices, newPassPhrase, wordList } from './key-parts.js';

/** @import {Child} from '../ui/dom.js' */

const STEPS = ['Pass phrase', 'Second factor', 'Consent'];
const UNFINISHED = 'Your enrolment is not finished. Open your invitation link again, and start over.';

let showsPhrase = false;

/** Returns true while the page shows a consent phrase, which nothing can show again. */
export const showsConsentPhrase = () => showsPhrase;

/** @param {string} name */
const withoutPhrase = (name) => 'Your account is made, but its consent phrase cannot be shown again. Sign in once the operator has entered it. ' +
  `If neither of you has it, ask them to run "countersign member account erase ${name}" and invite you again.`;

/**
 * @param {import('../core/store.js').Store} store
 * @param {string} invitation the link's secret
 * @param {string} pin the link's hash of record 0
 * @param {() => unknown} signIn
 */
export async function enrol(store, invitation, pin, signIn) {
  if (!invitation || !isHex(pin, 32)) throw new Error('This invitation link is incomplete. Copy all of it into the address bar.');
  store.expect(pin);
  const { name, device, viewer, expires } = await store.call('invitation', { invitation });
  const ring = await store.ring(invitation, pin);

  /** @param {number} at @param {string} title @param {...Child} children */
  const step = (at, title, ...children) => showGate({
    site: ring.name,
    title,
    above: h('ol', { class: 'steps', 'aria-label': 'Steps' },
      STEPS.map((text, i) => h('li', { class: i < at ? 'done' : null, 'aria-current': i === at ? 'step' : null }, text))),
    below: at < 2 && `This invitation works once, until ${dateTime(expires)}.`,
  }, ...children);

  const isUsedUp = () => store.call('invitation', { invitation })
    .then(() => false, (error) => error instanceof CallFailed && error.code === 'console:invitation');

  async function leave() {
    const question = { title: 'Leave the consent phrase?', body: h('p', {}, 'It cannot be shown again. Go on only if the operator has entered it, or you have written it down.') };
    if (!(await dialog({ ...question, confirm: 'Leave it' }))) return;
    showsPhrase = false;
    releasePage();
    signIn();
  }

  /** @param {Awaited<ReturnType<typeof makeKeys>>} keys */
  async function secondFactor({ card, bundle }) {
    const enrolment = await signEnrolment(card, store.hello.node, store.now());
    card.close();
    const { consentPhrase, wrapped } = await wrapForConsent(bundle, enrolment);
    const words = await wordList(card);
    const setUp = () => store.call('factor-setup', { token: invitation });
    let unanswered = false;
    /** @param {import('../ui/factor.js').Factor} factor */
    const finish = async (factor) => {
      await store.call('enrol', { invitation, enrolment, wrapped, factor }).catch(async (error) => {
        // The account may exist although no answer came, and only this page has its consent phrase.
        unanswered ||= isUnanswered(error);
        if (!unanswered || !(await isUsedUp())) throw error;
      });
      consent(consentPhrase, words);
    };
    const passkeys = store.passkeys && browserHasPasskeys();
    const withApp = async () => {
      const code = codeField('The app shows it once you have added the secret.');
      step(1, 'Set up an authenticator app', totpSecret(await setUp()), form('Finish', () => finish(code.factor()), code.element),
        passkeys ? button('Back', choose, 'quiet') : button('Show a new secret', withApp, 'quiet'));
    };
    const choose = () => step(1, 'Choose a second factor',
      h('p', {}, 'The server hands out your encrypted keys only after this check. You can add more factors later.'),
      button('Create a passkey', async () => finish(await createPasskey(await setUp(), name, ring.name)), 'primary'),
      button('Use an authenticator app', withApp),
      h('p', { class: 'muted small' }, 'A passkey uses your fingerprint, face or security key, and works only at this address.'));
    await (passkeys ? choose() : withApp());
  }

  /** @param {string} phrase @param {Node} words */
  function consent(phrase, words) {
    showsPhrase = true;
    guardPage(withoutPhrase(name));
    step(2, 'Tell the operator your consent phrase',
      h('p', {}, 'Use another channel than the one that brought your invitation: call them, or meet them.'),
      copyable('consent phrase', phrase),
      notice('warn', 'It is shown only now', 'Keep this page open, or write the phrase down, until the operator has entered it.'),
      h('h2', {}, 'Then read out your sixteen words'),
      h('p', { class: 'muted' }, 'They identify your keys and are not secret. The operator must see the same words.'),
      words,
      h('p', {}, viewer
        ? 'After that you can sign in.'
        : "After that you can sign in. Your approvals count once the ring's administrators have added you to its record."),
      button('Go to sign-in', leave, 'primary'));
  }

  const passPhrase = newPassPhrase(name);
  guardPage(UNFINISHED);
  step(0, 'Choose a pass phrase',
    h('p', {}, 'You are invited as ', h('strong', {}, safeText(name)),
      viewer ? ', to view this ring.' : [', an approver for ', h('strong', {}, devices(device)), '.'],
      ' This page makes your keys and encrypts them with your pass phrase. It never leaves this browser, so nobody can reset it for you.'),
    form('Make my keys', async () => secondFactor(await makeKeys(name, pin, passPhrase.value())), passPhrase.element));
}
