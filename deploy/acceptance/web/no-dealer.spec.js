// The console on the ring of scenarios/no-dealer.sh. It works in the current directory.
import assert from 'node:assert/strict';
import { run, start, stopAll } from './commands.js';
import { decide, enrol, launch, newPerson, openRequest, signIn } from './people.js';
import { approved, ask, at, finish } from './team.js';

const browser = await launch();
const uma = await newPerson(browser, 'uma');
try {
  const { link } = JSON.parse(await run('member', 'account', 'invite', 'uma', '--device', 'all', '--format', 'json'));
  const { consentPhrase } = await enrol(uma, link);
  const consent = start('agent', 'consent', 'uma');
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
  assert.deepEqual(uma.problems, []);
} catch (error) {
  console.error('The page:', await uma.page.locator('body').innerText(), uma.problems);
  throw error;
} finally {
  stopAll();
  await browser.close();
}
