// Verifies a signed request and its document, without trusting the coordinator that sent them.
import { fromBase64, hex, isHex, sha256 } from './bytes.js';
import { hashOf } from './digest.js';
import { CheckFailed, check } from './errors.js';
import { verifyJob } from './job.js';
import { present, readJson, readVersioned, shaped } from './json.js';
import { parseJws, verifyJws } from './jws.js';
import { ADMIN_KEY } from './ring.js';
import { FILE_PURPOSES } from './subject.js';

/** @import {Bytes} from './bytes.js' */
/** @import {Ring} from './ring.js' */

/**
 * @typedef {{name: string, purpose: string, alg: string, size: number, digest: string, subject?: import('./subject.js').Subject}} Document
 * @typedef {Document & {key: string, mode: string, form: string, requester: string, notBefore: number,
 *   notAfter: number, nonce: string, note?: string, loseKeys?: string, seal?: {recipient: string, without: string[]}}} Request the signed payload
 * @typedef {{id: string, text: string, request: Request, job?: Record<string, string>}} Signed
 *   `job` has a CI job's verified claims, by label
 * @typedef {Document & {content: Bytes | null}} BatchEntry
 * @typedef {{key: string, requester: string, purposes: string[], notBefore: number, notAfter: number,
 *   count: number}} Grant
 * @typedef {{id: string, name: string, key: string, algorithm: string, mode: string, digest: string, size: number,
 *   requester: string, state: string, missing: string, canSucceed: boolean, attempts: number, signers: string[],
 *   culprits: {device: string, check: string}[], reason: string, accepted: number, notAfter: number, ended: number,
 *   people: {have: number, need: number, text: string, approved: string[],
 *     declined: {agent: string, device: string, lasting: boolean, reason: string}[]},
 *   devices: {have: number, need: number, of: number, text: string, down: string[]}}} RequestView unverified
 */

const DOCUMENT = { name: String, purpose: String, alg: String, size: Number, digest: String };
const VALIDITY = { v: Number, key: String, requester: String, notBefore: Number, notAfter: Number };
const REQUEST = { ...DOCUMENT, ...VALIDITY, mode: String, form: String, nonce: String };
const SUBJECT = { name: String, size: Number, sha256: String, format: String, parameters: { '*': String } };
const OPTIONAL = { note: String, loseKeys: String, subject: SUBJECT };
const SEAL = { recipient: String, without: [String] };
const ENTRY = { ...DOCUMENT, content: String };
const BATCH = { v: Number, entries: [Object] };
const GRANT = { ...VALIDITY, purposes: [String], count: Number };
const USABLE = ['document', 'x509', 'crl', 'ocsp', 'csr', 'cms', 'jws', 'timestamp', 'licence', 'ssh'];
export const LONGEST_REQUEST = 12_288;
export const LAST_SECOND = 253_402_300_799;

/** Returns true if the text has a character that could hide or reorder others. @param {string} text */
export const hasControls = (text) => /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u.test(text.replace(/[\u200c\u200d]/g, ' '));

export const LONGEST_REMARK = 256;

/** Trims a note or comment, and folds its white space. @param {string} text */
export const normalizeRemark = (text) => text.replace(/\s+/g, ' ').trim();

/** Checks a note or comment, if there is one. @param {string} code @param {string | undefined} text */
export function requireRemark(code, text) {
  if (text === undefined) return;
  const length = text.replace(/[\u{10000}-\u{10ffff}]/gu, 'four').length;
  const plain = length <= LONGEST_REMARK && !hasControls(text) && !/^$|^ | $| {2}/.test(text);
  check(plain, code, `a note or comment is one line of 1 to ${LONGEST_REMARK} characters, none of them invisible; an emoji counts as four`);
}

/** @param {string} code @param {Document} document @param {boolean} enclosed */
function requireDocumentForm(code, { name, purpose, alg, size, digest, subject }, enclosed) {
  check(/^(RSASSA-(PKCS1-v1_5|PSS)-SHA(256|384|512)|Ed25519)$/.test(alg), code, 'the algorithm is unknown');
  check(isHex(digest, Number(hashOf(alg).slice(-3)) / 8), code, 'the digest does not suit the algorithm');
  check(size >= (enclosed ? 0 : -1), code, 'the size is negative');
  requireName(code, name);
  if (!subject) return;
  requireName(code, subject.name);
  const words = [subject.format, ...Object.keys(subject.parameters)].every((word) => /^[a-z0-9-]{1,32}$/.test(word));
  const values = subject.size >= 0 && isHex(subject.sha256, 32) && !Object.values(subject.parameters).some(hasControls);
  check(words && values && FILE_PURPOSES.includes(purpose), code, 'the subject is malformed, or the purpose takes none');
}

