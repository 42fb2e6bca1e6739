// Decides whether a requested signature would cover a person's own file. A file matches only if this page has made every
// signed byte: from the file, the key, and short values that it checks. CopyComparison.java does the same for the terminal.
import { descriptionIn } from './authenticode.js';
import { equal, fromBase64, fromBase64url, hex, latin1 } from './bytes.js';
import { cmsParameters } from './cms.js';
import { readAttributes } from './der.js';
import { Unusable, textOf, trimmed } from './derive.js';
import { hashFile, isDocument } from './digest.js';
import { CheckFailed, ifWellFormed } from './errors.js';
import { bytesOf, sshStrings } from './fields.js';
import { FORMATS } from './formats.js';
import { followList, isIndex, unfollowed } from './indexes.js';
import { SIGNATURE_FILE_START } from './jar.js';
import { headerIn, headerOf } from './jose.js';
import { readJson } from './json.js';
import { endsInTrailer } from './openpgp.js';
import { hasControls } from './request.js';
import { isRpm, readRpm } from './rpm.js';
import { FILE_PURPOSES, isDirectory, isKeySignature, parseName, statedFile } from './subject.js';

/** @import {Bytes} from './bytes.js' */
/** @import {Watch} from './digest.js' */
/**
 * @typedef {import('./request.js').Document & {content: Bytes | null, form?: string, spki: string, fingerprints: string[] | null, onlyRaw?: boolean}} Wanted
 *   a verified request or batch entry, with its key in base64 and that key's OpenPGP fingerprints, or null if they are not to be checked;
 *   `onlyRaw` is true if the key is limited to raw formats
 * @typedef {{verdict: 'matches', format: string, parameters: Record<string, string>, confirmed?: boolean}
 *   | {verdict: 'differs', why?: string, rebuilt?: boolean} | {verdict: 'unknown', why: string, text?: string, index?: boolean}} Finding
 *   `confirmed` is true if the request has a subject, and all of it but the name and directory holds for the file;
 *   `rebuilt` is true if the file gives the signed bytes, but only with a value that is refused;
 *   `text` is the requester's own, if the file would match once the approver confirms that
 *   `index` is true if the file stands for others that were not all checked
 * @typedef {Watch & {texts?: Set<string>, beside?: (file: File, path: string) => File | undefined}} Comparing
 *   with the signed texts that the approver has confirmed; `beside` finds a copy by its path from the directory of another
 */

const LARGEST_ENCLOSED = 1 << 20;
const LARGEST_KEY = 64 << 10;
const LONGEST_NAME = 120;
const HASH_BYTES = 64;
const SIGNATURE_BYTES = 64;
const KEY_LINE = /^[ \t]*(?:ssh|ecdsa|sk)-\S+[ \t]+(AAAA[\w+/=]+)/gm;
/** The form of RFC 4716, which PuTTY writes. */
const KEY_BLOCK = /^(AAAA[\w+/=\s]+)---- END SSH2 PUBLIC KEY/gm;
/** The starts of files that hold their own signatures: ZIP, RPM, PE, MSI, PDF and ELF. */
const CONTAINER = /^(504b0304|edabeedb|4d5a|d0cf11e0|25504446|7f454c46)/;

/** @type {Finding} */
const DIFFERS = { verdict: 'differs' };

/** @type {Finding} */
const FOREIGN_TRAILER = {
  verdict: 'differs', rebuilt: true, why: 'the signed bytes end in an OpenPGP trailer, so the signature could pass as an OpenPGP signature of other content',
};

/** @type {Finding} */
export const BAD_DIRECTORY = { verdict: 'differs', why: 'the request states a directory that is not a plain relative path' };

/** @param {string} why @returns {Finding} */
const unknown = (why) => ({ verdict: 'unknown', why });

const NO_FILE = unknown('the request is not made from a file, so judge it by what the sheet shows');
const FOREIGN = unknown('another tool may have made the signed bytes from it');

/** @param {boolean} same @param {string} format @returns {Finding} */
const judged = (same, format, parameters = {}) => (same ? { verdict: 'matches', format, parameters } : DIFFERS);

/** @param {Blob} file */
const isContainer = async (file) => CONTAINER.test(hex(await bytesOf(file.slice(0, 4))));

/**
 * Decides whether a format makes the request's bytes from the file.
 * @param {Blob} file @param {Wanted} wanted @param {{format: string, parameters: Record<string, string>}} terms @param {Watch} watch
 * @returns {Promise<Finding>}
 */
