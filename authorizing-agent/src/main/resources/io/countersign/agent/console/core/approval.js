// Verifies earlier approvals, and signs a person's approvals and dissents.
import { hex, sha256, utf8 } from './bytes.js';
import { verifyVia } from './delegation.js';
import { CheckFailed, allow, check } from './errors.js';
import { present, readVersioned } from './json.js';
import { parseJws, signJws, verifyJws } from './jws.js';
import { hasControls, requireRemark } from './request.js';
import { CLOCK_SKEW, cardEnd, entitlements, serves } from './rights.js';
import { requireSeen, statesSeen } from './seen.js';

/** @import {Card} from './jws.js' */
/** @import {Signed} from './request.js' */
/** @import {Agent, Ring} from './ring.js' */
/** @typedef {{certificate: string, statements: string[]}} Via */
/** @typedef {{author: string, text: string}} Comment */
/** @typedef {{at: Agent, after: string, follows: string[]}} Step an approval that a device lacks */

const CHAIN = 'approval:chain';
const IN_PERSON = { certificate: '', statements: [] };
const V1 = {
  v: Number, request: String, device: String, deviceSerial: String, digest: String, key: String, purpose: String,
  agent: String, issued: Number, expires: Number,
};
const V2 = { ...V1, kind: String, after: String, via: { certificate: String, statements: [String] } };

/** The fields that tie an approval to its request and device. @param {Ring} ring @param {Signed} signed @param {string} device */
const subject = (ring, { id, request: { digest, key, purpose } }, device) =>
  ({ request: id, device, deviceSerial: ring.party(device)?.serial, digest, key, purpose });

/**
 * @param {Ring} ring @param {Signed} signed @param {string} device @param {string} text @param {number} now
 * @returns {Promise<{agent: string, names: string[], after: string, link: string, comments: Comment[]}>}
 */
async function verifyApproval(ring, signed, device, text, now) {
  const jws = parseJws(text, 'approval', 24 << 10);
  const latest = { ...V2, ...present('approval', jws.payload, { comment: String }), seen: String };
  const approval = readVersioned('approval', jws.payload, { 1: V1, 2: V2, 3: { ...V2, comment: String }, 4: latest });
  requireRemark('approval', approval.comment);
  requireSeen('approval', ring, approval.seen);
  const { agent, issued, expires, after = '', via = IN_PERSON, kind = ring.kind(agent) } = approval;
  const fits = Object.entries(subject(ring, signed, device)).every(([field, value]) => approval[field] === value);
  check(fits, 'approval:request', 'it is for another request or device');
  const at = entitlements(ring, signed.request, agent, now).find((one) => one.device === device);
  check(at && kind === ring.kind(agent), 'approval:agent', `${agent} does not approve at ${device}`);
  const delegated = via.certificate || via.statements.length;
  check(delegated || !ring.policy.delegations.roles.some((role) => role.name === agent), 'delegation:holder', 'it names no holder');
  const { names, signer, comments } = delegated
    ? await verifyVia(ring, via, agent, 'approve', signed, now)
    : { names: [], signer: at, comments: [] };
  await verifyJws(jws, signer.key, 'approval:signature');
  // The coordinator drops an approval before it lapses, so only this computer's clock is in question.
  check(now >= issued - CLOCK_SKEW && now <= expires, 'approval:expired', "it is not valid by this computer's clock");
  const own = approval.comment ? [{ author: signer.name, text: approval.comment }] : [];
  return { agent, names: [agent, ...names], after, link: hex(await sha256(utf8(text))), comments: [...own, ...comments] };
}

/**
 * Returns the comments of the valid approvals, each once.
 * @param {Ring} ring @param {Signed} signed @param {Record<string, string[]>} chains unverified @param {number} now
 */
