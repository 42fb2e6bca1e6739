// Tests the console's messages when people refuse, go back, lose a reply or choose the wrong file, in front of a mock node. It needs no ring.
import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { ada, canApprove, choose, look, node, open, page, ring, sees, visit } from './mock-page.js';
import { draftRelease } from './mock-release.js';
import { sha256 } from './mock-ring.js';
import { press } from './people.js';
import { stored } from './secrets.js';

const REASONS = ['Do not ship image nginx:latest: it is unpinned', 'request:digest: is what my terminal said (see ticket:ops-7: urgent)'];
const dialog = () => page.locator('dialog');
const mainText = () => page.locator('main').textContent();

// A page keeps the records that it has seen, so each test starts with a new one.
beforeEach(async () => {
  await page.goto('about:blank');
  await node.signIn(ada);
});

function end({ view }, state, reason = '') {
  Object.assign(view, { state, reason, missing: '', ended: Math.floor(Date.now() / 1000) - 300 });
  ring.changed();
}

/** Lets the page's next decision arrive, and loses its reply and all later ones until the returned function is called. */
async function loseReplies(arrived) {
  let lost = false;
  await page.route('**/api/host/*', async (route) => {
    const response = await route.fetch();
    if (!lost && ring.received.length > 0) {
      lost = true;
      arrived();
    }
    await (lost ? route.abort() : route.fulfill({ response }));
  });
  return () => page.unrouteAll({ behavior: 'ignoreErrors' });
}

test('a person’s text is whole on every page, and a node’s codes are left out', async () => {
  for (const text of REASONS) {
    ring.requests.clear();
    const asked = ring.ask('notes.txt', 'notes');
    asked.view.people.declined = [{ agent: 'ben', lasting: true, reason: text }, { agent: 'scanner', lasting: true, reason: 'agent:policy: redis:7: has:a: flaw' }];
    asked.view.missing = `waits for ada; pause:paused: ben paused the ring: "${text}"`;
    asked.steps = [['refused', 'ben', [], text], ['declined', 'scanner', [], 'agent:policy: redis:7: has:a: flaw']];
    async function requireWhole(counts) {
      for (const [path, count] of Object.entries(counts)) {
        await visit(path.replace('ID', asked.id));
        await sees(text);
        const shown = await mainText();
        assert.equal(shown.split(text).length - 1, count, shown);
        assert.match(shown, /redis:7: has:a: flaw/);
        assert.doesNotMatch(shown, /agent:policy|pause:paused/);
      }
    }
    await requireWhole({ inbox: 1, requests: 1, 'request/ID': 3, 'timeline/ID': 2 });
    for (const reason of [
      `ben vetoed it: ${text}`,
      `fewer than 3 devices can ever sign it: ${'cy declined (no), '.repeat(40)}ben declined (${text}), scanner declined (agent:policy: redis:7: has:a: flaw)`,
    ]) {
      end(asked, 'refused', reason);
      asked.steps[2] = ['failed', '', [], reason];
      await requireWhole({ 'request/ID': 3, 'timeline/ID': 4 });
    }
  }
});

test('Refuse says whether this refusal ends the request, also if that changes', async () => {
  ring.addApprover('cy');
  const asked = ring.ask('notes.txt', 'notes');
  await open(asked);
  await press(page, 'Refuse');
  await dialog().getByText('Your refusal is not a veto').waitFor();
  asked.view.people.declined = [{ agent: 'cy', lasting: true, reason: 'no' }];
  ring.changed();
  await dialog().getByText('Your refusal ends the request').waitFor();
  await look('last-refusal-dialog');
});

test('a request that has ended does not expire, and its document was not missing', async () => {
  const asked = ring.ask('notes.txt', 'notes');
  await open(asked);
  await sees(/expires in 24 hours/);
  end(asked, 'signed');
  await sees(/ended 5 minutes ago/);
  asked.content = undefined;
  await open(asked);
  assert.doesNotMatch(await mainText(), /expires|No document came/);
});

test('a failed comparison stays after going back, in another tab and after a reload, until a copy matches', async () => {
  const asked = ring.ask('notes.txt', 'notes');
  await open(asked);
  await choose(['other.txt', 'other']);
  await sees('This is not the document');
  await page.getByRole('main').getByRole('link', { name: 'Inbox', exact: true }).click();
  await sees('Needs you');
  await page.goBack();
  await sees('other.txt is not what the signature would cover');
  assert.equal(await canApprove(), false);

  const tab = await page.context().newPage();
  await tab.goto(`${node.url}#/request/${asked.id}`);
  await tab.getByText('You cannot approve while your comparison fails').waitFor();
  await tab.close();

  await page.reload();
  await node.signIn(ada, `#/request/${asked.id}`);
  await sees('Your last comparison failed');
  assert.equal(await canApprove(), false);
  await look('failed-comparison');
  await choose(['notes.txt', 'notes']);
  await sees('This is the document');
  await open(asked);
  assert.ok(await canApprove());
  assert.deepEqual(await stored(page), []);
});

