import assert from 'node:assert/strict';
import { createHash, createPublicKey, verify } from 'node:crypto';
import { test } from 'node:test';

const CONSOLE = '../../../authorizing-agent/src/main/resources/io/countersign/agent/console';
const { makeKeys, openKeys, rewrap } = await import(`${CONSOLE}/core/keys.js`);
const { hashWords, suggestPassPhrase, weakness } = await import(`${CONSOLE}/core/words.js`);
const { qrCode } = await import(`${CONSOLE}/ui/qr.js`);

const RING = 'ab'.repeat(32);
const PHRASE = 'caf\u00e9 tulip anvil north';
const { card, bundle } = await makeKeys('ada', RING, PHRASE);

test('a bundle opens with any spelling of its pass phrase, and signs until it is closed', async () => {
  const opened = await openKeys(bundle, 'ada', `${PHRASE.normalize('NFD')} `);
  assert.equal(opened.ring, RING);
  const message = Uint8Array.of(1, 2, 3);
  const key = createPublicKey({ key: Buffer.from(card.userKey), format: 'der', type: 'spki' });
  assert.ok(verify('sha256', message, key, await opened.sign(message)));
  opened.close();
  await assert.rejects(opened.sign(message), /locked/);
});

test("another person's bundle, and one with too few or too many rounds, are refused", async () => {
  await assert.rejects(openKeys(bundle, 'ben', PHRASE), /does not open/);
  for (const rounds of [599_999, 2 ** 31]) {
    await assert.rejects(openKeys(JSON.stringify({ ...JSON.parse(bundle), rounds }), 'ada', PHRASE), { check: 'bundle' });
  }
});

test('a new pass phrase keeps the keys, and replaces the old one', async () => {
  const next = await rewrap(bundle, 'ada', PHRASE, 'another');
  assert.equal((await openKeys(next, 'ada', 'another')).serial, card.serial);
  await assert.rejects(openKeys(next, 'ada', PHRASE), /does not open/);
});

test('words are proquints', () => {
  assert.deepEqual(hashWords(Uint8Array.of(127, 0, 0, 1, 63, 84, 220, 193)), ['lusab', 'babad', 'gutih', 'tugad']);
});

test('guessable pass phrases are refused', () => {
  const weak = ['short one', 'a'.repeat(40), 'Password12345678', 'qwertyuiopasdfghjkl', 'margaret margaret 1', '1984-03-17 2011-09-02'];
  for (const phrase of weak) assert.notEqual(weakness(phrase, 'margaret'), '', phrase);
  for (const phrase of [PHRASE, 'k8#Vq2!xT9$mW4&z', '春の海ひねもすのたりのたりかな、菜の花や月は東に']) assert.equal(weakness(phrase, 'margaret'), '', phrase);
  assert.match(suggestPassPhrase(), /^[a-z]{5}( [a-z]{5}){4}$/);
});

test('QR codes equal those that an independent decoder has read', () => {
  const code = (length) => qrCode('otpauth://totp/x?secret=ABC'.padEnd(length, 'k7Q%'));
  const hash = (length) => createHash('sha256').update(JSON.stringify(code(length))).digest('hex').slice(0, 16);
  assert.deepEqual([133, 191, 321].map(hash), ['bb456d9e090ab7e5', '9b95403d34d2106f', '4fd6bfe356d2d991']);
  assert.equal(code(322), null);
});
