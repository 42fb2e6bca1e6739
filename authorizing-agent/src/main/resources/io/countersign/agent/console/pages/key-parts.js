// The parts that enrolment, sign-in and the account page share.
import { MIN_PASS_PHRASE, cardWords, suggestPassPhrase, weakness } from '../core/words.js';
import { fill, h, safeText } from '../ui/dom.js';
import { button, copyable, field } from '../ui/parts.js';

/** @param {string} device as an invitation names it */
export const devices = (device) => (device === 'all' ? 'all devices' : safeText(device));

/** The input has no name, so that no form can ever submit it. @param {'current' | 'new'} kind */
export const passPhraseInput = (kind) => h('input', { type: 'password', autocomplete: `${kind}-password`, required: true });

/** Tells password managers whose pass phrase a form asks for. @param {string} name */
export const owner = (name) => h('input', { hidden: true, autocomplete: 'username', value: name });

/** @param {string} name */
export function newPassPhrase(name) {
  const [first, second] = [passPhraseInput('new'), passPhraseInput('new')];
  const suggestion = h('div', { 'aria-live': 'polite' });
  const suggest = button('Suggest a pass phrase', () => {
    first.value = suggestPassPhrase();
    second.value = '';
    fill(suggestion, copyable('pass phrase', first.value));
    second.focus();
  });
  return {
    element: h('div', { class: 'stack' }, owner(name),
      field('New pass phrase', first, `At least ${MIN_PASS_PHRASE} characters that you use nowhere else.`),
      suggestion, field('Repeat it', second), h('div', {}, suggest)),
    /** Returns the pass phrase, or throws what is wrong with it. */
    value() {
      const problem = weakness(first.value, name) || (first.value !== second.value && 'The two pass phrases differ. Type them again.');
      if (problem) throw new Error(problem);
      return first.value;
    },
  };
}

/** @param {{name: string, userKey: Uint8Array, agreementKey: Uint8Array}} card */
export async function wordList({ name, userKey, agreementKey }) {
  const words = await cardWords(name, userKey, agreementKey);
  return h('ol', { class: 'words', 'aria-label': 'The sixteen words' }, words.map((word) => h('li', {}, word)));
}
