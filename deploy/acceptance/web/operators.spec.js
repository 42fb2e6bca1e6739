// The crypto service's operator pages in Chromium. The service is OperatedService.java, at $SERVICE, and needs no ring.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { axe, launch, newPerson, press, reach, setUpApp, signOut, typeCode } from './people.js';

const { SERVICE, SCREENSHOTS } = process.env;
const PASSWORD = 'a test password';
const CHROMIUM_ONLY = { skip: Boolean(process.env.FIREFOX) && "it needs Chromium's virtual passkey or warning page" };

let browser, demo;

before(async () => {
  browser = await launch('--host-resolver-rules=MAP service.test 127.0.0.1', '--no-proxy-server');
  demo = await newPerson(browser, 'local:demo');
});

after(() => browser?.close());

/** Invites as the ring's requester, with its client certificate. */
function invite(name) {
  const tls = { pfx: readFileSync('requester.p12'), passphrase: PASSWORD, ca: readFileSync('tls.pem'), allowPartialTrustChain: true };
  return new Promise((resolve, reject) => {
    request(`${SERVICE}/v1/admin/invite`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, ...tls }, (answer) => resolve(json(answer)))
      .on('error', reject).end(JSON.stringify({ name }));
  });
}

async function look({ page, problems }, name) {
  assert.deepEqual([...(await axe(page)), ...problems], [], name);
  if (SCREENSHOTS) await page.screenshot({ path: join(SCREENSHOTS, `operators-${name}.png`) });
}

async function givePassword({ page, name }) {
  await page.getByLabel('Name').fill(name);
  await page.getByLabel('Password').fill(PASSWORD);
  await press(page, 'Continue');
}

async function visit({ page }, name) {
  await page.getByRole('link', { name }).click();
  await page.locator('.page-head h1', { hasText: name }).waitFor();
}

const state = ({ page }, name) => reach(page, page.locator('.badge').getByText(name, { exact: true }));
const confirm = ({ page }, name) => press(page.getByRole('dialog'), name);

test('a password alone does not sign in, and an invitation enrols a factor while the service is sealed', async () => {
  const { page } = demo;
  await page.goto(SERVICE);
  await givePassword(demo);
  await page.getByText('You have no second factor').waitFor();
  await look(demo, 'sign-in');
  await page.goto((await invite(demo.name)).link);
  await page.getByRole('heading', { name: 'Accept your invitation' }).waitFor();
  await givePassword(demo);
  await setUpApp(demo);
  await look(demo, 'set-up');
  await press(page, 'Sign in');
  await state(demo, 'Sealed');
  await signOut(demo);
  await givePassword(demo);
  await typeCode(demo);
  await press(page, 'Sign in');
  await state(demo, 'Sealed');
});

test('an operator unseals and quiesces, and a security officer rotates', async () => {
  const { page } = demo;
  await press(page, 'Unseal');
  await state(demo, 'Running');
  await look(demo, 'service');
  await press(page, 'Quiesce');
  await confirm(demo, 'Quiesce');
  await state(demo, 'Stopped');
  assert.equal(await page.evaluate(async () => (await fetch('/v1/health')).status), 503);
  await visit(demo, 'Keys');
  await press(page, 'Rotate base/token');
  await confirm(demo, 'Rotate');
  await state(demo, 'old');
  await look(demo, 'keys');
  for (const name of ['Policy', 'Usage']) {
    await visit(demo, name);
    await look(demo, name.toLowerCase());
  }
});

test('an auditor signs in with a passkey, reads the log, and can change nothing', CHROMIUM_ONLY, async () => {
  const auditor = await newPerson(browser, 'local:auditor', { passkey: true });
  await visit(demo, 'Account');
  await demo.page.getByLabel('Logon name').fill(auditor.name);
  await press(demo.page, 'Invite');
  const { page } = auditor;
  await page.goto(await demo.page.locator('[data-value=link]').textContent());
  await look(demo, 'account');
  await givePassword(auditor);
  await press(page, 'Create a passkey instead');
  await state(auditor, 'Stopped');
  await signOut(auditor);
  await givePassword(auditor);
  await press(page, 'Use your passkey');
  await page.getByText('Your roles cannot change this state.').waitFor();

  const { authorization } = auditor.requests.findLast((one) => one.url().endsWith('/state')).headers();
  const start = (headers) => fetch('/v1/admin/start', { method: 'POST', headers }).then((answer) => answer.status);
  assert.equal(await page.evaluate(start, { authorization }), 403);
  await visit(auditor, 'Audit log');
  await page.getByRole('row', { name: /local:auditor admin-start denied/ }).waitFor();
  await page.getByRole('row', { name: /local:demo service-quiescing/ }).waitFor();
  await look(auditor, 'audit');
});

// Chromium exempts localhost and virtual authenticators, so this page has another host name and none.
test('a person who dismissed the certificate warning learns why passkeys fail', CHROMIUM_ONLY, async () => {
  const page = await browser.newPage();
  await assert.rejects(page.goto(SERVICE.replace('localhost', 'service.test')), /ERR_CERT/);
  await page.locator('#details-button').click();
  await page.locator('#proceed-link').click();
  await page.getByLabel('Password').waitFor();
  const create = async () => {
    const { createPasskey } = await import('./console/ui/factor.js');
    await createPasskey({ challenge: 'AAAA', rpId: 'service.test', userId: 'AAAA' }, 'uma', 'test');
  };
  await assert.rejects(page.evaluate(create), /need a certificate that this browser trusts.*The browser says: .*certificate/);
});
