// Pairs the entries of a batch with the approver's own files, as CopyPairing.java does. An entry with a signed directory is compared
// only with the file at that path. Any other is compared with the files of its name, each of which stands for only one file.
import { BAD_DIRECTORY, compareCopy, printable, shortName } from './copy.js';
import { SIGNATURE_BYTES } from './derive.js';
import { hashFile } from './digest.js';
import { FORMATS } from './formats.js';
import { fileOf, isDirectory, pathOf, statedFile } from './subject.js';

/** @import {Finding, Wanted} from './copy.js' */
/** @import {Watch} from './digest.js' */
/** @typedef {File & {path?: string}} Copy `path` starts below the chosen folder; a file that was chosen alone has none */
/** @typedef {{copy?: Copy, finding: Finding}} Pair */

/** @type {WeakMap<Copy, string>} */
const hashes = new WeakMap();

/** @param {Copy} copy */
const placeOf = (copy) => printable(copy.path ?? copy.name).normalize();

/**
 * Leaves out the files that an approver may have taken from the requester, as IndexFollower.java does: those in `signed`, in dnf's
 * `repodata` and in apt's `dists`. @param {Copy[]} copies
 */
export function ownCopies(copies) {
  const aptRoots = new Set(copies.map(placeOf).flatMap((path) =>
    [...path.matchAll(/(?<=^|\/)(pool\/|dists\/(?=(.*\/)?Release$))/gi)].map(({ index }) => path.slice(0, index))));
  const inApt = (/** @type {string} */ path) => [...path.matchAll(/(?<=^|\/)dists\//gi)].some(({ index }) => aptRoots.has(path.slice(0, index)));
  return copies.filter((copy) => !/^signed\/|(^|\/)repodata\//i.test(placeOf(copy)) && !inApt(placeOf(copy)));
}

/** Returns a function that finds a copy by its path from the directory of another. @param {Copy[]} copies */
export function neighbours(copies) {
  const byPath = new Map(copies.map((copy) => [placeOf(copy), copy]));
  return (/** @type {Copy} */ other, /** @type {string} */ path) => byPath.get(placeOf(other).replace(/[^/]*$/, '') + path.normalize());
}

/** @param {Wanted} entry */
export const hasSignedPath = (entry) => statedFile(entry)?.parameters.directory !== undefined;

/** @template T @param {T[]} all @param {(one: T) => string} keyOf */
export function grouped(all, keyOf) {
  /** @type {Map<string, T[]>} */
  const groups = new Map();
  for (const one of all) {
    const key = keyOf(one);
    if (!groups.get(key)?.push(one)) groups.set(key, [one]);
  }
  return groups;
}

/** Adds a choice of files. They replace earlier ones of their names, so that a file chosen twice counts once. @param {Copy[]} earlier @param {Copy[]} chosen */
export function withChoice(earlier, chosen) {
  const names = new Set(chosen.map(({ name }) => name));
  return [...earlier.filter(({ name }) => !names.has(name)), ...chosen];
}

/** Returns a function that finds the files which an entry names. @param {Copy[]} copies @returns {(entry: Wanted) => Copy[]} */
export function copyIndex(copies) {
  const sorted = copies.toSorted((one, other) => (placeOf(one) < placeOf(other) ? -1 : 1));
  const byPath = grouped(sorted, placeOf);
  const [byName, byShortName] = [printable, shortName].map((spell) => grouped(sorted, ({ name }) => spell(name).normalize()));
  return (entry) => {
    if (hasSignedPath(entry)) return byPath.get(pathOf(entry).normalize()) ?? [];
    if (entry.subject) return byName.get(entry.subject.name.normalize()) ?? [];
    const { name, format } = fileOf(entry);
    return [...(byName.get(entry.name.normalize()) ?? []), ...((format && byShortName.get(name.normalize())) || [])];
  };
}

/**
 * Returns the paths of the copies that no entry names, since matching entries do not show that a release is complete. Hidden files are
 * left out, as in a signing list. Call it after pairCopies, which hashes the files of one name. @param {Wanted[]} entries @param {Copy[]} copies
 */
export function omittedCopies(entries, copies) {
  const copiesOf = copyIndex(copies);
  const named = new Set(entries.flatMap((entry) => {
    const exact = copiesOf(entry).filter((copy) => hashes.get(copy) === (fileOf(entry).sha256 || entry.digest));
    return exact.length ? exact : copiesOf(entry);
  }));
  return copies.filter((copy) => !named.has(copy)).map(placeOf).filter((path) => !`/${path}`.includes('/.')).sort();
}

/** Names the kind of an entry's signature. A file has one entry of each kind in a batch. @param {Wanted} entry */
function kindOf(entry) {
  const { name, format, parameters } = fileOf(entry);
  const terms = Object.entries(parameters).filter(([key]) => key !== 'time').sort();
  return JSON.stringify([name.normalize(), entry.alg, format, terms, format === 'minisign' && entry.size === SIGNATURE_BYTES]);
}

/**
 * Returns the best result among some files. Those with the stated hash come first, so that many files of one name stay cheap.
 * @param {Wanted} entry @param {Copy[]} copies @param {import('./copy.js').Comparing} watch @returns {Promise<Pair | undefined>}
 */
async function bestOf(entry, copies, watch) {
  const { sha256, format, parameters: { directory = '.' } } = fileOf(entry);
  if (!isDirectory(directory)) return { finding: BAD_DIRECTORY };
  const likely = copies.filter((copy) => hashes.get(copy) === (sha256 || entry.digest));
  const ordered = [...new Set([...likely, ...copies])];
  /** @type {Pair | undefined} */
  let best;
  // An RPM's header may be signed as an OpenPGP file of its own, whose hash is not the package's.
  const byHash = sha256 && FORMATS[format]?.coversEveryByte && !copies[0]?.name.endsWith('.rpm');
  for (const copy of byHash ? ordered.slice(0, 1) : ordered) {
    watch.signal?.throwIfAborted();
    const finding = await compareCopy(copy, entry, watch);
    if (finding.verdict === 'matches') return { copy, finding };
    if (best?.finding.verdict !== 'differs') best = { copy, finding };
  }
  return best;
}

/**
 * Compares one batch. Returns a pair for each entry that has a copy, and the paths of the copies that a name does not tell apart.
 * @param {Wanted[]} entries @param {ReturnType<typeof copyIndex>} copiesOf @param {import('./copy.js').Comparing} [comparing]
 */
export async function pairCopies(entries, copiesOf, { signal, onProgress, texts, beside } = {}) {
  /** @type {(Pair | undefined)[]} */
  const pairs = [];
  /** @type {Set<Copy>} */
  const ambiguous = new Set();
  /** The copies that are taken, by kind of signature. @type {Map<string, Set<Copy>>} */
  const taken = new Map();
  for (const [slot, entry] of entries.entries()) {
    const watch = { signal, texts, beside, onProgress: (/** @type {number} */ part) => onProgress?.((slot + part) / entries.length) };
    const named = copiesOf(entry);
    if (named.length > 1) {
      for (const copy of named) if (!hashes.has(copy)) hashes.set(copy, await hashFile(copy, 'SHA-256', watch));
      if (!hasSignedPath(entry) && named.some((copy) => hashes.get(copy) !== hashes.get(named[0]))) for (const copy of named) ambiguous.add(copy);
    }
    const kind = kindOf(entry);
    const used = taken.get(kind) ?? new Set();
    const pair = await bestOf(entry, hasSignedPath(entry) ? named : named.filter((copy) => !used.has(copy)), watch);
    if (pair?.copy && pair.finding.verdict === 'matches') taken.set(kind, used.add(pair.copy));
    pairs.push(pair);
    watch.onProgress(1);
  }
  // Two rules can give equal entries for one file, so a copy serves again if no other is left over.
  for (const [slot, entry] of entries.entries()) {
    const [named, used] = [copiesOf(entry), taken.get(kindOf(entry))];
    if (pairs[slot]?.finding.verdict === 'matches' || !used || named.some((copy) => !used.has(copy))) continue;
    const pair = pairs[slot] = await bestOf(entry, named, { signal, texts, beside });
    if (pair?.copy && pair.finding.verdict === 'matches') ambiguous.add(pair.copy);
  }
  return { pairs, ambiguous: [...ambiguous].map(placeOf) };
}
