import assert from 'node:assert/strict';
import { test } from 'node:test';
import { core, payload, scene } from './vectors.js';

const { heldBy, revokersOf } = await core('pause');

test('a resumer sees only what a requester signed', async () => {
  const { id, inbox: { ring, calls }, mock } = await scene('a grant');
  await calls.synchronize();
  const honest = { id, request: mock.request, grant: mock.content.toString('hex') };
  const requests = [honest, { ...honest, request: (await scene('a document')).mock.request }, { ...honest, grant: '00' }, { ...honest, request: '' }];
  const pauses = [{ scope: 'ring', name: '', id, waiting: [{ id, purpose: 'grant', name: 'harmless' }] }];

  const { items, unlisted } = await heldBy({ ring, calls: { bytes: () => Buffer.from(JSON.stringify({ requests, unlisted: 7 })) } }, pauses);
  assert.match(items[0].description, new RegExp(`^grant .* up to ${JSON.parse(mock.content).count} signatures`));
  assert.deepEqual([...items.slice(1).map((one) => one.description), unlisted], [undefined, undefined, undefined, 7]);
});

test('the requesters of a key for CRLs are named, unless the pause is a requester’s', async () => {
  const { inbox: { ring }, mock } = await scene('a grant');
  const { key, requester } = payload(mock.request);
  ring.keys.find(({ name }) => name === key).purpose = 'x509,crl';
  assert.ok(revokersOf(ring, { scope: 'ring', name: '' }).includes(requester));
  assert.deepEqual(revokersOf(ring, { scope: 'requester', name: requester }), []);
});
