// The signature formats and their traits. formats.test.js holds this table against Formats.java.
import { descriptionIn } from './authenticode.js';
import { latin1 } from './bytes.js';
import { cmsParameters } from './cms.js';
import * as derive from './derive.js';
import { sshStrings } from './fields.js';
import { LARGEST_SIGNATURE_FILE, SIGNATURE_FILE_START } from './jar.js';
import { headerIn } from './jose.js';
import { trailerIn } from './openpgp.js';
import { parseName } from './subject.js';

/** @import {Wanted} from './copy.js' */
/** @typedef {Record<string, string>} Values */
/**
 * @typedef {object} Format
 * @property {string} group one of `GROUPS`
 * @property {derive.Format} derive
 * @property {(wanted: Wanted) => Values | undefined | Promise<Values | undefined>} read reads the short values of a request without
 *   a subject, for `derive`, and gives nothing if the request cannot be in this format
 * @property {string[]} choices the parameters that a requester chooses; the others are read from the file
 * @property {boolean} coversEveryByte false if files with different hashes can give the same signed bytes
 * @property {(parameters: Values) => boolean} needsCopyIfLarge
 * @property {string} covered the rest of the sentence after a matching file's name
 */

/** The groups of formats to which a key can be limited. A record holds a group's number, from 1. */
export const GROUPS = ['openpgp', 'sshsig', 'cms', 'dsse', 'jws', 'minisign', 'raw'];

/** @type {Omit<Format, 'group' | 'derive' | 'covered'>} */
const USUAL = { read: () => undefined, choices: [], coversEveryByte: true, needsCopyIfLarge: () => true };
const never = () => false;

/** @param {Uint8Array} content @param {string} text */
const startsWith = (content, text) => latin1(content.subarray(0, text.length)) === text;

/** The values are in the name, or else in the trailer that an RSA key signs. @param {string} format @returns {Omit<Format, 'derive' | 'covered'>} */
const openPgp = (format) => ({
  ...USUAL,
  group: 'openpgp',
  choices: ['fingerprint', 'time'],
  read: ({ name, alg, content }) =>
    [parseName(name), content && alg !== 'Ed25519' ? trailerIn(content) : undefined].find((one) => one?.format === format)?.parameters,
});

/** @type {Format['read']} */
function sshNamespace({ content }) {
  if (!content) return { namespace: 'file' };
  const [namespace] = startsWith(content, 'SSHSIG') ? sshStrings(content.subarray(6), 1).strings : [];
  return namespace && { namespace: latin1(namespace) };
}

/** @type {Format['read']} */
function description({ content }) {
  const text = content ? descriptionIn(content) : '';
  return text === undefined ? undefined : { description: text };
}

/** @type {Format['read']} */
async function jwsHeader({ content }) {
  const header = await headerIn(content);
  return header && { ...(header.typ && { typ: header.typ }), ...(header.x5c && { certificates: String(header.x5c.length) }) };
}

/** @type {Format['read']} */
function minisignPart({ alg, content, size }) {
  const part = derive.trustedComment(content) ? 'comment' : '';
  return alg === 'Ed25519' && (part || size === derive.SIGNATURE_BYTES) ? { part } : undefined;
}

/** @type {Record<string, Format>} */
export const FORMATS = Object.setPrototypeOf(/** @satisfies {Record<string, Format>} */ ({
  raw: { ...USUAL, group: 'raw', derive: derive.raw, covered: 'has the digest that the requester signed.' },
  cms: {
    ...USUAL, group: 'cms', derive: derive.cms, read: ({ alg, content }) => cmsParameters(alg, content), choices: ['attributes', 'certificate', 'time'], needsCopyIfLarge: never,
    covered: 'is what this CMS signature covers.',
  },
  jws: {
    ...USUAL, group: 'jws', derive: derive.jws, read: jwsHeader, choices: ['certificates', 'typ'], coversEveryByte: false,
    covered: 'is the payload of this JWS, which also covers its header.',
  },
  jar: {
    ...USUAL, group: 'cms', derive: derive.jar, coversEveryByte: false, needsCopyIfLarge: never,
    read: ({ content, size }) => ((content ? startsWith(content, SIGNATURE_FILE_START) : size <= LARGEST_SIGNATURE_FILE) ? {} : undefined),
    covered: 'has the manifest and the entries that this JAR signature covers. It does not cover their dates, empty folders or other signatures.',
  },
  authenticode: {
    ...USUAL, group: 'cms', derive: derive.authenticode, read: description, choices: ['description'], coversEveryByte: false,
    covered: 'is what this Authenticode signature covers, apart from its checksum and other signatures.',
  },
  rpm: {
    ...openPgp('rpm'), derive: derive.rpm, coversEveryByte: false,
    covered: 'has the header that this RPM signature covers, and the payload whose digest is in that header.',
  },
  openpgp: { ...openPgp('openpgp'), derive: derive.openPgp(false), covered: 'is what this OpenPGP signature covers.' },
  'openpgp-clear': {
    ...openPgp('openpgp-clear'), derive: derive.openPgp(true), coversEveryByte: false,
    covered: 'is the text that this OpenPGP signature covers, apart from line ends and trailing blanks.',
  },
  sshsig: { ...USUAL, group: 'sshsig', derive: derive.sshsig, read: sshNamespace, choices: ['namespace'], needsCopyIfLarge: never, covered: 'is what this SSH signature covers.' },
  dsse: {
    ...USUAL, group: 'dsse', derive: derive.dsse, read: ({ content }) => (!content || startsWith(content, 'DSSEv1 ') ? {} : undefined),
    covered: 'is the statement that this DSSE signature covers. The artifacts that it names are not compared.',
  },
  cosign: { ...USUAL, group: 'raw', derive: derive.cosign, covered: 'is the payload that this signature covers. The image that it names is not compared.' },
  sigstore: { ...USUAL, group: 'raw', derive: derive.raw, covered: 'is what this Sigstore signature covers.' },
  minisign: {
    ...USUAL, group: 'minisign', derive: derive.minisign, read: minisignPart, choices: ['part'], needsCopyIfLarge: ({ part }) => !part,
    covered: 'is what this minisign signature covers.',
  },
}), null);
