// A person's own requests to sign files. The page builds and signs each one; the web server only encodes formats.
import { base64, base64url, fromBase64, fromBase64url, fromHex, hex, random, sha256 } from './bytes.js';
import { hashFile, hashOf } from './digest.js';
import { check } from './errors.js';
import { writeJson } from './json.js';
import { signJws } from './jws.js';
import { hasControls, requestingCard, requireDescribed, verifyRequest } from './request.js';
import { ADMIN_KEY } from './ring.js';

/** @import {Request, RequestView, Signed} from './request.js' */
/** @import {Key} from './ring.js' */
/** @import {Session} from './session.js' */
/** @import {Watch} from './digest.js' */
/** @typedef {{digest: string, certificates?: string}} Source what a format needs to know of a file, in base64url */
/** @typedef {{signed: Signed, view: RequestView & {signature: string}}} Own */

/** A request's nonce begins with its format's `code`, so that any browser can finish it later. */
export const FORMATS = [
  { code: '00', name: 'raw', title: 'Raw signature (.sig)', algorithms: /^RSA/, suffixed: false },
  { code: '01', name: 'cms', title: 'CMS (.p7s)', algorithms: /^RSA/, suffixed: false },
  { code: '02', name: 'openpgp', title: 'OpenPGP (.asc)', algorithms: /PKCS1/, suffixed: true },
  { code: '03', name: 'sshsig', title: 'SSH (.sig)', algorithms: /PKCS1.*(256|512)/, suffixed: true },
  { code: '04', name: 'sigstore', title: 'Sigstore bundle (.sigstore.json)', algorithms: /PKCS1.*256/, suffixed: true },
];
/** @typedef {typeof FORMATS[number]} Format */

const MAX_CONTENT = 1 << 20;
const MAX_CERTIFICATES = 256 << 10;
const MAX_NAME = 255;
const VALID_SECONDS = 24 * 3600;

/** Prefers PKCS #1 v1.5 and the shortest hash. @param {Key} key @param {Format} format */
const algorithmFor = (key, format) => Object.values(key.algorithms).flat().sort().find((one) => format.algorithms.test(one));

/** @param {Key} key */
export function formatsFor(key) {
  const purposes = key.purpose.split(',');
  return FORMATS.filter((format) => (purposes.includes('document') || purposes.includes(format.name)) && algorithmFor(key, format));
}

/** @param {Request} request */
export const formatOf = ({ nonce }) => FORMATS.find(({ code }) => nonce.startsWith(code)) ?? FORMATS[0];

/** Returns a request's name without what its format added. @param {Request} request */
export const fileName = (request) => (formatOf(request).suffixed ? request.name.replace(/ \([^()]*\)$/, '') : request.name);

/** Lists each key that the record lets the person request, with the requester that has the right. @param {Session} session */
export function ownRights({ ring, card }) {
  const usable = ring.keys.filter((key) => !key.deleted && key.name !== ADMIN_KEY && formatsFor(key).length);
  return ring.policy.requesters
    .filter(({ name }) => requestingCard(ring, name)?.serial === card.serial)
    .flatMap(({ name, keys }) => usable.filter((key) => keys.includes(key.name)).map((key) => ({ requester: name, key })));
}

/** @param {Blob} blob */
const bytesOf = async (blob) => new Uint8Array(await blob.arrayBuffer());

/** @param {File} file @param {File | undefined} certificate @param {string} alg @param {Watch} watch @returns {Promise<Source>} */
export async function sourceOf(file, certificate, alg, watch) {
  if (certificate && certificate.size > MAX_CERTIFICATES) throw new Error("That is too large for a certificate. Choose the key's certificate.");
  const certificates = certificate && base64url(await bytesOf(certificate));
  return { digest: base64url(fromHex(await hashFile(file, hashOf(alg), watch))), certificates };
}

/** @param {string} name @param {string} suffix */
function requestName(name, suffix) {
  const kept = name.slice(0, MAX_NAME - suffix.length);
  return Array.from(kept, (one) => (one === '/' || hasControls(one) ? '?' : one)).join('') + suffix;
}

/**
 * Signs a request with the person's card, and submits it.
 * @param {Session} session
 * @param {{requester: string, key: Key, format: Format, file: File, certificate?: File, note: string}} choice
 * @param {Watch} watch
 */
export async function submit(session, { requester, key, format, file, certificate, note }, watch) {
  const alg = algorithmFor(key, format) ?? '';
  const source = await sourceOf(file, certificate, alg, watch);
  const fileDigest = hex(fromBase64url(source.digest));
  const time = Math.floor(session.now());
  const notAfter = Math.min(time + VALID_SECONDS, session.ring.agent(session.name)?.notAfter ?? 0);
  if (notAfter <= time) throw new Error("Your card has expired. Ask an administrator to run 'countersign ring renew --all'.");

  const input = await session.post('/api/signing-input', { format: format.name, key: key.name, alg, time, ...source });
  const bytes = fromBase64(input.bytes);
  check(input.afterDocument || hex(bytes).includes(fileDigest), 'request:digest', 'the server prepared a signature of another file');
  const content = new Blob(input.afterDocument ? [file, bytes] : [bytes]);
  const enclosed = content.size <= MAX_CONTENT;
  const request = {
    v: note ? 2 : 1, key: key.name, purpose: input.purpose, alg, mode: 'any',
    digest: bytes.length ? await hashFile(content, hashOf(alg), watch) : fileDigest,
    size: content.size, name: requestName(file.name, input.suffix), form: enclosed ? 'content' : 'digest',
    requester, notBefore: time, notAfter, nonce: format.code + hex(random(15)), note: note || undefined,
  };
  const text = await signJws(session.card, 'request', request);
  const { id } = await verifyRequest(session.ring, hex(await sha256(writeJson(request))), text);
  await session.calls.json(`/v1/inbox/own/${requester}`, enclosed ? `${text} ${base64(await bytesOf(content))}` : text, watch.signal);
  return { id, source };
}

/** Lists the latest requests, unverified. @param {Session} session @param {string[]} requesters @returns {Promise<RequestView[]>} */
export async function listOwn({ calls }, requesters) {
  const pages = await Promise.all(requesters.map((name) => calls.json(`/v1/inbox/own/${name}`)));
  return pages.flatMap((page) => page.requests).sort((a, b) => b.accepted - a.accepted);
}

/** @param {Session} session @param {string} requester @param {string} id @returns {Promise<Own>} */
export async function showOwn({ calls, ring }, requester, id) {
  check(/^[a-z0-9-]+\/[0-9a-f]{64}$/.test(`${requester}/${id}`), 'request:id', 'this address names no request');
  const { request, view } = await calls.json(`/v1/inbox/own/${requester}/${id}`);
  const signed = await verifyRequest(ring, id, request);
  requireDescribed(signed, view);
  return { signed, view };
}

/** @param {Session} session @param {Signed} signed */
export const cancel = ({ calls }, { id, request }) => calls.json(`/v1/inbox/own/${request.requester}/${id}/cancel`, 'cancel');

/** Has the web server verify the signature and encode it. @param {Session} session @param {Own} own @param {Source} [source] for CMS */
export async function signatureFile(session, { signed, view }, source) {
  const body = { format: formatOf(signed.request).name, request: signed.text, signature: base64url(fromBase64(view.signature)), ...source };
  const { extension, content } = await session.post('/api/signature-file', body);
  return new File([fromBase64(content)], fileName(signed.request) + extension, { type: 'application/octet-stream' });
}
