// Reads a request's subject, which describes the file that the bytes to sign were made from, as NamedFile.java does. All of it is
// the requester's claim until copy.js confirms it with the approver's own copy.

/** @import {Document} from './request.js' */
/**
 * @typedef {{name: string, size: number, sha256: string, format: string, parameters: Record<string, string>}} Subject
 *   what a request without a signed subject does not tell is empty, or -1
 */

export const FILE_PURPOSES = ['document', 'cms', 'jws'];

const TERMS = ', (?<time>\\d{4}-[-0-9T:]{14}Z), key (?<fingerprint>[0-9A-F]{40})';
/** The suffix of each format's request names. The name of a batch ends with that of its first entry, and dots. */
const SUFFIXES = Object.entries({
  openpgp: `OpenPGP signature${TERMS}`, 'openpgp-clear': `OpenPGP cleartext signature${TERMS}`, rpm: `RPM signature${TERMS}`,
  sshsig: 'SSH signature', sigstore: 'sigstore bundle', minisign: 'minisign', dsse: 'DSSE', authenticode: 'Authenticode: (?<description>.+)',
}).map(([format, words]) => ({ format, pattern: new RegExp(` \\(${words}\\)(?=(, \\.{3})?$)`) }));

/** @param {string} name a request's */
export function parseName(name) {
  for (const { format, pattern } of SUFFIXES) {
    const found = pattern.exec(name);
    if (found?.index) return { name: name.replace(pattern, ''), format, parameters: { ...found.groups } };
  }
  return { name, format: '', parameters: {} };
}

/** @param {string} name a request's */
export const plainName = (name) => parseName(name).name;

/**
 * Returns the request's subject if that is a file. The subject of an OpenPGP key signature carries packets instead.
 * @param {Pick<Document, 'subject'>} document
 */
export const statedFile = ({ subject }) => (subject?.format === 'openpgp-key' ? undefined : subject);

/**
 * Returns true if a request is named as an OpenPGP key signature, and its bytes may be a key's packets or their hash.
 * The node parses the packets.
 * @param {Pick<Document, 'name' | 'alg' | 'subject'> & {content: Uint8Array | null}} document
 */
export const isKeySignature = ({ name, alg, subject, content }) => !statedFile({ subject }) &&
  /^OpenPGP key (certification of|signature:) /.test(name) && (alg === 'Ed25519' ? content?.length === 64 : content?.[0] === 0x99);

/** @param {Pick<Document, 'name' | 'subject'>} document @returns {Subject} */
export const fileOf = (document) => statedFile(document) ?? { ...parseName(document.name), size: -1, sha256: '' };

/** A drive letter, a hidden character, or one that looks like a slash. */
const MISLEADING = /^[A-Za-z]:|[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\\\u2044\u2215\u2571\u29F8\uFF0F\uFF3C]/u;

/** Returns true for `.`, and for a plain path that only leads downwards, as SignedPath.java does. @param {string} text */
export const isDirectory = (text) => text === '.' ||
  (!MISLEADING.test(text) && !text.normalize('NFKC').split('/').some((step) => /^[. ]*$|^ | $/.test(step)));

/** Returns a file's name, after its directory if the requester signed one. @param {Pick<Document, 'name' | 'subject'>} document */
export function pathOf(document) {
  const { name, parameters: { directory = '.' } } = fileOf(document);
  return directory === '.' ? name : `${directory}/${name}`;
}
