// The page must judge each copy as the terminal does. CopyComparisonIT froze the requests, which the real formats made.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { compareCopy } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/copy.js';
import { trustedComment } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/derive.js';
import { copyIndex } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/pairing.js';
import { cases, contentOf, frozen } from './copy-vectors.js';

const blobs = new Map();
const blobOf = (name) => blobs.get(name) ?? blobs.set(name, new File([contentOf(name)], name)).get(name);
const find = (file, format) => cases.find((one) => one.file === file && one.format === format && !one.wanted.subject);

test('each format, key type and size gets the verdict of the terminal', async () => {
  assert.ok(cases.length > 100);
  for (const { wanted, file, verdict, format } of cases) {
    // Files of 50 MB take long, so by default only OpenPGP with RSA has one.
    if (file.endsWith('-50000000') && !process.env.ALL_SIZES && !(format === 'openpgp' && wanted.alg !== 'Ed25519')) continue;
    const found = await compareCopy(blobOf(file), wanted);
    assert.deepEqual([found.verdict, found.format ?? ''], [verdict, format], `${wanted.name}, ${wanted.alg}, with ${file}`);
  }
});

test('a dishonest requester gets a match only where the terminal gives one, and in the same format', async () => {
  const attempts = frozen('dishonest');
  assert.ok(attempts.cases.filter(({ truth }) => truth === 'false').length > 100);
  const wrong = [];
  for (const { wanted, file, label, truth, format } of attempts.cases) {
    const found = await compareCopy(new File([attempts.contentOf(file)], file), wanted);
    if (truth === (found.verdict === 'matches' ? 'false' : 'honest') || (found.format ?? '') !== format) wrong.push(`${label}, ${wanted.alg}: ${found.verdict}`);
  }
  assert.deepEqual(wrong, []);
});

test('without the key’s fingerprint, an OpenPGP copy is neither confirmed nor ruled out', async () => {
  assert.equal((await compareCopy(blobOf('text-300'), { ...find('text-300', 'openpgp').wanted, fingerprints: [] })).verdict, 'unknown');
});

test('a match says what else is signed', async () => {
  const also = async (format) => (await compareCopy(blobOf('text-300'), find('text-300', format).wanted)).parameters;
  assert.equal((await also('openpgp')).time, '2030-01-02T03:04:05Z');
  assert.deepEqual(await also('sshsig'), { namespace: 'file' });
});

test('a trusted comment of one’s own matches only once it is confirmed', async () => {
  const { wanted } = cases.find((one) => one.file === 'text-300' && one.format === 'minisign' && one.wanted.size > 64 && !one.wanted.subject);
  const ending = (text) => {
    const content = new Uint8Array([...wanted.content.subarray(0, 64), ...new TextEncoder().encode(text)]);
    return { ...wanted, content, size: content.length, digest: createHash('sha512').update(content).digest('hex') };
  };
  const own = ending('Größe\tv2.4');
  const asked = await compareCopy(blobOf('text-300'), own, { texts: new Set(['Größe']) });
  assert.deepEqual([asked.verdict, asked.text, trustedComment(own.content)], ['unknown', 'Größe v2.4', 'Größe v2.4']);
  assert.equal((await compareCopy(blobOf('text-300'), own, { texts: new Set([asked.text]) })).verdict, 'matches');
  const renamed = new File([contentOf('text-300')], 'app-1.0');
  assert.equal((await compareCopy(renamed, wanted)).verdict, 'unknown', 'the usual comment, but for a file of another name');
  assert.equal((await compareCopy(new Blob(['another']), ending('v2.4'))).verdict, 'differs');
  assert.equal((await compareCopy(blobOf('text-300'), ending('two\nlines'))).verdict, 'differs');
});

test('a request whose signed bytes are gone is not said to differ', async () => {
  assert.equal((await compareCopy(blobOf('text-300'), { ...find('text-300', 'cms').wanted, content: null })).verdict, 'unknown');
});

test('an archive with another in front of it is not the JAR', async () => {
  const joined = new Blob([contentOf('changed.jar'), contentOf('0.jar')]);
  assert.equal((await compareCopy(joined, find('0.jar', 'jar').wanted)).verdict, 'differs');
});

test('a batch’s entry is found by the name of its file', () => {
  const isNamedAfter = (entry, name) => copyIndex([{ name }])(entry).length === 1;
  for (const format of ['raw', 'openpgp', 'openpgp-clear', 'sshsig', 'minisign']) {
    const { name } = find('text-300', format).wanted;
    assert.deepEqual(['text-300', 'text-30'].map((file) => isNamedAfter({ name }, file)), [true, false], name);
  }
  assert.ok(isNamedAfter({ name: `${'n'.repeat(120)} (SSH signature)` }, 'n'.repeat(130)));
  assert.ok(!isNamedAfter({ name: 'image (final)' }, 'image'));
});
