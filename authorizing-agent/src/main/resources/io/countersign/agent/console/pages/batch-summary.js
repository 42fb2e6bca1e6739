// Sums up the batches of a sheet: their origin, the number of files for each key and format, and their warnings.
import { FORMATS } from '../core/formats.js';
import { grouped } from '../core/pairing.js';
import { fileOf } from '../core/subject.js';
import { h, safeText } from '../ui/dom.js';
import { badge, card, facts, table } from '../ui/parts.js';
import { jobFacts, noteOf } from './context.js';
import { commentOf } from './copies.js';

/** @import {Row} from './batch-row.js' */

const OF_ENTRY = /^entry (\d+): /;

/** @param {number} count @param {string} one */
export const counted = (count, one, many = `${one}s`) => `${count.toLocaleString('en')} ${count === 1 ? one : many}`;

/** Returns the values that the requester chose for a matching entry, with times as days. @param {Row} row */
function choicesOf({ entry, finding }) {
  if (finding?.verdict !== 'matches') return [];
  const { format, parameters } = finding;
  // A match has checked the fingerprint against the key.
  const names = FORMATS[format]?.choices.filter((name) => parameters[name] && !['fingerprint', 'part'].includes(name)) ?? [];
  return [
    ...names.map((name) => (name === 'time' ? `dated ${parameters.time.slice(0, 10)}` : `${name} ${parameters[name]}`)),
    ...commentOf(finding, entry).map(([label, text]) => `${label} ${text.replace(`file:${fileOf(entry).name}`, 'file:(its name)')
      .replace(/^timestamp:(\d{1,11})\b/, (_, seconds) => `timestamp:(${new Date(seconds * 1000).toISOString().slice(0, 10)})`)}`),
  ];
}

/** @param {Row} row */
const formatOf = ({ entry, finding }) => fileOf(entry).format ||
  (finding?.verdict === 'matches' ? finding.format : entry.purpose === 'document' ? 'raw' : entry.purpose);

/** @param {Row[]} rows */
function tally(rows) {
  const [same, other] = ['matches', 'differs'].map((verdict) => rows.filter(({ finding }) => finding?.verdict === verdict).length);
  if (other) return badge(counted(other, 'differs', 'differ'), 'bad');
  if (same === rows.length) return badge('All match', 'ok');
  return same ? badge(`${rows.length - same} without a match`, 'warn') : badge('Not compared');
}

/** Counts the files of each key and format. A minisign comment is a second entry for its file. @param {Row[]} rows */
export const summaryTable = (rows) => rows.length > 0 && table('Files by key and format', ['Key', 'Format', 'Files', 'Your copies'],
  [...grouped(rows, (row) => `${row.key} ${formatOf(row)}`).values()].map((some) => {
    const comments = some.filter(({ entry }) => fileOf(entry).format === 'minisign' && fileOf(entry).parameters.part).length;
    const choices = [...new Set(some.flatMap(choicesOf))].join(' · ');
    return [some[0].key, [safeText(formatOf(some[0])), ' ', h('span', { class: 'muted small' }, safeText(choices))],
      Math.max(comments, some.length - comments).toLocaleString('en'), tally(some)];
  }));

/** Makes the first card of a sheet. @param {import('../core/request.js').Signed} signed @param {...import('../ui/dom.js').Child} children */
export function summaryCard(signed, ...children) {
  const element = card(null, h('h2', { class: 'sr-only' }, 'Summary'),
    facts([...jobFacts(signed.job), signed.request.note && ['Unchecked note', noteOf(signed)]]), ...children);
  element.classList.add('summary');
  return element;
}

/** Points to the warnings, which may start below the first screen. @param {string[]} warnings */
export const warningCount = ({ length }) => length > 0 && badge(`Read ${counted(length, 'warning')} below`, 'warn');

/** Writes a warning that several entries share once, with all of their numbers. @param {string[]} warnings */
export function mergedWarnings(warnings) {
  return [...grouped(warnings, (warning) => warning.replace(OF_ENTRY, ': '))].map(([text, same]) => {
    const numbers = new Set(same.map((warning) => Number(OF_ENTRY.exec(warning)?.[1])));
    if (numbers.size === 1) return same[0];
    const [starts, ends] = [-1, 1].map((step) => [...numbers].filter((number) => !numbers.has(number + step)).sort((a, b) => a - b));
    return `entries ${starts.map((start, at) => (start === ends[at] ? start : `${start} to ${ends[at]}`)).join(', ')}${text}`;
  });
}
