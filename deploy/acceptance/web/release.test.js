// The page binds and titles the stored releases as Java does. PageReleaseTest reads the same file.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { core, pinned } from './vectors.js';

const { releaseTitle, wholeRelease } = await core('release');
const { verifyRequest } = await core('request');
const { checksumLines } = await core('checksums');
const { hex, sha256 } = await core('bytes');
const { records, releases, checksums } = JSON.parse(gunzipSync(readFileSync(new URL('release-vectors.json.gz', import.meta.url))));
const ring = await pinned(records);

for (const { name, requests, title } of releases) {
  test(`a release: ${name}`, async () => {
    const all = await Promise.all(requests.map(async (text) => verifyRequest(ring, hex(await sha256(Buffer.from(text.split('.')[1], 'base64url'))), text)));
    assert.equal(await wholeRelease(all[0], all).then(releaseTitle, (error) => error.check), title);
  });
}

test('a checksum list is read in both forms of sha256sum', () => assert.deepEqual(checksumLines(checksums.text), checksums.lines));
