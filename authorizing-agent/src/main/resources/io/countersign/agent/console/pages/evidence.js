// Has the web server check the evidence of a signature or a release against the ring's records. The document is hashed in this page.
import { base64url } from '../core/bytes.js';
import { TOO_LARGE } from '../core/channel.js';
import { afterCode } from '../core/codes.js';
import { compareSigned } from '../core/copy.js';
import { hashFile, isDocument } from '../core/digest.js';
import { CallFailed } from '../core/errors.js';
import { fileOf, plainName } from '../core/subject.js';
import { dateTime, fill, h, safeText } from '../ui/dom.js';
import { card, errorNotice, facts, notice, pageHead, table } from '../ui/parts.js';
import { commentsCard, jobCard, jobFacts, says } from './context.js';
import { decoded, folded, sentence, sizeOf } from './document.js';
import { fileCard, fileLine } from './file.js';
import { seenFacts } from './seen.js';

const MAX_EVIDENCE = 8 << 20;
/** A smaller document is sent along, so that the server can check its type. */
const MAX_CONTENT = 1 << 20;
/** A release of more files lists them folded. */
const MAX_UNFOLDED = 20;
/** The most entries of a release with which one document is compared. */
const MAX_CANDIDATES = 16;

/**
 * @typedef {{name: string, approvals: {agent: string, seen?: import('../core/seen.js').Seen, via?: {text: string}, comments?: Record<string, string>}[]}} Device
 * @typedef {{good: false, check: string, detail: string} | {good: true, digest: string, size: number,
 *   documentChecked: boolean, signature?: {extension: string, content: string, whole: boolean},
 *   evidence: {file?: import('../core/subject.js').Subject, name: string, key: string, algorithm: string, requester: string,
 *   request: string, record: number, released: number, devices: Device[], note?: string, job?: Record<string, string>,
 *   under?: {kind: string, number: number, count: number, note?: string}}}} Report
 * @typedef {{label: string, path: string, name: string, algorithm: string, size: number, digest: string, file?: import('../core/subject.js').Subject}} Entry
 * @typedef {{id: string, after?: string, requester: string, note?: string, job?: Record<string, string>, released: number,
 *   batches: {key: string, devices: Device[], entries: Entry[]}[]}} Release
 * @typedef {Report | {good: true, release: Release}} Answer
 */

/** @param {import('./routes.js').Visit} visit */
export function evidencePage({ session }) {
  const result = h('div', { class: 'stack', 'aria-live': 'polite' });
  /** @type {{evidence?: File, document?: File}} */
  const files = {};
  let turn = 0;
  /** A release is checked once, since that takes seconds. @type {WeakMap<File, Answer>} */
  const answers = new WeakMap();

  /** Checks one signature's evidence with its document. @param {{evidence: string, entry?: string}} posted @param {Report} alone @param {File} document */
  async function withDocument(posted, alone, document) {
    if (!alone.good) return report(alone);
    const finding = await compareInFormat(document, { ...alone, ...alone.evidence });
    if (finding && (finding.verdict !== 'matches' || !(await isDocument(document, { ...alone, alg: alone.evidence.algorithm })))) return report(alone, finding);
    return report(await session.post('/api/evidence', { ...posted, document: await describe(document) }), finding, true);
  }

  /** @param {string} evidence @param {Release} release @param {File} document */
  async function inRelease(evidence, release, document) {
    const entry = await entryOf(release, document);
    if (!entry) return [notice('bad', 'This document is not in the release', 'No file of the release has its content or its name.'), releaseCards(release)];
    const posted = { evidence, entry: entry.label };
    return [await withDocument(posted, await session.post('/api/evidence', posted), document), releaseCards(release)];
  }

  async function check() {
    const mine = ++turn;
    const { evidence, document } = files;
    if (!evidence) return;
    fill(result, h('div', { class: 'loading' }, 'Checking…'));
    const ask = async () => {
      if (evidence.size > MAX_EVIDENCE) return tooLarge(evidence);
      const text = decoded(new Uint8Array(await evidence.arrayBuffer()));
      if (!text) return notEvidence('It is empty, or not text.');
      /** @type {Answer} */
      const alone = answers.get(evidence) ?? await session.post('/api/evidence', { evidence: text });
      if ('release' in alone) {
        answers.set(evidence, alone);
        return document ? inRelease(text, alone.release, document)
          : [notice('info', 'The evidence is valid, and the release is whole', 'Add a document to see whether it is one that was signed.'), releaseCards(alone.release)];
      }
      if (!alone.good && alone.check === 'evidence:size') return tooLarge(evidence);
      return document ? withDocument({ evidence: text }, alone, document) : report(alone);
    };
    const shown = await ask().catch((error) => (error instanceof CallFailed && error.status === TOO_LARGE ? tooLarge(evidence) : errorNotice(error)));
    if (mine === turn) fill(result, shown);
  }

  /** @param {'evidence' | 'document'} slot @param {string} title @param {string} hint */
  function zone(slot, title, hint) {
    const chosen = h('span', { class: 'muted small' }, hint);
    /** @param {File | undefined} file */
    const take = (file) => {
      if (!file) return;
      files[slot] = file;
      fill(chosen, safeText(file.name));
      input.value = '';
      check();
    };
    /** @param {DragEvent} event */
    const drag = (event) => {
      event.preventDefault();
      label.classList.toggle('over', event.type === 'dragover');
      if (event.type === 'drop') take(event.dataTransfer?.files[0]);
    };
    const input = h('input', { type: 'file', class: 'sr-only', onchange: (event) => take(event.target.files[0]) });
    const label = h('label', { class: 'drop', ondragover: drag, ondragleave: drag, ondrop: drag },
      input, h('span', {}, h('strong', {}, title), ' or drop it here'), chosen);
    return label;
  }

  return h('div', { class: 'stack' },
    pageHead('Check evidence', 'See who approved a signature, and which devices made it.'),
    h('div', { class: 'grid' },
      zone('evidence', 'Choose the evidence', 'Its name ends in .evidence.'),
      zone('document', 'Choose the document', 'Optional. A file of up to 1 MiB is sent to this server; of a larger one, only its digests.')),
    result);
}

