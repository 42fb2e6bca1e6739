import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { core } from './vectors.js';

const { decideUnlocks, unlocksOf } = await core('change');
const { CallFailed, NotAllowed } = await core('errors');

const HASH = createHash('sha256').update('{}').digest('hex');
const view = { key: 'swa', requester: 'ada', state: 'collecting', digest: 'ab'.repeat(32) };

/** Returns what a change's sheet finds, if one request is named as its unlock. */
function found({ order = HASH, purpose = 'unlock', unlock = 'request', objection = null }) {
  const inbox = {
    ring: { version: 6, policy: { custody: { keys: [{ name: 'main', unlock }] } } },
    list: async () => [{ ...view, key: 'main', name: `unlock-for-record-4-${'ab'.repeat(8)}` }, { ...view, name: 'other' }],
  };
  const opened = { request: { key: 'main', purpose }, objection, content: Buffer.from(JSON.stringify({ order, devices: ['amber'] })) };
  return unlocksOf({ inbox, opened: { view, request: { purpose: 'admin' }, content: Buffer.from('header.e30') } }, async () => ({ inbox, opened }));
}

test('a change covers only an unlock request for its own record', async () => {
  assert.match((await found({})).lines.join(), /^Approving also unlocks key main at amber/);
  for (const lie of [{ order: '' }, { order: 'cd'.repeat(32) }, { purpose: 'document' }, { unlock: 'file' }, { objection: new NotAllowed('card', 'no') }]) {
    const { parts, lines } = await found(lie);
    assert.deepEqual(parts, []);
    assert.match(lines.join(), /does not unlock key main/);
  }
});

test('a refused unlock is a note, and an outage is an error', async () => {
  const failing = async (status) => decideUnlocks(await found({}), () => Promise.reject(new CallFailed(status, 'any', 'any')));
  assert.match((await failing(422)).join(), /does not cover/);
  await assert.rejects(failing(0));
});