test('so does a wrong digest, until it is forgotten', async () => {
  const asked = ring.ask('token', 'a', { form: 'digest', size: -1 });
  await open(asked);
  await page.getByLabel('Or enter the digest').fill(sha256('b'));
  await open(asked);
  await sees('This is not the digest');
  await press(page, 'Forget this comparison');
  await open(asked);
  await sees('first choose your copy');
});

test('a decision whose reply is lost is not reported as failed', async (t) => {
  const { answer } = ring;
  t.mock.method(ring, 'answer', async (target, posted) => {
    const reply = await answer.call(ring, target, posted);
    return posted.evidence ? { status: 504, code: 'timeout', detail: 'the coordinator took too long' } : reply;
  });
  await open(ring.ask('notes.txt', 'notes'));
  for (const [ask, confirm, outcome] of [
    ['Approve', 'Sign the approval', 'You approved this request'], ['Withdraw approval', 'Withdraw', 'last approval'], ['Refuse', 'Sign the refusal', 'You refused this request'],
  ]) {
    await press(page, ask);
    if (ask === 'Refuse') await page.getByLabel('Reason').fill('no');
    await press(page, confirm);
    await dialog().waitFor({ state: 'detached' });
    await sees(outcome);
  }
});

test('without any answer the dialog says that it cannot tell, and closes once it can', async () => {
  const asked = ring.ask('notes.txt', 'notes');
  const reconnect = await loseReplies(() => end(asked, 'signed'));
  try {
    await open(asked);
    await press(page, 'Approve');
    await press(page, 'Sign the approval');
    await dialog().getByText('may have been recorded').waitFor();
    await look('unanswered-dialog');
  } finally {
    await reconnect();
  }
  await dialog().waitFor({ state: 'detached' });
  await sees('You approved this request');
});

test('evidence that is too large, or fails, gets a sentence without codes or byte counts', async () => {
  const give = (label, buffer) => page.getByLabel(label).setInputFiles({ name: 'a', mimeType: 'text/plain', buffer: Buffer.from(buffer) });
  await visit('evidence');
  await page.route('**/api/evidence', (route) =>
    route.fulfill({ status: 413, json: { code: 'too-large', detail: 'a body needs a Content-Length of at most 4194304' } }), { times: 1 });
  for (const mebibytes of [9, 6]) {
    await give('Choose the evidence', 'x'.repeat(mebibytes << 20));
    await sees(`This file is too large to check here: ${mebibytes}.0 MiB`);
  }
  assert.doesNotMatch(await mainText(), /Content-Length/);
  for (const check of ['request:digest', 'evidence']) {
    ring.report = { good: false, check, detail: `${check}: the ${check.length} bytes differ` };
    await give('Choose the evidence', 'text');
    await sees(new RegExp(`^The ${check.length} bytes differ`));
  }

  const { id, view } = ring.ask('notes.txt', 'notes');
  ring.report = { good: true, ...view, documentChecked: false, evidence: { ...view, request: id, record: 1, released: view.accepted, devices: [] } };
  await give('Choose the document', 'notes');
  await sees('This document is not confirmed');
  assert.equal(await page.getByText('The evidence is valid', { exact: true }).count(), 0);
  await look('evidence-unconfirmed');
});

test('a release keeps its failed comparison, whichever part is linked', async () => {
  ring.addKeys();
  const [first, second] = draftRelease(ring, { release: [['NOTES.txt', 'notes']], code: [['app.exe', 'MZ\0']] }, {}).map((send) => send());
  await open(first);
  await choose(['NOTES.txt', 'notes'], ['app.exe', 'MZ\0other']);
  await sees('Not all copies match');
  await open(second);
  await sees('Not all copies match');
  await choose(['NOTES.txt', 'notes']);
  await sees('Add your copies of app.exe');
  await open(first);
  await sees('You cannot approve while your comparison fails');
  await choose(['NOTES.txt', 'notes'], ['app.exe', 'MZ\0']);
  await sees('Your copies match 2 of 2');
  assert.ok(await canApprove());
});

test('Approve says that it unlocks a locked key, even if the coordinator shows no offer', async () => {
  ring.lockKey('release');
  await open(ring.ask('notes.txt', 'notes'));
  assert.match(await page.locator('#approve-effect').textContent(), /also unlocks the share of key release/);
});
