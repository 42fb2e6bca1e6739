// What the inbox and the sheet tell an approver, in front of a mock node. It needs no ring.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { cases, contentOf } from './copy-vectors.js';
import { ada, canApprove, choose, look, node, open, page, ring, sees, visit } from './mock-page.js';
import { PAGES, altered, described, sha256 } from './mock-ring.js';
import { axe, decide, openRequest, press, signOut } from './people.js';
import { stored } from './secrets.js';

const NOTE = 'Release 2.4, with the fix for <b>large</b> uploads';
const COMMIT = sha256('commit').slice(0, 40);
const SUMS = ['amd64.deb', 'arm64.deb'].map((end) => `${sha256(end)}  example-2.4.0-${end}\n`).join('');
const REFUSAL = { agent: 'cy', lasting: true, reason: 'agent:policy: The tests have not run' };
const CERTIFICATE = {
  kind: 'x509', title: 'a certificate', headline: { kind: 'Certificate', sentence: 'issue for www.example.com' },
  items: [{ type: 'field', label: 'DNS name', text: 'www.example.com' }, { type: 'field', label: 'serial', text: '4f1e22', detail: true }],
};

const release = () => ring.ask('SHA256SUMS', SUMS, { v: 2, note: NOTE });
const certificate = () => ring.ask('www.tbs', 'text', { purpose: 'x509' }, { ...CERTIFICATE });
const dialogText = () => page.locator('dialog').textContent();
const group = (name) => page.locator('section', { has: page.getByRole('heading', { name }) });

function grantInUse() {
  const notBefore = Math.floor(Date.now() / 1000);
  const terms = { v: 1, key: 'release', requester: 'build', notBefore, notAfter: notBefore + 3600, purposes: ['document'], count: 10 };
  const review = { kind: 'grant', title: 'a grant', headline: { kind: 'Grant', sentence: 'let build sign 10 documents' } };
  const asked = ring.ask('grant of 10 signatures', JSON.stringify(terms), { purpose: 'grant' }, review);
  Object.assign(asked.view, { state: 'approved', missing: '' });
  Object.assign(asked.view.people, { have: 2, approved: ['ada', 'ben'], text: 'people 2 of 2; used 3 of 10' });
  return asked;
}

test('a link survives the sign-in, and the sheet leads with headline and note', async () => {
  const { id, view } = release();
  await page.goto('about:blank');
  await node.signIn(ada, `#/request/${id}`, () => look('sign-in'));
  await sees(`build says: ${NOTE}`);
  assert.equal(await page.locator('h1').textContent(), 'Document: sign SHA256SUMS');
  assert.equal(await page.getByText(view.digest).isVisible(), false);
  await page.getByText('Digest and other signed details').click();
  await sees(view.digest);
});

test('a colleague’s refusal is on a phone’s first screen and in the dialog, which Escape closes', async () => {
  const asked = release();
  asked.view.people.declined = [REFUSAL];
  ring.comment(asked, 'Built it again, with the same sums');
  await page.setViewportSize({ width: 375, height: 800 });
  await open(asked);
  assert.ok((await page.getByText('cy says: The tests have not run').boundingBox()).y < 500);
  assert.deepEqual(await axe(page), []);
  await look('sheet');
  for (const [action, text] of [['Approve', /cy says: The tests have not run.*this signs now/], ['Refuse', /Your refusal ends the request/]]) {
    await press(page, action);
    assert.match(await dialogText(), text);
    await look(`${action.toLowerCase()}-dialog`);
    await page.keyboard.press('Escape');
    await page.locator('dialog').waitFor({ state: 'detached' });
  }
  assert.deepEqual(ring.received, []);
});

test('a phone’s first screen has the decision, and six entries lead to all pages', async () => {
  await page.setViewportSize({ width: 375, height: 667 });
  await open(ring.ask('SHA256SUMS', SUMS.repeat(15), { v: 2, note: NOTE }));
  const { y, height } = await page.getByRole('button', { name: 'Approve', exact: true }).boundingBox();
  assert.ok(y + height <= 667, `Approve is at ${y}`);
  await look('first-screen');
  const reached = new Set();
  const targets = (name) => page.getByRole('navigation', { name }).getByRole('link').evaluateAll((all) => all.map(({ hash }) => hash.slice(2)));
  const entries = await targets('Pages');
  for (const entry of entries) {
    await visit(entry);
    for (const path of [entry, ...(await targets('Section'))]) reached.add(path);
  }
  assert.deepEqual([entries.length, reached.size], [6, 13]);
});

