// Checks that a checksum list to be signed, such as SHA256SUMS, names only files that an earlier release (the previous round)
// signed, as PreviousRound.java does. A requester can state any SHA-256 for a file, so a line counts only if the approver's own
// copy has that hash, and yields the bytes that were signed then.
import { compareSigned } from './copy.js';
import { hashFile } from './digest.js';
import { copyIndex } from './pairing.js';

/** @import {Wanted} from './copy.js' */
/** @import {Watch} from './digest.js' */
/** @typedef {{number: number, sha256: string, name: string}} Line a line without a checksum has its whole text as `name` */

const FORMS = [/^(?<hash>[0-9a-fA-F]{64}) [ *]?(?<name>.+)$/, /^SHA256 \((?<name>.+)\) = (?<hash>[0-9a-fA-F]{64})$/];
const LONGEST_LIST_BYTES = 256 << 10;

/** Reads the output of sha256sum, with or without --tag. Returns no lines if none has a checksum. @param {string} text @returns {Line[]} */
export function checksumLines(text) {
  const lines = text.split(/\r?\n/).flatMap((row, at) => {
    const { hash = '', name = row } = FORMS.map((form) => form.exec(row)?.groups).find(Boolean) ?? {};
    return row.trim() ? [{ number: at + 1, sha256: hash.toLowerCase(), name }] : [];
  });
  return lines.some(({ sha256 }) => sha256) ? lines : [];
}

/** Yields the files that match an entry. @param {File[]} files @param {Wanted[]} entries @param {Watch} watch */
async function* matching(files, entries, watch) {
  const copiesOf = copyIndex(files);
  for (const entry of entries) for (const file of copiesOf(entry)) if ((await compareSigned(file, entry, watch)).verdict === 'matches') yield file;
}

/**
 * Returns each checksum list that is to be signed, with its lines that are not files of the earlier round.
 * @param {File[]} files the approver's @param {Wanted[]} asked @param {Wanted[]} signed @param {Watch} watch
 */
export async function checkLists(files, asked, signed, watch) {
  /** @type {Map<string, {name: string, lines: Line[]}>} */
  const lists = new Map();
  for await (const file of matching(files.filter(({ size }) => size <= LONGEST_LIST_BYTES), asked, watch)) {
    const text = await file.text();
    const lines = checksumLines(text);
    if (lines.length) lists.set(`${file.name}/${text}`, { name: file.name, lines });
  }
  const known = new Set();
  for await (const file of matching(lists.size ? files : [], signed, watch)) known.add(`${await hashFile(file, 'SHA-256', watch)}/${file.name.normalize()}`);
  return [...lists.values()].map(({ name, lines }) =>
    ({ name, count: lines.length, unverified: lines.filter((line) => !known.has(`${line.sha256}/${line.name.normalize().split('/').at(-1)}`)) }));
}
