// A card's contribution to opening a capsule, as Capsule and CapsuleOpening make it in Java.
import { concat, equal, random, sha256 } from './bytes.js';
import { check } from './errors.js';
import { enc } from './box.js';
import { inverse, power, powersOf, toBytes, toNumber } from './modular.js';

/** @import {Bytes} from './bytes.js' */

const E = 65537;
const ROUNDS = 8;
const CHALLENGE_BYTES = 2 * ROUNDS;
/** A proof's nonce and response are longer than a share: 32 bytes of challenge, 16 to hide. */
const SLACK_BYTES = 48;
const MAX_ANSWER_BYTES = 128 * 1024 - 16;

/**
 * The public data of a group key, as an offer has it.
 * @typedef {{family: string, modulus: string, publicExponent: number, t: number, n: number,
 *   epoch: number, sigma: string, delta: string, shareBits: number, dBits: number, v: string,
 *   values: string[][], rows: string[], pub: string[], chain: unknown[]}} SharingEntry
 * @typedef {Awaited<ReturnType<typeof readSharing>>} Sharing
 */

/**
 * Requires a newly dealt sharing of family `add` with consistent sizes, and computes its ids.
 * @param {SharingEntry} entry with n of at most 16
 */
export async function readSharing(entry) {
  const { t, n, rows, values, pub } = entry;
  check(entry.family === 'add' && entry.epoch === 0 && entry.chain.length === 0,
    'capsule:key', 'need a sharing of family add at epoch 0');
  const length = entry.modulus.length / 2;
  check([256, 384, 512].includes(length) && /^[89a-f][0-9a-f]*[13579bdf]$/.test(entry.modulus),
    'record', 'N must be odd, and have 2048, 3072 or 4096 bits');
  check(entry.publicExponent === E && entry.shareBits === 8 * length && entry.dBits === 8 * length + 8,
    'record', 'e must be 65537, and a share as long as N');
  check(entry.sigma === '1' && entry.delta === '1' && pub.every((one) => one === '0'),
    'record', 'the sharing is not newly dealt');
  const modulus = BigInt(`0x${entry.modulus}`);
  /** @param {string} hex */
  const element = (hex) => {
    check(/^[0-9a-f]+$/.test(hex) && hex.length === 2 * length, 'record', 'a value is malformed');
    check(hex < entry.modulus, 'record', 'a value exceeds N-1');
    return BigInt(`0x${hex}`);
  };
  check(
    rows.length * (2 * length + 32 + SLACK_BYTES) <= MAX_ANSWER_BYTES &&
      values.length === rows.length &&
      pub.length === rows.length &&
      values.every((row) => row.length === t),
    'record',
    'the number of rows or values is wrong',
  );
  const colours = rows.map((row) => [...row].map((digit) => '0123456789abcdef'.indexOf(digit)));
  check(isPerfect(colours, t, n), 'phf', 'the rows do not separate every set of cards');
  const v = element(entry.v);
  const verifiers = values.map((row) => row.map(element));
  /** @param {bigint} number */
  const bytes = (number) => toBytes(number, length);
  const keyId = await sha256(
    enc(
      ...['trsa1/key', 'add', bytes(modulus), E, n, t, 0, '1', '1', entry.shareBits, entry.dBits],
      bytes(v),
      enc(...verifiers.map((row) => enc(...row.map(bytes)))),
      enc(...colours.map((row) => Uint8Array.from(row))),
      enc(...pub),
    ),
  );
  const groupId = await sha256(enc('trsa1/aagroup', bytes(modulus), E));
  return { modulus, length, v, verifiers, colours, keyId, groupId, bytes };
}

/**
 * Returns true if, for any t of the n holders, some row gives each another colour.
 * @param {number[][]} rows
 * @param {number} t
 * @param {number} n
 */
function isPerfect(rows, t, n) {
  if (!rows.every((row) => row.length === n && row.every((one) => one >= 0 && one < t))) {
    return false;
  }
  for (let set = 0; set < 2 ** n; set++) {
    const holders = [...Array(n).keys()].filter((holder) => (set >> holder) & 1);
    const separates = (/** @type {number[]} */ row) =>
      new Set(holders.map((holder) => row[holder])).size === t;
    if (holders.length === t && !rows.some(separates)) return false;
  }
  return true;
}

/**
 * Verifies the Guillou-Quisquater proof that the capsule's maker knows its secret, for this label.
 * No share may be applied to a capsule without it.
 * @param {Sharing} sharing
 * @param {Bytes} value
 * @param {Bytes} proof
 * @param {Bytes} label
 * @returns {Promise<bigint>} the capsule
 */
