// The page must pair entries with copies as the terminal does. Both judge the cases of pairing.json.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path/posix';
import { test } from 'node:test';
import { cases, contentOf } from './copy-vectors.js';
import { PAGES, described, sha256 } from './mock-ring.js';

const { compareCopy } = await import(new URL('core/copy.js', PAGES));
const { copyIndex, omittedCopies, pairCopies } = await import(new URL('core/pairing.js', PAGES));

async function judge({ signedPaths, asked, copies, omitted }) {
  const entries = Object.entries(asked).map(([path, text]) => {
    const entry = { ...described(basename(path), text), content: null };
    const subject = { name: entry.name, size: entry.size, sha256: sha256(text), format: 'raw', parameters: { directory: dirname(path) } };
    return signedPaths ? { ...entry, subject } : entry;
  });
  const files = Object.entries(copies).map(([path, text]) => Object.assign(new File([text], basename(path)), { path }));
  const { pairs, ambiguous } = await pairCopies(entries, copyIndex(files));
  if (omitted) assert.deepEqual(omittedCopies(entries, files), omitted);
  if (pairs.some((pair) => pair?.finding.verdict !== 'matches')) return 'refused';
  return ambiguous.length ? 'ambiguous' : 'matches';
}

for (const one of JSON.parse(readFileSync(new URL('pairing.json', import.meta.url)))) {
  test(one.label, async () => assert.equal(await judge(one), one.verdict));
}

test('many files of one name are each hashed once, in whatever order they are asked for', async (t) => {
  const files = Array.from({ length: 100 }, (_, at) => [`${at}/maven-metadata.xml`, `${100 + at}`]);
  const { mock } = t.mock.method(crypto.subtle, 'digest');
  assert.equal(await judge({ asked: Object.fromEntries(files.toReversed()), copies: Object.fromEntries(files) }), 'ambiguous');
  assert.equal(mock.callCount(), files.length);
});

test('every format takes a directory, but only one that leads downwards', async () => {
  const honest = cases.filter(({ wanted, verdict }) => verdict === 'matches' && wanted.subject?.size < 1e6);
  const byFormat = new Map(honest.map((one) => [one.format, one]));
  assert.ok(byFormat.size > 5);
  for (const { wanted, file, format } of byFormat.values()) {
    for (const directory of ['.', 'a/b c', '', '/a', 'a/', 'a/../b', './a', 'C:', 'a\\b', 'a\u2215b', 'a /b', '\u2025']) {
      const subject = { ...wanted.subject, parameters: { ...wanted.subject.parameters, directory } };
      const { verdict } = await compareCopy(new Blob([contentOf(file)]), { ...wanted, subject });
      assert.equal(verdict === 'matches', ['.', 'a/b c'].includes(directory), `${format} in "${directory}"`);
    }
  }
});
