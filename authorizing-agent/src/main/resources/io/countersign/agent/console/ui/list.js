// Live lists that leave the focus and the scroll position alone.

/**
 * Makes `items` the children of `parent`, and moves as few of them as possible.
 * @param {Element} parent
 * @param {Element[]} items
 */
export function arrange(parent, items) {
  const wanted = new Set(items);
  [...parent.children].filter((child) => !wanted.has(child)).forEach((child) => child.remove());
  let next = parent.firstElementChild;
  for (const item of items) {
    if (item === next) next = next.nextElementSibling;
    else parent.insertBefore(item, next);
  }
}

/**
 * Changes the page, then returns the focus to the element that had it, or else to a link to the same place,
 * to the nearest container that remains, or to the heading.
 * @param {() => unknown} change
 */
export function keepingFocus(change) {
  const focused = document.activeElement;
  const container = focused?.closest('section');
  change();
  if (!(focused instanceof HTMLElement) || focused === document.activeElement) return;
  const twin = [...document.links].find((link) => link.getAttribute('href') === focused.getAttribute('href'));
  const next = [focused, twin, container, document.querySelector('h1')].find((each) => each?.isConnected);
  if (next && next === container) next.tabIndex = -1;
  next?.focus({ preventScroll: true });
}
