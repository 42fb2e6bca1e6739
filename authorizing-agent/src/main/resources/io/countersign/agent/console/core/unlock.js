// A card's answers to the devices' unlock offers, as OwnHand.answers and UnlockOffer make them in Java.
import { enc, open, recipientKey, seal } from './box.js';
import { base64, base64url, fromBase64, fromHex, hex, sha256 } from './bytes.js';
import { contribute, readSharing, verifyCapsule } from './capsule.js';
import { CheckFailed, check } from './errors.js';
import { readVersioned, writeJson } from './json.js';
import { parseJws, verifyJws } from './jws.js';
import { toBytes } from './modular.js';

/** @import {Card} from './jws.js' */
/** @import {Ring} from './ring.js' */

const CHECK = 'unlock:offer';
const NO_PART = 'unlock:card';
const MOST_CARDS = 12;
const OFFER = {
  v: Number,
  group: {
    ring: String, device: String, key: String,
    keepers: { need: Number, cards: [{ name: String, agreement: String }] },
    sharing: {
      family: String, modulus: String, publicExponent: Number, t: Number, n: Number, epoch: Number,
      sigma: String, delta: String, shareBits: Number, dBits: Number, v: String,
      values: [[String]], rows: [String], pub: [String], chain: Array,
    },
    shares: [{ ephemeral: String, sealed: String }],
  },
  counter: Number,
  capsule: { value: String, proof: String },
  recipient: String,
};

/**
 * Answers the offers of the devices at which the person approves a verified request. Call it only once
 * they have decided to. One device's bad offer does not keep the others locked.
 * @param {object} approval
 * @param {Ring} approval.ring
 * @param {Card} approval.card
 * @param {string} approval.id of the request
 * @param {{key: string, purpose: string}} approval.request
 * @param {string[]} approval.devices at which the person is entitled
 * @param {Record<string, string>} approval.offers by device, from an untrusted source; empty for one that is down
 * @param {(fraction: number) => void} [approval.onProgress]
 * @returns {Promise<{words: string[], notes: string[]}>} the words to submit beside the approvals, and a
 *   sentence for each device that gets no answer
 */
export async function unlockAnswers({ ring, card, id, request, devices, offers, onProgress }) {
  const words = [];
  const notes = [];
  const asking = devices.filter((device) => Object.hasOwn(offers, device));
  for (const [done, device] of asking.entries()) {
    onProgress?.(done / asking.length);
    if (offers[device] === '') {
      notes.push(`${device} is down or still starting, so your approval cannot unlock its share. ` +
        'If the request needs it, approve again when it is back.');
      continue;
    }
    try {
      check(takesAnswers(ring, request), 'unlock:request', `this request may not open a share of key ${request.key}`);
      const answer = await answerOffer(await verifyOffer(ring, offers[device], device, request.key), card, id);
      words.push(`unlock:${base64url(writeJson({ device, answer }))}`);
    } catch (error) {
      if (!(error instanceof CheckFailed)) throw error;
      notes.push(error.check === NO_PART
        ? `Your key is newer than the lock of ${device}, so others must unlock it once. Your approval counts.`
        : `Warning: the unlock offer of ${device} is not valid and gets no answer. ` +
          `Tell your administrator: ${error.check}: ${error.message}`);
    }
  }
  return { words, notes };
}

/**
 * A grant opens nothing, and only an unlock request opens a key with `unlock = arming`.
 * @param {Ring} ring @param {{key: string, purpose: string}} request
 */
function takesAnswers(ring, { key, purpose }) {
  const arming = ring.policy.custody.keys.some((entry) => entry.name === key && entry.unlock === 'arming');
  return purpose === 'unlock' || !(purpose === 'grant' || arming);
}

/**
 * Verifies that an offer is that of this ring's unrevoked device for this key, and verifies its capsule.
 * @param {Ring} ring @param {string} text @param {string} device @param {string} key
 */
async function verifyOffer(ring, text, device, key) {
  const party = ring.parties('device').find((one) => one.name === device && !one.revoked);
  check(party, CHECK, 'it is not from a device in force');
  const jws = parseJws(text, 'unlock-offer', 1024 * 1024);
  await verifyJws(jws, party.key, CHECK);
  const { group, counter, capsule, ...offer } = readVersioned(CHECK, jws.payload, { 1: OFFER });
  check(hex(fromBase64(group.ring)) === ring.genesis && group.device === device && group.key === key,
    CHECK, `it is not the offer of ${device} for key ${key} of this ring`);
  const { need, cards } = group.keepers;
  check(need >= 2 && need <= cards.length && cards.length <= MOST_CARDS && group.shares.length === cards.length &&
    group.sharing.t === need && group.sharing.n === cards.length, CHECK, 'its cards do not match its sharing');
  const recipient = fromBase64(offer.recipient);
  check(await recipientKey(recipient).catch(() => null), CHECK, 'its recipient is not a P-256 key');
  check(Number.isSafeInteger(counter) && counter >= 0, CHECK, 'its counter is out of range');
  const sharing = await readSharing(group.sharing);
  const label = enc('trsa1/capsule', sharing.groupId, key, device, toBytes(BigInt(counter), 8));
  const proven = await verifyCapsule(sharing, fromBase64(capsule.value), fromBase64(capsule.proof), label);
  return { id: await sha256(jws.payload), group, sharing, capsule: proven, recipient };
}

/** @param {Awaited<ReturnType<typeof verifyOffer>>} offer @param {Card} card @param {string} request its id */
async function answerOffer({ id, group, sharing, capsule, recipient }, card, request) {
  /** @type {{name: string, agreement: string}[]} */
  const cards = group.keepers.cards;
  const index = cards.findIndex((one) => one.name === card.name);
  check(cards[index]?.agreement === base64(card.agreementKey), NO_PART, 'this card has no part in the lock');
  // The context keeps any other device from offering this share.
  const bound = enc('countersign/unlock-share', fromBase64(group.ring), group.device, group.key, sharing.keyId, card.name);
  const shares = await open(group.shares[index], card, await sha256(bound));
  check(shares?.length === sharing.colours.length * sharing.length, NO_PART, 'this card cannot open its share');
  try {
    const context = await sha256(enc('countersign/unlock-answer', fromHex(request), id, card.name));
    const parts = await contribute(sharing, capsule, index + 1, shares, context);
    return { agent: card.name, offer: base64(id), ...(await seal(recipient, context, parts, card)) };
  } finally {
    shares.fill(0);
  }
}
