// Sign-in: the name and a second factor release the bundle, and the pass phrase opens it in the page.
import { CallFailed } from '../core/errors.js';
import { openKeys } from '../core/keys.js';
import { Session } from '../core/session.js';
import { h, safeText } from '../ui/dom.js';
import { browserHasPasskeys, codeField, usePasskey } from '../ui/factor.js';
import { showGate } from '../ui/frame.js';
import { button, field, form, notice } from '../ui/parts.js';
import { owner, passPhraseInput } from './key-parts.js';

/**
 * @param {import('../core/store.js').Store} store
 * @param {(session: Session) => unknown} enter
 * @param {string} [message] why the person is here again
 */
export function signIn(store, enter, message) {
  const site = store.hello.ringName;
  const again = (/** @type {string} */ why = '') => signIn(store, enter, why);
  const nameInput = h('input', { name: 'name', autocomplete: 'username', autocapitalize: 'none', spellcheck: 'false', required: true, maxlength: 64 });
  const typedName = () => nameInput.value.trim().toLowerCase();
  const code = codeField('From your authenticator app.');

  /** @param {string} challenge @param {import('../ui/factor.js').Factor} factor */
  async function present(challenge, factor) {
    const name = typedName();
    try {
      unlock(name, await store.call('sign-in', { name, challenge, factor }));
    } catch (error) {
      if (!(error instanceof CallFailed) || error.code !== 'console:consent') throw error;
      showGate({ site, title: 'Waiting for your consent phrase' },
        h('p', {}, 'The operator has not entered it yet. Tell it to them by phone or in person, then sign in again.'),
        h('p', { class: 'muted' }, 'If you no longer have the phrase, ask them for a new invitation.'),
        button('Back to sign-in', again));
    }
  }

  /** @param {string} name @param {{session: string, bundle: string}} granted */
  function unlock(name, granted) {
    const passPhrase = passPhraseInput('current');
    showGate({ site, title: 'Open your keys', below: 'Forgot your pass phrase? Nobody can reset it: ask the operator for a new invitation.' },
      h('p', {}, 'Signing in as ', h('strong', {}, safeText(name)), '.'),
      form('Sign in', async () => {
        passPhrase.select();
        const card = await openKeys(granted.bundle, name, passPhrase.value);
        passPhrase.value = '';
        const session = await Session.start(store, card, granted).catch((error) => {
          card.close();
          if (error.code !== 'console:session') throw error;
          again('That took too long. Sign in again.');
        });
        if (session) await enter(session);
      }, owner(name), field('Pass phrase', passPhrase, 'It opens your keys in this page, and is not sent anywhere.')),
      button('Back', again, 'quiet'));
  }

  async function withPasskey() {
    if (!nameInput.reportValidity()) return;
    const asked = await store.call('challenge', { name: typedName() });
    await present(asked.challenge, await usePasskey(asked));
  }

  showGate({ site, title: 'Sign in', below: "No account yet? Ask the ring's operator for an invitation link." },
    message && h('div', { role: 'status' }, notice('info', message)),
    location.hash.startsWith('#/request/') && h('p', { class: 'muted' }, 'The request opens once you have signed in.'),
    form('Continue', () => present('', code.factor()), field('Name', nameInput), code.element),
    store.passkeys && browserHasPasskeys() && button('Use a passkey instead', withPasskey));
}
