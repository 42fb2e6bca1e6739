// Keeps an approval of files to files. BatchRule.java and ComparedOnly.java decide the same for the terminal.
import { FORMATS } from './formats.js';
import { claimOf } from './release.js';
import { FILE_PURPOSES } from './subject.js';

/** @import {BatchEntry} from './request.js' */

/** The types of signature that cover a key and a user ID or attribute (RFC 9580, section 5.2.1). */
const OVER_USER_ID = [0x10, 0x11, 0x12, 0x13, 0x30];
/** The types that cover only a key, or a key and a subkey. */
const OVER_KEYS = [0x18, 0x19, 0x1f, 0x20, 0x28];
/** The types below this one are signatures over files. */
const LOWEST_KEY_TYPE = 0x10;
/** The first byte of a hashed key packet of version 4 or lower, which a length of two bytes follows. */
const SHORT_KEY_TAG = 0x99;
/** The same for the versions 5 and 6, with a length of four bytes. */
const LONG_KEY_TAGS = [0x9a, 0x9b];
const HASH_LENGTHS = [20, 28, 32, 48, 64];

/** Returns true if the bytes end in the trailer of a key signature that states its length. @param {DataView} hashed @param {number} version */
function hasCountedTrailer(hashed, version) {
  const end = hashed.byteLength - (version === 5 ? 10 : 6);
  if (end < 0 || hashed.getUint8(end) !== version || hashed.getUint8(end + 1) !== 0xff) return false;
  const length = hashed.getInt32(hashed.byteLength - 4);
  return length >= 6 && length < end && hashed.getUint8(end - length) === version && hashed.getUint8(end - length + 1) >= LOWEST_KEY_TYPE;
}

/** Returns the position after the key packet at `start`, or -1 if none fits there. @param {DataView} hashed @param {number} start @param {number} end */
function afterKey(hashed, start, end) {
  if (start >= end) return -1;
  const tag = hashed.getUint8(start);
  let after = -1;
  if (tag === SHORT_KEY_TAG && (start > 0 || (hashed.getUint8(3) >= 2 && hashed.getUint8(3) <= 6))) after = start + 3 + hashed.getUint16(start + 1);
  if (LONG_KEY_TAGS.includes(tag)) after = start + 5 + hashed.getUint32(start + 1);
  return after <= end ? after : -1;
}

/** Any five bytes can be a version 3 trailer, so the rest must be what its type covers. Any bytes can be a user ID. @param {DataView} hashed */
function hasVersion3Trailer(hashed) {
  const end = hashed.byteLength - 5;
  const next = afterKey(hashed, 0, end);
  if (next < 0) return false;
  const type = hashed.getUint8(end);
  return OVER_USER_ID.includes(type) || (OVER_KEYS.includes(type) && (next === end || afterKey(hashed, next, end) === end));
}

/** Returns true if the name, subject or bytes are those of a signature over an OpenPGP key. @param {BatchEntry} entry */
export function signsKey({ name, alg, subject, content }) {
  if (/^OpenPGP key (certification of|signature:) /.test(name) || subject?.format === 'openpgp-key') return true;
  // In OpenPGP an Ed25519 key signs a hash, so its content is never the packets.
  if (!content || alg === 'Ed25519') return false;
  const hashed = new DataView(content.buffer, content.byteOffset, content.byteLength);
  return [4, 5, 6].some((version) => hasCountedTrailer(hashed, version)) || hasVersion3Trailer(hashed);
}

/** @param {BatchEntry} entry */
const isCsr = ({ name, purpose, subject }) => purpose === 'csr' || (purpose === 'document' && !subject && name.startsWith('certificate request of '));

/** @param {BatchEntry} entry */
const isAboutKey = (entry) => isCsr(entry) || signsKey(entry);

/** Returns true if a batch is part of a release, or lists a file. @param {{name: string}} request @param {BatchEntry[]} entries */
export const isForFiles = (request, entries) => claimOf(request) !== null || entries.some((entry) => FILE_PURPOSES.includes(entry.purpose) && !isAboutKey(entry));

/** Returns why a batch must not be approved, or ''. @param {{name: string}} request @param {BatchEntry[]} entries */
export function batchObjection(request, entries) {
  const slot = entries.findIndex(isAboutKey);
  if (slot < 0 || !isForFiles(request, entries)) return '';
  return `entry ${slot + 1} is ${isCsr(entries[slot]) ? 'a CSR' : 'a signature over an OpenPGP key'}, ` +
    `which cannot ${claimOf(request) ? 'be part of a release' : 'share a batch with files'}`;
}

/**
 * Returns true if a comparison can confirm an entry. An entry that is not a file passes only if the batch has no files and a copy
 * equals it byte for byte.
 * @param {BatchEntry} entry @param {boolean} forFiles as {@link isForFiles} @param {string} [format] that of the entry's match, if it has one
 */
export const isComparable = (entry, forFiles, format = 'raw') => !signsKey(entry) && (FILE_PURPOSES.includes(entry.purpose) || (!forFiles && format === 'raw'));

/**
 * Returns true if a match's signed bytes are the file itself, and may be a hash that OpenPGP or minisign signs for other content.
 * BareHash.java decides the same.
 * @param {BatchEntry & {onlyRaw?: boolean}} entry @param {{format: string, parameters: Record<string, string>}} match
 */
export const mayBeHash = ({ alg, size, onlyRaw }, { format, parameters }) =>
  alg === 'Ed25519' && !onlyRaw && HASH_LENGTHS.includes(size) && (FORMATS[format]?.group === 'raw' || 'attributes' in parameters);
