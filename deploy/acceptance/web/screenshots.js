// Uma's browser in screenshots.sh. `enrol LINK` prints her consent phrase, and `take` saves the console's pages in $SCREENSHOTS.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { enrol, launch, newPerson, openRequest, signIn } from './people.js';

const ACCOUNT = 'uma.json';

async function register(uma, link) {
  const { consentPhrase } = await enrol(uma, link);
  const { passPhrase, secret, step } = uma;
  writeFileSync(ACCOUNT, JSON.stringify({ url: new URL(link).origin, passPhrase, secret, step }));
  console.log(consentPhrase);
}

async function take(uma) {
  const { page } = uma;
  const open = (name) => page.getByRole('navigation').getByRole('link', { name }).click();
  async function save(name, width, height) {
    await page.setViewportSize({ width, height });
    await page.mouse.move(0, 0);
    await page.screenshot({ path: join(process.env.SCREENSHOTS, `console-${name}.png`), animations: 'disabled' });
  }

  Object.assign(uma, JSON.parse(readFileSync(ACCOUNT)));
  await signIn(uma, uma.url);
  await openRequest(uma, 'widget.rpm', async () => {
    await page.getByRole('img', { name: 'Verified', exact: true }).nth(2).waitFor();
    await save('inbox', 1280, 520);
  });
  await page.getByText('Matches my own build').waitFor();
  await page.locator('[type=file]').setInputFiles('widget.rpm');
  await page.getByText('Confirmed by your copy').waitFor();
  await save('sheet', 1280, 900);

  await open('Certificates');
  await page.getByRole('row', { name: 'www.example.com' }).waitFor();
  await save('certificates', 1600, 960);

  await page.emulateMedia({ colorScheme: 'dark' });
  await open('Ring');
  await page.getByRole('heading', { name: 'Devices by site' }).waitFor();
  // This notice stays until the coordinator has fetched the issuer's keys.
  await page.getByText('requester pipeline').waitFor({ state: 'hidden' });
  await save('ring', 1280, 844);
}

const [action, link] = process.argv.slice(2);
const browser = await launch();
try {
  const uma = await newPerson(browser, 'uma', { locale: 'en-GB', timezoneId: 'UTC' });
  await { enrol: register, take }[action](uma, link);
  assert.deepEqual(uma.problems, []);
} finally {
  await browser.close();
}
