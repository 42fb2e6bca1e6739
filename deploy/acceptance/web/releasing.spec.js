// A release as one row, one sheet and one decision, in front of a mock node. It needs no ring.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeEach, test } from 'node:test';
import { ada, canApprove, choose, look, open, page, ring, sees, visit } from './mock-page.js';
import { JOB, draftRelease } from './mock-release.js';
import { altered, sha256 } from './mock-ring.js';
import { axe, chooseFolder, decide, press } from './people.js';

const TITLE = 'Release: acme/app, tag v2.4.0';
const FILES = { release: [['app-2.4.0.tar.gz', 'tar\0'], ['NOTES.txt', 'Uploads are <b>faster</b>.\n']], code: [['app.exe', 'MZ\0']] };
const OTHER = [['app.exe', 'MZ\0other']];
const PROGRAMS = [['app.exe', 'MZ\0arm', 'arm64'], ['app.exe', 'MZ\0x64', 'x64']];
const EXCHANGED = [['app.exe', 'MZ\0x64', 'arm64'], ['app.exe', 'MZ\0arm', 'x64']];
const MANY_KEYS = Array.from({ length: 16 }, (_, at) => `key-${at}`);

const release = (byKey = FILES, options = {}) => draftRelease(ring, byKey, options).map((send) => send());
const ids = (parts) => parts.map(({ id }) => id);
/** Returns the ids of the requests that were decided since the last call. */
const decided = () => [...new Set(ring.received.splice(0).map(({ request }) => request))];

/** Returns the inbox's rows, once all are verified. */
async function rows() {
  await visit('inbox');
  await page.getByRole('img', { name: 'Not verified yet' }).first().waitFor({ state: 'detached' });
  return page.locator('.requests li').allTextContents();
}

/** Writes files, given as for a release, and returns their folder. */
function tree(folder, files) {
  for (const [name, content, directory] of files) {
    mkdirSync(`${folder}/${directory}`, { recursive: true });
    writeFileSync(`${folder}/${directory}/${name}`, content);
  }
  return folder;
}

async function drop(...paths) {
  const devTools = await page.context().newCDPSession(page);
  const data = { items: [], files: paths.map((path) => resolve(path)), dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) await devTools.send('Input.dispatchDragEvent', { type, x: 300, y: 300, data });
}

async function requireOnFirstScreen(...selectors) {
  for (const selector of selectors) {
    assert.ok(await page.locator(selector).evaluate((element) => element.getBoundingClientRect().bottom + scrollY <= innerHeight), selector);
  }
}

const listed = () => page.locator('.entries > li > .row > strong').allTextContents();

beforeEach(() => ring.addKeys(MANY_KEYS));

test('a release is one row and one sheet, and one decision approves each part', async () => {
  const parts = release();
  // A sheet fetches the record with the keys.
  await open(parts[0]);
  for (const part of parts) ring.comment(part, 'Built it again');
  assert.deepEqual((await rows()).map((row) => row.startsWith(TITLE) && row.includes('Keys release, code')), [true]);
  await sees('1 request needs your decision');
  await look('release-inbox');
  await page.getByRole('link', { name: TITLE }).click();
  await page.getByRole('heading', { name: TITLE }).waitFor();
  assert.equal(await page.getByText('Built it again').count(), 1);
  await look('release-screen');
  await choose(...FILES.release, ...OTHER);
  await sees('These differ: app.exe');
  assert.equal(await canApprove(), false);

  for (const [key, files] of Object.entries(FILES)) {
    mkdirSync(`dist/${key}`, { recursive: true });
    for (const [name, content] of files) writeFileSync(`dist/${key}/${name}`, content);
  }
  await chooseFolder(page, 'dist');
  await sees('Your copies match 3 of 3');
  await sees('Uploads are <b>faster</b>.');
  assert.deepEqual(await axe(page), []);
  await look('release');
  await press(page, 'Approve');
  await look('release-dialog');
  await press(page, 'Sign the approval');
  await sees('You approved this release');
  assert.deepEqual(ring.received.map(({ seen }) => seen), Array(10).fill('matched'));
  assert.deepEqual(decided(), ids(parts));

  await press(page, 'Withdraw approval');
  await press(page, 'Withdraw');
  await page.locator('dialog').waitFor({ state: 'detached' });
  assert.deepEqual(decided(), ids(parts));
  await decide(ada, 'Wrong tag');
  assert.deepEqual(decided(), ids(parts));
});

test('a dropped folder is compared, however many files it has', async () => {
  const files = Array.from({ length: 120 }, (_, at) => [`${at}.bin`, `\0${at}`]);
  mkdirSync('dropped/inner', { recursive: true });
  for (const [name, content] of files) writeFileSync(`dropped/inner/${name}`, content);
  await open(release({ code: files })[0]);
  await drop('dropped');
  await sees('Your copies match 120 of 120');
});

test('signed paths start in a dropped folder, or beside several', async () => {
  await open(release({ code: PROGRAMS })[0]);
  await drop(tree('exchanged', EXCHANGED));
  await sees('These differ: arm64/app.exe, x64/app.exe');
  await drop(`${tree('programs', PROGRAMS)}/x64`);
  await sees('choose the folder at which those paths start');
  assert.equal(await canApprove(), false);
  await drop('programs/x64', 'programs/arm64');
  await sees('Your copies match 2 of 2');
});