test('a call that is not delivered is repeated, and so is the verification of a row', async () => {
  const asked = release();
  await page.route('**/api/host/*', (route) => route.fulfill({ status: 502 }), { times: 3 });
  await open(asked);
  assert.ok(await canApprove());

  const { answer } = ring;
  let failures = 1;
  ring.answer = (target, posted) => (target === `/v1/inbox/${asked.id}` && failures-- > 0
    ? { status: 503, code: 'timeout', detail: 'the coordinator is busy' }
    : answer.call(ring, target, posted));
  await openRequest(ada, 'SHA256SUMS').finally(() => (ring.answer = answer));
  assert.ok(failures < 0);
});

test('Approve says what it will do', async () => {
  for (const [people, devices, expected] of [
    [{}, {}, 'Yours is the last approval: this signs now.'],
    [{}, { have: 2 }, 'Yours is the last approval: this signs as soon as enough devices are ready.'],
    [{ have: 0 }, {}, 'After yours, it needs at least 1 more approval.'],
    [{ text: 'people 1 of 2 (needs: adam)' }, {}, 'Yours may be the last approval. If so, this signs.'],
  ]) {
    const asked = release();
    Object.assign(asked.view.people, people);
    Object.assign(asked.view.devices, devices);
    await open(asked);
    assert.equal(await page.locator('#approve-effect').textContent(), expected);
  }
});

test('a comment is signed with the approval, and only signed comments are shown', async () => {
  const asked = release();
  ring.comment(asked, 'Looks right');
  asked.chains.amber = [altered(asked.chains.amber[0], { comment: 'Forged' })];
  await open(asked);
  await press(page, 'Approve');
  await page.getByLabel('Comment').fill('a\u202eb');
  await press(page, 'Sign the approval');
  await page.getByRole('alert').getByText('none of them invisible').waitFor();
  await page.getByLabel('Comment').fill(' Größe  checked ');
  await press(page, 'Sign the approval');
  await sees('ada says');
  assert.deepEqual((await group('comments').locator('.says').allTextContents()).sort(), ['ada says: Größe checked', 'ben says: Looks right']);
  assert.deepEqual(ring.received.map(({ v, comment }) => [v, comment]), Array(5).fill([3, 'Größe checked']));
});

