// The approval sheet: the facts that this page verified, apart from the coordinator's claims.
import { base64url, fromHex } from '../core/bytes.js';
import { needsCopy } from '../core/copy.js';
import { inboxFor, principals } from '../core/delegating.js';
import { roleOf } from '../core/delegation.js';
import { spkiOf } from '../core/der.js';
import { hashOf } from '../core/digest.js';
import { CallFailed, CheckFailed, NotAllowed } from '../core/errors.js';
import { nameWarnings } from '../core/names.js';
import { isOwn, serves } from '../core/rights.js';
import { seenOf, weakest } from '../core/seen.js';
import { fileOf, isKeySignature } from '../core/subject.js';
import { hashWords } from '../core/words.js';
import { dateTime, fill, h, safeText, time, withoutCodes } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { button, card, empty, errorNotice, facts, icon, notice, pageHead } from '../ui/parts.js';
import { batchList } from './batch.js';
import { commentsCard, jobCard, linksCard, noteCard, refusalNotice } from './context.js';
import { copiesCard, csrCopy, oneCopy } from './copies.js';
import { decisionCard } from './decision.js';
import {
  decoded, downloadLink, folded, grantTerms, headlineOf, lossWarnings, plainHeadline, preview, review, reviewed, sentence, sizeOf, warningList,
} from './document.js';
import { fileCard } from './file.js';
import { staleNotice } from './live.js';
import { approvals, isOver, refusalsOf, stateBadge } from './progress.js';

/** @import {Inbox, Opened} from '../core/inbox.js' */
/** @import {RequestView} from '../core/request.js' */
/** @import {Ring} from '../core/ring.js' */
/** @import {Seen} from '../core/seen.js' */
/** @import {Match} from './copies.js' */
/** @import {Review} from './document.js' */
/** @import {Visit} from './routes.js' */

const LARGEST_PREVIEW = 1 << 20;
/** Ends a warning that a matching copy settles. */
const ASKS_FOR_COPY = /: check your own cop(y|ies)$/;

const back = () => h('a', { class: 'back', href: '#/inbox' }, 'Inbox');

/** @type {(ring: Ring, name: string) => string} */
const member = (ring, name) => `${name} (${roleOf(ring, name) ? 'role' : ring.kind(name)})`;

/** @param {Visit} visit */
export async function sheetPage(visit) {
  const { session, params: [id = '', principal] } = visit;
  if (!/^[0-9a-f]{64}$/.test(id)) return missing();
  try {
    const inbox = principal ? await inboxFor(session, principal, id) : /** @type {Inbox} */ (session.inbox);
    const [opened, others] = await Promise.all([inbox.open(id), principals(session).catch(() => [])]);
    return await sheet(visit, inbox, opened, others);
  } catch (error) {
    if (error instanceof CallFailed && error.status === 404) return missing();
    if (error instanceof CheckFailed && !(error instanceof NotAllowed)) return refusal(id, error);
    throw error;
  }
}

function missing() {
  return h('div', { class: 'stack' }, back(), pageHead('No such request'),
    card(null, empty('The coordinator has no such request for you', 'It may have ended some time ago, or the link may be incomplete.')));
}

/**
 * Stands in for the sheet. It shows nothing of the request, and offers no decision.
 * @param {string} id
 * @param {CheckFailed} error
 */
function refusal(id, error) {
  return h('div', { class: 'stack' }, back(), pageHead('This request failed a check'),
    notice('bad', 'Do not approve it, here or anywhere else', 'The data that arrived does not match its signature, so this page shows none of it.'),
    card('Tell your administrator', facts([
      ['Problem', safeText(sentence(error.message))], ['Check', h('code', {}, safeText(error.check))], ['Request', h('code', {}, id)],
    ])));
}

/**
 * @param {Visit} visit
 * @param {Inbox} inbox
 * @param {Opened} opened
 * @param {string[]} others the people and roles for whom this person may act
 */
