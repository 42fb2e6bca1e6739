// Learns a person's secrets from inside their page, and searches for them.
import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';

const BUNDLE = 'countersign/console/bundle';

/**
 * Records the private keys that the page makes, and all that it encrypts. A sealed call hides its content
 * from the network log, but not from the node.
 */
export async function watchSecrets(person) {
  Object.assign(person, { keys: [], bundles: [], sealed: [] });
  await person.page.exposeFunction('observed', (label, base64) => {
    (label === 'pkcs8' ? person.keys : label.startsWith(BUNDLE) ? person.bundles : person.sealed).push(Buffer.from(base64, 'base64'));
  });
  await person.page.addInitScript(() => {
    if (!crypto.subtle) return;
    const bytes = (data) => (ArrayBuffer.isView(data) ? data : new Uint8Array(data));
    const report = (label, data) => window.observed(label, btoa(Array.from(bytes(data), (byte) => String.fromCharCode(byte)).join('')));
    const { encrypt, exportKey } = SubtleCrypto.prototype;
    SubtleCrypto.prototype.encrypt = function (algorithm, key, plain) {
      report(new TextDecoder().decode(algorithm.additionalData), plain);
      return encrypt.call(this, algorithm, key, plain);
    };
    SubtleCrypto.prototype.exportKey = async function (format, key) {
      const exported = await exportKey.call(this, format, key);
      if (format === 'pkcs8') report(format, exported);
      return exported;
    };
  });
}

/** Returns a secret as it is, in hex, and in base64 at each of the three alignments. */
function spellings(secret) {
  const encoded = [0, 1, 2].flatMap((skip) => ['base64', 'base64url'].map((form) => secret.subarray(skip).toString(form).slice(0, -4)));
  return [secret, secret.toString('hex'), secret.toString('hex').toUpperCase(), ...encoded];
}

/** Returns a function that names the person's secrets that some bytes contain. It is tried on their bundle before encryption. */
export function detector({ name, passPhrase, keys, bundles }) {
  const secrets = [[`the pass phrase of ${name}`, [...spellings(Buffer.from(passPhrase)), passPhrase.split(' ').at(-1)]]];
  for (const key of keys) {
    const { kty, d } = createPrivateKey({ key, format: 'der', type: 'pkcs8' }).export({ format: 'jwk' });
    secrets.push([`the ${kty} key of ${name}`, spellings(Buffer.from(d, 'base64url').subarray(0, 32))]);
  }
  const found = (bytes) => secrets.filter(([, forms]) => forms.some((form) => bytes.includes(form))).map(([what]) => what);
  assert.deepEqual(found(bundles[0]), [`the RSA key of ${name}`, `the EC key of ${name}`]);
  return found;
}

/** Returns whatever the page's origin has stored in the browser. */
export async function stored(page) {
  const items = await page.evaluate(async () => [
    ...Object.keys(localStorage), ...Object.keys(sessionStorage), ...(await caches.keys()),
    ...(await indexedDB.databases()).map((database) => database.name),
    ...(await navigator.serviceWorker.getRegistrations()).map((worker) => worker.scope),
  ]);
  return [...items, ...(await page.context().cookies()).map((cookie) => cookie.name)];
}
