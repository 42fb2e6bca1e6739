// The protections that the ring has and lacks, as `countersign ring protections` shows them.
import { h, safeText } from '../ui/dom.js';
import { badge, card, facts, pageHead } from '../ui/parts.js';
import { live } from './live.js';
import { stepList } from './ring.js';

/**
 * @typedef {{title: string, state: string, lacking: string[], unknown: string[], text: string, risk: string,
 *   steps: import('./ring.js').Step[]}} Protection
 */

/** @type {Map<string, [string, import('../ui/parts.js').Tone]>} */
const STATES = new Map([
  ['has', ['Has', 'ok']],
  ['lacks', ['Lacks', 'warn']],
  ['unavailable', ['Cannot get', 'neutral']],
  ['not-applicable', ['Not needed', 'neutral']],
  ['choice', ['Your choice', 'neutral']],
]);

/** @param {import('./routes.js').Visit} visit */
export async function protectionsPage(visit) {
  return h('div', { class: 'stack' },
    pageHead('Protections', 'What the ring has and lacks, by its coordinator. Take the steps from top to bottom, and fill in the words in capitals.'),
    await live(visit, '/protections', (/** @type {{protections: Protection[]}} */ { protections }) => protections.map(protectionCard)));
}

/** @param {Protection} protection */
function protectionCard({ title, state, lacking, unknown, text, risk, steps }) {
  const [word, tone] = STATES.get(state) ?? ['Unknown', 'warn'];
  const details = [['Without it', lacking.join(', ')], ['Not known', unknown.join(', ')], ['Risk', risk], ['Note', text]]
    .filter(([, value]) => value).map(([label, value]) => [label, safeText(value)]);
  return card(null, h('div', { class: 'row between' }, h('h2', {}, safeText(title)), badge(word, tone)),
    details.length > 0 && facts(details), steps.length > 0 && stepList(steps));
}
