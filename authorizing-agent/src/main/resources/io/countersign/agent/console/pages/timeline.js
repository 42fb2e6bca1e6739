// One request of any requester: its timeline and, once it has ended, its sheet and its evidence. Read-only.
import { fromBase64 } from '../core/bytes.js';
import { afterCode, reasonText, refusalText } from '../core/codes.js';
import { unseen, who } from '../core/csv.js';
import { hashOf } from '../core/digest.js';
import { CheckFailed } from '../core/errors.js';
import { notFound, overview, titleOf, verified } from '../core/history.js';
import { FILE_PURPOSES, fileOf, plainName } from '../core/subject.js';
import { dateTime, duration, fill, h, safeText, time } from '../ui/dom.js';
import { button, card, empty, errorNotice, facts, notice, pageHead, save } from '../ui/parts.js';
import { jobCard, linksCard, noteCard, says } from './context.js';
import { sentence, sizeOf } from './document.js';
import { signersTable, unseenNotice } from './evidence.js';
import { fileCard } from './file.js';
import { live } from './live.js';
import { approvals, isOver, stateBadge } from './progress.js';
import { backToRequests, searchAddress } from './requests.js';
import { seenFacts } from './seen.js';
import { member } from './standing.js';

/** @import {Decision, Ended, Entry, Step} from '../core/history.js' */
/** @import {RequestView} from '../core/request.js' */
/** @import {Ring} from '../core/ring.js' */
/** @import {Visit} from './routes.js' */
/** @typedef {{view: RequestView, timeline: Step[]}} Course */

/** The sentence and tone of each step. @type {Record<string, [string, string]>} */
const STEPS = {
  accepted: ['Accepted', 'info'],
  covered: ['Covered by a batch or grant', 'info'],
  approved: ['Approved', 'ok'],
  declined: ['Declined', 'bad'],
  refused: ['Refused', 'bad'],
  withdrawn: ['Approval withdrawn', 'warn'],
  attempt: ['Devices asked to sign', 'info'],
  'attempt-failed': ['The attempt failed', 'warn'],
  signed: ['Signed', 'ok'],
  unlocked: ['Unlocked', 'ok'],
  completed: ['Completed', 'ok'],
  failed: ['Ended unsigned', 'bad'],
  omitted: ['Some steps are left out', 'neutral'],
};

/** @param {number} seconds */
const elapsed = (seconds) => (seconds < 1 ? 'less than a second' : duration(seconds));

/** @param {RequestView['culprits']} culprits */
const culpritNotices = (culprits) => culprits.map(({ device, check }) => notice('bad', safeText(`${device} gave a wrong value`), safeText(check)));

/** @param {Visit} visit */
export async function timelinePage(visit) {
  const [id = ''] = visit.params;
  const missing = () => h('div', { class: 'stack' }, backToRequests(), pageHead('No such request'),
    card(null, empty('The coordinator has had no such request', 'The link may be incomplete.')));
  if (!/^[0-9a-f]{64}$/.test(id)) return missing();
  /** @type {Course | null} */
  const course = await overview(visit.session, `/requests/${id}`).catch(notFound);
  /** @type {Ended | null} */
  const ended = course && !isOver(course.view) ? null : await overview(visit.session, `/history/${id}`).catch(notFound);
  if (ended?.entry.slice === id) return slicePage(visit, id, ended, course?.view.culprits ?? []);
  /** @type {Course | null} */
  const signing = ended?.entry.slice ? await overview(visit.session, `/requests/${encodeURIComponent(ended.entry.slice)}`).catch(notFound) : course;
  if (ended) return endedPage(visit, id, ended, signing?.view.culprits ?? []);
  return course ? livePage(visit, id, !isOver(course.view)) : missing();
}

/** @param {Visit} visit @param {string} id @param {boolean} wasOpen */
function livePage(visit, id, wasOpen) {
  const { ring } = visit.session;
  return live(visit, `/requests/${id}`, (/** @type {Course} */ { view, timeline }) => [
    backToRequests(),
    pageHead(safeText(plainName(view.name)), [stateBadge(view), ' As the coordinator reports it.'], isOver(view)
      ? wasOpen && button('Show its sheet and evidence', visit.reload)
      : !visit.session.viewer && h('a', { class: 'button', href: `#/request/${id}` }, 'Open the sheet')),
    culpritNotices(view.culprits), view.people.text.endsWith(unseen('grant')) && unseenNotice('grant'),
    h('div', { class: 'split' },
      card('Timeline', h('ol', { class: 'timeline' }, timeline.map((step) => stepItem(ring, step, view.accepted)),
        !isOver(view) && view.missing && h('li', { class: 'neutral' }, h('strong', {}, 'Now'), h('div', { class: 'muted' }, safeText(sentence(reasonText(ring, view.missing))))))),
      card('Request', facts([
        ['Key', safeText(view.key)], ['Asked by', safeText(view.requester)], ['Signed bytes', sizeOf(view.size)], ['Approvals', approvals(view)],
        view.ended ? ['Took', elapsed(view.ended - view.accepted)] : ['Expires', time(view.notAfter)],
        view.reason && ['Reason', safeText(reasonText(ring, view.reason))],
        ['Digest', h('code', {}, safeText(view.digest))], ['Id', h('code', {}, safeText(view.id))],
      ]))),
  ]);
}

