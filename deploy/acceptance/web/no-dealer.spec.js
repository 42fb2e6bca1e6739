// The console on the ring of scenarios/no-dealer.sh. It works in the current directory.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { run, start, stopAll } from './commands.js';
import { pauseAndResume } from './pausing.js';
import { chooseFolder, decide, enrol, launch, newPerson, openRequest, signIn } from './people.js';
import { approved, ask, at, finish } from './team.js';

/** Signs a list, which the person approves in the page, and ada at a terminal. The sheet must have each of the texts. */
async function release(person, list, settings, ...texts) {
  const { page } = person;
  writeFileSync(list, `from = dist\n${settings}\n`);
  await ask('sign', '--list', list);
  await openRequest(person, 'Release: files from', async () => assert.equal(await page.locator('.requests li', { hasText: 'release' }).count(), 1));
  await chooseFolder(page, 'dist');
  for (const text of texts) await page.getByText(text).first().waitFor();
  await decide(person);
  await run('approve', page.url().match(/[0-9a-f]{64}/)[0], '--document', resolve('dist'), '--yes', ...at('ada'));
  await finish(0, 'sign', '--list', list);
  await page.getByText('The release was completed.').waitFor();
  await run('verify', '--list', list, '--require', 'compared=2');
}

const browser = await launch();
const uma = await newPerson(browser, 'uma');
try {
  const { link } = JSON.parse(await run('member', 'account', 'invite', 'uma', '--device', 'all', '--format', 'json'));
  const { consentPhrase } = await enrol(uma, link);
  const consent = start('member', 'account', 'consent', 'uma');
  consent.type(consentPhrase);
  await consent.exits(0);
  await approved('member', 'add', 'uma.enrol', '--device', 'all', '--accept-enrolments', '--yes');

  await signIn(uma, new URL(link).origin);
  const change = ['key', 'settings', 'main', '--veto', '--yes'];
  await ask(...change);
  await openRequest(uma, 'Ring change: ');
  await uma.page.locator('.changes').getByText(/veto/).first().waitFor();
  await decide(uma);
  const [id] = uma.page.url().match(/[0-9a-f]{64}/);
  await run('approve', id, '--yes', ...at('ada'));
  await finish(0, ...change);

  for (const name of ['Ring', 'History']) await uma.page.getByRole('navigation').getByRole('link', { name }).click();
  await uma.page.getByRole('main').getByText(/veto/).filter({ visible: true }).first().waitFor();

  mkdirSync('dist/docs', { recursive: true });
  writeFileSync('dist/app.tar', Buffer.alloc(2 << 20));
  writeFileSync('dist/docs/notes.txt', 'Uploads are now faster.\n');
  await release(uma, 'signing.conf', 'sign = [{files = app.tar, as = sshsig, key = main}, {files = "docs/*", key = code}]',
    'Your copies match 2 of 2', 'Uploads are now faster.');
  writeFileSync('dist/SHA256SUMS', execFileSync('sha256sum', ['app.tar', 'docs/notes.txt'], { cwd: 'dist' }));
  await release(uma, 'index.conf', 'after = signing.conf, sign = [{files = SHA256SUMS, as = sshsig, key = main}]',
    'Your copies match 1 of 1', '2 of 2 lines of SHA256SUMS are files signed in that round');
  await pauseAndResume(uma);
  assert.deepEqual(uma.problems, []);
} catch (error) {
  console.error('The page:', await uma.page.locator('body').innerText(), uma.problems);
  throw error;
} finally {
  stopAll();
  await browser.close();
}
