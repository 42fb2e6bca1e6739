// Hashes of documents. WebCrypto needs all input at once, so large files go through this SHA-2 (FIPS 180-4).
import { concat, hex } from './bytes.js';

/** @typedef {{onProgress?: (fraction: number) => void, signal?: AbortSignal}} Watch */

const AT_ONCE = 16 << 20;
/** Each file's digests by hash, since several keys may sign it. @type {WeakMap<Blob, Record<string, string>>} */
const digests = new WeakMap();
const PIECE = 1 << 20;

/** @param {string} algorithm such as `RSASSA-PSS-SHA384` */
export const hashOf = (algorithm) => (algorithm === 'Ed25519' ? 'SHA-512' : `SHA-${algorithm.slice(-3)}`);

/**
 * The first 64 fractional bits of the roots of the first primes, as high and low words.
 * @param {bigint} degree @param {number} count
 */
function roots(degree, count) {
  /** @type {bigint[]} */
  const primes = [];
  for (let n = 2n; primes.length < count; n++) if (primes.every((prime) => n % prime)) primes.push(n);
  return Int32Array.from(
    primes.flatMap((prime) => {
      let root = 0n;
      for (let bit = 1n << 67n; bit; bit >>= 1n) if ((root | bit) ** degree <= prime << (64n * degree)) root |= bit;
      return [root >> 32n, root].map((word) => Number(BigInt.asIntN(32, word)));
    }),
  );
}

/** Half of a 64-bit rotation to the right; of a 32-bit one if a and b are equal. @type {(a: number, b: number, n: number) => number} */
const rot = (a, b, n) => (a >>> n) | (b << (32 - n));

/** @typedef {(s: Int32Array, w: Int32Array, k: Int32Array) => void} Rounds they expand the block in w, and update s */

/** @type {Rounds} */
function rounds256(s, w, k) {
  let a = s[0], b = s[1], c = s[2], d = s[3], e = s[4], f = s[5], g = s[6], h = s[7];
  for (let i = 0; i < 64; i++) {
    if (i >= 16) {
      const x = w[i - 15], y = w[i - 2];
      w[i] = w[i - 16] + w[i - 7] + (rot(x, x, 7) ^ rot(x, x, 18) ^ (x >>> 3)) + (rot(y, y, 17) ^ rot(y, y, 19) ^ (y >>> 10));
    }
    const t1 = (h + (rot(e, e, 6) ^ rot(e, e, 11) ^ rot(e, e, 25)) + ((e & f) ^ (~e & g)) + k[2 * i] + w[i]) | 0;
    const t2 = ((rot(a, a, 2) ^ rot(a, a, 13) ^ rot(a, a, 22)) + ((a & b) ^ (a & c) ^ (b & c))) | 0;
    h = g; g = f; f = e; e = (d + t1) | 0; d = c; c = b; b = a; a = (t1 + t2) | 0;
  }
  s[0] += a; s[1] += b; s[2] += c; s[3] += d; s[4] += e; s[5] += f; s[6] += g; s[7] += h;
}

/** Stores a sum of high words and one of unsigned low words. @type {(to: Int32Array, at: number, high: number, low: number) => void} */
const put = (to, at, high, low) => {
  to[at] = high + ((low / 2 ** 32) | 0);
  to[at + 1] = low;
};

/** The working variables a to h start at index i, and slide down by one in each round. */
const v = new Int32Array(176);

