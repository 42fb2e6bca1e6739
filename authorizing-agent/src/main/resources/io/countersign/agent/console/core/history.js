// The coordinator's history of all requests: see "The history of requests" in reference/api.md.
import { CallFailed, CheckFailed, check } from './errors.js';
import { verifyEnded } from './request.js';
import { plainName } from './subject.js';

/** @import {Session} from './session.js' */

/**
 * @typedef {{name: string, by: string[], text: string, seen?: import('./seen.js').Seen}} Decision
 * @typedef {{id: string, state: string, accepted: number, ended: number, key: string, purpose: string, algorithm: string,
 *   requester: string, name: string, size: number, digest: string, note: string, job: Record<string, string>, under: string, underKind?: string,
 *   approvals: Decision[], refusals: Decision[], reason: string, title?: string, file?: import('./subject.js').Subject, slice?: string}} Entry
 *   unverified; `slice` is the id of the request that had this entry of a batch signed, together with others
 * @typedef {{time: number, what: string, who: string, devices: string[], detail: string}} Step
 * @typedef {{entry: Entry, request: string, timeline: Step[]}} Ended
 *   without request and timeline if its archive is gone; for an entry of a slice, both are the slice's
 * @typedef {Record<string, string>} Filters by the API's parameter
 */

/** @param {Session} session @param {string} path follows /v1/overview */
export const overview = (session, path) => session.store('overview', { target: `/v1/overview${path}` });

/** @param {Pick<Entry, 'title' | 'name'>} entry */
export const titleOf = ({ title, name }) => title || plainName(name);

/** Turns the answer 404 into null. @param {unknown} error */
export function notFound(error) {
  if (error instanceof CallFailed && error.status === 404) return null;
  throw error;
}

/** @param {Filters} filters */
export const queryOf = (filters) => String(new URLSearchParams(Object.entries(filters).filter(([, value]) => value))).replaceAll('*', '%2A');

/** @param {Session} session @param {Filters} filters @returns {Promise<{requests: Entry[], next: string}>} */
export const search = (session, filters) => overview(session, `/history?${queryOf(filters)}`);

/** Yields every page of a search. @param {Session} session @param {Filters} filters @param {AbortSignal} signal */
export async function* pages(session, filters, signal) {
  let after = '';
  do {
    signal.throwIfAborted();
    const { requests, next } = await search(session, { ...filters, after, limit: '500' });
    yield requests;
    after = next;
  } while (after);
}

/**
 * Verifies an ended request under its own record, and that the coordinator's entry describes it. For an entry of a slice, it
 * returns the slice's request, which confirms only the key, the requester and the batch.
 * @param {Session} session @param {string} id @param {Ended} ended
 */
export async function verified(session, id, { entry, request: text }) {
  const signed = await verifyEnded(session.ring, entry.slice ?? id, text).catch(async (e) => {
    if (!(e instanceof CheckFailed)) throw e;
    await session.refresh();
    return verifyEnded(session.ring, entry.slice ?? id, text);
  });
  const { request } = signed;
  const fields = /** @type {const} */ (['name', 'key', 'purpose', 'digest', 'size', 'requester']);
  const same = entry.slice
    ? request.purpose === 'slice' && request.name.endsWith(` of batch ${entry.under}`) && entry.key === request.key && entry.requester === request.requester
    : entry.algorithm === request.alg && fields.every((one) => entry[one] === request[one]);
  check(entry.id === id && same, 'request:shown', "the coordinator's description differs from what the requester signed");
  return signed;
}
