// Decides whether a requested signature would cover a person's own file. It rebuilds the signed bytes from the file, or
// finds the file's hash in them, and takes no server's word. CopyComparison.java does the same for the terminal.
import { descriptionIn } from './authenticode.js';
import { equal, fromBase64, fromBase64url, hex, latin1 } from './bytes.js';
import { CONTENT_TYPE, DATA, MESSAGE_DIGEST, SIGNING_CERTIFICATE, readAttributes } from './der.js';
import { SIGNATURE_BYTES, compareAs, textOf, trimmed, trustedComment } from './derive.js';
import { hashFile, isDocument } from './digest.js';
import { CheckFailed } from './errors.js';
import { bytesOf } from './fields.js';
import { LARGEST_SIGNATURE_FILE, SIGNATURE_FILE_START } from './jar.js';
import { readJson } from './json.js';
import { trailerIn } from './openpgp.js';
import { hasControls } from './request.js';
import { isRpm, readRpm } from './rpm.js';
import { FILE_PURPOSES, isKeySignature, parseName, statedFile } from './subject.js';
import { isZip } from './zip.js';

/** @import {Bytes} from './bytes.js' */
/** @import {Watch} from './digest.js' */
/**
 * @typedef {import('./request.js').Document & {content: Bytes | null, form?: string, publicKey: string}} Wanted
 *   a verified request or batch entry; `publicKey` is in hex, and only read for Ed25519
 * @typedef {{verdict: 'matches', format: string, parameters: Record<string, string>, confirmed?: boolean}
 *   | {verdict: 'differs', why?: string} | {verdict: 'unknown', why: string}} Finding
 *   `confirmed` is true if the request has a subject, and all of it but the name holds for the file
 * @typedef {(file: Blob, wanted: Wanted, watch: Watch) => Promise<Finding | undefined>} Format
 *   recognises a request without a subject, and gives nothing if that is in another format
 */

const LARGEST_ENCLOSED = 1 << 20;
const LARGEST_KEY = 64 << 10;
const LONGEST_NAME = 120;
const HASH_BYTES = 64;
const KEY_LINE = /^[ \t]*(?:ssh|ecdsa|sk)-\S+[ \t]+(AAAA[\w+/=]+)/gm;
/** The form of RFC 4716, which PuTTY writes. */
const KEY_BLOCK = /^(AAAA[\w+/=\s]+)---- END SSH2 PUBLIC KEY/gm;
/** Formats that leave parts of a file unsigned, so that copies with different hashes can match. */
const PARTIAL = ['authenticode', 'jar', 'jws', 'openpgp-clear', 'rpm'];
/** The starts of files that hold their own signatures: ZIP, RPM, PE, MSI, PDF and ELF. */
const CONTAINER = /^(504b0304|edabeedb|4d5a|d0cf11e0|25504446|7f454c46)/;

/** @type {Finding} */
const DIFFERS = { verdict: 'differs' };

/** @param {string} why @returns {Finding} */
const unknown = (why) => ({ verdict: 'unknown', why });

const FOREIGN = unknown('another tool may have made the signed bytes from it');

/** @param {boolean} same @param {string} format @returns {Finding} */
const judged = (same, format, parameters = {}) => (same ? { verdict: 'matches', format, parameters } : DIFFERS);

/** @param {Blob} file */
const isContainer = async (file) => CONTAINER.test(hex(await bytesOf(file.slice(0, 4))));

/** Runs a reader of untrusted bytes, and gives nothing if they are malformed. @template T @param {() => T | Promise<T>} read */
async function ifWellFormed(read) {
  try {
    return await read();
  } catch (error) {
    if (error instanceof CheckFailed) return undefined;
    throw error;
  }
}

/** Reads the first strings of SSH's encoding. @param {Bytes} bytes @param {number} count */
function sshStrings(bytes, count) {
  const strings = [];
  let at = 0;
  while (strings.length < count && at + 4 <= bytes.length) {
    const end = at + 4 + new DataView(bytes.buffer, bytes.byteOffset).getUint32(at);
    if (end > bytes.length) break;
    strings.push(bytes.subarray(at + 4, (at = end)));
  }
  return { strings, rest: bytes.subarray(at) };
}

/** rpmsign asks for an OpenPGP signature of a package's header, and may ask again with the payload. @type {typeof compareAs} */
async function asFileOrHeader(file, wanted, terms, watch) {
  const found = await compareAs(file, wanted, terms, watch);
  if (found.verdict !== 'differs' || terms.format !== 'openpgp' || !(await isRpm(file))) return found;
  const rpm = await readRpm(file, watch).catch((error) => (error instanceof CheckFailed ? error : Promise.reject(error)));
  if (rpm instanceof CheckFailed) return { verdict: 'differs', why: rpm.message };
  for (const part of [rpm.header, new Blob([rpm.header, rpm.payload])]) {
    const inner = await compareAs(part, wanted, terms, watch);
    if (inner.verdict !== 'matches') continue;
    if (part === rpm.header && !rpm.coversPayload) return unknown('its header is the signed one, but has no digest of its payload');
    return judged(true, 'rpm', { ...rpm.facts, ...inner.parameters });
  }
  return found;
}

