// The real pages in a browser, in front of a mock node and a coordinator that lies. It needs no ring.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { canApprove, choose, open, page, ring, sees, visit } from './mock-page.js';
import { altered, described, sha256 } from './mock-ring.js';
import { axe, press } from './people.js';

// More than 50, so that the inbox and the sheet each hide some at first.
const AWKWARD = JSON.parse(readFileSync(new URL('../../../protocol/src/test/resources/awkward-strings.json', import.meta.url)));
const HIDDEN = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]|(?! )\p{Zs}/gu;
const SCRIPT = '<script>alert(1)</script><svg onload="alert(2)"><img src="/stolen" onerror="alert(3)">';

const isName = (text) => text && text.length <= 255 && !/[/\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u.test(text);
const spelled = (text) => text.replace(HIDDEN, (one) => `U+${one.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`);
const batchOf = (entries) => [JSON.stringify({ v: 1, entries: entries.map(([name, text]) => ({ ...described(name, text), content: '' })) }), { purpose: 'batch' }];

const pressAll = (name) => page.evaluate((label) => {
  for (let next; (next = [...document.querySelectorAll('main button:not([hidden])')].find((one) => one.textContent === label)); next.click()) {
    next.classList.remove('busy');
  }
}, name);

/** Requires each string as text in the matching elements, apart from the case of its first letter. */
async function requireText(selector, strings) {
  const shown = (await page.locator(selector).allTextContents()).join('\n');
  assert.deepEqual(strings.filter((text) => !shown.includes(spelled([...text].slice(1).join('')))), [], `${selector} has: ${shown.slice(0, 200)}`);
  assert.equal(await page.locator('main :is(script, img, iframe, object, embed, style, [style], [onload], [onerror])').count(), 0);
  const sideways = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth &&
    [...document.querySelectorAll('main *')].find((one) => one.getBoundingClientRect().right > innerWidth)?.outerHTML.slice(0, 200));
  assert.equal(sideways, false, `${page.url()} scrolls sideways: ${sideways}`);
}

test('awkward strings stay text in the inbox', async () => {
  AWKWARD.forEach((name) => ring.ask(name, 'text'));
  await visit('inbox');
  await pressAll('Show more');
  await requireText('.subject strong', AWKWARD);
});

test('awkward strings stay text on the sheet', async () => {
  const items = ['field', 'note'].flatMap((type) => AWKWARD.map((text) => ({ type, label: text, text })));
  const changes = AWKWARD.map((text) => ({ action: 'add', text, details: [text] }));
  const asked = ring.ask('<img src=x onerror=alert(1)>', 'text', {}, { kind: 'x509', title: SCRIPT, items, changes, warnings: AWKWARD });
  asked.view.people.declined = AWKWARD.map((reason) => ({ agent: 'ben', lasting: true, reason }));
  await open(asked);
  for (const place of ['dt', '.card:not(.claim) dd', '.card > .stack > .stack > p', '.changes strong', '.changes .muted', '.notice.warn li', '.claim dd', '.notice q']) {
    await requireText(place, AWKWARD);
  }
  assert.equal(await page.locator('h1').textContent(), `Document: sign ${asked.view.name}`);

  const lines = AWKWARD.filter((text) => !/[\0\t\n]/.test(text));
  await open(ring.ask('strings.txt', lines.join('\n')));
  await press(page, 'Show all');
  await requireText('.quoted', lines);

  const names = AWKWARD.filter(isName);
  await open(ring.ask('batch', ...batchOf(names.map((name) => [name, name]))));
  await page.getByText('not yet compared').click();
  await page.locator('.folded > * .entries').waitFor();
  await requireText('.entries strong', names);
});

test('awkward strings stay text on the read-only pages', async () => {
  ring.freeText = AWKWARD;
  const names = AWKWARD.filter((text) => text.includes('<')).slice(0, 50);
  const [{ id }] = names.map((name) => ring.ask(name, 'text'));
  for (const [path, places, strings = AWKWARD] of [
    ['ring', ['.notice', '.entries', 'td .small', 'td strong']], ['expiries', ['td strong']], ['authorities', ['td strong', 'td .small']],
    [`timeline/${id}`, ['.timeline strong', '.timeline div.muted']], ['requests', ['td a'], names], ['protections', ['h2', 'dd', 'li code']],
  ]) {
    await visit(path);
    for (const place of places) await requireText(place, strings);
  }
});

