// Saves all matches of a search as CSV or JSON.
import { announce, fill, h } from '../ui/dom.js';
import { button, save } from '../ui/parts.js';

/**
 * Makes both buttons and their progress. Nothing is saved if a page fails.
 * @template T
 * @param {{noun: string, owner: string, head: string, line: (row: T) => string, pages: () => AsyncIterable<T[]>}} search
 *   `noun` and `owner` name the file; `head` and `line` write CSV
 * @param {AbortSignal} signal
 */
export function exportButtons({ noun, owner, head, line, pages }, signal) {
  const progress = h('span', { class: 'muted small' });

  /** @param {'csv' | 'json'} format */
  async function write(format) {
    const csv = format === 'csv';
    /** @type {BlobPart[]} */
    const parts = [csv ? head : `{"${noun}s": [\n`];
    let count = 0;
    const counted = () => `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
    try {
      for await (const rows of pages()) {
        parts.push(new Blob(rows.map((row, at) => (csv ? line(row) : `${count + at ? ',' : ' '}${JSON.stringify(row)}\n`))));
        count += rows.length;
        fill(progress, `${counted()} so far`);
      }
    } finally {
      fill(progress);
    }
    save(new File([...parts, csv ? '' : '], "next": ""}\n'], `${noun}s-of-${owner}.${format}`, { type: 'application/octet-stream' }), signal);
    fill(progress, `Exported ${counted()}`);
    announce(`Exported ${counted()}`);
  }

  return [button('Export CSV', () => write('csv')), button('Export JSON', () => write('json')), progress];
}
