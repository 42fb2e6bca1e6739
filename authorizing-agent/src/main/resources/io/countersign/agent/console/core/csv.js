// Writes requests and certificates as CSV in which a spreadsheet takes no text for a formula, a number or a date, as HistoryCsv.java does.
import { LAST_SECOND } from './request.js';

/** @import {Decision, Entry} from './history.js' */

/** The first line. Without the byte-order mark, Excel would not read UTF-8. */
export const HEAD = '\ufeffid,state,accepted,ended,key,purpose,algorithm,requester,name,size,digest,note,job,under,approved,refused,reason,compared,unseen,filePath,fileSize,fileSha256,fileFormat\r\n';

export const CERTIFICATES_HEAD = '\ufeffserial,names,keyId,notAfter,state,revoked,reason\r\n';

/** @type {import('./subject.js').Subject} */
const NO_FILE = { name: '', size: -1, sha256: '', format: '', parameters: {} };

const INVISIBLE = /(?![\n\u200c]|\u200d)[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
/** Texts that a spreadsheet leaves alone: most that start with a letter, and most hashes. */
const SAFE = /^($|(?=.*[a-df])[0-9a-f]{32,}$|(?!(true|false)\s*$|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[^a-z]*[0-9][^a-z]*$)\p{L})/iu;
/** Where a spreadsheet that splits at semicolons would find a formula within a cell. */
const INNER_FORMULA = /(?<=[;\n])(?=[ "]*[=+\-@])/g;

/** @param {Decision} decision */
export const who = ({ name, by }) => (by.length ? `${by.join(' and ')} for ${name}` : name);

/** Returns the warning for a request under a grant, or else ''. @param {string} [kind] of the batch or grant */
export const unseen = (kind) => (kind === 'grant' ? 'the approvers approved the grant and did not see this document' : '');

/** @param {string} value */
function text(value) {
  const inert = value.replace(INVISIBLE, '\ufffd').replace(INNER_FORMULA, "'");
  return `"${SAFE.test(inert) ? '' : "'"}${inert.replaceAll('"', '""')}"`;
}

/** @param {number} bytes negative if unknown */
const size = (bytes) => (bytes < 0 ? '' : Number(bytes));

/** @param {number} seconds */
const time = (seconds) => (seconds && seconds <= LAST_SECOND ? new Date(seconds * 1000).toISOString().replace('.000', '') : '');

/** @param {import('./certificates.js').Row} row */
export const certificateLine = ({ serial, names, keyId, notAfter, state, revoked, reason }) =>
  `${[text(serial), text(names.join(', ')), text(keyId), time(notAfter), text(state), time(revoked), text(reason)].join(',')}\r\n`;

/** @param {Entry} entry */
export function line(entry) {
  const job = Object.keys(entry.job).sort().map((label) => `${label} ${entry.job[label]}`);
  const lists = [entry.approvals.map(who), entry.refusals.map((no) => `${who(no)}: ${no.text}`)];
  const compared = entry.approvals.filter(({ seen }) => seen === 'matched').map(who);
  const file = entry.file ?? NO_FILE;
  const { directory = '.' } = file.parameters;
  return `${[
    text(entry.id), text(entry.state), time(entry.accepted), time(entry.ended),
    ...[entry.key, entry.purpose, entry.algorithm, entry.requester, entry.name].map(text), size(entry.size),
    ...[entry.digest, entry.note, job.join(', '), entry.under, ...lists.map((list) => list.join(', ')), entry.reason, compared.join(', '), unseen(entry.underKind)].map(text),
    text(directory === '.' ? file.name : `${directory}/${file.name}`), size(file.size), text(file.sha256), text(file.format),
  ].join(',')}\r\n`;
}
