// The certificates page in a browser: the search, and requests to issue and revoke. It needs no ring.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, test } from 'node:test';
import { MockCa } from './mock-ca.js';
import { choose, page, ring, sees, visit } from './mock-page.js';
import { payloadOf } from './mock-ring.js';
import { axe, press } from './people.js';

const SCRIPT = '<script>alert(1)</script><img src="/stolen" onerror="alert(3)">';

beforeEach(() => (ring.ca = new MockCa()));

const lastAsked = () => [...ring.requests.values()].at(-1);
const inDialog = (name) => press(page.getByRole('dialog'), name);

async function look(name) {
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${width}.png`), fullPage: true });
    assert(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} is wider than ${width}`);
  }
  assert.equal(await page.locator(':is(main, dialog) :is(script, img)').count(), 0);
  assert.deepEqual(await axe(page), []);
}

async function downloaded(button) {
  const [file] = await Promise.all([page.waitForEvent('download'), press(page, button)]);
  return readFileSync(await file.path(), 'utf8');
}

test('without a right, a person searches and pages, and can ask for nothing', async () => {
  ['a', 'b', 'c'].forEach((host) => ring.ca.add([`${host}.example.com`]));
  ring.ca.pageSize = 2;
  await visit('certificates');
  await sees('you must be linked');
  assert.equal(await page.locator('main').getByText(/Request a certificate|Revoke the selected/).or(page.getByRole('checkbox')).count(), 0);
  ring.ca.warnings = ['warning: only the coordinator vouches for <b>this</b>'];
  assert.match(await downloaded('Download the root'), /^root/);
  await sees('Only the coordinator vouches for <b>this</b>');

  await page.getByLabel('Authority').selectOption('release (OpenSSH)');
  await page.getByLabel('Key id').fill('a&b=/%');
  await page.getByLabel('State').selectOption('expiring');
  await page.getByLabel('Expires before').fill('2031-02-03');
  await press(page, 'Search');
  await page.locator('a[href*=expiring]', { hasText: 'Next page' }).click();
  await sees('c.example.com');
  const { expiresBefore, ...asked } = ring.ca.asked.certificates;
  assert.deepEqual(asked, { key: 'release', type: 'ssh', keyId: 'a&b=/%', state: 'expiring', after: '2' });
  assert.equal(expiresBefore, await page.evaluate(() => new Date(2031, 1, 3) / 1000));
  assert.match(await downloaded('Download the CA’s public key'), /^public-key/);
  await visit('issue/release');
  await sees('You may not request certificates');
});

test('a search for part of a name passes empty pages, and its export has every match', async () => {
  ['a.test', 'b.test', 'c.example.com', 'd.test', '=e.example.com'].forEach((name) => ring.ca.add([name]));
  ring.ca.pageSize = 2;
  await visit('certificates/name%3Dexample');
  assert.deepEqual(await page.locator('.pick').allTextContents(), ['c.example.com']);
  const rows = (await downloaded('Export CSV')).trimEnd().split('\r\n');
  assert.deepEqual(rows.map((row) => row.split(',')[1]), ['names', '"c.example.com"', '"\'=e.example.com"']);
  assert.equal(JSON.parse(await downloaded('Export JSON')).certificates.length, 2);
  await visit('certificates/name%3Da.test%26match%3Dwhole');
  assert.equal(ring.ca.asked.certificates.name, 'a.test');
});

test('a CSR is sent as it is, a private key never, and the request alone finds the certificate', async () => {
  ring.linkAda();
  ring.ca.add([SCRIPT]);
  ring.ca.notes = [SCRIPT];
  await visit('issue/release');
  await page.getByLabel('Certificate signing request').fill('-----BEGIN EC PRIVATE KEY-----');
  await press(page, 'Continue');
  await sees('holds a private key');
  assert.deepEqual(ring.ca.asked, {});
  await look('issue');

  const der = Buffer.from([0x30, 0x82, 0, 0xff, 13, 10]);
  await choose(['www.der', der]);
  await page.getByLabel('Days').fill('7');
  await press(page, 'Continue');
  await page.getByRole('dialog').getByText(SCRIPT).first().waitFor();
  await look('issue-review');
  await inDialog('Request the certificate');
  await sees('Not signed yet');
  assert.deepEqual(ring.ca.asked['certificate-draft'], { key: 'release', profile: 'server', days: 7, csr: der.toString('base64url') });
  const { id, view, request, content } = lastAsked();
  const { purpose, notBefore, notAfter } = payloadOf(request);
  assert.deepEqual([purpose, String(content), notAfter - notBefore], ['x509', 'certificate-draft', 3 * 86_400]);

  Object.assign(view, { state: 'signed', signature: 'AA==' });
  await visit(`ca-request/build/${id}`);
  assert.equal(await downloaded('Download the certificate'), `certificate ${'5a'.repeat(16)}`);
});

test('names stay text, and a revocation that another CRL overtook is asked for again', async () => {
  const serials = [ring.ca.add([SCRIPT, 'evil\u202emoc.example'], { keyId: SCRIPT }), ring.ca.add(['www.example.com'], { state: 'expiring' })];
  ring.ca.add([...'abcdefg'].map((host) => `${host.repeat(63)}.example.com`), { state: 'constructor', notAfter: 2 ** 63 });
  ring.ca.add(['old.example.com'], { state: 'revoked', revoked: 1.7e9, reason: 'superseded' });
  await visit('certificates');
  for (const text of [SCRIPT, 'U+202E', 'and 2 more', 'Unknown state', 'Never', 'Superseded']) await sees(text);
  for (const serial of serials) await page.getByLabel(`Select ${serial}`).check();
  await look('certificates');
  await press(page, 'Revoke the selected');
  await page.getByLabel('Reason').selectOption('key-compromise');
  await look('revoke');
  await inDialog('Request the revocation');
  await sees('Not signed yet');
  const wanted = { key: 'release', type: 'x509', reason: 'key-compromise', serials };
  assert.deepEqual(ring.ca.asked['revocation-draft'], wanted);

  const { id, view } = lastAsked();
  Object.assign(view, { state: 'refused', reason: 'ca:crl-order: not the next CRL' });
  ring.ca = new MockCa();
  await visit(`ca-request/build/${id}`);
  await sees('Another CRL came first');
  await press(page, 'Ask again');
  await inDialog('Request the revocation');
  await sees('Not signed yet');
  assert.deepEqual(ring.ca.asked['revocation-draft'], wanted);
});