test('without signed paths, a copy serves one file, and an ambiguous name is a warning', async () => {
  const [arm, x64] = PROGRAMS.map((file) => file.slice(0, 2));
  await open(release({ code: [x64, x64] })[0]);
  await chooseFolder(page, tree('programs', PROGRAMS));
  await sees('These differ: app.exe');
  await choose(x64);
  await sees('repeated unnoticed: app.exe');
  await open(release({ code: [x64, arm], release: [x64] })[0]);
  await chooseFolder(page, 'programs');
  await sees('Your copies match 3 of 3');
  await sees('unnoticed: arm64/app.exe, x64/app.exe');
});

test('of 1,000 files, the verdict is on the first screen, and exactly the exceptions are listed', async () => {
  const jars = Array.from({ length: 998 }, (_, at) => [`lib${at}-2.4.0.jar`, `\0${at}`, `org/acme/lib${at}/2.4.0`]);
  const parts = release({ release: jars, code: PROGRAMS });
  parts[0].review.warnings.push(...jars.map((_, at) => `entry ${at + 1}: a hash: check your own copy`).toSpliced(1, 1));
  await open(parts[0]);
  await sees('entries 1, 3 to 998: a hash');
  await chooseFolder(page, tree('programs', PROGRAMS));
  await sees('Add your copies of 998 entries');
  assert.equal((await listed()).length, 998);

  await chooseFolder(page, tree('maven', [...jars, ...EXCHANGED, jars[700].with(1, 'other')]));
  await sees('Not all copies match');
  assert.deepEqual(await listed(), ['org/acme/lib700/2.4.0/lib700-2.4.0.jar', 'arm64/app.exe', 'x64/app.exe']);
  assert.equal(await canApprove(), false);
  await look('release-three-differ');
  await requireOnFirstScreen('.summary', '.decision');
  assert.deepEqual(await axe(page), []);

  await chooseFolder(page, tree('maven', [...PROGRAMS, jars[700]]));
  await sees('Your copies match 1,000 of 1,000');
  assert.deepEqual(await listed(), []);
  assert.deepEqual(await page.locator('.summary td').allTextContents(), ['release', 'raw ', '998', 'All match', 'code', 'raw ', '2', 'All match']);
  await look('release-all-match-screen');
  await requireOnFirstScreen('.summary', '.decision');
  await page.getByText('Key code: 2 entries, matching').click();
  await sees('x64/app.exe');
});

test('16 keys sign files with long names', async () => {
  // With ALL_SIZES, each list has 1,000 entries and nearly 1 MiB.
  const files = Array.from({ length: process.env.ALL_SIZES ? 1000 : 5 }, (_, at) => [`${at}`.padStart(255, 'n'), `\0${at}`, 'd'.repeat(200)]);
  const parts = release(Object.fromEntries(MANY_KEYS.map((key) => [key, files])));
  await open(parts[0]);
  await chooseFolder(page, tree('long', files));
  await page.getByText(`Your copies match ${(16 * files.length).toLocaleString('en')} of`).waitFor({ timeout: 300_000 });
  await look('release-16-keys-screen');
  await requireOnFirstScreen('.summary .notice', '.decision');
  await decide(ada);
  assert.deepEqual(decided(), ids(parts));
});

test('nothing that arrives after the sheet was shown is approved with it', async () => {
  const drafts = draftRelease(ring, FILES);
  const parts = drafts.map((send) => send());
  await open(parts[0]);
  drafts[1]();
  drafts[1]({ files: OTHER });
  await decide(ada);
  assert.deepEqual(decided(), ids(parts));
});

test('a missing, swapped, repeated or forged part is named, hides no row, and leaves only refusal', async () => {
  for (const [second, fault] of [
    [() => {}, /part 2 of 2 is missing/i],
    [(send) => send({ files: OTHER }), /one of these was swapped: .*\(key code\)/],
    [(send) => [send(), send()], /part 2 of 2 is claimed by request/i],
    [(send) => send({ purpose: 'document' }), /part 2 of 2 is missing/i],
    [(send) => [send()].forEach((part) => (part.request = altered(part.request, { mode: 'serial' }))), /part 2 of 2 is missing/i],
    [(send) => send({ claims: { ...JOB, ref: 'refs/heads/test' } }), /claims to be part \d, but its requester, CI job/],
  ]) {
    ring.requests.clear();
    const drafts = draftRelease(ring, FILES);
    const first = drafts[0]();
    second(drafts[1]);
    assert.equal((await rows()).length, ring.requests.size);
    await sees(fault);
    await open(first);
    await sees(fault);
    assert.equal(await canApprove(), false);
  }
  await look('release-broken-screen');
  await decide(ada, 'Incomplete');
  assert.equal(decided().length, 1);
});

