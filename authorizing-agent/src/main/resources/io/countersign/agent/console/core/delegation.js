// The checks of delegation certificates and of decisions in another's name, as Via and Acting make them in Java.
import { equal, hex, isHex, sha256 } from './bytes.js';
import { allow, check } from './errors.js';
import { present, readVersioned, writeJson } from './json.js';
import { parseJws, signJws, verifyJws } from './jws.js';
import { requireRemark } from './request.js';
import { CLOCK_SKEW, cardEnd } from './rights.js';
import { ADMIN_KEY } from './ring.js';
import { requireSeen, statesSeen } from './seen.js';

/** @import {Request, Signed} from './request.js' */
/** @import {Ring} from './ring.js' */

/**
 * @typedef {{name: string, serial: string}} Delegate
 * @typedef {{v: number, ring: string, principal: string, card: string, kind: string, delegates: Delegate[],
 *   need: number, notBefore: number, until: number, keys: string[], count: number, nonce: string}} Terms
 * @typedef {Terms & {id: string, text: string}} Certificate
 */

export const LONGEST_DAYS = 366;
export const MOST_KEYS = 16;
const TERMS = {
  v: Number, ring: String, principal: String, card: String, kind: String, delegates: [{ name: String, serial: String }],
  need: Number, notBefore: Number, until: Number, keys: [String], count: Number, nonce: String,
};
const STATEMENT = {
  v: Number, agent: String, act: String, principal: String, certificate: String, request: String, digest: String,
  key: String, issued: Number,
};

/** @param {unknown[]} list */
const distinct = (list) => new Set(list).size === list.length;

/** @template {{name: string}} T @param {T[]} list @param {string} name */
const named = (list, name) => list.find((entry) => entry.name === name);

/** @param {Ring} ring @param {string} name @returns {{holders: string[]} | undefined} */
export const roleOf = (ring, name) => named(ring.policy.delegations.roles, name);

/**
 * Returns an unrevoked person, who is not a role.
 * @param {Ring} ring @param {string} name @param {string} [serial] of the card that must still be theirs
 */
export function person(ring, name, serial) {
  const agent = ring.agent(name);
  check(agent && named(ring.policy.people, name) && !roleOf(ring, name), 'delegation:person', `${name} is not a person of this ring`);
  allow(!ring.revokes(agent), 'delegation:revoked', `${name} is revoked`);
  allow(agent.serial === (serial ?? agent.serial), 'delegation:card', `the card of ${name} was replaced: delegate or sign again`);
  return agent;
}

/** @param {Terms} terms */
export function requireForm({ principal, kind, delegates, need, notBefore, until, keys, count, nonce }) {
  /** @param {boolean} holds @param {string} detail */
  const form = (holds, detail) => check(holds, 'delegation', detail);
  const names = delegates.map((one) => one.name);
  form(names.length <= 8 && distinct(names) && !names.includes(principal), 'name up to 8 different other people');
  form(need >= 1 && need <= Math.min(4, names.length) && count >= 0 && isHex(nonce, 16), 'its numbers are out of range');
  form(kind === 'substitution' || (kind === 'plain' && names.length === 1 && count === 0), 'its kind does not fit its delegates');
  form(notBefore > 0 && until > notBefore, 'a delegation must end after it starts');
  form(until - notBefore <= LONGEST_DAYS * 86400, `a delegation may last at most ${LONGEST_DAYS} days`);
  form(keys.length <= MOST_KEYS && distinct(keys), `name at most ${MOST_KEYS} different keys`);
}

/**
 * Verifies that the principal's current card signed a certificate, and that no record revokes it.
 * @param {Ring} ring @param {string} text
 * @returns {Promise<Certificate>}
 */
export async function verifyCertificate(ring, text) {
  const jws = parseJws(text, 'delegation', 4096);
  const terms = readVersioned('delegation', jws.payload, { 1: TERMS });
  // One encoding, and so one id for a revocation to name.
  const canonical = JSON.stringify(terms, [...Object.keys(TERMS), 'name', 'serial']);
  check(equal(jws.payload, writeJson(JSON.parse(canonical))), 'delegation', "the certificate's JSON is not canonical");
  requireForm(terms);
  await verifyJws(jws, person(ring, terms.principal, terms.card).key, 'delegation:signature');
  check(terms.ring === ring.genesis, 'delegation:ring', 'the delegation is for another ring');
  const id = hex(await sha256(jws.payload));
  allow(!ring.policy.delegations.revoked.includes(id), 'delegation:revoked', `the delegation of ${terms.principal} is revoked`);
  return { ...terms, id, text };
}

