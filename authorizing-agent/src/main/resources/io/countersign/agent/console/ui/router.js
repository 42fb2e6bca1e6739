// Shows the page that the address names after its "#", as in #/request/ID.
import { fill, h } from './dom.js';
import { button, empty, errorNotice, pageHead } from './parts.js';

/**
 * @template S the session
 * @typedef {object} Visit
 * @property {S} session
 * @property {string[]} params the parts of the address after the route's path
 * @property {AbortSignal} signal aborts when the page is left
 * @property {() => void} reload renders the page again
 */

/**
 * @template S the session
 * @typedef {object} Route
 * @property {string} path
 * @property {string} title
 * @property {string} [icon] puts the route in the navigation
 * @property {string} [parent] the path that the navigation marks for this route
 * @property {string} [tab] puts the route among the tabs of its navigation entry, with this label
 * @property {boolean} [approvers] hides the route from viewers
 * @property {(visit: Visit<S>) => Node | Promise<Node>} render
 */

/** @template S @param {Route<S>[]} routes @param {Route<S>} current */
function tabsOf(routes, current) {
  const section = routes.filter(({ tab, parent, path }) => tab && (parent ?? path) === (current.parent ?? current.path));
  return h('nav', { class: 'tabs', 'aria-label': 'Section' },
    section.map((route) => h('a', { href: `#/${route.path}`, 'aria-current': route === current ? 'page' : null }, route.tab)));
}

/**
 * Follows the address until `ended` aborts. The first route is the home page.
 * @template S
 * @param {Route<S>[]} routes
 * @param {S} session
 * @param {HTMLElement} outlet
 * @param {(path: string) => void} mark told which navigation entry is current
 * @param {AbortSignal} ended
 */
export function startRouter(routes, session, outlet, mark, ended) {
  let visit = new AbortController();

  async function show() {
    visit.abort();
    const { signal } = (visit = new AbortController());
    const [path, ...params] = location.hash.replace(/^#\/?/, '').split('/');
    const route = path ? routes.find((each) => each.path === path) : routes[0];
    const title = route?.title ?? 'Page not found';
    document.title = `${title} · Countersign`;
    mark(route?.parent ?? route?.path ?? '');
    const tabs = route?.tab && tabsOf(routes, route);
    fill(outlet, tabs, h('div', { class: 'loading' }, h('h1', { class: 'sr-only' }, title), 'Loading…'));
    let page;
    try {
      page = route
        ? await route.render({ session, params: params.map(decodeURIComponent), signal, reload: show })
        : [pageHead(title), empty('Your account has no page at this address', h('a', { href: '#/' }, 'Go to the start page'))];
    } catch (error) {
      page = [pageHead(title), errorNotice(error), h('div', {}, button('Try again', show))];
    }
    if (signal.aborted) return;
    fill(outlet, tabs, page);
    scrollTo(0, 0);
    outlet.querySelector('h1')?.focus({ preventScroll: true });
  }

  addEventListener('hashchange', () => {
    // A question about one page must not be answered in front of another.
    for (const open of document.querySelectorAll('dialog')) open.close();
    show();
  }, { signal: ended });
  ended.addEventListener('abort', () => visit.abort());
  show();
}
