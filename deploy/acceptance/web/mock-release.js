// Asks a mock ring for a release, as `sign --list` does.
import { described, sha256 } from './mock-ring.js';

export const JOB = { ref: 'refs/tags/v2.4.0', sha: sha256('commit').slice(0, 40), run_id: '7' };

/**
 * Returns a function for each part, which sends it. Its argument may replace the part's `files`, the token's `claims`, or signed fields.
 * @param byKey for each key, the files as name, content and, if it is signed, directory
 */
export function draftRelease(ring, byKey, { after = '', job = JOB } = {}) {
  const notBefore = Math.floor(Date.now() / 1000) - 100;
  const terms = { v: 2, purpose: 'batch', requester: job ? 'pipeline' : 'build', notBefore, notAfter: notBefore + 85_000, note: 'Release 2.4' };
  const entryOf = ([name, text, directory]) => ({
    ...described(name, text), content: '',
    subject: directory && { name, size: Buffer.byteLength(text), sha256: sha256(text), format: 'raw', parameters: { directory } },
  });
  const listOf = (files) => JSON.stringify({ v: files[0][2] ? 2 : 1, entries: files.map(entryOf) });
  const parts = Object.entries(byKey);
  const lines = parts.map(([key, files]) => {
    const { alg, digest, size } = described('', listOf(files));
    return `${key} ${terms.requester} ${alg} ${digest} ${size} ${notBefore} ${terms.notAfter} ${job?.run_id ?? ''}\n`;
  });
  const id = sha256(`countersign/release\n${after}\n${lines.join('')}`).slice(0, 32);
  return parts.map(([key, own], at) => ({ files = own, claims = job, ...fields } = {}) => {
    const review = { kind: 'batch', title: 'a batch', warnings: [`${files.length} of the documents are given by name and digest only: check your own copies`] };
    const name = `release ${id} part ${at + 1} of ${parts.length}${after && ` after ${after}`}`;
    return Object.assign(ring.ask(name, listOf(files), { ...terms, key, ...fields }, review, claims), { release: id });
  });
}