/** @param {File} file */
const tooLarge = (file) => notice('bad', `This file is too large to check here: ${sizeOf(file.size)}`,
  'If it is the document, choose it in the other field. If it is evidence, use ', h('code', {}, 'countersign verify'), '.');

/** @param {string} why */
const notEvidence = (why) => notice('bad', 'This file is not evidence, or is damaged', h('p', {}, 'Is it the document or the signature? The name of an evidence file ends in .evidence.'),
  h('p', { class: 'small' }, safeText(why)));

/** @param {Report & {good: false}} found */
function failure({ check, detail }) {
  const why = sentence(afterCode(check, detail));
  if (check === 'evidence') return notEvidence(why);
  return notice('bad', ['request:digest', 'evidence:subject'].includes(check) ? 'This is not the signed document' : 'The check failed',
    h('p', {}, safeText(why)), h('p', { class: 'small' }, 'Check: ', h('code', {}, safeText(check))));
}

/** Says what is known of the document. @param {boolean} confirmed @param {boolean} given */
function verdict(confirmed, given) {
  if (confirmed) return notice('ok', 'The evidence is valid, and this is its document');
  return given
    ? notice('warn', 'This document is not confirmed', 'The evidence passed its check, but may be for another file. Use ', h('code', {}, 'countersign verify --evidence'), ' in the file’s format.')
    : notice('info', 'The evidence is valid', 'Add the document to see whether it is the one that was signed.');
}

/** @param {File} file */
async function describe(file) {
  /** @type {Record<string, string>} */
  const digests = {};
  for (const hash of /** @type {const} */ (['SHA-256', 'SHA-384', 'SHA-512'])) digests[hash] = await hashFile(file, hash);
  const content = file.size <= MAX_CONTENT ? base64url(new Uint8Array(await file.arrayBuffer())) : undefined;
  return { size: file.size, digests, content };
}

/**
 * Finds a document's entry: by its content, or else by its name, since a signed copy has other bytes than were approved.
 * Without a match it returns an entry of that name, whose check then says what differs.
 * @param {Release} release @param {File} document
 */
async function entryOf({ batches }, document) {
  const all = batches.flatMap(({ entries }) => entries);
  const sha256 = await hashFile(document, 'SHA-256');
  const named = all.filter(({ name, file }) => (file?.name ?? plainName(name)).normalize() === document.name.normalize());
  for (const entry of [...named, ...all]) {
    if (entry.file?.sha256 ? entry.file.sha256 === sha256 : await isDocument(document, { ...entry, alg: entry.algorithm })) return entry;
  }
  for (const entry of named.slice(0, MAX_CANDIDATES)) {
    if ((await compareInFormat(document, entry))?.verdict === 'matches') return entry;
  }
  return named.at(0);
}

