import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { HEAD, line } from '../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/csv.js';

// The vectors of Java's HistoryCsvTest.
const { entry, csv, cells } = JSON.parse(readFileSync(new URL('../../../coordinator/src/test/resources/history-csv.json', import.meta.url), 'utf8'));

test('an entry is written as in Java', () => {
  assert.equal(HEAD + line(entry), csv);
});

test('text stays text in a spreadsheet', () => {
  for (const [text, cell] of cells) assert.ok(line({ ...entry, underKind: 'batch', file: undefined, reason: text }).endsWith(`,${cell},"di","","",,"",""\r\n`), cell);
});
