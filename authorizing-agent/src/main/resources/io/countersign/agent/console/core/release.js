// A release is a set of files that are approved together, with one batch request for each key.
// Its id, in each batch's signed name, is a hash over all of them, as in ReleasePart.java.
import { hex, sha256, utf8 } from './bytes.js';
import { CheckFailed, check } from './errors.js';

/** @import {Signed} from './request.js' */
/** @typedef {{id: string, position: number, count: number, after: string}} Claim `after` is the id of the previous round, or empty */
/**
 * @typedef {{id: string, after: string, parts: Signed[], warnings: string[]}} Release
 *   `warnings` name the requests of another origin that claim to be parts
 */

export const RELEASE_CHECK = 'batch:release';
const NAME = /^release ([0-9a-f]{32}) part ([1-9][0-9]?) of ([1-9][0-9]?)(?: after ([0-9a-f]{32}))?$/;
const MOST_PARTS = 16;

/** Returns the place that a request claims, if any. A summary has no purpose. @param {{name: string, purpose?: string}} request @returns {Claim | null} */
export function claimOf({ name, purpose = 'batch' }) {
  const [, id, position, count, after = ''] = NAME.exec(name) ?? [];
  const claim = { id, position: Number(position), count: Number(count), after };
  return purpose === 'batch' && claim.position <= claim.count && claim.count <= MOST_PARTS ? claim : null;
}

/** Returns the id of the release of these batches, in this order. @param {Signed[]} batches @param {string} after */
export async function releaseId(batches, after) {
  const lines = batches.map(({ request: { key, requester, alg, digest, size, notBefore, notAfter }, job }) =>
    [key, requester, alg, digest, size, notBefore, notAfter, job?.Run ?? ''].join(' '));
  return hex(await sha256(utf8(['countersign/release', after, ...lines, ''].join('\n')))).slice(0, 32);
}

/** Returns a text that is equal for the batches of a release, whose jobs may call different workflows. @param {Signed} signed */
const groupOf = ({ request, job }) =>
  JSON.stringify([{ ...claimOf(request), position: 0 }, request.requester, request.note, job && { ...job, 'Reusable workflow': undefined }]);

/** @param {Signed[]} some */
const labels = (some) => some.map(({ id, request }) => `request ${id.slice(0, 12)} (key ${request.key})`).join(', ');

/**
 * Picks the release of a batch from verified requests, as Release.java does.
 * @param {Signed} named @param {Signed[]} candidates @returns {Promise<Release>}
 * @throws {CheckFailed} naming the missing, repeated, swapped or foreign parts
 */
export async function wholeRelease(named, candidates) {
  const claim = claimOf(named.request);
  check(claim, RELEASE_CHECK, 'the request is not part of a release');
  const { id, count, after } = claim;
  const claimants = [named, ...candidates.filter((one) => one.id !== named.id && claimOf(one.request)?.id === id)];
  const own = claimants.filter((one) => groupOf(one) === groupOf(named));
  const warnings = claimants.filter((one) => !own.includes(one)).map((one) =>
    `${labels([one])} claims to be part ${claimOf(one.request)?.position}, but its requester, CI job, note or name differs, so it is left out`);
  const places = Array.from({ length: count }, (_, at) => own.filter(({ request }) => claimOf(request)?.position === at + 1));
  const problems = places.flatMap((found, at) =>
    (found.length === 1 ? [] : [`part ${at + 1} of ${count} is ${found.length ? `claimed by ${labels(found)}` : 'missing'}`]));
  const parts = places.flat();
  if (!problems.length && await releaseId(parts, after) !== id) problems.push(`its id does not match, so one of these was swapped: ${labels(parts)}`);
  if (problems.length) throw new CheckFailed(RELEASE_CHECK, [...problems, ...warnings].join('; '));
  return { id, after, parts, warnings };
}

/** Describes a release by verified facts alone. @param {Release} release */
export function releaseTitle({ after, parts: [{ request, job = {} }] }) {
  const ref = ['Tag', 'Branch', 'Ref'].filter((label) => job[label]).map((label) => `${label.toLowerCase()} ${job[label]}`);
  return [job.Repository ?? `files from ${request.requester}`, ...ref, ...(after ? ['further round'] : [])].join(', ');
}

/** Returns, for example, "keys code, packages". @param {Signed[]} parts */
export const keysOf = (parts) => `${parts.length === 1 ? 'key' : 'keys'} ${parts.map(({ request }) => request.key).join(', ')}`;
