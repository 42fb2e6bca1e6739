// The page must refuse the data that an MSI can hide from its signature, as AuthenticodeTest demands of the terminal.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readMsi } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/msi.js';

const sample = readFileSync(new URL('../../admin/src/test/resources/io/countersign/client/internal/formats/setup.msi', import.meta.url));
const covered = async (...parts) => Buffer.from(await (await readMsi(new Blob(parts))).covered.arrayBuffer());

test('only zeros may follow the last sector', async () => {
  for (const zeros of [0, 511, 2_000_000].map((length) => new Uint8Array(length))) {
    assert.deepEqual(await covered(sample, zeros), await covered(sample));
    await assert.rejects(covered(sample, zeros, 'x'), /data after its last sector/);
  }
});

test('the end of a ZIP is either signed or refused', async () => {
  const marker = 'PK\x05\x06';
  let signed = 0;
  for (let at = 60; at < sample.length; at += 64) {
    const found = await covered(sample.subarray(0, at), marker, sample.subarray(at + 4)).catch(() => undefined);
    if (!found) continue;
    assert.ok(found.includes(marker), `at ${at}`);
    signed++;
  }
  assert.ok(signed > 10);
});
