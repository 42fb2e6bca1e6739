// The life of an account, on the ring of scenarios/people.sh. It works in the current directory.
import assert from 'node:assert/strict';
import { run, start, stopAll } from './commands.js';
import { addAuthenticator, axe, enrol, launch, newPerson, presentFactor, press, reach, setUpApp, signIn, signOut } from './people.js';
import { approved, on } from './team.js';

const NODE = on('console-1');

async function sees({ page }, text) {
  await page.getByText(text).first().waitFor();
  assert.deepEqual(await axe(page), []);
  console.log(`   ${Math.round(performance.now() / 1000)} s: ${text}`);
}

async function register(person, ...role) {
  const { link } = JSON.parse(await run('member', 'account', 'invite', person.name, ...role, '--format', 'json', ...NODE));
  person.url = new URL(link).origin;
  const { consentPhrase } = await enrol(person, link);
  return async () => {
    const consent = start('member', 'account', 'consent', person.name, ...NODE);
    consent.type(consentPhrase);
    await consent.exits(0);
  };
}

/** Opens a dialog of the account page, and confirms it with the pass phrase. */
async function change(person, opener, confirm, fill = async () => {}) {
  const { page } = person;
  await page.getByRole('link', { name: `Account of ${person.name}` }).click();
  await press(page, opener);
  await page.getByLabel('Current pass phrase').fill(person.passPhrase);
  await fill();
  await press(page, confirm);
}

async function approver(kim) {
  const { page } = kim;
  const consent = await register(kim, '--device', 'amber');
  await presentFactor(kim, kim.url);
  await sees(kim, 'Waiting for your consent phrase');
  await consent();
  await signIn(kim, kim.url);
  await sees(kim, "Waiting for the ring's record");
  await approved('member', 'add', 'kim.enrol', '--device', 'amber', '--key', 'nightly', '--accept-enrolments', '--yes');
  await reach(page, page.getByRole('navigation'));

  const old = kim.passPhrase;
  await change(kim, 'Change pass phrase', 'Change it', async () => {
    await press(page, 'Suggest a pass phrase');
    kim.passPhrase = await page.locator('[data-value="pass phrase"]').textContent();
    await page.getByLabel('Repeat it').fill(kim.passPhrase);
  });
  await sees(kim, 'Your pass phrase is changed.');
  await presentFactor(kim, kim.url);
  await page.getByLabel('Pass phrase').fill(old);
  await press(page, 'Sign in');
  await sees(kim, 'That pass phrase does not open your keys');
  await page.getByLabel('Pass phrase').fill(kim.passPhrase);
  await press(page, 'Sign in');

  await change(kim, 'Make a new key pair', 'Make new keys');
  await press(page, 'Discard the new keys');
  await press(page, 'Discard them');
  await sees(kim, 'Your new keys are discarded.');
  await change(kim, 'Make a new key pair', 'Make new keys');
  await sees(kim, 'Your new keys are stored.');
  const words = (await page.locator('.words').first().locator('li').allTextContents()).join(' ');
  assert((await start('member', 'account', 'consent', 'kim', '--force', ...NODE).exits(0)).output.includes(words));
  await approved('member', 'replace-card', 'kim.enrol', '--accept-enrolments', '--yes');
  await signIn(kim, kim.url);
  await change(kim, 'Set up an authenticator app', 'Add it', () => setUpApp(kim));
  await sees(kim, 'Your authenticator app is set up.');
  assert.equal((await page.locator('.words li').allTextContents()).join(' '), words);

  await approved('member', 'revoke', 'kim', '--yes');
  await page.getByRole('navigation').getByRole('link', { name: 'Ring' }).click();
  await sees(kim, /ended your session|revoked or replaced/);
}

async function viewer(di) {
  const { page } = di;
  await (await register(di, '--viewer'))();
  await page.clock.install();
  await signIn(di, di.url);
  await sees(di, 'basalt');
  assert.equal(await page.getByRole('link', { name: 'Inbox' }).count(), 0);
  await addAuthenticator(page);
  await change(di, 'Add a passkey', 'Add it');
  await sees(di, 'Your passkey is added.');
  await signOut(di);
  await signIn(Object.assign(di, { passkey: true }), di.url);
  await page.clock.fastForward('15:10');
  await sees(di, 'after 15 minutes without activity');

  assert.match(await run('member', 'account', 'list', ...NODE), /\bdi\b/);
  await run('member', 'account', 'erase', 'di', '--yes', ...NODE);
  await presentFactor(di, di.url);
  await page.getByText('The passkey was not used').waitFor();
  assert.equal(await page.getByLabel('Pass phrase').count(), 0);
}

const browser = await launch();
const people = [await newPerson(browser, 'kim', { passkey: true }), await newPerson(browser, 'di', { viewport: { width: 375, height: 740 } })];
try {
  await approver(people[0]);
  await viewer(people[1]);
  assert.deepEqual(people.flatMap((person) => person.problems), []);
} catch (error) {
  for (const { name, page, problems } of people) console.error(`The page of ${name}:`, await page.locator('body').innerText(), problems);
  throw error;
} finally {
  stopAll();
  await browser.close();
}
