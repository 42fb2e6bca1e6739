// A person's own requests to sign files. The page builds and signs each one; the web server only encodes formats.
import { base64, base64url, fromBase64, fromBase64url, fromHex, hex, random, sha256 } from './bytes.js';
import { hashFile, hashOf } from './digest.js';
import { check } from './errors.js';
import { bytesOf } from './fields.js';
import { FORMATS as TRAITS, GROUPS } from './formats.js';
import { overview } from './history.js';
import { writeJson } from './json.js';
import { signJws } from './jws.js';
import { hasControls, requestingCard, requireDescribed, verifyRequest } from './request.js';
import { ADMIN_KEY } from './ring.js';

/** @import {Request, RequestView, Signed} from './request.js' */
/** @import {Key} from './ring.js' */
/** @import {Session} from './session.js' */
/** @import {Watch} from './digest.js' */
/** @typedef {{digest: string, certificates?: string, content?: string}} Source what a format needs to know of a file, in base64url; `content` is an Ed25519 key's message */
/** @typedef {{signed: Signed, view: RequestView & {signature: string}}} Own */

/** A request's nonce begins with its format's `code`, so that any browser can finish it later. */
export const FORMATS = [
  { code: '00', name: 'raw', title: 'Raw signature (.sig)', algorithms: /^RSA|Ed25519/, suffixed: false },
  { code: '01', name: 'cms', title: 'CMS (.p7s)', algorithms: /^RSA|Ed25519/, suffixed: false },
  { code: '02', name: 'openpgp', title: 'OpenPGP (.asc)', algorithms: /PKCS1|Ed25519/, suffixed: true },
  { code: '03', name: 'sshsig', title: 'SSH (.sig)', algorithms: /PKCS1.*(256|512)|Ed25519/, suffixed: true },
  { code: '04', name: 'sigstore', title: 'Sigstore bundle (.sigstore.json)', algorithms: /PKCS1.*256/, suffixed: true },
];
/** @typedef {typeof FORMATS[number]} Format */

const MAX_CONTENT = 1 << 20;
const MAX_CERTIFICATES = 256 << 10;
const MAX_NAME = 255;
const VALID_SECONDS = 24 * 3600;

/** Prefers PKCS #1 v1.5 and the shortest hash. @param {Key} key @param {Format} format */
const algorithmFor = (key, format) => Object.values(key.algorithms).flat().sort().find((one) => format.algorithms.test(one));

/** Returns the formats that a key's purposes, algorithms and limits allow. @param {import('./ring.js').Ring} ring @param {Key} key */
export function formatsFor(ring, key) {
  const group = GROUPS[ring.policy.limits.find((one) => one.name === key.name)?.bounds.format - 1];
  const purposes = key.purpose.split(',');
  return FORMATS.filter((format) => (purposes.includes('document') || purposes.includes(format.name)) && algorithmFor(key, format))
    .filter(({ name }) => !group || TRAITS[name].group === group);
}

/** @param {Request} request */
export const formatOf = ({ nonce }) => FORMATS.find(({ code }) => nonce.startsWith(code)) ?? FORMATS[0];

/** Returns a request's name without what its format added. @param {Request} request */
export const fileName = (request) => (formatOf(request).suffixed ? request.name.replace(/ \([^()]*\)$/, '') : request.name);

/**
 * Lists each key that the record lets the person request, with the requester that has the right.
 * @param {Session} session @param {(key: Key) => boolean} [wanted] by default, those that sign files
 */
export function ownRights({ ring, card }, wanted = (key) => formatsFor(ring, key).length > 0) {
  const usable = ring.keys.filter((key) => !key.deleted && key.name !== ADMIN_KEY && wanted(key));
  return ring.policy.requesters
    .filter(({ name }) => requestingCard(ring, name)?.serial === card.serial)
    .flatMap(({ name, keys }) => usable.filter((key) => keys.includes(key.name)).map((key) => ({ requester: name, key })));
}

/** @param {File} file @param {File | undefined} certificate @param {string} alg @param {Watch} watch @returns {Promise<Source>} */
async function sourceOf(file, certificate, alg, watch) {
  if (certificate && certificate.size > MAX_CERTIFICATES) throw new Error("That is too large for a certificate. Choose the key's certificate.");
  const certificates = certificate && base64url(await bytesOf(certificate));
  return { digest: base64url(fromHex(await hashFile(file, hashOf(alg), watch))), certificates };
}

/**
 * Makes the bytes that the key signs. The same terms and files always give the same bytes.
 * @param {Session} session @param {{format: Format, key: string, alg: string, time: number}} terms
 * @param {File} file @param {File | undefined} certificate @param {Watch} watch
 */
