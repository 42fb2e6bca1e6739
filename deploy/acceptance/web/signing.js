// A person signs files in the console of a real ring, which needs their own approval for key main.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './commands.js';
import { axe, decide, press, signIn, signOut } from './people.js';

const NOTE = 'Release 2.4 for Zürich';
const LARGE = 'image (final).iso';
const openssl = (words, ...more) => execFileSync('openssl', [...words.split(' '), ...more], { stdio: 'pipe' });
const openForm = (page) => page.getByRole('navigation').getByRole('link', { name: 'Sign a file' }).click();

/** Checks a page at the widths of a phone and a desktop. */
async function look(page, name) {
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${width}.png`), fullPage: true });
    assert(await page.evaluate(() => document.documentElement.scrollWidth <= window.innerWidth), `${name} is wider than ${width}`);
  }
  assert.deepEqual(await axe(page), []);
}

async function choose(page, file, certificate) {
  await page.getByLabel('File', { exact: true }).setInputFiles(file);
  if (certificate) await page.getByLabel('Certificate').setInputFiles(certificate);
}

async function ask(page, file, format, certificate) {
  await openForm(page);
  await page.getByLabel('Format').selectOption(format);
  await choose(page, file, certificate);
  await page.getByLabel('Note').fill(` ${NOTE} `);
  await press(page, 'Request the signature');
}

async function accepted(page) {
  await page.getByText('Not signed yet').or(page.getByRole('alert')).waitFor();
  assert.deepEqual(await page.getByRole('alert').allTextContents(), []);
}

async function askAndApprove(person, file, format, certificate) {
  const { page } = person;
  await ask(page, file, format, certificate);
  await accepted(page);
  await page.goto(page.url().replace('signature/web', 'request'));
  await page.getByRole('heading', { name: 'Your decision' }).waitFor();
  await page.getByText(NOTE).waitFor();
  await page.locator('input[type=file]').setInputFiles(file);
  await page.getByText('This is the document').waitFor();
  if (format !== 'raw') await page.getByText('Confirmed by your copy').waitFor();
  await decide(person);
}

async function openSigned(page, file) {
  await openForm(page);
  await page.getByRole('table').getByRole('link', { name: file }).click();
  await page.getByText('The signature is ready').waitFor();
}

async function download(page) {
  const [file] = await Promise.all([page.waitForEvent('download'), press(page, 'Download the signature')]);
  await file.saveAs(file.suggestedFilename());
}

async function withdraw(page) {
  writeFileSync('empty.txt', '');
  await ask(page, 'empty.txt', 'raw');
  await accepted(page);
  await look(page, 'signature-waiting');
  await press(page, 'Withdraw the request');
  await press(page, 'Withdraw');
  await page.getByText('This file was not signed').waitFor();
}

/** `ring` has the options that lead a command to the ring. `edwards` is true if key main is Ed25519. */
export async function signFiles(person, url, ring, edwards) {
  const { page } = person;
  await openForm(page);
  await page.getByText('You may not request signatures').waitFor();
  await look(page, 'sign-no-right');
  await page.getByRole('navigation').getByRole('link', { name: 'Inbox' }).click();
  await run('key', 'settings', 'main', '--self-approval', '--yes', ...ring);
  await run('member', 'add-requester', 'web', '--local', '--into', 'web', '--key', 'main', '--person', person.name, '--yes', ...ring);
  writeFileSync('signer.pem', await run('key', 'public', 'main', ...ring));
  openssl('req -x509 -newkey rsa:2048 -nodes -subj /CN=CA -keyout ca.key -out ca.crt');
  openssl('x509 -new -subj /CN=Signer -force_pubkey signer.pem -CA ca.crt -CAkey ca.key -out signer.crt');
  writeFileSync(LARGE, Buffer.alloc(70 << 20, 'image'));
  writeFileSync('limit.bin', Buffer.alloc(1 << 20, 0xfe));
  for (const name of ['contract.txt', 'sums.txt', 'tag.txt']) writeFileSync(name, `This is ${name}.\n`);

  if (edwards) {
    await ask(page, LARGE, 'raw');
    await page.getByText('at most 1 MiB').waitFor();
    await look(page, 'sign-ed25519');
  }
  await askAndApprove(person, LARGE, edwards ? 'openpgp' : 'raw');
  assert(person.requests.every((one) => (one.postDataBuffer()?.length ?? 0) < 1 << 20), 'the large file left the browser');
  await askAndApprove(person, 'limit.bin', edwards ? 'raw' : 'sigstore');
  await askAndApprove(person, 'sums.txt', 'openpgp');
  await askAndApprove(person, 'tag.txt', 'sshsig');
  await ask(page, 'contract.txt', 'cms', 'tag.txt');
  await page.getByText('The certificate cannot be read').waitFor();
  await look(page, 'sign');
  await askAndApprove(person, 'contract.txt', 'cms', 'signer.crt');
  await withdraw(page);
  await openSigned(page, 'contract.txt');
  await download(page);
  const atOnce = readFileSync('contract.txt.p7s');

  await signOut(person);
  await signIn(person, url);
  for (const file of [LARGE, 'limit.bin', 'sums.txt', 'tag.txt']) {
    await openSigned(page, file);
    if (edwards) await choose(page, file);
    await download(page);
  }
  await look(page, 'signature');
  await openSigned(page, 'contract.txt');
  await choose(page, 'tag.txt', 'signer.crt');
  await press(page, 'Download the signature');
  await page.getByText('made for another file or certificate').waitFor();
  await look(page, 'signature-cms');
  await choose(page, 'contract.txt');
  await download(page);

  assert.deepEqual(readFileSync('contract.txt.p7s'), atOnce);
  if (edwards) {
    openssl('pkeyutl -verify -rawin -pubin -inkey signer.pem -in limit.bin -sigfile limit.bin.sig');
  } else {
    openssl('dgst -sha256 -verify signer.pem -signature', `${LARGE}.sig`, LARGE);
    openssl('cms -verify -binary -inform DER -in contract.txt.p7s -content contract.txt -CAfile ca.crt');
  }
  const others = { ...(edwards ? { [LARGE]: 'asc', 'contract.txt': 'p7s' } : { 'limit.bin': 'sigstore.json' }), 'sums.txt': 'asc', 'tag.txt': 'sig' };
  await Promise.all(Object.entries(others).map(([file, end]) => run('verify', file, `${file}.${end}`, '--public-key', 'signer.pem')));
}
