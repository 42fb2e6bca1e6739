// People in a real browser: each has a browser context, a pass phrase and a second factor.
import { createHmac, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import axeCore from 'axe-core';
import { chromium, firefox } from 'playwright-core';

const STEP_MS = 30_000;

/** Starts $FIREFOX over WebDriver BiDi, or $CHROMIUM, or the chromium on the PATH. */
export function launch(...options) {
  if (process.env.FIREFOX) {
    // The panel of downloads would take the keyboard.
    const firefoxUserPrefs = { 'browser.download.alwaysOpenPanel': false, 'browser.download.panel.shown': true };
    return firefox.launch({ channel: 'moz-firefox', executablePath: process.env.FIREFOX, firefoxUserPrefs });
  }
  const onPath = process.env.PATH.split(delimiter).map((folder) => join(folder, 'chromium'));
  const executablePath = process.env.CHROMIUM ?? onPath.find(existsSync);
  if (!executablePath) throw new Error('no browser: install chromium, or set CHROMIUM');
  const args = ['gpu', 'quic', 'background-networking', 'component-update', 'sync'].map((name) => `--disable-${name}`);
  return chromium.launch({ executablePath, args: [...args, ...options] });
}

/** `problems` collects uncaught errors and policy violations, and `requests` all that the page sent. */
export async function newPerson(browser, name, { passkey = false, ...options } = {}) {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1280, height: 800 }, ...options });
  const page = await context.newPage();
  page.setDefaultTimeout(60_000);
  const person = { name, page, passkey, passPhrase: `tulip anvil ${randomBytes(9).toString('hex')}`, problems: [], requests: [] };
  page.on('pageerror', (error) => person.problems.push(String(error.stack ?? error)));
  page.on('console', (line) => /Content Security Policy|Trusted/.test(line.text()) && person.problems.push(line.text()));
  page.on('request', (request) => person.requests.push(request));
  if (passkey) await addAuthenticator(page);
  return person;
}

/** Plugs a virtual security key into the page. */
export async function addAuthenticator(page) {
  const devTools = await page.context().newCDPSession(page);
  await devTools.send('WebAuthn.enable');
  const options = { protocol: 'ctap2', transport: 'usb', hasUserVerification: true, isUserVerified: true };
  await devTools.send('WebAuthn.addVirtualAuthenticator', { options });
}

/** Returns the RFC 6238 code of a base32 secret for a time step. */
export function totp(secret, step) {
  const bits = Array.from(secret, (letter) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(letter).toString(2).padStart(5, '0'));
  const key = Buffer.from(bits.join('').match(/.{8}/g).map((byte) => parseInt(byte, 2)));
  const mac = createHmac('sha1', key).update(step.toString(16).padStart(16, '0'), 'hex').digest();
  return String((mac.readUInt32BE(mac[19] & 15) & 0x7fffffff) % 1e6).padStart(6, '0');
}

/** Types an unused code. The store accepts the next step's too, so only a third code in a row waits. */
export async function typeCode(person) {
  person.step = Math.max((person.step ?? 0) + 1, Math.floor(Date.now() / STEP_MS));
  await sleep(Math.max(0, (person.step - 1) * STEP_MS - Date.now()));
  await person.page.getByLabel('Six-digit code').fill(totp(person.secret, person.step));
}

/** Reads the TOTP secret that the page shows, and types its first code. */
export async function setUpApp(person) {
  person.secret = (await person.page.locator('[data-value=secret]').textContent()).replaceAll(' ', '');
  await typeCode(person);
}

export const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** Waits for an element, but fails at once with the text of an error that the page shows instead. */
export async function reach(page, locator) {
  const alert = page.locator('.gate [role=alert], dialog [role=alert]');
  await locator.or(alert).first().waitFor();
  if (!(await locator.count())) throw new Error(`the page says: ${await alert.first().textContent()}`);
}

/** Follows an invitation link. `look` is called at each step, for screenshots and accessibility checks. */
export async function enrol(person, link, look = async () => {}) {
  const { page } = person;
  await page.goto(link);
  await reach(page, page.getByLabel('New pass phrase'));
  await page.getByLabel('New pass phrase').fill(person.passPhrase);
  await page.getByLabel('Repeat it').fill(person.passPhrase);
  await look('pass-phrase');
  await press(page, 'Make my keys');
  await reach(page, page.locator('[aria-current=step]', { hasText: 'Second factor' }));
  await look('second-factor');
  if (person.passkey) {
    await press(page, 'Create a passkey');
  } else {
    if (await page.getByRole('button', { name: 'Create a passkey' }).count()) await press(page, 'Use an authenticator app');
    await setUpApp(person);
    await look('authenticator-app');
    await press(page, 'Finish');
  }
  const phrase = page.locator('[data-value="consent phrase"]');
  await reach(page, phrase);
  await look('consent');
  return { consentPhrase: await phrase.textContent(), words: (await page.locator('.words li').allTextContents()).join(' ') };
}

/** Loads the console, and gets as far as the question for the pass phrase. */
export async function presentFactor(person, url) {
  const { page } = person;
  await page.goto('about:blank');
  await page.goto(url);
  await reach(page, page.getByLabel('Name'));
  await page.getByLabel('Name').fill(person.name);
  if (!person.passkey) await typeCode(person);
  await press(page, person.passkey ? 'Use a passkey instead' : 'Continue');
}

/** Signs in, up to the navigation or the page that waits for the record. */
export async function signIn(person, url) {
  const { page } = person;
  await presentFactor(person, url);
  await reach(page, page.getByLabel('Pass phrase'));
  await page.getByLabel('Pass phrase').fill(person.passPhrase);
  await press(page, 'Sign in');
  await reach(page, page.getByRole('button', { name: 'Sign out' }));
}

/** Waits until the inbox lists a request with this text, and opens its sheet. `look` is called in between. */
export async function openRequest({ page }, text, look = () => {}) {
  await page.getByRole('navigation').getByRole('link', { name: 'Inbox' }).click();
  const row = page.locator('.requests').getByRole('link', { name: text }).filter({ has: page.getByRole('img', { name: 'Verified', exact: true }) });
  await row.waitFor().catch(async (cause) => {
    throw new Error(`the inbox has no verified ${text}: ${JSON.stringify(await page.locator('main').ariaSnapshot())}`, { cause });
  });
  await look();
  await row.click();
  await page.getByRole('heading', { name: 'Your decision' }).waitFor();
}

/** Approves the request whose sheet is open, or refuses it if a reason is given. The sheet may be that of a `principal`. */
export async function decide({ page }, reason, principal = 'You') {
  await press(page, reason ? 'Refuse' : 'Approve');
  if (reason) await page.getByLabel('Reason').fill(reason);
  await press(page, reason ? 'Sign the refusal' : 'Sign the approval');
  await reach(page, page.getByText(new RegExp(`${principal} ${reason ? 'refused' : 'approved'} this (request|release)`)));
}

/** Has the open sheet compare a folder. */
export async function chooseFolder(page, folder) {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press(page, 'Choose a folder')]);
  await chooser.setFiles(folder);
}

export async function signOut({ page }) {
  await press(page, 'Sign out');
  await page.getByText('You have signed out.').waitFor();
}

/** Returns axe-core's findings, one line each. The page's policy does not apply to evaluated code. */
export async function axe(page) {
  await page.evaluate(axeCore.source);
  const { violations } = await page.evaluate(() => window.axe.run({ preload: false }));
  return violations.map(({ id, help, nodes }) => `${id}: ${help}: ${nodes.map((node) => node.target).join(', ')}`);
}
