// Lists the entries of batches, and compares each with the approver's own copy of the file. A batch is one request for several
// documents, its entries. Those that need attention are all listed, and the rest is folded.
import { isComparable, mayBeHash } from '../core/batch-rule.js';
import { FORMATS } from '../core/formats.js';
import { copyIndex, grouped, hasSignedPath, neighbours, omittedCopies, ownCopies, pairCopies, withChoice } from '../core/pairing.js';
import { seenOf, weakest } from '../core/seen.js';
import { FILE_PURPOSES, fileOf, pathOf, statedFile } from '../core/subject.js';
import { fill, h, safeText } from '../ui/dom.js';
import { notice } from '../ui/parts.js';
import { matches, rowView } from './batch-row.js';
import { counted, summaryTable } from './batch-summary.js';
import { inTerminal } from './copies.js';
import { folded } from './document.js';

/** @import {Wanted} from '../core/copy.js' */
/** @import {Row} from './batch-row.js' */
/** @import {Compare, Result} from './copies.js' */
/** @import {Review} from './document.js' */

/** The number of entries that are described without a click, and the length of a list that starts unfolded. */
const UNFOLDED = 20;
const NAMED_IN_VERDICT = 5;

/**
 * Returns true if a match does not settle an entry. A copy confirms only a part of a certificate. And if the copy is itself the bytes
 * to be signed, a harmless name could hide, say, an OpenPGP revocation of the signing key, which the signature would make valid.
 * @param {Row} row
 */
const needsReading = ({ entry, finding, notable }) => finding?.verdict === 'matches' &&
  (!FILE_PURPOSES.includes(entry.purpose) || mayBeHash(entry, finding) ||
    (notable && (FORMATS[finding.format]?.group === 'raw' || 'attributes' in finding.parameters)));

/** @param {Row} row */
const isException = (row) => row.finding?.verdict !== 'matches' || row.finding.confirmed === false || needsReading(row);

/**
 * @typedef {{omitted: string[], setAside: boolean}} Unused `omitted` has the paths of the copies that no entry names;
 *   `setAside` is true if some chosen files do not count, because they may be the requester's
 */

/** @param {Row[]} rows */
function names(rows) {
  const paths = [...new Set(rows.map(({ entry }) => pathOf(entry)))];
  return paths.length > NAMED_IN_VERDICT ? `${counted(rows.length, 'entry', 'entries')}, all listed below` : safeText(paths.join(', '));
}

/**
 * Returns the result for all rows. A comparison is complete only if a copy confirms every entry, since the approver relies on it.
 * @param {string} id @param {Row[]} rows @param {Unused} unused @returns {Result}
 */
function resultOf(id, rows, { omitted, setAside }) {
  const [same, other, unknown, without] = ['matches', 'differs', 'unknown', undefined].map((verdict) => rows.filter(({ finding }) => finding?.verdict === verdict));
  if (other.length) return { match: 'differs', message: notice('bad', 'Not all copies match', 'These differ: ', names(other)) };
  const textOf = (/** @type {Row} */ { finding }) => (finding?.verdict === 'unknown' ? finding.text : undefined);
  const indexes = unknown.filter(({ finding }) => finding?.verdict === 'unknown' && finding.index);
  const open = unknown.filter((row) => textOf(row) === undefined && !indexes.includes(row));
  const noFiles = new Set(rows.filter(({ entry, forFiles, finding }) => !isComparable(entry, forFiles, finding?.verdict === 'matches' ? finding.format : undefined)));
  const hashes = same.filter(({ entry, finding }) => finding?.verdict === 'matches' && mayBeHash(entry, finding));
  const missing = without.filter((row) => !noFiles.has(row));
  return {
    texts: [...new Set(unknown.flatMap((row) => textOf(row) ?? []))],
    match: missing.length || unknown.length || noFiles.size || hashes.length ? 'incomplete' : same.length ? 'matches' : 'none',
    message: notice(rows.some(isException) ? 'warn' : 'ok', `Your copies match ${same.length.toLocaleString('en')} of ${rows.length.toLocaleString('en')} entries`,
      same.some(isException) && h('div', {}, 'A match does not settle these, so read them: ', names(same.filter(isException))),
      missing.length > 0 && h('div', {}, 'Add your copies of ', names(missing)),
      missing.some(({ entry }) => hasSignedPath(entry)) && h('div', {}, 'Their paths are signed, so choose the folder at which those paths start.'),
      missing.length > 0 && setAside && h('div', {}, 'Files in signed, dists and repodata may be the requester’s, so they do not count here.'),
      omitted.length > 0 && h('div', {}, `These entries omit ${omitted.length.toLocaleString('en')} of your files, such as `, safeText(omitted.slice(0, NAMED_IN_VERDICT).join(', '))),
      noFiles.size > 0 && h('div', {}, 'These are not files, so no comparison approves them: ', names([...noFiles])),
      hashes.length > 0 && h('div', {}, 'These are signed raw and have the length of a hash, so a signature could stand for other content: ', names(hashes),
        '. Ask the requester to use a format, or to send them one by one.'),
      indexes.length > 0 && h('div', {}, 'These are indexes, which match only once every file that they name is checked: ', names(indexes), '.'),
      open.length > 0 && h('div', {}, 'These cannot be compared: ', names(open), '. Ask the requester to send them one by one.'),
      (indexes.length + open.length > 0 || (missing.length > 0 && setAside)) && inTerminal(id, 'DIR')),
  };
}

