// Keeps a person from losing an unfinished enrolment by accident, and tells them how to go on if they do.

let kept = '';

/** @param {Event} event */
const ask = (event) => event.preventDefault();

/**
 * Has the browser ask before the page is left or reloaded.
 * @param {string} advice for the page after a reload. The browser's history keeps it, so it holds no secret
 */
export function guardPage(advice) {
  kept = advice;
  keepPage();
  addEventListener('beforeunload', ask);
}

/** Takes a link that was just followed out of the address, and stays on the guarded page. */
export function keepPage() {
  history.replaceState({ advice: kept }, '', location.pathname);
}

/** Ends the guard, and returns the advice of this page or of the one before a reload. @returns {string | undefined} */
export function releasePage() {
  const advice = history.state?.advice;
  if (advice) history.replaceState(null, '');
  removeEventListener('beforeunload', ask);
  return advice;
}
