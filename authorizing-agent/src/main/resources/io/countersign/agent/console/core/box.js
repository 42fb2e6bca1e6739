// Encryption to a P-256 key, as the nodes' SealedBox and SessionKey: ECDH, HKDF-SHA256 and AES-256-GCM.
import { base64, concat, fromBase64, utf8 } from './bytes.js';

/** @import {Bytes} from './bytes.js' */
/** @import {Card} from './jws.js' */
/** @typedef {{ephemeral: string, sealed: string}} Box in base64 */

const CURVE = { name: 'ECDH', namedCurve: 'P-256' };

/** @param {number} number */
function fourBytes(number) {
  return Uint8Array.of(number >>> 24, number >>> 16, number >>> 8, number);
}

/**
 * The encoding `Enc`: each field after its length.
 * @param {...(Uint8Array | string | number)} fields
 */
export function enc(...fields) {
  return concat(...fields.flatMap((field) => {
    const bytes = typeof field === 'string' ? utf8(field) : typeof field === 'number' ? fourBytes(field) : field;
    return [fourBytes(bytes.length), bytes];
  }));
}

/**
 * Derives the key from ECDH secrets, and wipes them.
 * @param {Bytes[]} secrets @param {Bytes} salt @param {Bytes} info @param {KeyUsage} use
 */
async function derive(secrets, salt, info, use) {
  const agreed = concat(...secrets);
  const key = await crypto.subtle.importKey('raw', agreed, 'HKDF', false, ['deriveKey']);
  for (const secret of [agreed, ...secrets]) secret.fill(0);
  const hkdf = { name: 'HKDF', hash: 'SHA-256', salt, info };
  return crypto.subtle.deriveKey(hkdf, key, { name: 'AES-GCM', length: 256 }, false, [use]);
}

/** @param {number} number of the message @param {Bytes} additionalData */
const gcm = (number, additionalData) =>
  ({ name: 'AES-GCM', iv: concat(new Uint8Array(8), fourBytes(number)), additionalData });

/** Rejects unless the bytes are a P-256 public key. @param {Bytes} spki */
export const recipientKey = (spki) => crypto.subtle.importKey('spki', spki, CURVE, false, []);

/**
 * Encrypts bytes, and wipes them.
 * @param {Bytes} recipient a SubjectPublicKeyInfo
 * @param {Bytes} context names the purpose
 * @param {Bytes} plain
 * @param {Card} [sender] makes it message 1 of a channel that authenticates this card
 * @returns {Promise<Box>}
 */
export async function seal(recipient, context, plain, sender) {
  try {
    const { privateKey, publicKey } = await crypto.subtle.generateKey(CURVE, false, ['deriveBits']);
    const ephemeral = new Uint8Array(await crypto.subtle.exportKey('spki', publicKey));
    const ecdh = { name: 'ECDH', public: await recipientKey(recipient) };
    const secrets = [new Uint8Array(await crypto.subtle.deriveBits(ecdh, privateKey, 256))];
    if (sender) secrets.push(await sender.agree(recipient));
    const key = await derive(secrets, ephemeral, context, 'encrypt');
    const sealed = await crypto.subtle.encrypt(gcm(sender ? 1 : 0, context), key, plain);
    return { ephemeral: base64(ephemeral), sealed: base64(new Uint8Array(sealed)) };
  } finally {
    plain.fill(0);
  }
}

/**
 * Returns the bytes, which the caller wipes; null for another card or context, or if damaged.
 * @param {Box} box @param {Card} card @param {Bytes} context
 */
export async function open(box, card, context) {
  try {
    const ephemeral = fromBase64(box.ephemeral);
    const key = await derive([await card.agree(ephemeral)], ephemeral, context, 'decrypt');
    return new Uint8Array(await crypto.subtle.decrypt(gcm(0, context), key, fromBase64(box.sealed)));
  } catch {
    return null;
  }
}
