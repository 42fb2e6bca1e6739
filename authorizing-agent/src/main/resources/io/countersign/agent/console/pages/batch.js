// Lists the entries of batches, and compares each with the approver's own copy of the file. A batch is one request for several
// documents, its entries. The list omits none, because one approval covers them all.
import { compareCopy, isNamedAfter } from '../core/copy.js';
import { bytesOf } from '../core/fields.js';
import { FORMATS } from '../core/formats.js';
import { seenOf, weakest } from '../core/seen.js';
import { fileOf, statedFile } from '../core/subject.js';
import { fill, h, safeText } from '../ui/dom.js';
import { badge, errorNotice, facts, notice } from '../ui/parts.js';
import { commentOf, inTerminal } from './copies.js';
import { decoded, folded, preview, reviewed, sentence, sizeOf, warningList } from './document.js';
import { fileFacts, fileLine } from './file.js';

/** @import {Finding, Wanted} from '../core/copy.js' */
/** @import {Compare, Result} from './copies.js' */
/** @import {Review} from './document.js' */
/** @typedef {{entry: Wanted, element: HTMLElement, mark: HTMLElement, text: HTMLElement, unfold: () => void, shown: boolean, finding?: Finding}} Row */

/** The number of unmatched entries whose content is described without a click. */
const UNFOLDED = 20;
const SHORT_TEXT_BYTES = 8 << 10;

/** @type {Record<Finding['verdict'], [string, import('../ui/parts.js').Tone]>} */
const MARKS = { matches: ['Matches your copy', 'ok'], unknown: ['Cannot be compared', 'warn'], differs: ['Differs from your copy', 'bad'] };

/** @param {Row} row */
const matches = ({ finding }) => finding?.verdict === 'matches';

/**
 * Returns true if the matching copy is itself the bytes to be signed. Such a row is unfolded despite the match, because a file
 * with a harmless name could hold, say, an OpenPGP revocation of the signing key, which the signature would make valid.
 * @param {Row} row
 */
const isLiteral = ({ finding }) => finding?.verdict === 'matches' && (FORMATS[finding.format]?.group === 'raw' || 'attributes' in finding.parameters);

/** @param {Row[]} rows */
const names = (rows) => safeText(rows.map(({ entry }) => fileOf(entry).name).join(', '));

/** Returns the badge for a row's comparison, with its reason or with the values that the requester chose. @param {Row} row */
function markOf({ entry, finding }) {
  if (!finding) return badge('Not compared');
  const verdict = badge(...MARKS[finding.verdict]);
  if (finding.verdict !== 'matches') return [verdict, ' ', h('span', { class: 'small' }, safeText(sentence(finding.why ?? '')))];
  const { format, parameters, confirmed } = finding;
  const chosen = [...Object.entries(parameters).filter(([name]) => FORMATS[format].choices.includes(name)), ...commentOf(finding, entry)];
  return [verdict, ' ', entry.subject && !confirmed && badge('Stated SHA-256 not confirmed', 'warn'), ' ',
    h('span', { class: 'says muted small' }, safeText([format, ...chosen.map((pair) => pair.join(' '))].join(' · ')))];
}

/**
 * Builds the row of the entry at position `slot`. Unfolding the row fetches a description of its content.
 * @param {Wanted} entry @param {number} slot @param {(full: boolean) => Promise<Review>} describe @param {() => void} onShown
 */
function rowOf(entry, slot, describe, onShown) {
  const { purpose, size, alg, digest, content } = entry;
  const file = fileOf(entry);
  const [mark, text, body] = [h('span', { class: 'verdict' }), h('div'), h('div', { class: 'stack' })];
  const details = content && h('details', {}, h('summary', {}, 'Content'), body);
  details?.addEventListener('toggle', () => {
    if (!details.open || !content) return;
    fill(body, h('p', { class: 'muted' }, 'Reading…'));
    describe(false).then(
      (described) => fill(body, h('p', {}, safeText(sentence(described.title))), warningList(described.warnings),
        reviewed(described, content, () => describe(true), () => {
          row.shown = true;
          onShown();
        })),
      (error) => fill(body, errorNotice(error)));
  });
  const element = h('li', { value: slot + 1 }, h('div', { class: 'row' }, h('strong', {}, safeText(file.name)), mark),
    fileLine(file) || h('div', { class: 'muted small' }, `${purpose} · ${sizeOf(size)}`),
    folded('Details', file.format && fileFacts(file), facts([['Signed digest', h('code', {}, digest)], ['Algorithm', alg]])), text, details);
  /** @type {Row} */
  const row = { entry, element, mark, text, shown: false, unfold: () => details?.toggleAttribute('open', true) };
  return row;
}

