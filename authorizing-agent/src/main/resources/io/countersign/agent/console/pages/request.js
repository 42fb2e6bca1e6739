// Loads the request whose id is in the URL, and shows the page on which an approver decides (the sheet). If the request is part
// of a release, a set of files that are approved together, the page covers the whole release.
import { unlocksOf } from '../core/change.js';
import { inboxFor, principals } from '../core/delegating.js';
import { CheckFailed, NotAllowed, check, isNotDelegated, isUnknown } from '../core/errors.js';
import { RELEASE_CHECK } from '../core/release.js';
import { serves } from '../core/rights.js';
import { h } from '../ui/dom.js';
import { card, empty, pageHead } from '../ui/parts.js';
import { releaseSheet } from './release.js';
import { back, failedCheck, seats } from './sheet-parts.js';
import { sheet } from './sheet.js';

/** @import {Inbox} from '../core/inbox.js' */
/** @import {Session} from '../core/session.js' */
/** @import {Part} from './decision.js' */

/** @param {import('./routes.js').Visit} visit */
export async function requestPage(visit) {
  const { session, params: [id = '', principal = ''] } = visit;
  if (!/^[0-9a-f]{64}$/.test(id)) return missing();
  try {
    const [part, others] = await Promise.all([openLinked(session, principal, id), principals(session).catch(() => [])]);
    const acting = seats(session.name, others, part.inbox.principal, id);
    try {
      const release = await part.inbox.release(part.opened);
      if (![part.opened, ...(release?.parts ?? [])].some((one) => one.id === id)) return missing();
      if (release) return await releaseSheet(visit, release, await ownParts(session, principal, release, part), acting);
      return await sheet(visit, { ...part, attached: await unlocksOf(part, (other) => open(session, principal, other)) }, acting);
    } catch (error) {
      if (!(error instanceof CheckFailed && error.check === RELEASE_CHECK)) throw error;
      return await sheet(visit, part, acting, error.message);
    }
  } catch (error) {
    if (isUnknown(error)) return missing();
    if (error instanceof CheckFailed && !(error instanceof NotAllowed)) return failedCheck(id, error);
    throw error;
  }
}

function missing() {
  return h('div', { class: 'stack' }, back(), pageHead('No such request'),
    card(null, empty('The coordinator has no such request for you', 'It may have ended some time ago, or the link may be incomplete.')));
}

/** @type {(session: Session, principal: string, id?: string) => Promise<Inbox>} */
const inboxOf = async (session, principal, id) => (principal ? inboxFor(session, principal, id) : /** @type {Inbox} */ (session.inbox));

/** @type {(session: Session, principal: string, id: string) => Promise<Part>} */
async function open(session, principal, id) {
  const inbox = await inboxOf(session, principal, id);
  return { inbox, opened: await inbox.open(id) };
}

/** Opens a request, or else another part of its release: the link names the first, whose key may not be the person's. @type {typeof open} */
async function openLinked(session, principal, id) {
  try {
    return await open(session, principal, id);
  } catch (error) {
    if (!isUnknown(error) && !isNotDelegated(error)) throw error;
    const own = await (await inboxOf(session, principal)).otherPart(id);
    if (!own) throw error;
    return open(session, principal, own.id);
  }
}

/**
 * Opens the parts for whose keys the person decides. Without any, it returns the named part, whose sheet gives the reason.
 * @param {Session} session @param {string} principal @param {import('../core/release.js').Release} release @param {Part} named
 */
async function ownParts(session, principal, { parts }, named) {
  const { ring } = session;
  const found = [];
  for (const [slot, { id, request }] of parts.entries()) {
    if (!ring.registrations(named.inbox.principal).some((at) => serves(ring, request, at))) continue;
    try {
      found.push(id === named.opened.id ? named : await open(session, principal, id));
    } catch (error) {
      check(!isUnknown(error), RELEASE_CHECK, `the coordinator does not give part ${slot + 1} of ${parts.length}, for key ${request.key}`);
      if (!isNotDelegated(error)) throw error;
    }
  }
  return found.length ? found : [named];
}
