// Reads an RPM package, as RpmPackage.java does. A signature covers only its header, which has the payload's digest.
import { hex, latin1 } from './bytes.js';
import { hashFile } from './digest.js';
import { bytesOf, fieldsOf, partOf, requireIntact } from './fields.js';

const [LEAD_MAGIC, HEADER_MAGIC] = ['edabeedb', '8eade80100000000'];
const [LEAD_BYTES, ROW_BYTES, LARGEST_HEADER] = [96, 16, 64 << 20];
const [NAME, VERSION, RELEASE, EPOCH, ARCH, SOURCE_RPM, SOURCE_PACKAGE, PAYLOAD_SHA256] = [1000, 1001, 1002, 1003, 1022, 1044, 1106, 5092];
/** Tags of the signature header. */
const HEADER_DIGESTS = { 'SHA-1': 269, 'SHA-256': 273 };
const [INT32, STRING, STRINGS] = [4, 6, 8];

/** @param {Blob} file */
export const isRpm = async (file) => hex(await bytesOf(file.slice(0, 4))) === LEAD_MAGIC;

/** @param {Blob} file @param {number} start */
async function headerAt(file, start) {
  const head = await fieldsOf(partOf(file, start, ROW_BYTES), true);
  const data = ROW_BYTES * (1 + head.number(8));
  const length = data + head.number(12);
  requireIntact(hex(head.bytes).startsWith(HEADER_MAGIC) && length <= LARGEST_HEADER, 'a header is malformed');
  const { bytes, number } = await fieldsOf(partOf(file, start, length), true);
  const rows = new Map();
  for (let at = ROW_BYTES; at < data; at += ROW_BYTES) {
    requireIntact(!rows.has(number(at)), 'a header repeats a tag');
    rows.set(number(at), at);
  }
  /** Returns a tag's one value as text, or '' without the tag. @param {number} tag */
  function value(tag, type = STRING) {
    const row = rows.get(tag);
    if (!row) return '';
    const at = data + number(row + 8);
    const end = type === INT32 ? at + 4 : bytes.indexOf(0, at);
    requireIntact(number(row + 4) === type && number(row + 12) === 1 && end >= at, 'a header is malformed');
    return type === INT32 ? String(number(at)) : latin1(bytes.subarray(at, end));
  }
  return { bytes, rows, value, end: start + length };
}

/**
 * Returns the header and what it says. `coversPayload` is true if it has the payload's digest, which is then checked.
 * @param {Blob} file @param {import('./digest.js').Watch} watch
 */
export async function readRpm(file, watch) {
  requireIntact(await isRpm(file), 'it is no RPM package');
  const signatures = await headerAt(file, LEAD_BYTES);
  const { bytes, rows, value, end } = await headerAt(file, signatures.end + (-signatures.end & 7));
  for (const [hash, tag] of Object.entries(HEADER_DIGESTS)) {
    const own = hex(new Uint8Array(await crypto.subtle.digest(hash, bytes)));
    requireIntact(['', own].includes(signatures.value(tag).toLowerCase()), 'its header does not match its digest');
  }
  const payload = value(PAYLOAD_SHA256, STRINGS).toLowerCase();
  requireIntact(!payload || payload === await hashFile(file.slice(end), 'SHA-256', watch), 'its payload does not match the digest in its header');
  const epoch = value(EPOCH, INT32);
  const version = `${epoch && `${epoch}:`}${value(VERSION)}-${value(RELEASE)}`;
  const architecture = rows.has(SOURCE_PACKAGE) && !rows.has(SOURCE_RPM) ? 'src' : value(ARCH);
  return { header: new Blob([bytes]), payload: file.slice(end), coversPayload: payload !== '', facts: { package: value(NAME), version, architecture } };
}
