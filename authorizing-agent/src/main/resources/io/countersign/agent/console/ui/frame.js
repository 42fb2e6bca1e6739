// The two layouts: a single card before sign-in, and navigation beside the page after it.
import { fill, h, safeText } from './dom.js';
import { button, icon } from './parts.js';
import { startRouter } from './router.js';

/** @typedef {import('./dom.js').Child} Child */

/** @param {string} site */
const brand = (site) => h('div', { class: 'brand' }, icon('logo'),
  h('div', {}, h('strong', {}, 'Countersign'), site && h('span', { class: 'muted small' }, safeText(site))));

/** @param {Child} content */
function replacePage(content) {
  for (const open of document.querySelectorAll('dialog')) open.remove();
  return fill(/** @type {HTMLElement} */ (document.getElementById('app')), content);
}

/**
 * @param {{site?: string, title: string, above?: Child, below?: Child}} page
 * @param {...Child} children
 */
export function showGate({ site = '', title, above, below }, ...children) {
  document.title = `${title} · Countersign`;
  const heading = h('h1', { tabindex: -1 }, title);
  const page = replacePage(h('main', { class: 'gate' }, brand(site),
    h('div', { class: 'card stack' }, above, heading, ...children), below && h('p', { class: 'muted small' }, below)));
  scrollTo(0, 0);
  (/** @type {HTMLElement | null} */ (page.querySelector('input:not([hidden])')) ?? heading).focus({ preventScroll: true });
}

/**
 * @template {{name: string, ended: AbortSignal, end: (reason: string) => void}} S
 * @param {string} site
 * @param {import('./router.js').Route<S>[]} routes including one with the path `account`
 * @param {S} session
 * @param {{action?: Child, banner?: Child}} [extras] a button in the navigation, and what stands above every page
 */
export function showFrame(site, routes, session, { action, banner } = {}) {
  /** @param {string} path @param {string} symbol @param {Child} text */
  const link = (path, symbol, text) => h('a', { href: `#/${path}` }, icon(symbol), h('span', {}, text));
  const outlet = h('main', { class: 'stack', tabindex: -1 });
  const skip = button('Skip to the content', () => outlet.focus());
  skip.className = 'skip';
  const side = h('header', { class: 'side' }, skip, brand(site),
    h('nav', { 'aria-label': 'Pages' }, routes.map((route) => route.icon && link(route.path, route.icon, route.title))),
    h('div', { class: 'who' }, action,
      link('account', 'person', [h('span', { class: 'sr-only' }, 'Account of '), safeText(session.name)]),
      button([icon('leave'), h('span', {}, 'Sign out')], () => session.end('You have signed out.'), 'quiet')));
  replacePage(h('div', { class: 'frame' }, side, h('div', { class: 'frame-body stack' }, banner, outlet)));
  startRouter(routes, session, outlet, (path) => {
    for (const each of side.querySelectorAll('a')) {
      if (each.hash === `#/${path}`) each.setAttribute('aria-current', 'page');
      else each.removeAttribute('aria-current');
    }
  }, session.ended);
}

/**
 * Ends a session when the person leaves the page or does nothing. It compares clock times, because
 * timers stand still while a computer sleeps.
 * @param {{ended: AbortSignal, end: (reason: string) => void}} session
 * @param {number} minutes
 * @returns {() => void} ends the session now if its time is up
 */
export function lockWhenIdle(session, minutes) {
  let last = Date.now();
  const look = () => {
    if (Date.now() - last >= minutes * 60_000) session.end(`You were signed out after ${minutes} minutes without activity.`);
  };
  const options = { signal: session.ended, capture: true, passive: true };
  for (const type of ['pointerdown', 'keydown', 'wheel', 'drop']) {
    addEventListener(type, () => {
      look();
      last = Date.now();
    }, options);
  }
  addEventListener('visibilitychange', look, options);
  addEventListener('pagehide', () => session.end('You were signed out when you left the page.'), options);
  const timer = setInterval(look, 5000);
  session.ended.addEventListener('abort', () => clearInterval(timer));
  return look;
}
