// A QR code (ISO/IEC 18004) for short ASCII text: byte mode, error correction L, mask 0.

const VERSIONS = [
  { version: 6, blocks: 2, data: 68, check: 18, aligned: [6, 34] },
  { version: 8, blocks: 2, data: 97, check: 24, aligned: [6, 24, 42] },
  { version: 11, blocks: 4, data: 81, check: 20, aligned: [6, 30, 54] },
];
const FORMAT = 0b111011111000100;

/** Multiplies in GF(256). @param {number} a @param {number} b @returns {number} */
const times = (a, b) => b && (b & 1 ? a : 0) ^ times((a << 1) ^ (a & 128 ? 0x11d : 0), b >> 1);

/** Returns the Reed-Solomon check bytes. @param {number[]} block @param {number} length */
function checkBytes(block, length) {
  let generator = [1];
  for (let root = 1; generator.length <= length; root = times(root, 2)) {
    generator = [...generator, 0].map((term, i, all) => term ^ times(all[i - 1] ?? 0, root));
  }
  return block.reduce(
    (rest, byte) => rest.map((_, i) => (rest[i + 1] ?? 0) ^ times(generator[i + 1], byte ^ rest[0])),
    Array(length).fill(0));
}

/** @param {number} value @param {number} width */
const binary = (value, width = 8) => value.toString(2).padStart(width, '0');

/** @param {string} text @param {typeof VERSIONS[0]} layout */
function bitsOf(text, { version, blocks, data, check }) {
  const content = Array.from(text, (letter) => binary(letter.charCodeAt(0))).join('');
  const bits = `0100${binary(text.length, version < 10 ? 8 : 16)}${content}0000`.padEnd(blocks * data * 8, '1110110000010001');
  const parts = Array.from({ length: blocks }, (_, block) => {
    const bytes = Array.from({ length: data }, (_, i) => parseInt(bits.slice((block * data + i) * 8).slice(0, 8), 2));
    return [...bytes, ...checkBytes(bytes, check)];
  });
  return parts[0].flatMap((_, i) => parts.map((part) => binary(part[i]))).join('');
}

/**
 * @param {string} text
 * @returns {boolean[][] | null} rows of modules, true for dark; null if the text is too long
 */
export function qrCode(text) {
  const layout = VERSIONS.find(({ blocks, data }) => text.length + 3 <= blocks * data);
  if (!layout) return null;
  const { version, aligned } = layout;
  const size = 17 + 4 * version;
  /** @type {boolean[][]} */
  const rows = Array.from({ length: size }, () => Array(size));
  /** @param {number} x @param {number} y @param {number[]} rings dark or light, from the centre */
  const target = (x, y, rings) => rows.forEach((row, j) => {
    for (let i = 0; i < size; i++) {
      const ring = rings[Math.max(Math.abs(i - x), Math.abs(j - y))];
      if (ring !== undefined) row[i] = ring === 1;
    }
  });
  for (const [x, y] of [[3, 3], [size - 4, 3], [3, size - 4]]) target(x, y, [1, 1, 0, 1, 0]);
  for (const x of aligned) for (const y of aligned) if (rows[y][x] === undefined) target(x, y, [1, 0, 1]);
  for (let i = 8; i < size - 8; i++) rows[6][i] = rows[i][6] = i % 2 === 0;
  for (let i = 0; i < 15; i++) {
    const dark = ((FORMAT >> i) & 1) === 1;
    rows[i < 6 ? i : i < 8 ? i + 1 : size - 15 + i][8] = dark;
    rows[8][i < 8 ? size - 1 - i : i === 8 ? 7 : 14 - i] = dark;
  }
  rows[size - 8][8] = true;
  if (version >= 7) {
    let rest = version;
    for (let i = 0; i < 12; i++) rest = (rest << 1) ^ ((rest >> 11) * 0x1f25);
    for (let i = 0; i < 18; i++) {
      const [a, b] = [size - 11 + (i % 3), Math.floor(i / 3)];
      rows[a][b] = rows[b][a] = ((((version << 12) | rest) >> i) & 1) === 1;
    }
  }
  const bits = bitsOf(text, layout);
  for (let right = size - 1, at = 0, up = true; right > 0; right -= right === 8 ? 3 : 2, up = !up) {
    for (let step = 0; step < size; step++) {
      const y = up ? size - 1 - step : step;
      for (const x of [right, right - 1]) rows[y][x] ??= (bits[at++] === '1') !== ((x + y) % 2 === 0);
    }
  }
  return rows;
}
