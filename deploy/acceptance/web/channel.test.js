import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  openAnswer,
  openChannel,
  sealCall,
  sessionKeys,
} from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/channel.js';

// SealedCallTest checks the Java end against the same vector.
const file = '../../../protocol/src/test/resources/io/countersign/protocol/internal/sealed/vector.json';
const vector = JSON.parse(readFileSync(new URL(file, import.meta.url), 'utf8'));
/** @param {string} field */
const bytes = (field) => new Uint8Array(Buffer.from(vector[field], 'hex'));
const p256 = { name: 'ECDH', namedCurve: 'P-256' };
const own = await crypto.subtle.importKey('pkcs8', bytes('senderPrivate'), p256, false, ['deriveBits']);
const keys = await sessionKeys(own, bytes('senderPublic'), bytes('recipientPublic'), vector.ring, vector.recipient);
const call = { method: 'POST', target: '/v1/x?y=1', authorization: 'token', body: '{"a":"é"}' };

test('a call is sealed as in the vector', async () => {
  assert.deepEqual(await sealCall(keys, vector.time, bytes('nonce'), call), bytes('call'));
});

test('the answer of the vector opens', async () => {
  const { time, answer } = await openAnswer(keys, bytes('call'), bytes('answer'));
  assert.deepEqual(
    [time, answer.status, answer.contentType, answer.json()],
    [vector.time + 5, 201, 'application/json', { b: 'ü' }],
  );
});

test('a channel refuses an answer that belongs to another session', async () => {
  const transport = async () => bytes('answer');
  const channel = await openChannel({ ...vector, agreementKey: bytes('recipientPublic'), transport });
  await assert.rejects(channel.call(call), { code: 'altered' });
});

test('an altered, empty or misplaced answer is refused', async () => {
  const altered = bytes('answer');
  altered.set([0, 0], 20);
  const other = await sealCall(keys, vector.time, new Uint8Array(12), call);
  await assert.rejects(openAnswer(keys, bytes('call'), altered), { code: 'altered' });
  await assert.rejects(openAnswer(keys, bytes('call'), new Uint8Array()), { code: 'altered' });
  await assert.rejects(openAnswer(keys, other, bytes('answer')), { code: 'altered' });
});