/**
 * A signed slice is in the history only as its entries, and the coordinator answers for it with one of them.
 * @param {Visit} visit @param {string} id @param {Ended} ended @param {RequestView['culprits']} culprits
 */
const slicePage = ({ session: { ring } }, id, { entry, timeline }, culprits) => h('div', { class: 'stack' }, backToRequests(),
  pageHead('A slice of a batch', [stateBadge(entry), ' Its entries were signed together, and each has its own signature and evidence.'],
    h('a', { class: 'button', href: searchAddress({ text: id }) }, 'Show its entries')),
  culpritNotices(culprits), claimCard(ring, entry, timeline));

/** @param {Ring} ring @param {Entry} entry @param {Step[]} timeline */
const claimCard = (ring, entry, timeline) => h('section', { class: 'card claim stack' }, h('h2', {}, 'The coordinator’s claim'), decisions(ring, entry),
  timeline.length > 0 && h('ol', { class: 'timeline' }, timeline.map((step) => stepItem(ring, step, entry.accepted))));

/** @param {Visit} visit @param {string} id @param {Ended} ended @param {RequestView['culprits']} culprits */
async function endedPage(visit, id, ended, culprits) {
  const { entry, timeline } = ended;
  const { ring } = visit.session;
  let signed;
  try {
    signed = ended.request ? await verified(visit.session, id, ended) : null;
  } catch (error) {
    if (!(error instanceof CheckFailed)) throw error;
    return h('div', { class: 'stack' }, backToRequests(), pageHead('This request failed a check'),
      notice('bad', 'No record of the ring accepts what the coordinator sent: tell your administrator', safeText(sentence(error.message))));
  }
  const file = signed && !entry.slice ? fileOf(signed.request) : entry.file;
  const ofFile = FILE_PURPOSES.includes(entry.purpose);
  const title = file && ofFile ? file.name : titleOf(entry);
  const reported = signed && title !== file?.name && [' · The coordinator’s title for ', safeText(entry.name)];
  return h('div', { class: 'stack' }, backToRequests(),
    pageHead(safeText(title), [stateBadge(entry), ` ${dateTime(entry.ended)}`, reported]), culpritNotices(culprits), unseenNotice(entry.underKind),
    !signed && notice('warn', 'Only the coordinator’s summary is left here',
      'The request is in an archive that was taken from the coordinator’s journal directory. Its operator can put that back.'),
    h('div', { class: 'split' },
      h('div', { class: 'stack' }, ofFile && fileCard(file, false, entry.slice && 'Reported by the coordinator'),
        signed && entry.state === 'signed' && evidenceCard(visit, entry, file?.name ?? plainName(entry.name)),
        card('Request', facts([
          ['Key', safeText(`${entry.key} (${entry.purpose}), ${entry.algorithm}`)], ['Asked by', safeText(entry.requester)], ['Signed bytes', sizeOf(entry.size)],
          [safeText(hashOf(entry.algorithm)), h('code', {}, safeText(entry.digest))], ['Id', h('code', {}, id)],
          entry.under && ['Made under', h('a', { href: `#/timeline/${encodeURIComponent(entry.under)}` }, safeText(`A ${entry.underKind ?? 'batch or grant'}`))],
          entry.slice && ['Signed in', h('a', { href: `#/timeline/${encodeURIComponent(entry.slice)}` }, 'A slice of that batch')],
          !signed && entry.note && ['Note', safeText(entry.note)],
        ]), signed && h('p', { class: 'muted small' }, `This page has verified the requester’s signature, under record ${signed.record} of the ring.`,
          entry.slice && ' That is for the slice: only the evidence shows that this entry is part of it.')),
        signed && noteCard(signed), jobCard(signed ? signed.job : entry.job), signed && linksCard(signed)),
      claimCard(ring, entry, timeline)));
}

