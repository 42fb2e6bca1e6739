// One of a person's own requests: its progress, and then its signature, certificate or revocation.
import { titleOf } from '../core/certificates.js';
import { reasonText, refusalText } from '../core/codes.js';
import { cancel, fileName, formatOf, needsSource, showOwn, signatureFile, sourceAgain } from '../core/requesting.js';
import { h, safeText, time } from '../ui/dom.js';
import { button, card, dialog, facts, field, form, notice, pageHead } from '../ui/parts.js';
import { caOutcome } from './certifying.js';
import { polled } from './live.js';
import { approvals, isOver, stateBadge } from './progress.js';

/** @import {Own, Source} from '../core/requesting.js' */
/** @import {Visit} from './routes.js' */

/** By request id, until the page is closed. Without its entry, CMS and Ed25519 need the files again. @type {Map<string, Source>} */
export const sources = new Map();

/** Makes a bar that shows while a large file is hashed. @param {AbortSignal} signal */
export function hashProgress(signal) {
  const bar = h('progress', { hidden: true, 'aria-label': 'Hashing' });
  /** @param {number} value */
  const onProgress = (value) => Object.assign(bar, { value, hidden: value >= 1 });
  return { bar, onProgress, signal };
}

/** @param {Visit} visit */
export function signaturePage(visit) {
  const [requester, id] = visit.params;
  return polled(visit.signal, () => showOwn(visit.session, requester, id), (own) => {
    const { request } = own.signed;
    const forCa = ['x509', 'crl'].includes(request.purpose);
    const outcome = forCa ? caOutcome : fileOutcome;
    return [
      pageHead(safeText(forCa ? titleOf(request) : fileName(request)), stateBadge(own.view)),
      own.view.signature || isOver(own.view) ? outcome(visit, own) : waiting(visit, own, forCa ? 'Certificates' : 'Sign a file'),
      card('Request', facts([
        !forCa && ['Format', formatOf(request).title], ['Key', `${request.key}, ${request.alg}`],
        request.note && ['Your note', safeText(request.note)],
        ['Asked', [time(request.notBefore), `, as ${request.requester}`]],
      ]), h('a', { href: `#/timeline/${id}` }, 'See who has decided')),
    ];
  }, (own) => isOver(own.view));
}

/** @param {Visit} visit @param {Own} own */
const fileOutcome = (visit, own) => (own.view.signature ? download(visit, own)
  : notice('bad', 'This file was not signed', safeText(reasonText(visit.session.ring, own.view.reason))));

/** @param {Visit} visit @param {Own} own @param {string} listedIn the page that lists the request */
function waiting({ session, reload }, { signed, view }, listedIn) {
  const confirm = () => dialog({
    title: 'Withdraw this request?', body: h('p', {}, 'A new request needs new approvals.'),
    confirm: 'Withdraw', danger: true, action: () => cancel(session, signed),
  });
  return card('Not signed yet', approvals(view),
    view.people.declined.filter((one) => one.lasting).map((one) => notice('warn', safeText(`${one.agent} refused`), safeText(refusalText(session.ring, one.agent, one.reason)))),
    h('p', {}, safeText(reasonText(session.ring, view.missing).replace(/^(?:people|approvers) [^;]*; waits/, 'It waits'))),
    h('p', { class: 'muted' }, 'The request expires ', time(view.notAfter), `. You can sign out, and find it later under ${listedIn}.`),
    h('div', { class: 'row' }, button('Withdraw the request', async () => (await confirm()) && reload())));
}

/** @param {Visit} visit @param {Own} own */
function download({ session, signal }, own) {
  const { id, request } = own.signed;
  const file = h('input', { type: 'file', required: true });
  const certificate = h('input', { type: 'file', required: true });
  const progress = hashProgress(signal);

  async function save() {
    const source = file.files?.length ? await sourceAgain(session, request, file.files[0], certificate.files?.[0], progress) : sources.get(id);
    const result = await signatureFile(session, own, source);
    const link = Object.assign(h('a'), { href: URL.createObjectURL(result), download: result.name });
    signal.addEventListener('abort', () => URL.revokeObjectURL(link.href));
    link.click();
  }

  const cms = formatOf(request).name === 'cms';
  return card('The signature is ready', form('Download the signature', save, needsSource(request) && !sources.has(id) && [
    h('p', {}, cms ? "A CMS signature holds the file's digest and the certificate. Choose both again." : 'An Ed25519 signature can be checked only with its file. Choose it again.'),
    field('File', file), cms && field('Certificate', certificate), progress.bar,
  ]));
}