test('another job’s request with a part’s name keeps its row, and is not approved', async () => {
  const drafts = draftRelease(ring, FILES);
  const parts = drafts.map((send) => send());
  const foreign = drafts[1]({ files: OTHER, claims: { ...JOB, run_id: '8' } });
  assert.deepEqual((await rows()).map((row) => row.startsWith(TITLE)), [false, true]);
  await open(parts[1]);
  await sees(`Request ${foreign.id.slice(0, 12)} (key code) claims to be part 2`);
  await decide(ada);
  assert.deepEqual(decided(), ids(parts));
});

test('the link to another key’s part opens the person’s own parts', async () => {
  const [hidden, ...own] = release({ firmware: [['boot.img', 'boot']], ...FILES });
  assert.equal((await rows()).length, 1);
  await open(hidden);
  await sees('It does not cover key firmware');
  await choose(...FILES.release, ...FILES.code);
  await sees('Your copies match 3 of 3');
  await decide(ada);
  assert.deepEqual(decided(), ids(own));
});

test('a delegate decides the parts that the delegation covers', async () => {
  for (const [keys, from] of [[[], 0], [['code'], 1]]) {
    ring.requests.clear();
    const parts = release();
    for (const { view } of parts) Object.assign(view.people, { have: 0, approved: [] });
    ring.delegate(keys);
    await visit(`request/${parts[0].id}/ben`);
    await look('release-delegate-screen');
    await decide(ada, '', 'ben');
    assert.ok(ring.received.every(({ agent, via }) => agent === 'ben' && via.certificate));
    assert.deepEqual(decided(), ids(parts.slice(from)));
  }
});

test('after a partial failure, a repeat sends only the rest, at once or from the inbox', async (t) => {
  const { answer } = ring;
  let failing;
  t.mock.method(ring, 'answer', (target, posted) =>
    (target === `/v1/inbox/${failing}/approval` ? { status: 503, code: 'busy', detail: 'the coordinator is busy' } : answer.call(ring, target, posted)));
  for (const later of [false, true]) {
    ring.requests.clear();
    const [first, second] = release();
    failing = first.id;
    await open(first);
    await press(page, 'Approve');
    await press(page, 'Sign the approval');
    await page.getByRole('alert').getByText('Approved for key code, but not for key release. The coordinator is busy.').waitFor();
    assert.deepEqual(decided(), [second.id]);
    failing = '';
    if (later) {
      assert.equal((await rows()).length, 1);
      await sees('1 request needs your decision');
      await open(second);
      await sees('You approved the part for key code');
      await look('release-partial-screen');
      await press(page, 'Approve');
    }
    await press(page, 'Sign the approval');
    await sees('You approved this release');
    assert.deepEqual(decided(), [first.id]);
  }
});

test('one key that demands comparison holds up the whole approval', async () => {
  const parts = release();
  parts[1].review.needed = 'matched';
  await open(parts[0]);
  await sees('Key code counts your approval only if');
  assert.equal(await canApprove(), false);
});

test('a part whose list is missing is named, and is not approved with the others', async () => {
  const parts = release();
  parts[1].content = undefined;
  await open(parts[0]);
  await sees('No document came with the request for key code');
  await choose(...FILES.release);
  await sees('Your copies match 2 of 2');
  await sees('You cannot approve the part for key code');
  await press(page, 'Approve');
  await press(page, 'Sign the approval');
  await sees('You approved the part for key release');
  assert.deepEqual(decided(), [parts[0].id]);
});

test('a further round names the first, and the lines of a checksum list that were signed there', async () => {
  const first = release();
  for (const { view } of first) view.state = 'completed';
  const listed = [...FILES.release, ...OTHER, ['extra.sh', 'true']];
  const sums = ['SHA256SUMS', listed.map(([name, content]) => `${sha256(content)}  ./${name}\n`).join('')];
  const round = (options) => release({ release: [sums] }, { after: first[0].release, ...options })[0];
  await open(round());
  await sees(`follows release ${first[0].release.slice(0, 12)}: acme/app, tag v2.4.0, with keys release, code`);
  await choose(sums, ...listed, ...FILES.code);
  await sees('2 of 4 lines of SHA256SUMS are files signed in that round');
  assert.deepEqual(await page.getByText('is not verified').allTextContents(), ['Line 3 is not verified: ./app.exe', 'Line 4 is not verified: ./extra.sh']);
  assert.deepEqual(await axe(page), []);
  await look('release-round');

  first[0].view.state = 'refused';
  await open(round({ job: { ...JOB, run_id: '8', sha: '0'.repeat(40) } }));
  await choose(sums, ...listed);
  for (const text of ['0 of 4 lines', 'not completed for key release', 'another requester, repository or commit']) await sees(text);
  first[0].failure = { status: 500, code: 'internal', detail: 'the journal failed' };
  await open(round({ job: { ...JOB, run_id: '9' } }));
  await sees('The previous round cannot be read for key release');
  first[0].failure = { status: 404, code: 'unknown', detail: 'no such request' };
  await open(round({ job: { ...JOB, run_id: '10' } }));
  await sees('does not show you that round for key release');
  await open(round({ after: '0'.repeat(32) }));
  await sees('The previous round cannot be verified');
});
