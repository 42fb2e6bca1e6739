// The header of a file's JWS, as JwsFormat.java writes it. The ring's own signed objects are in jws.js.
import { base64url, equal, fromBase64, fromBase64url, latin1, sha256 } from './bytes.js';
import { BITS, FIELD, SEQUENCE, derElements } from './der.js';
import { ifWellFormed } from './errors.js';
import { readJson, shaped, writeJson } from './json.js';

/** @import {Bytes} from './bytes.js' */
/** @typedef {{typ?: string, x5c?: string[]}} Chosen the fields that a requester chooses */

/** Returns the thumbprint of RFC 7638. @param {string} alg @param {string} spki */
async function thumbprint(alg, spki) {
  const value = derElements(derElements(fromBase64(spki))[0].body)[1].body.subarray(1);
  if (alg === 'Ed25519') return sha256(writeJson({ crv: alg, kty: 'OKP', x: base64url(value) }));
  const [n, e] = derElements(derElements(value)[0].body).map(({ body }) => base64url(body.subarray(body[0] ? 0 : 1)));
  return sha256(writeJson({ e, kty: 'RSA', n }));
}

/** Returns the header in base64url. @param {string} alg @param {string} spki @param {Chosen} chosen */
export async function headerOf(alg, spki, { typ, x5c }) {
  const name = alg === 'Ed25519' ? 'EdDSA' : `${alg.includes('PSS') ? 'PS' : 'RS'}${alg.slice(-3)}`;
  return base64url(writeJson({ x5c, kid: base64url(await thumbprint(alg, spki)), typ, alg: name }));
}

/** Gives nothing unless the bytes begin with a JWS header. @param {Bytes | null} content @returns {Promise<(Chosen & {text: string}) | undefined>} */
export const headerIn = (content) => ifWellFormed(() => {
  const [text] = /^[\w-]+(?=\.)/.exec(content ? latin1(content) : '') ?? [''];
  const { alg, typ, x5c = [] } = readJson('jws', fromBase64url(text));
  shaped('jws', [alg, typ ?? ''], [String]);
  return { text, typ: typ ?? undefined, x5c: shaped('jws', x5c, [String]).length ? x5c : undefined };
});

/** Returns true if each text has the outline of exactly one certificate, and the first is the key's. @param {string[]} x5c @param {string} spki */
export const isChainOf = (x5c, spki) => x5c.every((text, at) => {
  const [whole, more] = derElements(fromBase64(text));
  const parts = derElements(whole?.body);
  const fields = derElements(parts[0]?.body);
  const key = fields[fields[0]?.tag === FIELD ? 6 : 5];
  return !more && key && [whole, ...parts].map(({ tag }) => tag).join() === [SEQUENCE, SEQUENCE, SEQUENCE, BITS].join() &&
    (at > 0 || equal(key.body, derElements(fromBase64(spki))[0].body));
});
