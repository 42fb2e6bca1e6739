// Computes the bytes that each signature format signs for a file, as `SignatureFormat.derive` does in Java. The web console uses
// them to check that an approver's own copy of the file matches a request.
import { authenticodeOf } from './authenticode.js';
import { blake2b } from './blake2b.js';
import { base64url, equal, fromBase64, fromHex, fromLatin1, latin1, utf8 } from './bytes.js';
import { cmsAttributes } from './cms.js';
import { hashFile, hashOf, hashPieces, isDocument, piecesOf } from './digest.js';
import { bytesOf, requireIntact } from './fields.js';
import { releaseDates } from './indexes.js';
import { signatureFileOf } from './jar.js';
import { headerIn, headerOf, isChainOf } from './jose.js';
import { clearText, trailerOf } from './openpgp.js';
import { hasControls } from './request.js';
import { readRpm } from './rpm.js';

/** @import {Bytes} from './bytes.js' */
/** @import {Wanted} from './copy.js' */
/** @import {Watch} from './digest.js' */
/**
 * @typedef {{signed: Blob | {size: number, digest: string}, parameters?: Record<string, string>, check?: () => void}} Derived
 *   `parameters` are those that were used, and the facts that were read from the file;
 *   `check` throws if the requester chose a value that no honest client does
 * @typedef {(file: Blob, wanted: Wanted, stated: Record<string, string>, watch: Watch) => Promise<Derived>} Format
 */

const LARGEST_PAYLOAD = 1 << 20;
export const SIGNATURE_BYTES = 64;
const STATEMENT = 'application/vnd.in-toto+json';

/** The request lacks what its format needs, so no file can be compared with it. */
export class Unusable extends Error {}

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
export const openPgp = (clear) => async (file, { alg, fingerprints }, stated, watch) => {
  requireUsable(!alg.includes('PSS'), 'OpenPGP does not allow the request’s algorithm');
  const parameters = { time: timeIn(stated), fingerprint: parameter(stated, 'fingerprint', /^[0-9A-F]{40}$/) };
  async function* input() {
    yield* clear ? clearText(piecesOf(file, watch)) : piecesOf(file, watch);
    yield trailerOf(parameters, alg, clear);
  }
  const hashed = await hashPieces(input(), hashOf(alg));
  const dates = 'date' in stated || 'valid-until' in stated ? await releaseDates(file) : {};
  function check() {
    if (!fingerprints) return;
    requireUsable(fingerprints.length, 'the key’s OpenPGP fingerprint could not be fetched, so reload the page');
    requireIntact(fingerprints.includes(parameters.fingerprint), 'the signed bytes hold an OpenPGP fingerprint that is not the key’s');
  }
  // An Ed25519 key signs the hash as its message.
  return { signed: alg === 'Ed25519' ? new Blob([fromHex(hashed.digest)]) : hashed, parameters: { ...parameters, ...dates }, check };
};

/** @type {Format} */
export async function rpm(file, wanted, stated, watch) {
  const { header, coversPayload, facts } = await readRpm(file, watch);
  requireIntact(coversPayload, 'its header has no digest of its payload');
  const { signed, parameters, check } = await openPgp(false)(header, wanted, stated, watch);
  return { signed, parameters: { ...facts, ...parameters }, check };
}

/** @type {Format} */
export async function sshsig(file, { alg }, stated, watch) {
  const namespace = parameter(stated, 'namespace', /^[!-~]{1,100}$/);
  const strings = [utf8(namespace), utf8(''), utf8(`sha${hashOf(alg).slice(4)}`), fromHex(await hashFile(file, hashOf(alg), watch))];
  const check = () => requireIntact(/^[\w@.+:/=-]+$/.test(namespace), 'the signed namespace has characters other than letters, digits and _@.+:/=-');
  return { signed: new Blob(['SSHSIG', ...strings.flatMap((one) => [Uint8Array.of(0, 0, 0, one.length), one])]), parameters: { namespace }, check };
}

/** @type {Format} */
export async function cms(file, { alg }, stated, watch) {
  if (stated.attributes === 'none') return { signed: file, parameters: { attributes: 'none' } };
  const parameters = { time: timeIn(stated), certificate: parameter(stated, 'certificate', /^[0-9a-f]{64}$/) };
  return { signed: new Blob([cmsAttributes(alg, await hashFile(file, hashOf(alg), watch), parameters)]), parameters };
}

