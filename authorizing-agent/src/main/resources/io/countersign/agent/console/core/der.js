// Writes and reads as much DER as signed attributes and public keys need. Output is hex, which sorts as the bytes do.
import { base64, fromHex, hex } from './bytes.js';

/** @import {Bytes} from './bytes.js' */

export const [INTEGER, BITS, OCTETS, OID, SEQUENCE, SET, FIELD] = [0x02, 0x03, 0x04, 0x06, 0x30, 0x31, 0xa0];
export const NULL = '0500';

/** @param {string} end follows 1.2.840.113549.1 */
export const pkcs = (end) => `2a864886f70d01${end}`;
export const [CONTENT_TYPE, MESSAGE_DIGEST, SIGNING_CERTIFICATE, DATA] = ['0903', '0904', '0910022f', '0701'].map(pkcs);
export const [RSA, ED25519] = [pkcs('0101'), '2b6570'];

/** @param {number} tag @param {...string} parts less than 64 KiB together */
export function der(tag, ...parts) {
  const body = parts.join('');
  const length = body.length / 2;
  return hex(Uint8Array.of(tag, ...(length < 0x80 ? [] : length < 0x100 ? [0x81] : [0x82, length >> 8]), length)) + body;
}

/** @param {string} hash such as `SHA-256` */
export const hashOid = (hash) => der(OID, `60864801650304020${Number(hash.slice(4)) / 128 - 1}`);

/** @param {Record<string, string>} values by type */
export const writeAttributes = (values) =>
  fromHex(der(SET, ...Object.entries(values).map(([type, value]) => der(SEQUENCE, der(OID, type), der(SET, value))).sort()));

/** Returns a key's SubjectPublicKeyInfo in base64. @param {import('./ring.js').Key} key */
export function spkiOf({ families, modulus, publicExponent }) {
  /** @param {string} digits */
  const integer = (digits) => der(INTEGER, (digits.length % 2 ? '0' : digits[0] >= '8' ? '00' : '') + digits);
  const [algorithm, value] = 'frost' in families
    ? [der(OID, ED25519), modulus.padStart(64, '0')]
    : [der(OID, RSA) + NULL, der(SEQUENCE, integer(modulus), integer(publicExponent.toString(16)))];
  return base64(fromHex(der(SEQUENCE, der(SEQUENCE, algorithm), der(BITS, '00', value))));
}

/** Splits DER into its elements, or gives none if it is malformed. @param {Bytes} [bytes] */
export function derElements(bytes = new Uint8Array()) {
  const elements = [];
  for (let at = 0; at < bytes.length;) {
    const start = at + 2 + (bytes[at + 1] > 0x80 ? bytes[at + 1] - 0x80 : 0);
    const end = start + (bytes[at + 1] < 0x80 ? bytes[at + 1] : parseInt(hex(bytes.subarray(at + 2, start)), 16));
    if (!(end <= bytes.length)) return [];
    elements.push({ tag: bytes[at], body: bytes.subarray(start, (at = end)) });
  }
  return elements;
}

/** Returns a function from a type to its values, or nothing if the bytes are no set of attributes. @param {Bytes | null} bytes */
export function readAttributes(bytes) {
  const [set, more] = bytes?.[0] === SET ? derElements(bytes) : [];
  const attributes = derElements(set?.body).map(({ body }) => derElements(body));
  if (more || !attributes.length || !attributes.every((parts) => parts.length === 2 && parts[0].tag === OID && parts[1].tag === SET)) return undefined;
  return (/** @type {string} */ type) => attributes.filter(([oid]) => hex(oid.body) === type).flatMap(([, values]) => derElements(values.body)).map(({ body }) => body);
}
