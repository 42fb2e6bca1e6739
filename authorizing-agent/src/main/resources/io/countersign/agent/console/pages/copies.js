// Compares a request with the approver's own files. They are read in this page; only a CSR is sent to the server.
import { fromBase64url, fromUtf8, hex, utf8 } from '../core/bytes.js';
import { hashFile, isDocument } from '../core/digest.js';
import { readJson } from '../core/json.js';
import { fill, h, safeText } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { badge, button, card, errorNotice, field, notice } from '../ui/parts.js';
import { decoded, warningList } from './document.js';

/** @import {BatchEntry, Request} from '../core/request.js' */
/** @typedef {'none' | 'matches' | 'differs'} Match */
/** @typedef {{match: Match, message: Node}} Result */
/** @typedef {(files: File[], watch: import('../core/digest.js').Watch) => Promise<Result>} Compare */

const LARGEST_CSR = 64 << 10;

/**
 * Makes the card that takes files, whether chosen or dropped anywhere on the page.
 * @param {{compare: Compare, several: boolean, csr: boolean, spoken: Request | null, onMatch: (match: Match) => void, signal: AbortSignal}} options
 *   `spoken` is a request whose digest may be typed instead
 */
export function copiesCard({ compare, several, csr, spoken, onMatch, signal }) {
  const result = h('div', { class: 'stack', 'aria-live': 'polite' });
  /** @type {HTMLInputElement} */
  const input = h('input', { type: 'file', class: 'sr-only', multiple: several, onchange: () => take([...(input.files ?? [])]) });
  const zone = h('label', { class: 'drop' }, input,
    h('span', {}, h('strong', {}, several ? 'Choose your copies' : 'Choose your copy'), several ? ' or drop them here' : ' or drop it here'),
    h('span', { class: 'muted small' }, csr ? 'A certificate request (CSR) is sent to this server. Other files stay on this device.' : 'Files stay on this device.'));
  let turn = new AbortController();

  /** @param {{match: Match, message: Node | null}} outcome */
  function show({ match, message }) {
    const forget = match === 'differs' && h('div', {}, button('Forget this comparison', () => show({ match: 'none', message: null })));
    keepingFocus(() => fill(result, message, forget));
    onMatch(match);
  }

  /** @param {File[]} files */
  async function take(files) {
    if (!files.length) return;
    turn.abort();
    const mine = AbortSignal.any([signal, (turn = new AbortController()).signal]);
    const progress = h('progress', { 'aria-label': 'Reading' });
    show({ match: 'none', message: progress });
    const outcome = await compare(files, { signal: mine, onProgress: (fraction) => (progress.value = fraction) })
      .catch((error) => ({ match: /** @type {Match} */ ('none'), message: errorNotice(error) }));
    input.value = '';
    if (!mine.aborted) show(outcome);
  }

  for (const type of /** @type {const} */ (['dragover', 'dragleave', 'drop'])) {
    addEventListener(type, (event) => {
      if (!event.dataTransfer?.types.includes('Files')) return;
      event.preventDefault();
      zone.classList.toggle('over', type === 'dragover');
      if (type === 'drop') take([...event.dataTransfer.files]);
    }, { signal });
  }
  /** @type {HTMLInputElement} */
  const typed = h('input', { class: 'mono', autocomplete: 'off', spellcheck: 'false', oninput: () => spoken && show(compareDigest(typed.value, spoken.digest)) });
  return card(several ? 'Compare with your copies' : 'Compare with your copy', zone,
    spoken && field('Or enter the digest', typed, 'Get it from the requester in person or by phone. Do not copy it from this page.'), result);
}

/**
 * @param {string} text
 * @param {string} digest
 * @returns {{match: Match, message: Node | null}}
 */
function compareDigest(text, digest) {
  const typed = text.replace(/[\s:]/g, '').toLowerCase();
  if (typed.length < digest.length) return { match: 'none', message: null };
  return typed === digest
    ? { match: 'matches', message: notice('ok', 'The digest matches', 'You have seen no document, so you rely on whoever gave you the digest.') }
    : { match: 'differs', message: notice('bad', 'This is not the digest of the request', 'Ask the requester for it again.') };
}

/**
 * @param {Request} request
 * @param {boolean} indirect true if the signed bytes may hold only a hash of the file, as in a signature format
 * @param {(file: File) => unknown} found
 * @returns {Compare}
 */
