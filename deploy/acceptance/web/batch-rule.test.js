// The page must keep an approval of files to files as the terminal does. Both judge the cases of batch-rule.json.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { PAGES } from './mock-ring.js';

const { batchObjection, isComparable, isForFiles, mayBeHash } = await import(new URL('core/batch-rule.js', PAGES));

function judge({ release, onlyRaw, entries: listed }) {
  const request = { name: release ? `release ${'ab'.repeat(16)} part 2 of 2` : 'batch' };
  const entries = listed.map(({ name, purpose = 'document', alg = 'RSASSA-PKCS1-v1_5-SHA256', hex = '' }) =>
    ({ name, purpose, alg, onlyRaw, size: hex.length / 2, content: hex ? Buffer.from(hex, 'hex') : null }));
  if (batchObjection(request, entries)) return 'never';
  return listed.every(({ match }, slot) => match && isComparable(entries[slot], isForFiles(request, entries), match) &&
    !mayBeHash(entries[slot], { format: match, parameters: {} })) ? 'compared' : 'by sheet';
}

for (const one of JSON.parse(readFileSync(new URL('batch-rule.json', import.meta.url)))) {
  test(one.label, () => assert.equal(judge(one), one.verdict));
}
