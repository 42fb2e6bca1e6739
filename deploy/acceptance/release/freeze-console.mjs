// A person in the web console, for freeze-library.sh: node freeze-console.mjs CORE URL NAME enrol LINK | new-keys | wrong-code | request FILE | certify FILE
// CORE is a copy of the release's console/core. It writes NAME.consent, NAME.totp and FILE.id; the pass phrase is "the pass phrase of NAME".
import { createHmac } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';

const [core, url, name, step, argument] = process.argv.slice(2);
const { Store } = await import(`${core}/store.js`);
const { Session } = await import(`${core}/session.js`);
const { makeKeys, openKeys, signEnrolment, wrapForConsent } = await import(`${core}/keys.js`);

const absoluteFetch = fetch;
globalThis.fetch = (path, options) => absoluteFetch(new URL(path, url), options);
const store = await Store.connect();
const passPhrase = `the pass phrase of ${name}`;

/** The RFC 6238 code of a base32 secret, so many steps of 30 seconds from now. */
function factor(secret, ahead) {
  const bits = Array.from(secret, (letter) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(letter).toString(2).padStart(5, '0'));
  const key = Buffer.from(bits.join('').match(/.{8}/g).map((byte) => parseInt(byte, 2)));
  const counter = (Math.floor(store.now() / 30) + ahead).toString(16).padStart(16, '0');
  const mac = createHmac('sha1', key).update(counter, 'hex').digest();
  return { kind: 'totp', response: String((mac.readUInt32BE(mac[19] & 15) & 0x7fffffff) % 1e6).padStart(6, '0') };
}

async function newKeys() {
  const { card, bundle } = await makeKeys(name, store.hello.ring, passPhrase);
  return { enrolment: await signEnrolment(card, store.hello.node, store.now()), bundle };
}

const signIn = (ahead) => store.call('sign-in', { name, challenge: '', factor: factor(readFileSync(`${name}.totp`, 'utf8').trim(), ahead) });

async function startSession() {
  const granted = await signIn(1);
  return Session.start(store, await openKeys(granted.bundle, name, passPhrase), granted);
}

if (step === 'enrol') {
  const invitation = argument.split('/')[2];
  const { enrolment, bundle } = await newKeys();
  const { consentPhrase, wrapped } = await wrapForConsent(bundle, enrolment);
  const { totpSecret } = await store.call('factor-setup', { token: invitation });
  await store.call('enrol', { invitation, enrolment, wrapped, factor: factor(totpSecret, 0) });
  writeFileSync(`${name}.consent`, `${consentPhrase}\n`);
  writeFileSync(`${name}.totp`, `${totpSecret}\n`);
} else if (step === 'new-keys') {
  const session = await startSession();
  await session.change('change-key-pair', await newKeys());
} else if (step === 'request') {
  const { FORMATS, ownRights, submit } = await import(`${core}/requesting.js`);
  const session = await startSession();
  const file = new File([readFileSync(argument)], argument);
  const { id } = await submit(session, { ...ownRights(session)[0], format: FORMATS.find((one) => one.name === 'sshsig'), file, note: '' }, {});
  writeFileSync(`${argument}.id`, `${id}\n`);
} else if (step === 'certify') {
  const { draftCertificate, requestersFor, submitDraft } = await import(`${core}/certificates.js`);
  const session = await startSession();
  const draft = await draftCertificate(session, { key: 'ca', profile: 'server' }, new File([readFileSync(argument)], argument));
  const id = await submitDraft(session, { requester: requestersFor(session, 'ca', 'x509')[0], key: 'ca', note: '' }, draft);
  writeFileSync(`${argument}.id`, `${id}\n`);
} else if (step === 'wrong-code') {
  const refusal = await signIn(100).catch((error) => error);
  if (refusal.code !== 'console:sign-in') throw new Error(`a wrong code was not refused as such: ${refusal}`);
} else {
  throw new Error(`there is no step ${step}`);
}
