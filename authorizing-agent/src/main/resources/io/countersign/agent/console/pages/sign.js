// The form with which a person asks for a file's signature, and the list of their requests.
import { LONGEST_REMARK, normalizeRemark } from '../core/request.js';
import { formatsFor, listOwn, ownRights, submit } from '../core/requesting.js';
import { plainName } from '../core/subject.js';
import { fill, h, safeText, time } from '../ui/dom.js';
import { card, copyable, errorNotice, field, form, pageHead, table } from '../ui/parts.js';
import { polled } from './live.js';
import { stateBadge } from './progress.js';
import { hashProgress, sources } from './signature.js';

/** @import {Visit} from './routes.js' */

/** @param {Visit} visit */
export async function signPage(visit) {
  const { session, signal } = visit;
  await session.refresh();
  const rights = ownRights(session);
  const head = pageHead('Sign a file', 'Ask the ring for a signature, and download it once it is approved.');
  if (!rights.length) return h('div', { class: 'stack' }, head, withoutRight(session));
  const requesters = [...new Set(rights.map((right) => right.requester))];
  const earlier = await polled(signal, () => listOwn(session, requesters), requestTable).catch(errorNotice);
  return h('div', { class: 'stack' }, head, card('', requestForm(visit, rights, requesters.length > 1)), earlier);
}

/** @param {Visit['session']} session */
function withoutRight({ ring, name }) {
  const title = 'You may not request signatures';
  if (ring.policy.people.some((one) => one.name === name && one.agentClass)) {
    return card(title, h('p', {}, 'Members of a class cannot request in the console.'));
  }
  const [step, command] = ring.version < 4 && ring.policy.requesters.some(({ person }) => person === name)
    ? ['upgrade the ring', 'ring upgrade']
    : ['link you to a requester', `member rights REQUESTER --person ${name}`];
  return card(title, h('p', {}, `Ask an administrator to ${step}:`), copyable('command', `countersign ${command}`));
}

/** @param {Visit} visit @param {ReturnType<typeof ownRights>} rights @param {boolean} several true for more than one requester */
function requestForm({ session, signal }, rights, several) {
  const file = h('input', { type: 'file', required: true });
  const certificate = h('input', { type: 'file', required: true });
  const certificateField = field('Certificate', certificate, "The key's certificate and its issuers, as PEM or DER.");
  const key = h('select', { onchange: offerFormats }, rights.map((one) => h('option', {}, one.key.name, several && `, as ${one.requester}`)));
  const format = h('select', { onchange: offerCertificate });
  const note = h('input', { maxlength: LONGEST_REMARK, autocomplete: 'off' });
  const progress = hashProgress(signal);
  const formats = () => formatsFor(session.ring, rights[key.selectedIndex].key);

  function offerFormats() {
    const before = format.value;
    fill(format, formats().map(({ name, title }) => h('option', { value: name }, title)));
    format.selectedIndex = Math.max(0, formats().findIndex(({ name }) => name === before));
    offerCertificate();
  }

  function offerCertificate() {
    certificate.disabled = format.value !== 'cms';
    certificateField.hidden = certificate.disabled;
  }

  async function ask() {
    if (!file.files?.length) return;
    const right = rights[key.selectedIndex];
    const { id, source } = await submit(session, {
      ...right, format: formats()[format.selectedIndex], file: file.files[0], note: normalizeRemark(note.value),
      certificate: certificate.disabled ? undefined : certificate.files?.[0],
    }, progress);
    sources.set(id, source);
    if (!signal.aborted) location.hash = `#/signature/${right.requester}/${id}`;
  }

  offerFormats();
  return form('Request the signature', ask,
    field('File', file, 'A file over 1 MiB is hashed in this browser, and only its digest is sent.'),
    h('div', { class: 'grid' }, field('Key', key), field('Format', format)), certificateField,
    field('Note', note, 'Optional. Tell the approvers why. It stays in the evidence.'), progress.bar);
}

/** @param {import('../core/request.js').RequestView[]} views */
function requestTable(views) {
  return views.length > 0 && card('Your requests', table('Your requests', ['File', 'Key', 'State', 'Asked'], views.map((view) => [
    h('a', { href: `#/signature/${view.requester}/${view.id}` }, safeText(plainName(view.name))),
    safeText(view.key), stateBadge(view), time(view.accepted),
  ])));
}
