// The page must cover the same bytes of an edited program as AuthenticodeIT demands of the terminal.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readPe } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/pe.js';

const sample = readFileSync(new URL('../../admin/src/test/resources/io/countersign/client/internal/formats/boot.efi', import.meta.url));
const covered = async (...parts) => Buffer.from(await (await readPe(new Blob(parts))).covered.arrayBuffer());

test('an entry for a dropped signature hides no byte', async () => {
  const edited = Buffer.from(sample);
  const entry = sample.readUInt32LE(0x3c) + 168;
  edited.writeUInt32LE(sample.length, entry);
  edited.writeUInt32LE(1024, entry + 4);
  for (const growth of [0, 512, 8192].map((length) => 'x'.repeat(length))) {
    assert.deepEqual(await covered(edited, growth), await covered(sample, growth));
  }
  await assert.rejects(covered(edited, Buffer.from('0004000000020200', 'hex')), /signatures that it lists/);
});
