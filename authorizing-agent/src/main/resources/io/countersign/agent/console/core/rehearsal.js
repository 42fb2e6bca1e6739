// A card's proof of its two keys in a rehearsal, as CardProof makes it in Java. It approves nothing.
import { enc, open } from './box.js';
import { base64, concat, fromBase64, fromHex, sha256 } from './bytes.js';
import { check } from './errors.js';
import { shaped } from './json.js';

const TARGET = '/v1/inbox/rehearsal';
const QUESTION = { party: String, challenge: String, keyId: String, ephemeral: String, sealed: String };

/** @typedef {{ring: import('./ring.js').Ring, card: import('./jws.js').Card, calls: import('./calls.js').Calls}} Person */

/**
 * Returns the questions of rehearsals that wait for the person.
 * @param {Person} person
 * @returns {Promise<unknown[]>}
 */
export const waitingRehearsals = async ({ calls }) => (await calls.json(TARGET)).questions;

/** @param {Person} person @param {unknown} asked one of `waitingRehearsals` */
export async function answerRehearsal({ ring, card, calls }, asked) {
  const question = shaped('rehearsal', asked, QUESTION);
  const challenge = fromBase64(question.challenge);
  check(question.party === card.name && challenge.length === 32 && question.keyId === '',
    'rehearsal', 'the question is not one for this card');
  const statement = enc('countersign/rehearsal', fromHex(ring.genesis), card.name, challenge, '');
  const secret = question.sealed === '' ? '' : await open(question, card, await sha256(statement));
  const outcome = secret === null
    ? { state: 'failed', detail: 'its agreement key is not the enrolled one', signature: '' }
    : { state: 'proved', detail: '', signature: base64(await card.sign(concat(statement, enc(secret)))) };
  await calls.bytes(TARGET, JSON.stringify({ party: card.name, challenge: question.challenge, proof: '', ...outcome }));
  check(secret !== null, 'rehearsal', `${outcome.detail}: tell your administrator`);
}