async function compareAs(file, wanted, { format, parameters: stated }, watch) {
  if (!FORMATS[format]) return unknown(`this page does not know the format ${format}`);
  let rebuilt = false;
  try {
    const { signed, parameters, check } = await FORMATS[format].derive(file, wanted, stated, watch);
    rebuilt = signed instanceof Blob ? await isDocument(signed, wanted, watch) : signed.size === wanted.size && signed.digest === wanted.digest;
    if (rebuilt) check?.();
    if (rebuilt && FORMATS[format].group !== 'openpgp' && signed instanceof Blob && await endsInTrailer(signed)) return FOREIGN_TRAILER;
    return judged(rebuilt, format, parameters);
  } catch (error) {
    if (error instanceof Unusable) return unknown(error.message);
    if (error instanceof CheckFailed) return { verdict: 'differs', why: error.message, rebuilt };
    throw error;
  }
}

/**
 * rpmsign asks for an OpenPGP signature of a package's header, and may ask again with the payload.
 * @param {Blob} file @param {string} format @param {(part: Blob) => Promise<Finding>} compare @param {Watch} watch @returns {Promise<Finding>}
 */
async function asFileOrHeader(file, format, compare, watch) {
  const found = await compare(file);
  if (found.verdict !== 'differs' || format !== 'openpgp' || !(await isRpm(file))) return found;
  const rpm = await readRpm(file, watch).catch((error) => (error instanceof CheckFailed ? error : Promise.reject(error)));
  if (rpm instanceof CheckFailed) return { verdict: 'differs', why: rpm.message };
  for (const part of [rpm.header, new Blob([rpm.header, rpm.payload])]) {
    const inner = await compare(part);
    if (inner === DIFFERS) continue;
    if (inner.verdict !== 'matches') return inner;
    if (part === rpm.header && !rpm.coversPayload) return unknown('its header is the signed one, but has no digest of its payload');
    return judged(true, 'rpm', { ...rpm.facts, ...inner.parameters });
  }
  return found;
}

/**
 * Returns true for bytes that no format here writes, but that a tool may have made from the file in a way of its own.
 * @param {Blob} file @param {Wanted} wanted
 */
async function isOfAnotherTool(file, { alg, content, name, spki }) {
  if (!content || parseName(name).format) return false;
  if (readAttributes(content)) return !cmsParameters(alg, content) && descriptionIn(content) === undefined;
  const header = await headerIn(content);
  if (header) return !spki || header.text !== await headerOf(alg, spki, header);
  const start = latin1(content.subarray(0, 64));
  if (start.startsWith('Signature-Version: ')) return !start.startsWith(SIGNATURE_FILE_START);
  // An Ed25519 key takes no digest, so a tool that hashes first sends the hash as the message.
  if (alg === 'Ed25519' && content.length === HASH_BYTES && file.size !== HASH_BYTES && !textOf(content)) return true;
  return /^<(\w+:)?SignedInfo/.test(start) || (content.includes(0) && !CONTAINER.test(hex(content.subarray(0, 4))) && isContainer(file));
}

/**
 * Tries each format on a request without a subject. A format or value in the request's name restricts the choice.
 * @param {Blob} file @param {Wanted} wanted @param {Watch} watch
 */
async function inAnyFormat(file, wanted, watch) {
  const named = parseName(wanted.name);
  let finding;
  for (const format of named.format ? [named.format] : Object.keys(FORMATS)) {
    const values = await FORMATS[format].read(wanted);
    if (!values) continue;
    const found = await asFileOrHeader(file, format, (part) => compareAs(part, wanted, { format, parameters: { ...values, ...named.parameters } }, watch), watch);
    if (found.verdict === 'matches' || (found.verdict === 'differs' && found.rebuilt)) return found;
    // With a digest alone, every format is only a trial, and its reason would mislead.
    if (named.format || wanted.content) finding ??= found;
  }
  return await isOfAnotherTool(file, wanted) ? FOREIGN : finding;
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
  const found = await compareAs(file, wanted, subject, watch);
  const named = file.size === subject.size && subject.sha256 === await hashFile(file, 'SHA-256', watch);
  if (found.verdict === 'differs' && named) {
    return { ...found, why: `it has the stated SHA-256, but ${found.why ?? 'the signed bytes were not made from it'}` };
  }
  if (found.verdict !== 'matches') return found;
  const [own, stated] = [found, subject].map(({ parameters }) => JSON.stringify(Object.entries(parameters).sort()));
  const holds = own === stated && (named || !FORMATS[found.format].coversEveryByte);
  return holds ? { ...found, confirmed: named } : { verdict: 'differs', why: 'it gives the signed bytes, but the request states other details than it has' };
}

