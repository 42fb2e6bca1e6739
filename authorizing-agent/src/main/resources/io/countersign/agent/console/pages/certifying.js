// The forms with which a person asks for a certificate or a revocation, and the end of such a request.
import { caFile, draftCertificate, draftRevocation, requestersFor, revocationOf, submitDraft } from '../core/certificates.js';
import { reasonText } from '../core/codes.js';
import { LONGEST_REMARK, normalizeRemark } from '../core/request.js';
import { dateTime, h, safeText } from '../ui/dom.js';
import { button, card, copyable, dialog, empty, facts, field, form, notice, pageHead, save } from '../ui/parts.js';

/** @import {Draft, Revocation} from '../core/certificates.js' */
/** @import {Own} from '../core/requesting.js' */
/** @import {Visit} from './routes.js' */

export const REASONS = new Map([
  ['unspecified', 'Unspecified'], ['key-compromise', 'Key compromise'], ['superseded', 'Superseded'], ['cessation-of-operation', 'Cessation of operation'],
  ['affiliation-changed', 'Affiliation changed'], ['privilege-withdrawn', 'Privilege withdrawn'], ['certificate-hold', 'Certificate hold'], ['ca-compromise', 'CA compromise'],
]);
const PROFILES = new Map([
  ['server', 'TLS server'], ['client', 'TLS client'], ['server-client', 'TLS server and client'], ['code-signing', 'Code signing'], ['timestamping', 'Time stamping'],
]);

/** @param {Map<string, string>} labels @param {string} [chosen] */
const select = (labels, chosen) => h('select', {}, [...labels].map(([value, label]) => h('option', { value, selected: value === chosen }, label)));

/** @param {Record<string, string>} search */
const searchAddress = (search) => `#/certificates/${encodeURIComponent(String(new URLSearchParams(search)))}`;

/** Makes the fields that both forms have, and the function that submits a draft with them. @param {Visit} visit @param {string} key @param {string} purpose */
function asking({ session, signal }, key, purpose, earlierNote = '') {
  const requesters = requestersFor(session, key, purpose);
  const requester = h('select', {}, requesters.map((name) => h('option', {}, name)));
  const note = h('input', { maxlength: LONGEST_REMARK, autocomplete: 'off', value: earlierNote });
  return {
    fields: [requesters.length > 1 && field('Ask as', requester), field('Note', note, 'Optional. Tell the approvers why. It stays in the evidence.')],
    /** @param {Draft} draft */
    async submit(draft) {
      const id = await submitDraft(session, { requester: requester.value, key, note: normalizeRemark(note.value) }, draft, signal);
      if (!signal.aborted) location.hash = `#/ca-request/${requester.value}/${id}`;
    },
  };
}

/** @param {Draft} draft */
const remarks = ({ notes }) => notes.map((text) => notice('warn', safeText(text.charAt(0).toUpperCase() + text.slice(1))));

/** @param {Visit} visit */
export async function issuePage(visit) {
  const { session, params: [key] } = visit;
  await session.refresh();
  if (!requestersFor(session, key, 'x509').length) {
    return h('div', { class: 'stack' }, pageHead('Request a certificate'), card(null, empty('You may not request certificates of this key', h('a', { href: '#/certificates' }, 'Certificates'))));
  }
  const text = h('textarea', { rows: 8, spellcheck: 'false', placeholder: '-----BEGIN CERTIFICATE REQUEST-----' });
  const file = h('input', { type: 'file' });
  text.oninput = () => (file.value = '');
  file.onchange = () => (text.value = '');
  const profile = select(PROFILES);
  const days = h('input', { type: 'number', min: 1, max: 36_500, placeholder: 'As the profile says' });
  const { fields, submit } = asking(visit, key, 'x509');

  async function review() {
    const draft = await draftCertificate(session, { key, profile: profile.value, days: days.valueAsNumber || undefined }, file.files?.[0] ?? new Blob([text.value]));
    if (visit.signal.aborted) return;
    await dialog({
      title: 'Request this certificate?', confirm: 'Request the certificate', action: () => submit(draft),
      body: [facts([
        ['Certificate', safeText(draft.name)], draft.names.length > 0 && ['Names', draft.names.map((name) => h('div', {}, safeText(name)))], ['Expires', dateTime(draft.notAfter)],
      ]), remarks(draft)],
    });
  }

  return h('div', { class: 'stack' }, pageHead('Request a certificate', `Key ${key} signs it once it is approved.`),
    card(null, form('Continue', review,
      field('Certificate signing request', text, 'Paste it here, or choose its file below.'), field('File', file, 'PEM, DER or Base64.'),
      h('div', { class: 'grid' }, field('Profile', profile), field('Days', days)), fields)));
}