async function sheet({ session, signal, reload }, inbox, opened, others) {
  const { ring } = session;
  const { request, content, batch, grant } = opened;
  const file = fileOf(request);
  const problem = h('div');
  /** @type {Review | null} */
  const described = content && await review(session, opened, content, { withKey: true }).catch((error) => {
    fill(problem, errorNotice(error), h('div', {}, button('Try again', reload))).className = 'stack';
    return null;
  });
  const headed = described ?? await review(session, opened, null, { withKey: true }).catch(() => null);
  const headline = headed ? headlineOf(headed) : plainHeadline(opened);
  const warnings = [...(described ? [] : lossWarnings(opened)), ...nameWarnings('the document’s name', file.name), ...(described?.warnings ?? [])];
  const key = ring.key(request.key);
  const keyFacts = { spki: key ? spkiOf(key) : '', fingerprints: headed?.fingerprints ?? [] };
  const list = batch && content && batchList(opened.id, batch.map((entry) => ({ ...entry, ...keyFacts })),
    (entry, full) => review(session, opened, content, { entry, full }), (result) => (result && copies ? copies.show(result) : judge()));

  const claims = h('div', { class: 'stack' });
  const stale = h('div');
  const refusals = h('div');
  const comments = h('div', {}, commentsCard(await inbox.comments(opened)));
  let approvers = opened.view.people.approved.join();
  async function updateComments() {
    const asked = await inbox.describe(opened.id);
    // The coordinator keeps no approvals of a request that has ended.
    if (!isOver(asked.view)) fill(comments, commentsCard(await inbox.comments(asked)));
  }
  /** @param {RequestView} view */
  const onView = (view) => {
    fill(stale);
    fill(refusals, refusalNotice(view, inbox.principal));
    if (approvers !== view.people.approved.join()) updateComments().catch((error) => fill(stale, staleNotice(error)));
    approvers = view.people.approved.join();
    fill(claims, standing(ring, opened, view));
    decision.show(view);
  };
  const acting = seats(session.name, others, inbox.principal, opened.id);
  let unsettled = warnings;
  /** A copy of the signed bytes themselves does not show what they stand for. */
  let literal = false;
  const warned = h('div');
  const named = h('div');
  const decision = decisionCard({ inbox, opened, headline, acting, warnings: () => unsettled, onView });
  /** @type {Match} */
  let match = 'none';
  let shown = Boolean(grant);
  function judge() {
    const seen = list ? list.seen() : seenOf(request, match === 'matches', shown);
    decision.reviewed(seen, obstacle(opened, described, match) || uncounted(request.key, seen, headed?.needed));
  }
  function onShown() {
    shown = true;
    judge();
  }
  /** @param {Match} found @param {boolean} [confirmed] */
  const onMatch = (found, confirmed) => {
    match = found;
    fill(named, !batch && fileCard(file, confirmed));
    unsettled = warnings.filter((warning) => match !== 'matches' || literal || !ASKS_FOR_COPY.test(warning));
    fill(warned, warningList(unsettled));
    judge();
  };
  const body = h('div', { class: 'stack' }, list?.element ?? (grant && grantTerms(grant)) ?? (content
    ? described && reviewed(described, content, () => review(session, opened, content, { full: true }), onShown)
    : h('p', { class: 'muted' }, request.form === 'digest' ? 'The requester sent only its digest.' : 'The coordinator no longer has it.')));
  onView(opened.view);
  onMatch('none');
  inbox.watchOne(opened, onView, (error) => {
    fill(stale, staleNotice(error));
    if (!(error instanceof CheckFailed)) return;
    document.querySelector('dialog')?.close();
    fill(page, refusal(opened.id, error)).querySelector('h1')?.focus();
  }, signal);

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
    compare: list?.compare ?? (csr ? csrCopy(judgeCsr, single) : single), forget: list?.forget,
    several: Boolean(batch), csr, spoken: request.size < 0 ? request : null, onMatch, signal,
  });
  // A file in a format, or a list of files, is judged by its copy more than by the signed bytes.
  const copyFirst = Boolean(file.format || batch);
  const page = h('div', { class: 'stack' }, back(),
    pageHead(safeText(headline), [
      request.purpose === 'document' && !headline.includes(file.name) && [safeText(file.name), ' · '],
      'Key ', h('strong', {}, request.key), ' · asked by ', h('strong', {}, request.requester), ` · ${request.notAfter * 1000 > Date.now() ? 'expires' : 'ended'} `, time(request.notAfter)]),
    stale, refusals, warned,
    h('div', { class: 'split sheet' },
      h('div', { class: 'stack' }, noteCard(opened), named, copyFirst && copies?.element, jobCard(opened.job), linksCard(opened), comments,
        card(null, h('div', { class: 'row between' }, h('h2', {}, safeText(sentence(described?.title ?? 'The document'))),
          content && downloadLink(request.name, content, signal)), problem, body),
        !copyFirst && copies?.element),
      h('div', { class: 'stack' }, decision.element,
        h('section', { class: 'card claim stack' }, h('h2', {}, 'The coordinator’s claim'), claims)),
      card('Verified in this page', checks(ring, opened, described), folded('Digest and other signed details', signedFacts(ring, opened)))));
  return page;
}

/**
 * Returns the reason why the approval must wait, or ''.
 * @param {Opened} opened
 * @param {Review | null} described
 * @param {Match} match
 */
function obstacle({ content, request, batch }, described, match) {
  if (match === 'differs') return 'You cannot approve while your comparison fails.';
  if (described?.kind === 'unseen-policy') return 'You cannot approve until the new policy can be shown.';
  if (match === 'incomplete') return 'To approve, first complete your comparison.';
  if (match !== 'matches' && batch?.some(needsCopy)) return 'To approve, first choose your copies of the documents.';
  if (content && !described) return 'You cannot approve until the document can be shown.';
  if (content && !needsCopy({ ...request, content })) return '';
  return match === 'matches' || match === 'typed' ? '' : `To approve, first choose your copy of the document${request.size < 0 ? ' or enter its digest' : ''}.`;
}

