// Strict JSON for signed objects: an unknown, missing or repeated field is an error, as in the nodes.
import { fromUtf8, utf8 } from './bytes.js';
import { CheckFailed, check } from './errors.js';

/**
 * `String`, `Number` (an integer), `Boolean`, `Object` (any content), `[shape]` for a list,
 * `{'*': shape}` for a map, or an object with the shape of each field.
 * @typedef {Function | unknown[] | Record<string, unknown>} Shape
 */

/** @param {unknown} value */
export const writeJson = (value) => utf8(JSON.stringify(value));

/**
 * @param {string} code the check to report
 * @param {Uint8Array | string} source
 * @param {Shape} [shape]
 * @returns {any}
 */
export function readJson(code, source, shape = Object) {
  const text = typeof source === 'string' ? source : fromUtf8(source);
  let value;
  let kept;
  try {
    value = JSON.parse(text);
    kept = countFields(value);
  } catch {
    throw new CheckFailed(code, 'not JSON');
  }
  // JSON.parse keeps only the last of two equal names. Each field has one colon outside strings.
  let written = 0;
  for (let i = 0, quoted = false; i < text.length; i++) {
    if (text[i] === '"') quoted = !quoted;
    else if (text[i] === '\\') i++;
    else if (!quoted && text[i] === ':') written++;
  }
  check(written === kept, code, 'a field is repeated');
  return shaped(code, value, shape);
}

/** @param {any} value @returns {number} */
function countFields(value) {
  if (typeof value !== 'object' || value === null) return 0;
  const inner = Object.values(value);
  return inner.reduce((sum, one) => sum + countFields(one), Array.isArray(value) ? 0 : inner.length);
}

/**
 * Returns the value if it has exactly this shape.
 * @param {string} code @param {any} value @param {any} shape a `Shape`
 * @returns {any}
 */
export function shaped(code, value, shape, path = 'the content') {
  const type = Array.isArray(shape) ? Array : typeof shape === 'function' ? shape : Object;
  const typed = value !== null && value !== undefined && Object.getPrototypeOf(value) === type.prototype;
  check(typed && (type !== Number || Number.isInteger(value)), code, `${path} is missing or of the wrong type`);
  if (Array.isArray(shape)) {
    for (const item of value) shaped(code, item, shape[0], `an entry of ${path}`);
  } else if (typeof shape !== 'function') {
    const fields = Object.keys('*' in shape ? value : shape);
    for (const field of fields) shaped(code, value[field], shape['*'] ?? shape[field], field.slice(0, 40));
    check(Object.keys(value).length === fields.length, code, `${path} has an unknown field`);
  }
  return value;
}

/** Returns the shapes of the optional fields that an object has. @param {string} code @param {Uint8Array} bytes @param {Record<string, Shape>} optional */
export function present(code, bytes, optional) {
  const value = readJson(code, bytes);
  return Object.fromEntries(Object.entries(optional).filter(([field]) => value[field] !== undefined));
}

/**
 * Reads an object whose field `v` chooses its shape.
 * @param {string} code @param {Uint8Array} bytes @param {Record<number, Shape>} shapes by version
 * @returns {any}
 */
export function readVersioned(code, bytes, shapes) {
  const value = readJson(code, bytes);
  const v = shaped(code, value.v, Number, 'v');
  check(v in shapes, code, `this page cannot read version ${v} here: ask your administrator to upgrade the node`);
  return shaped(code, value, shapes[v]);
}
