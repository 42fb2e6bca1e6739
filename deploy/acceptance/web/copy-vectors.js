// The requests, files and verdicts that CopyComparisonIT and DishonestRequesterIT froze.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

export function frozen(name) {
  const { cases: all, files } = JSON.parse(gunzipSync(readFileSync(new URL(`${name}-vectors.json.gz`, import.meta.url))));
  return {
    cases: all.map(({ wanted, ...rest }) =>
      ({ ...rest, wanted: { ...wanted, content: wanted.form === 'content' ? new Uint8Array(Buffer.from(wanted.content, 'base64')) : null } })),
    contentOf: (file) => Buffer.alloc(files[file].size, Buffer.from(files[file].unit, 'base64')),
  };
}

export const { cases, contentOf } = frozen('copy');
