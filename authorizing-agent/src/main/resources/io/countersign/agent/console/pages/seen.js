// Shows how an approver checked a request's content: compared it with their own copy, read it in full, or neither. The text
// appears before they approve, and afterwards in history and evidence.
import { safeText } from '../ui/dom.js';
import { notice } from '../ui/parts.js';

/** @import {Seen} from '../core/seen.js' */

/** @type {Record<Seen, {label: string, tone: import('../ui/parts.js').Tone, title: string, text: string}>} */
const WORDS = {
  matched: {
    label: 'Compared with their own copy', tone: 'ok', title: 'Your copy matches',
    text: 'A copy from the requester’s own build shows only that the two are equal.',
  },
  shown: {
    label: 'Was shown the content', tone: 'info', title: 'You rely on what the sheet shows',
    text: 'It shows in full everything that you have not compared with a copy.',
  },
  nothing: {
    label: 'Compared nothing', tone: 'warn', title: 'Not compared',
    text: 'Nothing ties these bytes to a file that you checked, and the sheet does not show all that they mean.',
  },
};

/** Makes the notice of the last dialog. @param {Seen} seen @param {boolean} stated true if the approval will carry the statement */
export function seenNotice(seen, stated) {
  const { tone, title, text } = WORDS[seen];
  return notice(tone, title, text, stated && ' Your approval records what you saw.');
}

/** Returns rows for `facts`. Approvals without a statement are left out. @param {{name: string, seen?: Seen}[]} approvals */
export const seenFacts = (approvals) => Object.entries(WORDS).map(([level, { label }]) => {
  const names = new Set(approvals.filter(({ seen }) => seen === level).map(({ name }) => name));
  return names.size > 0 && [label, safeText([...names].join(', '))];
});