/** @param {Visit} visit @param {Revocation} revocation @param {string[]} names one for each serial number, if they are known */
export function askToRevoke(visit, revocation, names, earlierNote = '') {
  const { key, serials } = revocation;
  const reason = select(REASONS, revocation.reason);
  const { fields, submit } = asking(visit, key, 'crl', earlierNote);

  async function ask() {
    const draft = await draftRevocation(visit.session, { ...revocation, reason: reason.value });
    if (draft.notes.length) await dialog({ title: 'Request the revocation all the same?', body: remarks(draft), confirm: 'Request it', action: () => submit(draft) });
    else await submit(draft);
  }

  return dialog({
    title: serials.length > 1 ? `Revoke ${serials.length} certificates?` : 'Revoke this certificate?', confirm: 'Request the revocation', danger: true, action: ask,
    body: [
      h('div', {}, serials.map((serial, at) => h('div', {}, safeText(names[at] ?? ''), ' ', h('code', { class: 'small' }, safeText(serial))))),
      h('p', { class: 'muted' }, 'They stay valid until the approvers agree. After that, a revocation cannot be undone here.'), field('Reason', reason), fields,
    ],
  });
}

/**
 * Returns the action that saves a part of a CA's files, and the element that then shows its warnings.
 * @param {Visit} visit @param {import('../core/certificates.js').Authority} authority @param {string} [serial]
 */
export function caDownloads({ session, signal }, authority, serial) {
  const notices = h('div', { hidden: true, 'aria-live': 'polite' });
  const download = (/** @type {string} */ part) => async () => {
    const { file, warnings } = await caFile(session, authority, part, serial);
    notices.replaceChildren(...warnings.map((text) => notice('warn', 'Check this file before you use it', safeText(text.replace(/^warning: o/, 'O')))));
    notices.hidden = warnings.length === 0;
    save(file, signal);
  };
  return { download, notices };
}

/** Shows how a request for a certificate or CRL has ended. @param {Visit} visit @param {Own} own */
export function caOutcome(visit, { signed: { request }, view }) {
  const { key, nonce: serial } = request;
  const reason = reasonText(visit.session.ring, view.reason);
  if (request.purpose === 'x509') {
    const { download, notices } = caDownloads(visit, { key, type: 'x509' }, serial);
    return view.signature
      ? card('The certificate is ready', h('div', { class: 'row' }, button('Download the certificate', download('certificate'), 'primary'), button('Download the chain', download('chain'))), notices)
      : [notice('bad', 'No certificate was issued', safeText(reason)), h('div', {}, h('a', { class: 'button', href: `#/issue/${key}` }, 'Ask again'))];
  }
  const revocation = revocationOf(request);
  const type = revocation?.type ?? '';
  if (view.signature) {
    return card('The revocation is signed',
      h('p', {}, 'The ring keeps the new list. It takes effect where it is published. Unless a server does that for you, fetch it (for sshd, with --ssh):'),
      copyable('command', `countersign ca crl --fetch --key ${key}${type === 'ssh' ? ' --ssh' : ''}`),
      h('a', { href: searchAddress({ key, type, state: 'revoked' }) }, 'See the revoked certificates'));
  }
  const why = view.reason.includes('ca:crl-order') ? 'Another CRL came first. A new request follows that one, and needs new approvals.' : safeText(reason);
  return [notice('bad', 'This request revoked nothing', why), h('div', {}, revocation
    ? button('Ask again', () => askToRevoke(visit, revocation, [], request.note))
    : h('a', { class: 'button', href: searchAddress({ key }) }, 'Select the certificates again'))];
}
