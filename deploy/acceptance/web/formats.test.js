import assert from 'node:assert/strict';
import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { core, history, pinned } from './vectors.js';

const { spkiOf } = await core('der');
const { FORMATS, GROUPS } = await core('formats');
const { formatsFor } = await core('requesting');
const ring = await pinned(history('people'));

test('the page has the formats and traits that PageFormatsTest froze', () => {
  const rows = Object.entries(FORMATS).filter(([name]) => name !== 'raw').map(([name, { group, choices, coversEveryByte, needsCopyIfLarge }]) =>
    `${name} group=${GROUPS.indexOf(group) + 1} choices=${choices} coversEveryByte=${coversEveryByte} ` +
    `needsCopyIfLarge=${needsCopyIfLarge({})} forComment=${needsCopyIfLarge({ part: 'comment' })}`);
  assert.deepEqual(rows, readFileSync(new URL('formats.txt', import.meta.url), 'utf8').trimEnd().split('\n'));
});

test('a limited key is offered only the formats of its group', () => {
  const offered = (key, bounds) => formatsFor({ policy: { limits: [{ name: key, bounds }] } }, ring.key('main')).map(({ name }) => name).join();
  assert.deepEqual([1, 4, 7].map((format) => offered('main', { format })), ['openpgp', '', 'raw,sigstore']);
  assert.equal(offered('other', { format: 1 }), 'raw,cms,openpgp,sshsig,sigstore');
});

test('a key of the record is encoded as OpenSSL encodes it', () => {
  const encoded = (key) => key.export({ type: 'spki', format: 'der' }).toString('base64');
  const n = Buffer.from(ring.key('main').modulus, 'hex').toString('base64url');
  assert.equal(spkiOf(ring.key('main')), encoded(createPublicKey({ format: 'jwk', key: { kty: 'RSA', n, e: 'AQAB' } })));
  const { publicKey } = generateKeyPairSync('ed25519');
  assert.equal(spkiOf({ families: { frost: '' }, modulus: Buffer.from(publicKey.export({ format: 'jwk' }).x, 'base64url').toString('hex') }), encoded(publicKey));
});
