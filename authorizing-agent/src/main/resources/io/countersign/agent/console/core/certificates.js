// A person's own requests for certificates and revocations. The web server drafts each with the code of `countersign ca`.
import { base64url, fromBase64, hex, isHex, latin1, random } from './bytes.js';
import { hashFile, hashOf } from './digest.js';
import { check } from './errors.js';
import { ownRights, requestName, send, validity } from './requesting.js';

/** @import {Request} from './request.js' */
/** @import {Session} from './session.js' */
/**
 * @typedef {{key: string, type: string}} Authority a key that issues both types is two authorities
 * @typedef {{serial: string, names: string[], keyId: string, notAfter: number, state: string, revoked: number, reason: string}} Row
 * @typedef {Authority & {reason: string, serials: string[]}} Revocation
 * @typedef {{name: string, purpose: string, alg: string, content: string, serial: string, notAfter: number, names: string[], notes: string[]}} Draft
 */

/** Approvals may take a weekend. */
const VALID_SECONDS = 3 * 86_400;
const MAX_CSR = 128 << 10;
const LONGEST_SUFFIX = 220;
const SUFFIX = / \(revokes (x509|ssh) ([-0-9a-f ]+) for ([a-z-]+)\)$/;

/** @param {import('./ring.js').Ring} ring @returns {Authority[]} */
export const authoritiesOf = (ring) => ring.keys.filter((key) => !key.deleted)
  .flatMap((key) => ['x509', 'ssh'].filter((type) => key.purpose.split(',').includes(type)).map((type) => ({ key: key.name, type })));

/**
 * Returns the next page that has a match, or else the last.
 * @param {Session} session @param {object} search @param {string} after @param {AbortSignal} signal
 * @returns {Promise<{certificates: Row[], next: string}>}
 */
export async function nextMatches(session, search, after, signal) {
  signal.throwIfAborted();
  const page = await session.post('/api/certificates', { ...search, after });
  return page.certificates.length || !page.next ? page : nextMatches(session, search, page.next, signal);
}

/** @param {Session} session @param {object} search @param {AbortSignal} signal */
export async function* allMatches(session, search, signal) {
  let after = '';
  do {
    const { certificates, next } = await nextMatches(session, { ...search, long: true }, after, signal);
    yield certificates;
    after = next;
  } while (after);
}

/** Lists the requesters as whom the person may ask a key for this purpose. @param {Session} session @param {string} key @param {string} purpose */
export const requestersFor = (session, key, purpose) =>
  (session.viewer ? [] : ownRights(session, (one) => one.name === key && one.purpose.split(',').includes(purpose)).map(({ requester }) => requester));

/** @param {Session} session @param {{key: string, profile: string, days?: number}} terms @param {Blob} csr @returns {Promise<Draft>} */
export async function draftCertificate(session, terms, csr) {
  if (!csr.size) throw new Error('Paste a certificate signing request, or choose its file.');
  if (csr.size > MAX_CSR) throw new Error('That is too large for a certificate signing request. Choose the .csr file.');
  const bytes = new Uint8Array(await csr.arrayBuffer());
  // Without its zeros, UTF-16 reads as ASCII.
  if (latin1(bytes.filter(Boolean)).includes('PRIVATE KEY-----')) throw new Error('That holds a private key, so it was not sent. Give only the certificate signing request.');
  const draft = await session.post('/api/certificate-draft', { ...terms, csr: base64url(bytes) });
  check(draft.purpose === 'x509' && isHex(draft.serial, 16), 'request', 'the server drafted something other than a certificate');
  return draft;
}

/**
 * The request's name lists a few certificates, so that any browser can ask again if another CRL comes first.
 * @param {Session} session @param {Revocation} revocation @returns {Promise<Draft>}
 */
export async function draftRevocation(session, revocation) {
  const draft = await session.post('/api/revocation-draft', revocation);
  check(draft.purpose === 'crl', 'request', 'the server drafted something other than a CRL');
  const suffix = ` (revokes ${revocation.type} ${revocation.serials.join(' ')} for ${revocation.reason})`;
  return { ...draft, serial: '', name: requestName(draft.name, suffix.length <= LONGEST_SUFFIX ? suffix : '') };
}

/** Returns what a CRL's request revokes, if its name says. @param {Request} request @returns {Revocation | null} */
export function revocationOf({ key, name }) {
  const match = SUFFIX.exec(name);
  return match && { key, type: match[1], serials: match[2].split(' '), reason: match[3] };
}

/** @param {Request} request */
export const titleOf = ({ name }) => name.replace(SUFFIX, '');

/**
 * Signs and submits a draft, and returns the request's id. A certificate's serial number is the nonce, by which any browser finds it later.
 * @param {Session} session @param {{requester: string, key: string, note: string}} choice @param {Draft} draft @param {AbortSignal} signal
 */
export async function submitDraft(session, { requester, key, note }, { name, purpose, alg, serial, notAfter, ...draft }, signal) {
  const content = new Blob([fromBase64(draft.content)]);
  const digest = await hashFile(content, hashOf(alg), { signal, onProgress: () => {} });
  const time = validity(session, Math.max(1, Math.min(VALID_SECONDS, notAfter - Math.floor(session.now()))));
  const terms = { key, purpose, alg, digest, name: requestName(name, ''), requester, ...time, nonce: serial || hex(random(16)), note };
  return send(session, terms, content, signal);
}

/**
 * @param {Session} session @param {Authority} authority @param {string} part @param {string} [serial]
 * @returns {Promise<{file: File, warnings: string[]}>} with a warning if no key of the ring has signed a root or chain
 */
export async function caFile(session, authority, part, serial) {
  const { name, text, warnings = [] } = await session.post('/api/ca-file', { ...authority, part, serial });
  return { file: new File([text], name, { type: 'application/octet-stream' }), warnings };
}
