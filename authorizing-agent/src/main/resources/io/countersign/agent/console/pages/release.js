// Builds the page on which an approver decides on a release: the files of all its batches, one comparison, and one decision.
import { CheckFailed } from '../core/errors.js';
import { keysOf, releaseTitle } from '../core/release.js';
import { fill, h, safeText } from '../ui/dom.js';
import { card, facts, notice, pageHead } from '../ui/parts.js';
import { counted, mergedWarnings, summaryCard, warningCount } from './batch-summary.js';
import { batchList } from './batch.js';
import { jobCard, linksCard } from './context.js';
import { copiesCard } from './copies.js';
import { decisionCard } from './decision.js';
import { folded, review, sentence, warningList } from './document.js';
import { previousRound } from './round.js';
import { ASKS_FOR_COPY, askedLine, back, checks, keyFactsOf, obstacle, replaceFailed, signedFacts, uncounted } from './sheet-parts.js';
import { liveStanding } from './standing.js';

/** @import {Match} from './copies.js' */
/** @import {Part} from './decision.js' */

/** Has the node describe a part's batch, for the list and the warnings. @param {import('../core/session.js').Session} session @param {Part} part */
async function reviewPart(session, { opened }) {
  const { request, content, batch } = opened;
  const described = await review(session, opened, content, { withKey: true, full: true });
  const keyFacts = keyFactsOf(session.ring, request, described);
  return {
    opened, described, key: request.key, forFiles: true, notable: described.notable,
    entries: (batch ?? []).map((entry) => ({ ...entry, ...keyFacts })),
    describe: (/** @type {number} */ entry, /** @type {boolean} */ full) => review(session, opened, content, { entry, full }),
  };
}

/**
 * @param {import('./routes.js').Visit} visit
 * @param {import('../core/inbox.js').Rounds} release
 * @param {Part[]} parts those that the person decides; a decision covers exactly these
 * @param {import('../ui/dom.js').Child} acting
 */
export async function releaseSheet({ session, signal }, release, parts, acting) {
  const { ring } = session;
  const [{ inbox, opened: first }] = parts;
  const own = parts.map(({ opened }) => opened);
  const rest = release.parts.filter(({ id }) => !own.some((one) => one.id === id));
  /** @type {Awaited<ReturnType<typeof reviewPart>>[]} */
  const batches = [];
  for (const part of parts) batches.push(await reviewPart(session, part));
  const entries = batches.flatMap((batch) => batch.entries);
  const count = entries.length;
  const round = release.after ? await previousRound(session, inbox, release, entries) : null;
  const headline = `Release: ${releaseTitle(release)}`;
  const warnings = [
    ...release.warnings, ...(round?.warnings ?? []),
    ...batches.flatMap(({ key, described }) => mergedWarnings(described.warnings).map((warning) => `Key ${key}: ${warning}`)),
  ];
  /** @type {Match} */
  let match = 'none';
  const unsettled = () => [...list.warnings(), ...warnings.filter((warning) => !['matches', 'differs'].includes(match) || !ASKS_FOR_COPY.test(warning))];
  const [warned, pointer] = [h('div'), h('div')];
  const standing = await liveStanding(parts, (view) => decision.show(view));
  const decision = decisionCard({ parts, noun: 'release', headline, acting, warnings: unsettled, onView: standing.show });
  const list = batchList(first.id, batches, (result) => (result ? copies.show(result) : judge(match)));
  const copies = copiesCard({
    async compare(files, watch) {
      await round?.compare(files, watch);
      return list.compare(files, watch);
    },
    forget: () => [round, list].forEach((each) => each?.forget()),
    id: release.id, several: true, csr: false, spoken: null, onMatch: judge, signal,
  });

  /** @param {Match} found */
  function judge(found) {
    match = found;
    fill(warned, warningList(unsettled()));
    fill(pointer, warningCount(unsettled()));
    decision.reviewed(batches.map(({ opened, described }, at) => {
      const seen = list.seen(at);
      return { seen, obstacle: obstacle(opened, described, match) || uncounted(opened.request.key, seen, described.needed) };
    }));
  }
  judge('none');
  copies.recall();
  inbox.watchAll(own, standing.show, (error) => (error instanceof CheckFailed ? replaceFailed(page, first.id, error) : standing.fail(error)), signal);

  const page = h('div', { class: 'stack' }, back(),
    pageHead(safeText(headline), askedLine(own, standing.timing)), standing.notices,
    rest.length > 0 && notice('info', `Your decision covers ${own.length} of the release’s ${release.parts.length} parts`,
      `It does not cover ${keysOf(rest)}, whose files are not shown here.`),
    h('div', { class: 'split sheet' },
      h('div', { class: 'stack' }, summaryCard(first, pointer, count > 0 && copies.element, list.summary), warned, round?.element, standing.comments,
        card(count ? counted(count, 'signature') : 'The files', list.element), linksCard(first), jobCard(first.job)),
      h('div', { class: 'stack' }, decision.element, standing.claims),
      card('Verified in this page', checks(ring, own, null, 'The release is complete: its id is the hash of all its parts'),
        folded('Digests and other signed details', facts([['Release', h('code', {}, release.id)]]),
          own.map((one) => [h('h3', {}, sentence(keysOf([one]))), signedFacts(ring, one)])))));
  return page;
}
