// The components that all pages share. Their styles are in style/base.css.
import { withoutCodes } from '../core/codes.js';
import { announce, fill, h, s, safeText } from './dom.js';

/** @typedef {import('./dom.js').Child} Child */
/** @typedef {'ok' | 'warn' | 'bad' | 'info' | 'neutral'} Tone */

const CIRCLE = 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18';
/** @type {Record<string, string>} */
const ICONS = {
  logo: 'M17.5 7.5a7 7 0 1 0 .5 8.2M9 12l2.5 2.5L19 10',
  inbox: 'M3 13l3-8h12l3 8v6H3zm0 0h5l1 3h6l1-3h5',
  ring: `${CIRCLE}m0 6a3 3 0 1 0 0 6 3 3 0 0 0 0-6m0-6v6m2.6 4.5 5.2 3m-10.4-3-5.2 3`,
  pen: 'M4 20l1-5L16 4l4 4L9 19zM14 6l4 4m-4 10h6',
  list: 'M9 6h11M9 12h11M9 18h11M4 6h1m-1 6h1m-1 6h1',
  chart: 'M4 4v16h16M8 15l4-5 3 3 5-6',
  clock: `${CIRCLE}m0 4v5l3 2`,
  history: 'M4 12a8 8 0 1 0 3-6.2L4 8m0-4v4h4m4 0v4l3 2',
  shield: 'M12 3l8 3v6c0 4-3 7.5-8 9-5-1.5-8-5-8-9V6zm-3 9 2 2 4-4',
  certificate: 'M12 17H3V5h18v6M7 9h7m-7 4h3m8-1a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5m-2 4.5V21l2-1 2 1v-4.5',
  people: 'M9 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8M2 20c1-6 13-6 14 0m0-16c4 1 4 7 0 8m3 4q2 1 3 4',
  person: 'M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8M5 20c1-6 13-6 14 0',
  leave: 'M10 4H5v16h5m5-12 4 4-4 4m4-4H9',
  pause: `${CIRCLE}m-2 6v6m4-6v6`,
  ok: `${CIRCLE}m-4 9 3 3 5-6`,
  warn: 'M12 4l10 16H2zm0 6v4m0 3v.1',
  bad: `${CIRCLE}M9 9l6 6m0-6-6 6`,
  info: `${CIRCLE}m0 8v5m0-8v.1`,
};

let ids = 0;

/** @param {string} name */
export function icon(name) {
  return s('svg', { class: 'icon', viewBox: '0 0 24 24', 'aria-hidden': true }, s('path', { d: ICONS[name] ?? ICONS.info }));
}

/**
 * @param {Child} title
 * @param {Child} [subtitle]
 * @param {...Child} actions
 */
export function pageHead(title, subtitle, ...actions) {
  return h('div', { class: 'page-head' },
    h('div', {}, h('h1', { tabindex: -1 }, title), subtitle && h('p', { class: 'muted' }, subtitle)),
    actions.length > 0 && h('div', { class: 'row' }, ...actions));
}

/**
 * @param {Child} title
 * @param {...Child} children
 */
export function card(title, ...children) {
  return h('section', { class: 'card stack' }, title && h('h2', {}, title), ...children);
}

/**
 * @param {Child} text
 * @param {Tone} [tone]
 */
export function badge(text, tone = 'neutral') {
  return h('span', { class: `badge ${tone}` }, text);
}

/**
 * @param {Tone} tone
 * @param {Child} title
 * @param {...Child} children
 */
export function notice(tone, title, ...children) {
  return h('div', { class: `notice ${tone}`, role: tone === 'bad' ? 'alert' : null },
    icon(tone), h('div', {}, h('strong', {}, title), h('div', {}, ...children)));
}

/** @param {unknown} error */
export function errorNotice(error) {
  const text = withoutCodes((error instanceof Error && error.message) || String(error));
  return notice('bad', safeText(text.charAt(0).toUpperCase() + text.slice(1)));
}

/**
 * @param {Child} title
 * @param {...Child} children
 */
export function empty(title, ...children) {
  return h('div', { class: 'empty' }, icon('inbox'), h('strong', {}, title), h('div', { class: 'muted' }, ...children));
}

/**
 * Makes a table whose rows become blocks on a phone.
 * @param {string} caption for screen readers
 * @param {string[]} heads
 * @param {Child[][]} rows
 */
export function table(caption, heads, rows) {
  return h('table', {}, h('caption', { class: 'sr-only' }, caption),
    h('thead', {}, h('tr', {}, heads.map((head) => h('th', { scope: 'col' }, head)))),
    h('tbody', {}, rows.map((row) =>
      h('tr', {}, row.map((cell, column) => h('td', { 'data-label': heads[column] }, h('div', {}, cell)))))));
}

