// Each format's function from a file and its parameters to the signed bytes, as `SignatureFormat.derive` in Java.
import { authenticodeOf } from './authenticode.js';
import { blake2b } from './blake2b.js';
import { base64url, equal, fromBase64url, fromHex, latin1, utf8 } from './bytes.js';
import { cmsAttributes } from './cms.js';
import { hashFile, hashOf, hashPieces, isDocument, piecesOf } from './digest.js';
import { CheckFailed } from './errors.js';
import { bytesOf, requireIntact } from './fields.js';
import { signatureFileOf } from './jar.js';
import { readJson } from './json.js';
import { clearText, trailerOf } from './openpgp.js';
import { hasControls } from './request.js';
import { readRpm } from './rpm.js';

/** @import {Bytes} from './bytes.js' */
/** @import {Wanted} from './copy.js' */
/** @import {Watch} from './digest.js' */
/**
 * @typedef {{signed: Blob | {size: number, digest: string}, parameters?: Record<string, string>}} Derived
 *   `parameters` are those that were used, and the facts that were read from the file
 * @typedef {(file: Blob, wanted: Wanted, stated: Record<string, string>, watch: Watch) => Promise<Derived>} Format
 */

const LARGEST_PAYLOAD = 4 << 20;
export const SIGNATURE_BYTES = 64;
const STATEMENT = 'application/vnd.in-toto+json';

/** The request lacks what its format needs, so no file can be compared with it. */
class Unusable extends Error {}

/** @type {(holds: unknown, why: string) => asserts holds} */
const requireUsable = (holds, why) => {
  if (!holds) throw new Unusable(why);
};

/** @param {Record<string, string>} stated @param {string} name @param {RegExp} form */
function parameter(stated, name, form) {
  requireUsable(form.test(stated[name] ?? ''), `the request states no usable ${name}`);
  return stated[name];
}

/** @param {Record<string, string>} stated */
function timeIn({ time }) {
  const millis = Date.parse(time);
  requireUsable(millis >= 0 && millis < 2 ** 32 * 1000 && `${new Date(millis).toISOString().slice(0, 19)}Z` === time, 'the request states no usable time');
  return time;
}

/** @param {boolean} clear @returns {Format} */
const openPgp = (clear) => async (file, { alg }, stated, watch) => {
  requireUsable(!alg.includes('PSS'), 'OpenPGP does not allow the request’s algorithm');
  const parameters = { time: timeIn(stated), fingerprint: parameter(stated, 'fingerprint', /^[0-9A-F]{40}$/) };
  async function* input() {
    yield* clear ? clearText(piecesOf(file, watch)) : piecesOf(file, watch);
    yield trailerOf(parameters, alg, clear);
  }
  const hashed = await hashPieces(input(), hashOf(alg));
  // An Ed25519 key signs the hash as its message.
  return { signed: alg === 'Ed25519' ? new Blob([fromHex(hashed.digest)]) : hashed, parameters };
};

/** @type {Format} */
async function rpm(file, wanted, stated, watch) {
  const { header, coversPayload, facts } = await readRpm(file, watch);
  requireIntact(coversPayload, 'its header has no digest of its payload');
  const { signed, parameters } = await openPgp(false)(header, wanted, stated, watch);
  return { signed, parameters: { ...facts, ...parameters } };
}

/** @type {Format} */
async function sshsig(file, { alg }, stated, watch) {
  const namespace = parameter(stated, 'namespace', /^[!-~]{1,100}$/);
  const strings = [utf8(namespace), utf8(''), utf8(`sha${hashOf(alg).slice(4)}`), fromHex(await hashFile(file, hashOf(alg), watch))];
  return { signed: new Blob(['SSHSIG', ...strings.flatMap((one) => [Uint8Array.of(0, 0, 0, one.length), one])]), parameters: { namespace } };
}

/** @type {Format} */
async function cms(file, { alg }, stated, watch) {
  if (stated.attributes === 'none') return { signed: file, parameters: { attributes: 'none' } };
  const parameters = { time: timeIn(stated), certificate: parameter(stated, 'certificate', /^[0-9a-f]{64}$/) };
  return { signed: new Blob([cmsAttributes(alg, await hashFile(file, hashOf(alg), watch), parameters)]), parameters };
}

/** Removes what editors add to a JSON file: a byte order mark, and white space around it. @param {Bytes} bytes */
export function trimmed(bytes) {
  const wide = bytes[0] === 0xff || bytes[1] === 0 ? 'utf-16le' : bytes[0] === 0xfe || bytes[0] === 0 ? 'utf-16be' : '';
  return latin1(wide ? utf8(new TextDecoder(wide).decode(bytes)) : bytes).replace(/^(\xef\xbb\xbf)?[ \t-\r]*/, '').replace(/(?<![ \t-\r])[ \t-\r]+$/, '');
}

