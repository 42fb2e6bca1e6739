// What an OpenPGP signature of a document hashes: the data, then a trailer, as Trailer.java and ClearText.java write them.
import { concat, fromHex, hex } from './bytes.js';
import { hashOf } from './digest.js';
import { check } from './errors.js';

/** @typedef {{time: string, fingerprint: string}} Terms as a subject's parameters */

const TRAILER_BYTES = 41;
const TRAILER = /^040([01])[0-9a-f]{4}001d0502([0-9a-f]{8})162104([0-9a-f]{40})04ff00000023$/;
const LONGEST_LINE = 19_000;
/** Room for trailing blanks. */
const SLACK = 501;
const [TAB, LF, CR, SPACE] = [9, 10, 13, 32];

/** Reads the trailer at the end of signed bytes, if there is one. @param {Uint8Array} content */
export function trailerIn(content) {
  const [, type, time, fingerprint] = TRAILER.exec(hex(content.subarray(-TRAILER_BYTES))) ?? [];
  if (!type) return undefined;
  const parameters = { time: new Date(parseInt(time, 16) * 1000).toISOString().replace('.000', ''), fingerprint: fingerprint.toUpperCase() };
  return { format: type === '1' ? 'openpgp-clear' : 'openpgp', parameters };
}

/** Returns true if signed bytes end as any counted trailer does, as in ForeignTrailer.java. @param {Blob} signed */
export const endsInTrailer = async (signed) => /(0[46]ff|05ff00000000)000[01]....$/.test(hex(new Uint8Array(await signed.slice(-10).arrayBuffer())));

/** @param {Terms} terms @param {string} alg @param {boolean} clear true for a cleartext signature */
export function trailerOf({ time, fingerprint }, alg, clear) {
  const seconds = (Date.parse(time) / 1000).toString(16).padStart(8, '0');
  const algorithms = (alg === 'Ed25519' ? '16' : '01') + { 'SHA-256': '08', 'SHA-384': '09', 'SHA-512': '0a' }[hashOf(alg)];
  return fromHex(`040${Number(clear)}${algorithms}001d0502${seconds}162104${fingerprint.toLowerCase()}04ff00000023`);
}

/**
 * Yields the lines without trailing blanks, joined by CR LF.
 * @param {AsyncIterable<Uint8Array>} pieces
 * @throws {import('./errors.js').CheckFailed} for text that verifiers would hash in different ways
 */
export async function* clearText(pieces) {
  let first = true;
  /** @param {Uint8Array} lines each with its LF */
  function canonical(lines) {
    const out = new Uint8Array(2 * lines.length + 1);
    let length = 0;
    for (let start = 0, next; start < lines.length; start = next + 1, first = false) {
      let end = (next = lines.indexOf(LF, start));
      while (end > start && (lines[end - 1] === SPACE || lines[end - 1] === TAB || lines[end - 1] === CR)) end--;
      if (!first) {
        out[length++] = CR;
        out[length++] = LF;
      }
      let fit = end - start <= LONGEST_LINE;
      for (let at = start; at < end; at++) {
        const byte = (out[length++] = lines[at]);
        if (byte === 0 || byte === CR) fit = false;
      }
      check(fit, 'text', 'a cleartext signature cannot cover it');
    }
    return out.subarray(0, length);
  }
  let rest = new Uint8Array();
  for await (const piece of pieces) {
    const bytes = concat(rest, piece);
    const end = bytes.lastIndexOf(LF) + 1;
    yield canonical(bytes.subarray(0, end));
    rest = bytes.slice(end);
    check(rest.length <= LONGEST_LINE + SLACK, 'text', 'a cleartext signature cannot cover it');
  }
  if (rest.length) yield canonical(concat(rest, Uint8Array.of(LF)));
}
