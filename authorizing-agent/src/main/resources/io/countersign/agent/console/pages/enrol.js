// Enrolment from an invitation link: a pass phrase, a second factor, then the consent phrase.
import { isHex } from '../core/bytes.js';
import { makeKeys, signEnrolment, wrapForConsent } from '../core/keys.js';
import { dateTime, h, safeText } from '../ui/dom.js';
import { browserHasPasskeys, codeField, createPasskey, totpSecret } from '../ui/factor.js';
import { showGate } from '../ui/frame.js';
import { button, copyable, form, notice } from '../ui/parts.js';
import { devices, newPassPhrase, wordList } from './key-parts.js';

/** @import {Child} from '../ui/dom.js' */

const STEPS = ['Pass phrase', 'Second factor', 'Consent'];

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

  /** @param {Awaited<ReturnType<typeof makeKeys>>} keys */
  async function secondFactor({ card, bundle }) {
    const enrolment = await signEnrolment(card, store.hello.node, store.now());
    card.close();
    const { consentPhrase, wrapped } = await wrapForConsent(bundle, enrolment);
    const words = await wordList(card);
    const setUp = () => store.call('factor-setup', { token: invitation });
    /** @param {import('../ui/factor.js').Factor} factor */
    const finish = async (factor) => {
      await store.call('enrol', { invitation, enrolment, wrapped, factor });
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
      button('Go to sign-in', signIn, 'primary'));
  }

  const passPhrase = newPassPhrase(name);
  step(0, 'Choose a pass phrase',
    h('p', {}, 'You are invited as ', h('strong', {}, safeText(name)),
      viewer ? ', to view this ring.' : [', an approver for ', h('strong', {}, devices(device)), '.'],
      ' This page makes your keys and encrypts them with your pass phrase. It never leaves this browser, so nobody can reset it for you.'),
    form('Make my keys', async () => secondFactor(await makeKeys(name, pin, passPhrase.value())), passPhrase.element));
}
