// The console on the ring of scenarios/people.sh. It works in the current directory.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { run, start, stopAll } from './commands.js';
import { axe, decide, enrol, launch, newPerson, openRequest, signIn, signOut } from './people.js';
import { detector, stored, watchSecrets } from './secrets.js';
import { approved, ask, at, finish, machines, on, saveAccount } from './team.js';

const RELEASE = 'NOTES';
const UNWANTED = 'install.sh';

const say = (text) => console.log(`   ${Math.round(performance.now() / 1000)} s: ${text}`);
const findings = [];

/** Checks the accessibility of the page as it is now. */
async function look({ page }, name) {
  findings.push(...(await axe(page)).map((finding) => `${name}: ${finding}`));
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}.png`) });
}

async function invite(person, node) {
  const { link } = JSON.parse(await run('member', 'account', 'invite', person.name, '--device', 'all', '--format', 'json', ...on(node)));
  Object.assign(person, { link, node, url: new URL(link).origin });
}

async function register(person, lookAt) {
  await watchSecrets(person);
  const { consentPhrase, words } = await enrol(person, person.link, (step) => lookAt.includes(step) && look(person, step));
  const consent = start('member', 'account', 'consent', person.name, ...on(person.node));
  consent.type(consentPhrase);
  assert((await consent.exits(0)).output.includes(words), `the terminal lacks the page's words: ${consent.output}`);
}

async function refusesReplay(person) {
  await person.page.goto('about:blank');
  await person.page.goto(person.link);
  await person.page.getByRole('heading', { name: 'This invitation cannot be used' }).waitFor();
}

/** Another site of this test submits a form to the console. */
async function refusesOtherSite(browser, url) {
  const form = `<form method="post" action="${url}/api/store"><button>Send</button></form>`;
  const site = createServer((_, answer) => answer.setHeader('Content-Type', 'text/html').end(form)).listen(0, '127.0.0.1').unref();
  await once(site, 'listening');
  const { page } = await newPerson(browser, 'visitor');
  await page.goto(`http://127.0.0.1:${site.address().port}/`);
  const [answer] = await Promise.all([page.waitForResponse(`${url}/api/store`), page.getByRole('button').click()]);
  assert.deepEqual([answer.status(), (await answer.json()).code], [403, 'cross-site']);
  await page.context().close();
}

async function approveRecord(people) {
  const change = ['key', 'settings', 'main', '--veto', '--yes'];
  await ask(...change);
  for (const person of people) {
    await openRequest(person, 'Ring change: ');
    await person.page.locator('.changes').getByText(/veto/).first().waitFor();
    if (person === people[0]) await look(person, 'record');
    await decide(person);
  }
  await finish(0, ...change);
}

async function approveRelease(people) {
  const packages = ['amd64.deb', 'arm64.deb', 'src.tar.gz'].map((end) => `example-2.4.0-${end}`);
  writeFileSync(RELEASE, `Release 2.4 consists of:\n${packages.join('\n')}\n`);
  await ask('sign', RELEASE);
  for (const person of people) {
    await openRequest(person, RELEASE, () => person === people[0] && look(person, 'inbox'));
    await person.page.getByText('Approving also unlocks the share of key main at amber, basalt, cobalt').waitFor();
    await person.page.getByText(packages[0]).waitFor();
    await person.page.locator('input[type=file]').setInputFiles(RELEASE);
    await person.page.getByText('This is the document').waitFor();
    await look(person, `sheet-${person.name}`);
    assert(!existsSync(`${RELEASE}.sig`), `signed without ${person.name}`);
    await decide(person);
  }
  await finish(0, 'sign', RELEASE);
  execFileSync('openssl', ['dgst', '-sha256', '-verify', process.env.public_key, '-signature', `${RELEASE}.sig`, RELEASE]);
}

/** The person approves in the principal's name, and a colleague in their own. Returns what the evidence says. */
async function approveFor(principal, key, person, colleague) {
  const file = `for-${principal}.txt`;
  writeFileSync(file, `Approved for ${principal}.\n`);
  await ask('sign', file, '--key', key);
  await openRequest(person, file);
  await person.page.getByRole('link', { name: `For ${principal}` }).click();
  await person.page.locator('[aria-current=page]', { hasText: `For ${principal}` }).waitFor();
  const calls = new Set();
  person.page.on('request', (request) => request.url().includes('/api/desk/') && calls.add(request.url().split('/').pop()));
  await decide(person, undefined, principal);
  assert.deepEqual([...calls], ['sealed']);
  await openRequest(colleague, file);
  await decide(colleague);
  await finish(0, 'sign', file, '--key', key, '--evidence');
  return run('verify', file, `${file}.sig`, '--evidence', `${file}.evidence`, '--require', `key=${key}`);
}