/** Gives nothing if the request names no format: the server then checks the document. @param {File} copy @param {Omit<Entry, 'label' | 'path'>} signed */
function compareInFormat(copy, { size, digest, name, algorithm, file }) {
  const subject = file?.format && file.sha256 ? file : undefined;
  if (['', 'raw'].includes(fileOf({ name, subject }).format)) return undefined;
  return compareSigned(copy, { name, purpose: 'document', alg: algorithm, size, digest, subject, form: 'content', content: null, spki: '', fingerprints: null });
}

/** @param {Report} found @param {import('../core/copy.js').Finding} [finding] @param {boolean} [given] true if a document was chosen */
function report(found, finding, given = Boolean(finding)) {
  if (finding?.verdict === 'differs') return notice('bad', 'This is not the signed document', safeText(sentence(finding.why ?? '')));
  if (!found.good) return failure(found);
  const { name, key, algorithm, requester, request, record, released, devices, under, note } = found.evidence;
  return [
    verdict(found.documentChecked || finding?.verdict === 'matches', given),
    unseenNotice(under?.kind),
    fileCard(found.evidence.file, finding?.verdict === 'matches' && finding.confirmed),
    card('Signature', facts([
      ['Signed bytes', [safeText(plainName(name)), ` (${sizeOf(found.size)})`]], ['Digest', h('code', {}, found.digest)],
      ['Key', `${key}, ${algorithm}`], ['Requester', requester], ['Released', dateTime(released)],
      under && ['Signed under', `A ${under.kind}: number ${under.number} of ${under.count}`],
      note && ['Note', says({ author: requester, text: note })],
      under?.note && [`Note on the ${under.kind}`, says({ author: requester, text: under.note })],
      ['Request', h('code', {}, request)], ['Record', record],
    ])),
    jobCard(found.evidence.job), commentsCard(commentsOf(devices)),
    card('Devices that signed', signersTable(devices, under?.kind)),
  ];
}

/** Returns each comment once, although its author signed it for every device. @param {Device[]} devices */
const commentsOf = (devices) => [...new Map(devices.flatMap((device) => device.approvals).flatMap((one) => Object.entries(one.comments ?? {}))
  .map(([author, text]) => [`${author} ${text}`, { author, text }])).values()];

/** @param {Release} release */
function releaseCards({ id, after, requester, note, job, released, batches }) {
  const rows = batches.flatMap(({ key, entries }) => entries.map(({ path, file }) =>
    [[safeText(path), fileLine(file)], h('span', { class: 'whole' }, key)]));
  const files = table('Files of the release', ['File', 'Key'], rows);
  return [
    card('Release', facts([
      ['Signatures', rows.length], ['Requester', requester], ['Released', dateTime(released)], note && ['Note', says({ author: requester, text: note })],
      ['Id', h('code', {}, id)], after && ['Follows the release', h('code', {}, after)], ...jobFacts(job),
    ])),
    commentsCard(commentsOf(batches.flatMap(({ devices }) => devices))),
    batches.map(({ key, devices }) => card(`Devices that signed with ${key}`, signersTable(devices))),
    card('Files of the release', rows.length > MAX_UNFOLDED ? folded(`Show all ${rows.length}`, files) : files),
  ];
}

/** Warns of a request under a grant. @param {string} [kind] of the batch or grant */
export const unseenNotice = (kind) => kind === 'grant' && notice('warn', 'No approver saw this document', 'The approvers approved the grant and did not see this document.');

/** Lists each device's approvers, and what they stated that they saw. @param {Device[]} devices @param {string} [kind] of the batch or grant */
export function signersTable(devices, kind) {
  /** @param {Device} device */
  const approvers = ({ approvals }) => approvals.map(({ agent, via, seen }) => ({ name: via?.text ?? agent, seen }));
  const seen = seenFacts(devices.flatMap(approvers));
  return [
    table('Devices that signed', ['Device', kind === 'grant' ? 'Grant approved by' : 'Approved by'], devices.map((device) => [device.name, safeText([...new Set(approvers(device).map(({ name }) => name))].join('; '))])),
    seen.some(Boolean) && facts(seen),
  ];
}
