// The life of an account, on a local ring whose machines still approve records. It works in the current directory.
import assert from 'node:assert/strict';
import { run, start, stopAll } from './commands.js';
import { addAuthenticator, axe, enrol, launch, newPerson, presentFactor, press, reach, setUpApp, signIn, signOut } from './people.js';

const PROPOSE = ['--yes', '--wait', '240'];

async function sees({ page }, text) {
  await page.getByText(text).first().waitFor();
  assert.deepEqual(await axe(page), []);
  console.log(`   ${Math.round(performance.now() / 1000)} s: ${text}`);
}

async function register(person, ...role) {
  const { link } = JSON.parse(await run('agent', 'invite', person.name, ...role, '--format', 'json'));
  person.url = new URL(link).origin;
  const { consentPhrase } = await enrol(person, link);
  return async () => {
    const consent = start('agent', 'consent', person.name);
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

async function approver(cy) {
  const { page } = cy;
  const consent = await register(cy, '--device', 'amber');
  await presentFactor(cy, cy.url);
  await sees(cy, 'Waiting for your consent phrase');
  await consent();
  await signIn(cy, cy.url);
  await sees(cy, "Waiting for the ring's record");
  await run('admin', 'add-agent', 'cy.enrol', '--device', 'amber', '--accept-enrolments', ...PROPOSE);
  await reach(page, page.getByRole('navigation'));

  const old = cy.passPhrase;
  await change(cy, 'Change pass phrase', 'Change it', async () => {
    await press(page, 'Suggest a pass phrase');
    cy.passPhrase = await page.locator('[data-value="pass phrase"]').textContent();
    await page.getByLabel('Repeat it').fill(cy.passPhrase);
  });
  await sees(cy, 'Your pass phrase is changed.');
  await presentFactor(cy, cy.url);
  await page.getByLabel('Pass phrase').fill(old);
  await press(page, 'Sign in');
  await sees(cy, 'That pass phrase does not open your keys');
  await page.getByLabel('Pass phrase').fill(cy.passPhrase);
  await press(page, 'Sign in');

  await change(cy, 'Make a new key pair', 'Make new keys');
  await press(page, 'Discard the new keys');
  await press(page, 'Discard them');
  await sees(cy, 'Your new keys are discarded.');
  await change(cy, 'Make a new key pair', 'Make new keys');
  await sees(cy, 'Your new keys are stored.');
  const words = (await page.locator('.words').first().locator('li').allTextContents()).join(' ');
  assert((await start('agent', 'consent', 'cy', '--force').exits(0)).output.includes(words));
  await run('admin', 'replace-card', 'cy.enrol', '--accept-enrolments', ...PROPOSE);
  await signIn(cy, cy.url);
  await change(cy, 'Set up an authenticator app', 'Add it', () => setUpApp(cy));
  await sees(cy, 'Your authenticator app is set up.');
  assert.equal((await page.locator('.words li').allTextContents()).join(' '), words);

  await run('admin', 'revoke', 'cy', ...PROPOSE);
  await page.getByRole('navigation').getByRole('link', { name: 'Ring' }).click();
  await sees(cy, /ended your session|revoked or replaced/);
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
}

const browser = await launch();
const people = [await newPerson(browser, 'cy', { passkey: true }), await newPerson(browser, 'di', { viewport: { width: 375, height: 740 } })];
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