/**
 * Compares an entry with each chosen file of its name, and stores the best result in the row.
 * A matching short text is shown, since the entry may hold only its hash.
 * @param {Row} row @param {File[]} files @param {import('../core/digest.js').Watch} watch
 */
async function compareRow(row, files, watch) {
  /** @type {{file: File, finding: Finding}[]} */
  const found = [];
  for (const file of files) if (isNamedAfter(row.entry, file.name)) found.push({ file, finding: await compareCopy(file, row.entry, watch) });
  const [best] = ['matches', 'differs', 'unknown'].flatMap((verdict) => found.filter(({ finding }) => finding.verdict === verdict));
  if (!best) return;
  row.finding = best.finding;
  const text = matches(row) && !row.shown && best.file.size <= SHORT_TEXT_BYTES && decoded(await bytesOf(best.file));
  fill(row.text, text && preview(text));
}

/**
 * Returns the result for all rows. An entry passes only if it matches, or if no file has its name and its whole content is shown.
 * @param {string} id @param {Row[]} rows @returns {Result}
 */
function resultOf(id, rows) {
  const [same, other, open, without] = ['matches', 'differs', 'unknown', undefined].map((verdict) => rows.filter(({ finding }) => finding?.verdict === verdict));
  if (other.length) return { match: 'differs', message: notice('bad', 'Not all copies match', 'These differ: ', names(other)) };
  const [shown, missing] = [true, false].map((wanted) => without.filter((row) => row.shown === wanted));
  return {
    match: missing.length || open.length ? 'incomplete' : same.length ? 'matches' : 'none',
    message: notice(same.length === rows.length ? 'ok' : 'warn', `Your copies match ${same.length} of ${rows.length} entries`,
      missing.length > 0 && h('div', {}, 'Add your copies of ', names(missing)),
      shown.length > 0 && h('div', {}, 'You have no copy of these, so read them below: ', names(shown)),
      open.length > 0 && [h('div', {}, 'These cannot be compared: ', names(open), '. Ask the requester to send them one by one.'), inTerminal(id, 'DIR')]),
  };
}

/**
 * Returns the list, with functions that compare files with it and discard the results.
 * @param {string} id
 * @param {{title?: string, entries: Wanted[], describe: (slot: number, full: boolean) => Promise<Review>}[]} batches
 * @param {(result: Result | null) => void} onShown called when a further entry is shown in full, with the result of a finished comparison
 */
export function batchList(id, batches, onShown) {
  /** Each description sends the whole batch, so they go one at a time. @type {Promise<Review> | undefined} */
  let queue;
  let compared = false;
  /** @type {Row[][]} */
  const groups = batches.map(({ entries, describe }) => entries.map((entry, slot) => rowOf(entry, slot,
    (full) => (queue = Promise.allSettled([queue]).then(() => describe(slot, full))),
    () => onShown(compared ? resultOf(id, rows) : null))));
  const rows = groups.flat();
  const lists = groups.map(() => h('ol', { class: 'entries' }));

  function arrange() {
    const unmatched = rows.filter((row) => !matches(row));
    for (const row of rows) fill(row.mark, markOf(row));
    groups.forEach((group, at) => fill(lists[at], [...group.filter((row) => !matches(row)), ...group.filter(matches)].map((row) => row.element)));
    for (const row of [...unmatched.slice(0, UNFOLDED), ...rows.filter(isLiteral)]) row.unfold();
  }

  /** Matches files with entries by name. Results for files chosen earlier are kept. @type {Compare} */
  async function compare(files, { signal, onProgress }) {
    compared = false;
    for (const [slot, row] of rows.entries()) {
      const watch = { signal, onProgress: (/** @type {number} */ part) => onProgress?.((slot + part) / rows.length) };
      await compareRow(row, files, watch);
      watch.onProgress(1);
    }
    compared = true;
    arrange();
    return resultOf(id, rows);
  }

  function forget() {
    compared = false;
    for (const row of rows) {
      row.finding = undefined;
      fill(row.text);
    }
    arrange();
  }

  arrange();
  const stated = rows.some(({ entry }) => statedFile(entry)) && h('p', { class: 'muted small' }, 'Each file is as the requester states it, until your copy matches.');
  return {
    element: h('div', { class: 'stack' }, stated, batches.map(({ title, entries }, at) =>
      [title && h('h3', { class: 'part' }, title), entries.length ? lists[at] : h('p', { class: 'muted' }, 'The coordinator no longer has the list.')])),
    compare,
    forget,
    /** Returns how the approver examined one batch, as a level of core/seen.js. @param {number} at */
    seen: (at) => weakest(groups[at].map((row) => seenOf(row.entry, matches(row), row.shown))),
  };
}
