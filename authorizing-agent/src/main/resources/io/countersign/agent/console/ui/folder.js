// Reads the files of a folder that a person chooses or drops, with those of its subfolders.
import { h } from './dom.js';
import { button } from './parts.js';

/** Gives a file its path below the chosen folder. @param {File} file @param {string[]} steps @returns {import('../core/pairing.js').Copy} */
const placed = (file, steps) => Object.assign(file, { path: steps.join('/') });

/** @param {(files: File[]) => unknown} take */
export function folderButton(take) {
  const input = h('input', { type: 'file', webkitdirectory: true });
  input.onchange = () => take([...(input.files ?? [])].map((file) => placed(file, file.webkitRelativePath.split('/').slice(1))));
  return button('Choose a folder', () => {
    input.value = '';
    input.click();
  });
}

/** @param {FileSystemEntry} entry @param {string[]} steps its path @returns {Promise<File[]>} */
async function filesUnder(entry, steps) {
  if (entry.isFile) return [placed(await new Promise((resolve, reject) => /** @type {FileSystemFileEntry} */ (entry).file(resolve, reject)), steps)];
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  const found = [];
  // Each call gives only some of the entries.
  for (;;) {
    const next = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (!next.length) return found.flat();
    for (const one of next) found.push(await filesUnder(one, [...steps, one.name]));
  }
}

/** Returns the dropped files. Call it during the event, after which the browser empties the transfer. @param {DataTransfer} transfer */
export async function droppedFiles({ items }) {
  const found = await Promise.all([...items].map((item) => {
    const entry = item.webkitGetAsEntry();
    // A single folder is the top of the tree. Several items are the contents of the top.
    return entry?.isDirectory ? filesUnder(entry, items.length > 1 ? [entry.name] : []) : item.getAsFile() ?? [];
  }));
  return found.flat();
}
