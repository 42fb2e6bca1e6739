import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as bytes from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/bytes.js';
import { readJson } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/json.js';

test('encodings agree with Node', () => {
  for (const length of [0, 1, 2, 3, 4, 8191, 8192, 8193, 70_000]) {
    const data = new Uint8Array(length).map((_, i) => i * 151 + 250);
    for (const [form, read] of Object.entries({ hex: 'fromHex', base64: 'fromBase64', base64url: 'fromBase64url' })) {
      const text = Buffer.from(data).toString(form);
      assert.equal(bytes[form](data), text);
      assert.deepEqual(bytes[read](text), data);
    }
  }
});

test('bytes have one spelling', () => {
  for (const text of ['QR', 'QQ==', 'Q', 'Q Q', '+/8', 'QQ\n']) {
    assert.throws(() => bytes.fromBase64url(text), { check: 'encoding' }, text);
  }
  for (const text of ['a', 'AB', '0x', '-1']) assert.throws(() => bytes.fromHex(text), { check: 'encoding' }, text);
});

test('JSON is read strictly', () => {
  const shape = { a: Number, b: [{ '*': String }] };
  assert.deepEqual(readJson('x', '{"a":1,"b":[{"c:":"\\":\\\\"}]}', shape), { a: 1, b: [{ 'c:': '":\\' }] });
  for (const text of [
    '{"a":1,"a":2,"b":[]}',
    '{"a":1,"\\u0061":2,"b":[]}',
    '{"a":1,"b":[{"c":"","c":""}]}',
    '{"a":1,"b":[],"__proto__":{}}',
    '{"a":1}',
    '{"a":"1","b":[]}',
    '{"a":1.5,"b":[]}',
    '{"a":null,"b":[]}',
    '{"a":1,"b":[[]]}',
    '{"a":1,"b":[]}x',
    '\ufeff{"a":1,"b":[]}',
    '['.repeat(100_000) + ']'.repeat(100_000),
  ]) {
    assert.throws(() => readJson('x', bytes.utf8(text), shape), { check: 'x' }, text.slice(0, 40));
  }
});
