// Words that people read aloud or remember.
import { concat, random, sha256, utf8 } from './bytes.js';

export const MIN_PASS_PHRASE = 15;
const RUNS = '01234567890 abcdefghijklmnopqrstuvwxyz qwertyuiop asdfghjkl zxcvbnm qwertz azerty';
const COMMON = /p[a4@]ss ?(w[o0]rd|phrase)|countersign|letmein|welcome|iloveyou|admin|correct.?horse.?battery.?staple/g;

/** One proquint for every two bytes, as in HashWords.java. @param {Uint8Array} bytes */
export function hashWords(bytes) {
  const [c, v] = ['bdfghjklmnprstvz', 'aiou'];
  return Array.from({ length: bytes.length / 2 }, (_, i) => {
    const bits = (bytes[2 * i] << 8) | bytes[2 * i + 1];
    return c[bits >> 12] + v[(bits >> 10) & 3] + c[(bits >> 6) & 15] + v[(bits >> 4) & 3] + c[bits & 15];
  });
}

/** The sixteen words of Enrolment.fingerprint(). @param {string} name @param {Uint8Array} userKey @param {Uint8Array} agreementKey */
export async function cardWords(name, userKey, agreementKey) {
  const fields = [utf8('countersign/enrolment'), utf8(name), userKey, agreementKey];
  return hashWords(await sha256(concat(...fields.flatMap((f) => [Uint8Array.of(0, 0, f.length >> 8, f.length), f]))));
}

/** Suggests a pass phrase of 80 random bits. */
export const suggestPassPhrase = () => hashWords(random(10)).join(' ');

/**
 * Returns why a pass phrase is too weak, or ''. Repeats, runs, common words and the name do not
 * count towards its length. This is a floor, and no proof of strength.
 * @param {string} passPhrase @param {string} name
 */
export function weakness(passPhrase, name) {
  const text = passPhrase.normalize('NFKC').trim().toLowerCase();
  if ([...text].length < MIN_PASS_PHRASE) return `Use at least ${MIN_PASS_PHRASE} characters, such as five unrelated words.`;
  const rest = [...text.replace(COMMON, '*').replaceAll(name, '*')];
  const seen = new Set();
  const fresh = rest.filter((_, i) => {
    const three = rest.slice(i, i + 3);
    const known = seen.has(three.join('')) || [three, three.toReversed()].some((run) => run.length > 2 && RUNS.includes(run.join('')));
    seen.add(three.join(''));
    return !known;
  });
  return fresh.length < (/^[\d\s./-]*$/.test(text) ? 24 : MIN_PASS_PHRASE - 1)
    ? 'That is too easy to guess. Add words, and avoid repeats, sequences and your name.'
    : '';
}
