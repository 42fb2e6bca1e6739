// Remembers the requests whose comparison failed, so that opening a sheet again does not offer Approve.
// Open tabs share them in memory. To survive a reload, the history entry keeps the request's id, and nothing about the file.

const channel = new BroadcastChannel('countersign-mismatches');

/** By id, with the warning if this page has shown one. @type {Map<string, Node | null>} */
const failed = new Map(history.state?.mismatch ? [[history.state.mismatch, null]] : []);

channel.addEventListener('message', ({ data: { id, differs } }) => {
  if (!id) for (const known of failed.keys()) channel.postMessage({ id: known, differs: true });
  else if (differs) failed.set(id, failed.get(id) ?? null);
  else failed.delete(id);
});
// A message without an id asks the other tabs for theirs.
channel.postMessage({});

/** @param {string} id of a request or release @param {Node | null} warning */
export function rememberMismatch(id, warning) {
  failed.set(id, warning);
  if (history.state?.mismatch !== id) history.replaceState({ mismatch: id }, '');
  channel.postMessage({ id, differs: true });
}

/** @param {string} id */
export function forgetMismatch(id) {
  failed.delete(id);
  if (history.state?.mismatch === id) history.replaceState(null, '');
  channel.postMessage({ id, differs: false });
}

/** Returns the warning of a failed comparison, null if only its id is left, and otherwise undefined. @param {string} id */
export const mismatchOf = (id) => failed.get(id);
