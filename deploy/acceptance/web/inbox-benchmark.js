// Measures the inbox with 1,000 requests in Chromium, against a mock node, and the size of the page's files.
// Usage: node deploy/acceptance/web/inbox-benchmark.js
import { readdirSync, statSync } from 'node:fs';
import { serve } from './mock-node.js';
import { MockRing, PAGES } from './mock-ring.js';
import { launch, newPerson } from './people.js';

const REQUESTS = 1000;
const ROUNDS = 7;

/** Runs in the page. Returns the milliseconds until the rows are painted, and until a filter has narrowed them. */
async function round() {
  const frame = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  async function until(selector, start) {
    const began = performance.now();
    start();
    do await frame();
    while (!document.querySelector(selector));
    await frame();
    return Math.round(performance.now() - began);
  }
  await until('table', () => (location.hash = '#/expiries'));
  const opening = await until('.requests li', () => (location.hash = '#/inbox'));
  const filter = Object.assign(document.querySelector('.filter input'), { value: 'release-123.' });
  return [opening, await until('.requests li:only-child', () => filter.dispatchEvent(new Event('input')))];
}

const ring = await MockRing.create();
for (let at = 0; at < REQUESTS; at++) ring.ask(`release-${at}.tar.gz`, `content ${at}`);
const node = await serve(ring);
const browser = await launch();
try {
  const ada = await newPerson(browser, 'ada');
  await node.signIn(ada, '#/expiries');
  const rounds = [];
  while (rounds.length < ROUNDS) rounds.push(await ada.page.evaluate(round));
  [`open the inbox with ${REQUESTS} requests (goal: 1000 ms)`, 'filter it'].forEach((what, column) => {
    const times = rounds.map((each) => each[column]);
    const sorted = times.toSorted((a, b) => a - b);
    console.log(`${what}: first ${times[0]} ms, median ${sorted[ROUNDS >> 1]} ms, slowest ${sorted.at(-1)} ms`);
  });
} finally {
  await browser.close();
  node.close();
}
const files = readdirSync(PAGES, { recursive: true }).map((name) => statSync(new URL(name, PAGES))).filter((file) => file.isFile());
console.log(`the page (goal: 300 KB): ${Math.round(files.reduce((sum, file) => sum + file.size, 0) / 1000)} KB in ${files.length} files, uncompressed`);