/**
 * Requires that the record lets these people act for a principal on a request now.
 * @param {Ring} ring @param {string} principal
 * @param {Certificate | null} terms null for a role
 * @param {Delegate[]} signers @param {Request} request @param {number} now
 */
export function requireAuthority(ring, principal, terms, signers, request, now) {
  const { key } = request;
  check(distinct(signers.map((one) => one.name)), 'delegation:need', `one delegate of ${principal} signed twice`);
  if (terms) {
    check(terms.principal === principal, 'delegation:chain', `only ${principal} can delegate their own right`);
    allow(terms.keys.length ? terms.keys.includes(key) : key !== ADMIN_KEY,
      'delegation:key', `the delegation of ${principal} does not cover key ${key}`);
    allow(!ring.settings(key).ownerConsent, 'delegation:key', `only the owners of key ${key} choose its approvers`);
    allow(now >= terms.notBefore - CLOCK_SKEW, 'delegation:early', `the delegation of ${principal} has not started`);
    allow(now <= terms.until, 'delegation:expired', `the delegation of ${principal} has ended`);
  }
  for (const { name, serial } of signers) {
    const agent = person(ring, name, serial);
    allow(now <= cardEnd(agent, request), 'delegation:expired', `the card of ${name} has expired`);
    if (!terms) {
      allow(roleOf(ring, principal)?.holders.includes(name), 'delegation:holder', `${name} does not hold the role ${principal}`);
      continue;
    }
    allow(named(terms.delegates, name)?.serial === serial, 'delegation:delegate', `${name} is not a delegate of ${principal} with this card`);
    const managed = named(ring.policy.classes, named(ring.policy.people, name)?.agentClass ?? '');
    allow(!managed || managed.keys.includes(key), 'delegation:key', `${name} is in a class that may not approve for key ${key}`);
  }
}

/**
 * Signs the statement of a substitute, or of a role's holder.
 * @param {Ring} ring @param {import('./jws.js').Card} card @param {Signed} signed
 * @param {{act: string, principal: string, certificate: string, now: number, comment?: string, seen?: import('./seen.js').Seen}} terms
 */
export function signStatement(ring, card, { id, request: { digest, key } }, { act, principal, certificate, now, comment, seen }) {
  const said = { v: comment ? 2 : 1, agent: card.name, act, principal, certificate, request: id, digest, key, issued: now, comment };
  return signJws(card, 'delegate-statement', seen && statesSeen(ring) ? { ...said, v: 3, seen } : said);
}

/**
 * Verifies the proof, inside an approval or dissent, that others decided in the principal's name.
 * @param {Ring} ring @param {{certificate: string, statements: string[]}} via not empty
 * @param {string} principal @param {string} act @param {Signed} signed @param {number} now in seconds
 * @returns the people who decided, their comments, and the approver whose card must have signed the carrier
 */
export async function verifyVia(ring, { certificate, statements }, principal, act, { id, request }, now) {
  check(ring.version >= 3, 'delegation', 'it needs a ring record of version 3');
  const terms = certificate ? await verifyCertificate(ring, certificate) : null;
  const plain = terms?.kind === 'plain';
  check(statements.length === (plain ? 0 : terms?.need ?? 1), 'delegation:need', `the wrong number of people signed for ${principal}`);
  const signers = plain ? terms.delegates : [];
  const comments = [];
  for (const text of statements) {
    const jws = parseJws(text, 'delegate-statement', 3072);
    const latest = { ...STATEMENT, ...present('delegation', jws.payload, { comment: String }), seen: String };
    const said = readVersioned('delegation', jws.payload, { 1: STATEMENT, 2: { ...STATEMENT, comment: String }, 3: latest });
    requireRemark('delegation', said.comment);
    requireSeen('delegation', ring, said.seen);
    await verifyJws(jws, person(ring, said.agent, jws.kid).key, 'delegation:signature');
    check(said.act === act && said.principal === principal && said.certificate === (terms?.id ?? '') &&
      said.request === id && said.digest === request.digest && said.key === request.key && said.issued <= now + CLOCK_SKEW,
    'delegation:statement', `the statement of ${said.agent} is for another request or act, or dated in the future`);
    signers.push({ name: said.agent, serial: jws.kid });
    if (said.comment) comments.push({ author: said.agent, text: said.comment });
  }
  requireAuthority(ring, principal, terms, signers, request, now);
  const signer = ring.agent(plain ? signers[0].name : principal);
  check(signer, 'delegation:person', `${principal} is not an approver of this ring`);
  return { names: signers.map((one) => one.name), signer, comments };
}
