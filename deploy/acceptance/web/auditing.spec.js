// What an auditor finds in the console, in front of a mock node. It needs no ring.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { canApprove, open, page, ring, sees, visit } from './mock-page.js';
import { altered, sha256 } from './mock-ring.js';
import { axe, press } from './people.js';

const CLAIMS = { repository: 'acme/app', ref: 'refs/tags/v2.4.0', sha: sha256('commit').slice(0, 40) };

const release = () => ring.ask('example-2.4.0.tar.gz', 'text', { v: 2, note: 'Release 2.4', requester: 'pipeline' }, {}, CLAIMS);

function signed(asked) {
  Object.assign(asked.view, { state: 'signed', missing: '', ended: asked.view.accepted + 300 });
  const devices = ['amber', 'basalt', 'dune'].map((name) => ({ name, approvals: [{ agent: 'ben' }] }));
  ring.report = { good: true, evidence: { request: asked.id, record: 1, devices }, signature: { extension: '.asc', content: btoa('signature'), whole: true } };
  return asked;
}

async function look(name) {
  for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    assert.deepEqual(await axe(page), [], name);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} is too wide`);
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `auditing-${name}-${width}.png`), fullPage: true });
  }
}

async function download(button) {
  const [file] = await Promise.all([page.waitForEvent('download'), press(page, button)]);
  return readFileSync(await file.path(), 'utf8');
}

test('a search is kept in the address, and its export has every page', async () => {
  ring.pageSize = 2;
  for (const name of ['=1+1', 'notes.txt']) signed(ring.ask(name, 'text'));
  signed(release());
  ring.ask('open.txt', 'text');
  await visit('requests');
  await look('requests');
  await page.getByLabel('Words').fill('a/b & 100%*');
  await page.getByLabel('State').selectOption('signed');
  await page.getByLabel('Approved by').selectOption('ben');
  await page.getByLabel('To', { exact: true }).fill('2030-01-02');
  await press(page, 'Search');
  await sees('notes.txt');
  await page.getByRole('link', { name: 'Older' }).click();
  await sees('=1+1');
  const until = String(await page.evaluate(() => new Date(2030, 0, 3) / 1000 - 1));
  assert.deepEqual(ring.searched, { text: 'a/b & 100%*', approver: 'ben', state: 'signed', until, after: '2' });
  assert.equal(await page.getByLabel('Words').inputValue(), 'a/b & 100%*');
  if (process.env.FIREFOX) return;
  const rows = (await download('Export CSV')).trimEnd().split('\r\n').slice(1);
  assert.deepEqual(rows.map((row) => row.split(',')[8]), ['"example-2.4.0.tar.gz"', '"notes.txt"', '"\'=1+1"']);
  assert.equal(JSON.parse(await download('Export JSON')).requests.length, 3);
});

test('a row has the title, the file and each refusal', async () => {
  ring.ask('record-6-of-release', 'text').view.title = 'refresh the shares of key release';
  const { view } = ring.ask(`app.tar.gz (OpenPGP signature, 2030-01-02T03:04:05Z, key ${'AB'.repeat(20)})`, 'text');
  view.file = { name: 'app.tar.gz', size: 3 << 20, sha256: sha256('app'), format: 'openpgp', parameters: {} };
  view.people.declined = [{ agent: 'cy', lasting: true, reason: 'The tests have not run' }];
  await visit('requests');
  assert.deepEqual(await page.locator('td a').allTextContents(), ['app.tar.gz', 'refresh the shares of key release']);
  for (const text of ['cy refused: The tests have not run', `3.0 MiB · SHA-256 ${sha256('app').slice(0, 16)}`]) await sees(text);
  await look('rows');
});

test('an ended request shows its evidence, but not that of another, nor an altered request', async () => {
  const asked = signed(release());
  asked.seen = 'matched';
  await visit(`timeline/${asked.id}`);
  await sees('The evidence is valid');
  await page.locator('.claim').getByText('Compared with their own copy').waitFor();
  await sees(CLAIMS.sha);
  await look('ended');
  if (!process.env.FIREFOX) assert.equal(await download('Download the evidence'), `evidence of ${asked.id}\n`);
  if (!process.env.FIREFOX) assert.equal(await download('Download the signature'), 'signature');
  ring.report.evidence.request = sha256('another');
  await visit(`timeline/${asked.id}`);
  await sees('the evidence of another request');
  assert.equal(await page.getByText(/Download the (signature|evidence)/).count(), 0);
  asked.request = altered(asked.request, { note: 'harmless' });
  await visit(`timeline/${asked.id}`);
  await sees('This request failed a check');
  asked.request = '';
  await visit(`timeline/${asked.id}`);
  await sees('Only the coordinator’s summary is left');
});

test('an entry that was signed in a slice is confirmed by its evidence', async () => {
  const under = sha256('batch');
  const { id: slice, view: { key, requester, algorithm } } = signed(ring.ask(`entries 1 to 2 of batch ${under}`, 'order', { purpose: 'slice' }));
  const entry = { id: sha256('entry'), slice, under, underKind: 'batch', name: 'app.tar', digest: sha256('app'), size: 3 };
  ring.sliced.push(entry);
  Object.assign(ring.report, { digest: entry.digest, size: 3 });
  Object.assign(ring.report.evidence, { request: entry.id, name: entry.name, key, requester, algorithm });
  await visit(`timeline/${entry.id}`);
  await sees('The evidence is valid');
  await page.getByRole('link', { name: 'A slice of that batch' }).click();
  await sees('Show its entries');
  entry.name = 'harmless.tar';
  await visit(`timeline/${entry.id}`);
  await sees('the evidence of another request');
  entry.under = sha256('another batch');
  await visit(`timeline/${entry.id}`);
  await sees('This request failed a check');
});

test('people are shown with their rights, and lead to their requests', async () => {
  await visit('people');
  assert.match(await page.getByRole('row', { name: /^ada/ }).innerText(), /Person.*release, swa.*amber, basalt.*Active/s);
  assert.match(await page.getByRole('row', { name: /^pipeline/ }).innerText(), /CI jobs.*release/s);
  await look('people');
  await page.getByRole('link', { name: 'ben' }).click();
  await sees('No request matches');
  assert.deepEqual(ring.searched, { approver: 'ben' });
});

// Last, because the page keeps the new record.
test("after its issuer's key is dropped, an ended request still opens and an open one does not", async () => {
  const [ended, waiting] = [signed(release()), release()];
  ring.dropIssuerKey();
  await open(ended);
  await sees(CLAIMS.sha);
  assert.ok(!(await canApprove()));
  await visit(`timeline/${ended.id}`);
  await sees('under record 1 of the ring');
  await open(waiting);
  await sees('This request failed a check');
});