/**
 * Returns the list and its summary, with functions that compare files with it and discard the results.
 * @param {string} id
 * @param {{key: string, entries: Wanted[], forFiles: boolean, notable?: number[], describe: (slot: number, full: boolean) => Promise<Review>}[]} batches
 * @param {(result: Result | null) => void} onShown called when a further entry is shown in full, with the result of a finished comparison
 */
export function batchList(id, batches, onShown) {
  /** Each description sends the whole batch, so they go one at a time. @type {Promise<Review> | undefined} */
  let queue;
  let compared = false;
  /** @type {File[]} */
  let copies = [];
  /** @type {string[]} */
  let ambiguous = [];
  /** @type {Unused} */
  let unused = { omitted: [], setAside: false };
  /** @type {Row[][]} */
  const groups = batches.map(({ key, entries, forFiles, notable = [], describe }) => entries.map((entry, slot) => ({
    key, slot, entry, forFiles, notable: notable.includes(slot), shown: false,
    describe: (full) => (queue = Promise.allSettled([queue]).then(() => describe(slot, full))),
  })));
  const rows = groups.flat();
  const short = rows.length <= UNFOLDED;
  const [summary, lists] = [h('div'), h('div', { class: 'stack' })];

  /** @param {Row[]} some */
  const listOf = (some) => h('ol', { class: 'entries' }, some.map((row) => {
    row.view ??= rowView(row, () => onShown(compared ? resultOf(id, rows, unused) : null));
    row.view.update();
    return row.view.element;
  }));

  /** Builds the rows only when they are opened, since a release can have 16,000. @param {string} key @param {Row[]} some */
  function foldedList(key, some) {
    const body = h('div', {}, short && listOf(some));
    const details = folded(`Key ${key}: ${counted(some.length, 'entry', 'entries')}, ${compared ? 'matching' : 'not yet compared'}`, body);
    return Object.assign(details, { open: short, ontoggle: () => details.isConnected && !body.firstChild && fill(body, listOf(some)) });
  }

  function arrange() {
    const readable = rows.filter((row) => !matches(row) && row.entry.content && (short || ['', 'raw'].includes(fileOf(row.entry).format))).slice(0, UNFOLDED);
    const leading = new Set(rows.filter(compared || short ? isException : (row) => row.shown || readable.includes(row)));
    const byKey = (/** @type {Row[]} */ some) => [...grouped(some, ({ key }) => key)];
    fill(summary, summaryTable(rows));
    fill(lists,
      byKey([...leading].sort((one, other) => Number(!one.finding) - Number(!other.finding)))
        .map(([key, some]) => [batches.length > 1 && h('h3', { class: 'part' }, `Key ${key}`), listOf(some)]),
      batches.map(({ key, entries }) => !entries.length && h('p', { class: 'muted' }, `The coordinator no longer has the list for key ${key}.`)),
      byKey(rows.filter((row) => !leading.has(row))).map(([key, some]) => foldedList(key, some)),
      rows.some((row) => statedFile(row.entry) && !matches(row)) && h('p', { class: 'muted small' }, 'Each file is as the requester states it, until your copy matches.'));
    for (const row of [...readable, ...rows.filter(needsReading)]) row.view?.unfold();
  }

  /** @param {File[]} files @param {Awaited<ReturnType<typeof pairCopies>>[]} found for each batch */
  function record(files, found) {
    copies = files;
    compared = files.length > 0;
    ambiguous = [...new Set(found.flatMap((one) => one.ambiguous))];
    groups.forEach((group, at) => group.forEach((row) => Object.assign(row, found[at]?.pairs[row.slot] ?? { copy: undefined, finding: undefined })));
    arrange();
  }

  /** Compares the files, and those chosen earlier. @type {Compare} */
  async function compare(files, { signal, onProgress, texts }) {
    compared = false;
    const all = withChoice(copies, files);
    const own = ownCopies(all);
    const [copiesOf, beside] = [copyIndex(own), neighbours(own)];
    const found = [];
    for (const [at, { entries }] of batches.entries()) {
      found.push(await pairCopies(entries, copiesOf, { signal, texts, beside, onProgress: (part) => onProgress?.(Math.floor(100 * (at + part) / batches.length) / 100) }));
    }
    signal?.throwIfAborted();
    record(all, found);
    unused = { omitted: omittedCopies(rows.map(({ entry }) => entry), own), setAside: own.length < all.length };
    return resultOf(id, rows, unused);
  }

  arrange();
  return {
    summary,
    element: lists,
    compare,
    forget: () => record([], []),
    warnings: () => (ambiguous.length === 0 ? [] : [`no path is signed, so these files could be exchanged or repeated unnoticed: ${ambiguous.join(', ')}. ` +
      'The requester can sign paths with a signing list']),
    /** Returns how the approver examined one batch, as a level of core/seen.js. @param {number} at */
    seen: (at) => weakest(groups[at].map((row) => seenOf(row.entry, matches(row), row.shown))),
  };
}
