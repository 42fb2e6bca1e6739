// The sign-in: a password or a certificate, then a second factor. With an invitation, the second step sets one up.
import { h } from './console/ui/dom.js';
import { browserHasPasskeys, codeField, createPasskey, totpSecret, usePasskey } from './console/ui/factor.js';
import { showGate } from './console/ui/frame.js';
import { button, field, form, notice } from './console/ui/parts.js';
import { call, Refused } from './api.js';

const site = 'Crypto service';

/**
 * @param {string} invitation empty if there is none
 * @param {(token: string) => Promise<void>} enter
 * @param {string} [message]
 */
export function showSignIn(invitation, enter, message) {
  const name = h('input', { name: 'username', autocomplete: 'username', autocapitalize: 'none', spellcheck: 'false', required: true });
  const password = h('input', { type: 'password', autocomplete: 'current-password', required: true });
  const next = async () => {
    const who = name.value.trim();
    const question = await call('sign-in', { name: who, password: password.value, invitation });
    showSecondStep(who, question, enter, () => showSignIn(invitation, enter));
  };
  const byCertificate = async () => {
    const question = await call('sign-in', { name: '', password: '', invitation }).catch((error) => {
      // Without an enrolled factor, the policy decides what the certificate alone may do.
      if (invitation || !(error instanceof Refused)) throw error;
    });
    if (question) showSecondStep('client certificate', question, enter, () => showSignIn(invitation, enter));
    else await enter('');
  };
  showGate({ site, title: invitation ? 'Accept your invitation' : 'Sign in', above: message && notice('info', message) },
    form('Continue', next, field('Name', name, 'With its prefix, such as ldap:NAME or local:NAME.'), field('Password', password)),
    button('Use a client certificate', byCertificate, 'quiet'));
}

/**
 * @param {string} name
 * @param {import('./console/ui/factor.js').Setup & {ticket: string, credentials: string[]}} question
 * @param {(token: string) => Promise<void>} enter
 * @param {() => void} back
 */
function showSecondStep(name, question, enter, back) {
  /** @param {import('./console/ui/factor.js').Factor} factor */
  const answer = async (factor) => enter((await call('second-factor', { ticket: question.ticket, ...factor })).token);
  const code = codeField();
  const byCode = form('Sign in', () => answer(code.factor()), code.element);
  const again = button('Start again', back, 'quiet');
  if (question.totpSecret) {
    const create = async () => answer(await createPasskey(question, name, 'Countersign crypto service'));
    showGate({ site, title: 'Set up a second factor' }, totpSecret(question), byCode,
      question.rpId && browserHasPasskeys() && button('Create a passkey instead', create), again);
  } else {
    const byPasskey = form('Use your passkey', async () => answer(await usePasskey(question)));
    showGate({ site, title: 'Second factor' }, question.credentials.length ? byPasskey : byCode, again);
  }
}