export function oneCopy(request, indirect, found) {
  return async ([file], watch) => {
    if (await isDocument(file, request, watch)) {
      await found(file);
      return { match: 'matches', message: notice('ok', 'This is the document', safeText(file.name), ' has the digest that the requester signed.') };
    }
    const hint = indirect
      ? [' The request signs a file in a signature format, which this page cannot compare. Check the hash above, or use ', h('code', {}, 'countersign approve --document FILE'), '.']
      : ' Ask the requester why, before you decide.';
    return { match: 'differs', message: notice('bad', 'This is not the document', safeText(file.name), ' has another digest.', hint) };
  };
}

/**
 * Returns the CSR in a file, or null. A private key that was chosen by mistake, or shares the file, must not leave the page.
 * @param {File} file
 */
async function csrIn(file) {
  if (file.size > LARGEST_CSR) return null;
  const bytes = new Uint8Array(await file.arrayBuffer());
  const pem = /-----BEGIN (NEW )?CERTIFICATE REQUEST-----[^-]+-----END (NEW )?CERTIFICATE REQUEST-----/.exec(decoded(bytes) ?? '');
  if (pem) return utf8(`${pem[0]}\n`);
  // In DER, two sequences open, and the version 0 and the subject follow.
  return /^(30([0-7].|81..|82....)){2}02010030/.test(hex(bytes.subarray(0, 12))) ? bytes : null;
}

/**
 * Compares a certificate with the CSR that asked for it.
 * @param {(csr: Uint8Array) => Promise<{matches: boolean, differences: string[]}>} judge
 * @param {Compare} otherwise for any other file
 * @returns {Compare}
 */
export function csrCopy(judge, otherwise) {
  return async ([file], watch) => {
    const csr = await csrIn(file);
    if (!csr) return otherwise([file], watch);
    const { matches, differences } = await judge(csr);
    if (!matches) {
      return { match: 'differs', message: notice('bad', 'The certificate is not for this CSR', safeText(file.name), ' has another key, or is not valid. Ask the requester why, before you decide.') };
    }
    const verdict = notice(differences.length ? 'info' : 'ok', 'The certificate is for the key of this CSR', safeText(file.name));
    return { match: 'matches', message: h('div', { class: 'stack' }, verdict, warningList(differences)) };
  };
}

/**
 * Compares a file with the hash in a licence or a latest statement.
 * @param {Uint8Array} content the JWS signing input
 * @returns {Compare}
 */
export function packageCopy(content) {
  return async ([file], watch) => {
    const { sha256 } = readJson('licence:form', fromBase64url(fromUtf8(content).split('.')[1] ?? ''));
    return (await hashFile(file, 'SHA-256', watch)) === sha256
      ? { match: 'matches', message: notice('ok', 'This is the package', safeText(file.name), ' has the SHA-256 that is to be signed.') }
      : { match: 'differs', message: notice('bad', 'This is not the package', safeText(file.name), ' has another SHA-256. Ask the requester why, before you decide.') };
  };
}

/**
 * Matches files with entries by name. Several choices add up.
 * @param {BatchEntry[]} entries
 * @param {HTMLElement[]} marks
 * @returns {Compare}
 */
export function batchCopies(entries, marks) {
  /** @type {Map<number, boolean>} */
  const same = new Map();
  return async (files, { signal, onProgress }) => {
    for (const [slot, entry] of entries.entries()) {
      const copies = files.filter((file) => file.name === entry.name);
      if (!copies.length) continue;
      same.set(slot, (await Promise.all(copies.map((file) => isDocument(file, entry, { signal })))).includes(true));
      fill(marks[slot], same.get(slot) ? badge('Matches your copy', 'ok') : badge('Differs from your copy', 'bad'));
      onProgress?.(slot / entries.length);
    }
    const differing = entries.filter((_, slot) => same.get(slot) === false);
    const missing = entries.filter((entry, slot) => !entry.content && !same.has(slot));
    /** @param {BatchEntry[]} some */
    const names = (some) => safeText(some.slice(0, 5).map((entry) => entry.name).join(', ') + (some.length > 5 ? ` and ${some.length - 5} more` : ''));
    if (differing.length) return { match: 'differs', message: notice('bad', 'Not all copies match', 'These differ: ', names(differing)) };
    const title = `Your copies match ${same.size} of ${entries.length} entries`;
    return missing.length
      ? { match: 'differs', message: notice('warn', title, 'Add your copies of ', names(missing)) }
      : { match: 'matches', message: notice('ok', title) };
  };
}
