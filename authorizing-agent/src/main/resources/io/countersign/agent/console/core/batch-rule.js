// Keeps an approval of files to files. BatchRule.java and ComparedOnly.java decide the same for the terminal.
import { claimOf } from './release.js';
import { FILE_PURPOSES } from './subject.js';

/** @import {BatchEntry} from './request.js' */

/** The certifications, bindings and revocations (RFC 9580, section 5.2.1). */
const VERSION_3_TYPES = [0x10, 0x11, 0x12, 0x13, 0x18, 0x19, 0x1f, 0x20, 0x28, 0x30];

/** Returns true if the bytes end in the trailer of a key signature that states its length. @param {DataView} hashed @param {number} version */
function hasCountedTrailer(hashed, version) {
  const end = hashed.byteLength - (version === 5 ? 10 : 6);
  if (end < 0 || hashed.getUint8(end) !== version || hashed.getUint8(end + 1) !== 0xff) return false;
  const length = hashed.getInt32(hashed.byteLength - 4);
  return length >= 6 && length < end && hashed.getUint8(end - length) === version && hashed.getUint8(end - length + 1) >= 0x10;
}

/** Any five bytes can be a version 3 trailer, so the bytes must also begin with a key packet. @param {DataView} hashed */
function hasVersion3Trailer(hashed) {
  const end = hashed.byteLength - 5;
  if (end <= 0 || !VERSION_3_TYPES.includes(hashed.getUint8(end))) return false;
  if (hashed.getUint8(0) === 0x99) return 3 + hashed.getUint16(1) <= end && hashed.getUint8(3) >= 2 && hashed.getUint8(3) <= 6;
  return [0x9a, 0x9b].includes(hashed.getUint8(0)) && 5 + hashed.getUint32(1) <= end;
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
 * Returns true if a comparison can confirm an entry. Certificates and the like pass only in a batch without files, and only if a
 * copy holds all of their bytes.
 * @param {BatchEntry} entry @param {boolean} forFiles as {@link isForFiles} @param {string} [format] that of the entry's match, if it has one
 */
export const isComparable = (entry, forFiles, format = 'raw') => !signsKey(entry) && (FILE_PURPOSES.includes(entry.purpose) || (!forFiles && format === 'raw'));