/** Returns the reason why the key would not count the approval, or ''. @param {string} key @param {Seen} seen @param {Seen} [needed] */
function uncounted(key, seen, needed = 'nothing') {
  if (weakest([seen, needed]) === needed) return '';
  return `Key ${key} counts your approval only if ${needed === 'matched' ? 'you have compared each file. First choose your copy' : 'the sheet shows all of the content'}.`;
}

/** @type {(me: string, others: string[], current: string, id: string) => HTMLElement | false} */
const seats = (me, others, current, id) => others.length > 0 && h('nav', { class: 'tabs', 'aria-label': 'Decide for' }, [me, ...others].map((name) =>
  h('a', { href: `#/request/${id}${name === me ? '' : `/${encodeURIComponent(name)}`}`, 'aria-current': name === current ? 'page' : null },
    name === me ? 'For myself' : ['For ', safeText(name)])));

/** @type {(ring: Ring, opened: Opened) => HTMLElement} */
function signedFacts(ring, { id, request, follows }) {
  const linked = ring.policy.requesters.find((each) => each.name === request.requester)?.person;
  const devices = Object.keys(follows);
  return facts([
    [fileOf(request).format ? 'Signed bytes' : 'Document', [safeText(request.name), `, ${sizeOf(request.size)}`, request.size >= 1024 && ` (${request.size.toLocaleString('en')} bytes)`]],
    [hashOf(request.alg), h('code', {}, request.digest)],
    ['In words', h('span', { class: 'spoken' }, hashWords(fromHex(request.digest)).join(' '))],
    ['Key', `${request.key} (${request.purpose}), ${request.alg}`],
    ['Asked by', [request.requester, linked && `, which ${linked} controls`]],
    ['Valid until', dateTime(request.notAfter)],
    ['Request', h('code', {}, id)],
    devices.length > 0 && ['You sign for', devices.join(', ')],
  ]);
}

/** @type {(ring: Ring, opened: Opened, described: Review | null) => HTMLElement} */
function checks(ring, { request, content, follows, job }, described) {
  /** @type {(text: string, tone?: string) => HTMLElement} */
  const line = (text, tone = 'ok') => h('li', { class: tone }, icon(tone), h('span', {}, text));
  return h('ul', { class: 'checks plain' },
    line(`The ring’s records are genuine, up to number ${ring.sequence}`),
    line(job ? `The CI system identifies this job as requester ${request.requester}` : `Requester ${request.requester} signed this name, key and digest`),
    content ? line('The enclosed bytes have that digest') : line('No document came with the request', 'warn'),
    fileOf(request).format && line('Only your own copy shows which file the signed bytes were made from', 'info'),
    Object.entries(follows).map(([device, names]) =>
      names.length > 0 && line(`At ${device}, yours follows the approval of ${names.map((name) => member(ring, name)).join(', then ')}`)),
    described && !['text', 'binary', 'batch', 'grant'].includes(described.kind) && line('The console’s server describes its content', 'info'));
}

/**
 * The decisions are the coordinator's claim. The record says who is entitled, and who is a person.
 * @type {(ring: Ring, opened: Opened, view: RequestView) => import('../ui/dom.js').Child}
 */
function standing(ring, { request }, view) {
  const { approved } = view.people;
  const refusals = refusalsOf(view);
  const refused = refusals.map((each) => each.agent);
  const awaited = ring.agents.filter((at) => !ring.revokes(at) && serves(ring, request, at) && !isOwn(ring, request, at.name))
    .map((at) => at.name).filter((name) => !approved.includes(name) && !refused.includes(name));
  /** @param {string[]} names */
  const members = (names) => (names.length ? [...new Set(names)].filter((name) => ring.agent(name)).map((name) => h('div', {}, member(ring, name))) : 'Nobody');
  const why = withoutCodes(view.reason || view.missing);
  return [
    h('div', { class: 'row between small' }, stateBadge(view, request.purpose === 'grant'), approvals(view)),
    why && h('p', { class: 'muted small' }, safeText(sentence(why.slice(0, 600)))),
    facts([
      ['Approved', members(approved)],
      refused.length > 0 && ['Refused', [...new Set(refusals.map((each) => `${each.agent}: ${ring.kind(each.agent) === 'person' ? each.reason : withoutCodes(each.reason)}`))]
        .map((text) => h('div', {}, safeText(text)))],
      !isOver(view) && ['Awaited', members(awaited)],
    ]),
    h('a', { href: `#/timeline/${view.id}` }, 'See the timeline'),
  ];
}
