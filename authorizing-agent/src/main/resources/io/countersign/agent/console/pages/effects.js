// One sentence on what each decision will do. The rules are the record's, and the counts are the coordinator's claim.
import { claimOf } from '../core/release.js';
import { ADMIN_KEY } from '../core/ring.js';
import { cardEnd, isOwn, localClass, serves } from '../core/rights.js';
import { refusalsOf } from './progress.js';

/** @import {Inbox, Opened} from '../core/inbox.js' */
/** @import {Request, RequestView} from '../core/request.js' */
/** @import {Ring} from '../core/ring.js' */

/** @param {Request} request */
function outcome({ name, purpose, key }) {
  if (claimOf({ name, purpose })) return 'allows these files to be signed';
  if (purpose === 'admin' && key === ADMIN_KEY) return 'signs the change to the ring';
  return new Map([
    ['grant', 'grants signing without further approvals'], ['batch', 'allows the whole batch to be signed'],
    ['unlock', 'unlocks the shares'], ['unwrap', 'releases the secret'],
  ]).get(purpose) ?? 'signs';
}

/** @param {Ring} ring @param {Request} request @param {string} device */
const quorumAt = (ring, request, device) =>
  localClass(ring, request)?.quorum ?? ring.settings(request.key).quorums[device] ?? ring.key(request.key)?.quorums[device] ?? Infinity;

/** Returns true if enough devices can still get their quorum without these approvers. @param {Ring} ring @param {Request} request @param {string[]} refused */
function canDoWithout(ring, request, refused) {
  const left = ring.agents.filter((at) => !ring.revokes(at) && serves(ring, request, at) && !isOwn(ring, request, at.name) &&
    !refused.includes(at.name) && cardEnd(at, request) * 1000 >= Date.now());
  const possible = [...new Set(left.map(({ device }) => device))]
    .filter((device) => left.filter((at) => at.device === device).length >= quorumAt(ring, request, device));
  // One device decides a local change, and an unlock request lasts while it can open any share.
  return possible.length >= (localClass(ring, request) || request.purpose === 'unlock' ? 1 : ring.key(request.key)?.threshold ?? 1);
}

/** @param {Inbox} inbox @param {Opened} opened @param {RequestView} view */
export function approvalEffect({ ring, principal, together }, { request }, { people, devices }) {
  const missing = people.need - people.have;
  if (missing <= 0) return 'It has enough approvals already. Yours is added to them.';
  // The coordinator counts an approval once for each group of devices that have the same approvers.
  const serving = ring.agents.filter((at) => !ring.revokes(at) && serves(ring, request, at));
  const groups = new Set(serving.filter((at) => at.name === principal).map(({ device }) =>
    [quorumAt(ring, request, device), serving.filter((at) => at.device === device).map((at) => at.name).sort()].join()));
  const after = missing - groups.size;
  if (after > 0) return `After yours, it needs at least ${after} more ${after === 1 ? 'approval' : 'approvals'}.`;
  if (together > 1) return `${together} delegates must approve for ${principal}. If yours is the last approval, this ${outcome(request)}.`;
  const needed = /\(needs: ([^)]*)\)/.exec(people.text)?.[1].split(/,? /).includes(principal);
  if (missing > 1 || !needed) return `Yours may be the last approval. If so, this ${outcome(request)}.`;
  const waits = request.purpose !== 'unlock' && devices.have < devices.need;
  return `Yours is the last approval: this ${outcome(request)} ${waits ? 'as soon as enough devices are ready' : 'now'}.`;
}

/** Follows `SignedDissent.vetoes`. @param {Inbox} inbox @param {Opened} opened @param {RequestView} view */
export function refusalEffect({ ring, principal, card, together }, { request }, view) {
  const entitled = ring.registrations(principal).some((at) => serves(ring, request, at)) &&
    ![principal, card.name].some((name) => isOwn(ring, request, name));
  if (entitled && request.purpose === 'grant') return 'This ends the grant for everyone. Signatures already made stay valid.';
  const jointly = together > 1 ? ` It counts once ${together} delegates have refused for ${principal}.` : '';
  if (entitled && ring.settings(request.key).veto) return `Your refusal is a veto: it ends the request for everyone.${jointly}`;
  return canDoWithout(ring, request, [principal, ...refusalsOf(view).map(({ agent }) => agent)])
    ? `Your refusal is not a veto: the request stays open while enough others can approve.${jointly}`
    : `Your refusal ends the request, because too few others are left to approve it.${jointly}`;
}
