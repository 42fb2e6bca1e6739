import assert from 'node:assert/strict';
import { test } from 'node:test';
import { core, expected, history, inputs, pinned, tampered } from './vectors.js';

const { Ring } = await core('ring');

const summary = (ring) => ({
  hash: ring.hash,
  version: ring.version,
  parties: ring.parties().map((party) => `${party.name} ${party.serial} ${party.revoked}`),
  agents: ring.agents.map((at) => `${at.name} ${at.device} ${at.serial} ${ring.revokes(at)}`),
  keys: ring.keys.map((key) => `${key.name} ${key.modulus} ${key.sharings.length}`),
  settings: ring.keys.map((key) => ring.settings(key.name)),
  policy: ring.policy,
});

for (const name of Object.keys(inputs.histories)) {
  test(`as in Java: ${name}`, async () => {
    assert.deepEqual(await pinned(history(name)).then(summary, (e) => e.check ?? e), expected[name]);
  });
}

test('the records of another ring are refused', async () => {
  const { genesis } = await pinned(history('people'));
  await assert.rejects(Ring.pinned(history('version 3'), genesis), { check: 'ring-record:pin' });
});

test('a record that two calls fetch at once is taken once, and an altered one never', async () => {
  const [first, second] = history('people');
  const ring = await pinned([first]);
  await assert.rejects(ring.extend(tampered(second, 'ada', 'eve')), { check: 'ring-record:signature' });
  await Promise.all([ring.extend(second), ring.extend(second)]);
  assert.deepEqual(ring.history.map((record) => record.sequence), [0, 1]);
});