/** @param {string} code @param {string} name */
function requireName(code, name) {
  const plain = name && name.length <= 255 && !name.includes('/') && !hasControls(name);
  check(plain, code, "a document's name must have 1 to 255 characters, no '/' and no control characters");
}

/** Versions 3 and 4 have those of their optional fields that are not empty, and 4 has a seal. @param {Bytes} payload @returns {Request} */
function readRequest(payload) {
  const optional = present('request', payload, OPTIONAL);
  const extended = { ...REQUEST, ...optional };
  const request = readVersioned('request', payload, { 1: REQUEST, 2: { ...REQUEST, note: String }, 3: extended, 4: { ...extended, seal: SEAL } });
  requireRemark('request', request.note);
  const loses = request.purpose === 'admin' && /^[a-z0-9-]{1,32}(,[a-z0-9-]{1,32})*$/.test(request.loseKeys ?? '');
  check(request.v !== 3 || (request.loseKeys === undefined ? request.subject : loses), 'request', 'version 3 needs a subject, or loseKeys and the purpose admin');
  const sealable = request.purpose === 'document' && request.mode === 'parallel' && request.form === 'content' && request.loseKeys === undefined;
  check(request.v !== 4 || sealable, 'request', 'a seal needs the purpose document, mode parallel and form content');
  return request;
}

/** Returns true for a record that the coordinator proposes after a resharing. @param {Ring} ring @param {Request} request */
export const isAutomatic = (ring, { key, purpose, name, requester }) =>
  key === ADMIN_KEY && purpose === 'admin' && /^automatic-\d+-of-./.test(name) && ring.party(requester)?.role === 'coordinator';

/** Returns the card of the linked person, if it may sign a requester's requests. @param {Ring} ring @param {string} requester */
export function requestingCard(ring, requester) {
  const { requesters, people, delegations } = ring.policy;
  const card = ring.agent(requesters.find(({ name, oidc }) => name === requester && !oidc)?.person ?? '');
  if (!card || ring.version < 4 || ring.party(requester)?.role !== 'requester' || ring.revokes(requester) || ring.revokes(card)) return undefined;
  const own = (/** @type {{name: string}} */ { name }) => name === card.name;
  return delegations.served.some(own) && !delegations.held.some(own) && people.find(own)?.agentClass === '' ? card : undefined;
}

/** Returns a person's card, if it may propose changes under their own name. @param {Ring} ring @param {string} name */
function proposingCard(ring, name) {
  const own = (/** @type {{name: string}} */ one) => one.name === name;
  if (ring.version < 5 || !ring.policy.people.some(own) || ring.policy.delegations.roles.some(own)) return undefined;
  return ring.registrations(name).find((at) => at.keys.includes(ADMIN_KEY) && !ring.revokes(at));
}

/**
 * Verifies the requester's signature, and that the request has this id.
 * @param {Ring} ring @param {string} id @param {string} text @returns {Promise<Signed>}
 */
export async function verifyRequest(ring, id, text) {
  const jws = parseJws(text, 'request', LONGEST_REQUEST);
  check(jws.kid === 'oidc' || text.length <= 8192, 'jws', 'not a text of at most 8192 characters');
  const request = readRequest(jws.payload);
  const { key, purpose, mode, form, notBefore, notAfter } = request;
  requireDocumentForm('request', request, form === 'content');
  const known = ['parallel', 'serial', 'any'].includes(mode) && ['content', 'digest'].includes(form);
  const named = [key, purpose, request.requester].every((name) => /^[a-z0-9-]{1,32}$/.test(name));
  check(known && named && isHex(request.nonce, 16), 'request', 'a field of the request is malformed');
  const bounded = notAfter <= Math.min(LAST_SECOND, notBefore + 400 * 86_400);
  check(notBefore > 0 && notAfter > notBefore && bounded, 'request', 'the validity must be 1 second to 400 days');

  const party = ring.party(request.requester);
  const proposer = jws.alg === 'RS256' ? proposingCard(ring, request.requester) : undefined;
  const requester = party && (['requester', 'service'].includes(party.role) || isAutomatic(ring, request)) ? party : proposer;
  check(requester, 'request:requester', `${request.requester} is not a registered requester`);
  const oidc = ring.policy.requesters.find(({ name }) => name === request.requester)?.oidc;
  const job = oidc && (await verifyJob(jws, request, oidc, ring.genesis));
  const forCard = ['document', 'cms', 'x509', 'crl'].includes(purpose) && key !== ADMIN_KEY;
  const card = jws.alg === 'RS256' && forCard ? requestingCard(ring, request.requester) : undefined;
  if (!oidc) await verifyJws(jws, (card ?? requester).key, 'request:signature');
  const forChange = ['admin', 'unlock'].includes(purpose) || (key === ADMIN_KEY && purpose === 'x509');
  check(!proposer || forChange, 'request:rights', 'a card only proposes changes');
  check(hex(await sha256(jws.payload)) === id, 'request:id', 'the coordinator sent another request than was asked for');
  return { id, text, request, ...(job && { job }) };
}

