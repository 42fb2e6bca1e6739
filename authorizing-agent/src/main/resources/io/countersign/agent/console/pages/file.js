// Shows an approver the name, size, hash and format of the file that a request asks to sign.
import { h, safeText, size } from '../ui/dom.js';
import { badge, card, facts } from '../ui/parts.js';

/** @import {Subject} from '../core/subject.js' */

/** Parameters that say what the file is, where the others say how it is signed. */
const IDENTITY = { package: 'Package', version: 'Version', architecture: 'Architecture', type: 'Type', description: 'Description' };

/** @param {Subject} file */
export function fileFacts({ name, size: bytes, sha256, format, parameters }) {
  const terms = Object.entries(parameters).filter(([key]) => key !== 'directory' && !Object.hasOwn(IDENTITY, key));
  return facts([
    ['Name', safeText(name)],
    parameters.directory && ['Directory, as stated', safeText(parameters.directory)],
    ...Object.entries(IDENTITY).map(([key, label]) => parameters[key] && [label, safeText(parameters[key])]),
    bytes >= 0 && ['Size', [size(bytes), bytes >= 1024 && ` (${bytes.toLocaleString('en')} bytes)`]],
    sha256 && ['SHA-256', h('code', {}, safeText(sha256))],
    format && ['Format', [safeText(format), terms.map(([key, value]) => h('div', { class: 'muted small' }, safeText(`${key}: ${value}`)))]],
  ]);
}

/**
 * Returns a card with the file's details, or nothing if the request names no format.
 * @param {Subject | undefined} file
 * @param {boolean} [confirmed]
 * @param {string} [source] says whose word it is, if that is not the requester's
 */
export const fileCard = (file, confirmed, source) => file?.format && card(null,
  h('div', { class: 'row between' }, h('h2', {}, 'File'), confirmed ? badge('Confirmed by your copy', 'ok') : badge(source || 'Stated by the requester', 'warn')),
  fileFacts(file));

/** Sums a file up for a list. @param {Subject | undefined} file */
export function fileLine(file) {
  if (!file) return false;
  const identity = Object.keys(IDENTITY).map((key) => file.parameters[key]).filter(Boolean).join(' ');
  const parts = [file.format !== 'raw' && file.format, identity, file.size >= 0 && size(file.size), file.sha256 && `SHA-256 ${file.sha256.slice(0, 16)}…`];
  return parts.some(Boolean) && h('span', { class: 'says muted small' }, safeText(parts.filter(Boolean).join(' · ')));
}