/** Removes what editors add to a JSON file: a byte order mark, and white space around it. @param {Bytes} bytes */
export function trimmed(bytes) {
  const wide = { 0xfffe: 'utf-16le', 0xfeff: 'utf-16be' }[bytes[0] << 8 | bytes[1]];
  return latin1(wide ? utf8(new TextDecoder(wide).decode(bytes)) : bytes).replace(/^(\xef\xbb\xbf)?[ \t-\r]*/, '').replace(/(?<![ \t-\r])[ \t-\r]+$/, '');
}

/** A subject has no room for certificates, so they come from the enclosed header. @type {Format} */
export async function jws(file, { alg, content, spki }, { typ, certificates }) {
  requireUsable(spki, 'a JWS names its key, which this page does not have');
  const x5c = certificates ? (await headerIn(content))?.x5c : undefined;
  requireUsable(x5c || !certificates, 'the request does not enclose the certificates of the JWS');
  requireIntact(typ === undefined || /^(?!countersign-)[\w.+/-]{1,127}$/.test(typ), 'the type of the JWS is not allowed');
  requireIntact(file.size > 0 && file.size <= LARGEST_PAYLOAD, 'it is empty, or too large for a JWS');
  const own = await bytesOf(file);
  const payload = /(^|[+/])jwt$/i.test(typ ?? '') ? fromLatin1(trimmed(own)) : own;
  return {
    signed: new Blob([`${await headerOf(alg, spki, { typ, x5c })}.${base64url(payload)}`]),
    parameters: { ...(typ && { typ }), ...(x5c && { certificates: String(x5c.length) }) },
    check: () => requireIntact(!x5c || isChainOf(x5c, spki), 'the header of the JWS holds something other than the key’s certificates'),
  };
}

/** @type {Format} */
export async function jar(file, wanted, _, watch) {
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

/** Returns the text after a signature, which is never text, if it is one line. @param {Bytes | null} content */
export function trustedComment(content) {
  if (!content || content.length >= 1024) return undefined;
  const comment = content.subarray(SIGNATURE_BYTES);
  const line = new TextDecoder().decode(comment).replaceAll('\t', ' ');
  return textOf(comment) && !hasControls(line) && !textOf(content.subarray(0, SIGNATURE_BYTES)) ? line : undefined;
}

/** The first request is for the file's hash, and the second for that signature with a comment. @type {Format} */
export async function minisign(file, { alg, content, spki }, { part }, watch) {
  requireUsable(alg === 'Ed25519', 'minisign does not allow the request’s algorithm');
  const hash = fromHex(await blake2b(piecesOf(file, watch)));
  if (part !== 'comment') return { signed: new Blob([hash]) };
  requireUsable(content, 'the request does not enclose the comment');
  const key = await crypto.subtle.importKey('spki', fromBase64(spki), alg, false, ['verify']).catch(() => null);
  requireUsable(key, 'this browser cannot verify the Ed25519 signature that the comment belongs to');
  const follows = trustedComment(content) && await crypto.subtle.verify(alg, key, content.subarray(0, SIGNATURE_BYTES), hash);
  requireIntact(follows, 'the comment is not one line of text, or does not follow a signature of it');
  return { signed: new Blob([content]), parameters: { part } };
}

/** @param {Blob} file */
async function statement(file) {
  requireUsable(/^\s*\{/.test(await file.slice(0, 4096).text()), 'it is no JSON: choose the signed statement, and not an artifact that it names');
  return file;
}

/** @type {Format} */
export const raw = async (file) => ({ signed: file });

/** @type {Format} */
export const authenticode = (file, { alg }, { description = '' }, watch) => authenticodeOf(file, hashOf(alg), description, watch);

/** @type {Format} */
export const cosign = async (file) => ({ signed: await statement(file) });

/** @type {Format} */
export const dsse = async (file) => ({ signed: new Blob([`DSSEv1 ${STATEMENT.length} ${STATEMENT} ${file.size} `, await statement(file)]) });