export async function verifiedComments(ring, signed, chains, now) {
  /** @type {Map<string, Comment>} */
  const found = new Map();
  for (const [device, texts] of Object.entries(chains)) {
    for (const text of texts) {
      try {
        for (const one of (await verifyApproval(ring, signed, device, text, now)).comments) found.set(JSON.stringify(one), one);
      } catch (e) {
        if (!(e instanceof CheckFailed)) throw e;
      }
    }
  }
  return [...found.values()];
}

/**
 * Returns the approvals that devices still lack, without using the card.
 * @param {Ring} ring @param {Signed} signed
 * @param {Agent[]} entitled from `entitlements`
 * @param {Record<string, string[]>} chains the approvals so far by device, unverified
 * @param {string[]} people who would stand behind the new approvals
 * @param {number} now
 */
export async function steps(ring, signed, entitled, chains, people, now) {
  const { chained } = ring.settings(signed.request.key);
  /** @type {Step[]} */
  const lacking = [];
  let twice;
  let approved = false;
  for (const at of entitled) {
    const earlier = [];
    let invalid;
    for (const text of Object.hasOwn(chains, at.device) ? chains[at.device] : []) {
      try {
        earlier.push(await verifyApproval(ring, signed, at.device, text, now));
      } catch (e) {
        if (!(e instanceof CheckFailed)) throw e;
        invalid = e;
      }
    }
    const counted = earlier.flatMap((one) => one.names).find((name) => people.includes(name));
    if (earlier.some((one) => one.agent === at.name)) {
      approved = true;
    } else if (counted) {
      twice = counted;
    } else {
      check(!chained || !invalid, CHAIN, `an earlier approval is not valid: ${invalid?.message}`);
      const step = { at, after: '', follows: /** @type {string[]} */ ([]) };
      for (const { agent, after, link } of chained ? earlier : []) {
        check(after === step.after && !step.follows.includes(agent), CHAIN, `the approval of ${agent} does not follow the one before it`);
        step.follows.push(agent);
        step.after = link;
      }
      lacking.push(step);
    }
  }
  allow(!twice || approved || lacking.length, 'approval:twice', `${twice} already counts for this request, so someone else must approve`);
  return { lacking, approved };
}

/**
 * @param {Ring} ring @param {Card} card @param {Signed} signed @param {Step} step
 * @param {{now: number, validFor?: number, via?: Via, comment?: string, seen: import('./seen.js').Seen}} terms
 */
export function signApproval(ring, card, signed, { at, after }, { now, validFor = Infinity, via = IN_PERSON, comment, seen }) {
  const expires = Math.min(signed.request.notAfter, cardEnd(at, signed.request), now + Math.floor(validFor));
  const stated = { ...subject(ring, signed, at.device), agent: at.name, issued: now, expires };
  const approval = { v: comment ? 3 : 2, ...stated, kind: ring.kind(at.name), after, via, comment };
  return signJws(card, 'approval', statesSeen(ring) ? { ...approval, v: 4, seen } : approval);
}

/** @param {string} act `refuse` or `withdraw` @param {string} reason */
export function requireReason(act, reason) {
  allow(act === 'withdraw' || reason.trim(), 'dissent', 'A refusal needs a reason, which the requester will see.');
  allow(reason.length <= 256 && !hasControls(reason), 'dissent', 'A reason is one line of at most 256 characters, none of them invisible.');
}

/**
 * A dissent names one device, and applies to all of the person's.
 * @param {Ring} ring @param {Card} card @param {Signed} signed
 * @param {{agent: string, act: string, reason: string, now: number, via?: Via}} terms
 */
export function signDissent(ring, card, { id, request }, { agent, act, reason, now, via }) {
  const at = ring.registrations(agent).find((one) => serves(ring, request, one)) ?? ring.agent(agent);
  allow(at, 'agent:revoked', `${agent} is not in the ring's record`);
  const dissent = { request: id, device: at.device, digest: request.digest, agent, act, reason, issued: now };
  return signJws(card, 'dissent', via ? { v: 2, ...dissent, via } : { v: 1, ...dissent });
}