test('a CI job’s request shows repository, branch and commit, and a wrong token shows nothing', async () => {
  const job = (claims) => ring.ask('SHA256SUMS', SUMS, { v: 2, requester: 'pipeline', note: 'Release 2.4, see https://example.org/2.4' }, {}, { sha: COMMIT, run_id: '7', ...claims });
  const asked = job();
  await visit('inbox');
  await sees(`acme/app · main · ${COMMIT}`);
  await look('job-inbox');
  await open(asked);
  assert.deepEqual(await group('CI job').locator('dd:visible').allTextContents(), ['acme/app', 'main', COMMIT]);
  const run = 'https://ci.example/acme/app/actions/runs/7';
  assert.deepEqual(await group('Links').getByRole('link').evaluateAll((all) => all.map(({ href, rel, target }) => [href, rel, target])),
    [`https://ci.example/acme/app/commit/${COMMIT}`, run, `${run}#artifacts`, 'https://example.org/2.4'].map((url) => [url, 'noopener noreferrer', '_blank']));
  assert.match(await group('Links').textContent(), /CI system’s token.*#artifacts.*only the requester’s word.*example\.org/);
  assert.deepEqual(await axe(page), []);
  await look('job');
  await decide(ada);

  for (const [check, claims] of Object.entries({ 'oidc:claim': { repository: 'acme/fork' }, 'oidc:audience': { aud: 'other' }, 'oidc:expired': { exp: 1 } })) {
    await open(job(claims));
    assert.equal(await page.locator('main code').first().textContent(), check);
    assert.equal(await page.getByText(COMMIT).count(), 0);
  }
});

test('a CSR is compared with the certificate, and a private key never leaves the page', async () => {
  const both = String(execFileSync('openssl', ['req', '-newkey', 'ed25519', '-nodes', '-keyout', '-', '-subj', '/CN=a'], { stdio: 'pipe' }));
  const der = (kind) => execFileSync('openssl', [kind, '-outform', 'DER'], { input: both });
  const csr = both.slice(both.indexOf('-----BEGIN CERTIFICATE REQUEST'));
  const asked = certificate();
  await open(asked);
  assert.equal(await page.getByText('4f1e22').isVisible(), false);
  for (const [file, copyMatches, text] of [
    [['key.pem', both.replace(csr, '')], undefined, 'key.pem is neither confirmed'], [['key.der', der('pkey')], undefined, 'key.der is neither confirmed'],
    [['other.der', der('req')], false, 'is not for this CSR'], [['www.pem', both], true, 'is for the key of this CSR'],
  ]) {
    Object.assign(asked.review, { copyMatches, warnings: ['the CSR does not ask for www.example.com'] });
    await choose(file);
    await sees(text);
    assert.equal(await canApprove(), copyMatches ?? true);
  }
  await sees('The CSR does not ask for');
  assert.deepEqual(ring.copies, [der('req'), Buffer.from(csr)]);
  await look('certificate');
});

/** Asks for what a real format made of a file. */
function askAs(format, file, review) {
  const { content, name, purpose, size, digest, form, fingerprints } = cases.find((one) => one.file === file && one.format === format && !one.wanted.subject).wanted;
  ring.fingerprints = fingerprints;
  return ring.ask(name, content ?? '', { purpose, size, digest, form }, review);
}

test('a copy is compared in the request’s format, and a large one is needed', async () => {
  await open(askAs('openpgp', 'text-1048653'));
  assert.equal(await canApprove(), false);
  await choose(['other.tar', contentOf('other-1048653')]);
  await sees('This is not the document');
  assert.equal(await canApprove(), false);
  await choose(['release.tar', contentOf('text-1048653')]);
  await sees('This is the document');
  await sees(/^2030-01-02T03:04:05Z$/);
  assert.ok(await canApprove());
  assert.deepEqual(await axe(page), []);
  await look('copy-openpgp');

  await open(askAs('jar', 'many.jar'));
  await choose(['app.jar', contentOf('many.jar')]);
  await sees('this JAR signature covers');

  await open(askAs('sshsig', 'text-300', { kind: 'signing-input', warnings: ['these bytes may be a hash: check your own copy with --document FILE'] }));
  await sees(/check your own copy$/);
  await choose(['notes.txt', contentOf('text-300')]);
  await sees('this SSH signature covers');
  assert.equal(await page.getByText('may be a hash').count(), 0);
});

test('a file that cannot be compared raises no alarm, and does not stop the approval', async () => {
  await open(ring.ask('list.crl', 'text', { purpose: 'crl' }));
  await choose(['notes.txt', 'any file']);
  await sees('This file cannot be compared');
  assert.equal(await page.getByRole('alert').count(), 0);
  assert.ok(await canApprove());
  assert.deepEqual(await axe(page), []);
  await look('copy-unknown');
});

test('a copy matches a requester’s own text only once the approver confirms that text', async () => {
  const { authenticodeOf } = await import(new URL('core/authenticode.js', PAGES));
  const { signed } = await authenticodeOf(new Blob([contentOf('boot.efi')]), 'SHA-256', 'App 9.9 <b>final</b>', {});
  await open(ring.ask('boot.efi', Buffer.from(await signed.arrayBuffer())));
  await choose(['boot.efi', contentOf('boot.efi')]);
  await sees('The requester chose this text');
  await sees(/^App 9.9 <b>final<\/b>$/);
  assert.equal(await canApprove(), false);
  assert.deepEqual(await axe(page), []);
  await look('own-text');
  await press(page, 'Confirm this text');
  await sees('This is the document');
  assert.ok(await canApprove());
});

test('an OpenPGP key signature names no file, and asks for no copy', async () => {
  const subject = { name: 'packets', size: 4, sha256: '00'.repeat(32), format: 'openpgp-key', parameters: { packets: 'mQAAAA==' } };
  await open(ring.ask('OpenPGP key signature: bind a subkey', Buffer.of(0x99, 0, 0, 0), { v: 3, subject }));
  assert.ok(await canApprove());
  assert.equal(await page.getByText('Stated by the requester').count(), 0);
  assert.equal(await page.locator('input[type=file]').count(), 0);
});

test('a batch with a large file needs copies, as the file alone does', async () => {
  const { name, purpose, alg, size, digest, fingerprints } = cases.find((one) => one.file === 'text-1048653' && one.format === 'openpgp' && !one.wanted.subject).wanted;
  ring.fingerprints = fingerprints;
  const entries = [{ name, purpose, alg, size, digest }, described('notes.txt', 'notes')].map((entry) => ({ ...entry, content: '' }));
  await open(ring.ask('batch', JSON.stringify({ v: 1, entries }), { purpose: 'batch' }));
  await sees('first choose your copies');
  await choose(['text-1048653', contentOf('text-1048653')]);
  await sees('Add your copies of notes.txt');
  assert.equal(await canApprove(), false);
  await look('copy-batch');
  await choose(['notes.txt', 'notes']);
  await sees('Your copies match 2 of 2');
  await page.locator('.entries .quoted').waitFor();
  assert.deepEqual(await page.locator('.entries .quoted').allTextContents(), ['notes']);
  assert.ok(await canApprove());
});

const RPM = readFileSync(new URL('../../client/src/test/resources/rpm/widget.rpm', import.meta.url));
const CHANGED_RPM = RPM.map((byte, at) => byte ^ (at === RPM.length - 1));

/** Describes a request for the sample package. `claims` replace those of its subject. */
function rpm(name, claims = {}) {
  const start = RPM.lastIndexOf(Buffer.from('8eade801', 'hex'));
  const header = RPM.subarray(start, start + 16 + 16 * RPM.readUInt32BE(start + 8) + RPM.readUInt32BE(start + 12));
  const parameters = { package: 'widget', version: '2:1.0-1', architecture: 'noarch', time: '2029-07-18T05:49:52Z', fingerprint: 'AB'.repeat(20) };
  ring.fingerprints = [parameters.fingerprint];
  const signed = Buffer.concat([header, Buffer.from(`04000108001d050270000000162104${parameters.fingerprint}04ff00000023`, 'hex')]);
  const subject = { name, size: RPM.length, sha256: sha256(RPM), format: 'rpm', ...claims, parameters: { ...parameters, ...claims.parameters } };
  return { ...described(name, signed), subject };
}

test('a package is the requester’s claim until a copy gives the signed bytes', async () => {
  const ask = (fields) => ring.ask(fields.name, '', { v: 3, form: 'digest', ...fields });
  await open(ask(rpm('widget.rpm')));
  assert.match(await group('File').textContent(), /Stated by the requester.*widget.*2:1.0-1.*noarch/);
  await look('package-screen');
  await choose(['widget.rpm', RPM]);
  await sees('Confirmed by your copy');
  assert.ok(await canApprove());
  assert.deepEqual(await axe(page), []);
  await look('package');
  for (const [fields, copy, text] of [
    [rpm('a.rpm'), CHANGED_RPM, 'its payload does not match'],
    [{ ...rpm('a.rpm'), digest: sha256('another') }, RPM, 'has the stated SHA-256, but'],
    [rpm('a.rpm', { parameters: { version: '3' } }), RPM, 'states other details'],
    [rpm('a.rpm', { format: 'constructor' }), RPM, /^countersign approve \w{64} --document FILE$/],
  ]) {
    await open(ask(fields));
    await choose(['a.rpm', copy]);
    await sees(text);
    await sees('Stated by the requester');
    assert.equal(await canApprove(), false);
  }
  await look('package-unknown');

  const forged = ask(rpm('a.rpm'));
  ring.fingerprints = ['CD'.repeat(20)];
  await open(forged);
  await choose(['a.rpm', RPM]);
  await sees('fingerprint that is not the key’s');
  assert.equal(await canApprove(), false);
});

test('evidence is compared with its package', async () => {
  const { name, alg, size, digest, subject } = rpm('widget.rpm');
  ring.report = { good: true, size, digest, evidence: { name, key: 'release', algorithm: alg, file: subject, released: 2e9, devices: [] } };
  await visit('evidence');
  const give = (label, buffer) => page.getByLabel(label).setInputFiles({ name, mimeType: 'text/plain', buffer });
  await give('Choose the evidence', Buffer.from('text'));
  await give('Choose the document', CHANGED_RPM);
  await sees('This is not the signed document');
  await give('Choose the document', RPM);
  await sees('Confirmed by your copy');
  await look('evidence-package');
});

test('a release’s evidence shows its files and approvers, and finds a document’s entry', async () => {
  const { name, alg, size, digest, subject } = rpm('widget.rpm');
  const devices = [{ name: 'amber', approvals: [{ agent: 'ben', seen: 'matched' }] }];
  const entry = { label: 'x/widget.rpm', path: 'x/widget.rpm', name, algorithm: alg, size, digest, file: subject };
  const other = { ...entry, label: 'y/other.rpm', path: 'y/other.rpm', file: { ...subject, name: 'other.rpm', sha256: '0'.repeat(64) } };
  ring.report = { good: true, release: { id: 'a'.repeat(32), requester: 'build', released: 2e9, batches: [{ key: 'release', devices, entries: [other, entry] }] } };
  ring.entryReports = { [entry.label]: { good: true, size, digest, evidence: { name, key: 'release', algorithm: alg, file: subject, released: 2e9, devices } } };
  await visit('evidence');
  const give = (label, as, buffer) => page.getByLabel(label).setInputFiles({ name: as, mimeType: 'text/plain', buffer });
  await give('Choose the evidence', 'signing.conf.evidence', Buffer.from('text'));
  for (const text of ['the release is whole', 'y/other.rpm', 'Devices that signed with release', 'Compared with their own copy']) await sees(text);
  await look('evidence-release');
  await give('Choose the document', 'unknown.rpm', CHANGED_RPM);
  await sees('This document is not in the release');
  await give('Choose the document', 'widget.rpm', CHANGED_RPM);
  await sees('This is not the signed document');
  await give('Choose the document', 'renamed.rpm', RPM);
  await sees('Confirmed by your copy');
});

test('a large file needs a copy although its hash is enclosed', async () => {
  await open(ring.ask('big.iso', 'a hash', { v: 3, subject: { name: 'big.iso', size: 6e7, sha256: sha256(''), format: 'openpgp', parameters: {} } }));
  await sees('first choose your copy');
});

test('of a batch of packages, the one with a changed payload is named', async () => {
  const names = Array.from({ length: 20 }, (_, at) => `widget-${at}.rpm`);
  await open(ring.ask('batch', JSON.stringify({ v: 2, entries: names.map((name) => ({ ...rpm(name), content: '' })) }), { purpose: 'batch' }));
  await choose(...names.map((name, at) => [name, at === 1 ? CHANGED_RPM : RPM]));
  await sees(/^These differ: widget-1.rpm$/);
  assert.equal(await canApprove(), false);
  await look('packages-screen');
  await choose([names[1], RPM]);
  await sees('Your copies match 20 of 20');
  assert.ok(await canApprove());
});

test('an enclosed entry that is only hashes comes first, and never passes among matching ones', async () => {
  const honest = Array.from({ length: 20 }, (_, at) => [`part-${at}.zip`, `part ${at}`]);
  const enclosed = (name, bytes) => ({ ...described(name, bytes), content: Buffer.from(bytes).toString('base64') });
  const { content } = cases.find((one) => one.file === 'text-300' && one.format === 'sshsig').wanted;
  const subject = { name: 'install.sh', size: 4, sha256: sha256('true'), format: 'sshsig', parameters: {} };
  async function compareWith(last, review) {
    const entries = [...honest.map((file) => ({ ...described(...file), content: '' })), last];
    await open(ring.ask('batch', JSON.stringify({ v: last.subject ? 2 : 1, entries }), { purpose: 'batch' }, { kind: 'batch', entries: { 20: review } }));
    await choose(...honest);
    await sees('Your copies match 20 of 21');
  }
  await compareWith({ ...enclosed('install.sh', content), subject }, { kind: 'signing-input' });
  assert.equal(await canApprove(), false);
  await sees('Add your copies of install.sh');
  assert.match(await page.locator('.entries > li').first().textContent(), /^install.shNot compared/);
  await choose(['install.sh', 'true']);
  await sees('The request states no usable namespace');
  assert.equal(await canApprove(), false);
  assert.deepEqual(await axe(page), []);
  await look('batch-unmatched-screen');

  await compareWith(enclosed('SHA256SUMS', SUMS.repeat(30)), { shown: true });
  await sees('more characters are not shown');
  assert.equal(await canApprove(), false);
  await press(page, 'Show all');
  await sees('Add your copies of SHA256SUMS');
  assert.equal(await canApprove(), false);
  await choose(['SHA256SUMS', SUMS.repeat(30)]);
  await sees('These are indexes, which match only once every file that they name is checked: SHA256SUMS');
  assert.equal(await canApprove(), false);
  await choose(...['amd64.deb', 'arm64.deb'].map((end) => [`example-2.4.0-${end}`, end]));
  await sees('Your copies match 21 of 21');
  assert.ok(await canApprove());
});

test('an approval of files covers no signature over a key, and no certificate', async () => {
  const withRider = (rider) => JSON.stringify({ v: 1, entries: [{ ...described('app', 'app'), content: '' }, { ...described('b', 'b'), content: btoa('b'), ...rider }] });
  await open(ring.ask('batch', withRider({ name: 'OpenPGP key signature: x' }), { purpose: 'batch' }));
  await sees('cannot share a batch with files');
  assert.equal(await canApprove(), false);

  await open(ring.ask('batch', withRider({ purpose: 'x509' }), { purpose: 'batch' }));
  await choose(['app', 'app'], ['b', 'b']);
  await sees('no comparison approves them: b');
  assert.equal(await canApprove(), false);
});

test('an entry that matches as raw bytes still shows its warnings', async () => {
  // The last entry is beyond those that are unfolded before a comparison.
  const files = Array.from({ length: 21 }, (_, at) => [`part-${at}.bin`, Buffer.of(0x99, 0, at)]);
  const entries = files.map(([name, bytes]) => ({ ...described(name, bytes), content: bytes.toString('base64') }));
  const review = { kind: 'batch', notable: [20], entries: { 20: { kind: 'binary', warnings: ['this revokes the OpenPGP key'] } } };
  await open(ring.ask('batch', JSON.stringify({ v: 1, entries }), { purpose: 'batch' }, review));
  assert.equal(await page.locator('.entries details[open]').count(), 20);
  await choose(...files);
  await sees('Your copies match 21 of 21');
  await sees('This revokes the OpenPGP key');
});

test('a key that demands comparison gets no approval without it', async () => {
  await open(ring.ask('notes.txt', 'notes', {}, { shown: true, needed: 'matched' }));
  assert.equal(await canApprove(), false);
  await sees('Key release counts your approval only if you have compared');
  await choose(['notes.txt', 'notes']);
  await sees('This is the document');
  assert.ok(await canApprove());
});

test('the inbox has headlines, notes and refusals, and files each request by what it needs', async () => {
  release().view.people.declined = [REFUSAL];
  certificate();
  grantInUse();
  ring.ask('for-ben.txt', 'text').view.people.text += '; approved by ada for ben, until 2031-01-01';
  await visit('inbox');
  for (const text of ['Certificate: issue for www.example.com', `build says: ${NOTE}`, 'cy refused: The tests have not run']) {
    await group('Needs you').getByText(text).waitFor();
  }
  await group('Waiting for others').getByText('You approved for ben').waitFor();
  await group('In use').getByRole('link', { name: /Grant: .*Used 3 of 10/ }).waitFor();
  await look('inbox');
});

test('ending a grant says that it ends for everyone', async () => {
  const asked = grantInUse();
  await open(asked);
  await look('grant');
  await press(page, 'End the grant');
  assert.match(await dialogText(), /ends the grant for everyone/);
  await page.getByLabel('Reason').fill('The release is out');
  asked.view.state = 'refused';
  await press(page, 'End it for everyone');
  await sees('You ended this grant');
  await visit('requests');
  assert.equal(await page.locator('td .badge').textContent(), 'Ended');
  await look('requests');
});

test('a substitution whose count is used up is not active', async () => {
  ring.delegations = [{ kind: 'substitution', principal: 'ben', delegates: ['ada'], need: 1, keys: [], until: 2e9, state: 'used-up' }];
  await visit('delegations');
  assert.equal(await page.locator('td .badge').textContent(), 'Used up');
  await look('delegations');
});

test('checked evidence shows the note, the commit and each comment once', async () => {
  const devices = ['amber', 'dune'].map((name) => ({ name, approvals: [{ agent: 'ben', seen: 'matched', comments: { ben: 'Looks right' } }, { agent: 'cy', seen: 'nothing' }, { agent: 'dee' }] }));
  const { id, view } = release();
  ring.report = { good: true, ...view, evidence: { ...view, request: id, record: 1, released: view.accepted, note: NOTE, job: { commit: COMMIT }, devices } };
  await visit('evidence');
  await page.getByLabel('Choose the evidence').setInputFiles({ name: 'a.evidence', mimeType: 'text/plain', buffer: Buffer.from('text') });
  await sees(COMMIT);
  assert.deepEqual(await page.locator('.says').allTextContents(), [`build says: ${NOTE}`, 'ben says: Looks right']);
  assert.deepEqual(await group('Devices that signed').locator('dt, dd').allTextContents(), ['Compared with their own copy', 'ben', 'Compared nothing', 'cy']);
  await look('evidence');
});

test('a link uses the session of another tab, until that is idle or signed out', async () => {
  async function follow({ id }) {
    const tab = await page.context().newPage();
    await tab.goto(`${node.url}#/request/${id}`);
    return tab;
  }
  const closed = await follow(release());
  await decide({ page: closed });
  assert.deepEqual(await stored(closed), []);
  await closed.goto('about:blank');
  const last = await follow(release());
  await last.getByRole('heading', { name: 'Your decision' }).waitFor();
  assert.equal(ring.signOuts, 0);
  await signOut({ page: last });
  await page.getByText('You have signed out.').waitFor();

  // The clock jumps without a timer firing, as after a computer has slept.
  await node.signIn(ada, '#/inbox');
  await page.evaluate(() => {
    const { now } = Date;
    Date.now = () => now() + 16 * 60_000;
  });
  const late = await follow(release());
  await page.getByText('without activity').waitFor();
  await late.getByText('The request opens once you have signed in.').waitFor();
  await Promise.all([closed, last, late].map((tab) => tab.close()));
  await page.goto('about:blank');
  await node.signIn(ada);
});

// This test is last, because the page keeps the record that it adds.
test('the last dialog says what was seen, and from record version 6 the approval states it', async () => {
  ring.upgrade(6);
  const program = () => ring.ask('app.exe', 'MZ\0', {}, { kind: 'binary' });
  const long = () => ring.ask('SHA256SUMS', SUMS.repeat(30), {}, { shown: true });
  for (const [asked, act, words, expected] of [
    [long(), null, /Not compared/, 'nothing'],
    [long(), () => press(page, 'Show all'), /You rely on what the sheet shows/, 'shown'],
    [ring.ask('token', 'a', { form: 'digest', size: -1 }), () => page.getByLabel('Or enter the digest').fill(sha256('a')), /Not compared/, 'nothing'],
    [program(), null, /Not compared/, 'nothing'],
    [program(), () => choose(['app.exe', 'MZ\0']).then(() => sees('This is the document')), /Your copy matches/, 'matched'],
  ]) {
    await open(asked);
    await act?.();
    await press(page, 'Approve');
    assert.match(await dialogText(), words);
    await look(`${expected}-dialog`);
    await press(page, 'Sign the approval');
    await sees('You approved this request');
    assert.deepEqual(ring.received.splice(0).map(({ v, seen }) => [v, seen]), Array(5).fill([4, expected]));
  }
});
