// The approver's open requests. A row starts as the coordinator's claim, and is verified once it is on screen.
import { pause } from '../core/calls.js';
import { claimsChange } from '../core/change.js';
import { principals } from '../core/delegating.js';
import { CallFailed, CheckFailed, NotAllowed } from '../core/errors.js';
import { RELEASE_CHECK, keysOf, releaseTitle } from '../core/release.js';
import { isOwn, serves } from '../core/rights.js';
import { fileOf, plainName } from '../core/subject.js';
import { announce, fill, h, safeText, time } from '../ui/dom.js';
import { arrange, keepingFocus } from '../ui/list.js';
import { badge, button, empty, icon, pageHead } from '../ui/parts.js';
import { jobFacts, noteOf, refusalLine } from './context.js';
import { headlineOf, plainHeadline, review, sentence } from './document.js';
import { fileLine } from './file.js';
import { staleNotice } from './live.js';
import { approvals, approvedFor, decisionOf, isOver, othersRefusals, stateBadge } from './progress.js';
import { rehearsalNotice } from './rehearsal.js';

/** @typedef {import('./progress.js').RequestView} RequestView */
/** @typedef {import('../core/release.js').Release} Release */
/**
 * @typedef {{view: RequestView, check: 'none' | 'verified' | 'failed', drawn: string, item: HTMLElement, link: HTMLElement,
 *   signed?: import('../core/request.js').Signed, headline?: string, broken?: string, kinds?: string[], described?: number}} Row
 *   `broken` is the fault of the release that it claims, and `kinds` are the notable headlines among its `described` parts
 */

