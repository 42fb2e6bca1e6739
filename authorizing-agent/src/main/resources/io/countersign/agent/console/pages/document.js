// Shows what a request would sign. Text and grants are read in this page; the node describes the other kinds.
import { base64url, fromBase64 } from '../core/bytes.js';
import { readJson } from '../core/json.js';
import { ADMIN_KEY } from '../core/ring.js';
import { fileOf } from '../core/subject.js';
import { dateTime, fill, h, safeText, size } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { badge, button, facts, notice } from '../ui/parts.js';

/** @import {Bytes} from '../core/bytes.js' */
/** @import {Grant, Signed} from '../core/request.js' */
/** @import {Session} from '../core/session.js' */
/** @typedef {{action: string, text: string, details: string[]}} Change */
/** @typedef {{type: string, label: string, text: string, detail?: boolean}} Item */
/**
 * @typedef {{kind: string, title: string, headline: {kind: string, sentence: string}, changes: Change[], items: Item[],
 *   cut: boolean, warnings: string[], attachments?: string[], copyMatches?: boolean, shown?: boolean, needed?: import('../core/seen.js').Seen,
 *   fingerprints?: string[], notable?: number[]}} Review
 *   `notable` has the slots of a batch's entries whose enclosed bytes mean more than plain text or data;
 *   `shown` is true if it, or all of a plain text, gives the whole meaning of the signed bytes;
 *   `needed` is the least that an approval must state for the key to count it; `fingerprints` are the key's in OpenPGP
 */

const FIRST_LINES = 40;
const FIRST_CHARS = 8000;
const TERMINAL_HINT = / with (--document (DIR|FILE)|inbox REQUEST --output FILE)$/;

/** @type {Record<string, import('../ui/parts.js').Tone>} */
const ACTIONS = { add: 'ok', change: 'info', consequence: 'warn' };

/** @param {string} text */
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** @param {number} bytes */
export const sizeOf = (bytes) => (bytes < 0 ? 'size unknown' : size(bytes));

/** @param {Review} described */
export const headlineOf = ({ headline }) => `${headline.kind}: ${headline.sentence}`;

/** Warns of the keys that a verified request may lose, for when the node describes nothing. @param {Signed} signed */
export function lossWarnings({ request: { loseKeys } }) {
  const keys = loseKeys?.split(',') ?? [];
  const names = [...(keys.includes(ADMIN_KEY) ? [`the admin key ${ADMIN_KEY}`] : []), ...keys.filter((key) => key !== ADMIN_KEY)];
  return names.length > 0 ? [`Accept losing for good: ${names.join(', ')}`] : [];
}

/** The headline of a request that the node has not described. @param {Signed} signed */
export const plainHeadline = (signed) => [...lossWarnings(signed), fileOf(signed.request).name].join('; ');

/** @param {string[]} warnings */
export function warningList(warnings) {
  return warnings.length > 0 && notice('warn', warnings.length === 1 ? 'Warning' : `${warnings.length} warnings`,
    h('ul', { class: warnings.length > 1 ? 'points' : 'plain' }, warnings.map((warning) => h('li', {}, safeText(sentence(warning))))));
}

/**
 * Has the node describe a verified document, with the code of the terminal's sheet.
 * @param {Session} session
 * @param {Signed} signed
 * @param {Bytes | null} content without it, only the headline is of use
 * @param {{full?: boolean, entry?: number, copy?: string, withKey?: boolean}} [options]
 * @returns {Promise<Review>}
 */
export async function review(session, { id, text, request }, content, options = {}) {
  /** @param {string} part */
  const crlPart = async (part) => {
    const answer = content && request.purpose === 'crl' && await session.calls.find(`/v1/inbox/${id}/${part}`);
    return answer ? readJson('api', answer) : {};
  };
  const [{ crl }, { certificates }] = await Promise.all([crlPart('crl'), crlPart('revoked')]);
  const previous = crl && base64url(fromBase64(crl));
  const body = { request: text, content: content ? base64url(content) : undefined, ...options };
  /** @type {Review} */
  let described = await session.post('/api/review', { ...body, previous, certificates }).catch(async (error) => {
    if (error.status !== 413 || !(previous || certificates)) throw error;
    const alone = await session.post('/api/review', body);
    return { ...alone, warnings: ['it is too large to compare with the last CRL here: use countersign inbox', ...alone.warnings] };
  });
  if (described.attachments?.length) {
    described = await session.post('/api/review', { ...body, attachments: await policyTexts(session, described.attachments) });
  }
  return { ...described, title: described.title.replace(TERMINAL_HINT, ''), warnings: described.warnings.map((warning) => warning.replace(TERMINAL_HINT, '')) };
}

/**
 * Fetches the policies that a record names, as far as the coordinator has them. The node checks their hashes.
 * @param {Session} session
 * @param {string[]} hashes
 */
