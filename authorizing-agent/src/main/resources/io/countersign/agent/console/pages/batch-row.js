// Shows one entry of a batch, with the result of its comparison.
import { bytesOf } from '../core/fields.js';
import { FORMATS } from '../core/formats.js';
import { fileOf, pathOf } from '../core/subject.js';
import { fill, h, safeText } from '../ui/dom.js';
import { badge, errorNotice, facts } from '../ui/parts.js';
import { commentOf } from './copies.js';
import { decoded, folded, preview, reviewed, sentence, sizeOf, warningList } from './document.js';
import { fileFacts, fileLine } from './file.js';

/** @import {Finding, Wanted} from '../core/copy.js' */
/** @import {Review} from './document.js' */
/**
 * @typedef {{key: string, slot: number, entry: Wanted, forFiles: boolean, notable: boolean, describe: (full: boolean) => Promise<Review>, shown: boolean,
 *   finding?: Finding, copy?: File, view?: {element: HTMLElement, update: () => void, unfold: () => void}}} Row
 *   `forFiles` as in core/batch-rule.js; `notable` as in a review; `view` is built when the row is first displayed
 */

const SHORT_TEXT_BYTES = 8 << 10;

/** @type {Record<Finding['verdict'], [string, import('../ui/parts.js').Tone]>} */
const MARKS = { matches: ['Matches your copy', 'ok'], unknown: ['Cannot be compared', 'warn'], differs: ['Differs from your copy', 'bad'] };

/** @param {Row} row */
export const matches = ({ finding }) => finding?.verdict === 'matches';

/** Returns the badge for a row's comparison, with its reason or with the values that the requester chose. @param {Row} row */
function markOf({ entry, finding }) {
  if (!finding) return badge('Not compared');
  const verdict = badge(...MARKS[finding.verdict]);
  if (finding.verdict !== 'matches') return [verdict, ' ', h('span', { class: 'small' }, safeText(sentence(finding.why ?? '')))];
  const { format, parameters, confirmed } = finding;
  const chosen = [...Object.entries(parameters).filter(([name]) => FORMATS[format]?.choices.includes(name)), ...commentOf(finding, entry)];
  return [verdict, ' ', entry.subject && !confirmed && badge('Stated SHA-256 not confirmed', 'warn'), ' ',
    h('span', { class: 'says muted small' }, safeText([format, ...chosen.map((pair) => pair.join(' '))].join(' · ')))];
}

/**
 * Builds a row's element. Unfolding it fetches a description of its content.
 * @param {Row} row @param {() => void} onShown
 */
export function rowView(row, onShown) {
  const { entry, slot, describe } = row;
  const { purpose, size, alg, digest, content } = entry;
  const file = fileOf(entry);
  const [mark, text, body] = [h('span', { class: 'verdict' }), h('div'), h('div', { class: 'stack' })];
  const details = content && h('details', {}, h('summary', {}, 'Content'), body);
  details?.addEventListener('toggle', () => {
    if (!details.open || !content) return;
    fill(body, h('p', { class: 'muted' }, 'Reading…'));
    describe(false).then(
      (described) => fill(body, h('p', {}, safeText(sentence(described.title))), warningList(described.warnings),
        reviewed(described, content, () => describe(true), () => {
          // Text that arrives after its row was folded away has not been shown.
          if (!element.closest('.sheet') || body.closest('details:not([open])')) return void (details.open = false);
          row.shown = true;
          onShown();
        })),
      (error) => fill(body, errorNotice(error)));
  });
  const signed = h('div', { class: 'stack' });
  const more = folded('Details', signed);
  more.ontoggle = () => fill(signed, file.format && fileFacts(file), facts([['Signed digest', h('code', {}, digest)], ['Algorithm', alg]]));
  const element = h('li', { value: slot + 1 }, h('div', { class: 'row' }, h('strong', {}, safeText(pathOf(entry))), mark),
    fileLine(file) || h('div', { class: 'muted small' }, `${purpose} · ${sizeOf(size)}`), more, text, details);

  /** A matching short text is displayed, since the entry may hold only its hash. */
  function update() {
    const { copy, finding } = row;
    fill(mark, markOf(row));
    fill(text);
    if (!copy || !matches(row) || row.shown || copy.size > SHORT_TEXT_BYTES) return;
    bytesOf(copy).then(decoded).then((own) => row.finding === finding && fill(text, own && preview(own)), (error) => fill(text, errorNotice(error)));
  }
  return { element, update, unfold: () => void details?.toggleAttribute('open', true) };
}
