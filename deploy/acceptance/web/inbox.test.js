import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { answer, core, expected, history, inputs, payload, problem, scene, tampered } from './vectors.js';

const { Calls, sealedSend } = await core('calls');
const { signStatement } = await core('delegation');
const { NotAllowed } = await core('errors');
const { signJws } = await core('jws');

/** The page names the faulty batch or grant, where a node reports any wrong content. */
const OWN_CODES = { 'a batch with a wrong entry': 'request:digest', 'a grant for another requester': 'grant' };

for (const [name, { act }] of Object.entries(inputs.decisions)) {
  test(`as in Java: ${name}`, async () => {
    const { id, inbox, mock } = await scene(name);
    const decided = inbox.open(id).then((opened) => inbox[act](opened, act === 'approve' ? { validFor: 600, comment: opened.request.note, seen: 'matched' } : 'falsche Größe'));
    assert.deepEqual(await decided.then(() => mock.received, (e) => e.check ?? e), OWN_CODES[name] ?? expected[name]);
    if (typeof expected[name] === 'string') assert.deepEqual(mock.received, []);
  });
}

test('at record version 6, an approval states what was seen, as in Java', async () => {
  for (const name of ['a document', 'a note', 'a chain', 'a chain that states what was seen']) {
    const { id, inbox, mock } = await scene(name);
    mock.records = history('people at version 6');
    const opened = await inbox.open(id);
    for (const seen of ['matched', 'shown', undefined]) {
      await inbox.approve(opened, { validFor: 600, comment: opened.request.note, seen });
      assert.deepEqual(mock.received.splice(0), expected[`${name}, ${seen ?? 'nothing'}`]);
    }
  }
});

test('the holder of a role states what they saw only from record version 6, as in Java', async () => {
  const decide = async (act, opened, terms) =>
    ({ words: [await signStatement(ring, card, opened, { ...terms, act, principal: 'bo', certificate: '', now: inputs.now })], notes: [] });
  const { id, inbox, mock, ring, card } = await scene('a document', { principal: 'bo', names: ['ada'], decide });
  for (const name of ['people', 'people at version 6']) {
    mock.records = history(name);
    await inbox.approve(await inbox.open(id), { comment: 'Built again', seen: 'shown' });
  }
  assert.deepEqual(mock.received, expected.statements);
});

test('a call is signed as in Java, and names its evidence', async () => {
  const { id, inbox, mock, card } = await scene('a document');
  const sent = [];
  mock.intercept = (message) => void sent.push(message);
  await inbox.list();
  assert.equal(await signJws(card, 'agent-call', { ...payload(sent[1].call), nonce: '0'.repeat(32) }), expected.call);
  await inbox.refuse(await inbox.open(id), 'no');
  assert.equal(payload(sent.at(-1).call).evidence, createHash('sha256').update(mock.received[0]).digest('hex'));
  assert.equal(new Set(sent.slice(1).map(({ call }) => payload(call).nonce)).size, sent.length - 1);
});

const LIES = {
  'the document': ['request:digest', (mock) => (mock.content[0] ^= 1)],
  'the name that it shows': ['request:shown', (mock) => (mock.view.name = 'harmless.txt')],
  'the signed name': ['request:signature', (mock) => (mock.request = tampered(mock.request, 'document.txt', 'harmless.txt'))],
  'which request it sends': ['request:id', (mock) => (mock.request = inputs.decisions['a chain'].request)],
  'a record': ['ring-record:signature', (mock) => mock.records.push(tampered(history('a revocation').at(-1), 'dee', 'ada'))],
  'the order of records': ['ring-record:sequence', (mock) => mock.records.push(mock.records[2])],
};
for (const [what, [check, lie]] of Object.entries(LIES)) {
  test(`nothing is shown if the coordinator alters ${what}`, async () => {
    const { id, inbox, mock } = await scene('a document');
    lie(mock);
    await assert.rejects(inbox.open(id), (e) => e.check === check && !(e instanceof NotAllowed));
  });
}

test('a record that another call took meanwhile raises no alarm', async () => {
  const { id, inbox, mock, ring } = await scene('a document');
  mock.records = history('a revocation');
  const record = mock.records[ring.sequence + 1];
  const target = `/v1/records/${ring.sequence + 1}`;
  mock.intercept = (message) => message.target === target && ring.extend(record).then(() => answer({ record }));
  await inbox.open(id);
  assert.equal(ring.sequence, mock.records.length - 1);
});

