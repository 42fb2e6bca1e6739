// Builds elements. Strings only ever become text nodes, so no value can turn into markup.

/** @typedef {Node | string | number | null | undefined | false} Leaf */
/** @typedef {Leaf | readonly (Leaf | readonly (Leaf | readonly Leaf[])[])[]} Child */
/** @typedef {Record<string, string | number | boolean | null | undefined | ((event: any) => unknown)>} Attributes */

/**
 * Replaces the children of an element.
 * @template {Element} E
 * @param {E} element
 * @param {...Child} children
 */
export function fill(element, ...children) {
  const leaves = /** @type {Leaf[]} */ (children.flat(4)).filter((leaf) => leaf || leaf === 0);
  element.replaceChildren(...leaves.map((leaf) => (leaf instanceof Node ? leaf : String(leaf))));
  return element;
}

/**
 * @template {Element} E
 * @param {E} element
 * @param {Attributes | null | undefined} attributes
 * @param {Child[]} children
 */
function build(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (typeof value === 'function') {
      element.addEventListener(name.slice(2), value);
    } else if (name.startsWith('on')) {
      throw new TypeError(`${name} must be a function`);
    } else if (name === 'href' && !/^(#|blob:|otpauth:)/.test(String(value))) {
      throw new TypeError('A link must stay within the page.');
    } else if (typeof value === 'boolean' && !name.startsWith('aria-')) {
      element.toggleAttribute(name, value);
    } else if (value !== null && value !== undefined) {
      element.setAttribute(name, String(value));
    }
  }
  return fill(element, ...children);
}

/**
 * Makes an HTML element. An attribute such as `onclick` takes a listener.
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Attributes | null} [attributes]
 * @param {...Child} children
 */
export function h(tag, attributes, ...children) {
  return build(document.createElement(tag), attributes, children);
}

/**
 * Makes an SVG element.
 * @template {keyof SVGElementTagNameMap} T
 * @param {T} tag
 * @param {Attributes | null} [attributes]
 * @param {...Child} children
 */
export function s(tag, attributes, ...children) {
  return build(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

/**
 * Links to another site, and shows the whole address. It opens a new tab, because leaving this one signs out.
 * @param {string} url
 */
export function externalLink(url) {
  if (!/^https:\/\/[!-~]+$/.test(url)) throw new TypeError('A link to another site must be a plain https address.');
  return Object.assign(h('a', { target: '_blank', rel: 'noopener noreferrer' }, url), { href: url });
}

const HIDDEN = /([\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]|(?! )\p{Zs})/u;

/**
 * Shows someone else's text. Control, invisible and bidirectional characters appear as their code
 * points, and the text's direction does not affect its surroundings.
 * @param {string} text
 * @param {{multiline?: boolean}} [options] `multiline` keeps line breaks and tabs
 */
export function safeText(text, { multiline = false } = {}) {
  const element = h('bdi', { class: multiline ? 'text lines' : 'text' });
  const parts = (multiline ? text.replaceAll('\r\n', '\n') : text).split(HIDDEN);
  parts.forEach((part, index) => {
    if (index % 2 === 1 && !(multiline && '\n\t'.includes(part))) {
      const code = (part.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
      element.append(h('span', { class: 'control' }, `U+${code}`));
    } else if (part) {
      element.append(part);
    }
  });
  return element;
}

const DATE_TIME = new Intl.DateTimeFormat('en-GB', {
  day: 'numeric', month: 'short', year: 'numeric', hour: '2-digit', minute: '2-digit', timeZoneName: 'short',
});

/** @param {number} seconds since the epoch */
export function dateTime(seconds) {
  return DATE_TIME.format(seconds * 1000);
}

/**
 * Rounds to one unit, such as "3 hours".
 * @param {number} seconds
 */
export function duration(seconds) {
  /** @type {[string, number][]} */
  const units = [['year', 31557600], ['day', 86400], ['hour', 3600], ['minute', 60]];
  const [unit, length] = units.find(([, each]) => seconds >= 2 * each || seconds === each) ?? ['second', 1];
  const count = Math.round(seconds / length);
  return `${count} ${unit}${count === 1 ? '' : 's'}`;
}

/**
 * Shows a time as "3 hours ago" or "in 3 hours", with the date as its title.
 * @param {number} seconds since the epoch
 */
export function time(seconds) {
  const ahead = seconds - Date.now() / 1000;
  const past = ahead > -60 ? 'just now' : `${duration(-ahead)} ago`;
  const datetime = new Date(seconds * 1000).toISOString();
  return h('time', { datetime, title: dateTime(seconds) }, ahead > 5 ? `in ${duration(ahead)}` : past);
}

/** @param {number} bytes */
export function size(bytes) {
  if (bytes < 1024) return `${bytes} ${bytes === 1 ? 'byte' : 'bytes'}`;
  const power = Math.min(4, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** power).toFixed(1)} ${'KMGT'[power - 1]}iB`;
}

/**
 * Has screen readers say a text.
 * @param {string} text
 */
export function announce(text) {
  document.getElementById('announcements')?.replaceChildren(text);
}