/** @param {readonly (readonly Child[] | null | undefined | false | '')[]} pairs labels and values; empty entries are skipped */
export function facts(pairs) {
  return h('dl', { class: 'facts' }, pairs.map((pair) => pair && h('div', {}, h('dt', {}, pair[0]), h('dd', {}, pair[1]))));
}

/**
 * @param {Child} label
 * @param {Child} value
 * @param {Child} [hint]
 */
export function stat(label, value, hint) {
  return h('div', { class: 'card stat' },
    h('span', { class: 'muted' }, label), h('strong', {}, value), hint && h('span', { class: 'muted small' }, hint));
}

/**
 * @param {Child} label
 * @param {HTMLElement} control
 * @param {Child} [hint]
 */
export function field(label, control, hint) {
  control.id ||= `field-${++ids}`;
  if (hint) control.setAttribute('aria-describedby', `${control.id}-hint`);
  return h('div', { class: 'field' }, h('label', { for: control.id }, label), control,
    hint && h('div', { id: `${control.id}-hint`, class: 'muted small' }, hint));
}

/**
 * Runs an action unless the control's last one is still running. The control keeps the focus.
 * @param {HTMLElement} control
 * @param {() => unknown} action
 * @param {(error: unknown) => unknown} failed
 */
async function run(control, action, failed) {
  if (control.classList.contains('busy')) return;
  control.classList.add('busy');
  control.setAttribute('aria-disabled', 'true');
  try {
    await action();
  } catch (error) {
    if (control.isConnected) failed(error);
  } finally {
    control.classList.remove('busy');
    control.removeAttribute('aria-disabled');
  }
}

/**
 * Makes a button. An error of its action appears in a dialog.
 * @param {Child} label
 * @param {() => unknown} action
 * @param {'primary' | 'danger' | 'quiet' | ''} [kind]
 */
export function button(label, action, kind = '') {
  const element = h('button', { type: 'button', class: kind }, label);
  element.onclick = () => run(element, action, (error) => dialog({ title: 'That did not work', body: errorNotice(error) }));
  return element;
}

/**
 * Makes a form. An error of its action appears above the submit button.
 * @param {Child} label of the submit button
 * @param {() => unknown} action
 * @param {...Child} children
 */
export function form(label, action, ...children) {
  const problem = h('div');
  const submit = h('button', { class: 'primary' }, label);
  const element = h('form', { class: 'stack' }, ...children, problem, h('div', { class: 'row actions' }, submit));
  element.onsubmit = (event) => {
    event.preventDefault();
    fill(problem);
    run(submit, action, (error) => fill(problem, errorNotice(error)));
  };
  return element;
}

/**
 * Shows a modal dialog. Without `confirm` it only informs. It stays open if `action` fails.
 * @param {{title: string, body: Child, confirm?: string, danger?: boolean, action?: () => unknown}} options
 * @returns {Promise<boolean>} true if it was confirmed and the action succeeded
 */
export function dialog({ title, body, confirm, danger, action }) {
  const id = `dialog-${++ids}`;
  const element = h('dialog', { 'aria-labelledby': id });
  const content = form(confirm ?? 'Close', async () => {
    await action?.();
    element.close('confirmed');
  }, h('h2', { id }, title), body);
  const submit = /** @type {HTMLElement} */ (content.querySelector('.actions:last-child > button'));
  if (danger) submit.className = 'primary danger';
  // An action that has started cannot be called back, so the dialog stays to show its outcome.
  const running = () => submit.classList.contains('busy');
  if (confirm) submit.before(button('Cancel', () => running() || element.close()));
  element.addEventListener('cancel', (event) => running() && event.preventDefault());
  document.body.append(fill(element, content));
  element.showModal();
  return new Promise((resolve) => {
    element.onclose = () => {
      element.remove();
      resolve(element.returnValue === 'confirmed');
    };
  });
}

/**
 * Has the browser download a file.
 * @param {File} file
 * @param {AbortSignal} signal frees its memory
 */
export function save(file, signal) {
  const link = Object.assign(h('a'), { href: URL.createObjectURL(file), download: file.name });
  signal.addEventListener('abort', () => URL.revokeObjectURL(link.href));
  link.click();
}

/**
 * Shows a value that people copy, such as a command.
 * @param {string} label
 * @param {string} text
 */
export function copyable(label, text) {
  const copy = button('Copy', async () => {
    await navigator.clipboard.writeText(text);
    fill(copy, 'Copied');
    announce('Copied');
  });
  copy.setAttribute('aria-label', `Copy the ${label}`);
  return h('div', { class: 'copyable' }, h('code', { 'data-value': label }, text), copy);
}