test('a forged earlier approval is not followed, and does not pass for my own', async () => {
  for (const name of ['a chain', 'approved at one device']) {
    const { id, inbox, mock } = await scene(name);
    mock.chains = { 'device-1': [tampered(mock.chains['device-1'][0], '"v":2', '"v": 2')] };
    await assert.rejects(inbox.open(id), { check: 'approval:chain' });
  }
});

test('a sheet has the verified chain, batch and objection', async () => {
  const open = (name) => scene(name).then(({ id, inbox }) => inbox.open(id));
  assert.deepEqual((await open('a chain')).follows, { 'device-1': ['bo', 'cy'], 'device-2': [], 'device-3': [] });
  assert.deepEqual((await open('a batch')).batch.map(({ content }) => content?.length), [undefined, 11]);
  assert.equal((await open("one's own request")).objection.check, 'approval:own');
});

test('a withheld document, or a revocation after opening, stops an approval', async () => {
  const { id, inbox, mock } = await scene('one device');
  const opened = await inbox.open(id);
  mock.content = null;
  await assert.rejects(inbox.approve(await inbox.open(id)), { check: 'request:content' });
  mock.records = history('a revocation');
  await assert.rejects(inbox.approve(opened), { check: 'card' });
  assert.deepEqual(mock.received, []);
});

test('the card signs again when the chain has grown, five times at most', async () => {
  const { id, inbox, mock } = await scene('a chain');
  const grown = mock.chains;
  const conflict = problem(422, 'refused', 'approval:chain: approve again');
  mock.chains = {};
  const opened = await inbox.open(id);
  mock.intercept = ({ method }) => method === 'POST' && mock.chains !== grown && (mock.chains = grown) && conflict;
  await inbox.approve(opened, { validFor: 600 });
  assert.deepEqual(mock.received, expected['a chain']);
  let tries = 0;
  mock.intercept = ({ method }) => method === 'POST' && ++tries && conflict;
  await assert.rejects(inbox.approve(opened), { status: 422 });
  assert.equal(tries, 5);
});

test('a reason is one visible line', async () => {
  const { id, inbox } = await scene('a document');
  const opened = await inbox.open(id);
  for (const reason of [' ', 'a\nb', 'a\u202eb', 'a\ud800', 'a'.repeat(257)]) await assert.rejects(inbox.refuse(opened, reason), NotAllowed);
});

test("a delegate asks in the principal's name, and submits nothing while others must sign", async () => {
  const decide = async () => ({ words: [], notes: [], missing: 1 });
  const { id, inbox, mock } = await scene('one device', { principal: 'bo', names: ['dee'], decide });
  mock.intercept = ({ target }) => target.includes('inbox') && assert.match(target, /\?for=bo$/);
  assert.equal((await inbox.approve(await inbox.open(id))).missing, 1);
  assert.deepEqual(mock.received, []);
});

test('calls move on from an unreachable or standby coordinator, and renew a forgotten challenge', async () => {
  const { ring, card, send, mock } = await scene('a document');
  const parties = ['down', 'standby', 'serving'].map((name) => ({ ...ring.party('coordinator-1'), name }));
  const unreachable = sealedSend(ring, () => async () => new Uint8Array(0));
  const asked = [];
  mock.intercept = ({ target }, { name }) => {
    asked.push(`${name} ${target}`);
    if (name === 'standby') return problem(503, 'standby', '');
    return asked.length === 3 && problem(422, 'refused', 'call:challenge: unknown');
  };
  const calls = new Calls({
    ring: { genesis: ring.genesis, parties: () => parties },
    card,
    send: (to, message) => (to.name === 'down' ? unreachable : send)(to, message),
  });
  assert.equal((await calls.json('/v1/inbox')).requests.length, 1);
  const round = ['serving /v1/challenge', 'serving /v1/inbox'];
  assert.deepEqual(asked, ['standby /v1/challenge', ...round, ...round]);
});

test('a watch asks for changes since the last answer', async () => {
  const { inbox, mock } = await scene('a document');
  const stop = new AbortController();
  const seen = [];
  mock.intercept = ({ target }) => target.endsWith('since=collecting') && answer({ requests: [], tag: 'empty' });
  await inbox.watch((views) => seen.push(views.length) === 2 && stop.abort(), assert.fail, stop.signal);
  assert.deepEqual(seen, [1, 0]);
});
