// Compares a request with the approver's own files. They are read in this page; only a CSR is sent to the server.
import { hex, utf8 } from '../core/bytes.js';
import { compareCopy, needsCopy } from '../core/copy.js';
import { trustedComment } from '../core/derive.js';
import { FORMATS } from '../core/formats.js';
import { fill, h, safeText } from '../ui/dom.js';
import { droppedFiles, folderButton } from '../ui/folder.js';
import { keepingFocus } from '../ui/list.js';
import { forgetMismatch, mismatchOf, rememberMismatch } from '../ui/mismatches.js';
import { button, card, copyable, errorNotice, facts, field, notice } from '../ui/parts.js';
import { decoded, sentence, warningList } from './document.js';

/** @import {Request} from '../core/request.js' */
/** @import {Finding, Wanted} from '../core/copy.js' */
/** @typedef {'none' | 'matches' | 'typed' | 'differs' | 'incomplete'} Match `none` also if a file cannot be compared; `typed` for a digest */
/** @typedef {{match: Match, message: Node | null, confirmed?: boolean, texts?: string[]}} Result
 *   `confirmed` as in a finding; `texts` are the requester's own, which the approver must confirm before their files match */
/** @typedef {(files: File[], watch: import('../core/copy.js').Comparing) => Promise<Result>} Compare */

const LARGEST_CSR = 64 << 10;
const ASK_WHY = 'Ask the requester why, before you decide.';

/** The rest of the sentence after a matching file's name, for the purposes that have no format. @type {Record<string, string>} */
const COVERED = {
  licence: 'has the SHA-256 that is to be signed. It confirms none of the other terms, so read them.',
  ssh: 'is the public key that this certificate is for, on the terms shown. It confirms none of them, so read them.',
};

/** The word for the approver's file, by purpose; otherwise it is a document. @type {Record<string, string>} */
const NOUNS = { licence: 'package', ssh: 'key' };

/**
 * Makes the card that takes files, whether chosen or dropped anywhere on the page. For several files, it is a part of the summary.
 * @param {{id: string, compare: Compare, forget?: () => void, several: boolean, csr: boolean, spoken: Request | null, onMatch: (match: Match, confirmed?: boolean) => void, signal: AbortSignal}} options
 *   `id` is that of the request or release; `spoken` is a request whose digest may be typed instead
 */
export function copiesCard({ id, compare, forget, several, csr, spoken, onMatch, signal }) {
  const result = h('div', { class: 'stack', 'aria-live': 'polite' });
  /** @type {HTMLInputElement} */
  const input = h('input', { type: 'file', class: 'sr-only', multiple: several, onchange: () => take([...(input.files ?? [])]) });
  const zone = h('label', { class: 'drop' }, input,
    h('span', {}, h('strong', {}, several ? 'Choose your copies' : 'Choose your copy'), several ? ' or drop their folder here' : ' or drop it here'),
    h('span', { class: 'muted small' }, csr ? 'A certificate request (CSR) is sent to this server. Other files stay on this device.' : 'Files stay on this device.'));
  let turn = new AbortController();
  /** The signed texts that the approver has confirmed. @type {Set<string>} */
  const texts = new Set();

  /** @param {Result} outcome */
  function show({ match, message, confirmed }) {
    // A file that cannot be compared says nothing against an earlier one that differed.
    if (match === 'none' && mismatchOf(id) !== undefined) {
      recall();
      if (message) result.prepend(message);
      return;
    }
    if (match === 'differs') rememberMismatch(id, message);
    if (match === 'matches' || match === 'typed') forgetMismatch(id);
    const undo = ['differs', 'incomplete'].includes(match) && h('div', {}, button('Forget this comparison', () => {
      turn.abort();
      forget?.();
      forgetMismatch(id);
      show({ match: 'none', message: null });
    }));
    keepingFocus(() => fill(result, message, undo));
    onMatch(match, confirmed);
  }

  /** Shows the last comparison again, if it failed. */
  function recall() {
    const warning = mismatchOf(id);
    if (warning === undefined) return;
    show({ match: 'differs', message: warning ?? notice('bad', 'Your last comparison failed', `What you chose did not match this request. ${ASK_WHY}`) });
  }

  /** @param {File[]} files */
  async function take(files) {
    if (!files.length) return;
    turn.abort();
    const mine = AbortSignal.any([signal, (turn = new AbortController()).signal]);
    const progress = h('progress', { 'aria-label': 'Reading' });
    show({ match: 'incomplete', message: progress });
    /** @type {Result} */
    const outcome = await compare(files, { signal: mine, texts, onProgress: (fraction) => (progress.value = fraction) })
      .catch((error) => ({ match: /** @type {Match} */ ('incomplete'), message: errorNotice(error) }));
    input.value = '';
    if (mine.aborted) return;
    show(outcome);
    result.append(...(outcome.texts ?? []).map((text) => textToConfirm(text, files)));
    result.scrollIntoView({ block: 'nearest' });
  }

  /** Offers to confirm a signed text, and then compares the files again. @param {string} text @param {File[]} files */
  function textToConfirm(text, files) {
    return notice('warn', 'The requester chose this text', h('div', {}, 'Verifiers show it as the signer’s word about the file, and no copy confirms it:'),
      h('p', { class: 'mono' }, safeText(text)), button('Confirm this text', () => {
        texts.add(text);
        return take(files);
      }));
  }

  for (const type of /** @type {const} */ (['dragover', 'dragleave', 'drop'])) {
    addEventListener(type, (event) => {
      if (!event.dataTransfer?.types.includes('Files')) return;
      event.preventDefault();
      zone.classList.toggle('over', type === 'dragover');
      if (type !== 'drop') return;
      if (several) droppedFiles(event.dataTransfer).then(take, (error) => show({ match: 'incomplete', message: errorNotice(error) }));
      else take([...event.dataTransfer.files]);
    }, { signal });
  }
  /** @type {HTMLInputElement} */
  const typed = h('input', { class: 'mono', autocomplete: 'off', spellcheck: 'false', oninput: () => spoken && show(compareDigest(typed.value, spoken.digest)) });
  const element = several ? h('div', { class: 'stack' }, result, h('div', { class: 'row choosing' }, zone, folderButton(take))) : card('Compare with your copy', zone,
    spoken && field('Or enter the digest', typed, 'Get it from the requester in person or by phone. Do not copy it from this page.'), result);
  return { element, show, recall };
}