async function policyTexts(session, hashes) {
  /** @type {Record<string, string>} */
  const texts = {};
  for (const hash of hashes) {
    const answer = await session.calls.find(`/v1/attachments/${hash}`);
    if (answer) texts[hash] = base64url(fromBase64(JSON.parse(new TextDecoder().decode(answer)).content));
  }
  return texts;
}

/**
 * @param {Review} described
 * @param {Bytes} content
 * @param {() => Promise<Review>} inFull
 * @param {() => void} [onShown] called once the whole meaning of the content is on the page
 * @returns {HTMLElement}
 */
export function reviewed(described, content, inFull, onShown) {
  const text = described.kind === 'text' ? decoded(content) : null;
  if (text !== null) return preview(text, described.shown ? onShown : undefined);
  if (described.shown) onShown?.();
  const details = described.items.filter((item) => item.detail);
  const element = h('div', { class: 'stack' }, changeList(described.changes), itemList(described.items.filter((item) => !item.detail)),
    details.length > 0 && folded('Technical details', itemList(details)),
    described.kind === 'binary' && h('p', { class: 'muted' }, 'It cannot be shown. Download it, or compare it with your own copy.'),
    described.cut && leftOut('Not everything is shown.', async () => {
      const all = await inFull();
      keepingFocus(() => fill(element, warningList(all.warnings.slice(described.warnings.length)), reviewed(all, content, inFull, onShown)));
    }));
  return element;
}

/**
 * @param {string} what
 * @param {() => unknown} showAll
 */
function leftOut(what, showAll) {
  return h('div', { class: 'row' }, button('Show all', showAll), h('strong', {}, what));
}

/** @param {string} title @param {...import('../ui/dom.js').Child} children */
export const folded = (title, ...children) => h('details', { class: 'folded' }, h('summary', {}, title), h('div', { class: 'stack' }, ...children));

/** @param {Change[]} changes */
export function changeList(changes) {
  return changes.length > 0 && h('ul', { class: 'changes' }, changes.map(({ action, text, details }) =>
    h('li', {}, badge(action === 'consequence' ? 'Effect' : sentence(action), ACTIONS[action] ?? 'bad'),
      h('div', {}, h('strong', {}, safeText(sentence(text))), details.map((line) => h('div', { class: 'muted' }, safeText(line)))))));
}

/** @param {Item[]} items */
function itemList(items) {
  /** @type {Item[][]} */
  const runs = [];
  items.forEach((item, at) => (item.type === 'field' && items[at - 1]?.type === 'field' ? runs.at(-1)?.push(item) : runs.push([item])));
  return runs.map((run) => {
    if (run[0].type === 'field') return facts(run.map(({ label, text }) => [safeText(sentence(label)), safeText(text)]));
    return run[0].type === 'text' ? quoted(run[0].text) : h('p', {}, safeText(run[0].text));
  });
}

/** @param {string} text */
const quoted = (text) => h('pre', { class: 'quoted' }, safeText(text, { multiline: true }));

/**
 * Returns the text of a document in UTF-8, or in UTF-16 with a byte order mark; null for other bytes.
 * @param {Bytes} content
 */
export function decoded(content) {
  const mark = (content[0] << 8) | content[1];
  try {
    const text = new TextDecoder({ 0xfffe: 'utf-16le', 0xfeff: 'utf-16be' }[mark] ?? 'utf-8', { fatal: true }).decode(content);
    return text.includes('\0') ? null : text;
  } catch {
    return null;
  }
}

/** @param {string} text @param {() => void} [onShown] called once none of it is left out */
export function preview(text, onShown) {
  const start = text.slice(0, FIRST_CHARS).split('\n', FIRST_LINES).join('\n');
  const rest = text.slice(start.length).trimEnd().length;
  /** @type {HTMLElement} */
  const element = h('div', { class: 'stack' }, text ? quoted(start) : h('p', { class: 'muted' }, 'The document is empty.'),
    rest > 0 && leftOut(`${rest.toLocaleString('en')} more characters are not shown.`, () => {
      keepingFocus(() => fill(element, quoted(text)));
      onShown?.();
    }));
  if (!rest) onShown?.();
  return element;
}

/** @param {Grant} grant */
export function grantTerms(grant) {
  return facts([
    ['Who', grant.requester], ['Key', grant.key], ['May sign', grant.purposes.join(', ')],
    ['How many', `Up to ${grant.count.toLocaleString('en')} documents`],
    ['From', dateTime(grant.notBefore)], ['Until', dateTime(grant.notAfter)],
  ]);
}

/**
 * Offers the verified bytes as an attachment. Its type and file name keep a browser from running it.
 * @param {string} name
 * @param {Bytes} content
 * @param {AbortSignal} signal
 */
export function downloadLink(name, content, signal) {
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  signal.addEventListener('abort', () => URL.revokeObjectURL(href));
  const inert = /\.(txt|pdf|json|csv|md|der|pem|zip|gz|xz|tar|tgz|bin)$/i.test(name);
  return h('a', { class: 'button', href, download: inert ? name : `${name}.bin` }, 'Download');
}