/** @param {Ring} ring @param {Entry} entry */
function decisions(ring, entry) {
  /** @param {Decision} one */
  const author = (one) => (ring.agent(one.name) && ring.kind(one.name) === 'machine' ? member(ring, one.name) : who(one));
  /** @param {Decision[]} all */
  const list = (all) => all.map((one) => (one.text ? says({ author: author(one), text: one.text }) : h('div', {}, safeText(author(one)))));
  return facts([
    [entry.underKind === 'grant' ? 'Approved the grant' : 'Approved', entry.approvals.length ? list(entry.approvals) : 'Nobody'], ...seenFacts(entry.approvals.map((one) => ({ ...one, name: who(one) }))),
    entry.refusals.length > 0 && ['Refused', list(entry.refusals.map((one) => ({ ...one, text: refusalText(ring, one.name, one.text) })))],
    entry.reason && ['Reason', safeText(reasonText(ring, entry.reason))], ['Took', elapsed(entry.ended - entry.accepted)],
  ]);
}

/** Fetches the evidence, and has the console's server check it. @param {Visit} visit @param {Entry} entry @param {string} name the file's */
function evidenceCard({ session, signal }, entry, name) {
  const { id } = entry;
  /** @param {string} label @param {BlobPart} content @param {string} as */
  const download = (label, content, as) => button(label, () => save(new File([content], as, { type: 'application/octet-stream' }), signal));
  const body = h('div', { class: 'stack', 'aria-live': 'polite' }, h('p', { class: 'muted' }, 'Checking…'));
  async function load() {
    const { evidence } = await overview(session, `/history/${id}/evidence`);
    /** @type {import('./evidence.js').Report | Error} */
    const report = await session.post('/api/evidence', { evidence, withSignature: true }).catch((error) => error);
    const verified = !(report instanceof Error) && report.good && isOf(report, entry) && report;
    const signature = verified && verified.signature;
    return [
      h('div', { class: 'row' },
        signature && download(signature.whole ? 'Download the signature' : 'Download the raw signature', fromBase64(signature.content), name + signature.extension),
        verified ? download('Download the evidence', evidence, `${id}.evidence`) : download('Download the unverified file', evidence, `${id}.unverified`)),
      signature && !signature.whole && h('p', { class: 'muted small' },
        'The raw signature is of the signed bytes alone. The requester gets the finished file by repeating their command, or on their request’s page.'),
      verdict(report, entry),
    ];
  }
  load().catch(errorNotice).then((shown) => fill(body, shown));
  return card('Signature and evidence', body);
}

/** @param {import('../core/subject.js').Subject} [file] */
const spelled = (file) => file && JSON.stringify([file.name, file.size, file.sha256, file.format, Object.entries(file.parameters).sort()]);

/**
 * Returns true if evidence is that of the entry. Nothing else confirms how the coordinator describes an entry of a slice.
 * @param {import('./evidence.js').Report & {good: true}} report @param {Entry} entry
 */
function isOf({ digest, size, evidence }, entry) {
  const fields = /** @type {const} */ (['name', 'key', 'algorithm', 'requester']);
  const described = () => digest === entry.digest && size === entry.size && fields.every((one) => evidence[one] === entry[one]) &&
    (!entry.file || spelled(entry.file) === spelled(evidence.file));
  return evidence.request === entry.id && (!entry.slice || described());
}

/** @param {import('./evidence.js').Report | Error} report @param {Entry} entry */
function verdict(report, entry) {
  if (report instanceof Error) return notice('warn', 'The console’s server could not check it', safeText(report.message));
  if (!report.good) return notice('bad', 'The evidence failed its check', safeText(sentence(afterCode(report.check, report.detail))));
  const { record, devices, under } = report.evidence;
  if (!isOf(report, entry)) return notice('bad', 'The coordinator sent the evidence of another request', 'Tell your administrator.');
  return [notice('ok', 'The evidence is valid', `The console’s server checked it under record ${record}, without the document.`), signersTable(devices, under?.kind)];
}

/** A step of an approver has their own words, and any other step the coordinator's. @param {Ring} ring @param {Step} step */
function detailOf(ring, { what, who, detail }) {
  if (!who) return reasonText(ring, detail);
  return what === 'declined' ? refusalText(ring, who, detail) : detail;
}

/** @param {Ring} ring @param {Step} step @param {number} start */
function stepItem(ring, step, start) {
  const { time: when, what, who, devices, detail } = step;
  const [title, tone] = Object.hasOwn(STEPS, what) ? STEPS[what] : [sentence(what), 'neutral'];
  const by = who && (what === 'accepted' ? ` from ${who}` : ` by ${who}`);
  return h('li', { class: tone },
    h('div', { class: 'row between' }, h('strong', {}, safeText(title + by)),
      h('span', { class: 'muted small', title: dateTime(when) }, what === 'accepted' ? dateTime(when) : `after ${elapsed(when - start)}`)),
    devices.length > 0 && h('div', { class: 'muted' }, safeText(`${devices.length === 1 ? 'Device' : 'Devices'} ${devices.join(', ')}`)),
    detail && h('div', { class: 'muted' }, safeText(detailOf(ring, step))));
}