test('the page of protections shows each state, and the steps for what the ring lacks', async () => {
  await visit('protections');
  assert.deepEqual(await page.locator('main .badge').allTextContents(), ['Has', 'Lacks', 'Unknown']);
  assert.deepEqual(await page.locator('main li').allTextContents(), ['countersign key settings swa --unlock request, approved by the administrators']);
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/protections.png` });
});

test('a document with a script is shown as text, and downloads as an inert file', async (context) => {
  await open(ring.ask('invoice.html', SCRIPT));
  await requireText('.quoted', [SCRIPT]);
  if (process.env.FIREFOX) return context.skip("Playwright does not report Firefox's download of a blob");
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Download' }).click()]);
  assert.equal(download.suggestedFilename(), 'invoice.html.bin');
  assert.equal(readFileSync(await download.path(), 'utf8'), SCRIPT);
});

test('a name that imitates another gets a warning', async () => {
  await open(ring.ask('p\u0430yroll.txt', 'text'));
  await sees('mixes Latin and Cyrillic letters: p<U+0430>yroll.txt');
});

const LIES = {
  'the document': ['request:digest', (asked) => (asked.content = Buffer.from('pay 900'))],
  'the listed name': ['request:shown', (asked) => (asked.view.name = 'harmless.txt')],
  'the signed name': ['request:signature', (asked) => (asked.request = altered(asked.request, { name: (asked.view.name = 'harmless.txt') }))],
  'the note': ['request:signature', (asked) => (asked.request = altered(asked.request, { v: 2, note: 'harmless' }))],
  'the request for another': ['request:id', (asked) => (asked.request = ring.ask('order.txt', 'pay 900').request)],
  'the record': ['ring-record:signature', () => ring.records.push(altered(ring.nextRecord(), { issued: 2e9 }))],
};

for (const [what, [check, lie]] of Object.entries(LIES)) {
  test(`the sheet refuses if the coordinator changes ${what}`, async () => {
    const asked = ring.ask('order.txt', 'pay 100');
    await open(asked);
    assert.ok(await canApprove());
    await visit('expiries');
    lie(asked);
    await open(asked);
    assert.equal(await page.locator('h1').textContent(), 'This request failed a check');
    assert.equal(await page.locator('main code').first().textContent(), check);
    assert.equal(await page.locator('main button').count(), 0);
    assert.doesNotMatch(await page.locator('main').textContent(), /pay \d|harmless/);
  });
}

test('a lie that starts while the person confirms ends the sheet, and nothing is signed', async () => {
  const asked = ring.ask('order.txt', 'pay 100');
  await open(asked);
  await press(page, 'Approve');
  asked.view.name = 'harmless.txt';
  ring.changed();
  await sees('This request failed a check');
  assert.equal(await page.locator('dialog[open], main button').count(), 0);
  assert.deepEqual(ring.received, []);
});

test('the inbox marks an altered row, and keeps focus and position as requests arrive', async () => {
  const all = Array.from({ length: 40 }, (_, at) => ring.ask(`file-${at}.txt`, 'text'));
  all.at(-1).view.name = 'harmless.txt';
  await visit('inbox');
  await page.locator('li', { hasText: 'harmless.txt' }).getByText('Failed a check').waitFor();
  const row = page.getByRole('link', { name: 'file-10.txt' });
  await row.focus();
  const { y } = await row.boundingBox();
  ring.ask('late.txt', 'text');
  await page.getByText('late.txt').waitFor();
  assert.ok(await row.evaluate((link) => link === document.activeElement));
  assert.ok(Math.abs((await row.boundingBox()).y - y) < 2);
  await page.getByLabel('Filter the requests').fill('LATE release');
  await sees('Document: sign late.txt');
  assert.deepEqual(await page.locator('.subject strong').allTextContents(), ['Document: sign late.txt']);
});

test('a digest alone is approved only after a matching file, or the typed digest if it has no size', async () => {
  await open(ring.ask('big.iso', 'the image', { form: 'digest' }));
  assert.equal(await canApprove(), false);
  assert.equal(await page.getByLabel('Or enter the digest').count(), 0);
  await choose(['big.iso', 'the imago']);
  await sees('This is not the document');
  assert.equal(await canApprove(), false);
  await choose(['copy.iso', 'the image']);
  await sees('This is the document');
  assert.ok(await canApprove());

  await open(ring.ask('token', 'the image', { form: 'digest', size: -1 }));
  for (const [text, expected] of [['the imago', false], ['the image', true]]) {
    await page.getByLabel('Or enter the digest').fill(sha256(text).toUpperCase());
    assert.equal(await canApprove(), expected);
  }
});

test('a dropped file or a batch’s copy that differs stops the approval', async () => {
  await open(ring.ask('order.txt', 'pay 100'));
  await page.evaluate(() => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(['pay 900'], 'order.txt'));
    dispatchEvent(new DragEvent('drop', { dataTransfer }));
  });
  await sees('This is not the document');
  assert.equal(await canApprove(), false);

  await open(ring.ask('batch', ...batchOf([['a.zip', 'one'], ['b.zip', 'two']])));
  await choose(['a.zip', 'one'], ['b.zip', 'too']);
  await sees('Differs from your copy');
  assert.equal(await canApprove(), false);
  await choose(['b.zip', 'two']);
  await sees('Your copies match 2 of 2');
  assert.ok(await canApprove());
});

test('a person approves, withdraws and refuses by keyboard', async () => {
  const asked = ring.ask('order.txt', 'pay 100');
  await open(asked);
  for (const [action, confirm, then] of [
    ['Approve', 'Sign the approval', 'You approved this request'], ['Withdraw approval', 'Withdraw', /^Approve$/], ['Refuse', 'Sign the refusal', 'You refused this request'],
  ]) {
    await page.getByRole('button', { name: action, exact: true }).press('Enter');
    if (action === 'Refuse') await page.keyboard.type('wrong sum');
    await page.getByRole('button', { name: confirm, exact: true }).press('Enter');
    await page.locator('dialog').waitFor({ state: 'detached' });
    await sees(then);
    assert.ok(await page.evaluate(() => document.activeElement.closest('section') !== null), 'the focus is lost');
  }
  assert.deepEqual(ring.received.map(({ act = 'approve', reason }) => reason || act), [...Array(5).fill('approve'), 'withdraw', 'wrong sum']);
  assert.ok(ring.received.every(({ request, digest }) => request === asked.id && digest === sha256('pay 100')));
});

for (const [colorScheme, width] of [['light', 1280], ['dark', 360]]) {
  test(`axe-core finds nothing: ${colorScheme}, ${width} pixels wide`, async () => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    const rich = { kind: 'record', warnings: ['a warning'], cut: true, changes: [{ action: 'add', text: 'add cy', details: ['a detail'] }] };
    const sheets = [
      ring.ask('record', 'text', {}, rich), ring.ask('batch', ...batchOf([['a.zip', 'one']])),
      ring.ask('token', 'text', { form: 'digest', size: -1 }), Object.assign(ring.ask('altered', 'text'), { content: Buffer.from('other') }),
      ring.ask('notes.txt', 'text\u202e'),
    ];
    const paths = ['inbox', 'ring', 'requests', `timeline/${sheets[0].id}`, 'activity', 'authorities', 'expiries', 'protections', 'delegations', 'history', 'evidence'];
    for (const path of [...paths, ...sheets.map(({ id }) => `request/${id}`)]) {
      await visit(path);
      assert.deepEqual(await axe(page), [], path);
      await requireText('main', []);
    }
    await press(page, 'Approve');
    assert.deepEqual(await axe(page), []);
    await press(page, 'Cancel');
  });
}
