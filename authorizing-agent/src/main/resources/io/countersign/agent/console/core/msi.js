// Reads an MSI, a compound file of [MS-CFB], for Authenticode, as CompoundFile.java, MsiPackage.java and HiddenZip.java do.
import { fromLatin1, hex } from './bytes.js';
import { bytesOf, fieldsIn, fieldsOf, partOf, requireIntact } from './fields.js';

/** @typedef {ReturnType<typeof fieldsIn>} Fields */

const MAGIC = 'd0cf11e0a1b11ae1';
/** Offsets in the header. */
const [SECTOR_SHIFT, MINI_SHIFT, TABLE_SECTORS, DIRECTORY_START, MINI_LIMIT, MINI_TABLE_START, INDEX_START, INDEX] = [30, 32, 44, 48, 56, 60, 68, 76];
/** Offsets in a directory entry. */
const [NAME_LENGTH, TYPE, LEFT, RIGHT, CHILD, CLASS_ID, START, SIZE] = [64, 66, 68, 72, 76, 80, 116, 120];
const [HEADER_BYTES, ENTRY_BYTES, MINI_BYTES, MINI_BELOW] = [512, 128, 64, 4096];
const [STORAGE, STREAM] = [1, 2];
const [END_OF_CHAIN, NO_ENTRY] = [0xfffffffe, 0xffffffff];
const [DEEPEST, LARGEST_TABLE] = [32, 20 << 20];
/** The marker of a ZIP's last record, and how far from a file's end Java finds it. */
const [ZIP_END, ZIP_REACH] = [0x06054b50, 66 << 10];
/** The markers of a ZIP's other records. */
const [ZIP_END64, ZIP_LOCATOR, ZIP_ENTRY, ZIP_LOCAL] = [0x06064b50, 0x07064b50, 0x02014b50, 0x04034b50];
const MOST_ZIP_ENTRIES = 1 << 17;
const PIECE = 1 << 20;
const INSTALLER = /^8[246]100c0000000000c000000000000046$/;
/** Names are UTF-16LE as hex, which sorts as Authenticode does. */
const [SIGNATURE, EXTENDED_SIGNATURE] = ['\x05DigitalSignature', '\x05MsiDigitalSignatureEx'].map((name) => hex(fromLatin1(name.replace(/./g, '$&\0'))));

/** @param {Blob} file */
export const isCompound = async (file) => hex(await bytesOf(file.slice(0, 8))) === MAGIC;

/** @param {Blob} blob */
function tableOf(blob) {
  requireIntact(blob.size <= LARGEST_TABLE, 'it lists too many sectors or streams');
  return fieldsOf(blob);
}

/**
 * Joins the sectors of chains, and remembers where each went. No sector is given out twice.
 * @param {Blob} sectors @param {number} size of each @param {Fields} table
 */
function chains(sectors, size, table) {
  const taken = new Uint8Array(Math.ceil(sectors.size / size));
  const [heads, places, starts] = [new Uint32Array(taken.length), new Uint32Array(taken.length), new Uint32Array(taken.length)];
  /** @param {number} first */
  function join(first) {
    const runs = [];
    for (let place = 0, start = first, at = first, next; at !== END_OF_CHAIN; at = next) {
      requireIntact(taken[at] === 0, 'a chain of sectors is broken');
      taken[at] = 1;
      heads[at] = first;
      places[at] = place++;
      starts[at] = start;
      next = table.number(4 * at);
      if (next === at + 1) continue;
      runs.push(sectors.slice(start * size, (at + 1) * size));
      start = next;
    }
    return new Blob(runs);
  }
  /**
   * Returns the first sector of the chain that has these bytes in one run, and their offset in that chain.
   * @param {number} offset @param {number} length
   */
  function find(offset, length) {
    const [at, last] = [Math.floor(offset / size), Math.floor((offset + length - 1) / size)];
    return taken[at] && taken[last] && starts[at] === starts[last] ? { first: heads[at], offset: places[at] * size + (offset % size) } : undefined;
  }
  return { join, find, last: () => taken.lastIndexOf(1) };
}

