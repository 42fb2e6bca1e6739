// Reads the files of a folder that a person chooses or drops, with those of its subfolders.
import { h } from './dom.js';
import { button } from './parts.js';

/** @param {(files: File[]) => unknown} take */
export function folderButton(take) {
  const input = h('input', { type: 'file', webkitdirectory: true });
  input.onchange = () => take([...(input.files ?? [])]);
  return button('Choose a folder', () => {
    input.value = '';
    input.click();
  });
}

/** @param {FileSystemEntry} entry @returns {Promise<File[]>} */
async function filesUnder(entry) {
  if (entry.isFile) return [await new Promise((resolve, reject) => /** @type {FileSystemFileEntry} */ (entry).file(resolve, reject))];
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  const found = [];
  // Each call gives only some of the entries.
  for (;;) {
    const next = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (!next.length) return found.flat();
    for (const one of next) found.push(await filesUnder(one));
  }
}

/** Returns the dropped files. Call it during the event, after which the browser empties the transfer. @param {DataTransfer} transfer */
export async function droppedFiles({ items }) {
  const found = await Promise.all([...items].map((item) => {
    const entry = item.webkitGetAsEntry();
    return entry?.isDirectory ? filesUnder(entry) : item.getAsFile() ?? [];
  }));
  return found.flat();
}
