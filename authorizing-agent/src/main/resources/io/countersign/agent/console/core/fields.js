// Reads numbers from a part of a binary file.
import { check } from './errors.js';

/** @type {(holds: unknown, fault: string) => asserts holds} */
export const requireIntact = (holds, fault) => check(holds, 'file', fault);

/** @param {import('./bytes.js').Bytes} bytes */
export function fieldsIn(bytes, bigEndian = false) {
  /** Reads an unsigned number. @param {number} at */
  function number(at, length = 4) {
    requireIntact(at >= 0 && at + length <= bytes.length, 'it is damaged or cut');
    let value = 0;
    for (let i = 0; i < length; i++) value = value * 256 + bytes[at + (bigEndian ? i : length - 1 - i)];
    return value;
  }
  return { bytes, number };
}

/** @param {Blob} file @param {number} start @param {number} length */
export function partOf(file, start, length) {
  requireIntact(start + length <= file.size, 'it is damaged or cut');
  return file.slice(start, start + length);
}

/** @param {Blob} blob */
export const bytesOf = async (blob) => new Uint8Array(await blob.arrayBuffer());

/** @param {Blob} blob */
export const fieldsOf = async (blob, bigEndian = false) => fieldsIn(await bytesOf(blob), bigEndian);

/** Reads the first strings of SSH's encoding. @param {import('./bytes.js').Bytes} bytes @param {number} count */
export function sshStrings(bytes, count) {
  const strings = [];
  let at = 0;
  while (strings.length < count && at + 4 <= bytes.length) {
    const end = at + 4 + new DataView(bytes.buffer, bytes.byteOffset).getUint32(at);
    if (end > bytes.length) break;
    strings.push(bytes.subarray(at + 4, (at = end)));
  }
  return { strings, rest: bytes.subarray(at) };
}