/** The terms are in the signed bytes, or in the name if those are a hash or were not sent. @type {Format} */
async function openPgp(file, wanted, watch) {
  const terms = wanted.content && wanted.alg !== 'Ed25519' ? trailerIn(wanted.content) : parseName(wanted.name);
  return terms?.parameters.time ? asFileOrHeader(file, wanted, terms, watch) : undefined;
}

/** @type {Format} */
async function sshSignature(file, { content }, watch) {
  if (!content || latin1(content.subarray(0, 6)) !== 'SSHSIG') return undefined;
  const { strings: [namespace, reserved, label, digest], rest } = sshStrings(content.subarray(6), 4);
  if (!digest || reserved.length || rest.length || !/^sha(256|512)$/.test(latin1(label))) return undefined;
  return judged(hex(digest) === await hashFile(file, `SHA-${latin1(label).slice(3)}`, watch), 'sshsig', { namespace: latin1(namespace) });
}

/** @type {Format} */
async function authenticode(file, wanted, watch) {
  const description = wanted.content ? descriptionIn(wanted.content) : parseName(wanted.name).parameters.description ?? '';
  if (description === undefined) return undefined;
  const found = await compareAs(file, wanted, { format: 'authenticode', parameters: { description } }, watch);
  return wanted.content || found.verdict === 'matches' ? found : undefined;
}

/** @type {Format} */
async function cms(file, { content }, watch) {
  const values = readAttributes(content);
  if (!values) return undefined;
  const [digest = '', second] = values(MESSAGE_DIGEST).map(hex);
  if (values(CONTENT_TYPE).map(hex).join() !== DATA || second !== undefined || ![64, 96, 128].includes(digest.length)) return FOREIGN;
  const same = digest === await hashFile(file, `SHA-${4 * digest.length}`, watch);
  return !same && !values(SIGNING_CERTIFICATE).length && await isContainer(file) ? FOREIGN : judged(same, 'cms');
}

/** @type {Format} */
async function jws(file, wanted, watch) {
  const [, head] = /^([\w-]+)\.[\w-]*$/.exec(wanted.content ? latin1(wanted.content) : '') ?? [];
  const header = head && await ifWellFormed(() => readJson('jws', fromBase64url(head)));
  return header?.alg ? compareAs(file, wanted, { format: 'jws', parameters: {} }, watch) : undefined;
}

/** @type {Format} */
async function jar(file, wanted, watch) {
  const { content, size, name } = wanted;
  const start = content && latin1(content.subarray(0, SIGNATURE_FILE_START.length));
  if (start?.startsWith('Signature-Version: ') && start !== SIGNATURE_FILE_START) return FOREIGN;
  const possible = content ? start === SIGNATURE_FILE_START : size > 0 && size <= LARGEST_SIGNATURE_FILE && !parseName(name).format;
  const found = possible && await isZip(file) ? await compareAs(file, wanted, { format: 'jar', parameters: {} }, watch) : undefined;
  return found?.verdict === 'differs' ? undefined : found;
}

/** @type {Format} */
async function minisign(file, wanted, watch) {
  const part = trustedComment(wanted.content) ? 'comment' : '';
  const possible = wanted.alg === 'Ed25519' && !parseName(wanted.name).parameters.time && (part || wanted.size === SIGNATURE_BYTES);
  const found = possible ? await compareAs(file, wanted, { format: 'minisign', parameters: { part } }, watch) : undefined;
  return found?.verdict === 'differs' && !part && !parseName(wanted.name).format ? undefined : found;
}

/** @type {Format} */
async function dsse(file, wanted, watch) {
  const found = await compareAs(file, wanted, { format: 'dsse', parameters: {} }, watch);
  return found.verdict === 'matches' || (wanted.content && latin1(wanted.content.subarray(0, 7)) === 'DSSEv1 ') ? found : undefined;
}

/** Bytes in no known format do not rule out a file that a tool signs in a way of its own. @type {Format} */
async function ofAnotherTool(file, { alg, content, name }) {
  if (!content || parseName(name).format) return undefined;
  // An Ed25519 key takes no digest, so a tool that hashes first sends the hash as the message.
  if (alg === 'Ed25519' && content.length === HASH_BYTES && file.size !== HASH_BYTES && !textOf(content)) return FOREIGN;
  const xml = /^<(\w+:)?SignedInfo/.test(latin1(content.subarray(0, 64)));
  return xml || (content.includes(0) && !CONTAINER.test(hex(content.subarray(0, 4))) && await isContainer(file)) ? FOREIGN : undefined;
}

