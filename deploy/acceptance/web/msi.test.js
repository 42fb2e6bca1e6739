// The page must refuse the data that an MSI can hide from its signature, as AuthenticodeIT demands of the terminal.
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

/** Returns an MSI whose only stream is a ZIP of one file, in these eight sectors. Free sectors hold X. */
function withZipIn(sectors) {
  const zip = Buffer.alloc(4096);
  for (const [at, value] of [[0, 0x04034b50], [4028, 0x02014b50], [4048, 3998], [4074, 0x06054b50], [4086, 46], [4090, 4028]]) zip.writeInt32LE(value, at);
  const msi = Buffer.alloc((Math.max(...sectors) + 2) * 512).fill(0xff, 512, 1024).fill('X', 1536);
  sample.copy(msi, 0, 0, 60);
  const header = [[44, 1], [48, 1], [60, -2], [512, -3], [516, -2]];
  const directory = [[1100, 1], [1152, 0x7a], [1216, 0x020004], [1220, -1], [1224, -1], [1268, sectors[0]], [1272, zip.length]];
  for (const [at, value] of [...header, ...directory]) msi.writeInt32LE(value, at);
  msi.write('84100c0000000000c000000000000046', 1104, 'hex');
  sectors.forEach((sector, i) => {
    zip.copy(msi, (sector + 1) * 512, i * 512, (i + 1) * 512);
    msi.writeInt32LE(sectors[i + 1] ?? -2, 512 + 4 * sector);
  });
  return msi;
}

test('an embedded ZIP may be interrupted, but not rearranged into other content', async () => {
  assert.deepEqual(await covered(withZipIn([2, 3, 4, 6, 7, 8, 9, 10])), await covered(withZipIn([2, 3, 4, 5, 6, 7, 8, 9])));
  await assert.rejects(covered(withZipIn([2, 3, 10, 5, 6, 7, 8, 9])), /ZIP or JAR/);
  await assert.rejects(covered(withZipIn([2, 3, 5, 4, 6, 7, 8, 9])), /ZIP or JAR/);
});