/**
 * Reads the allocation table. The index of its sectors starts in the header, and goes on in a chain.
 * @param {Blob} sectors
 * @param {number} size
 * @param {Fields} header
 */
async function sectorTable(sectors, size, header) {
  const count = header.number(TABLE_SECTORS);
  requireIntact(count * size <= Math.min(sectors.size, LARGEST_TABLE), 'it lists too many sectors');
  const parts = [];
  let last = 0;
  for (let index = header, at = INDEX, end = HEADER_BYTES, next = header.number(INDEX_START); parts.length < count; at += 4) {
    if (at === end) {
      last = Math.max(last, next);
      index = await fieldsOf(partOf(sectors, next * size, size));
      [at, end, next] = [0, size - 4, index.number(size - 4)];
    }
    last = Math.max(last, index.number(at));
    parts.push(partOf(sectors, index.number(at) * size, size));
  }
  return { table: await fieldsOf(new Blob(parts)), last };
}

/** @param {Blob} file */
async function openCompound(file) {
  const header = await fieldsOf(partOf(file, 0, HEADER_BYTES));
  const size = 2 ** header.number(SECTOR_SHIFT, 2);
  const known = [512, 4096].includes(size) && 2 ** header.number(MINI_SHIFT, 2) === MINI_BYTES && header.number(MINI_LIMIT) === MINI_BELOW;
  requireIntact(known, 'its sectors have an unknown size');
  const sectors = file.slice(size);
  const { table, last } = await sectorTable(sectors, size, header);
  const large = chains(sectors, size, table);
  const chain = large.join;
  const directory = (await tableOf(chain(header.number(DIRECTORY_START)))).bytes;
  const visited = new Set();
  /** @param {number} index */
  function entryAt(index) {
    requireIntact(!visited.has(index), 'its directory is no tree');
    visited.add(index);
    return fieldsIn(directory.subarray(index * ENTRY_BYTES, (index + 1) * ENTRY_BYTES));
  }
  /**
   * Returns an entry's size. With small sectors, the field's upper half may hold anything.
   * @param {Fields} entry
   */
  const sizeOf = (entry) => entry.number(SIZE, size === HEADER_BYTES ? 4 : 8);
  const root = entryAt(0);
  const mini = chains(sizeOf(root) ? chain(root.number(START)) : new Blob(), MINI_BYTES, await tableOf(chain(header.number(MINI_TABLE_START))));
  /** @param {Fields} entry */
  function dataOf(entry) {
    requireIntact(entry.number(TYPE, 1) === STREAM, 'a stream is malformed');
    const length = sizeOf(entry);
    return length ? partOf((length < MINI_BELOW ? mini.join : chain)(entry.number(START)), 0, length) : new Blob();
  }
  /** Returns a test for the file's ranges that are one run of one of these streams. @param {Fields[]} streams */
  function within(streams) {
    const lengths = new Map(streams.filter(sizeOf).map((entry) => [`${sizeOf(entry) < MINI_BELOW} ${entry.number(START)}`, sizeOf(entry)]));
    return (/** @type {number} */ offset, /** @type {number} */ length) => {
      const outer = large.find(offset - size, length);
      if (!outer) return false;
      const isMini = sizeOf(root) > 0 && outer.first === root.number(START);
      const found = isMini ? mini.find(outer.offset, length) : outer;
      return found !== undefined && found.offset + length <= (lengths.get(`${isMini} ${found.first}`) ?? 0);
    };
  }
  return { root, entryAt, dataOf, within, rest: () => sectors.slice((Math.max(last, large.last()) + 1) * size) };
}

/** @param {Blob} rest */
async function requireZeros(rest) {
  for (let at = 0; at < rest.size; at += PIECE) {
    requireIntact(!(await bytesOf(rest.slice(at, at + PIECE))).some(Boolean), 'it has data after its last sector');
  }
}

/**
 * Requires that each directory and entry that a ZIP reader would find is one run of signed bytes.
 * @param {Blob} file @param {(offset: number, length: number) => boolean} isRun
 */
