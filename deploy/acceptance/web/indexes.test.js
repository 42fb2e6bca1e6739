// The page matches no index whose files it has not checked. It and the terminal both judge the cases of indexes.json.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path/posix';
import { test } from 'node:test';
import { PAGES, described, sha256 } from './mock-ring.js';

const { compareCopy } = await import(new URL('core/copy.js', PAGES));
const { isIndex, releaseDates } = await import(new URL('core/indexes.js', PAGES));
const { copyIndex, neighbours, ownCopies, pairCopies } = await import(new URL('core/pairing.js', PAGES));

const wanted = (name, text) => ({ ...described(name, text), content: null });

for (const [at, { name, text, index }] of JSON.parse(readFileSync(new URL('indexes.json', import.meta.url))).entries()) {
  test(`case ${at + 1}, ${name}, is ${index ? 'an' : 'no'} index`, async () => {
    const whole = text.replace('HASH', sha256('app')).replace('LONG', 'x'.repeat(100_000));
    assert.equal((await compareCopy(new File([whole], name), wanted(name, whole))).verdict, index ? 'unknown' : 'matches');
  });
}

test('a mark of UTF-16 hides no line', async () => {
  for (const start of ['\ufeff', '\ufeffNotes\n']) {
    assert.ok(await isIndex(new File([Buffer.from(start, 'utf16le'), `\n${sha256('a')}  a\n`], 'notes.txt')));
  }
});

async function follow(list, copies) {
  const files = Object.entries({ 'x64/SHA256SUMS': list, ...copies }).map(([path, text]) => Object.assign(new File([text], basename(path)), { path }));
  const { pairs: [{ finding }] } = await pairCopies([wanted('SHA256SUMS', list)], copyIndex(files), { beside: neighbours(files) });
  return `${finding.verdict} ${finding.why ?? ''}`.trim();
}

test('a plain list matches only with each of its files', async () => {
  const list = `${sha256('a')}  ./a\r\nSHA256 (docs/b) = ${sha256('b')}\n`;
  assert.equal(await follow(list, { 'x64/a': 'a', 'x64/docs/b': 'b' }), 'matches');
  assert.equal(await follow(list, { 'x64/docs/b': 'other' }), 'differs it lists another docs/b than yours');
  assert.equal(await follow(list, { a: 'a', 'x64/docs/b': 'b' }), 'unknown it lists ./a, which is not among your files');
});

test('any other line leaves a list to the terminal', async () => {
  for (const line of [`${sha256('a')}  ../a`, `${sha256('a')}  -`, `\\${sha256('a')}  a`, `${sha256('a').slice(32)}  a`, 'junk']) {
    assert.match(await follow(`${sha256('a')}  a\n${line}\n`, { a: 'a', 'x64/a': 'a', 'x64/-': 'a' }), /^unknown it is an index/);
  }
});

test('what may have come from the requester is no copy', () => {
  const own = ['app', 'docs/signed/a', 'web/dists/app.js', 'old/pool/a.deb'];
  const taken = ['signed/SHA256SUMS', 'signed/app', 'el9/repodata/setup.exe', 'apt/dists/stable/Release', 'apt/dists/setup.exe', 'old/dists/a/Packages'];
  const files = [...own, ...taken].map((path) => Object.assign(new File([], basename(path)), { path }));
  assert.deepEqual(ownCopies(files).map(({ path }) => path), own);
});

test('the dates of a Release are those before its hashes', async () => {
  assert.deepEqual(await releaseDates(new Blob(['Date: one\nValid-Until: two\nSHA256:\nDate: three\n'])), { date: 'one', 'valid-until': 'two' });
  assert.deepEqual(await releaseDates(new Blob(['Date: one\n'])), {});
});
