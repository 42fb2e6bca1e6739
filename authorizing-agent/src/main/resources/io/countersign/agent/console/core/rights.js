// Decides at which devices a person may approve a verified request. Every refusal is a NotAllowed.
// The devices alone enforce a key's limits, the type of its content, and machines' rules.
import { fromUtf8 } from './bytes.js';
import { CheckFailed, NotAllowed, allow } from './errors.js';
import { isAutomatic } from './request.js';
import { ADMIN_KEY } from './ring.js';

/** @import {BatchEntry, Grant, Request} from './request.js' */
/** @import {Agent, Ring} from './ring.js' */
/** @typedef {Pick<Request, 'key' | 'name' | 'requester'> & {purpose?: string}} Named */

export const CLOCK_SKEW = 120;

/** @param {number} seconds */
const time = (seconds) => new Date(seconds * 1000).toISOString().replace('.000', '');

/** @param {Request} request */
const isRenewal = ({ key, name }) => key === ADMIN_KEY && /^renewal-\d+-of-./.test(name);

/**
 * An expired card still counts for a renewal, and for unlocking the admin key, which has to sign that.
 * @param {Agent} agent @param {Request} request
 */
export const cardEnd = (agent, request) =>
  isRenewal(request) || (request.key === ADMIN_KEY && request.purpose === 'unlock') ? Infinity : agent.notAfter;

/** Returns the class whose own people decide this request, if any. @param {Ring} ring @param {Named} request */
export function localClass(ring, { key, name }) {
  const named = key === ADMIN_KEY && /^local-\d+-class-(.+)$/.exec(name);
  return named ? ring.policy.classes.find((one) => one.name === named[1]) : undefined;
}

/** @param {Ring} ring @param {Named} request @param {string} person */
export const isOwn = (ring, { requester, key, purpose }, person) =>
  ((requester === person && purpose !== 'unlock') || ring.policy.requesters.some((one) => one.name === requester && one.person === person)) &&
  !ring.settings(key).selfApproval;

/** Returns true if this registration's device takes its approval of the request. @param {Ring} ring @param {Named} request @param {Agent} at */
export const serves = (ring, request, at) =>
  !ring.revokes(at.device) &&
  at.keys.includes(request.key) &&
  Boolean(ring.key(request.key)?.devices.some((device) => device.name === at.device)) &&
  (localClass(ring, request)?.device ?? at.device) === at.device;

/**
 * Checks the request against the record: its requester's rights, its validity, and what its key may sign.
 * @param {Ring} ring
 * @param {{request: Request, content: Uint8Array | null, batch: BatchEntry[] | null, grant: Grant | null}} opened
 * @param {number} now
 */
export function requireSignable(ring, { request, content, batch, grant }, now) {
  const { requester, purpose, mode, alg } = request;
  allow(!ring.revokes(requester), 'request:revoked', `the requester ${requester} is revoked`);
  const keys = ring.policy.requesters.find((one) => one.name === requester)?.keys;
  const may = !keys || keys.includes(request.key) || (purpose === 'admin' && keys.includes(ADMIN_KEY));
  allow(may, 'request:rights', `the requester ${requester} may not use key ${request.key}`);
  const proposer = ring.agent(requester);
  allow(!proposer || request.notAfter <= cardEnd(proposer, request), 'request:rights', `the card of ${requester} expires before the request`);
  const clock = `and this computer's clock says ${time(now)}`;
  allow(now >= request.notBefore - CLOCK_SKEW, 'request:not-yet', `the request starts at ${time(request.notBefore)}, ${clock}`);
  allow(now < request.notAfter, 'request:expired', `the request ended at ${time(request.notAfter)}, ${clock}`);
  allow(!isAutomatic(ring, request), 'approval:rule', 'an automatic record takes no approvals');

  const key = ring.key(request.key);
  allow(key && !key.deleted, 'request:key', `the ring has no key ${request.key}, or has deleted it`);
  const algorithms = Object.values(key.algorithms).flat();
  const inMode = mode === 'any' ? algorithms : key.algorithms[mode];
  allow(inMode?.includes(alg), 'header:alg', `key ${key.name} does not allow ${alg} in mode ${mode}`);
  allow(content || request.form === 'digest', 'request:content', 'the coordinator does not have the document');
  allow(content || (purpose === 'document' && key.digestOnly), 'request:digest-only', `key ${key.name} never signs a digest alone`);
  for (const entry of batch ?? []) allow(algorithms.includes(entry.alg), 'content:kind', `key ${key.name} does not allow ${entry.alg}`);

  const isAdmin = key.name === ADMIN_KEY;
  const always = batch || grant ? [] : [...(key.purpose === 'unwrap' ? [] : ['admin']), 'unlock', ...(isAdmin ? ['x509'] : [])];
  for (const one of grant?.purposes ?? batch?.map((entry) => entry.purpose) ?? [purpose]) {
    allow([...always, ...key.purpose.split(',')].includes(one), 'request:purpose', `key ${key.name} is for ${key.purpose}, not for ${one}`);
  }
  if (isAdmin && purpose === 'admin' && content) {
    try {
      ring.requireProposed(fromUtf8(content));
    } catch (e) {
      throw e instanceof CheckFailed ? new NotAllowed(e.check, `this cannot be the ring's next record: ${e.message}`) : e;
    }
  } else {
    allow(!isRenewal(request) && !localClass(ring, request), 'ring-record:change', 'the request is named as a record, but is none');
  }
}

/**
 * Returns the registrations under which an agent counts for a request: at least one.
 * @param {Ring} ring @param {Request} request @param {string} name @param {number} now
 */
export function entitlements(ring, request, name, now) {
  const agent = ring.agent(name);
  allow(agent && !ring.revokes(agent), 'agent:revoked', `${name} is revoked, or not in the ring's record`);
  allow(now < cardEnd(agent, request), 'agent:expired', `the key of ${name} has expired: ask an administrator to renew it`);
  allow(!isOwn(ring, request, name), 'approval:own', `${name} controls the requester ${request.requester}, so others must approve`);
  const found = ring.registrations(name).filter((at) => serves(ring, request, at));
  allow(found.length, 'agent:key', `${name} may not approve this request for key ${request.key} at any device`);
  return found;
}

/**
 * Requires that people who act for another count for a request.
 * @param {Ring} ring @param {Request} request @param {{names?: string[], plain?: boolean, via?: {certificate: string}}} acting
 */
export function requireMayAct(ring, request, { names = [], plain, via }) {
  for (const name of names) allow(!isOwn(ring, request, name), 'approval:own', `${name} controls the requester ${request.requester}`);
  allow(!via?.certificate || !localClass(ring, request), 'delegation:key', 'delegates cannot decide a local change');
  const locked = ring.policy.custody.keys.some((one) => one.name === request.key && one.unlock === 'request');
  allow(!plain || !(locked || request.purpose === 'unlock'), 'delegation:locked', `a plain delegation cannot unlock key ${request.key}`);
}