async function requireNoHiddenZip(file, isRun) {
  const requireSigned = (/** @type {boolean} */ holds) => requireIntact(holds, 'it holds a ZIP or JAR in bytes that no signature covers');
  let entries = 0;
  /** @param {number} at @param {number} marker @param {number} length */
  async function recordAt(at, marker, length) {
    if (at < 0 || at + length > file.size) return undefined;
    const fields = await fieldsOf(file.slice(at, at + length));
    return fields.number(0) === marker ? fields : undefined;
  }
  /** @param {number} directory @param {number} end @param {number} base */
  async function checkEntries(directory, end, base) {
    for (let at = directory; at < end;) {
      const entry = await recordAt(at, ZIP_ENTRY, 46);
      if (!entry) return;
      requireIntact(++entries <= MOST_ZIP_ENTRIES, 'it ends in a ZIP with too many entries');
      const [size, offset] = [entry.number(20), entry.number(42)];
      requireSigned(offset !== 0xffffffff);
      const local = await recordAt(base + offset, ZIP_LOCAL, 30);
      if (local) requireSigned(isRun(base + offset, 30 + local.number(26, 2) + local.number(28, 2) + size));
      at += 46 + entry.number(28, 2) + entry.number(30, 2) + entry.number(32, 2);
    }
  }
  /** @param {number} end */
  async function checkArchive(end) {
    requireSigned(isRun(end, 4));
    const last = await recordAt(end, ZIP_END, 22);
    if (!last) return;
    const locator = await recordAt(end - 20, ZIP_LOCATOR, 20);
    if (locator) requireSigned(!await recordAt(locator.number(8, 8), ZIP_END64, 4));
    const [size, offset] = [last.number(12), last.number(16)];
    for (const directory of [end - size, offset]) {
      if (!await recordAt(directory, ZIP_ENTRY, 46)) continue;
      requireSigned(directory < end && isRun(directory, end + 22 - directory));
      await checkEntries(directory, end, directory - offset);
    }
  }
  const start = Math.max(0, file.size - ZIP_REACH);
  const tail = await fieldsOf(file.slice(start));
  for (let at = 0; at + 4 <= tail.bytes.length; at++) {
    if (tail.number(at) === ZIP_END) await checkArchive(start + at);
  }
}

/** @param {Blob} file @returns {Promise<import('./authenticode.js').Binary>} */
export async function readMsi(file) {
  const { root, entryAt, dataOf, within, rest } = await openCompound(file);
  /** @type {Fields[]} */
  const signed = [];
  const classOf = (/** @type {Fields} */ entry) => entry.bytes.subarray(CLASS_ID, CLASS_ID + 16);

  /** @param {Fields} storage @param {number} depth @returns {Blob} */
  function covered(storage, depth) {
    requireIntact(depth < DEEPEST, 'its directory is too deep');
    const children = new Map();
    const open = [storage.number(CHILD)];
    for (const index of open) {
      if (index === NO_ENTRY) continue;
      const entry = entryAt(index);
      open.push(entry.number(LEFT), entry.number(RIGHT));
      const length = entry.number(NAME_LENGTH, 2) - 2;
      const name = hex(entry.bytes.subarray(0, length));
      requireIntact(length > 0 && length < NAME_LENGTH && length % 2 === 0 && !children.has(name), 'a name is malformed or repeated');
      const isSignature = storage === root && name === SIGNATURE;
      if (isSignature) requireIntact(entry.number(TYPE, 1) === STREAM, 'its signature is no stream');
      else if (entry.number(TYPE, 1) === STREAM) signed.push(entry);
      children.set(name, entry.number(TYPE, 1) === STORAGE ? covered(entry, depth + 1) : dataOf(entry));
    }
    if (storage === root) {
      requireIntact(!children.has(EXTENDED_SIGNATURE), 'it has an extended signature');
      children.delete(SIGNATURE);
    }
    return new Blob([...[...children.keys()].sort().map((name) => children.get(name)), classOf(storage)]);
  }

  requireIntact(INSTALLER.test(hex(classOf(root))), 'it is no MSI');
  const all = covered(root, 0);
  await requireZeros(rest());
  await requireNoHiddenZip(file, within(signed));
  return { type: 'msi', covered: all };
}
