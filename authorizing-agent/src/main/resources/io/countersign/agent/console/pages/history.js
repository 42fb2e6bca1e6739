// Shows the ring's records as changes, newest first. The node describes them; this page checks their hashes.
import { check } from '../core/errors.js';
import { dateTime, fill, h } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { badge, button, card, pageHead } from '../ui/parts.js';
import { changeList } from './document.js';

/** @typedef {{sequence: number, hash: string, changes: import('./document.js').Change[]}} Described */

/** @param {import('./routes.js').Visit} visit */
export async function historyPage({ session }) {
  const { ring } = session;
  const list = h('div', { class: 'stack' });
  const more = h('div');

  /** @param {Described} record */
  function entry({ sequence, hash, changes }) {
    const verified = ring.history[sequence];
    check(verified?.hash === hash, 'ring-record:sequence', `the node describes a record ${sequence} that is not the ring's`);
    return card(`Record ${sequence}`,
      h('div', { class: 'row muted' }, dateTime(verified.issued), sequence === ring.sequence && badge('In force', 'ok')),
      changeList(changes) || h('p', {}, sequence ? 'It changes nothing by itself.' : 'The ring was created.'),
      h('code', { class: 'muted small' }, hash));
  }

  /** @param {number} [before] */
  async function load(before) {
    /** @type {{current: number, records: Described[]}} */
    const { current, records } = await session.post('/api/history', { before, limit: 20 });
    for (let known = -1; known < ring.sequence && ring.sequence < current; ) {
      known = ring.sequence;
      for (const text of (await session.store('records', { from: known + 1 })).records) await ring.extend(text);
    }
    list.append(...records.map(entry));
    const oldest = records.at(-1)?.sequence ?? 0;
    keepingFocus(() => fill(more, oldest > 0 && button('Show older records', () => load(oldest))));
  }

  await load();
  return h('div', { class: 'stack' },
    pageHead('History', 'Every change to the ring is a record, signed with the admin key. This page has verified their chain.'), list, more);
}
