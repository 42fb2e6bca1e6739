// The approval sheet: the facts that this page verified, apart from the coordinator's claims.
import { isForFiles } from '../core/batch-rule.js';
import { base64url } from '../core/bytes.js';
import { needsCopy } from '../core/copy.js';
import { CheckFailed } from '../core/errors.js';
import { nameWarnings } from '../core/names.js';
import { seenOf } from '../core/seen.js';
import { fileOf, isKeySignature } from '../core/subject.js';
import { fill, h, safeText } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { button, card, errorNotice, notice, pageHead } from '../ui/parts.js';
import { mergedWarnings, summaryCard, warningCount } from './batch-summary.js';
import { batchList } from './batch.js';
import { jobCard, linksCard, noteCard } from './context.js';
import { copiesCard, csrCopy, oneCopy } from './copies.js';
import { decisionCard } from './decision.js';
import {
  decoded, downloadLink, folded, grantTerms, headlineOf, lossWarnings, plainHeadline, preview, review, reviewed, sentence, warningList,
} from './document.js';
import { fileCard } from './file.js';
import { isOver } from './progress.js';
import { ASKS_FOR_COPY, askedLine, back, checks, keyFactsOf, obstacle, replaceFailed, signedFacts, uncounted } from './sheet-parts.js';
import { liveStanding } from './standing.js';

/** @import {Match} from './copies.js' */
/** @import {Review} from './document.js' */

const LARGEST_PREVIEW = 1 << 20;

/**
 * @param {import('./routes.js').Visit} visit
 * @param {import('./decision.js').Part} part
 * @param {import('../ui/dom.js').Child} acting
 * @param {string} [broken] the fault of the release that the request claims to be part of; it can then only be refused
 */