/**
 * Verifies a request that has ended, under the latest record of its time that accepts it. Since then, its issuer's key may
 * have been dropped, or its requester's key or card replaced or revoked. No decision may rest on the result.
 * @param {Ring} ring @param {string} id @param {string} text @returns {Promise<Signed & {record: number}>}
 */
export async function verifyEnded(ring, id, text) {
  const { notAfter } = readJson('request', parseJws(text, 'request', LONGEST_REQUEST).payload);
  const ofItsTime = ring.history.filter((record) => record.issued <= notAfter).map((record) => record.sequence).reverse();
  let failure;
  for (const sequence of new Set([...ofItsTime, ring.sequence])) {
    try {
      return { ...(await verifyRequest(ring.at(sequence), id, text)), record: sequence };
    } catch (e) {
      if (!(e instanceof CheckFailed)) throw e;
      failure ??= e;
    }
  }
  throw failure;
}

/** @param {Signed} signed @param {RequestView} view */
export function requireDescribed({ id, request }, view) {
  const fields = /** @type {const} */ (['name', 'key', 'digest', 'size', 'requester', 'notAfter']);
  const same = view?.id === id && view.algorithm === request.alg && fields.every((one) => view[one] === request[one]);
  check(same, 'request:shown', "the coordinator's description differs from what the requester signed");
}

/** @param {Document} document @param {Bytes} content */
async function requireContent({ name, alg, size, digest }, content) {
  const found = hex(new Uint8Array(await crypto.subtle.digest(hashOf(alg), content)));
  check(content.length === size && found === digest, 'request:digest', `the content is not the document ${name} that was signed`);
}

/**
 * Verifies a request's document, and reads it if it is a batch or grant.
 * @param {Request} request @param {Bytes} content
 * @returns {Promise<{batch: BatchEntry[] | null, grant: Grant | null}>}
 */
export async function verifyContent(request, content) {
  await requireContent(request, content);
  return {
    batch: request.purpose === 'batch' ? await readBatch(content) : null,
    grant: request.purpose === 'grant' ? readGrant(request, content) : null,
  };
}

/** @param {Bytes} bytes */
function readBatch(bytes) {
  /** @type {{v: number, entries: (Document & {content: string})[]}} */
  const { v, entries } = readVersioned('batch', bytes, { 1: BATCH, 2: BATCH });
  for (const entry of entries) shaped('batch', entry, entry.subject ? { ...ENTRY, subject: SUBJECT } : ENTRY, 'an entry');
  check((v === 2) === entries.some((entry) => entry.subject), 'batch', 'a batch has version 2 exactly if an entry has a subject');
  check(entries.length >= 1 && entries.length <= 1000, 'batch', 'a batch has 1 to 1,000 entries');
  return Promise.all(
    entries.map(async (entry) => {
      const content = entry.content ? fromBase64(entry.content) : null;
      requireDocumentForm('batch', entry, content !== null);
      const usable = content ? USABLE.includes(entry.purpose) : entry.purpose === 'document';
      check(usable, 'batch', `${entry.name} lacks its content, or has a purpose that no batch can cover`);
      if (content) await requireContent(entry, content);
      return { ...entry, content };
    }),
  );
}

/** @param {Request} request @param {Bytes} bytes */
function readGrant(request, bytes) {
  /** @type {Grant} */
  const grant = readVersioned('grant', bytes, { 1: GRANT });
  const { purposes, notBefore, notAfter, count } = grant;
  check(grant.key === request.key && grant.requester === request.requester, 'grant', 'the grant names another key or requester');
  const within = request.notBefore <= notBefore && notBefore < notAfter && notAfter <= request.notAfter;
  check(within, 'grant', "the grant's time must lie within the validity of its request");
  const usable = purposes.length && purposes.every((one, at) => USABLE.includes(one) && purposes.indexOf(one) === at);
  check(usable && count >= 1 && count <= 10_000, 'grant', "the grant's purposes or count are not allowed");
  return grant;
}