async function prepare(session, { format, key, alg, time }, file, certificate, watch) {
  const edwards = alg === 'Ed25519';
  if (edwards && format.name === 'raw' && file.size > MAX_CONTENT) {
    throw new Error('An Ed25519 key makes a raw signature of at most 1 MiB. Choose OpenPGP, SSH or CMS.');
  }
  const source = await sourceOf(file, certificate, alg, watch);
  const fileDigest = hex(fromBase64url(source.digest));
  const input = await session.post('/api/signing-input', { format: format.name, key, alg, time, ...source });
  const bytes = fromBase64(input.bytes);
  check(input.afterDocument || hex(bytes).includes(fileDigest), 'request:digest', 'the server prepared a signature of another file');
  let content = new Blob(input.afterDocument ? [file, bytes] : [bytes]);
  // In OpenPGP, an Ed25519 key's message is the hash of those bytes.
  if (edwards && format.name === 'openpgp') content = new Blob([fromHex(await hashFile(content, hashOf(alg), watch))]);
  if (edwards) source.content = base64url(await bytesOf(content));
  const digest = bytes.length ? await hashFile(content, hashOf(alg), watch) : fileDigest;
  return { source, content, digest, purpose: input.purpose, suffix: input.suffix, parameters: input.parameters };
}

/**
 * Gives nothing if the ring takes no subjects, or the request itself has the file's SHA-256.
 * @param {Session} session @param {File} file
 * @param {{format: Format, alg: string, source: Source, parameters: Record<string, string>}} terms @param {Watch} watch
 */
async function subjectOf(session, file, { format, alg, source, parameters }, watch) {
  const hashed = hashOf(alg) === 'SHA-256';
  if ((hashed && format.name === 'raw') || !(session.ring.version >= 5 || (await overview(session, '')).subjects)) return undefined;
  const digest = hashed ? hex(fromBase64url(source.digest)) : await hashFile(file, 'SHA-256', watch);
  return { name: requestName(file.name, ''), size: file.size, sha256: digest, format: format.name, parameters: Object.fromEntries(Object.entries(parameters).sort()) };
}

/** Returns true if the signature cannot be verified and encoded without the file. @param {Request} request */
export const needsSource = (request) => request.alg === 'Ed25519' || formatOf(request).name === 'cms';

/** @param {Session} session @param {Request} request @param {File} file @param {File | undefined} certificate @param {Watch} watch */
export async function sourceAgain(session, request, file, certificate, watch) {
  const terms = { format: formatOf(request), key: request.key, alg: request.alg, time: request.notBefore };
  return (await prepare(session, terms, file, certificate, watch)).source;
}

/** @param {string} name @param {string} suffix */
export function requestName(name, suffix) {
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
  const time = validity(session, VALID_SECONDS);
  const { source, content, digest, purpose, suffix, parameters } = await prepare(session, { format, key: key.name, alg, time: time.notBefore }, file, certificate, watch);
  const terms = { key: key.name, purpose, alg, digest, name: requestName(file.name, suffix), requester, ...time, nonce: format.code + hex(random(15)), note };
  const subject = await subjectOf(session, file, { format, alg, source, parameters }, watch);
  return { id: await send(session, { ...terms, subject }, content, watch.signal), source };
}

/** Returns the times of a request that begins now, and ends with the card at the latest. @param {Session} session @param {number} seconds */
export function validity(session, seconds) {
  const notBefore = Math.floor(session.now());
  const notAfter = Math.min(notBefore + seconds, session.ring.agent(session.name)?.notAfter ?? 0);
  if (notAfter <= notBefore) throw new Error("Your card has expired. Ask an administrator to run 'countersign ring renew --all'.");
  return { notBefore, notAfter };
}

/**
 * Signs and submits a request, and returns its id.
 * @param {Session} session @param {Omit<Request, 'mode' | 'size' | 'form'>} terms @param {Blob} content @param {AbortSignal} [signal]
 */
export async function send(session, { key, purpose, alg, digest, name, requester, notBefore, notAfter, nonce, note, subject }, content, signal) {
  const enclosed = content.size <= MAX_CONTENT;
  const request = {
    v: subject ? 3 : note ? 2 : 1, key, purpose, alg, mode: 'any', digest, size: content.size, name, form: enclosed ? 'content' : 'digest',
    requester, notBefore, notAfter, nonce, note: note || undefined, subject,
  };
  const text = await signJws(session.card, 'request', request);
  const { id } = await verifyRequest(session.ring, hex(await sha256(writeJson(request))), text);
  await session.calls.json(`/v1/inbox/own/${requester}`, enclosed ? `${text} ${base64(await bytesOf(content))}` : text, signal);
  return id;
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

/** Has the web server verify the signature and encode it. @param {Session} session @param {Own} own @param {Source} [source] if `needsSource` */
export async function signatureFile(session, { signed, view }, source) {
  const body = { format: formatOf(signed.request).name, request: signed.text, signature: base64url(fromBase64(view.signature)), ...source };
  const { extension, content } = await session.post('/api/signature-file', body);
  return new File([fromBase64(content)], fileName(signed.request) + extension, { type: 'application/octet-stream' });
}