/** @param {Blob} file @param {Bytes} content */
async function sshCertificate(file, content) {
  const text = file.size > LARGEST_KEY ? '' : trimmed(await bytesOf(file));
  const found = [...text.matchAll(text.includes('---- BEGIN SSH2') ? KEY_BLOCK : KEY_LINE)];
  const own = found.length === 1 && await ifWellFormed(() => fromBase64(found[0][1].replace(/\s/g, '')));
  const { strings: [type, ...fields], rest } = sshStrings(own || new Uint8Array(), 4);
  if (!fields.length || rest.length || latin1(type).includes('-cert')) return unknown('it is no SSH public key: choose the subject’s .pub file');
  // The certificate's type and a nonce come before the key's fields.
  const [certified, , ...key] = sshStrings(content, 2 + fields.length).strings;
  const count = { 'ssh-ed25519': 1, 'sk-ecdsa-sha2-nistp256@openssh.com': 3 }[latin1(type)] ?? 2;
  const sameType = key.length === count && latin1(certified) === `${latin1(type).replace('@openssh.com', '')}-cert-v01@openssh.com`;
  return judged(sameType && fields.length === count && fields.every((field, at) => equal(field, key[at])), 'ssh');
}

/** @param {Blob} file @param {Bytes} content the JWS signing input @param {Watch} watch */
async function licence(file, content, watch) {
  const { sha256 } = readJson('licence:form', fromBase64url(latin1(content).split('.')[1] ?? ''));
  return judged(sha256 === await hashFile(file, 'SHA-256', watch), 'licence');
}

/**
 * An equal SHA-256 proves nothing until the format makes the signed bytes from the file, as in SubjectCheck.java.
 * @param {Blob} file @param {Wanted} wanted @param {import('./subject.js').Subject} subject @param {Watch} watch @returns {Promise<Finding>}
 */
async function withSubject(file, wanted, subject, watch) {
  const found = await asFileOrHeader(file, wanted, subject, watch);
  const named = file.size === subject.size && subject.sha256 === await hashFile(file, 'SHA-256', watch);
  if (found.verdict === 'differs' && named) {
    return { ...found, why: `it has the stated SHA-256, but ${found.why ?? 'the signed bytes were not made from it'}` };
  }
  if (found.verdict !== 'matches') return await isDocument(file, wanted, watch) ? judged(true, 'raw') : found;
  if (found.format !== subject.format) return found;
  const [own, stated] = [found, subject].map(({ parameters }) => JSON.stringify(Object.entries(parameters).sort()));
  const holds = own === stated && (named || PARTIAL.includes(found.format));
  return holds ? { ...found, confirmed: named } : { verdict: 'differs', why: 'it gives the signed bytes, but the request states other details than it has' };
}

/** @param {Blob} file of any size @param {Wanted} wanted @param {Watch} [watch] @returns {Promise<Finding>} */
export async function compareCopy(file, wanted, watch = {}) {
  const { purpose, size, form, content } = wanted;
  const subject = statedFile(wanted);
  if (subject) return withSubject(file, wanted, subject, watch);
  if (await isDocument(file, wanted, watch)) return judged(true, 'raw');
  if (size < 0) return unknown('it has another digest, but the requester’s tool may have sent the digest of a structure that it made from the file');
  if (content && purpose === 'ssh') return sshCertificate(file, content);
  if (content && purpose === 'licence') return licence(file, content, watch);
  if (content && purpose === 'x509') return unknown('it is no certificate request: choose the CSR');
  const gone = !content && form === 'content' && unknown('the coordinator no longer has the signed bytes');
  if (!FILE_PURPOSES.includes(purpose) || isKeySignature(wanted)) {
    return gone || unknown('the request is not made from a file, so judge it by what the sheet shows');
  }
  let finding;
  for (const format of [openPgp, sshSignature, authenticode, cms, jws, jar, minisign, dsse, ofAnotherTool]) {
    const found = await format(file, wanted, watch);
    if (found?.verdict === 'matches') return found;
    finding ??= found;
  }
  return finding ?? (gone || DIFFERS);
}

/**
 * Returns true if a batch's entry is named after a file. A format may shorten the name, and add its own.
 * @param {Pick<Wanted, 'name' | 'subject'>} entry @param {string} file
 */
export function isNamedAfter({ name, subject }, file) {
  /** @param {string} text */
  const printable = (text) => Array.from(text, (one) => (hasControls(one) ? '?' : one)).join('');
  if (subject) return subject.name === printable(file);
  const parsed = parseName(name);
  return name === printable(file) || (parsed.format !== '' && parsed.name === printable(file.slice(0, LONGEST_NAME).replace(/\p{Cs}$/u, '')));
}

/** Returns true for a request or an entry that is approved only with a matching copy. @param {import('./request.js').BatchEntry} entry */
export function needsCopy({ content, size, subject }) {
  if (!content && (size < 0 || size > LARGEST_ENCLOSED)) return true;
  return subject !== undefined && subject.size > LARGEST_ENCLOSED && !['cms', 'jar', 'sshsig'].includes(subject.format) &&
    !(subject.format === 'minisign' && subject.parameters.part);
}
