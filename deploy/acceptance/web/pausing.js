// Pausing and resuming in the console, on a real ring at record version 6 whose other administrators use terminals.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run, start } from './commands.js';
import { axe, press, reach } from './people.js';
import { ask, at } from './team.js';

/** The person pauses key main, and then resumes it with ada. One of two open requests is kept. */
export async function pauseAndResume({ page, name }) {
  for (const file of ['kept.txt', 'ended.txt', 'late.txt']) writeFileSync(file, file);
  for (const file of ['kept.txt', 'ended.txt']) await ask('sign', file, '--key', 'main');
  const banner = page.getByRole('region', { name: 'Pauses' });

  await press(page, 'Pause signing');
  await page.getByLabel('Pause', { exact: true }).selectOption('key main');
  await page.getByLabel('Reason').fill('<b>CI</b> was stolen');
  await press(page, 'Pause now');
  await reach(page, banner.getByText('Stopped: key main'));
  await banner.getByText('<b>CI</b> was stolen').waitFor();
  assert.deepEqual(await axe(page), []);
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, 'paused.png') });
  assert.match((await start('sign', 'late.txt', '--key', 'main').exits(3)).output, new RegExp(`${name} paused key main at .* was stolen`));
  assert.match(await run('status'), new RegExp(`key main: paused by ${name} at .* was stolen`));

  await press(page, 'Resume');
  await page.getByLabel(/Keep .*kept.txt/).check();
  await press(page, 'Agree to resume');
  await reach(page, banner.getByText(`Agreed so far: ${name}.`));
  assert.match(await run('resume', '--key', 'main', '--keep', '--yes', ...at('ada')), /^resumed: key main/m);
  await banner.waitFor({ state: 'hidden' });
  const open = await run('inbox', ...at('ada'));
  assert.match(open, /kept.txt/);
  assert.doesNotMatch(open, /ended.txt/);
}
