// Reads the entries of a ZIP archive, without holding it in memory.
import { latin1 } from './bytes.js';
import { check } from './errors.js';
import { fieldsOf } from './fields.js';

/** @typedef {{name: string, size: number, pieces: () => AsyncIterable<Uint8Array>}} Entry a name has one character for each byte */

const [LOCAL, CENTRAL, END, END_64, LOCATOR_64] = [0x04034b50, 0x02014b50, 0x06054b50, 0x06064b50, 0x07064b50];
const [LOCAL_BYTES, CENTRAL_BYTES, END_BYTES, END_64_BYTES, LOCATOR_BYTES] = [30, 46, 22, 56, 20];
const [STORED, DEFLATED] = [0, 8];
const LARGEST_DIRECTORY = 64 << 20;

/** @type {(holds: unknown) => asserts holds} */
const requireIntact = (holds) => check(holds, 'zip', 'the archive is damaged, or could be read in two ways');

/** @param {Blob} file */
export const isZip = async (file) => file.size >= END_BYTES && [LOCAL, END].includes((await fieldsOf(file.slice(0, 4))).number(0, 4));

/** Finds the central directory, which must end where the end record begins. @param {Blob} file */
async function directoryOf(file) {
  const from = Math.max(0, file.size - END_BYTES - 0xffff - LOCATOR_BYTES);
  const { bytes, number } = await fieldsOf(file.slice(from));
  let at = bytes.length - END_BYTES;
  while (number(at, 4) !== END) at--;
  let [end, size, start] = [from + at, number(at + 12, 4), number(at + 16, 4)];
  if (at >= LOCATOR_BYTES && number(at - LOCATOR_BYTES, 4) === LOCATOR_64) {
    end = number(at - 12, 8);
    const wide = await fieldsOf(file.slice(end, end + END_64_BYTES));
    requireIntact(wide.number(0, 4) === END_64 && [0xffffffff, wide.number(48, 8)].includes(start));
    [size, start] = [wide.number(40, 8), wide.number(48, 8)];
  }
  requireIntact(start + size === end && size <= LARGEST_DIRECTORY);
  return fieldsOf(file.slice(start, end));
}

/** Yields no more than the stated size. @param {Blob} file @param {number} method @param {number[]} place */
async function* inflated(file, method, [size, packed, offset]) {
  const { number } = await fieldsOf(file.slice(offset, offset + LOCAL_BYTES));
  requireIntact(number(0, 4) === LOCAL);
  const start = offset + LOCAL_BYTES + number(26, 2) + number(28, 2);
  const stored = file.slice(start, start + packed).stream();
  const reader = (method === STORED ? stored : stored.pipeThrough(new DecompressionStream('deflate-raw'))).getReader();
  let left = size;
  try {
    for (;;) {
      const read = await reader.read().catch(() => null);
      requireIntact(read);
      if (read.done) break;
      requireIntact((left -= read.value.length) >= 0);
      yield read.value;
    }
    requireIntact(left === 0);
  } finally {
    await reader.cancel().catch(() => {});
  }
}

/** Lists the entries in the order of the central directory. @param {Blob} file @returns {Promise<Entry[]>} */
export async function entriesOf(file) {
  const { bytes, number } = await directoryOf(file);
  const entries = [];
  for (let at = 0; at < bytes.length;) {
    const method = number(at + 10, 2);
    const encrypted = number(at + 8, 2) & 1;
    requireIntact(number(at, 4) === CENTRAL && !encrypted && [STORED, DEFLATED].includes(method));
    const extra = at + CENTRAL_BYTES + number(at + 28, 2);
    const comment = extra + number(at + 30, 2);
    let place = [number(at + 24, 4), number(at + 20, 4), number(at + 42, 4)];
    for (let field = extra; field + 4 <= comment; field += 4 + number(field + 2, 2)) {
      // The field with the tag 1 has those of the three values that need 64 bits.
      let next = field - 4;
      if (number(field, 2) === 1) place = place.map((value) => (value === 0xffffffff ? number((next += 8), 8) : value));
    }
    entries.push({ name: latin1(bytes.subarray(at + CENTRAL_BYTES, extra)), size: place[0], pieces: () => inflated(file, method, place) });
    at = comment + number(at + 32, 2);
  }
  return entries;
}
