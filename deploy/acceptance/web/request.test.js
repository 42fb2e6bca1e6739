import assert from 'node:assert/strict';
import { createHash, generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readJson } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/json.js';
import { parseJws } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/jws.js';
import { verifyRequest } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/request.js';
import { identityAt, jobRequest } from './mock-job.js';

const { genesis, request: sample } = JSON.parse(readFileSync(new URL('job-request.json', import.meta.url), 'utf8'));
const plain = readJson('request', parseJws(sample, 'request', 12_288).payload);
const issuer = generateKeyPairSync('rsa', { modulusLength: 2048 });
const ring = { genesis, party: () => ({ role: 'requester' }), policy: { requesters: [{ name: plain.requester, oidc: identityAt(issuer) }] } };

function verified(fields) {
  const text = jobRequest(issuer, genesis, { ...plain, mode: 'parallel', form: 'content', ...fields }, {});
  return verifyRequest(ring, createHash('sha256').update(parseJws(text, 'request', 12_288).payload).digest('hex'), text);
}

test('only a parallel request of version 4 has a seal', async () => {
  const seal = { recipient: 'AAAA', without: ['device-1'] };
  assert.deepEqual((await verified({ v: 4, seal })).request.seal, seal);
  assert.ok(await verified({ v: 4, seal, note: 'for the safe' }));
  for (const fields of [{ v: 4 }, { v: 1, seal }, { v: 4, seal, mode: 'any' }, { v: 4, seal, form: 'digest' }]) {
    await assert.rejects(verified(fields), { check: 'request' }, JSON.stringify(fields));
  }
});
