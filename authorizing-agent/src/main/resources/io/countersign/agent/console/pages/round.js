// Shows the previous round, the earlier release that this one follows, and says which lines of a checksum list are files signed there.
import { checkLists } from '../core/checksums.js';
import { CallFailed, isNotDelegated, isUnknown } from '../core/errors.js';
import { keysOf, releaseTitle } from '../core/release.js';
import { fill, h, safeText } from '../ui/dom.js';
import { card, notice } from '../ui/parts.js';
import { review } from './document.js';
import { keyFactsOf } from './sheet-parts.js';

/** @import {Wanted} from '../core/copy.js' */
/** @import {Inbox, Rounds} from '../core/inbox.js' */
/** @import {Signed} from '../core/request.js' */
/** @import {Session} from '../core/session.js' */

/** @param {Signed} signed */
const sourceOf = ({ request, job }) => JSON.stringify([request.requester, job?.Repository, job?.Commit]);

/**
 * Returns the entries of the completed batches, warnings of those unreadable or not completed, and the batches that the person is not shown.
 * @param {Session} session @param {Inbox} inbox @param {Signed[]} parts
 */
async function readRound(session, inbox, parts) {
  /** @type {Wanted[]} */
  const signed = [];
  /** @type {string[]} */
  const warnings = [];
  /** @type {Signed[]} */
  const hidden = [];
  for (const part of parts) {
    const { id, request } = part;
    const asked = await inbox.describe(id).catch((error) => {
      if (!(error instanceof CallFailed)) throw error;
      if (isUnknown(error) || isNotDelegated(error)) hidden.push(part);
      else warnings.push(`the previous round cannot be read for key ${request.key}: reload this page`);
      return null;
    });
    if (asked?.view.state === 'completed') {
      const keyFacts = keyFactsOf(session.ring, request, await review(session, asked, null, { withKey: true }));
      signed.push(...((await inbox.fetch(asked)).batch ?? []).map((entry) => ({ ...entry, ...keyFacts })));
    } else if (asked) {
      warnings.push(`the previous round is not completed for key ${request.key}`);
    }
  }
  return { signed, warnings, hidden };
}

/** @param {Awaited<ReturnType<typeof checkLists>>[number]} list */
function listNotice({ name, count, unverified }) {
  const rows = unverified.map((line) => h('div', { class: 'says' }, `Line ${line.number} is not verified: `, safeText(line.name)));
  return notice(rows.length ? 'warn' : 'ok', [`${count - rows.length} of ${count} lines of `, safeText(name), ' are files signed in that round'], rows);
}

/** @param {Session} session @param {Inbox} inbox @param {Rounds} release @param {Wanted[]} entries those of this round */
export async function previousRound(session, inbox, { after, previous, parts }, entries) {
  const { signed, warnings, hidden } = await readRound(session, inbox, previous?.parts ?? []);
  if (!previous) warnings.push('the previous round cannot be verified: the coordinator does not give exactly its parts');
  else if (sourceOf(previous.parts[0]) !== sourceOf(parts[0])) warnings.push('the previous round has another requester, repository or commit');
  const lists = h('div', { class: 'stack', 'aria-live': 'polite' });
  /** @type {File[]} */
  let copies = [];
  return {
    warnings,
    element: card('Previous round', h('p', {}, 'The requester says that this follows release ', h('code', {}, after.slice(0, 12)),
      previous && [': ', h('a', { href: `#/timeline/${previous.parts[0].id}` }, safeText(releaseTitle(previous))), `, with ${keysOf(previous.parts)}`], '.'),
    signed.length > 0 && h('p', {}, 'The coordinator says that its files were signed. Their signatures are not checked here.'),
    hidden.length > 0 && notice('info', `The coordinator does not show you that round for ${keysOf(hidden)}`, 'Its files may not have been signed.'), lists),
    /** Checks the lists among the approver's files. Several choices add up. @param {File[]} files @param {import('../core/digest.js').Watch} watch */
    async compare(files, watch) {
      const found = await checkLists([...copies, ...files], entries, signed, watch);
      copies = [...copies, ...files];
      fill(lists, found.map(listNotice));
    },
    forget() {
      copies = [];
      fill(lists);
    },
  };
}