/**
 * Decides whether the signed bytes were made from a file, whatever text is signed beside it. An approval needs `compareCopy`.
 * @param {Blob} file of any size @param {Wanted} wanted @param {Watch} [watch] @returns {Promise<Finding>}
 */
export async function compareSigned(file, wanted, watch = {}) {
  const { purpose, size, form, content } = wanted;
  const subject = statedFile(wanted);
  if (subject) {
    // The directory is no input of a format: pairing.js compares it.
    const { directory = '.', ...parameters } = subject.parameters;
    if (!isDirectory(directory)) return BAD_DIRECTORY;
    return asFileOrHeader(file, subject.format, (part) => withSubject(part, wanted, { ...subject, parameters }, watch), watch);
  }
  if (wanted.subject) return NO_FILE;
  if (await isDocument(file, wanted, watch)) return await endsInTrailer(file) ? FOREIGN_TRAILER : judged(true, 'raw');
  if (size < 0) return unknown('it has another digest, but the requester’s tool may have sent the digest of a structure that it made from the file');
  if (content && purpose === 'ssh') return sshCertificate(file, content);
  if (content && purpose === 'licence') return licence(file, content, watch);
  if (content && purpose === 'x509') return unknown('it is no certificate request: choose the CSR');
  const gone = !content && form === 'content' && unknown('the coordinator no longer has the signed bytes');
  if (!FILE_PURPOSES.includes(purpose) || isKeySignature(wanted)) return gone || NO_FILE;
  return await inAnyFormat(file, wanted, watch) ?? (gone || DIFFERS);
}

/**
 * Returns text that the requester chose and that verifiers show as the signer's word, as SignedText.java does. No copy confirms it.
 * @param {string} name of the copy @param {Wanted} wanted @param {Record<string, string>} parameters of the match
 */
function signedText(name, { content }, { part, description }) {
  if (!part) return description ? { label: 'description', text: description } : undefined;
  const comment = new TextDecoder('utf-8', { ignoreBOM: true }).decode(content?.subarray(SIGNATURE_BYTES));
  const isDefault = /^timestamp:\d{1,12}\tfile:(.*)\thashed$/.exec(comment)?.[1] === printable(name);
  return isDefault ? undefined : { label: 'trusted comment', text: comment.replaceAll('\t', ' ') };
}

/** @param {File} file of any size @param {Wanted} wanted @param {Comparing} [comparing] @returns {Promise<Finding>} */
export async function compareCopy(file, wanted, comparing = {}) {
  const found = await compareSigned(file, wanted, comparing);
  // The terminal may match a Release of another date.
  const mayMatch = found.verdict === 'matches' || (found.verdict === 'differs' && statedFile(wanted)?.parameters.date !== undefined);
  if (mayMatch && FILE_PURPOSES.includes(wanted.purpose) && await isIndex(file)) {
    const { beside } = comparing;
    const objection = beside && found.verdict === 'matches' ? await followList(file, (path) => beside(file, path), comparing) : unfollowed();
    if (objection) return objection;
  }
  const own = found.verdict === 'matches' && signedText(file.name, wanted, found.parameters);
  if (!own || comparing.texts?.has(own.text)) return found;
  return { verdict: 'unknown', why: `it is the signed file, but no copy confirms the ${own.label}`, text: own.text };
}

/** Spells a file's name as a request does. @param {string} text */
export const printable = (text) => (hasControls(text) ? Array.from(text, (one) => (hasControls(one) ? '?' : one)).join('') : text);

/** Shortens a file's name as a format does before it adds its own. @param {string} name */
export const shortName = (name) => printable(name.slice(0, LONGEST_NAME).replace(/\p{Cs}$/u, ''));

/** Returns true for a request or an entry that is approved only with a matching copy. @param {import('./request.js').BatchEntry} entry */
export function needsCopy({ content, size, subject }) {
  if (!content && (size < 0 || size > LARGEST_ENCLOSED)) return true;
  return subject !== undefined && subject.size > LARGEST_ENCLOSED && (FORMATS[subject.format]?.needsCopyIfLarge(subject.parameters) ?? true);
}
