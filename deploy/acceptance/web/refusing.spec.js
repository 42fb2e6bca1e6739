// A visitor of `countersign demo --console` mistypes addresses, reloads during enrolment, and refuses.
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { start, stopAll } from './commands.js';
import { axe, enrol, launch, newPerson, openRequest, press, signIn } from './people.js';

const FILE = 'notes.txt';
const REASON = 'Do not ship image nginx:latest: it is unpinned';

writeFileSync(FILE, 'Never signed.\n');
const demo = start('demo', FILE, '--console', '--devices', '3', '--threshold', '2', '--bits', '2048', '--heartbeat-sources', '0');
const browser = await launch();
const visitor = await newPerson(browser, 'visitor');
const { page } = visitor;
const link = await demo.says(/http:\/\/localhost:\d+\/#\/enrol\/\S+(?=\n)/);
const { origin } = new URL(link);
const sees = (text) => page.getByText(text).first().waitFor();

after(async () => {
  console.log(demo.output.replaceAll(/^/gm, '   | '));
  stopAll();
  await browser.close();
});

async function look(name) {
  assert.deepEqual(await axe(page), [], name);
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `refusing-${name}.png`), fullPage: true });
}

/** Reloads the page, requires that the browser asks first, and answers. */
async function reload(answer) {
  const asked = page.waitForEvent('dialog');
  await page.evaluate(() => void setTimeout(() => location.reload()));
  await (await asked)[answer]();
}

test('a mistyped address leads to the console, or to a page that links to it', async () => {
  await page.goto(`${origin.replace('localhost', '127.0.0.1')}/inbox`);
  await sees('No account yet?');
  assert.equal(page.url(), `${origin}/#/inbox`);
  await page.goto(`${origin}/inbox.html`);
  await sees('There is no such page');
  await look('no-page');
  await page.getByRole('link').click();
  await sees('No account yet?');
});

test('a reload before the account exists asks first, and says how to go on', async () => {
  await page.goto('about:blank');
  await page.goto(link.replace('localhost', '127.0.0.1'));
  await sees('Choose a pass phrase');
  await page.getByLabel('New pass phrase').click();
  await reload('accept');
  await sees('Open your invitation link again');
  await look('interrupted');
});

test('the consent phrase survives a lost reply and a slip, and a reload says how to go on', async () => {
  await page.goto('about:blank');
  const loseReply = async (route) => route.fetch().then(() => route.abort());
  const { consentPhrase } = await enrol(visitor, link, (step) => step === 'authenticator-app' && page.route('**/api/store', loseReply, { times: 1 }));
  demo.type(consentPhrase);
  await reload('dismiss');
  await page.goto(link);
  await press(page, 'Go to sign-in');
  await sees('Leave the consent phrase?');
  await press(page, 'Cancel');
  await sees(consentPhrase);
  await reload('accept');
  await sees('member account erase visitor');
  await look('phrase-gone');
});

test('a refusal is announced truly, quoted whole, and shown until the visitor ends the demo', async () => {
  await signIn(visitor, origin);
  await openRequest(visitor, FILE);
  await sees(/^Approvers 6 of 8/);
  await press(page, 'Refuse');
  await page.locator('dialog').getByText('Your refusal ends the request').waitFor();
  await page.getByLabel('Reason').fill(REASON);
  await press(page, 'Sign the refusal');
  await sees('The request was refused');
  assert.match(await demo.says(/was not signed[^]*Press Enter/), new RegExp(REASON));
  assert.doesNotMatch(await page.locator('main').textContent(), /expires/);
  await look('sheet');

  await page.getByRole('link', { name: 'See the timeline' }).click();
  await sees(`visitor says: ${REASON}`);
  const claim = await page.locator('.claim').textContent();
  assert.match(claim, /ada \(machine\).*approvers 6 of 8.*Approved by ada.*Refused by visitor/);
  assert.equal(claim.split(REASON).length - 1, 4);
  await look('timeline');
});

test('a large file on the Evidence page gets a message for people', async () => {
  await page.goto(`${origin}/#/evidence`);
  for (const [size, text] of [[9e6, 'too large to check here'], [6e6, 'This file is not evidence']]) {
    await page.getByLabel('Choose the evidence').setInputFiles({ name: 'big.log', mimeType: 'text/plain', buffer: Buffer.alloc(size, 'x') });
    await sees(text);
  }
  await look('not-evidence');
});

test('the demo ends with the exit code of a refusal, and leaves nothing', async () => {
  demo.type('');
  await demo.exits(3);
  assert(!existsSync(demo.output.match(/temporary ring in (.*)/)[1]) && !existsSync(`${FILE}.sig`));
  assert.deepEqual(visitor.problems, []);
});