/**
 * @param {string} text
 * @param {string} digest
 * @returns {Result}
 */
function compareDigest(text, digest) {
  const typed = text.replace(/[\s:]/g, '').toLowerCase();
  if (typed.length < digest.length) return { match: 'none', message: null };
  return typed === digest
    ? { match: 'typed', message: notice('ok', 'The digest matches', 'You have seen no document, so you rely on whoever gave you the digest.') }
    : { match: 'differs', message: notice('bad', 'This is not the digest of the request', 'Ask the requester for it again.') };
}

/**
 * @param {string} id
 * @param {Wanted} wanted
 * @param {(file: File) => unknown} found called if the file is the signed bytes themselves
 * @returns {Compare}
 */
export function oneCopy(id, wanted, found) {
  const noun = NOUNS[wanted.purpose] ?? 'document';
  return async ([file], watch) => {
    const finding = await compareCopy(file, wanted, watch);
    const name = safeText(file.name);
    if (finding.verdict === 'differs') {
      return { match: 'differs', message: notice('bad', `This is not the ${noun}`, name, finding.why ? safeText(`: ${finding.why}.`) : ' is not what the signature would cover.', ` ${ASK_WHY}`) };
    }
    if (finding.verdict === 'unknown' && finding.text !== undefined) {
      return { match: 'incomplete', texts: [finding.text], message: notice('info', 'This file does not match yet', name, `: ${finding.why}.`) };
    }
    if (finding.verdict === 'unknown') {
      const verdict = notice('info', 'This file cannot be compared', name, ` is neither confirmed nor ruled out: ${finding.why}. ${wayOn(wanted)}`);
      return { match: 'none', message: h('div', { class: 'stack' }, verdict, (finding.index || wanted.subject || (wanted.form === 'digest' && wanted.size >= 0)) && inTerminal(id, 'FILE')) };
    }
    const { format, parameters, confirmed } = finding;
    if (format === 'raw') await found(file);
    const also = [...Object.entries(confirmed ? {} : parameters), ...commentOf(finding, wanted)];
    const message = h('div', { class: 'stack' }, notice('ok', `This is the ${noun}`, name, ` ${COVERED[format] ?? FORMATS[format].covered}`),
      wanted.subject && !confirmed && notice('warn', 'Your copy does not confirm the stated size and SHA-256', 'The requester’s file may be only a part of yours, or differ in what is not signed.'),
      also.length > 0 && facts(also.map(([label, value]) => [sentence(label), safeText(value)])));
    return { match: 'matches', confirmed, message };
  };
}

/** Returns the label and text of a signed comment, which no subject states. @param {Finding & {verdict: 'matches'}} finding @param {Wanted} wanted */
export const commentOf = ({ parameters }, { content }) => (parameters.part ? [['trusted comment', trustedComment(content) ?? '']] : []);

/** Names the next step after a file that cannot be compared. @param {Wanted} wanted */
function wayOn(wanted) {
  if (wanted.content && !needsCopy(wanted)) return 'You can still decide without it.';
  return wanted.size < 0 ? 'Get the digest from the requester, and enter it above.' : '';
}

/** @param {string} id @param {'FILE' | 'DIR'} copy */
export const inTerminal = (id, copy) => [h('p', {}, 'An approver with a card can compare in a terminal:'), copyable('command', `countersign approve ${id} --document ${copy}`)];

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
      return { match: 'differs', message: notice('bad', 'The certificate is not for this CSR', safeText(file.name), ` has another key, or is not valid. ${ASK_WHY}`) };
    }
    const verdict = notice(differences.length ? 'info' : 'ok', 'The certificate is for the key of this CSR', safeText(file.name));
    return { match: 'matches', message: h('div', { class: 'stack' }, verdict, warningList(differences)) };
  };
}
