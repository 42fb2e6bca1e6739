// The fixture of the specs that need no ring: ada is signed in at a mock node, and each test starts without requests.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach } from 'node:test';
import { serve } from './mock-node.js';
import { MockRing } from './mock-ring.js';
import { launch, newPerson } from './people.js';

export let ring, node, browser, ada, page;

before(async () => {
  [ring, browser] = await Promise.all([MockRing.create(), launch()]);
  node = await serve(ring);
  ada = await newPerson(browser, 'ada');
  page = ada.page;
  page.on('dialog', (dialog) => {
    ada.problems.push(`a script ran: ${dialog.message()}`);
    dialog.dismiss();
  });
  await node.signIn(ada);
});

beforeEach(() => {
  ring.requests.clear();
  ring.received.length = 0;
  ring.records.length = 2;
  ring.signOuts = 0;
  ring.freeText = null;
  ring.pageSize = 50;
  ring.delegations = [];
  ring.changed();
});

afterEach(() => {
  const strays = ada.requests.splice(0).map((request) => request.url()).filter((url) => !url.startsWith(node.url) || url.includes('stolen'));
  assert.deepEqual([...ada.problems.splice(0), ...strays], []);
});

after(async () => {
  await browser?.close();
  node?.close();
});

/** Shows a page afresh, even if it is the current one. */
export async function visit(path) {
  await page.evaluate((hash) => {
    history.replaceState(null, '', hash);
    dispatchEvent(new HashChangeEvent('hashchange'));
  }, `#/${path}`);
  await page.locator('.loading').waitFor({ state: 'detached' });
}

/** Requires that the page fits a phone and a desktop. */
export async function look(name) {
  for (const width of [375, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} scrolls sideways`);
    const { SCREENSHOTS } = process.env;
    if (SCREENSHOTS) await page.screenshot({ path: join(SCREENSHOTS, `${name}-${width}.png`), fullPage: !/dialog$|screen$/.test(name) });
  }
}

export const open = ({ id }) => visit(`request/${id}`);
export const sees = (text) => page.locator('main').getByText(text).first().waitFor();
export const canApprove = async () => (await page.getByRole('button', { name: 'Approve', exact: true }).count()) === 1;
export const choose = (...files) => page.locator('[type=file]').setInputFiles(files.map(([name, text]) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) })));
