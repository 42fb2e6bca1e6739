// Arithmetic modulo an RSA modulus. BigInt is not constant time, and its values cannot be wiped.
import { fromHex, hex } from './bytes.js';

const WINDOW = 5;

/** @param {Uint8Array} bytes big-endian, unsigned */
export function toNumber(bytes) {
  return BigInt(`0x0${hex(bytes)}`);
}

/**
 * @param {bigint} number must fit
 * @param {number} length in bytes
 */
export function toBytes(number, length) {
  return fromHex(number.toString(16).padStart(2 * length, '0'));
}

/**
 * Squares and multiplies. For short, public exponents only.
 * @param {bigint} base
 * @param {bigint} exponent not negative
 * @param {bigint} modulus
 */
export function power(base, exponent, modulus) {
  let result = 1n;
  for (const bit of exponent.toString(2)) {
    result = (result * result) % modulus;
    if (bit === '1') result = (result * base) % modulus;
  }
  return result;
}

/**
 * Prepares many powers of one base (Yao's method). Each takes the same sequence of
 * multiplications, whatever the exponent.
 * @param {bigint} base
 * @param {number} bits the length of the longest exponent
 * @param {bigint} modulus
 * @returns {(exponent: bigint) => bigint}
 */
export function powersOf(base, bits, modulus) {
  const radix = 2 ** WINDOW;
  const table = [base];
  while (table.length * WINDOW < bits) {
    let next = table[table.length - 1];
    for (let i = 0; i < WINDOW; i++) next = (next * next) % modulus;
    table.push(next);
  }
  return (exponent) => {
    const buckets = Array.from({ length: radix }, () => 1n);
    table.forEach((entry, i) => {
      const digit = Number(BigInt.asUintN(WINDOW, exponent >> BigInt(WINDOW * i)));
      buckets[digit] = (buckets[digit] * entry) % modulus;
    });
    let running = 1n;
    let result = 1n;
    for (let digit = radix - 1; digit > 0; digit--) {
      running = (running * buckets[digit]) % modulus;
      result = (result * running) % modulus;
    }
    return result;
  };
}

/**
 * Returns the inverse, or 0 if there is none.
 * @param {bigint} value
 * @param {bigint} modulus
 */
export function inverse(value, modulus) {
  let [a, b, x, y] = [modulus, value, 0n, 1n];
  while (b !== 0n) {
    const quotient = a / b;
    [a, b, x, y] = [b, a - quotient * b, y, x - quotient * y];
  }
  return a === 1n ? (x + modulus) % modulus : 0n;
}
