// The card that takes the approver's copies must withhold the approval until a comparison has ended with a verdict.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PAGES } from './mock-ring.js';

/** Stands in for an element, with only what the card uses. */
class Element extends EventTarget {
  children = [];
  classList = { contains: () => false, add() {}, remove() {} };
  append() {}
  prepend() {}
  removeAttribute() {}
  setAttribute() {}
  toggleAttribute() {}
  scrollIntoView() {}
  replaceChildren(...children) { this.children = children; }
}
const made = [];
const createElement = (tag) => made[made.push(Object.assign(new Element(), { tag })) - 1];
Object.assign(globalThis, {
  Node: Element, HTMLElement: Element, addEventListener() {}, document: { createElement, createElementNS: (_, tag) => createElement(tag) },
  history: { replaceState() {} }, BroadcastChannel: class extends EventTarget { postMessage() {} },
});
const { copiesCard } = await import(new URL('pages/copies.js', PAGES));

const settled = () => new Promise(setImmediate);

/** Chooses a file, and returns the matches that the card reports. */
function choose(compare) {
  const matches = [];
  made.length = 0;
  copiesCard({ id: 'request', compare, several: false, csr: false, spoken: null, onMatch: (match) => matches.push(match), signal: new AbortController().signal });
  Object.assign(made.find(({ tag }) => tag === 'input'), { files: [new File([], 'app')] }).dispatchEvent(new Event('change'));
  return matches;
}

test('a comparison is incomplete while it runs', async () => {
  const matches = choose(async () => ({ match: 'matches', message: null }));
  await settled();
  assert.deepEqual(matches, ['incomplete', 'matches']);
});

test('a comparison that throws stays incomplete', async () => {
  const matches = choose(() => Promise.reject(new Error('unreadable')));
  await settled();
  assert.deepEqual(matches, ['incomplete', 'incomplete']);
});

test('forgetting a running comparison stops it', async () => {
  const matches = choose(async () => ({ match: 'matches', message: null }));
  made.findLast(({ tag }) => tag === 'button').onclick();
  await settled();
  assert.deepEqual(matches, ['incomplete', 'none']);
});

test('a file that cannot be compared does not undo one that differed', async () => {
  choose(async () => ({ match: 'differs', message: null }));
  await settled();
  const matches = choose(async () => ({ match: 'none', message: null }));
  await settled();
  assert.deepEqual(matches, ['incomplete', 'differs']);
});