export async function sheet({ session, signal, reload }, part, acting, broken = '') {
  const { inbox, opened } = part;
  const { ring } = session;
  const { request, content, batch, grant } = opened;
  const file = fileOf(request);
  const problem = h('div');
  /** @type {Review | null} */
  const described = content && await review(session, opened, content, { withKey: true, full: Boolean(batch) }).catch((error) => {
    fill(problem, errorNotice(error), h('div', {}, button('Try again', reload))).className = 'stack';
    return null;
  });
  const headed = described ?? await review(session, opened, null, { withKey: true }).catch(() => null);
  const headline = headed ? headlineOf(headed) : plainHeadline(opened);
  const warnings = [...(described ? [] : lossWarnings(opened)), ...nameWarnings('the document’s name', file.name), ...mergedWarnings(described?.warnings ?? [])];
  const keyFacts = keyFactsOf(ring, request, headed);
  const standing = await liveStanding([part], (view) => decision.show(view));
  const list = batch && content && batchList(opened.id,
    [{ key: request.key, entries: batch.map((entry) => ({ ...entry, ...keyFacts })), forFiles: isForFiles(request, batch), notable: described?.notable,
      describe: (entry, full) => review(session, opened, content, { entry, full }) }],
    (result) => (result && copies ? copies.show(result) : judge()));

  let unsettled = warnings;
  /** A copy of the signed bytes themselves does not show what they stand for. */
  let literal = false;
  const [warned, pointer] = [h('div'), h('div')];
  const named = h('div');
  const decision = decisionCard({ parts: [part], noun: 'request', headline, acting, warnings: () => unsettled, onView: standing.show });
  /** @type {Match} */
  let match = 'none';
  let shown = Boolean(grant);
  function judge() {
    const seen = list ? list.seen(0) : seenOf(request, match === 'matches', shown);
    const why = broken ? 'You cannot approve while the release fails its check.' : obstacle(opened, described, match);
    decision.reviewed([{ seen, obstacle: why || uncounted(request.key, seen, headed?.needed) }]);
  }
  function onShown() {
    shown = true;
    judge();
  }
  /** @param {Match} found @param {boolean} [confirmed] */
  const onMatch = (found, confirmed) => {
    match = found;
    fill(named, !batch && fileCard(file, confirmed));
    const compared = match === 'matches' ? !literal : match === 'differs' && list;
    unsettled = [...(list?.warnings() ?? []), ...warnings.filter((warning) => !compared || !ASKS_FOR_COPY.test(warning))];
    fill(pointer, warningCount(unsettled));
    fill(warned, warningList(unsettled));
    judge();
  };
  const body = h('div', { class: 'stack' }, list?.element ?? (grant && grantTerms(grant)) ?? (content
    ? described && reviewed(described, content, () => review(session, opened, content, { full: true }), onShown)
    : h('p', { class: 'muted' }, request.form === 'digest' ? 'The requester sent only its digest.' : 'The coordinator no longer has it.')));
  onMatch('none');
  inbox.watchOne(opened, standing.show, (error) => (error instanceof CheckFailed ? replaceFailed(page, opened.id, error) : standing.fail(error)), signal);

  /** @param {File} copy */
  async function showCopy(copy) {
    literal = true;
    if (content || copy.size > LARGEST_PREVIEW) return;
    const own = new Uint8Array(await copy.arrayBuffer());
    const text = decoded(own);
    const describe = async () => {
      const found = await review(session, opened, own);
      keepingFocus(() => fill(body, warningList(found.warnings), h('h3', {}, safeText(sentence(found.title))),
        reviewed(found, own, () => review(session, opened, own, { full: true }))));
    };
    fill(body, h('p', { class: 'muted' }, text === null ? 'Your copy is binary data.' : 'From your own copy:'), text !== null && preview(text),
      request.size >= 0 && h('div', {}, button('Send it to the server for a description', describe)));
  }
  /** @param {Uint8Array} copy */
  async function judgeCsr(copy) {
    const found = await review(session, opened, content, { copy: base64url(copy) });
    return { matches: found.copyMatches === true, differences: found.warnings.filter((one) => !warnings.includes(one)) };
  }
  const csr = content !== null && request.purpose === 'x509';
  const single = oneCopy(opened.id, { ...request, content, ...keyFacts }, showCopy);
  const aboutKey = (batch ?? [{ ...request, content }]).every((one) => isKeySignature(one) && !needsCopy(one));
  /** @type {ReturnType<typeof copiesCard> | null} */
  const copies = grant || aboutKey || ['admin', 'unlock', 'unwrap'].includes(request.purpose) ? null : copiesCard({
    id: opened.id, compare: list?.compare ?? (csr ? csrCopy(judgeCsr, single) : single), forget: list?.forget,
    several: Boolean(batch), csr, spoken: request.size < 0 ? request : null, onMatch, signal,
  });
  copies?.recall();
  // A file in a format is judged by its copy more than by the signed bytes.
  const copyFirst = Boolean(file.format);
  const origin = [jobCard(opened.job), linksCard(opened)];
  const page = h('div', { class: 'stack' }, back(),
    pageHead(safeText(headline), [
      request.purpose === 'document' && !headline.includes(file.name) && [safeText(file.name), ' · '],
      askedLine([opened], standing.timing)]),
    broken && !isOver(opened.view) && notice('bad', 'This batch is named as part of a release that fails its check',
      h('p', {}, safeText(sentence(broken)), '. If that lasts, refuse it, and have the requester ask again.'), button('Check again', reload)),
    standing.notices, !list && warned,
    h('div', { class: 'split sheet' },
      h('div', { class: 'stack' },
        list ? [summaryCard(opened, pointer, copies?.element, list.summary), warned] : [noteCard(opened), named, copyFirst && copies?.element, origin],
        standing.comments,
        card(null, h('div', { class: 'row between' }, h('h2', {}, safeText(sentence(described?.title ?? 'The document'))),
          content && downloadLink(request.name, content, signal)), problem, body),
        list ? origin : !copyFirst && copies?.element),
      h('div', { class: 'stack' }, decision.element, standing.claims),
      card('Verified in this page', checks(ring, [opened], described), folded('Digest and other signed details', signedFacts(ring, opened)))));
  return page;
}
