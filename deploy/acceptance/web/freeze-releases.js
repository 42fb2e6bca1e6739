// Writes release-vectors.json.gz: signed batches, each set with its title or its failed check. Run it after adding a case.
import { writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { JOB, draftRelease } from './mock-release.js';
import { MockRing, sha256 } from './mock-ring.js';

const FAILS = 'batch:release';
const ring = await MockRing.create();
const draft = (options) => draftRelease(ring, { release: [['a.tar', 'a']], code: [['a.exe', 'b']] }, options);
const [first, second] = draft({ job: null });
const [ofJob, secondOfJob] = draft();
const releases = [
  ['of a CI job, from its last part', [secondOfJob(), ofJob()], 'acme/app, tag v2.4.0'],
  ['with a part of another branch', [ofJob(), secondOfJob({ claims: { ...JOB, ref: 'refs/heads/test' } })], FAILS],
  ['of a stored requester', [first(), second()], 'files from build'],
  ['after another', draft({ job: null, after: 'ab'.repeat(16) }).map((send) => send()), 'files from build, further round'],
  ['beside a foreign part', [first(), second({ note: 'Other' }), second()], 'files from build'],
  ['with a missing part', [first()], FAILS],
  ['with a repeated part', [first(), second(), second()], FAILS],
  ['with another list', [first(), second({ files: [['a.exe', 'c']] })], FAILS],
  ['with another key', [first(), second({ key: 'firmware' })], FAILS],
  ['with another end', [first(), second({ notAfter: first().view.notAfter + 1 })], FAILS],
].map(([name, parts, title]) => ({ name, requests: parts.map(({ request }) => request), title }));

const hash = sha256('a');
const checksums = {
  text: `${hash}  x/a b\r\n\n${hash.toUpperCase()} *c\nSHA256 (d) = ${hash}\nno checksum\n`,
  lines: [[1, hash, 'x/a b'], [3, hash, 'c'], [4, hash, 'd'], [5, '', 'no checksum']].map(([number, sum, name]) => ({ number, sha256: sum, name })),
};
writeFileSync(new URL('release-vectors.json.gz', import.meta.url), gzipSync(JSON.stringify({ records: ring.records, releases, checksums })));