const PAGE = 50;
const RETRY_MS = 3000;
/** The time for which a row waits for the other parts of its release. */
const ARRIVAL_SECONDS = 60;
/** A larger plain document is not fetched for its headline. */
const LARGEST_DOCUMENT = 16 << 10;
/** Matches the headline of a batch that holds more than documents, as in Release.java. */
const NAMES_KINDS = /^Batch: sign \d+ items? \(/;
const SIGNED_FIELDS = /** @type {const} */ (['name', 'key', 'requester', 'digest', 'size', 'notAfter']);

/** @param {RequestView} view @param {import('../core/request.js').Request} request */
const describes = (view, request) => SIGNED_FIELDS.every((name) => request[name] === view[name]);

/** @param {import('./routes.js').Visit} visit */
export async function inboxPage({ session, signal }) {
  const inbox = /** @type {import('../core/inbox.js').Inbox} */ (session.inbox);
  const { ring, name: me } = session;
  const [first, others] = await Promise.all([inbox.list(), principals(session).catch(() => [])]);
  let views = first;
  /** @type {Map<string, Row>} */
  const rows = new Map();
  /** The verified releases, by the ids of their parts. A name alone never joins rows. @type {Map<string, Release>} */
  const releases = new Map();
  const filter = h('input', { type: 'search', placeholder: 'Filter by name, key or requester', 'aria-label': 'Filter the requests', oninput: draw });
  const summary = h('span');
  const problem = h('div');
  const nothing = h('div', { class: 'card' });
  const groups = [group('Needs you', draw), group('Waiting for others', draw), group('In use', draw)];
  const watch = whenVisible(signal, verify);

  /** A person counts once at a device. @param {RequestView} view @param {string} device */
  const countsAt = (view, device) => approvedFor(view, me).some((principal) => ring.agent(principal, device));

  /** Only the signed request has the purpose. @param {RequestView} view @param {string} name */
  const askedBy = (view, name) => isOwn(ring, rows.get(view.id)?.signed?.request ?? view, name);

  /** Returns the name in which this person can still decide, if any. @param {RequestView} view */
  const seatOf = (view) => (['collecting', 'waiting-for-devices'].includes(view.state) ? [me, ...others] : []).find((name) =>
    decisionOf(view, name) === 'open' && !askedBy(view, name) && !askedBy(view, me) && (name === me || decisionOf(view, me) === 'open') &&
    ring.registrations(name).some((at) => serves(ring, view, at) && !countsAt(view, at.device)));

  /** Returns the verified release of a request that the list describes correctly. @param {RequestView} view */
  function releaseOf(view) {
    const release = releases.get(view.id);
    return release?.parts.some(({ id, request }) => id === view.id && describes(view, request)) ? release : undefined;
  }

  /** Returns the listed parts of a request's release, or else the request alone. @param {RequestView} view */
  function partsOf(view) {
    const release = releaseOf(view);
    return release ? views.filter((one) => releaseOf(one) === release) : [view];
  }

  /** Returns true if an open request has a row. The row of a release is that of a part that needs the person, if any does. @param {RequestView} view */
  function hasRow(view) {
    // The decision on a change covers its unlock requests.
    if (view.name.startsWith('unlock-') && views.some((change) => claimsChange(view, change) && (seatOf(change) || !seatOf(view)))) return false;
    const open = partsOf(view).filter((one) => !isOver(one));
    return view === (open.find(seatOf) ?? open.find(({ state }) => state !== 'approved') ?? open[0]);
  }

  /** @param {Row} row @param {import('../core/inbox.js').Asked} asked */
  async function findRelease(row, asked) {
    try {
      const release = await inbox.release(asked);
      release?.parts.forEach(({ id }) => releases.has(id) || releases.set(id, release));
    } catch (error) {
      if (!(error instanceof CheckFailed && error.check === RELEASE_CHECK)) throw error;
      row.broken = error.message;
      // The list does not change when a part arrives for another person's key.
      if (Date.now() / 1000 - asked.view.accepted < ARRIVAL_SECONDS) verifyLater(row);
    }
  }

  /** @param {Row} row */
  const verifyLater = (row) => pause(RETRY_MS, signal).then(() => signal.aborted || watch(row.item));

  /** @param {Row} row */
  function redraw(row) {
    const [release, parts] = [releaseOf(row.view), partsOf(row.view)];
    if (release && row.check === 'verified' && row.described !== parts.length) {
      row.described = parts.length;
      describeParts(row, parts);
    }
    drawRow(session.ring, row, release, parts, me, seatOf(row.view));
  }

  /** Adds the headlines that a release's title would hide, such as a certificate's. @param {Row} row @param {RequestView[]} parts */
  async function describeParts(row, parts) {
    for (const { id } of parts.filter((one) => !isOver(one))) {
      // If the node cannot describe a part, the sheet gives the reason.
      const headline = await inbox.describe(id)
        .then(async (asked) => headlineOf(await review(session, asked, (await inbox.fetch(asked)).content))).catch(() => '');
      if (NAMES_KINDS.test(headline)) row.kinds = [...new Set(row.kinds).add(headline)];
    }
    redraw(row);
  }

  /** @param {string} id */
  async function verify(id) {
    const row = rows.get(id);
    if (!row) return;
    try {
      const asked = await inbox.describe(id);
      const { request } = asked;
      if (!releases.has(id)) await findRelease(row, asked);
      if (!releases.has(id)) {
        const content = request.purpose === 'document' && request.size > LARGEST_DOCUMENT ? null : (await inbox.fetch(asked)).content;
        // If the node cannot describe it, the row keeps the signed name, and the sheet gives the reason.
        row.headline = await review(session, asked, content).then(headlineOf).catch(() => undefined);
      }
      row.signed = asked;
      row.check = describes(row.view, request) ? 'verified' : 'failed';
    } catch (error) {
      if (error instanceof CheckFailed && !(error instanceof NotAllowed)) row.check = 'failed';
      else if (error instanceof CallFailed) verifyLater(row);
    }
    if (releases.has(id)) draw();
    else redraw(row);
  }

  /** @param {RequestView} view */
  function itemOf(view) {
    let row = rows.get(view.id);
    if (!row) {
      const link = h('a');
      row = { view, check: 'none', drawn: '', link, item: h('li', { 'data-id': view.id }, link) };
      rows.set(view.id, row);
      watch(row.item);
    } else if (SIGNED_FIELDS.some((name) => view[name] !== row?.view[name])) {
      row.check = 'failed';
    }
    row.view = view;
    redraw(row);
    return row.item;
  }

  function draw() {
    const words = filter.value.toLowerCase().split(/\s+/);
    const open = views.filter(hasRow);
    const found = open.filter((view) => partsOf(view).some(({ name, key, requester, id }) => {
      const [row, release] = [rows.get(id), releases.get(id)];
      const text = [name, key, requester, release ? releaseTitle(release) : row?.headline, row?.signed?.request.note, row?.signed?.request.subject?.sha256].join(' ').toLowerCase();
      return words.every((word) => text.includes(word) || id.startsWith(word));
    }));
    const waiting = open.filter(seatOf).length;
    fill(summary, waiting ? `${waiting.toLocaleString('en')} ${waiting === 1 ? 'request needs' : 'requests need'} your decision.` : 'Nothing needs your decision.');
    keepingFocus(() => {
      groups[0].show(found.filter(seatOf), itemOf);
      groups[1].show(found.filter((view) => !seatOf(view) && view.state !== 'approved'), itemOf);
      groups[2].show(found.filter((view) => view.state === 'approved'), itemOf);
    });
    nothing.hidden = found.length > 0;
    fill(nothing, open.length
      ? empty('No request matches', 'Try fewer words, or the start of a request’s id.')
      : empty('You are up to date', 'New requests appear here as they arrive, while this page is open.'));
  }

  inbox.watch((list) => {
    const known = new Set(views.map((view) => view.id));
    const listed = new Set(list.map((view) => view.id));
    const added = list.filter((view) => !known.has(view.id) && seatOf(view)).length;
    known.forEach((id) => listed.has(id) || [rows, releases].forEach((kept) => kept.delete(id)));
    views = list;
    fill(problem);
    draw();
    if (added) announce(added === 1 ? 'A new request needs you' : `${added} new requests need you`);
  }, (error) => fill(problem, staleNotice(error)), signal);
  signal.throwIfAborted();
  const clock = setInterval(draw, 60_000);
  signal.addEventListener('abort', () => clearInterval(clock));
  draw();
  return h('div', { class: 'stack' }, pageHead('Inbox', summary, h('div', { class: 'filter' }, filter)),
    problem, rehearsalNotice(session), groups.map((each) => each.element), nothing);
}

/**
 * Makes a titled list that shows one page more at each click.
 * @param {string} title
 * @param {() => void} redraw
 */
function group(title, redraw) {
  let limit = PAGE;
  const count = badge('');
  const list = h('ul', { class: 'requests' });
  const more = button('Show more', () => {
    limit += PAGE;
    redraw();
    list.children[limit - PAGE]?.querySelector('a')?.focus();
  }, 'quiet');
  const element = h('section', { class: 'card flush' }, h('h2', { class: 'row' }, title, count), list, more);
  return {
    element,
    /** @type {(views: RequestView[], itemOf: (view: RequestView) => Element) => void} */
    show(views, itemOf) {
      fill(count, views.length.toLocaleString('en'));
      arrange(list, views.slice(0, limit).map(itemOf));
      more.hidden = views.length <= limit;
      element.hidden = views.length === 0;
    },
  };
}

/**
 * @param {import('../core/ring.js').Ring} ring
 * @param {Row} row
 * @param {Release | undefined} release
 * @param {RequestView[]} parts all requests for which the row stands
 * @param {string} me
 * @param {string} [seat]
 */
function drawRow(ring, row, release, parts, me, seat = me) {
  const { view, check } = row;
  const drawn = JSON.stringify([parts, check, release?.id, row.broken, row.kinds, Math.floor(Date.now() / 60_000)]);
  if (drawn === row.drawn) return;
  row.drawn = drawn;
  const decision = decisionOf(view, me);
  const mark = { none: 'Not verified yet', verified: 'Verified', failed: 'Failed a check' }[check];
  const signed = check === 'verified' && row.signed;
  const name = signed ? fileOf(signed.request).name : plainName(view.name);
  const headline = release ? [`Release: ${releaseTitle(release)}`, ...row.kinds ?? []].join('; ')
    : signed ? row.headline ?? plainHeadline(signed) : name;
  const [principal] = approvedFor(view, me);
  const own = seat !== me ? badge(`For ${seat}`, 'info')
    : principal ? badge(`You approved for ${principal}`, 'ok')
    : decision !== 'open' && badge(`You ${decision}`, decision === 'approved' ? 'ok' : 'bad');
  row.link.setAttribute('href', `#/request/${encodeURIComponent(view.id)}${seat === me ? '' : `/${seat}`}`);
  fill(row.link,
    h('span', { class: `mark ${{ none: 'neutral', verified: 'info', failed: 'bad' }[check]}`, role: 'img', 'aria-label': mark, title: mark },
      icon({ none: 'clock', verified: 'shield', failed: 'bad' }[check])),
    h('span', { class: 'subject' }, h('strong', {}, safeText(headline)), signed && [noteOf(signed), fileLine(fileOf(signed.request))],
      h('span', { class: 'muted small' },
        signed && signed.request.purpose === 'document' && !headline.includes(name) && [safeText(name), ' · '],
        safeText(release ? sentence(keysOf(release.parts)) : `Key ${view.key}`), ' · asked by ', safeText(view.requester), ' ', time(view.accepted)),
      signed && signed.job && h('span', { class: 'says muted small' }, 'CI job', jobFacts(signed.job).map(([, value]) => [' · ', value])),
      !release && row.broken && h('span', { class: 'says refusal small' }, 'Its release fails the check: ', safeText(row.broken)),
      othersRefusals(parts, me).map(({ agent, reason }) => refusalLine(ring, agent, reason))),
    h('span', { class: 'row' }, check === 'failed' ? badge(mark, 'bad') : [own, view.state !== 'collecting' && stateBadge(view)]),
    h('span', { class: 'standing muted small' }, approvals(view), !isOver(view) && h('span', {}, 'Expires ', time(view.notAfter))));
}

/**
 * Returns a function that watches an element. Each gets one call of `action` with its id, one at a time, while it is on screen.
 * @param {AbortSignal} signal
 * @param {(id: string) => Promise<void>} action
 */
function whenVisible(signal, action) {
  /** @type {Set<Element>} */
  const due = new Set();
  let running = false;
  const observer = new IntersectionObserver(async (entries) => {
    entries.forEach((entry) => (entry.isIntersecting ? due.add(entry.target) : due.delete(entry.target)));
    if (running) return;
    running = true;
    for (const element of due) {
      due.delete(element);
      observer.unobserve(element);
      if (!signal.aborted) await action(element.getAttribute('data-id') ?? '');
    }
    running = false;
  });
  signal.addEventListener('abort', () => observer.disconnect());
  return (/** @type {Element} */ element) => observer.observe(element);
}