export async function verifyCapsule({ modulus, length, bytes }, value, proof, label) {
  /** @param {boolean} holds */
  const require = (holds) =>
    check(holds, 'capsule:proof', "the capsule's proof does not verify for this key and label");
  require(value.length === length && proof.length === CHALLENGE_BYTES + ROUNDS * length);
  const capsule = toNumber(value);
  require(capsule > 1n && capsule < modulus - 1n);
  const reciprocal = inverse(capsule, modulus);
  // The product is a unit only if the capsule and every response are.
  let product = reciprocal;
  const commitments = Array.from({ length: ROUNDS }, (_, i) => {
    const challenge = toNumber(proof.subarray(2 * i, 2 * i + 2));
    const response = toNumber(proof.subarray(CHALLENGE_BYTES + i * length).subarray(0, length));
    require(response < modulus);
    product = (product * response) % modulus;
    const raised = power(response, BigInt(E), modulus);
    return bytes((raised * power(reciprocal, challenge, modulus)) % modulus);
  });
  require(inverse(product, modulus) !== 0n);
  const seed = await sha256(enc('trsa1/gq', bytes(modulus), E, value, label, ...commitments));
  const mask = await sha256(concat(seed, new Uint8Array(4))); // The first block of MGF1.
  require(equal(mask.subarray(0, CHALLENGE_BYTES), proof.subarray(0, CHALLENGE_BYTES)));
  return capsule;
}

/**
 * Computes `y = |C^2|^a` for each row, with a proof that a is the holder's share.
 *
 * The share is never an exponent: y is `h^(a+k) / h^k` for a fresh k that is 384 bits longer. Each
 * proof is verified before it leaves, which also checks the share.
 * @param {Sharing} sharing
 * @param {bigint} capsule from {@link verifyCapsule}
 * @param {number} holder from 1
 * @param {Bytes} shares one per row, each as long as the modulus
 * @param {Bytes} context binds the proofs to one request
 * @returns {Promise<Bytes>} y, c and z of each row; secret
 */
export async function contribute(sharing, capsule, holder, shares, context) {
  const { modulus, length, v, bytes } = sharing;
  /** @param {bigint} number */
  const signed = (number) => {
    const rest = number % modulus;
    return rest > modulus >> 1n ? modulus - rest : rest;
  };
  const long = length + SLACK_BYTES;
  const h = signed(capsule * capsule);
  const raiseH = powersOf(h, 8 * long + 1, modulus);
  await pause();
  const raiseV = powersOf(v, 8 * long, modulus);
  const parts = [];
  for (const [row, colours] of sharing.colours.entries()) {
    await pause();
    const colour = colours[holder - 1];
    const verifier = sharing.verifiers[row][colour];
    const secret = shares.subarray(row * length, (row + 1) * length);
    const share = toNumber(secret);
    const blind = toNumber(random(long));
    const y = signed(raiseH(share + blind) * inverse(raiseH(blind), modulus));
    const statement = enc(
      ...['trsa1/dleq', sharing.keyId, context, holder, row, colour, 0],
      ...[modulus, v, verifier, h, y].map(bytes),
    );
    let t1, t2, c, z;
    do {
      const r = await nonce(secret, statement, long);
      [t1, t2] = [signed(raiseV(r)), signed(raiseH(r))];
      c = toNumber(await sha256(concat(statement, enc(bytes(t1), bytes(t2)))));
      z = share * c + r;
    } while (z >> BigInt(8 * long) !== 0n);
    await pause();
    check(
      signed(raiseV(z)) === signed(t1 * power(verifier, c, modulus)) &&
        signed(raiseH(z)) === signed(t2 * power(y, c, modulus)),
      'unlock:offer',
      "the card's share does not match it",
    );
    parts.push(bytes(y), toBytes(c, 32), toBytes(z, long));
  }
  return concat(...parts);
}

/**
 * Derives a nonce from fresh random bytes, the share and the statement, so that a weak generator
 * alone does not reveal the share.
 * @param {Bytes} share
 * @param {Bytes} statement
 * @param {number} length in bytes
 */
async function nonce(share, statement, length) {
  const key = await crypto.subtle.importKey('raw', share, 'HKDF', false, ['deriveBits']);
  const info = await sha256(statement);
  const hkdf = { name: 'HKDF', hash: 'SHA-256', salt: random(32), info };
  return toNumber(new Uint8Array(await crypto.subtle.deriveBits(hkdf, key, 8 * length)));
}

/** Lets the page handle input and paint. A timer would be throttled in a hidden tab. */
function pause() {
  return new Promise((resume) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => resume(port1.close());
    port2.postMessage(0);
  });
}