/** The header is taken from the request, whose sheet shows it. @type {Format} */
async function jws(file, { content }) {
  requireUsable(content, 'the request does not enclose the header of its JWS');
  const [head, body = ''] = latin1(content).split('.');
  const { b64, typ, x5c } = readJson('jws', fromBase64url(head));
  requireUsable(b64 !== false, 'the payload of its JWS is not encoded in the usual way');
  requireIntact(file.size <= LARGEST_PAYLOAD, 'it is too large for a JWS');
  const [own, payload] = [await bytesOf(file), latin1(fromBase64url(body))];
  const signed = new Blob([`${head}.${payload.startsWith('{') && payload === trimmed(own) ? body : base64url(own)}`]);
  return { signed, parameters: { ...(typeof typ === 'string' && { typ }), ...(Array.isArray(x5c) && { certificates: String(x5c.length) }) } };
}

/** @type {Format} */
async function jar(file, wanted, _, watch) {
  const own = await signatureFileOf(file, hashOf(wanted.alg), watch);
  const signed = new Blob([own.bytes]);
  requireUsable(own.exact || await isDocument(signed, wanted), 'its manifest has digests, such as SHA-1, that only the command line checks');
  return { signed };
}

/** Gives nothing unless the bytes are UTF-8. @param {Bytes} bytes */
export function textOf(bytes) {
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  return equal(utf8(text), bytes) ? text : undefined;
}

/** Returns the text after a signature, which is never text, if it is minisign's usual comment or one line. @param {Bytes | null} content */
export function trustedComment(content) {
  if (!content || content.length >= 1024) return undefined;
  const comment = content.subarray(SIGNATURE_BYTES);
  const line = new TextDecoder().decode(comment).replaceAll('\t', ' ');
  return line.startsWith('timestamp:') || (textOf(comment) && !hasControls(line) && !textOf(content.subarray(0, SIGNATURE_BYTES))) ? line : undefined;
}

/** The first request is for the file's hash, and the second for that signature with a comment. @type {Format} */
async function minisign(file, { alg, content, publicKey }, { part }, watch) {
  requireUsable(alg === 'Ed25519', 'minisign does not allow the request’s algorithm');
  const hash = fromHex(await blake2b(piecesOf(file, watch)));
  if (part !== 'comment') return { signed: new Blob([hash]) };
  requireUsable(content, 'the request does not enclose the comment');
  const key = await crypto.subtle.importKey('raw', fromHex(publicKey.padStart(64, '0')), alg, false, ['verify']).catch(() => null);
  requireUsable(key, 'this browser cannot verify the Ed25519 signature that the comment belongs to');
  const follows = trustedComment(content) && await crypto.subtle.verify(alg, key, content.subarray(0, SIGNATURE_BYTES), hash);
  requireIntact(follows, 'the comment does not follow a signature of it');
  return { signed: new Blob([content]), parameters: { part } };
}

/** @param {Blob} file */
async function statement(file) {
  requireUsable(/^\s*\{/.test(await file.slice(0, 4096).text()), 'it is no JSON: choose the signed statement, and not an artifact that it names');
  return file;
}

/** @type {Record<string, Format>} */
const FORMATS = {
  cms, jar, jws, minisign, rpm, sshsig,
  raw: async (file) => ({ signed: file }),
  sigstore: async (file) => ({ signed: file }),
  openpgp: openPgp(false),
  'openpgp-clear': openPgp(true),
  authenticode: (file, { alg }, { description = '' }, watch) => authenticodeOf(file, hashOf(alg), description, watch),
  cosign: async (file) => ({ signed: await statement(file) }),
  dsse: async (file) => ({ signed: new Blob([`DSSEv1 ${STATEMENT.length} ${STATEMENT} ${file.size} `, await statement(file)]) }),
};

/**
 * Decides whether a format makes the request's bytes from the file.
 * @param {Blob} file @param {Wanted} wanted @param {{format: string, parameters: Record<string, string>}} terms @param {Watch} watch
 * @returns {Promise<import('./copy.js').Finding>}
 */
export async function compareAs(file, wanted, { format, parameters: stated }, watch) {
  try {
    requireUsable(Object.hasOwn(FORMATS, format), `this page does not know the format ${format}`);
    const { signed, parameters = {} } = await FORMATS[format](file, wanted, stated, watch);
    const same = signed instanceof Blob ? await isDocument(signed, wanted, watch) : signed.size === wanted.size && signed.digest === wanted.digest;
    return same ? { verdict: 'matches', format, parameters } : { verdict: 'differs' };
  } catch (error) {
    if (error instanceof Unusable) return { verdict: 'unknown', why: error.message };
    if (error instanceof CheckFailed) return { verdict: 'differs', why: error.message };
    throw error;
  }
}