/** @type {Rounds} */
function rounds512(s, w, k) {
  v.set(s, 160);
  for (let j = 0, i = 160; j < 160; j += 2, i -= 2) {
    if (j >= 32) {
      const x = w[j - 30], xl = w[j - 29], y = w[j - 4], yl = w[j - 3];
      put(w, j,
        w[j - 32] + w[j - 14] + (rot(x, xl, 1) ^ rot(x, xl, 8) ^ (x >>> 7)) + (rot(y, yl, 19) ^ rot(yl, y, 29) ^ (y >>> 6)),
        (w[j - 31] >>> 0) + (w[j - 13] >>> 0) + ((rot(xl, x, 1) ^ rot(xl, x, 8) ^ rot(xl, x, 7)) >>> 0) +
          ((rot(yl, y, 19) ^ rot(y, yl, 29) ^ rot(yl, y, 6)) >>> 0));
    }
    const a = v[i], al = v[i + 1], e = v[i + 8], el = v[i + 9];
    const high = v[i + 14] + (rot(e, el, 14) ^ rot(e, el, 18) ^ rot(el, e, 9)) + ((e & v[i + 10]) ^ (~e & v[i + 12])) + k[j] + w[j];
    const low = (v[i + 15] >>> 0) + ((rot(el, e, 14) ^ rot(el, e, 18) ^ rot(e, el, 9)) >>> 0) +
      (((el & v[i + 11]) ^ (~el & v[i + 13])) >>> 0) + (k[j + 1] >>> 0) + (w[j + 1] >>> 0);
    put(v, i + 6, v[i + 6] + high, (v[i + 7] >>> 0) + low);
    put(v, i - 2,
      high + (rot(a, al, 28) ^ rot(al, a, 2) ^ rot(al, a, 7)) + ((a & v[i + 2]) | (v[i + 4] & (a | v[i + 2]))),
      low + ((rot(al, a, 28) ^ rot(a, al, 2) ^ rot(a, al, 7)) >>> 0) + (((al & v[i + 3]) | (v[i + 5] & (al | v[i + 3]))) >>> 0));
  }
  for (let i = 0; i < 16; i += 2) put(s, i, s[i] + v[i], (s[i + 1] >>> 0) + (v[i + 1] >>> 0));
}

/** @type {{initial: Int32Array, k: Int32Array} | undefined} */
let constants;

/** Reads a file in constant memory. @param {Blob} file @param {Watch} [watch] */
export async function* piecesOf(file, { onProgress, signal } = {}) {
  for (let at = 0; at < file.size; at += PIECE) {
    signal?.throwIfAborted();
    yield new Uint8Array(await file.slice(at, at + PIECE).arrayBuffer());
    onProgress?.(Math.min(1, (at + PIECE) / file.size));
  }
}

/** Returns the digest in hex, and the number of bytes. @param {AsyncIterable<Uint8Array> | Uint8Array[]} pieces @param {string} hash */
export async function hashPieces(pieces, hash) {
  const [block, rounds] = hash === 'SHA-256' ? [64, rounds256] : [128, rounds512];
  const { initial, k } = (constants ??= { initial: roots(2n, 16), k: roots(3n, 80) });
  const s = (hash === 'SHA-384' ? initial.slice(16) : initial.slice(0, 16)).filter((_, i) => block === 128 || i % 2 === 0);
  const w = new Int32Array(160);
  let rest = new Uint8Array();
  let size = 0;
  /** @param {Uint8Array} piece */
  function take(piece) {
    const bytes = concat(rest, piece);
    const words = new DataView(bytes.buffer);
    let start = 0;
    for (; start + block <= bytes.length; start += block) {
      for (let i = 0; i < block / 4; i++) w[i] = words.getInt32(start + 4 * i);
      rounds(s, w, k);
    }
    rest = bytes.slice(start);
  }
  for await (const piece of pieces) {
    take(piece);
    size += piece.length;
  }
  const padding = new Uint8Array(1 + (-(rest.length + 1 + block / 8) & (block - 1)) + block / 8);
  padding[0] = 0x80;
  new DataView(padding.buffer).setBigUint64(padding.length - 8, BigInt(size) * 8n);
  take(padding);
  return { size, digest: Array.from(s, (word) => (word >>> 0).toString(16).padStart(8, '0')).join('').slice(0, Number(hash.slice(4)) / 4) };
}

/** Returns the digest in hex. @param {Blob} file of any size @param {string} hash such as `SHA-256` @param {Watch} [watch] */
export async function hashFile(file, hash, watch) {
  const known = digests.get(file) ?? {};
  digests.set(file, known);
  return known[hash] ??= file.size > AT_ONCE
    ? (await hashPieces(piecesOf(file, watch), hash)).digest
    : hex(new Uint8Array(await crypto.subtle.digest(hash, await file.arrayBuffer())));
}

/**
 * Returns true if the file is the document of a request or batch entry.
 * @param {Blob} file @param {{alg: string, digest: string, size: number}} wanted @param {Watch} [watch]
 */
export const isDocument = async (file, { alg, digest, size }, watch) =>
  (size === -1 || size === file.size) && (await hashFile(file, hashOf(alg), watch)) === digest;