async function refuseAnother(person) {
  writeFileSync(UNWANTED, 'echo unreviewed\n');
  await ask('sign', UNWANTED);
  await openRequest(person, UNWANTED);
  await decide(person, 'Nobody has reviewed this script');
  assert.match((await finish(3, 'sign', UNWANTED)).output, /Nobody has reviewed this script/);
  assert(!existsSync(`${UNWANTED}.sig`));
}

async function readPages(person) {
  for (const [title, text] of [['Requests', RELEASE], ['Ring', 'basalt'], ['People', 'Console at console-1'], ['History', 'uma']]) {
    await person.page.getByRole('navigation').getByRole('link', { name: title }).click();
    await person.page.getByRole('heading', { level: 1, name: title }).waitFor();
    await person.page.getByRole('main').getByText(text).filter({ visible: true }).first().waitFor();
    await look(person, title.toLowerCase());
    if (title !== 'Requests') continue;
    await person.page.getByRole('link', { name: RELEASE }).click();
    await person.page.getByText('The evidence is valid').waitFor();
  }
}

async function leavesNoSecret(people) {
  const files = readdirSync(machines, { recursive: true }).map((name) => join(machines, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
  for (const person of people) {
    assert(files.some((path) => path.endsWith(`${person.name}.account`)), 'the search misses the key store');
    const found = detector(person);
    for (const path of files.filter(existsSync)) assert.deepEqual(found(readFileSync(path)), [], path);
    for (const request of person.requests) {
      assert([person.url, person.local].includes(new URL(request.url()).origin), `a request left the console: ${request.url()}`);
      const head = Buffer.from(request.url() + JSON.stringify(request.headers()));
      assert.deepEqual(found(Buffer.concat([head, request.postDataBuffer() ?? Buffer.of()])), [], request.url());
    }
    assert(person.sealed.some((call) => call.includes('/sign-in')), 'the search misses the sealed calls');
    assert.deepEqual(person.sealed.flatMap(found), [], 'inside a sealed call');
    assert.deepEqual(await stored(person.page), []);
    await signOut(person);
    assert.deepEqual(await stored(person.page), []);
    assert.deepEqual(person.problems, []);
  }
}

const browser = await launch();
const uma = await newPerson(browser, 'uma', { passkey: true });
const yuri = await newPerson(browser, 'yuri', { colorScheme: 'dark' });
const people = [uma, yuri];
try {
  await invite(uma, 'console-1');
  const sameNode = await start('member', 'account', 'invite', 'yuri', '--device', 'all', ...on('console-1')).exits(3);
  assert.match(sameNode.output, /alone could sign/);
  await invite(yuri, 'console-2');
  await Promise.all([register(uma, ['pass-phrase', 'consent']), register(yuri, ['authenticator-app'])]);
  say('uma enrolled with a passkey and yuri with TOTP, at two nodes');

  await approved('member', 'add', 'uma.enrol', 'yuri.enrol', '--device', 'all', '--accept-enrolments', '--yes');
  await approved('member', 'add-role', 'desk', '--holders', 'ada,cy,uma');
  await run('card', 'share-role', 'desk', ...at('cy'));
  await run('card', 'delegate', 'eve', '--to', 'uma', '--until', '1d', '--yes', ...at('eve'));
  const local = start('serve', 'console', ...on(yuri.node));
  await refusesReplay(yuri);
  await refusesOtherSite(browser, uma.url);
  say('a used invitation and a cross-site request were refused');

  yuri.local = await local.says(/http:\/\/localhost:\d+/);
  await Promise.all([signIn(uma, uma.url), signIn(yuri, yuri.local)]);
  await approveRecord(people);
  say("uma at her node, and yuri through 'countersign serve console', approved a record");
  await approveRelease(people);
  say('their approvals unlocked the shares, and OpenSSL verified the release');
  assert.match(await approveFor('desk', 'nightly', uma, yuri), /uma as desk/);
  assert.match(await approveFor('eve', 'main', uma, yuri), /uma for eve/);
  say('uma approved for a role, and as a substitute for a locked key');
  await refuseAnother(uma);
  say('uma refused another file, and its requester got her reason');

  await readPages(uma);
  await leavesNoSecret(people);
  assert.deepEqual(findings, []);
  saveAccount(yuri);
  say('no pass phrase or clear key in the requests or on disk, nothing in browser storage, no finding of axe-core');
} catch (error) {
  for (const { name, page, problems } of people) console.error(`The page of ${name}:`, await page.locator('body').innerText(), problems);
  throw error;
} finally {
  stopAll();
  await browser.close();
}
